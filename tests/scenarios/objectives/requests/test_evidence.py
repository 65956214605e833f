"""With real histograms in a real Prometheus, pods move for an objective only where load is the cause.

Single requests are drawn into the default buckets of six exporters, with probes and streams among them. A new pod is
four times as slow at first, and each pod's p99 varies by 15% every five minutes. Where latency does not depend on load,
at most one pod of each service may move, and no neighbour. Where it does, each miss must end after one move.
"""

import pytest

from tests.scenarios.objectives.requests.exporters import EXPORTERS
from tests.scenarios.objectives.requests.noisy_shop import OBJECTIVE, NoisyShop
from tests.scenarios.objectives.requests.without_cause import assert_that_hardly_anything_moves
from tests.scenarios.recommended import PINNED, pod_spec

pytestmark = [pytest.mark.promtool, pytest.mark.slow]


@pytest.mark.timeout(600)  # about a minute; `make test-long SUITE=evidence` plays a whole day
def test_at_most_one_pod_of_a_service_moves_and_no_neighbour_if_load_does_not_matter():
    assert_that_hardly_anything_moves(hours=3, seed=1)


@pytest.mark.parametrize("pinned", [False, True], ids=["it may move", "only its neighbour may"])
def test_a_miss_that_load_causes_is_cured(pinned):
    nodes = {exporter: f"n{index + 1}" for index, exporter in enumerate(EXPORTERS)}
    with NoisyShop(nodes=2 * len(nodes), seed=1) as shop:
        for exporter, node in nodes.items():
            shop.deploy_service(exporter, node, exporter=exporter, tolerates=0.68, pinned=pinned)
            shop.deploy(f"base-{node}", node, uses=2.7, annotations=PINNED)
            shop.deploy(f"neighbour-{node}", node, uses=0.1, spec=pod_spec())
        shop.pass_time(900)
        shop.enforce()
        shop.pass_time(300)
        assert not shop.moves()

        for node in nodes.values():
            shop.uses(f"neighbour-{node}", 3.6)
        shop.pass_time(120)
        assert min(shop.meter.p99.values()) > 1.5 * OBJECTIVE
        shop.pass_time(1080)

        assert max(shop.meter.p99.values()) < OBJECTIVE, shop.refusals
        assert len(shop.moves()) == len(nodes)
