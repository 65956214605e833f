"""Asks the planner for what single moves cannot do: swaps, and room for pods that lack a destination."""

from collections.abc import Mapping
from dataclasses import replace
from functools import partial
from typing import Final

from descheduler.cycle import swapping
from descheduler.cycle.dependencies import CycleDependencies
from descheduler.cycle.shared_signals import SharedSignals
from descheduler.cycle.signals import CycleSignals
from descheduler.cycle.state import CycleState, collect_measurements, without_destination
from descheduler.plans.measurements import Confirmation
from descheduler.plans.requests import PlanRequest, relief_request
from descheduler.plans.violation_requests import ViolationRequests
from policies.eviction.swaps import Swap, turn_at
from policies.model.loading import LoadedPolicy
from policies.model.policy import Policy
from policies.rules.registry import rules_for
from policies.rules.unchanged_load import OLDEST_CONFIRMED, LoadSinceDecision
from policies.values.evictions import Outcome, Victim
from policies.values.signals import Grid

# The pods that lack a destination, by the name of their rule. Each tuple has the UIDs of one node's pods.
type _StuckPods = dict[str, list[tuple[str, ...]]]
# The rules that set no limits of their own share one relief plan. This stands in for their names.
_RULES_WITHOUT_LIMITS: Final = ""


class PlanRequester:
    """Turns a cycle's outcomes into requests. Those for namespaces outside `enforce` have turns of their own."""

    def __init__(self, deps: CycleDependencies, signals: CycleSignals, shared: SharedSignals) -> None:
        self._deps = deps
        self._signals = signals
        self._shared = shared
        self._violations = {
            observed: ViolationRequests(partial(self._ask, observed=observed)) for observed in (False, True)
        }

    def serve(
        self,
        outcomes: tuple[Outcome, ...],
        swaps: tuple[Swap, ...],
        state: CycleState,
        loaded: LoadedPolicy,
        *,
        at: float,
    ) -> None:
        """Pass node measurements to the planner, and request a plan for candidates without a destination.

        `at` (monotonic seconds) is when the cycle started; evicting may have taken minutes since.
        """
        policy = state.policy
        observed = state.for_unlisted
        stuck = _stuck_pods(outcomes, swaps, policy) if policy.plan.relief and state.analysis is not None else {}
        if observed and not (swaps or stuck or policy.plan.violations):
            return
        planner_needs_load = bool(policy.keeps_planner_ready or swaps or self._deps.gate.plan)
        swaps, confirmation = self._confirm(swaps, state, loaded, at=at)
        scored_state, workload_use = self._shared.end_cycle(
            replace(state, for_unlisted=False), loaded, at=at, wanted=planner_needs_load, confirmation=confirmation
        )
        if swaps:
            self._request_swap(swaps, state, confirmation, at=at)
        if policy.plan.violations:
            self._violations[observed].ask(outcomes, state.context(own_namespace=self._deps.own_namespace), at=at)
        if stuck:
            self._request_relief(stuck, scored_state, workload_use, loaded, at=at, observed=observed)

    def _request_swap(
        self, swaps: tuple[Swap, ...], state: CycleState, confirmation: Confirmation | None, *, at: float
    ) -> None:
        """Ask for a plan that carries out one of the swaps."""
        # After a slow cycle, the swaps were confirmed on newer load. Their age then counts from that moment, so the
        # snapshot's time moves forward by as much.
        valid_from = at if confirmation is None else confirmation.at
        cluster = replace(state.cluster, now=state.cluster.now + valid_from - at)
        request = swapping.swap_request(swaps, replace(state, cluster=cluster), at=valid_from)
        self._ask(request, observed=state.for_unlisted)

    def _request_relief(
        self,
        stuck: _StuckPods,
        state: CycleState,
        workload_use: Mapping[str, Grid],
        loaded: LoadedPolicy,
        *,
        at: float,
        observed: bool,
    ) -> None:
        """Ask for a plan that makes room for the pods that lack a destination."""
        # A plan keeps to the limits of one rule, so the rules take turns.
        rules = list(stuck)
        rule = rules[turn_at(at, state.policy) % len(rules)]
        pod_use = self._signals.additive_use(state, loaded)
        # Without measurements, the planner would assume that each pod uses what it requests. It could then overload
        # another node, so no plan is asked for.
        if not self._signals.was_read(pod_use, state, loaded):
            return
        measured = collect_measurements(state, pods=pod_use, workloads=workload_use)
        self._ask(relief_request(stuck[rule], measured, at=at, rule=rule), observed=observed)

    def _confirm(
        self, swaps: tuple[Swap, ...], state: CycleState, loaded: LoadedPolicy, *, at: float
    ) -> tuple[tuple[Swap, ...], Confirmation | None]:
        """After a slow cycle, keep the swaps whose two nodes have not changed. They would expire before their plan."""
        now = self._deps.clock.monotonic()
        age = now - at
        if not swaps or state.analysis is None or not state.policy.signals.stale_after / 2 < age <= OLDEST_CONFIRMED:
            return swaps, None
        nodes = {node for swap in swaps for node in swap.targets.values()}
        present = self._signals.present_load(nodes, state, loaded, at=state.cluster.now + age)
        if present is None:
            return swaps, None
        change = LoadSinceDecision(then=state.analysis, present=present, cluster=state.cluster)
        rules = {rule.name: rule for rule in rules_for(state.policy, self._deps.rules)}

        def is_unchanged(swap: Swap) -> bool:
            move = Victim(candidate=swap.leaving, destination=swap.partner.node)
            return change.check(move, rules[swap.leaving.rule]) is None

        confirmed = tuple(filter(is_unchanged, swaps))
        return confirmed, Confirmation(uids=frozenset(uid for swap in confirmed for uid in swap.targets), at=now)

    def _ask(self, request: PlanRequest, *, observed: bool) -> None:
        self._deps.ask(replace(request, observed=True) if observed else request)


def _stuck_pods(outcomes: tuple[Outcome, ...], swaps: tuple[Swap, ...], policy: Policy) -> _StuckPods:
    """Return the candidates for relief plans, by the rule whose own limits apply, if it has any."""
    swapped = {swap.leaving.node for swap in swaps}
    stuck: _StuckPods = {}
    for outcome in outcomes:
        rule = outcome.proposal.rule
        settings = policy.rules.get(outcome.proposal.rule)
        for_load = not policy.serves_every_scheduler(rule)
        if for_load and outcome.proposal.node not in swapped and (uids := without_destination(outcome)):
            limiting_rule = rule if settings and settings.limits else _RULES_WITHOUT_LIMITS
            stuck.setdefault(limiting_rule, []).append(uids)
    return stuck
