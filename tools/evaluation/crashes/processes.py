"""A succession of deschedulers, each of which dies or freezes at a random write."""

import random
import threading
from collections import Counter
from collections.abc import Callable, Sequence
from dataclasses import dataclass, field
from functools import partial
from math import inf
from typing import Final

from controlplane.incidents.kinds import Expectation, IncidentKind
from controlplane.observer import AuditedRequest
from simulator.clock import CooperativeThreads, ManualClock
from simulator.cluster import SimulatedCluster
from simulator.kube.faults import RecordedCall, Serve
from simulator.kube.server import ApiServer
from simulator.services import SimulatedDescheduler
from sources.kube.api import ApiResponse, TimedOut, Unreachable
from sources.policy_file import PolicyFile

LONGEST_OUTAGE: Final = 40.0  # seconds from a death until the successor starts, and of a freeze
_FATES: Final = ("killed before", "killed after", "no answer", "no answer, then killed", "request lost", "frozen")
_MOVING: Final = frozenset({"pods", "evictionrecords", "placementplans", "evictionholds"})
_KEEPER: Final = "holds"  # the name of its thread
MOST_WRITES: Final = 12
DEAD: Final = "the process is dead"
# A simulated process runs on for a moment after it is killed, and all its calls fail with that text.
# No other call does, so this excuses neither a living process nor any other exception.
EXPLAINED_BY_DEATH: Final = (
    Expectation(IncidentKind.BLIND, DEAD),
    Expectation(IncidentKind.TRACEBACK, f"Unreachable: {DEAD}"),
)


@dataclass(frozen=True, slots=True, kw_only=True)
class AuditedWrite:
    """Who made the write `revision`."""

    user: str
    revision: int


@dataclass
class RequestLog:
    """A pass-through fault that keeps what an audit log would of the evictions and deletions of pods.

    `writes` says who changed a pod or a hold.
    """

    server: ApiServer
    requests: list[AuditedRequest] = field(default_factory=list)
    writes: list[AuditedWrite] = field(default_factory=list)

    def meet(self, call: RecordedCall, serve: Serve, *, clock: ManualClock, timeout: float) -> ApiResponse:  # noqa: ARG002
        """Serve the call, and log it if it succeeds."""
        version = self.server.version
        answer, target = serve(), call.target
        if target.kind.plural in {"pods", "evictionholds"} and self.server.version > version:
            self.writes.append(AuditedWrite(user=call.user, revision=version + 1))
        if call.resource == "pods/eviction" or (call.verb, call.resource) == ("delete", "pods"):
            options = (call.body or {}).get("deleteOptions") or call.body or {}
            request = AuditedRequest(
                user=call.user,
                verb=call.verb,
                group="",
                resource="pods",
                subresource=target.subresource,
                namespace=target.namespace or "",
                name=target.name or "",
                code=answer.status,
                at=call.at,  # limits count from when a call is made, however long a freeze delays it
                uid=(options.get("preconditions") or {}).get("uid", ""),
                dry_run=bool(options.get("dryRun") or call.query.get("dryRun")),
            )
            self.requests.append(request)
        return answer


class _DrainThread:
    """Gives drains a thread, as in production, so that the cluster goes on while one of its calls hangs."""

    def __init__(self, process: SimulatedDescheduler, clock: ManualClock) -> None:
        self.turns = CooperativeThreads(clock)
        self._busy = False
        if (controller := process.process.holds) is not None:
            self._controller, self._look = controller, controller.look
            controller.look = self._start  # type: ignore[method-assign]  # the simulator would call it in its own thread

    def _start(self) -> None:
        if not self._busy and self._controller.reflector.values():
            self._busy = True
            self.turns.start(_KEEPER, self._run)

    def _run(self) -> None:
        self._look()
        self._busy = False


@dataclass(kw_only=True)
class _Life:
    process: SimulatedDescheduler
    drains: _DrainThread
    writes_left: int
    dead: bool = False
    frozen: bool = False


class Deschedulers:
    """Starts a descheduler, and a successor for each that fails, under one of `policies`; the first has the first.

    `on_policy` hears the policy of each successor.
    """

    def __init__(
        self,
        cluster: SimulatedCluster,
        policies: Sequence[PolicyFile],
        dice: random.Random,
        log: RequestLog,
        *,
        most_writes: int = MOST_WRITES,
    ) -> None:
        self._most_writes = most_writes
        self.counts: Counter[str] = Counter()
        self.immortal = False
        self.on_policy: Callable[[PolicyFile], None] = lambda _: None
        self.lives: dict[str, _Life] = {}
        self._cluster, self._policies, self._dice, self._log = cluster, policies, dice, log
        cluster.server.faults.add(self, user="descheduler-*", times=inf)
        self._start(policies[0])

    def step(self) -> None:
        """Let the processes work that are alive and awake."""
        for life in [*self.lives.values()]:
            if life.dead:
                life.process.process.setting.stop.set()
            elif not life.frozen:
                life.process.step()

    def close(self) -> None:
        """End all processes; nothing that they do on their way out reaches the cluster."""
        for life in self.lives.values():
            life.dead = True
            life.drains.turns.close()
            life.process.close()

    def meet(self, call: RecordedCall, serve: Serve, *, clock: ManualClock, timeout: float) -> ApiResponse:
        """Serve a call of a descheduler, unless it is the write at which that process fails."""
        life, logged = self.lives[call.user], partial(self._log.meet, call, serve, clock=clock, timeout=timeout)
        if call.method != "GET" and call.target.kind.plural in _MOVING and not (self.immortal or life.dead):
            life.writes_left -= 1
            if life.writes_left == 0:
                return self._fail(life, logged, timeout)
        if life.dead:
            raise Unreachable(DEAD)
        return logged()

    def _fail(self, life: _Life, serve: Serve, timeout: float) -> ApiResponse:
        fate, wait = self._dice.choice(_FATES), life.process.process.setting.stop.wait
        self.counts[fate] += 1
        if threading.current_thread().name == _KEEPER:
            self.counts["failures that hit the hold keeper"] += 1
            wait = life.drains.turns.stop.wait
        life.writes_left = self._dice.randint(1, self._most_writes)
        if fate == "frozen":
            life.frozen, life.writes_left = True, 0
            self._succeed(after=0.0)
            wait(self._dice.uniform(LONGEST_OUTAGE / 2, LONGEST_OUTAGE))
            life.frozen = False
            self._cluster.clock.call_after(LONGEST_OUTAGE, partial(setattr, life, "dead", True))
            return serve()
        if fate in {"killed before", "killed after"}:
            self._kill(life)
        elif fate == "no answer, then killed":
            life.writes_left = 0
            self._cluster.clock.call_after(timeout + self._dice.uniform(0, 5), partial(self._kill, life))
        if fate not in {"killed before", "request lost"}:
            serve()
        if not life.dead:
            wait(timeout)
        raise TimedOut("no answer")

    def _kill(self, life: _Life) -> None:
        if not life.dead:
            life.dead = True
            self._succeed(after=self._dice.uniform(0, LONGEST_OUTAGE))

    def _succeed(self, *, after: float) -> None:
        self._cluster.clock.call_after(after, partial(self._start, self._dice.choice(self._policies)))

    def _start(self, policy: PolicyFile) -> None:
        cluster, name = self._cluster, f"descheduler-{len(self.lives)}"
        process = SimulatedDescheduler(
            cluster.server, cluster.scraper, policy, seed=cluster.seed, pace=cluster.solve_pace, name=name
        )
        self.on_policy(policy)
        drains = _DrainThread(process, cluster.clock)
        self.lives[name] = _Life(process=process, drains=drains, writes_left=self._dice.randint(1, self._most_writes))
