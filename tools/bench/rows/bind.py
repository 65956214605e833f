"""Row `bind`: pods bound per second by a real kube-scheduler without an extender, with two echoes and with Bayplan.

Row `tuning`: the same with Bayplan, with one setting of kube-scheduler changed at a time. The set-ups take turns on one
control plane, every other round in reverse order to cancel out drift.
"""

import statistics
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any, Final

import yaml

from bench import policies, population, setup
from bench.population import BulkCreator, ClusterSize
from bench.results import BenchResult
from bench.setup import BenchEnvironment
from controlplane import build, objects
from controlplane.cluster import ControlPlane, ControlPlaneOptions
from controlplane.objects import NodeShape, PodShape
from controlplane.observer import Observer
from controlplane.waiting import wait_until
from launching import cluster_objects

SIZES: Final = ClusterSize(nodes=500, pods=0, workloads=0)
_SHIPPED: Final = Path(__file__).parents[3] / "deploy" / "base" / "scheduler-configuration.yaml"
_PODS: Final = 600
_ROUNDS: Final = 3
_CLOSE_ROUNDS: Final = 11  # where single rounds differ by more than the margin to the target
_NAMESPACE: Final = "bench"
_PATH: Final = f"/api/v1/namespaces/{_NAMESPACE}/pods"
_BOUND_WITHIN: Final = 180.0
_TIMEOUT: Final = "5s"  # a call that timed out on a busy machine would count as a fast one
_EDGE: Final = _PODS // 10  # at each end: the scheduler starts, the queue runs empty
_SHAPE: Final = PodShape(cpu="100m", scheduler=population.SCHEDULER)


@dataclass(frozen=True, slots=True, eq=False)
class SchedulerSetup:
    """An extender (None: none), and what differs from the shipped configuration and from its entry in `extenders`."""

    label: str
    extender: str | None = "bayplan"
    settings: Mapping[str, object] = field(default_factory=dict)
    entry: Mapping[str, object] = field(default_factory=dict)

    def configuration(self, url: str) -> dict[str, Any]:
        """Return the KubeSchedulerConfiguration for an extender that listens at `url`."""
        shipped = yaml.safe_load(_SHIPPED.read_text())
        entry = {**shipped["extenders"][0], "urlPrefix": f"{url}/v1", "httpTimeout": _TIMEOUT, **self.entry}
        return {**shipped, "extenders": [entry] if self.extender else [], **self.settings}


@dataclass(frozen=True, slots=True)
class RateComparison:
    """Two set-ups, and the target for the ratio of their rates if there is one."""

    row: str
    measured: SchedulerSetup
    reference: SchedulerSetup
    least: float | None = None
    rounds: int = _ROUNDS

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


_BAYPLAN: Final = SchedulerSetup("Bayplan")
_GO: Final = SchedulerSetup("Go echo", "go")
_NONE: Final = SchedulerSetup("no extender", None)
_AS_SHIPPED: Final = SchedulerSetup("as shipped")
_TUNED: Final = (
    SchedulerSetup("`percentageOfNodesToScore: 20`", settings={"percentageOfNodesToScore": 20}),
    SchedulerSetup("no `prioritizeVerb`", entry={"prioritizeVerb": ""}),
)
COMPARISONS: Final = (
    RateComparison("bind", _BAYPLAN, _GO, least=1.1, rounds=_CLOSE_ROUNDS),
    RateComparison("bind", _BAYPLAN, SchedulerSetup("Flask echo", "flask"), least=0.9),
    RateComparison("bind", _BAYPLAN, _NONE),
    RateComparison("bind", _GO, _NONE),
    *(RateComparison("tuning", tuned, _AS_SHIPPED) for tuned in _TUNED),
)


def measure(stage: BenchEnvironment, wanted: frozenset[str]) -> Iterator[BenchResult]:
    """Start a control plane, give each set-up of the wanted rows its turns, and yield the ratios."""
    comparisons = [one for one in COMPARISONS if one.row in wanted]
    rates: dict[SchedulerSetup, list[float]] = {
        side: [] for one in comparisons for side in (one.measured, one.reference)
    }
    policy = policies.policy(stage.url("prometheus"))
    answers = policies.stub_answers(policy, policies.stub_series(SIZES), policies.draw_busy_value, seed=stage.seed)
    with (
        ControlPlane(build.ensure(), ControlPlaneOptions(controllers=False, kwok=False)) as plane,
        population.bulk_creator(plane) as crowd,
        stage.prometheus(answers),
    ):
        cluster_objects.install(plane)
        plane.admin.create("/api/v1/namespaces", {"metadata": {"name": _NAMESPACE}})
        crowd.nodes(range(SIZES.nodes), lambda number: NodeShape(cpu="32", address=population.address(number)))
        turns = _Turns(stage, plane, crowd, policy)
        for number in range(max(one.rounds for one in comparisons)):
            due = {side for one in comparisons if number < one.rounds for side in (one.measured, one.reference)}
            for side in reversed(rates) if number % 2 else rates:
                if side in due:
                    rates[side].append(turns.rate(side))
    for one in comparisons:
        yield one.result(rates)


@dataclass(frozen=True, slots=True)
class _Turns:
    """Measures one set-up at a time on the same nodes."""

    stage: BenchEnvironment
    plane: ControlPlane
    crowd: BulkCreator
    policy: str

    def rate(self, side: SchedulerSetup) -> float:
        """Return pods bound per second."""
        self.crowd.each(range(_PODS), lambda api, number: api.create(_PATH, objects.pod(f"pod-{number}", _SHAPE)))
        with self._extender(side.extender) as url, Observer(self.plane.admin, _PATH) as observer:
            self.plane.start_scheduler(population.SCHEDULER, side.configuration(url))
            wait_until(
                lambda: len(observer.bound()) == _PODS, "all pods to be bound", timeout=_BOUND_WITHIN, interval=1
            )
            self.plane.stop_scheduler(population.SCHEDULER)
        self.plane.admin.delete(_PATH, gracePeriodSeconds="0")
        moments = sorted(at for _, at in observer.bound().values())[_EDGE:-_EDGE]
        return (len(moments) - 1) / (moments[-1] - moments[0])

    @contextmanager
    def _extender(self, name: str | None) -> Iterator[str]:
        """Run an extender and yield its URL."""
        if name is None:
            yield ""
        elif name == "bayplan":
            with self.stage.extender(self.policy, self.plane.admin_kubeconfig) as extender:
                # It is ready before its first poll, and until then it has nothing to decide.
                wait_until(lambda: setup.scrape(extender).value("bayplan_extender_refusable_nodes"), "node scores")
                yield self.stage.url(name)
                calls = setup.scrape(extender).value("bayplan_extender_request_seconds_count", verb="filter")
                if calls < _PODS:  # kube-scheduler skips an extender that fails, which would look fast
                    raise RuntimeError(f"the extender answered only {calls:.0f} filter calls for {_PODS} pods")
        else:
            with self.stage.flask_echo() if name == "flask" else self.stage.go_echo():
                yield self.stage.url(name)
