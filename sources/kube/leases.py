"""The Leases in Bayplan's namespace that control evictions: the pause, and the heartbeats of what steers.

The pause is stored in a Lease because the descheduler already has permission to list Leases. It is not part of any
manifest, so neither Helm nor a GitOps sync removes it.
"""

from collections.abc import Collection, Mapping
from typing import Any, Final

from policies.model.policy import Policy
from policies.values.controls import Controls, Pause
from sources.kube.api import ApiError, KubeApi
from sources.kube.decode.fields import unix_seconds_or_none

PAUSE: Final = "bayplan-pause"
PAUSE_REASON: Final = "bayplan.dev/pause-reason"
"""On the Lease `bayplan-pause`: the reason that was given to `bayplan pause`."""
REPLICA_PREFIX: Final = "bayplan-extender-"
STEERING_PREFIX: Final = "bayplan-steering-"
SCHEDULERS: Final = "bayplan.dev/schedulers"
"""On a replica's Lease: the schedulers that it serves."""
_ENFORCE: Final = "bayplan.dev/enforce"
"""On a replica's Lease: the list `enforce` that it has read."""
RESERVATIONS: Final = "bayplan.dev/reservations"
"""On an extender's Lease: the moves whose destinations it has reserved."""
PLAN: Final = "bayplan.dev/plan"
"""On an extender's Lease: the UID and revision of the plan that it follows."""
DROPPED: Final = "bayplan.dev/plan-dropped"
"""On an extender's Lease: the last plan that it dropped, because the PlanSlot was not renewed."""
LEFT_OUT: Final = "bayplan.dev/plan-left-out"
"""On an extender's Lease: a planned node that kube-scheduler did not offer."""
_READ_SECONDS: Final = 2.0


def leases_path(namespace: str, name: str | None = None) -> str:
    return f"/apis/coordination.k8s.io/v1/namespaces/{namespace}/leases" + (f"/{name}" if name else "")


def encode_pause(pause: Pause, namespace: str) -> dict[str, Any]:
    """Return the pause Lease. It has no labels, so that a GitOps sync does not claim and prune it."""
    return {
        "apiVersion": "coordination.k8s.io/v1",
        "kind": "Lease",
        "metadata": {"namespace": namespace, "name": PAUSE, "annotations": {PAUSE_REASON: pause.reason}},
        "spec": {"holderIdentity": pause.by},
    }


def decode_pause(raw: Mapping[str, Any]) -> Pause:
    """Decode the pause Lease. All fields are optional: its existence is what pauses evictions."""
    metadata = raw["metadata"]
    return Pause(
        by=(raw.get("spec") or {}).get("holderIdentity") or "",
        at=unix_seconds_or_none(metadata.get("creationTimestamp")),
        reason=(metadata.get("annotations") or {}).get(PAUSE_REASON) or "",
    )


def encode_enforce(names: Collection[str]) -> dict[str, str]:
    """Return the annotation by which a replica says which list `enforce` it has read."""
    return {_ENFORCE: ",".join(names)}


def heartbeat_prefix(policy: Policy) -> str:
    """Return how the Leases of the replicas that steer under a policy are named."""
    return STEERING_PREFIX if policy.steers_by_webhook else REPLICA_PREFIX


def read_controls(
    api: KubeApi, namespace: str, *, schedulers: Collection[str], now: float, prefix: str = REPLICA_PREFIX
) -> Controls:
    """Read the pause Lease and the heartbeats whose names begin with `prefix`, with one request.

    A failure is reported in the result's `unreadable` field.

    A heartbeat names the schedulers that its extender replica serves. Heartbeats of older releases name none, so those
    replicas are assumed to serve `schedulers`. `now` is used as the server's time if the response has no Date header.
    """
    try:
        response = api.request("GET", leases_path(namespace), timeout=_READ_SECONDS)
    except ApiError as error:
        return Controls(unreadable=str(error))
    try:
        leases = {raw["metadata"]["name"]: raw for raw in response.body["items"] or ()}
        now = now if response.date is None else response.date
        live = {name: raw for name, raw in leases.items() if name.startswith(prefix) and is_live(raw, now)}
        lists = ((name, (raw["metadata"].get("annotations") or {}).get(_ENFORCE)) for name, raw in live.items())
        return Controls(
            pause=decode_pause(leases[PAUSE]) if PAUSE in leases else None,
            schedulers=frozenset(name for raw in live.values() for name in _served(raw, schedulers)),
            replica_lists=tuple((name, frozenset(text.split(","))) for name, text in lists if text is not None),
        )
    except (KeyError, TypeError, ValueError, AttributeError) as error:
        return Controls(unreadable=f"expected a list of Leases, got a malformed response ({error!r})")


def replicas_without_reservation(api: KubeApi, namespace: str, record: str, *, now: float) -> list[str]:
    """Return the Lease names of the live replicas that have not acknowledged a record's reservation yet.

    Replicas of older releases acknowledge none, and are left out. The list is empty if the Leases cannot be read;
    `read_controls` reports that.
    """
    try:
        response = api.request("GET", leases_path(namespace), timeout=_READ_SECONDS)
        now = now if response.date is None else response.date
        live = (raw["metadata"] for raw in response.body["items"] or () if is_live(raw, now))
        known = {metadata["name"]: (metadata.get("annotations") or {}).get(RESERVATIONS) for metadata in live}
        return [name for name, records in known.items() if records is not None and record not in records.split(",")]
    except ApiError, KeyError, TypeError, ValueError, AttributeError:
        return []


def is_live(raw: Mapping[str, Any], now: float, *, grace: float = 0.0) -> bool:
    """Return whether a Lease's renewal is recent by the API server's clock. One far in the future does not count."""
    spec = raw.get("spec") or {}
    renewed = unix_seconds_or_none(spec.get("renewTime"))
    return renewed is not None and bool(abs(now - renewed) <= (spec.get("leaseDurationSeconds") or 0) + grace)


def _served(raw: Mapping[str, Any], default: Collection[str]) -> Collection[str]:
    names = served_schedulers(raw)
    return default if names is None else names


def served_schedulers(raw: Mapping[str, Any]) -> tuple[str, ...] | None:
    """Return the schedulers that a replica's heartbeat names, or None if it is of a release that names none."""
    names = (raw["metadata"].get("annotations") or {}).get(SCHEDULERS)
    return None if names is None else tuple(name for name in names.split(",") if name)
