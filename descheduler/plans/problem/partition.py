"""Decides which pods a plan may move or place, and why the others stay or are left out."""

from collections import Counter
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from itertools import tee
from typing import Final

from policies.eviction.checks.order import WorkloadOnNode
from policies.eviction.checks.storage import why_devices_uncounted
from policies.eviction.context import EvictionContext
from policies.eviction.forecast import awaiting_replacement, representative_pod
from policies.eviction.verdict.surge_or_evict import release_for_plan
from policies.feasibility.attachments import attachments, why_attach_limits_unknown
from policies.feasibility.replacement import Replacements
from policies.plans.autoscalers import check_autoscaler
from policies.plans.coming_room import left_to_coming_room
from policies.plans.unreserved import left_out_of_turn, scope_of_waiting, why_out_of_reach
from policies.scope import PodScope
from policies.surge.rollback_reasons import UNSCHEDULABLE_FOR
from policies.values.cluster import Cluster
from policies.values.evictions import Candidate, Refusal, Victim
from policies.values.plans import RELIEF, RULE
from policies.values.pods import ExpectedPod, Phase, Pod
from policies.values.volumes import Claim

NOT_PLACED: Final = "not-placed"
"""Bayplan makes no room for this Pending pod. For example, it is out of scope, gated, nominated, system-critical or of
negative priority, or its DRA devices cannot be counted.

What to do: Run `bayplan explain pod` for the cause.
"""
SHARED_VOLUME: Final = "shared-volume"
"""Another pod uses the same single-node volume.

What to do: Give each pod its own volume.
"""
OTHER_SIZE: Final = "other-size"
"""The pod's replacement could take the place of a Pending replica of another size.

What to do: Wait.
"""
# A pod that kube-scheduler is placing right now would be bound elsewhere and invalidate its plan. Creation times are
# whole seconds, so a pod that appears two seconds old is at least one second old.
_TRIED_WITHIN: Final = 2.0

_NOT_JUDGED_REASON: Final = "not-judged"
"""This search did not try the pod's node.

What to do: No action is needed.
"""
_NOT_JUDGED: Final = Refusal(_NOT_JUDGED_REASON, "its node is not among those that this search tried")

type PodsToJudge = Callable[[Sequence[Pod], Sequence[Pod], EvictionContext], Iterable[Pod]]
"""Given the bound and the pending pods, returns those of the bound ones that are put before the safety checks."""


@dataclass(frozen=True, slots=True, kw_only=True)
class PodPartition:
    """The live pods of a cluster, grouped by their role in a plan. Each tuple is sorted by namespace and name.

    `movable` pods are running and may be moved. `leaving` pods must move to relieve their nodes. `pending` pods may be
    placed. `standing` pods occupy a node and stay there: they are bound or nominated, or they are the expected
    replacements of evicted pods. `fixed` explains why a bound pod stays, and `left_out` why a pending pod is not
    placed. Both are keyed by UID. `surge_only` has the UIDs of pods that can move only by surging, because of a PDB or
    their workload's minimum of Ready pods. `tied` has the pods that wait for one node, by their items' UIDs. On the
    `resizing` nodes, pods count with what the kubelet has granted them, so no other pod may go there.
    """

    movable: tuple[Pod, ...] = ()
    leaving: tuple[Pod, ...] = ()
    pending: tuple[Pod, ...] = ()
    standing: tuple[Pod, ...] = ()
    fixed: Mapping[str, Refusal] = field(default_factory=dict)
    left_out: Mapping[str, Refusal] = field(default_factory=dict)
    surge_only: frozenset[str] = frozenset()
    cut_short: bool = False  # whether no pod was judged, as no move could help
    shortlist: frozenset[str] = frozenset()  # the nodes whose pods were judged, unless all were
    tied: Mapping[str, Pod] = field(default_factory=dict)
    resizing: frozenset[str] = frozenset()


def partition_pods(
    context: EvictionContext,
    *,
    relief: Collection[str] = (),
    resting: Mapping[WorkloadOnNode, float] | None = None,
    rule: str | None = None,
    to_judge: PodsToJudge | None = None,
) -> PodPartition:
    """Group the live pods by their role in a plan.

    `relief` has the UIDs of the pods that must leave their nodes. The safety checks take that for relief, unless `rule`
    names another purpose.
    """
    scope = scope_of_waiting(context)
    live = sorted((pod for pod in context.cluster.pods.values() if not pod.ended), key=str)
    bound = [pod for pod in live if pod.node is not None]
    waiting = [pod for pod in live if pod.node is None]
    left_out = {pod.uid: why for pod in waiting if (why := _unplaceable(pod, context, scope)) is not None}
    left_out.update(left_to_coming_room([pod for pod in waiting if pod.uid not in left_out], bound, context))
    left_out.update(left_out_of_turn([pod for pod in waiting if pod.uid not in left_out], context, resting or {}))
    pending = [pod for pod in waiting if pod.uid not in left_out]
    judged, again = tee(bound if to_judge is None else to_judge(bound, pending, context))
    fixed, surge_only = _held(judged, context, resting or {}, rule=rule or (RELIEF if relief else RULE))
    seen = [*again]
    skipped = {pod.uid for pod in bound}.difference(pod.uid for pod in seen)
    fixed = _mistakable(seen, waiting, context.cluster) | fixed | dict.fromkeys(skipped, _NOT_JUDGED)
    movable = [pod for pod in bound if pod.uid not in fixed]
    standing = [pod for pod in bound if pod.uid in fixed]
    standing += [replace(pod, node=pod.nominated_node) for pod in waiting if pod.nominated_node is not None]
    return PodPartition(
        movable=tuple(pod for pod in movable if pod.uid not in relief),
        leaving=tuple(pod for pod in movable if pod.uid in relief),
        pending=tuple(pending),
        standing=(*standing, *expected_replacements(context)),
        fixed=fixed,
        left_out=left_out,
        cut_short=bool(skipped) and not seen,
        shortlist=frozenset(pod.node or "" for pod in seen if skipped),
        surge_only=frozenset(surge_only - fixed.keys()),
    )


def _held(
    bound: Iterable[Pod], context: EvictionContext, resting: Mapping[WorkloadOnNode, float], *, rule: str
) -> tuple[dict[str, Refusal], set[str]]:
    """Return why each immovable pod must stay, by UID, and the UIDs of pods that cannot simply be evicted.

    A pod must stay if a safety check refuses to move it or if it shares a single-node volume.
    """
    fixed = dict[str, Refusal]()
    surge_only = set[str]()
    for pod in bound:
        candidate = Candidate(pod=pod, node=pod.node or "", rule=rule, reason="")
        answer = release_for_plan(candidate, context, resting=resting)
        if (refusal := answer if isinstance(answer, Refusal) else check_shared_volumes(pod, context)) is not None:
            fixed[pod.uid] = refusal
        elif isinstance(answer, Victim) and answer.candidate.surge:
            surge_only.add(pod.uid)
    return fixed, surge_only


def _mistakable(bound: Iterable[Pod], waiting: Iterable[Pod], cluster: Cluster) -> dict[str, Refusal]:
    """Return the pods that must stay because a pending pod of the same controller has different requests.

    A replacement could be mistaken for that pending pod and take its place.
    """
    pending = {pod.owner: pod for pod in waiting if pod.owner is not None and pod.owner.uid in cluster.templates}
    if not pending:
        return {}
    replacements = Replacements(cluster)
    return {
        pod.uid: Refusal(
            OTHER_SIZE, f"{sibling} is pending, and its requests may differ from those of {pod}'s replacement"
        )
        for pod in bound
        if pod.owner is not None
        and (sibling := pending.get(pod.owner)) is not None
        and replacements.of(pod).requests != sibling.requests
    }


def _unplaceable(pod: Pod, context: EvictionContext, scope: PodScope) -> Refusal | None:
    """Return why a plan cannot place this pending pod, if there is a reason."""
    why = _state(pod, context.now) or why_out_of_reach(pod, context.policy, scope)
    if why is not None:
        return Refusal(NOT_PLACED, f"{pod}: {why}")
    records = context.view.records_of.get(context.cluster.workload_of.get(pod.uid), ())
    # The replacement of a surge that was undone is about to go.
    undone = (record for record in records if record.surge and context.now - record.at < UNSCHEDULABLE_FOR)
    is_surging = any(record.surging for record in records)
    if is_surging or any(record.verification.replacement_uid == pod.uid for record in undone):
        return Refusal(NOT_PLACED, f"{pod}: is the spare pod of a surge, which is undone if it finds no node")
    if not context.policy.plan.serves(pod.priority):
        return Refusal(NOT_PLACED, f"{pod}: priority {pod.priority} is negative and plan.forNegativePriority is off")
    if why := why_devices_uncounted(pod, context.policy):
        return Refusal(NOT_PLACED, f"{pod}: {why}")
    why = why_attach_limits_unknown(context.cluster)
    if why is not None and attachments(pod, context.cluster):
        return Refusal(NOT_PLACED, f"{pod}: {why}")
    shared = _shared_volumes(pod, context, others=lambda other: other.node is None and str(other) < str(pod))
    return next(shared, None) or check_autoscaler(pod, context.autoscaler_waits, context.policy)


def _state(pod: Pod, now: float) -> str | None:
    if pod.gated:
        return "has scheduling gates"
    if pod.terminating:
        return "is being deleted"
    if pod.nominated_node is not None:
        return f"is nominated for {pod.nominated_node}"
    if pod.phase is not Phase.PENDING or pod.static:
        return f"is in phase {pod.phase} without a node"
    if pod.ungated_untried or (pod.unschedulable_since is None and now - pod.created_at < _TRIED_WITHIN):
        return "kube-scheduler has not tried it yet"
    return None


def check_shared_volumes(pod: Pod, context: EvictionContext) -> Refusal | None:
    """Refuse to move a pod that shares a single-node volume with another pod."""
    return next(_shared_volumes(pod, context, others=lambda _pod: True), None)


def _shared_volumes(pod: Pod, context: EvictionContext, *, others: Callable[[Pod], bool]) -> Iterator[Refusal]:
    """Yield a refusal for each pod that shares a single-node volume with `pod` and passes the `others` filter."""
    for name in pod.claims:
        claim = context.cluster.claims.get(f"{pod.namespace}/{name}")
        if claim is None or claim.shared:
            continue
        for user in _users(claim, context):
            if user.uid != pod.uid and others(user):
                yield Refusal(SHARED_VOLUME, f"PVC {name} is shared with {user} and can attach to only one node")


def _users(claim: Claim, context: EvictionContext) -> tuple[Pod, ...]:
    return context.view.users_of.get(f"{claim.namespace}/{claim.name}", ())


def expected_replacements(context: EvictionContext) -> Iterator[Pod]:
    """Yield the expected replacements of earlier evictions, unless a pod of their workload is already pending."""
    waiting = Counter(
        context.cluster.workload_of.get(pod.uid) for pod in context.cluster.pods.values() if pod.node is None
    )
    replacements = Replacements(context.cluster)
    for record in awaiting_replacement(context):
        pod = representative_pod(record, context)
        if waiting[record.workload] > 0:
            waiting[record.workload] -= 1
        elif pod is not None and record.destination and record.destination in context.cluster.nodes:
            new = replace(replacements.of(pod), terminating=False)
            yield ExpectedPod.like(new, node=record.destination, replaces=record.name)
