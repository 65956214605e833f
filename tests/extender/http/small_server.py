"""A process that serves a tiny application under the shipped server, for tests of how it begins and ends.

Arguments: the port, the folder for the traces it leaves, then optionally certificate, key and client CA.
A file in that folder changes its behaviour: `fail`, `patient` or `keep-draining`.
"""

import sys
import time
from collections.abc import Callable, Iterable
from pathlib import Path
from typing import Any

from gunicorn.workers import gthread

from extender.http import server
from extender.http.server import ExtenderServer, ListenerConfig

PATIENT_CONNECTIONS = 50
FOREVER = 600  # seconds that outlast any test


class Traced:
    """Writes a file for each step of its life, with the process id; echoes a filter call, or else the path."""

    def __init__(self, folder: Path) -> None:
        self._folder = folder
        self._trace("made")

    def app(self, environ: dict[str, Any], start_response: Callable[..., Any]) -> Iterable[bytes]:
        """Answer once the whole request is read, `/unread` before that.

        `/slow` waits for the file `answer`. After `/impatient`, the server hangs up on a stalled client sooner.
        """
        path = environ["PATH_INFO"]
        body = b"" if path == "/unread" else environ["wsgi.input"].read()
        reply = b"filter " + body if path == "/v1/filter" else path.encode()
        if path == "/impatient":
            server._SLOWEST_CLIENT = 2.0
        if path == "/slow":
            self._trace("asked")
            while not (self._folder / "answer").exists():
                time.sleep(0.01)
        start_response("200 OK", [("Content-Type", "application/json"), ("Content-Length", str(len(reply)))])
        return [reply]

    def start(self) -> None:
        """Leave a trace; fail where a file tells so."""
        self._trace("started")
        if (self._folder / "fail").exists():
            raise RuntimeError("told to fail")

    def drain(self) -> None:
        """Leave a trace."""
        self._trace("drained")

    def stop(self) -> None:
        """Leave a trace."""
        self._trace("stopped")

    def _trace(self, step: str) -> None:
        (self._folder / step).write_text(str(time.monotonic()))


def _be_patient() -> None:
    """Give up on no client, so that whatever waits for one waits for ever. Run out of connections sooner."""
    settings = server._settings
    server._settings = lambda listening: settings(listening) | {"worker_connections": PATIENT_CONNECTIONS}
    server._SLOWEST_CLIENT = FOREVER
    server._FINISH = FOREVER
    gthread.DEFAULT_WORKER_DATA_TIMEOUT = FOREVER
    gthread.STOP_KEEPALIVE_LINGER = FOREVER


def _let_the_test_end_draining(folder: Path) -> None:
    """Prolong draining while the file `keep-draining` exists, and leave traces before and after."""
    begin_closing = gthread.ThreadWorker.handle_exit

    def when_allowed(worker: Any, *signalled: Any) -> None:
        (folder / "drain-time-up").write_text(str(time.monotonic()))
        while (folder / "keep-draining").exists():
            time.sleep(0.01)
        begin_closing(worker, *signalled)
        (folder / "closing").touch()

    gthread.ThreadWorker.handle_exit = when_allowed


def main(arguments: list[str]) -> None:
    """Serve until SIGTERM."""
    port, folder, *files = arguments
    certificate, key, client_ca = ([Path(name) for name in files] + [None] * 3)[:3]
    if Path(folder, "patient").exists():
        _be_patient()
    if Path(folder, "keep-draining").exists():
        _let_the_test_end_draining(Path(folder))
    listening = ListenerConfig(port=int(port), certificate=certificate, key=key, client_ca=client_ca)
    ExtenderServer(listening, lambda: Traced(Path(folder))).run()


if __name__ == "__main__":
    main(sys.argv[1:])
