"""Cluster Autoscaler for one group of identical nodes, with the defaults of version 1.37.

It adds nodes for unschedulable pods, and drains and deletes those that have been unneeded for a while. New nodes come
from the group's template, so they never inherit a taint.
"""

from collections.abc import Callable, Iterator, Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from typing import Final

from policies.values.handover import DELETION_CANDIDATE
from policies.values.resources import CPU, MEMORY
from simulator.autoscaling.announcing import Announcer
from simulator.autoscaling.fitting import FitSimulation, blocks_drain, is_daemon
from simulator.controllers.daemons import DAEMON_SETS, DaemonSets
from simulator.controllers.standard import NODES
from simulator.kube.objects import Failure, Raw, merged, seconds
from simulator.kube.server import ApiServer
from simulator.kube.store import StoreChange, key_of
from simulator.kube.writes import PODS, Writer, evict
from simulator.scheduling.cache import Cache, has_ended, read_bound
from simulator.scheduling.pods import PodInfo, read_pod
from simulator.scheduling.scheduler import existing_objects

TO_BE_DELETED: Final = "ToBeDeletedByClusterAutoscaler"
_SCALE_DOWN_DISABLED: Final = "cluster-autoscaler.kubernetes.io/scale-down-disabled"
_IN_GROUP: Final = {"metadata": {"labels": {"cluster-autoscaler/node-group": "simulated"}}}  # as a cloud would show
_USER: Final = "system:serviceaccount:kube-system:cluster-autoscaler"
_SCAN_INTERVAL: Final = 10.0
_NEW_POD_AGE: Final = 2.0  # no node is added while all unschedulable pods are younger
_RECHECK_AFTER: Final = 300.0  # --unremovable-node-recheck-timeout
_EVICTION_TIMEOUT: Final = 120.0  # --max-pod-eviction-time
_DELAY_AFTER_FAILURE: Final = 180.0  # --scale-down-delay-after-failure
_MAX_DELETIONS: Final = 10  # --max-scale-down-parallelism; only one of these nodes may have pods


@dataclass(frozen=True, slots=True, kw_only=True)
class NodeGroup:
    """The nodes that are scaled. `template` returns the manifest of a node with the given name.

    `boot_time` is the seconds from ordering a node until it is Ready. The other fields restate the flags
    `--scale-down-utilization-threshold`, `--scale-down-unneeded-time` and `--scale-down-delay-after-add`.
    """

    template: Callable[[str], Raw]
    min_size: int = 1
    max_size: int = 1000
    boot_time: float = 120.0
    threshold: float = 0.5
    unneeded_time: float = 600.0
    delay_after_add: float = 600.0


@dataclass(slots=True)
class ScalingLog:
    """When nodes were ordered and deleted, in monotonic seconds, and the UIDs of the pods that drains evicted.

    `node_seconds` counts a node from its order to its deletion, up to the last scan.
    """

    ordered: list[float] = field(default_factory=list)
    deleted: list[float] = field(default_factory=list)
    evicted: set[str] = field(default_factory=set)
    node_seconds: float = 0.0


class ClusterAutoscaler:
    """Scales all nodes of a cluster as one group, every 10 seconds from now on. New nodes are named `node-N`."""

    def __init__(self, server: ApiServer, group: NodeGroup) -> None:
        self.log = ScalingLog()
        self._server = server
        self.group = group
        self._cache = Cache.empty()
        self._pending: dict[str, Raw] = {}  # by UID
        self._booting: list[str] = []
        self._unneeded: dict[str, float] = {}  # since when
        self._unremovable: dict[str, float] = {}  # until when
        self._draining: dict[str, float] = {}  # since when
        self._scale_down_at = 0.0
        self._announcer = Announcer()
        with server.writing() as writer:
            self._announcer.write_status(writer, buying=False)
            for raw in [*writer.store.listed(NODES)]:
                writer.patch(NODES, key_of(raw), _IN_GROUP)
            for change in existing_objects(writer):
                self.react(change, writer)
        self._last_number = len(self._cache.raw_nodes)
        server.join(DaemonSets())
        server.join(self)
        server.clock.call_after(_SCAN_INTERVAL, self._scan)

    @property
    def size(self) -> int:
        """The number of nodes, including those that are booting."""
        return len(self._nodes_in_service()) + len(self._draining) + len(self._booting)

    def react(self, change: StoreChange, writer: Writer) -> None:  # noqa: ARG002  # the controller protocol
        """Keep the cache of nodes and pods up to date."""
        raw = change.now
        uid = change.now["metadata"]["uid"]
        if change.kind is not PODS:
            list(self._cache.take(change))
            return
        self._pending.pop(uid, None)
        if change.type == "DELETED" or has_ended(raw):
            self._cache.unbind(uid)
        elif not raw["spec"].get("nodeName"):
            self._pending[uid] = raw
        elif (info := read_bound(change, self._cache.bound.get(uid))) is not None:
            self._cache.bind(info)

    def _scan(self) -> None:
        self._server.clock.call_after(_SCAN_INTERVAL, self._scan)
        self.log.node_seconds += self.size * _SCAN_INTERVAL
        with self._server.writing() as writer:
            fits = FitSimulation(self._cache, writer.store.listed(DAEMON_SETS))
            waiting = self._fit_pending_pods(fits)
            too_new = all(writer.clock.now() - _created(info.raw) < _NEW_POD_AGE for info in waiting)
            if not too_new:
                self._scale_up(waiting, fits, writer)
            self._announcer.write_status(writer, buying=bool(self._booting))
            self._find_unneeded(fits, writer)
            fits.revert()
            for name in [*self._draining]:
                self._drain(name, writer)
            if self._now >= self._scale_down_at and not (waiting and too_new):
                for name in [*self._due_nodes(fits)]:
                    self._draining[name] = self._now
                    _set_taint(name, TO_BE_DELETED, writer, present=True)
            serving = self._nodes_in_service()
            candidates = self._unneeded if len(serving) > self.group.min_size else {}  # none at the group's minimum
            for name in serving:
                _set_taint(name, DELETION_CANDIDATE, writer, present=name in candidates)

    @property
    def _now(self) -> float:
        return self._server.monotonic()

    def _nodes_in_service(self) -> list[str]:
        names = (raw["metadata"]["name"] for raw in self._server.peek("nodes"))
        return [name for name in names if name not in self._draining]

    # ------------------------------------------------------------------ scaling up

    def _fit_pending_pods(self, fits: FitSimulation) -> list[PodInfo]:
        """Place the unschedulable pods on existing and booting nodes, and return those that fit on none."""
        pods = [read_pod(raw) for raw in self._pending.values() if _is_unschedulable(raw)]
        if pods:
            for name in self._booting:
                fits.add_node(self.group.template(name))
        nodes = [*self._nodes_in_service(), *self._booting]
        return [info for info in pods if not info.pod.nominated_node and not fits.place(info, nodes)]

    def _scale_up(self, pods: Sequence[PodInfo], fits: FitSimulation, writer: Writer) -> None:
        """Order as many nodes as the pods need when the largest are packed first."""
        new: list[str] = []
        for info in sorted(pods, key=lambda info: (-info.pod.requests[CPU], -info.pod.requests[MEMORY])):
            placed = bool(fits.place(info, new))
            if not placed and self.size < self.group.max_size:
                name = f"node-{self._last_number + 1}"
                if placed := fits.place_on_new_node(info, self.group.template(name)):
                    new.append(name)
                    self._order(name)
            self._announcer.tell(info.raw, writer, buying=placed)

    def _order(self, name: str) -> None:
        def register() -> None:
            self._booting.remove(name)
            self._server.put(merged(self.group.template(name), _IN_GROUP))

        self._last_number += 1
        self._booting.append(name)
        self.log.ordered.append(self._now)
        self._scale_down_at = max(self._scale_down_at, self._now + self.group.delay_after_add)
        self._server.clock.call_after(self.group.boot_time, register)

    # ------------------------------------------------------------------ scaling down

    def _find_unneeded(self, fits: FitSimulation, writer: Writer) -> None:
        """Simulate the removal of one little-used node after the other; earlier candidates and empty nodes go first."""
        before = self._unneeded
        shares = fits.utilisation()
        self._unremovable = {name: until for name, until in self._unremovable.items() if until > self._now}
        destinations = self._nodes_in_service()
        candidates = [name for name in destinations if shares[name] <= self.group.threshold and self._may_go(name)]
        self._unneeded = {}
        for name in sorted(candidates, key=lambda name: (bool(fits.pods_to_move(name)), name not in before)):
            blocked = any(blocks_drain(info.raw, writer) for info in fits.pods_to_move(name))
            if not blocked and fits.empty(name, destinations):
                destinations.remove(name)
                self._unneeded[name] = before.get(name, self._now)
            else:
                self._unremovable[name] = self._now + _RECHECK_AFTER

    def _may_go(self, name: str) -> bool:
        annotations = self._cache.raw_nodes[name]["metadata"].get("annotations") or {}
        return name not in self._unremovable and annotations.get(_SCALE_DOWN_DISABLED) != "true"

    def _due_nodes(self, fits: FitSimulation) -> Iterator[str]:
        """Yield the nodes that have been unneeded for long enough and may be removed now."""
        left = min(_MAX_DELETIONS - len(self._draining), len(self._nodes_in_service()) - self.group.min_size)
        may_drain = not any(map(self._workload_pods, self._draining))
        for name, since in self._unneeded.items():
            occupied = bool(fits.pods_to_move(name))
            if left > 0 and self._now - since >= self.group.unneeded_time and (may_drain or not occupied):
                left -= 1
                may_drain = may_drain and not occupied
                yield name

    def _workload_pods(self, node: str) -> list[Raw]:
        return [info.raw for info in self._cache.standing.residents(node) if not is_daemon(info.raw)]

    def _drain(self, name: str, writer: Writer) -> None:
        """Evict a node's pods, and delete it once they are gone. Give up if evictions are refused for too long."""
        pods = self._workload_pods(name)
        running = [pod for pod in pods if "deletionTimestamp" not in pod["metadata"]]
        if writer.store.get(NODES, ("", name)) is None:  # somebody else has deleted it
            del self._draining[name]
        elif not pods or name in writer.lost_nodes:
            del self._draining[name]
            writer.store.remove(NODES, ("", name))
            self.log.deleted.append(self._now)
        elif running and self._now - self._draining[name] > _EVICTION_TIMEOUT:
            del self._draining[name]
            self._scale_down_at = max(self._scale_down_at, self._now + _DELAY_AFTER_FAILURE)
            _set_taint(name, TO_BE_DELETED, writer, present=False)
        else:
            for pod in running:
                with suppress(Failure):  # refused by the webhook or a PDB; the next scan tries again
                    self._server.admit_eviction(key_of(pod), user=_USER, body={})
                    evict(writer, key_of(pod), pod, {})
                    self.log.evicted.add(pod["metadata"]["uid"])


def _set_taint(name: str, key: str, writer: Writer, *, present: bool) -> None:
    """Add or remove one of the autoscaler's two taints. The hard one comes with a cordon."""
    taints = (writer.require(NODES, ("", name)).get("spec") or {}).get("taints") or []
    if present == any(taint["key"] == key for taint in taints):
        return
    hard = key == TO_BE_DELETED
    taint = {"key": key, "value": str(int(writer.clock.now())), "effect": "NoSchedule" if hard else "PreferNoSchedule"}
    spec: Raw = {"taints": [*taints, taint] if present else [other for other in taints if other["key"] != key]}
    writer.patch(NODES, ("", name), {"spec": spec | ({"unschedulable": present or None} if hard else {})})


def _is_unschedulable(pod: Raw) -> bool:
    conditions = (pod.get("status") or {}).get("conditions") or ()
    return any(condition.get("reason") == "Unschedulable" for condition in conditions)


def _created(pod: Raw) -> float:
    return seconds(pod["metadata"]["creationTimestamp"])
