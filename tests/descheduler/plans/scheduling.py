"""The shipped extender and the simulated kube-scheduler on a site's clock, with switches for faults."""

from collections.abc import Callable, Iterable, Iterator, Mapping
from typing import Any, Final

from extender.scores.polling import Sources
from extender.service import ExtenderDependencies, ExtenderService
from policies.model.loading import LoadedPolicy
from policies.values.plans import Plan
from simulator.kube.objects import Raw
from simulator.kube.server import ApiServer, NonBlockingApi
from simulator.scheduling.extenders import ExtenderError, WsgiExtender
from simulator.scheduling.scheduler import KubeScheduler
from simulator.services import OWN, own_pod
from sources.kube.api import ApiResponse, Unreachable
from tests.descheduler.process.parts import PolicyInMemory
from tests.descheduler.scripted import ScriptedSignals

TICK: Final = 0.1
# While nothing is written only time-outs can fall due, and the extender's are whole seconds.
IDLE_TICK: Final = 0.5


class Replica(NonBlockingApi):
    """An extender `Service` and its connection to the API server.

    A `dead` one does nothing. A `deaf` one reads nothing new but renews its Lease. One that is `cut` off cannot reach
    the API server and still answers kube-scheduler. `history` lists the plan versions it obeyed, with their times.
    """

    def __init__(self, server: ApiServer, name: str, policy: Callable[[], LoadedPolicy], *, deaf: bool = False) -> None:
        super().__init__(server, f"extender-{name}")
        self.dead, self.deaf, self.cut = False, deaf, False
        self.history: list[tuple[float, str]] = []
        self._policy, self._file = policy, PolicyInMemory(policy())
        self._seen, self._due = 0, 0.0
        server.put(own_pod(name))
        self.service = ExtenderService(
            ExtenderDependencies(
                api=self,
                policy_file=self._file,
                open_sources=lambda _: Sources(signals=ScriptedSignals()),
                namespace=OWN,
                identity=name,
                close=lambda: None,
                admin_port=None,
                clock=server.clock,
            )
        )
        self._orders = self.service.memory.plans.active_plan
        self._tick()

    @property
    def plan(self) -> Plan | None:
        """The plan that it obeys."""
        return None if self._orders.obeyed is None else self._orders.obeyed.plan

    @property
    def dropped(self) -> str:
        """The version of the last plan that it dropped."""
        return next(reversed(self._orders.dropped.values()), "")

    @property
    def holding(self) -> bool:
        """Whether a blocking run holds every pod."""
        return self._orders.holds_everybody(self._server.monotonic())

    def request(self, method: str, path: str, **how: Any) -> ApiResponse:
        """Make a call, unless a fault prevents it."""
        if self.cut or (self.deaf and method == "GET"):
            raise Unreachable(f"{method} {path}: connection refused")
        return super().request(method, path, **how)

    def stream(self, path: str, **how: Any) -> Iterator[Raw]:
        """Watch; under a fault the watch is silent."""
        return iter(()) if self.cut or self.deaf else super().stream(path, **how)

    def _tick(self) -> None:
        server = self._server
        if not self.dead and (server.version != self._seen or server.monotonic() >= self._due):
            self._step()
            self._seen, self._due = server.version, server.monotonic() + IDLE_TICK - TICK / 2
        server.clock.call_after(TICK, self._tick)

    def _step(self) -> None:
        loaded, before = self._policy(), self._orders.version
        if loaded.policy is not self._file.current.policy:
            self._file.current = loaded
            self.service.use_policy(loaded)
        self.service.step()
        if self._orders.version != before:
            self.history.append((self._server.clock.now(), self._orders.version or ""))


class Scheduler(KubeScheduler):
    """The simulated kube-scheduler, stepped by the clock unless `paused`; it calls the first live replica."""

    def __init__(self, server: ApiServer, replicas: Mapping[str, Replica], *, preemption: bool) -> None:
        super().__init__(
            server, name="bayplan-scheduler", extenders=[WsgiExtender(app=self._route)], preemption=preemption
        )
        self.paused = False
        self.left_out: tuple[str, ...] = ()  # nodes that its sample never reaches
        self._replicas = replicas
        self._tick()

    def _route(self, *call: Any) -> Iterable[bytes]:
        for replica in self._replicas.values():
            if not replica.dead:
                return replica.service.app(*call)
        raise ExtenderError("connection refused")

    def _filter(self, info, among):
        return super()._filter(info, among & ~self._cache.standing.rows.named(self.left_out))

    def step(self) -> int:
        """Schedule under the server's lock: some tests write from other threads."""
        with self._server.writing():
            return 0 if self.paused else super().step()

    def _tick(self) -> None:
        self.step()
        self._server.clock.call_after(TICK, self._tick)
