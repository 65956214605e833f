"""Violations that depend on a pod's node alone: taints, node affinity and node conditions."""

from abc import abstractmethod
from collections.abc import Collection, Iterable, Iterator, Sequence
from dataclasses import dataclass
from typing import ClassVar, Final

from policies.feasibility.node_filters import RejectedNodes, tolerated
from policies.feasibility.occupancy import Occupancy
from policies.feasibility.violations.base import Check, Violation, remains
from policies.model.rules.violations import NamedCondition
from policies.scope import FARGATE
from policies.values.cluster import Node, NodeCondition, Taint
from policies.values.formatting import format_duration
from policies.values.index import occupied_node
from policies.values.indexer import summarise
from policies.values.pods import Pod
from policies.values.taints import is_selected, is_temporary

_NO_SCHEDULE: Final = "NoSchedule"


class _NodeCheck(Check):
    """A check that finds one violation for each pod that its node does not suit."""

    constraint: ClassVar[str]

    def find(self, occupancy: Occupancy) -> Iterator[Violation]:
        """Yield a violation for each such pod on a usable node, the lowest priority first.

        Static pods are never scheduled, so no node is wrong for them.
        """
        view = occupancy.view
        now = occupancy.cluster.now
        found = [
            (pod, reason)
            for node in self._suspects(occupancy)
            if node.name not in view.unusable
            for pod in view.pods_on.get(node.name, ())
            if (reason := self.why(pod, node, now)) is not None and not pod.static and remains(pod, occupancy)
        ]
        found.sort(key=lambda offender: (offender[0].priority, offender[0].namespace, offender[0].name))
        for pod, reason in found:
            yield Violation(constraint=self.constraint, pods=(pod,), reasons={pod.uid: reason})

    def _suspects(self, occupancy: Occupancy) -> Iterable[Node]:
        return filter(self.concerns, occupancy.rows.nodes)

    def applies(self, pod: Pod, occupancy: Occupancy) -> bool:
        """Return whether a pod's node does not suit it. Other moves make no difference."""
        node = occupancy.cluster.nodes.get(pod.node or "")
        return node is not None and self.why(pod, node, occupancy.cluster.now) is not None

    def concerns(self, node: Node) -> bool:  # noqa: ARG002  # for subclasses
        """Return False for a node whose pods need not be looked at."""
        return True

    @abstractmethod
    def why(self, pod: Pod, node: Node, now: float) -> str | None:
        """Return why a node does not suit a pod, or None if it does."""


@dataclass(frozen=True)
class TaintCheck(_NodeCheck):
    """Finds pods that do not tolerate a NoSchedule taint of their node.

    `included` and `excluded` hold `key` or `key=value`. The taints of drains and autoscalers never count, and temporary
    ones count only if they are included.
    """

    constraint: ClassVar[str] = "taint"
    included: Collection[str] = ()
    excluded: Collection[str] = ()

    def concerns(self, node: Node) -> bool:
        return any(map(self._counts, node.taints))

    def why(self, pod: Pod, node: Node, now: float) -> str | None:  # noqa: ARG002  # the base class's signature
        """Name the first taint that counts and is not tolerated."""
        for taint in node.taints:
            if not tolerated((taint,), pod.constraints.tolerations) and self._counts(taint):
                return f"{pod} does not tolerate the taint {_written(taint)}:{taint.effect} of {node.name}"
        return None

    def _counts(self, taint: Taint) -> bool:
        if (taint.key, taint.value) == FARGATE:  # its scheduler binds a pod without giving it a toleration
            return False
        if taint.effect != _NO_SCHEDULE or (not self.included and is_temporary(taint.key)):
            return False
        return is_selected(taint, included=self.included, excluded=self.excluded)


def _written(taint: Taint) -> str:
    return f"{taint.key}={taint.value}" if taint.value else taint.key


def _one_of_each_affinity(pods: Collection[Pod]) -> tuple[Pod, ...]:
    choosy = [pod for pod in pods if pod.constraints.node_selector or pod.constraints.node_terms is not None]
    return tuple({(pod.constraints.node_selector, id(pod.constraints.node_terms)): pod for pod in choosy}.values())


class NodeAffinityCheck(_NodeCheck):
    """Finds pods whose node does not match their `nodeSelector` or required node affinity."""

    constraint: ClassVar[str] = "node affinity"

    def _suspects(self, occupancy: Occupancy) -> Iterator[Node]:
        nodes = occupancy.cluster.nodes
        for name, pods in summarise(occupancy.cluster.pods, occupied_node, _one_of_each_affinity).items():
            if pods and name in nodes and any(self.why(pod, nodes[name], 0.0) for pod in pods):
                yield nodes[name]

    def why(self, pod: Pod, node: Node, now: float) -> str | None:  # noqa: ARG002  # the base class's signature
        """Name the label of the `nodeSelector` that the node lacks, or else the node affinity."""
        own = pod.constraints
        for key, value in own.node_selector:
            if node.labels.get(key) != value:
                return f"{node.name} lacks the label {key}={value}, which the nodeSelector of {pod} requires"
        if own.node_terms is None or any(term.matches(node.labels, node.name) for term in own.node_terms):
            return None
        return f"{node.name} does not match the required node affinity of {pod}"


@dataclass(frozen=True)
class ConditionCheck(_NodeCheck):
    """Finds the pods on nodes that have had one of the named conditions for long enough."""

    constraint: ClassVar[str] = "node condition"
    conditions: Sequence[NamedCondition] = ()

    def concerns(self, node: Node) -> bool:
        """Return whether a node has one of the conditions, however briefly."""
        return any(self._present(node))

    def why(self, pod: Pod, node: Node, now: float) -> str | None:
        """Name the first condition that has lasted. One without a timestamp counts only if no duration is required."""
        for named, found in self._present(node):
            lasted = 0.0 if found.since is None else max(0.0, now - max(found.since, node.created_at))
            if lasted >= named.lasts:
                condition = f"{found.type}={found.status}"
                return f"{pod} runs on {node.name}, which has had {condition} for {format_duration(lasted)}"
        return None

    def wrong_nodes(self, occupancy: Occupancy) -> Iterator[RejectedNodes]:
        """Yield the nodes that have one of the conditions, which kube-scheduler does not look at."""
        yield RejectedNodes("node condition", occupancy.mask(self, lambda: occupancy.rows.where(self.concerns)))

    def _present(self, node: Node) -> Iterator[tuple[NamedCondition, NodeCondition]]:
        for found in node.conditions:
            for condition in self.conditions:
                if (condition.type, condition.status) == (found.type, found.status):
                    yield condition, found
