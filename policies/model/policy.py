"""The root `Policy` model with its cross-section checks, and its adaptation to the scrape interval."""

import math
from collections.abc import Iterable, Iterator, Mapping, Sequence
from itertools import pairwise
from statistics import median_low
from typing import Any, Final, Literal

from pydantic import Field
from pydantic.alias_generators import to_camel

from policies.model import enforcing
from policies.model.buoyancy import Buoyancy
from policies.model.drains import Drains
from policies.model.eviction import PRESET_LIMITS, Eviction, Limit, Steering, tightened
from policies.model.fields import EVERYWHERE, Location, NamespaceOrAll, Remark, Section, duration_text
from policies.model.objectives import Objectives
from policies.model.plan import Plan
from policies.model.queries import expand, find_syntax_error, longest_range, placeholders_in
from policies.model.rules.catalog import Rules, name_conflicts
from policies.model.rules.expected_overload import ExpectedOverloadRule
from policies.model.rules.memory import MemoryRule
from policies.model.rules.objectives import ObjectivesRule
from policies.model.scope import Scheduler, Scope, Selector
from policies.model.signals import DEFAULT_RATE_WINDOW, ResourceSignal, Signals, window_text
from policies.model.slos import Slo
from policies.values.evictions import Candidate, EvictionRecord, Urgency
from policies.values.plans import CONSOLIDATION, KEEP_ROOM, RULE, VIOLATIONS
from policies.values.pods import Pod, asks_to_go_last, is_stateful
from policies.values.resources import CPU, MEMORY

# Prometheus rejects range queries with more points per series (see its web/api/v1).
MOST_STEPS: Final = 11_000
DEFAULT_SCHEDULER: Final = "default-scheduler"
_EVENS_OUT: Final = "lowNodeUtilization"
_JITTER: Final = 3.0  # how much the gaps between samples may vary; cAdvisor's timestamps are uneven
_HYSTERESIS_LOOKBACK: Final = 600.0  # so that the hysteresis sees how a breach began
_LONGEST_EVIDENCE: Final = 1800.0  # every cycle reads this far back

_MINUTE: Final = 60.0
# Four samples, of which a late one may fall out of the window: a rate needs two, and one may be lost.
INTERVALS_PER_WINDOW: Final = 3.4
_OF_NODES: Final = ("node", "pressure")

_PLANS_THAT_CAN_WAIT: Final = {VIOLATIONS: Urgency.REPAIR, KEEP_ROOM: Urgency.OPTIONAL, CONSOLIDATION: Urgency.OPTIONAL}
_PLANS_WITH_OWN_LIMITS: Final = {CONSOLIDATION: "plan.consolidation"}


class Policy(Section):
    """All settings of Bayplan."""

    api_version: Literal["bayplan.dev/v1alpha1"] = Field(
        description="Needed only without `preset`.", examples=["bayplan.dev/v1alpha1"]
    )
    kind: Literal["Policy"] = Field(description="Needed only without `preset`.", examples=["Policy"])
    enforce: tuple[NamespaceOrAll, ...] = Field(
        default=(),
        description="The namespaces in which Bayplan places and moves pods. It only observes the others. `[]` is a "
        'dry run, and `["*"]` means all that are in scope and not protected.',
    )
    scope: Scope = Field(default_factory=Scope, description="Which pods Bayplan places and evicts.")
    scheduler: Scheduler = Field(default_factory=Scheduler, description="How kube-scheduler is configured.")
    signals: Signals = Field(default_factory=Signals, description="Where metrics come from and how they are scored.")
    slos: tuple[Slo, ...] = Field(
        default=(),
        description="The objectives. A pod moves if it keeps missing one on a busy node.",
    )
    objectives: Objectives = Field(default_factory=Objectives, description="Latency objectives in one line each.")
    buoyancy: Buoyancy = Field(
        default_factory=Buoyancy, description="When a node is overloaded, and when pods move off it."
    )
    rules: Rules = Field(
        default_factory=dict,
        description="The reasons for which Bayplan moves pods, by name. `soft-slo` and `buoyancy` run unless you "
        "switch them off.",
    )
    eviction: Eviction = Field(
        default_factory=Eviction, description="Rate limits and safety checks for every eviction."
    )
    steering: Steering = Field(default_factory=Steering, description="How the new pod is sent to the chosen node.")
    plan: Plan = Field(default_factory=Plan, description="Plans that move several pods together.")
    drains: Drains = Field(
        default_factory=Drains, description="Delays the evictions of a node drain until the new pods are Ready."
    )

    def acts_in(self, namespace: str) -> bool:
        """Return whether pods of a namespace are really placed and moved. Any other is only observed."""
        return self._is_among(namespace, self.enforce)

    def why_observing(self, namespace: str | None = None) -> str:
        return "enforce is empty" if namespace is None else f"{namespace} is not in enforce"

    def holds_drains_in(self, namespace: str) -> bool:
        """Return whether drains are really held in a namespace, provided that `drains.namespaceSelector` matches."""
        names = self.drains.enforce
        listed = namespace in names or self._is_among(namespace, names) or self.acts_in(namespace)
        return self.drains.enabled and listed

    def _is_among(self, namespace: str, names: tuple[str, ...]) -> bool:
        return (namespace in names or EVERYWHERE in names) and enforcing.barring_setting(self, namespace) is None

    @property
    def acts(self) -> bool:
        """Whether `enforce` or `drains.enforce` names a namespace. If neither does, this is a dry run."""
        return bool(self.enforce or self.drains.enforce)

    @property
    def mode(self) -> Literal["observe", "enforce"]:
        """The word for `acts` in reports and in JSON."""
        return "enforce" if self.acts else "observe"

    @property
    def moves_pods(self) -> bool:
        """Whether Bayplan makes moves of its own anywhere. If not, it may still hold drains."""
        return bool(self.enforce)

    @property
    def observes_others(self) -> bool:
        """Whether pods are moved in the namespaces that `enforce` names, while others are observed."""
        return self.moves_pods and EVERYWHERE not in self.enforce

    @property
    def history_span(self) -> float:
        """Return how many seconds of history the range query must cover (buoyancy design, section 4a).

        This is the sum of twice the longest objective window, the longest debounce, and ten minutes for the hysteresis.
        Those also hold two ranges of an objective in one line, and grow to the longest range of an objective.
        """
        window = max([slo.window for slo in self.slos], default=0.0)
        usual = 2 * window + self.debounce + _HYSTERESIS_LOOKBACK
        more = max([self.evidence_range(slo) or 0.0 for slo in self.slos], default=0.0) - _HYSTERESIS_LOOKBACK
        return max(usual, min(usual + more, (MOST_STEPS - 1) * self.signals.step))

    @property
    def debounce(self) -> float:
        """Return the longest time, in seconds, that any rule requires a breach to last before it evicts."""
        return max(self.eviction.consecutive * self.signals.step, self.buoyancy.deschedule_after)

    @property
    def carries_out_plans(self) -> bool:
        """Whether plans are executed, and not only shown."""
        return self.moves_pods and self.plan.mode == "enforce"

    @property
    def paces_plans(self) -> bool:
        """Whether searches for the same waiting pods grow rarer, and an observed plan is shown once."""
        return bool(self.signals.calm_step) and self.plan.trigger == "scheduling-failure"

    @property
    def skips_stuck_nodes(self) -> bool:
        """Whether a node whose pods are refused again and again is left out of most cycles."""
        return bool(self.signals.calm_step)

    @property
    def plans_on_demand(self) -> bool:
        """Whether load is measured for plans, and a solver is started, only when pods wait."""
        return self.paces_plans and self.plan.asked_for == ["trigger"]

    @property
    def keeps_planner_ready(self) -> bool:
        """Whether every cycle measures load for plans, and a solver always runs."""
        return bool(self.plan.asked_for) and not self.plans_on_demand

    @property
    def expects_rivals(self) -> bool:
        """Whether its only plans are made for a cluster in which other pods ignore reserved room."""
        return self.plan.asked_for in ([], ["trigger"])

    @property
    def consolidates(self) -> bool:
        """Whether nodes are really emptied."""
        return self.moves_pods and self.plan.consolidation.mode == "enforce"

    @property
    def samples_nodes(self) -> bool:
        """Whether the scheduler that calls the extender should sample. Consolidation draws pods to a few nodes."""
        return not self.consolidates and not self.steers_by_webhook

    @property
    def packs(self) -> bool:
        return self.consolidates and self.plan.consolidation.pack and not self.steers_by_webhook

    @property
    def has_objectives(self) -> bool:
        """Whether any workload can have an objective, by `slos` or in one line."""
        return bool(self.slos) or self.has_one_line_objectives

    @property
    def has_one_line_objectives(self) -> bool:
        return self.objectives.enabled

    @property
    def reads_prometheus(self) -> bool:
        """Whether Prometheus may be asked: for load, or for objectives beside another source of load."""
        return self.signals.source == "prometheus" or (self.signals.source != "none" and self.has_objectives)

    def without_load(self) -> Policy:
        """Return the policy by which only the objectives are read, from Prometheus."""
        signals = self.signals.model_copy(update={"source": "prometheus", "resources": {}})
        return self.model_copy(update={"signals": signals})

    def evidence_range(self, slo: Slo) -> float | None:
        """Return how many seconds apart two misses must be to share no request; None if one miss may do.

        One does where the average decides alone, as in the paper, and for a query without a range unless the policy
        learns from it.
        """
        if self.eviction.consecutive == 1 and self.eviction.only_if_node_below == "off":
            return None
        if written := longest_range(slo.indicator, rate_window=DEFAULT_RATE_WINDOW):
            return min(written, _LONGEST_EVIDENCE)
        return DEFAULT_RATE_WINDOW if self.learns_tolerances else None

    @property
    def protects_services(self) -> bool:
        """Whether pods are placed and moved by the CPU use that services tolerate."""
        return self._adds_up_cpu and any(
            rule.enabled and isinstance(rule, ObjectivesRule) for rule in self.rules.values()
        )

    @property
    def ranks_by_risk(self) -> bool:
        """Whether new pods are placed by the risk of overload, instead of by the paper's buoyancy score."""
        if self.signals.with_history:  # the usual case; each prioritize call asks
            return True
        weighs_overload = any(rule.enabled and isinstance(rule, ExpectedOverloadRule) for rule in self.rules.values())
        return weighs_overload or self.protects_services

    @property
    def learns_tolerances(self) -> bool:
        """Whether moves keep nodes within what their services tolerate, also where no rule cures a miss."""
        weighs = any(rule.enabled and isinstance(rule, ExpectedOverloadRule) for rule in self.rules.values())
        guarded = self.has_objectives and (weighs or self.plan.consolidation.enabled)
        return self.protects_services or (guarded and self._adds_up_cpu)

    @property
    def included_slack(self) -> Literal["off", "score", "filter"]:
        """`buoyancy.includeSlack` in force. The rule `objectives` replaces `score` by what services tolerate."""
        include = self.buoyancy.include_slack
        return "off" if include == "score" and self.protects_services else include

    @property
    def _adds_up_cpu(self) -> bool:
        return CPU in self.signals.resources and self.signals.resources[CPU].additive

    @property
    def needs_steering(self) -> bool:
        """Whether anything in the policy needs its replacements steered: measured load, or plans."""
        return self.signals.source != "none" or bool(self.plan.asked_for)

    @property
    def steers_by_webhook(self) -> bool:
        """Whether the webhook steers replacements, so that no scheduler calls the extender."""
        return self.steering.by == "webhook"

    @property
    def needs_extender(self) -> bool:
        return self.needs_steering and not self.steers_by_webhook

    @property
    def enrols(self) -> bool:
        """Whether the pods of the namespaces in `enforce` go to the second scheduler."""
        return self.scope.enrolment and not self.steers_by_webhook

    @property
    def unsteered_rules(self) -> tuple[str, ...]:
        """The names of the enabled rules that need no extender, and so serve every scheduler's pods."""
        return tuple(name for name, rule in self.rules.items() if rule.enabled and not rule.needs_steering)

    def serves_every_scheduler(self, rule: str) -> bool:
        """Return whether the named rule needs no extender, so that `scope.schedulerNames` does not restrict it."""
        settings = self.rules.get(rule)
        return settings is not None and not settings.needs_steering

    def urgency_of(self, name: str) -> Urgency:
        """Return the urgency of the moves of the named rule or purpose of plans."""
        settings = self.rules.get(name)
        return _PLANS_THAT_CAN_WAIT.get(name, Urgency.LOAD) if settings is None else settings.urgency

    def own_limits_of(self, name: str) -> str | None:
        """Return the section whose limits alone count the moves of the named rule or purpose; None if all limits do."""
        if name == RULE and self.plan.eviction.follows_rolling_update:
            return "plan.eviction"  # or one plan would hold up its namespace's moves for load
        settings = self.rules.get(name)
        return f"rules.{name}" if settings and settings.has_own_limits else _PLANS_WITH_OWN_LIMITS.get(name)

    def is_paced_fix(self, move: Candidate | EvictionRecord, limits: Sequence[Limit] = ()) -> bool:
        """Return whether a move skips the preset's limits, because it fixes a hard constraint by a surge.

        If one of those limits is missing, the user has written the list, and all of it binds. `limits` is that list
        while a plan's limits stand in for it.
        """
        settings = self.rules.get(move.rule)
        # The candidate of a surge that has begun only names its replacement.
        surges = move.surge or (isinstance(move, Candidate) and move.replacement)
        return bool(surges and settings and settings.is_fix) and PRESET_LIMITS.issubset(limits or self.eviction.limits)

    def counts_against(self, move: Candidate | EvictionRecord, limit: Limit) -> bool:
        """Return whether a move uses up this one of `eviction.limits`."""
        if self.is_paced_fix(move):
            return limit not in PRESET_LIMITS
        name = move.rule
        return not self.own_limits_of(name) or (name not in _PLANS_WITH_OWN_LIMITS and bool(tightened([limit])))

    def conflicts(self) -> Iterator[Remark]:
        """Reject ambiguous names, objectives that cannot be measured, and ranges too long for Prometheus."""
        yield from name_conflicts(self.rules)
        yield from enforcing.conflicts(self)
        yield from self._packed_and_evened_out()
        if self.steers_by_webhook:
            yield from self._plans_that_hold_room()
        seen: dict[str, int] = {}
        for index, slo in enumerate(self.slos):
            first = seen.setdefault(slo.name, index)
            if first != index:
                yield Remark(
                    at=("slos", index, "name"),
                    message=f"duplicate name {slo.name!r}, already used by slos[{first}]",
                    about=(("slos", first, "name"), ("slos", index, "name")),
                )
        if self.signals.source == "none" and self.slos:
            yield Remark(
                at=("slos",),
                message="signals.source: none cannot measure SLOs: remove them, or set signals.source: prometheus",
                about=(("signals", "source"),),
            )
        if self.history_span / self.signals.step > MOST_STEPS:
            yield Remark(
                at=("signals", "step"),
                message=f"{duration_text(self.signals.step)} is too short: the history of "
                f"{duration_text(self.history_span)} (2 x longest window + longest debounce + 10m) has "
                f"{self.history_span / self.signals.step:.0f} steps, expected at most {MOST_STEPS}",
                about=(("signals", "step"), ("buoyancy", "descheduleAfter"), ("eviction", "consecutive"), ("slos",)),
            )

    def _plans_that_hold_room(self) -> Iterator[Remark]:
        message = "these plans need the extender to reserve room for them, but steering.by is webhook"
        for key in self.plan.asked_for:
            if key not in {"consolidation", "trigger"}:
                yield Remark(at=("plan", key), message=message, about=(("steering", "by"), ("plan", key)))

    @property
    def evening_out(self) -> dict[str, Selector]:
        """The node selector of each enabled `lowNodeUtilization` rule, by the rule's name."""
        rules = self.rules.items()
        return {name: rule.scope.node_selector for name, rule in rules if rule.enabled and rule.type == _EVENS_OUT}

    def _packed_and_evened_out(self) -> Iterator[Remark]:
        """Reject a rule that evens out the very nodes that consolidation is to pack."""
        settings = self.plan.consolidation
        if not settings.enabled:
            return
        for name, selector in self.evening_out.items():
            if selector == settings.node_selector:
                yield Remark(
                    at=("plan", "consolidation", "mode"),
                    message=f"rules.{name} evens out the same nodes: disable it, or give it and plan.consolidation "
                    "different node selectors",
                    about=(("rules", name), ("plan", "consolidation", "nodeSelector")),
                )

    def broken(self) -> Iterator[Remark]:
        """Yield syntax errors in queries. They are not fatal: Bayplan starts without the broken queries."""
        if self.reads_prometheus:
            for at, query in self.queries():
                if (words := find_syntax_error(query)) is not None:
                    yield Remark(at=at, message=words)

    def queries(self) -> Iterator[tuple[Location, str]]:
        """Yield every unexpanded query with its location."""
        if self.signals.source == "prometheus":
            for name, resource in self.signals.resources.items():
                for field, query in resource.queries().items():
                    yield ("signals", "resources", name, to_camel(field)), query
        for index, slo in enumerate(self.slos):
            for field, text in (("indicator", slo.indicator), ("age", slo.age)):
                if text is not None:
                    yield ("slos", index, field), text


def scrape_interval(moments: Iterable[float]) -> float | None:
    """Estimate the scrape interval from sample times, or return None until two gaps between samples agree.

    A single gap may be an outage. Lost scrapes only lengthen gaps, so the estimate uses the short gaps. The shortest
    gap may come from a restart of Prometheus, so it is used only if it is also the newest.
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

    The defaults suit a scrape interval of 15 s. For longer windows, `$rateWindow` in queries is adapted. So are
    `staleAfter` and `descheduleAfter`, if they have their default value and are not listed in `signals.pinned`.

    The windows may have been measured under another policy. Those that this one has no use for are ignored.
    """
    windows = {name: window for name, window in windows.items() if _takes_window(policy, name)}
    longest = max(windows.values(), default=DEFAULT_RATE_WINDOW)
    if longest <= DEFAULT_RATE_WINDOW:
        return policy
    signals = policy.signals
    buoyancy = policy.buoyancy
    resources = {
        name: _resource_with_windows(signal, dict(_windows_by_field(name, windows)))
        for name, signal in signals.resources.items()
    }
    changed: dict[str, Any] = {"resources": resources}
    if signals.stale_after == Signals.model_fields["stale_after"].default and "staleAfter" not in signals.pinned:
        changed["stale_after"] = longest  # tolerate as many lost samples as the default does
    slowest = max((resource.rate_window for resource in resources.values()), default=DEFAULT_RATE_WINDOW)
    is_default = buoyancy.deschedule_after == Buoyancy.model_fields["deschedule_after"].default
    if is_default and "descheduleAfter" not in signals.pinned:
        # A longer window keeps a burst visible in the rates for correspondingly longer.
        after = buoyancy.deschedule_after + max(0.0, slowest - DEFAULT_RATE_WINDOW)
        buoyancy = buoyancy.model_copy(update={"deschedule_after": after})
    slos = tuple(
        slo.model_copy(update={"indicator": _with_window(slo.indicator, windows[f"slo/{slo.name}"])})
        if f"slo/{slo.name}" in windows
        else slo
        for slo in policy.slos
    )
    return policy.model_copy(update={"signals": signals.model_copy(update=changed), "buoyancy": buoyancy, "slos": slos})


def _takes_window(policy: Policy, query_name: str) -> bool:
    """Return whether the policy has a query of this name, and leaves its window open."""
    if any(query_name == f"slo/{slo.name}" for slo in policy.slos):
        return True
    signals = policy.signals
    if signals.source == "kubelet" or "rateWindow" in signals.pinned:
        return False
    resource_name, _, field = query_name.rpartition(".")
    resource = signals.resources.get(resource_name)
    return resource is not None and resource.rate_window == DEFAULT_RATE_WINDOW and field in resource.queries()


def _windows_by_field(resource: str, windows: Mapping[str, float]) -> Iterator[tuple[str, float]]:
    for name, window in windows.items():
        owner, _, field = name.rpartition(".")
        if owner == resource:
            yield field, window


def _resource_with_windows(resource: ResourceSignal, windows: Mapping[str, float]) -> ResourceSignal:
    """Return a resource with `$rateWindow` expanded in its queries.

    `windows` is keyed by query field. The resource's `rate_window` becomes the longest window of its node queries.
    """
    queries: dict[str, Any] = {
        field: _with_window(getattr(resource, field), window) for field, window in windows.items()
    }
    longest = max((windows[field] for field in _OF_NODES if field in windows), default=resource.rate_window)
    return resource.model_copy(update={**queries, "rate_window": longest})


def _with_window(query: str, window: float) -> str:
    return expand(query, {"rateWindow": window_text(window)})


def _uses_rate_window(query: str) -> bool:
    return "rateWindow" in placeholders_in(query)


def enforcing_in(policy: Policy, *namespaces: str) -> Policy:
    """Return the policy with another list `enforce`, and with its plans carried out."""
    plan = policy.plan.model_copy(update={"mode": "enforce"})
    return policy.model_copy(update={"enforce": namespaces, "plan": plan})


def with_prometheus(policy_: Policy, **changes: object) -> Policy:
    """Return a policy with some fields of `signals.prometheus` replaced."""
    prometheus = policy_.signals.prometheus.model_copy(update=changes)
    return policy_.model_copy(update={"signals": policy_.signals.model_copy(update={"prometheus": prometheus})})


def move_cost(pod: Pod, policy: Policy) -> int:
    """Return the highest cost in `eviction.moveCost` that applies to a pod, or 1; plus 1 if it asks to go last."""
    costs = policy.eviction.move_cost
    cost = max(costs.stateful_set if is_stateful(pod) else 1, costs.claims if pod.claims or pod.disks else 1)
    return cost + asks_to_go_last(pod)


def memory_rules(policy: Policy) -> dict[str, MemoryRule]:
    """Return the enabled rules for memory by name. There are none unless pods' memory is measured in bytes."""
    signal = policy.signals.resources.get(MEMORY)
    if signal is None or not signal.additive or signal.pod_per != "allocatable":
        return {}
    return {name: rule for name, rule in policy.rules.items() if isinstance(rule, MemoryRule) and rule.enabled}
