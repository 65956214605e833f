"""Changes the taints, labels and conditions of a scenario's nodes, and counts the pods that this leaves misplaced."""

from functools import partial

from simulator.controllers.standard import NODES
from simulator.controllers.workloads import active
from simulator.kube.objects import Raw
from simulator.kube.server import ApiServer
from simulator.kube.writes import with_condition
from simulator.scenarios.model import NodeChange


class NodeChanges:
    """The changes in force. They may overlap: a node always shows its original state with all of them applied."""

    def __init__(self, server: ApiServer) -> None:
        self._server = server
        self._active: list[NodeChange] = []
        self._original_labels: dict[str, Raw] = {}

    def change(self, change: NodeChange, seconds: float) -> None:
        """Change a node, and undo that after `seconds`."""
        self._active.append(change)
        self._apply(change)
        self._server.clock.call_after(seconds, partial(self._undo, change))

    def count_misplaced(self) -> int:
        """Count the pods on a node with an added taint or condition, or without the labels of their `nodeSelector`."""
        labels = {node["metadata"]["name"]: node["metadata"]["labels"] for node in self._server.peek("nodes")}
        unfit = {change.node for change in self._active if change.taint or change.condition}
        specs = (pod["spec"] for pod in active(self._server.peek("pods")) if pod["spec"].get("nodeName") in labels)
        return sum(
            spec["nodeName"] in unfit or not spec.get("nodeSelector", {}).items() <= labels[spec["nodeName"]].items()
            for spec in specs
        )

    def _undo(self, change: NodeChange) -> None:
        self._active.remove(change)
        self._apply(change)

    def _apply(self, change: NodeChange) -> None:
        """Write the parts of a node that a change touches."""
        key = ("", change.node)
        changes = [ongoing for ongoing in self._active if ongoing.node == change.node]
        with self._server.writing() as writer:
            node = writer.store.get(NODES, key)
            if node is None:  # the autoscaler has removed it
                return
            original = self._original_labels.setdefault(change.node, node["metadata"]["labels"])
            labels = original | {name: value for ongoing in changes for name, value in ongoing.labels.items()}
            taints = [taint for taint in node.get("spec", {}).get("taints", ()) if taint["key"] != change.taint]
            if change.taint and any(ongoing.taint == change.taint for ongoing in changes):
                taints.append({"key": change.taint, "effect": "NoSchedule"})
            patched = {name: labels.get(name) for name in change.labels}
            writer.patch(NODES, key, {"metadata": {"labels": patched}, "spec": {"taints": taints}})
            if change.condition:
                holds = any(ongoing.condition == change.condition for ongoing in changes)
                status = with_condition(node["status"], change.condition, str(holds), at=self._server.clock.now())
                writer.patch(NODES, key, {"status": status}, subresource="status")


def describe_change(change: NodeChange) -> str:
    parts = [f"the taint {change.taint}"] if change.taint else []
    parts += [f"the label {name}={value}" for name, value in change.labels.items()]
    parts += [f"the condition {change.condition}"] if change.condition else []
    return f"{change.node} gets {' and '.join(parts)}"
