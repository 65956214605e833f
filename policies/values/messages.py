"""Messages that carry a typed cause, so that no code has to read their words.

They are strings. Formatting one drops its cause, and so does JSON: use `prefixed`, and store the cause in a field of
its own.
"""

import re
from collections.abc import Collection
from enum import StrEnum
from typing import Final

# The words in which earlier releases stored each cause. They must not follow today's messages.
_STORED_WORDS: Final = {
    # Remarks in /readyz
    "withheld": "are served only on loopback",
    "unchecked": "have not been checked yet",
    "clock-skew": "the clock of Prometheus",
    "no-series": "gave (0|no) series",
    "foreign-series": "of this cluster",
    "stale": "no fresh sample",
    "kubelets-unreadable": "kubelets cannot be read",
    "no-pressure": "no pressure is reported",
    "gaps": "no series for",
    # Holds
    "not-scheduled": "is not scheduled$",
    "not-ready": "is not Ready$",
    # Decisions in a report
    "out-of-reach": "(?s)a dry run of the patch failed.*bayplan-reach",
    "owners-refused": "(?s)a dry run of the patch failed.*ownerRef",
    "patch-failed": "a dry run of the patch failed",
    # Enrolment
    "not-labelled": "^no namespace eligible for enrolment",
}


class RemarkCause(StrEnum):
    """What a failure of signals, or another remark in `/readyz`, is about."""

    NO_SERIES = "no-series"
    FOREIGN_SERIES = "foreign-series"  # none belongs to an object of this cluster
    GAPS = "gaps"  # some objects have no series
    STALE = "stale"
    KUBELETS_UNREADABLE = "kubelets-unreadable"
    NO_PRESSURE = "no-pressure"
    CLOCK_SKEW = "clock-skew"
    UNCHECKED = "unchecked"  # the check of the queries is still to come
    SIGNALS = "signals"  # any other trouble with a query or its source
    WITHHELD = "withheld"
    OTHER = "other"


class WaitCause(StrEnum):
    """What is wrong with the replacement that a held eviction waits for."""

    NOT_SCHEDULED = "not-scheduled"
    NOT_READY = "not-ready"


class PatchCause(StrEnum):
    """Why a dry run of detaching a pod failed."""

    OWNERS_REFUSED = "owners-refused"
    OUT_OF_REACH = "out-of-reach"
    WEBHOOK_DENIED = "webhook-denied"
    PATCH_FAILED = "patch-failed"


class CheckCause(StrEnum):
    """Why Bayplan could not find out whether a pod can surge."""

    API_ERROR = "api-error"


class IdleCause(StrEnum):
    """Whether the webhook for drains lets every eviction pass, and why."""

    NOT_IDLE = "not-idle"
    BLIND = "blind"
    HALTED = "halted"


class EnrolmentCause(StrEnum):
    """Why enrolment was not known to work, as earlier releases stored it."""

    NOT_LABELLED = "not-labelled"


class Message(str):  # noqa: SLOT000  # a string's subclass can have no slots
    """A text with its cause. `finding` is the text without the advice or remarks at its end, if it has any."""

    cause: StrEnum | None = None
    finding: str = ""


def with_cause(text: str, cause: StrEnum | None) -> str:
    """Return a text that carries a cause, also to another process."""
    message = Message(text)
    message.cause = cause
    return message


def cause_of(text: str | None) -> StrEnum | None:
    return text.cause if isinstance(text, Message) else None


def with_advice(text: str, advice: str) -> str:
    """Return `text; advice`, which still knows the finding that it began with."""
    message = Message(f"{text}; {advice}")
    message.cause = cause_of(advice) or cause_of(text)
    message.finding = finding_of(text)
    return message


def finding_of(text: str) -> str:
    """Return a text without its advice."""
    return (isinstance(text, Message) and text.finding) or text


def prefixed(subject: str, text: str) -> str:
    return with_cause(f"{subject}: {text}", cause_of(text))


def decode_message(text: str, stored: object, kind: type[StrEnum]) -> str:
    """Return a text with its `stored` cause. An earlier release stored none, and its CRDs drop it."""
    name = stored or _cause_in(text, among=[*kind])
    return next((with_cause(text, cause) for cause in kind if cause == name), text)


def _cause_in(text: str, *, among: Collection[str]) -> str | None:
    return next((cause for cause, words in _STORED_WORDS.items() if cause in among and re.search(words, text)), None)


def patch_failure_in(texts: Collection[str]) -> str:
    """Return the part of a decision's texts that says why a dry run failed, for reports that store no `patchCause`."""
    words = _STORED_WORDS[PatchCause.PATCH_FAILED]
    return next(filter(None, ("".join(text.partition(words)[1:]) for text in texts)), "")


def naming(name: object) -> re.Pattern[str]:
    """Return the pattern of an object's whole name, wherever a message has it."""
    return re.compile(rf"(?<![-\w./]){re.escape(str(name))}(?![-\w/]|\.\w)")


def without_pod_name(message: str, pod: object) -> str:
    """Return a message for a line that has named the pod already."""
    return naming(pod).sub("the pod", message.removeprefix(f"{pod}: "))
