"""Defines the `Rule` type, and lists the built-in rules in the order in which their proposals are checked."""

from collections.abc import Callable, Iterable
from dataclasses import dataclass, replace
from functools import partial
from typing import Final

from policies.eviction.rules import buoyancy, soft_slo
from policies.eviction.rules.analysis import SignalAnalysis
from policies.model.policy import Policy
from policies.values.cluster import Cluster
from policies.values.evictions import PlacementGain, Proposal


@dataclass(frozen=True, slots=True)
class RuleInput:
    """The input to an eviction rule.

    `analysis` is None if there is no signal history. Even when it is present, individual values may be missing.
    """

    cluster: Cluster
    policy: Policy
    analysis: SignalAnalysis | None

    @property
    def signals(self) -> SignalAnalysis:
        """The signal analysis. Only a rule that sets `needs_signals` may rely on it."""
        if self.analysis is None:
            raise LookupError("no signals available: a rule that reads them must declare needs_signals")
        return self.analysis


@dataclass(frozen=True, slots=True, kw_only=True)
class Rule:
    """An eviction rule, which proposes pods to move.

    Rails, limits and feasibility checks apply to the candidates of every rule. A rule with `needs_signals` is skipped
    if there is no signal history. `gain` tests whether a destination is an improvement. If it is None, measured
    headroom decides, and both the source and the destination must be fully measured.
    """

    name: str
    propose: Callable[[RuleInput], Iterable[Proposal]]
    needs_signals: bool = True
    gain: PlacementGain | None = None

    def proposals(self, given: RuleInput) -> tuple[Proposal, ...]:
        """Return the rule's proposals, with the rule's name and `gain` set on each candidate."""
        if self.needs_signals and given.analysis is None:
            return ()
        mark = partial(replace, rule=self.name, gain=self.gain, needs_extender=self.needs_signals)
        return tuple(replace(one, candidates=tuple(map(mark, one.candidates))) for one in self.propose(given))


# A breached objective comes first, so that contention alone does not use up the limits before it.
RULES: Final = (
    Rule(name=soft_slo.NAME, propose=lambda given: soft_slo.propose(given.signals)),
    Rule(name=buoyancy.NAME, propose=lambda given: buoyancy.propose(given.signals)),
)
