"""Describes the moves under way and the finished ones, each with a sentence on its progress or effect."""

from collections import Counter
from collections.abc import Sequence
from typing import Any, Final

from policies.eviction.benefit import describe_effect, is_for_load, verdict_of
from policies.values.evictions import Action, EvictionRecord, Landing, RecordState, Verdict
from policies.values.plans import Plan
from sources.kube.decode.fields import rfc3339

_MOST_FINISHED: Final = 20
_OUTCOMES: Final = {Verdict.HELPED: "helped", Verdict.IN_VAIN: "in vain", Verdict.UNKNOWN: "not judged"}


def describe_moves(records: Sequence[EvictionRecord], *, acting: bool = False) -> dict[str, Any]:
    """Return the moves under way, the last finished ones, and the outcomes of all that still have a record.

    While Bayplan is `acting`, real moves come first, or those observed in unlisted namespaces would crowd them out.
    """
    newest = sorted(records, key=lambda record: record.at, reverse=True)
    finished = [record for record in newest if not _is_under_way(record)]
    last = sorted(finished, key=lambda record: acting and record.state is RecordState.OBSERVED)
    return {
        "underWay": [_move(record, "under way", _progress(record)) for record in newest if _is_under_way(record)],
        "last": [_move(record, *_outcome(record)) for record in last[:_MOST_FINISHED]],
        "outcomes": dict(Counter(_outcome(record)[0] for record in finished).most_common()),
        "since": rfc3339(finished[-1].at) if finished else None,
    }


def describe_plan(plan: Plan) -> dict[str, Any]:
    done = plan.progress.placed + plan.progress.moved + plan.progress.evicted
    return {
        "name": plan.name,
        "trigger": plan.trigger,
        "cause": plan.cause,
        "phase": plan.phase,
        "steps": len(plan.entries),
        "done": done,
    }


def _is_under_way(record: EvictionRecord) -> bool:
    return record.surging or record.awaits_replacement


def _move(record: EvictionRecord, outcome: str, message: str) -> dict[str, Any]:
    benefit = record.verification.benefit
    expected = record.destination if _is_under_way(record) or record.state is RecordState.OBSERVED else None
    return {
        "record": record.name,
        "at": rfc3339(record.at),
        "pod": f"{record.namespace}/{record.pod}",
        "rule": record.rule,
        "reason": record.reason,
        "from": record.node,
        "to": record.verification.node or expected,
        "outcome": outcome,
        "message": message,
        "overloadRemoved": dict(benefit.removed) if benefit and benefit.seconds else None,
    }


def _progress(record: EvictionRecord) -> str:
    if record.surging and record.surge is not None:
        return record.surge.message or "the replacement starts first"
    if record.state is not RecordState.ACCEPTED:
        return f"the eviction is not confirmed: {record.answer or 'no answer yet'}"
    if record.verification.ready_at is not None:
        return "evicted; checking that the replacement stays Ready"
    return "evicted; waiting for a Ready replacement"


def _outcome(record: EvictionRecord) -> tuple[str, str]:
    """Return in a word or two how a move ended, and the details."""
    seen = record.verification
    if record.state is RecordState.OBSERVED:
        return "only observed", record.reason
    if not record.happened:
        return ("undone", record.surge.message) if record.surge else ("refused", record.answer)
    if record.action is Action.CLEAN_UP:
        return "removed", record.reason
    if record.action is Action.RESTART and seen.landing is not Landing.TIMED_OUT:
        return "restarted", record.reason
    verdict = verdict_of(record)
    details = "" if seen.landing in {Landing.MOVED, Landing.PENDING} else seen.landing.in_words
    if verdict is Verdict.UNKNOWN and not is_for_load(record):
        return "moved", details or record.reason
    if not details and seen.benefit is not None:
        details = describe_effect(record, seen.benefit)
        if not seen.benefit.final and verdict is not Verdict.HELPED:
            details += " so far"
    elif not details and record.has_long_grace and seen.left_at is None:
        details = f"judged once the old pod has gone; its grace period ends at {rfc3339(record.gone_by)}"
    return _OUTCOMES[verdict], details or "moved, but its effect is not measured so far"
