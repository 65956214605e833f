"""Read and write EvictionHolds. A hold is named by its pod's UID; the webhook owns its spec, the leader its status."""

from collections.abc import Mapping
from typing import Any, Final

from policies.values.drains import HOLDS, Drainer, EvictionHold, HoldPhase, PassCause, Stake
from policies.values.messages import WaitCause, cause_of, decode_message
from sources.kube.api import MERGE_PATCH, KubeApi, NotFound
from sources.kube.custom_resources import API_VERSION, custom_path, decode_enum, decode_ref, encode_ref
from sources.kube.decode.fields import decode_checked
from sources.kube.listing import WatchedKind, by_name
from sources.kube.rollbacks import decode_rollback, encode_rollback

_SECONDS: Final = 5.0
_STAKE: Final = "bayplan.dev/at-stake"
"""On an EvictionHold: whether it prevents downtime (`gap`) or a hanging drain (`hang`).

It is an annotation, because an older CRD would prune a field.
"""


def holds_path(namespace: str, name: str | None = None) -> str:
    """Return the API path of an EvictionHold, or of the collection if `name` is None."""
    return custom_path(namespace, HOLDS, name)


def holds_of(namespace: str) -> WatchedKind[EvictionHold]:
    return WatchedKind(name=HOLDS, path=holds_path(namespace), decode=decode_hold, key=by_name)


def encode_hold(hold: EvictionHold, namespace: str) -> dict[str, Any]:
    return {
        "apiVersion": API_VERSION,
        "kind": "EvictionHold",
        "metadata": {"name": hold.pod_uid, "namespace": namespace} | (_encode_stake(hold) if hold.stake else {}),
        "spec": {key: value for key, value in _encode_spec(hold).items() if value is not None},
        "status": {key: value for key, value in _encode_status(hold).items() if value is not None},
    }


def _encode_stake(hold: EvictionHold) -> dict[str, Any]:
    return {"annotations": {_STAKE: hold.stake and hold.stake.value}}


def _encode_spec(hold: EvictionHold) -> dict[str, Any]:
    return {
        "pod": {"namespace": hold.namespace, "name": hold.pod},
        "node": hold.node,
        "workload": encode_ref(hold.workload),
        "caller": hold.caller,
        "requestedAt": hold.requested_at,
        "retriedAt": hold.retried_at,
        "gracePeriodSeconds": hold.grace_seconds,
        "releaseBy": hold.release_by or None,
        "stranded": hold.stranded or None,
        "attempt": hold.attempt,
        "impatient": hold.impatient,
        "mode": "observe" if hold.observed else "enforce",
    }


def _encode_status(hold: EvictionHold) -> dict[str, Any]:
    return {
        "phase": hold.phase.value,
        "changedAt": hold.changed_at,
        "drainer": hold.drainer.value,
        "deadline": hold.deadline,
        "slowdown": hold.slowdown,
        "cause": None if hold.cause is None else hold.cause.value,
        "message": str(hold.message),
        "startedAt": hold.started_at,
        "vetoUntil": hold.veto_until,
        "replicas": hold.replicas,
        "earlierPods": [*hold.earlier] or None,
        "replacement": None if hold.replacement is None else {"name": hold.replacement, "uid": hold.replacement_uid},
        "gapSeconds": hold.gap,
        "rollback": encode_rollback(hold.rollback),
    } | ({"waitCause": cause.value} if isinstance(cause := cause_of(hold.message), WaitCause) else {})


def decode_hold(raw: Mapping[str, Any]) -> EvictionHold:
    """Decode an EvictionHold. An unknown phase or cause lets the eviction pass."""
    metadata = raw["metadata"]
    spec = raw["spec"]
    status = raw.get("status") or {}
    replacement = status.get("replacement") or {}
    downtime = status.get("gapSeconds")
    return EvictionHold(
        pod_uid=metadata["name"],
        pod=spec["pod"]["name"],
        namespace=spec["pod"]["namespace"],
        node=spec["node"],
        workload=decode_ref(spec.get("workload")),
        caller=spec.get("caller") or "",
        requested_at=float(spec["requestedAt"]),
        retried_at=float(spec.get("retriedAt") or 0),
        grace_seconds=spec.get("gracePeriodSeconds"),
        release_by=float(spec.get("releaseBy") or 0),
        stranded=spec.get("stranded") or "",
        attempt=spec.get("attempt"),
        impatient=spec.get("impatient"),
        observed=spec.get("mode") == "observe",
        phase=decode_enum(HoldPhase, status.get("phase"), HoldPhase.PASSING),
        changed_at=float(status.get("changedAt") or 0),
        drainer=decode_enum(Drainer, status.get("drainer"), Drainer.UNKNOWN),
        deadline=float(status.get("deadline") or 0),
        slowdown=int(status.get("slowdown") or 1),
        cause=decode_enum(PassCause, status["cause"], PassCause.FAILED) if status.get("cause") else None,
        message=decode_message(status.get("message") or "", status.get("waitCause"), WaitCause),
        started_at=float(status.get("startedAt") or 0),
        veto_until=float(status.get("vetoUntil") or 0),
        replicas=int(status.get("replicas") or 0),
        earlier=tuple(status.get("earlierPods") or ()),
        replacement=replacement.get("name"),
        replacement_uid=replacement.get("uid"),
        gap=None if downtime is None else float(downtime),
        stake=next((stake for stake in Stake if stake == (metadata.get("annotations") or {}).get(_STAKE)), None),
        rollback=decode_rollback(status.get("rollback")),
        resource_version=metadata.get("resourceVersion") or "",
    )


class HoldStore:
    """The holds of one installation. Every method raises `ApiError` or `MalformedObject` if it fails."""

    def __init__(self, api: KubeApi, namespace: str) -> None:
        self._api = api
        self._namespace = namespace

    def find(self, pod_uid: str) -> EvictionHold | None:
        try:
            return self._send("GET", pod_uid)
        except NotFound:
            return None

    def begin(self, hold: EvictionHold, *, over: EvictionHold | None) -> EvictionHold:
        """Store a new hold, in place of `over`. `Conflict` means that another replica or the leader wrote first."""
        if over is None:
            return self._send("POST", None, body=encode_hold(hold, self._namespace))
        return self._patch(over, hold, {"spec": _encode_spec(hold), "status": _encode_status(hold)})

    def note_retry(self, hold: EvictionHold) -> EvictionHold:
        """Store that the caller has asked again, whatever else has changed."""
        found = {"stranded": hold.stranded, "gracePeriodSeconds": hold.grace_seconds}
        spec = {"retriedAt": hold.retried_at} | {key: value for key, value in found.items() if value}
        return self._send("PATCH", hold.pod_uid, body={"spec": spec}, content_type=MERGE_PATCH)

    def update(self, hold: EvictionHold) -> EvictionHold:
        """Store a hold's status. `Conflict` means that the hold has changed since it was read."""
        return self._patch(hold, hold, {"status": _encode_status(hold)})

    def delete(self, hold: EvictionHold) -> None:
        body = {"preconditions": {"resourceVersion": hold.resource_version}}
        self._api.request("DELETE", holds_path(self._namespace, hold.pod_uid), body=body, timeout=_SECONDS)

    def _patch(self, read: EvictionHold, new: EvictionHold, changes: Mapping[str, Any]) -> EvictionHold:
        stake = _encode_stake(new) if read.stake or new.stake else {}
        body = {"metadata": {"resourceVersion": read.resource_version, **stake}, **changes}
        return self._send("PATCH", read.pod_uid, body=body, content_type=MERGE_PATCH)

    def _send(self, method: str, name: str | None, **how: Any) -> EvictionHold:  # noqa: ANN401  # those of `request`
        response = self._api.request(method, holds_path(self._namespace, name), timeout=_SECONDS, **how)
        return decode_checked(decode_hold, response.body)
