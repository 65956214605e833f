"""Closed nodes, plans, records and holds must end. `controlplane.surges` checks the same of detached pods."""

from collections.abc import Iterator, Sequence
from typing import Final

from controlplane.objects import Object
from controlplane.observer import ObjectRevision

CLOSED_TAINT: Final = "status-taint.cluster-autoscaler.kubernetes.io/bayplan"
_CLOSED_MARKS: Final = frozenset({"bayplan.dev/closed-by", "bayplan.dev/closed-until"})
_ENDS_OF_PLANS: Final = frozenset({"Completed", "TimedOut", "Aborted"})
_ENDS_OF_SURGES: Final = frozenset({"Done", "Undone", "Abandoned", "Observed"})
_ENDS_OF_HOLDS: Final = frozenset({"Done", "Cancelled"})


def is_open(kind: str, body: Object) -> bool:
    """Return whether an object shows work that Bayplan has begun and not ended."""
    status = body.get("status") or {}
    match kind:
        case "Node":
            tainted = any(one["key"] == CLOSED_TAINT for one in (body.get("spec") or {}).get("taints") or ())
            return tainted or not _CLOSED_MARKS.isdisjoint(body["metadata"].get("annotations") or ())
        case "PlacementPlan":
            return status.get("phase") not in _ENDS_OF_PLANS
        case "EvictionRecord":
            return "surge" in status and status["surge"].get("phase") not in _ENDS_OF_SURGES
        case "EvictionHold":
            return status.get("phase") not in _ENDS_OF_HOLDS
    return False


def left_behind(changes: Sequence[ObjectRevision], *, longest: float) -> Iterator[str]:
    """Yield what is unfinished at the end, and what was so for over `longest` seconds."""
    since: dict[tuple[str, str], float] = {}
    for change in changes:
        key = change.kind, change.body["metadata"]["name"]
        if not change.gone and is_open(change.kind, change.body):
            since.setdefault(key, change.at)
        elif (lasted := change.at - since.pop(key, change.at)) > longest:
            yield f"{' '.join(key)} was {_state(change.kind)} for {lasted:.0f} s; the limit is {longest:g} s"
    yield from (f"{kind} {name} is still {_state(kind)}" for kind, name in since)


def _state(kind: str) -> str:
    return "closed" if kind == "Node" else "unfinished"
