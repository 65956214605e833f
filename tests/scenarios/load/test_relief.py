"""Pods make way or trade places where no single move ends an overload, with the shipped services and preset."""

import pytest

from policies.values.pods import MOVE_FOR_LOAD, NO_EVICT
from policies.values.workload_kinds import DEPLOYMENT
from simulator.cluster import node
from simulator.kube.objects import merged
from sources.kube.custom_resources import decode_record
from tests.scenarios.load.stuck_shop import crowd, run_until_a_plan_ends
from tests.scenarios.plans.outcomes import plans
from tests.scenarios.recommended import PINNED, RecommendedShop, pod_spec
from tests.scenarios.shop import Shop

SLOW = {"name": "main", "readinessProbe": {"tcpSocket": {"port": 80}, "initialDelaySeconds": 200}}
ONE_READY = {"minReadyReplicas": 1, "onlySafeMoves": False}  # so pods may be evicted to make room for each other


@pytest.fixture
def shop():
    with Shop(nodes=2) as shop:
        yield shop


def test_single_replicas_trade_places_without_a_gap(shop):
    crowd(shop)

    fewest = run_until_a_plan_ends(shop)

    (plan,), records = plans(shop), [*map(decode_record, shop.server.all("evictionrecords"))]
    assert (plan.trigger, plan.phase, [step.verb for step in plan.entries]) == ("relief", "Completed", ["surge"] * 2)
    assert (shop.places("big"), shop.places("small"), fewest) == ({"n2": 1}, {"n1": 1}, {"big": 1, "small": 1})
    assert sorted(shop.evicted()) == ["big", "small"]
    assert [record.rule for record in records] == ["relief"] * 2


def fill_requests(shop, *, on_n3, layout="extender"):
    """`web` overloads n1, and fits on n2 or n3 only if the pod there joins the other."""
    shop.deploy("batch", "n1", uses=5.8, requests=2, annotations=PINNED)
    shop.deploy("web", "n1", uses=3, spec=pod_spec(grace=1, requests={"cpu": "6"}))
    spec = pod_spec(grace=1, requests={"cpu": "3"})
    if on_n3 == "small":
        shop.deploy("small", "n2", "n3", uses=0.2, spec=spec)
    else:
        shop.deploy("small", "n2", uses=0.2, spec=spec)
        shop.deploy(on_n3, "n3", uses=0.2, spec=spec, annotations=PINNED)
    shop.enforce(steering={"by": layout}, scope={"schedulerNames": ["default-scheduler"], "enrolment": False})


@pytest.mark.parametrize("layout", ["extender", "webhook"])
def test_a_pod_makes_way_where_requests_leave_no_room(layout):
    with RecommendedShop() as shop:
        fill_requests(shop, on_n3="other", layout=layout)

        run_until_a_plan_ends(shop, 240)

        assert shop.evicted() == ["small", "web"]
        assert [step.verb for plan in plans(shop) for step in plan.entries] == ["surge"] * 2


def test_no_pod_makes_way_by_joining_its_sibling():
    with RecommendedShop() as shop:
        fill_requests(shop, on_n3="small")

        shop.wait(240)

        assert (plans(shop), shop.places("small")) == ([], {"n2": 1, "n3": 1})


@pytest.mark.slow
def test_no_pods_trade_places_without_the_rule_that_prices_their_moves(shop):
    crowd(shop, rules={"expectedOverload": {"enabled": False}})

    shop.run(60)

    assert (plans(shop), shop.evicted()) == ([], [])


@pytest.mark.slow
def test_no_pod_moves_if_the_gain_pays_for_only_one_move(shop):
    crowd(shop, rules={"expectedOverload": {"price": 0.5}})

    shop.run(30)

    assert (plans(shop), shop.evicted()) == ([], [])


@pytest.mark.slow
def test_without_room_both_pods_are_evicted_within_their_floors(shop):
    crowd(shop, requests=3, siblings=["rest"], eviction=ONE_READY)

    fewest = run_until_a_plan_ends(shop)

    (plan,) = plans(shop)
    assert (plan.phase, [step.verb for step in plan.entries]) == ("Completed", ["move"] * 2)
    assert (shop.places("big")["n2"], shop.places("small")["n1"], fewest) == (1, 1, {"big": 1, "small": 1})


@pytest.mark.slow
def test_as_shipped_two_full_nodes_exchange_no_pods_even_with_an_opt_in(shop):
    crowd(shop, requests=3, siblings=["rest"], eviction={"minReadyReplicas": 1})
    for raw in shop.server.all("deployments"):
        shop.server.put(merged(raw, {"metadata": {"annotations": {MOVE_FOR_LOAD: "true"}}}))

    shop.run(60)

    assert (plans(shop), shop.evicted()) == ([], [])


@pytest.mark.slow
def test_both_pods_stay_if_one_replacement_does_not_start(shop):
    crowd(shop, eviction={"landingTimeout": "20s"})
    shop.cluster.kubelets.broken.add("n1")

    run_until_a_plan_ends(shop)

    assert ([plan.phase for plan in plans(shop)], shop.evicted()) == (["Aborted"], [])
    assert (shop.places("big"), shop.places("small")) == ({"n1": 1}, {"n2": 1})
    assert not [pod for pod in shop.server.all("pods", "shop") if DEPLOYMENT.mark in pod["metadata"]["labels"]]


@pytest.mark.slow
def test_observed_plan_is_recorded_once_and_evicts_nothing(shop):
    crowd(shop, enforce=[])

    shop.run(50)

    assert ([plan.observing for plan in plans(shop)], shop.evicted()) == ([True], [])
    assert [raw["status"]["state"] for raw in shop.server.all("evictionrecords")] == ["Observed"] * 2


@pytest.mark.slow
def test_relief_does_not_wait_for_the_slow_surge_of_a_plan_for_a_pending_pod(shop):
    pool = {"metadata": {"labels": {"pool": "batch"}}, "spec": {"taints": [{"key": "batch", "effect": "NoSchedule"}]}}
    in_pool = {"nodeSelector": {"pool": "batch"}, "tolerations": [{"key": "batch", "operator": "Exists"}]}
    shop.server.put(*(merged(node(name, cores=8), pool) for name in ("b1", "b2")))
    shop.deploy("fixed", "b1", uses=0.1, requests=3, annotations=PINNED, spec=in_pool)
    shop.deploy("slow", "b2", uses=0.1, spec=in_pool | {"containers": [SLOW | {"resources": {"requests": {"cpu": 3}}}]})
    crowd(shop, plan={"eviction": {"minPodAge": "1m"}})
    shop.server.put(merged(shop.pods("small")[0], {"metadata": {"annotations": PINNED}}))
    shop.deploy("large", None, uses=0.1, requests=7, spec=in_pool)
    shop.run(10)
    assert [(plan.trigger, plan.phase) for plan in plans(shop)] == [("scheduling-failure", "Evicting")]
    shop.server.put(merged(shop.pods("small")[0], {"metadata": {"annotations": {NO_EVICT: None}}}))

    run_until_a_plan_ends(shop)
    shop.run(5)

    first, second = sorted(plans(shop), key=lambda plan: plan.started_at)
    assert (first.reason, second.trigger) == ("it made way for a more urgent plan (trigger relief)", "relief")


def test_plan_and_record_say_that_an_exchange_costs_a_zone(shop):
    crowd(shop, siblings=["rest"])
    for raw in shop.server.all("nodes"):
        zone = "a" if raw["metadata"]["name"] == "n1" else "b"
        shop.server.put(merged(raw, {"metadata": {"labels": {"topology.kubernetes.io/zone": zone}}}))

    run_until_a_plan_ends(shop)

    (plan,) = plans(shop)
    reasons = {step.workload.name: step.reason for step in plan.entries}
    records = map(decode_record, shop.server.all("evictionrecords"))
    assert "; this leaves Deployment shop/big in 1 zone instead of 2, because" in reasons["big"]
    assert "this leaves" not in reasons["small"]
    assert {record.workload.name: record.reason for record in records} == reasons


@pytest.mark.slow
def test_a_search_in_a_large_cluster_takes_only_some_nodes(monkeypatch):
    monkeypatch.setattr("descheduler.plans.problem.shortlist._FEW_NODES", 2)
    monkeypatch.setattr("descheduler.plans.problem.shortlist._FEW_PODS", 2)
    with Shop(nodes=20) as shop:
        shop.deploy("busy", *(f"n{number}" for number in range(3, 21)), uses=7, annotations=PINNED)
        crowd(shop)

        run_until_a_plan_ends(shop)

        assert (shop.places("big"), shop.places("small")) == ({"n2": 1}, {"n1": 1})
