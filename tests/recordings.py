"""A small cluster with one overloaded node, a policy for it, and a recorder that runs on virtual time."""

from dataclasses import replace

import numpy as np
import yaml

from policies.model.loading import load
from policies.values.surges import Strategy
from policies.values.templates import PodTemplate
from simulator.clock import ManualClock
from simulator.kube.objects import copied, merged
from simulator.kube.server import ApiServer
from sources.prometheus.responses import QueryRefused, Series
from sources.recordings.reading import read_recording
from sources.recordings.recorder import ClusterRecorder, PrometheusSampler
from tests.builders import NOW, make_cluster, make_node, make_pod, make_workload
from tests.stepping import SteppingEvent

CPU = {"node": "node_cpu", "age": "node_age", "pod": "pod_cpu", "podAge": "pod_age"}
POLICY = {
    "apiVersion": "bayplan.dev/v1alpha1",
    "kind": "Policy",
    "signals": {"resources": {"cpu": CPU | {"podPer": "allocatable", "additive": True, "rateWindow": "30s"}}},
    "enforce": ["*"],
}
SLO = {"name": "p99", "selector": {"matchLabels": {"app": "web"}}, "indicator": "pod_p99", "atMost": "1s"}
PODS = tuple(make_pod(f"web-{index}", node=f"n{index + 1}") for index in range(3))
VALUES = {
    "node_cpu": {"n1": 1.2, "n2": 0.1, "n3": 0.8},
    "node_age": {"n1": 1, "n2": 1, "n3": 1},
    "pod_cpu": {"web-0": 2.0, "web-1": 0.2, "web-2": 0.6},
    "pod_age": {"web-0": 1, "web-1": 1, "web-2": 1},
    "pod_p99": {"web-0": 0.9, "web-1": 0.1, "web-2": 0.3},
}


def policy_text(**changes):
    return yaml.safe_dump(copied(merged(POLICY, changes)))


def policy(**changes):
    return load(policy_text(**changes), file="policy.yaml").policy


def cluster(pods=PODS, workloads=None, *, nodes=("n1", "n2", "n3"), **changes):
    return make_cluster(map(make_node, nodes), pods, workloads or [make_workload()], **changes)


class ConstantPrometheus:
    """Answers each metric with values that never change."""

    def __init__(self, values):
        self.values = values

    def instant(self, query, at):
        """Evaluate at one moment."""
        return self._series(query, np.array([at]))

    def range(self, query, span):
        """Evaluate at every step."""
        return self._series(query, np.arange(span.start, span.end + 0.5, span.step))

    def _series(self, query, times):
        metric = next((name for name in self.values if name in query), None)
        if metric is None:
            raise QueryRefused(503, "unavailable")
        return [
            Series(
                {metric.partition("_")[0]: name, "namespace": "default", "customer": "secret"},
                times,
                times - value if metric.endswith("age") else np.full(len(times), value),
            )
            for name, value in self.values[metric].items()
        ]


def recorder(path, *, policies=None, values=VALUES, **changes):
    clock = ManualClock(NOW)
    samplers = [PrometheusSampler(one, ConstantPrometheus(values), clock) for one in policies or [policy()]]
    given = {"api": ApiServer(clock), "stop": SteppingEvent(clock), "samplers": samplers, "warn": print} | changes
    return ClusterRecorder(path=path, clock=clock, namespace="bayplan-system", **given)


def record(path, first, *later, past=0, **settings):
    """Record a state and then one for each further step, and read the file back."""
    made, states = recorder(path, **settings), iter(later)
    made.begin(first, past=past)
    made.watch(lambda: replace(next(states), now=made.clock.now()), seconds=15 * len(later))
    return read_recording(path)


def surging(**strategy):
    """Return a cluster whose only replica of `web` may surge, unless its strategy forbids it."""
    pod = replace(PODS[0], labels={"pod-template-hash": "rs"})
    template = PodTemplate(controller_uid=pod.owner.uid, labels=pod.labels, probed=True)
    state = cluster([pod], [make_workload(wanted=1, strategy=Strategy(generation=7, **strategy))])
    return replace(state, templates={template.controller_uid: template})
