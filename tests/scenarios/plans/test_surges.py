"""Plans that move single replicas, with the shipped services in the simulated cluster."""

import io

import pytest
from rich.console import Console

from descheduler.plans.printing import print_plan
from policies.values.pods import NO_EVICT
from policies.values.workload_kinds import DEPLOYMENT
from simulator.cluster import node
from simulator.kube.writes import is_ready
from tests.scenarios.plans.outcomes import plans
from tests.scenarios.settings import SURGE
from tests.scenarios.shop import Shop


def run_without_gap(shop, seconds, *apps):
    """Run until a plan has ended and 30 s more, and check all along that each app has a Ready pod."""
    ended = 0
    for _ in range(seconds // 2):
        shop.run(2)
        assert all(any(map(is_ready, shop.pods(app))) for app in apps)
        ended += any(plan.phase.ended for plan in plans(shop))
        if ended > 15:
            break
    assert not [pod for pod in shop.server.all("pods", "shop") if DEPLOYMENT.mark in pod["metadata"].get("labels", {})]


def outcome(shop):
    (plan,) = plans(shop)
    return plan.trigger, str(plan.phase), [(entry.verb, entry.workload.name) for entry in plan.entries]


def test_a_single_replica_makes_room_for_a_pending_pod():
    with Shop(nodes=2) as shop:
        shop.deploy("small", "n1", uses=0.1, requests=3)
        shop.deploy("large", "n2", uses=0.1, requests=4)
        shop.install(eviction=SURGE, plan={"trigger": "scheduling-failure", "blocking": True, "hold": "all"})
        shop.deploy("new", None, uses=0.1, requests=6)
        run_without_gap(shop, 200, "small", "large")

        _, phase, steps = outcome(shop)
        assert (phase, [verb for verb, _ in steps]) == ("Completed", ["surge", "place"])
        assert shop.places("small") == shop.places("large") != shop.places("new")
        assert all(map(is_ready, shop.pods("new")))
        print_plan(plans(shop)[0], Console(file=(text := io.StringIO()), width=200))
        assert "\nsurge " in text.getvalue()


@pytest.mark.slow
def test_single_replicas_make_kept_room():
    with Shop(nodes=2) as shop:
        shop.deploy("small", "n1", uses=0.1, requests=3)
        shop.deploy("large", "n2", uses=0.1, requests=4)
        shop.install(eviction=SURGE, plan={"keepRoom": [{"requests": {"cpu": 7}}]})
        run_without_gap(shop, 300, "small", "large")

        assert outcome(shop)[:2] == ("keep-room", "Completed")
        assert shop.places("small") == shop.places("large")


@pytest.mark.slow
def test_a_relief_outlasts_its_first_measurements_while_one_surge_makes_room_for_another():
    with Shop() as shop:
        shop.deploy("hog", "n1", uses=5, requests=3.5, spec={"nodeSelector": {"kubernetes.io/hostname": "n1"}})
        shop.deploy("web", "n1", uses=3.6, requests=4)
        shop.deploy("aside", "n2", uses=0.1, requests=2.5)
        shop.deploy("stays", "n2", uses=0.1, requests=3.5)
        shop.deploy("full", "n3", uses=0.1, requests=5)
        shop.install(eviction=SURGE | {"readyFor": "70s"}, plan={"relief": True})
        run_without_gap(shop, 600, "web", "aside")

        assert outcome(shop) == ("relief", "Completed", [("surge", "aside"), ("surge", "web")]), shop.refusals
        assert (shop.places("web"), shop.places("aside")) == ({"n2": 1}, {"n3": 1})


@pytest.mark.slow
def test_a_pod_takes_a_new_node_and_only_the_surge_for_the_other_pod_goes_on():
    with Shop(nodes=3) as shop:
        for app, name in (("left", "n1"), ("right", "n2")):
            shop.deploy(app, name, uses=0.1, requests=2.5)
        shop.deploy("large", "n3", uses=0.1, requests=3, annotations={NO_EVICT: "true"})
        shop.install(eviction=SURGE | {"readyFor": "20s"}, plan={"trigger": "stable-queue", "stableFor": "3s"})
        shop.deploy("new", None, None, uses=0.1, requests=6)
        shop.run(15)
        assert [verb for verb, _ in outcome(shop)[2]] == ["surge", "surge", "place", "place"]

        shop.server.put(node("bought", cores=8))
        shop.run(3)
        assert shop.places("new") == {"bought": 1, None: 1}
        run_without_gap(shop, 90, "left", "right")

        assert (outcome(shop)[1], len(shop.evicted()), shop.places("new")[None]) == ("Completed", 1, 0)
