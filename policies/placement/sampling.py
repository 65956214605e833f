"""Decides when a pod should skip kube-scheduler's sample of the nodes, and which node it should try instead.

Searching every node multiplies kube-scheduler's CPU time. But with samples of 100 among 1,000 nodes, only 4 of 20
replacements were offered their node. Refusing such a sample and nominating the pod costs one attempt, installs nothing
and fails open. A scheduling gate, or a second profile that searches all nodes, would need a mutation at admission.

The cluster's own scheduler keeps its default sample, because a smaller one would also change the placement of pods
outside `enforce`. A sample would miss the few nodes on which consolidation gathers pods, so the chart has all nodes
searched while consolidation is enforced.
"""

from collections.abc import Collection, Container
from functools import lru_cache
from itertools import islice
from typing import Final

import numpy as np

from policies.buoyancy.saturation import Flags
from policies.eviction.verdict.platforms import other_platforms
from policies.feasibility.scheduler_scores import SAMPLE_SIZE, default_sample_size
from policies.placement.filter import PlacementView, decide_filter, most_refusals
from policies.values.pods import Pod

_NODES_UNSEEN: Final = 5  # kube-scheduler and the extender learn of new and removed nodes at different moments


@lru_cache(maxsize=8)
def default_sample_sizes(nodes: int) -> frozenset[int]:
    """Return the sizes that the default sample can have if kube-scheduler knows a few nodes more or fewer."""
    counts = range(nodes - _NODES_UNSEEN, nodes + _NODES_UNSEEN + 1)
    return frozenset(map(default_sample_size, counts))


def draw_sample(feasible: Flags, start: int) -> tuple[Flags, int]:
    """Return the nodes that kube-scheduler examines to fill a sample from `start` on, and where the next one starts."""
    ordered = np.roll(feasible, -start)
    examined = ordered.cumsum() - ordered < SAMPLE_SIZE
    return np.roll(examined, start), (start + int(examined.sum())) % len(feasible)


def intended_nodes(pod: Pod, view: PlacementView) -> list[str]:
    """Return the nodes that a plan or a move has chosen for a pod and that can take it now, the best first."""
    if (plan := view.plan) is not None and plan.planned:
        ready = (name for name in plan.open if plan.force.takes(pod, name))
        return sorted(ready, key=lambda name: (-plan.open[name], name))
    for_preemption = sorted(view.preemption.nodes) if view.preemption else []
    chosen = dict.fromkeys((*view.reserved.choices(), *sorted(view.confined_to), *for_preemption))
    return [name for name in chosen if name in view.nodes and name not in view.ratings.below]


def missed_node(pod: Pod, sample: Collection[str], view: PlacementView, *, skip: Container[str]) -> str | None:
    """Return the node that the filter would send a pod to in place of the whole sample, had it been offered."""
    missing = [name for name in intended_nodes(pod, view) if name not in sample and name not in skip]
    if not missing or (view.plan is not None and view.plan.destination(sample) is not None):
        return None
    passed = decide_filter(pod, [*sample, *missing], view).passed
    return passed[0] if passed and passed[0] in missing else None


def nodes_judged(view: PlacementView, sample_size: int = SAMPLE_SIZE) -> int:
    """Return the number of nodes that `maxRefusedNodes` is a share of, for a sample.

    Nodes of one pool are neighbours in kube-scheduler's list, so a sample may be far more overloaded than the cluster.
    """
    within = len(view.ratings.below) <= most_refusals(len(view.nodes), share=view.buoyancy.max_refused_nodes)
    return len(view.nodes) if within else sample_size


def is_closed_sample(sample: Collection[str], view: PlacementView) -> bool:
    """Return whether a plan, or the platforms checked for a move, rule out a whole sample but not the cluster."""
    plan = view.plan
    own = view.reserved.own
    if plan is None and own is None:
        return False

    def all_closed(names: set[str]) -> bool:
        closed = [] if plan is None else [*plan.closed(names), *plan.barred(names)]
        if own is not None:
            closed += other_platforms(names, view.nodes, checked=(own.record.node, own.node, *own.record.alternatives))
        return names.issubset(closed)

    # The first node nearly always settles it.
    return all_closed({*islice(sample, 1)}) and all_closed({*sample}) and not all_closed({*view.nodes})


def last_resorts(view: PlacementView) -> tuple[Collection[str], ...]:
    """Return the sets of nodes that a pod gets only if there is no other."""
    ratings = view.ratings
    return ratings.below, ratings.sick, {*view.kept_room}, view.steered, ratings.left_out if view.steered else ()


def is_poor_sample(sample: Collection[str], view: PlacementView) -> bool:
    """Return whether a sample has only nodes of last resort, although the cluster has others."""
    shunned = last_resorts(view)

    def is_poor(name: str) -> bool:
        return any(name in nodes for nodes in shunned)

    if not all(map(is_poor, sample)):
        return False
    may_refuse_all = nodes_judged(view, len(sample)) > len(sample)
    return may_refuse_all and not all(map(is_poor, [*view.nodes]))
