"""What a run leaves behind, and the questions that tracing a finding's cause asks of it."""

from collections.abc import Sequence
from dataclasses import dataclass

from controlplane.objects import Object
from controlplane.observer import ObjectRevision
from controlplane.soak.moves import AuditedMove


@dataclass(frozen=True, slots=True, kw_only=True)
class AuditedWrite:
    """Who made the write `revision`, and when the call was `sent`. A frozen process's call arrives much later."""

    user: str
    revision: int
    sent: float


def uid_of(pod: Object) -> str:
    """Return a pod's UID."""
    return str(pod["metadata"]["uid"])


@dataclass(frozen=True)
class Evidence:
    """The changes of a run, Bayplan's writes, and in a soak its moves."""

    changes: Sequence[ObjectRevision]
    writes: Sequence[AuditedWrite] = ()
    moves: Sequence[AuditedMove] = ()
    extender_down: Sequence[tuple[float, float]] = ()  # from when to when
