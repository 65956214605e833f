"""The node names of a large request, kept as raw bytes and processed without a Python string for each.

Creating, hashing and freeing 5,000 strings would take most of a call's time, with a CPU cache miss for each string.
Instead, the names stay in one block of bytes, and NumPy matches their 64-bit hashes against the hashes of the known
nodes.

Two names with the same hash would share a rating. Replies still name every node: kube-scheduler breaks ties randomly
only among those that are scored, and a refused node's reason belongs in the pod's event.
"""

import random
from collections.abc import Iterable, Iterator, Sequence
from functools import cached_property
from itertools import repeat
from typing import Final, overload

import numpy as np
from numpy.typing import NDArray

from policies.buoyancy.ranking import UNRANKED, Ratings, RiskRanking

type Indexes = NDArray[np.intp]
type Hashes = NDArray[np.uint64]
type Flags = NDArray[np.bool_]
type Scores = NDArray[np.int8]

BETWEEN: Final = b'","'
UNRATED: Final = UNRANKED
_LONGEST: Final = 256
_MOST_NAMES: Final = 50_000  # hashing takes memory for every name as if it were the longest
_WORD: Final = 8
_QUOTE, _COMMA, _SPACE = b'", '
_PADDING: Final = bytes(_LONGEST)  # so that the words of the last name can be read
_BUCKET_BITS: Final = 15  # few collisions among 5,000 nodes
_TO_BUCKET: Final = np.uint64(64 - _BUCKET_BITS)
# Row n keeps the first n bytes of a name's words.
_MASKS: Final = (np.tri(_LONGEST, _LONGEST, -1, np.uint8) * np.uint8(255)).view(np.uint64)
_FACTORS: Final = np.frombuffer(random.Random(0).randbytes(_LONGEST + _WORD), np.uint64) | np.uint64(1)  # noqa: S311  # any odd numbers


class PackedNames(Sequence[str]):
    """A non-empty list of node names, stored as JSON text without the brackets and outer quotes: `a","b","c`."""

    def __init__(self, text: bytes, count: int) -> None:
        self.text = text
        self._count = count

    def __len__(self) -> int:
        return self._count

    def __iter__(self) -> Iterator[str]:
        return iter(self._unpacked)

    @overload
    def __getitem__(self, at: int) -> str: ...
    @overload
    def __getitem__(self, at: slice) -> list[str]: ...
    def __getitem__(self, at: int | slice) -> str | list[str]:
        return self._unpacked[at]

    @cached_property
    def _unpacked(self) -> list[str]:
        return self.text.decode().split(BETWEEN.decode())


class IndexedNames(PackedNames):
    """Packed node names with the offset, length and hash of each name. Use `read` to create an instance."""

    def __init__(self, text: bytes, data: NDArray[np.uint8], starts: Indexes, lengths: Indexes) -> None:
        super().__init__(text, len(starts))
        self.starts = starts
        self.lengths = lengths
        self._data = data
        self.hashes = _hashes(data, starts, lengths)

    @staticmethod
    def read(text: bytes) -> IndexedNames | None:
        """Index packed node names, or return None if they are unsuitable.

        The names must be unique, ASCII, and free of escapes and commas.
        """
        if (
            b"\\" in text or np.frombuffer(text, np.int8).min(initial=_SPACE) < _SPACE
        ):  # as signed bytes, non-ASCII is negative
            return None
        data = np.frombuffer(b"".join((text, BETWEEN, _PADDING)), np.uint8)
        (commas,) = (data == _COMMA).nonzero()
        if len(commas) > _MOST_NAMES:
            return None
        starts = np.concatenate(([0], commas[:-1] + 2))
        lengths = commas - 1 - starts
        if lengths.min() < 0 or lengths.max() >= _LONGEST or not _quoted(data, commas):
            return None
        names = IndexedNames(text, data, starts, lengths)
        ordered = np.sort(names.hashes)
        return None if (ordered[1:] == ordered[:-1]).any() else names

    def at(self, positions: Indexes) -> list[str]:
        spans = zip(self.starts[positions].tolist(), self.lengths[positions].tolist(), strict=True)
        return [self.text[start : start + length].decode() for start, length in spans]

    def where(self, chosen: Flags) -> Sequence[str]:
        """Return the names selected by the boolean mask `chosen`."""
        kept = self._data[: -len(_PADDING)][chosen.repeat(self.lengths + len(BETWEEN))]
        return PackedNames(kept[: -len(BETWEEN)].tobytes(), int(np.count_nonzero(chosen))) if len(kept) else []


def _quoted(data: NDArray[np.uint8], commas: Indexes) -> bool:
    """Return whether every comma has a quote on both sides and there are no other quotes."""
    quotes = data == _QUOTE
    return bool(
        np.count_nonzero(quotes) == 2 * len(commas) and (quotes.take(commas - 1) & quotes.take(commas + 1)).all()
    )


def _hashes(data: NDArray[np.uint8], starts: Indexes, lengths: Indexes) -> Hashes:
    """Hash each name in 8-byte words.

    Padding adds nothing to a hash, so a name's hash does not depend on the length of the other names.
    """
    count = int(lengths.max()) // _WORD + 1
    windows = np.ndarray(len(data) - len(_PADDING), f"V{count * _WORD}", data, strides=1)
    words = windows[starts].view(np.uint64).reshape(-1, count)
    words &= _MASKS[:, :count].take(lengths, axis=0)
    words *= _FACTORS[-1]
    words ^= words >> np.uint64(32)
    hashes: Hashes = words @ _FACTORS[:count]
    return hashes


class NodeTable:
    """The known nodes with their ratings, in the order of their hashes. One thread writes; any may read."""

    def __init__(self, nodes: Iterable[str] = ()) -> None:
        self.nodes = tuple(nodes)
        packed = IndexedNames.read(BETWEEN.join(map(str.encode, self.nodes))) if self.nodes else None
        hashes = np.empty(0, np.uint64) if packed is None or len(packed) != len(self.nodes) else packed.hashes
        order = hashes.argsort()
        self._hashes = hashes[order]
        self._first = self._hashes.searchsorted(np.arange(2**_BUCKET_BITS, dtype=np.uint64) << _TO_BUCKET)
        self._row = {self.nodes[at]: row for row, at in enumerate(order.tolist())}
        # One extra row represents all unknown nodes.
        self._scores: Scores = np.full(len(self._row) + 1, UNRATED, np.int8)
        self._overloaded: Flags = np.zeros(len(self._row) + 1, np.bool_)
        self._ranking: tuple[RiskRanking, Indexes] | None = None  # with its row for each of this table's

    @property
    def usable(self) -> bool:
        """Whether the table contains at least one node."""
        return bool(self._row)

    def rate_all(self, ratings: Ratings) -> None:
        self._scores = np.array([*map(ratings.scores.get, self._row, repeat(UNRATED)), UNRATED], np.int8)
        self._overloaded = np.array([*map(ratings.below.__contains__, self._row), False])
        ranking = ratings.ranking
        self._ranking = None if ranking is None else (ranking, ranking.rows_of([*self._row, ""]))

    def rate(self, node: str, *, score: int | None, overloaded: bool) -> None:
        if (row := self._row.get(node)) is not None:
            self._scores[row] = UNRATED if score is None else score
            self._overloaded[row] = overloaded

    def scores_of(self, names: IndexedNames) -> Scores:
        """Return the score of each name, or `UNRATED`."""
        return self._scores.take(self._rows(names))

    def ranked(self, names: IndexedNames, ranking: RiskRanking | None) -> tuple[Indexes, Flags] | None:
        """Return each name's row in a ranking and whether it is overloaded; None if the table has another ranking."""
        if not self.usable or (known := self._ranking) is None or known[0] is not ranking:
            return None
        rows = self._rows(names)
        return known[1].take(rows), self._overloaded.take(rows)

    def classify(self, names: IndexedNames, special: Iterable[str]) -> tuple[Flags, Flags]:
        """Return two boolean masks over the names.

        The first marks the nodes that need an individual check, because they are in `special` or unknown. The second
        marks which of the remaining nodes are overloaded.
        """
        rows = self._rows(names)
        unknown = len(self._row)
        marked = np.zeros(unknown + 1, np.bool_)
        marked[[unknown, *map(self._row.get, special, repeat(unknown))]] = True
        listed = marked.take(rows)
        return listed, self._overloaded.take(rows) & ~listed

    def _rows(self, names: IndexedNames) -> Indexes:
        """Return the table row of each name.

        The first two rows of the name's hash bucket are tried before a binary search. Unknown nodes share a row.
        """
        rows = self._first.take((names.hashes >> _TO_BUCKET).view(np.int64))
        rows += self._hashes.take(rows, mode="clip") != names.hashes
        others = np.flatnonzero(self._hashes.take(rows, mode="clip") != names.hashes)
        hashes = names.hashes[others]
        near = self._hashes.searchsorted(hashes)
        rows[others] = np.where(self._hashes.take(near, mode="clip") == hashes, near, len(self._row))
        return rows
