"""Decide when to solve a cluster state again, and clean up after finished plans.

Three decisions are derived from the plans stored in the cluster, and so survive a restart: how a plan ends if its
leader is gone, which cool-downs apply, and which plans to delete.
"""

import hashlib
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, fields, is_dataclass, replace
from typing import Final

import numpy as np
from numpy.typing import NDArray

from policies.eviction.checks.history import cool_down_seconds
from policies.eviction.checks.order import WorkloadOnNode
from policies.model.policy import Policy
from policies.plans.progress import progress
from policies.plans.unreserved import back_off_key
from policies.values.cluster import Cluster, Node, Pdb
from policies.values.plans import CONSOLIDATION, UNHELD, Plan, PlanPhase
from policies.values.pods import Pod
from policies.values.signals import Floats
from policies.values.volumes import Claim

FINISHED_PLANS_KEPT: Final = 20
VALIDATED: Final = "Validated"
_FAILED: Final = frozenset({PlanPhase.ABORTED, PlanPhase.TIMED_OUT})
_COMPLETED: Final = "the next leader found all planned pods bound"
_AFTER_BAD_LUCK: Final = 0.1  # of the first cool-down, for a pending pod: one lost room says little about the next

MOST_SOLVES_PER_STATE: Final = 3
_REMEMBERED: Final = 64  # arbitrary: few states recur, and a forgotten one only costs a solve
_COOLED_BY: Final = 0.05  # of a node's capacity; arbitrary, but more than a steady node's readings vary
_RETRY_AFTER: Final = 600.0  # seconds; arbitrary, but a cluster that is simply full pays one solve each time


def orphaned_plan_outcome(plan: Plan, cluster: Cluster) -> tuple[PlanPhase, str]:
    """Return the final phase and reason for a plan whose leader is gone.

    The plan is Completed if all its pods are bound, and Aborted otherwise. Such a plan is never resumed: the state that
    its leader saw is unknown, and a last request may still arrive.
    """
    if not plan.entries:
        return PlanPhase.ABORTED, f"its leader was lost in phase {plan.phase}, before anything was decided"
    found = progress(plan, cluster)
    if found.done:
        return PlanPhase.COMPLETED, _COMPLETED
    return PlanPhase.ABORTED, f"its leader was lost in phase {plan.phase}; {found.missing}"


def passed_validation(plan: Plan) -> bool:
    """Return whether a plan passed validation, which it must do before it evicts any pod.

    A plan that became outdated before its first eviction counts as not validated, so it may be retried. In a busy
    cluster that happens every few seconds.
    """
    return any(condition.kind == VALIDATED and condition.met for condition in plan.conditions)


def failed_plan_cool_downs(plans: Iterable[Plan], policy: Policy, *, now: float) -> Mapping[WorkloadOnNode, float]:
    """Return when the cool-down ends for each (workload, node) pair of a failed plan.

    After the first failure the cool-down is `plan.eviction.coolDown.initial`. Each consecutive failure multiplies it by
    `factor`, up to `max`. A completed plan with the same pair resets the cool-down. Observed plans do not count.
    """
    cool_down = policy.plan.eviction.cool_down
    streaks: dict[WorkloadOnNode, int] = {}
    ends: dict[WorkloadOnNode, float] = {}
    for plan in _oldest_first(plans):
        pending = _unreserved_pods(plan)
        tied = {entry.target for entry in plan.entries if entry.tie}  # no other node will do, and VPA waits 5 minutes
        for pair in disruption_pairs(plan):
            if plan.phase is PlanPhase.COMPLETED:
                streaks.pop(pair, None)
                ends.pop(pair, None)
            elif plan.phase in _FAILED and passed_validation(plan):
                streaks[pair] = streaks.get(pair, 0) + 1
                times = streaks[pair] - (pair in pending or pair[1] in tied)
                rest = cool_down_seconds(cool_down, times=times) if times else cool_down.initial * _AFTER_BAD_LUCK
                ends[pair] = _end(plan) + rest
    return {pair: end for pair, end in ends.items() if end > now}


def disruption_pairs(plan: Plan) -> Iterator[WorkloadOnNode]:
    """Yield the workload and source node of each disruption; nothing for a plan that was only observed.

    Consolidation yields nothing either. It retries until its node's deadline, and then the whole node rests.
    If nothing held the room, the pending pods rest too, or each lost room would be followed by moves off another node.
    """
    if not plan.observing and plan.trigger != CONSOLIDATION:
        for entry in plan.disruptions:
            yield entry.workload, entry.source or ""
    yield from _unreserved_pods(plan)


def _unreserved_pods(plan: Plan) -> set[WorkloadOnNode]:
    entries = plan.entries if plan.trigger == UNHELD and not plan.observing else ()
    return {back_off_key(entry.workload, entry.uid) for entry in entries if not entry.disrupts}


def plans_to_prune(plans: Sequence[Plan], policy: Policy, *, now: float) -> tuple[Plan, ...]:
    """Return the finished plans to delete, oldest first.

    The newest 20 are kept, and so are failed plans whose cool-down is still running.
    """
    finished = [plan for plan in _oldest_first(plans) if plan.phase.ended]
    rest = failed_plan_cool_downs(finished, policy, now=now)
    old = finished[: max(0, len(finished) - FINISHED_PLANS_KEPT)]
    return tuple(
        plan for plan in old if not (plan.phase in _FAILED and any(pair in rest for pair in disruption_pairs(plan)))
    )


def _oldest_first(plans: Iterable[Plan]) -> list[Plan]:
    return sorted(plans, key=lambda plan: (_end(plan), plan.name))


def _end(plan: Plan) -> float:
    return plan.started_at if plan.finished_at is None else plan.finished_at


@dataclass(frozen=True, slots=True, kw_only=True)
class SolveConditions:
    """The inputs, other than the cluster, that determine what a plan may do.

    `closed` holds the nodes that accept no pods, or the victims that must leave one. `fixed` holds the UIDs of pods
    that plans must leave alone, for example because a safety check protects them. `allowed` is what remains of each PDB
    and limit, and `young` the nodes that have not been Ready long enough for a move. All can change with time alone.
    """

    policy_hash: str = ""
    closed: Collection[str] = ()
    young: Collection[str] = ()
    fixed: Collection[str] = ()
    allowed: Mapping[str, int] = field(default_factory=dict)


def state_hash(cluster: Cluster, circumstances: SolveConditions) -> str:
    """Return an order-independent hash of the solver's input: pods, nodes, allowed disruptions and closed nodes.

    Signals and resource versions are left out, since they change constantly. `SolvedStates` compares the load.
    """
    digest = hashlib.blake2b(digest_size=16)
    memo: dict[int, str] = {}
    parts = (
        sorted(_node(node) for node in cluster.nodes.values()),
        sorted(_pod(pod, memo) for pod in cluster.pods.values() if not pod.ended),
        sorted(_pdb(pdb) for pdb in cluster.pdbs),
        sorted(_claim(claim, cluster) for claim in cluster.claims.values()),
        sorted(_text(storage) for storage in cluster.storage_classes.values()),
        sorted(
            f"{node.name} {sorted(node.attachable.items())} {sorted(node.drivers)}"
            for node in cluster.csi_nodes.values()
        ),
        sorted(f"{driver.name} {driver.needed} {driver.finite}" for driver in cluster.csi_drivers.values()),
        sorted(
            f"{attachment.node} {attachment.driver} {attachment.volume}"
            for attachment in cluster.volume_attachments.values()
        ),
        sorted(f"{name} {sorted(labels.items())}" for name, labels in cluster.namespace_labels.items()),
        sorted(cluster.unreadable),
        sorted(circumstances.closed),
        sorted(circumstances.young),
        sorted(circumstances.fixed),
        sorted(f"{name} {count}" for name, count in circumstances.allowed.items()),
        [circumstances.policy_hash],
    )
    for part in parts:
        digest.update(repr(part).encode())
    return digest.hexdigest()


def _node(node: Node) -> str:
    """Serialise the node fields that affect placement."""
    state = (node.cordoned, node.ready, node.terminating, node.declared_features)
    return _text((node.name, node.uid, node.labels, node.taints, node.allocatable.amounts, state))


def _claim(claim: Claim, cluster: Cluster) -> str:
    known = claim.volume in cluster.volumes
    state = (claim.volume, known, claim.storage_class, claim.node, claim.terminating)
    return f"{claim.namespace}/{claim.name} {state}"


def _pod(pod: Pod, memo: dict[int, str]) -> str:
    """Serialise the pod fields that affect placement; pods of one template share their constraints."""
    key = id(pod.constraints)
    if key not in memo:
        memo[key] = _text(pod.constraints)
    labels = sorted(pod.labels.items())
    asks = sorted(pod.requests.amounts.items())
    state = (pod.node, pod.nominated_node, pod.terminating, pod.gated, pod.ready, pod.priority, pod.deferred)
    return repr((pod.uid, state, labels, asks, pod.claims, pod.disks)) + memo[key]


def _pdb(pdb: Pdb) -> str:
    return f"{pdb} {pdb.disruptions_allowed} {_text(pdb.selector)}"


def _text(value: object) -> str:
    """Serialise a value canonically: sets and mappings are sorted, dataclasses are written field by field."""
    if isinstance(value, Mapping):
        return f"{{{_joined(sorted(f'{key!r}:{_text(member)}' for key, member in value.items()))}}}"
    if isinstance(value, frozenset):
        return f"<{_joined(sorted(_text(member) for member in value))}>"
    if isinstance(value, tuple):
        return f"({_joined(_text(member) for member in value)})"
    if is_dataclass(value):
        attributes = (_text(getattr(value, attribute.name)) for attribute in fields(value))
        return f"{type(value).__name__}({_joined(attributes)})"
    return repr(value)


def _joined(texts: Iterable[str]) -> str:
    return ",".join(texts)


@dataclass(frozen=True, slots=True, kw_only=True, eq=False)
class SolveLoad:
    """What a solve knew of the load: the nodes' scores, NaN if unmeasured, and whether each pod's use was measured.

    The cluster state determines the order of both arrays. `unknown_uses` counts the uses that only a request suggests.
    """

    at: float
    node_scores: Floats
    measured_pods: NDArray[np.bool_]
    unknown_uses: int = 0


@dataclass(frozen=True, slots=True)
class SolvedStates:
    """Counts how often each recent cluster state was solved, to avoid repeating work.

    A state is not solved again once the solver has proven its result optimal. Any other state is retried only a few
    times. But load limits what a node may take, so a state that gave no plan is due when a node has stayed cooler or
    more pods are measured, and now and then for smaller changes. Each node's lowest score counts, so that swaying load
    causes few more solves.
    """

    tries: Mapping[str, int] = field(default_factory=dict)
    _lowest_loads: Mapping[str, SolveLoad] = field(default_factory=dict, compare=False)
    _cooler_since: Mapping[str, Floats] = field(default_factory=dict, compare=False)

    def due(self, state: str, *, load: SolveLoad | None = None, cooler_for: float = 0.0) -> bool:
        """Return whether a cluster state is worth solving under this load, given the earlier attempts.

        A node must have been cooler for `cooler_for` seconds, or every short dip would draw pods to it.
        """
        untried = self.tries.get(state, 0) < MOST_SOLVES_PER_STATE
        lowest = self._lowest_loads.get(state)
        if lowest is None or load is None:
            return untried
        measured_nodes = ~np.isnan(lowest.node_scores)
        # A node or pod that has lost its signal may be the busy one that ruled the plan out.
        if np.isnan(load.node_scores[measured_nodes]).any() or not load.measured_pods[lowest.measured_pods].all():
            return False
        cooled = (load.at - self._time_cooling(state, load) >= cooler_for).any()
        outdated = load.unknown_uses < lowest.unknown_uses or load.at - lowest.at >= _RETRY_AFTER
        return untried or bool(cooled or (measured_nodes.any() and outdated))

    def after(self, state: str, *, proven: bool, load: SolveLoad | None = None) -> SolvedStates:
        """Return the counts after a solve that was not cancelled. Pass `load` if it gave no plan."""
        rest = {other: count for other, count in self.tries.items() if other != state}
        kept = dict(list(rest.items())[max(0, len(rest) - _REMEMBERED + 1) :])
        lowest = {other: lowest_load for other, lowest_load in self._lowest_loads.items() if other in kept}
        if load is not None:
            earlier = self._lowest_loads.get(state, load)
            lowest[state] = SolveLoad(
                at=load.at,
                node_scores=np.fmin(load.node_scores, earlier.node_scores),
                measured_pods=load.measured_pods | earlier.measured_pods,
                unknown_uses=min(load.unknown_uses, earlier.unknown_uses),
            )
        tries = MOST_SOLVES_PER_STATE if proven else self.tries.get(state, 0) + 1
        since = {other: times for other, times in self._cooler_since.items() if other in kept}
        return SolvedStates({**kept, state: tries}, lowest, since)

    def after_skip(self, state: str, *, load: SolveLoad) -> SolvedStates:
        """Return the counts after a state was not due under this load."""
        if state not in self._lowest_loads:
            return self
        return replace(self, _cooler_since={**self._cooler_since, state: self._time_cooling(state, load)})

    def _time_cooling(self, state: str, load: SolveLoad) -> Floats:
        """Return since when each score has been clearly below its lowest at a solve, or NaN if it is not now."""
        cooler = self._lowest_loads[state].node_scores - load.node_scores >= _COOLED_BY
        return np.where(cooler, np.fmin(self._cooler_since.get(state, np.nan), load.at), np.nan)
