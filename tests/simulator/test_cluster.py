"""The simulated cluster with the shipped pair in it."""

import orjson

from simulator.cluster import SimulatedCluster, deployment, node
from simulator.kube.objects import KINDS
from tests.simulator.enforcing import policy, server


def told() -> tuple[str | None, int, bytes]:
    """Return where the pod stands that needs a plan, how many plans there were, and every object in the end."""
    cluster = SimulatedCluster(seed=3)
    cluster.server.put(*(node(f"n{at}", cores=10) for at in range(3)))
    cluster.server.put(*server("web", replicas=6, cores=3))
    cluster.run(400.0)
    cluster.install(policy())
    cluster.run(20.0)
    cluster.server.put(deployment("big", namespace="shop", replicas=1, cores=7))
    cluster.run(120.0)
    cluster.close()
    (big,) = (raw for raw in cluster.server.peek("pods") if raw["metadata"].get("labels", {}).get("app") == "big")
    everything = {kind.qualified: list(cluster.server.peek(kind.plural)) for kind in KINDS}
    return big["spec"].get("nodeName"), len(everything["placementplans.bayplan.dev"]), orjson.dumps(everything)


def test_a_plan_makes_room_and_the_same_seed_tells_the_same_to_the_last_byte() -> None:
    first = told()
    assert first[0] is not None
    assert first[1] == 1
    assert told() == first
