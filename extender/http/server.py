"""The embedded gunicorn server: one threaded worker process, listening with TLS or on loopback.

The service is created in the worker, after the fork. On SIGTERM the worker reports not ready but keeps answering until
the Service's endpoints have caught up. Then it stops accepting, and answers open connections with `Connection: close`.
"""

import contextlib
import logging
import os
import selectors
import socket
import ssl
import threading
import time
from collections.abc import Callable
from dataclasses import dataclass
from functools import partial
from operator import itemgetter
from pathlib import Path
from types import FrameType
from typing import Any, Final, Protocol, cast

from gunicorn.app.base import BaseApplication
from gunicorn.arbiter import Arbiter
from gunicorn.glogging import Logger
from gunicorn.workers.gthread import TConn, ThreadWorker

from sources.connections import verify_like_go
from sources.listening import is_wildcard, listen
from sources.loopback import is_loopback_host
from sources.text_files import reject_bom

_LOG = logging.getLogger("extender.serving")
# kube-scheduler closes idle connections after 90 s. Closing them earlier could make a call hit a closed connection.
KEEP_ALIVE: Final = 120
# Longer than kube-scheduler's timeout (5 s unless httpTimeout is set): a slower client is gone or is not a scheduler.
_SLOWEST_CLIENT: Final = 6.0
# Seconds after which gunicorn replaces a worker that accepts no connections, which the probes would not notice.
_STUCK_WORKER: Final = 20
_DRAIN: Final = 3.0
# Seconds from SIGTERM, including draining. Background tasks stop afterwards, and the whole shutdown fits in 20 s.
_FINISH: Final = 16
_MEMORY: Final = Path("/dev/shm")  # noqa: S108  # gunicorn's heartbeat file; the root file system may be read-only


class ServedApplication(Protocol):
    """A WSGI application with background tasks, created in the worker."""

    @property
    def app(self) -> Any:  # noqa: ANN401  # any WSGI application
        ...

    def start(self) -> None: ...

    def drain(self) -> None:
        """Start reporting not ready."""
        ...

    def stop(self) -> None: ...


@dataclass(frozen=True, slots=True, kw_only=True)
class ListenerConfig:
    """Where and how kube-scheduler's calls are received.

    With a certificate the listener uses TLS; with `client_ca` it accepts only client certificates signed by that CA.
    The files are read again for each connection, so that a rotated certificate needs no restart.
    """

    host: str = "127.0.0.1"
    port: int = 8888
    certificate: Path | None = None
    key: Path | None = None
    client_ca: Path | None = None
    threads: int = 32  # started on demand; each may hold the body of a slow client

    def __post_init__(self) -> None:
        if self.certificate is None and not is_loopback_host(self.host):
            raise ValueError(
                f"cannot listen on {self.host} without a certificate: use a loopback address or --tls-certificate"
            )
        if (self.certificate is None) != (self.key is None) or (self.client_ca and self.certificate is None):
            raise ValueError("a certificate and its key must be given together, and a client CA requires both")
        if trouble := self.tls_trouble():
            raise ValueError(trouble)

    def tls_trouble(self) -> str:
        """Return what is currently wrong with the TLS files, for example after a rotation; empty if they are usable."""
        try:
            if self.certificate is not None and self.key is not None:
                _load_tls(self.certificate, self.key, self.client_ca)
        except ValueError as problem:
            return str(problem)
        return ""


def _load_tls(certificate: Path, key: Path, client_ca: Path | None) -> None:
    for file in filter(None, (certificate, key, client_ca)):
        reject_bom(file)
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    try:
        context.load_cert_chain(certificate, key, password="")  # never prompt for an encrypted key's password
    except OSError as problem:
        raise ValueError(
            f"{certificate} and {key}: {problem}; expected a PEM certificate and its matching unencrypted PEM key"
        ) from problem
    try:
        if client_ca is not None:
            context.load_verify_locations(client_ca)
    except OSError as problem:
        raise ValueError(f"{client_ca}: {problem}; expected PEM certificates") from problem


class _Log(Logger):
    """Routes gunicorn's messages to the root logger."""

    def setup(self, cfg: Any) -> None:  # noqa: ANN401  # gunicorn's Config has no types
        super().setup(cfg)
        self.error_log.handlers.clear()
        self.error_log.propagate = True


class _Worker(ThreadWorker):
    """A gunicorn worker that drains before it exits and disconnects slow clients.

    A slow client holds a thread. If threads or connections run out, the client that has waited longest loses its own.
    gunicorn's own worker sets no limit on a request or a TLS handshake, so a few stalled clients would keep
    kube-scheduler from any answer. `test_slow_clients.py` shows each way to stall.
    """

    def __init__(self, *args: Any, **kwargs: Any) -> None:  # noqa: ANN401  # gunicorn's worker arguments
        super().__init__(*args, **kwargs)
        self._busy: dict[TConn, float] = {}

    def enqueue_req(self, conn: TConn) -> None:
        """Assign a thread to a connection only once it has data to read.

        By default, gunicorn would block a thread for five seconds while it waits.
        """
        if conn.initialized or conn.wait_for_data(0):
            self._busy[conn] = time.monotonic()
            super().enqueue_req(conn)
            return
        conn.sock.setblocking(False)
        conn.set_timeout()
        self.pending_conns.append(conn)
        self.poller.register(conn.sock, selectors.EVENT_READ, partial(self.on_pending_socket_readable, conn))

    def handle(self, conn: TConn) -> bool:
        """Answer a request, and return True if the connection stays open.

        Raises:
            ConnectionAbortedError: the connection is closed, so gunicorn only has to forget it.
        """
        try:
            if super().handle(conn):
                return True
            # This waits up to 2 s for the client. gunicorn would do it in the main thread, which all clients need.
            conn.close(graceful=True)
            raise ConnectionAbortedError
        finally:
            self._busy.pop(conn, None)

    def murder_pending(self) -> None:
        """Disconnect slow clients; the main thread calls this after each event, and at least every second."""
        if not self.alive:
            for conn in self.pending_conns:
                conn.timeout = 0.0  # do not wait for idle connections at shutdown
        elif self.pending_conns and self.nr_conns >= self.worker_connections:
            self.pending_conns[0].timeout = 0.0
        super().murder_pending()
        late = time.monotonic() - _SLOWEST_CLIENT
        newest_first = sorted(self._busy.copy().items(), key=itemgetter(1), reverse=True)
        for newer, (conn, since) in enumerate(newest_first):
            # Both bypass the TLS shutdown, which would wait for the peer; the thread then reads EOF and returns.
            # They fail while the socket is being wrapped for TLS, and are then tried again.
            with contextlib.suppress(OSError):
                if since < late:
                    socket.socket.shutdown(conn.sock, socket.SHUT_RDWR)
                    self._busy.pop(conn, None)
                    _LOG.warning("closed the connection to %s: no request within %.0f s", conn.client, _SLOWEST_CLIENT)
                elif newer >= self.cfg.threads // 2:  # the other threads stay free for new calls
                    socket.socket.shutdown(conn.sock, socket.SHUT_RD)  # a request that is whole still gets its reply

    def handle_exit(self, sig: int, frame: FrameType | None) -> None:
        """On SIGTERM, report not ready at once and start shutting down a little later."""
        cast("ExtenderServer", self.app).drain()
        timer = threading.Timer(_DRAIN, lambda: super(_Worker, self).handle_exit(sig, frame))
        timer.daemon = True
        timer.start()


class ExtenderServer(BaseApplication):
    """Runs until SIGTERM; `make` is called in the worker process."""

    def __init__(self, listening: ListenerConfig, make: Callable[[], ServedApplication]) -> None:
        self._listening = listening
        self._make = make
        self._served: ServedApplication | None = None
        self._bound: dict[str, str] = {}
        super().__init__()

    def run(self) -> None:
        """Serve, mapping gunicorn's exit codes for a worker that fails to boot to 1 (internal error)."""
        parent = os.getpid()
        if is_wildcard(self._listening.host):
            self._bind_both_families()
        try:
            super().run()
        except SystemExit as end:
            # The worker process also exits through here, and must pass these exit codes to its parent unchanged.
            if os.getpid() == parent and end.code in {Arbiter.WORKER_BOOT_ERROR, Arbiter.APP_LOAD_ERROR}:
                raise SystemExit(1) from end
            raise

    def _bind_both_families(self) -> None:
        """Hand gunicorn a socket, since its own serve one family, or whatever the kernel's settings say."""
        host = self._listening.host
        port = self._listening.port
        try:
            self._bound = {"bind": f"fd://{listen(host, port).detach()}"}
        except OSError as error:
            _LOG.error("cannot listen on %s port %d: %s", host, port, error)  # no fault of the code
            raise SystemExit(1) from error
        self.load_config()

    def load_config(self) -> None:
        """Set all of gunicorn's options; no configuration file or environment variable is read."""
        for name, value in (_settings(self._listening) | self._bound).items():
            self.cfg.set(name, value)
        self.cfg.set("worker_exit", lambda _arbiter, _worker: self._end())

    def load(self) -> Any:  # noqa: ANN401  # any WSGI application
        """Create and start the application."""
        self._served = self._make()
        self._served.start()
        return self._served.app

    def drain(self) -> None:
        """Make the application report not ready."""
        if self._served is not None:
            self._served.drain()

    def _end(self) -> None:
        if self._served is not None:
            self._served.stop()


def _settings(listening: ListenerConfig) -> dict[str, Any]:
    host = f"[{listening.host}]" if ":" in listening.host else listening.host
    settings: dict[str, Any] = {
        "bind": f"{host}:{listening.port}",
        "workers": 1,  # one process holds one state
        "worker_class": _Worker,
        "threads": listening.threads,
        "keepalive": KEEP_ALIVE,
        "graceful_timeout": _FINISH,
        "timeout": _STUCK_WORKER,
        "logger_class": _Log,
        "worker_tmp_dir": str(_MEMORY) if _MEMORY.is_dir() else None,
        "control_socket_disable": True,
    }
    if listening.certificate is not None:
        settings |= {"certfile": str(listening.certificate), "keyfile": str(listening.key)}
    if listening.client_ca is not None:
        settings |= {"ca_certs": str(listening.client_ca), "cert_reqs": ssl.CERT_REQUIRED}
        settings["ssl_context"] = lambda _config, default: verify_like_go(default())
    return settings
