"""A real web server beside noisy neighbours: its objective breaks, it is moved, and its p99 recovers.

This measures latency, so it needs an idle machine or a higher priority (`nice -n -15`). It draws build/p99.svg.
"""

import os
import time
from contextlib import ExitStack, suppress
from functools import partial
from pathlib import Path

import pytest

from controlplane.exporter import Exporter
from controlplane.nodes.namespaced import NamespacedShape
from controlplane.programs.prometheus import scrape
from controlplane.waiting import never
from tests.nodes.latency import LoadGenerator, draw
from tests.nodes.sites import FAST_KUBELET, processes_in, wait, watched

PICTURE = Path(__file__).parents[2] / "build" / "p99.svg"
OBJECTIVE = 0.1
SLO = {
    "name": "web-p99",
    "selector": {"matchLabels": {"app": "web"}},
    "indicator": "histogram_quantile(0.99, rate(http_request_duration_seconds_bucket[20s]))",
    "age": "time() - timestamp(http_request_duration_seconds_count)",
    "atMost": OBJECTIVE,
    "window": "30s",
}


def containers(cluster):
    return {pid for node in cluster.nodes.values() for pid in processes_in(node.cgroup / "kubepods")}


def pass_on_priority(processes, nice):
    """Set the nice value of our processes' autogroups, which do not inherit ours (sched(7))."""
    for pid in processes:
        with suppress(OSError):  # it has just ended, or the kernel has no autogroups
            Path(f"/proc/{pid}/autogroup").write_text(str(nice))


def pin(processes, cpus):
    for pid in processes:
        for thread in Path(f"/proc/{pid}/task").glob("*"):
            with suppress(ProcessLookupError):
                os.sched_setaffinity(int(thread.name), cpus)


@pytest.mark.skipif(len(os.sched_getaffinity(0)) < 2, reason="each of the two nodes needs a CPU of its own")
def test_p99_recovers_after_the_move(start_cluster, record_property, request):
    cluster = start_cluster(2, NamespacedShape(pinned=True, kubelet_flags=FAST_KUBELET), scheduler=None)
    request.addfinalizer(partial(pin, [os.getpid()], os.sched_getaffinity(0)))
    load = LoadGenerator("web")
    with (
        Exporter() as exporter,
        watched(cluster, record_property, interval="3s", jobs=[scrape("load", exporter.address)]) as site,
    ):
        exporter.put("load", load.exposition)
        site.deploy("web", ["node-1", "node-2", "node-2"], "-linger=2s", terminationGracePeriodSeconds=5)
        site.deploy("batch", ["node-1"] * 6)
        site.wait_ready()
        site.plans.keep("web", healthy=2)
        (sufferer,) = site.names("web", "node-1")
        # With the shipped `descheduleAfter`, the objective acts before the rule for contention does.
        # The rule `objectives` is off, because it may move the neighbours instead.
        policy = site.fast_policy(slos=[SLO], buoyancy={}, rules={"objectives": {"enabled": False}})
        site.start_extender(policy)

        with site.descheduler(policy) as descheduler, ExitStack() as stack:
            # The noise is for node-1's pods alone: on their CPU the load generator would measure its own delays.
            others = {*site.processes(), site.extender.program.pid, descheduler.program.pid} - containers(cluster)
            pin([os.getpid(), *others], os.sched_getaffinity(0) - set(cluster.nodes["node-1"].cpus))
            pass_on_priority(others, os.nice(0) // 3)
            pass_on_priority(containers(cluster), os.nice(0))
            stack.enter_context(load.running(site.plans.witness.pods))
            never(site.scene.evicted, "an eviction", during=40, interval=1)
            noisy_at = time.time()
            assert load.p99(noisy_at, 30) < OBJECTIVE, "the machine is too busy to measure latency"
            site.load("batch", "node-1", "cores=1")
            wait(site.scene.evicted, "an eviction", timeout=75, seen=site.services.report)
            (evicted_at,) = (one.at for one in site.scene.evictions() if one.granted)
            while time.time() < evicted_at + 50:
                pass_on_priority(containers(cluster), os.nice(0))
                time.sleep(1)
            ended_at = time.time()
            record = site.wait_moved(sufferer)
        site.load("batch", "node-1", "cores=0")

    draw(load, PICTURE, objective=OBJECTIVE, noisy_at=noisy_at, evicted_at=evicted_at)
    before, during, after = (load.p99(at, 30) for at in (noisy_at, evicted_at, ended_at))
    record_property("p99_ms_before_during_after", [round(1000 * one) for one in (before, during, after)])
    record_property("seconds_until_evicted", round(evicted_at - noisy_at))
    record_property("requests", len(load.responses))
    assert (record["spec"]["rule"], record["status"]["node"]) == ("soft-slo", "node-2")
    assert after < OBJECTIVE < during
    assert all(one.ok for one in load.responses)
