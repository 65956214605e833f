"""A node is measured as it is now, although no pod has changed."""

import pytest

from simulator.cluster import node
from simulator.kube.objects import merged
from tests.scenarios.recommended import PINNED, RecommendedShop, pod_spec

pytestmark = pytest.mark.slow
N2 = node("n2", cores=8, gigabytes=32)


@pytest.mark.parametrize(
    "before",
    [
        pytest.param([], id="new"),
        pytest.param(
            [merged(N2, {"status": {"allocatable": {"memory": "0"}}})],
            id="changed",
            marks=pytest.mark.expects_blind("only 50% of 2 Ready nodes"),  # a node without memory cannot be measured
        ),
    ],
)
def test_a_node_is_measured_and_takes_a_pod(before):
    with RecommendedShop(nodes=1) as shop:
        shop.server.put(*before)
        shop.deploy("base", "n1", uses=6, annotations=PINNED)
        shop.deploy("web", "n1", uses=2.4, spec=pod_spec())
        shop.enforce()
        shop.wait(30)
        assert shop.records() == []

        shop.server.put(N2)
        shop.wait(420)

        assert shop.places("web") == {"n2": 1}
        assert shop.cluster.extender.service.memory.scores.standing("n2").confidence == "full"
