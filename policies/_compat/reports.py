"""Reads the reports of earlier releases, which gave a cause only in these words."""

import re
from typing import Final

from policies.model.policy import Policy
from policies.values.messages import RemarkCause
from policies.values.status import CauseKind

_CUT_OFF_AT: Final = 512
_REMARKS: Final = {
    "are served only on loopback": RemarkCause.WITHHELD,
    "have not been checked yet": RemarkCause.UNCHECKED,
    "the clock of Prometheus": RemarkCause.CLOCK_SKEW,
    "gave (0|no) series": RemarkCause.NO_SERIES,
    "of this cluster": RemarkCause.FOREIGN_SERIES,
    "no fresh sample": RemarkCause.STALE,
    "kubelets cannot be read": RemarkCause.KUBELETS_UNREADABLE,
    "no pressure is reported": RemarkCause.NO_PRESSURE,
    "no series for": RemarkCause.GAPS,
}


def earlier_cause_kind(cause: str) -> CauseKind:
    """Return what a report would have as `causeKind` today."""
    if cause.startswith("paused by "):
        return CauseKind.PAUSE_COMMAND
    whole = cause.rpartition("; ")[0] if len(cause) >= _CUT_OFF_AT else cause
    if all(part.endswith("not listed yet") for part in whole.split("; ")):
        return CauseKind.LISTING
    return CauseKind.NO_HISTORY if "not enough history" in cause else CauseKind.OTHER


def earlier_remark_cause(remark: str) -> RemarkCause | None:
    """Return what `/readyz` would have in `remarkCauses` today, or None if only the policy can tell."""
    return next((cause for words, cause in _REMARKS.items() if re.search(words, remark)), None)


def was_about_signals(remark: str, policy: Policy) -> bool:
    """Return whether a remark without a cause names one of a policy's queries, or their source."""
    names = ("signals", "slo/", *(f"{name}." for name in policy.signals.resources))
    sources = ("Prometheus", "metrics-server", "kubelet", "signals.prometheus", policy.signals.prometheus.url)
    return remark.startswith(names) or any(word in remark for word in sources)
