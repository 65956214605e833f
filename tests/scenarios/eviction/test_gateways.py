"""The running services neither detach nor evict a pod that a gateway would miss."""

import pytest

from policies.values.pods import MOVE_FOR_LOAD
from simulator.kube.objects import merged
from tests.scenarios.consolidation.closing import PINNED
from tests.scenarios.load.installing import install, wait
from tests.scenarios.plans.outcomes import plans
from tests.scenarios.settings import SURGE
from tests.scenarios.shop import Shop

pytestmark = pytest.mark.slow
SABLIER, FUNCTION = {"sablier.enable": "true"}, {"faas_function": "site"}


def mark(shop, **metadata):
    shop.server.put(merged(shop.server.find("deployments", "site", "shop"), {"metadata": metadata}))


def overload(shop, labels, replicas):
    shop.deploy("base", "n1", uses=5.6, annotations=PINNED)
    shop.deploy("site", *["n1"] * replicas, uses=3 / replicas)
    mark(shop, labels=labels)
    wait(shop, 330)
    install(shop)
    wait(shop, 90)


@pytest.mark.parametrize(("labels", "replicas"), [(SABLIER, 3), (FUNCTION, 1)])
def test_a_site_stays_on_a_hot_node_until_it_opts_in(labels, replicas):
    with Shop() as shop:
        overload(shop, labels, replicas)
        assert shop.places("site") == {"n1": replicas}
        assert "may take Deployment shop/site for down" in shop.refusals["gateway"]

        mark(shop, annotations={MOVE_FOR_LOAD: "true"})
        wait(shop, 90)
        assert shop.evicted() == ["site"]


def test_one_of_a_functions_two_replicas_surges():
    with Shop() as shop:
        overload(shop, FUNCTION, 2)

        assert shop.evicted() == ["site"]


@pytest.mark.parametrize("labels", [SABLIER, {}])
def test_no_plan_moves_it(labels):
    with Shop(nodes=2) as shop:
        shop.deploy("site", "n1", uses=0.1, requests=3)
        shop.deploy("large", "n2", uses=0.1, requests=4, annotations=PINNED)
        mark(shop, labels=labels)
        shop.install(eviction=SURGE, plan={"trigger": "scheduling-failure"})
        shop.deploy("new", None, uses=0.1, requests=6)
        wait(shop, 90)

        assert any(one.disruptions for one in plans(shop)) == (not labels)
