"""Jobs that keep checkpoints, and ties of priority, under `recommended-v2`."""

from contextlib import closing

import pytest

from policies.model.loading import load
from policies.values.pods import CHECKPOINTS
from simulator.cluster import as_job, deployment
from simulator.kube.encoding import manifest
from simulator.kube.objects import merged
from simulator.scenarios.model import ScenarioSpec
from simulator.scenarios.trial import ScenarioTrial
from tests.scenarios.plans.outcomes import plans, told
from tests.scenarios.recommended import PINNED, RecommendedShop, pod_spec

pytestmark = pytest.mark.slow
IGNORING = {"rules": [{"action": "Ignore", "onPodConditions": [{"type": "DisruptionTarget"}]}]}


def start_job(shop, *nodes, grace=30, scheduler="bayplan-scheduler", **job):
    """Start pods of one core. The pod that waits needs all but one core of n1."""
    shop.deploy("fixed", "n2", uses=0.1, requests=3, annotations=PINNED)
    shop.use["train"] = shop.use["fixed"]
    spec = {"terminationGracePeriodSeconds": grace, "schedulerName": scheduler}
    pods = {"replicas": len(nodes), "cores": 1, "annotations": {CHECKPOINTS: "true"}, "spec": spec}
    shop.server.put(as_job(deployment("train", namespace="shop", **pods), completions=len(nodes), **job))
    for pod, name in zip(shop.pods("train"), nodes, strict=True):
        shop.server.bind(pod["metadata"]["name"], name, "shop")
    arrive(shop)


def arrive(shop):
    shop.enforce()
    shop.wait(45)
    shop.deploy("new", None, uses=0.1, requests=7)


def ending(shop):
    assert shop.until(lambda: any(plan.phase.ended for plan in plans(shop)), 600), told(shop)
    return [plan.reason for plan in plans(shop)]


@pytest.mark.parametrize(
    "job",
    [
        {"backoffLimit": 3},
        {"backoffLimit": 3, "grace": 0},
        {"backoffLimit": 0, "podFailurePolicy": IGNORING, "grace": 120},
    ],
)
def test_three_pods_of_a_job_move_and_their_room_is_held_through_its_back_off(job):
    with RecommendedShop(nodes=2) as shop:
        start_job(shop, *["n1"] * 4, **job)

        assert ending(shop) == ["every wanted pod is bound"]
        assert (shop.places("new"), shop.places("train")) == ({"n1": 1}, {"n1": 1, "n2": 3})


def test_a_sibling_that_finishes_meanwhile_is_not_awaited():
    with RecommendedShop(nodes=2) as shop:
        start_job(shop, "n1", "n1", "n2")
        sibling = shop.pods("train")[2]
        assert shop.until(shop.evicted, 60)

        shop.server.put(merged(sibling, {"status": {"phase": "Succeeded"}}))

        assert ending(shop) == ["every wanted pod is bound"]
        assert shop.places("train") == {"n1": 1, "n2": 2}


@pytest.mark.parametrize(
    ("job", "words"),
    [
        ({"backoffLimit": 2}, "Job shop/train would have 3 failed pods with a backoffLimit of 2, backoffLimit: 3 or"),
        ({"scheduler": "default-scheduler"}, "schedulerName: bayplan-scheduler would be enough"),
    ],
)
def test_the_waiting_pod_is_told_what_to_change(job, words):
    with RecommendedShop(nodes=2) as shop:
        start_job(shop, *["n1"] * 4, **job)
        shop.wait(30)

        assert words in told(shop)
        assert not shop.evicted()


@pytest.mark.parametrize("limit", [0, 1])
def test_a_scenario_has_jobs(limit):
    job = {"kind": "Job", "backoffLimit": limit, "annotations": {CHECKPOINTS: "true"}, "startOn": ["node-1", "node-2"]}
    parts = {
        "nodes": {"count": 2, "cpu": 4},
        "workloads": [
            job | {"name": "train", "replicas": 2},
            {"name": "new", "kind": "Job", "replicas": 0, "requests": {"cpu": "3500m"}},
        ],
        "events": [{"at": "10s", "scale": {"workload": "new", "replicas": 1}}],
    }
    spec = ScenarioSpec.model_validate(
        {"apiVersion": "bayplan.dev/v1alpha1", "kind": "Scenario", "duration": "2m"} | parts
    )
    trial = ScenarioTrial(spec, load("{preset: recommended-v2, enforce: ['*']}", file="policy").policy, installed=True)

    with closing(trial.cluster):
        bound = [
            sum("nodeName" in pod["spec"] for pod in trial.cluster.server.all("pods", "default")) for _ in trial.steps()
        ]

    assert bound[-1] == 2 + limit


def ranked(shop, priority, cores):
    shop.server.put(manifest("priorityclasses", name=f"p{priority}") | {"value": priority})
    return pod_spec(requests={"cpu": str(cores)}) | {"priorityClassName": f"p{priority}"}


@pytest.mark.parametrize(
    ("priorities", "moved"), [((1, 2, 3), "a"), ((3, 1, 2), "b"), ((2, 3, 1), "c"), ((3, 2, 1, 1), "b")]
)
def test_a_plan_moves_the_lowest_priority_unless_that_takes_more_moves(priorities, moved):
    with RecommendedShop(nodes=3) as shop:
        for app, name, priority in zip("abcd", ("n1", "n2", "n3", "n3"), priorities, strict=False):
            shop.deploy(app, name, uses=0.1, spec=ranked(shop, priority, 2))
        arrive(shop)

        assert shop.until(lambda: plans(shop), 30)
        assert [one.workload.name for one in plans(shop)[0].disruptions] == [moved]


@pytest.mark.parametrize(("priorities", "moved"), [((1, 2), "a"), ((2, 1), "b")])
def test_of_two_like_pods_the_lower_priority_moves_for_load(priorities, moved):
    with RecommendedShop(nodes=2) as shop:
        shop.cluster.scraper.noise = 0
        for app, priority in zip("ab", priorities, strict=True):
            shop.deploy(app, "n1", uses=4.5, spec=ranked(shop, priority, 1))
        shop.enforce()

        assert shop.until(shop.records, 600)
        assert shop.records()[0].workload.name == moved


def test_no_second_job_moves_after_a_restart_while_the_first_still_saves():
    with RecommendedShop(nodes=4) as shop:
        shop.deploy("fixed", "n3", "n4", uses=0.1, requests=3, annotations=PINNED)
        spec = {"terminationGracePeriodSeconds": 150, "schedulerName": "bayplan-scheduler"}
        for app, name in (("left", "n1"), ("right", "n2")):
            shop.use[app] = shop.use["fixed"]
            pods = deployment(app, namespace="shop", replicas=1, cores=4, annotations={CHECKPOINTS: "true"}, spec=spec)
            shop.server.put(as_job(pods, completions=1))
            shop.server.bind(shop.pods(app)[0]["metadata"]["name"], name, "shop")
        shop.deploy("other", "n1", "n2", uses=0.1, requests=1, annotations=PINNED)
        arrive(shop)
        assert shop.until(shop.evicted, 60)
        shop.wait(21)

        shop.restart()

        assert shop.until(lambda: None not in shop.places("new"), 300)
        assert len(shop.evicted()) == 1
