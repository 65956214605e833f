"""`off` as a way to drop a setting. Helm 4.2 loses a `null` on its way to a subchart, which turns the setting back on.

It is taken only where the setting's absence means that it is off. Elsewhere `null` restores a default, which can be
written out instead; and among labels, `off` is a value like any other.
"""

from collections.abc import Iterator, Mapping
from typing import Any, Final

from policies.model.fields import Location

OFF: Final = "off"
ANY: Final = "*"
_RULES: Final = ("rules",)
_OF_RESOURCE: Final = (
    "node",
    "nodePer",
    "available",
    "cache",
    "pressure",
    "pod",
    "workload",
    "history",
    "age",
    "podAge",
)
# The keys that can be `off`, by the location of their mapping.
SWITCHES: Final[Mapping[tuple[str, ...], tuple[str, ...]]] = {
    _RULES: (ANY,),
    ("objectives", "histograms"): (ANY,),
    ("objectives", "histograms", ANY): ("matchers",),
    ("objectives", "latency"): (ANY,),
    ("plan", "consolidation", "prices"): (ANY,),
    ("signals", "kubelet"): ("caFile",),
    ("signals", "prometheus"): ("selector", "bearerTokenFile", "caFile", "basicAuth", "cloudAuth"),
    ("signals", "resources"): (ANY,),
    ("signals", "resources", ANY): _OF_RESOURCE,
}


def expand(settings: dict[str, Any], *, is_patch: bool) -> None:
    """Replace each `off` by what it stands for, in place. Helm's YAML reads the word as false."""
    for at, keys in SWITCHES.items():
        for mapping in _mappings_at(settings, at):
            off = [key for key, value in mapping.items() if {ANY, key} & {*keys} and (value is False or value == OFF)]
            for key in off:
                if at == _RULES:
                    mapping[key] = {"enabled": False}  # built-in rules run without an entry too
                elif is_patch:
                    mapping[key] = None
                else:
                    del mapping[key]


def is_switch(at: Location) -> bool:
    """Return whether the setting at a location can be `off`."""
    patterns = ((*above, key) for above, keys in SWITCHES.items() for key in keys)
    return any(
        len(pattern) == len(at) and all(wanted in {ANY, part} for wanted, part in zip(pattern, at, strict=True))
        for pattern in patterns
    )


def _mappings_at(value: object, at: Location) -> Iterator[dict[str, Any]]:
    if not isinstance(value, dict):
        return
    if not at:
        yield value
        return
    for inner in value.values() if at[0] == ANY else [value.get(at[0])]:
        yield from _mappings_at(inner, at[1:])
