"""Reads the reports of earlier releases, which gave a cause only in these words."""

from collections.abc import Mapping
from typing import Any, Final

from policies.model.policy import Policy
from policies.values.status import CauseKind

_CUT_OFF_AT: Final = 512


def earlier_cause_kind(cause: str) -> CauseKind:
    """Return what a report would have as `causeKind` today."""
    if cause.startswith("paused by "):
        return CauseKind.PAUSE_COMMAND
    whole = cause.rpartition("; ")[0] if len(cause) >= _CUT_OFF_AT else cause
    if all(part.endswith("not listed yet") for part in whole.split("; ")):
        return CauseKind.LISTING
    return CauseKind.NO_HISTORY if "not enough history" in cause else CauseKind.OTHER


def repeats_trouble(status: Mapping[str, Any]) -> bool:
    """Return whether a report's cause of the kind `other` would be a `run-error` today."""
    troubles = (status.get("lastRun") or {}).get("troubles") or {}
    return any(text in (status.get("cause") or "") for text in troubles.values())


def was_about_signals(remark: str, policy: Policy) -> bool:
    """Return whether a remark without a cause names one of a policy's queries, or their source."""
    names = ("signals", "slo/", *(f"{name}." for name in policy.signals.resources))
    sources = ("Prometheus", "metrics-server", "kubelet", "signals.prometheus", policy.signals.prometheus.url)
    return remark.startswith(names) or any(word in remark for word in sources)
