"""The nodes as a child process that reads or probes signals knows them, and the messages that keep them current."""

from collections.abc import Mapping
from dataclasses import dataclass, replace

from policies.values.cluster import Node


def for_signals(node: Node) -> Node:
    """Return a node without the bulky fields that no signal reader or probe looks at.

    Readers match series by name and addresses, and divide by `allocatable`. Probes also go by labels, taints and
    readiness. The function names what it drops, so that a new field reaches the child.
    """
    return replace(node, annotations={}, conditions=(), declared_features=())


@dataclass(frozen=True, slots=True, kw_only=True)
class NodeChanges:
    """The nodes that are new or have changed, and the names of those that are gone."""

    changed: Mapping[str, Node]
    gone: frozenset[str] = frozenset()

    @staticmethod
    def between(sent: Mapping[str, Node], nodes: Mapping[str, Node]) -> NodeChanges:
        """Return what a child that was last told of `sent` needs in order to know `nodes`."""
        changed = {name: for_signals(node) for name, node in nodes.items() if _differs(sent.get(name), node)}
        return NodeChanges(changed=changed, gone=frozenset(sent.keys() - nodes.keys()))

    def applied_to(self, nodes: Mapping[str, Node]) -> dict[str, Node]:
        return {name: node for name, node in nodes.items() if name not in self.gone} | dict(self.changed)


def _differs(old: Node | None, new: Node) -> bool:
    # The caches replace a node only when it is written, so identity settles nearly all of them.
    return old is not new and (old is None or for_signals(old) != for_signals(new))
