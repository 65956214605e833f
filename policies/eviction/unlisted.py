"""Divides a cycle's proposals between the namespaces in `enforce` and the others, which are only observed.

Real moves are chosen first, as if the others were out of scope. What they leave is then chosen from on paper.
"""

from collections.abc import Iterable, Iterator
from dataclasses import replace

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


def listed_refusals(outcomes: Iterable[Outcome], policy: Policy) -> Iterator[Outcome]:
    """Yield the outcomes without the refusals of pods that are only observed."""
    for one in outcomes:
        yield replace(one, refused=tuple(pair for pair in one.refused if policy.lists(pair[0].pod.namespace)))


def _is_about_unlisted(proposal: Proposal, policy: Policy) -> bool:
    return proposal.workload is not None and not policy.lists(proposal.workload.namespace)
