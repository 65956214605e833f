"""The replicas of the webhook that holds drains, which die and lose requests as they write holds."""

import math
import random
import threading
from collections import Counter
from dataclasses import dataclass
from itertools import count
from typing import Any, Final

from simulator.kube.faults import RecordedCall, Serve
from simulator.kube.server import ApiServer
from simulator.services import OWN
from simulator.webhooks import SimulatedWebhook
from sources.kube.api import ApiResponse, TimedOut, Unreachable
from sources.kube.leases import PAUSE
from sources.policy_file import PolicyFile

_REPLICAS: Final = 2
_FATES: Final = ("killed before", "killed after", "no answer", "request lost")
_LONGEST_RESTART: Final = 20.0
_IDLE_STEP: Final = 20.0  # seconds; the caches matter only to an answer, and the drainer has them catch up first


@dataclass(slots=True)
class _MountedPolicy:
    """A policy file that can be exchanged under a running replica."""

    file: PolicyFile

    def __getattr__(self, name: str) -> Any:  # noqa: ANN401  # whatever the file has
        return getattr(self.file, name)


class Webhooks:
    """Runs two replicas, and restarts those that die. Of their writes, the share `failing` goes wrong."""

    def __init__(self, server: ApiServer, policy: PolicyFile, dice: random.Random, *, failing: float) -> None:
        self.counts: Counter[str] = Counter()
        self.failing = failing
        self._server, self._policy, self._dice = server, _MountedPolicy(policy), dice
        self._replicas: dict[str, SimulatedWebhook] = {}
        self._numbers = count()
        for method in ("POST", "PATCH"):
            server.faults.add(self, user="webhook-*", method=method, times=math.inf)
        for _ in range(_REPLICAS):
            self._start()
        self._keep_stepping()

    @property
    def guarding(self) -> bool:
        """Whether a replica runs, and nobody has told it to let evictions pass."""
        policy = self._policy.file.current.policy
        paused = policy.eviction.paused or self._server.find("leases", PAUSE, OWN) is not None
        return bool(self._replicas) and policy.acts and not paused

    def set_policy(self, policy: PolicyFile) -> None:
        """Give all replicas a new policy."""
        self._policy.file = policy

    def step(self) -> None:
        """Let each replica read its watches, and write what it has noted."""
        for replica in [*self._replicas.values()]:
            replica.reviewer.watch.step(threading.Event())
            replica.reviewer.step()

    def meet(self, call: RecordedCall, serve: Serve, **_: Any) -> ApiResponse:  # noqa: ANN401  # the fault protocol
        """Serve a write of a replica, unless it is one that goes wrong."""
        if call.user not in self._replicas:
            raise Unreachable("the process is dead")
        if self._dice.random() >= self.failing:
            return serve()
        fate = self._dice.choice(_FATES)
        self.counts[f"webhook: {fate}"] += 1
        if fate in {"killed before", "killed after"}:
            self._replicas.pop(call.user).close()
            self._server.clock.call_after(self._dice.uniform(0, _LONGEST_RESTART), self._start)
        if fate in {"killed after", "no answer"}:
            serve()
        raise TimedOut("no answer")

    def _start(self) -> None:
        name = f"webhook-{next(self._numbers)}"
        self._replicas[name] = SimulatedWebhook(self._server, self._policy, name=name)

    def _keep_stepping(self) -> None:
        self.step()
        self._server.clock.call_after(_IDLE_STEP, self._keep_stepping)
