"""Everything that the auditor checks in a soak."""

import sys
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import Final

from controlplane.findings import Finding
from controlplane.judge import AuditRules, audit_evictions
from controlplane.observer import AuditedRequest, ObjectRevision
from controlplane.soak.leftovers import left_behind
from controlplane.soak.moves import (
    NO_RULE,
    AuditedMove,
    Limit,
    over_limits,
    over_max_surge,
    over_rule_limits,
    sent_back,
    trace_moves,
)
from controlplane.soak.room import pending_beside_room

AUDITED_KINDS: Final = frozenset(
    {"Node", "Pod", "ReplicaSet", "Deployment", "StatefulSet", "PodDisruptionBudget", "EvictionRecord", "PlacementPlan"}
)


@dataclass(frozen=True, slots=True, kw_only=True)
class SoakRules:
    """What must hold. Times are in seconds.

    `limits` is keyed by `AuditedMove.budget`, and `rule_limits` by rule. `users` are Bayplan's, and `outsiders` others
    who evict. `longest_open` bounds how long a node may be closed, and a plan, record or hold unfinished. `held` has
    the UIDs of the pods for which a drain has waited. The rules in `apart` have only these limits, and use up no other.
    So do the surges of the rules in `fixes`.
    A pod may stay detached for `longest_rollback` past its own deadline, and for `longest_hold` more if it is `held`.
    """

    limits: Mapping[str, Sequence[Limit]]
    rule_limits: Mapping[str, Sequence[Limit]] = field(default_factory=dict)
    apart: Mapping[str, Sequence[Limit]] = field(default_factory=dict)
    fixes: Mapping[str, Sequence[Limit]] = field(default_factory=dict)
    users: frozenset[str] = frozenset()
    outsiders: frozenset[str] = frozenset()
    held: frozenset[str] = frozenset()
    longest_pending: float = 60.0
    no_return_within: float = 3600.0
    longest_rollback: float = 240.0  # a restart of the descheduler, a wait for the ReplicaSet, and a retry
    longest_hold: float = 0.0
    longest_open: float = 2100.0


@dataclass(frozen=True, slots=True)
class SoakAudit:
    """The violations found, and all of Bayplan's moves."""

    violations: tuple[Finding, ...]
    moves: tuple[AuditedMove, ...]

    @property
    def findings(self) -> tuple[str, ...]:
        """The violations, one sentence each."""
        return tuple(one.text for one in self.violations)


def audit_soak(
    changes: Sequence[ObjectRevision], calls: Sequence[AuditedRequest], rules: SoakRules, *, until: float
) -> SoakAudit:
    """Replay the changes of `AUDITED_KINDS` and the requests up to the time `until`, and return every violation."""
    unlimited = sys.maxsize  # `over_limits` knows which limits apply to which move
    basic = AuditRules(
        workload=unlimited,
        node=unlimited,
        cluster=unlimited,
        unready_may_go=True,  # a pod that does not serve causes no downtime
        users=rules.users,
        outsiders=rules.outsiders,
        longest_overdue=rules.longest_rollback,
        longest_hold=rules.longest_hold,
        held=rules.held,
    )
    granted = (call for call in calls if call.subresource == "eviction" and call.granted)
    audit = audit_evictions(changes, calls, basic)
    withdrawn = {uid for surge in audit.surges for uid in surge.withdrawn}
    evicted = {call.uid for call in granted if call.user in rules.users} - withdrawn
    moves = trace_moves(changes, evicted=evicted, held=rules.held)
    limited = [
        move for move in moves if move.rule not in rules.apart and not (move.surged and move.rule in rules.fixes)
    ]
    others = (
        *(f"{move}, expected a record" for move in moves if move.done and move.rule == NO_RULE),
        *over_limits(limited, rules.limits),
        *over_rule_limits(moves, {**rules.apart, **rules.fixes}),
        *over_max_surge(moves),
        *over_rule_limits(moves, rules.rule_limits),
        *pending_beside_room(changes, longest=rules.longest_pending, until=until),
        *left_behind(changes, longest=rules.longest_open),
    )
    returns = sent_back(moves, within=rules.no_return_within)
    return SoakAudit((*audit.violations, *returns, *map(Finding, others)), tuple(moves))
