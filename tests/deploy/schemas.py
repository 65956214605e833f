"""Checks an object against the schema of its shipped CRD, as the API server would."""

from typing import Any

from simulator.kube.objects import Raw
from tests.manifests import FILES, documents

_TYPES: dict[str, type | tuple[type, ...]] = {
    "string": str,
    "number": (int, float),
    "integer": int,
    "boolean": bool,
    "object": dict,
    "array": list,
}


def crd(plural: str) -> Raw:
    (raw,) = documents(FILES / "common" / "crds" / f"{plural}.yaml")
    return raw


def schema(plural: str) -> Raw:
    (version,) = crd(plural)["spec"]["versions"]
    found: Raw = version["schema"]["openAPIV3Schema"]
    return found


def complaints(value: Any, rules: Raw, at: str = "") -> list[str]:
    """Return what the API server would refuse or drop silently. It drops null where null is not allowed."""
    if value is None:
        return []
    if not isinstance(value, _TYPES[rules["type"]]) or isinstance(value, bool) is not (rules["type"] == "boolean"):
        return [f"{at}: {value!r} is no {rules['type']}"]
    if "enum" in rules and value not in rules["enum"]:
        return [f"{at}: {value!r} is none of {rules['enum']}"]
    if isinstance(value, list):
        if len(value) > rules.get("maxItems", len(value)):
            return [f"{at}: {len(value)} entries"]
        return [text for entry in value for text in complaints(entry, rules["items"], f"{at}[]")]
    found: list[str] = []
    if isinstance(value, dict) and at != ".metadata":
        found = [f"{at}.{name}: missing" for name in rules.get("required", ()) if name not in value]
        for name, entry in value.items():
            below = rules.get("properties", {}).get(name) or rules.get("additionalProperties")
            found += [f"{at}.{name}: unknown"] if below is None else complaints(entry, below, f"{at}.{name}")
    return found
