"""What a rule is, and the shipped rules in the order in which their proposals are checked."""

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
    """What a rule decides on. `analysis` is None without signal history; values in it may be missing."""

    cluster: Cluster
    policy: Policy
    analysis: SignalAnalysis | None

    @property
    def signals(self) -> SignalAnalysis:
        """The analysis, for a rule that declares `needs_signals`."""
        if self.analysis is None:
            raise LookupError("no signals available: a rule that reads them must declare needs_signals")
        return self.analysis


@dataclass(frozen=True, slots=True, kw_only=True)
class Rule:
    """A reason to move pods. Rails, limits and feasibility apply to the candidates of every rule.

    A rule that `needs_signals` is skipped without signal history. `gain` says which destinations are an improvement;
    None means measured headroom, for which source and destination must both be measured in full.
    """

    name: str
    propose: Callable[[RuleInput], Iterable[Proposal]]
    needs_signals: bool = True
    gain: PlacementGain | None = None

    def proposals(self, given: RuleInput) -> tuple[Proposal, ...]:
        """Return the rule's proposals, with its name and its gain on each candidate."""
        if self.needs_signals and given.analysis is None:
            return ()
        mark = partial(replace, rule=self.name, gain=self.gain, needs_extender=self.needs_signals)
        return tuple(replace(one, candidates=tuple(map(mark, one.candidates))) for one in self.propose(given))


# A breached objective comes first, so that contention alone does not use up the limits before it.
RULES: Final = (
    Rule(name=soft_slo.NAME, propose=lambda given: soft_slo.propose(given.signals)),
    Rule(name=buoyancy.NAME, propose=lambda given: buoyancy.propose(given.signals)),
)
