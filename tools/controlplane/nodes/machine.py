"""What real nodes need of the machine: privileges, tools, network namespaces and cgroup v2."""

import contextlib
import os
import shutil
import subprocess
from collections.abc import Iterator, Sequence
from pathlib import Path

from controlplane.processes import ProgramError

NAMESPACES = ("--mount", "--net", "--uts", "--ipc", "--cgroup")
_TOOLS = ("ip", "iptables", "unshare", "nsenter", "taskset", "apt-get")


def execute(command: Sequence[str | Path], *, cwd: Path | None = None) -> str:
    """Run a command to its end and return its output.

    Raises:
        ProgramError: it failed; the text has its error output.
    """
    done = subprocess.run(command, cwd=cwd, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False)
    if done.returncode:
        raise ProgramError(
            f"`{' '.join(map(str, command))}` exited with status {done.returncode}: {done.stderr.strip()}"
        )
    return done.stdout


def cgroup_hierarchy(proc: Path = Path("/proc")) -> Path | None:
    """Return where cgroup v2 is mounted writable, if it is."""
    for line in (proc / "mounts").read_text().splitlines():
        _, folder, kind, options, *_ = line.split()
        if kind == "cgroup2" and "rw" in options.split(","):
            return Path(folder)
    return None


def enforces_limits() -> bool:
    """Return whether a new cgroup gets the controllers behind pods' limits; cgroup v1 may be holding them."""
    if os.environ.get("E2E_WITHOUT_LIMITS"):
        return False
    hierarchy = cgroup_hierarchy()
    enabled = (hierarchy / "cgroup.subtree_control").read_text().split() if hierarchy else []
    return {"cpu", "memory", "pids"} <= set(enabled)


def delegate_controllers(group: Path) -> None:
    """Give the children of one of our cgroups all of its controllers. It must have no processes of its own."""
    if os.environ.get("E2E_WITHOUT_LIMITS"):
        return
    names = (group / "cgroup.controllers").read_text().split()
    (group / "cgroup.subtree_control").write_text(" ".join(f"+{name}" for name in names))


def unsupported(proc: Path = Path("/proc")) -> str | None:
    """Return one line that names all that this machine lacks for real nodes, or None if it can run them."""
    lacks = [f"the program {name}" for name in _TOOLS if shutil.which(name) is None]
    if os.geteuid():
        lacks = ["root"]  # other users do not have all the tools on their PATH
    elif not lacks:
        try:
            execute(["unshare", *NAMESPACES, "--pid", "--fork", "true"])
        except ProgramError:
            lacks.append("permission to create network, mount and PID namespaces")
    if cgroup_hierarchy(proc) is None:
        lacks.append("a writable cgroup v2")
    try:
        (proc / "pressure/cpu").read_text()
    except OSError:
        lacks.append("PSI (boot with psi=1)")
    return f"real nodes need {', '.join(lacks)}" if lacks else None


@contextlib.contextmanager
def network_namespace() -> Iterator[None]:
    """Move this thread, and the threads and processes that it starts, into a new network namespace with only loopback.

    The namespace has no name, so it cannot clash with another, and the kernel removes it with its last process.
    """
    with Path("/proc/thread-self/ns/net").open("rb") as original:
        os.unshare(os.CLONE_NEWNET)
        try:
            execute(["ip", "link", "set", "lo", "up"])
            yield
        finally:
            os.setns(original, os.CLONE_NEWNET)


def enter_network_of(process_id: int) -> None:
    """Move this thread into another process's network namespace, for good."""
    with Path(f"/proc/{process_id}/ns/net").open("rb") as theirs:
        os.setns(theirs, os.CLONE_NEWNET)
