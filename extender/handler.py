"""The handler behind kube-scheduler's filter, prioritize and preempt calls.

A filter call takes these steps, and none of them does I/O:

1. `view` collects what the caches know about the pod into a `PlacementView`.
2. `policies.placement` decides from that view.
3. The handler records what the pod has claimed, so that the next pod does not get the same room.
4. If the pod has to wait, the handler notes when kube-scheduler should try it again.

A preempt call takes the same steps. A prioritize call scores the nodes, and never makes a pod wait.
"""

import logging
from collections.abc import Collection, Mapping, Sequence
from dataclasses import replace
from itertools import starmap
from operator import itemgetter
from typing import Final, NamedTuple

from extender.caches import CompiledPolicy, PodDecoder
from extender.http.codec import Victims
from extender.http.packed_calls import filter_packed, score_fullest, score_packed
from extender.http.packed_names import IndexedNames, Scores
from extender.replica_state import ReplicaState
from extender.waiting.vetoes import Veto
from policies.eviction.reservations import NOTHING_RESERVED, ReservedNodes
from policies.placement.filter import FilterDecision, PlacementView, decide_filter, hold_left
from policies.placement.filter_reasons import Reason
from policies.placement.immovable_pods import CHOSEN_SCORE, Gathering
from policies.placement.packing import Packing
from policies.placement.placeholders import expected_preemption
from policies.placement.preempt import PreemptDecision, decide_preempt
from policies.placement.prioritize import decide_prioritize
from policies.placement.siblings import Siblings
from policies.plans.pod_view import PodPlanView, plan_may_come
from policies.scope import STEERING_STATES, confining_nodes, owners, steered_nodes
from policies.values.evictions import SETTLES_AFTER, EvictionRecord
from policies.values.pods import Pod
from sources.runtime import Clock

_LOG = logging.getLogger("extender.judging")

# Kubernetes truncates the time of a condition to whole seconds, so a pod may seem to have waited longer than it has.
# Its hold must not end early, because the preemption that follows cannot be undone.
_TIMESTAMP_RESOLUTION: Final = 1.0
# A pod may be left with one node that another extender refuses, or where preemption finds no victim. kube-scheduler
# would not retry the pod until something changes, so we ask for a retry after this many seconds.
_RETRY_AFTER: Final = 5.0
# In a large cluster, kube-scheduler offers only a sample of the nodes. A pod that skips one is retried this soon.
_NEXT_SAMPLE_AFTER: Final = 1.0
_ON_DETOUR: Final = "vetoed: the pod fits, and has only skipped a sample of the nodes"


class PreferredScores(NamedTuple):
    """The scores for a pod that consolidation has a wish for, and the node that they favour, if any."""

    scores: list[int] | Scores  # an array only for packed names
    node: str | None


class ExtenderHandler:
    """Answers filter, prioritize and preempt calls. Thread-safe."""

    def __init__(self, state: ReplicaState, clock: Clock) -> None:
        self._state = state
        self._clock = clock
        self.lock = state.plans.lock  # keeps the plan and its claims unchanged while a view is in use

    def filter(self, pod: Pod, names: Collection[str]) -> FilterDecision:
        """Decide which of the nodes pass the filter for a pod, and record whether the pod has to wait."""
        # Deciding and claiming share one lock. Otherwise two calls could both be given the last room on a node.
        with self.lock:
            view = self.view(pod)
            decision, checked_part = self._decide_filter(pod, names, view)
            self._record_claims(pod, view, decision, checked_part)
        # The next replica may be scored before this one is bound. It must know of this one to keep the workload spread.
        if decision.passed and decision.exempt is None and view.ratings.ranking is not None:
            self._state.siblings.passed_filter(pod, now=self._clock.monotonic())
        self._schedule_retry(pod, view, decision)
        if _LOG.isEnabledFor(logging.DEBUG):
            _log_decision(pod, decision, asked=len(names))
        return decision

    def _decide_filter(
        self, pod: Pod, names: Collection[str], view: PlacementView
    ) -> tuple[FilterDecision, FilterDecision | None]:
        """Return the decision and, for packed names, its part about the nodes that were checked one by one."""
        state = self._state
        # kube-scheduler may have offered only a sample of the nodes. If the pod belongs on a node outside the sample,
        # it is refused the whole sample. We call that a detour.
        if not view.kept_unbound and (decision := state.detours.filter(pod, names, view, now=self._clock.monotonic())):
            return decision, None
        # The names of a large request stay packed in its bytes, since making thousands of strings is slow.
        if isinstance(names, IndexedNames) and (packed := filter_packed(pod, names, view, state.scores.table)):
            return packed
        return decide_filter(pod, names, view), None

    def _record_claims(
        self, pod: Pod, view: PlacementView, decision: FilterDecision, checked_part: FilterDecision | None
    ) -> None:
        """Record what the pod is about to take, because the watch shows its binding only later. Needs the lock."""
        state = self._state
        # Of packed names, every node that matters to the plan was checked one by one. That part is enough for the
        # plan's tracker, which would otherwise unpack thousands of names.
        decision_for_plan = checked_part or decision
        state.plans.answered(view.plan, pod, decision_for_plan, now=self._clock.monotonic())
        # A pod that skips a sample was given no node, but it is still on its way to one.
        skips_sample = Reason.SAMPLE in decision.refused
        if not decision.passed and not skips_sample:
            return
        if view.reserved.own is not None:
            state.reservations.claim(view.reserved.own, pod, on_detour=skips_sample)
        if decision.exempt is None and self._replaces_last(pod):
            state.replicas.found_place(pod, preempts=False, now=self._clock.now())

    def _schedule_retry(self, pod: Pod, view: PlacementView, decision: FilterDecision) -> None:
        """Note when kube-scheduler should try the pod again, if the pod may have to wait."""
        # kube-scheduler retries a refused pod when the cluster changes. It cannot see that a node's load has fallen
        # or that a hold has ended, so the retry is up to us.
        # A pod is `asleep` from a refusal until a node passes for it again. Only such pods are retried.
        no_node_left_due_to_load = decision.emptied
        if no_node_left_due_to_load:
            self._hold(pod, view, asleep=True)
            self._retry_if_node_recovered(decision)
        elif Reason.SAMPLE in decision.refused:
            self._retry_after(pod, _NEXT_SAMPLE_AFTER)
        elif Reason.ROLLBACK in decision.refused:
            self._retry_after(pod, _RETRY_AFTER)  # its ReplicaSet may keep it after all
        elif Reason.DESTINATION in decision.refused:
            self._retry_after(pod, _RETRY_AFTER)  # another extender may refuse the only node that we passed
        elif not decision.passed and Reason.PLACEHOLDERS in decision.refused:
            self._retry_after(pod, _RETRY_AFTER)  # its preemption may find no placeholder
        elif not decision.passed and _waits_for_headroom(pod, decision, view):
            self._hold(pod, view, asleep=True, overloaded=False)  # nothing else would wake it after `maxHold`
        elif decision.exempt is None:
            # The pod no longer waits for us. `awaken` only notes that, and triggers no retry.
            self._state.waiting_pods.awaken(_key(pod))

    @property
    def decode_pod(self) -> PodDecoder:
        """The decoder that reads as much of a pod as the policy needs for scoring."""
        return self._state.compiled_policies.current.decode_scored_pod

    def gather(self, pod: Pod, names: Collection[str]) -> PreferredScores | None:
        """Score the nodes for a pod that can never move. Return None for other pods, or without consolidation."""
        pins = self._state.pins
        if pins.index is None or self._state.compiled_policies.current.scope.exemption(pod):
            return None
        gathering = pins.gathering(pod)
        return None if gathering is None else self._favour(pod, names, gathering=gathering)

    def pack(self, pod: Pod, names: Collection[str]) -> PreferredScores | None:
        """Score the nodes so that a pod is packed. Return None for an exempt pod, or if no pod is packed."""
        packing = self._state.pins.packing(pod)
        if packing is None or self._state.compiled_policies.current.scope.exemption(pod):
            return None
        return self._favour(pod, names, packing=packing)

    def _favour(
        self,
        pod: Pod,
        names: Collection[str],
        *,
        gathering: Gathering | None = None,
        packing: Packing | None = None,
    ) -> PreferredScores:
        """Score the nodes as consolidation wishes, and remember the favoured node for the pods that follow."""
        with self.lock:
            view = replace(self.view(pod), gathering=gathering, packing=packing)
            if isinstance(names, IndexedNames) and (
                packed := score_fullest(pod, names, view, self._state.scores.table)
            ):
                preferred = PreferredScores(*packed)
            else:
                scores = decide_prioritize(pod, names, view)
                chosen = [*names][scores.index(CHOSEN_SCORE)] if CHOSEN_SCORE in scores else None
                preferred = PreferredScores(scores, chosen)
        if preferred.node is not None:
            self._state.pins.chose(pod, preferred.node, now=self._clock.monotonic())
        return preferred

    def view_with_consolidation(self, pod: Pod) -> PlacementView:
        """Return `view` with all that consolidation wishes for the pod, without recording anything."""
        pins = self._state.pins
        return replace(self.view(pod), gathering=pins.gathering(pod), packing=pins.packing(pod))

    def packed_scores(self, pod: Pod, names: IndexedNames) -> Scores | None:
        """Return the prioritize scores as an array, or None if the node names must be decoded to score them."""
        nodes = self._state.scores
        if self._state.compiled_policies.current.scope.exemption(pod) is not None:
            return None
        return score_packed(names, nodes.table, nodes.ratings, pod, siblings_of=self._siblings_after_wait)

    def prioritize(self, pod: Pod, names: Collection[str]) -> list[int]:
        """Return a pod's score for each node of a prioritize call."""
        return decide_prioritize(pod, names, replace(self._view(pod), siblings_of=self._siblings_after_wait))

    def lines(self, pod: Pod, names: Collection[str]) -> list[str] | None:
        """Return the prioritize scores as cached JSON entries, or None if any score has to be computed."""
        if self._state.compiled_policies.current.scope.exemption(pod) is not None:
            return None
        lines = self._state.scores.lines
        try:
            # `itemgetter` is a third quicker than a loop, but gives no tuple for a single key.
            return [*itemgetter(*names)(lines)] if len(names) > 1 else [lines[name] for name in names]
        except KeyError:
            return None

    def preempt(self, pod: Pod, candidates: Mapping[str, Victims]) -> PreemptDecision:
        if self._state.detours.vetoes(pod, candidates):
            return PreemptDecision(veto=_ON_DETOUR)
        options = [*starmap(self._state.scores.option, candidates.items())]
        with self.lock:
            view = self._preemption_view(pod, candidates)
            decision = decide_preempt(pod, options, view)
            if view.replaces_last and decision.kept:
                self._state.replicas.found_place(pod, preempts=True, now=self._clock.now())
            self._state.plans.preempts(view.plan, pod, decision.kept, now=self._clock.monotonic())
        if decision.kept:
            self._state.detours.forget(pod.uid)
        if decision.held:
            self._hold(pod, view, asleep=view.emptied)
        # A pod whose preemption we veto must be woken later, so the veto is remembered. That is needless if the filter
        # has just refused the pod, because it is then woken with the other refused pods.
        blocked_temporarily = view.passing  # by a plan, a hold or other pods' claims
        no_node_left_due_to_load = view.emptied
        if decision.kept or not candidates or blocked_temporarily or no_node_left_due_to_load:
            self._state.vetoes.forget(pod.uid)
        else:
            self._state.vetoes.add(Veto(pod, candidates, at=self._clock.monotonic()))
        return decision

    def node_to_preempt_on(self, pod: Pod, candidates: Mapping[str, Victims]) -> str | None:
        """Return the node that a preempt call would get now, or None for a veto. No claim or hold is recorded."""
        options = [*starmap(self._state.scores.option, candidates.items())]
        with self.lock:
            decision = decide_preempt(pod, options, self._preemption_view(pod, candidates))
        return next(iter(decision.kept), None)

    def _preemption_view(self, pod: Pod, candidates: Mapping[str, Victims]) -> PlacementView:
        state = self._state
        view = self.view(pod)
        # No plan makes room on a node that Bayplan leaves out. With only such candidates, waiting would be in vain.
        all_left_out = candidates.keys() <= view.ratings.left_out.keys()
        plan_first = not all_left_out and self._must_wait_for_plan(pod)
        return replace(
            view,
            plan_first=plan_first and view.preemption is None,
            # Here "passing" means that the pod is blocked only temporarily, and not that a node passed the filter.
            passing=state.plans.passes(view.plan, pod, candidates, now=self._clock.monotonic()),
            replaces_last=self._replaces_last(pod),
            may_wait_for_load=state.vetoes.can_wake or not state.compiled_policies.current.policy.ranks_by_risk,
        )

    def view(self, pod: Pod) -> PlacementView:
        """Return the state needed to decide on a pod's placement. It is valid only while `lock` is held."""
        state = self._state
        settings = state.compiled_policies.current.policy.plan
        plan_view = state.plans.plan_view(pod, most_held=settings.max_held, now=self._clock.monotonic())
        kept_room = state.room.kept.closed_to(pod) if settings.keep_room else ()
        reserved = state.reservations.view(pod, now=self._clock.now())
        return self._view(pod, plan=plan_view, kept_room=kept_room, reserved=reserved)

    def _view(
        self,
        pod: Pod,
        *,
        plan: PodPlanView | None = None,
        kept_room: Sequence[str] = (),
        reserved: ReservedNodes = NOTHING_RESERVED,
    ) -> PlacementView:
        """Build the state needed to decide on a pod. The keyword arguments may be omitted for scoring."""
        state = self._state
        compiled = state.compiled_policies.current
        waiting = state.waiting_pods.of(_key(pod))
        records = state.records.of(owners(pod))
        return PlacementView(
            scope=compiled.scope,
            buoyancy=compiled.policy.buoyancy,
            ratings=state.scores.ratings,
            steered=self._steered(records, compiled),
            hold_over=self._hold_left(pod, compiled) <= 0,
            # The last filter call left the pod no node, at least partly because of load.
            emptied=waiting is not None and waiting.asleep and waiting.overloaded,
            plan=plan,
            kept_unbound=state.rollbacks.keep_unbound(pod, now=self._clock.now()),
            kept_room=kept_room,
            preemption=expected_preemption(pod, records, now=self._clock.now()) if records else None,
            confined_to=confining_nodes(records, now=self._clock.now()) if records else frozenset(),
            reserved=reserved,
            would_overload=self._would_overload,
            nodes=state.cache.nodes,
            siblings_of=self._siblings_of,
        )

    def _would_overload(self, pod: Pod, node: str) -> bool:
        return self._state.scores.would_overload(pod, node, records=self._state.records.of(owners(pod)))

    def _siblings_of(self, pod: Pod) -> Siblings:
        return self._state.siblings.siblings_of(pod, now=self._clock.monotonic())

    def _siblings_after_wait(self, pod: Pod) -> Siblings:
        return self._state.siblings.siblings_after_wait(pod, now=self._clock.monotonic())

    def _replaces_last(self, pod: Pod) -> bool:
        """Return whether the pod's workload has no other replica that stays."""
        records = self._state.records.of(owners(pod))
        now = self._clock.now()
        # The watch may still show a replica that has just been evicted. It must not count as one that stays.
        evicted = {
            record.pod_uid
            for record in records
            if record.state in STEERING_STATES and now < record.gone_by + SETTLES_AFTER
        }
        return self._state.replicas.replaces_last(pod, evicted=evicted, now=now)

    def _must_wait_for_plan(self, pod: Pod) -> bool:
        """Return whether the pod must delay preemption, because the descheduler may still make a plan that places it.

        The delay lasts at most `plan.beforePreemption`.
        """
        policy = self._state.compiled_policies.current.policy
        plans = self._state.plans
        now = self._clock.monotonic()
        if not policy.plan.before_preemption:
            return False
        if not plan_may_come(policy, leader_silent_for=plans.leader_silent_for(now)):
            return False
        if not policy.plan.serves(pod.priority):
            return False
        preempting_for = plans.preempting_for(pod, now=now)
        return self._wait_left(pod, policy.plan.before_preemption, preempting_for) > 0

    def _steered(self, records: Sequence[EvictionRecord], compiled: CompiledPolicy) -> Mapping[str, float]:
        """Return the nodes that the workload was recently evicted from, each with the time of that eviction."""
        if not records:
            return {}
        avoid = compiled.policy.steering.avoid_source
        return steered_nodes(records, now=self._clock.now(), avoid_source=avoid)

    def _hold_left(self, pod: Pod, compiled: CompiledPolicy) -> float:
        """Return the seconds for which the pod may still be refused every node."""
        waiting = self._state.waiting_pods.of(_key(pod))
        held_for = None if waiting is None else self._clock.monotonic() - waiting.since
        return self._wait_left(pod, compiled.policy.buoyancy.max_hold, held_for)

    def _wait_left(self, pod: Pod, longest: float, held_for: float | None) -> float:
        """Return how much is left of a wait of `longest` seconds. Time spent unschedulable counts as waiting too."""
        since = self._state.cache.refused_at(pod.uid) if pod.refused_at is None else pod.refused_at
        unschedulable_for = None if since is None else self._clock.now() - since - _TIMESTAMP_RESOLUTION
        return hold_left(max_hold=longest, held_for=held_for, unschedulable_for=unschedulable_for)

    def _retry_after(self, pod: Pod, seconds: float) -> None:
        now = self._clock.monotonic()
        retry_at = now + seconds
        self._state.waiting_pods.refuse(
            _key(pod), now=now, until=retry_at, asleep=True, wakes=retry_at, overloaded=False
        )

    def _hold(self, pod: Pod, view: PlacementView, *, asleep: bool, overloaded: bool = True) -> None:
        """Start or renew the hold of a pod that was refused every node.

        The pod is retried when the hold ends, or earlier if it no longer has to avoid the source node of an eviction.
        """
        compiled = self._state.compiled_policies.current
        now = self._clock.monotonic()
        until = now + self._hold_left(pod, compiled)
        avoid_for = compiled.policy.steering.avoid_source
        avoidance_left = [evicted_at + avoid_for - self._clock.now() for evicted_at in view.steered.values()]
        wakes = min([until, *(now + seconds for seconds in avoidance_left)])
        self._state.waiting_pods.refuse(
            _key(pod), now=now, until=until, asleep=asleep, wakes=wakes, overloaded=overloaded
        )

    def _retry_if_node_recovered(self, decision: FilterDecision) -> None:
        """Trigger a retry of the pod if a node recovered just after the filter refused that node for low buoyancy.

        The pod was not yet recorded as waiting at that moment, so the recovery itself did not trigger a retry.
        """
        overloaded = self._state.scores.ratings.below
        if any(name not in overloaded for name in decision.refused[Reason.BUOYANCY]):
            self._state.nudged.set()


def _waits_for_headroom(pod: Pod, decision: FilterDecision, view: PlacementView) -> bool:
    """Return whether the pod is a plan's replacement that is still kept off a node that it would overload."""
    if view.plan is None or not view.plan.is_replacement or view.hold_over:
        return False
    return any(view.would_overload(pod, name) for name in decision.refused.get(Reason.PLANNED, ()))


def _log_decision(pod: Pod, decision: FilterDecision, *, asked: int) -> None:
    refused = {reason.value: list(names) for reason, names in decision.refused.items()}
    _LOG.debug("filter %s: %d of %d pass (%s)", pod, len(decision.passed), asked, decision.exempt or refused)


def _key(pod: Pod) -> str:
    return pod.uid or str(pod)
