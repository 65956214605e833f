"""The parts of a descheduler's process: its policy, its settings and what runs its cycles."""

import threading
from collections.abc import Callable
from dataclasses import dataclass, field

from descheduler.process.config import DeschedulerConfig
from descheduler.process.cycle_runner import CycleRunner
from policies.model.loading import LoadedPolicy
from policies.model.policy import Policy
from sources.signals.reader import Inventory
from tests.descheduler.scripted import ScriptedSignals
from tests.descheduler.site import OWN, Process, Site
from tests.manifests import rights
from tests.stepping import SteppingEvent


@dataclass
class PolicyInMemory:
    """A policy that a test exchanges."""

    current: LoadedPolicy
    trouble: str | None = None
    reloaded: int = 0
    rejected: int = 0

    def run(self, stop: threading.Event) -> None:
        """Wait; a test changes the policy itself."""
        stop.wait()


@dataclass
class Signals:
    """Opens scripted readers and remembers for which policy and with which inventory."""

    site: Site
    opened: list[Policy] = field(default_factory=list)
    inventory: Callable[[], Inventory] | None = None

    def __call__(self, opened: Policy, inventory: Callable[[], Inventory]) -> ScriptedSignals:
        """Return the site's signals."""
        self.opened.append(opened)
        self.inventory = inventory
        return self.site.measured()


def setting(
    site: Site, *, name: str = "a", chosen: Policy | None = None
) -> tuple[DeschedulerConfig, PolicyInMemory, Signals]:
    """Return what a process runs with."""
    source, signals = PolicyInMemory(LoadedPolicy(policy=chosen or site.policy, hash="first")), Signals(site)
    api = site.server.connect(name, rights("descheduler"))
    made = DeschedulerConfig(api=api, policy=source, open_signals=signals, namespace=OWN, holder=name, interval=0.05)
    return made, source, signals


def runner(process: Process, *, stop: threading.Event | None = None, interval: float | None = None) -> CycleRunner:
    """Return what runs the cycles of a process."""
    site = process.site
    return CycleRunner(
        cycle=process.cycle,
        record_store=process.keeper,
        elector=process.elector,
        policy=lambda: LoadedPolicy(policy=site.policy, hash="abc"),
        metrics=process.metrics,
        clock=site.clock,
        stop=stop or SteppingEvent(site.clock),
        interval=interval,
    )
