"""Reads the processor time and the memory of Bayplan's processes from outside (Linux only)."""

import os
import re
import subprocess
import tempfile
import time
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path
from types import TracebackType
from typing import Final, Self

from bench.pairs.side import Side
from launching.services import Launch, ServiceProcess

MIB: Final = 2**20
_PSS: Final = re.compile(r"^Pss:\s+(\d+) kB", re.MULTILINE)
_PEAK: Final = re.compile(r"^VmHWM:\s+(\d+) kB", re.MULTILINE)
_LONGEST_COMMAND: Final = 900.0


def process_tree(pid: int) -> Iterator[int]:
    """Yield the PIDs of a process and all its descendants."""
    yield pid
    for task in Path(f"/proc/{pid}/task").iterdir():
        with suppress(FileNotFoundError, ProcessLookupError):  # the thread or its child has ended
            for child in (task / "children").read_text().split():
                yield from process_tree(int(child))


def tree_resident_bytes(pid: int) -> int:
    """Return the resident bytes of a process with its children; pages that they share count once."""
    return _tree_bytes(pid, "smaps_rollup", _PSS)


def tree_peak_bytes(pid: int) -> int:
    """Return the sum of the peak resident bytes in a process tree, an upper bound on its joint peak."""
    return _tree_bytes(pid, "status", _PEAK)


def processor_time(pid: int) -> float:
    """Return the processor seconds that a process has used so far."""
    return _stat_seconds(pid, slice(11, 13))


def tree_processor_time(pid: int) -> float:
    """Return the processor seconds of a process and its descendants, also of those that have ended."""
    seconds = 0.0
    for member in process_tree(pid):
        with suppress(FileNotFoundError, ProcessLookupError):  # it has just ended, and counts for its parent
            seconds += _stat_seconds(member, slice(11, 15))
    return seconds


def exact_processor_time(pid: int) -> float:
    """Return what `processor_time` does, but to the nanosecond instead of to 10 ms."""
    clock = (~pid << 3) | 2  # what clock_getcpuclockid(3) returns on Linux; Python does not offer that function
    return time.clock_gettime(clock)


def idlest_core() -> int:
    """Return the CPU that is idle the most right now, among those that this process may use."""

    def idle_ticks() -> dict[int, int]:
        lines = re.findall(r"(?m)^cpu(\d+) \d+ \d+ \d+ (\d+)", Path("/proc/stat").read_text())
        return {int(core): int(ticks) for core, ticks in lines}

    before = idle_ticks()
    time.sleep(0.5)
    after = idle_ticks()
    return max(os.sched_getaffinity(0), key=lambda core: after.get(core, 0) - before.get(core, 0))


def _stat_seconds(pid: int, fields: slice) -> float:
    """Add up times from proc_pid_stat(5). After the name, 11 and 12 are its own, 13 and 14 its dead children's."""
    ticks = Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()[fields]
    return sum(map(int, ticks)) / os.sysconf("SC_CLK_TCK")


def _tree_bytes(pid: int, file: str, pattern: re.Pattern[str]) -> int:
    kilobytes = 0
    for member in process_tree(pid):
        with suppress(FileNotFoundError, ProcessLookupError):  # it has just ended
            found = pattern.search(Path(f"/proc/{member}/{file}").read_text())
            kilobytes += int(found[1]) if found else 0
    return kilobytes * 1024


class MeteredService(ServiceProcess):
    """A service that starts and stops together with its twin in a pair, and reports its costs to that pair."""

    def __init__(self, launch: Launch, side: Side, *, label: str) -> None:
        super().__init__(launch)
        self.seconds_to_ready = 0.0
        self.processor_to_ready = 0.0
        self._side = side
        self._label = label
        self._processor_when_both_ready = 0.0

    def __enter__(self) -> Self:
        self._side.meet(f"start of the {self._label}")
        began = time.monotonic()
        super().__enter__()
        self.seconds_to_ready = time.monotonic() - began
        self.processor_to_ready = self.processor_time()
        if self.launch.kind != "descheduler":  # it is ready before it has listed the cluster
            self._side.report(f"{self._label}, from start to ready, s", self.processor_to_ready)
        self._side.meet(f"{self._label} is ready")
        self._processor_when_both_ready = self.processor_time()
        return self

    def __exit__(
        self, kind: type[BaseException] | None, error: BaseException | None, trace: TracebackType | None
    ) -> None:
        try:
            if error is None:
                self._side.meet(f"end of the {self._label}")
                used = self.processor_time() - self._processor_when_both_ready
                self._side.report(f"{self._label}, from ready to the end of the row, s", used)
                self._side.report(f"{self._label}, peak memory, MiB", tree_peak_bytes(self.program.pid) / MIB)
        finally:
            super().__exit__(kind, error, trace)

    def processor_time(self) -> float:
        """Return the processor seconds of all its processes so far."""
        return tree_processor_time(self.program.pid)


@dataclass(frozen=True, slots=True, kw_only=True)
class CommandRun:
    """What a command printed and took. `seconds` includes its waits, and `processor` does not."""

    output: bytes
    seconds: float
    processor: float
    peak_bytes: int


def run_command(arguments: Sequence[str], *, environment: Mapping[str, str]) -> CommandRun:
    """Run a command to its end.

    Raises:
        subprocess.SubprocessError: it failed, or did not end.
    """
    began = time.monotonic()
    peak_bytes = 0
    with tempfile.TemporaryFile() as output:
        with subprocess.Popen(arguments, stdout=output, env={**os.environ, **environment}) as process:
            # The peak that `wait4` reports would include this process's own, from before the `exec`.
            while not os.waitid(os.P_PID, process.pid, os.WEXITED | os.WNOHANG | os.WNOWAIT):
                if time.monotonic() - began > _LONGEST_COMMAND:
                    process.kill()
                    raise subprocess.TimeoutExpired(arguments, _LONGEST_COMMAND)
                peak_bytes = max(peak_bytes, tree_peak_bytes(process.pid))
                time.sleep(0.05)
            seconds = time.monotonic() - began
            processor = tree_processor_time(process.pid)
        if process.returncode:
            raise subprocess.CalledProcessError(process.returncode, arguments)
        output.seek(0)
        return CommandRun(output=output.read(), seconds=seconds, processor=processor, peak_bytes=peak_bytes)
