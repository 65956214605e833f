"""Clusters with objectives in one line, and a Prometheus that answers their queries with constants."""

from dataclasses import replace

import yaml

from policies.model.loading import load
from policies.objectives.latency_objectives import find_objectives
from policies.values.pods import LATENCY
from sources.prometheus.responses import Series
from sources.signals.objectives.latency_queries import title_of
from sources.signals.reader import Inventory
from tests.builders import make_cluster, make_node, make_pod
from tests.recordings import ConstantPrometheus

LINE = "p99 <= 250ms"
ISTIO_NAME = {"__name__": "istio_request_duration_milliseconds_bucket"}


def policy_with(**settings):
    return load(yaml.safe_dump({"preset": "recommended-v2"} | settings), file="policy.yaml").policy


def annotated(lines, **changes):
    """Return a cluster with a bare pod for each name, which is therefore also its workload's."""
    pods = (make_pod(name, owner=None, annotations={LATENCY: line}, **changes) for name, line in lines.items())
    return make_cluster([make_node("n1")], pods)


def inventory_for(cluster, policy, **changes):
    return replace(Inventory(nodes=cluster.nodes, workload_objectives=find_objectives(cluster, policy)), **changes)


class ConstantIstio(ConstantPrometheus):
    """Has each pod's latency in milliseconds. `asked` holds the title, text and steps of each query for them."""

    dated = error = None
    late = 0

    def __init__(self, latencies, values=None):
        super().__init__(values or {})
        self.latencies, self.asked = latencies, []

    def close(self):
        """Do nothing."""

    def _series(self, query, times):
        if self.error:
            raise self.error
        if (title := title_of(query)) is None:
            return super()._series(query, times)
        self.asked.append((title, query, len(times)))
        if title == "pods names":
            return [Series(ISTIO_NAME | {"namespace": "default", "pod": pod}, times, [1.0]) for pod in self.latencies]
        fixed = {"istio bounds": 1e4, "istio times": times - self.late}
        return [
            Series({"namespace": "default", "pod": pod, "range": "60"}, times, times * 0 + fixed.get(title, value))
            for pod, value in self.latencies.items()
            if title.startswith("istio")
        ]
