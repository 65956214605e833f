"""A minimal scheduler, for tests that say themselves where each pod goes."""

from collections.abc import Callable

from simulator.controllers.standard import NODES, Kubelets, standard_controllers
from simulator.kube.objects import Raw
from simulator.kube.server import SimulatedController
from simulator.kube.store import StoreChange, key_of
from simulator.kube.writes import PODS, Writer, with_condition


class Binder:
    """A minimal scheduler that binds each pending pod to the node that `place` returns, if any.

    Pending pods are retried whenever a pod is deleted or a node changes.
    """

    def __init__(self, place: Callable[[Raw], str | None]) -> None:
        self._place = place

    def react(self, change: StoreChange, writer: Writer) -> None:
        """Bind the pending pods that can be placed now."""
        if change.kind is PODS and change.type != "DELETED":
            self._consider(change.now, writer)
        elif change.kind in {PODS, NODES}:
            for pod in list(writer.store.all(PODS)):
                self._consider(pod, writer)

    def _consider(self, pod: Raw, writer: Writer) -> None:
        if (current := writer.store.get(PODS, key_of(pod))) is None:
            return
        pod = current
        if pod["spec"].get("nodeName") or pod["spec"].get("schedulingGates") or "deletionTimestamp" in pod["metadata"]:
            return
        node = self._place(pod)
        if node is not None:
            writer.bind(key_of(pod), node)
            return
        status = pod.get("status") or {}
        refused = with_condition(status, "PodScheduled", "False", at=writer.clock.now(), reason="Unschedulable")
        writer.store.replace(PODS, pod | {"status": refused})


def controllers_with_binder(
    place: Callable[[Raw], str | None], *, kubelets: Kubelets | None = None
) -> tuple[SimulatedController, ...]:
    """Return the standard controllers, with a binder before the kubelets."""
    kubelets = kubelets or Kubelets()
    standard = standard_controllers(kubelets=kubelets)
    at = standard.index(kubelets)
    return (*standard[:at], Binder(place), *standard[at:])
