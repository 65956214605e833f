"""Divides a cycle's proposals between the namespaces in `enforce` and the others, which are only observed.

Real moves are chosen first, as if the others were out of scope. What they leave is then chosen from on paper.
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
            if listed := tuple(one for one in proposal.candidates if policy.lists(one.pod.namespace)):
                yield replace(proposal, candidates=listed)
        elif not _is_about_unlisted(proposal, policy):
            yield proposal


def unlisted_proposals(proposals: Iterable[Proposal], real: Iterable[Outcome], policy: Policy) -> Iterator[Proposal]:
    """Yield the rest of the proposals, except for the troubles that a real move answers."""
    moved = {(one.victim.candidate.pod.uid, one.proposal.rule) for one in real if one.victim}
    for proposal in proposals:
        if not proposal.candidates:
            if _is_about_unlisted(proposal, policy):
                yield proposal
        elif moved.isdisjoint((one.pod.uid, proposal.rule) for one in proposal.candidates) and (
            others := tuple(one for one in proposal.candidates if not policy.lists(one.pod.namespace))
        ):
            yield replace(proposal, candidates=others)


def is_observed_node(node: str, context: EvictionContext) -> bool:
    """Return whether no real move could take a pod off this node."""
    policy = context.policy
    return not any(
        policy.lists(pod.namespace) and not context.scope.always_exempt(pod)
        for pod in context.view.pods_on.get(node, ())
    )


def listed_refusals(outcomes: Iterable[Outcome], context: EvictionContext) -> Iterator[Outcome]:
    """Yield the outcomes of nodes without the refusals of what is only observed."""
    policy = context.policy
    for one in outcomes:
        if not is_observed_node(one.proposal.node or "", context):
            yield replace(one, refused=tuple(pair for pair in one.refused if policy.lists(pair[0].pod.namespace)))


def _is_about_unlisted(proposal: Proposal, policy: Policy) -> bool:
    return proposal.workload is not None and not policy.lists(proposal.workload.namespace)
