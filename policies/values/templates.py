"""Controllers' pod templates, trimmed to the fields that affect scheduling."""

from collections.abc import Mapping
from dataclasses import dataclass, field

from policies.values.jobs import JobState
from policies.values.pods import DEFAULT_SCHEDULER, UNCONSTRAINED, Constraints, DeviceClaim
from policies.values.resources import NO_PARTS, LabelSelector, RequestParts


@dataclass(frozen=True, slots=True, kw_only=True)
class PodTemplate:
    """A controller's pod template, with API server defaults applied but before admission.

    `controller_uid` and `selector` belong to the controller. `edited` means that running pods may come from an earlier
    template, as can happen with a standalone ReplicaSet. `node` is `spec.nodeName`. `probed` means that the template
    has a readiness probe or gate. `empty_dirs` names its emptyDir volumes, and is None if they are not known.
    The other fields have the same meaning as in `Pod`.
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
    device_claims: tuple[DeviceClaim, ...] = ()
    probed: bool = False
    may_serve_unprobed: bool = False  # despite `probed`, its first container or one with a port has no probe
    empty_dirs: tuple[str, ...] | None = None
    job: JobState | None = None  # if the controller is a Job
