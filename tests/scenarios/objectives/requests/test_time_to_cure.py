"""From the first slow request to the eviction, a cure takes at most four minutes if Prometheus scrapes every 30 s.

Requests are counted in a real Prometheus, and the nodes' usage is a rate over four scrapes.
"""

from dataclasses import replace
from functools import partial

import pytest

from policies.values.pods import LATENCY
from tests.scenarios.objectives.requests.exporters import EXPORTERS
from tests.scenarios.objectives.requests.metered import Requests, metered
from tests.scenarios.recommended import PINNED, RecommendedShop, pod_spec
from tests.simulator.monitoring.sources import Sources

pytestmark = [pytest.mark.promtool, pytest.mark.slow]

OBJECTIVE = 0.1
IDLE = 0.01  # seconds
LONGEST_CURE = 240
HOG_CORES = 3.7  # takes n1 to about 64%, below the limit that is guessed from a quiet node
SITUATIONS = {
    "three replicas": {"nodes": ("n1", "n2", "n3"), "moves": "web"},
    "a single replica": {"nodes": ("n1",), "moves": "web"},
    "the hog must move": {"nodes": ("n1",), "moves": "hog"},
    "few requests": {"nodes": ("n1",), "moves": "web", "per_second": 3},
    "another miss has no cure": {"nodes": ("n1",), "moves": "web", "has_hopeless_service": True},
}


def deploy_service(shop, app, nodes, annotations):
    shop.deploy(app, *nodes, uses=0.2, spec=pod_spec(), annotations={LATENCY: "p99 <= 100ms"} | annotations)
    shop.use[app] = replace(shop.use[app], latency=IDLE)


def traffic(pod, p99, *, per_second):
    """Follow the node's load more steeply than the simulator does, as a server with a low request would."""
    seconds = 4 * OBJECTIVE if pod.app == "hopeless" else IDLE * (p99 / IDLE) ** 2
    return [Requests(EXPORTERS["client-library"], per_second=per_second, p99=seconds)]


@pytest.mark.parametrize("phase", [0, 45, 102])  # seconds into a rate window
@pytest.mark.parametrize("name", SITUATIONS)
def test_a_pod_is_evicted_within_four_minutes_of_the_first_slow_request(name, phase, monkeypatch):
    situation = SITUATIONS[name]
    moves = situation["moves"]
    requests = partial(traffic, per_second=situation.get("per_second", 10))
    with RecommendedShop(nodes=4) as shop:
        Sources(shop.cluster, monkeypatch, scrape_interval=30)
        with metered(shop.cluster, requests, interval=30) as meter:
            deploy_service(shop, "web", situation["nodes"], {} if moves == "web" else PINNED)
            shop.deploy("base", "n1", "n2", "n3", "n4", uses=1.2, annotations=PINNED)
            shop.deploy("hog", "n1", uses=0.1, spec=pod_spec(), annotations={} if moves == "hog" else PINNED)
            if situation.get("has_hopeless_service"):
                deploy_service(shop, "hopeless", ["n3"], PINNED)
            shop.enforce()
            shop.wait(360 + phase)

            began = shop.cluster.clock.now()
            shop.uses("hog", HOG_CORES)
            assert shop.until(shop.evicted, 600), shop.refusals
            took = shop.cluster.clock.now() - began
            shop.wait(60)

    assert took <= LONGEST_CURE
    assert shop.evicted() == [moves]
    assert max(p99 for pod, p99 in meter.p99.items() if "web" in pod) < 2 * IDLE
