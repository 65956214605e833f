"""Drains nodes as `kubectl drain` does, and keeps every answer for the auditor."""

from collections import Counter
from datetime import datetime
from functools import partial
from typing import Final, Literal

from controlplane.holds import DrainRequest
from evaluation.crashes.webhooks import Webhooks
from simulator.controllers.standard import NODES
from simulator.controllers.workloads import active
from simulator.kube.objects import Raw
from simulator.kube.server import ApiServer
from simulator.kube.store import controller_of, key_of
from simulator.services import OWN
from sources.kube.api import StatusError
from sources.kube.listing import LEADER

DRAIN: Final = "kubectl-drain"
_KURED: Final = "system:serviceaccount:ops:kured"
DRAINERS: Final = frozenset({DRAIN, _KURED})  # the users
_RETRY_EVERY: Final = 5
_RENEWED_WITHIN: Final = 5.0  # seconds; a leader whose Lease is older is dead or frozen


class Drainer:
    """Runs drains. Set `webhooks` if any hold them."""

    def __init__(self, server: ApiServer) -> None:
        self.requests: list[DrainRequest] = []
        self.counts: Counter[str] = Counter()
        self.webhooks: Webhooks | None = None
        self._server = server
        self._draining: list[str] = []

    @property
    def busy(self) -> bool:
        """Whether a drain still has pods to ask for."""
        return any(map(self._pods_on, self._draining))

    def drain(self, node: str, *, timeout: float, by_hand: bool = False) -> None:
        """Cordon a node for `timeout` seconds, and evict its pods. That is kubectl with `by_hand`, and else kured."""
        self.counts["drains"] += 1
        if node not in self._draining:  # a second cordon writes nothing
            self._cordon(node, cordoned=True, by_hand=by_hand)
        self._draining.append(node)
        for after in range(1, int(timeout), _RETRY_EVERY):
            self._server.clock.call_after(after, partial(self._evict_all, node, DRAIN if by_hand else _KURED))
        self._server.clock.call_after(timeout, partial(self._end, node))

    def _end(self, node: str) -> None:
        self.counts["drains given up"] += bool(self._pods_on(node))
        self._draining.remove(node)
        if node not in self._draining:  # on an open node, the other one would be no drain
            self._cordon(node, cordoned=False, by_hand=False)

    def _cordon(self, node: str, *, cordoned: bool, by_hand: bool) -> None:
        managers = [{"manager": "kubectl", "fieldsV1": {"f:spec": {"f:unschedulable": {}}}}] if by_hand else None
        patch = {"metadata": {"managedFields": managers}, "spec": {"unschedulable": cordoned}}
        with self._server.writing() as writer:
            if writer.store.get(NODES, ("", node)) is not None:
                writer.patch(NODES, ("", node), patch)

    def _pods_on(self, node: str) -> list[Raw]:
        """Return the pods to evict. kubectl refuses one without a controller."""
        pods = active(self._server.peek("pods"))
        return [pod for pod in pods if pod["spec"].get("nodeName") == node and controller_of(pod)]

    def _evict_all(self, node: str, user: str) -> None:
        """Ask for all pods at once, so that no replica of the webhook has seen one go when it answers for the next."""
        server, webhooks, pods = self._server, self.webhooks, self._pods_on(node)
        if pods and webhooks:
            webhooks.step()
        guarded, led = bool(webhooks and webhooks.guarding), self._is_led()
        for namespace, name in map(key_of, pods):
            if pod := server.find("pods", name, namespace):
                asked = partial(DrainRequest, pod=pod, revision=server.version, at=server.now())
                answer = self._evict(pod, user)
                self.requests.append(asked(answer=answer, guarded=guarded, led=led, is_named=user == _KURED))
        if pods and webhooks:
            webhooks.step()

    def _evict(self, pod: Raw, user: str) -> Literal["granted", "held", "refused"]:
        namespace, name = key_of(pod)
        path = f"/api/v1/namespaces/{namespace}/pods/{name}/eviction"
        body = {"metadata": {"name": name}, "deleteOptions": {"preconditions": {"uid": pod["metadata"]["uid"]}}}
        try:
            self._server.connect(user).request("POST", path, body=body)
        except StatusError as error:
            return "refused" if error.causes else "held"  # only a PDB's refusal names a cause
        return "granted"

    def _is_led(self) -> bool:
        renewed = (self._server.find("leases", LEADER, OWN) or {}).get("spec", {}).get("renewTime")
        return bool(renewed) and self._server.now() - datetime.fromisoformat(renewed).timestamp() <= _RENEWED_WITHIN
