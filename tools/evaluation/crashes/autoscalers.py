"""HorizontalPodAutoscalers on memory, for pods that use the same amount whatever their traffic."""

import math
from collections import Counter
from functools import partial
from typing import Final

from simulator.controllers.workloads import DEPLOYMENTS, active
from simulator.kube.encoding import manifest
from simulator.kube.objects import Raw
from simulator.kube.server import ApiServer

_SYNC: Final = 15.0  # seconds, as in kube-controller-manager
# Per cent of the requests: beyond the tolerance of a tenth, and yet every size up to `_MOST` is at rest.
_USE: Final = 68
_TARGET: Final = 80
_MOST: Final = 6


class MemoryAutoscalers:
    """Scale by every running pod that a Deployment selects, Ready or not, and so also by a surge's extra pod."""

    def __init__(self, server: ApiServer) -> None:
        self.counts: Counter[str] = Counter()
        self._server = server

    def add(self, namespace: str, app: str, *, phase: float) -> None:
        """Give a Deployment an autoscaler, whose first look comes after the share `phase` of its interval."""
        target = {"apiVersion": "apps/v1", "kind": "Deployment", "name": app}
        metric = _metric(target={"type": "Utilization", "averageUtilization": _TARGET})
        spec = {"scaleTargetRef": target, "minReplicas": 1, "maxReplicas": _MOST, "metrics": [metric]}
        status = {"currentMetrics": [_metric(current={"averageUtilization": _USE})]}
        raw = manifest("horizontalpodautoscalers", namespace=namespace, name=app)
        self._server.put(raw | {"spec": spec, "status": status})
        self._server.clock.call_after(phase * _SYNC, partial(self._look, namespace, app))

    def _look(self, namespace: str, app: str) -> None:
        deployment = self._server.find("deployments", app, namespace)
        if deployment is None:
            return
        pods = (pod for pod in active(self._server.peek("pods")) if pod["metadata"]["namespace"] == namespace)
        running = sum(
            pod["metadata"]["labels"]["app"] == app and pod["status"].get("phase") == "Running" for pod in pods
        )
        wanted, replicas = min(_MOST, math.ceil(running * _USE / _TARGET)), deployment["spec"]["replicas"]
        if 0 < replicas < wanted:
            self.counts["replicas added by HPAs"] += wanted - replicas
            with self._server.writing() as writer:
                writer.patch(DEPLOYMENTS, (namespace, app), {"spec": {"replicas": wanted}})
        self._server.clock.call_after(_SYNC, partial(self._look, namespace, app))


def _metric(**values: Raw) -> Raw:
    return {"type": "Resource", "resource": {"name": "memory", **values}}
