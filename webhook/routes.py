"""The webhooks that the process serves, one row each."""

import threading
from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any, Final, Protocol

from prometheus_client import CollectorRegistry

from sources.kube.api import KubeApi
from sources.runtime import Clock
from webhook.caches import Caches
from webhook.evictions import EvictionReviewer

_REGISTRATIONS: Final = "/apis/admissionregistration.k8s.io/v1"


class Notes(Protocol):
    """What a reviewer writes to the cluster after it has answered."""

    failed_writes: int

    def run(self, stop: threading.Event) -> None:
        """Write until `stop` is set. Several threads run this."""

    def flush(self) -> bool:
        """Write what is queued, and return False if a write failed."""


class Reviewer(Protocol):
    """Answers one kind of request. All requests share one thread, so `review` must not wait for anything."""

    @property
    def notes(self) -> Notes:
        """Its pending writes."""

    def review(self, raw: Mapping[str, Any]) -> dict[str, Any]:
        """Return the `response` to the `request` of an AdmissionReview, without its `uid`."""


class ReviewerFactory(Protocol):
    """Builds a reviewer on what all of them share."""

    def __call__(self, api: KubeApi, caches: Caches, *, clock: Clock, registry: CollectorRegistry) -> Reviewer:
        """Return the reviewer."""


@dataclass(frozen=True, slots=True, kw_only=True)
class Route:
    """A URL path, the kind of object whose creation it reviews, and the API path of the configuration that calls it."""

    path: str
    kind: str
    configuration: str
    reviewer: ReviewerFactory


ROUTES: Final = (
    Route(
        path="/evictions",
        kind="Eviction",
        configuration=f"{_REGISTRATIONS}/validatingwebhookconfigurations/bayplan-drains",
        reviewer=EvictionReviewer,
    ),
)
