"""Reads the controls: state outside the policy that can halt evictions, such as a pause.

Nothing is cached, so a pause applies at once.
"""

from collections.abc import Callable, Iterable
from dataclasses import dataclass, field, replace
from typing import Final

from policies.eviction.context import EvictionContext
from policies.eviction.rails.cluster import READABLE
from policies.eviction.rails.order import first_halt
from policies.eviction.rails.pod import SCOPE
from policies.model.policy import Policy
from policies.scope import relies_on_enrolment
from policies.values.cluster import Cluster
from policies.values.controls import Controls
from policies.values.enrolment import SECOND_SCHEDULER
from policies.values.evictions import Candidate, Refusal
from sources.kube.api import ApiError, KubeApi
from sources.kube.enrolment import admission_enrols, scheduler_is_live
from sources.kube.leases import read_controls
from sources.runtime import Clock

_LASTING: Final = 60.0  # seconds; longer than a restart of the extender or the API server


class StopTracker:
    """Remembers for how long each cluster-wide rail has refused all evictions. The cycle writes, any thread reads.

    `lasting` has the refusals that have held for a minute. A shorter stop is not worth undoing any work for.
    """

    def __init__(self) -> None:
        self.lasting: tuple[Refusal, ...] = ()
        self._since: dict[str, float] = {}

    def note(self, stops: Iterable[Refusal], *, at: float) -> None:
        """Take the stops that hold at `at` (monotonic seconds)."""
        holding = {stop.rail: stop for stop in stops}
        self._since = {rail: self._since.get(rail, at) for rail in holding}
        self.lasting = tuple(stop for rail, stop in holding.items() if at - self._since[rail] >= _LASTING)


@dataclass(frozen=True, slots=True, kw_only=True)
class ControlsReader:
    """Reads the `Controls`, such as a pause, from the Leases in Bayplan's namespace.

    `rejection` returns why the newest policy was rejected, if it was. `schedulers` returns the schedulers that live
    extender replicas serve, for a caller that tracks the replicas itself, as plans do.
    """

    api: KubeApi
    namespace: str
    clock: Clock
    rejection: Callable[[], str | None] = lambda: None
    schedulers: Callable[[], frozenset[str] | None] | None = None
    stops: StopTracker = field(default_factory=StopTracker)

    def read(self, policy: Policy) -> Controls:
        """Return the controls as they are now."""
        controls = read_controls(
            self.api, self.namespace, schedulers=policy.scope.scheduler_names, now=self.clock.now()
        )
        served = controls.schedulers if self.schedulers is None else self.schedulers()
        return replace(controls, schedulers=served, rejection=self.rejection(), lasting_stops=self.stops.lasting)

    def check(self, candidate: Candidate, policy: Policy) -> Refusal | None:
        """Return why the current controls forbid this eviction, or None. Called right before the eviction call."""
        pod, steered = candidate.pod, not policy.serves_every_scheduler(candidate.rule)
        enrolled = frozenset({pod.namespace} if steered and relies_on_enrolment(pod, policy) else ())
        cluster = Cluster(now=0.0, enrolled=enrolled)
        context = EvictionContext(cluster=cluster, policy=policy, observing=False, controls=self.read(policy))
        return first_halt(candidate, context) or (self._check_enrolment(pod.namespace) if enrolled else None)

    def _check_enrolment(self, namespace: str) -> Refusal | None:
        try:
            if not scheduler_is_live(self.api, self.namespace, now=self.clock.now()):
                return Refusal(SCOPE, f"{SECOND_SCHEDULER} does not renew its Lease")
            if not admission_enrols(self.api, namespace):
                return Refusal(SCOPE, f"admission no longer enrols the pods of {namespace}")
        except ApiError as error:
            return Refusal(READABLE, f"enrolment could not be checked: {error}")
        return None
