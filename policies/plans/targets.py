"""Puts a plan's moves before the verdict, each with the load that the other entries bring to its target or take off it.

A solver goes by estimates. Here a pod counts with its own use, if it was measured by name.
"""

from collections import Counter
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import replace
from functools import partial
from typing import Final

import numpy as np

from policies.buoyancy.assumed_load import full_capacity
from policies.buoyancy.departed_load import has_left
from policies.buoyancy.headroom import lacks_headroom
from policies.buoyancy.saturation import TOLERANCE, Anchors
from policies.eviction.context import EvictionContext
from policies.eviction.forecast import awaiting_replacement, forecast_of
from policies.eviction.known_load import UNKNOWN_LOAD
from policies.eviction.objective_effects import expected_cpu_use, residents_of
from policies.eviction.verdict.intents import NO_HEADROOM, PLACE_AFTER_MOVES, PLACE_PENDING, Nodes
from policies.eviction.verdict.judging import check_move
from policies.eviction.verdict.nodes import why_closed
from policies.feasibility.pod_filters import why_infeasible
from policies.plans.end_state import NO_NODE
from policies.plans.purposes.base import PlanPurpose
from policies.plans.trimming import victim_is_running
from policies.scope import service_of, workload_of
from policies.values.evictions import Candidate, EvictionRecord, Refusal, Scope, Victim
from policies.values.plans import Plan, PlanEntry
from policies.values.pods import Pod
from policies.values.resources import CPU

_NOISE: Final = 0.02  # of a node; solvers pack up to the limit, and a plan that stops halfway has moved pods in vain

_Load = Mapping[str, float]


def with_own_use(candidate: Candidate, context: EvictionContext) -> Candidate:
    """Return a candidate with the use that was measured by name, which its record then keeps."""
    scores = {}
    uid = candidate.pod.uid
    for name, signal in context.policy.signals.resources.items():
        full = full_capacity(context.cluster.nodes.get(candidate.node), name, Anchors(signal.zero, signal.full))
        if uid in context.samples.use.get(name, ()) and full > 0:
            scores[name] = context.samples.use[name][uid] / full
    return replace(candidate, scores={**candidate.scores, **scores}).noting(pod_scores=scores | candidate.pod_scores)


class PlanTargets:
    """The targets of a plan's moves, as far as `context` shows its progress."""

    def __init__(self, plan: Plan, context: EvictionContext, purpose: PlanPurpose) -> None:
        self._plan = plan
        self._context = context
        self._purpose = purpose
        self.forecast = forecast_of(replace(context, victims=()))  # the steps that were taken have records
        records = (record for step in plan.disruptions for record in context.view.pod_records(step.uid))
        self._taken = {record.pod_uid: record for record in records if record.counts}
        running = (step for step in plan.disruptions if victim_is_running(step, context.cluster))
        self.due = [step for step in running if step.uid not in self._taken]

    def first_refusal(self, steps: Iterable[PlanEntry]) -> Refusal | None:
        """Return why one of these steps would be refused when its turn comes, or None."""
        return next(filter(None, map(self.check, steps)), None)

    def check(self, step: PlanEntry, *, at_once: bool = False) -> Refusal | None:
        """Judge a step's target. If the step starts `at_once`, it cannot count on surges that may yet be undone."""
        if step.target is None or step not in self.due:
            return None
        if (failure := self._context.samples.failure) is not None:
            return Refusal(UNKNOWN_LOAD, f"the use of {step} could not be read: {failure}", Scope.CLUSTER)
        turn = self.due.index(step)
        gone = self._leaving(self.due[:turn], step.target)
        freed = self._leaving(self.due[turn:], step.target)
        for record in (record for record in self._taken.values() if record.node == step.target):
            if not (at_once and record.surging and not self._purpose.is_indivisible(self._plan)):
                still_runs = at_once and not has_left(record, self._context.cluster)
                (freed if still_runs else gone).append(self._still_shown(record))
        if Nodes.OVERLOADED in self._purpose.intent_of(step).ignores:
            return self._judge(step, gone=(), freed=[*gone, *freed])  # it only has to be the smaller pod
        if freed and self._waits_for_room(step):
            return self._judge(step, gone=[*gone, *freed], freed=())
        return self._judge(step, gone=gone, freed=freed)

    def _waits_for_room(self, step: PlanEntry) -> bool:
        """Return whether a step's replacement cannot be bound before pods have left its target."""
        replacement = self.forecast.replacements.of(self._context.cluster.pods[step.uid])
        return not step.surge and why_infeasible(replacement, step.target or "", self.forecast.occupancy) is not None

    def tight_nodes(self) -> set[str | None]:
        """Return the targets that have headroom only once other pods of the plan have left them."""
        sources = {step.source for step in self.due}
        return {step.target for step in self.due if step.target in sources and self._judge(step, gone=(), freed=())}

    def _judge(self, step: PlanEntry, *, gone: Iterable[_Load], freed: Iterable[_Load]) -> Refusal | None:
        node = step.target or ""
        before = self.due[: self.due.index(step)]
        more = _total(self._arriving(node, before))
        less = _total(gone)
        noise = _NOISE if self._taken else 0.0
        refusal = check_move(
            Victim(candidate=self._candidate(step), destination=step.target),
            self._purpose.intent_of(step),
            self.forecast,
            shift={name: more.get(name, 0.0) - less.get(name, 0.0) - noise for name in self.forecast.additive},
            freed=_total(freed),
        )
        if refusal is None and self._context.tolerances.services:
            earlier = (self._context.cluster.pods[entry.uid] for entry in before if entry.target == node)
            own = self._load_on(node, self._candidate(step))
            change = _total([more, own]).get(CPU, 0.0) - _total([less, *freed]).get(CPU, 0.0) - noise
            coming = (service_of(pod, self._context.tolerances) for pod in (*earlier, *self._placed_on(node)))
            return self._check_services(node, coming, change=change)
        return refusal if refusal is None or refusal.check == NO_HEADROOM else replace(refusal, check=NO_NODE)

    def check_open(self, pending: Iterable[PlanEntry]) -> Refusal | None:
        """Refuse if a pending pod's target will be closed to it, even after the plan's moves."""
        for entry in pending:
            pod = self._context.cluster.pods[entry.uid]
            node = entry.target or ""
            why = why_closed(pod, node, PLACE_PENDING, self.forecast)
            if why and (why_closed(pod, node, PLACE_AFTER_MOVES, self.forecast) or not self._is_cooled(node)):
                return Refusal(NO_NODE, why, Scope.NODE)
        return None

    def _is_cooled(self, node: str) -> bool:
        """Return whether the pods that the plan takes off a node give it back its headroom."""
        pods = self._context.cluster.pods
        row = self.forecast.occupancy.rows.row[node]
        # A surge's last check lacks its own record.
        steps = (step for step in self._plan.disruptions if step.uid in pods and step.uid not in self._taken)
        taken = (self._still_shown(record) for record in self._taken.values() if record.node == node)
        less = _total([*(self._measured_load(step) for step in steps if step.source == node), *taken])
        after = {name: scores.item(row) - less.get(name, 0.0) - _NOISE for name, scores in self.forecast.scores.items()}
        return bool(less) and not lacks_headroom(after, {}, self._context.policy)

    def _measured_load(self, step: PlanEntry) -> _Load:
        """Return the load that is known to leave with a pod. A request says nothing about that."""
        candidate = self._candidate(step)
        expected = self._context.expected
        workload = workload_of(candidate.pod)
        return {
            name: share
            for name, share in self._load_on(candidate.node, candidate).items()
            if name in candidate.scores or (workload, name) in expected.ratios or expected.has_history(workload, name)
        }

    def check_placements(self) -> Refusal | None:
        """Refuse to make room for pending pods that would take a node over what its services tolerate."""
        if not (self.due and self._context.tolerances.services):
            return None
        residents = residents_of(self.forecast)
        rows = self.forecast.occupancy.rows.row
        staying = ~np.isin(residents.uids, [step.uid for step in self.due] + [*self._taken])
        for node in sorted(rows.keys() & {entry.target or "" for entry in self._plan.entries if entry.source is None}):
            taken = (self._still_shown(record) for record in self._taken.values() if record.node == node)
            more = _total(self._arriving(node, self.due))
            less = _total([*self._leaving(self.due, node), *taken])
            change = more.get(CPU, 0.0) - less.get(CPU, 0.0) - _NOISE
            services = residents.workloads[staying & (residents.rows == rows[node])]
            if change > 0 and self._placed_on(node) and (why := self._check_services(node, services, change=change)):
                return why
        return None

    def _check_services(self, node: str, workloads: Iterable[str], *, change: float) -> Refusal | None:
        """Refuse a change in a node's CPU use that one of these workloads would not tolerate there."""
        known = self._context.tolerances
        name = min(workloads, key=known.own_limit, default="")
        after = expected_cpu_use(self.forecast)[self.forecast.occupancy.rows.row[node]] + change
        if not after > known.node_limit([name]) + TOLERANCE:
            return None
        message = f"the plan would take {node} to {after:.0%} CPU, but {name} tolerates {known.own_limit(name):.0%}"
        return Refusal(NO_HEADROOM, message, Scope.NODE)

    def _placed_on(self, node: str) -> list[Pod]:
        pods = self._context.cluster.pods
        free = (entry for entry in self._plan.entries if not entry.tie)  # load keeps no tied pod off its node
        placed = (pods.get(entry.uid) for entry in free if entry.source is None and entry.target == node)
        return [pod for pod in placed if pod and pod.node is None]

    def _arriving(self, node: str, steps: Iterable[PlanEntry]) -> Iterator[_Load]:
        """Yield the load that has reached a node after some steps, and that the forecast does not have."""
        for earlier in steps:
            if earlier.target == node:
                yield self._load_on(node, self._candidate(earlier))
        for pod in (*self._placed_on(node), *self._bound_lately(node)):
            origin = self._context.view.origin_of(pod.uid)
            source, scores = (origin.node, origin.pod_scores) if origin else ("", {})
            yield self._load_on(node, Candidate(pod=pod, node=source, rule="", reason="", scores=scores))

    def _bound_lately(self, node: str) -> Iterator[Pod]:
        """Yield the pods that came after the node was measured, except replacements that the forecast still awaits."""
        context = self._context
        awaited = Counter(record.workload for record in awaiting_replacement(context) if record.destination == node)
        for pod in context.view.pods_on.get(node, ()):
            if not context.samples.include(pod) and not pod.terminating:
                awaited[ref := context.cluster.workload_of.get(pod.uid)] -= 1
                if awaited[ref] < 0:
                    yield pod

    def _leaving(self, steps: Iterable[PlanEntry], node: str) -> list[_Load]:
        return [self._load_on(node, self._candidate(step)) for step in steps if step.source == node]

    def _load_of(self, record: EvictionRecord) -> _Load:
        """Return a taken pod's load. If it was not measured, the estimate needs the pod, which may be gone."""
        victims = (
            victim.candidate.pod for victim in self._context.victims if victim.candidate.pod.uid == record.pod_uid
        )
        if (pod := next(victims, self._context.cluster.pods.get(record.pod_uid))) is None:
            return record.pod_scores
        return self._load_on(
            record.node, Candidate(pod=pod, node=record.node, rule="", reason="", scores=record.pod_scores)
        )

    def _still_shown(self, record: EvictionRecord) -> _Load:
        """Return the load of a pod that was taken off its node, as far as that node's samples still show it."""
        context = self._context
        load = self._load_of(record)
        if not has_left(record, context.cluster):
            return load
        shown = partial(context.samples.still_shown, record.node, left_at=min(record.left_by, context.now))
        return {name: load[name] * shown(name) for name in load.keys() & self.forecast.scores.keys()}

    def _candidate(self, step: PlanEntry) -> Candidate:
        return with_own_use(self._purpose.candidate(step, self._context.cluster.pods[step.uid]), self._context)

    def _load_on(self, node: str, candidate: Candidate) -> _Load:
        row = self.forecast.occupancy.rows.row.get(node)
        if row is None:
            return {}
        return {name: loads.item(row) for name, loads in self.forecast.load_of(candidate).items()}


def _total(loads: Iterable[_Load]) -> _Load:
    total: dict[str, float] = {}
    for load in loads:
        total |= {name: total.get(name, 0.0) + share for name, share in load.items()}
    return total
