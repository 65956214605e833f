"""Kept room on tainted GPU nodes, with the shipped services in the simulated cluster."""

import io
from contextlib import closing

import pytest
import yaml
from rich.console import Console

from descheduler.plans.printing import print_plans
from evaluation.stage import Stage, make_node, recommended
from policies.values.pods import MOVE_FOR_LOAD
from simulator.cluster import SimulatedCluster, deployment, node
from sources.kube.custom_resources import decode_plan

pytestmark = pytest.mark.slow

GPU = "nvidia.com/gpu"


def start(cluster, name, *, replicas, gpus, seconds=10.0):
    spec = {"tolerations": [{"key": GPU, "operator": "Exists"}]}
    willing = {MOVE_FOR_LOAD: "true"}  # a GPU without a readiness probe is a sign of work in progress
    raw = deployment(name, namespace="ml", replicas=replicas, cores=1, annotations=willing, spec=spec)
    raw["spec"]["template"]["spec"]["containers"][0]["resources"]["requests"][GPU] = str(gpus)
    cluster.server.put(raw)
    cluster.run(seconds)


def fragmented(mode):
    """Return three nodes of 8 GPUs with two pods each, after Bayplan has had time for a plan."""
    cluster = SimulatedCluster()
    for name in "abc":
        raw = node(name) | {"spec": {"taints": [{"key": GPU, "value": "present", "effect": "NoSchedule"}]}}
        raw["status"]["allocatable"][GPU] = "8"
        cluster.server.put(raw)
    start(cluster, "first", replicas=3, gpus=1)
    start(cluster, "second", replicas=3, gpus=1, seconds=400.0)
    policy = {
        "apiVersion": "bayplan.dev/v1alpha1",
        "kind": "Policy",
        "scope": {"schedulerNames": ["default-scheduler"]},
        "enforce": ["*"],
        "plan": {"mode": mode, "hold": "all", "blocking": True, "keepRoom": [{"requests": {GPU: 8}}]},
    }
    cluster.install(yaml.safe_dump(policy))
    cluster.run(115.0)
    return closing(cluster)


def used(cluster):
    return {raw["spec"].get("nodeName") for raw in cluster.server.peek("pods") if raw["metadata"]["namespace"] == "ml"}


def kept(cluster):
    labels = {"entry": "0", "requests": f"{GPU}=8", "state": "kept"}
    return cluster.extender.service.memory.metrics.registry.get_sample_value("bayplan_extender_room_places", labels)


def test_room_is_made_once_kept_and_given_to_a_pod_that_fits_nowhere_else():
    with fragmented("enforce") as cluster:
        assert (len(used(cluster)), kept(cluster)) == (2, 1)

        start(cluster, "burst", replicas=10, gpus=1, seconds=400.0)
        assert (len(used(cluster)), kept(cluster)) == (2, 1)

        start(cluster, "last", replicas=1, gpus=1)
        assert (used(cluster), kept(cluster)) == ({*"abc"}, 0)
        (plan,) = map(decode_plan, cluster.server.peek("placementplans"))
        assert (plan.phase, plan.hold, plan.blocking) == ("Completed", "reservations", False)
        assert [raw["spec"]["rule"] for raw in cluster.server.peek("evictionrecords")] == ["keep-room"] * 2


def test_an_observed_plan_is_shown_and_moves_nothing():
    with fragmented("observe") as cluster:
        shown = io.StringIO()
        print_plans([*map(decode_plan, cluster.server.peek("placementplans"))], Console(file=shown, width=200))

        assert "for plan.keepRoom: observed, not carried out" in shown.getvalue()
        assert (used(cluster), kept(cluster)) == ({*"abc"}, 0)


def test_a_move_that_needs_the_kept_room_is_not_diverted_to_a_node_that_it_would_overload():
    with closing(Stage(1)) as stage:
        stage.server.put(*map(make_node, ("retiring", "empty", "busy")))
        stage.deploy("web", ["retiring"], cores=1, uses=3)
        stage.deploy("batch", ["busy"], cores=2, uses=6, pinned=True)
        stage.taint("retiring", "retiring")
        stage.install(recommended({"plan": {"keepRoom": [{"requests": {"cpu": "7500m"}}]}}), after=600)
        stage.run(240)

        assert [pod["spec"]["nodeName"] for pod in stage.pods("web")] == ["empty"]
