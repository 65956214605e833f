"""A made-up shop with a week of use, from which docs/assess.md takes its samples and its picture."""

from collections.abc import Callable, Iterator, Mapping
from contextlib import closing
from dataclasses import dataclass, field
from typing import Any, Final

import numpy as np

from bayplan.assess.assessment import Assessment, assess_cluster
from bayplan.gathering.inputs import AssessInputs
from policies.values.cluster import Cluster
from policies.values.resources import CPU
from policies.values.signals import Floats
from simulator.cluster import SimulatedCluster, deployment, node, service
from sources.kube.listing import list_cluster
from sources.signals.past_use import FINEST_STEP, RESOURCES, NodeUse, PodUse, capacity

_DAY: Final = 86400.0


@dataclass(frozen=True, slots=True)
class _App:
    """A Deployment with a pod on each of `nodes`, which uses `peak` cores at its busiest time of the day."""

    nodes: str
    requests: float
    peak: float
    container: Mapping[str, Any] = field(default_factory=dict)
    scratch: str | None = None


_APPS: Final = {
    "shop/frontend": _App("1234", 2, 1.1),
    "shop/checkout": _App("25", 1, 0.6),
    "shop/cart": _App("6", 1, 0.2),
    "shop/redis": _App("2", 1, 0.4, {"image": "redis:7"}),
    "shop/thumbnails": _App("3", 2, 0.3, scratch="work"),
    "data/importer": _App("111", 0.5, 2.25),
    "tools/wiki": _App("4", 2, 0.1, {"readinessProbe": None}),
}


def assess_shop() -> Assessment:
    """Assess the shop over a week."""
    cluster = _start_shop()
    url = "http://prometheus.monitoring.svc:9090"
    inputs = AssessInputs(cluster=cluster, source=_DailyUse(cluster), basis="prometheus", prometheus_url=url)
    return assess_cluster(inputs, past=7 * _DAY)


def _start_shop() -> Cluster:
    with closing(SimulatedCluster(seed=1)) as simulated:
        server = simulated.server
        server.put(*(node(f"worker-{number}", cores=8, gigabytes=16) for number in range(1, 7)))
        for key, app in _APPS.items():
            namespace, name = key.split("/")
            server.put(deployment(name, namespace=namespace, replicas=len(app.nodes), cores=0, spec=_pod_spec(app)))
            server.put(service(name, namespace=namespace))
            pods = [one["metadata"] for one in server.all("pods", namespace) if "nodeName" not in one["spec"]]
            for pod, number in zip(pods, app.nodes, strict=True):
                server.bind(pod["name"], f"worker-{number}", namespace)
        simulated.run(900)
        return list_cluster(server)


def _pod_spec(app: _App) -> dict[str, Any]:
    scratch = [app.scratch] if app.scratch else []
    container = {
        "name": "main",
        "resources": {"requests": {"cpu": str(app.requests), "memory": f"{2 * app.requests}Gi"}},
        "readinessProbe": {"tcpSocket": {"port": 80}},
        "volumeMounts": [{"name": one, "mountPath": f"/{one}"} for one in scratch],
        **app.container,
    }
    return {"containers": [container], "volumes": [{"name": one, "emptyDir": {}} for one in scratch]}


class _DailyUse:
    """A `UseSource` in which every pod follows the time of day."""

    def __init__(self, cluster: Cluster) -> None:
        self._cluster = cluster

    def of_nodes(self, past: float, report: Callable[[float], None]) -> NodeUse:  # noqa: ARG002  # the protocol's
        """Return the sum of each node's pods."""
        nodes, times = tuple(sorted(self._cluster.nodes)), self._cluster.now - np.arange(0, past, FINEST_STEP)[::-1]

        def shares(resource: str) -> Iterator[Floats]:
            for name in nodes:
                used = np.sum([one.values for one in self.of_pods(resource, times, node=name)], axis=0)
                yield used / capacity(self._cluster.nodes[name], resource)

        by_resource = {one: np.column_stack([*shares(one)]) for one in RESOURCES}
        return NodeUse(nodes=nodes, times=times, step=FINEST_STEP, shares=by_resource)

    def of_pods(self, resource: str, times: Floats, *, node: str | None = None) -> list[PodUse]:
        """Return the pods' use, which grows a little from day to day."""
        wave = np.cos(2 * np.pi * (times / _DAY - 0.6)) + (times - self._cluster.now) / _DAY / 50
        shape = 0.65 + 0.35 * wave if resource == CPU else (1.4 + 0.1 * wave) * 2**30
        return [
            PodUse(str(pod), pod.node, _APPS[f"{pod.namespace}/{pod.labels['app']}"].peak * shape)
            for pod in self._cluster.pods.values()
            if pod.node is not None and node in {None, pod.node}
        ]
