"""The quota controller, kubelets, node loss, and the default set of controllers."""

from collections.abc import Callable
from functools import partial
from typing import Final

from simulator.controllers.budgets import DisruptionController
from simulator.controllers.jobs import Jobs
from simulator.controllers.resizes import DeferredResizes
from simulator.controllers.workloads import Deployments, GarbageCollectorController, ReplicaSets, StatefulSets
from simulator.kube.objects import Raw, kind_named, timestamp
from simulator.kube.quotas import QUOTAS, quota_use
from simulator.kube.server import SimulatedController
from simulator.kube.store import Key, StoreChange, key_of
from simulator.kube.writes import PODS, DeleteOptions, Writer, with_condition

NODES: Final = kind_named("nodes")
_UNREACHABLE: Final = "node.kubernetes.io/unreachable"
_MONITOR_GRACE: Final = 50.0  # NodeMonitorGracePeriod
_SANDBOX_RETRY: Final = 15.0
_DEFAULT_TOLERATION: Final = 300.0  # added by the admission plugin DefaultTolerationSeconds


class QuotaController:
    """Keeps the status of every ResourceQuota up to date."""

    def react(self, change: StoreChange, writer: Writer) -> None:
        """Recount the quotas in the namespace of a changed pod or quota."""
        if change.kind is PODS or change.kind is QUOTAS:
            for quota in writer.store.listed(QUOTAS, change.now["metadata"]["namespace"]):
                status = {"hard": quota["spec"].get("hard") or {}, "used": quota_use(quota, writer.store)}
                writer.store.replace(QUOTAS, quota | {"status": status})


class Kubelets:
    """Starts bound pods after `start_after` seconds.

    A pod becomes Ready if `gets_ready` returns True, after the `initialDelaySeconds` of its readiness probes.
    On the `broken` nodes, new pods stay Pending, as when a node has no pod addresses left.
    """

    def __init__(self, *, start_after: float = 0.0, gets_ready: Callable[[Raw], bool] = bool) -> None:
        self._start_after = start_after
        self._gets_ready = gets_ready
        self._resizes = DeferredResizes()
        self.broken: set[str] = set()

    def react(self, change: StoreChange, writer: Writer) -> None:
        """Start a pod that has just been bound, and grant the resizes that have come to fit."""
        pod = change.now
        if change.kind is PODS:
            self._resizes.react(change, writer)
        if change.kind is not PODS or change.type == "DELETED" or not _waits_for_start(pod):
            return
        start = partial(self._start, key_of(pod), pod["metadata"]["uid"], writer)
        if self._start_after:
            writer.later(self._start_after, start)
        else:
            start()

    def _start(self, key: Key, uid: str, writer: Writer) -> None:
        pod = writer.store.get(PODS, key)
        if pod is None or pod["metadata"]["uid"] != uid or not _waits_for_start(pod):
            return
        if pod["spec"]["nodeName"] in writer.lost_nodes:
            return
        at = writer.clock.now()
        if pod["spec"]["nodeName"] in self.broken:
            writer.later(_SANDBOX_RETRY, lambda: self._start(key, uid, writer))
            return
        status = (pod.get("status") or {}) | {"phase": "Running", "startTime": timestamp(at)}
        probes = (container.get("readinessProbe") or {} for container in pod["spec"].get("containers") or ())
        delay = max((probe.get("initialDelaySeconds", 0) for probe in probes), default=0)
        ready = "True" if not delay and self._gets_ready(pod) else "False"
        writer.store.replace(PODS, pod | {"status": with_condition(status, "Ready", ready, at=at)})
        if delay:
            writer.later(delay, lambda: self._probe(key, uid, writer))

    def _probe(self, key: Key, uid: str, writer: Writer) -> None:
        pod = writer.store.get(PODS, key)
        if pod is None or pod["metadata"]["uid"] != uid or pod["spec"]["nodeName"] in writer.lost_nodes:
            return
        if self._gets_ready(pod):
            set_ready(key, writer, ready=True)


def set_ready(key: Key, writer: Writer, *, ready: bool) -> None:
    """Make a pod's readiness probe succeed or fail."""
    writer.set_condition(writer.require(PODS, key), "Ready", str(ready))


def stop_kubelet(node: str, writer: Writer) -> None:
    """Stop a node's kubelet permanently; the control plane notices after its grace period."""
    if writer.store.get(NODES, ("", node)) is None:
        raise ValueError(f"cannot simulate the loss of node {node!r}: node not found")
    if node not in writer.lost_nodes:
        writer.lost_nodes.add(node)
        writer.later(_MONITOR_GRACE, partial(_mark_unreachable, node, writer))


def _mark_unreachable(name: str, writer: Writer) -> None:
    """Mark a node unreachable, like the node lifecycle controller (`monitorNodeHealth`, `MarkPodsNotReady`)."""
    node = writer.store.get(NODES, ("", name))
    at = writer.clock.now()
    if node is None:
        return
    spec = node.get("spec") or {}
    effects = ("NoSchedule", "NoExecute")
    added = [{"key": _UNREACHABLE, "effect": effect, "timeAdded": timestamp(at)} for effect in effects]
    tainted = spec | {"taints": [*(spec.get("taints") or ()), *added]}
    status = with_condition(node.get("status") or {}, "Ready", "Unknown", at=at, reason="NodeStatusUnknown")
    writer.store.replace(NODES, node | {"spec": tainted, "status": status})
    for pod in [pod for pod in writer.store.all(PODS) if pod["spec"].get("nodeName") == name]:
        writer.set_condition(pod, "Ready", "False")
        if (seconds := _tolerated_for(pod)) is not None:
            writer.later(max(seconds, 0), partial(_delete_for_taint, key_of(pod), pod["metadata"]["uid"], writer))


def _tolerated_for(pod: Raw) -> float | None:
    """Return how long a pod tolerates an unreachable node, or None for forever.

    The first matching toleration applies.
    """
    for toleration in pod["spec"].get("tolerations") or ():
        if toleration.get("key") in {None, "", _UNREACHABLE} and toleration.get("effect") in {None, "", "NoExecute"}:
            seconds: float | None = toleration.get("tolerationSeconds")
            return seconds
    return _DEFAULT_TOLERATION


def _delete_for_taint(key: Key, uid: str, writer: Writer) -> None:
    """Delete a pod, like the taint eviction controller (`addConditionAndDeletePod`)."""
    pod = writer.store.get(PODS, key)
    if pod is not None and pod["metadata"]["uid"] == uid:
        writer.set_condition(pod, "DisruptionTarget", "True", reason="DeletionByTaintManager")
        writer.delete(PODS, key, DeleteOptions())


def _waits_for_start(pod: Raw) -> bool:
    phase = (pod.get("status") or {}).get("phase", "Pending")
    return bool(pod["spec"].get("nodeName")) and phase == "Pending" and "deletionTimestamp" not in pod["metadata"]


def standard_controllers(*, kubelets: Kubelets | None = None) -> tuple[SimulatedController, ...]:
    workloads = Deployments(), ReplicaSets(), StatefulSets(), Jobs(), GarbageCollectorController()
    return (*workloads, kubelets or Kubelets(), DisruptionController(), QuotaController())
