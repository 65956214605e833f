"""Placeholder expansion and basic syntax checks for the policy's PromQL queries.

`$name` is a placeholder except in strings (such as `"$1"` in label_replace) and comments. The values of `PLACEHOLDERS`
come from `Signals.placeholders`.
"""

import re
from collections.abc import Iterator, Mapping
from contextlib import suppress
from functools import lru_cache
from typing import Final

from policies.model.fields import seconds

PLACEHOLDERS: Final[Mapping[str, str]] = {
    "selector": "the value of `signals.prometheus.selector`. Put it in the braces of each metric, as in "
    '`up{job="node",$selector}`. If it is empty, Bayplan removes it with its comma.',
    "rateWindow": "the range of a rate, as in `rate(up{$selector}[$rateWindow])`. It is the resource's `rateWindow`, "
    "which Bayplan raises to cover four samples if your scrapes are slow.",
}
_PLACEHOLDER_TOKENS: Final = re.compile(
    r"""
    "(?:\\.|[^"\\])*" | '(?:\\.|[^'\\])*' | `[^`]*` | \#[^\n]*
    | (?P<before>,\s*)? \$(?P<name>[A-Za-z]\w*) (?P<after>\s*,)?
    """,
    re.VERBOSE | re.DOTALL,
)
_RANGES: Final = re.compile(
    r"""
    "(?:\\.|[^"\\])*" | '(?:\\.|[^'\\])*' | `[^`]*` | \#[^\n]*
    | \[\s* (?P<range>(?:\d+(?:ms|[smhd]))+) \s*\]
    """,
    re.VERBOSE | re.DOTALL,
)
_LOOK_BACKS: Final = re.compile(
    _RANGES.pattern + r"| \[\s* (?P<subquery>\w+) \s*:[^\]]*\] | :\w*?[a-z_](?P<rule>\d+[mh])\b", re.VERBOSE | re.DOTALL
)

_SYNTAX_TOKENS: Final = re.compile(
    r"""
    "(?:\\.|[^"\\])*" | '(?:\\.|[^'\\])*' | `[^`]*` | \#[^\n]*
    | (?P<quote> ["'`]) | (?P<open> [(\[{]) | (?P<close> [)\]}]) | (?P<odd> [^\x00-\x7f])
    """,
    re.VERBOSE | re.DOTALL,
)
_PAIRS: Final = {"(": ")", "[": "]", "{": "}"}
_QUOTES: Final = "“”„‟‘’‚‛«»″′"  # noqa: RUF001  # what word processors and chats make of " and '


def expand(query: str, texts: Mapping[str, str]) -> str:
    """Substitute the given placeholders; others are left for Prometheus to reject."""
    return _expanded(query, tuple(texts.items()))


@lru_cache(maxsize=256)  # every poll and cycle expands the same queries
def _expanded(query: str, items: tuple[tuple[str, str], ...]) -> str:
    texts = dict(items)

    def text_of(found: re.Match[str]) -> str:
        text = texts.get(found["name"] or "")
        if text is None:
            return found[0]
        before = found["before"] or ""
        after = found["after"] or ""
        if not text:
            return "," if before and after else ""
        return f"{before}{text}{after}"

    return _PLACEHOLDER_TOKENS.sub(text_of, query)


def fixed_ranges(query: str) -> Iterator[str]:
    """Yield a query's literal ranges, such as `1m`. Subquery ranges do not depend on scrapes and are skipped."""
    for found in _RANGES.finditer(query):
        with suppress(ValueError):  # not a valid policy duration: leave it to Prometheus
            seconds(found["range"])
            yield found["range"]


@lru_cache(maxsize=256)
def longest_range(query: str, *, rate_window: float) -> float:
    """Return how many seconds a query looks back, as far as its text shows; otherwise 0.

    A subquery adds its range, and a recording rule's name tells one by convention, as in `job:latency:rate5m`.
    """
    longest = {"range": 0.0, "subquery": 0.0, "rule": 0.0}
    for found in _LOOK_BACKS.finditer(expand(query, {"rateWindow": f"{rate_window:.0f}s"})):
        if found.lastgroup:
            with suppress(ValueError):
                longest[found.lastgroup] = max(longest[found.lastgroup], seconds(found[found.lastgroup]))
    return sum(longest.values())


def placeholders_in(query: str) -> Iterator[str]:
    return (found["name"] for found in _PLACEHOLDER_TOKENS.finditer(query) if found["name"])


def find_syntax_error(query: str) -> str | None:
    """Describe a typographic character or an unbalanced quote or bracket in a query; None if there is none.

    This is not a parser. It finds only what every Prometheus version rejects, and accepts the keywords and names of
    other dialects.
    """
    awaited: list[str] = []
    for found in _SYNTAX_TOKENS.finditer(query):
        odd = found["odd"]
        if odd and odd in _QUOTES:
            return f"expected \" or ', got the typographic quote {odd}"
        if odd and not odd.isalnum():  # letters are names in some dialects
            return f"expected only ASCII outside quotes, got {odd!a}"
        if found["quote"]:
            return f"unclosed quote {found['quote']}"
        if found["open"]:
            awaited.append(_PAIRS[found["open"]])
        elif found["close"] and (not awaited or awaited.pop() != found["close"]):
            return f"unmatched {found['close']}"
    return f"missing closing {awaited[-1]}" if awaited else None
