"""The ReplicaSet, Deployment and StatefulSet controllers, and the garbage collector."""

import hashlib
import math
from collections.abc import Iterable
from typing import Final

import orjson

from policies.values.surges import TEMPLATE_HASH
from simulator.controllers.ranking import in_deletion_order
from simulator.controllers.replicas import REVISION, OwnedPods, ReplicaCounts, is_active, template_hash
from simulator.controllers.rollouts import count_of, grown_size, recreates, shrunk_sizes, size_of
from simulator.kube.objects import KINDS, Failure, Raw, ServedKind, kind_named
from simulator.kube.store import Store, StoreChange, controller_of, key_of
from simulator.kube.writes import PODS, DeleteOptions, Writer, with_condition
from sources.kube.decode.fields import label_selector

_REPOSITORY: Final = "registry.invalid/main"
IMAGE: Final = f"{_REPOSITORY}:1.0.0"
"""The image of a simulated workload. Its tag does not float."""


def owned(store: Store, kind: ServedKind, owner: Raw) -> list[Raw]:
    return store.owned(kind, owner["metadata"]["uid"])


def counts_of(store: Store, owner: Raw) -> OwnedPods:
    return store.index(ReplicaCounts).of(owner)


def owner_in(store: Store, kind: ServedKind, raw: Raw) -> Raw | None:
    """Return the controller of `raw` if it exists and is of `kind`."""
    reference = controller_of(raw)
    if reference is None or reference["kind"] != kind.name:
        return None
    owner = store.get(kind, (raw["metadata"].get("namespace", ""), reference["name"]))
    return owner if owner is not None and owner["metadata"]["uid"] == reference["uid"] else None


def object_to_reconcile(store: Store, kind: ServedKind, change: StoreChange, *, makes: ServedKind) -> Raw | None:
    """Return the changed object or its owner, whichever is of `kind`. Return None if it is gone or terminating."""
    raw = change.now if change.kind is kind else None
    if change.kind is makes:
        raw = owner_in(store, kind, change.now)
    current = None if raw is None else store.get(kind, key_of(raw))
    return None if current is None or "deletionTimestamp" in current["metadata"] else current


def reference_to(owner: Raw) -> Raw:
    head = {"apiVersion": owner["apiVersion"], "kind": owner["kind"], "controller": True}
    return head | {name: owner["metadata"][name] for name in ("name", "uid")}


def active(pods: Iterable[Raw]) -> list[Raw]:
    """Return the pods that count as replicas: neither terminating nor completed."""
    return [*filter(is_active, pods)]


def pod_from(template: Raw, owner: Raw, **meta: str) -> Raw:
    stamped = (template.get("metadata") or {}) | meta | {"ownerReferences": [reference_to(owner)]}
    return {"apiVersion": "v1", "kind": PODS.name, "metadata": stamped, "spec": template["spec"]}


class GarbageCollectorController:
    """Deletes the dependents of a deleted object; pods get their grace period."""

    def react(self, change: StoreChange, writer: Writer) -> None:
        """Delete the dependents of a removed object, unless they have another owner.

        This includes dependents that the object owned but did not control. The others lose their reference to it.
        """
        if change.type != "DELETED":
            return
        uid = change.now["metadata"]["uid"]
        for kind, key in writer.store.dependents(uid):
            if _has_owner(raw := writer.require(kind, key), writer.store):
                left = [owner for owner in raw["metadata"]["ownerReferences"] if owner["uid"] != uid]
                writer.patch(kind, key, {"metadata": {"ownerReferences": left}})
            else:
                writer.delete(kind, key, DeleteOptions())


def _has_owner(raw: Raw, store: Store) -> bool:
    for reference in raw["metadata"]["ownerReferences"]:
        for kind in (kind for kind in KINDS if kind.name == reference.get("kind")):
            owner = store.get(kind, (key_of(raw)[0] if kind.namespaced else "", reference["name"]))
            if owner is not None and owner["metadata"]["uid"] == reference["uid"]:
                return True
    return False


REPLICA_SETS = kind_named("replicasets")
DEPLOYMENTS = kind_named("deployments")
_FAILURE = "ReplicaFailure"
_ROUNDING = 1e-3  # seconds by which a timer can seem to fire early
_RETRY_AFTER = 5.0  # seconds until a ReplicaSet tries again to create a pod that was refused


class ReplicaSets:
    """Replaces missing and terminating pods, and deletes the surplus in kube-controller-manager's order.

    A ReplicaSet that selects on `pod-template-hash` also adopts and releases pods.
    """

    def react(self, change: StoreChange, writer: Writer) -> None:
        store = writer.store
        if change.kind is REPLICA_SETS:
            self._reconcile(change.now, writer)
        elif change.kind is PODS:
            owner = owner_in(store, REPLICA_SETS, change.now) or _adopter(change.now, writer)
            former = change.before and owner_in(store, REPLICA_SETS, change.before)
            for affected in filter(None, (owner, former if former is not owner else None)):
                self._reconcile(affected, writer)

    def naming(self, replica_set: str) -> dict[str, str]:
        """Return the metadata fields that determine the name of a ReplicaSet's next pod."""
        return {"generateName": f"{replica_set}-"}

    def _reconcile(self, seen: Raw, writer: Writer) -> None:
        replica_set = writer.store.get(REPLICA_SETS, key_of(seen))
        if replica_set is None or "deletionTimestamp" in replica_set["metadata"]:
            return
        _release_strays(replica_set, writer)
        missing = size_of(replica_set) - counts_of(writer.store, replica_set).active
        refusal = None
        namespace, name = key_of(replica_set)
        try:
            for _ in range(missing):
                pod = pod_from(replica_set["spec"]["template"], replica_set, **self.naming(name))
                writer.create(PODS, pod, namespace=namespace)
        except Failure as failure:
            refusal = failure.message
        if missing < 0:
            pods = active(owned(writer.store, PODS, replica_set))
            related = _related_pods(replica_set, writer.store)
            for pod in in_deletion_order(pods, related=related, now=writer.clock.now())[:-missing]:
                writer.delete(PODS, key_of(pod), DeleteOptions())
        self._update_status(replica_set, refusal, writer)

    def _update_status(self, replica_set: Raw, refusal: str | None, writer: Writer) -> None:
        pods = counts_of(writer.store, replica_set)
        now = writer.clock.now()
        waits = {}  # the number of Ready pods by the seconds until they are available
        if least := replica_set["spec"].get("minReadySeconds"):
            waits = {wait: count for at, count in pods.ready_since.items() if count and (wait := at + least - now) > 0}
        status: Raw = {
            "replicas": pods.active,
            "fullyLabeledReplicas": pods.active,
            "readyReplicas": pods.active_ready,
            "availableReplicas": pods.active_ready - sum(waits.values()),
            "observedGeneration": replica_set["metadata"].get("generation", 1),
        }
        if refusal is not None:
            first = with_condition({}, _FAILURE, "True", at=now, reason="FailedCreate", message=refusal)
            status["conditions"] = _failures(replica_set) or first["conditions"]
        changed = writer.store.replace(REPLICA_SETS, replica_set | {"status": status}) is not replica_set
        if waits and (changed or min(waits) < _ROUNDING):
            writer.later(math.ceil(min(waits)), lambda: self._reconcile(replica_set, writer))
        if refusal is not None and not _failures(replica_set):
            self._retry(replica_set, writer)

    def _retry(self, replica_set: Raw, writer: Writer) -> None:
        def again() -> None:
            self._reconcile(replica_set, writer)
            if _failures(writer.store.get(REPLICA_SETS, key_of(replica_set)) or {}):
                self._retry(replica_set, writer)

        writer.later(_RETRY_AFTER, again)


def _failures(replica_set: Raw) -> list[Raw]:
    conditions = (replica_set.get("status") or {}).get("conditions") or ()
    return [condition for condition in conditions if condition["type"] == _FAILURE]


def _hash_selected(replica_set: Raw) -> str | None:
    return template_hash((replica_set["spec"].get("selector") or {}).get("matchLabels") or {})


def _adopter(seen: Raw, writer: Writer) -> Raw | None:
    """Have a ReplicaSet adopt a matching pod that has no controller, and return that ReplicaSet."""
    pod = writer.store.get(PODS, key_of(seen))
    if pod is None or controller_of(pod) is not None or not active([pod]):
        return None
    labels = pod["metadata"].get("labels") or {}
    if not template_hash(labels):
        return None
    for replica_set in writer.store.all(REPLICA_SETS, key_of(pod)[0]):
        selector = label_selector(replica_set["spec"]["selector"]) if _hash_selected(replica_set) else None
        if selector is not None and selector.matches(labels):
            _set_reference(pod, replica_set, writer, controls=True)
            return replica_set
    return None


def _release_strays(replica_set: Raw, writer: Writer) -> None:
    digest = _hash_selected(replica_set)
    counts = counts_of(writer.store, replica_set)
    if digest is not None and counts.hashes[digest] < counts.active:
        for pod in active(owned(writer.store, PODS, replica_set)):
            if template_hash(pod["metadata"].get("labels") or {}) != digest:
                _set_reference(pod, replica_set, writer, controls=False)


def _set_reference(pod: Raw, owner: Raw, writer: Writer, *, controls: bool) -> None:
    existing = pod["metadata"].get("ownerReferences") or ()
    others = [reference for reference in existing if reference["uid"] != owner["metadata"]["uid"]]
    references = [*others, reference_to(owner)] if controls else others
    writer.patch(PODS, key_of(pod), {"metadata": {"ownerReferences": references or None}})


def _related_pods(replica_set: Raw, store: Store) -> list[Raw]:
    deployment = owner_in(store, DEPLOYMENTS, replica_set)
    sets = [] if deployment is None else owned(store, REPLICA_SETS, deployment)
    return active(pod for replica_set in sets for pod in owned(store, PODS, replica_set))


class Deployments:
    """The Deployment controller, which keeps one ReplicaSet per template and performs rollouts.

    The default strategy is `RollingUpdate` with limits of 25%.
    """

    def react(self, change: StoreChange, writer: Writer) -> None:
        current = object_to_reconcile(writer.store, DEPLOYMENTS, change, makes=REPLICA_SETS)
        if change.kind is PODS and change.type == "DELETED":
            replica_set = owner_in(writer.store, REPLICA_SETS, change.now)
            deployment = replica_set and owner_in(writer.store, DEPLOYMENTS, replica_set)
            current = deployment if deployment and recreates(deployment) else None
        if current is not None:
            self._reconcile(current, writer)

    def digest(self, template: Raw) -> str:
        """Return the `pod-template-hash` of a template.

        The tag of `IMAGE` is left out. Pods' names seed their simulated noise, so it would change every measurement.
        """
        text = orjson.dumps(template, option=orjson.OPT_SORT_KEYS)
        return hashlib.sha256(text.replace(IMAGE.encode(), _REPOSITORY.encode())).hexdigest()[:8]

    def _reconcile(self, deployment: Raw, writer: Writer) -> None:
        sets = owned(writer.store, REPLICA_SETS, deployment)
        sets.sort(key=lambda replica_set: replica_set["metadata"]["creationTimestamp"])
        template = _without_hash_label(deployment["spec"]["template"])
        matching = (
            replica_set for replica_set in sets if _without_hash_label(replica_set["spec"]["template"]) == template
        )
        new = next(matching, None)
        old = [replica_set for replica_set in sets if replica_set is not new]
        if deployment["spec"].get("paused"):
            if len(scaled := [*filter(size_of, sets)] or sets[-1:]) == 1:
                _resize(scaled[0], size_of(deployment), writer)
        elif recreates(deployment) and any(
            size_of(replica_set) or counts_of(writer.store, replica_set).total for replica_set in old
        ):
            for replica_set in old:
                _resize(replica_set, 0, writer)
        else:
            new = self._roll(deployment, new, old, writer)
        self._update_status(deployment, new, writer)

    def _roll(self, deployment: Raw, new: Raw | None, old: list[Raw], writer: Writer) -> Raw:
        size = grown_size(deployment, 0 if new is None else size_of(new), old)
        new = self._create(deployment, size, writer) if new is None else _resize(new, size, writer)
        if (least := deployment["spec"].get("minReadySeconds")) != new["spec"].get("minReadySeconds"):
            new = writer.patch(REPLICA_SETS, key_of(new), {"spec": {"minReadySeconds": least}})
        for replica_set, size in zip(old, shrunk_sizes(deployment, new, old), strict=True):
            _resize(replica_set, size, writer)
        complete = count_of(new, "availableReplicas") == size_of(deployment)
        if complete and not any(size_of(replica_set) or count_of(replica_set, "replicas") for replica_set in old):
            for replica_set in old[: max(len(old) - deployment["spec"].get("revisionHistoryLimit", 10), 0)]:
                writer.delete(REPLICA_SETS, key_of(replica_set), DeleteOptions())
        return new

    def _create(self, deployment: Raw, size: int, writer: Writer) -> Raw:
        template = deployment["spec"]["template"]
        digest = self.digest(template)
        labels = (template["metadata"].get("labels") or {}) | {TEMPLATE_HASH: digest}
        selector = deployment["spec"].get("selector") or {"matchLabels": labels}
        spec = {
            "replicas": size,
            "selector": selector | {"matchLabels": (selector.get("matchLabels") or {}) | {TEMPLATE_HASH: digest}},
            "template": template | {"metadata": template["metadata"] | {"labels": labels}},
        }
        meta = {"name": f"{deployment['metadata']['name']}-{digest}", "labels": labels}
        raw = {"metadata": meta | {"ownerReferences": [reference_to(deployment)]}, "spec": spec}
        return writer.create(REPLICA_SETS, raw, namespace=deployment["metadata"]["namespace"])

    def _update_status(self, deployment: Raw, new: Raw | None, writer: Writer) -> None:
        sets = owned(writer.store, REPLICA_SETS, deployment)
        status: Raw = {
            name: sum(count_of(replica_set, name) for replica_set in sets)
            for name in ("replicas", "readyReplicas", "availableReplicas")
        }
        status["updatedReplicas"] = 0 if new is None else count_of(new, "replicas")
        status["observedGeneration"] = deployment["metadata"].get("generation", 1)
        if failures := [failure for replica_set in sets for failure in _failures(replica_set)]:
            status["conditions"] = failures[:1]
        writer.store.replace(DEPLOYMENTS, deployment | {"status": status})


def _resize(replica_set: Raw, size: int, writer: Writer) -> Raw:
    if size_of(replica_set) == size:
        return replica_set
    return writer.patch(REPLICA_SETS, key_of(replica_set), {"spec": {"replicas": size}})


def _without_hash_label(template: Raw) -> Raw:
    meta = template.get("metadata") or {}
    labels = {name: value for name, value in (meta.get("labels") or {}).items() if name != TEMPLATE_HASH}
    return template | {"metadata": meta | {"labels": labels}}


STATEFUL_SETS = kind_named("statefulsets")


class StatefulSets:
    """The StatefulSet controller, which keeps one pod per ordinal and rolls out new revisions.

    A pod is recreated only after the previous pod of that name is gone.
    """

    def __init__(self) -> None:
        self._templates: dict[tuple[str, str], Raw] = {}

    def react(self, change: StoreChange, writer: Writer) -> None:
        current = object_to_reconcile(writer.store, STATEFUL_SETS, change, makes=PODS)
        if current is not None:
            self._reconcile(current, writer)

    def _reconcile(self, owner: Raw, writer: Writer) -> None:
        update = self._revision(owner)
        status = owner.get("status") or {}
        current = status.get("currentRevision") or update
        split = ((owner["spec"].get("updateStrategy") or {}).get("rollingUpdate") or {}).get("partition", 0)
        wanted = owner["spec"].get("replicas", 1)
        pods = counts_of(writer.store, owner)
        if pods.total != wanted or pods.ordinals != wanted * (wanted - 1) // 2:  # not exactly the ordinals from 0
            namespace, name = key_of(owner)
            for ordinal in range(wanted):
                if writer.store.get(PODS, (namespace, f"{name}-{ordinal}")) is None:
                    self._make(owner, ordinal, update if ordinal >= split else current, writer)
            self._trim(owned(writer.store, PODS, owner), wanted, writer)
        if current != update and pods.total == pods.ready == wanted:
            current = self._roll(owned(writer.store, PODS, owner), update, split, writer) or update
        self._update_status(owner, current, update, writer)

    def _revision(self, owner: Raw) -> str:
        """Return the revision of a StatefulSet's current template.

        If the status already names an `updateRevision`, the first template seen under that revision keeps the name.
        """
        uid = owner["metadata"]["uid"]
        template = owner["spec"]["template"]
        named = (owner.get("status") or {}).get("updateRevision")
        if named and self._templates.setdefault((uid, named), template) == template:
            return str(named)
        digest = hashlib.sha256(orjson.dumps(template, option=orjson.OPT_SORT_KEYS)).hexdigest()[:8]
        revision = f"{owner['metadata']['name']}-{digest}"
        self._templates[uid, revision] = template
        return revision

    def _make(self, owner: Raw, ordinal: int, revision: str, writer: Writer) -> None:
        template = self._templates.get((owner["metadata"]["uid"], revision), owner["spec"]["template"])
        pod = pod_from(template, owner, name=f"{owner['metadata']['name']}-{ordinal}")
        pod["metadata"]["labels"] = (pod["metadata"].get("labels") or {}) | {REVISION: revision}
        writer.create(PODS, pod, namespace=owner["metadata"]["namespace"])

    def _trim(self, pods: list[Raw], wanted: int, writer: Writer) -> None:
        for pod in pods:
            if _ordinal(pod) >= wanted and "deletionTimestamp" not in pod["metadata"]:
                writer.delete(PODS, key_of(pod), DeleteOptions())

    def _roll(self, pods: list[Raw], update: str, split: int, writer: Writer) -> str | None:
        """Delete the outdated pod with the highest ordinal and return its revision, or None if all are updated."""
        for pod in sorted(pods, key=_ordinal, reverse=True):
            revision = (pod["metadata"].get("labels") or {}).get(REVISION)
            if revision != update and _ordinal(pod) >= split:
                writer.delete(PODS, key_of(pod), DeleteOptions())
                return str(revision)
        behind = [pod for pod in pods if pod["metadata"]["labels"].get(REVISION) != update]
        return str(behind[0]["metadata"]["labels"][REVISION]) if behind else None

    def _update_status(self, owner: Raw, current: str, update: str, writer: Writer) -> None:
        pods = counts_of(writer.store, owner)
        status = {
            "observedGeneration": owner["metadata"].get("generation", 1),
            "replicas": pods.total,
            "readyReplicas": pods.ready,
            "availableReplicas": pods.ready,
            "currentReplicas": pods.revisions[current],
            "updatedReplicas": pods.revisions[update],
            "currentRevision": current,
            "updateRevision": update,
        }
        writer.store.replace(STATEFUL_SETS, owner | {"status": status})


def _ordinal(pod: Raw) -> int:
    return int(pod["metadata"]["name"].rpartition("-")[2])
