"""Everything that the auditor checks in a soak."""

import sys
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import Final

from controlplane.judge import AuditRules, audit_evictions
from controlplane.observer import AuditedRequest, ObjectRevision
from controlplane.soak.leftovers import left_behind
from controlplane.soak.moves import NO_RULE, AuditedMove, Limit, over_limits, over_rule_limits, sent_back, trace_moves
from controlplane.soak.room import pending_beside_room

AUDITED_KINDS: Final = frozenset(
    {"Node", "Pod", "ReplicaSet", "Deployment", "StatefulSet", "PodDisruptionBudget", "EvictionRecord", "PlacementPlan"}
)


@dataclass(frozen=True, slots=True, kw_only=True)
class SoakRules:
    """What must hold. Times are in seconds.

    `limits` is keyed by `AuditedMove.budget`, and `rule_limits` by rule. `users` are Bayplan's, and `outsiders` others
    who evict. `longest_open` bounds how long a node may be closed, and a plan or record unfinished.
    """

    limits: Mapping[str, Sequence[Limit]]
    rule_limits: Mapping[str, Sequence[Limit]] = field(default_factory=dict)
    users: frozenset[str] = frozenset()
    outsiders: frozenset[str] = frozenset()
    longest_pending: float = 60.0
    no_return_within: float = 3600.0
    longest_surge: float = 900.0
    longest_open: float = 2100.0


@dataclass(frozen=True, slots=True)
class SoakAudit:
    """The violations found, one sentence each, and all of Bayplan's moves."""

    findings: tuple[str, ...]
    moves: tuple[AuditedMove, ...]


def audit_soak(
    changes: Sequence[ObjectRevision], calls: Sequence[AuditedRequest], rules: SoakRules, *, until: float
) -> SoakAudit:
    """Replay the changes of `AUDITED_KINDS` and the requests up to the time `until`, and return every violation."""
    unlimited = sys.maxsize  # `over_limits` knows which limits apply to which move
    basic = AuditRules(
        workload=unlimited,
        node=unlimited,
        cluster=unlimited,
        unready_may_go=True,  # a pod that does not serve leaves no gap
        users=rules.users,
        outsiders=rules.outsiders,
        longest_surge=rules.longest_surge,
    )
    granted = (call for call in calls if call.subresource == "eviction" and call.granted)
    audit = audit_evictions(changes, calls, basic)
    withdrawn = {uid for surge in audit.surges for uid in surge.withdrawn}
    moves = trace_moves(changes, evicted={call.uid for call in granted if call.user in rules.users} - withdrawn)
    findings = (
        *audit.findings,
        *(f"{move}, expected a record" for move in moves if move.done and move.rule == NO_RULE),
        *over_limits(moves, rules.limits),
        *over_rule_limits(moves, rules.rule_limits),
        *sent_back(moves, within=rules.no_return_within),
        *pending_beside_room(changes, longest=rules.longest_pending, until=until),
        *left_behind(changes, longest=rules.longest_open),
    )
    return SoakAudit(findings, tuple(moves))
