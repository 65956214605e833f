"""The root `Policy` model with its cross-section checks, and its adaptation to the scrape interval."""

import math
from collections.abc import Iterable, Iterator, Mapping
from itertools import pairwise
from statistics import median_low
from typing import Any, Final, Literal

from pydantic import Field
from pydantic.alias_generators import to_camel

from policies.model.buoyancy import Buoyancy
from policies.model.document import path_text
from policies.model.eviction import Eviction, Steering
from policies.model.fields import Location, Remark, Section, duration_text, seconds
from policies.model.plan import Plan
from policies.model.queries import PLACEHOLDERS, expand, find_syntax_error, fixed_ranges, placeholders_in
from policies.model.scope import Scheduler, Scope
from policies.model.signals import DEFAULT_RATE_WINDOW, ResourceSignal, Signals, window_text
from policies.model.slos import Slo, samples_wanted

# Prometheus refuses a range query of more points a series (promql resolution limit, web/api/v1).
MOST_STEPS: Final = 11_000
_FOUR_SLOW_SCRAPES: Final = 240.0  # one a minute, as some charts have it
DEFAULT_SCHEDULER: Final = "default-scheduler"
_NEEDS_LOOP: Final = (
    "metrics-server keeps no history, so the descheduler must run as a Deployment: under --once nobody is evicted"
)
_MOST_NAMED: Final = 3
_JITTER: Final = 3.0  # factor by which the times between samples may differ; cAdvisor dates its samples unevenly
_HYSTERESIS_LOOKBACK: Final = 600.0  # so that the hysteresis sees how a breach began

_MINUTE: Final = 60.0
# Four samples, of which a late one may fall out of the window: a rate needs two, and one may be lost.
INTERVALS_PER_WINDOW: Final = 3.4
_OF_NODES: Final = ("node", "pressure")


class Policy(Section):
    """Everything an operator tunes; both services read the same one."""

    api_version: Literal["bayplan.dev/v1alpha1"] = Field(
        description="The version of this format.", examples=["bayplan.dev/v1alpha1"]
    )
    kind: Literal["Policy"] = Field(description="The kind of document.", examples=["Policy"])
    scope: Scope = Field(default_factory=Scope, description="Which pods Bayplan places and evicts.")
    scheduler: Scheduler = Field(default_factory=Scheduler, description="What kube-scheduler is configured to ignore.")
    signals: Signals = Field(default_factory=Signals, description="Where values come from and what they mean.")
    slos: tuple[Slo, ...] = Field(
        default=(),
        description="Objectives whose lasting breach makes a pod a candidate. Default: none, as only you know yours; "
        "buoyancy works without.",
    )
    buoyancy: Buoyancy = Field(default_factory=Buoyancy, description="Thresholds for placing and descheduling.")
    eviction: Eviction = Field(default_factory=Eviction, description="What every eviction must respect.")
    steering: Steering = Field(default_factory=Steering, description="Where replacements must not go.")
    plan: Plan = Field(default_factory=Plan, description="Joint decisions over many nodes, and what they may cost.")

    @property
    def history_span(self) -> float:
        """Return how far back the one range query reaches, in seconds (buoyancy design, section 4a).

        Twice the longest window, the longest debounce, and ten minutes for the hysteresis.
        """
        window = max([slo.window for slo in self.slos], default=0.0)
        return 2 * window + self.debounce + _HYSTERESIS_LOOKBACK

    @property
    def debounce(self) -> float:
        """Return the longest time, in seconds, that any rule requires a breach to last before it evicts."""
        return max(self.eviction.consecutive * self.signals.step, self.buoyancy.deschedule_after)

    @property
    def carries_out_plans(self) -> bool:
        """Whether plans are executed, which needs `enforce` in both `eviction.mode` and `plan.mode`."""
        return self.eviction.mode == self.plan.mode == "enforce"

    def conflicts(self) -> Iterator[Remark]:
        """Refuse names given twice, SLOs that nothing measures, and ranges that Prometheus does not answer."""
        seen: dict[str, int] = {}
        for index, slo in enumerate(self.slos):
            first = seen.setdefault(slo.name, index)
            if first != index:
                yield Remark(
                    at=("slos", index, "name"),
                    message=f"{slo.name!r} is the name of slos[{first}] already; allowed is a name of its own",
                    about=(("slos", first, "name"), ("slos", index, "name")),
                )
        if self.signals.source == "metrics-server" and self.slos:
            yield Remark(
                at=("slos",),
                message=f"seen {len(self.slos)} with signals.source metrics-server, which measures no indicator; "
                "allowed is none, or source: prometheus",
                about=(("signals", "source"),),
            )
        if self.history_span / self.signals.step > MOST_STEPS:
            yield Remark(
                at=("signals", "step"),
                message=f"seen {duration_text(self.signals.step)}, so that the history of "
                f"{duration_text(self.history_span)} (2 x longest window + longest debounce + 10m) has "
                f"{self.history_span / self.signals.step:.0f} steps; allowed are {MOST_STEPS}",
                about=(("signals", "step"), ("buoyancy", "descheduleAfter"), ("eviction", "consecutive"), ("slos",)),
            )

    def warnings(self) -> Iterator[Remark]:
        """Warn about settings whose effect is cancelled or amplified by another section."""
        yield from self._hard_limits()
        yield from self._no_history()
        yield from self._without_effect()
        if self.signals.source == "prometheus":
            yield from self._placeholders()
        if self.plan.active:
            yield from self._plans_undone()

    def _placeholders(self) -> Iterator[Remark]:
        """Warn about unknown placeholders, short fixed ranges, and queries that lack `$selector`."""
        selector, unreached = self.signals.prometheus.selector, []
        for at, query in self._queries():
            for name in placeholders_in(query):
                if name not in PLACEHOLDERS:
                    known = ", ".join(f"${known}" for known in PLACEHOLDERS)
                    yield Remark(at=at, message=f"seen ${name}, which stands for nothing; known is {known}")
            short = next((one for one in fixed_ranges(query) if seconds(one) < _FOUR_SLOW_SCRAPES), None)
            if short is not None:
                often = duration_text(seconds(short) / 4)
                message = f"seen [{short}], four samples if they come every {often}; [$rateWindow] follows the scrapes"
                yield Remark(at=at, message=message)
            if selector and selector not in self.signals.asked(query):
                unreached.append(path_text(at))
        if unreached:
            more = f" and {len(unreached) - _MOST_NAMED} more" if len(unreached) > _MOST_NAMED else ""
            yield Remark(
                at=("signals", "prometheus", "selector"),
                message=f"does not reach {', '.join(unreached[:_MOST_NAMED])}{more}: without $selector between its "
                "braces a query counts the series of every cluster",
            )

    def broken(self) -> Iterator[Remark]:
        """Yield syntax errors in queries. They are not fatal: a service starts without those queries."""
        if self.signals.source == "prometheus":
            for at, query in self._queries():
                if (words := find_syntax_error(query)) is not None:
                    yield Remark(at=at, message=words)

    def _queries(self) -> Iterator[tuple[Location, str]]:
        """Yield every query as it is written, with its place."""
        for name, resource in self.signals.resources.items():
            for field, query in resource.queries().items():
                yield ("signals", "resources", name, to_camel(field)), query
        for index, slo in enumerate(self.slos):
            for field, text in (("indicator", slo.indicator), ("age", slo.age)):
                if text is not None:
                    yield ("slos", index, field), text

    def _hard_limits(self) -> Iterator[Remark]:
        step = self.signals.step
        for index, slo in enumerate(self.slos):
            if samples_wanted(slo.window, step) == 1:
                yield Remark(
                    at=("slos", index, "window"),
                    message=f"seen {duration_text(slo.window)} with step {duration_text(step)}: one sample, a hard "
                    "limit",
                )
        if self.signals.resources and self.buoyancy.deschedule_after < step:
            yield Remark(
                at=("buoyancy", "descheduleAfter"),
                message=f"seen {duration_text(self.buoyancy.deschedule_after)}, less than step "
                f"({duration_text(step)}): one evaluation decides, a hard limit",
            )

    def _no_history(self) -> Iterator[Remark]:
        if self.signals.source != "metrics-server":
            return
        consecutive, lasting = self.eviction.consecutive, self.buoyancy.deschedule_after
        if consecutive > 1:
            yield Remark(at=("eviction", "consecutive"), message=f"seen {consecutive}; {_NEEDS_LOOP}")
        if lasting > 0:
            yield Remark(at=("buoyancy", "descheduleAfter"), message=f"seen {duration_text(lasting)}; {_NEEDS_LOOP}")

    def _without_effect(self) -> Iterator[Remark]:
        if self.buoyancy.include_slack == "filter" and not self.slos:
            yield Remark(
                at=("buoyancy", "includeSlack"), message="seen filter without any SLO: there is no slack to include"
            )
        if self.slos and not self.signals.resources and self.eviction.only_if_node_below != "off":
            yield Remark(
                at=("eviction", "onlyIfNodeBelow"),
                message="without any resource no node's headroom is known, so that no SLO ever evicts; allowed is off",
            )
        for index, slo in enumerate(self.slos):
            for name in slo.namespaces:
                if not self.scope.namespaces.cover(name):
                    message = f"{name!r} is not in scope: nobody is evicted there"
                    yield Remark(at=("slos", index, "namespaces"), message=message)

    def _plans_undone(self) -> Iterator[Remark]:
        """Warn about settings that defeat plans, such as out-of-scope pods, which ignore reservations."""
        at = ("plan", "trigger" if self.plan.trigger != "off" else "relief" if self.plan.relief else "keepRoom")
        end = "may take what a plan has reserved, which ends the plan"
        if DEFAULT_SCHEDULER not in self.scope.scheduler_names:
            named = ", ".join(self.scope.scheduler_names)
            message = f"scope.schedulerNames holds {named} alone: pods of {DEFAULT_SCHEDULER}, if there are any, {end}"
            yield Remark(at=at, message=message)
        if self.scope.namespaces.include:
            message = f"scope.namespaces.include names {len(self.scope.namespaces.include)}: pods of other ones {end}"
            yield Remark(at=at, message=message)
        if self.scope.pod_selector.compiled().requirements:
            yield Remark(at=at, message=f"scope.podSelector is not empty: pods that it does not match {end}")
        if self.plan.mode == "enforce" and self.eviction.mode == "observe":
            yield Remark(at=("plan", "mode"), message="seen enforce with eviction.mode observe: plans are only shown")
        if self.plan.relief and not self.signals.resources:
            yield Remark(
                at=("plan", "relief"), message="seen true without any resource: no node is ever known to be congested"
            )


def scrape_interval(moments: Iterable[float]) -> float | None:
    """Return the usual time between samples, or None until two such times agree: a single one may be an outage.

    Lost scrapes only lengthen these times, so the short ones count. The very shortest may come from a restart of
    Prometheus; it counts only if it is the newest, as after a series of outages.
    """
    gaps = [later - earlier for earlier, later in pairwise(sorted(set(moments)))]
    if len(gaps) <= 1:
        return None
    short = min(sorted(gaps)[1], gaps[-1])
    usual = [gap for gap in gaps if short / _JITTER <= gap <= short * _JITTER]
    return float(median_low(usual)) if len(usual) > 1 else None


def rate_window(between: float) -> float:
    """Return the rate window for a scrape interval, in whole minutes so that independent measurements agree."""
    return _MINUTE * max(1, math.ceil(between * INTERVALS_PER_WINDOW / _MINUTE))


def adaptive_queries(policy: Policy) -> dict[str, str]:
    """Return the queries whose rate window follows the scrape interval, by name (`cpu.node`, `slo/p99`)."""
    signals = policy.signals
    found = {
        f"{name}.{field}": signals.asked(query)
        for name, resource in signals.resources.items()
        if resource.rate_window == DEFAULT_RATE_WINDOW and "rateWindow" not in signals.pinned
        for field, query in resource.queries().items()
        if _uses_rate_window(query)
    }
    return found | {
        f"slo/{slo.name}": signals.asked(slo.indicator) for slo in policy.slos if _uses_rate_window(slo.indicator)
    }


def with_rate_windows(policy: Policy, windows: Mapping[str, float]) -> Policy:
    """Return the policy adapted to the measured rate windows, which are keyed by query name.

    The defaults suit a scrape interval of 15 s. Only `$rateWindow` in queries and settings that have their default
    value and are not in `signals.pinned` are adapted.
    """
    longest = max(windows.values(), default=DEFAULT_RATE_WINDOW)
    if longest <= DEFAULT_RATE_WINDOW:
        return policy
    signals, buoyancy = policy.signals, policy.buoyancy
    resources = {
        name: _resource_with_windows(one, dict(_windows_by_field(name, windows)))
        for name, one in signals.resources.items()
    }
    changed: dict[str, Any] = {"resources": resources}
    if signals.stale_after == _default(Signals, "stale_after") and "staleAfter" not in signals.pinned:
        changed["stale_after"] = longest  # as many samples may be lost as with the default
    slowest = max((one.rate_window for one in resources.values()), default=DEFAULT_RATE_WINDOW)
    if buoyancy.deschedule_after == _default(Buoyancy, "deschedule_after") and "descheduleAfter" not in signals.pinned:
        # A burst stays visible in the rates for as much longer as the window has grown.
        after = buoyancy.deschedule_after + max(0.0, slowest - DEFAULT_RATE_WINDOW)
        buoyancy = buoyancy.model_copy(update={"deschedule_after": after})
    slos = tuple(
        slo.model_copy(update={"indicator": _with_window(slo.indicator, windows[f"slo/{slo.name}"])})
        if f"slo/{slo.name}" in windows
        else slo
        for slo in policy.slos
    )
    return policy.model_copy(update={"signals": signals.model_copy(update=changed), "buoyancy": buoyancy, "slos": slos})


def _windows_by_field(resource: str, windows: Mapping[str, float]) -> Iterator[tuple[str, float]]:
    for name, window in windows.items():
        owner, _, field = name.rpartition(".")
        if owner == resource:
            yield field, window


def _resource_with_windows(resource: ResourceSignal, windows: Mapping[str, float]) -> ResourceSignal:
    """Apply rate windows, keyed by field, to a resource; its `rate_window` becomes that of the node queries."""
    queries: dict[str, Any] = {
        field: _with_window(getattr(resource, field), window) for field, window in windows.items()
    }
    longest = max((windows[field] for field in _OF_NODES if field in windows), default=resource.rate_window)
    return resource.model_copy(update={**queries, "rate_window": longest})


def _with_window(query: str, window: float) -> str:
    return expand(query, {"rateWindow": window_text(window)})


def _uses_rate_window(query: str) -> bool:
    return "rateWindow" in placeholders_in(query)


def _default(section: type[Signals | Buoyancy], field: str) -> object:
    return section.model_fields[field].default
