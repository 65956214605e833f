"""Paces the look at overloaded nodes of which no pod can move. That may last for days, and each look queries pods.

With `signals.calmStep`, a node whose pods have all been refused for three calm steps is looked at once in a calm step,
and after sixty once in five. The cycles between repeat its refusals and top users, without Events on pods. The wait
ends when a safety check lets go of a pod, the node's pods or the policy change, or its score rises by 10 points.
"""

from collections.abc import Hashable, Iterable, Iterator, Mapping
from dataclasses import dataclass, replace
from typing import Final, NamedTuple

from descheduler.cycle.state import CycleState, rules_for_nodes
from policies.eviction.checks.order import CHECK_NAMED
from policies.eviction.checks.work import WORK_IN_PROGRESS
from policies.eviction.context import EvictionContext
from policies.eviction.verdict.intents import NO_SUITABLE_NODE
from policies.rules.analysis import SignalAnalysis, nodes_to_relieve
from policies.rules.load.memory import PAGE_CACHE
from policies.rules.load.saturated_nodes import NO_HISTORY, THIN_COVERAGE
from policies.rules.load.throttling import OWN_LIMIT
from policies.values.evictions import Candidate, ObstacleKind, Outcome

# In calm steps: from when on a node waits for one, and from when on for several.
_STUCK_AFTER: Final = 3
_LONG_STUCK_AFTER: Final = 60
_LONGEST_WAIT: Final = 5
_NOTABLE_RISE: Final = 0.1  # of a score


@dataclass(frozen=True, slots=True, kw_only=True)
class _Look:
    """What a look at a node found, and under which circumstances."""

    at: float
    outcomes: tuple[Outcome, ...]
    circumstances: Hashable
    scores: Mapping[str, float]


class _Contexts(NamedTuple):
    """The contexts in which a cycle's candidates were refused."""

    own: EvictionContext
    observer: EvictionContext
    hypothetical: EvictionContext

    def of(self, candidate: Candidate) -> EvictionContext:
        if candidate.hypothetical:
            return self.hypothetical
        return self.own if self.own.policy.acts_in(candidate.pod.namespace) else self.observer


class StuckNodes:
    """Under `Policy.skips_stuck_nodes`, repeats a stuck node's refusals until its turn comes or the node changes."""

    def __init__(self, policy_hash: str) -> None:
        self.policy_hash = policy_hash
        self._since: dict[str, float] = {}
        self._looks: dict[str, _Look] = {}

    def repeated(self, seen: SignalAnalysis, context: EvictionContext) -> Iterator[Outcome]:
        """Yield the outcomes of the nodes that need no new look."""
        observer = replace(context, observing=True)
        contexts = _Contexts(context, observer, replace(observer, hypothetical=True))
        for node in sorted(nodes_to_relieve(seen) & self._looks.keys()):
            if not (self._is_due(node, seen) or _has_changed(node, self._looks[node], seen)):
                outcomes = [_still_refused(outcome, contexts) for outcome in self._looks[node].outcomes]
                yield from filter(None, outcomes) if all(outcomes) else ()

    def note(self, outcomes: Iterable[Outcome], state: CycleState) -> None:
        """Take the outcomes of the nodes that a cycle has looked at."""
        seen = state.analysis
        now = state.cluster.now
        if seen is None or state.troubles or state.mixed is not None:  # these must show in every cycle
            self._looks = {}
            return
        rules = {rule.name for rule in rules_for_nodes(state.policy)}
        by_node = dict[str, list[Outcome]]()
        giving = set[str]()
        observed = set[str]()
        for outcome in outcomes:
            if outcome.victim is not None:
                chosen = outcome.victim.candidate
                (giving if state.policy.acts_in(chosen.pod.namespace) else observed).add(chosen.node)
            if outcome.proposal.rule in rules and outcome.proposal.node is not None and not _waits_for_samples(outcome):
                by_node.setdefault(outcome.proposal.node, []).append(outcome)
        stuck = seen.passed_over.union(by_node) - giving
        self._since = {node: self._since.get(node, now) for node in stuck}
        self._looks = {node: self._looks[node] for node in self._looks.keys() & seen.passed_over & stuck}
        for node in by_node.keys() - giving - observed:
            scores = seen.contention.scores_on(node)
            circumstances = _circumstances(node, seen)
            self._looks[node] = _Look(at=now, outcomes=(*by_node[node],), circumstances=circumstances, scores=scores)

    def _is_due(self, node: str, seen: SignalAnalysis) -> bool:
        """All nodes have their turn at the same moments, and so share the queries."""
        now = seen.cluster.now
        step = seen.policy.signals.calm_step
        steps = (now - self._since[node]) / step
        rests = steps >= _LONG_STUCK_AFTER and not any(map(_may_end_unseen, self._looks[node].outcomes))
        wait = step * (_LONGEST_WAIT if rests else 1)
        return steps < _STUCK_AFTER or now // wait != self._looks[node].at // wait


def _waits_for_samples(outcome: Outcome) -> bool:
    """Return whether too little was measured to look at a node, as after a restart. That node is not stuck."""
    refusal = outcome.proposal.refusal
    return refusal is not None and refusal.check in {NO_HISTORY, THIN_COVERAGE}


def _may_end_unseen(outcome: Outcome) -> bool:
    """Return whether a refusal waits for something that only a look shows: a destination, a sample or another surge."""
    if (whole := outcome.proposal.refusal) is not None:
        return whole.check not in {OWN_LIMIT, PAGE_CACHE}
    return any(
        refusal.check in NO_SUITABLE_NODE
        or (refusal.no_surge is not None and refusal.no_surge.kind is ObstacleKind.BUSY)
        for _, refusal in outcome.refused
    )


def _circumstances(node: str, seen: SignalAnalysis) -> Hashable:
    pods = frozenset((pod.uid, pod.ready, pod.terminating) for pod in seen.bound_pods.on(node))
    return pods, seen.contention.contested_on(node)


def _has_changed(node: str, look: _Look, seen: SignalAnalysis) -> bool:
    return look.circumstances != _circumstances(node, seen) or any(
        score - look.scores.get(name, 0.0) > _NOTABLE_RISE for name, score in seen.contention.scores_on(node).items()
    )


def _still_refused(outcome: Outcome, contexts: _Contexts) -> Outcome | None:
    """Run the safety checks that refused once more, which needs no query. Return None if one has let go."""
    refused = []
    for candidate, before in outcome.refused:
        context = contexts.of(candidate)
        check = CHECK_NAMED.get(before.check)
        pod = context.cluster.pods[candidate.pod.uid]
        present = candidate if pod is candidate.pod else replace(candidate, pod=pod)
        if (refusal := before if check is None else check.run(present, context)) is None:
            return None
        # The safety check alone does not say why there is no surge. Nor does it know a worker's usage without a query.
        earlier_says_more = before.no_surge is not None or before.check == WORK_IN_PROGRESS
        refused.append((present, before if earlier_says_more else refusal))
    return replace(outcome, refused=tuple(refused))
