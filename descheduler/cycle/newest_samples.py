"""Reads the newest samples of the nodes that are about to give up a pod, and of no others."""

from collections.abc import Iterable, Sequence
from dataclasses import dataclass, field

from descheduler.cycle.state import without_destination
from policies.rules.analysis import SignalAnalysis
from policies.rules.ended_load import check_load_lasts, nodes_to_confirm, without_ended_load
from policies.values.evictions import Candidate, Outcome, Proposal, Refusal
from policies.values.signals import SignalHistory
from sources.signals.reader import NewestSampleReader


@dataclass(frozen=True, slots=True)
class NewestSamples:
    """The samples as of `at`. A node's earlier ones are read only if a move is about to be called off."""

    analysis: SignalAnalysis
    reader: NewestSampleReader
    at: float
    _by_node: dict[str, SignalHistory] = field(default_factory=dict)
    _without_past: dict[str, set[str]] = field(default_factory=dict)  # nodes by resource

    def first_refusal(self, candidates: Sequence[Candidate]) -> Refusal | None:
        """Return why one of these moves is called off, or None if none is."""
        for resource, nodes in nodes_to_confirm(candidates, self.analysis).items():
            if unread := nodes - self._by_node.keys():
                self._read(resource, unread, span=0.0)
                self._without_past.setdefault(resource, set()).update(unread)
        if self._check(candidates) is None:
            return None
        while self._without_past:  # it can only show that a dip is a usual one, and costs fifty times as much
            self._read(*self._without_past.popitem(), span=self.analysis.policy.history_span)
        return self._check(candidates)

    def _read(self, resource: str, nodes: set[str], *, span: float) -> None:
        self._by_node.update(dict.fromkeys(nodes, self.reader.newest(resource, self.at, nodes=nodes, span=span)))

    def _check(self, candidates: Sequence[Candidate]) -> Refusal | None:
        refusals = (check_load_lasts(candidate, self.analysis, self._by_node) for candidate in candidates)
        return next(filter(None, refusals), None)

    def call_off(self, proposals: Iterable[Proposal], outcomes: Sequence[Outcome]) -> list[Proposal]:
        """Return the proposals to choose from again if a move or a relief plan is called off; otherwise none."""
        moving = [outcome.victim.candidate for outcome in outcomes if outcome.victim is not None]
        plan = self.analysis.policy.plan
        for outcome in outcomes:
            planned = without_destination(outcome) if plan.relief else ()
            moving += [candidate for candidate, _ in outcome.refused if candidate.pod.uid in planned]
        return [*without_ended_load(proposals, self.analysis, self._by_node)] if self.first_refusal(moving) else []
