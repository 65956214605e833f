"""Write label matchers that Prometheus answers quickly, however many pods it knows."""

import json
import re
from collections.abc import Iterable
from typing import Final

from sources.signals.queries import STRING_LITERAL, without_any_value

MATCHERS: Final = rf"""(?:{STRING_LITERAL}|[^"'`}}])*+"""  # what stands between a selector's braces
PODS_CGROUP: Final = 'id=~".*/kubepods(.slice)?"'
_SELECTOR: Final = rf"container_\w+\{{{MATCHERS}\}}"
# cAdvisor's series, in a function that keeps their labels or straight in an aggregation.
_ROWS: Final = re.compile(
    rf"{STRING_LITERAL}|#[^\n]*|(?P<rows>"
    rf"\b(?:rate|irate|deriv|timestamp|last_over_time)\(\s*{_SELECTOR}(?:\[\w+\])?\)|(?<=\) \(){_SELECTOR}(?=\)))"
)
_SPECIAL: Final = re.compile(r"[\\.+*?()|\[\]{}^$]")


def with_cheap_matchers(query: str, *, namespaced: bool) -> str:
    """Replace the presets' two matchers whose cost grows with the cluster, even if others leave only a few series.

    `pod!=""` merges the index of every pod, and the regular expression for `id` is run on that of every cgroup, whereas
    a literal ending is merely compared. If all pods' rows are `namespaced`, the system's cgroups stay unread.
    """

    def cheaper(found: re.Match[str]) -> str:
        if not (rows := found["rows"]):
            return found[0]
        if PODS_CGROUP in rows:
            return f"({' or '.join(by_cgroup_ending(rows))})"
        if (wider := without_any_value(rows, "pod")) == rows:
            return rows
        wider = wider.replace("{", '{namespace!="",', 1) if namespaced else wider
        return f"({wider} unless on (pod) vector(0))"

    return _ROWS.sub(cheaper, query)


def by_cgroup_ending(rows: str) -> list[str]:
    """Return forms that together select the same rows, with a literal ending for `PODS_CGROUP`."""
    return [*dict.fromkeys(rows.replace(PODS_CGROUP, f'id=~".*/kubepods{end}"') for end in ("", r"\\.slice"))]


def one_of(values: Iterable[str]) -> str:
    """Return a quoted regular expression for some values, in the form that Prometheus looks up in its index."""
    return json.dumps("|".join(_SPECIAL.sub(r"\\\g<0>", value) for value in sorted(values)), ensure_ascii=False)


def between(low: str, high: str | None) -> str:
    """Return a quoted regular expression for the values from `low` up to but without `high`. Both must be ASCII."""
    return json.dumps(_between(low, high))


def _between(low: str, high: str | None) -> str:
    if not low and high is None:
        return ".*"
    if low and high and low[0] == high[0]:
        return _literal(low[0]) + _between(low[1:], high[1:])
    ways = [_literal(low[0]) + _between(low[1:], None) if low else ""]
    first = chr(ord(low[0]) + 1) if low else "\0"
    if high is None:
        ways.append(rf"[^\x00-{_literal(low[0])}].*")
    elif first < high[0]:
        ways.append(f"[{_literal(first)}-{_literal(chr(ord(high[0]) - 1))}].*")
    if high and high[1:]:
        ways.append(_literal(high[0]) + _between("", high[1:]))
    return f"({'|'.join(ways)})"


def _literal(character: str) -> str:
    return character if character.isalnum() else rf"\x{ord(character):02x}"
