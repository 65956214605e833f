"""Find the field for which a saved object cannot be decoded. The decoders keep no paths, since they must be fast."""

from collections.abc import Iterator, Mapping
from typing import Final

from policies.model.document import path_text
from policies.model.fields import Location, shown
from sources.kube.decode.fields import describe_fault
from sources.snapshots.kubectl import Raw, field_at, mappings_at

_OF_TEXT: Final = ("labels", "annotations", "nodeSelector", "matchLabels")
_MAPPINGS: Final = ("metadata", "spec", "template", "resources", "requests", "limits", "allocatable", "affinity")
_LISTS: Final = (
    *("containers", "initContainers", "containerStatuses", "volumes", "volumeMounts", "ports", "conditions"),
    *("tolerations", "taints", "addresses", "ownerReferences", "topologySpreadConstraints", "matchExpressions"),
)
_TYPES: Final[Mapping[str | int, type]] = {
    **dict.fromkeys((*_OF_TEXT, *_MAPPINGS), dict),
    **dict.fromkeys(_LISTS, list),
    **dict.fromkeys(("replicas", "priority", "generation", "observedGeneration", "restartCount"), int),
    **dict.fromkeys(("name", "namespace", "nodeName", "image", "phase"), str),
}
_WORDS: Final[Mapping[type, str]] = {dict: "a mapping", list: "a list", int: "a whole number", str: "a string"}
_NEVER_NULL: Final = ("spec", "containers", "namespace", "generation", "observedGeneration")
_DEEPEST: Final = 12


def why_nameless(raw: Raw) -> str | None:
    """Say why an object or its owner cannot be told from others, or return None."""
    name = field_at(raw, "metadata", "name")
    if not name or not isinstance(name, str):
        return f"metadata.name: expected a name, got {shown(name)}"
    for at, owner in enumerate(mappings_at(raw, "metadata", "ownerReferences")):
        for key, value in (("kind", owner.get("kind")), ("name", owner.get("name"))):
            if not isinstance(value, str):
                return f"metadata.ownerReferences[{at}].{key}: expected a string, got {shown(value)}"
    return None


def locate_fault(raw: Raw, kind: str, fault: BaseException) -> str:
    """Say where and why an object is malformed, given what its decoder raised."""
    fields = [*_fields(raw, ())]
    for at, value in fields:
        is_optional = value is None and at[-1] in _TYPES and at[-1] not in _NEVER_NULL
        if (wanted := _type_at(at)) and not isinstance(value, wanted) and not is_optional:
            return f"{path_text(at)}: expected {_WORDS[wanted]}, got {shown(value)}"
    if kind in {"Node", "Pod"} and not raw.get("status"):
        return "it has no status; expected the object as the API server returns it, not a manifest"
    if isinstance(fault, ValueError):
        places = [at for at, value in fields if isinstance(value, str) and repr(value) in str(fault)]
        if len(places) == 1:
            return f"{path_text(places[0])}: {describe_fault(fault)}"
    return f"{describe_fault(fault)}; expected the object as the API server returns it"


def _type_at(at: Location) -> type | None:
    parent = at[-2] if len(at) > 1 else ""
    if parent in _OF_TEXT:
        return str
    return dict if parent in _LISTS or at == ("status",) else _TYPES.get(at[-1])


def _fields(value: object, at: Location) -> Iterator[tuple[Location, object]]:
    if len(at) >= _DEEPEST:
        return
    members = value.items() if isinstance(value, dict) else enumerate(value) if isinstance(value, list) else ()
    for key, member in members:
        place = (*at, str(key) if isinstance(value, dict) else key)
        yield place, member
        yield from _fields(member, place)
