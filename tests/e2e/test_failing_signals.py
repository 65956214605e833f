"""Signals that fail while nodes are in trouble: scheduling goes on, nobody is evicted on bad data, and it can be seen.

Each node in trouble was so for long enough: a paused policy shows that its pod would go. Only then do its figures fail
and is the policy in force, and a node with good figures is relieved beside it.
"""

from collections.abc import Iterator, Mapping
from contextlib import ExitStack
from dataclasses import dataclass
from typing import Any

import pytest
import yaml

from controlplane.exporter import Exporter, NodeUse, PodLocation, PodUse, SyntheticNodeMetrics, SyntheticSeries
from controlplane.objects import PodShape
from controlplane.programs.prometheus import PrometheusProcess, scrape
from controlplane.waiting import never, wait_until
from launching.services import ServiceProcess
from policies.model.loading import load
from tests.e2e.placing import patient_configuration
from tests.e2e.scenes import Scene
from tests.e2e.services import Extender, Services

SCHEDULER = "bayplan-scheduler"
# The rates of a node whose exporter is gone live on for this long: they are still there when the policy is in force.
WINDOW = "30s"
PAST = 40
CPU = {
    "node": f'1 - avg by (instance) (rate(node_cpu_seconds_total{{mode="idle"}}[{WINDOW}]))',
    "pressure": f"max by (instance) (rate(node_pressure_cpu_waiting_seconds_total[{WINDOW}]))",
    "age": 'time() - max by (instance) (max_over_time(timestamp(node_cpu_seconds_total{mode="idle"})[1m:1s]))',
    "pod": f'sum by (namespace, pod) (rate(container_cpu_usage_seconds_total{{container!=""}}[{WINDOW}]))',
    "podPer": "allocatable",
    "podAge": 'time() - max by (namespace, pod) (timestamp(container_cpu_usage_seconds_total{container!=""}))',
    "rateWindow": WINDOW,
    "additive": True,
}
# Valid PromQL that Prometheus cannot answer: many series on both sides of the operator.
UNANSWERABLE = "node_cpu_seconds_total * on (instance) node_cpu_seconds_total"
BROKEN = {"node": UNANSWERABLE, "age": CPU["age"]}


@dataclass
class Rig:
    """Both services, their Prometheus and their scheduler, and the figures that they see."""

    scene: Scene
    services: Services
    exporter: Exporter
    prometheus: PrometheusProcess
    figures: SyntheticNodeMetrics
    extender: Extender
    descheduler: ServiceProcess

    def use(self, **changes: Any) -> None:  # fields of the policy's section `eviction`, and `extra` resources
        """Bring a policy into force in both services."""
        text = policy(self.prometheus.url, self.scene.namespace, **changes)
        wanted = load(text, file="policy.yaml").hash
        self.extender.use(text)
        self.descheduler.use(text)
        wait_until(
            lambda: (
                self.extender.readyz()["policyHash"] == wanted
                and self.descheduler.metric("bayplan_descheduler_policy_info", hash=wanted) == 1
            ),
            "the policy to be in force in both services",
        )

    def put(self, app: str, node: str) -> str:
        """Put a pod that takes most of a node there, free to go anywhere else; return its name."""
        kubectl, takes = self.scene.plane.kubectl, f"takes-{app}"
        kubectl("label", "node", node, f"{takes}=yes")
        (pod,) = self.scene.deployment(app, 1, PodShape(scheduler=SCHEDULER, node_selector={takes: "yes"}))
        kubectl("label", "nodes", f"--selector=scene={self.scene.name},!{takes}", f"{takes}=yes")
        name = str(pod["metadata"]["name"])
        self.figures.pod(PodLocation(self.scene.namespace, name, node), PodUse(cpu=4.0))
        return name

    def would_evict(self, pods: set[str]) -> None:
        """Wait until these pods are candidates, refused only because the policy is paused."""
        wait_until(
            lambda: {name for name, check in self.refusals().items() if check == "paused"} >= pods,
            f"{sorted(pods)} to be refused for the pause",
            timeout=90,
            seen=lambda: self.services.report().get("lastRun"),
        )

    def refusals(self) -> dict[str, str]:
        """Return the safety check that refused each pod (or, without a pod, each node) in the last cycle."""
        lines = self.services.report().get("lastRun", {}).get("decisions", [])
        return {line.get("pod", line.get("node", "")).rpartition("/")[2]: line.get("rail", "") for line in lines}

    def standing(self, node: str) -> dict[str, Any]:
        """Return what the extender says of a node."""
        pod = self.scene.pods()[0]["metadata"]["name"]
        return self.extender.nodes(f"{self.scene.namespace}/{pod}")[node]

    def wait_confidence(self, node: str, confidence: str) -> None:
        """Wait until the extender knows so much of a node."""
        wait_until(
            lambda: self.standing(node)["confidence"] == confidence,
            f"{node} to be {confidence}",
            seen=lambda: self.standing(node),
        )

    def wait_remark(self, begins: str, contains: str) -> None:
        """Wait until the extender's readiness tells of a trouble; it does so with its next poll."""
        wait_until(
            lambda: any(one.startswith(begins) and contains in one for one in self.extender.readyz()["remarks"]),
            f"a remark {begins}… {contains}",
            seen=self.extender.readyz,
        )

    def bind(self, name: str, node: str = "") -> str:
        """Create a pod, for one node if one is given, and return where it is bound."""
        selector = {"kubernetes.io/hostname": node} if node else {}
        self.scene.pod(name, PodShape(scheduler=SCHEDULER, node_selector=selector))
        return self.scene.wait_bound(name)


def policy(url: str, namespace: str, *, extra: Mapping[str, Any] | None = None, **eviction: Any) -> str:
    """Return a fast policy that enforces in one namespace."""
    fast = {
        "minPodAge": "0s",
        "minReadyReplicas": 0,
        "readyFor": "1s",
        "limits": [{"scope": "cluster", "max": 50, "window": "10m"}],
    }
    return yaml.safe_dump(
        {
            "apiVersion": "bayplan.dev/v1alpha1",
            "kind": "Policy",
            "enforce": ["*"],
            "scope": {"namespaces": {"include": [namespace]}, "schedulerNames": [SCHEDULER]},
            "signals": {
                "prometheus": {"url": url, "timeout": "20s"},
                "step": "1s",
                "calmStep": "0s",
                "staleAfter": "10s",
                "resources": {"cpu": CPU, **(extra or {})},
            },
            "buoyancy": {"descheduleAfter": "3s"},
            "eviction": {"paused": True} | fast | eviction,
        },
        sort_keys=False,
    )


@pytest.fixture
def rig(scene: Scene, services: Services) -> Iterator[Rig]:
    """Everything running with a paused policy, and no node yet."""
    plane = scene.plane
    with ExitStack() as stack:
        exporter = stack.enter_context(Exporter())
        figures = SyntheticNodeMetrics(SyntheticSeries(past=PAST))
        exporter.put("figures", figures.figures.exposition)
        jobs = [scrape("figures", exporter.address)]
        prometheus = stack.enter_context(PrometheusProcess(plane.run, jobs, name=f"{scene.name}-prometheus"))
        paused = policy(prometheus.url, scene.namespace)
        extender = stack.enter_context(services.extender(paused))
        plane.start_scheduler(SCHEDULER, patient_configuration(extender.url))
        stack.callback(plane.stop_scheduler, SCHEDULER)
        descheduler = stack.enter_context(services.descheduler(paused))
        yield Rig(scene, services, exporter, prometheus, figures, extender, descheduler)


HOT, CALM = NodeUse(cpu=0.95, cpu_pressure=0.4), NodeUse(cpu=0.2)


@pytest.mark.timeout(240)
def test_nodes_whose_figures_fail_are_unknown_and_only_the_well_measured_one_is_relieved(rig: Rig) -> None:
    # Two of eleven fail: with more, too little of the cluster is known to evict anybody.
    good, nan, silent, *calm = rig.scene.nodes(11)
    pods = {node: rig.put(app, node) for app, node in (("g", good), ("n", nan), ("s", silent))}
    for node in (good, nan, silent, *calm):
        rig.figures.node(node, CALM if node in calm else HOT)
    rig.would_evict(set(pods.values()))

    rig.figures.silence_node(silent)
    for cpu in range(HOT.cpus):
        labels = {"instance": f"{nan}:9100", "job": "node-exporter", "cpu": str(cpu), "mode": "idle"}
        rig.figures.figures.gauge("node_cpu_seconds_total", float("nan"), labels)
    for node in (silent, nan):
        rig.wait_confidence(node, "unknown")
    wait_until(  # the descheduler's newest values are up to a step older than the extender's
        lambda: rig.refusals().keys() & pods.values() == {pods[good]},
        "the descheduler to drop the other candidates",
        seen=rig.refusals,
    )
    assert raw_headroom(rig, silent) < 0, "without its age this node would be in trouble still"
    rig.use(paused=False)

    relieved = [pods[good]]
    assert wait_until(rig.scene.evicted, "the well measured node to be relieved", seen=rig.services.report) == relieved
    assert rig.bind("pinned", silent) == silent
    assert rig.bind("free") != ""
    expected = {"nan": [1, 1], "gone": [1, 1], "unknown": 2, "fresh": 9}
    wait_until(lambda: told_of_failures(rig) == expected, "the metrics to tell", seen=lambda: told_of_failures(rig))
    for service in (rig.extender, rig.descheduler):  # the change of policy made both check their queries
        wait_until(
            lambda service=service: any("no number" in one and nan in one for one in service.readyz()["remarks"]),
            "a remark on the node that gives NaN",
            seen=service.readyz,
        )
    never(lambda: rig.scene.evicted() != relieved, "another eviction", during=3)


def told_of_failures(rig: Rig) -> dict[str, object]:
    """Return what the metrics say: nodes that are NaN or gone by both services, unknown and fresh by the extender."""
    extender, descheduler = rig.extender, rig.descheduler
    signals = {"name": "bayplan_extender_signal_nodes", "resource": "cpu"}
    objects = {"name": "bayplan_descheduler_signal_objects", "signal": "cpu.node"}
    sides = ((extender, signals), (descheduler, objects))
    return {
        "nan": [service.metric(state="nan", **labels) for service, labels in sides],
        "gone": [
            sum(service.metric(state=state, **labels) for state in ("stale", "missing")) for service, labels in sides
        ],
        "unknown": extender.metric("bayplan_extender_nodes", confidence="unknown"),
        "fresh": extender.metric(state="fresh", **signals),
    }


def raw_headroom(rig: Rig, node: str) -> float:
    """Return a node's headroom by use and pressure as Prometheus gives them, whatever their age."""
    values = (rig.prometheus.query(str(CPU[field])) for field in ("node", "pressure"))
    return 1 - sum(value for found in values for labels, value in found if labels["instance"] == f"{node}:9100")


@pytest.mark.timeout(240)
@pytest.mark.expects_blind("many-to-many", "cannot be reached")
def test_nobody_is_evicted_while_a_query_fails_or_prometheus_is_down(rig: Rig) -> None:
    hot, *calm = rig.scene.nodes(4)
    pod = rig.put("taker", hot)
    for node in (hot, *calm):
        rig.figures.node(node, HOT if node == hot else CALM)
    rig.would_evict({pod})

    rig.use(paused=False, extra={"llc": BROKEN})

    wait_until(lambda: rig.refusals().get(hot) == "coverage", "the refusal", seen=rig.refusals)
    assert "many-to-many" in rig.descheduler.readyz()["signals"]["llc.node"]
    rig.wait_remark("llc.node: ", "many-to-many")
    assert rig.descheduler.metric("bayplan_descheduler_signal_failed", signal="llc.node") == 1
    rig.wait_confidence(hot, "partial")
    assert rig.bind("while-a-query-fails") != ""

    rig.prometheus.program.kill()

    rig.wait_confidence(hot, "unknown")
    rig.use(paused=False)
    assert rig.bind("while-prometheus-is-down", hot) == hot
    assert rig.extender.readyz()["ready"]
    assert rig.extender.metric("bayplan_extender_signal_nodes", resource="cpu", state="fresh") == 0
    rig.wait_remark("cpu.node: ", "refused")
    wait_until(
        lambda: rig.descheduler.metric("bayplan_descheduler_signal_failed", signal="cpu.node") == 1,
        "the failure in the descheduler's metrics",
    )
    assert rig.descheduler.readyz()["ready"]
    assert rig.descheduler.readyz()["signals"].keys() >= {"cpu.node", "cpu.age"}
    never(rig.scene.evicted, "an eviction without any figures", during=3)

    rig.prometheus.program.start()

    wait_until(lambda: rig.scene.evicted() == [pod], "the eviction on good figures again", timeout=90)
    wait_until(
        lambda: rig.extender.metric("bayplan_extender_signal_nodes", resource="cpu", state="fresh") > 0,
        "the extender to know nodes again",
    )
