"""Under the shipped preset, an opt-in frees a pod that cannot surge, and a refusal says if it would not."""

import math

import pytest

from policies.values.pods import MOVE_FOR_LOAD
from simulator.cluster import service
from simulator.kube.encoding import manifest
from simulator.kube.faults import Fail
from simulator.kube.objects import Failure, merged, too_many_requests
from tests.scenarios.recommended import RecommendedShop, pod_spec

pytestmark = pytest.mark.slow
OPT_IN = {"metadata": {"annotations": {MOVE_FOR_LOAD: "true"}}}


def change(shop, plural, name, changes):
    shop.server.put(merged(shop.server.find(plural, name, "shop"), changes))


def limit_pods(shop, count):
    quota = manifest("resourcequotas", namespace="shop", name="pods")
    shop.server.put(quota | {"spec": {"hard": {"pods": str(count)}}})


def taint(shop):
    shop.edit("n1", spec={"taints": [{"key": "dedicated", "effect": "NoSchedule"}]})


def plain_evictions(shop):
    return [record.pod for record in shop.records() if record.surge is None]


def test_an_opt_in_lets_a_pod_be_evicted_under_a_full_quota():
    with RecommendedShop(nodes=4) as shop:
        shop.deploy("quill", "n1", "n2", "n3", uses=1, spec=pod_spec())
        limit_pods(shop, 3)
        shop.enforce()
        taint(shop)
        shop.wait(240)
        assert (shop.records(), MOVE_FOR_LOAD in shop.refusals["evicts-first"]) == ([], True)

        change(shop, "deployments", "quill", OPT_IN)

        assert shop.until(lambda: "n1" not in shop.places("quill"), 120)
        assert len(plain_evictions(shop)) == 1


@pytest.mark.parametrize("has_error", [False, True])
def test_a_plan_evicts_such_a_pod_too_unless_the_quota_cannot_be_read(has_error):
    with RecommendedShop(nodes=2) as shop:
        shop.deploy("quill", "n1", "n2", uses=0.1, requests=3, spec=pod_spec(requests={"cpu": "3"}))
        change(shop, "deployments", "quill", OPT_IN)
        limit_pods(shop, 3)
        if has_error:
            shop.server.faults.add(Fail(too_many_requests()), path="*/resourcequotas", times=math.inf)
        shop.enforce(scope={"schedulerNames": ["default-scheduler"], "enrolment": False})

        shop.deploy("large", None, uses=0.1, requests=7)

        assert shop.until(lambda: None not in shop.places("large"), 180) != has_error
        assert len(plain_evictions(shop)) == (not has_error)


def test_surges_that_errors_have_undone_do_not_turn_into_an_eviction():
    with RecommendedShop(nodes=4) as shop:
        shop.deploy("quill", "n1", "n2", "n3", uses=1, spec=pod_spec())
        change(shop, "deployments", "quill", OPT_IN)
        fault = Fail(Failure(403, "Forbidden", "try again"))
        path = f"*/pods/{shop.name_of('quill', 'n1').partition('/')[2]}/eviction"
        shop.server.faults.add(fault, path=path, times=math.inf)
        shop.enforce(eviction={"coolDown": {"initial": "1m", "max": "1m"}, "limits": []})
        taint(shop)
        assert shop.until(lambda: sum(not record.surging for record in shop.records()) == 2, 3600)

        shop.server.faults.remove(fault)

        assert shop.until(lambda: "n1" not in shop.places("quill"), 3600)
        assert plain_evictions(shop) == []


def test_a_pod_stays_if_a_service_selects_it_by_a_label_of_its_own():
    with RecommendedShop(nodes=4) as shop:
        shop.deploy("quill", "n1", "n2", "n3", uses=1, spec=pod_spec())
        shop.server.put(merged(service("active", namespace="shop"), {"spec": {"selector": {"app": "quill", "a": "1"}}}))
        change(shop, "pods", shop.name_of("quill", "n1").partition("/")[2], {"metadata": {"labels": {"a": "1"}}})
        shop.enforce()
        taint(shop)
        shop.wait(240)

        assert shop.records() == []
        assert "Service shop/active selects it by the label a" in shop.refusals["evicts-first"]


@pytest.mark.parametrize(
    ("nodes", "annotations", "rest"),
    [
        (("n1", "n2", "n3"), {}, ""),
        (("n1", "n2"), {}, "minReadyReplicas"),
        (("n1", "n2", "n3"), {MOVE_FOR_LOAD: "false"}, "own annotation"),
    ],
)
def test_a_refusal_says_what_would_keep_the_pod_despite_the_opt_in(nodes, annotations, rest):
    with RecommendedShop(nodes=4) as shop:
        shop.deploy("quill", *nodes, uses=1, spec=pod_spec(), annotations=annotations, serves=False)
        change(shop, "deployments", "quill", {"spec": {"strategy": {"type": "Recreate"}}})
        shop.enforce()
        taint(shop)
        shop.wait(240)
        (message,) = (one for one in shop.refusals.values() if MOVE_FOR_LOAD in one)

        change(shop, "deployments", "quill", OPT_IN)
        shop.wait(120)

        said = message.partition("that alone would not free it")[2]
        assert (rest in said, bool(said), "n1" in shop.places("quill")) == (True, bool(rest), bool(rest))
