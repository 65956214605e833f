"""HTTP connection pools that enforce a deadline on the whole request.

urllib3's timeouts bound only the wait for the *next* byte, so a server that sends one byte a second keeps a call open
for ever. These pools require the headers and body to arrive within what remains of the timeout. A DNS lookup
cannot be bounded, but the request is not sent if the lookup used up the time.
"""

import io
import socket
import time
from collections.abc import Buffer
from http.client import HTTPResponse
from typing import Any

import urllib3
from urllib3.connection import HTTPConnection
from urllib3.exceptions import HTTPError

from sources.connections import extend_connections


class NotConnectedError(HTTPError):
    """The connection failed, so nothing was sent. `__cause__` is the library's error."""


class _BoundedReader(io.RawIOBase):
    """Reads from a socket until a deadline."""

    def __init__(self, sock: socket.socket, raw: io.RawIOBase, *, until: float) -> None:
        super().__init__()
        self._sock = sock
        self._raw = raw
        self._until = until

    def readable(self) -> bool:
        return True

    def readinto(self, buffer: Buffer) -> int | None:
        left = self._until - time.monotonic()
        if left <= 0:
            raise TimeoutError("the response did not complete in time")
        self._sock.settimeout(left)
        return self._raw.readinto(buffer)

    def close(self) -> None:
        self._raw.close()
        super().close()


class _BoundedResponse(HTTPResponse):
    """A response that must arrive in full within the socket's timeout, counted from when the request was sent."""

    def __init__(self, sock: socket.socket, *args: Any, **kwargs: Any) -> None:  # noqa: ANN401  # passed on as they are
        super().__init__(sock, *args, **kwargs)
        left = sock.gettimeout()
        if left is not None:
            self.fp = io.BufferedReader(_BoundedReader(sock, self.fp.detach(), until=time.monotonic() + left))


class _BoundedConnection(HTTPConnection):
    """An HTTP connection that sends no request if connecting uses up its timeout."""

    response_class = _BoundedResponse

    def connect(self) -> None:
        began = time.monotonic()
        try:
            super().connect()
        except (OSError, HTTPError) as problem:
            raise NotConnectedError(str(problem)) from problem
        if self.timeout is None:
            return
        left = float(self.timeout or 0.0) - (time.monotonic() - began)
        if left <= 0:
            self.close()
            raise NotConnectedError(f"no connection to {self.host} within {self.timeout:g} s")
        self.sock.settimeout(left)


def enforce_deadlines(manager: urllib3.PoolManager) -> urllib3.PoolManager:
    return extend_connections(manager, _BoundedConnection, schemes=("http", "https"))
