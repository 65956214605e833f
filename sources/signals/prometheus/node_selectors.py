"""Restrict a selector to some nodes, whichever label names them."""

import json
from collections.abc import Iterable, Mapping
from typing import Final

from policies.model.policy import Policy
from policies.scope import unmeasurable_kind
from policies.values.cluster import Node
from sources.prometheus.responses import label_name
from sources.signals.objectives.latency_queries import any_of
from sources.signals.queries import with_matcher

_SAMPLED: Final = 3  # one with the series is enough


def node_pattern(nodes: Iterable[Node]) -> str:
    """Return a regular expression for the names and addresses of some nodes, with or without a port."""
    return rf"\[?({any_of(host for node in nodes for host in (node.name, *node.addresses))})\]?(:[-a-z0-9]+)?"


def on_sampled_nodes(selector: str, policy: Policy, nodes: Mapping[str, Node]) -> list[str]:
    """Return a selector restricted to a few nodes, once for each label that may name a node."""
    names = sorted(nodes)
    size = max(1, -(-len(names) // _SAMPLED))
    groups = ((nodes[name] for name in names[first : first + size]) for first in range(0, len(names), size))
    found = (next((node for node in group if node.ready and not unmeasurable_kind(node)), None) for group in groups)
    if not (sample := [node for node in found if node is not None]):
        return []
    quoted = json.dumps(node_pattern(sample))
    return [with_matcher(selector, f"{label_name(label)}=~{quoted}") for label in policy.signals.node_label]
