"""Shortens numbered texts so that each cause is said once.

Messages have the form `subject: cause`, often nested, and come from services of any release. So a cause is known by
being repeated, never by its words.
"""

from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from typing import Final

from policies.values.formatting import name_some

_COLON: Final = ": "
_FEWEST_WORDS: Final = 4  # two things that have `timed out` need not share a cause
_MOST_SUBJECTS: Final = 12


def say_once(texts: Sequence[str]) -> Iterator[str]:
    """Yield each text with one line for a cause. Later texts refer to the first by its number, counted from 1."""
    lines = [line for text in texts for line in text.split("\n")]
    counts = Counter(cause for line in lines for subject, cause in _splits(line) if subject)
    counts.update([line for line in lines if line in counts])
    said_in: dict[str, int] = {}
    for number, text in enumerate(texts, start=1):
        subjects: dict[str, list[str]] = {}
        for line in text.split("\n"):
            subject, cause = _split(line, counts)
            subjects.setdefault(cause, []).extend([subject] if subject else ())
        shown = []
        for cause, names in subjects.items():
            first = said_in.setdefault(cause, number) if counts[cause] > 1 else number
            named = name_some([*dict.fromkeys(names)], most=_MOST_SUBJECTS)
            shown.append(_COLON.join(filter(None, (named, cause if first == number else f"as in finding {first}"))))
        yield "\n".join(shown)


def _splits(line: str) -> Iterator[tuple[str, str]]:
    """Yield each way to read a line as a subject and a cause, beginning with no subject."""
    parts = line.split(_COLON)
    for at in range(len(parts)):
        cause = _COLON.join(parts[at:])
        if not at or len(cause.split()) >= _FEWEST_WORDS:
            yield _COLON.join(parts[:at]), cause


def _split(line: str, counts: Mapping[str, int]) -> tuple[str, str]:
    """Split a line where that saves the most text."""
    return max(_splits(line), key=lambda split: max(0, counts[split[1]] - 1) * len(split[1]))
