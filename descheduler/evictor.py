"""The client of the Eviction API, and the only place in Bayplan that evicts.

It reads the pod, posts to pods/eviction with the pod's UID as a precondition, and returns errors instead of raising
them. It deletes only two kinds of pod directly: one that has no node and is waiting for a second scheduler that is
down, and a detached pod whose ReplicaSet is gone.
"""

import re
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from enum import StrEnum
from typing import Any, Final, Protocol

from policies.eviction.checks.cluster import READABLE
from policies.eviction.checks.pod import veto_since_decision
from policies.values.drains import HOLD
from policies.values.evictions import EvictionRecord, RecordState, Refusal
from policies.values.pods import Phase, Pod
from policies.values.workload_kinds import find_mark
from sources.kube import api
from sources.kube.api import ApiError, KubeApi, NotFound, ServerError, TooManyRequests, Unanswered, Unreachable
from sources.kube.decode.fields import MalformedObject, decode_checked
from sources.kube.decode.pods import decode_lean_pod

BUDGET_CAUSE: Final = "DisruptionBudget"
# The values of `details.kind` for a budget: the resource name in the singular (403) or plural (404, 409).
_BUDGETS: Final = frozenset({"poddisruptionbudget", "poddisruptionbudgets"})
_SEVERAL_BUDGETS: Final = re.compile(r"more than one PodDisruptionBudget", re.IGNORECASE)
_BUDGET_UNWRITTEN: Final = re.compile(r"could(n't| not) update PodDisruptionBudget", re.IGNORECASE)
# The API handler and the storage layer word this error differently.
_OTHER_UID: Final = re.compile(r"\bUID in (the )?precondition", re.IGNORECASE)
# KubeVirt refuses the eviction of a virtual machine's pod with this text when it begins to migrate (descheduler#1397).
_BACKGROUND: Final = "triggered evacuation"
# kube-apiserver puts these before a webhook's own text, whatever status code the webhook chose.
_WEBHOOK: Final = re.compile(r"admission webhook .*denied the request|failed calling webhook", re.IGNORECASE)
_ADMISSION_POLICY: Final = re.compile(
    r"^.*ValidatingAdmissionPolicy '([^']*bayplan-[^']*)' with binding '[^']*' denied request: "
)

# A delayed request may reach the server after it has timed out here; 2 s keeps that within the lease's safety margin.
CALL_SECONDS: Final = 2.0
READ_SECONDS: Final = 5.0


class AnswerKind(StrEnum):
    """The results of an eviction call that callers must distinguish."""

    ACCEPTED = "201 accepted"
    BACKGROUND = "429 begun in the background"
    OBSERVED = "observed, not called"
    DETACHED = "detached, not called yet"
    NOT_CALLED = "not called"
    NOT_REACHED = "not reached"
    GIVEN_UP = "given up: timeout"
    GONE = "404 gone"
    REPLACED = "409 another pod of that name"
    TERMINATING = "already terminating"
    VETOED = "vetoed meanwhile"
    BARRED = "barred for now"
    CONFLICT = "409 conflict"
    BUDGET = "429 disruption budget"
    BUDGET_UNSETTLED = "disruption budget unsettled"
    THROTTLED = "429 throttled"
    FORBIDDEN = "403 forbidden"
    SEVERAL_BUDGETS = "500 several budgets"
    DENIED = "denied, may still act"
    UNKNOWN = "no answer"
    OTHER = "refused"


_STATES: Final = {
    AnswerKind.ACCEPTED: RecordState.ACCEPTED,
    AnswerKind.BACKGROUND: RecordState.ACCEPTED,
    AnswerKind.OBSERVED: RecordState.OBSERVED,
    AnswerKind.DETACHED: RecordState.INTENT,
    AnswerKind.DENIED: RecordState.DENIED,
    AnswerKind.UNKNOWN: RecordState.UNKNOWN,
}
_KINDS: Final[tuple[tuple[type[api.StatusError], AnswerKind], ...]] = (
    (api.NotFound, AnswerKind.GONE),
    (api.Conflict, AnswerKind.CONFLICT),
    (api.Forbidden, AnswerKind.FORBIDDEN),
    (api.Unauthorized, AnswerKind.FORBIDDEN),
    (api.TooManyRequests, AnswerKind.THROTTLED),
)
_WORTH_ANOTHER_TRY: Final = frozenset(
    {
        AnswerKind.NOT_REACHED,
        AnswerKind.THROTTLED,
        AnswerKind.CONFLICT,
        AnswerKind.BUDGET,
        AnswerKind.BUDGET_UNSETTLED,
        AnswerKind.BARRED,
    }
)


@dataclass(frozen=True, slots=True)
class EvictionAnswer:
    """The result of an eviction call: its kind, the server's message and Retry-After (seconds), if any."""

    kind: AnswerKind
    text: str = ""
    retry_after: float | None = None
    timed_out: bool = field(default=False, compare=False)

    def __str__(self) -> str:
        return f"{self.kind}: {self.text}" if self.text else str(self.kind)

    @property
    def state(self) -> RecordState:
        """The state of the eviction record after this answer.

        An answer counts as refused unless it is known to mean something else.
        """
        return _STATES.get(self.kind, RecordState.REFUSED)

    @property
    def may_try_again(self) -> bool:
        """Whether the same call may succeed a little later. An unknown outcome is never retried."""
        return self.kind in _WORTH_ANOTHER_TRY


def classify(error: api.ApiError) -> EvictionAnswer:
    """Classify an error of the eviction call.

    If an admission webhook denies the call or fails, the pod may be disrupted anyway, whatever the status code: the
    operator behind the webhook may restart the pod itself, as Strimzi's does. Otherwise a failure to connect, a 4xx and
    any error about a disruption budget prove that nothing was evicted. Any other server error, a timeout or a broken
    connection may hide a successful eviction.

    The responses are those of kube-apiserver 1.34 to 1.37. An exhausted budget is a 429 with the cause
    `DisruptionBudget`; flow control is a 429 without a cause. Other budget errors (403, 404, 409, 504) are raised
    before the pod is deleted. Three responses can only be recognised by their message: a UID mismatch, a failed budget
    update (504), and several budgets on one pod (500).
    """
    if not isinstance(error, api.StatusError):
        kind = AnswerKind.NOT_REACHED if isinstance(error, api.Unreachable) else AnswerKind.UNKNOWN
        return EvictionAnswer(kind, str(error), timed_out=isinstance(error, api.TimedOut))
    if not _begun(error) and _WEBHOOK.search(error.message):
        return EvictionAnswer(AnswerKind.DENIED, f"{error.status} {error.message}")
    kind = _begun(error) or _of_budget(error) or _of_status(error)
    causes = [cause.message for cause in error.causes if cause.reason == BUDGET_CAUSE and cause.message]
    text = "; ".join(causes) or _ADMISSION_POLICY.sub(r"blocked by the admission policy \1: ", error.message)
    return EvictionAnswer(kind, text, error.retry_after, timed_out=isinstance(error, api.GatewayTimeout))


def _begun(error: api.StatusError) -> AnswerKind | None:
    begun = isinstance(error, api.TooManyRequests) and _BACKGROUND in error.message
    return AnswerKind.BACKGROUND if begun else None


def _of_budget(error: api.StatusError) -> AnswerKind | None:
    """Classify an error about a disruption budget; None for any other error."""
    if isinstance(error, api.ServerError):
        if _SEVERAL_BUDGETS.search(error.message):
            return AnswerKind.SEVERAL_BUDGETS
        return AnswerKind.BUDGET_UNSETTLED if _BUDGET_UNWRITTEN.search(error.message) else None
    caused = any(cause.reason == BUDGET_CAUSE for cause in error.causes)
    if caused and isinstance(error, api.TooManyRequests):
        return AnswerKind.BUDGET
    return AnswerKind.BUDGET_UNSETTLED if caused or error.about.lower() in _BUDGETS else None


def _of_status(error: api.StatusError) -> AnswerKind:
    if isinstance(error, api.ServerError):
        return AnswerKind.UNKNOWN
    if isinstance(error, api.Conflict) and _OTHER_UID.search(error.message):
        return AnswerKind.REPLACED
    return next((kind for known, kind in _KINDS if isinstance(error, known)), AnswerKind.OTHER)


_POD_GONE: Final = frozenset({AnswerKind.GONE, AnswerKind.REPLACED, AnswerKind.TERMINATING})


class Evictor(Protocol):
    """Evicts one pod, or records that it would have."""

    def evict(self, pod: Pod) -> EvictionAnswer:
        """Request the eviction of the pod with this UID. Errors are returned as answers, never raised."""
        ...


class ApiEvictor:
    """Evicts pods through the Eviction API, after two final checks.

    The `halted` callback checks the cluster for anything that halts evictions, such as a pause. The `barred` callback
    runs last and must not block. Either one prevents the eviction by returning a reason.
    """

    def __init__(
        self,
        api: KubeApi,
        *,
        barred: Callable[[], str | None],
        halted: Callable[[Pod], Refusal | None] = lambda _: None,
    ) -> None:
        self._api = api
        self._barred = barred
        self._halted = halted

    def evict(self, pod: Pod) -> EvictionAnswer:
        """Read the pod, then evict it if it is still the pod that was chosen."""
        return recheck_pod(self._api, pod) or self._check_controls(pod) or self._too_late() or self._call(pod)

    def evict_detached(self, pod: Pod, *, replacement: Pod | None, grace_seconds: int | None = None) -> EvictionAnswer:
        """Evict a detached pod if its replacement is still Ready. A workload that was scaled down needs none.

        The call is conditional on the pod's resourceVersion, so it fails once the pod has been given back.
        """
        answer = self._check_controls(pod) or (
            None if replacement is None else _check_replacement(self._api, replacement)
        )
        if answer is not None:
            return answer
        seen = _read(self._api, pod)
        if isinstance(seen, EvictionAnswer):
            return seen
        version = seen["metadata"]["resourceVersion"]
        return check_unchanged(seen, pod) or self._too_late() or self._call(pod, grace_seconds, resourceVersion=version)

    def evict_replacement(self, pod: Pod) -> EvictionAnswer:
        """Evict the replacement of a surge that is rolled back. The caller has weighed its vetoes.

        The call is conditional on the pod's resourceVersion, so it fails if a new leader has evicted the pod first.
        """
        seen = _read(self._api, pod)
        if isinstance(seen, EvictionAnswer):
            return seen
        if seen["metadata"].get("deletionTimestamp"):
            return EvictionAnswer(AnswerKind.TERMINATING, f"{pod} is already being deleted")
        return self._too_late() or self._call(pod, resourceVersion=seen["metadata"]["resourceVersion"])

    def delete_orphan(self, pod: Pod, *, version: str) -> EvictionAnswer:
        """Delete a detached pod whose ReplicaSet is gone, unless it has changed since it was read at `version`."""
        return self._too_late() or _delete(self._api, pod, version)

    def _check_controls(self, pod: Pod) -> EvictionAnswer | None:
        refusal = self._halted(pod)
        if refusal is None:
            return None
        return EvictionAnswer(
            AnswerKind.NOT_REACHED if refusal.check == READABLE else AnswerKind.NOT_CALLED, str(refusal)
        )

    def _too_late(self) -> EvictionAnswer | None:
        """Run the last check before the eviction request, as the lease may have expired while the pod was read."""
        why = self._barred()
        return (
            None if why is None else EvictionAnswer(AnswerKind.NOT_CALLED, f"{why} (detected after the pod was read)")
        )

    def _call(self, pod: Pod, grace_seconds: int | None = None, **preconditions: str) -> EvictionAnswer:
        grace = {} if grace_seconds is None else {"gracePeriodSeconds": grace_seconds}
        body = {
            "apiVersion": "policy/v1",
            "kind": "Eviction",
            "metadata": {"name": pod.name, "namespace": pod.namespace, "annotations": {HOLD: "false"}},
            "deleteOptions": {"preconditions": {"uid": pod.uid, **preconditions}, **grace},
        }
        try:
            self._api.request("POST", f"{pod_path(pod)}/eviction", body=body, timeout=CALL_SECONDS)
        except api.ApiError as error:
            return classify(error)
        return EvictionAnswer(AnswerKind.ACCEPTED)


def last_check_for(
    *, leads: Callable[[], bool], stopping: Callable[[], bool], outdated: Callable[[], bool]
) -> Callable[[], str | None]:
    """Return the callback that runs last before an eviction.

    The callback returns a reason not to evict (shutdown, a lost Lease or a changed policy), or None.
    """

    def why() -> str | None:
        if stopping():
            return "the process is shutting down"
        if not leads():
            return "the lease was lost"
        return "the policy has changed" if outdated() else None

    return why


class RecordingEvictor:
    """The evictor for observed moves. It checks each pod, but calls no eviction."""

    def __init__(self, api: KubeApi) -> None:
        self._api = api

    def evict(self, pod: Pod) -> EvictionAnswer:
        return recheck_pod(self._api, pod) or EvictionAnswer(AnswerKind.OBSERVED)


def recheck_pod(api: KubeApi, pod: Pod) -> EvictionAnswer | None:
    """Read the pod and return why it must no longer be evicted, or None to go ahead.

    The UID precondition alone is not enough: the API server checks it only after decrementing the disruption budget,
    which wastes a disruption. A pod that cannot be read is not evicted.
    """
    seen = _read(api, pod)
    return seen if isinstance(seen, EvictionAnswer) else check_unchanged(seen, pod)


def _check_replacement(api: KubeApi, replacement: Pod) -> EvictionAnswer | None:
    seen = _read(api, replacement)
    if isinstance(seen, EvictionAnswer):
        return EvictionAnswer(AnswerKind.BARRED, f"the replacement {replacement}: {seen}")
    try:
        now = decode_checked(decode_lean_pod, seen)
    except MalformedObject as error:
        return EvictionAnswer(AnswerKind.BARRED, str(error))
    if now.ready and not now.terminating and (now.uid, now.ready_since) == (replacement.uid, replacement.ready_since):
        return None
    return EvictionAnswer(AnswerKind.BARRED, f"the replacement {replacement} did not stay Ready")


def _read(api: KubeApi, pod: Pod) -> Mapping[str, Any] | EvictionAnswer:
    try:
        return api.request("GET", pod_path(pod), timeout=READ_SECONDS).body
    except NotFound as error:
        return EvictionAnswer(AnswerKind.GONE, error.message)
    except TooManyRequests as error:
        return EvictionAnswer(AnswerKind.THROTTLED, error.message, error.retry_after)
    except ApiError as error:
        passing = isinstance(error, Unreachable | Unanswered | ServerError)
        kind = AnswerKind.NOT_REACHED if passing else AnswerKind.NOT_CALLED
        return EvictionAnswer(kind, f"the pod could not be read before the eviction request: {error}")


def check_unchanged(seen: Mapping[str, Any], pod: Pod) -> EvictionAnswer | None:
    """Return why a freshly read pod must no longer be evicted, or None if nothing relevant has changed."""
    metadata = seen.get("metadata", {})
    phase = seen.get("status", {}).get("phase")
    if metadata.get("uid") != pod.uid:
        return EvictionAnswer(AnswerKind.REPLACED, f"{pod} now has UID {metadata.get('uid')}, expected {pod.uid}")
    if metadata.get("deletionTimestamp"):
        return EvictionAnswer(AnswerKind.TERMINATING, f"{pod} is already being deleted")
    if phase in {Phase.SUCCEEDED, Phase.FAILED} and not pod.ended:
        return EvictionAnswer(AnswerKind.GONE, f"{pod} has ended ({phase})")
    if (find_mark(metadata.get("labels") or {}) is None) != (pod.detached is None):
        return EvictionAnswer(AnswerKind.VETOED, f"{pod} was {'given back' if pod.detached else 'detached'}")
    veto = veto_since_decision(pod.annotations, metadata.get("annotations") or {})
    return None if veto is None else EvictionAnswer(AnswerKind.VETOED, f"{pod} {veto}")


def delete_unbound(api: KubeApi, pod: Pod) -> EvictionAnswer:
    """Delete a pod only if it has no node.

    The resourceVersion is a precondition, so the deletion fails if the pod is bound in the meantime.
    """
    try:
        seen = api.request("GET", pod_path(pod), timeout=READ_SECONDS).body
        if seen["metadata"]["uid"] != pod.uid:
            return EvictionAnswer(AnswerKind.REPLACED)
        if node := seen["spec"].get("nodeName"):
            return EvictionAnswer(AnswerKind.NOT_CALLED, f"it has been bound to {node}")
    except ApiError as error:
        return classify(error)
    return _delete(api, pod, seen["metadata"]["resourceVersion"])


def _delete(api: KubeApi, pod: Pod, version: str) -> EvictionAnswer:
    body = {"apiVersion": "v1", "kind": "DeleteOptions", "preconditions": {"uid": pod.uid, "resourceVersion": version}}
    try:
        api.request("DELETE", pod_path(pod), body=body, timeout=CALL_SECONDS)
    except ApiError as error:
        return classify(error)
    return EvictionAnswer(AnswerKind.ACCEPTED)


def still_runs(api: KubeApi, pod: Pod) -> bool | None:
    """Return whether the pod with this UID is still running, or None if it could not be read."""
    seen = recheck_pod(api, pod)
    if seen is None or seen.kind is AnswerKind.VETOED:
        return True
    return False if seen.kind in _POD_GONE else None


def recorded_pod_runs(api: KubeApi, record: EvictionRecord) -> bool | None:
    """Return whether a record's victim is still running, or None if it could not be read."""
    return still_runs(api, Pod(namespace=record.namespace, name=record.pod, uid=record.pod_uid))


def pod_path(pod: Pod) -> str:
    return f"/api/v1/namespaces/{pod.namespace}/pods/{pod.name}"
