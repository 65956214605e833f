"""The architectures and operating systems that a pod is known to run on. kube-scheduler does not look at images.

They are those of its own node, of siblings of the same revision that have been Ready for five minutes, and of the nodes
that they surged off. An owner allows another by naming it in the pod's node selector, node affinity or tolerations.
"""

from collections.abc import Iterable, Iterator, Mapping
from typing import Final

from policies.values.cluster import PLATFORM_LABELS, Node
from policies.values.index import ClusterIndex
from policies.values.pods import Constraints, Pod

_STEADY_AFTER: Final = 300.0  # seconds; without a probe, a pod is Ready between its crashes


def known_platforms(pod: Pod, view: ClusterIndex) -> Mapping[str, frozenset[str]]:
    """Return, by node label, the values that a pod names or that pods of its template have run with.

    A label is left out if none is known to run anywhere, since there is nothing to keep to.
    """
    ran_on = view.memo((_ran_on, pod.namespace, pod.owner or pod.uid), lambda: _ran_on(pod, view))
    own = [node] if pod.ready and (node := view.cluster.nodes.get(pod.node or "")) else []
    known = {key: ran_on[key] | _values(key, own) for key in PLATFORM_LABELS}
    return {key: values.union(_named(key, pod.constraints)) for key, values in known.items() if values}


def other_platforms(names: Iterable[str], nodes: Mapping[str, Node], *, checked: Iterable[str | None]) -> list[str]:
    """Return those of some nodes whose architecture or system none of the `checked` nodes has."""
    similar = [node for name in checked if (node := nodes.get(name or ""))]
    known = {key: values for key in PLATFORM_LABELS if (values := _values(key, similar))}
    found = filter(None, map(nodes.get, names if known else ()))
    return [
        node.name for node in found if any(key in node.labels and node.labels[key] not in known[key] for key in known)
    ]


def _ran_on(pod: Pod, view: ClusterIndex) -> Mapping[str, frozenset[str]]:
    cluster = view.cluster
    owner = pod.owner
    names = list[str | None]()
    if owner is not None and (ref := cluster.workload_of.get(pod.uid)) is not None:
        # Another revision may have another image.
        names += (
            sibling.node for sibling in view.pods_in(ref) if sibling.owner == owner and _runs_well(sibling, cluster.now)
        )
        records = view.workload_records(ref)
        moved = (record for record in records if record.controller and record.controller.name == owner.name)
        names += (record.node for record in moved if record.surge and not record.was_unready and not record.is_restart)
    nodes = [cluster.nodes[name] for name in {*names} if name and name in cluster.nodes]
    return {key: _values(key, nodes) for key in PLATFORM_LABELS}


def _runs_well(pod: Pod, now: float) -> bool:
    return pod.ready and now - (pod.ready_since or 0.0) >= _STEADY_AFTER


def _values(key: str, nodes: Iterable[Node]) -> frozenset[str]:
    return frozenset(node.labels[key] for node in nodes if key in node.labels)


def _named(key: str, constraints: Constraints) -> Iterator[str]:
    preferred = (term for _, term in constraints.preferences.nodes) if constraints.preferences else ()
    listed = (pair for term in (*(constraints.node_terms or ()), *preferred) for pair in term.listed())
    # GKE taints its Arm nodes with the label, so a toleration also shows that the pod can run there.
    tolerated = ((toleration.key, toleration.value) for toleration in constraints.tolerations)
    pairs = (*constraints.node_selector, *listed, *tolerated)
    return (value for name, value in pairs if name.removeprefix("beta.") == key and value)
