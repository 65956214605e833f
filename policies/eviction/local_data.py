"""Finds the nodes whose disks hold data that would be lost with them, whether or not a pod uses it at the moment.

A CronJob's host paths are seen only while one of its Jobs exists.
"""

from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator
from typing import Final

from policies.values.cluster import CLAIMS, VOLUMES, Cluster
from policies.values.resources import Label, NodeSelectorTerm
from policies.values.volumes import FAILURE_DOMAINS, Claim, Volume

_FEW_NODES: Final = 3  # a selector that matches more describes a pool, not a place for data
_NAME: Final = "metadata.name"


def why_data_is_unknown(cluster: Cluster) -> str | None:
    """Return why any node may hold data, or None."""
    kind = next((kind for kind in (VOLUMES, CLAIMS) if kind in cluster.unreadable), None)
    return kind and f"{kind} could not be read, so local volumes are unknown"


def why_volumes_are_missing(cluster: Cluster) -> str | None:
    """Name a bound claim whose volume the snapshot lacks."""
    lacking = (claim for claim in cluster.claims.values() if claim.volume and claim.volume not in cluster.volumes)
    first = min(map(_name_of, lacking), default=None)
    return first and f"the volume of {first} was not seen; a saved cluster needs its persistentvolumes"


def why_data_is_not_located(cluster: Cluster) -> str | None:
    """Name a claim that no pod uses, and whose data is on a node that cannot be told."""
    unplaced = {
        _name_of(claim) for claim in cluster.claims.values() if _names_no_node(claim, cluster) and not claim.owners
    }
    if unplaced:
        unplaced -= {f"PVC {pod.namespace}/{name}" for pod in cluster.pods.values() for name in pod.claims}
        unplaced -= {_name_of(claim) for _, claim, _ in _in_workloads(cluster, _NodeFinder(cluster)) if claim}
    return f"{min(unplaced)} has a hostPath volume, and nothing says on which node" if unplaced else None


def nodes_with_data(cluster: Cluster) -> dict[str, str]:
    """Return the nodes that hold data, each with the reason in words."""
    nodes = _NodeFinder(cluster)
    found = [*_in_volumes(cluster, nodes), *((node, why) for node, _, why in _in_workloads(cluster, nodes))]
    return {node: why for node, why in sorted(found, reverse=True) if node in cluster.nodes}


class _NodeFinder:
    """Looks nodes up by label, since a cluster may have a volume for each of thousands."""

    def __init__(self, cluster: Cluster) -> None:
        self._nodes = cluster.nodes
        self._by_key: dict[str, dict[str | None, list[str]]] = {_NAME: {name: [name] for name in cluster.nodes}}
        self._by_term: dict[NodeSelectorTerm, list[str]] = {}

    def singled_out(self, wanted: Iterable[Label]) -> list[str]:
        """Return the nodes that alone have one of these labels."""
        having = (self._having(key, value) for key, value in wanted if not _is_failure_domain(key))
        return [names[0] for names in having if len(names) == 1]

    def matching(self, terms: Iterable[NodeSelectorTerm]) -> set[str]:
        return {name for term in terms for name in self._matching(term)}

    def tied_to(self, terms: Collection[NodeSelectorTerm]) -> set[str]:
        """Return the nodes that are named, and those of terms that match only a few and ask for more than a zone."""
        most = min(_FEW_NODES, max(1, len(self._nodes) - 1))
        found = {*self.singled_out(label for term in terms for label in term.listed())} & self.matching(terms)
        for term in terms:
            keys = (requirement.key for requirement in (*term.expressions, *term.fields))
            if not all(map(_is_failure_domain, keys)) and len(names := self._matching(term)) <= most:
                found.update(names)
        return found

    def _matching(self, term: NodeSelectorTerm) -> list[str]:
        if term not in self._by_term:
            by_key = defaultdict[str, set[str]](set)
            for key, value in term.listed():
                by_key[key].update(self._having(key, value))
            names: Collection[str] = min(by_key.values(), key=len) if by_key else self._nodes
            self._by_term[term] = [name for name in names if term.matches(self._nodes[name].labels, name)]
        return self._by_term[term]

    def _having(self, key: str, value: str) -> list[str]:
        if key not in self._by_key:
            self._by_key[key] = defaultdict(list)
            for name, node in self._nodes.items():
                self._by_key[key][node.labels.get(key)].append(name)
        return self._by_key[key].get(value, [])


def _is_failure_domain(key: str) -> bool:
    return key.partition("/")[2] in FAILURE_DOMAINS


def _name_of(claim: Claim) -> str:
    return f"PVC {claim.namespace}/{claim.name}"


def _in_volumes(cluster: Cluster, nodes: _NodeFinder) -> Iterator[tuple[str, str]]:
    claims = {claim.volume: claim for claim in cluster.claims.values()}
    for volume in cluster.volumes.values():
        claim = claims.get(volume.name)
        # An unclaimed volume is empty, and a pod's own claim ends with that pod.
        if volume.claimed if claim is None else not claim.owners:
            whose = ", whose claim was deleted" if claim is None else f" of {_name_of(claim)}"
            yield from ((node, f"it holds the volume {volume.name}{whose}") for node in _holders(volume, claim, nodes))


def _holders(volume: Volume, claim: Claim | None, nodes: _NodeFinder) -> Collection[str]:
    terms = volume.node_terms or ()
    listed = [label for term in terms for label in term.listed()]
    if (named := nodes.singled_out(listed)) or not volume.local:
        return named
    if claim is not None and claim.node:
        return [claim.node]
    return nodes.matching(terms)


def _names_no_node(claim: Claim, cluster: Cluster) -> bool:
    volume = cluster.volumes.get(claim.volume or "")
    return volume is not None and volume.local and not (volume.node_terms or claim.node)


def _in_workloads(cluster: Cluster, nodes: _NodeFinder) -> Iterator[tuple[str, Claim | None, str]]:
    """Yield the nodes that only a workload's template ties data to, each with the claim if there is one."""
    unplaced = defaultdict(list)
    for claim in cluster.claims.values():
        if _names_no_node(claim, cluster):
            series, _, ordinal = claim.name.rpartition("-")
            for name in (claim.name, series) if ordinal.isdigit() else (claim.name,):
                unplaced[claim.namespace, name].append(claim)
    for ref, workload in cluster.workloads.items():
        for storage in workload.node_storage:
            claims = [claim for name in storage.claims for claim in unplaced.get((ref.namespace, name), ())]
            if not storage.host_path and not claims:
                continue
            for node in nodes.tied_to(storage.node_terms):
                if storage.host_path:
                    yield node, None, f"{ref} is tied to it, and has a hostPath"
                for claim in claims:
                    yield node, claim, f"{ref} is tied to it, and {_name_of(claim)} is a hostPath"
