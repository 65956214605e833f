"""The webhooks, one row each. A process serves one of them, so that each has its own rights and caches."""

from collections.abc import Callable
from dataclasses import dataclass
from typing import Final

from policies.values.steering import CONFIGURATION
from webhook.drains.evictions import EvictionReviewer
from webhook.reviewer import Reviewer, ReviewerDependencies
from webhook.steering.pods import PodReviewer

_REGISTRATIONS: Final = "/apis/admissionregistration.k8s.io/v1"


@dataclass(frozen=True, slots=True, kw_only=True)
class Route:
    """A webhook, and the kinds of object whose creation it reviews.

    `path` is the public beginning of its secret URL path, and names it in metrics and logs.
    `configuration` is the API path of the object that calls it. `certificates` names the Secret for self-made ones.
    """

    path: str
    kinds: tuple[str, ...]
    configuration: str
    certificates: str
    reviewer: Callable[[ReviewerDependencies], Reviewer]


DRAINS: Final = Route(
    path="/evictions",
    kinds=("Eviction",),
    configuration=f"{_REGISTRATIONS}/validatingwebhookconfigurations/bayplan-drains",
    certificates="bayplan-webhook-tls",
    reviewer=EvictionReviewer,
)
STEERING: Final = Route(
    path="/pods",
    kinds=("Pod", "Event"),
    configuration=f"{_REGISTRATIONS}/mutatingwebhookconfigurations/{CONFIGURATION}",
    certificates="bayplan-steering-tls",
    reviewer=PodReviewer,
)
