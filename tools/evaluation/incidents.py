"""Reports the incidents of services that run in this process, as in the simulator and in unit tests.

It wraps a few methods instead of adding a log handler, because commands and experiments replace the handlers, and some
switch logging off.

An incident fails the soak, the other long runs and the evaluation. Where these kill a descheduler, only the failed
calls of that dead process are excused. Where they drop a node's samples, only the missing samples are, until four
minutes after their return.
"""

import functools
import logging
import sys
import threading
import traceback
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from http import HTTPStatus
from typing import Any, Final
from weakref import WeakKeyDictionary, WeakSet

import flask

from controlplane.incidents.collecting import Collector, collecting, fail_on, report
from controlplane.incidents.kinds import Incident, IncidentKind, is_normal_blindness, is_own_error
from descheduler.cycle.cycle import Cycle
from descheduler.reporting.decisions import CycleResult
from policies.model.loading import LoadedPolicy
from policies.values.status import CauseKind, State

_FIRST_RATES_AFTER: Final = 120.0  # seconds until metrics-server or the kubelets have given the first rates
_LOG_LEVELS: Final = {"warning": logging.WARNING, "error": logging.ERROR, "critical": logging.CRITICAL}


@contextmanager
def watching() -> Iterator[Collector]:
    """Collect the incidents of a block: those of this process, and those in the logs of the processes it starts."""
    _install()
    with collecting() as collector:
        yield collector


@contextmanager
def failing_on_incidents(what: str) -> Iterator[None]:
    """Raise `IncidentError` after the block if a service had an incident. `what` names the run."""
    with watching() as collector:
        yield
        fail_on(collector.take(), during=what)


@functools.cache
def _install() -> None:
    _watch_logging()
    _watch_threads()
    _watch_cycles()
    flask.request_finished.connect(_note_response)


def _report_exception(message: str, error: BaseException) -> None:
    cause = f"{message}: {type(error).__name__}: {error}"
    report(Incident(IncidentKind.TRACEBACK, cause, details="".join(traceback.format_exception(error))))


# ---------------------------------------------------------------------- logged tracebacks and errors


def _watch_logging() -> None:
    """Wrap the methods that are called before any level is checked. `Logger.exception` calls `Logger.error`."""
    for name, level in _LOG_LEVELS.items():
        setattr(logging.Logger, name, _noting_messages(getattr(logging.Logger, name), level))


def _noting_messages(log: Callable[..., None], level: int) -> Callable[..., None]:
    @functools.wraps(log)
    def note_and_log(logger: logging.Logger, msg: object, *args: object, **options: Any) -> None:  # noqa: ANN401
        error = _exception_in(options.get("exc_info"))
        if error is not None or level >= logging.ERROR:
            message = logging.LogRecord(logger.name, level, "", 0, msg, args, None).getMessage()
            if error is not None:
                _report_exception(message, error)
            elif is_own_error(logger.name, message):
                report(Incident(IncidentKind.FAILURE, message))
        log(logger, msg, *args, **options)

    return note_and_log


def _exception_in(exc_info: object) -> BaseException | None:
    """Return the exception that a logging call names: by itself, as a triple, or by True."""
    error = exc_info[1] if isinstance(exc_info, tuple) else exc_info
    if isinstance(error, BaseException):
        return error
    return sys.exception() if error else None


# ---------------------------------------------------------------------- threads and HTTP answers


def _watch_threads() -> None:
    earlier_hook = threading.excepthook

    def note_and_pass_on(crash: threading.ExceptHookArgs) -> None:
        if crash.exc_value is not None and crash.exc_type is not SystemExit:
            _report_exception("a thread ended", crash.exc_value)
        earlier_hook(crash)

    threading.excepthook = note_and_pass_on


def _note_response(app: flask.Flask, response: flask.Response) -> None:
    is_logged = sys.exception() is not None  # Flask has logged the exception that it is handling
    if response.status_code == HTTPStatus.INTERNAL_SERVER_ERROR and not is_logged:
        report(Incident(IncidentKind.FAILURE, f"{app.name} answered {flask.request.path} with HTTP 500"))


# ---------------------------------------------------------------------- the descheduler's cycles


@dataclass(frozen=True, slots=True)
class _WarmUp:
    """A descheduler has read this source of load since this time."""

    source: str
    began: float


_WARM_UPS: Final[WeakKeyDictionary[Cycle, _WarmUp]] = WeakKeyDictionary()
_HAS_WAITED_FOR_LISTS: Final[WeakSet[Cycle]] = WeakSet()


def _watch_cycles() -> None:
    run, report_blind = Cycle.run, Cycle.report_blind

    @functools.wraps(run)
    def run_and_note(cycle: Cycle, loaded: LoadedPolicy, **options: Any) -> CycleResult:  # noqa: ANN401
        result = run(cycle, loaded, **options)
        _note_result(cycle, loaded, result)
        return result

    @functools.wraps(report_blind)
    def note_and_report(cycle: Cycle, cause: str, **options: Any) -> None:  # noqa: ANN401
        _note_missing_cycle(cycle, cause, options.get("kind"))
        report_blind(cycle, cause, **options)

    Cycle.run = run_and_note  # type: ignore[method-assign, assignment]
    Cycle.report_blind = note_and_report  # type: ignore[method-assign, assignment]


def _note_result(cycle: Cycle, loaded: LoadedPolicy, result: CycleResult) -> None:
    policy = loaded.policy
    source = policy.signals.source
    if cycle not in _WARM_UPS or _WARM_UPS[cycle].source != source:
        _WARM_UPS[cycle] = _WarmUp(source, began=result.at)
    if result.status is None or result.status.state is not State.BLIND:
        return

    # Prometheus has the history already, so a descheduler that reads it needs no warm-up.
    warming_up = source != "prometheus" and result.at - _WARM_UPS[cycle].began < _FIRST_RATES_AFTER + policy.debounce
    if not is_normal_blindness(result.status.cause, warming_up=warming_up):
        report(Incident(IncidentKind.BLIND, result.status.cause))


def _note_missing_cycle(cycle: Cycle, cause: str, kind: CauseKind | None) -> None:
    if (error := sys.exception()) is not None:
        _report_exception("the cycle failed", error)
    elif kind is CauseKind.LISTING and cycle not in _HAS_WAITED_FOR_LISTS:
        # A descheduler may get the Lease before its first lists arrive. It says so again if they take half a minute.
        _HAS_WAITED_FOR_LISTS.add(cycle)
    else:
        report(Incident(IncidentKind.BLIND, cause))
