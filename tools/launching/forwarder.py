"""Stands in for a Service: one loopback port in front of several, which a test can cut or slow."""

import itertools
import selectors
import socket
import threading
from collections.abc import Sequence
from contextlib import suppress
from socketserver import BaseRequestHandler, ThreadingTCPServer
from typing import Any, Final, Self

_LOOPBACK: Final = "127.0.0.1"
_TICK: Final = 0.05


class Forwarder(ThreadingTCPServer):
    """Gives each connection to the next of `targets` that listens. It runs while it is entered."""

    allow_reuse_address = True
    request_queue_size = 512

    def __init__(self, port: int, targets: Sequence[int]) -> None:
        super().__init__((_LOOPBACK, port), BaseRequestHandler)
        self.targets = list(targets)
        self._turns = itertools.count()
        self._cut = False
        self._delay = 0.0
        self._hung_up = threading.Event()

    def __enter__(self) -> Self:
        threading.Thread(target=self.serve_forever, args=(_TICK,), daemon=True).start()
        return self

    def __exit__(self, *_: object) -> None:
        self.shutdown()
        self._hung_up.set()
        self.server_close()

    def cut(self) -> None:
        """Swallow all bytes, as a firewall does, so that callers time out."""
        self._cut = True

    def slow(self, seconds: float) -> None:
        """Delay everything that a target sends."""
        self._delay = seconds

    def restore(self) -> None:
        """End a cut or a delay, and the connections that have suffered from it."""
        self._cut, self._delay = False, 0.0
        self.hang_up()

    def hang_up(self) -> None:
        """Close the open connections within 50 ms, so that the next call shakes hands with the next target."""
        ended, self._hung_up = self._hung_up, threading.Event()
        ended.set()

    def finish_request(self, request: Any, client_address: object) -> None:  # noqa: ANN401, ARG002  # the base class's
        """Relay one connection."""
        targets, turn, ended = list(self.targets), next(self._turns), self._hung_up
        for step in range(len(targets)):
            try:
                target = socket.create_connection((_LOOPBACK, targets[(turn + step) % len(targets)]), timeout=10)
            except OSError:
                continue
            with target, suppress(OSError):
                self._relay(request, target, ended)
            return

    def _relay(self, caller: socket.socket, target: socket.socket, ended: threading.Event) -> None:
        with selectors.DefaultSelector() as selector:
            for source, sink in ((caller, target), (target, caller)):
                source.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
                selector.register(source, selectors.EVENT_READ, (source, sink))
            while not ended.is_set():
                for key, _ in selector.select(_TICK):
                    source, sink = key.data
                    if not (data := source.recv(65536)) or (source is target and ended.wait(self._delay)):
                        return
                    if not self._cut:
                        sink.sendall(data)
