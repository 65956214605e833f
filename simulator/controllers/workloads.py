"""The ReplicaSet, Deployment and StatefulSet controllers, and the garbage collector."""

import hashlib
from collections.abc import Iterable

import orjson

from simulator.kube.objects import KINDS, Raw, ServedKind
from simulator.kube.store import Store, StoreChange, controller_of, key_of
from simulator.kube.writes import ENDED, PODS, DeleteOptions, Writer, is_ready


def kind_named(plural: str, group: str = "apps") -> ServedKind:
    """Look up a kind by its plural name."""
    return next(kind for kind in KINDS if kind.plural == plural and kind.group == group)


def owned(store: Store, kind: ServedKind, owner: Raw) -> list[Raw]:
    """Return the objects of `kind` whose controller is `owner`."""
    return store.owned(kind, owner["metadata"]["uid"])


def owner_in(store: Store, kind: ServedKind, raw: Raw) -> Raw | None:
    """Return the controller of `raw` if it exists and is of `kind`."""
    reference = controller_of(raw)
    if reference is None or reference["kind"] != kind.name:
        return None
    owner = store.get(kind, (raw["metadata"].get("namespace", ""), reference["name"]))
    return owner if owner is not None and owner["metadata"]["uid"] == reference["uid"] else None


def object_to_reconcile(store: Store, kind: ServedKind, change: StoreChange, *, makes: ServedKind) -> Raw | None:
    """Return the `kind` object to reconcile: the changed one or its owner; None if absent or terminating."""
    raw = change.now if change.kind is kind else None
    if change.kind is makes:
        raw = owner_in(store, kind, change.now)
    current = None if raw is None else store.get(kind, key_of(raw))
    return None if current is None or "deletionTimestamp" in current["metadata"] else current


def reference_to(owner: Raw) -> Raw:
    """Return a controller reference."""
    head = {"apiVersion": owner["apiVersion"], "kind": owner["kind"], "controller": True}
    return head | {name: owner["metadata"][name] for name in ("name", "uid")}


def active(pods: Iterable[Raw]) -> list[Raw]:
    """Return the pods that count as replicas: neither terminating nor completed."""
    return [
        pod
        for pod in pods
        if "deletionTimestamp" not in pod["metadata"] and (pod.get("status") or {}).get("phase") not in ENDED
    ]


def pod_from(template: Raw, owner: Raw, **meta: str) -> Raw:
    """Return a new pod made from a template."""
    stamped = (template.get("metadata") or {}) | meta | {"ownerReferences": [reference_to(owner)]}
    return {"apiVersion": "v1", "kind": PODS.name, "metadata": stamped, "spec": template["spec"]}


class GarbageCollectorController:
    """Deletes the dependents of a deleted object; pods get their grace period."""

    def react(self, change: StoreChange, writer: Writer) -> None:
        """Delete the dependents of a removed object."""
        if change.type != "DELETED":
            return
        for kind, key in writer.store.dependents(change.now["metadata"]["uid"]):
            writer.delete(kind, key, DeleteOptions())


REPLICA_SETS = kind_named("replicasets")


class ReplicaSets:
    """Replaces missing and terminating pods; scales down by deleting unready and young pods first."""

    def react(self, change: StoreChange, writer: Writer) -> None:
        """Reconcile the affected ReplicaSet."""
        current = object_to_reconcile(writer.store, REPLICA_SETS, change, makes=PODS)
        if current is not None:
            self._reconcile(current, writer)

    def naming(self, replica_set: str) -> dict[str, str]:
        """Return the metadata that names a ReplicaSet's next pod."""
        return {"generateName": f"{replica_set}-"}

    def _reconcile(self, replica_set: Raw, writer: Writer) -> None:
        pods = active(owned(writer.store, PODS, replica_set))
        wanted = replica_set["spec"].get("replicas", 1)
        namespace, name = key_of(replica_set)
        for _ in range(wanted - len(pods)):
            pod = pod_from(replica_set["spec"]["template"], replica_set, **self.naming(name))
            writer.create(PODS, pod, namespace=namespace)
        for pod in _surplus(pods, len(pods) - wanted):
            writer.delete(PODS, key_of(pod), DeleteOptions())
        self._update_status(replica_set, writer)

    def _update_status(self, replica_set: Raw, writer: Writer) -> None:
        pods = active(owned(writer.store, PODS, replica_set))
        ready = sum(map(is_ready, pods))
        counts = {"replicas": len(pods), "fullyLabeledReplicas": len(pods)}
        status = counts | {"readyReplicas": ready, "availableReplicas": ready}
        seen = {"observedGeneration": replica_set["metadata"].get("generation", 1)}
        writer.store.replace(REPLICA_SETS, replica_set | {"status": status | seen})


def _surplus(pods: list[Raw], count: int) -> list[Raw]:
    if count <= 0:
        return []
    order = sorted(pods, key=lambda pod: (not is_ready(pod), pod["metadata"]["creationTimestamp"]), reverse=True)
    return order[:count]


DEPLOYMENTS = kind_named("deployments")
_HASH = "pod-template-hash"


class Deployments:
    """Keeps one ReplicaSet per template: the new one surges to full size, old ones shrink as it becomes ready."""

    def react(self, change: StoreChange, writer: Writer) -> None:
        """Reconcile the affected Deployment."""
        current = object_to_reconcile(writer.store, DEPLOYMENTS, change, makes=REPLICA_SETS)
        if current is not None:
            self._reconcile(current, writer)

    def _reconcile(self, deployment: Raw, writer: Writer) -> None:
        sets = owned(writer.store, REPLICA_SETS, deployment)
        wanted = deployment["spec"].get("replicas", 1)
        template = deployment["spec"]["template"]
        new = next(
            (
                entry
                for entry in sets
                if _without_hash_label(entry["spec"]["template"]) == _without_hash_label(template)
            ),
            None,
        )
        new = self._scaled(new, wanted, writer) if new is not None else self._made(deployment, writer)
        left = wanted - (new.get("status") or {}).get("readyReplicas", 0)
        for old in sets:
            if old["metadata"]["uid"] != new["metadata"]["uid"]:
                left = max(min(left, old["spec"].get("replicas", 1)), 0)
                self._scaled(old, left, writer)
        self._update_status(deployment, new, writer)

    def _made(self, deployment: Raw, writer: Writer) -> Raw:
        template = deployment["spec"]["template"]
        digest = hashlib.sha256(orjson.dumps(template, option=orjson.OPT_SORT_KEYS)).hexdigest()[:8]
        labels = (template["metadata"].get("labels") or {}) | {_HASH: digest}
        spec = {
            "replicas": deployment["spec"].get("replicas", 1),
            "selector": {"matchLabels": labels},
            "template": template | {"metadata": template["metadata"] | {"labels": labels}},
        }
        meta = {"name": f"{deployment['metadata']['name']}-{digest}", "labels": labels}
        raw = {"metadata": meta | {"ownerReferences": [reference_to(deployment)]}, "spec": spec}
        return writer.create(REPLICA_SETS, raw, namespace=deployment["metadata"]["namespace"])

    def _scaled(self, replica_set: Raw, wanted: int, writer: Writer) -> Raw:
        if replica_set["spec"].get("replicas", 1) == wanted:
            return replica_set
        patch = {"spec": {"replicas": wanted}}
        return writer.patch(REPLICA_SETS, key_of(replica_set), patch)

    def _update_status(self, deployment: Raw, new: Raw, writer: Writer) -> None:
        sets = owned(writer.store, REPLICA_SETS, deployment)
        status: Raw = {
            name: sum((entry.get("status") or {}).get(name, 0) for entry in sets)
            for name in ("replicas", "readyReplicas", "availableReplicas")
        }
        new = writer.require(REPLICA_SETS, key_of(new))
        status["updatedReplicas"] = (new.get("status") or {}).get("replicas", 0)
        status["observedGeneration"] = deployment["metadata"].get("generation", 1)
        writer.store.replace(DEPLOYMENTS, deployment | {"status": status})


def _without_hash_label(template: Raw) -> Raw:
    """Return a template without its `pod-template-hash` label."""
    meta = template.get("metadata") or {}
    labels = {name: value for name, value in (meta.get("labels") or {}).items() if name != _HASH}
    return template | {"metadata": meta | {"labels": labels}}


STATEFUL_SETS = kind_named("statefulsets")
REVISION = "controller-revision-hash"


class StatefulSets:
    """Keeps one pod per ordinal, recreates it once its predecessor is gone, and rolls out new revisions."""

    def __init__(self) -> None:
        self._templates: dict[tuple[str, str], Raw] = {}

    def react(self, change: StoreChange, writer: Writer) -> None:
        """Reconcile the affected StatefulSet."""
        current = object_to_reconcile(writer.store, STATEFUL_SETS, change, makes=PODS)
        if current is not None:
            self._reconcile(current, writer)

    def _reconcile(self, owner: Raw, writer: Writer) -> None:
        update = self._revision(owner)
        status = owner.get("status") or {}
        current = status.get("currentRevision") or update
        split = ((owner["spec"].get("updateStrategy") or {}).get("rollingUpdate") or {}).get("partition", 0)
        wanted = owner["spec"].get("replicas", 1)
        namespace, name = key_of(owner)
        for ordinal in range(wanted):
            if writer.store.get(PODS, (namespace, f"{name}-{ordinal}")) is None:
                self._make(owner, ordinal, update if ordinal >= split else current, writer)
        pods = owned(writer.store, PODS, owner)
        self._trim(pods, wanted, writer)
        if current != update and len(pods) == wanted and all(is_ready(pod) for pod in pods):
            current = self._roll(pods, update, split, writer) or update
        self._update_status(owner, current, update, writer)

    def _revision(self, owner: Raw) -> str:
        """Return the revision of the current template; the first template seen takes the revision in the status."""
        uid, template = owner["metadata"]["uid"], owner["spec"]["template"]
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
        pods = owned(writer.store, PODS, owner)
        revisions = [(pod["metadata"].get("labels") or {}).get(REVISION) for pod in pods]
        ready = sum(map(is_ready, pods))
        status = {
            "observedGeneration": owner["metadata"].get("generation", 1),
            "replicas": len(pods),
            "readyReplicas": ready,
            "availableReplicas": ready,
            "currentReplicas": revisions.count(current),
            "updatedReplicas": revisions.count(update),
            "currentRevision": current,
            "updateRevision": update,
        }
        writer.store.replace(STATEFUL_SETS, owner | {"status": status})


def _ordinal(pod: Raw) -> int:
    return int(pod["metadata"]["name"].rpartition("-")[2])
