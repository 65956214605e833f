"""Decode the parts of a Job that decide whether it survives an eviction."""

from collections.abc import Iterable, Mapping
from typing import Any, Final

from policies.values.jobs import JobPhase, JobState, OnEviction
from policies.values.pods import CHECKPOINTS

_Raw = Mapping[str, Any]
_BUILT_IN: Final = "kubernetes.io/job-controller"
_DECIDED: Final = frozenset({"Complete", "Failed", "FailureTarget", "SuccessCriteriaMet"})
_DISRUPTED: Final = "DisruptionTarget"


def decode_job_state(raw: _Raw) -> JobState:
    """Read a Job's state, with the API server's defaults."""
    meta = raw["metadata"]
    spec = raw["spec"]
    status = raw.get("status") or {}
    succeeded = _count(status, "succeeded")
    per_index = spec.get("backoffLimitPerIndex")
    phase = _phase(raw, succeeded)
    wanted = int(spec.get("parallelism", 1))
    rules = (spec.get("podFailurePolicy") or {}).get("rules") or ()
    if phase in {JobPhase.ENDING, JobPhase.DRAINING}:
        wanted = int(status.get("active") or 0)
    elif spec.get("completions") is not None:
        wanted = max(0, min(wanted, int(spec["completions"]) - succeeded))
    named = spec.get("completionMode") == "Indexed" and bool(spec["template"]["spec"].get("subdomain"))
    return JobState(
        namespace=meta["namespace"],
        name=meta["name"],
        wanted=wanted,
        phase=phase,
        checkpoints=(meta.get("annotations") or {}).get(CHECKPOINTS) == "true",
        on_eviction=_on_eviction(rules),
        backoff_limit=int(spec.get("backoffLimit", 6 if per_index is None else 2**31 - 1)),
        backoff_limit_per_index=None if per_index is None else int(per_index),
        failed=_count(status, "failed"),
        terminating=int(status.get("terminating") or 0),
        awaits_exit=bool(rules) or spec.get("podReplacementPolicy") == "Failed",
        has_deadline=spec.get("activeDeadlineSeconds") is not None,
        has_peers=named and wanted > 1,
    )


def _count(status: _Raw, outcome: str) -> int:
    return int(status.get(outcome) or 0) + len((status.get("uncountedTerminatedPods") or {}).get(outcome) or ())


def _phase(raw: _Raw, succeeded: int) -> JobPhase:
    spec = raw["spec"]
    conditions = (raw.get("status") or {}).get("conditions") or ()
    decided = any(condition.get("type") in _DECIDED and condition.get("status") == "True" for condition in conditions)
    if decided or spec.get("suspend") or raw["metadata"].get("deletionTimestamp"):
        return JobPhase.ENDING
    if (spec.get("managedBy") or _BUILT_IN) != _BUILT_IN:
        return JobPhase.DELEGATED
    return JobPhase.DRAINING if succeeded and spec.get("completions") is None else JobPhase.RUNNING


def _on_eviction(rules: Iterable[_Raw]) -> OnEviction:
    """Return the worst action up to the first rule that surely matches. A program may answer SIGTERM with any code."""
    worst = OnEviction.IGNORE
    for rule in rules:
        patterns = {(pattern["type"], pattern.get("status") or "True") for pattern in rule.get("onPodConditions") or ()}
        matches = (_DISRUPTED, "True") in patterns
        if not matches and {name for name, _ in patterns} == {_DISRUPTED}:
            continue
        if rule["action"] == OnEviction.COUNT:
            worst = OnEviction.COUNT
        elif rule["action"] != OnEviction.IGNORE:
            return OnEviction.FAIL
        if matches:
            return worst
    return OnEviction.COUNT
