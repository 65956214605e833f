"""Polling with descriptive timeout errors, and an HTTP readiness probe."""

import time
from collections.abc import Callable
from pathlib import Path

import requests

_SHORTEST_PAUSE, _LONGEST_PAUSE = 0.05, 0.2


class NotInTimeError(AssertionError):
    """A wait failed. It is an AssertionError because waits serve as assertions in tests."""


class WaitTimeoutError(NotInTimeError):
    """What was awaited did not happen in time. This is the only failure that CI retries."""


class UnfinishedError(AssertionError):
    """A test has not reached its end state. After a wait that timed out, that is no second failure."""


def wait_until[T](
    condition: Callable[[], T],
    what: str,
    *,
    timeout: float = 60.0,
    interval: float | None = None,
    seen: Callable[[], object] | None = None,
) -> T:
    """Return the first truthy answer of the condition.

    Without an `interval` it asks less often as the wait goes on, which leaves the processor to what is awaited.

    Raises:
        WaitTimeoutError: none came within `timeout` seconds; the text has the last answer, or that of `seen`.
    """
    began = time.monotonic()
    while True:
        answer = condition()
        if answer:
            return answer
        if (passed := time.monotonic() - began) > timeout:
            last = answer if seen is None else seen()
            raise WaitTimeoutError(f"waited {timeout:g} s for {what}; last seen: {last!r}")
        time.sleep(interval or min(max(_SHORTEST_PAUSE, passed / 10), _LONGEST_PAUSE))


def never[T](condition: Callable[[], T], what: str, *, during: float, interval: float = 0.1) -> None:
    """Assert that the condition stays falsy for `during` seconds.

    Raises:
        NotInTimeError: it became truthy; the text says when and with what answer.
    """
    began = time.monotonic()
    while (passed := time.monotonic() - began) < during:
        answer = condition()
        if answer:
            raise NotInTimeError(
                f"{what}: must not happen for {during:g} s, but happened after {passed:.1f} s: {answer!r}"
            )
        time.sleep(interval)


def http_ok(url: str, *, ca_file: Path | None = None) -> Callable[[], bool]:
    """Return a probe that is true once a GET of the URL is answered with success.

    `ca_file` is the certificate that the program writes when it starts; until it exists the answer is false.
    """

    def probe() -> bool:
        if ca_file is not None and not ca_file.exists():
            return False
        try:
            with requests.Session() as session:
                session.trust_env = False
                session.verify = True if ca_file is None else str(ca_file)
                return session.get(url, timeout=2.0).ok
        except requests.RequestException:
            return False

    return probe
