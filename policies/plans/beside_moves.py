"""What a running plan claims, and so which single moves go on beside it, wait for it or end it."""

from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import replace
from functools import cache

from policies.eviction.checks.limits import LIMITS
from policies.eviction.checks.order import Trait, checks_with
from policies.eviction.context import EvictionContext
from policies.eviction.forecast import ClusterForecast, forecast_cluster
from policies.eviction.verdict.destinations import search_destinations
from policies.eviction.verdict.judging import judge
from policies.plans.active_plan import PlanInForce
from policies.plans.pod_view import barred_by_anti_affinity
from policies.plans.purposes.base import PlanPurpose
from policies.plans.trimming import victim_is_running
from policies.surge.last_check import PLAN_ACTIVE
from policies.values.evictions import Action, Candidate, Outcome, Refusal, Scope, Urgency, Victim
from policies.values.plans import Plan
from policies.values.records import is_surging
from policies.values.signals import NodeStanding


class PlanClaims:
    """A running plan's workloads, nodes and places in the limits, as far as `context` shows its progress."""

    def __init__(self, plan: Plan, purpose: PlanPurpose, context: EvictionContext) -> None:
        self.plan = plan
        self.purpose = purpose
        self._context = context
        self._urgency = context.policy.urgency_of
        self._force = PlanInForce(plan, context.cluster.nodes, context.cluster.pods.values())
        self._workloads = {entry.workload for entry in plan.entries} - {None}
        self._sources = {entry.source for entry in plan.disruptions}
        self._barred: dict[str, frozenset[str]] = {}  # by UID

    def yields_to(self, rule: str) -> bool:
        """Return whether a move of this rule or purpose ends the plan if both need the same."""
        return self._urgency(rule).ends(self._urgency(self.purpose.name))

    def check(self, candidate: Candidate, destination: str | None) -> Refusal | None:
        """Refuse a single move that needs what the plan claims. Without a destination, it needs its own node."""
        node = destination or candidate.node
        ref = self._context.ref(candidate)
        if candidate.action is Action.CLEAN_UP:
            return None
        if ref in self._workloads:  # the extender would take the replacement for a planned pod
            what = f"places pods of {ref}"
        elif self.purpose.expires and candidate.node in self._sources and self._urgency(candidate.rule) is Urgency.LOAD:
            what = f"is already changing the load on {candidate.node}"
        elif node in self._sources or node in self._force.promised or self._bars(candidate, node):
            what = f"needs the room on {node}"
        else:
            return None
        return Refusal(PLAN_ACTIVE, f"the plan {self.plan.name} {what}")

    def usable(self, candidate: Candidate, nodes: Sequence[str]) -> Sequence[str] | Refusal:
        """Return the destinations that leave the plan alone. If there is none, a move that may end it gets all."""
        free = [node for node in nodes if self.check(candidate, node) is None]
        if free or self.yields_to(candidate.rule):
            return free or nodes
        return self.check(candidate, next(iter(nodes), None)) or nodes

    def steps_before(self, rule: str) -> tuple[Victim, ...]:
        """Return the steps that have yet to begin, and keep their places in the limits against this rule's moves."""
        cluster = self._context.cluster
        steps = () if self.yields_to(rule) else self.plan.disruptions
        return tuple(
            Victim(candidate=self.purpose.candidate(step, cluster.pods[step.uid]), destination=step.target)
            for step in steps
            if victim_is_running(step, cluster)
        )

    def in_the_way_of(
        self, outcomes: Iterable[Outcome], standings: Mapping[str, NodeStanding], recovering: Collection[str]
    ) -> Candidate | None:
        """Return a pod for whose move the plan must end."""
        context = self._context
        open_surges = context.view.records.where(is_surging)
        surges = [record for record in open_surges if record.surge and record.surge.plan == self.plan.name]
        surging = {record.workload for record in surges}
        limited = {record.node for record in surges if not context.policy.own_limits_of(record.rule)}

        @cache
        def without_plan() -> ClusterForecast:
            records = context.view.records.without({record.name for record in surges})
            return forecast_cluster(replace(context, records=records), standings, recovering)

        for outcome in (yielding for yielding in outcomes if self.yields_to(yielding.proposal.rule)):
            if (victim := outcome.victim) is not None:
                if self.plan.hold == "all" or self.check(victim.candidate, victim.destination):
                    return victim.candidate
                continue
            for candidate, refusal in outcome.refused:
                at_limit = (refusal.check, refusal.scope) == (LIMITS, Scope.NODE) and candidate.node in limited
                if at_limit and isinstance(judge(candidate, without_plan()), Victim):
                    return candidate
                behind = refusal.check in checks_with(Trait.BEHIND_A_SURGE) and context.ref(candidate) in surging
                waits = behind and candidate.pod.detached is None and candidate.pod.ready
                if waits and search_destinations(candidate, forecast_cluster(context, standings, recovering)).ranked:
                    return candidate
        return None

    def _bars(self, candidate: Candidate, node: str) -> bool:
        pod = candidate.pod
        nodes = self._context.cluster.nodes
        if pod.uid not in self._barred:
            replacement = self._context.replacements.of(pod)
            self._barred[pod.uid] = frozenset(barred_by_anti_affinity(replacement, nodes, self._force, nodes))
        return node in self._barred[pod.uid]
