"""Recognises the nodes that an autoscaler may manage."""

from typing import Final

from policies.values.cluster import Node

AUTOSCALERS: Final = ("cluster-autoscaler", "karpenter")
# In the keys of a node's labels. A managed autoscaler is out of sight, so every cloud's node counts.
GROUP_SIGNS: Final = (*AUTOSCALERS, "eks.amazonaws.com/", "cloud.google.com/", "kubernetes.azure.com/")
_INSTANCE_TYPE: Final = "node.kubernetes.io/instance-type"
NO_CLOUD: Final = frozenset({"", "k3s", "rke2"})


def is_in_node_group(node: Node) -> bool:
    """Return whether a node's labels show an autoscaler or a cloud."""
    signed = any(sign in key for key in node.labels for sign in GROUP_SIGNS)
    return signed or node.labels.get(_INSTANCE_TYPE, "") not in NO_CLOUD
