"""Row `explain`: the whole command, from start to exit, against an extender with 5,000 nodes and 150,000 pods."""

import random
import statistics
from collections.abc import Iterator
from dataclasses import replace
from typing import Final

import orjson

from bench import placing, policies, population
from bench.loads import fleet
from bench.results import BenchResult
from bench.rows.extender import EVENTS, SIZES
from bench.setup import BenchEnvironment
from controlplane.objects import Object
from controlplane.waiting import wait_until
from launching.cluster_objects import OWN, PODS

_TARGET: Final = 3.0
_RUNS: Final = 5
_HOT: Final = SIZES.nodes - 1  # the node, and the workload whose pods are all on it


def measure(stage: BenchEnvironment, _wanted: frozenset[str]) -> Iterator[BenchResult]:
    """Yield a result for a pod, its node and its workload. The target is met only by a complete answer."""
    pods = [population.running_pod(at, SIZES, created=0.0) for at in range(_HOT, SIZES.pods, SIZES.nodes)]
    namespace, policy = population.namespace(_HOT), placing.policy(stage.url("prometheus"))
    labels = [{"namespace": namespace, "pod": pod["metadata"]["name"]} for pod in pods]
    answers = policies.stub_answers(policy, replace(policies.stub_series(SIZES), pods=labels), _draw, seed=stage.seed)
    lists = stage.run.write("lists.json", orjson.dumps(_lists(pods, stage.run.port("bayplan-admin"))).decode())
    sizes = f"--nodes={SIZES.nodes}", f"--pods={SIZES.pods}", f"--workloads={SIZES.workloads}", f"--rate={EVENTS}"
    kubeconfig = stage.plain_kubeconfig(stage.url("kube"))
    options = f"--kubeconfig={kubeconfig}", f"--policy={stage.run.write('explain.yaml', policy)}", "-owide"
    subjects = {
        "pod": (f"{namespace}/{labels[-1]['pod']}", "What would open more nodes"),
        "node": (population.node_name(_HOT), "new pods avoid it"),
        "workload": (f"{namespace}/{population.workload_name(_HOT)}", "What would open more nodes"),
    }
    with (
        stage.module("kube", *sizes, f"--lists={lists}", ready="/api/v1/nodes?limit=1"),
        stage.prometheus(answers),
        stage.extender(policy, kubeconfig) as extender,
    ):
        wait_until(lambda: extender.metric("bayplan_extender_refusable_nodes"), "the first poll")
        for subject, (name, expected) in subjects.items():
            runs = [stage.command("explain", subject, name, *options, label=f"explain {subject}") for _ in range(_RUNS)]
            seconds = [run.seconds for run in runs]
            outputs = [run.output.decode() for run in runs]
            processor = statistics.median(run.processor for run in runs)
            stage.run.write(f"explain-{subject}.txt", outputs[-1])
            complete = all(expected in one and "wants it moved (rule buoyancy" in one for one in outputs)
            stage.side.report_decisions("complete answers", [subject] if complete else [])
            costs = f"{statistics.median(seconds):.1f} s, processor {processor:.1f} s"
            seen = costs if complete else "an incomplete answer"
            yield BenchResult(
                row="explain",
                what=f"`bayplan explain {subject}`, {SIZES.nodes:,} nodes and {SIZES.pods:,} pods, start to exit",
                target=f"≤ {_TARGET:g} s",
                seen=seen,
                met=complete and statistics.median(seconds) <= _TARGET,
                remarks=f"median of {_RUNS} runs, {min(seconds):.1f} to {max(seconds):.1f}",
                cells=(f"`bayplan explain {subject}`", seen),
            )


def _draw(name: str, number: int, chance: random.Random) -> float:
    if (name, number) == ("cpu.node", _HOT):
        return 1.1
    return fleet.STEADY_VALUES.get(name) or policies.draw_busy_value(name, number, chance)


def _lists(pods: list[Object], admin_port: int) -> dict[str, list[Object]]:
    """Return what the stand-in API server answers to the command's narrow lists."""
    namespace, name = population.namespace(_HOT), population.workload_name(_HOT)
    deployment = {
        "metadata": {"namespace": namespace, "name": name, "uid": name, "generation": 1},
        "spec": {"replicas": len(pods), "selector": {"matchLabels": {"app": name}}},
        "status": {"observedGeneration": 1, "replicas": len(pods), "updatedReplicas": len(pods)},
    }
    owner = {"kind": "Deployment", "name": name, "uid": name, "controller": True}
    metadata = pods[0]["metadata"]["ownerReferences"][0] | {"namespace": namespace, "ownerReferences": [owner]}
    budget = {
        "metadata": deployment["metadata"],
        "spec": {"selector": {"matchLabels": {"app": name}}},
        "status": {"observedGeneration": 1, "disruptionsAllowed": 0},
    }
    extender = {
        "metadata": {"namespace": OWN, "name": "bayplan"},
        "spec": {"containers": [{"name": "extender", "ports": [{"name": "admin", "containerPort": admin_port}]}]},
        "status": {"conditions": [{"type": "Ready", "status": "True"}]},
    }
    return {
        "pods": pods,
        "nodes": [population.node(_HOT)],
        PODS: [extender],
        f"/api/v1/namespaces/{namespace}/pods": pods,
        f"/api/v1/namespaces/{namespace}/services": [population.service(_HOT)],
        f"/apis/apps/v1/namespaces/{namespace}/deployments": [deployment],
        f"/apis/apps/v1/namespaces/{namespace}/replicasets": [deployment | {"metadata": metadata}],
        f"/apis/policy/v1/namespaces/{namespace}/poddisruptionbudgets": [budget],
    }
