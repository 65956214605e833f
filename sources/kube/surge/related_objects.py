"""Read the objects that a surge depends on, for one pod or workload at a time."""

import math
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass
from typing import Any, Final

from policies.values.cluster import PODS, Cluster, WorkloadRef
from policies.values.evictions import CLOCKS_APART, EvictionRecord
from policies.values.pods import Pod
from policies.values.resources import LabelSelector
from policies.values.workload_kinds import ROLLOUT, traits_of
from sources.kube import listing
from sources.kube.api import ApiError, KubeApi, ServerTime, TimedApi
from sources.kube.decode.controllers import PodController
from sources.kube.decode.fields import decode_checked, label_selector
from sources.kube.listing import ObjectQuery, named
from sources.kube.refreshing import selector_query
from sources.kube.surge.quotas import quota_shortfall
from sources.kube.workloads import assemble_cluster

_Raw = Mapping[str, Any]
_MOST_SIBLING_NODES: Final = 3  # each takes a request; arbitrary


@dataclass(frozen=True, slots=True, kw_only=True)
class Surroundings:
    """The objects in a pod's namespace that can prevent a surge.

    `selectors` come from Services and NetworkPolicies, and `controllers` from ReplicaSets. `full_quota` describes a
    ResourceQuota that has no room for another pod.
    """

    selectors: Mapping[str, LabelSelector]
    controllers: Mapping[str, LabelSelector]
    full_quota: str | None


def read_surroundings(api: KubeApi, pod: _Raw) -> Surroundings:
    """Read the Services, NetworkPolicies, ReplicaSets and quotas that could prevent detaching a pod."""
    namespace = pod["metadata"]["namespace"]

    def items(group: str, plural: str) -> list[Any]:
        return listing.list_raw(api, f"{group}/namespaces/{namespace}/{plural}").items

    selectors: dict[str, LabelSelector] = {}
    for raw in items("/api/v1", "services"):
        selectors |= decode_checked(_service_selector, raw)
    network_policies = items("/apis/networking.k8s.io/v1", "networkpolicies")
    for raw in network_policies:
        selectors |= decode_checked(lambda policy: dict(_network_selectors(policy)), raw)
    sets = ObjectQuery(listing.REPLICA_SETS, namespace).read(api)
    return Surroundings(
        selectors=selectors,
        controllers={
            str(controller.workload.ref): controller.selector
            for controller in sets.values.values()
            if controller.selector is not None
        },
        full_quota=find_full_quota(api, pod),
    )


def find_full_quota(api: KubeApi, pod: _Raw, *, copies: int = 1) -> str | None:
    """Describe a ResourceQuota that has no room for so many more copies of a pod."""
    quotas = listing.list_raw(api, f"/api/v1/namespaces/{pod['metadata']['namespace']}/resourcequotas").items
    shortfalls = (decode_checked(lambda quota: quota_shortfall(quota, pod, copies=copies), raw) for raw in quotas)
    return next(filter(None, shortfalls), None)


def find_scaled_budget(api: KubeApi, pod: Pod) -> str | None:
    """Name a PDB of a pod whose allowance depends on the scale of the pod's controller."""

    def name_if_scaled(raw: _Raw) -> str | None:
        spec = raw["spec"]
        selector = label_selector(raw["spec"].get("selector"))
        scaled = not isinstance(spec.get("minAvailable"), int)
        return raw["metadata"]["name"] if scaled and selector is not None and selector.matches(pod.labels) else None

    budgets = listing.list_raw(api, f"/apis/policy/v1/namespaces/{pod.namespace}/poddisruptionbudgets").items
    return next(filter(None, (decode_checked(name_if_scaled, raw) for raw in budgets)), None)


def _service_selector(raw: _Raw) -> dict[str, LabelSelector]:
    selector = label_selector({"matchLabels": (raw.get("spec") or {}).get("selector") or {}})
    return {} if selector is None else {f"Service {raw['metadata']['name']}": selector}


def _network_selectors(raw: _Raw) -> Iterator[tuple[str, LabelSelector]]:
    """Yield a NetworkPolicy's pod selectors: its own, then the selector of each ingress and egress peer."""
    spec = raw.get("spec") or {}
    name = f"NetworkPolicy {raw['metadata']['name']}"
    sides = (("ingress", "from"), ("egress", "to"))
    peers = [peer for rules, side in sides for rule in spec.get(rules) or () for peer in rule.get(side) or ()]
    for number, part in enumerate((spec, *peers)):
        if (selector := label_selector(part.get("podSelector"))) is not None:
            yield f"peer {number} of {name}" if number else name, selector


class MoveReader:
    """Reads a move's objects from the API server rather than a cache, so that a failed watch cannot stall the move."""

    def __init__(self, api: KubeApi, server_time: ServerTime) -> None:
        self._api = TimedApi(api, server_time)
        self._server_time = server_time

    def read(self, record: EvictionRecord) -> tuple[Cluster, str | None]:
        """Read the workload, pods and nodes involved in a move.

        Returns them as a `Cluster`, together with the ReplicaSet's error if it cannot create pods.
        """
        stores: dict[str, dict[str, Any]] = {}
        unreadable: dict[str, str] = {}
        for query in self._queries(record, stores):
            try:
                listed = query.read(self._api)
            except ApiError as error:
                unreadable[query.kind.name] = str(error)
                break
            stores.setdefault(query.kind.name, {}).update(listed.values)
            if listed.skipped:
                unreadable[query.kind.name] = f"malformed: {'; '.join(listed.skipped.values())}"
        replica_set = _controller(stores, listing.REPLICA_SETS.name, record.controller)
        if replica_set is not None:  # another workload's ReplicaSets may have the same labels
            sets = stores[listing.REPLICA_SETS.name].items()
            stores[listing.REPLICA_SETS.name] = {
                key: controller for key, controller in sets if controller.owner == replica_set.owner
            }
        cluster = assemble_cluster(stores, now=self._server_time.now(), unreadable=unreadable, skipped={})
        return cluster, None if replica_set is None else replica_set.failure

    def _queries(self, record: EvictionRecord, stores: Mapping[str, Mapping[str, Any]]) -> Iterator[ObjectQuery]:
        """Yield the list requests to send, one at a time.

        Later requests depend on the results of earlier ones, which the caller adds to `stores`.
        """
        above = listing.ROLLOUTS if traits_of(record.workload) is ROLLOUT else listing.DEPLOYMENTS
        for kind, ref in ((above, record.workload), (listing.REPLICA_SETS, record.controller)):
            if ref is not None:
                yield named(kind, ref.name, ref.namespace)
        workload = _controller(stores, above.name, record.workload)
        if workload is not None and workload.selector is not None and _was_edited(workload, record):
            yield ObjectQuery(listing.REPLICA_SETS, record.namespace, labels=selector_query(workload.selector))
        replica_set = _controller(stores, listing.REPLICA_SETS.name, record.controller)
        if replica_set is not None and replica_set.selector is not None:
            yield ObjectQuery(listing.PODS, record.namespace, labels=selector_query(replica_set.selector))
        yield named(listing.PODS, record.pod, record.namespace)
        since = math.inf if record.surge is None else record.surge.started_at - CLOCKS_APART
        known = record.verification.replacement_uid
        pods = stores[PODS].values()
        new = (pod.node or pod.nominated_node for pod in pods if pod.uid == known or pod.created_at >= since)
        nodes = {record.node, *filter(None, new), *_nodes_of_siblings(record, pods)}
        yield from (named(listing.NODES, name) for name in sorted(nodes))


def _nodes_of_siblings(record: EvictionRecord, pods: Iterable[Pod]) -> list[str]:
    """Return a few nodes of the other Ready replicas. They matter only once the replacement is Ready."""
    ready = {pod.uid: pod.node for pod in pods if pod.ready and pod.node and not pod.terminating}
    known = record.verification.replacement_uid
    if known not in ready:
        return []
    nodes = {node for uid, node in ready.items() if uid not in {known, record.pod_uid}}
    return sorted(nodes)[:_MOST_SIBLING_NODES]


def _was_edited(controller: PodController, record: EvictionRecord) -> bool:
    strategy = controller.workload.strategy
    return strategy is not None and record.surge is not None and strategy.generation != record.surge.generation


def _controller(stores: Mapping[str, Mapping[str, Any]], kind: str, ref: WorkloadRef | None) -> PodController | None:
    return None if ref is None else stores.get(kind, {}).get(f"{ref.namespace}/{ref.name}")
