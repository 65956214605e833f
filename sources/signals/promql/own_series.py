"""Tell this cluster's series from those of other clusters in the same Prometheus.

Two Prometheus installations that scrape the same kubelets look like two clusters if their series differ in the label
`prometheus`. The policy must then select one of them.
"""

import json
from collections import Counter, defaultdict
from collections.abc import Collection, Iterator, Mapping, Sequence
from typing import Final, NamedTuple

from policies.values.cluster import Cluster
from policies.values.pods import live_pods
from sources.prometheus.responses import QueryRefused, SourceTimedOut
from sources.signals.grids import NodeNameResolver
from sources.signals.promql.matchers import one_of
from sources.signals.queries import CLUSTER_LABELS, SampleSource

_OF_CADVISOR: Final = "container_cpu_usage_seconds_total"
_OF_NODES: Final = ('node_cpu_seconds_total{cpu="0",mode="idle"}', _OF_CADVISOR)
_POD: Final = "pod"
_PODS_ASKED: Final = 40  # their names fit in a URL


class OwnSeries(NamedTuple):
    """The matchers for this cluster's series, if any are needed. `doubt` says why they may select another cluster."""

    selector: str | None = None
    doubt: str | None = None


class _Sighting(NamedTuple):
    """A series of a pod, or of a node by one exporter. `name` is None if this cluster has no such node."""

    labels: Mapping[str, str]
    kind: str
    name: str | None


def find_own_series(source: SampleSource, cluster: Cluster, resolver: NodeNameResolver) -> OwnSeries:
    """Choose the value of each cluster label under which this cluster's pods and nodes appear.

    Raises:
        QueryError: Prometheus does not answer.
    """
    try:
        return _find(source, cluster, resolver)
    except (QueryRefused, SourceTimedOut) as error:  # a server with limits may still answer the smaller queries
        return OwnSeries(doubt=f"whether Prometheus also holds other clusters: {error}")


def _find(source: SampleSource, cluster: Cluster, resolver: NodeNameResolver) -> OwnSeries:
    by = ", ".join((*CLUSTER_LABELS, *resolver.labels))
    seen = [
        _Sighting(series.labels, metric, resolver.known(series.labels) or None)
        for metric in _OF_NODES
        for series in source.instant(f"count by ({by}) ({metric})", cluster.now)
    ]
    if not any(len(_values(seen, label)) > 1 for label in CLUSTER_LABELS):
        return OwnSeries()
    seen += _pod_sightings(source, cluster)
    matchers = []
    doubt = None
    for label in CLUSTER_LABELS:
        own, rival = _own_values(seen, label)
        if own and own != _values(seen, label):
            matchers.append(_matcher(label, own))
            seen = [sighting for sighting in seen if sighting.labels.get(label, "") in own]
            if rival is not None:
                doubt = f"whether this cluster is {matchers[-1]}, as assumed, or {_matcher(label, [rival])}"
    return OwnSeries(",".join(matchers) or None, doubt)


def _values(seen: Sequence[_Sighting], label: str) -> set[str]:
    return {sighting.labels.get(label, "") for sighting in seen}


def _pod_sightings(source: SampleSource, cluster: Cluster) -> Iterator[_Sighting]:
    """Look for some pods. Clusters often share their nodes' names and addresses, but not their pods' random names."""
    pods = [pod for pod in live_pods(cluster.pods.values()) if pod.node is not None]
    if names := {pod.name for pod in pods[:: len(pods) // _PODS_ASKED + 1]}:
        query = f"count by ({', '.join(CLUSTER_LABELS)}, {_POD}) ({_OF_CADVISOR}{{{_matcher(_POD, names)}}})"
        yield from (
            _Sighting(series.labels, _POD, series.labels.get(_POD)) for series in source.instant(query, cluster.now)
        )


def _own_values(seen: Sequence[_Sighting], label: str) -> tuple[set[str], str | None]:
    """Return this cluster's values of a label, and another value that would fit as well.

    There are several if shards or exporters are labelled differently. These complete each other, and do not overlap.
    """
    known: dict[str, set[tuple[str, str]]] = defaultdict(set)
    strangers = Counter(sighting.labels.get(label, "") for sighting in seen if sighting.name is None)
    for sighting in seen:
        if sighting.name is not None:
            known[sighting.labels.get(label, "")].add((sighting.kind, sighting.name))

    def fit(value: str) -> tuple[int, int]:
        return sum(kind == _POD for kind, _ in known[value]), len(known[value]) - strangers[value]

    def completes(value: str, other: str) -> bool:
        if value and other and "cluster" in label:  # two named clusters share no node
            return {name for _, name in known[value]}.isdisjoint(name for _, name in known[other])
        return known[value].isdisjoint(known[other])

    ranked = sorted(sorted(known), key=fit, reverse=True)
    own = set(ranked[:1])
    for value in ranked[1:]:
        if len(known[value]) > strangers[value] and all(completes(value, own_value) for own_value in own):
            own.add(value)
    return own, next((value for value in ranked if value not in own and fit(value) == fit(ranked[0])), None)


def _matcher(label: str, values: Collection[str]) -> str:
    if len(values) == 1:
        return f"{label}={json.dumps(min(values), ensure_ascii=False)}"
    return f"{label}=~{one_of(values)}"
