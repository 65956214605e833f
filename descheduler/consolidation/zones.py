"""Keeps each workload in as many zones as it has, by naming one replica in each zone that must not join another.

Choosing that replica beforehand can hide a plan. The check on fresh state counts zones exactly.
"""

from collections import defaultdict
from collections.abc import Collection, Container, Iterator, Mapping
from functools import partial
from typing import NamedTuple

import numpy as np

from descheduler.plans.problem.items import ProblemLayout
from descheduler.solver.problem import PodAntiAffinity
from policies.feasibility.occupancy import Mask
from policies.feasibility.preferences import ZONE
from policies.values.cluster import WorkloadRef
from policies.values.grouping import grouped
from policies.values.plans import CONSOLIDATION
from policies.values.pods import ExpectedPod, Pod


class ZoneGuard(NamedTuple):
    """The nodes, by UID, that some replicas of a workload must stay `within`, and what keeps those `apart`."""

    within: dict[str, Mask]
    apart: PodAntiAffinity | None


class _Zones(NamedTuple):
    """A workload's `movable` pods, the zones that its other pods make `certain`, and how many it `needs`."""

    ref: WorkloadRef
    movable: list[Pod]
    certain: set[int]
    needs: int


def guard_zones(layout: ProblemLayout, closed: Collection[str], *, staying: Container[str]) -> Iterator[ZoneGuard]:
    """Yield a guard for each workload that moves could leave in fewer zones. It may rule out more than it must."""
    zone_of = _zone_of(layout)
    pods_on = layout.context.view.pods_on

    def chance_to_stay(pod: Pod) -> tuple[bool, bool, int]:
        return pod.node not in closed, pod.node in staying, len(pods_on[pod.node])

    for ref, movable, certain, needs in _in_several_zones(layout, closed):
        best = {zone_of[pod.node]: pod for pod in sorted(movable, key=chance_to_stay)}
        anchors = {zone: best[zone] for zone in sorted(best.keys() - certain - {-1})[: needs - len(certain)]}
        yield _guard(ref, anchors, frozenset(certain | anchors.keys()), layout)


def why_fewer_zones(layout: ProblemLayout, closed: Collection[str], targets: Mapping[str, str]) -> str | None:
    """Name a workload that would be in fewer zones once the pods are on their `targets`, by UID."""
    zone_of = _zone_of(layout)
    for ref, movable, certain, needs in _in_several_zones(layout, closed):
        now = len((certain | {zone_of[pod.node] for pod in movable}) - {-1})
        after = len((certain | {zone_of[targets.get(pod.uid, pod.node)] for pod in movable}) - {-1})
        if after < min(now, needs):
            return f"{ref} would be left in {after} of its {needs} zones"
    return None


def _zone_of(layout: ProblemLayout) -> dict[str | None, int]:
    return dict(zip(layout.rows.row, layout.rows.codes(ZONE).tolist(), strict=True))


def _in_several_zones(layout: ProblemLayout, closed: Collection[str]) -> Iterator[_Zones]:
    if not layout.context.policy.plan.consolidation.keep_zones or layout.rows.codes(ZONE).max(initial=0) <= 0:
        return
    zone_of = _zone_of(layout)
    fixed = _fixed_replicas(layout)
    came_from = _moved_off(closed, layout)
    for ref, members in grouped(
        (layout.cluster.workload_of[pod.uid], at) for at, pod in enumerate(layout.pods)
    ).items():
        pods = [layout.pods[at] for at in members]
        # A node that is half emptied may have added a zone for a moment.
        before = {zone_of.get(came_from.get(_key(pod), pod.node), -1) for pod in (*pods, *fixed[ref])} - {-1}
        certain = {zone_of.get(pod.node, -1) for pod in fixed[ref]} - {-1}
        if len(before) > max(1, len(certain)):
            yield _Zones(ref, pods, certain, len(before))


def _guard(ref: WorkloadRef, anchors: dict[int, Pod], taken: frozenset[int], layout: ProblemLayout) -> ZoneGuard:
    """Let each of the pods stay in its zone, or go to one that the workload does not have."""
    codes = layout.rows.codes(ZONE)
    within = {}
    for zone, pod in anchors.items():
        refused = taken - {zone} | {-1}
        within[pod.uid] = layout.occupancy.mask(
            ("zones but", refused), partial(np.isin, codes, [*refused], invert=True)
        )
    if len(anchors) <= 1 or len(taken) > codes.max():
        return ZoneGuard(within, None)
    members = layout.numbers(anchors.values())
    name = f"the zones of {ref} (plan.consolidation.keepZones)"
    return ZoneGuard(within, PodAntiAffinity(name=name, carriers=members, others=members, domains=layout.domains(ZONE)))


def _fixed_replicas(layout: ProblemLayout) -> dict[WorkloadRef | None, list[Pod]]:
    """Return each workload's pods that will be where they are, the expected replacements included."""
    context = layout.context
    found = defaultdict(list)
    by_record = {record.name: record.workload for record in context.records}
    for pod in layout.partition.standing:
        if not pod.terminating and pod.detached is None and pod.node not in context.view.unusable:
            found[context.cluster.workload_of.get(_key(pod)) or by_record.get(_key(pod))].append(pod)
    return found


def _moved_off(closed: Collection[str], layout: ProblemLayout) -> dict[str | None, str]:
    """Return the closed node that each replacement came from, by its `_key`."""
    records = (record for record in layout.context.records if record.rule == CONSOLIDATION and record.node in closed)
    return {key: record.node for record in records for key in (record.name, record.verification.replacement_uid)}


def _key(pod: Pod) -> str:
    return pod.replaces if isinstance(pod, ExpectedPod) else pod.uid
