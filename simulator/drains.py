"""A drainer in a simulated cluster, which retries as kubectl and the autoscalers do."""

import math
from dataclasses import dataclass, field

from policies.values.workload_kinds import DAEMON_SET
from simulator.kube.objects import Raw, kind_named
from simulator.kube.server import ApiServer
from sources.kube.api import ApiError, NotFound


@dataclass(kw_only=True)
class SimulatedDrain:
    """Closes a node and evicts its pods until they are gone or `timeout` is over. The defaults are kubectl's.

    With a `taint`, the node gets that instead of a cordon. `refusals` has the messages of all failed calls.
    """

    server: ApiServer
    node: str
    user: str = "admin"
    manager: str = "kubectl"
    taint: str = ""
    retry_every: float = 5.0
    timeout: float = math.inf
    took: float | None = field(default=None, init=False)
    left: list[tuple[str, str]] = field(default_factory=list, init=False)
    refusals: list[str] = field(default_factory=list, init=False)

    def __post_init__(self) -> None:
        """Close the node, and ask for the first time."""
        self._began = self.server.monotonic()
        self._set_closed(closed=True)
        pods = (pod for pod in self.server.all("pods") if pod["spec"].get("nodeName") == self.node and _is_drained(pod))
        self.left = [(pod["metadata"]["namespace"], pod["metadata"]["name"]) for pod in pods]
        self._evict()

    def cancel(self) -> None:
        """Stop retrying. The node stays closed."""
        self.timeout = -1.0

    def uncordon(self) -> None:
        """Stop retrying, and open the node."""
        self.cancel()
        self._set_closed(closed=False)

    def _set_closed(self, *, closed: bool) -> None:
        if (node := self.server.find("nodes", self.node)) is None:
            return
        if self.taint:
            taints = [taint for taint in node.get("spec", {}).get("taints") or () if taint["key"] != self.taint]
            if closed:
                taints.append({"key": self.taint, "effect": "NoSchedule"})
            patch: Raw = {"spec": {"taints": taints}}
        else:
            entry = {"manager": self.manager, "fieldsV1": {"f:spec": {"f:unschedulable": {}}}}
            patch = {"metadata": {"managedFields": [entry] if closed else []}, "spec": {"unschedulable": closed}}
        with self.server.writing() as writer:
            writer.patch(kind_named("nodes"), ("", self.node), patch)

    def _evict(self) -> None:
        if self.server.monotonic() - self._began > self.timeout:
            return
        self.left = [pod for pod in self.left if not self._call(*pod)]
        if self.left:
            self.server.clock.call_after(self.retry_every, self._evict)
        else:
            self.took = self.server.monotonic() - self._began

    def _call(self, namespace: str, name: str) -> bool:
        body: Raw = {"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"namespace": namespace, "name": name}}
        body["deleteOptions"] = {}
        try:
            self.server.connect(self.user).request(
                "POST", f"/api/v1/namespaces/{namespace}/pods/{name}/eviction", body=body
            )
        except NotFound:
            return True
        except ApiError as error:
            self.refusals.append(str(error))
            return False
        return True


def _is_drained(pod: Raw) -> bool:
    if "kubernetes.io/config.mirror" in (pod["metadata"].get("annotations") or ()):
        return False
    return all(owner["kind"] != DAEMON_SET.name for owner in pod["metadata"].get("ownerReferences") or ())
