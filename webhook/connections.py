"""Closes the connections of an unready replica, which the API server would use whatever the endpoints say."""

import asyncio
from collections.abc import Callable
from typing import Final

from aiohttp import web

_SWEEP_EVERY: Final = 1.0  # seconds


class Connection(web.RequestHandler):
    """A connection that is `calling` from a request's first byte until its handler says otherwise."""

    calling = False
    found_idle = False

    def data_received(self, data: bytes) -> None:
        """Note that a call is under way."""
        if data:  # aiohttp passes nothing to resume its parser
            self.calling = True
            self.found_idle = False
        super().data_received(data)


class IdleCloser:
    """Asks every second whether the replica is `unready`, and then closes the connections that stay idle.

    A busy connection is left to its next answer, as closing it unannounced could meet a call.
    """

    def __init__(self, why_unready: Callable[[], str | None]) -> None:
        self.unready = False
        self._why_unready = why_unready
        self._next: asyncio.TimerHandle | None = None

    def watch(self, server: web.Server) -> None:
        """Sweep a server's connections until `stop` is called."""
        self._next = asyncio.get_running_loop().call_later(_SWEEP_EVERY, self._sweep, server)

    def stop(self) -> None:
        if self._next is not None:
            self._next.cancel()

    def _sweep(self, server: web.Server) -> None:
        self.watch(server)  # first, so that an error does not end the sweeps
        self.unready = self._why_unready() is not None
        for connection in server.connections:
            if isinstance(connection, Connection) and not connection.calling:
                if self.unready and connection.found_idle:
                    connection.force_close()
                connection.found_idle = True
