"""Write operations of the in-memory API server: create, update, patch, delete, bind and evict.

Defaults are filled in only for fields that Bayplan reads.
"""

from collections.abc import Callable
from dataclasses import dataclass, field, replace

from simulator.kube.enrolment import enrol
from simulator.kube.objects import (
    Failure,
    FailureCause,
    Raw,
    ServedKind,
    bad_request,
    conflict,
    invalid,
    kind_named,
    merged,
    not_found,
    seconds,
    timestamp,
)
from simulator.kube.quotas import check_quotas
from simulator.kube.steering import steer
from simulator.kube.store import Key, Store, key_of
from sources.kube.decode.fields import label_selector
from sources.runtime import Clock

_PRIORITY_CLASSES = kind_named("priorityclasses")
_POD_DEFAULTS: Raw = {
    "schedulerName": "default-scheduler",
    "terminationGracePeriodSeconds": 30,
    "restartPolicy": "Always",
}
_BUILT_IN_PRIORITIES = {"system-cluster-critical": 2_000_000_000, "system-node-critical": 2_000_001_000}
NAMESPACES = kind_named("namespaces")
PODS = kind_named("pods")
ENDED = ("Succeeded", "Failed")
_GATED = {"reason": "SchedulingGated", "message": "Scheduling is blocked due to non-empty scheduling gates"}
_EVICTING = {"reason": "EvictionByEvictionAPI", "message": "Eviction API: evicting"}
_SERVER_OWNED = ("uid", "creationTimestamp", "generation", "deletionTimestamp", "deletionGracePeriodSeconds")
PDBS = kind_named("poddisruptionbudgets")
_LARGEST_DISRUPTED = 2000  # MaxDisruptedPodSize
TWO_PDBS = "This pod has more than one PodDisruptionBudget, which the eviction subresource does not support."
REFUSED = "Cannot evict pod as it would violate the pod's disruption budget."


def admit(kind: ServedKind, raw: Raw, store: Store) -> Raw:
    """Return a new object with defaults filled in, such as a pod's scheduler, grace period, priority and phase."""
    if kind.plural != "pods" or kind.group:
        return raw
    spec = _POD_DEFAULTS | (raw.get("spec") or {})
    spec |= _priority(spec.get("priorityClassName"), store)
    return raw | {"spec": spec, "status": {"phase": "Pending", "qosClass": "Burstable"}}


def _priority(name: str | None, store: Store) -> Raw:
    """Return `priority` and `preemptionPolicy` of the named PriorityClass, or of the default one."""
    preempts = {"preemptionPolicy": "PreemptLowerPriority"}
    if name in _BUILT_IN_PRIORITIES:
        return {"priority": _BUILT_IN_PRIORITIES[name]} | preempts
    for entry in store.all(_PRIORITY_CLASSES):
        if entry["metadata"]["name"] == name or (name is None and entry.get("globalDefault")):
            policy = entry.get("preemptionPolicy", preempts["preemptionPolicy"])
            return {"priority": int(entry["value"]), "preemptionPolicy": policy}
    return {"priority": 0} | preempts


@dataclass(frozen=True, slots=True, kw_only=True)
class DeleteOptions:
    """The options of a deletion; if `grace` is None, the pod's own grace period applies."""

    grace: int | None = None
    uid: str | None = None
    resource_version: str | None = None
    dry_run: bool = False

    @staticmethod
    def of(body: object, query: dict[str, str]) -> DeleteOptions:
        """Parse a DeleteOptions body; `dryRun` may be in the body or in the query."""
        raw: Raw = body if isinstance(body, dict) else {}
        preconditions = raw.get("preconditions") or {}
        return DeleteOptions(
            grace=raw.get("gracePeriodSeconds"),
            uid=preconditions.get("uid"),
            resource_version=preconditions.get("resourceVersion"),
            dry_run="All" in (raw.get("dryRun") or ()) or query.get("dryRun") == "All",
        )


@dataclass(frozen=True, slots=True, kw_only=True)
class Writer:
    """The server's write operations. `later` runs an action after a simulated delay, under the server's lock.

    On `lost_nodes` no kubelet runs, so pods there neither start nor finish terminating.
    """

    store: Store
    clock: Clock
    later: Callable[[float, Callable[[], None]], None]
    lost_nodes: set[str] = field(default_factory=set)
    pod_webhooks: list[Callable[[Raw], Raw]] = field(default_factory=list)

    def require(self, kind: ServedKind, key: Key) -> Raw:
        """Return an object, or fail with 404."""
        raw = self.store.get(kind, key)
        if raw is None:
            raise not_found(kind.qualified, key[1])
        return raw

    def put(self, raw: Raw, kind: ServedKind) -> Raw:
        """Write an object verbatim for test setup, including its status. Its namespace is created if needed."""
        meta = raw["metadata"]
        if kind.namespaced:
            raw = raw | {"metadata": {"namespace": "default"} | meta}
            self.add_namespace(raw["metadata"]["namespace"])
        before = self.store.get(kind, key_of(raw))
        if before is None:
            return self.store.add(kind, raw)
        kept = {name: before["metadata"][name] for name in _SERVER_OWNED if name in before["metadata"]}
        head = {"apiVersion": kind.api_version, "kind": kind.name}
        versioned = {"resourceVersion": before["metadata"]["resourceVersion"]}
        meta = kept | raw["metadata"] | versioned
        if _spec_was_edited(kind, before, raw):
            meta["generation"] = max(meta.get("generation", 1), kept.get("generation", 1) + 1)
        return self.store.replace(kind, head | raw | {"metadata": meta})

    def add_namespace(self, name: str) -> None:
        """Make sure that a namespace exists."""
        if self.store.get(NAMESPACES, ("", name)) is None:
            labels = {"kubernetes.io/metadata.name": name}
            self.store.add(NAMESPACES, {"metadata": {"name": name, "labels": labels}, "status": {"phase": "Active"}})

    def create(self, kind: ServedKind, raw: Raw, *, namespace: str | None, dry_run: bool = False) -> Raw:
        """Create an object on behalf of a client, with validation and defaults."""
        meta = self._new_metadata(kind, raw, namespace)
        key = (meta.get("namespace", ""), meta["name"])
        if self.store.get(kind, key) is not None:
            details = {"name": key[1], "kind": kind.plural}
            raise Failure(409, "AlreadyExists", f'{kind.qualified} "{key[1]}" already exists', details=details)
        if kind.namespaced and self.store.get(NAMESPACES, ("", key[0])) is None:
            raise not_found("namespaces", key[0])
        content = {name: value for name, value in raw.items() if name != "status" or not kind.status}
        admitted = enrol(kind, admit(kind, content | {"metadata": meta}, self.store), self.store)
        wanted = self.steered(kind, admitted, dry_run=dry_run)
        if kind is PODS:
            check_quotas(wanted, self.store)
        return wanted if dry_run else self.store.add(kind, wanted)

    def steered(self, kind: ServedKind, raw: Raw, *, dry_run: bool = False) -> Raw:
        """Return a new object as the steering webhook leaves it. A gated pod gets the condition that says so."""
        raw = steer(kind, raw, self.store, self.pod_webhooks, dry_run=dry_run)
        if kind is not PODS or not raw["spec"].get("schedulingGates"):
            return raw
        status = with_condition(raw["status"], "PodScheduled", "False", at=self.clock.now(), **_GATED)
        return raw | {"status": status}

    def _new_metadata(self, kind: ServedKind, raw: Raw, namespace: str | None) -> Raw:
        given = raw.get("metadata") or {}
        _check_kind(kind, raw)
        if given.get("resourceVersion"):
            raise bad_request("resourceVersion should not be set on objects to be created")
        if given.get("namespace") not in {None, namespace}:
            raise bad_request(
                f"the namespace of the provided object ({given['namespace']}) does not match the namespace sent on "
                f"the request ({namespace})"
            )
        meta = {name: value for name, value in given.items() if name not in _SERVER_OWNED}
        if kind.namespaced:
            meta["namespace"] = namespace
        if not meta.get("name") and meta.get("generateName"):
            meta["name"] = f"{meta['generateName']}{self.store.version:05x}"
        if not meta.get("name"):
            raise invalid(kind.qualified, "", "metadata.name: Required value: name or generateName is required")
        return meta

    def update(self, kind: ServedKind, key: Key, raw: Raw, *, subresource: str = "", dry_run: bool = False) -> Raw:
        """Replace an object or its status, subject to the UID and resourceVersion that the client sent."""
        current = self.require(kind, key)
        _check_kind(kind, raw)
        given = raw.get("metadata") or {}
        if given.get("name") != key[1]:
            raise bad_request(
                f"the name of the object ({given.get('name')}) does not match the name on the URL ({key[1]})"
            )
        _check_version(kind, current, given)
        wanted = _composed(kind, current, raw, subresource)
        if wanted == current:
            return current
        if kind is PODS and _ungated(current, wanted) != wanted.get("spec"):
            raise invalid(kind.qualified, key[1], "spec: Forbidden: pod updates may not change fields of the spec here")
        # A Deployment's annotations count too, because they are copied to its ReplicaSets.
        annotated = wanted["metadata"].get("annotations") != current["metadata"].get("annotations")
        if (annotated and kind.name == "Deployment") or _without(
            wanted, "metadata", "status" if kind.status else ""
        ) != _without(current, "metadata", "status" if kind.status else ""):
            wanted["metadata"]["generation"] = current["metadata"].get("generation", 1) + 1
        if dry_run:
            return wanted
        written = self.store.replace(kind, wanted)
        return self._remove_if_finalized(kind, written)

    def patch(self, kind: ServedKind, key: Key, patch: Raw, *, subresource: str = "", dry_run: bool = False) -> Raw:
        """Apply a JSON merge patch.

        A mismatched resourceVersion fails with 409. If only the UID is mismatched, the patch fails with 422.
        """
        current = self.require(kind, key)
        wanted = merged(current, patch)
        given = wanted.get("metadata") or {}
        meta = current["metadata"]
        if given.get("uid") not in {None, "", meta["uid"]} and given.get("resourceVersion") == meta["resourceVersion"]:
            raise invalid(kind.qualified, key[1], f'metadata.uid: Invalid value: "{given["uid"]}": field is immutable')
        return self.update(kind, key, wanted, subresource=subresource, dry_run=dry_run)

    def delete(self, kind: ServedKind, key: Key, options: DeleteOptions) -> Raw:
        """Delete an object.

        Pods are removed after their grace period. Other objects are removed as soon as they have no finalizers.
        """
        current = self.require(kind, key)
        self.check_preconditions(kind, current, options)
        grace = _grace(current, options) if kind is PODS else 0
        if options.dry_run:
            return current
        if grace == 0 and not current["metadata"].get("finalizers"):
            return self.store.remove(kind, key)
        return self._terminate(kind, current, grace)

    def check_preconditions(self, kind: ServedKind, current: Raw, options: DeleteOptions) -> None:
        """Fail with 409 if the UID or resourceVersion precondition does not match."""
        meta = current["metadata"]
        for what, wanted, seen in (
            ("UID", options.uid, meta["uid"]),
            ("ResourceVersion", options.resource_version, meta["resourceVersion"]),
        ):
            if wanted and wanted != seen:
                why = f"the {what} in the precondition ({wanted}) does not match the {what} in record ({seen})"
                raise conflict(
                    kind.qualified, meta["name"], f"{why}. The object might have been deleted and then recreated"
                )

    def bind(self, key: Key, node: str) -> Raw:
        pod = self.require(PODS, key)
        if pod["spec"].get("nodeName"):
            raise conflict(
                "pods/binding", key[1], f"pod {key[1]} is already assigned to node {pod['spec']['nodeName']!r}"
            )
        if pod["metadata"].get("deletionTimestamp") or pod["spec"].get("schedulingGates"):
            raise conflict("pods/binding", key[1], f"pod {key[1]} is being deleted or gated")
        status = {name: value for name, value in (pod.get("status") or {}).items() if name != "nominatedNodeName"}
        status = with_condition(status, "PodScheduled", "True", at=self.clock.now())
        return self.store.replace(PODS, pod | {"spec": pod["spec"] | {"nodeName": node}, "status": status})

    def set_condition(self, pod: Raw, kind: str, value: str, **more: str) -> None:
        status = with_condition(pod.get("status") or {}, kind, value, at=self.clock.now(), **more)
        self.store.replace(PODS, pod | {"status": status})

    def _terminate(self, kind: ServedKind, current: Raw, grace: int) -> Raw:
        meta = dict(current["metadata"])
        ends = self.clock.now() + grace
        if "deletionTimestamp" in meta and seconds(meta["deletionTimestamp"]) <= ends:
            return current
        meta |= {"deletionTimestamp": timestamp(ends), "deletionGracePeriodSeconds": grace}
        written = self.store.replace(kind, current | {"metadata": meta})
        self.later(grace, lambda: self._finish(kind, key_of(current), meta["uid"]))
        return written

    def _finish(self, kind: ServedKind, key: Key, uid: str) -> None:
        current = self.store.get(kind, key)
        if current is not None and current["metadata"]["uid"] == uid:
            if kind is PODS and current["spec"].get("nodeName") in self.lost_nodes:
                return
            meta = current["metadata"] | {"deletionGracePeriodSeconds": 0}
            self._remove_if_finalized(kind, self.store.replace(kind, current | {"metadata": meta}))

    def _remove_if_finalized(self, kind: ServedKind, raw: Raw) -> Raw:
        """Remove a terminating object if its grace period is over and it has no finalizers."""
        meta = raw["metadata"]
        over = "deletionTimestamp" in meta and meta.get("deletionGracePeriodSeconds", 0) == 0
        return self.store.remove(kind, key_of(raw)) if over and not meta.get("finalizers") else raw


def with_condition(status: Raw, kind: str, value: str, *, at: float, **more: str) -> Raw:
    """Return `status` with one condition set. The transition time is updated only if the value changes."""
    others = [entry for entry in status.get("conditions") or () if entry["type"] != kind]
    old = next((entry for entry in status.get("conditions") or () if entry["type"] == kind), None)
    same = old is not None and old["status"] == value
    since = old["lastTransitionTime"] if same and old is not None else timestamp(at)
    return status | {"conditions": [*others, {"type": kind, "status": value, "lastTransitionTime": since} | more]}


def _composed(kind: ServedKind, current: Raw, raw: Raw, subresource: str) -> Raw:
    if subresource == "status":
        return current | {"status": raw.get("status") or {}}
    meta = {name: value for name, value in raw["metadata"].items() if name not in _SERVER_OWNED}
    owned = (*_SERVER_OWNED, "resourceVersion", *(("namespace",) if kind.namespaced else ()))
    kept = {name: current["metadata"][name] for name in owned if name in current["metadata"]}
    wanted = {"apiVersion": kind.api_version, "kind": kind.name} | raw | {"metadata": meta | kept}
    if kind.status:
        wanted.pop("status", None)
        wanted |= {"status": current["status"]} if "status" in current else {}
    return wanted


def _ungated(current: Raw, wanted: Raw) -> Raw | None:
    """Return the spec of the pod `current`, without the scheduling gates that the update `wanted` removes.

    Removing gates is the only change to a pod's spec that this server allows.
    """
    spec = current.get("spec")
    if spec is None or "schedulingGates" not in spec:
        return spec
    left = (wanted.get("spec") or {}).get("schedulingGates")
    rest = {name: value for name, value in spec.items() if name != "schedulingGates"}
    kept = [gate for gate in spec["schedulingGates"] if gate in (left or ())]
    return rest if left is None else rest | {"schedulingGates": kept}


def _spec_was_edited(kind: ServedKind, before: Raw, after: Raw) -> bool:
    """Return whether a pod's spec changed (other than by binding) or a ReplicaSet's template changed."""
    old = before.get("spec") or {}
    new = after.get("spec") or {}
    if kind is PODS:
        return _without(old, "nodeName") != _without(new, "nodeName")
    return kind.name == "ReplicaSet" and old.get("template") != new.get("template")


def _check_kind(kind: ServedKind, raw: Raw) -> None:
    seen = (raw.get("apiVersion", kind.api_version), raw.get("kind", kind.name))
    if seen != (kind.api_version, kind.name):
        raise bad_request(f"{seen[1]} in {seen[0]} was sent to the endpoint of {kind.name} in {kind.api_version}")


def _check_version(kind: ServedKind, current: Raw, given: Raw) -> None:
    meta = current["metadata"]
    name = current["metadata"]["name"]
    if given.get("uid") not in {None, "", meta["uid"]}:
        why = f"Precondition failed: UID in precondition: {given['uid']}, UID in object meta: {meta['uid']}"
        raise conflict(kind.qualified, name, why)
    if not given.get("resourceVersion") and kind.conditional:
        raise invalid(
            kind.qualified, name, "metadata.resourceVersion: Invalid value: 0: must be specified for an update"
        )
    if given.get("resourceVersion") and given["resourceVersion"] != meta["resourceVersion"]:
        why = "the object has been modified; please apply your changes to the latest version and try again"
        raise conflict(kind.qualified, name, why)


def _grace(pod: Raw, options: DeleteOptions) -> int:
    spec = pod.get("spec") or {}
    if not spec.get("nodeName") or (pod.get("status") or {}).get("phase") in ENDED:
        return 0
    wanted = options.grace if options.grace is not None else spec.get("terminationGracePeriodSeconds", 30)
    return int(wanted) if wanted >= 0 else 1


def _without(raw: Raw, *names: str) -> Raw:
    return {name: value for name, value in raw.items() if name not in names}


def evict(writer: Writer, key: Key, body: Raw, query: dict[str, str]) -> Raw:
    """Evict a pod and return a success Status. Evicting a pod that is already terminating also succeeds.

    The order of checks and the messages are those observed on kube-apiserver 1.37.2.
    """
    name = (body.get("metadata") or {}).get("name")
    if name != key[1]:
        raise bad_request(f"name in URL ({key[1]}) does not match name in Eviction object ({name})")
    options = DeleteOptions.of(body.get("deleteOptions"), query)
    pod = writer.require(PODS, key)
    if not _ignores_pdbs(pod):
        pdbs = matching_pdbs(writer, pod)
        if len(pdbs) > 1:
            raise Failure(500, "", TWO_PDBS)
        if pdbs and not _unhealthy_and_free(pod, pdbs[0]):
            _charge_pdb(writer, pdbs[0], key[1], dry_run=options.dry_run)
    # As in kube-apiserver, preconditions come after the PDB, so a wrong UID still uses up a disruption.
    writer.check_preconditions(PODS, pod, options)
    if not options.dry_run:
        writer.set_condition(pod, "DisruptionTarget", "True", **_EVICTING)
        writer.delete(PODS, key, replace(options, resource_version=None))
    return {"kind": "Status", "apiVersion": "v1", "metadata": {}, "status": "Success", "code": 201}


def is_ready(pod: Raw) -> bool:
    conditions = (pod.get("status") or {}).get("conditions") or ()
    return any(entry["type"] == "Ready" and entry["status"] == "True" for entry in conditions)


def matching_pdbs(writer: Writer, pod: Raw) -> list[Raw]:
    """Return the PDBs of the pod's namespace that select it."""
    labels = pod["metadata"].get("labels") or {}
    found = []
    for pdb in writer.store.all(PDBS, pod["metadata"]["namespace"]):
        selector = label_selector(pdb["spec"].get("selector"))
        if selector is not None and selector.matches(labels):
            found.append(pdb)
    return found


def _ignores_pdbs(pod: Raw) -> bool:
    phase = (pod.get("status") or {}).get("phase")
    return phase in {*ENDED, "Pending"} or "deletionTimestamp" in pod["metadata"]


def _unhealthy_and_free(pod: Raw, pdb: Raw) -> bool:
    if is_ready(pod):
        return False
    status = pdb.get("status") or {}
    wanted = status.get("desiredHealthy", 0)
    always = bool(pdb["spec"].get("unhealthyPodEvictionPolicy") == "AlwaysAllow")
    return always or bool(status.get("currentHealthy", 0) >= wanted > 0)


def _charge_pdb(writer: Writer, pdb: Raw, pod: str, *, dry_run: bool) -> None:
    """Count one disruption against the PDB, or fail if it allows no more disruptions."""
    status = pdb.get("status") or {}
    name = pdb["metadata"]["name"]
    allowed = status.get("disruptionsAllowed", 0)
    if status.get("observedGeneration", 0) < pdb["metadata"].get("generation", 0):
        raise _pdb_failure(429, f"The disruption budget {name} is still being processed by the server.", retry_after=10)
    if allowed < 0 or len(status.get("disruptedPods") or {}) > _LARGEST_DISRUPTED:
        raise _pdb_failure(403, f"The disruption budget {name} does not allow evicting pods currently")
    if allowed == 0:
        wanted = status.get("desiredHealthy", 0)
        seen = status.get("currentHealthy", 0)
        raise _pdb_failure(429, f"The disruption budget {name} needs {wanted} healthy pods and has {seen} currently")
    if not dry_run:
        disrupted = (status.get("disruptedPods") or {}) | {pod: timestamp(writer.clock.now())}
        taken = status | {"disruptionsAllowed": allowed - 1, "disruptedPods": disrupted}
        writer.store.replace(PDBS, pdb | {"status": taken})


def _pdb_failure(status: int, why: str, *, retry_after: int = 0) -> Failure:
    reason = "TooManyRequests" if status == 429 else "Forbidden"  # noqa: PLR2004  # HTTP's own number
    return Failure(status, reason, REFUSED, (FailureCause("DisruptionBudget", why),), retry_after)
