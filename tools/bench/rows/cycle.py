"""Row `cycle`: the descheduler and its peer, as loops and as single runs, on 1,000 nodes and 10,000 running pods.

Five nodes are saturated for long enough. The pods of one of them fit nowhere else, so that every cycle looks for
room on all nodes in vain; those of the others are chosen in the first cycles and counted (observe mode). The
pods of these nodes also request 78% of their CPUs, so that the peer has the same nodes to relieve.
"""

import base64
import random
import re
import time
import warnings
from collections.abc import Callable, Generator, Iterator, Mapping
from dataclasses import dataclass, field, replace
from functools import partial
from itertools import pairwise
from pathlib import Path
from statistics import fmean, median
from typing import Final

import orjson
import requests
import yaml
from prometheus_client.parser import text_string_to_metric_families
from urllib3.exceptions import InsecureRequestWarning

from bench import metering, peer, policies, population, setup
from bench.loads import fleet, traits
from bench.policies import StubSeries
from bench.population import BulkCreator, ClusterSize
from bench.results import BenchResult
from bench.setup import BenchEnvironment
from bench.startup import processor_seconds
from controlplane import build
from controlplane.cluster import ControlPlane, ControlPlaneOptions
from controlplane.objects import NodeShape, Object
from controlplane.processes import Command, Program
from controlplane.programs.kubernetes import etcd_endpoint
from controlplane.waiting import wait_until
from launching import cluster_objects
from launching.services import DIRECT, ServiceProcess
from sources.kube.custom_resources import records_path

SIZES: Final = ClusterSize(nodes=1_000, pods=10_000, workloads=500)
_HOT: Final = 5
_PER_NODE: Final = SIZES.pods // SIZES.nodes
_INTERVAL: Final = 3.0
WARM_CYCLES: Final = 2
STEP: Final = 15.0  # the preset's
CYCLES: Final = 8  # two calm steps
_TURNS: Final = 2
_RUNS: Final = 5
_SETTLED: Final = 200.0  # seconds after which no pod counts as new under the policy
_SECONDS: Final = "bayplan_descheduler_cycle_seconds_sum"
_DONE: Final = "bayplan_descheduler_cycles_total"
_MIB: Final = 2**20
# One pod in ten has an objective.
_TEAMS: Final = [*map(str, range(5))]
_EARLIER: Final = "earlier"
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
class Costs:
    """What one program took: seconds by step and processor seconds of each cycle, MiB, and single runs' seconds.

    `chosen` has each single run's victims by name.
    """

    steps: list[dict[str, float]] = field(default_factory=list)
    processor: list[float] = field(default_factory=list)
    resident: list[float] = field(default_factory=list)
    peak: list[float] = field(default_factory=list)
    runs: list[float] = field(default_factory=list)
    chosen: list[set[str]] = field(default_factory=list)

    @property
    def cycles(self) -> list[float]:
        """The seconds of each cycle."""
        return [sum(steps.values()) for steps in self.steps]

    @property
    def by_step(self) -> str:
        """The mean time of each step, in words."""
        means = {step: round(fmean(one[step] for one in self.steps) * 1e3) for step in self.steps[0]}
        return "mean ms by step: " + ", ".join(f"{step} {mean}" for step, mean in means.items() if mean)


@dataclass(frozen=True, slots=True, kw_only=True)
class Contest:
    """A cluster, and what each program is asked to do on it.

    `rules` and `eviction` are those sections of Bayplan's policy. It reads signals only if `measured` is set.
    With `as_installed`, it runs the chart's preset at its own pace, and the cluster has `traits`.
    """

    sizes: ClusterSize
    shape: Callable[[int], NodeShape]
    pod: Callable[[int, ClusterSize, str, float], Object]
    peer_policy: str
    rules: Mapping[str, object] = field(default_factory=dict)
    eviction: Mapping[str, object] = field(default_factory=dict)
    measured: bool = True
    as_installed: bool = False

    @property
    def interval(self) -> float:
        """The seconds between the cycles of Bayplan's loop."""
        return STEP if self.as_installed else _INTERVAL


def measure(stage: BenchEnvironment, _wanted: frozenset[str], sizes: ClusterSize = SIZES) -> Iterator[BenchResult]:
    """Yield the lines of the row."""
    ours, theirs = yield from run_contest(stage, installed_contest(sizes), row="cycle")
    yield from _results(ours, theirs)


def installed_contest(sizes: ClusterSize = SIZES) -> Contest:
    """Return the cluster and the policies of the row `cycle`."""
    return Contest(sizes=sizes, shape=node_shape, pod=_pod_with_traits, peer_policy=_PEER_POLICY, as_installed=True)


def run_contest(
    stage: BenchEnvironment, contest: Contest, *, row: str
) -> Generator[BenchResult, None, tuple[Costs, Costs]]:
    """Fill a control plane, let the two deschedulers take turns on it, and return Bayplan's and the peer's costs.

    If the peer cannot be had, a line that says so is yielded first.
    """
    binary = None
    try:
        binary = peer.ensure_peer()
    except peer.PeerUnavailableError as error:
        why = " ".join(str(error).replace("|", " ").split())[-200:]
        yield BenchResult(row=row, what="beside the peer", target="", seen="**skipped**", met=None, remarks=why)
    options = ControlPlaneOptions(controllers=False)
    with ControlPlane(build.ensure(), options) as plane, population.bulk_creator(plane) as crowd:
        _fill(plane, crowd, contest)
        settled = time.monotonic() + _SETTLED
        if contest.as_installed:
            _fill_records(plane, crowd, contest.sizes)
        time.sleep(max(0.0, settled - time.monotonic()))
        return _take_turns(stage, plane, contest, binary)


def _take_turns(
    stage: BenchEnvironment, plane: ControlPlane, contest: Contest, binary: Path | None
) -> tuple[Costs, Costs]:
    ours, theirs, policy, kubeconfig = Costs(), Costs(), policy_for(stage, contest), plane.admin_kubeconfig
    command = binary and peer.command(binary, stage.run, policy=contest.peer_policy, kubeconfig=kubeconfig)
    records = records_path(cluster_objects.OWN)
    with prometheus_for(stage, contest):
        for _ in range(_RUNS):
            plane.admin.delete(f"{records}?labelSelector=!{_EARLIER}")  # so that every run chooses victims
            ours.runs.append(stage.single_run(policy, kubeconfig, label="a single run").processor)
            ours.chosen.append(
                {one["spec"]["pod"]["name"] for one in plane.admin.items(records, labelSelector=f"!{_EARLIER}")}
            )
            if command:
                _peer_run(stage, command, theirs)
        for _ in range(1 if contest.as_installed else _TURNS):
            _measure_loop(stage, policy, kubeconfig, ours, interval=contest.interval)
            if command:
                _peer_loop(stage, command, theirs)
    return ours, theirs


def _fill(plane: ControlPlane, crowd: BulkCreator, contest: Contest) -> None:
    sizes = contest.sizes
    cluster_objects.install(plane)
    peer.make_evictions_dry(plane.admin)
    crowd.nodes(range(sizes.nodes), contest.shape)
    uids = crowd.workloads(range(sizes.workloads), replicas=sizes.pods // sizes.workloads)
    crowd.services(range(sizes.workloads))
    now = time.time()
    crowd.pods(contest.pod(number, sizes, uids[number % sizes.workloads], now) for number in range(sizes.pods))
    population.wait_running(plane.admin, timeout=600)
    plane.programs["kwok"].stop()  # pods stay Running, and this frees CPU for the descheduler


def _fill_records(plane: ControlPlane, crowd: BulkCreator, sizes: ClusterSize) -> None:
    """Store the records of moves from 46 to 2 hours ago."""
    records = [*traits.old_records(traits.FULL_RECORDS, sizes, now=time.time())]
    for record in records:
        record["metadata"]["labels"][_EARLIER] = "true"
    crowd.each(records, lambda api, record: api.create(records_path(cluster_objects.OWN), record))
    _back_date_records(etcd_endpoint(plane.run))


def _back_date_records(etcd: str) -> None:
    """Date each record at its move. The API server dates an object at its creation, so this writes to etcd."""

    def in_base64(raw: bytes) -> str:
        return base64.b64encode(raw).decode()

    folder = b"/registry/bayplan.dev/evictionrecords"
    whole_folder = {"key": in_base64(folder + b"/"), "range_end": in_base64(folder + b"0")}  # "0" follows "/"
    with requests.Session() as session:
        session.trust_env = False
        for entry in session.post(f"{etcd}/v3/kv/range", json=whole_folder, timeout=60).json()["kvs"]:
            record = orjson.loads(base64.b64decode(entry["value"]))
            record["metadata"]["creationTimestamp"] = population.stamp(record["status"]["endedAt"])
            changed = {"key": entry["key"], "value": in_base64(orjson.dumps(record))}
            session.post(f"{etcd}/v3/kv/put", json=changed, timeout=60).raise_for_status()


def _pod_with_traits(number: int, sizes: ClusterSize, owner_uid: str, now: float) -> Object:
    return traits.with_traits(loaded_pod(number, sizes, owner_uid, now), number % sizes.workloads)


def node_shape(number: int) -> NodeShape:
    """Return a node of 32 cores."""
    labels = _APART if number == 0 else {}
    return NodeShape(cpu="32", memory="128Gi", address=population.address(number), labels=labels)


def loaded_pod(number: int, sizes: ClusterSize, owner_uid: str, now: float) -> Object:
    """Return a bound pod. Those of the first nodes request much, and those of the very first fit nowhere else."""
    pod = population.prebound_pod(number, sizes, owner_uid=owner_uid, now=now)
    node = number // _PER_NODE  # no node has two pods of a Deployment, which the peer would evict by the thousand
    pod["spec"]["nodeName"] = population.node_name(node)
    if node < _HOT:
        pod["spec"]["containers"][0]["resources"]["requests"]["cpu"] = "2500m"
    if node == 0:
        pod["spec"]["nodeSelector"] = _APART
    return pod


def prometheus_for(stage: BenchEnvironment, contest: Contest) -> Program:
    """Return the stub Prometheus with the load of a contest's cluster."""
    answers = policies.stub_answers(policy_for(stage, contest), _measured(contest), _draw, seed=stage.seed)
    return stage.prometheus(answers)


def policy_for(stage: BenchEnvironment, contest: Contest) -> str:
    """Return Bayplan's policy in a contest."""
    eviction = {"minPodAge": "0s", **contest.eviction}
    if contest.as_installed:
        return yaml.safe_dump(fleet.policy(stage.url("prometheus")) | {"eviction": eviction})
    if not contest.measured:
        return policies.unmeasured_policy(rules=dict(contest.rules), eviction=eviction)
    objective = {
        "name": "latency",
        "selector": {"matchExpressions": [{"key": "team", "operator": "In", "values": _TEAMS}]},
        "indicator": "max by (namespace, pod) (request_seconds)",
        "age": "time() - max by (namespace, pod) (timestamp(request_seconds))",
        "atMost": "250ms",
        "window": "60s",
    }
    return policies.measured_policy(
        stage.url("prometheus"), slos=[objective], rules=dict(contest.rules), eviction=eviction
    )


def _measured(contest: Contest) -> StubSeries:
    sizes = contest.sizes
    made = [population.pending_pod(number, sizes, now=0.0)["metadata"] for number in range(sizes.pods)]
    served = [one for one in made if one["labels"]["team"] in _TEAMS]
    if contest.as_installed:
        served = [one for at, one in enumerate(made) if traits.has_objective(at % sizes.workloads)]
    return replace(
        policies.stub_series(sizes),
        pods=[_labels(one) for one in made],
        served=[*map(_labels, served)],
        placed=[_labels(one) | {"node": population.node_name(at // _PER_NODE)} for at, one in enumerate(made)],
    )


def _labels(metadata: Object) -> dict[str, str]:
    return {"namespace": metadata["namespace"], "pod": metadata["name"]}


def _draw(name: str, number: int, chance: random.Random) -> float:
    if steady := fleet.STEADY_VALUES.get(name):
        return steady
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


def _measure_loop(stage: BenchEnvironment, policy: str, kubeconfig: Path, costs: Costs, *, interval: float) -> None:
    """Add the costs of Bayplan's loop."""
    with stage.descheduler(policy, kubeconfig, interval=f"{interval:g}s") as service:
        _sample(partial(read_cycles, stage, service), service.program.pid, costs, interval=interval)


def read_cycles(stage: BenchEnvironment, service: ServiceProcess) -> tuple[float, dict[str, float]]:
    """Return a loop's count of cycles and its seconds by step so far, without its wait for the stub Prometheus."""
    seen = setup.scrape(service)
    steps = seen.by("step", _SECONDS)
    waited = requests.get(f"{stage.url('prometheus')}/thinking", timeout=10).json()["seconds"]
    return seen.value(_DONE, result="done"), steps | {"signals": steps.get("signals", 0.0) - waited}


def moving_cycles(log: str) -> list[tuple[int, float]]:
    """Return the moves and the seconds of each cycle that found any, since the descheduler's last start."""
    last_run = log.rpartition("leadership acquired")[2]
    lines = re.findall(r"(?m)cycle: \w+, (\d+) of \d+ (?:pods? may move|evictable).*, ([\d.]+) s$", last_run)
    return [(int(moves), float(seconds)) for moves, seconds in lines if int(moves)]


def _peer_run(stage: BenchEnvironment, command: list[str], costs: Costs) -> None:
    """Add a single run. With `--dry-run` it would begin before its copy of the cluster is filled, and miss pods."""
    file = stage.run.folder / f"peer-run-{len(costs.runs)}.log"
    with file.open("wb") as log:
        costs.runs.append(processor_seconds([*command, "-v=1", "--client-connection-burst=1000"], log=log))
    costs.chosen.append({*re.findall(r'"Evicted pod".* pod="[^/"]+/([^"]+)"', file.read_text())})


def _peer_loop(stage: BenchEnvironment, command: list[str], costs: Costs) -> None:
    arguments = [*command, "--dry-run", f"--descheduling-interval={_INTERVAL:g}s"]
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

        _sample(read, program.pid, costs, interval=_INTERVAL)


def _sample(read: Callable[[], tuple[float, dict[str, float]]], pid: int, costs: Costs, *, interval: float) -> None:
    """Add the costs of a loop's next cycles. `read` returns its count of cycles and its seconds by step so far."""

    def has_passed(count: float) -> bool:
        return read()[0] > count

    wait_until(lambda: read()[0] >= WARM_CYCLES, "the first cycles", timeout=900, interval=0.25)
    readings: list[tuple[float, dict[str, float], float]] = []
    while len(readings) <= CYCLES:
        last = read()[0]
        time.sleep(interval * 0.8)  # then poll: a reading just after a cycle has all of it, and none of the next
        wait_until(partial(has_passed, last), "the next cycle", timeout=900, interval=interval / 10)
        readings.append((*read(), metering.processor_time(pid)))
    for (before, earlier, used_before), (count, steps, used) in pairwise(readings):
        cycles = count - before
        costs.steps.append({step: (seconds - earlier[step]) / cycles for step, seconds in steps.items()})
        costs.processor.append((used - used_before) / cycles)
    costs.resident.append(metering.tree_resident_bytes(pid) / _MIB)
    costs.peak.append(metering.tree_peak_bytes(pid) / _MIB)


def _results(ours: Costs, theirs: Costs) -> Iterator[BenchResult]:
    yield BenchResult(
        row="cycle",
        what="descheduler cycle, 1,000 nodes and 10,000 pods, without the wait for Prometheus",
        target="≤ 0.35 s",
        seen=f"{fmean(ours.cycles):.2f} s",
        met=fmean(ours.cycles) <= 0.35,  # noqa: PLR2004  # the target
        remarks=f"mean of {len(ours.cycles)} cycles; {ours.by_step}",
        cells=("descheduler cycle", f"{fmean(ours.cycles):.2f} s"),
    )
    what = "descheduler cycle, processor time"
    seen = f"{fmean(ours.processor):.2f} s"
    yield BenchResult(row="cycle", what=what, target="", seen=seen, met=None, cells=(what, seen))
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
        # A median would hide the cycles that read all nodes.
        cycle = compare("cycle, s", [fmean(ours.cycles)], [fmean(theirs.cycles)], target=0.5)
        used = f"processor time per interval {fmean(ours.processor):.2f} and {fmean(theirs.processor):.2f} s"
        yield replace(cycle, remarks=used)
        yield compare("resident memory, MiB", ours.resident, theirs.resident, target=0.5)
        yield compare("single run, processor time, s", ours.runs, theirs.runs, target=1)
        yield compare_work("pods chosen by a single run", ours, theirs, row="cycle")


def compare_work(what: str, ours: Costs, theirs: Costs, *, row: str) -> BenchResult:
    """Return the line that shows whether both programs had as much to do, and did it in every run."""
    counts = {"Bayplan": {*map(len, ours.chosen)}, "peer": {*map(len, theirs.chosen)}}
    seen = "; ".join(f"{name} {min(one)}" + (f" to {max(one)}" if len(one) > 1 else "") for name, one in counts.items())
    # Either of two replicas may go.
    workloads = {tuple(sorted(name.rpartition("-")[0] for name in run)) for run in (*ours.chosen, *theirs.chosen)}
    if len(workloads) == 1 and all(workloads):
        seen += ", of the same workloads"
    runs = ", ".join(
        f"{len(pods)} in {seconds:.1f} s" for pods, seconds in zip(theirs.chosen, theirs.runs, strict=True)
    )
    return BenchResult(row=row, what=what, target="", seen=seen, met=None, remarks=f"peer: {runs}", cells=(what, seen))


def compare(what: str, ours: list[float], theirs: list[float], *, target: float, row: str = "cycle") -> BenchResult:
    """Return the line that compares the medians of Bayplan's and the peer's figures."""
    ratio = median(ours) / median(theirs)
    return BenchResult(
        row=row,
        what=f"{what}: Bayplan ÷ kubernetes-sigs/descheduler {peer.VERSION}",
        target=f"≤ {target:g}",
        seen=f"{median(ours):.3g} ÷ {median(theirs):.3g}",
        ratio=f"{ratio:.2f}",
        met=ratio <= target,
        remarks="ranges " + " and ".join(f"{min(one):.3g} to {max(one):.3g}" for one in (ours, theirs)),
        cells=(f"{what}: Bayplan ÷ peer", f"{median(ours):.3g} ÷ {median(theirs):.3g} = {ratio:.2f}"),
    )
