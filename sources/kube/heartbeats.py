"""A replica's own Lease: a heartbeat, not a leader election.

Its annotations tell the descheduler what the replica knows. They are written as soon as they change. The Lease is
renewed every 2 s while it acknowledges a plan or a reservation, and otherwise every 4 s. It lasts 6 s at either pace,
which is what deschedulers of every release assume.
"""

import logging
import math
import threading
from collections.abc import Mapping
from contextlib import suppress
from dataclasses import dataclass
from typing import Any, Final, Literal, Protocol

from sources.kube.api import MERGE_PATCH, ApiError, ApiResponse, KubeApi, NotFound, ServerError, Unanswered
from sources.kube.decode.fields import rfc3339
from sources.kube.leases import PLAN, REPLICA_PREFIX, RESERVATIONS, SCHEDULERS, STEERING_PREFIX, leases_path
from sources.runtime import Clock

RENEW_EVERY: Final = 2.0
_IDLE_EVERY: Final = 4.0
_RETRY_AFTER: Final = 0.5  # while a retry can still keep the Lease alive
# A replica whose Lease has not changed for this long counts as dead.
LIVES_FOR: Final = 6.0
_LOOK_EVERY: Final = 0.02


@dataclass(frozen=True, slots=True)
class Replica:
    """A replica of the extender or the steering webhook, named after its pod or, outside a pod, its host."""

    namespace: str
    name: str
    component: Literal["extender", "steering"] = "extender"

    @property
    def lease(self) -> str:
        return (REPLICA_PREFIX if self.component == "extender" else STEERING_PREFIX) + self.name


class LeaseAnnotations(Protocol):
    """A source of annotations for the replica's Lease."""

    def words(self) -> Mapping[str, str | None]:
        """Return the annotations to write; a value of None removes the annotation."""
        ...

    def told(self, words: Mapping[str, str | None], lease: Mapping[str, str], /, *, at: float) -> None:
        """Record the annotations that were sent, and all annotations that the Lease now has.

        `at` is the monotonic time at which the request was sent. From then on, the descheduler may have read them.
        """
        ...


class ReplicaLease:
    """Renews one Lease. A failure is kept in `trouble` and retried."""

    def __init__(self, api: KubeApi, replica: Replica, *, clock: Clock, word: LeaseAnnotations) -> None:
        self._api = api
        self._replica = replica
        self._clock = clock
        self._word = word
        self._path = leases_path(replica.namespace, replica.lease)
        self._written: Mapping[str, str | None] = {}
        self._renewed: float | None = None
        self._tried = -math.inf
        self.trouble = ""

    @property
    def fresh(self) -> bool:
        """Whether the Lease was renewed recently enough for this replica to count as alive."""
        return self._renewed is not None and self._clock.monotonic() - self._renewed < LIVES_FOR

    @property
    def idle(self) -> bool:
        """Whether the Lease says that this replica serves, and that no move or plan depends on it."""
        said = self._written
        return bool(said.get(SCHEDULERS)) and not (self.trouble or said.get(PLAN) or said.get(RESERVATIONS))

    @property
    def due_in(self) -> float:
        """The seconds until the next renewal, unless the annotations change."""
        if self.idle and self._renewed is not None:
            due = self._renewed + _IDLE_EVERY  # from the start of the write, so that a slow one uses up no margin
        else:
            due = self._tried + (_RETRY_AFTER if self.trouble and self.fresh else RENEW_EVERY)
        return due - self._clock.monotonic()

    def run(self, stop: threading.Event) -> None:
        """Renew the Lease until `stop` is set, then delete it."""
        while not stop.is_set():
            self._try_to_renew()
            while not stop.wait(_LOOK_EVERY) and not self._due():
                pass
        self.give_up()

    def step(self) -> None:
        if self._due():
            self._try_to_renew()

    def _due(self) -> bool:
        if self.due_in <= 0:
            return True
        return not self.trouble and self._word.words() != self._written

    def _try_to_renew(self) -> None:
        try:
            self.renew()
        except ApiError as problem:
            words = f"the Lease {self._replica.lease} cannot be renewed: {problem}"
            if words != self.trouble:
                logging.getLogger(f"{self._replica.component}.replica_lease").warning("%s", words)
            self.trouble = words
        else:
            self.trouble = ""
        self._tried = self._clock.monotonic()

    def renew(self) -> None:
        """Renew the Lease, creating it if necessary."""
        began = self._clock.monotonic()
        spec = {
            "holderIdentity": self._replica.name,
            "leaseDurationSeconds": int(LIVES_FOR),
            "renewTime": rfc3339(self._clock.now()),
        }
        words = self._word.words()
        try:
            answer = self._write(spec, words)
        except Unanswered, ServerError:
            self._word.told(words, {}, at=began)
            raise
        self._renewed = began
        self._written = words
        self._word.told(words, answer.body["metadata"].get("annotations") or {}, at=began)

    def give_up(self) -> None:
        """Delete the Lease so that no plan waits for this replica; if that fails, it soon expires."""
        self._renewed = None
        with suppress(ApiError):
            self._api.request("DELETE", self._path, timeout=2.0)

    def _write(self, spec: dict[str, Any], words: Mapping[str, str | None]) -> ApiResponse:
        body = {"metadata": {"annotations": words}, "spec": spec}
        try:
            return self._api.request("PATCH", self._path, body=body, content_type=MERGE_PATCH, timeout=2.0)
        except NotFound:
            lease = self._new(spec, words)
            return self._api.request("POST", leases_path(self._replica.namespace), body=lease, timeout=2.0)

    def _new(self, spec: dict[str, Any], words: Mapping[str, str | None]) -> dict[str, Any]:
        metadata: dict[str, Any] = {
            "annotations": {name: word for name, word in words.items() if word is not None},
            "name": self._replica.lease,
            "namespace": self._replica.namespace,
            "labels": {"app.kubernetes.io/name": "bayplan", "app.kubernetes.io/component": self._replica.component},
        }
        owner = self._owner()
        if owner is not None:
            metadata["ownerReferences"] = [owner]
        return {"apiVersion": "coordination.k8s.io/v1", "kind": "Lease", "metadata": metadata, "spec": spec}

    def _owner(self) -> dict[str, Any] | None:
        """Return an owner reference to our pod, so that a dead replica's Lease is garbage-collected."""
        path = f"/api/v1/namespaces/{self._replica.namespace}/pods/{self._replica.name}"
        try:
            pod = self._api.request("GET", path, timeout=2.0).body
        except ApiError:
            return None
        return {"apiVersion": "v1", "kind": "Pod", "name": self._replica.name, "uid": pod["metadata"]["uid"]}
