"""Worker processes: run a module in a child process and exchange pickled messages with it.

Workers run tasks that would hold this process's GIL for too long. They keep no essential state and are safe to kill.
"""

import io
import os
import pickle
import signal
import subprocess
import sys
import threading
import time
from collections.abc import Callable, Iterable, Iterator, Mapping
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from multiprocessing.connection import Connection, Pipe
from pathlib import Path
from typing import Any, Final, Protocol

from sources.progress import PROGRESS
from sources.prometheus.usage import METER

_IMPORT_ROOT: Final = Path(__file__).resolve().parents[1]
START_UP_FACTOR: Final = 4  # of the timeout of a first request: on a busy node, imports alone can use it up
_PROGRESS_EVERY: Final = 1.0  # seconds; a quick read does not wake the parent
_TRANSFER_GRACE: Final = 1.0  # seconds that a message in transit gets beyond the timeout (arbitrary)


class WorkerError(OSError):
    """The worker did not reply, and cannot be used again."""


class WorkerTimeoutError(WorkerError):
    """The worker did not reply in time."""


class StopFlag(Protocol):
    """A cancellation flag, such as a `threading.Event`."""

    def is_set(self) -> bool: ...


@dataclass(frozen=True, slots=True)
class _StillWorking:
    """What a worker may send ahead of its reply. `kept` is for the worker that replaces it."""

    kept: Mapping[str, bytes]


class WorkerHandle(Protocol):
    """The parent's side of a worker. The simulator has one that needs no process."""

    def request(self, messages: Iterable[object] = (), *, timeout: float) -> Any:  # noqa: ANN401  # each worker has its own replies
        """Send the messages and return the worker's next reply."""
        ...

    def close(self) -> None: ...


class Worker:
    """A child process that runs `module`. The module's `main` must answer requests on `parent_connection()`.

    The process starts on construction. A request that is waiting checks its stop flag every `stop_interval` seconds.
    What the worker hands to `ParentLine.keep` is added to `kept`.
    """

    def __init__(
        self, module: str, *arguments: str, stop_interval: float = 0.5, kept: dict[str, bytes] | None = None
    ) -> None:
        self._kept = {} if kept is None else kept
        self._stop_interval = stop_interval
        self._lock = threading.RLock()
        self._connection, childs_end = Pipe()
        with childs_end:
            self._process = _spawn(module, childs_end.fileno(), *arguments)

    @property
    def pid(self) -> int:
        return self._process.pid

    def request(self, messages: Iterable[object] = (), *, timeout: float, stop: StopFlag | None = None) -> Any:  # noqa: ANN401  # each worker has its own replies
        """Send the messages and return the worker's next reply.

        Returns None if `stop` is set first; the worker keeps running, and the next request receives its reply.

        Raises:
            WorkerTimeoutError: there was neither a reply nor progress within `timeout` seconds.
            WorkerError: the worker has exited.
        """
        with self._lock:
            while isinstance(reply := self._exchange(messages, timeout, stop), _StillWorking):
                self._kept.update(reply.kept)
                messages = ()
                if stop is not None and stop.is_set():
                    return None
            return reply

    def _exchange(self, messages: Iterable[object], timeout: float, stop: StopFlag | None) -> object:
        deadline = time.monotonic() + timeout
        # Sending and receiving block if the worker hangs in the middle of a message. Killing it unblocks them.
        watchdog = threading.Timer(timeout + _TRANSFER_GRACE, self._process.kill)
        watchdog.daemon = True
        watchdog.start()
        try:
            for message in messages:
                self._connection.send_bytes(_serialize(message))
            return self._receive(deadline, stop)
        except (EOFError, OSError) as error:
            if time.monotonic() >= deadline:
                raise WorkerTimeoutError(f"no reply within {timeout:g} s") from error
            raise WorkerError("the process exited") from error
        finally:
            watchdog.cancel()

    def close(self) -> None:
        """Kill the process and wait for it. A request in another thread fails at once."""
        self._process.kill()
        self._process.wait()
        with self._lock:
            self._connection.close()

    def _receive(self, deadline: float, stop: StopFlag | None) -> object:
        while True:
            remaining = max(0.0, deadline - time.monotonic())
            if self._connection.poll(remaining if stop is None else min(remaining, self._stop_interval)):
                return _read_reply(self._connection.recv_bytes())
            if stop is not None and stop.is_set():
                return None
            if time.monotonic() >= deadline:
                raise TimeoutError


class _Frames(list[bytes]):
    """Collects the output of a pickler, which writes about 64 KiB at a time."""

    def write(self, frame: bytes) -> None:
        self.append(frame)


def _serialize(message: object) -> bytes:
    """Pickle a message without stalling other threads.

    `pickle.dumps` holds the GIL until it is done. Pickling to an object with a Python `write` method instead lets other
    threads run at each write.
    """
    frames = _Frames()
    pickle.dump(message, frames)
    return b"".join(frames)


class _ParentConnection(Connection):
    """Appends to each reply what the worker has asked of Prometheus since the last one. A plain `recv` ignores that."""

    def __init__(self, handle: int) -> None:
        super().__init__(handle)
        self._reported = METER.total

    def send(self, obj: object) -> None:
        total = METER.total
        message = io.BytesIO()
        pickle.dump(obj, message)
        if total != self._reported:
            pickle.dump(total.since(self._reported), message)
        self._reported = total
        self.send_bytes(message.getbuffer())


def _read_reply(message: bytes) -> object:
    stream = io.BytesIO(message)
    reply = pickle.load(stream)  # noqa: S301  # from our own child
    if stream.tell() < len(message):
        METER.add(pickle.load(stream))  # noqa: S301
    return reply


@contextmanager
def parent_connection() -> Iterator[Connection]:
    """In a worker process, open the connection to the parent. The `with` block ends quietly if the parent exits."""
    signal.signal(signal.SIGINT, signal.SIG_IGN)  # Ctrl-C reaches the whole process group; the parent handles it
    with suppress(EOFError, ConnectionError), _ParentConnection(int(sys.argv[1])) as connection:
        yield connection


class ParentLine:
    """A worker's sending side, for all its threads."""

    def __init__(self, connection: Connection) -> None:
        self._connection = connection
        self._lock = threading.Lock()
        self._told_at = 0.0

    def answer(self, respond: Callable[[], object]) -> bool:
        """Send the reply, if there is one, and return whether there was. Meanwhile, report that queries are ending."""
        self._told_at = time.monotonic()
        PROGRESS.listener = self._tell_progress
        try:
            reply = respond()
        finally:
            PROGRESS.listener = None
        if reply is not None:
            with self._lock:
                self._connection.send(reply)
        return reply is not None

    def keep(self, kept: Mapping[str, bytes]) -> None:
        """Hand data to the parent, which takes it during its present or next request."""
        with self._lock, suppress(OSError):  # the main thread ends the worker if the parent is gone
            self._connection.send(_StillWorking(kept))

    def _tell_progress(self) -> None:
        if (now := time.monotonic()) - self._told_at >= _PROGRESS_EVERY:
            self._told_at = now
            self.keep({})


def _spawn(module: str, descriptor: int, *arguments: str) -> subprocess.Popen[bytes]:
    """Run a module in a child process that can import Bayplan's packages but nothing from the working directory.

    Python adds the working directory to the import path for `-m` without `-P`, and for an empty entry in PYTHONPATH.
    The child's first argument is the `descriptor` of its end of the pipe.
    """
    inherited = filter(None, os.environ.get("PYTHONPATH", "").split(os.pathsep))
    environment = {**os.environ, "PYTHONPATH": os.pathsep.join([str(_IMPORT_ROOT), *inherited])}
    command = [sys.executable, "-P", "-m", module, str(descriptor), *arguments]
    return subprocess.Popen(command, env=environment, stdin=subprocess.DEVNULL, pass_fds=[descriptor])  # noqa: S603
