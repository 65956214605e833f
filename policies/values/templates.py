"""Pod templates of controllers, trimmed to what decides where their pods fit."""

from collections.abc import Mapping
from dataclasses import dataclass, field

from policies.values.pods import DEFAULT_SCHEDULER, UNCONSTRAINED, Constraints
from policies.values.resources import NO_PARTS, LabelSelector, RequestParts


@dataclass(frozen=True, slots=True, kw_only=True)
class PodTemplate:
    """What a controller creates, with the API server's defaults and before admission.

    `controller_uid` and `selector` are the controller's. `edited` means that running pods may come from an earlier
    template, as those of a ReplicaSet without a Deployment do. `node` is `spec.nodeName`.
    `probed` means that it has a readiness probe or gate. The rest is as in `Pod`.
    """

    controller_uid: str
    selector: LabelSelector | None = None
    edited: bool = False
    labels: Mapping[str, str] = field(default_factory=dict)
    node: str | None = None
    scheduler_name: str = DEFAULT_SCHEDULER
    request_parts: RequestParts = NO_PARTS
    constraints: Constraints = UNCONSTRAINED
    soft_spread: bool = False
    claims: tuple[str, ...] = ()
    probed: bool = False
