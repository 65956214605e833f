"""Divides a cycle's proposals between the namespaces in `enforce` and the others, which are only observed.

Real moves are chosen first, as if the others were out of scope. What they leave is then chosen from on paper.

Observed moves never count against a real move, nor against its `eviction.maxRecords`, so there can be twice as
many records. A move for an objective is real only if both the service and the moved pod are in `enforce`. Real moves
still respect what an observed service tolerates.
"""

from collections.abc import Iterable, Iterator
from dataclasses import replace

from policies.eviction.context import EvictionContext
from policies.model.policy import Policy
from policies.values.evictions import Outcome, Proposal


def listed_proposals(proposals: Iterable[Proposal], policy: Policy) -> Iterator[Proposal]:
    """Yield the proposals from which real moves are chosen."""
    for proposal in proposals:
        if proposal.candidates:
            listed = tuple(candidate for candidate in proposal.candidates if policy.acts_in(candidate.pod.namespace))
            if listed:
                yield replace(proposal, candidates=listed)
        elif not _is_about_unlisted(proposal, policy):
            yield proposal


def unlisted_proposals(proposals: Iterable[Proposal], real: Iterable[Outcome], policy: Policy) -> Iterator[Proposal]:
    """Yield the rest of the proposals, except for the troubles that a real move answers."""
    moved = {(outcome.victim.candidate.pod.uid, outcome.proposal.rule) for outcome in real if outcome.victim}
    for proposal in proposals:
        if not proposal.candidates:
            if _is_about_unlisted(proposal, policy):
                yield proposal
        elif moved.isdisjoint((candidate.pod.uid, proposal.rule) for candidate in proposal.candidates):
            others = [candidate for candidate in proposal.candidates if not policy.acts_in(candidate.pod.namespace)]
            if others:
                yield replace(proposal, candidates=tuple(others))


def is_observed_node(node: str, context: EvictionContext) -> bool:
    """Return whether no real move could take a pod off this node."""
    policy = context.policy
    return not any(
        policy.acts_in(pod.namespace) and not context.scope.always_exempt(pod)
        for pod in context.view.pods_on.get(node, ())
    )


def listed_refusals(outcomes: Iterable[Outcome], context: EvictionContext) -> Iterator[Outcome]:
    """Yield the outcomes of nodes without the refusals of what is only observed."""
    policy = context.policy
    for outcome in outcomes:
        if not is_observed_node(outcome.proposal.node or "", context):
            listed = tuple(pair for pair in outcome.refused if policy.acts_in(pair[0].pod.namespace))
            yield replace(outcome, refused=listed)


def _is_about_unlisted(proposal: Proposal, policy: Policy) -> bool:
    return proposal.workload is not None and not policy.acts_in(proposal.workload.namespace)
