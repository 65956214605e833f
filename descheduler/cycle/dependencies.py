"""The collaborators of a cycle, which the process wires up."""

from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass, field

from descheduler.moves.evicting import EvictionGate
from descheduler.moves.rereading import ClusterSource, ContextReader, ControlsReader, StopTracker
from descheduler.plans.requests import PlanRequestQueue
from descheduler.records.store import RecordStore
from descheduler.reporting.events import EventWriter
from descheduler.reporting.metrics import Metrics
from descheduler.reporting.reporter import Reporter
from policies.consolidation.objective_misses import Miss
from policies.model.loading import LoadedPolicy
from policies.values.cluster import Cluster
from policies.values.drains import EvictionHold
from policies.values.plans import Plan
from sources.kube.api import KubeApi
from sources.kube.workloads import ScaleReader
from sources.runtime import Clock
from sources.signals.reader import Inventory, SignalReader


@dataclass(frozen=True, slots=True, kw_only=True)
class CycleDependencies:
    """The collaborators of a cycle.

    `signals` returns a policy's signal reader, restricted to the nodes and pods in an `Inventory`. The reader is reused
    while the policy is unchanged. `policy` returns the current policy, which may have changed since the cycle began.
    `gate` lets single moves and the running plan claim in turn.

    `plan_queue` takes requests and node measurements to the planner. `tell_node_closer` passes on the snapshot, and the
    pods that a closed node might relieve. `rejection` returns why the newest policy was rejected, if it was. For the
    first `warm_up` seconds, a lack of samples or of an extender is no cause for a warning.
    """

    api: KubeApi
    clusters: ClusterSource
    signals: Callable[[LoadedPolicy, Inventory], SignalReader]
    record_store: RecordStore
    reporter: Reporter
    events: EventWriter
    metrics: Metrics
    clock: Clock
    leads: Callable[[], bool]
    stopping: Callable[[], bool]
    policy: Callable[[], LoadedPolicy]
    pause: Callable[[float], bool]
    own_namespace: str
    seed: int = 0
    gate: EvictionGate = field(default_factory=EvictionGate)
    plan_queue: PlanRequestQueue = field(default_factory=PlanRequestQueue)
    rejection: Callable[[], str | None] = lambda: None
    tell_node_closer: Callable[[Cluster, Iterable[str]], None] = lambda _cluster, _stranded: None
    tell_misses: Callable[[Iterable[Miss]], None] = lambda _: None  # those that hold consolidation up
    stops: StopTracker = field(default_factory=StopTracker)
    holds: Callable[[], Mapping[str, EvictionHold]] = dict  # for the daily totals, as are the ended `plans`
    plans: Callable[[], Sequence[Plan]] = tuple
    warm_up: float = 0.0
    interval: Callable[[LoadedPolicy], float | None] = lambda _: None  # between cycles; only for the report
    controls: ControlsReader = field(init=False)
    contexts: ContextReader = field(init=False)

    def __post_init__(self) -> None:
        """Build the readers that the steps of a cycle share."""
        controls = ControlsReader(
            api=self.api, namespace=self.own_namespace, clock=self.clock, rejection=self.rejection, stops=self.stops
        )
        object.__setattr__(self, "controls", controls)
        object.__setattr__(self, "contexts", ContextReader(self.clusters, controls, ScaleReader(self.api, self.clock)))
