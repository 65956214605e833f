"""Derives cheap queries from the policy's: lighter forms for calm nodes, and screens for load that has just risen."""

import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from functools import lru_cache
from typing import Final

from policies.buoyancy.saturation import capacity
from policies.model.signals import Signals, window_text
from policies.values.cluster import Node
from sources.signals.promql.matchers import MATCHERS
from sources.signals.queries import selectors, with_offset

_RISE: Final = 0.05  # of a score; a quarter of the way from a calm node to a threshold
_TITLE: Final = "# screen "
_TOTAL: Final = "node_memory_MemTotal_bytes"
_MATCHERS: Final = rf"(?:\{{{MATCHERS}\}})?"
# Only the presets' spelling is recognised. Where a lighter form errs, the node looks busy or unmeasured.
_LIGHTER: Final = (
    # The subquery bridges failed scrapes.
    (rf"max_over_time\(timestamp\(\s*(\w+{_MATCHERS})\)\[5m:15s\]\)", r"timestamp(\1)"),
    # rate() bridges the reset of a counter.
    (
        (
            r"(?<=^1 - max by \(node, instance\) \()\s*avg by \(node, instance\) \(sum without \(mode\) \(\s*"
            rf"rate\(node_cpu_seconds_total{_MATCHERS}\[\w+\]\)\)\)\s+or "
        ),
        "",
    ),
)
# deriv() corrects a pressure for late samples. A rise shows without it.
_SLOPE: Final = re.compile(
    rf'\s+or label_replace\(\s*deriv\(node_pressure_\w+{_MATCHERS}\[\w+\]\), "of", "slope", "", ""\)'
)


@lru_cache
def lighter_form(query: str) -> str:
    """Return a query without the parts that only matter for a node whose scrapes have failed."""
    for pattern, replacement in _LIGHTER:
        query = re.sub(pattern, replacement, query)
    return query


@dataclass(frozen=True, slots=True, kw_only=True)
class Screen:
    """Asks on which nodes a cheap signal has worsened by `change`; a share of `resource` if that is given."""

    signal: str
    now: str
    before: str
    change: float
    resource: str | None = None

    def limit(self, node: Node) -> float:
        """Return the change that counts on a node, in the signal's unit."""
        return self.change * (1.0 if self.resource is None else capacity(node.allocatable, self.resource))

    def query(self, nodes: Mapping[str, Node]) -> str:
        """Return the query, which leaves out the changes that count on no node."""
        now = f"(\n{self.now}\n)"
        before = f"(\n{self.before}\n)"
        if self.resource is None:
            return f"{_TITLE}{self.signal}\n{now} - {before} > {self.change:g}"
        least = min((limit for limit in map(self.limit, nodes.values()) if limit > 0), default=0.0)
        # With only one value, any change is possible. Memory's two screens read one exporter, so each takes one case.
        alone = f"{before} unless {now}" if self.signal.endswith(".free") else f"{now} unless {before}"
        return f"{_TITLE}{self.signal}\n{before} - {now} > {least:g} or ({alone}) + Inf"


def screens_of(signals: Signals, resource: str, *, survey_age: float | None = None) -> tuple[Screen, ...]:
    """Return a resource's screens; none if no cheap signal would show a rise."""
    signal = signals.resources[resource]
    found = []
    # Memory is compared with the survey's moment, since it may have been high before that. It is also compared with
    # a time before the survey's oldest fresh sample, since samples that arrive late rewrite that moment.
    offsets = {"free": signals.calm_step + signals.stale_after}
    if survey_age is not None:
        offsets["available"] = max(1, round(survey_age))
    if signal.full > signal.zero:
        for field, now in _cheap_signals(signals, resource):
            if (before := with_offset(now, window_text(offsets.get(field, signals.calm_step)))) is None:
                return ()
            change = _RISE * (signal.full - signal.zero)
            of = resource if signal.node_per else None
            found.append(Screen(signal=f"{resource}.{field}", now=now, before=before, change=change, resource=of))
    return tuple(found)


def _cheap_signals(signals: Signals, resource: str) -> Iterator[tuple[str, str]]:
    signal = signals.resources[resource]
    texts = signals.queries(resource)
    if signal.node_per is None:
        if signal.pressure is not None:
            yield "pressure", _SLOPE.sub("", texts["pressure"])
        elif not signal.additive:
            yield "node", _SLOPE.sub("", texts["node"])
    elif signal.available is not None and signal.pressure is None:
        yield "available", texts["available"]
        # The kernel's own memory counts in the pods' working set, but not in `available`.
        if total := next((selector for selector in selectors(texts["available"]) if selector.startswith(_TOTAL)), None):
            free_parts = (total.replace("MemTotal", field_name, 1) for field_name in ("MemFree", "Inactive_file"))
            yield "free", " + ".join(free_parts)


def screened_signal(query: str) -> str | None:
    """Return the name of the signal that a query screens; None if it is no screen."""
    return query[: query.index("\n")].removeprefix(_TITLE) if query.startswith(_TITLE) else None
