"""Small pods on an overloaded node, with the shipped services in the simulated cluster."""

import pytest

from tests.scenarios.shop import Shop

pytestmark = pytest.mark.slow


@pytest.mark.parametrize(
    ("fixed", "small", "eviction", "evicted"),
    [
        pytest.param(7.65, 0.48, {}, [], id="6% of a node at 135%"),
        pytest.param(8.4, 0.08, {}, [], id="1% of a node at 149%"),
        pytest.param(7.4, 1.0, {}, ["web"], id="the pod takes most of the pressure with it"),
        pytest.param(7.1, 0.3, {}, ["web"], id="slightly hot"),
        pytest.param(8.4, 0.08, {"netGain": "off"}, ["web"], id="the paper's rule"),
        pytest.param(8.4, 0.08, {"minRelief": "0%"}, ["web"], id="no minimum"),
    ],
)
def test_pod_beside_a_protected_one_goes_only_if_that_relieves_the_node(fixed, small, eviction, evicted):
    with Shop() as shop:
        shop.deploy("hog", "n1", uses=fixed)
        shop.deploy("web", "n1", "n2", "n3", uses=small)
        shop.install(eviction=eviction)
        shop.run(35)

        assert shop.evicted() == evicted
        assert evicted or "(ready-floor: 0 Ready replicas of Deployment" in shop.refusals["bystander"]


def test_set_that_has_begun_is_finished():
    with Shop() as shop:
        shop.deploy("hog", "n1", uses=7.5)
        for app in ("a", "b", "c"):
            shop.deploy(app, "n1", "n2", "n3", uses=0.34)
        shop.install()
        shop.run(560)

        assert sorted(shop.evicted()) == ["a", "b", "c"]


@pytest.mark.parametrize(("limit", "evicted"), [(-0.1, []), (-0.28, ["web"])], ids=["stays hot", "falls below it"])
def test_limit_above_capacity_lets_no_bystander_go(limit, evicted):
    with Shop() as shop:
        shop.deploy("hog", "n1", uses=7.65)
        shop.deploy("web", "n1", "n2", "n3", uses=0.48)
        shop.install(buoyancy={"descheduleBelow": limit})
        shop.run(35)

        assert shop.evicted() == evicted
