"""Read the YAML and JSON files that users pass in: every kind with the same encodings, compression and limits."""

import gzip
import io
import zlib
from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any, Final

import yaml
from yaml.reader import ReaderError

from sources.text_files import as_utf8, describe_bad_byte
from sources.yaml_values import build_documents

LARGEST_DATA: Final = 2**30  # bytes of a snapshot, a recording or the like
LARGEST_SETTINGS: Final = 2**24  # bytes of a file that people edit
DEEPEST: Final = 100
_MOST_ALIASED: Final = 100_000  # values that aliases may add to a file
_MOST_VALUES: Final = 20_000_000  # keys included; bounds the memory for YAML that is denser than kubectl's
_TOO_MANY: Final = f"the YAML exceeds the limit of {_MOST_VALUES:,} keys and values; save it as JSON"
_CHUNK: Final = 2**20
_GZIP: Final = b"\x1f\x8b"
_UNFINISHED: Final = ("while scanning a simple key", "while scanning a quoted scalar")


class InputError(ValueError):
    """A file cannot be used. The message says why, and the caller adds the file's name."""


def read_input(path: Path, *, limit: int = LARGEST_DATA) -> bytes:
    """Return a file's content as UTF-8 without a byte order mark. A gzip file is unpacked.

    Raises:
        InputError: the file cannot be read, is damaged, or has more than `limit` bytes once unpacked.
    """
    with reading_errors(), path.open("rb") as file:
        refuse_large_file(path, limit=limit)
        return read_rest(unpacked(file), limit=limit)


@contextmanager
def reading_errors(kind: type[InputError] = InputError) -> Iterator[None]:
    """Raise the errors of reading, unpacking and decoding as `kind`."""
    try:
        yield
    except (gzip.BadGzipFile, EOFError, zlib.error) as error:
        raise kind(f"the gzip file is damaged or incomplete: {error}") from error
    except UnicodeDecodeError as error:
        raise kind(f"the text is damaged or incomplete: {describe_bad_byte(error)}") from error
    except MemoryError:
        raise kind("there is not enough memory to read it") from None
    except OSError as error:
        raise kind(f"cannot be read: {error.strerror or error}") from error


def refuse_large_file(path: Path, *, limit: int) -> None:
    """Raise `InputError` if a file's size alone shows that it exceeds the limit."""
    if path.is_file() and path.stat().st_size > limit:
        raise _too_large(limit)


def unpacked(file: io.BufferedReader) -> io.BufferedIOBase:
    """Return a file's content as a stream, unpacked if it is gzip."""
    return gzip.GzipFile(fileobj=file, mode="rb") if file.peek().startswith(_GZIP) else file


def read_rest(stream: io.BufferedIOBase, *, limit: int, head: bytes = b"") -> bytes:
    """Return `head` and the rest of a stream as UTF-8. More than `limit` bytes are an `InputError`."""
    # In chunks, because `read(limit)` allocates the whole limit at once.
    content = io.BytesIO()
    content.write(head)
    while content.tell() <= limit:
        if not content.write(stream.read(_CHUNK)):
            return as_utf8(content.getvalue())
    raise _too_large(limit)


def _too_large(limit: int) -> InputError:
    return InputError(f"the file exceeds the limit of {limit / 2**20:g} MiB")


def line_at(content: bytes, offset: int) -> int:
    return content.count(b"\n", 0, offset) + 1


def parse_foreign_yaml(content: str | bytes, *, appended: bool = False, repeated: list[str] | None = None) -> list[Any]:
    """Return the non-empty documents in YAML that was written for another program, which may use aliases.

    With `appended`, documents may follow each other without `---`, if they begin with the same key.
    `repeated` gets each key that a mapping has twice.

    Raises:
        InputError: it is not YAML, is nested too deeply, or has too many values.
    """
    encoded = content.encode(errors="replace") if isinstance(content, str) else content
    try:
        events = _within_limits(iter(yaml.CSafeLoader(encoded).get_event, None))
        return [
            document
            for document in build_documents(events, appended=appended, repeated=repeated)
            if document is not None
        ]
    except yaml.MarkedYAMLError as error:
        # A key without its colon, or a string without its end, is noticed only on a later line.
        mark = error.context_mark if error.context in _UNFINISHED else error.problem_mark
        line = f"line {mark.line + 1}: " if mark else ""
        raise InputError(f"{line}invalid YAML: {', '.join(filter(None, (error.context, error.problem)))}") from error
    except ReaderError as error:
        problem = f"line {line_at(encoded, error.position)}: invalid YAML: {error.reason}"
        raise InputError(f"{problem}; expected text, so unpack any archive other than gzip first") from error


def _within_limits(events: Iterable[yaml.Event]) -> Iterator[yaml.Event]:
    """Pass events on, counting values and levels as they would be with every alias written out."""
    total = aliased = 0
    anchors: dict[str | None, tuple[int, int]] = {}  # values and levels of each anchored value
    parents: list[tuple[str | None, int, int]] = []  # of each open collection: its anchor, and both counts before it
    deepest = 0  # the deepest level reached within the innermost open collection
    for event in events:
        problem = None
        if isinstance(event, yaml.ScalarEvent):
            total += 1
            anchors[event.anchor] = 1, 0
        elif isinstance(event, yaml.CollectionStartEvent):
            parents.append((event.anchor, total, deepest))
            total += 1
            deepest = len(parents)
        elif isinstance(event, yaml.CollectionEndEvent):
            anchor, before, outer = parents.pop()
            anchors[anchor] = total - before, deepest - len(parents)
            deepest = max(deepest, outer)
        elif isinstance(event, yaml.AliasEvent):
            values, levels = anchors.get(event.anchor, (0, 0))
            total += values
            aliased += values
            deepest = max(deepest, len(parents) + levels)
            if any(event.anchor == parent[0] for parent in parents):
                problem = f"the alias *{event.anchor} refers to itself"
            elif aliased > _MOST_ALIASED:
                problem = f"aliases expand to more than {_MOST_ALIASED:,} values"
        if deepest > DEEPEST or total > _MOST_VALUES:
            problem = f"nested deeper than {DEEPEST} levels" if deepest > DEEPEST else _TOO_MANY
        if problem is not None:
            raise InputError(f"line {event.start_mark.line + 1 if event.start_mark else 1}: {problem}")
        yield event
