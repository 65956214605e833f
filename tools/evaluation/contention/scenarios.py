"""Plays the second paper's scenarios on the simulated cluster and measures the model's true values.

Workloads and their arrivals depend on the seed alone, so runs of different policies are paired.
"""

import random
import statistics
from collections import defaultdict
from contextlib import closing
from dataclasses import dataclass
from typing import Final

from controlplane.objects import eviction
from evaluation.contention import oracle
from evaluation.contention.model import MACHINE, InterferenceModel, LoadedService
from evaluation.contention.variants import PolicyVariant
from evaluation.experiments import Figures
from policies.values.plans import PlanPhase
from policies.values.pods import LATENCY
from simulator.cluster import SimulatedCluster, deployment, node, service
from simulator.controllers.workloads import DEPLOYMENTS, REPLICA_SETS
from simulator.kube.objects import Raw
from simulator.kube.store import Key, key_of
from simulator.kube.writes import PODS, DeleteOptions
from simulator.prometheus import contentions
from simulator.samples import RunningPod, running
from simulator.services import SolvePace

TICK: Final = 5.0
"""Seconds between steps of the scheduler and the watches. The simulator's 0.25 s cost up to twice as much."""
_PLAN_TICK: Final = 0.5  # while a plan is open, since it has deadlines of seconds
_WARM_UP: Final = 305.0  # the first pods pass minPodAge, and cycles run 5 s after each scrape
_SAMPLE_EVERY: Final = 15.0
_GRACE: Final = 2
_REPLICAS: Final = 3  # the fewest of which the default policy moves one
_NAMESPACES: Final = 8
_PACE: Final = SolvePace(seconds=1.0, effort=0.02, resident=False)


@dataclass(frozen=True, slots=True, kw_only=True)
class ContentionScenario:
    """A cluster that kube-scheduler fills to `requested` (a share of its CPU) before the policy starts.

    With a `gap`, one pod for each node arrives every so many seconds, and is dropped if no node takes it. Otherwise
    only the load changes, and pods wait for a node. Means leave out the first `settling` seconds.
    """

    nodes: int
    requested: float
    gap: float | None
    seconds: float
    settling: float


def overload(nodes: int) -> ContentionScenario:
    """Return the paper's experiment: more pods arrive than fit."""
    return ContentionScenario(nodes=nodes, requested=0.6, gap=60, seconds=600, settling=240)


def with_room(nodes: int) -> ContentionScenario:
    """Return a cluster in which a new pod can start before the old one leaves."""
    return ContentionScenario(nodes=nodes, requested=0.7, gap=None, seconds=1500, settling=600)


class ScenarioPlayback:
    """One run of a scenario under one variant."""

    def __init__(self, scenario: ContentionScenario, variant: PolicyVariant, seed: int) -> None:
        self._scenario, self._variant = scenario, variant
        self._draws = random.Random(seed)  # noqa: S311  # repeatable
        self._model = InterferenceModel()
        self._replicas = 1 if scenario.nodes == 1 else _REPLICAS
        self._arrived: set[Key] = set()
        self._discarded: set[Key] = set()
        self._plans: dict[Key, PlanPhase] = {}
        self._samples: dict[str, list[float]] = defaultdict(list)
        self.cluster = SimulatedCluster(seed=seed, machine=MACHINE, loads=self._model, solve_pace=_PACE)

    def run(self, *, tick: float = TICK) -> Figures:
        """Play the scenario and return its figures."""
        with closing(self.cluster) as cluster:
            cluster.server.put(*(node(f"node-{at}") for at in range(self._scenario.nodes)))
            self._fill()
            self._step()
            self._arrived.clear()
            cluster.clock.advance(_WARM_UP)
            if (policy := self._variant.policy()) is not None:
                cluster.install(policy, drained=False)
            self._set_timers()
            fine = min(tick, _PLAN_TICK) if self._variant.shipped else tick
            # The last tick is left out: a cycle at its end would belong to the next window of the limits.
            for at in range(round((self._scenario.seconds - TICK) / fine)):
                if at * fine % tick == 0 or self._plan_is_open():
                    self._step()
                cluster.clock.advance(fine)
            self._check_cycles()
            return self._figures()

    # ------------------------------------------------------------------ events

    def _set_timers(self) -> None:
        scenario, after = self._scenario, self.cluster.clock.call_after
        if scenario.gap is not None:
            gap = scenario.gap * self._replicas / scenario.nodes
            for moment in self._every(gap, first=gap):
                after(moment, self._arrive)
        # Samples coincide with scrapes: about halfway between the start of a breach and the earliest end of its pod.
        for moment in self._every(_SAMPLE_EVERY, first=scenario.settling + -_WARM_UP % _SAMPLE_EVERY):
            after(moment, self._sample)
        if self._variant.oracle:
            for moment in self._every(oracle.INTERVAL, first=TICK):
                after(moment, self._move_by_oracle)

    def _every(self, gap: float, *, first: float) -> list[float]:
        return [first + at * gap for at in range(int((self._scenario.seconds - TICK - first) // gap) + 1)]

    def _arrive(self) -> None:
        number, workload = len(self._model.workloads), LoadedService.draw(self._draws.random)
        namespace, name = f"team-{number % _NAMESPACES}", f"{workload.service.name}-{number}"
        self._model.workloads[name] = workload
        self.cluster.server.put(*_manifests(name, namespace, cores=workload.service.cores, replicas=self._replicas))
        self._arrived.update(key_of(pod) for pod in self._pending() if _app(pod) == name)

    def _fill(self) -> None:
        cores = self._scenario.requested * self._scenario.nodes * MACHINE.cores
        while self._replicas * sum(workload.service.cores for workload in self._model.workloads.values()) < cores:
            self._arrive()

    def _step(self) -> None:
        if self._scenario.nodes == 1:  # as in the paper, an evicted pod does not come back to the one node
            for pod in self._pending():
                if key_of(pod) not in self._arrived:
                    self._discard(pod)
        self.cluster.step()
        if self._scenario.gap is not None and not self._plan_is_open():
            for pod in filter(_was_tried, self._pending()):
                self._discard(pod)

    def _move_by_oracle(self) -> None:
        """Evict a pod, and bind its replacement without the scheduler."""
        if move := oracle.best_move(self._running(), self._model, self.cluster.clock.now()):
            pod, destination = move
            namespace, name = pod.name.split("/")
            path = f"/api/v1/namespaces/{namespace}/pods/{name}/eviction"
            self.cluster.server.request("POST", path, body=eviction(name, namespace))
            _, replacement = max(key_of(pending) for pending in self._pending() if _app(pending) == pod.app)
            self.cluster.server.bind(replacement, destination, namespace)

    def _running(self) -> list[RunningPod]:
        return [pod for pod in running(self.cluster.server.peek("pods")) if pod.app in self._model.workloads]

    def _pending(self) -> list[Raw]:
        return [pod for pod in self.cluster.server.peek("pods") if "nodeName" not in pod["spec"]]

    def _discard(self, pod: Raw) -> None:
        self._discarded.add(key_of(pod))
        namespace = pod["metadata"]["namespace"]
        owners = {DEPLOYMENTS: _app(pod), REPLICA_SETS: pod["metadata"]["ownerReferences"][0]["name"]}
        with self.cluster.server.writing() as writer:
            for kind, name in owners.items():
                replicas = writer.require(kind, (namespace, name))["spec"]["replicas"]
                writer.patch(kind, (namespace, name), {"spec": {"replicas": replicas - 1}})
            writer.delete(PODS, key_of(pod), DeleteOptions())

    # ------------------------------------------------------------------ measurements

    def _sample(self) -> None:
        cluster, samples, nodes = self.cluster, self._samples, self._scenario.nodes
        pods = self._running()
        demands = cluster.scraper.demands(pods, cluster.clock.now())
        excess = [one.latency - 1 for one in demands if one.latency is not None]
        shares = [100 * self._model.workloads[pod.app].service.cores / MACHINE.cores / nodes for pod in pods]
        # Where no pod may be dropped, one without a node misses its objective too.
        waiting = 0 if self._scenario.gap is not None else len(self._pending())
        samples["compliance"] += [100.0 * (over <= 0) for over in excess] + [0.0] * waiting
        samples["violation"] += [over for over in excess if over > 0]
        samples["pending"].append(waiting)
        samples["allocated"].append(sum(shares))
        samples["compliant_cpu"].append(sum(share for share, over in zip(shares, excess, strict=True) if over <= 0))
        loads = contentions(pods, demands, MACHINE).values()
        scores = {
            "cpu": sum(one.cpu for one in loads) / nodes,
            "llc": sum(one.cache**2 for one in loads) / nodes,  # the miss ratio between the preset's anchors
            "bandwidth": sum(one.bandwidth for one in loads) / nodes,
        }
        for name, value in (scores | {"score": statistics.fmean(scores.values())}).items():
            samples[name].append(value)

    def _plan_is_open(self) -> bool:
        """Note the phase of each plan, as old ones are pruned, and return whether one has not ended."""
        for plan in self.cluster.server.peek("placementplans"):
            self._plans[key_of(plan)] = PlanPhase(plan["status"]["phase"])
        return not all(self._plans[key_of(plan)].ended for plan in self.cluster.server.peek("placementplans"))

    def _check_cycles(self) -> None:
        """Fail if a cycle did not run: the descheduler survives that, and the run would look like a cautious policy."""
        if self.cluster.descheduler is not None:
            (family,) = self.cluster.descheduler.process.metrics.cycles.collect()
            seen = {
                label
                for sample in family.samples
                if sample.name.endswith("_total") and sample.value
                for label in sample.labels.values()
            }
            if seen != {"done"}:
                raise RuntimeError(f"expected every descheduler cycle to end as done, got {sorted(seen)}")

    def _figures(self) -> Figures:
        admitted = self._arrived - self._discarded - set(map(key_of, self._pending()))
        return {
            "admitted": 100 * len(admitted) / len(self._arrived) if self._scenario.gap is not None else None,
            **{name: statistics.fmean(values) if values else None for name, values in self._samples.items()},
            "median_violation": statistics.median(self._samples["violation"]) if self._samples["violation"] else None,
            "evictions": len(self.cluster.server.calls.of("create", "pods/eviction")),
            "plans": len(self._plans),
            "completed": [*self._plans.values()].count(PlanPhase.COMPLETED),
        }


def _manifests(name: str, namespace: str, *, cores: int, replicas: int) -> tuple[Raw, Raw]:
    """Return a Deployment with a readiness probe and an objective, and its Service."""
    workload = deployment(
        name,
        namespace=namespace,
        replicas=replicas,
        cores=cores,
        annotations={LATENCY: "p99 <= 1s"},  # the model's latency is a multiple of the objective
        spec={"terminationGracePeriodSeconds": _GRACE},
    )
    workload["spec"]["template"]["spec"]["containers"][0]["readinessProbe"] = {"tcpSocket": {"port": 8080}}
    return workload, service(name, namespace=namespace)


def _app(pod: Raw) -> str:
    return str(pod["metadata"]["labels"]["app"])


def _was_tried(pod: Raw) -> bool:
    return any(one["type"] == "PodScheduled" for one in pod["status"].get("conditions", ()))
