"""Sorts the nodes and pods of a cluster by the part that they may play in a consolidation."""

from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import Final

import numpy as np

from descheduler.consolidation.load import PeakLoad
from descheduler.plans.measurements import NOTHING_MEASURED, LoadMeasurements
from descheduler.plans.problem.partition import PodPartition, check_shared_volumes, expected_replacements
from policies.consolidation import spare_room
from policies.consolidation.daemons import DaemonBudgets, daemon_share_limit, why_daemons_fill
from policies.consolidation.immovable import goes_with_node
from policies.consolidation.last_pods import NOT_DRAINED, why_too_full_to_drain
from policies.consolidation.limits import under_consolidation
from policies.consolidation.nodes import (
    evened_out_by,
    why_never_emptied,
    why_not_yet,
    why_out_of_service,
    why_runs_control_plane,
    why_too_full,
)
from policies.consolidation.pins import UNMEASURED, PinFinder, can_wait_for, is_leaving, pin_by
from policies.eviction.checks.order import WorkloadOnNode
from policies.eviction.context import EvictionContext
from policies.eviction.local_data import nodes_with_data, why_data_is_unknown
from policies.feasibility.occupancy import Amounts, Mask, Occupancy
from policies.values.consolidation import Pin, Remedy, Stay, StayReason
from policies.values.evictions import Refusal
from policies.values.handover import is_deletion_candidate
from policies.values.node_sizes import count_accelerators, weight_in_cores
from policies.values.pods import ExpectedPod, Pod
from policies.values.resources import CPU, MEMORY, NOTHING, PODS, Resources

_STAYS_ANYWAY: Final = 10**6  # more than a cluster has nodes


@dataclass(frozen=True, slots=True, kw_only=True)
class ConsolidationInput:
    """A question about consolidation. `context` has the policy's ordinary limits, and `time_limit` is in seconds.

    `must_empty` are the closed nodes, on which pins that soon pass do not count. At most `most_nodes` are emptied, and
    none but those in `only` if that is given. The nodes in `avoid` receive no pods. With `enforcing`, a policy that has
    signals never falls back on requests alone. The lasting pins of the pods in `lifted` are disregarded.
    """

    context: EvictionContext
    time_limit: float
    measured: LoadMeasurements = NOTHING_MEASURED
    must_empty: frozenset[str] = frozenset()
    most_nodes: int | None = None
    only: frozenset[str] | None = None
    avoid: frozenset[str] = frozenset()
    resting: Mapping[WorkloadOnNode, float] = field(default_factory=dict)
    enforcing: bool = False
    seed: int = 1
    lifted: Mapping[str, Remedy] = field(default_factory=dict)


def pinned(pins: Collection[Pin]) -> Stay:
    """Return the reason for a node to stay that some pods give."""
    first, *others = ordered = sorted(pins, key=lambda pin: (not pin.lasting, pin.pod))
    more = f" (and {len(others)} more)" if others else ""
    message = f"{first.pod}{more} blocks its removal: {first.check}: {first.message}"
    return Stay(reason=StayReason.PINNED, message=message, pins=tuple(ordered))


class Survey:
    """The nodes that must stay, the nodes that may receive pods, the pods that may move and the room that stays free.

    `reserved` has the room on each node that no move may take. `for_rollouts` is the part of it that still counts
    towards the margin. `coming` are the pods that are expected on a node, and `serving` masks the nodes that count
    towards the margin. If `moving` is given, only the pods with these UIDs and those of closed nodes are looked at.
    """

    def __init__(self, question: ConsolidationInput, *, moving: Collection[str] | None = None) -> None:
        self.question = question
        self.context = context = under_consolidation(replace(question.context, standings=question.measured.standings))
        self.occupancy = context.new_occupancy()
        self.load = PeakLoad(context, question.measured, enforcing=question.enforcing)
        self.stays: dict[str, Stay] = {}
        self.reserved: dict[str, Resources] = {}
        self.for_rollouts: dict[str, Resources] = {}
        self.coming = [*expected_replacements(context)]
        for pod in self.coming:
            self.occupancy.place(pod, pod.node or "")
        self.out_of_service = self._judge_nodes()
        nodes = context.cluster.nodes
        named = self.occupancy.rows.named
        leaving = {name for name, node in nodes.items() if is_deletion_candidate(node)} - question.must_empty
        self.serving = ~named({*self.out_of_service, *leaving, *(self.load.overloaded - question.must_empty)})
        evened_out = {name for name, node in nodes.items() if evened_out_by(node, context.policy)}
        self.refusing = {*evened_out, *question.avoid, *question.must_empty}
        self.pools = spare_room.find_pools(context, self.occupancy, among=self.serving)
        self._finder = PinFinder(context, resting=question.resting)
        self._finder.by_drain.update(uid for uid, remedy in question.lifted.items() if remedy.by_drain)
        self._movable = [*self._judge_pods(moving)]
        self._keep_data()
        for node, requests, message in spare_room.kept_places(context):
            self.reserved[node] = self.reserved.get(node, NOTHING) + requests
            self._keep(node, StayReason.KEPT_ROOM, message)
        for name in nodes.keys() - question.must_empty - self.stays.keys():
            if (stay := why_not_yet(nodes[name], context)) is not None:
                self.stays[name] = stay
            elif question.only is not None and name not in question.only:
                self._keep(name, StayReason.NOT_CHOSEN, "other nodes are being emptied")

    def _keep(self, node: str, reason: StayReason, message: str) -> None:
        self.stays.setdefault(node, Stay(reason=reason, message=message))

    def _keep_data(self) -> None:
        """Keep the nodes that hold data, with all their pods: an autoscaler might remove one that has few left."""
        cluster = self.context.cluster
        unknown = why_data_is_unknown(cluster) if self.question.enforcing else None
        holding = dict.fromkeys(cluster.nodes, unknown) if unknown else nodes_with_data(cluster)
        self._movable = [pod for pod in self._movable if pod.node not in holding]
        for name, why in holding.items():
            stay = self.stays.get(name)
            if stay is None or (stay.pins and not stay.pins[0].lasting):
                self.stays[name] = Stay(reason=StayReason.LOCAL_DATA, message=why)

    def _judge_nodes(self) -> set[str]:
        """Note the nodes that stay whatever runs on them, and return those that are out of service."""
        out_of_service = set()
        most = daemon_share_limit(self.context)
        for name, node in self.context.cluster.nodes.items():
            unusable = why_out_of_service(node, self.context, closed=name in self.question.must_empty)
            if unusable is not None:
                out_of_service.add(name)
            stay = (
                unusable
                or why_never_emptied(node, self.context.policy)
                or why_runs_control_plane(node, self.context)
                or why_too_full(node, self.context)
                or why_daemons_fill(node, self.context, most=most)
            )
            if stay is not None:
                self.stays[name] = stay
        return out_of_service

    def _judge_pods(self, moving: Collection[str] | None) -> Iterator[Pod]:
        """Note the nodes that pods pin, and yield the pods that may move."""
        for name in sorted(self.context.cluster.nodes.keys() - self.stays.keys()):
            closed = name in self.question.must_empty
            pins = []
            for pod in sorted(self.context.view.pods_on.get(name, ()), key=str):
                # A pod with affinity is always judged, because its partners are bound more tightly if it cannot move.
                if moving is not None and not (closed or pod.uid in moving or pod.constraints.affinity):
                    continue
                pin = self._pin_of(pod)
                if pin is not None and not (closed and can_wait_for(pin)):
                    pins.append(pin)
                elif self._needs_move(pod):
                    yield pod
            if pins := pins or self._pins_of_last_pods(name):
                self.stays[name] = pinned(pins)

    def _pins_of_last_pods(self, node: str) -> list[Pin]:
        pods = self.context.view.pods_on.get(node, ()) if self.by_drain else ()
        last = [pod for pod in pods if pod.uid in self.by_drain]
        why = last and why_too_full_to_drain(self.context.cluster.nodes[node], [*last, *filter(goes_with_node, pods)])
        return [pin_by(pod, Refusal(NOT_DRAINED, why)) for pod in last] if why else []

    @property
    def by_drain(self) -> set[str]:
        """The UIDs of the pods that only the autoscaler's drain would move."""
        return self._finder.by_drain

    def _needs_move(self, pod: Pod) -> bool:
        bound = self.context.cluster.pods[pod.uid].node is not None
        return bound and not goes_with_node(pod) and not is_leaving(pod, self.context)

    def _pin_of(self, pod: Pod) -> Pin | None:
        pin = None if pod.uid in self.question.lifted else self._finder.pin_of(pod)
        if (pin is not None and not can_wait_for(pin)) or not (pod.claims or pod.uid in self.load.unknown):
            return pin
        if self._needs_move(pod) and (refusal := check_shared_volumes(pod, self.context)) is not None:
            return pin_by(pod, refusal)
        if self._needs_move(pod) and pod.uid in self.load.unknown:
            refusal = Refusal(UNMEASURED, f"{pod} has no requests, and neither its use nor its node's is measured")
            return pin_by(pod, refusal, lasting=False)
        return pin

    def _rank(self) -> Amounts:
        """Rank the nodes for holding spare room: by whether they stay anyway, lack accelerators, and are worth keeping.

        That goes by their size for their price or, without prices, by their pods for their size.
        """
        rows = self.occupancy.rows
        pods_on = self.context.view.pods_on
        settings = self.context.policy.plan.consolidation
        value = [node.allocatable[CPU] / settings.price_of(node.labels) for node in rows.nodes]
        pods = np.array([len(pods_on.get(node.name, ())) for node in rows.nodes])
        keys = (pods, value) if settings.prices else (value, pods / [*map(weight_in_cores, rows.nodes)])
        order = np.lexsort((*keys, ~rows.where(count_accelerators)))
        return np.asarray(order.argsort() + _STAYS_ANYWAY * rows.named(self.stays), np.int64)

    @property
    def open(self) -> Mask:
        """The nodes on which kube-scheduler can be expected to place new pods for some time to come."""
        return self.serving & ~self.occupancy.rows.named(self.question.must_empty)

    def free(self, occupancy: Occupancy) -> dict[str, Amounts]:
        """Return each node's room that is neither requested nor kept, by resource."""
        requested = {name for pool in self.pools for extra_pod in pool.extra_pods for name in extra_pod.amounts}
        found = {}
        for name in sorted({CPU, MEMORY, PODS, *requested} - self.occupancy.ignored):
            found[name] = occupancy.free(name).copy()
            for node, requests in self.reserved.items():
                found[name][self.occupancy.rows.row[node]] -= requests[name]
        return found

    def reserve_spare_room(self) -> None:
        """Set room aside for the pods that have no node, and for rollouts. The nodes that hold it stay."""
        today = self.free(self.occupancy)
        self._reserve_for_pods_without_node()
        if self.context.policy.plan.consolidation.margin:
            self._reserve_for_rollouts(today)

    def _reserve_for_pods_without_node(self) -> None:
        pods = spare_room.pods_without_node(self.context, self.out_of_service)
        for pod, node, _ in spare_room.place_pods(pods, self.occupancy, among=self.open, rank=self._rank()):
            self.coming.append(ExpectedPod.like(pod, node=node, replaces=pod.uid))
            self._keep(node, StayReason.NEEDED, f"it keeps room for {pod}, which needs a node")
        for pod in self.coming:
            if pod.node not in self.question.must_empty:
                self._keep(pod.node or "", StayReason.NEEDED, f"the replacement of {pod} is expected there")

    def _reserve_for_rollouts(self, today: Mapping[str, Amounts]) -> None:
        """Set room aside in each pool for the largest pod that a rollout could add today."""
        free = self.free(self.occupancy)
        rows = self.occupancy.rows
        for pool in self.pools:
            for requests, workload in spare_room.largest_extra_pods(pool, today, among=self.open).items():
                rank = self._rank() + _STAYS_ANYWAY * rows.named(self.for_rollouts)
                rank += (
                    3 * _STAYS_ANYWAY * spare_room.fitting_nodes(requests, free)
                )  # beside the pending pods, if possible
                fitting = spare_room.fitting_nodes(requests, today) & pool.nodes & self.open
                node = rows.nodes[spare_room.highest(rank, fitting)].name
                self.for_rollouts[node] = self.for_rollouts.get(node, NOTHING).largest_with(requests)
                if pool.nodes.sum() > 1:  # else the solver has the better reason: its pods have nowhere to go
                    self._keep(node, StayReason.MARGIN, f"it keeps room for the extra pod of a rollout of {workload}")
        for node, requests in self.for_rollouts.items():
            self.reserved[node] = self.reserved.get(node, NOTHING) + requests

    def keep_beyond_budgets(self, emptied: Sequence[str]) -> bool:
        """If DaemonSets' PDBs let only the first of these nodes go, pin their other nodes and return True."""
        budgets = DaemonBudgets(self.context, lifted=self.question.lifted)
        if len(going := {*budgets.spend(emptied)}) == len(emptied):
            return False
        for name in self.context.cluster.nodes.keys() - self.stays.keys() - going:
            if pins := budgets.pins_on(name):
                self.stays[name] = pinned(pins)
        return True

    def partition(self) -> PodPartition:
        """Return the pods that may move, and all others that occupy a node."""
        movable = tuple(pod for pod in self._movable if not (pod.uid in self.by_drain and pod.node in self.stays))
        uids = {pod.uid for pod in movable}
        pods_on = self.context.view.pods_on
        standing = (pod for name in self.occupancy.rows.row for pod in pods_on.get(name, ()) if pod.uid not in uids)
        return PodPartition(
            movable=movable,
            standing=(*standing, *self.coming),
            surge_only=frozenset(self._finder.surge_only & uids),
        )
