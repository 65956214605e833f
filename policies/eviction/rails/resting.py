"""The rail that stops a rule for a while after several of its moves were in vain."""

from collections.abc import Iterator
from typing import Final

from policies.eviction.benefit import is_for_load, verdict_of
from policies.eviction.context import EvictionContext
from policies.values.evictions import Candidate, Refusal, Verdict
from policies.values.formatting import format_count, format_duration

RESTING: Final = "resting"
REMEMBER_FOR: Final = 86_400.0
_REST: Final = 1800.0  # seconds; arbitrary: with the hour that a verdict takes, one trial in 90 minutes


def check_resting(candidate: Candidate, context: EvictionContext) -> Refusal | None:
    """A rule rests for 30 minutes once `eviction.restAfter` of its moves in a row were in vain within a day.

    It then tries again, and rests anew unless that move helps.
    """
    return _rest(candidate.rule, context)


def resting_rules(context: EvictionContext) -> Iterator[Refusal]:
    """Yield a refusal for each rule that is resting."""
    if context.policy.eviction.rest_after:
        yield from filter(None, (_rest(rule, context) for rule in sorted(context.view.records_by_rule)))


def _rest(rule: str, context: EvictionContext) -> Refusal | None:
    most = context.policy.eviction.rest_after
    if not most:
        return None
    in_vain, judged_at = 0, 0.0
    for record in reversed(context.view.records_by_rule.get(rule, ())):
        benefit = record.verification.benefit
        if record.at < context.now - REMEMBER_FOR or verdict_of(record) is Verdict.HELPED:
            break
        if benefit is None or not is_for_load(record):
            continue
        in_vain += benefit.verdict is Verdict.IN_VAIN
        if benefit.verdict is Verdict.IN_VAIN or not benefit.final:  # the latter is a trial that has not helped so far
            judged_at = max(judged_at, benefit.at)
    left = judged_at + _REST - context.now
    if in_vain < most or left <= 0:
        return None
    message = (
        f"rule {rule} rests for another {format_duration(left)} after {format_count(in_vain, 'move')} in vain in a row "
        f"(eviction.restAfter is {most})"
    )
    return Refusal(RESTING, message)
