"""Processor time and memory of runs of the simulated cluster, each in a process of its own."""

import logging
import multiprocessing
import random
import resource
import time
from collections.abc import Callable, Iterable
from concurrent.futures import ProcessPoolExecutor
from contextlib import closing
from dataclasses import dataclass
from functools import partial
from typing import Final

import yaml

from policies.model.presets import DEFAULT_PRESET, preset_text
from simulator.cluster import SimulatedCluster, budget, deployment, node, service
from simulator.kube.objects import Raw, merged
from simulator.kube.writes import PODS
from simulator.loads import CPU, DemandModel, Machine, Profile
from simulator.shards import Shards
from simulator.story.scenario import FRONTEND
from simulator.story.scenario import policy as story_policy
from simulator.traces.generator import NODE, SEEDS, FleetWorkload, Shape, trace

_REPLICAS: Final = 10
_WARM_UP: Final = 600.0  # pods get old enough to be evicted
_HOT_EVERY: Final = 20
_USUAL_CORES: Final = 0.5
_BUSY_WORKLOADS: Final = 6
_USED: Final = 0.7  # of what a pod of a trace requests


@dataclass(frozen=True, slots=True, kw_only=True)
class Scenario:
    """A cluster, how many virtual seconds it runs, and the target in processor seconds and MiB."""

    name: str
    build: Callable[[], SimulatedCluster]
    lasts: float
    seconds: float
    memory: float | None = None


@dataclass(frozen=True, slots=True, kw_only=True)
class Cost:
    """Processor seconds of set-up and run, peak resident MiB, and what happened in the run."""

    set_up: float
    run: float
    memory: float
    bound: int
    evicted: int


def steady(nodes: int) -> SimulatedCluster:
    """Return a cluster with ten pods a node, in which every twentieth node has just become overloaded."""
    apps = [FRONTEND.name, *(f"app-{at}" for at in range(1, nodes))]
    profiles = dict.fromkeys(apps, Profile(cores=0.9)) | {apps[0]: Profile(cores=0.9, latency=0.03)}
    cluster = SimulatedCluster(loads=DemandModel(profiles=profiles))
    cluster.server.put(*(node(f"node-{at}") for at in range(nodes)))
    for at, app in enumerate(apps):
        cluster.server.put(deployment(app, namespace=f"team-{at // 10}", replicas=_REPLICAS, cores=1.0))
        cluster.server.put(service(app, namespace=f"team-{at // 10}"))
    cluster.run(_WARM_UP)
    residents = {node: pod for pod, node in cluster.scraper.scrapes[-1].places.items()}
    for pod in [*residents.values()][::_HOT_EVERY]:
        cluster.loads.surges[pod] = Profile(cores=8.0)
    Shards(cluster)
    cluster.install(story_policy(preset_text(DEFAULT_PRESET)))
    return cluster


def eventful(nodes: int) -> SimulatedCluster:
    """Return a cluster with 20 pods a node, in which a workload's load shifts every 10 minutes."""
    apps, chance = [f"app-{at}" for at in range(4 * nodes)], random.Random(1)  # noqa: S311  # repeatable, no secret
    profiles = dict.fromkeys(apps, Profile(cores=_USUAL_CORES))
    cluster = SimulatedCluster(loads=DemandModel(profiles=profiles))
    cluster.server.put(*(node(f"node-{at}") for at in range(nodes)))
    for at, app in enumerate(apps):
        raw = deployment(app, namespace=f"team-{at // 10}", replicas=5, cores=0.6)
        raw["spec"]["template"]["spec"]["containers"][0]["readinessProbe"] = {"tcpSocket": {"port": 8080}}
        cluster.server.put(service(app, namespace=f"team-{at // 10}"), raw, budget(app, namespace=f"team-{at // 10}"))

    def shift(busy: list[str]) -> None:
        busy = [*busy, chance.choice(apps)][-_BUSY_WORKLOADS:]
        profiles.update(dict.fromkeys(apps, Profile(cores=_USUAL_CORES)) | dict.fromkeys(busy, Profile(cores=3.5)))
        cluster.clock.call_after(_WARM_UP, partial(shift, busy))

    shift([])
    cluster.run(_WARM_UP)
    policy = yaml.safe_load(story_policy(preset_text(DEFAULT_PRESET)))
    others = dict.fromkeys(policy["signals"]["resources"].keys() - {CPU})
    changes = {"plan": None, "slos": None, "signals": {"resources": others}}
    cluster.install(yaml.safe_dump(merged(policy, changes)))
    return cluster


def starting(workloads: int, replicas: int) -> SimulatedCluster:
    """Return a cluster without Bayplan in which Deployments, each with a PDB, are about to start in one namespace."""
    cluster = SimulatedCluster()
    cluster.server.put(*(node(f"node-{at}") for at in range(workloads * replicas // _REPLICAS)))
    for name in (f"app-{at}" for at in range(workloads)):
        objects = deployment(name, namespace="shop", replicas=replicas, cores=1.0), budget(name, namespace="shop")
        cluster.clock.call_after(0, partial(cluster.server.put, *objects))
    return cluster


def traced(shape: Shape) -> SimulatedCluster:
    """Return a cluster in which the workloads of a trace will come and go; plans are off, so no solver runs."""
    stays = trace(shape, SEEDS[0])
    profiles = {stay.workload.name: Profile(cores=_USED * stay.workload.requests[0] / NODE[0]) for stay in stays}
    cluster = SimulatedCluster(machine=Machine(cores=1.0), loads=DemandModel(profiles=profiles))
    server = cluster.server
    server.put(*(node(f"node-{at}", cores=1, gigabytes=1) for at in range(shape.nodes)))
    head: Raw = {"apiVersion": "scheduling.k8s.io/v1", "kind": "PriorityClass"}
    server.put(*(head | {"metadata": {"name": f"tier-{at}"}, "value": shape.tiers - at} for at in range(shape.tiers)))
    for stay in stays:
        cluster.clock.call_after(stay.comes, partial(server.put, _deployment(stay.workload)))
        cluster.clock.call_after(stay.goes, partial(server.remove, "deployments", stay.workload.name))
    policy = yaml.safe_load(story_policy(preset_text(DEFAULT_PRESET)))
    cluster.install(yaml.safe_dump(merged(policy, {"plan": {"trigger": "off"}, "slos": None})))
    return cluster


def _deployment(workload: FleetWorkload) -> Raw:
    cpu, memory = workload.requests
    spec = {"priorityClassName": f"tier-{workload.tier}"}
    raw = deployment(workload.name, namespace="default", replicas=workload.replicas, cores=cpu / 1000, spec=spec)
    raw["spec"]["template"]["spec"]["containers"][0]["resources"]["requests"]["memory"] = str(memory)
    return raw


SCENARIOS: Final = (
    Scenario(name="10 min, 100 nodes, 1,000 pods", build=partial(steady, 100), lasts=600, seconds=5),
    Scenario(name="2 h, trace on 32 nodes", build=partial(traced, Shape()), lasts=7200, seconds=45),
    Scenario(name="10 min, 1,000 nodes, 10,000 pods", build=partial(steady, 1000), lasts=600, seconds=120, memory=1024),
    Scenario(name="24 h, 50 nodes, 1,000 pods", build=partial(eventful, 50), lasts=86400, seconds=180),
    Scenario(name="start 50 Deployments of 10 pods", build=partial(starting, 50, 10), lasts=10, seconds=1.5),
    Scenario(name="start 500 Deployments of 10 pods", build=partial(starting, 500, 10), lasts=10, seconds=15),
    Scenario(name="start 1 Deployment of 500 pods", build=partial(starting, 1, 500), lasts=10, seconds=1.5),
    Scenario(name="start 1 Deployment of 5,000 pods", build=partial(starting, 1, 5000), lasts=10, seconds=15),
)


def cost(scenario: Scenario) -> Cost:
    """Run a scenario in this process."""
    began = time.process_time()
    with closing(scenario.build()) as cluster:
        built, version = time.process_time(), cluster.server.version
        cluster.run(scenario.lasts)
        ended = time.process_time()
    with cluster.server.writing() as writer:
        changes = writer.store.since(version, PODS)
    return Cost(
        set_up=built - began,
        run=ended - built,
        memory=resource.getrusage(resource.RUSAGE_SELF).ru_maxrss / 1024,
        bound=sum("nodeName" in one.now["spec"].keys() - one.before["spec"].keys() for one in changes if one.before),
        evicted=len(cluster.server.calls.of("create", "pods/eviction")),
    )


def measure(scenario: Scenario) -> Cost:
    """Run a scenario in a new process, so that the peak of memory is its own."""
    with ProcessPoolExecutor(1, multiprocessing.get_context("spawn"), initializer=logging.disable) as pool:
        return pool.submit(cost, scenario).result()


def table(costs: Iterable[tuple[Scenario, Cost]], *, targets: bool = True) -> str:
    """Return a table of the costs, by default with their targets."""
    lines = [["scenario", "set-up", "run", "peak memory", "target of the run", "pods bound", "evictions"], ["---"] * 7]
    for scenario, one in costs:
        met = one.run <= scenario.seconds and (scenario.memory is None or one.memory <= scenario.memory)
        memory = "" if scenario.memory is None else f", {scenario.memory:,.0f} MiB"
        target = f"{scenario.seconds:.0f} s{memory}: {'met' if met else '**missed**'}"
        took = f"{one.set_up:.1f} s", f"{one.run:.1f} s", f"{one.memory:,.0f} MiB"
        lines.append([scenario.name, *took, target, f"{one.bound:,}", str(one.evicted)])
    if not targets:
        lines = [line[:4] for line in lines]
    return "".join(f"| {' | '.join(line)} |\n" for line in lines)
