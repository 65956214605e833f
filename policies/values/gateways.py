"""Recognises the gateways that go by a workload's count of ready replicas, which leaves out a detached pod.

This is what each does until the replacement is Ready. It is read from their source code, and has not been run.

* Sablier (`deployment_inspect.go` at ace26351) gives a new session the waiting page while any replica is missing.
* OpenFaaS (`function_scaler.go` at 8d803bf9) makes calls wait as for a start from zero, if no replica is available.
* Fission (`newdeploymgr.go` and `containermgr.go` at 920a4df0) then distrusts the function's address, so calls that ask
  its executor wait.
* Knative (`reconcile_resources.go` and `resources/pa.go` at 98e5ef90) then inspects one pod. If that is unscheduled or
  has restarted, the Revision fails and loses its minimum scale.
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
