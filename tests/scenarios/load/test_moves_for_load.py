"""Only load that is still there moves a pod, and only a pod that matters, under the shipped preset."""

import pytest

from policies.values.pods import NO_EVICT
from simulator.kube.objects import kind_named
from tests.scenarios.load.installing import install, wait
from tests.scenarios.shop import Shop

pytestmark = pytest.mark.slow

PINNED = {NO_EVICT: "true"}


@pytest.fixture
def shop():
    with Shop() as shop:
        yield shop


@pytest.mark.parametrize("window", [300, 600])
@pytest.mark.parametrize("rules", [{}, {"expectedOverload": {"enabled": False}}], ids=["expectedOverload", "buoyancy"])
def test_no_pod_moves_for_a_pod_that_was_deleted_before_the_debounce(shop, window, rules):
    shop.deploy("base", "n1", uses=5.6, annotations=PINNED)
    shop.deploy("web", "n1", "n2", "n3", uses=1.3)
    shop.deploy("batch", "n1", uses=4)
    wait(shop, 630)
    with shop.server.writing() as writer:
        writer.patch(kind_named("deployments"), ("shop", "batch"), {"spec": {"replicas": 0}})
    wait(shop, 240)

    install(shop, window=f"{window}s", rules=rules)
    wait(shop, 90)

    assert shop.evicted() == []


@pytest.mark.parametrize(("fixed", "small", "moved"), [(7.12, 4, 0), (6.16, 8, 1)], ids=["stays hot", "cools"])
def test_pods_of_3_percent_leave_a_full_node_only_if_together_they_cool_it(shop, fixed, small, moved):
    shop.deploy("hog", "n1", uses=fixed, annotations=PINNED)
    for at in range(small):
        shop.deploy(f"small{at}", "n1", uses=0.24)
    wait(shop, 330)

    install(shop)
    wait(shop, 90)

    assert len(shop.evicted()) == moved
    assert moved or "would free 12% of the node, which stays overloaded unless" in shop.refusals["bystander"]
