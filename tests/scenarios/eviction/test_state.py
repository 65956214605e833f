"""The running services leave a data store alone until it opts in, and move pods with injected volumes if told to."""

from dataclasses import replace

import pytest

from policies.values.pods import MOVE_FOR_LOAD
from policies.values.surges import SURGE as MAY_RUN_TWICE
from simulator.kube.objects import merged
from simulator.replay.objects import supporting_objects
from tests.copies.cluster import full_snapshot
from tests.scenarios.consolidation.closing import PINNED, SpareNode
from tests.scenarios.load.installing import install, wait
from tests.scenarios.plans.outcomes import plans
from tests.scenarios.recommended import RecommendedShop, pod_spec
from tests.scenarios.settings import SURGE
from tests.scenarios.shop import Shop


def redis(cores):
    return {"containers": [{"name": "main", "image": "redis:7", "resources": {"requests": {"cpu": str(cores)}}}]}


def test_the_only_redis_stays_on_a_hot_node_until_it_opts_in():
    with Shop() as shop:
        shop.deploy("base", "n1", uses=5.6, annotations=PINNED)
        shop.deploy("cache", "n1", uses=3, spec=redis(1))
        wait(shop, 330)
        install(shop)
        wait(shop, 60)
        assert (shop.places("cache"), "runs redis" in shop.refusals["data-store"]) == ({"n1": 1}, True)

        owner = shop.server.find("deployments", "cache", "shop")
        shop.server.put(merged(owner, {"metadata": {"annotations": {MOVE_FOR_LOAD: "true"}}}))
        wait(shop, 90)
        assert shop.evicted() == ["cache"]


@pytest.mark.slow
@pytest.mark.parametrize("cause", ["load", "a taint"])
def test_the_only_grafana_keeps_its_files_until_it_opts_in(cause):
    with RecommendedShop(nodes=2) as shop:
        shop.deploy("grafana", "n1", uses=3, spec=pod_spec(), annotations={MAY_RUN_TWICE: "true"})
        if cause == "load":
            shop.deploy("base", "n1", uses=5.6, annotations=PINNED)
        else:
            shop.edit("n1", spec={"taints": [{"key": "broken", "effect": "NoSchedule"}]})
        shop.enforce()
        shop.wait(300)
        assert shop.records() == []
        assert '"grafana" in its name or image' in shop.refusals["local-state"]

        owner = shop.server.find("deployments", "grafana", "shop")
        shop.server.put(merged(owner, {"metadata": {"annotations": {MOVE_FOR_LOAD: "true"}}}))

        assert shop.until(lambda: shop.evicted() == ["grafana"], 300)


@pytest.mark.slow
@pytest.mark.parametrize("plan", [{"trigger": "scheduling-failure"}, {"keepRoom": [{"requests": {"cpu": 7}}]}])
@pytest.mark.parametrize("willing", ["false", "true"])
def test_a_plan_moves_it_only_if_it_opts_in(plan, willing):
    with Shop(nodes=2) as shop:
        shop.deploy("cache", "n1", uses=0.1, spec=redis(3), annotations={MOVE_FOR_LOAD: willing})
        shop.deploy("large", "n2", uses=0.1, requests=4, annotations=PINNED)
        shop.install(eviction=SURGE, plan=plan)
        if "trigger" in plan:
            shop.deploy("new", None, uses=0.1, requests=6)
        wait(shop, 90)

        assert any(one.disruptions for one in plans(shop)) == (willing == "true")


def test_a_node_is_emptied_of_a_pod_with_an_injected_volume():
    with SpareNode(web=()) as site:
        site.server.put(merged(site.pods("solo")[0], {"spec": {"volumes": [{"name": "agent", "emptyDir": {}}]}}))
        site.start(policy={"eviction": {"discardEmptyDirs": {"injected": True}}}).hurry()

        site.until(site.is_empty)

        assert (site.evicted(), site.gaps) == (["solo"], set())


def test_no_volume_of_an_older_recording_passes_for_injected():
    cluster = full_snapshot(0).cluster
    older = replace(cluster, templates={uid: replace(one, empty_dirs=None) for uid, one in cluster.templates.items()})

    assert [*supporting_objects(older)] == [*supporting_objects(cluster)]
