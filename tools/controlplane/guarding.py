"""A watchdog process that kills a run's programs if their parent dies without doing so (SIGKILL, a crash).

It reads lines from standard input: `+PID`, `-PID`, or the absolute path of a cgroup. At end of input it kills the
processes still listed, removes the cgroups with everything in them, and then the folders given as arguments.
It runs as a script under `python -I`, so it cannot import from this package.
"""

import contextlib
import os
import shutil
import signal
import sys
import time
from pathlib import Path


def remove_cgroup(group: Path) -> None:
    """Kill the processes of a cgroup and remove it with its children, which is possible once all have exited."""
    deadline = time.monotonic() + 120
    while group.exists():
        if time.monotonic() > deadline:
            print(f"{group} still has processes and was not removed", file=sys.stderr)
            return
        with contextlib.suppress(OSError):  # before Linux 5.14 there is no such file
            (group / "cgroup.kill").write_text("1")
        with contextlib.suppress(OSError):
            for folder, _, _ in os.walk(group, topdown=False):
                Path(folder).rmdir()
        time.sleep(0.1)


def main() -> None:
    """Read until end of input, then kill the remaining processes, newest first."""
    started: dict[int, None] = {}
    cgroups = []
    for line in sys.stdin:
        if line.startswith("/"):
            cgroups.append(Path(line.rstrip("\n")))
        elif line.startswith("+"):
            started[int(line[1:])] = None
        else:
            started.pop(int(line[1:]), None)
    for process_id in reversed(started):
        with contextlib.suppress(ProcessLookupError):
            os.killpg(process_id, signal.SIGKILL)  # each leads a group of its own
    for group in cgroups:
        remove_cgroup(group)
    for folder in sys.argv[1:]:
        shutil.rmtree(folder, ignore_errors=True)


if __name__ == "__main__":
    main()
