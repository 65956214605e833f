"""The soak's replicas differ in load, and a replacement takes over its predecessor's."""

import random
from contextlib import closing

import pytest

from evaluation.soak.replicas import UnevenReplicas
from evaluation.stage import Stage, make_node


@pytest.fixture
def stage():
    with closing(Stage(1)) as made:
        made.server.put(make_node("n1"))
        made.deploy("web", ["n1"] * 4, uses=1)
        UnevenReplicas(made, ["web"], random.Random(1))
        yield made


def loads(stage):
    names = (pod["metadata"]["name"] for pod in stage.pods())
    return {name: stage.cluster.loads.of(f"shop/{name}", "web", 0).cores for name in names}


def test_replicas_share_the_usual_load_unevenly(stage):
    assert sorted(loads(stage).values()) == [0.25, 0.5, 1, 2.25]


@pytest.mark.parametrize("surges", [False, True])
def test_load_follows_a_pod_to_its_replacement(stage, surges):
    stage.scale("web", 3)  # so that another shard is vacant too
    for name, load in loads(stage).items():
        before = loads(stage)
        if surges:
            stage.patch("pods", name, {"metadata": {"labels": {"pod-template-hash": None}}}, "shop")
        else:
            stage.server.remove("pods", name, "shop")

        assert [cores for new, cores in loads(stage).items() if new not in before] == [load]
