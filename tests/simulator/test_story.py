"""The surges and assertions that both demos share."""

from dataclasses import replace

import pytest

from demo import load
from simulator.loads import DemandModel
from simulator.prometheus import contentions
from simulator.samples import RunningPod
from simulator.story.assertions import check_evictions, check_vetoes
from simulator.story.observations import move
from simulator.story.scenario import OBJECTIVE

NODES = {"n1": ("encoder", "search", "cart"), "n2": ("frontend", "reports", "cart")}
PODS = [RunningPod(f"shop/{app}-{node}", app, node) for node, apps in NODES.items() for app in apps]
RECORD = {"pod": {"name": "search-n1"}, "rule": "buoyancy", "reason": "", "node": "n1"}
MOVE = move({"spec": RECORD, "status": {"landing": "Moved"}})


def test_surges_of_the_cluster_demo_overload_one_node_and_slow_another():
    model = DemandModel(profiles=load.PROFILES)
    load.hot_node_surge(PODS, app="encoder").apply(model)
    load.slow_service_surge(PODS, besides={"n1"}).apply(model)

    for moment in range(0, 360, 10):
        nodes = contentions(PODS, [model.of(pod.name, pod.app, moment) for pod in PODS], load.MACHINE)

        assert nodes["n2"].cpu < 1 < nodes["n1"].cpu
        assert nodes["n2"].latency(load.FRONTEND.latency) > OBJECTIVE


@pytest.mark.parametrize(
    ("granted", "landing", "lost", "holds"),
    [
        (["search-n1"], "Moved", 0, True),
        (["cart-n1"], "Moved", 0, False),
        (["search-n1", "search-n1"], "Moved", 0, False),
        (["search-n1"], "", 0, False),
        (["search-n1"], "Moved", 1, False),
    ],
)
def test_evictions_must_match_their_records(granted, landing, lost, holds):
    assert check_evictions(granted, moves=[replace(MOVE, landing=landing)], lost=lost).true is holds


def test_vetoed_pod_must_have_been_refused_and_still_be_on_its_node():
    vetoed = PODS[0]

    assert check_vetoes({vetoed}, running=PODS, refused=True).true
    assert not check_vetoes({vetoed}, running=PODS, refused=False).true
    assert not check_vetoes({vetoed}, running=[replace(vetoed, node="n2")], refused=True).true
