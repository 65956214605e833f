"""Fake node scores, and a handler built on them."""

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field, replace
from typing import Any

from extender.caches import CompiledPolicy
from extender.handler import ExtenderHandler
from extender.http.codec import Victims, score_line
from extender.http.packed_names import NodeTable
from extender.replica_state import ReplicaState
from policies.buoyancy.ranking import Ratings
from policies.model.buoyancy import Buoyancy
from policies.model.policy import Policy
from policies.placement.preempt import PreemptionOption, VictimRelief
from policies.values.signals import NodeStanding
from simulator.clock import ManualClock
from tests.policies.placement.cases import OWN_NAMESPACE, make_ratings, make_standing

OVERLOADED = make_standing("n1", -0.5)
ONE_VICTIM = {"n1": Victims(("a",), 0, {})}


@dataclass(kw_only=True)
class FakeNodes:
    """Nodes that stand as told; `uses` are `R_i` of pods on cpu by UID. Can be told to fail."""

    standings: dict[str, NodeStanding] = field(default_factory=dict)
    uses: Mapping[str, float] = field(default_factory=dict)
    priorities: Mapping[str, int] = field(default_factory=dict)
    failure: Exception | None = None

    @property
    def ratings(self) -> Ratings:
        """Return the ratings, or fail."""
        if self.failure is not None:
            raise self.failure
        return make_ratings(self.standings.values())

    @property
    def lines(self) -> dict[str, str]:
        """Return the scores as an answer has them."""
        return {name: score_line(name, score) for name, score in self.ratings.scores.items()}

    @property
    def table(self) -> NodeTable:
        """Return the nodes and their scores for packed names."""
        table = NodeTable(self.standings)
        table.rate_all(self.ratings)
        return table

    def standing(self, node: str) -> NodeStanding | None:
        """Return what was told of a node."""
        return self.standings.get(node)

    def would_overload(self, _pod: object, _node: str, **_: object) -> bool:
        """Say that no pod's load matters."""
        return False

    def option(self, node: str, victims: Victims) -> PreemptionOption:
        """Return a candidate with the uses and priorities of its victims that were told."""
        priorities = [victims.priorities.get(uid, self.priorities.get(uid)) for uid in victims.uids]
        relief = {"cpu": sum(self.uses.get(uid, 0.0) for uid in victims.uids)}
        return PreemptionOption(node, priorities, victims.violations, lambda: VictimRelief(self.standing(node), relief))


def make_policy(**buoyancy: Any) -> Policy:
    """Return a policy that acts everywhere, with fields of its `buoyancy` section changed."""
    return Policy(api_version="bayplan.dev/v1alpha1", kind="Policy", enforce=("*",), buoyancy=Buoyancy(**buoyancy))


class FakeState(ReplicaState):
    """A replica's state, with the clock of its handler."""

    clock: ManualClock

    def changed(self, **parts: Any) -> FakeState:
        """Put other parts in place of the empty ones, and return this state."""
        vars(self).update(parts)
        return self


def make_state(
    standings: Iterable[NodeStanding] = (),
    *,
    clock: ManualClock | None = None,
    nodes: FakeNodes | None = None,
    **buoyancy: Any,
) -> FakeState:
    """Return the state that a judge answers from."""
    compiled = CompiledPolicy.of(make_policy(**buoyancy), digest="abc", own_namespace=OWN_NAMESPACE)
    fleet = nodes or FakeNodes()
    fleet.standings.update({standing.node: standing for standing in standings})
    return FakeState(compiled).changed(scores=fleet, clock=clock or ManualClock())


def judge_of(state: FakeState) -> ExtenderHandler:
    return ExtenderHandler(state, state.clock)


def make_judge(*standings: NodeStanding, **changes: Any) -> ExtenderHandler:
    """Return a judge over nodes that stand as told."""
    return judge_of(make_state(standings, **changes))


def retune(state: FakeState, **buoyancy: Any) -> None:
    """Put another policy in force."""
    current = state.compiled_policies.current
    policy = make_policy(**buoyancy)
    state.compiled_policies.current = replace(current, policy=policy)
