"""A healthy and a troubled cluster to assess, with their metrics and their history."""

import json
from dataclasses import replace

import numpy as np

from bayplan.assess.assessment import assess_cluster
from bayplan.gathering.inputs import AssessInputs
from sources.prometheus.responses import QueryRefused, Series
from sources.signals.past_use import PrometheusUse
from sources.snapshots.from_objects import snapshot_from_objects
from sources.snapshots.kubectl import objects_in
from sources.snapshots.printed import separate
from tests.builders import HOUR, NOW
from tests.raw import raw_dump, raw_node, raw_object, raw_server, raw_workload

MARKUP = "<img src=x onerror=alert(1)>\x1b[2J"
NODES = [raw_node(f"n{at}") for at in (1, 2, 3)]
HEALTHY = [*NODES, *raw_server("web", nodes=("n1", "n2", "n3")), *raw_server("search", nodes=("n1", "n1", "n2"))]
CRASHING = {
    "conditions": [{"type": "Ready", "status": "False"}],
    "containerStatuses": [{"name": "main", "restartCount": 9, "state": {"waiting": {"reason": "CrashLoopBackOff"}}}],
}
RECOVERING = [
    *NODES[:2],
    raw_node("n3", patch={"spec": {"taints": [{"key": "gpu", "value": MARKUP, "effect": "NoSchedule"}]}}),
    *raw_server("web", nodes=("n1", "n2", "n3"), cpu=2000),
    *raw_workload("crash", nodes=("n2",), patch={"status": CRASHING}),
    *raw_workload("big", nodes=(None,), cpu=3000, unschedulable_since=NOW - HOUR, unscheduled="Unschedulable: no room"),
    *raw_workload(
        "huge", nodes=(None,), cpu=9000, unschedulable_since=NOW - HOUR, unscheduled="Unschedulable: no room"
    ),
    *raw_workload("db", nodes=("n1",), local_storage=("data",)),
]


def listed(objects):
    return json.dumps(raw_dump(objects))


def pod_metrics(**cores):
    return [
        raw_object("metrics.k8s.io/v1beta1", "PodMetrics", name.replace("_", "-"))
        | {"containers": [{"usage": {"cpu": str(used), "memory": "1Mi"}}]}
        for name, used in cores.items()
    ]


class Recorded:
    """A Prometheus with two days in which `search` and a pod that is gone overloaded n1 for three hours."""

    dated = None
    burst = (NOW - 20 * HOUR, NOW - 17 * HOUR)

    def __init__(self, *, most_points=10_000):
        self.most_points, self.refused = most_points, 0

    def instant(self, query, at):
        """Answer for one time."""
        return self._answer(query, np.array([at]))

    def range(self, query, span):
        """Answer for a span, unless it is too long."""
        times = np.arange(span.start, span.end + 1, span.step)
        if len(times) > self.most_points:
            self.refused += 1
            raise QueryRefused(422, "query processing would load too many samples into memory")
        return self._answer(query, times[times > NOW - 48 * HOUR])

    def _answer(self, query, times):
        burst = (self.burst[0] < times) & (times <= self.burst[1])
        pods = {f"web-{at}": (f"n{at + 1}", 0.2 + 0 * times) for at in range(3)}
        pods |= {f"search-{at}": ("n1", 0.1 + 1.5 * burst) for at in range(2)}
        pods["old-7d9f8b6c5d-x2k4p"] = ("n1", 0.6 * burst)
        if "node_cpu" in query:
            used = {node: sum(cores for at, cores in pods.values() if at == node) / 4 for node in ("n1", "n2", "n3")}
            return [Series({"instance": f"{node}:9100"}, times, share) for node, share in used.items()]
        if "container_cpu" in query:
            labels = {name: {"namespace": "default", "pod": name, "node": node} for name, (node, _) in pods.items()}
            return [Series(labels[name], times, cores) for name, (_, cores) in pods.items()]
        return []


def cluster_of(objects):
    return replace(snapshot_from_objects(objects_in(separate(listed(objects).encode())), saved_at=NOW).cluster, now=NOW)


def assessed(source, objects=HEALTHY):
    cluster = cluster_of(objects)
    url = "http://prometheus.monitoring.svc:9090"
    inputs = AssessInputs(
        cluster=cluster, source=PrometheusUse(source, cluster), basis="prometheus", prometheus_url=url
    )
    return assess_cluster(inputs, past=7 * 86400)


class RolledOut(Recorded):
    """The same, but the pods of `web` were replaced every hour."""

    def _answer(self, query, times):
        found = super()._answer(query, times)
        web = [one for one in found if one.labels.get("pod", "").startswith("web")]
        return [one for one in found if not one.labels.get("pod", "").startswith("web")] + [
            Series(one.labels | {"pod": f"web-{hour:.0f}{at}"}, times[during], one.values[during])
            for at, one in enumerate(web)
            for hour in np.unique(times // HOUR)
            for during in [times // HOUR == hour]
        ]
