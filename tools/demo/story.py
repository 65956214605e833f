"""The demo's scenario: enrolment, two overloaded nodes, a slow service. It raises load and waits for Bayplan to act."""

from collections.abc import Callable, Collection
from typing import Final, Protocol

from demo import load, results
from demo.display import DemoClock, Display, sentence, status
from demo.load import DATABASE, ENCODER, FRONTEND
from demo.observations import DemoObservation
from demo.results import DemoFinalState, DemoHistory, HealthSummary, Relief, Results
from simulator.samples import RunningPod
from simulator.story.assertions import ScenarioAssertion
from simulator.story.observations import RecordedMove, ReportedDecision
from simulator.story.scenario import NAMESPACE, VETO
from simulator.story.surges import PodSurge

_LOOK_SECONDS: Final = 0.7
_PAUSE_SECONDS: Final = 6.0
# Ten times what a step takes on an idle machine.
_PATIENCE: Final = 90.0
_FEWEST_CYCLES: Final = 3
# The headroom at which the policy considers a node recovered.
_CLEAR: Final = 0.05


class StoryError(RuntimeError):
    """Something did not happen in time; the text says what was expected and what happened instead."""


class DemoCluster(Protocol):
    """The scenario's interface to the cluster, implemented by `setup.LiveDemoCluster`."""

    def look(self) -> DemoObservation:
        """Return a fresh observation."""
        ...

    def pods(self) -> tuple[RunningPod, ...]:
        """Return the running pods."""
        ...

    def is_enrolled(self) -> bool:
        """Return whether the descheduler has confirmed that admission works."""
        ...

    def deploy(self, workload: load.DemoWorkload) -> str:
        """Create a workload of one pod, and return the scheduler that placed it."""
        ...

    def enforce(self) -> None:
        """List the namespace in `enforce`."""
        ...

    def generations(self) -> dict[str, int]:
        """Return the generation of each Deployment."""
        ...

    def heat(self, surge: PodSurge) -> None:
        """Apply a surge."""
        ...

    def granted(self) -> tuple[str, ...]:
        """Return the pods whose eviction the API server granted."""
        ...

    def closed(self, move: RecordedMove) -> str:
        """Return the extender's reason for keeping the replacement off the source node, or an empty string."""
        ...


class ClusterDemoScenario:
    """Runs the scenario on a cluster and narrates it."""

    def __init__(self, cluster: DemoCluster, display: Display, clock: DemoClock) -> None:
        self._cluster = cluster
        self._display = display
        self._clock = clock
        self._memory: DemoHistory | None = None
        self._beginning: tuple[RunningPod, ...] = ()
        self._generations: dict[str, int] = {}

    def tell(self) -> Results:
        """Run the scenario until it ends or a step fails."""
        try:
            self._enrol()
            self._calm()
            hot = self._hot_nodes()
            self._pause()
            slow = self._slow_service(besides={node for one in hot for node in (one.move.source, one.move.node)})
            self._pause()
        except (StoryError, load.NoSuitableNodeError) as error:
            return self._results(failure=str(error))
        return self._results(*hot, slow)

    # ------------------------------------------------------------------ chapters

    def _enrol(self) -> None:
        self._display.tell(f"the policy gets `enforce: [{NAMESPACE}]`")
        self._cluster.enforce()
        self._until(lambda _: self._cluster.is_enrolled(), "admission to work")
        scheduler = self._cluster.deploy(load.NEWCOMER)
        self._display.tell(
            f"the new Deployment {load.NEWCOMER.name} asks for default-scheduler; {scheduler} places its pod"
        )
        self._generations = self._cluster.generations()

    def _calm(self) -> None:
        self._display.tell(
            "the cluster is healthy; waiting for metrics from every node and the first descheduler cycles"
        )
        self._until(_is_measured, "metrics from every node and frontend, and three cycles")
        self._pause()
        self._memory = results.start_history(self._observe())
        self._beginning = self._cluster.pods()

    def _hot_nodes(self) -> list[Relief]:
        protected = {DATABASE: "It belongs to a StatefulSet", ENCODER: f"Its owner vetoes evictions ({VETO}: false)"}
        surges = [load.hot_node_surge(self._beginning, app=workload.name) for workload in protected]
        for surge, why in zip(surges, protected.values(), strict=True):
            demand = f"raising demand on {surge.pod.node} to {surge.ratio:.0%}"
            self._heat(surge, f"{surge.pod.short_name} needs {surge.cores:.1f} more cores, {demand}. {why}")
        nodes = [surge.pod.node for surge in surges]
        reliefs = [
            Relief(surge, self._landed(self._evicted(surge.pod.node, rule="expectedOverload"))) for surge in surges
        ]
        self._until(lambda sight: all(_less(_CLEAR, sight.headroom(node)) for node in nodes), "both nodes to recover")
        self._display.tell(f"{' and '.join(nodes)} have recovered")
        return reliefs

    def _slow_service(self, *, besides: Collection[str]) -> Relief:
        surge = load.slow_service_surge(self._cluster.pods(), besides=besides)
        node, pod = surge.pod.node, surge.pod.short_name
        self._heat(
            surge,
            f"{pod} needs {surge.cores:.1f} more cores, raising demand on {node} to {surge.ratio:.0%}. "
            f"The node stays below 100%, but its {FRONTEND.name} slows down",
        )
        self._until(lambda sight: _less(sight.slack(node), 0.0), f"the objective to be missed on {node}")
        self._display.tell(f"the 250 ms SLO is missed on {node}; if this lasts, the slow pod will be moved")
        move = self._evicted(node, rule="soft-slo")
        self._until(_is_kept, "every objective to be met again")
        self._display.tell("every SLO is met again")
        return Relief(surge, self._landed(move))

    def _heat(self, surge: PodSurge, text: str) -> None:
        self._display.tell(text)
        self._cluster.heat(surge)

    def _evicted(self, node: str, *, rule: str) -> RecordedMove:
        def accepted(sight: DemoObservation) -> list[RecordedMove]:
            return [one for one in sight.moves if (one.source, one.rule, one.state) == (node, rule, "Accepted")]

        sight = self._until(lambda seen: bool(accepted(seen)), f"an eviction from {node} by the rule {rule}")
        move = accepted(sight)[0]
        self._display.tell(
            f"{move.pod} is evicted from {node}{', now that its replacement is Ready' if move.surge else ''}"
        )
        return move

    def _landed(self, move: RecordedMove) -> RecordedMove:
        """Wait until the descheduler has found the replacement Ready elsewhere, and return the record with it."""

        def landed(sight: DemoObservation) -> list[RecordedMove]:
            return [one for one in sight.moves if one.pod == move.pod and one.landing == "Moved"]

        sight = self._until(lambda seen: bool(landed(seen)), f"the replacement of {move.pod} to be Ready elsewhere")
        found = landed(sight)[0]
        self._display.tell(
            f"its replacement {found.replacement} runs on {found.node}; {found.source} stays closed to its workload"
        )
        return found

    # ------------------------------------------------------------------ looking

    def _pause(self) -> None:
        began = self._clock.seconds
        self._until(lambda _: self._clock.seconds - began >= _PAUSE_SECONDS, "the pause to end")

    def _until(self, condition: Callable[[DemoObservation], bool], what: str) -> DemoObservation:
        began = self._clock.seconds
        while True:
            sight = self._observe()
            if condition(sight):
                return sight
            if self._clock.seconds - began > _PATIENCE:
                decided = "; ".join(map(sentence, sight.decisions)) or "nothing"
                raise StoryError(f"waited {_PATIENCE:g} s for {what}; state: {status(sight)}; decided: {decided}")
            self._clock.sleep(_LOOK_SECONDS)

    def _observe(self) -> DemoObservation:
        sight = self._cluster.look()
        new: list[ReportedDecision] = [] if self._memory is None else self._memory.see(sight)
        self._display.show(sight, self._memory, new)
        return sight

    # ------------------------------------------------------------------ the end

    def _results(self, *reliefs: Relief, failure: str = "") -> Results:
        sight = self._observe()
        memory = self._memory or results.start_history(sight)
        after = results.figures(sight)
        found = () if failure else self._checks(reliefs, after=after, memory=memory)
        return Results(memory=memory, after=after, checks=found, seconds=self._clock.seconds, failure=failure)

    def _checks(
        self, reliefs: tuple[Relief, ...], *, after: HealthSummary, memory: DemoHistory
    ) -> tuple[ScenarioAssertion, ...]:
        end = DemoFinalState(
            reliefs=reliefs,
            after=after,
            memory=memory,
            pods=self._cluster.pods(),
            granted=self._cluster.granted(),
            closed={one.move.replacement: self._cluster.closed(one.move) for one in reliefs},
            beginning=self._beginning,
            edited=self._cluster.generations() != self._generations,
        )
        return tuple(results.checks(end))


def _is_measured(sight: DemoObservation) -> bool:
    known = sight.measured and len(sight.slacks) == FRONTEND.replicas
    return known and sight.cycles >= _FEWEST_CYCLES and not sight.troubles


def _is_kept(sight: DemoObservation) -> bool:
    return len(sight.slacks) == FRONTEND.replicas and min(sight.slacks) > 0


def _less(one: float | None, other: float | None) -> bool:
    """Return whether both values are known and the first is less than the second."""
    return one is not None and other is not None and one < other
