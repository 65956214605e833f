"""Filter plugins: the predicates of `policies.feasibility`, in kube-scheduler's order and with its messages.

A rejection that preemption cannot fix (UnschedulableAndUnresolvable) is called `unresolvable` or `lasting`. A
`NodeTrial` runs the filters on one node with some pods added or removed. Preemption and nominated pods need this.
"""

from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Final

import numpy as np

from policies.feasibility.node_filters import (
    HOST_PORTS,
    NODE_AFFINITY,
    NODE_FEATURES,
    RESOURCES,
    TAINTS,
    FilterCause,
    Predicate,
    RejectedNodes,
    tolerated,
)
from policies.feasibility.occupancy import Mask, Occupancy
from policies.feasibility.pod_filters import AFFINITY, ANTI_AFFINITY, ATTACH_LIMITS, CSI_DRIVERS, SPREAD, VOLUMES
from policies.values.cluster import Taint
from policies.values.pods import Pod
from policies.values.resources import COUNTED, PODS
from simulator.scheduling.cache import SchedulerOccupancy
from simulator.scheduling.pods import PodInfo

NO_NODES: Final = "no nodes available to schedule pods"
UNSCHEDULABLE: Final = Taint("node.kubernetes.io/unschedulable", "", "NoSchedule")
_MISMATCH: Final = "node(s) didn't match pod topology spread constraints"
FIT: Final = "NodeResourcesFit"


def fit_error(nodes: int, reasons: Mapping[str, int], more: str = "") -> str:
    """Format a `FitError.Error` message: node counts by reason, sorted as text, then the result of preemption."""
    told = ", ".join(sorted(f"{count} {reason}" for reason, count in reasons.items() if count))
    text = f"0/{nodes} nodes are available:{f' {told}.' if told else ''}"
    return f"{text} {more}" if more else text


def _cordoned(pod: Pod, occupancy: Occupancy) -> Iterator[RejectedNodes]:
    if not tolerated((UNSCHEDULABLE,), pod.constraints.tolerations):
        yield RejectedNodes(
            "cordoned", occupancy.mask("cordoned", lambda: occupancy.rows.where(lambda node: node.cordoned))
        )


def _pod_affinity(pod: Pod, occupancy: Occupancy) -> Iterable[RejectedNodes]:
    """Check pod affinity as `satisfyPodAffinity` does. Unlike Bayplan's own check, it counts terminating pods."""
    if not pod.constraints.affinity or not isinstance(occupancy, SchedulerOccupancy):
        return ()
    occupancy.leaving_count = True
    found = [*AFFINITY.closures(pod, occupancy)]
    occupancy.leaving_count = False
    return found


@dataclass(frozen=True, slots=True)
class Plugin:
    """A kube-scheduler filter plugin.

    `says` is kube-scheduler's message for the nodes that `predicate` rejects, and `lasting` means that preemption
    cannot help. `by_cause` has both for the causes that differ from that.
    """

    name: str
    predicate: Predicate
    says: str
    lasting: bool = False
    by_cause: Mapping[FilterCause, tuple[str, bool]] = field(default_factory=dict)


def insufficient_message(resource: str) -> str:
    return "Too many pods" if resource == PODS else f"Insufficient {resource}"


_NO_VOLUME_TO_BIND: Final = "node(s) didn't find available persistent volumes to bind"
_CLAIM_IN_USE: Final = (
    "node(s) unavailable due to PersistentVolumeClaim with ReadWriteOncePod access mode already in-use by another pod"
)
_VOLUME_CAUSES: Final = {
    FilterCause.VOLUME_AFFINITY: ("node(s) didn't match PersistentVolume's node affinity", True),
    FilterCause.CLAIM_UNBOUND: ("pod has unbound immediate PersistentVolumeClaims", True),
    FilterCause.NO_CLAIM: ("persistentvolumeclaim not found", True),
    FilterCause.NO_VOLUME: ("node(s) unavailable due to one or more pvc(s) bound to non-existent pv(s)", True),
    FilterCause.USED_BY_POD: (_CLAIM_IN_USE, False),
    FilterCause.USED_ON_NODE: (_NO_VOLUME_TO_BIND, False),
}
_SPREAD_CAUSES: Final = {FilterCause.NO_TOPOLOGY_LABEL: (f"{_MISMATCH} (missing required label)", True)}

# In the order of getDefaultPlugins; only the first plugin that rejects a node is reported.
PLUGINS: Final = (
    Plugin("NodeUnschedulable", Predicate("cordoned", _cordoned), "node(s) were unschedulable", lasting=True),
    Plugin("TaintToleration", TAINTS, "node(s) had untolerated taint(s)", lasting=True),
    Plugin("NodeAffinity", NODE_AFFINITY, "node(s) didn't match Pod's node affinity/selector", lasting=True),
    Plugin("NodePorts", HOST_PORTS, "node(s) didn't have free ports for the requested pod ports"),
    Plugin(FIT, RESOURCES, ""),  # `_lacking` names each resource
    Plugin("NodeVolumeLimits", CSI_DRIVERS, "node(s) did not have the CSI driver of a volume", lasting=True),
    Plugin("NodeVolumeLimits", ATTACH_LIMITS, "node(s) exceed max volume count"),
    Plugin("VolumeBinding", VOLUMES, _NO_VOLUME_TO_BIND, lasting=True, by_cause=_VOLUME_CAUSES),
    Plugin("PodTopologySpread", SPREAD, _MISMATCH, by_cause=_SPREAD_CAUSES),
    Plugin(
        "InterPodAffinity",
        Predicate("affinity", _pod_affinity),
        "node(s) didn't match pod affinity rules",
        lasting=True,
    ),
    Plugin(
        "InterPodAffinity",
        ANTI_AFFINITY,
        "node(s) didn't satisfy existing pods anti-affinity rules",
        by_cause={FilterCause.OWN_ANTI_AFFINITY: ("node(s) didn't match pod anti-affinity rules", False)},
    ),
    Plugin("NodeDeclaredFeatures", NODE_FEATURES, "node(s) didn't match Pod's required features", lasting=True),
)


@dataclass(slots=True, kw_only=True)
class Diagnosis:
    """The result of filtering: the feasible nodes, and the reasons and plugins that rejected the others."""

    open: Mask
    unresolvable: Mask
    reasons: Counter[str] = field(default_factory=Counter)
    plugins: set[str] = field(default_factory=set)

    def close(self, rows: Mask, plugin: str, *, lasting: bool) -> None:
        """Reject the nodes selected by a boolean mask."""
        self.open &= ~rows
        self.plugins.add(plugin)
        if lasting:
            self.unresolvable |= rows

    def refuse(self, row: int, reasons: Iterable[str], plugins: Iterable[str], *, lasting: bool) -> None:
        """Reject one node."""
        self.open[row] = False
        self.unresolvable[row] = lasting
        self.reasons.update(reasons)
        self.plugins.update(plugins)


def diagnose(pod: Pod, standing: SchedulerOccupancy, *, among: Mask) -> Diagnosis:
    """Run the filters on the nodes in `among` (`RunFilterPlugins`)."""
    found = Diagnosis(open=among.copy(), unresolvable=np.zeros_like(among))
    for plugin in PLUGINS:
        if not found.open.any():
            break
        if plugin.name == FIT:
            _lacking(pod, standing, found)
            continue
        for closure in plugin.predicate.closures(pod, standing):
            closed = found.open & closure.rows
            if closed.any():
                says, lasting = plugin.by_cause.get(closure.cause, (plugin.says, plugin.lasting))
                found.reasons[says] += int(np.count_nonzero(closed))
                found.close(closed, plugin.name, lasting=lasting)
    return found


def _lacking(pod: Pod, standing: SchedulerOccupancy, found: Diagnosis) -> None:
    """Report every insufficient resource (`fitsRequest`). A request above the allocatable amount is unresolvable."""
    left = found.open.copy()
    for closure in RESOURCES.closures(pod, standing):
        closed = left & closure.rows
        if closed.any():
            found.reasons[insufficient_message(closure.lacks or closure.reason)] += int(np.count_nonzero(closed))
            found.close(closed, FIT, lasting=closure.lacks.startswith(COUNTED))  # nothing preempts for devices
    for name, amount in pod.requests.amounts.items():
        if name != PODS and not found.open.all():
            found.unresolvable |= left & ~found.open & (standing.room(name) < amount)


@dataclass(frozen=True, slots=True)
class FilterRejection:
    """The reasons and plugins that reject a pod on a node; `lasting` means that preemption cannot help."""

    reasons: tuple[str, ...]
    plugins: frozenset[str]
    lasting: bool


type NodeTrial = ResourcesTrial | AllFiltersTrial
"""A test of whether a pod fits one node while other pods come and go (`RunFilterPluginsWithNominatedPods`)."""


def node_trial(info: PodInfo, node: str, standing: SchedulerOccupancy, nominated: Sequence[PodInfo]) -> NodeTrial:
    """Return a `NodeTrial` for a pod and a node, treating the `nominated` pods as already running there."""
    if _needs_only_room(info, standing) and not any(nominee.pod.constraints.anti_affinity for nominee in nominated):
        return ResourcesTrial(info, node, standing, nominated)
    return AllFiltersTrial(info, node, standing, nominated)


def _needs_only_room(info: PodInfo, standing: SchedulerOccupancy) -> bool:
    pod = info.pod
    wants = info.pod.constraints
    if wants.affinity or wants.anti_affinity or wants.spread or wants.host_ports or pod.claims or pod.disks:
        return False
    return next(standing.crowd.opposing(pod), None) is None


class ResourcesTrial:
    """A `NodeTrial` that checks only resource requests, on a node that has passed all other filters.

    This fast path covers most pods. It matters because a preemption dry run tries each pod of a hundred nodes.
    """

    def __init__(self, info: PodInfo, node: str, standing: SchedulerOccupancy, nominated: Iterable[PodInfo]) -> None:
        row = standing.rows.row[node]
        self._wanted = {name: amount for name, amount in info.pod.requests.amounts.items() if amount > 0}
        self._left = {name: int(standing.free(name)[row]) for name in self._wanted}
        self._room = {name: int(standing.room(name)[row]) for name in self._wanted}
        for nominee in nominated:
            self.give(nominee)

    def take(self, info: PodInfo) -> None:
        for name in self._left:
            self._left[name] += info.pod.requests[name]

    def give(self, info: PodInfo) -> None:
        """Add a pod back to the node."""
        for name in self._left:
            self._left[name] -= info.pod.requests[name]

    def refusal(self) -> FilterRejection | None:
        """Return the insufficient resources, or None if the pod fits."""
        lacking = [name for name, amount in self._wanted.items() if self._left[name] < amount]
        if not lacking:
            return None
        lasting = any(self._room[name] < self._wanted[name] for name in lacking if name != PODS)
        return FilterRejection(tuple(map(insufficient_message, lacking)), frozenset({FIT}), lasting)


class AllFiltersTrial:
    """A `NodeTrial` that runs every filter.

    It modifies the shared `SchedulerOccupancy`, so the caller must add back the pods that it removes.
    """

    def __init__(self, info: PodInfo, node: str, standing: SchedulerOccupancy, nominated: Sequence[PodInfo]) -> None:
        self._info = info
        self._standing = standing
        self._nominated = nominated
        self._among = standing.rows.named([node])

    def take(self, info: PodInfo) -> None:
        self._standing.depart(info)

    def give(self, info: PodInfo) -> None:
        """Add a pod back to the node."""
        self._standing.enter(info)

    def refusal(self) -> FilterRejection | None:
        """Return why the pod does not fit the node, or None.

        The filters run with and then without the nominated pods, because pod affinity must not depend on them.
        """
        for nominee in self._nominated:
            self._standing.enter(nominee)
        refused = self._ask()
        for nominee in self._nominated:
            self._standing.depart(nominee)
        return self._ask() if refused is None and self._nominated else refused

    def _ask(self) -> FilterRejection | None:
        found = diagnose(self._info.pod, self._standing, among=self._among)
        if found.open.any():
            return None
        return FilterRejection(tuple(found.reasons), frozenset(found.plugins), bool(found.unresolvable.any()))
