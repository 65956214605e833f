"""Reads the controls that can halt evictions, such as the pause. Nothing is cached, so a pause applies at once."""

from collections.abc import Callable
from dataclasses import dataclass, replace

from policies.eviction.context import EvictionContext
from policies.eviction.rails.order import first_halt
from policies.model.policy import Policy
from policies.values.cluster import Cluster
from policies.values.controls import Controls
from policies.values.evictions import Candidate, Refusal
from sources.kube.api import KubeApi
from sources.kube.leases import read_controls
from sources.runtime import Clock


@dataclass(frozen=True, slots=True, kw_only=True)
class ControlsReader:
    """Reads the controls of one namespace; `rejection` returns what is wrong with the newest policy, if anything."""

    api: KubeApi
    namespace: str
    clock: Clock
    rejection: Callable[[], str | None] = lambda: None

    def read(self, policy: Policy) -> Controls:
        """Return the controls as they are now."""
        controls = read_controls(
            self.api, self.namespace, schedulers=policy.scope.scheduler_names, now=self.clock.now()
        )
        return replace(controls, rejection=self.rejection())

    def check(self, candidate: Candidate, policy: Policy) -> Refusal | None:
        """Return why the current controls forbid this eviction, or None. Called right before the eviction call."""
        context = EvictionContext(cluster=Cluster(now=0.0), policy=policy, observing=False, controls=self.read(policy))
        return first_halt(candidate, context)
