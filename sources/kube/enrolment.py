"""Read and write the Enrolment object that switches enrolment on, and check that enrolment works.

To enrol a pod is to assign it, during admission, to the second scheduler, which calls Bayplan's extender. The checks
read that scheduler's Lease and send a dry run through admission.

The switch is the parameter of an admission policy. It is a custom resource because kube-apiserver never restarts its
cache for parameters of a built-in kind: after a reinstallation, a ConfigMap or Lease would keep its old value.
"""

import math
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from typing import Any, Final

from policies.model.policy import Policy
from policies.scope import is_stranded, with_enrolment
from policies.values.cluster import Cluster
from policies.values.enrolment import ENROLLED, SECOND_SCHEDULER, Enrolment
from policies.values.messages import EnrolmentCause, cause_of, decode_message
from policies.values.pods import Pod
from sources.kube import listing
from sources.kube.api import ApiError, KubeApi, NotFound, Undecodable
from sources.kube.custom_resources import API_VERSION, custom_path
from sources.kube.leases import is_live, leases_path
from sources.runtime import Clock

NAME: Final = "enrolment"
PROBE: Final = "bayplan-enrolment-probe"
PROBED_NAMESPACES: Final = 3  # one that is being deleted refuses the probe
_CALL_SECONDS: Final = 2.0
# Two and a half of the scheduler's `retryPeriod`, rounded up. A standby looks every 1 to 2.2 periods, so it is late
# in seeing both the last renewal and the expiry. Pods do not wait for the slowest takeovers.
_TAKEOVER_SECONDS: Final = 8.0
_CACHE_SECONDS: Final = 5.0


def enrolments_path(namespace: str, name: str | None = None) -> str:
    """Return the API path of an Enrolment, or of the collection if `name` is None."""
    return custom_path(namespace, "enrolments", name)


def decode_enrolment(raw: Mapping[str, Any]) -> Enrolment:
    """Decode an Enrolment. Missing fields default to false or empty."""
    spec = raw.get("spec") or {}
    status = raw.get("status") or {}
    return Enrolment(
        enabled=spec.get("enabled") is True,
        stopped=spec.get("stopped") is True,
        include=tuple(spec.get("include") or ()),
        exclude=tuple(spec.get("exclude") or ()),
        working=status.get("working") is True,
        message=decode_message(status.get("message") or "", status.get("cause"), EnrolmentCause),
    )


@dataclass(frozen=True, slots=True)
class StoredEnrolment:
    """An Enrolment with its metadata, which is empty until the object exists."""

    value: Enrolment = field(default_factory=Enrolment)
    metadata: Mapping[str, Any] = field(default_factory=dict)


def read_enrolment(api: KubeApi, namespace: str) -> StoredEnrolment:
    """Return the Enrolment, or a disabled one if the object or its CRD does not exist."""
    try:
        raw = api.request("GET", enrolments_path(namespace, NAME), timeout=_CALL_SECONDS).body
    except NotFound:
        return StoredEnrolment()
    return StoredEnrolment(decode_enrolment(raw), raw["metadata"])


def write_enrolment(api: KubeApi, namespace: str, stored: StoredEnrolment, value: Enrolment) -> StoredEnrolment:
    """Create or update the Enrolment, unless it already has this value.

    Raises:
        ApiError: the write failed; `NotFound` without the CRD, `Conflict` if someone else wrote first.
    """
    if stored.metadata and stored.value == value:
        return stored
    lists = {"include": list(value.include), "exclude": list(value.exclude)}
    cause = {"cause": known_cause.value} if (known_cause := cause_of(value.message)) else {}
    body = {
        "apiVersion": API_VERSION,
        "kind": "Enrolment",
        "metadata": {"namespace": namespace, "name": NAME, **stored.metadata},
        "spec": {"enabled": value.enabled, "stopped": value.stopped, **lists},
        "status": {"working": value.working, "message": str(value.message), **cause},
    }
    method, name = ("PUT", NAME) if stored.metadata else ("POST", None)
    raw = api.request(method, enrolments_path(namespace, name), body=body, timeout=_CALL_SECONDS).body
    return StoredEnrolment(value, raw["metadata"])


def scheduler_is_live(api: KubeApi, namespace: str, *, now: float, grace: float = _TAKEOVER_SECONDS) -> bool:
    """Return whether the second scheduler has a leader, or a standby still has time to take over.

    That time is `grace` seconds from the expiry of the Lease. `now` is used if the response has no Date header.
    """
    query = {"fieldSelector": f"metadata.name={SECOND_SCHEDULER}"}
    response = api.request("GET", leases_path(namespace), query=query, timeout=_CALL_SECONDS)
    now = now if response.date is None else response.date
    try:
        return any(is_live(lease, now, grace=grace) for lease in response.body["items"] or ())
    except (KeyError, TypeError, ValueError, AttributeError) as error:
        raise Undecodable(f"expected a list of Leases, got a malformed response ({error!r})") from error


def admission_enrols(api: KubeApi, namespace: str) -> bool:
    """Return whether admission would now enrol a pod in this namespace.

    The admission policy that enrols pods also labels any Event named `PROBE`. Creating that Event in a dry run
    therefore tests the whole admission setup, and needs no permission to create pods.
    """
    return ENROLLED in labels_after_admission(api, namespace, PROBE, timeout=_CALL_SECONDS)


def labels_after_admission(api: KubeApi, namespace: str, event: str, *, timeout: float) -> Mapping[str, str]:
    """Create an Event of this name in a dry run, and return its labels."""
    body = {
        "apiVersion": "v1",
        "kind": "Event",
        "metadata": {"namespace": namespace, "name": event, "labels": {"app.kubernetes.io/name": "bayplan"}},
        "involvedObject": {"kind": "Pod", "namespace": namespace, "name": event},
    }
    path = f"/api/v1/namespaces/{namespace}/events"
    answer = api.request("POST", path, query={"dryRun": "All"}, body=body, timeout=timeout).body
    return (answer.get("metadata") or {}).get("labels") or {}


def stranded_pods(api: KubeApi) -> Iterator[Pod]:
    """Yield the enrolled pods that have no node."""
    select = {"labelSelector": ENROLLED, "fieldSelector": "spec.nodeName="}
    return filter(is_stranded, listing.list_kind(api, listing.LEAN_PODS, select=select).values.values())


@dataclass(slots=True)
class EnrolmentReader:
    """Adds the enrolled namespaces to snapshots, reading the Enrolment object at most once every 5 s."""

    api: KubeApi
    namespace: str
    clock: Clock
    _last: tuple[float, Enrolment | None] = field(default=(-math.inf, None), init=False)

    def add_to(self, cluster: Cluster, policy: Policy) -> Cluster:
        """Return the cluster with its enrolled namespaces added. If the Enrolment cannot be read, none are added."""
        if not policy.enrols:
            return cluster
        now = self.clock.monotonic()
        if now - self._last[0] >= _CACHE_SECONDS:
            try:
                self._last = now, read_enrolment(self.api, self.namespace).value
            except ApiError:
                self._last = now, None
        return with_enrolment(cluster, self._last[1], policy)
