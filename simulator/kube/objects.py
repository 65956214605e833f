"""The object model of the in-memory API server: JSON helpers, Status errors, resource kinds and request paths."""

from dataclasses import dataclass, field
from datetime import UTC, datetime
from functools import lru_cache
from typing import Any

import orjson

type Raw = dict[str, Any]
_LAST_SECOND = 253_402_300_799  # of the year 9999; a pod's grace period may be longer


def copied(value: Any) -> Any:  # noqa: ANN401  # any JSON value
    """Return a deep copy made by a JSON round trip. Values that JSON cannot encode raise an error."""
    return orjson.loads(orjson.dumps(value))


def merged(target: Any, patch: Any) -> Any:  # noqa: ANN401  # any JSON values
    """Return `target` with a JSON merge patch (RFC 7386) applied."""
    if not isinstance(patch, dict):
        return patch
    result = dict(target) if isinstance(target, dict) else {}
    for key, value in patch.items():
        if value is None:
            result.pop(key, None)
        else:
            result[key] = merged(result.get(key), value)
    return result


def timestamp(seconds: float) -> str:
    """Format Unix seconds as an API timestamp, truncated to whole seconds like the API server's."""
    return _formatted(int(min(seconds, _LAST_SECOND)))


@lru_cache(maxsize=1024)
def _formatted(seconds: int) -> str:
    return datetime.fromtimestamp(seconds, UTC).strftime("%Y-%m-%dT%H:%M:%SZ")


def seconds(text: str) -> float:
    return datetime.fromisoformat(text).timestamp()


@dataclass(frozen=True, slots=True)
class FailureCause:
    """One entry of `details.causes`."""

    type: str
    message: str


@dataclass(slots=True)
class Failure(Exception):  # noqa: N818  # it is Kubernetes' word: a Status with status "Failure"
    """An error response. A non-zero `retry_after` also sets the Retry-After header."""

    status: int
    reason: str
    message: str
    causes: tuple[FailureCause, ...] = ()
    retry_after: int = 0
    details: dict[str, Any] = field(default_factory=dict)

    def body(self) -> dict[str, Any]:
        details = dict(self.details)
        if self.causes:
            details["causes"] = [{"reason": cause.type, "message": cause.message} for cause in self.causes]
        if self.retry_after:
            details["retryAfterSeconds"] = self.retry_after
        return {
            "kind": "Status",
            "apiVersion": "v1",
            "metadata": {},
            "status": "Failure",
            "message": self.message,
            "reason": self.reason,
            "details": details,
            "code": self.status,
        }


def not_found(plural: str, name: str) -> Failure:
    """Return the error for an object that does not exist."""
    return Failure(404, "NotFound", f'{plural} "{name}" not found', details={"name": name, "kind": plural})


def conflict(plural: str, name: str, why: str) -> Failure:
    message = f'Operation cannot be fulfilled on {plural} "{name}": {why}'
    return Failure(409, "Conflict", message, details={"name": name, "kind": plural})


def invalid(plural: str, name: str, why: str) -> Failure:
    """Return the error for an object that fails validation."""
    return Failure(422, "Invalid", f'{plural} "{name}" is invalid: {why}', details={"name": name, "kind": plural})


def bad_request(why: str) -> Failure:
    return Failure(400, "BadRequest", why)


def too_many_requests() -> Failure:
    """Return the error that API Priority and Fairness sends under overload."""
    return Failure(429, "TooManyRequests", "Too many requests, please try again later.", retry_after=1)


def expired(why: str) -> Failure:
    """Return the error for a resource version that has been compacted."""
    return Failure(410, "Expired", why)


@dataclass(frozen=True, slots=True, kw_only=True)
class ServedKind:
    """A resource kind that the server supports.

    If `status` is set, it has a status subresource, and its main endpoint ignores status changes. If `conditional` is
    set, an update must carry a resourceVersion, as for Leases, PDBs and Bayplan's custom resources.
    """

    group: str
    version: str
    plural: str
    name: str
    namespaced: bool = True
    status: bool = False
    conditional: bool = False

    def __hash__(self) -> int:
        # Every access to the store looks a kind up; the generated hash would build a tuple of all fields.
        return hash(self.plural)

    @property
    def api_version(self) -> str:
        return f"{self.group}/{self.version}" if self.group else self.version

    @property
    def qualified(self) -> str:
        """Return the name used in error messages, such as `leases.coordination.k8s.io`."""
        return f"{self.plural}.{self.group}" if self.group else self.plural

    @property
    def custom(self) -> bool:
        """Whether this is one of Bayplan's custom resources."""
        return self.group == "bayplan.dev"


@dataclass(frozen=True, slots=True, kw_only=True)
class Target:
    """A parsed request path. `name` is None for a collection; `namespace` is None at cluster scope."""

    kind: ServedKind
    namespace: str | None = None
    name: str | None = None
    subresource: str = ""


def _kinds(group: str, version: str, rows: str, *, conditional: bool = False) -> list[ServedKind]:
    """Parse rows of the form `plural Kind [cluster] [status]`."""
    kinds = []
    for row in rows.strip().splitlines():
        plural, name, *flags = row.split()
        kinds.append(
            ServedKind(
                group=group,
                version=version,
                plural=plural,
                name=name,
                namespaced="cluster" not in flags,
                status="status" in flags,
                conditional=conditional or "conditional" in flags,
            )
        )
    return kinds


_CORE = """
nodes Node cluster status
namespaces Namespace cluster status
persistentvolumes PersistentVolume cluster status
pods Pod status
persistentvolumeclaims PersistentVolumeClaim status
replicationcontrollers ReplicationController status
services Service status
resourcequotas ResourceQuota status
configmaps ConfigMap
secrets Secret
serviceaccounts ServiceAccount
events Event
"""
_APPS = """
deployments Deployment status
replicasets ReplicaSet status
statefulsets StatefulSet status
daemonsets DaemonSet status
controllerrevisions ControllerRevision
"""
_BATCH = """
jobs Job status
cronjobs CronJob status
"""
_STORAGE = """
storageclasses StorageClass cluster
csinodes CSINode cluster
csidrivers CSIDriver cluster
volumeattachments VolumeAttachment cluster status
"""
_ADMISSION = """
validatingadmissionpolicies ValidatingAdmissionPolicy cluster status
validatingadmissionpolicybindings ValidatingAdmissionPolicyBinding cluster
validatingwebhookconfigurations ValidatingWebhookConfiguration cluster
"""
_DEVICES = """
deviceclasses DeviceClass cluster
devicetaintrules DeviceTaintRule cluster
resourceslices ResourceSlice cluster
resourceclaims ResourceClaim status
resourceclaimtemplates ResourceClaimTemplate
"""
_BAYPLAN = """
evictionrecords EvictionRecord
deschedulerreports DeschedulerReport
placementplans PlacementPlan
planslots PlanSlot
enrolments Enrolment
evictionholds EvictionHold
"""

KINDS: tuple[ServedKind, ...] = (
    *_kinds("", "v1", _CORE),
    *_kinds("apps", "v1", _APPS),
    *_kinds("batch", "v1", _BATCH),
    *_kinds("policy", "v1", "poddisruptionbudgets PodDisruptionBudget status conditional"),
    *_kinds("autoscaling", "v2", "horizontalpodautoscalers HorizontalPodAutoscaler status"),
    *_kinds("admissionregistration.k8s.io", "v1", _ADMISSION),
    *_kinds("networking.k8s.io", "v1", "networkpolicies NetworkPolicy"),
    *_kinds("coordination.k8s.io", "v1", "leases Lease conditional"),
    *_kinds("storage.k8s.io", "v1", _STORAGE),
    *_kinds("scheduling.k8s.io", "v1", "priorityclasses PriorityClass cluster"),
    *_kinds("scheduling.k8s.io", "v1beta1", "podgroups PodGroup status"),
    *_kinds("scheduling.x-k8s.io", "v1alpha1", "podgroups PodGroup status"),
    *_kinds("resource.k8s.io", "v1", _DEVICES),
    *_kinds("apps.kruise.io", "v1alpha1", "clonesets CloneSet status conditional"),
    *_kinds("argoproj.io", "v1alpha1", "rollouts Rollout status conditional"),
    *_kinds("events.k8s.io", "v1", "events Event"),
    *_kinds("metrics.k8s.io", "v1beta1", "nodes NodeMetrics cluster\npods PodMetrics"),
    *_kinds("bayplan.dev", "v1alpha1", _BAYPLAN, conditional=True),
)
_BY_PATH = {(kind.group, kind.version, kind.plural): kind for kind in KINDS}
_BY_NAME = {(kind.api_version, kind.name): kind for kind in KINDS}
_BY_PLURAL = {kind.plural: kind for kind in reversed(KINDS)}


def kind_named(plural: str) -> ServedKind:
    """Return the kind with this plural name. If several API groups use the name, the first in `KINDS` wins."""
    return _BY_PLURAL[plural]


def kind_of(raw: dict[str, object]) -> ServedKind:
    named = (str(raw.get("apiVersion")), str(raw.get("kind")))
    if named not in _BY_NAME:
        raise ValueError(f"unknown kind {named[1]!r} in apiVersion {named[0]!r}; add it to simulator/kube/objects.py")
    return _BY_NAME[named]


@lru_cache(maxsize=10_000)
def parse_path(path: str) -> Target:
    """Parse a request path.

    Raises:
        Failure: 404 if no API is registered for the path.
    """
    parts = path.strip("/").split("/")
    group, version, rest = _split(parts, path)
    namespace = None
    # `namespaces/x` is the Namespace object itself; `namespaces/x/pods` is a collection inside it
    if len(rest) > 2 and rest[0] == "namespaces" and (group, version, rest[2]) in _BY_PATH:  # noqa: PLR2004
        namespace = rest[1]
        rest = rest[2:]
    kind = _BY_PATH.get((group, version, rest[0]))
    if kind is None or len(rest) > 3 or (namespace is not None and not kind.namespaced):  # noqa: PLR2004
        raise Failure(404, "NotFound", f"the server could not find the requested resource (path {path})")
    name = rest[1] if len(rest) > 1 else None
    return Target(kind=kind, namespace=namespace, name=name, subresource="/".join(rest[2:]))


def _split(parts: list[str], path: str) -> tuple[str, str, list[str]]:
    match parts:
        case ["api", version, _, *_]:
            return "", version, parts[2:]
        case ["apis", group, version, _, *_]:
            return group, version, parts[3:]
        case _:
            raise Failure(404, "NotFound", f"the server could not find the requested resource (path {path})")
