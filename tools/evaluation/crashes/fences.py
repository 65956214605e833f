"""The two fences of surges, restated, since the simulated API server does not evaluate admission policies."""

from typing import Final

from simulator.kube.encoding import manifest
from simulator.kube.faults import RecordedCall
from simulator.kube.objects import Failure, merged
from simulator.kube.server import ApiServer

DELETION_COST: Final = "controller.kubernetes.io/pod-deletion-cost"
_RELEASED: Final = frozenset(
    {"pod-template-hash", "bayplan.dev/detached", "bayplan.dev/move", "bayplan.dev/move-deadline"}
)
_EXTENDED: Final = _RELEASED | {"pod-template-hash.bayplan.dev/detached", DELETION_COST}
_EXTENDED_READS: Final = frozenset({"horizontalpodautoscalers", "validatingadmissionpolicies"})


class Fence:
    """Installs the fence of a run. Drains can be held only under the extended one."""

    def __init__(self, server: ApiServer, *, extended: bool) -> None:
        self._extended = extended
        marks = {"bayplan.dev/fence": "extended"} if self._extended else {}
        policy = manifest("validatingadmissionpolicies", name="bayplan-surge")
        server.put(merged(policy, {"metadata": {"annotations": marks}}))

    def admit(self, call: RecordedCall) -> None:
        """Fail with 403 if the fence, or the rights that come with it, would refuse a call."""
        refused = call.resource in _EXTENDED_READS and not self._extended
        if (call.verb, call.resource) == ("patch", "pods"):
            metadata = call.body["metadata"]
            keys = {*metadata.get("labels", ()), *metadata.get("annotations", ())}
            controls = any(one.get("controller") for one in metadata.get("ownerReferences") or ())
            refused = not keys <= _EXTENDED if self._extended else controls or not keys <= _RELEASED
        if refused:
            raise Failure(403, "Forbidden", f"{call} is beyond the fence bayplan-surge")
