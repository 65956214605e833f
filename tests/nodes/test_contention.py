"""Contention between real containers, measured by the kernel and the kubelet, and judged by the shipped preset.

A node has a fifth of one CPU, on which its pods work at the same moments. So they wait for each other on an idle
machine, and still get their share on a busy one.
"""

import time

import pytest

from controlplane import objects
from controlplane.nodes.namespaced import NamespacedShape
from controlplane.waiting import never
from tests.e2e.placing import SCHEDULER
from tests.e2e.services import only_for_load
from tests.nodes.sites import FAST_KUBELET, wait, watched
from tests.nodes.workloads import workload

SMALL = NamespacedShape(cores=0.2, pinned=True, kubelet_flags=FAST_KUBELET)
HOT, OTHER = "node-1", "node-2"


def crowd(site, *, encoders):
    """Fill `HOT` to 104 %: an encoder takes 50 %, three other pods 18 % each. The other encoders are idle."""
    site.deploy("encoder", [HOT, *[OTHER] * (encoders - 1)], "-cores=0.1")
    site.deploy("search", [HOT] * 3, "-cores=0.036")
    site.wait_ready()
    site.load("encoder", OTHER, "cores=0")
    site.plans.keep("encoder", healthy=encoders - 1)
    return site.names("encoder", HOT)[0]


def assert_refused(site, app):
    """Assert that a new pod avoids the overloaded node although it prefers it."""
    site.wait_headroom(app, OTHER, lambda headroom: headroom > 0.3)
    assert site.verdicts(app)[HOT]["verdict"] != "feasible"
    term = {"matchExpressions": [{"key": "kubernetes.io/hostname", "operator": "In", "values": [HOT]}]}
    prefers = {"preferredDuringSchedulingIgnoredDuringExecution": [{"weight": 100, "preference": term}]}
    site.scene.create(objects.pod("newcomer", workload(schedulerName=SCHEDULER, affinity={"nodeAffinity": prefers})))
    assert site.scene.wait_bound("newcomer") == OTHER


@pytest.mark.timeout(360)
def test_cpu_contention_is_relieved_by_one_move(start_cluster, record_property):
    with watched(start_cluster(2, SMALL, scheduler=None), record_property, interval="3s") as site:
        taker = crowd(site, encoders=3)
        # While the other node's rates still show its pods' start, only a smaller pod would fit there.
        site.plans.guard("search")
        policy = site.fast_policy()
        site.start_extender(policy)
        before = site.wait_headroom("search", HOT, lambda headroom: headroom < -0.05)
        assert_refused(site, "search")

        with site.descheduler(policy):
            record = site.wait_moved(taker)
            after = [site.wait_headroom("search", node, lambda headroom: headroom > 0.2) for node in (HOT, OTHER)]

        assert (record["spec"]["rule"], record["status"]["node"]) == ("expectedOverload", OTHER)
        assert site.plans.nodes_of("encoder") == [OTHER] * 3
        assert site.scene.evicted() == [taker]
        record_property("headroom", f"{before} before, {after} after")


def test_pod_that_stalls_its_node_is_evicted(start_cluster, record_property):
    """The load is one job of that pod, which its replacement does not resume: the nodes share a disk."""
    shape = NamespacedShape(kubelet_flags=FAST_KUBELET)
    with watched(start_cluster(2, shape, scheduler=None), record_property, interval="3s") as site:
        site.deploy("indexer", [HOT, OTHER, OTHER], limits={"memory": "32Mi"})
        site.deploy("search", [HOT, OTHER, OTHER])
        site.wait_ready()
        (taker,) = site.names("indexer", HOT)
        # Pressure never exceeds the preset's `full: 1`.
        policy = site.fast_policy({"io": {"full": 0.02}})
        site.start_extender(policy)
        site.wait_headroom("search", HOT, lambda headroom: headroom > 0.5)

        site.load("indexer", HOT, "io=0.4")
        site.wait_headroom("search", HOT, lambda headroom: headroom < 0)
        assert_refused(site, "search")
        stalls = 'max(rate(container_pressure_io_waiting_seconds_total{pod=~"search.*"}[30s]))'
        wait(lambda: site.prometheus.value(stalls) == 0, "the start of the idle pods to leave their rates")
        site.plans.veto("indexer")
        with site.descheduler(policy):
            # While the taker is protected, its idle neighbour does not go in its place.
            wait(lambda: site.scene.evicted() or "no net gain" in str(site.services.report()), "a decision")
            assert site.scene.evicted() == []
            site.scene.api.patch(site.plans.pod_path(taker), {"metadata": {"annotations": None}})
            record = site.wait_moved(taker)
            site.wait_headroom("search", HOT, lambda headroom: headroom > 0.5)

        event = site.scene.events("Evicted")[0]
        assert f"{HOT}'s IO was overloaded for " in event["message"]
        assert record["status"]["node"] == OTHER
        assert site.scene.evicted() == [taker]
        record_property("event", event["message"])


@pytest.mark.timeout(30 * 60)
def test_patient_policy_sits_out_twenty_minutes_of_bursts(start_cluster, record_property):
    cluster = start_cluster(2, NamespacedShape(cores=0.2, pinned=True), scheduler=None)
    with watched(cluster, record_property, interval="15s") as site:
        taker = crowd(site, encoders=4)
        usual = {"signals": {"prometheus": {"url": site.prometheus.url}}, "eviction": {"minPodAge": "0s"}}
        policy = only_for_load(**usual, buoyancy={"descheduleAfter": "10m"})
        site.start_extender(policy)

        headrooms, until = [], time.monotonic()
        with site.descheduler(policy) as descheduler:
            for cores, minutes in ((0, 2), (0.1, 2), (0, 2), (0.1, 6), (0, 2), (0.1, 6)):
                site.load("encoder", HOT, f"cores={cores}")
                until += minutes * 60
                never(site.services.records, "an eviction", during=until - time.monotonic(), interval=5)
                headrooms.append(round(site.verdicts("search")[HOT]["headroom"], 2))
            assert descheduler.program.running

        record_property("headroom_after_each_phase", headrooms)
        assert [headroom < -0.1 for headroom in headrooms] == [False, True] * 3
        assert site.scene.evictions() == []
        # Control: only `descheduleAfter` has kept the pod, not a safety check or missing data.
        printed = site.services.once(only_for_load(**usual, enforce=[]))
        assert site.services.record_of(taker), printed
