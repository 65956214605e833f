"""Decides what the steering webhook does with a new pod, and with one that it has gated."""

from collections.abc import Collection
from typing import Final

from policies.eviction.reservations import Reservation, ReservedNodes
from policies.model.policy import Policy
from policies.placement.move_causes import describe_cause
from policies.scope import kind_of, workload_of
from policies.values.pods import Pod
from policies.values.steering import MOST_PREFERRED, ROLLS_BACK, STEERED_TO, Preference
from policies.values.surges import ROLLBACK_LASTS, SurgePhase

_AWAITING: Final = frozenset({SurgePhase.RECORDED, SurgePhase.DETACHED})
# How kube-scheduler says that it will preempt nothing. After a preemption, the nomination is its own.
_NO_PREEMPTION: Final = ("preemption: 0/", "preemptionPolicy=Never")


def awaiting(pod: Pod, reservations: Collection[Reservation]) -> list[Reservation]:
    """Return the reservations that a new pod may fill, oldest first."""
    found = (reservation for reservation in reservations if pod.node is None and reservation.accepts(pod))
    going_on = (
        reservation
        for reservation in found
        if reservation.record.surge is None or reservation.record.surge.phase in _AWAITING
    )
    return sorted(going_on, key=lambda reservation: (reservation.record.at, reservation.record.name))


def preference_for(
    pod: Pod, own: Reservation, reservations: Collection[Reservation], policy: Policy, *, can_lift: bool
) -> Preference:
    """Return where the replacement that has claimed `own` should go.

    Only a surge's replacement is gated, because its predecessor still serves.
    """
    node, *others = dict.fromkeys(ReservedNodes.among(reservations, own=own).choices())
    return Preference(
        node=node,
        alternatives=tuple(others[: MOST_PREFERRED - 1]),
        avoided=own.record.node if policy.steering.avoid_source else None,
        gated=policy.steering.gates and can_lift and own.record.surging and not pod.gated,
        replaces=own.record.pod,
        cause=describe_cause(own.record, policy),
    )


def workload_key(pod: Pod) -> str:
    """Return a name such as `Deployment shop/web`, which the pods of all revisions share."""
    return f"{kind_of(pod)} {workload_of(pod)}"


def revision_of(pod: Pod) -> str:
    """Return what a pod shares with those that it joins in a scale-up, but not with those that it replaces."""
    return pod.labels.get("controller-revision-hash") or (pod.owner.name if pod.owner else "")


def node_to_nominate(pod: Pod, reservations: Collection[Reservation]) -> str | None:
    """Return a gated pod's checked node. Anyone can write the annotation, so an open move must confirm it."""
    steered_to = pod.annotations.get(STEERED_TO)
    nodes = (reservation.node for reservation in awaiting(pod, reservations))
    return next((node for node in nodes if node == steered_to), None)


def is_gated_for_rollback(pod: Pod, *, now: float) -> bool:
    """Return whether a rollback may still count on a pod's gate."""
    return ROLLS_BACK in pod.annotations and now - pod.created_at < ROLLBACK_LASTS


def is_nominated_in_vain(pod: Pod) -> bool:
    """Return whether a pod that fits nowhere still has our nomination, which keeps autoscalers from buying a node."""
    ours = pod.nominated_node is not None and pod.nominated_node == pod.annotations.get(STEERED_TO)
    return ours and pod.node is None and any(words in pod.unscheduled for words in _NO_PREEMPTION)
