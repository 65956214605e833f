"""A scripted source of signals, and the state of a replica that polls it."""

from extender.caches import CompiledPolicy
from extender.replica_state import ReplicaState
from policies.buoyancy.node_scores import NodeSlacks
from policies.model.policy import Policy
from policies.model.signals import ResourceSignal, Signals
from policies.values.signals import SignalHistory
from simulator.clock import ManualClock
from tests.builders import make_node
from tests.policies.placement.measured import make_history


class FakeSource:
    """Nodes with this much use; records when it was asked, can be told how long an answer takes and to fail."""

    def __init__(self, clock: ManualClock) -> None:
        self.clock = clock
        self.cpu = 0.95
        self.slack = NodeSlacks()
        self.trouble: dict[str, str] = {}
        self.takes = 0.0
        self.failure: Exception | None = None
        self.asked: list[float] = []

    def latest(self, at: float) -> SignalHistory:
        """Return the use of n1."""
        self.asked.append(self.clock.monotonic())
        self.clock.advance(self.takes)
        if self.failure is not None:
            raise self.failure
        return make_history({"n1": {"cpu": self.cpu}}, at=at)

    def newest(self) -> NodeSlacks:
        """Return the slack of n1."""
        return self.slack

    def failures(self) -> dict[str, str]:
        """Return what is wrong with the slacks."""
        return self.trouble


def make_memory() -> ReplicaState:
    signals = Signals(resources={"cpu": ResourceSignal(node="q", age="q", additive=True)})
    policy = Policy(api_version="bayplan.dev/v1alpha1", kind="Policy", enforce=("*",), signals=signals)
    memory = ReplicaState(CompiledPolicy.of(policy, digest="abc", own_namespace="bayplan-system"))
    memory.cache.nodes["n1"] = make_node("n1")
    return memory
