"""Finds the surges of pods that are no longer misplaced, and that are better undone than finished.

Moves for load are left alone: load that has lasted for minutes and dips for one cycle is not gone.
"""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from policies.eviction.context import EvictionContext
from policies.model.policy import Policy
from policies.rules.registry import RuleInput, rules_for
from policies.rules.repair.violations import CHECKS
from policies.surge.transitions import surge_of
from policies.values.evictions import CLOCKS_APART, EvictionRecord
from policies.values.pods import Pod
from policies.values.records import is_surging
from policies.values.surges import Cause, SurgePhase


def may_become_needless(record: EvictionRecord, policy: Policy) -> bool:
    """Return whether a record is of a single surge for placement whose replacement is still starting."""
    surge = record.surge
    settings = policy.rules.get(record.rule)
    if surge is None or surge.plan or surge.phase is not SurgePhase.DETACHED or settings is None:
        return False
    return record.verification.ready_at is None and (settings.must_last or type(settings) in CHECKS)


def needless_surges(context: EvictionContext) -> Iterator[EvictionRecord]:
    """Yield the records of the surges to undo. `context` must hold the whole cluster and all records."""
    surges = () if context.cluster.unreadable else context.view.records.where(is_surging)
    cheap = (
        record
        for record in surges
        if may_become_needless(record, context.policy) and _is_cheap_to_undo(record, context)
    )
    doubtful = [record for record in cheap if not _is_misplaced(record, context)]
    if not doubtful:
        return
    # A surge mends its own violation, and may mend or cause another's. So the pod must be well placed either way.
    without_any = _rewound(surges, context)
    for record in doubtful:
        if not _is_misplaced(record, without_any) and not _is_misplaced(record, _rewound([record], context)):
            yield record


def _is_cheap_to_undo(record: EvictionRecord, context: EvictionContext) -> bool:
    """Return whether only the old pod serves, and it can stay.

    A pod is spared once. If its trouble keeps coming back, moving away disturbs less than a surge each time.
    """
    pod = context.cluster.pods.get(record.pod_uid)
    view = context.view
    if pod is None or not pod.ready or pod.terminating or pod.detached is None:
        return False
    if record.node not in context.cluster.nodes or record.node in view.unusable or record.node in view.closed:
        return False
    spared = any(record.surge and record.surge.cause is Cause.HALTED for record in view.pod_records(pod.uid))
    return not spared and not any(new.ready for new in _newcomers(record, context))


def _newcomers(record: EvictionRecord, context: EvictionContext) -> list[Pod]:
    """Return the replacement, or while the record names none that lives, the pods that may be it."""
    pods = [pod for pod in context.view.pods_in(record.workload) if pod.uid != record.pod_uid and not pod.terminating]
    named = [pod for pod in pods if pod.uid == record.verification.replacement_uid]
    return named or [pod for pod in pods if pod.created_at >= surge_of(record).started_at - CLOCKS_APART]


def _rewound(records: Sequence[EvictionRecord], context: EvictionContext) -> EvictionContext:
    """Return the context as it would be if these surges had not begun."""
    pods = dict(context.cluster.pods)
    names = {record.name for record in records}
    for record in records:
        if record.pod_uid in pods:
            pods[record.pod_uid] = replace(pods[record.pod_uid], detached=None)
            for new in _newcomers(record, context):
                pods.pop(new.uid, None)
    others = context.view.records.without(names)
    return replace(context, cluster=replace(context.cluster, pods=pods), records=others)


def _is_misplaced(record: EvictionRecord, context: EvictionContext) -> bool:
    given = RuleInput(context.cluster, context.policy, None, context)
    settings = context.policy.rules[record.rule]
    if (pod := context.cluster.pods.get(record.pod_uid)) is None:
        return True
    if type(settings) in CHECKS:
        return CHECKS[type(settings)](settings).applies(pod, given.occupancy)
    rules = (rule for rule in rules_for(context.policy) if rule.name == record.rule)
    found = (candidate for rule in rules for proposal in rule.proposals(given) for candidate in proposal.candidates)
    # The rules for soft placement propose only some of a large workload's pods, so a sibling on its node stands for it.
    places = context.view.memo(
        (_is_misplaced, record.rule), lambda: {(candidate.workload, candidate.node) for candidate in found}
    )
    return (record.workload, record.node) in places
