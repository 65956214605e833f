"""Row `bind`: processor time and bind rate of a real kube-scheduler as it comes, and as Bayplan configures it.

That is the chart's second scheduler, and the cluster's own with the file that `assess` prints. The own
scheduler runs with its default limit of requests and with that limit lifted, each beside a Go server that does nothing.

Row `tuning`: the rate when every node is searched, with two echoes in Bayplan's place or one setting changed. The
set-ups take turns on one control plane, every other round in reverse order to cancel out drift.
"""

import statistics
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any, Final

import yaml

from bayplan.assess.own_scheduler import CONFIGURATION
from bench import metering, placing, population, setup
from bench.placing import CALM_EVERY
from bench.population import BulkCreator, ClusterSize
from bench.results import BenchResult
from bench.setup import BenchEnvironment
from controlplane import build, objects
from controlplane.cluster import ControlPlane, ControlPlaneOptions
from controlplane.objects import NodeShape, Object, PodShape
from controlplane.observer import Observer
from controlplane.waiting import wait_until
from launching import cluster_objects
from launching.cluster_objects import FILES, OWN, RECORDS, SCHEDULER_CONFIGURATION
from policies.values.cluster import WorkloadRef
from policies.values.evictions import EvictionRecord
from sources.kube.custom_resources import encode_record

SIZES: Final = ClusterSize(nodes=1_000, pods=600, workloads=100)
_MOVED: Final = range(4, SIZES.workloads, 5)  # workloads; twice the moves that the preset allows in ten minutes
_APART_EVERY: Final = 4  # workloads
_ROUNDS: Final = 3
_CLOSE_ROUNDS: Final = 5  # where single rounds differ by more than the margin to the target
_BOUND_WITHIN: Final = 180.0
_TIMEOUT: Final = "5s"  # a call that timed out on a busy machine would count as a fast one
_STEADY: Final = slice(SIZES.pods // 4, -SIZES.pods // 10)  # after the first burst, and before the queue runs empty
_DEFAULT_LIMIT: Final = {"qps": 50, "burst": 100}  # kube-scheduler's own; the test control plane lifts it to 1,000


@dataclass(frozen=True, slots=True, kw_only=True)
class Turn:
    """Pods bound per second, kube-scheduler's processor seconds per pod, and the replacements on their node."""

    rate: float
    seconds: float
    landed: int


@dataclass(frozen=True, slots=True, eq=False)
class SchedulerSetup:
    """An extender (None: none), and what differs from the shipped configuration and from its entry in `extenders`."""

    label: str
    extender: str | None = "bayplan"
    settings: Mapping[str, object] = field(default_factory=dict)
    entry: Mapping[str, object] = field(default_factory=dict)
    stock: bool = False  # nothing of the shipped configuration but the profile's name
    own: bool = False  # the file of `assess` and the extender's own account, in place of the second scheduler's
    limited: bool = False  # to kube-scheduler's default of requests a second, as in the README's file

    def configuration(self, url: str) -> dict[str, Any]:
        """Return the KubeSchedulerConfiguration for an extender that listens at `url`."""
        found = self._unlimited(url)
        return found | {"clientConnection": _DEFAULT_LIMIT} if self.limited else found

    def figures(self, turns: Sequence[Turn]) -> BenchResult:
        """Return the median rate and processor time of its turns."""
        rates = [turn.rate for turn in turns]
        milliseconds = statistics.median(turn.seconds for turn in turns) * 1e3
        what = f"pods a second; kube-scheduler's ms a pod: {self.label}"
        seen = f"{statistics.median(rates):.0f} ({min(rates):.0f} to {max(rates):.0f}); {milliseconds:.1f}"
        return BenchResult(row="bind", what=what, target="", seen=seen, ratio="", met=None, cells=(what, seen))

    def _unlimited(self, url: str) -> dict[str, Any]:
        shipped = yaml.safe_load(SCHEDULER_CONFIGURATION.read_text())
        if self.stock:
            head = {key: shipped[key] for key in ("apiVersion", "kind")}
            return head | {"profiles": [{"schedulerName": population.SCHEDULER}]}
        if self.own:
            shipped = yaml.safe_load(CONFIGURATION) | {"profiles": [{"schedulerName": population.SCHEDULER}]}
        entry = {**shipped["extenders"][0], "urlPrefix": f"{url}/v1", "httpTimeout": _TIMEOUT, **self.entry}
        return {**shipped, "extenders": [entry] if self.extender else [], **self.settings}


@dataclass(frozen=True, slots=True)
class RateComparison:
    """Two set-ups, and any targets: the `least` ratio of their rates, and the `most_cpu` of their processor times."""

    row: str
    measured: SchedulerSetup
    reference: SchedulerSetup
    least: float | None = None
    rounds: int = _ROUNDS
    most_cpu: float | None = None

    def cost(self, turns: Mapping[SchedulerSetup, Sequence[Turn]]) -> BenchResult:
        """Compare the processor time. The target is met only if every replacement is on its node."""
        rounds = [*zip(turns[self.measured][: self.rounds], turns[self.reference][: self.rounds], strict=True)]
        ratios = [ours.seconds / theirs.seconds for ours, theirs in rounds]
        ratio = statistics.median(ratios)
        landed, moved = sum(ours.landed for ours, _ in rounds), len(rounds) * len(_MOVED)
        what = f"kube-scheduler's CPU time a pod, {SIZES.nodes:,} nodes: {self.measured.label} ÷ {self.reference.label}"
        landings = f"{landed} of {moved} replacements on their node"
        return BenchResult(
            row=self.row,
            what=what,
            target="" if self.most_cpu is None else f"≤ {self.most_cpu:g}",
            seen=", ".join(f"{ours.seconds * 1e3:.1f} ÷ {theirs.seconds * 1e3:.1f} ms" for ours, theirs in rounds),
            ratio=f"{ratio:.2f}",
            met=None if self.most_cpu is None else (ratio <= self.most_cpu and landed == moved),
            remarks=landings,
            cells=(what, f"{ratio:.2f} ({min(ratios):.2f} to {max(ratios):.2f}); {landings}"),
        )

    def result(self, rates: Mapping[SchedulerSetup, Sequence[float]]) -> BenchResult:
        """Take the median of the ratios within each round, since a machine's speed drifts between rounds."""
        rounds = [*zip(rates[self.measured][: self.rounds], rates[self.reference][: self.rounds], strict=True)]
        ratios = [measured / reference for measured, reference in rounds]
        ratio = statistics.median(ratios)
        return BenchResult(
            row=self.row,
            what=f"pods bound per second, {SIZES.nodes} nodes: {self.measured.label} ÷ {self.reference.label}",
            target="" if self.least is None else f"≥ {self.least:g}",
            seen=", ".join(f"{measured:.0f} ÷ {reference:.0f}" for measured, reference in rounds),
            ratio=f"{ratio:.2f}",
            met=None if self.least is None else ratio >= self.least,
            remarks=f"median of {len(ratios)} rounds, {min(ratios):.2f} to {max(ratios):.2f}",
            cells=(
                f"bind rate, {self.measured.label} ÷ {self.reference.label}",
                f"{ratio:.2f} ({min(ratios):.2f} to {max(ratios):.2f})",
            ),
        )


_BAYPLAN: Final = SchedulerSetup("Bayplan", settings={"percentageOfNodesToScore": 1})
_OWN: Final = SchedulerSetup("own scheduler with Bayplan", own=True)
_STOCK: Final = SchedulerSetup("stock", None, stock=True)
_ALL_NODES: Final = SchedulerSetup("Bayplan on all nodes")
_GO: Final = SchedulerSetup("Go echo", "go")
_OWN_GO: Final = SchedulerSetup("own scheduler with Go echo", "go", own=True)
_LIMITED_STOCK: Final = SchedulerSetup("stock, default qps", None, stock=True, limited=True)
_LIMITED_OWN: Final = SchedulerSetup("own scheduler with Bayplan, default qps", own=True, limited=True)
_LIMITED_GO: Final = SchedulerSetup("own scheduler with Go echo, default qps", "go", own=True, limited=True)
COMPARISONS: Final = (
    RateComparison("bind", _BAYPLAN, _STOCK, rounds=_CLOSE_ROUNDS, most_cpu=1.25),
    RateComparison("bind", _OWN, _STOCK, least=0.5, rounds=_CLOSE_ROUNDS, most_cpu=1.8),
    RateComparison("bind", _ALL_NODES, _STOCK, rounds=2),
    RateComparison("bind", _OWN, _OWN_GO, rounds=_CLOSE_ROUNDS),
    RateComparison("bind", _LIMITED_OWN, _LIMITED_STOCK, least=0.95),
    RateComparison("bind", _LIMITED_OWN, _LIMITED_GO),
    RateComparison("tuning", _ALL_NODES, _GO, least=1.1, rounds=_CLOSE_ROUNDS),
    RateComparison("tuning", _ALL_NODES, SchedulerSetup("Flask echo", "flask"), least=0.9),
    RateComparison("tuning", _GO, SchedulerSetup("no extender", None)),
    RateComparison("tuning", SchedulerSetup("no `prioritizeVerb`", entry={"prioritizeVerb": ""}), _ALL_NODES),
)


def measure(stage: BenchEnvironment, wanted: frozenset[str]) -> Iterator[BenchResult]:
    """Start a control plane, give each set-up of the wanted rows its turns, and yield the ratios."""
    comparisons = [one for one in COMPARISONS if one.row in wanted]
    seen: dict[SchedulerSetup, list[Turn]] = {side: [] for one in comparisons for side in (one.measured, one.reference)}
    policy = placing.policy(stage.url("prometheus"))
    with (
        ControlPlane(build.ensure(), ControlPlaneOptions(controllers=False, kwok=False)) as plane,
        population.bulk_creator(plane) as crowd,
        stage.prometheus(placing.answers(policy, SIZES, seed=stage.seed)),
    ):
        cluster_objects.install(plane)
        plane.admin.create(cluster_objects.REPORTS, placing.report(SIZES))
        crowd.nodes(
            range(SIZES.nodes), lambda number: NodeShape(cpu="32", memory="128Gi", address=population.address(number))
        )
        own = objects.pod("bayplan", PodShape(spec={"nodeName": population.node_name(0)}))
        plane.admin.create(cluster_objects.PODS, own)
        owners = crowd.workloads(range(SIZES.workloads), replicas=SIZES.pods // SIZES.workloads)
        turns = _Turns(stage, plane, crowd, policy, owners, _grant_extenders_rights(plane))
        for number in range(max(one.rounds for one in comparisons)):
            due = {side for one in comparisons if number < one.rounds for side in (one.measured, one.reference)}
            for side in reversed(seen) if number % 2 else seen:
                if side in due:
                    seen[side].append(turns.take(side))
    sides = dict.fromkeys(side for one in comparisons if one.row == "bind" for side in (one.measured, one.reference))
    yield from (side.figures(seen[side]) for side in sides)
    for one in comparisons:
        if one.reference.stock:
            yield one.cost(seen)
        yield one.result({side: [turn.rate for turn in taken] for side, taken in seen.items()})


def _grant_extenders_rights(plane: ControlPlane) -> Path:
    """Return a kubeconfig of the extender's account, with the shipped roles and the fenced right to nominate."""
    names = ("common/extender-rbac.yaml", "common/reach-admission-policy.yaml", "components/extender-nominate")
    plane.kubectl("apply", *(f"--filename={FILES / name}" for name in names))
    return plane.kubeconfig("bayplan-extender", plane.service_account_token(OWN, "bayplan-extender"))


def _move(workload: int) -> EvictionRecord:
    """Return a move whose destination is reserved."""
    namespace, name = population.namespace(workload), f"move-{workload}"
    return EvictionRecord(
        name=name,
        pod_uid=name,
        pod=name,
        namespace=namespace,
        node=population.node_name(0),
        rule="buoyancy",
        reason="a benchmark",
        at=0,
        controller=WorkloadRef("ReplicaSet", namespace, population.replica_set_name(workload)),
        destination=population.node_name(workload * SIZES.nodes // SIZES.workloads // CALM_EVERY * CALM_EVERY),
    ).noting(reserved_for=2 * _BOUND_WITHIN)


@dataclass(frozen=True, slots=True)
class _Turns:
    """Measures one set-up at a time on the same nodes. `owners` has the UID of each workload's ReplicaSet."""

    stage: BenchEnvironment
    plane: ControlPlane
    crowd: BulkCreator
    policy: str
    owners: Mapping[int, str]
    extenders_kubeconfig: Path

    def take(self, side: SchedulerSetup) -> Turn:
        """Let a new scheduler bind all pods, and delete them again."""
        plane, moves = self.plane, [*map(_move, _MOVED)]
        # What a start costs without pods is subtracted.
        start = metering.processor_time(plane.start_scheduler(population.SCHEDULER, _STOCK.configuration("")).pid)
        plane.stop_scheduler(population.SCHEDULER)
        self.crowd.each(moves, lambda api, move: api.create(RECORDS, encode_record(move, OWN)))
        self.crowd.pods(map(self._pod, range(SIZES.pods)))
        with self._extender(side) as url, Observer(plane.admin, "/api/v1/pods") as observer:
            scheduler = plane.start_scheduler(population.SCHEDULER, side.configuration(url))
            wait_until(lambda: len(_bound(observer)) == SIZES.pods, "all binds", timeout=_BOUND_WITHIN, interval=0.5)
            seconds = metering.processor_time(scheduler.pid) - start
            plane.stop_scheduler(population.SCHEDULER)
        paths = {RECORDS, *(f"/api/v1/namespaces/{population.namespace(one)}/pods" for one in self.owners)}
        self.crowd.each(paths, lambda api, path: api.delete(path, gracePeriodSeconds="0"))
        moments = sorted(at for _, at in _bound(observer).values())[_STEADY]
        places = {(name.rpartition("-")[0], node) for name, (node, _) in _bound(observer).items()}
        landed = sum((move.controller.name, move.destination) in places for move in moves if move.controller)
        return Turn(rate=(len(moments) - 1) / (moments[-1] - moments[0]), seconds=seconds / SIZES.pods, landed=landed)

    def _pod(self, number: int) -> Object:
        workload = number % SIZES.workloads
        pod = population.prebound_pod(number, SIZES, owner_uid=self.owners[workload], now=0.0)
        del pod["spec"]["nodeName"]
        if workload % _APART_EVERY == 0:
            siblings = {"matchLabels": {"app": population.workload_name(workload)}}
            term = {"topologyKey": "kubernetes.io/hostname", "labelSelector": siblings}
            pod["spec"]["affinity"] = {"podAntiAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": [term]}}
        return pod

    @contextmanager
    def _extender(self, side: SchedulerSetup) -> Iterator[str]:
        """Run a set-up's extender and yield its URL."""
        name = side.extender
        if name is None:
            yield ""
        elif name == "bayplan":
            kubeconfig = self.extenders_kubeconfig if side.own else self.plane.admin_kubeconfig
            with self.stage.extender(self.policy, kubeconfig) as extender:
                # It is ready before its first poll, and until then it has nothing to decide.
                wait_until(lambda: setup.scrape(extender).value("bayplan_extender_refusable_nodes"), "node scores")
                yield self.stage.url(name)
                calls = setup.scrape(extender).value("bayplan_extender_request_seconds_count", verb="filter")
                if calls < SIZES.pods:  # kube-scheduler skips an extender that fails, which would look fast
                    raise RuntimeError(f"the extender answered only {calls:.0f} filter calls for {SIZES.pods} pods")
        else:
            with self.stage.flask_echo() if name == "flask" else self.stage.go_echo():
                yield self.stage.url(name)


def _bound(observer: Observer) -> dict[str, tuple[str, float]]:
    return {name: binding for name, binding in observer.bound().items() if name != "bayplan"}
