"""Read what Cluster Autoscaler and Karpenter say about waiting pods. This works for managed ones too."""

import math
import re
from collections.abc import Callable, Collection, Iterator, Mapping
from contextlib import suppress
from datetime import datetime
from typing import Any, Final

from policies.values.scale_ups import Buyer, ScaleUpAnswer, ScaleUpEvent, ScaleUps
from sources.kube.api import ApiError, Forbidden, KubeApi, NotFound, may
from sources.kube.decode.fields import MalformedObject, decode_checked, unix_seconds
from sources.kube.listing import list_raw
from sources.runtime import Clock

_Raw = Mapping[str, Any]
STATUS_NAME: Final = "cluster-autoscaler-status"
_STATUS_IN: Final = f"/api/v1/namespaces/{{}}/configmaps/{STATUS_NAME}"
STATUS_PATH: Final = _STATUS_IN.format("kube-system")
STATUS_UPDATED: Final = "cluster-autoscaler.kubernetes.io/last-updated"
_ABANDONED_AFTER: Final = 3600.0  # arbitrary; it is written every 10 s by default
_KARPENTER: Final = "karpenter.sh"
_STUCK_AFTER: Final = 900.0  # Karpenter then deletes a claim without a node, but keeps one whose node never initialises
_ASK_RIGHTS_EVERY: Final = 60.0
_MOST_LISTS: Final = 5  # for more namespaces, one list of all is cheaper
_COMMON: Final = ("Scheduled", "Pulling", "Pulled", "Created", "Started", "Killing", "Unhealthy", "BackOff")
_OF_PODS: Final = ",".join(("involvedObject.kind=Pod", *(f"reason!={reason}" for reason in _COMMON)))
_REFUSED: Final = "FailedScheduling"
# By reason and a pattern in the message. The source is no guide, as a provider may rename it.
_ANSWERS: Final = {
    "TriggeredScaleUp": ("", Buyer.CLUSTER_AUTOSCALER, ScaleUpAnswer.BUYING),
    "NotTriggerScaleUp": ("", Buyer.CLUSTER_AUTOSCALER, ScaleUpAnswer.DECLINED),
    # If ", node/NAME" follows, Karpenter buys nothing: it believes that the pod fits there.
    "Nominated": ("nodeclaim/[^,]+$", Buyer.KARPENTER, ScaleUpAnswer.BUYING),
    "InsufficientCapacityError": ("", Buyer.KARPENTER, ScaleUpAnswer.FAILED),
    _REFUSED: ("Failed to schedule pod, ", Buyer.KARPENTER, ScaleUpAnswer.DECLINED),
}


class ScaleUpReader:
    """Reads as much as its rights allow. An autoscaler that was found is not forgotten when a request fails."""

    def __init__(self, api: KubeApi, clock: Clock) -> None:
        self._api = api
        self._clock = clock
        self._rights: dict[tuple[str, ...], bool] = {}
        self._asked_at = -math.inf
        self._found: Collection[Buyer] = ()

    def read(self, namespaces: Collection[str], *, now: float, status_in: Collection[str] = ()) -> ScaleUps:
        """Return the autoscalers' state, and their Events about pods in these namespaces.

        Cluster Autoscaler's status is sought in kube-system, then in the namespaces `status_in`.
        """
        if self._clock.monotonic() - self._asked_at >= _ASK_RIGHTS_EVERY:
            self._rights = {}
            self._asked_at = self._clock.monotonic()
        events = dict[str, list[ScaleUpEvent]]()
        refused_at = dict[str, float]()
        unread = set[str]()
        together = len(namespaces) > _MOST_LISTS and self._may("list", "events")
        for namespace in [""] if together else sorted(namespaces):
            if (listed := self._events(namespace)) is None:
                unread.update(namespaces if together else [namespace])
            for raw in listed or ():
                with suppress(MalformedObject):
                    uid, first_at, event = decode_checked(_decode_event, raw)
                    if event is not None:
                        events.setdefault(uid, []).append(event)
                    elif raw["reason"] == _REFUSED:
                        refused_at[uid] = min(first_at, refused_at.get(uid, math.inf))
        self._found = buying = dict(self._buying(now, status_in))
        return ScaleUps(at=now, buying=buying, events=events, refused_at=refused_at, unread=frozenset(unread))

    def _events(self, namespace: str) -> list[_Raw] | None:
        path = f"/api/v1/namespaces/{namespace}/events" if namespace else "/api/v1/events"
        with suppress(ApiError):
            if self._may("list", "events", namespace=namespace):
                listed = list_raw(self._api, path, select={"fieldSelector": _OF_PODS}).items
                return [raw for raw in listed if raw.get("reason") in _ANSWERS]
        return None

    def _buying(self, now: float, status_in: Collection[str]) -> Iterator[tuple[Buyer, bool | None]]:
        readers: dict[Buyer, Callable[[], bool | None]] = {
            Buyer.CLUSTER_AUTOSCALER: lambda: self._read_status(now, status_in),
            Buyer.KARPENTER: lambda: self._read_claims(now),
        }
        for buyer, read in readers.items():
            try:
                if (buying := read()) is not None:
                    yield buyer, buying
            except NotFound, Forbidden:
                continue
            except ApiError, MalformedObject:
                if buyer in self._found:
                    yield buyer, None

    def _read_status(self, now: float, namespaces: Collection[str]) -> bool | None:
        """Return whether Cluster Autoscaler awaits a node, or None if it is not found."""
        for namespace in dict.fromkeys(("kube-system", *sorted(namespaces))):
            if self._may("get", "configmaps", namespace=namespace, name=STATUS_NAME):
                with suppress(NotFound):
                    raw = self._api.request("GET", _STATUS_IN.format(namespace)).body
                    if is_live_status(raw, now):
                        return "InProgress" in (raw.get("data") or {}).get("status", "")
        return None

    def _read_claims(self, now: float) -> bool | None:
        """Return whether Karpenter awaits a node, or None if it has no NodePool."""
        if not self._may("list", "nodepools", group=_KARPENTER):
            return None
        if not list_raw(self._api, f"/apis/{_KARPENTER}/v1/nodepools").items:
            return None
        claims = list_raw(self._api, f"/apis/{_KARPENTER}/v1/nodeclaims").items
        return any(decode_checked(lambda claim: _is_starting(claim, now), raw) for raw in claims)

    def _may(self, verb: str, resource: str, **where: str) -> bool:
        """Ask first, so that an installation without these rights fills no audit log with denials."""
        if (key := (resource, *where.values())) not in self._rights:
            self._rights[key] = may(self._api, verb=verb, resource=resource, **where) is not False
        return self._rights[key]


def is_live_status(raw: _Raw, now: float) -> bool:
    """Return whether Cluster Autoscaler still writes this ConfigMap, which can outlast it."""
    try:
        day, time, offset, *_ = (raw["metadata"].get("annotations") or {}).get(STATUS_UPDATED, "").split()
        return now - datetime.fromisoformat(f"{day}T{time}{offset}").timestamp() < _ABANDONED_AFTER
    except ValueError:
        return True


def _is_starting(claim: _Raw, now: float) -> bool:
    conditions = (claim.get("status") or {}).get("conditions") or ()
    started = any(condition["type"] == "Initialized" and condition["status"] == "True" for condition in conditions)
    stuck = now - unix_seconds(claim["metadata"]["creationTimestamp"]) >= _STUCK_AFTER
    return not (started or stuck or claim["metadata"].get("deletionTimestamp"))


def _decode_event(raw: _Raw) -> tuple[str, float, ScaleUpEvent | None]:
    """Return the pod's UID, when the Event first occurred, and the answer if it is an autoscaler's."""
    first = raw.get("firstTimestamp") or raw.get("eventTime") or raw["metadata"]["creationTimestamp"]
    last = (raw.get("series") or {}).get("lastObservedTime") or raw.get("lastTimestamp") or first
    sign, buyer, answer = _ANSWERS[raw["reason"]]
    event = ScaleUpEvent(buyer=buyer, answer=answer, first_at=unix_seconds(first), last_at=unix_seconds(last))
    return raw["involvedObject"]["uid"], event.first_at, event if re.search(sign, raw.get("message") or "") else None
