"""Gives detached pods back when Bayplan is removed, since nothing in Kubernetes would.

* The descheduler's Deployment is deleted or scaled to zero: the leader gives every pod back as it shuts down.
* Bayplan's namespace is deleted: the process shuts down at once. The namespace controller waits only 5 s, and before
  Kubernetes 1.33 it may then delete the ServiceAccount ahead of the pods.
* A CRD is deleted, or a single record or hold: the leader gives back the pods that have lost theirs.
"""

import logging
import threading
import time
from collections.abc import Callable
from contextlib import suppress
from typing import Final

from descheduler.moves.surge.undo import Undoer, youngest_first
from descheduler.process.config import DeschedulerConfig
from descheduler.records.store import RecordStore
from descheduler.reporting.metrics import Metrics
from policies.drains.holds import as_record, in_phase, is_detached_for_drain
from policies.values.cluster import DEPLOYMENTS, NAMESPACES, PODS
from policies.values.drains import EvictionHold, HoldPhase, PassCause
from policies.values.evictions import EvictionRecord
from policies.values.pods import Pod
from sources.kube import listing
from sources.kube.api import ApiError, KubeApi, NotFound
from sources.kube.custom_resources import decode_record, records_path
from sources.kube.decode.fields import MalformedObject, decode_checked
from sources.kube.holds import HoldStore, holds_path
from sources.kube.informers import ClusterWatch, ObjectChange
from sources.kube.listing import named
from sources.kube.reflector import Reflector

_LOG: Final = logging.getLogger("descheduler.undoing")
_LOOK_EVERY: Final = 2.0
_READ_SECONDS: Final = 5.0
_SETTLE_SECONDS: Final = 1.0  # for the ReplicaSets to react to the first attempt
_REMOVED: Final = "Bayplan is being removed"


def give_back_own(
    setting: DeschedulerConfig, *, leads: Callable[[], bool], last_seen: dict[str, EvictionRecord]
) -> None:
    """Give back every pod that this installation has detached. The second attempt is the last that anybody makes."""
    for final in (False, True):
        undoer = _undoer(setting, leads=leads, final=final)
        undoer.last_seen = last_seen
        try:
            _, left = undoer.give_back_all(_REMOVED, only_own=True)
        except ApiError as error:
            _LOG.warning("failed to list the detached pods; run `bayplan give-back`: %s", error)
            return
        if final or not left:
            return
        time.sleep(_SETTLE_SECONDS)


class RemovalWatcher:
    """Notices that the loop's namespace, Deployment, records or holds are deleted."""

    def __init__(
        self,
        setting: DeschedulerConfig,
        *,
        watch: ClusterWatch,
        holds: Reflector[EvictionHold],
        metrics: Metrics,
        leads: Callable[[], bool],
    ) -> None:
        self._setting = setting
        self._watch = watch
        self._holds = holds
        self._metrics = metrics
        self._leads = leads
        self._undoer = _undoer(setting, leads=leads)
        self._detached: dict[str, Pod] = {}  # by UID
        self._missed: set[str] = set()  # those whose record or hold the last look did not find
        self._looks_at = 0.0

    def heard(self, change: ObjectChange) -> None:
        if change.kind == PODS:
            pod = change.after
            if pod and pod.detached and pod.detached.namespace == self._setting.namespace and not pod.terminating:
                self._detached[pod.uid] = pod
            else:
                self._detached.pop((pod or change.before).uid, None)
        elif change.kind == NAMESPACES and not self._setting.stop.is_set():
            own = self._watch.get(NAMESPACES, self._setting.namespace)
            if own is not None and own.terminating:
                _LOG.warning("the namespace %s is being deleted; shutting down", self._setting.namespace)
                self._setting.stop.set()

    def run(self, stop: threading.Event) -> None:
        """Look for pods without a record or hold until `stop` is set."""
        while not stop.wait(_LOOK_EVERY):
            self.look()

    def look(self) -> None:
        """Give back the pods whose record or hold is missing for the second time, if a look is due.

        One miss is not enough: an API server that has just started may not know the CRDs yet.
        """
        at = self._setting.clock.monotonic()
        if at < self._looks_at:
            return
        self._looks_at = at + _LOOK_EVERY
        pods = self._detached.copy() if self._leads() else {}
        self._undoer.last_seen = {uid: record for uid, record in self._undoer.last_seen.items() if uid in pods}
        missing = [pod for pod in youngest_first(pods.values()) if self._is_missing(pod)]
        for pod in missing:
            if pod.uid in self._missed and self._undoer.give_back_unrecorded(pod):
                _LOG.warning("reattached %s, whose record or hold was deleted", pod)
                self._metrics.strays.inc()
        self._missed = {pod.uid for pod in missing}

    def _is_missing(self, pod: Pod) -> bool:
        """Return whether the API server lacks a pod's record or hold, which is written before the pod is detached."""
        try:
            record = self._read_record(pod)
        except (ApiError, MalformedObject) as error:
            return isinstance(error, NotFound)
        if record is not None:
            self._undoer.last_seen[pod.uid] = record
        return False

    def _read_record(self, pod: Pod) -> EvictionRecord | None:
        api = self._setting.api
        namespace = self._setting.namespace
        if not is_detached_for_drain(pod, namespace):
            path = records_path(namespace, pod.detached.name if pod.detached else "")
            return decode_checked(decode_record, api.request("GET", path, timeout=_READ_SECONDS).body)
        hold = self._holds.get(pod.uid)
        if hold is None or self._holds.problem:  # the watch may be behind, or have missed the deletion
            api.request("GET", holds_path(namespace, pod.uid), timeout=_READ_SECONDS)
        return as_record(hold) if hold and hold.started_at else None

    def expects_successor(self) -> bool:
        """Return whether another descheduler is known to follow this one, as in an upgrade or a drain of its node."""
        api = self._setting.api
        namespace = self._setting.namespace
        try:
            namespaces = _list_named(api, listing.NAMESPACES, namespace)
            deployments = _list_named(api, listing.DEPLOYMENTS, listing.LEADER, namespace)
        except ApiError as error:
            _LOG.warning("failed to read the descheduler's own Deployment, so its watch decides: %s", error)
            namespaces = [*filter(None, [self._watch.get(NAMESPACES, namespace)])]
            deployments = [*filter(None, [self._watch.get(DEPLOYMENTS, f"{namespace}/{listing.LEADER}")])]
        wants_pods = any(owner.workload.wanted and not owner.terminating for owner in deployments)
        return wants_pods and not any(own.terminating for own in namespaces)

    def shut_down(self) -> None:
        """Unless a successor is expected, give back every pod and let the held evictions pass."""
        held = [uid for uid, hold in self._holds.values().items() if not hold.ended]
        if not (held or self._detached) or not self._leads() or self.expects_successor():
            return
        give_back_own(self._setting, leads=self._leads, last_seen=self._undoer.last_seen)
        store = HoldStore(self._setting.api, self._setting.namespace)
        now = self._watch.server_time.now()
        for uid in held:
            with suppress(ApiError, MalformedObject):  # the webhook then lets it pass at its deadline
                if (hold := store.find(uid)) is not None and not hold.ended:
                    store.update(in_phase(hold, HoldPhase.PASSING, now, _REMOVED, PassCause.CANNOT_SURGE))


def _undoer(setting: DeschedulerConfig, *, leads: Callable[[], bool], final: bool = False) -> Undoer:
    return Undoer(
        setting.api,
        record_store=RecordStore(setting.api, namespace=setting.namespace, writer=setting.holder, clock=setting.clock),
        clock=setting.clock,
        namespace=setting.namespace,
        leads=leads,
        pause=setting.stop.wait,
        final=final,
    )


def _list_named[T](api: KubeApi, kind: listing.WatchedKind[T], name: str, namespace: str = "") -> list[T]:
    query = named(kind, name, namespace)
    return [*listing.list_kind(api, kind, path=query.path, select={"fieldSelector": query.fields}).values.values()]
