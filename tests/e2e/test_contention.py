"""The whole chain on real signals: the kernel's pressure, a real node_exporter, a real Prometheus, the shipped preset.

One node's pods are groups of processes on this machine. Step and windows are a third of the preset's,
`descheduleAfter` is 10 s instead of 3 min (three evaluations instead of thirteen) and `minPodAge` 0 s instead of 5 min.
The stand-in for the kubelet reports no memory, so that resource is left out.
"""

import functools
import math
import os
from collections.abc import Callable, Iterator
from contextlib import ExitStack
from dataclasses import dataclass
from typing import Any

import pytest

from controlplane import configs
from controlplane.exporter import Exporter, NodeUse, PodLocation, PodUse, SyntheticNodeMetrics, SyntheticSeries
from controlplane.objects import NodeShape, PodShape
from controlplane.programs.prometheus import PrometheusProcess, node_exporter, node_exporter_address, scrape
from controlplane.waiting import wait_until
from tests.e2e.contention import Demand, Kubelet, NoGroupsError, hierarchy
from tests.e2e.scenes import Scene, node_of
from tests.e2e.services import Extender, Services, with_short_windows

CPUS = os.cpu_count() or 1
# Twice as many spinning processes as CPUs saturate any machine; a fifth of a CPU is little on the smallest.
TAKER, SUFFERER = Demand(2 * CPUS), Demand(1, share=0.2)
SCHEDULER = "bayplan-scheduler"
# Looking twenty times a second would itself be load on the machine that is measured.
wait_calmly = functools.partial(wait_until, interval=1.0)
# A rise of headroom that is no noise. Whether it ends above zero depends on what else runs on this machine.
CLEAR_RISE = 0.1
# So many scrapes, 5 s apart, span the 20 s of a rate.
FULL_WINDOW = 5


@dataclass(frozen=True)
class Site:
    """A real node, three made-up calm ones, and what runs for them before the descheduler starts."""

    scene: Scene
    node: str
    kubelet: Kubelet
    prometheus: PrometheusProcess
    extender: Extender
    policy: str

    def standing(self) -> dict[str, Any]:
        """Return what the extender knows of the real node."""
        pod = self.pod("sufferer")
        return self.extender.nodes(f"{self.scene.namespace}/{pod}").get(self.node, {})

    def headroom(self) -> float:
        """Return the real node's headroom as the extender knows it; NaN, which fails every comparison, if unknown."""
        headroom = self.standing().get("headroom")
        return math.nan if headroom is None else float(headroom)

    def pod(self, app: str) -> str:
        """Return the app's pod on the real node."""
        found = [pod["metadata"]["name"] for pod in self.scene.pods(app) if node_of(pod) == self.node]
        return str(found[0]) if found else ""

    def felt(self, pod: str) -> tuple[float, float]:
        """Return the cores that a pod used and the share of time that it waited for one, over the last 15 s."""
        named = f'{{pod="{pod}",container="main"}}[15s]'
        use = self.prometheus.value(f"sum(rate(container_cpu_usage_seconds_total{named}))")
        waiting = self.prometheus.value(f"max(rate(container_pressure_cpu_waiting_seconds_total{named}))")
        return use or 0.0, waiting or 0.0

    def count_samples(self, pod: str) -> float:
        """Return how often a pod's use was scraped."""
        series = f'container_cpu_usage_seconds_total{{pod="{pod}",container="main"}}'
        return self.prometheus.value(f"max(count_over_time({series}[5m]))") or 0.0


@pytest.fixture
def site(scene: Scene, services: Services) -> Iterator[Site]:
    """All but the descheduler running, and the real node's pods bound, but without processes yet."""
    try:
        hierarchy()
    except NoGroupsError as reason:
        pytest.skip(str(reason))
    run = scene.plane.run
    (node,) = scene.nodes(1, NodeShape(cpu=str(CPUS)))
    calm = scene.nodes(2)
    with ExitStack() as stack:
        exporter = stack.enter_context(Exporter())
        stack.enter_context(node_exporter(run))
        kubelet = Kubelet(run, scene.api.clone(), node=node, demands={"taker": TAKER, "sufferer": SUFFERER})
        jobs = [
            scrape("kubelet", exporter.address, path="/metrics/kubelet"),
            scrape("figures", exporter.address, path="/metrics/figures"),
            scrape("node-exporter", node_exporter_address(run), labels={"instance": f"{node}:9100"}),
        ]
        exporter.put("kubelet", kubelet.exposition)
        prometheus = stack.enter_context(PrometheusProcess(run, jobs, interval="5s", name="prometheus-contention"))
        policy = fast_preset(prometheus.url)
        extender = stack.enter_context(services.extender(policy, on=node))
        scene.plane.start_scheduler(SCHEDULER, configs.with_extender(extender.url))
        stack.callback(scene.plane.stop_scheduler, SCHEDULER)
        for app in ("taker", "sufferer"):
            scene.deployment(app, 3, PodShape(scheduler=SCHEDULER, spec=one_a_node(app)))
        calm += scene.nodes(1)
        exporter.put("figures", calm_figures(scene, calm).exposition)
        yield Site(scene, node, kubelet, prometheus, extender, policy)


def fast_preset(url: str) -> str:
    """Return the preset with what an operator sets, and with times for a test."""
    return with_short_windows(
        signals={"prometheus": {"url": url}, "step": "5s", "staleAfter": "20s", "resources": {"memory": None}},
        rules={"memory": None},
        buoyancy={"descheduleAfter": "10s"},
        eviction={"minPodAge": "0s"},
    )


def one_a_node(app: str) -> dict[str, Any]:
    """Return a pod specification that keeps replicas apart."""
    apart = {"topologyKey": "kubernetes.io/hostname", "labelSelector": {"matchLabels": {"app": app}}}
    return {"affinity": {"podAntiAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": [apart]}}}


def calm_figures(scene: Scene, nodes: list[str]) -> SyntheticSeries:
    """Return figures of nodes without trouble, and of their pods."""
    made = SyntheticNodeMetrics(SyntheticSeries())
    for name in nodes:
        made.node(name, NodeUse(cpu=0.2))
    for pod in scene.pods():
        if node_of(pod) in nodes:
            made.pod(PodLocation(scene.namespace, pod["metadata"]["name"], node_of(pod)), PodUse(cpu=0.1))
    return made.figures


@pytest.mark.alone  # it saturates every CPU
@pytest.mark.timeout(300)
def test_taker_of_a_really_contended_node_is_moved_and_the_headroom_rises(
    site: Site, services: Services, record_property: Callable[[str, object], None]
) -> None:
    scene, taker, sufferer = site.scene, site.pod("taker"), site.pod("sufferer")
    wait_calmly(lambda: site.standing().get("confidence") == "full", "the first figures", seen=site.standing)

    with site.kubelet, ExitStack() as stack:
        # The descheduler starts only then, or it might act on load that others caused before.
        wait_calmly(lambda: site.count_samples(taker) >= FULL_WINDOW, "the contention to fill the rates")
        wait_calmly(lambda: site.headroom() < 0, "the node to be saturated", seen=site.standing)
        assert site.standing()["contested"] == "cpu"
        takes, waits = site.felt(taker), site.felt(sufferer)
        record_property("cores and share of time waited, taker and sufferer", rounded(*takes, *waits))
        assert takes[0] > 2 * waits[0], f"the taker is to use more: {takes} against {waits}"
        assert waits[1] > 0.1, f"the sufferer is to feel the pressure: {waits}"

        descheduler = stack.enter_context(services.descheduler(site.policy, interval="3s"))
        wait_calmly(scene.evictions, "an eviction", seen=lambda: descheduler.program.tail(5))
        assert [(request.name, request.code) for request in scene.evictions()] == [(taker, 201)]

        wait_calmly(lambda: site.kubelet.pods == [sufferer], "the taker's processes to be ended")
        landing = wait_calmly(lambda: landed(scene, taker), "the landing to be recorded")
        assert (landing["state"], landing["landing"]) == ("Accepted", "Moved")
        assert landing["node"] != site.node
        headroom_before = landing["before"]["headroom"]
        assert headroom_before < 0

        wait_calmly(
            lambda: site.headroom() > headroom_before + CLEAR_RISE,
            f"the headroom to rise clearly above {headroom_before}",
            seen=site.standing,
        )
        record_property("headroom before and after", rounded(headroom_before, site.headroom()))
    assert [request.name for request in scene.evictions()] == [taker]


def rounded(*figures: float) -> list[float]:
    """Return figures for people."""
    return [round(figure, 2) for figure in figures]


def landed(scene: Scene, pod: str) -> dict[str, Any]:
    """Return the status of the pod's record once its replacement has landed; nothing before."""
    record = Services(scene.plane).record_of(pod)
    status: dict[str, Any] = {} if record is None else record["status"]
    return status if status.get("landing", "Pending") != "Pending" else {}
