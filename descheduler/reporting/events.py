"""Deduplicated, rate-limited Kubernetes Events on pods, workloads, nodes and plans.

An event's name contains a hash of its object, reason and key, so a new process increments the existing event instead of
creating another. A failed write is only logged and counted.

Whoever can view a namespace reads its Events, so none is written with anything of another namespace.
"""

import hashlib
import logging
from collections import OrderedDict
from collections.abc import Callable, Container, Iterable
from dataclasses import dataclass
from typing import Any, Final, Literal

from policies.values.cluster import WorkloadRef
from policies.values.handover import format_time
from policies.values.other_namespaces import confined_to
from policies.values.pods import Pod
from policies.values.workload_kinds import KINDS
from sources.kube import api
from sources.kube.api import MERGE_PATCH, KubeApi
from sources.runtime import Clock

_LOG: Final = logging.getLogger("descheduler.eventing")
COMPONENT: Final = "bayplan-descheduler"
_LONGEST_MESSAGE: Final = 1024  # the API rejects longer messages
_LONGEST_NAME: Final = 220  # leaves room for the hash within 253
_REPEAT: Final = 600.0  # seconds
_NAMESPACE: Final = "default"  # for events about cluster-scoped objects; the API allows no other namespace
_API_VERSIONS: Final = {
    "Pod": "v1",
    **{name: kind.api_version for name, kind in KINDS.items()},
    "PlacementPlan": "bayplan.dev/v1alpha1",
}


@dataclass(frozen=True, slots=True, kw_only=True)
class Notice:
    """An event to be written. Notices with the same object, reason and `key` increment one Event.

    `namespace` is empty for a node.
    """

    kind: str
    namespace: str
    name: str
    uid: str = ""
    reason: str
    message: str
    key: str = ""
    type: Literal["Normal", "Warning"] = "Normal"

    @property
    def event_name(self) -> str:
        """The name of the event, which is the same in every run."""
        words = f"{self.kind}/{self.namespace}/{self.name}/{self.uid}/{self.reason}/{self.key}"
        return f"{self.name[:_LONGEST_NAME]}.{hashlib.sha256(words.encode()).hexdigest()[:16]}"


def about_pod(pod: Pod, *, reason: str, message: str, key: str = "") -> Notice:
    return Notice(
        kind="Pod", namespace=pod.namespace, name=pod.name, uid=pod.uid, reason=reason, message=message, key=key
    )


def about_workload(ref: WorkloadRef, uid: str, *, reason: str, message: str, key: str = "") -> Notice:
    return Notice(
        kind=ref.kind, namespace=ref.namespace, name=ref.name, uid=uid, reason=reason, message=message, key=key
    )


def about_node(name: str, uid: str, *, reason: str, message: str, key: str = "") -> Notice:
    return Notice(kind="Node", namespace="", name=name, uid=uid, reason=reason, message=message, key=key)


class EventWriter:
    """Writes `Notice` objects as Kubernetes Events, with rate limits.

    The same notice is written at most once every ten minutes. `most` caps the number written per call.
    `namespaces` returns those of the cluster, or None if they are not known.
    """

    def __init__(
        self,
        api: KubeApi,
        *,
        instance: str,
        clock: Clock,
        most: int = 40,
        on_failure: Callable[[], None] = lambda: None,
        namespaces: Callable[[], Container[str] | None] = lambda: None,
    ) -> None:
        self._namespaces = namespaces
        self._on_failure = on_failure
        self._api = api
        self._instance = instance
        self._clock = clock
        self._most = most
        self._told: OrderedDict[str, float] = OrderedDict()

    def tell(self, notices: Iterable[Notice]) -> int:
        """Write the notices in order, skipping recently written ones, and return how many were written."""
        due = list({notice.event_name: notice for notice in notices if self._due(notice)}.values())
        return sum(self._write(notice) for notice in due[: self._most])

    def _due(self, notice: Notice) -> bool:
        told = self._told.get(notice.event_name)
        return told is None or self._clock.monotonic() - told >= _REPEAT

    def _write(self, notice: Notice) -> bool:
        path = f"/api/v1/namespaces/{notice.namespace or _NAMESPACE}/events"
        try:
            try:
                self._api.request("POST", path, body=self._body(notice), timeout=2.0)
            except api.AlreadyExists:
                self._count_up(f"{path}/{notice.event_name}", notice)
        except api.ApiError as error:
            self._on_failure()
            _LOG.warning("failed to write event %s on %s %s: %s", notice.reason, notice.kind, notice.name, error)
            return False
        self._remember(notice.event_name)
        return True

    def _remember(self, name: str) -> None:
        self._told[name] = self._clock.monotonic()
        self._told.move_to_end(name)
        while len(self._told) > 100 * self._most:
            self._told.popitem(last=False)

    def _count_up(self, path: str, notice: Notice) -> None:
        seen = self._api.request("GET", path, timeout=2.0).body
        change = {
            "count": int(seen.get("count") or 1) + 1,
            "message": self._published(notice),
            "lastTimestamp": format_time(self._clock.now()),
        }
        self._api.request("PATCH", path, body=change, content_type=MERGE_PATCH, timeout=2.0)

    def _body(self, notice: Notice) -> dict[str, Any]:
        involved = {"kind": notice.kind, "name": notice.name, "uid": notice.uid}
        involved |= {"namespace": notice.namespace} if notice.namespace else {}
        version = _API_VERSIONS.get(notice.kind)
        stamp = format_time(self._clock.now())
        return {
            "apiVersion": "v1",
            "kind": "Event",
            "metadata": {"name": notice.event_name, "namespace": notice.namespace or _NAMESPACE},
            "involvedObject": involved | ({"apiVersion": version} if version else {}),
            "reason": notice.reason,
            "message": self._published(notice),
            "type": notice.type,
            "source": {"component": COMPONENT},
            "reportingComponent": COMPONENT,
            "reportingInstance": self._instance,
            "firstTimestamp": stamp,
            "lastTimestamp": stamp,
            "count": 1,
        }

    def _published(self, notice: Notice) -> str:
        """Return as much of the message as the readers of the event's namespace may see."""
        return confined_to(notice.namespace or _NAMESPACE, notice.message, self._namespaces())[:_LONGEST_MESSAGE]


class MutedEventWriter(EventWriter):
    """Writes no events, for a run that must leave no trace in the cluster."""

    def tell(self, notices: Iterable[Notice]) -> int:  # noqa: ARG002  # the signature of its base
        return 0
