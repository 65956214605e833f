"""Keeps a refusal from advising an opt-in that would not free the pod."""

from dataclasses import replace

from policies.eviction.checks.order import RefusalDuration, checks_for
from policies.eviction.context import EvictionContext
from policies.eviction.remedies import LIFTED_BY_OPT_IN, opted_in
from policies.eviction.verdict.surge_or_evict import find_protections
from policies.values.evictions import Candidate, Refusal
from policies.values.messages import cause_of, with_cause
from policies.values.pods import MOVE_FOR_LOAD
from policies.values.surges import SURGE


def with_whole_advice(refusal: Refusal, candidate: Candidate, context: EvictionContext) -> Refusal:
    """If a refusal names the opt-in, add what would still keep the pod once its workload has that."""
    if refusal.check not in LIFTED_BY_OPT_IN or MOVE_FOR_LOAD not in refusal.message:
        return refusal
    pod = candidate.pod
    named = tuple(annotation for annotation in (MOVE_FOR_LOAD, SURGE) if annotation in refusal.message)
    if own := next((name for name in named if pod.annotations.get(name, "true") != "true"), None):
        rest: str | None = f"the pod's own annotation {own} overrides its workload's"
    else:
        key = with_whole_advice, context.section, candidate.rule, pod.owner or pod.uid, named
        rest = context.view.memo(key, lambda: _find_rest(candidate, named, context))
    if rest is None:
        return refusal
    message = f"{refusal.message}; that alone would not free it: {rest}"
    return replace(refusal, message=with_cause(message, cause_of(refusal.message)))


def _find_rest(candidate: Candidate, annotations: tuple[str, ...], context: EvictionContext) -> str | None:
    pod = candidate.pod
    for annotation in annotations:
        pod = opted_in(pod, annotation)
    changed = replace(candidate, pod=pod)
    # Advice is worth no request to the API server.
    offline = replace(context, surge_obstacle=lambda _: None, autoscaler_of=lambda _: None)
    checks = (check for check in checks_for(changed) if check.lasts or check.duration is RefusalDuration.LASTING)
    found = find_protections(changed, offline, checks, surge_first=True)
    return next((one.refusal.message for one in found if one.hold is RefusalDuration.LASTING), None)
