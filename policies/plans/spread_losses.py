"""Finds the workloads that a plan leaves on fewer nodes or in fewer zones, and says so in their steps."""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, replace
from typing import Final

import numpy as np

from policies.eviction.context import EvictionContext
from policies.eviction.forecast import forecast_of
from policies.feasibility.occupancy import Codes, Occupancy
from policies.feasibility.preferences import DECLARED_AIMS, nodes_that_could_help, replica_rows, with_room, zone_numbers
from policies.values.cluster import WorkloadRef
from policies.values.grouping import grouped
from policies.values.lost_spread import LostSpread
from policies.values.plans import PlanEntry
from policies.values.pods import Pod

_REDUNDANT: Final = 2  # nodes or zones
_MOST_NODES: Final = 5  # that are looked at again for one workload; arbitrary


@dataclass(frozen=True, slots=True, kw_only=True)
class SpreadLoss:
    """What a plan costs one workload. `pod` is any of its pods that the plan places or moves.

    `after` has the node's row for each replica after the plan, and `targets` for each that arrives.
    """

    lost: LostSpread
    pod: Pod
    after: Sequence[int]
    targets: Sequence[int]


def settled_occupancy(context: EvictionContext) -> Occupancy:
    """Return a working copy of where the pods will be once the single moves in flight are complete."""
    forecast = forecast_of(context)
    for uid in forecast.departing & context.cluster.pods.keys():
        forecast.occupancy.leave(context.cluster.pods[uid])
    return forecast.occupancy


def find_spread_losses(entries: Iterable[PlanEntry], occupancy: Occupancy) -> Iterator[SpreadLoss]:
    """Yield the loss of each workload that has one. `occupancy` is the state before the plan."""
    by_workload = grouped((entry.workload, entry) for entry in entries if entry.workload is not None)
    for workload, steps in by_workload.items():
        loss = _compare(workload, steps, occupancy)
        if loss is not None and loss.lost.is_loss:
            yield loss


def nodes_that_avoid(loss: SpreadLoss, occupancy: Occupancy) -> list[str]:
    """Return the nodes that would give the workload back a node or a zone, if they could take its pod.

    Those with room for its requests come first, and among them those that add a zone.
    """
    zones = zone_numbers(occupancy)
    adds_zone = ~np.isin(zones, zones[loss.after])
    adds_node = ~np.isin(np.arange(len(zones)), loss.after)
    helps = adds_node if loss.lost.nodes_after < loss.lost.nodes_before else adds_zone
    rows = np.flatnonzero(helps & nodes_that_could_help(loss.pod, occupancy))
    has_room = with_room(loss.pod, occupancy)
    best_first = rows[np.lexsort((~adds_zone[rows], ~has_room[rows]))]
    return [occupancy.rows.nodes[row].name for row in best_first[:_MOST_NODES]]


def noting_spread_losses(entries: Sequence[PlanEntry], context: EvictionContext) -> tuple[PlanEntry, ...]:
    """Return the steps, with a workload's loss added to the reason of each step that places or moves a pod of it."""
    if not entries:
        return ()
    losses = {loss.lost.workload: loss.lost for loss in find_spread_losses(entries, settled_occupancy(context))}
    return tuple(
        replace(entry, reason=f"{entry.reason}; {losses[entry.workload]}")
        if entry.workload is not None and entry.workload in losses and entry.target is not None
        else entry
        for entry in entries
    )


def _compare(workload: WorkloadRef, steps: Sequence[PlanEntry], occupancy: Occupancy) -> SpreadLoss | None:
    """Compare a workload before and after its steps. A pod that is evicted without a target counts in neither."""
    row_of = occupancy.rows.row
    arrivals = [step for step in steps if step.target in row_of]
    if not arrivals:
        return None
    pod = occupancy.cluster.pods[arrivals[0].uid]
    staying = replica_rows(workload, occupancy, besides={step.uid for step in steps})
    targets = [row_of[step.target or ""] for step in arrivals]
    before = staying + [row_of[step.source] for step in arrivals if step.source is not None and step.source in row_of]
    after = staying + targets

    def count_domains(domains: Codes) -> tuple[int, int]:
        had = len(set(domains[before].tolist()))
        has = len(set(domains[after].tolist()))
        if has == 1 and had < _REDUNDANT <= len(after) and len(after) > len(before):
            # A pending replica is the workload's chance of a second node or zone.
            had = min(_REDUNDANT, _count_wanted_domains(pod, domains, occupancy))
        return had, has

    nodes_before, nodes_after = count_domains(np.arange(len(row_of)))
    zones_before, zones_after = count_domains(zone_numbers(occupancy))
    lost = LostSpread(
        workload=workload,
        nodes_before=nodes_before,
        nodes_after=nodes_after,
        zones_before=zones_before,
        zones_after=zones_after,
        # A search may run out of time, goes by estimates, and makes no extra move for spread.
        cause="no equally good plan was found that keeps its replicas apart",
    )
    return SpreadLoss(lost=lost, pod=pod, after=after, targets=targets)


def _count_wanted_domains(pod: Pod, domains: Codes, occupancy: Occupancy) -> int:
    """Count the nodes or zones that a pod could use without going against a preference or a soft taint."""
    wanted = nodes_that_could_help(pod, occupancy)
    if wanted.any():
        for aim in DECLARED_AIMS:
            cost = aim.cost(pod, occupancy)
            wanted = wanted & (cost == cost[wanted].min())
    return len(np.unique(domains[wanted]))
