"""Hours in which no service's latency depends on load, although nodes are busy, quiet, and busy again."""

import math

from tests.scenarios.objectives.requests.noisy_shop import CORES, NoisyShop
from tests.scenarios.recommended import PINNED, pod_spec

MEAN_LOADS = {"n1": 0.68, "n2": 0.62, "n3": 0.55, "n4": 0.38, "n5": 0.2}
NEIGHBOUR_CORES = 1.0
# The latency of each exporter's service as a multiple of its objective, and the nodes of its replicas.
INDEPENDENT_OF_LOAD = {
    "istio": (0.85, ["n1", "n3", "n4"]),
    "linkerd": (1.6, ["n1"]),
    "opentelemetry": (1.0, ["n2", "n4"]),
    "beyla": (0.85, ["n2"]),
    "micrometer": (1.3, ["n1", "n2"]),
    "client-library": (0.6, ["n3"]),
}


def _follow_the_cycle(shop, share):
    """Let each node's load swing by ten points around its mean, each with its peak at another time."""
    for index, (node, mean) in enumerate(MEAN_LOADS.items()):
        load = mean + 0.1 * math.sin(2 * math.pi * (share + index / 8))
        shop.uses(f"base-{node}", max(0.0, load * CORES - NEIGHBOUR_CORES - 0.3))


def assert_that_hardly_anything_moves(*, hours, seed):
    """Play one cycle of load, in which each service is rolled out once. Only one pod of each service may move."""
    apps = [*INDEPENDENT_OF_LOAD]
    quarters = 4 * hours
    rollouts = {quarters * (index + 1) // (len(apps) + 1): app for index, app in enumerate(apps)}
    with NoisyShop(nodes=len(MEAN_LOADS), seed=seed) as shop:
        for node in MEAN_LOADS:
            shop.deploy(f"base-{node}", node, uses=0, annotations=PINNED)
            shop.deploy(f"neighbour-{node}", node, uses=NEIGHBOUR_CORES, spec=pod_spec())
        for app, (times_objective, nodes) in INDEPENDENT_OF_LOAD.items():
            shop.deploy_service(app, *nodes, exporter=app, times_objective=times_objective)
        _follow_the_cycle(shop, 0)
        shop.enforce()

        for quarter in range(quarters):
            _follow_the_cycle(shop, quarter / quarters)
            if quarter in rollouts:
                shop.roll_out(rollouts[quarter])
            shop.pass_time(900)

        samples = {app: sum(point.weight for point in shop.service(app).curve) for app in apps}
        assert min(samples.values()) > 30, samples
        too_many = {app: count for app, count in shop.moves_by_app().items() if count > (1 if app in apps else 0)}
        assert not too_many, [record.reason for record in shop.moves()]
