"""Fake node scores, and a handler built on them."""

import threading
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field, replace
from typing import Any

from extender.caches import CompiledPolicy, CompiledPolicyCache, PodAndNodeCache, RecordCache
from extender.handler import ExtenderHandler, HandlerState
from extender.http.codec import Victims, score_line
from extender.http.packed_names import NodeTable
from extender.plans.tracker import PlanTracker
from extender.trackers.consolidation import PinTracker
from extender.trackers.replicas import ReplicaTracker
from extender.trackers.reservations import ReservationTracker
from extender.trackers.siblings import SiblingTracker
from extender.waiting.detours import DetourTracker
from extender.waiting.pods import WaitingPods
from extender.waiting.vetoes import VetoedPods
from policies.buoyancy.ranking import Ratings
from policies.model.buoyancy import Buoyancy
from policies.model.policy import Policy
from policies.placement.preempt import PreemptionOption, VictimRelief
from policies.values.signals import NodeStanding
from simulator.clock import ManualClock
from sources.kube.rollbacks import OpenRollbacks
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

    def option(self, node: str, victims: Victims) -> PreemptionOption:
        """Return a candidate with the uses and priorities of its victims that were told."""
        priorities = [victims.priorities.get(uid, self.priorities.get(uid)) for uid in victims.uids]
        relief = {"cpu": sum(self.uses.get(uid, 0.0) for uid in victims.uids)}
        return PreemptionOption(node, priorities, victims.violations, lambda: VictimRelief(self.standing(node), relief))


def make_policy(**buoyancy: Any) -> Policy:
    """Return a policy that acts everywhere, with fields of its `buoyancy` section changed."""
    return Policy(api_version="bayplan.dev/v1alpha1", kind="Policy", enforce=("*",), buoyancy=Buoyancy(**buoyancy))


def partial_state(*, compiled_policies: CompiledPolicyCache, **parts: Any) -> HandlerState:
    """Return a handler's state in which all but the given parts know nothing."""
    empty: dict[str, Any] = {
        "records": RecordCache(),
        "waiting_pods": WaitingPods(),
        "plans": PlanTracker(),
        "nudged": threading.Event(),
        "refused_at": lambda _uid: None,
        "kept_room": lambda _pod: (),
        "would_overload": lambda _pod, _node: False,
        "replicas": ReplicaTracker(PodAndNodeCache()),
        "siblings": SiblingTracker(ReplicaTracker(PodAndNodeCache())),
        "vetoes": VetoedPods(),
        "reservations": ReservationTracker(PodAndNodeCache()),
        "detours": DetourTracker(PodAndNodeCache()),
        "rollbacks": OpenRollbacks(),
        "pins": PinTracker(PodAndNodeCache(), compiled_policies),
        "node_objects": {},
    }
    return HandlerState(compiled_policies=compiled_policies, **(empty | parts))


def make_state(
    standings: Iterable[NodeStanding] = (),
    *,
    clock: ManualClock | None = None,
    nodes: FakeNodes | None = None,
    **buoyancy: Any,
) -> HandlerState:
    """Return the state that a judge answers from."""
    compiled = CompiledPolicy.of(make_policy(**buoyancy), digest="abc", own_namespace=OWN_NAMESPACE)
    fleet = nodes or FakeNodes()
    fleet.standings.update({standing.node: standing for standing in standings})
    return partial_state(
        compiled_policies=CompiledPolicyCache(compiled),
        nodes=fleet,
        clock=clock or ManualClock(),
    )


def make_judge(*standings: NodeStanding, **changes: Any) -> ExtenderHandler:
    """Return a judge over nodes that stand as told."""
    return ExtenderHandler(make_state(standings, **changes))


def retune(state: HandlerState, **buoyancy: Any) -> None:
    """Put another policy in force."""
    current = state.compiled_policies.current
    policy = make_policy(**buoyancy)
    state.compiled_policies.current = replace(current, policy=policy)
