"""A stream of small pods that no plan knows, created by a connection of its own."""

import threading
from types import TracebackType
from typing import Any, Self

from controlplane import objects
from controlplane.objects import Object
from tests.e2e.planning import Planning

APP = "flood"
# With so many pods unbound the flood pauses. It would otherwise keep a slow machine from renewing the plan.
_BACKLOG = 20


class Flood:
    """Creates up to `pace` pods a second from when it is entered until it is left; `spec` are fields of theirs."""

    def __init__(self, plans: Planning, *, pace: float, cpu: str, **spec: Any) -> None:
        self._plans = plans
        self._pace = pace
        self._body = objects.pod_template(APP, plans.shape(cpu, **spec))
        self._stop = threading.Event()
        self._thread = threading.Thread(target=self._create)

    def __enter__(self) -> Self:
        self._thread.start()
        return self

    def __exit__(
        self, kind: type[BaseException] | None, error: BaseException | None, trace: TracebackType | None
    ) -> None:
        self._stop.set()
        self._thread.join()

    def count_bound(self) -> int:
        """Return how many of its pods were seen to get a node."""
        return len(self._plans.bound_at(APP))

    def _create(self) -> None:
        created = 0
        with self._plans.api.clone() as api:
            while not self._stop.wait(1 / self._pace):
                if created - self.count_bound() < _BACKLOG:
                    api.create(self._plans.pod_path(), self._pod(created))
                    created += 1

    def _pod(self, number: int) -> Object:
        metadata = self._body["metadata"] | {"name": f"{APP}-{number}"}
        return {"apiVersion": "v1", "kind": "Pod", "metadata": metadata, "spec": self._body["spec"]}
