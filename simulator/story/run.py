"""One run of the demo scenario: injects load on schedule and records what Bayplan does."""

from collections.abc import Iterable, Iterator
from dataclasses import dataclass, field
from operator import itemgetter
from typing import Final

from policies.model.loading import load
from policies.model.presets import DEFAULT_PRESET
from policies.values.evictions import EvictionRecord
from policies.values.surges import SurgePhase
from simulator.cluster import SimulatedCluster, node
from simulator.kube.objects import Raw
from simulator.loads import DemandModel
from simulator.memory import MemoryModel
from simulator.page import PageRecorder
from simulator.preset_changes import describe_policy
from simulator.samples import RunningPod, running
from simulator.scenarios.shortfalls import ShortfallMeter
from simulator.story import observations, scenario
from simulator.story.observations import BusiestNode, GroundTruth, RecordedMove, ReportedDecision, decisions, move
from simulator.story.surges import PodSurge
from sources.kube.custom_resources import decode_plan, decode_record
from sources.kube.decode.fields import unix_seconds_or_none

SCENARIO_WARM_UP: Final = 360.0  # pods must have been Ready for five minutes before the shipped policy moves them
SCENARIO_DURATION: Final = 1200.0
STEP: Final = 15.0
_SLOW_AT: Final = 60.0
_WAIT_AT: Final = 270.0
_OVERLOAD_AT: Final = 480.0
# Safety checks that refuse in every cycle while an eviction is under way; they are not shown.
_EXPECTED: Final = frozenset({"terminating", "fresh-samples", "in-flight"})

type News = tuple[float, str]  # a time, and a line of output


@dataclass(frozen=True, slots=True, kw_only=True)
class ScenarioFrame:
    """The cluster's state after one step, and the events during that step, in seconds into the scenario."""

    moment: GroundTruth
    news: tuple[News, ...]
    busiest: BusiestNode | None = None


@dataclass
class ScenarioRun:
    """One run of the scenario. With a `policy`, Bayplan is installed after the warm-up.

    `beginning` is the placement after the warm-up, used to check that two runs start from the same cluster.
    The `recorder` measures the nodes and collects frames for the HTML page.
    """

    policy: str | None
    seed: int = 1
    frames: list[ScenarioFrame] = field(default_factory=list)
    refused: set[tuple[str, str]] = field(default_factory=set)  # each pod or node, with the safety check
    evicted: dict[str, float] = field(default_factory=dict)
    moves: tuple[RecordedMove, ...] = ()
    plans: dict[str, Raw] = field(default_factory=dict)
    beginning: tuple[RunningPod, ...] = ()
    ending: tuple[RunningPod, ...] = ()
    granted: int = 0
    recorder: PageRecorder | None = None

    def __post_init__(self) -> None:
        """Create the cluster with its nodes and workloads."""
        self.cluster = SimulatedCluster(
            seed=self.seed,
            machine=scenario.MACHINE,
            loads=DemandModel(profiles=scenario.PROFILES),
            memory=MemoryModel(profiles=scenario.WORKING_SETS),
        )
        self._shortfalls = ShortfallMeter(self.cluster.clock)
        self.cluster.server.join(self._shortfalls)
        self.cluster.server.put(*(node(name, cores=int(scenario.MACHINE.cores)) for name in scenario.NODES))
        for workload in scenario.INITIAL_WORKLOADS:
            self.cluster.server.put(*workload.objects())

    @property
    def last(self) -> GroundTruth:
        return self.frames[-1].moment

    def tell(self) -> Iterator[ScenarioFrame]:
        """Run the scenario and yield one frame per step.

        A warm-up period, with negative times, comes first so that the pods are old enough to be evicted.
        """
        while (at := self.cluster.clock.monotonic() - SCENARIO_WARM_UP) < 0:
            self.cluster.run(min(STEP, -at))
            yield ScenarioFrame(moment=observations.read_ground_truth(self.cluster, began=SCENARIO_WARM_UP), news=())
        self.beginning = self._pods()
        self._shortfalls.were_short.clear()
        slow = scenario.latency_surge(self.beginning)
        overload = scenario.overload_surge(self.beginning)
        if self.policy is not None:
            self.cluster.install(self.policy, drained=False)
        name = "kube-scheduler alone" if self.policy is None else "with Bayplan"
        start = self.cluster.clock.now()
        self.recorder = recorder = PageRecorder(self.cluster, name=name, policy=scenario.demo_policy())
        while (at := self.cluster.clock.monotonic() - SCENARIO_WARM_UP) < SCENARIO_DURATION:
            told = tuple(self._act(at, slow, overload))
            self.cluster.run(STEP)
            recorder.capture(told)
            seen = recorder.summary
            told = told if self.frames else (*self._installation(), *told)
            news = sorted(((when - start, line) for when, line in self._news()), key=itemgetter(0))
            self.frames.append(
                ScenarioFrame(
                    moment=observations.read_ground_truth(self.cluster, began=SCENARIO_WARM_UP),
                    news=(*((at, line) for line in told), *news),
                    busiest=BusiestNode(seen["busiest"], seen["use"], seen["load"]) if seen["busiest"] else None,
                )
            )
            yield self.frames[-1]
        self.ending = self._pods()
        self.granted = len(self.granted_pods())

    def short_workloads(self) -> set[str]:
        """Return the workloads that had fewer Ready pods than desired at any time after the warm-up."""
        return self._shortfalls.were_short

    def granted_pods(self) -> list[str]:
        """Return the names of the pods that the API server was asked to evict."""
        return [call.target.name or "" for call in self.cluster.server.calls.of("create", "pods/eviction")]

    def _installation(self) -> Iterator[str]:
        if self.policy is not None:
            policy = load(self.policy, file="the demo's policy").policy
            yield f"Bayplan starts with {describe_policy(DEFAULT_PRESET, policy)}"
            yield 'the Deployment frontend has the annotation {}: "{}"'.format(*scenario.ANNOTATION)

    def close(self) -> None:
        self.cluster.close()

    def _pods(self) -> tuple[RunningPod, ...]:
        return tuple(pod for pod in running(self.cluster.server.peek("pods")) if pod.app)

    # ------------------------------------------------------------------ load injection

    def _act(self, at: float, slow: PodSurge, overload: PodSurge) -> Iterator[str]:
        if at == _SLOW_AT:
            slow.apply(self.cluster.loads)
            yield (
                f"{slow.pod.node} gets busy: {slow.pod.short_name} needs {slow.cores:.1f} more cores, which slows "
                "the frontend on that node"
            )
        if at == _WAIT_AT:
            self.cluster.server.put(*scenario.TRAINER.objects())
            free = self.frames[-1].moment.free
            yield (
                f"{scenario.TRAINER.replicas} {scenario.TRAINER.name} pods arrive, requesting "
                f"{scenario.TRAINER.request:.0f} cores each: "
                f"{free:.0f} cores are free in total, but no single node has enough"
            )
        if at == _OVERLOAD_AT:
            overload.apply(self.cluster.loads)
            yield (
                f"{overload.pod.node} is overloaded: {overload.pod.short_name} needs {overload.cores:.1f} more cores, "
                "and it opts out of eviction"
            )

    # ------------------------------------------------------------------ event log

    def _news(self) -> Iterator[News]:
        """Yield what Bayplan has done since the last step, with the Unix times that it has recorded."""
        server = self.cluster.server
        for raw in server.peek("placementplans"):
            yield from self._plan(raw)
        before = {recorded.pod: recorded for recorded in self.moves}
        self.moves = tuple(move(raw) for raw in server.peek("evictionrecords"))
        for recorded, raw in zip(self.moves, server.peek("evictionrecords"), strict=True):
            yield from self._move(recorded, before.get(recorded.pod), decode_record(raw))
        for report in server.peek("deschedulerreports"):
            if at := unix_seconds_or_none(report["status"].get("lastRun", {}).get("at")):
                yield from ((at, line) for line in self._refusals(decisions(report["status"])))

    def _refusals(self, found: Iterable[ReportedDecision]) -> Iterator[str]:
        """Record the evictions that checks have newly refused, and yield one line of output per check and node."""
        new: dict[tuple[str, str], list[ReportedDecision]] = {}
        for decision in found:
            key = decision.pod or decision.node, decision.check
            if decision.kind == "refused" and decision.check not in _EXPECTED and key not in self.refused:
                self.refused.add(key)
                new.setdefault((decision.check, decision.node), []).append(decision)
        for (check, where), (first, *more) in new.items():
            others = f" and {len(more)} more" if more else ""
            yield f"  refused by {check}: {first.pod or 'every pod'}{others} on {where}: {first.why}"

    def _plan(self, raw: Raw) -> Iterator[News]:
        name = raw["metadata"]["name"]
        entries = raw["spec"].get("entries", ())
        if name not in self.plans:
            moved = [entry for entry in entries if entry["action"] == "move"]
            placed = [entry for entry in entries if entry["action"] == "place"]
            ways = ", ".join(f"{entry['pod']} from {entry['source']} to {entry['target']}" for entry in moved)
            line = f"  plan: move {len(moved)} pods to make room for {len(placed)}: {ways}"
            yield decode_plan(raw).started_at, line
        phase = raw.get("status", {}).get("phase", "")
        if (
            phase in {"Completed", "Aborted", "TimedOut"}
            and self.plans.get(name, {}).get("status", {}).get("phase") != phase
        ):
            yield self.cluster.clock.now(), f"  plan {phase}: {raw['status'].get('reason', '')}"
        self.plans[name] = raw

    def _move(self, now: RecordedMove, before: RecordedMove | None, record: EvictionRecord) -> Iterator[News]:
        if before is None:
            self.evicted[now.pod] = self.cluster.clock.monotonic() - SCENARIO_WARM_UP
        if now.rule == "plan":
            return
        if before is None:
            subject = "" if now.pod in now.reason and now.source in now.reason else f"{now.pod} on {now.source}: "
            at, what = (record.surge.started_at, "surge started") if record.surge else (record.at, "evicted")
            yield at, f"  {what}: {subject}{now.reason}"
        if now.surge == SurgePhase.DONE != (before and before.surge):
            yield (
                record.at,
                f"  its replacement {now.replacement} is Ready on {now.node}; only now is {now.pod} evicted",
            )
        elif now.landing == "Moved" != (before and before.landing) and not now.surge:
            yield self.cluster.clock.now(), f"  its replacement {now.replacement} runs on {now.node}"
