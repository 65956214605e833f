"""The reservation of a single move's destination: which pod it waits for, and for how long.

A reservation is part of the move's eviction record.
"""

from collections.abc import Iterable
from dataclasses import dataclass
from enum import StrEnum
from typing import Final

from policies.eviction.context import EvictionContext
from policies.eviction.verdict.intents import intent_for
from policies.model.policy import Policy
from policies.scope import STEERING_STATES
from policies.values.evictions import CLOCKS_APART, EvictionRecord, Verification
from policies.values.pods import Pod
from policies.values.workload_kinds import traits_of

_BINDS_WITHIN: Final = 60.0  # seconds; twice the default `eviction.retryFor`, for which an eviction may be delayed


def reserve_destination(draft: EvictionRecord, pod: Pod, context: EvictionContext) -> EvictionRecord:
    """Return the draft record of a pod's move with its destination reserved, if the policy asks for that.

    Nothing is reserved if nothing would steer the replacement, or if it has to preempt placeholders, in which
    case kube-scheduler chooses the node.
    """
    policy = context.policy
    if not policy.steering.reserve_destination or context.observing or draft.destination is None:
        return draft
    if not intent_for(draft.rule, draft.action, policy).reserves:
        return draft
    if pod.owner is None or draft.preempts_up_to is not None or draft.unsteered or not context.is_steered(pod):
        return draft
    return with_reservation(draft, pod, policy)


def with_reservation(draft: EvictionRecord, pod: Pod, policy: Policy) -> EvictionRecord:
    """Return a draft record whose destination is reserved for as long as the pod's replacement may take to come."""
    ending = 0.0 if traits_of(pod.owner).replaces_at_once else min(pod.grace_seconds, policy.eviction.landing_timeout)
    return draft.noting(reserved_for=ending + _BINDS_WITHIN)


@dataclass(frozen=True, slots=True)
class Reservation:
    """A destination that is kept for the replacement of an evicted pod. It lapses at `until`, in Unix seconds."""

    record: EvictionRecord
    node: str
    until: float

    @staticmethod
    def of(record: EvictionRecord) -> Reservation | None:
        """Return a record's reservation, or None if it has none or no longer waits for a replacement."""
        awaited = record.state in STEERING_STATES and record.verification.node is None
        if not awaited or record.destination is None or record.reserved_for is None:
            return None
        return Reservation(record, record.destination, record.at + record.reserved_for)

    def accepts(self, pod: Pod) -> bool:
        """Return whether a pod may be the replacement.

        The controller must be the same, because a rollout's new pods have a template that was not checked.
        """
        record = self.record
        owner = pod.owner
        controller = self.record.controller
        if owner is None or controller is None or pod.uid == record.pod_uid:
            return False
        if (owner.name, owner.kind, pod.namespace) != (controller.name, controller.kind, controller.namespace):
            return False
        return pod.created_at >= record.at - CLOCKS_APART and (not traits_of(owner).ordered or pod.name == record.pod)


@dataclass(frozen=True, slots=True, kw_only=True)
class ReservedNodes:
    """What the open reservations mean for one pod.

    `own` is the reservation that waits for this pod, if any. `others` are the nodes that wait for other pods.
    """

    own: Reservation | None = None
    others: frozenset[str] = frozenset()

    @staticmethod
    def among(reservations: Iterable[Reservation], *, own: Reservation | None) -> ReservedNodes:
        """Return the view of the pod that `own` waits for. Two replacements may have been checked for one node."""
        nodes = frozenset(reservation.node for reservation in reservations)
        return ReservedNodes(own=own, others=nodes if own is None else nodes - {own.node})

    def choices(self) -> list[str]:
        """Return the nodes that were checked for this pod and wait for no other, starting with the destination."""
        if self.own is None:
            return []
        return [name for name in (self.own.node, *self.own.record.alternatives) if name not in self.others]


NOTHING_RESERVED: Final = ReservedNodes()


def reserved_nodes(pod: Pod, records: Iterable[EvictionRecord], *, now: float) -> ReservedNodes:
    """Return what the reservations in a snapshot's records mean for a pod."""
    reservations = (reservation for reservation in map(Reservation.of, records) if reservation is not None)
    open_now = [reservation for reservation in reservations if now < reservation.until]
    own = next((reservation for reservation in open_now if reservation.accepts(pod)), None)
    return ReservedNodes.among(open_now, own=own)


class LandedOn(StrEnum):
    """How a replacement's node relates to the nodes that were checked for it."""

    DESTINATION = "destination"
    ALTERNATIVE = "alternative"
    OTHER = "other"


def landed_on(record: EvictionRecord, seen: Verification) -> LandedOn | None:
    """Return whether the replacement is on a node that was checked, or None if either node is unknown."""
    if seen.node is None or record.destination is None:
        return None
    if seen.node == record.destination:
        return LandedOn.DESTINATION
    return LandedOn.ALTERNATIVE if seen.node in record.alternatives else LandedOn.OTHER
