"""What a descheduler process is given from outside: the API client, the policy, the signals and the clock.

All of these are passed in, so that tests and the simulator can run a whole process on the in-memory API.
"""

import threading
from collections.abc import Callable
from dataclasses import dataclass, field
from pathlib import Path
from typing import TYPE_CHECKING, Protocol

from policies.model.loading import LoadedPolicy
from policies.model.policy import Policy
from sources.kube.api import KubeApi
from sources.runtime import Clock, SystemClock
from sources.signals.prober import RunProbes
from sources.signals.reader import InventoryProvider, SignalReader

if TYPE_CHECKING:
    from descheduler.plans.service import OpenSolver

type OpenSignals = Callable[[Policy, InventoryProvider], SignalReader]
"""Opens a policy's signal reader, given a function that returns the objects whose series are read."""


class PolicySource(Protocol):
    """The source of the policy, which may change while the process runs."""

    @property
    def current(self) -> LoadedPolicy: ...

    @property
    def trouble(self) -> str | None:
        """Why the newest version of the policy was rejected, or None."""
        ...

    @property
    def reloaded(self) -> int:
        """The number of successful reloads."""
        ...

    @property
    def rejected(self) -> int: ...

    def run(self, stop: threading.Event) -> None: ...


@dataclass(frozen=True, slots=True, kw_only=True)
class DeschedulerConfig:
    """The configuration of a process. `holder` is its unique ID; `interval` defaults to `signals.step`.

    `failed_solves` is the directory, if any, where a solver's input is saved when its solution fails validation. By
    default `open_solver` opens the policy's solver in a worker process. `run_probes` checks the policy's queries; if it
    is None, they are not checked.
    """

    api: KubeApi
    policy: PolicySource
    open_signals: OpenSignals
    namespace: str
    holder: str
    clock: Clock = field(default_factory=SystemClock)
    stop: threading.Event = field(default_factory=threading.Event)
    interval: float | None = None
    seed: int = 0
    failed_solves: Path | None = None
    keeper_image: str | None = None
    open_solver: OpenSolver | None = None
    run_probes: RunProbes | None = None
