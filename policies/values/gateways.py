"""Recognises the gateways that go by a workload's count of ready replicas, which leaves out a detached pod.

docs/design/moves.md names the sources.
"""

from collections.abc import Mapping
from typing import Final, NamedTuple


class _Gateway(NamedTuple):
    label: str  # on the workload
    values: tuple[str, ...] = ()  # any, if empty
    unless: str = ""  # a label that turns its check off
    needs_all: bool = False  # otherwise one ready replica is enough
    stops_requests: bool = True


GATEWAYS: Final[Mapping[str, _Gateway]] = {
    "Sablier": _Gateway("sablier.enable", ("true",), unless="sablier.ready-on-start", needs_all=True),
    "OpenFaaS": _Gateway("faas_function"),
    "Fission": _Gateway("executorType", ("newdeploy", "container")),
    "Knative": _Gateway("serving.knative.dev/revision", stops_requests=False),
}
GATEWAY_KEYS: Final = frozenset(gateway.label for gateway in GATEWAYS.values())


def gateway_of(labels: Mapping[str, str], annotations: Mapping[str, str]) -> str:
    """Return the name of the gateway in front of a workload, or ""."""
    signs = {**labels, **annotations}  # as Sablier merges them
    for name, gateway in GATEWAYS.items():
        marked = gateway.label in signs and (not gateway.values or signs[gateway.label] in gateway.values)
        if marked and signs.get(gateway.unless) != "true":
            return name
    return ""
