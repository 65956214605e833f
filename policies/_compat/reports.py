"""Reads the reports of earlier releases, which gave a cause only in these words."""

from typing import Final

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
