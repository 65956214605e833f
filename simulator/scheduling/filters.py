"""Filter plugins: the predicates of `policies.feasibility`, in kube-scheduler's order and with its messages.

A rejection that preemption cannot fix (UnschedulableAndUnresolvable) is called `unresolvable` or `lasting`. A
`NodeTrial` runs the filters on one node with some pods added or removed. Preemption and nominated pods need this.
"""

from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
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

    `says` and `lasting` both take the nodes that `predicate` rejected. `says` returns kube-scheduler's
    message, and `lasting` returns True if preemption cannot help.
    """

    name: str
    predicate: Predicate
    says: Callable[[RejectedNodes], str]
    lasting: Callable[[RejectedNodes], bool]


def _always(text: str) -> Callable[[RejectedNodes], str]:
    return lambda _rejected: text


def _never(_rejected: RejectedNodes) -> bool:
    return False


def _ever(_rejected: RejectedNodes) -> bool:
    return True


def insufficient_message(resource: str) -> str:
    return "Too many pods" if resource == PODS else f"Insufficient {resource}"


def _lacks(rejected: RejectedNodes) -> str:
    return insufficient_message(rejected.lacks or rejected.reason)


def _lacks_label(rejected: RejectedNodes) -> bool:
    return rejected.cause is FilterCause.NO_TOPOLOGY_LABEL


def _mismatch(rejected: RejectedNodes) -> str:
    return f"{_MISMATCH} (missing required label)" if _lacks_label(rejected) else _MISMATCH


def _anti_affinity_message(rejected: RejectedNodes) -> str:
    own = rejected.cause is FilterCause.OWN_ANTI_AFFINITY
    return f"node(s) didn't {'match pod' if own else 'satisfy existing pods'} anti-affinity rules"


_IN_USE: Final = frozenset({FilterCause.USED_BY_POD, FilterCause.USED_ON_NODE})
_VOLUME_TEXTS: Final = {
    FilterCause.VOLUME_AFFINITY: "node(s) didn't match PersistentVolume's node affinity",
    FilterCause.CLAIM_UNBOUND: "pod has unbound immediate PersistentVolumeClaims",
    FilterCause.NO_CLAIM: "persistentvolumeclaim not found",
    FilterCause.NO_VOLUME: "node(s) unavailable due to one or more pvc(s) bound to non-existent pv(s)",
    FilterCause.USED_BY_POD: "node(s) unavailable due to PersistentVolumeClaim with ReadWriteOncePod access mode"
    " already in-use by another pod",
}


def _volume(rejected: RejectedNodes) -> str:
    return _VOLUME_TEXTS.get(rejected.cause, "node(s) didn't find available persistent volumes to bind")


# In the order of getDefaultPlugins; only the first plugin that rejects a node is reported.
PLUGINS: Final = (
    Plugin("NodeUnschedulable", Predicate("cordoned", _cordoned), _always("node(s) were unschedulable"), _ever),
    Plugin("TaintToleration", TAINTS, _always("node(s) had untolerated taint(s)"), _ever),
    Plugin("NodeAffinity", NODE_AFFINITY, _always("node(s) didn't match Pod's node affinity/selector"), _ever),
    Plugin("NodePorts", HOST_PORTS, _always("node(s) didn't have free ports for the requested pod ports"), _never),
    Plugin(FIT, RESOURCES, _lacks, _never),
    Plugin("NodeVolumeLimits", CSI_DRIVERS, _always("node(s) did not have the CSI driver of a volume"), _ever),
    Plugin("NodeVolumeLimits", ATTACH_LIMITS, _always("node(s) exceed max volume count"), _never),
    Plugin("VolumeBinding", VOLUMES, _volume, lambda rejected: rejected.cause not in _IN_USE),
    Plugin("PodTopologySpread", SPREAD, _mismatch, _lacks_label),
    Plugin(
        "InterPodAffinity",
        Predicate("affinity", _pod_affinity),
        _always("node(s) didn't match pod affinity rules"),
        _ever,
    ),
    Plugin("InterPodAffinity", ANTI_AFFINITY, _anti_affinity_message, _never),
    Plugin("NodeDeclaredFeatures", NODE_FEATURES, _always("node(s) didn't match Pod's required features"), _ever),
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
                found.reasons[plugin.says(closure)] += int(np.count_nonzero(closed))
                found.close(closed, plugin.name, lasting=plugin.lasting(closure))
    return found


def _lacking(pod: Pod, standing: SchedulerOccupancy, found: Diagnosis) -> None:
    """Report every insufficient resource (`fitsRequest`). A request above the allocatable amount is unresolvable."""
    left = found.open.copy()
    for closure in RESOURCES.closures(pod, standing):
        closed = left & closure.rows
        if closed.any():
            found.reasons[_lacks(closure)] += int(np.count_nonzero(closed))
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
