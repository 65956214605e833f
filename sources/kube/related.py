"""Read the objects that the safety checks need for a few pods, by name and selector, without listing all pods."""

from collections.abc import Collection, Iterable, Iterator
from concurrent.futures import Executor
from typing import Any

from policies.values.cluster import Cluster, WorkloadRef
from policies.values.pods import Pod
from policies.values.workload_kinds import REPLICA_SET, traits_of
from sources.kube import listing
from sources.kube.api import KubeApi, ServerTime, StatusError, TimedApi, Unauthorized
from sources.kube.listing import CONTROLLERS, DecodedList, ObjectQuery, named
from sources.kube.refreshing import selector_query, sibling_selector
from sources.kube.workloads import assemble_cluster


class RelatedObjects:
    """Reads and collects the objects related to a few pods.

    If the API server refuses a list request, the requested kind is marked as unreadable.
    """

    def __init__(self, api: KubeApi, pool: Executor) -> None:
        self._clock = ServerTime()
        self._api = TimedApi(api, self._clock)
        self._pool = pool
        self._asked: set[tuple[str, ...]] = set()
        self._skipped: dict[str, dict[str, str]] = {}
        self._stores: dict[str, dict[str, Any]] = {}
        self._unreadable: dict[str, str] = {}

    def cluster(self) -> Cluster:
        return assemble_cluster(self._stores, now=self._clock.now(), unreadable=self._unreadable, skipped=self._skipped)

    def read(self, queries: Iterable[ObjectQuery]) -> None:
        """Run the queries in parallel, skipping any that have already been run.

        Raises:
            ApiError: the API server cannot be reached, or does not accept the credentials.
        """
        new = {key: query for query in queries if (key := (query.kind.name, *query[1:])) not in self._asked}
        self._asked.update(new)
        for query, found in zip(new.values(), self._pool.map(self._list, new.values()), strict=True):
            if isinstance(found, str):
                self._unreadable[query.kind.name] = found
            else:
                self._stores.setdefault(query.kind.name, {}).update(found.values)
                self._skipped.setdefault(query.kind.name, {}).update(found.skipped)

    def read_nodes(self, names: Collection[str]) -> None:
        """Read some nodes and the pods on them."""
        residents = [ObjectQuery(listing.PODS, fields=f"spec.nodeName={name}") for name in names]
        self.read([*(named(listing.NODES, name) for name in names), *residents])

    def read_workload(self, namespace: str, name: str) -> None:
        """Read every controller named `name` in the namespace, whatever its kind, and the pods that it selects."""
        self.read(named(kind, name, namespace) for kind in CONTROLLERS.values())
        found = filter(
            None, (self._stores.get(kind.name, {}).get(f"{namespace}/{name}") for kind in CONTROLLERS.values())
        )
        selectors = [controller.selector for controller in found if controller.selector is not None]
        self.read(ObjectQuery(listing.PODS, namespace, labels=selector_query(selector)) for selector in selectors)
        self._read_owners(list(self.cluster().pods.values()))

    def read_around(self, pods: Collection[Pod], *, scalable: Collection[str]) -> frozenset[str]:
        """Read the pods' owners, sibling pods, PDBs, Services and volumes.

        Returns the UIDs of the pods whose siblings could not be determined.

        Without a known selector, finding siblings requires listing the whole namespace. That is done only for owners of
        a `scalable` kind, because the pods of other owners are never evicted.
        """
        self._read_owners(pods)
        queries = [query for pod in pods for query in _referenced(pod)]
        unknown = set()
        for pod in pods:
            labels = selector_query(sibling_selector(self._stores, pod))
            if labels or (pod.owner is not None and pod.owner.kind in scalable):
                queries.append(ObjectQuery(listing.PODS, pod.namespace, labels=labels))
            else:
                unknown.add(pod.uid)
        self.read(queries)
        self.read(named(listing.VOLUMES, claim.volume) for claim in self.cluster().claims.values() if claim.volume)
        return frozenset(unknown)

    def read_protections(self, pods: Collection[Pod]) -> None:
        """Read the pods' owners, PDBs, Services and claims, which takes no right outside their namespaces."""
        self._read_owners(pods)
        self.read(ObjectQuery(kind, pod.namespace) for pod in pods for kind in (listing.PDBS, listing.SERVICES))
        self.read(named(listing.CLAIMS, claim, pod.namespace) for pod in pods for claim in pod.claims)

    def read_constraints(self, pods: Collection[Pod]) -> None:
        """Read what the pods' hard constraints refer to: all nodes, and the pods that their selectors match."""
        self.read(query for pod in pods for query in _constrained_by(pod))

    def read_devices(self) -> None:
        """Read the objects of DRA. Where that fails, devices are not counted."""
        lists = listing.list_kinds(self._api, (listing.DEVICE_CLASSES, *listing.DEVICE_KINDS))
        self._stores |= {kind: decoded.values for kind, decoded in lists.listed.items() if not decoded.skipped}

    def _read_owners(self, pods: Collection[Pod]) -> None:
        self.read(_controllers(WorkloadRef(pod.owner.kind, pod.namespace, pod.owner.name) for pod in pods if pod.owner))
        known = self.cluster().workload_of
        owned = {known[pod.uid]: pod.owner.kind for pod in pods if pod.owner and pod.uid in known}
        # The state of a workload of another kind (an Argo Rollout) is derived from all of its ReplicaSets.
        others = [ref for ref, kind in owned.items() if kind == REPLICA_SET.name and not traits_of(ref).watched]
        self.read([*_controllers(owned), *(ObjectQuery(listing.REPLICA_SETS, ref.namespace) for ref in others)])

    def _list(self, query: ObjectQuery) -> DecodedList[Any] | str:
        try:
            return query.read(self._api)
        except Unauthorized:
            raise
        except StatusError as error:
            return str(error)


def _controllers(refs: Iterable[WorkloadRef]) -> list[ObjectQuery]:
    return [named(CONTROLLERS[ref.kind], ref.name, ref.namespace) for ref in refs if ref.kind in CONTROLLERS]


def _constrained_by(pod: Pod) -> Iterator[ObjectQuery]:
    own = pod.constraints
    if own.node_selector or own.node_terms is not None or own.spread or own.affinity or own.anti_affinity:
        yield ObjectQuery(listing.NODES)
    for selector in filter(None, (constraint.counting for constraint in own.spread)):
        yield ObjectQuery(listing.PODS, pod.namespace, labels=selector_query(selector))
    for term in (*own.affinity, *own.anti_affinity):
        if term.namespace_selector is not None:
            yield ObjectQuery(listing.NAMESPACES)
        for namespace in sorted(term.namespaces) if term.namespace_selector is None else [""]:
            if term.selector is not None:
                yield ObjectQuery(listing.PODS, namespace, labels=selector_query(term.selector))


def _referenced(pod: Pod) -> Iterator[ObjectQuery]:
    yield ObjectQuery(listing.PDBS, pod.namespace)
    yield ObjectQuery(listing.SERVICES, pod.namespace)
    for claim in pod.claims:
        yield named(listing.CLAIMS, claim, pod.namespace)
        yield ObjectQuery(listing.STORAGE_CLASSES)
    if pod.groups:
        for kind in (listing.POD_GROUPS, listing.COSCHEDULED):
            yield ObjectQuery(kind, fields=f"metadata.namespace={pod.namespace}")
