"""Runs the real extender and descheduler step by step on virtual time, wired up as in production."""

import tempfile
from collections.abc import Callable
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Final, Protocol

from descheduler.process.config import DeschedulerConfig, OpenSignals
from descheduler.process.service import Process
from descheduler.reporting.decisions import CycleResult
from descheduler.solver.consolidation.problem import Consolidation, ConsolidationProblem
from descheduler.solver.consolidation.solving import consolidate
from descheduler.solver.opening import GuardedSolver, open_solver
from descheduler.solver.problem import Problem
from descheduler.solver.solution import Options, Solution, Stop
from extender.scores.polling import SignalSourceConfig, Sources
from extender.service import ExtenderDependencies, ExtenderService
from policies.model.plan import Plan
from policies.model.policy import Policy
from simulator.clock import CooperativeThreads
from simulator.kube.objects import KINDS, Raw
from simulator.kube.server import ApiServer, Authorizer, NonBlockingApi
from simulator.metrics_server import metrics_server_reader
from simulator.prometheus import InProcessSlacks, Scraper, extender_reader, simulated_reader
from sources.policy_file import PolicyFile
from sources.signals.reader import InventoryProvider, SignalReader

OWN: Final = "bayplan-system"
_RENEW_INTERVAL: Final = 2.0
_PREPARE_INTERVAL: Final = 1.0
_TRIGGER_INTERVAL: Final = 0.25
_PLAN_INTERVAL: Final = 0.5
_IDLE_PLAN_INTERVAL: Final = 10.0  # without a request, the loop only checks for unfinished plans
_IDLE_POLL_INTERVAL: Final = 1.0
_URGENT: Final = tuple(kind for kind in KINDS if kind.plural not in {"leases", "events", "deschedulerreports"})
_EFFORT: Final = 0.5  # search effort of a solve, in CP-SAT's deterministic seconds
_SOLVE_TIME_LIMIT: Final = 120.0  # real-time limit of a solve in seconds, enough for a slow machine


@dataclass(frozen=True, slots=True, kw_only=True)
class SolvePace:
    """How long a simulated solver run takes.

    `seconds` is its duration in virtual time, and `effort` is its search budget in CP-SAT's deterministic time, which
    is the same on every machine. If `resident` is set, the solver runs in a worker process.
    """

    seconds: float = 1.0
    effort: float = _EFFORT
    resident: bool = True


class Monitoring(Protocol):
    """Sources of load that a test puts in place of the simulator's own, such as kubelets or a slow Prometheus."""

    def for_extender(self) -> Callable[[SignalSourceConfig], Sources]:
        """Return what opens the sources of one extender process."""
        ...

    def for_descheduler(self, wait: Callable[[float], object]) -> OpenSignals:
        """Return what opens the readers of one descheduler process. They call `wait` while an answer is under way."""
        ...


def policy_file(text: str) -> PolicyFile:
    """Load a policy from YAML text as a `PolicyFile` that never changes."""
    with tempfile.NamedTemporaryFile("w", suffix=".yaml") as file:
        file.write(text)
        file.flush()
        return PolicyFile(Path(file.name))


def own_pod(name: str) -> Raw:
    """Return the extender's own pod, which it annotates to wake kube-scheduler."""
    head: Raw = {"apiVersion": "v1", "kind": "Pod", "metadata": {"namespace": OWN, "name": name}}
    return head | {"spec": {"nodeName": "control-plane", "containers": []}, "status": {"phase": "Running"}}


class WatchPollTrigger:
    """Decides when to poll watches: after a write, or once a second otherwise.

    Writes to Leases, events and reports do not trigger a poll, so they are seen only at the next poll.
    """

    def __init__(self, server: ApiServer) -> None:
        self._server = server
        self._seen = -1
        self._at = 0.0
        self._newest = self._urgent = -1  # the versions of the last write, and of the last one that triggers a poll

    def any(self) -> bool:
        """Return whether a poll is due, and if so mark it as done."""
        if (newest := self._server.version) != self._newest:
            self._newest = newest
            self._urgent = max(map(self._server.changed, _URGENT))
        version = self._urgent
        now = self._server.monotonic()
        if version == self._seen and now - self._at < _IDLE_POLL_INTERVAL:
            return False
        self._seen = version
        self._at = now
        return True


class SimulatedExtender:
    """One replica of the extender. kube-scheduler calls its `service.app`."""

    def __init__(
        self,
        server: ApiServer,
        scraper: Scraper,
        policy: PolicyFile,
        *,
        name: str = "extender-0",
        page: bool = False,
        monitoring: Monitoring | None = None,
    ) -> None:
        self._scraper = scraper
        self._trigger = WatchPollTrigger(server)
        server.put(own_pod(name))
        self.service = ExtenderService(
            ExtenderDependencies(
                api=NonBlockingApi(server, name),
                policy_file=policy,
                open_sources=self._open if monitoring is None else monitoring.for_extender(),
                namespace=OWN,
                identity=name,
                close=lambda: None,
                admin_port=None,
                page=page,
                clock=server.clock,
            )
        )

    def step(self) -> None:
        """Run one step of the service if it is time to poll its watches."""
        if self._trigger.any():
            self.service.step()

    def close(self) -> None:
        self.service.stop()

    def _open(self, opening: SignalSourceConfig) -> Sources:
        policy = opening.policy
        clock = opening.clock
        signals = (
            metrics_server_reader(policy, self._scraper, opening.inventory)
            if policy.signals.source == "metrics-server"
            else extender_reader(policy, self._scraper, opening.inventory, clock)
        )
        if not opening.wants_slack:
            return Sources(signals=signals, close=signals.close)
        slacks = InProcessSlacks(policy, self._scraper, opening.pods, clock, by_workload=opening.by_workload)
        return Sources(signals=signals, slacks=slacks, close=signals.close)


class SimulatedDescheduler:
    """One descheduler process, whose cycle and plan loops run as cooperative threads on virtual time.

    `name` is its API user name, which appears in the call log and in fault patterns. Give each process its own name.
    Without `rights`, it may do everything.
    """

    def __init__(  # noqa: PLR0913  # all but three are optional keywords
        self,
        server: ApiServer,
        scraper: Scraper,
        policy: PolicyFile,
        *,
        seed: int = 1,
        pace: SolvePace | None = None,
        name: str = "descheduler",
        rights: Authorizer | None = None,
        monitoring: Monitoring | None = None,
    ) -> None:
        self._pace = pace or SolvePace()
        self._clock = server.clock
        self._scraper = scraper
        self._trigger = WatchPollTrigger(server)
        self._turns = CooperativeThreads(server.clock)
        self.process = Process(
            DeschedulerConfig(
                api=NonBlockingApi(server, name, rights),
                policy=policy,
                open_signals=self._open if monitoring is None else monitoring.for_descheduler(self._turns.stop.wait),
                namespace=OWN,
                holder=f"{name}-0",
                clock=server.clock,
                stop=self._turns.stop,
                seed=seed,
                open_solver=self._paced,
            )
        )
        self._parts = self.process.assemble()
        self.plans = self._parts.plans
        self._due: dict[str, float] = {}
        self._begun = False

    def step(self) -> None:
        """Poll watches and run the periodic tasks that are due; the first call starts both loops."""
        plans = self._parts.plans
        holds = self.process.holds
        if self._trigger.any():
            self._parts.watch.step(self._turns.stop)
            if holds and (holds.reflector.synced or self.process.setting.policy.current.policy.drains.enabled):
                holds.reflector.step(self._turns.stop)
        if not self.process.elector.rests_for:
            self._every(_RENEW_INTERVAL, "lease", self.process.elector.step)
        self._every(_RENEW_INTERVAL, "slot", plans.deps.slot.renew)
        self._every(_PREPARE_INTERVAL, "plans", plans.prepare)
        self._every(_TRIGGER_INTERVAL, "triggers", plans.triggers.look)
        self.process.node_closer.look()
        if holds is not None:
            holds.look()
        if self.process.removal is not None:
            self.process.removal.look()
        if not self._begun:
            self._begun = True
            self._turns.start("cycles", self._parts.runner.loop)
            self._turns.start("plans", self._make_plans)

    def on_cycle(self, listener: Callable[[CycleResult], None]) -> None:
        self._parts.runner.listeners.append(listener)

    def close(self) -> None:
        """Stop both loops and the plan service."""
        self._turns.close()
        self._parts.plans.close()

    def _make_plans(self) -> None:
        stop = self._turns.stop
        stop.wait(_PLAN_INTERVAL)
        while not stop.is_set():
            self.plans.attempts.look(stop, timeout=0.0)
            self._turns.poll(lambda: self.plans.queue.waits, every=_PLAN_INTERVAL, at_most=_IDLE_PLAN_INTERVAL)

    def _paced(self, plan: Plan) -> GuardedSolver:
        pace = self._pace
        solver = open_solver(plan, resident=pace.resident)
        return GuardedSolver(PacedSolver(solver, wait=self._turns.stop.wait, seconds=pace.seconds, effort=pace.effort))

    def _every(self, seconds: float, name: str, do: Callable[[], object]) -> None:
        now = self._clock.monotonic()
        if now >= self._due.get(name, now):
            self._due[name] = now + seconds
            do()

    def _open(self, policy: Policy, inventory: InventoryProvider) -> SignalReader:
        if policy.signals.source == "metrics-server":
            return metrics_server_reader(policy, self._scraper, inventory)
        return simulated_reader(policy, self._scraper, inventory, self._clock)


@dataclass(slots=True)
class PacedSolver:
    """A deterministic solver that takes `seconds` of virtual time, or its time limit if that is shorter.

    A plan and its timing are therefore the same on every machine.
    """

    solver: GuardedSolver
    wait: Callable[[float], bool]
    seconds: float = 1.0
    effort: float = _EFFORT

    @property
    def name(self) -> str:
        return self.solver.name

    def solve(self, problem: Problem, options: Options, stop: Stop) -> Solution:
        """Solve the problem, then wait in virtual time.

        If the solver reports its `search` time, the wait shrinks to the share of `effort` that the search used.
        """
        share, repeatable = self._repeatable(options)
        solution = self.solver.solve(problem, repeatable, stop)
        self.wait(self.seconds * min(share, solution.timings.get("search", self.effort) / self.effort))
        return solution

    def consolidate(self, problem: ConsolidationProblem, options: Options, stop: Stop) -> Consolidation:
        """Search for a consolidation, then wait in virtual time."""
        share, repeatable = self._repeatable(options)
        answer = consolidate(problem, repeatable, stop, solver=self.solver)
        self.wait(self.seconds * share)
        return answer

    def _repeatable(self, options: Options) -> tuple[float, Options]:
        """Return the share of a full solve that the time limit allows, and options that no real clock affects."""
        share = min(1.0, options.time_limit / self.seconds) if self.seconds else 1.0
        return share, replace(options, deterministic=self.effort * share, time_limit=_SOLVE_TIME_LIMIT)

    def close(self) -> None:
        self.solver.close()
