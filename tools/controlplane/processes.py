"""Child processes, and the sandbox they run in: a temporary folder, loopback ports and a watchdog."""

import contextlib
import fcntl
import os
import random
import signal
import socket
import subprocess
import sys
import tempfile
import threading
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from types import FrameType, TracebackType
from typing import Self, TextIO

from controlplane.incidents.service_logs import ServiceLogs
from controlplane.waiting import wait_until

# Below Linux' ephemeral range (32768 and up): no outgoing connection can take a port between the check and its use.
PORT_RANGE = range(20_000, 32_000)

WATCHDOG_SCRIPT = Path(__file__).with_name("guarding.py")


class NoFreePortError(RuntimeError):
    """Every port that was tried is in use."""


class PortClaims:
    """Named loopback ports, claimed by file locks so that concurrent runs never pick the same one."""

    def __init__(self, folder: Path | None = None) -> None:
        self._folder = folder or Path(tempfile.gettempdir()) / f"bayplan-ports-{os.getuid()}"
        self._folder.mkdir(exist_ok=True)
        self._locks: dict[int, TextIO] = {}
        self._named: dict[str, int] = {}

    def port(self, name: str) -> int:
        """Return the port of this name; the same one every time, so that a restarted program keeps its address."""
        if name not in self._named:
            self._named[name] = self._claim(random.sample(PORT_RANGE, k=200))
        return self._named[name]

    def close(self) -> None:
        """Give all ports back."""
        for lock in self._locks.values():
            lock.close()
        self._locks.clear()
        self._named.clear()

    def _claim(self, candidates: Iterable[int]) -> int:
        for port in candidates:
            if port not in self._locks and self._lock(port):
                if is_free(port):
                    return port
                self._locks.pop(port).close()
        raise NoFreePortError(f"no free port on 127.0.0.1 after 200 tries in {PORT_RANGE.start}-{PORT_RANGE.stop - 1}")

    def _lock(self, port: int) -> bool:
        with contextlib.ExitStack() as undo:
            file = undo.enter_context((self._folder / str(port)).open("w"))
            try:
                fcntl.flock(file, fcntl.LOCK_EX | fcntl.LOCK_NB)
            except BlockingIOError:
                return False
            undo.pop_all()
            self._locks[port] = file
            return True


def is_free(port: int) -> bool:
    """Return whether a server could listen on this loopback port now."""
    with socket.socket() as probe:
        probe.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        try:
            probe.bind(("127.0.0.1", port))
        except OSError:
            return False
        return True


class ProgramError(RuntimeError):
    """A program ended or did not become ready; the text has its command's name and the end of its log."""


class ProcessWatchdog:
    """The handle of the watchdog (`guarding.py`), which kills this process's programs if it dies.

    The watchdog also removes the given folders, however this process ends.
    """

    def __init__(self, *folders: Path) -> None:
        command = [sys.executable, "-I", str(WATCHDOG_SCRIPT), *map(str, folders)]
        # A terminal that interrupts or closes, or `timeout`, signals the whole group; the watcher has to outlive it.
        self._watcher = subprocess.Popen(command, stdin=subprocess.PIPE, text=True, start_new_session=True)

    def started(self, process_id: int) -> None:
        """Note a program that must not outlive this process."""
        self._send(f"+{process_id}")

    def ended(self, process_id: int) -> None:
        """Unregister a program that has exited, since its PID may be reused."""
        self._send(f"-{process_id}")

    def owns_cgroup(self, group: Path) -> None:
        """Note a cgroup that must not outlive this process."""
        self._send(str(group.absolute()))

    def close(self) -> None:
        """End the watcher, and with it the folders and whatever is still running."""
        if self._watcher.stdin is not None:
            with contextlib.suppress(BrokenPipeError):
                self._watcher.stdin.close()
        self._watcher.wait()

    def _send(self, line: str) -> None:
        if self._watcher.stdin is not None:
            self._watcher.stdin.write(line + "\n")
            self._watcher.stdin.flush()


@dataclass(frozen=True, slots=True, kw_only=True)
class Command:
    """How to start a program and how to see that it is ready; `environment` is added to ours.

    What it prints goes to its log, with its errors, or to the file `output`.
    """

    name: str
    arguments: Sequence[str]
    environment: Mapping[str, str] = field(default_factory=dict)
    ready: Callable[[], object] | None = None
    within: float = 60.0
    output: Path | None = None


class Program:
    """A child process as a context manager, which fault tests can also kill, pause and restart.

    Its output goes to `<logs>/<name>.log`, appended across restarts.
    """

    def __init__(self, command: Command, *, logs: Path, guard: ProcessWatchdog) -> None:
        self.command = command
        self.log = logs / f"{command.name}.log"
        self._guard = guard
        self._process: subprocess.Popen[bytes] | None = None
        self._stopped_with: int | None = None

    def __enter__(self) -> Self:
        try:
            self.start()
            self.wait_ready()
        except BaseException:
            self.kill()
            raise
        return self

    def __exit__(
        self, kind: type[BaseException] | None, error: BaseException | None, trace: TracebackType | None
    ) -> None:
        self.stop()

    @property
    def pid(self) -> int:
        """Its process id; an error if it was never started or has been ended."""
        return self._require().pid

    @property
    def running(self) -> bool:
        """Whether the process exists (a paused one does)."""
        return self._process is not None and self._process.poll() is None

    @property
    def exit_code(self) -> int | None:
        """The exit code if the process exited by itself, otherwise None."""
        return None if self._process is None else self._process.poll()

    @property
    def last_exit_code(self) -> int | None:
        """The same, but also after `stop` or `kill`. A signal gives its negative number."""
        process = self._process
        return self._stopped_with if process is None else process.poll()

    def start(self) -> None:
        """Start the process with setsid, so that Ctrl-C reaches only the parent, which shuts down in order."""
        if self.running:
            raise ProgramError(f"{self.command.name} is already running as process {self.pid}")
        environment = os.environ | dict(self.command.environment)
        with self.log.open("ab") as log, (self.command.output or self.log).open("ab") as output:
            self._process = subprocess.Popen(
                self.command.arguments,
                stdin=subprocess.DEVNULL,
                stdout=output,
                stderr=log,
                env=environment,
                start_new_session=True,
            )
        self._guard.started(self._process.pid)

    def wait_ready(self) -> None:
        """Wait until the readiness probe succeeds.

        Raises:
            ProgramError: it ended meanwhile, or was not ready in time.
        """
        probe = self.command.ready
        if probe is None:
            return
        wait_until(
            lambda: not self.running or probe(),
            f"{self.command.name} to be ready (see {self.log})",
            timeout=self.command.within,
            seen=self.tail,
        )
        if not self.running:
            raise ProgramError(
                f"{self.command.name} exited with status {self.exit_code} before it was ready:\n{self.tail()}"
            )

    def wait_ended(self, timeout: float = 20.0) -> int:
        """Return the exit code of a program that ends by itself."""
        process = self._require()
        code = process.wait(timeout)
        self._guard.ended(process.pid)
        return code

    def stop(self, grace: float = 10.0) -> None:
        """End it with SIGTERM, and with SIGKILL after the grace period."""
        if self._process is None:
            return
        if self._process.poll() is None:
            self._process.terminate()
            self._signal_all(signal.SIGCONT)  # a paused process handles no SIGTERM
            with contextlib.suppress(subprocess.TimeoutExpired):
                self._process.wait(grace)
        self.kill()

    def kill(self) -> None:
        """Send SIGKILL to the process group and wait for the process."""
        if self._process is None:
            return
        self._signal_all(signal.SIGKILL)
        self._stopped_with = self._process.wait()
        self._guard.ended(self._process.pid)
        self._process = None

    def pause(self) -> None:
        """Send SIGSTOP to the process group: connections stay open but get no response."""
        self._signal_all(signal.SIGSTOP)

    def resume(self) -> None:
        """Let a paused program go on."""
        self._signal_all(signal.SIGCONT)

    def restart(self) -> None:
        """End it, start it again with the same arguments and wait until it is ready."""
        self.stop()
        self.start()
        self.wait_ready()

    def tail(self, lines: int = 20) -> str:
        """Return the end of its log."""
        return "\n".join(self.log.read_text(errors="replace").splitlines()[-lines:]) if self.log.exists() else ""

    def resident_bytes(self) -> int:
        """Return its resident memory."""
        fields = Path(f"/proc/{self.pid}/statm").read_text().split()
        return int(fields[1]) * os.sysconf("SC_PAGE_SIZE")

    def _signal_all(self, number: signal.Signals) -> None:
        """Signal its process group, which it leads: gunicorn answers in a child of the process that was started."""
        process = self._require()
        if process.poll() is None:
            os.killpg(process.pid, number)

    def _require(self) -> subprocess.Popen[bytes]:
        if self._process is None:
            raise ProgramError(f"{self.command.name} is not running: it was not started, or was stopped")
        return self._process


class RunSandbox:
    """The temporary folder, ports and watchdog of one run. The folder is removed on exit unless `keep` is set."""

    def __init__(self, *, keep: bool = False) -> None:
        self.folder = Path(tempfile.mkdtemp(prefix="bayplan-run-"))
        self._ports = PortClaims()
        self._guard = ProcessWatchdog(*([] if keep else [self.folder]))
        self.service_logs = ServiceLogs()

    def __enter__(self) -> Self:
        return self

    def __exit__(
        self, kind: type[BaseException] | None, error: BaseException | None, trace: TracebackType | None
    ) -> None:
        self.close()

    def close(self) -> None:
        """Kill what is still running, give the ports back, remove the folder."""
        self.service_logs.close()
        self._guard.close()
        self._ports.close()

    def port(self, name: str) -> int:
        """Return the loopback port of this name."""
        return self._ports.port(name)

    def subfolder(self, name: str) -> Path:
        """Return a folder below the run's, made if needed."""
        folder = self.folder / name
        folder.mkdir(exist_ok=True)
        return folder

    def cgroup(self, hierarchy: Path) -> Path:
        """Make the run's own group in a cgroup hierarchy; it is removed with the run."""
        group = hierarchy / self.folder.name
        self._guard.owns_cgroup(group)
        group.mkdir()
        return group

    def write(self, name: str, text: str) -> Path:
        """Write a file that only this user may read (most hold a token)."""
        path = self.folder / name
        path.touch(mode=0o600)
        path.write_text(text)
        return path

    def program(self, command: Command) -> Program:
        """Return a program of this run, not started yet. If it is one of Bayplan's services, its log is followed."""
        program = Program(command, logs=self.subfolder("logs"), guard=self._guard)
        self.service_logs.follow_program(program, command.arguments)
        return program


@contextlib.contextmanager
def sigterm_interrupts() -> Iterator[None]:
    """Raise KeyboardInterrupt on SIGTERM within the block, so that child processes are cleaned up.

    SystemExit would not do: pytest treats it as one failed test and continues. This has no effect outside the main
    thread, or if SIGTERM already has a handler.
    """
    on_main = threading.current_thread() is threading.main_thread()
    if not on_main or signal.getsignal(signal.SIGTERM) is not signal.SIG_DFL:
        yield
        return
    signal.signal(signal.SIGTERM, _interrupt)
    try:
        yield
    finally:
        signal.signal(signal.SIGTERM, signal.SIG_DFL)


def _interrupt(number: int, _frame: FrameType | None) -> None:
    raise KeyboardInterrupt(f"signal {number}")
