"""Faults of the network and races, which tests inject with `server.faults.add`."""

from collections.abc import Callable
from dataclasses import dataclass

from simulator.clock import ManualClock
from simulator.kube.faults import RecordedCall, Serve
from simulator.kube.objects import Failure
from sources.kube.api import ApiResponse, TimedOut, Unreachable


@dataclass(frozen=True, slots=True)
class Unconnected:
    """A fault in which the connection is refused, so the call never reaches the server."""

    def meet(self, call: RecordedCall, serve: Serve, *, clock: ManualClock, timeout: float) -> ApiResponse:  # noqa: ARG002
        """Refuse the connection."""
        raise Unreachable(f"{call.method} {call.path}: connection refused")


@dataclass(frozen=True, slots=True)
class LostAnswer:
    """The call takes effect but its response is lost, so the client times out."""

    def meet(self, call: RecordedCall, serve: Serve, *, clock: ManualClock, timeout: float) -> ApiResponse:
        """Serve the call, then time out."""
        serve()
        clock.advance(timeout)
        raise TimedOut(f"{call.method} {call.path}: no answer within {timeout} s")


@dataclass(frozen=True, slots=True)
class LostRequest:
    """The request is lost before it takes effect. The client cannot distinguish this from a lost response."""

    def meet(self, call: RecordedCall, serve: Serve, *, clock: ManualClock, timeout: float) -> ApiResponse:  # noqa: ARG002
        """Time out without serving the call."""
        clock.advance(timeout)
        raise TimedOut(f"{call.method} {call.path}: no answer within {timeout} s")


@dataclass(frozen=True, slots=True)
class Delayed:
    """The call takes `seconds` of virtual time, and takes effect even if the client has timed out by then."""

    seconds: float

    def meet(self, call: RecordedCall, serve: Serve, *, clock: ManualClock, timeout: float) -> ApiResponse:
        """Serve the call after the delay."""
        if self.seconds < timeout:
            clock.advance(self.seconds)
            return serve()
        clock.call_after(self.seconds, lambda: _serve_and_discard(serve))
        clock.advance(timeout)
        raise TimedOut(f"{call.method} {call.path}: no answer within {timeout} s")


@dataclass(frozen=True, slots=True)
class Before:
    """Runs a callback just before the call takes effect, to simulate a race."""

    happen: Callable[[], object]

    def meet(self, call: RecordedCall, serve: Serve, *, clock: ManualClock, timeout: float) -> ApiResponse:  # noqa: ARG002
        """Run the callback, then serve the call."""
        self.happen()
        return serve()


@dataclass(frozen=True, slots=True)
class After:
    """Runs a callback after a call takes effect but before it returns. The callback may raise to simulate a crash."""

    happen: Callable[[], object]

    def meet(self, call: RecordedCall, serve: Serve, *, clock: ManualClock, timeout: float) -> ApiResponse:  # noqa: ARG002
        """Serve the call, then run the callback, also if the server has refused the call."""
        try:
            return serve()
        finally:
            self.happen()


def _serve_and_discard(serve: Serve) -> None:
    try:
        serve()
    except Failure:
        return  # the client has already timed out
