"""Nodes whose memory fills up, with a kubelet that evicts and a kernel that kills."""

import time

import pytest

from controlplane.waiting import never
from tests.e2e.scenes import is_ready, node_of
from tests.kernels.recording import record
from tests.kernels.shop import FIRST, MINUTE, SECOND, wait

APPS = ("cart", "mail", "search", "web")
# As managed clusters do; kubeadm reserves nothing. It leaves the pods 1,630 MiB.
RESERVING = {"memory_mib": 2200, "kubelet_flags": ("--kube-reserved=memory=400Mi",)}


@pytest.mark.parametrize("shape", [RESERVING, {}], ids=["reserving", "kubeadm"])
def test_pods_that_grow_slowly_are_not_lost(start_shop, record_property, shape):
    """Four pods fill three quarters of a node, and together take 2% more every minute."""
    shop = start_shop(**shape)
    for app in APPS:
        shop.deploy(app, FIRST, "-hold=310", "-grow=9", memory="200Mi")
    shop.wait_ready()
    began = time.monotonic()

    if not shop.source:
        record_property("lost", wait(shop.lost, "a pod to be lost", timeout=15 * MINUTE))
        record_property("seconds", round(time.monotonic() - began))
        return
    wait(lambda: shop.lost() or shop.records(), "a move", timeout=15 * MINUTE, seen=shop.describe)
    record_property("move", f"{[one['reason'] for one in shop.records()]} after {time.monotonic() - began:.0f} s")
    if shop.source == "prometheus":
        record(shop, "growth", FIRST)
    never(shop.lost, "a lost pod", during=began + 14 * MINUTE - time.monotonic(), interval=5)

    assert [move["rule"] for move in shop.records()] == ["memory"]
    assert sorted(node_of(pod) for pod in shop.scene.pods() if is_ready(pod)) == [FIRST] * 3 + [SECOND]


def test_pod_that_leaks_is_named_and_stays(start_shop, record_property):
    shop = start_shop(**RESERVING)
    shop.deploy("search", FIRST, "-hold=880", memory="1000Mi")
    (leaking,) = shop.deploy("api", FIRST, "-hold=100", memory="128Mi")
    shop.wait_ready()
    shop.plane.kubectl("cordon", FIRST)
    shop.plane.kubectl("scale", "deployment/api", "--replicas=3", f"--namespace={shop.scene.namespace}")
    shop.scene.wait_ready("api", 3, timeout=3 * MINUTE)
    shop.plane.kubectl("uncordon", FIRST)
    name = leaking["metadata"]["name"]
    shop.load(leaking, "grow=48")

    def is_named():
        return [one["message"] for one in shop.decisions() if one.get("rail") == "memory-leak"]

    if shop.source:
        wait(lambda: is_named() or shop.lost() or shop.records(), "the leak to be named", timeout=18 * MINUTE)
        assert name in "".join(is_named()), (shop.describe(), shop.lost(), shop.records())
        record_property("refusal", is_named())
    record_property("lost", wait(shop.lost, "the leaking pod to be lost", timeout=20 * MINUTE))

    assert [*shop.lost()] == [name]
    assert shop.records() == []


def test_page_cache_moves_nothing(start_shop, record_property):
    """A file that was written once is inactive cache. One that was read twice is part of the working set."""
    shop = start_shop(memory_mib=4096)
    (writer,), (reader,), (other,) = (shop.deploy(app, FIRST) for app in ("backup", "search", "web"))
    shop.wait_ready()
    node = shop.cluster.nodes[FIRST]

    def mebibytes(field):
        return int(node.execute("grep", f"^{field}:", "/proc/meminfo").split()[1]) // 1024

    shop.plane.kubectl("cordon", SECOND)  # filling the cache keeps an emulated CPU busy for minutes
    shop.load(writer, "write=3800")
    wait(lambda: mebibytes("MemFree") < 150, "the cache to fill the node")
    never(shop.lost, "a loss", during=MINUTE / 2, interval=5)
    if shop.source:
        record_property("score with inactive cache", shop.score(FIRST, "memory"))
        assert shop.score(FIRST, "memory") < 0.2
    # Reclaim deactivates cache. As on a large machine, it is to begin only above the rule's 95%.
    node.execute("sh", "-c", "sync; sysctl -w vm.drop_caches=1 vm.min_free_kbytes=8192")
    shop.load(reader, "read=3000")
    wait(lambda: mebibytes("Active(file)") > 2950, "the cache to be active", seen=lambda: mebibytes("Active(file)"))
    shop.load(other, f"hold={mebibytes('MemFree') + mebibytes('Inactive(file)') - 180}")

    never(shop.lost, "a loss", during=2 * MINUTE, interval=5)
    shop.plane.kubectl("uncordon", SECOND)
    if shop.source == "prometheus":
        record(shop, "page-cache", FIRST)
    if shop.source:
        never(shop.records, "a move", during=2 * MINUTE, interval=5)
        record_property("decisions", shop.decisions())
        assert [one["rail"] for one in shop.decisions()] == ["page-cache"], shop.score(FIRST, "memory")
