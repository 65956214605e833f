"""Row `cycle`: the descheduler and its peer, as loops and as single runs, on 1,000 nodes and 10,000 running pods.

Five nodes are oversubscribed for long enough. The pods of one of them fit nowhere else, so that every cycle looks for
room on all nodes in vain; those of the others are chosen in the first cycles and counted (observe mode). The
pods of these nodes also request 78% of their CPUs, so that the peer has the same nodes to relieve.
"""

import random
import sys
import time
import warnings
from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass, field, replace
from itertools import pairwise
from pathlib import Path
from statistics import fmean, median
from typing import Final

import requests
from prometheus_client.parser import text_string_to_metric_families
from urllib3.exceptions import InsecureRequestWarning

from bench import peer, policies, population, setup
from bench.policies import StubSeries
from bench.population import BulkCreator, ClusterSize
from bench.results import BenchResult
from bench.setup import BenchEnvironment
from bench.startup import processor_seconds
from controlplane import build
from controlplane.cluster import ControlPlane, ControlPlaneOptions
from controlplane.objects import NodeShape, Object
from controlplane.processes import Command
from controlplane.waiting import wait_until
from launching import cluster_objects
from launching.services import DIRECT
from sources.kube.custom_resources import records_path

SIZES: Final = ClusterSize(nodes=1_000, pods=10_000, workloads=500)
_HOT: Final = 5
_PER_NODE: Final = SIZES.pods // SIZES.nodes
_INTERVAL: Final = 3.0
_WARM: Final = 2
_CYCLES: Final = 7
_TURNS: Final = 2
_RUNS: Final = 5
_SETTLED: Final = 200.0  # seconds after which no pod counts as new under the policy
_SECONDS: Final = "bayplan_descheduler_cycle_seconds_sum"
_DONE: Final = "bayplan_descheduler_cycles_total"
_MIB: Final = 2**20
# One pod in ten has an objective.
_TEAMS: Final = [*map(str, range(5))]
_APART: Final = {"bench": "apart"}
# The peer's quickest set-up: with nodeFit for RemoveDuplicates too, its cycle takes many times as long.
_PEER_POLICY: Final = """\
apiVersion: descheduler/v1alpha2
kind: DeschedulerPolicy
profiles:
- name: utilization
  pluginConfig:
  - {name: DefaultEvictor, args: {nodeFit: true}}
  - name: LowNodeUtilization
    args:
      thresholds: {cpu: 20, memory: 20, pods: 20}
      targetThresholds: {cpu: 50, memory: 50, pods: 50}
  plugins: {balance: {enabled: [LowNodeUtilization]}}
- name: duplicates
  pluginConfig: [{name: DefaultEvictor}, {name: RemoveDuplicates}]
  plugins: {balance: {enabled: [RemoveDuplicates]}}
"""


@dataclass(frozen=True, slots=True)
class _Costs:
    """What one program took: seconds by step and processor seconds of each cycle, MiB, and single runs' seconds."""

    steps: list[dict[str, float]] = field(default_factory=list)
    processor: list[float] = field(default_factory=list)
    resident: list[float] = field(default_factory=list)
    peak: list[float] = field(default_factory=list)
    runs: list[float] = field(default_factory=list)

    @property
    def cycles(self) -> list[float]:
        return [sum(steps.values()) for steps in self.steps]


def measure(stage: BenchEnvironment, _wanted: frozenset[str]) -> Iterator[BenchResult]:
    """Fill a control plane, let the two deschedulers take turns on it, and yield the lines of the row."""
    binary = None
    try:
        binary = peer.ensure_peer()
    except peer.PeerUnavailableError as error:
        why = " ".join(str(error).replace("|", " ").split())[-200:]
        yield BenchResult(row="cycle", what="beside the peer", target="", seen="**skipped**", met=None, remarks=why)
    options = ControlPlaneOptions(controllers=False)
    with ControlPlane(build.ensure(), options) as plane, population.bulk_creator(plane) as crowd:
        _fill(plane, crowd)
        time.sleep(_SETTLED)
        yield from _results(*_take_turns(stage, plane, binary))


def _take_turns(stage: BenchEnvironment, plane: ControlPlane, binary: Path | None) -> tuple[_Costs, _Costs]:
    ours, theirs, policy, kubeconfig = _Costs(), _Costs(), _policy(stage), plane.admin_kubeconfig
    once = [str(Path(sys.executable).with_name("bayplan")), "descheduler", "run", "--once", "--log-level=error"]
    once += [f"--policy={stage.run.write('once.yaml', policy)}", f"--kubeconfig={kubeconfig}"]
    with stage.prometheus(policies.stub_answers(policy, _measured(), _draw, seed=stage.seed)):
        for _ in range(_RUNS):
            plane.admin.delete(records_path(cluster_objects.OWN))  # so that every run chooses victims
            ours.runs.append(processor_seconds(once))
            if binary is not None:
                theirs.runs.append(processor_seconds(_peer_command(stage, binary, kubeconfig), quiet=True))
        for _ in range(_TURNS):
            _our_loop(stage, kubeconfig, ours)
            if binary is not None:
                _peer_loop(stage, _peer_command(stage, binary, kubeconfig), theirs)
    return ours, theirs


def _fill(plane: ControlPlane, crowd: BulkCreator) -> None:
    cluster_objects.install(plane)
    crowd.nodes(range(SIZES.nodes), _shape)
    uids = crowd.workloads(range(SIZES.workloads), replicas=SIZES.pods // SIZES.workloads)
    now = time.time()
    crowd.pods(_pod(number, uids, now) for number in range(SIZES.pods))
    population.wait_running(plane.admin, timeout=600)
    plane.programs["kwok"].stop()  # pods stay Running, and this frees CPU for the descheduler


def _shape(number: int) -> NodeShape:
    labels = _APART if number == 0 else {}
    return NodeShape(cpu="32", memory="128Gi", address=population.address(number), labels=labels)


def _pod(number: int, uids: Mapping[int, str], now: float) -> Object:
    pod = population.prebound_pod(number, SIZES, owner_uid=uids[number % SIZES.workloads], now=now)
    node = number // _PER_NODE  # no node has two pods of a Deployment, which the peer would evict by the thousand
    pod["spec"]["nodeName"] = population.node_name(node)
    if node < _HOT:
        pod["spec"]["containers"][0]["resources"]["requests"]["cpu"] = "2500m"
    if node == 0:
        pod["spec"]["nodeSelector"] = _APART
    return pod


def _policy(stage: BenchEnvironment) -> str:
    objective = {
        "name": "latency",
        "selector": {"matchExpressions": [{"key": "team", "operator": "In", "values": _TEAMS}]},
        "indicator": "max by (namespace, pod) (request_seconds)",
        "age": "time() - max by (namespace, pod) (timestamp(request_seconds))",
        "atMost": "250ms",
        "window": "60s",
    }
    return policies.policy(stage.url("prometheus"), slos=[objective], eviction={"minPodAge": "0s"})


def _measured() -> StubSeries:
    made = [population.pending_pod(number, SIZES, now=0.0)["metadata"] for number in range(SIZES.pods)]
    return replace(
        policies.stub_series(SIZES),
        pods=[_labels(one) for one in made],
        served=[_labels(one) for one in made if one["labels"]["team"] in _TEAMS],
        placed=[_labels(one) | {"node": population.node_name(at // _PER_NODE)} for at, one in enumerate(made)],
    )


def _labels(metadata: Object) -> dict[str, str]:
    return {"namespace": metadata["namespace"], "pod": metadata["name"]}


def _draw(name: str, number: int, chance: random.Random) -> float:
    hot = number < _HOT * (_PER_NODE if name == "cpu.pod" else 1)
    if name == "cpu.node":
        return 0.98 if hot else chance.uniform(0.1, 0.6)
    if name == "cpu.pressure":
        return 0.4 if hot else chance.uniform(0, 0.1)
    if name == "cpu.pod":
        return chance.uniform(1, 5) if hot else chance.uniform(0.1, 0.6)
    if name == "slo/latency":
        return chance.uniform(0.05, 0.2)
    return policies.draw_busy_value(name, number, chance)


def _our_loop(stage: BenchEnvironment, kubeconfig: Path, costs: _Costs) -> None:
    with stage.descheduler(_policy(stage), kubeconfig, interval=f"{_INTERVAL:g}s") as service:

        def read() -> tuple[float, dict[str, float]]:
            seen = setup.scrape(service)
            steps = seen.by("step", _SECONDS)
            waited = requests.get(f"{stage.url('prometheus')}/thinking", timeout=10).json()["seconds"]
            return seen.value(_DONE, result="done"), steps | {"signals": steps.get("signals", 0.0) - waited}

        _sample(read, service.program.pid, costs)


def _peer_command(stage: BenchEnvironment, binary: Path, kubeconfig: Path) -> list[str]:
    return [*peer.command(binary, stage.run, policy=_PEER_POLICY, kubeconfig=kubeconfig), "--dry-run"]


def _peer_loop(stage: BenchEnvironment, command: list[str], costs: _Costs) -> None:
    arguments = [*command, f"--descheduling-interval={_INTERVAL:g}s"]
    with (
        stage.run.program(Command(name="peer", arguments=arguments, environment=DIRECT)) as program,
        requests.Session() as session,
        warnings.catch_warnings(),
    ):
        session.trust_env = False
        session.verify = False  # on loopback, with a certificate that it makes up
        warnings.simplefilter("ignore", InsecureRequestWarning)

        def read() -> tuple[float, dict[str, float]]:
            try:
                text = session.get(f"https://127.0.0.1:{stage.run.port('peer')}/metrics", timeout=30).text
            except requests.ConnectionError:  # it does not listen yet
                return 0.0, {}
            seen = {one.name: one.value for family in text_string_to_metric_families(text) for one in family.samples}
            count, seconds = (seen.get(f"descheduler_loop_duration_seconds_{part}", 0.0) for part in ("count", "sum"))
            return count, {"loop": seconds}

        _sample(read, program.pid, costs)


def _sample(read: Callable[[], tuple[float, dict[str, float]]], pid: int, costs: _Costs) -> None:
    """Add the costs of a loop's next cycles. `read` returns its count of cycles and its seconds by step so far."""
    wait_until(lambda: read()[0] >= _WARM, "the first cycles", timeout=180, interval=0.25)
    began = time.monotonic() + _INTERVAL / 3  # between cycles, so that each is seen whole and none is disturbed
    readings = []
    for number in range(_CYCLES + 1):
        time.sleep(max(0.0, began + number * _INTERVAL - time.monotonic()))
        readings.append((*read(), setup.processor_time(pid)))
    for (before, earlier, used_before), (count, steps, used) in pairwise(readings):
        if cycles := count - before:
            costs.steps.append({step: (seconds - earlier[step]) / cycles for step, seconds in steps.items()})
            costs.processor.append((used - used_before) / cycles)
    costs.resident.append(setup.tree_resident_bytes(pid) / _MIB)
    costs.peak.append(setup.tree_peak_bytes(pid) / _MIB)


def _results(ours: _Costs, theirs: _Costs) -> Iterator[BenchResult]:
    means = {step: round(fmean(one[step] for one in ours.steps) * 1e3) for step in ours.steps[0]}
    by_step = ", ".join(f"{step} {mean}" for step, mean in means.items() if mean)
    yield BenchResult(
        row="cycle",
        what="descheduler cycle, 1,000 nodes and 10,000 pods, without the wait for Prometheus",
        target="≤ 0.35 s",
        seen=f"{median(ours.cycles):.2f} s",
        met=median(ours.cycles) <= 0.35,  # noqa: PLR2004  # the target
        remarks=f"median of {len(ours.cycles)} cycles; mean ms by step: {by_step}",
        cells=("descheduler cycle", f"{median(ours.cycles):.2f} s"),
    )
    yield BenchResult(
        row="cycle",
        what="descheduler, resident memory meanwhile",
        target="≤ 200 MiB",
        seen=f"{median(ours.resident):.0f} MiB",
        met=median(ours.resident) <= 200,  # noqa: PLR2004  # the target
        remarks=f"peak {max(ours.peak):.0f} MiB",
        cells=("descheduler memory", f"{median(ours.resident):.0f} MiB"),
    )
    if theirs.runs:
        cycle = _ratio("cycle, s", ours.cycles, theirs.cycles, target=0.5)
        used = f"processor time per interval {fmean(ours.processor):.2f} and {fmean(theirs.processor):.2f} s"
        yield replace(cycle, remarks=f"{cycle.remarks}; {used}")
        yield _ratio("resident memory, MiB", ours.resident, theirs.resident, target=0.5)
        yield _ratio("single run, processor time, s", ours.runs, theirs.runs, target=1)


def _ratio(what: str, ours: list[float], theirs: list[float], *, target: float) -> BenchResult:
    ratio = median(ours) / median(theirs)
    return BenchResult(
        row="cycle",
        what=f"{what}: Bayplan ÷ kubernetes-sigs/descheduler {peer.VERSION}",
        target=f"≤ {target:g}",
        seen=f"{median(ours):.3g} ÷ {median(theirs):.3g}",
        ratio=f"{ratio:.2f}",
        met=ratio <= target,
        remarks="ranges " + " and ".join(f"{min(one):.3g} to {max(one):.3g}" for one in (ours, theirs)),
        cells=(f"{what}: Bayplan ÷ peer", f"{median(ours):.3g} ÷ {median(theirs):.3g} = {ratio:.2f}"),
    )
