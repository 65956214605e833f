"""Starts and observes the demo's environment: control plane, Prometheus, Bayplan's services and workloads."""

import contextlib
import re
import time
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any, Final

import requests
import yaml

from controlplane import build, objects
from controlplane.api import Api
from controlplane.cluster import ControlPlane, ControlPlaneOptions
from controlplane.configs import without_extender
from controlplane.exporter import Exporter
from controlplane.objects import NodeShape, Object
from controlplane.programs.prometheus import PrometheusProcess, scrape
from controlplane.waiting import wait_until
from demo import load, observations
from demo.load import SCHEDULER, Feeder
from demo.observations import DemoObservation
from launching.cluster_objects import OWN, RECORDS, REPORT, SCHEDULER_CONFIGURATION, install_second_scheduler
from launching.services import Kind, Launch, ServiceProcess
from policies.model.loading import load as load_policy
from policies.model.presets import DEFAULT_PRESET, preset_text
from simulator.kube.objects import merged
from simulator.preset_changes import describe_policy
from simulator.samples import RunningPod
from simulator.story.observations import RecordedMove, decisions, move
from simulator.story.scenario import NAMESPACE
from simulator.story.surges import PodSurge
from sources.kube.enrolment import NAME, enrolments_path

NODES: Final = 8
POLICY: Final = Path(__file__).with_name("policy.yaml")
Say = Callable[[str], None]


@dataclass(frozen=True, slots=True)
class DemoEnvironment:
    """The running components of the demo."""

    plane: ControlPlane
    prometheus: PrometheusProcess
    feeder: Feeder
    extender: ServiceProcess
    descheduler: ServiceProcess


@contextlib.contextmanager
def start_environment(say: Say, *, keep: bool = False) -> Iterator[DemoEnvironment]:
    """Start all components, and stop them in reverse order on exit; `keep` keeps the log folder."""
    binaries = build.ensure(say)
    with contextlib.ExitStack() as stack:
        say(f"starting etcd, kube-apiserver, kube-controller-manager, kube-scheduler and KWOK with {NODES} nodes")
        options = ControlPlaneOptions(
            nodes=NODES, node=NodeShape(cpu=str(load.CPUS)), scheduler=without_extender(), keep=keep
        )
        plane = stack.enter_context(ControlPlane(binaries, options))
        if keep:
            say(f"logs are in {plane.run.folder}")
        yield _start_components(plane, stack, say)


def _start_components(plane: ControlPlane, stack: contextlib.ExitStack, say: Say) -> DemoEnvironment:
    nodes = sorted(raw["metadata"]["name"] for raw in plane.admin.items("/api/v1/nodes"))
    exporter = stack.enter_context(Exporter())
    feeder = stack.enter_context(Feeder(plane.admin, nodes))
    exporter.put("figures", feeder.figures.exposition)
    say("starting Prometheus, which scrapes a small exporter in place of node_exporter, cAdvisor and the services")
    prometheus = stack.enter_context(PrometheusProcess(plane.run, [scrape("figures", exporter.address)], interval="1s"))
    say(f"creating {len(load.WORKLOADS)} workloads with {load.PODS} pods, all of default-scheduler")
    create_workloads(plane.admin)
    say("installing the layout base, which has a second scheduler")
    install_second_scheduler(plane)
    say("starting the extender, bayplan-scheduler (a stock kube-scheduler) and the descheduler, which only observes")
    loaded = load_policy(policy(prometheus.url), file=POLICY.name)
    say(f"their policy is {describe_policy(DEFAULT_PRESET, loaded.policy)}")
    extender = stack.enter_context(service(plane, "extender", policy(prometheus.url)))
    token = plane.service_account_token(OWN, SCHEDULER)
    plane.start_scheduler(SCHEDULER, scheduler_configuration(extender.url), token=token)
    descheduler = stack.enter_context(service(plane, "descheduler", policy(prometheus.url)))
    return DemoEnvironment(plane, prometheus, feeder, extender, descheduler)


def service(plane: ControlPlane, kind: Kind, policy: str) -> ServiceProcess:
    """Return one of the two services with the rights that the chart gives it, not started yet."""
    name = f"bayplan-{kind}"
    launch = Launch(
        run=plane.run,
        kind=kind,
        name=name,
        policy=policy,
        kubeconfig=plane.kubeconfig(name, plane.service_account_token(OWN, name)),
        pod_name=f"{name}-0",
        grace=0.0,  # a graceful shutdown takes seconds, and the cluster is discarded anyway
    )
    return ServiceProcess(launch)


def policy(prometheus: str, *, enforce: Sequence[str] = ()) -> str:
    """Return the preset with the demo's changes, for a Prometheus at this URL."""
    # Subqueries with a step of 15 s would overstate a sample's age by as much.
    preset = yaml.safe_load(re.sub(r"\[\dm:15s\]", "[1m:1s]", preset_text(DEFAULT_PRESET)))
    given = {"signals": {"prometheus": {"url": prometheus}}, "enforce": [*enforce]}
    return yaml.safe_dump(merged(merged(preset, yaml.safe_load(POLICY.read_text())), given))


def scheduler_configuration(url: str) -> dict[str, Any]:
    """Return the shipped configuration of the base layout, for an extender at this URL."""
    shipped: dict[str, Any] = yaml.safe_load(SCHEDULER_CONFIGURATION.read_text())
    shipped["extenders"][0]["urlPrefix"] = url
    return shipped


def create_workloads(api: Api) -> None:
    """Create the workloads and wait until all of their pods run."""
    api.create("/api/v1/namespaces", {"metadata": {"name": NAMESPACE}})
    account = f"/api/v1/namespaces/{NAMESPACE}/serviceaccounts/default"
    wait_until(lambda: api.find(account), f"the default ServiceAccount of {NAMESPACE}")
    for workload in load.WORKLOADS:
        _deploy(api, workload)


def _deploy(api: Api, workload: load.DemoWorkload) -> None:
    for body in workload.objects():
        api.create(objects.collection(body, NAMESPACE), body)
    _wait_running(api, workload.name, workload.replicas)


def _wait_running(api: Api, app: str, count: int) -> None:
    wait_until(
        lambda: len(load.running(api.items(load.PODS_PATH, labelSelector=f"app={app}"))) == count,
        f"{count} running pods of {app}",
        timeout=60,
        interval=0.1,
        seen=lambda: [raw["status"] for raw in api.items(load.PODS_PATH, labelSelector=f"app={app}")],
    )


class LiveDemoCluster:
    """Observes the running cluster and applies surges, for the scenario."""

    def __init__(self, stage: DemoEnvironment) -> None:
        self._stage = stage
        self._api = stage.plane.admin

    def look(self) -> DemoObservation:
        """Return a fresh observation."""
        pods = self._api.items(load.PODS_PATH)
        status = (self._api.find(REPORT) or {}).get("status", {})
        asked = next((pod["metadata"]["name"] for pod in pods if _app(pod) == load.NEWCOMER.name), "")
        records = sorted(self._api.items(RECORDS), key=lambda raw: str(raw["metadata"]["creationTimestamp"]))
        return DemoObservation(
            at=time.time(),
            nodes=observations.nodes(self._explain(f"{NAMESPACE}/{asked}"), pods),
            decisions=decisions(status),
            moves=tuple(map(move, records)),
            troubles=status.get("lastRun", {}).get("troubles", {}),
            cycles=status.get("totals", {}).get("cycles", 0),
        )

    def pods(self) -> tuple[RunningPod, ...]:
        """Return the running pods."""
        return tuple(load.running(self._api.items(load.PODS_PATH)))

    def is_enrolled(self) -> bool:
        """Return whether the descheduler has seen admission work."""
        return bool((self._api.find(enrolments_path(OWN, NAME)) or {}).get("status", {}).get("working"))

    def deploy(self, workload: load.DemoWorkload) -> str:
        """Create a workload of one pod, and return the scheduler that placed it."""
        _deploy(self._api, workload)
        (pod,) = self._api.items(load.PODS_PATH, labelSelector=f"app={workload.name}")
        return str(pod["spec"]["schedulerName"])

    def enforce(self) -> None:
        """List the namespace in `enforce`, in the running services."""
        for process in (self._stage.extender, self._stage.descheduler):
            process.use(policy(self._stage.prometheus.url, enforce=[NAMESPACE]))

    def generations(self) -> dict[str, int]:
        """Return the generation of each Deployment."""
        found = self._api.items(f"/apis/apps/v1/namespaces/{NAMESPACE}/deployments")
        return {raw["metadata"]["name"]: raw["metadata"]["generation"] for raw in found}

    def heat(self, surge: PodSurge) -> None:
        """Apply a surge."""
        surge.apply(self._stage.feeder.demand)

    def granted(self) -> tuple[str, ...]:
        """Return the pods whose eviction the API server granted, from its audit log."""
        asked = self._stage.plane.audit.evictions(namespace=NAMESPACE)
        return tuple(request.name for request in asked if request.granted)

    def closed(self, move: RecordedMove) -> str:
        """Return the extender's reason for refusing the replacement the source node, or an empty string."""
        nodes = self._explain(f"{NAMESPACE}/{move.replacement}").get("nodes", ())
        return next((str(one["reason"] or "") for one in nodes if one["node"] == move.source), "")

    def _explain(self, pod: str) -> dict[str, Any]:
        """Return what the extender would answer for a pod; empty where it cannot say."""
        try:
            return self._stage.extender.explain(pod)
        except requests.RequestException:
            return {}


def _app(pod: Object) -> str:
    return str(pod["metadata"]["labels"].get("app", ""))
