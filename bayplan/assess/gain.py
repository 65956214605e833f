"""Estimates what Bayplan would have gained in the worst hours, by playing their recorded use in the fast model.

Expect real moves to gain less. The model assumes that Bayplan acts everywhere, that moves cost nothing and end on the
chosen node, and that pods wanted no more CPU than they got.
"""

import math
from dataclasses import dataclass
from typing import Final

import numpy as np

from bayplan.assess.pods import admitting_nodes
from bayplan.gathering.overload import Workloads
from policies.buoyancy.expected_overload import risk_model
from policies.buoyancy.saturation import Flags
from policies.feasibility.occupancy import Occupancy
from policies.model.policy import Policy
from policies.values.cluster import Cluster
from policies.values.gains import HOT
from policies.values.resources import CPU, MEMORY, PODS
from policies.values.signals import Floats
from simulator.estimate.cluster import Strategy
from simulator.estimate.history import ClusterHistory, Indices, fill_gaps
from simulator.estimate.outcome import estimate
from simulator.estimate.overload import OverloadStrategy
from sources.signals.past_use import FINEST_STEP, NodeUse, PodUse, UseSource, capacity, in_base_units

_WORST: Final = 6 * 3600.0  # seconds that are played
_LEAD_IN: Final = 3600.0  # before them, for the rule to look back on
_PRESENT_FOR: Final = 3600.0  # how long a single measurement is assumed to hold
_MOST_SAMPLES: Final = 1_000_000  # pods times steps
_FEWEST_STEPS: Final = 8
_MOST_NODES: Final = 500
_WORTHWHILE: Final = 0.9  # of the overload may remain
_FITTED: Final = (CPU, MEMORY, PODS)


@dataclass(frozen=True, slots=True, kw_only=True)
class Gain:
    """The estimate for CPU from `start` to `end`, in Unix seconds. Overload is in node-seconds above 90%.

    `cluster_full` says that most of the excess would remain even if load could be spread evenly.
    """

    start: float
    end: float
    nodes: int
    overload_without: float
    overload_with: float
    moves: int
    cluster_full: bool

    @property
    def is_worthwhile(self) -> bool:
        """Whether enough overload goes for the estimate to count as a gain."""
        return self.overload_with < _WORTHWHILE * self.overload_without


@dataclass(frozen=True, slots=True, kw_only=True)
class PresentCluster:
    """The cluster as it is now, with the UIDs of the pods that may move."""

    cluster: Cluster
    occupancy: Occupancy
    workloads: Workloads
    movable: frozenset[str]


def estimate_gain(present: PresentCluster, use: NodeUse, source: UseSource, policy: Policy) -> Gain | None:
    """Return the estimate, or None if the pods' use in the worst hours is not known.

    Only moves are played, not the placing of new pods.

    Raises:
        QueryError: the pods' use cannot be read.
    """
    rows, times, start = _worst_hours(use, pods=len(present.cluster.pods))
    shares = use.shares[CPU][rows]
    cores = np.array([capacity(present.cluster.nodes[node], CPU) for node in use.nodes])
    columns = _busiest_and_some(np.flatnonzero(np.isfinite(shares * cores).any(axis=0)), shares)
    nodes = [use.nodes[at] for at in columns]
    known = set(nodes)
    pods = [pod_use for pod_use in source.of_pods(CPU, times) if pod_use.node in known] if known else []
    if not pods:
        return None
    step = float(times[1] - times[0])
    history = _history(present, nodes, pods, fill_gaps(shares[:, columns], 0.0), start=start, step=step)
    stock = estimate(history, Strategy())
    ours = estimate(history, OverloadStrategy(policy, risk_model(policy.buoyancy)))
    return Gain(
        start=float(times[start]) - step,
        end=float(times[-1]),
        nodes=len(nodes),
        overload_without=float((stock.node_demand > HOT).sum() * step),
        overload_with=float((ours.node_demand > HOT).sum() * step),
        moves=len(ours.moves),
        cluster_full=2 * stock.unavoidable_excess > stock.excess,
    )


def _worst_hours(use: NodeUse, *, pods: int) -> tuple[list[int], Floats, int]:
    """Return the rows of `use` to play with their times, and how many of them only lead in."""
    if len(use.times) == 1:
        count = int(_PRESENT_FOR / FINEST_STEP) + 1
        return [0] * count, use.times[0] + FINEST_STEP * np.arange(count, dtype=np.float64), 1
    length = min(len(use.times) - 1, max(1, int(_WORST / use.step)))
    overloaded = np.convolve((use.shares[CPU][1:] > HOT).sum(axis=1), np.ones(length), "valid")
    first = len(overloaded) - int(overloaded[::-1].argmax())  # the latest of equals, as its pods may still exist
    lead = min(first, max(1, int(_LEAD_IN / use.step)))
    stride = math.ceil((length + lead) / max(_FEWEST_STEPS, _MOST_SAMPLES // max(1, pods)))
    rows = [*range(first - lead, first + length, stride)]
    return rows, use.times[rows], math.ceil(lead / stride)


def _busiest_and_some(columns: Indices, shares: Floats) -> list[int]:
    """Return all columns, or in a large cluster the busiest nodes and an even sample of the others."""
    if len(columns) <= _MOST_NODES:
        return [*map(int, columns)]
    ranked = columns[np.argsort(-(shares[:, columns] > HOT).sum(axis=0), kind="stable")]
    busiest = ranked[: _MOST_NODES // 4]
    others = ranked[_MOST_NODES // 4 :]
    return sorted(map(int, (*busiest, *others[:: math.ceil(len(others) / (_MOST_NODES - len(busiest)))])))


def _history(
    present: PresentCluster, nodes: list[str], pods: list[PodUse], shares: Floats, *, start: int, step: float
) -> ClusterHistory:
    """Return the fast model's input. A pod that is gone has the requests and the safety checks of a living sibling.

    In the model every pod exists all the time, so a pod and its replacement would both take room. Each node therefore
    gets as much more room as its pods request together beyond the most that they ever requested at once.
    """
    column = {name: at for at, name in enumerate(nodes)}
    examples = [present.workloads.example_of(pod_use.pod) for pod_use in pods]
    names, workload = np.unique([present.workloads.name_of(pod_use.pod) for pod_use in pods], return_inverse=True)
    allowed = np.zeros((len(names), len(nodes)), np.bool_)
    movable = np.array([example is not None and example.uid in present.movable for example in examples])
    for at, example in {int(workload[at]): examples[at] for at in np.flatnonzero(movable).tolist()}.items():
        allowed[at] = example is not None and admitting_nodes(example, present.occupancy, nodes)
    allocatable = np.array(
        [[in_base_units(r, present.cluster.nodes[n].allocatable[r]) for r in _FITTED] for n in nodes]
    )
    requests = np.array(
        [[in_base_units(r, example.requests[r]) if example else 0.0 for r in _FITTED] for example in examples]
    )
    node = np.array([column[pod_use.node] for pod_use in pods])
    values = np.array([pod_use.values for pod_use in pods])
    exists = np.isfinite(values)
    demand = np.nan_to_num(values)
    allowed[workload, node] = True
    background = shares * allocatable[:, 0]
    np.subtract.at(background.T, node, demand)
    room = allocatable + _counted_twice(requests, exists, node, nodes=len(nodes))
    return ClusterHistory(
        # The first column is the CPU that is used. The others decide whether a pod fits.
        allocatable=np.column_stack([allocatable[:, 0], room]),
        requests=np.column_stack([requests[:, 0] * exists.mean(axis=1), requests]),
        demand=demand.T,
        node=node,
        workload=workload,
        movable=movable,
        start=start,
        step=step,
        namespace=np.unique([name.partition("/")[0] for name in names], return_inverse=True)[1],
        allowed=allowed,
        background=np.maximum(background, 0.0),
    )


def _counted_twice(requests: Floats, exists: Flags, node: Indices, *, nodes: int) -> Floats:
    """Return by node and resource how much the requests of all its pods exceed the most that it had at one time."""
    absent = np.zeros((nodes, exists.shape[1], requests.shape[1]))
    np.add.at(absent, node, ~exists[:, :, None] * requests[:, None, :])
    least: Floats = absent.min(axis=1)
    return least
