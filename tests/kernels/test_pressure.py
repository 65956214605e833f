"""Pressure that the kernel reports although no neighbour causes it."""

from collections import Counter

from controlplane.waiting import never
from tests.e2e.scenes import node_of
from tests.kernels.recording import record
from tests.kernels.shop import FIRST, MINUTE, wait


def rate(shop, series):
    return shop.prometheus.value(f'rate({series}instance=~"{shop.cluster.nodes[FIRST].address}:.*"}}[1m])') or 0


def test_pods_at_their_own_limits_stay(start_shop, record_property):
    """The node is busy enough for its pressure to count, which a throttled pod raises to almost 100%."""
    shop = start_shop()
    (throttled,) = shop.deploy("encoder", FIRST, "-cores=1", limits={"cpu": "200m"})
    (killed,) = shop.deploy("report", FIRST, "-grow=100", limits={"memory": "48Mi"})
    (neighbour,) = shop.deploy("search", FIRST, "-cores=0.25")
    wait(lambda: rate(shop, "node_pressure_cpu_waiting_seconds_total{") > 0.8, "pressure")
    assert wait(shop.lost, "the kernel to kill") == {killed["metadata"]["name"]: "OOMKilled"}
    if not shop.source:
        return

    cores, refusals = 0.25, {}
    for turn in range(36):  # the kubelet's own use depends on how fast this machine is
        if turn >= 18 and "own-limit" in refusals:
            break
        never(shop.records, "a move", during=MINUTE / 2, interval=5)
        refusals |= {one["rail"]: one["message"] for one in shop.decisions()}
        cores = max(0.01, cores + (0.8 - (1 - rate(shop, 'node_cpu_seconds_total{mode="idle",'))) / 4)
        shop.load(neighbour, f"cores={cores:.3f}")
    if shop.source == "prometheus":
        record(shop, "throttled", FIRST)

    record_property("explained", [shop.explain(pod).split("\n\n")[1] for pod in (throttled, killed)])
    record_property("refusals", refusals)
    assert "own-limit" in refusals
    assert "own CPU limit of 200m" in shop.explain(throttled)
    assert "own memory limit of 48Mi" in shop.explain(killed)


def test_node_with_an_idle_io_uring_takes_new_pods(start_shop, record_property):
    shop = start_shop()
    shop.deploy("cache", FIRST, "-ring")
    wait(lambda: rate(shop, "node_pressure_io_waiting_seconds_total{") > 0.92, "IO pressure")
    if shop.source == "prometheus":
        record(shop, "io-uring", FIRST)
    if shop.source:
        never(shop.records, "a move", during=MINUTE / 2)
        record_property("score", shop.score(FIRST, "io"))

    shop.create("web", replicas=6)
    wait(lambda: len([*filter(node_of, shop.scene.pods("web"))]) == 6, "six pods to be bound")

    placed = Counter(map(node_of, shop.scene.pods("web")))
    record_property("placed", dict(placed))
    assert placed[FIRST] >= 2
