"""The rail that spaces out the restarts of a workload whose pods keep failing."""

from typing import Final

from policies.eviction.context import EvictionContext
from policies.eviction.rails.history import cool_down_seconds
from policies.eviction.replacement_health import CLOCKS_APART
from policies.values.evictions import Candidate, EvictionRecord, Refusal
from policies.values.formatting import format_count, format_duration
from policies.values.pods import Pod

BACK_OFF: Final = "back-off"
ATTEMPT: Final = "restart.attempt"  # evidence key: 1, plus the number of restarts in a row before that did not help


def check_back_off(candidate: Candidate, context: EvictionContext) -> Refusal | None:
    """If evicting a crashing or unready pod did not help, its workload's next such eviction waits.

    The wait is `eviction.coolDown`, and grows with each one in a row.
    """
    last = _unhelpful_restart(candidate.pod, context) if ATTEMPT in candidate.evidence else None
    if last is None:
        return None
    attempts = int(last.evidence[ATTEMPT])
    left = last.at + cool_down_seconds(context.policy.eviction.cool_down, times=attempts) - context.now
    if left <= 0:
        return None
    restarts = format_count(attempts, "restart")
    return Refusal(BACK_OFF, f"{restarts} in {last.workload} did not help; the next is in {format_duration(left)}")


def next_attempt(pod: Pod, context: EvictionContext) -> float:
    """Return the value of `ATTEMPT` for restarting a faulty pod now."""
    last = _unhelpful_restart(pod, context)
    return 1.0 if last is None else last.evidence[ATTEMPT] + 1


def _unhelpful_restart(pod: Pod, context: EvictionContext) -> EvictionRecord | None:
    """Return the workload's last restart of a faulty pod, unless it helped.

    It helped if the replacement is healthy and `pod`, which is faulty, already existed then.
    """
    ref = context.cluster.workload_of.get(pod.uid)
    records = context.view.workload_records(ref) if ref is not None else ()
    last = next((one for one in reversed(records) if ATTEMPT in one.evidence and one.counts), None)
    if last is None or pod.created_at >= last.at - CLOCKS_APART:
        return last
    seen = last.verification
    replacement = context.cluster.pods.get(seen.replacement_uid or "")
    healthy = seen.ready_at is not None if replacement is None else replacement.ready and replacement.health is None
    return None if healthy else last
