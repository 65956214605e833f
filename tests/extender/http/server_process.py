"""Starts the shipped server in a process of its own, on a loopback port."""

import signal
import socket
import subprocess
import sys
from pathlib import Path

from tests.sources.waiting import eventually

ROOT = Path(__file__).parents[3]
TLS = ROOT / "tests" / "sources" / "tls"
CERTIFICATE, KEY, CA = TLS / "server.pem", TLS / "server-key.pem", TLS / "ca.pem"


class Process:
    """One server process and the traces that it leaves."""

    def __init__(self, folder: Path, *files: Path) -> None:
        self.folder = folder
        self.port = _free_port()
        program = Path(__file__).with_name("small_server.py")
        arguments = [str(self.port), str(folder), *map(str, files)]
        self._process = subprocess.Popen(
            [sys.executable, str(program), *arguments], cwd=ROOT, env={"PYTHONPATH": str(ROOT)}
        )
        eventually(lambda: self.left("started") and _is_open(self.port))

    def left(self, step: str) -> bool:
        """Tell whether a step of the application's life was reached."""
        return (self.folder / step).exists()

    def reached_at(self, step: str) -> float:
        """Return when a step was reached (monotonic seconds)."""
        return float((self.folder / step).read_text())

    def terminate(self) -> None:
        """Send SIGTERM."""
        self._process.send_signal(signal.SIGTERM)

    def wait(self) -> int:
        """Wait for the end and return the exit code."""
        return self._process.wait(timeout=20)

    def kill(self) -> None:
        """End it in any case."""
        self._process.kill()
        self._process.wait()


def _free_port() -> int:
    with socket.socket() as probe:
        probe.bind(("127.0.0.1", 0))
        port: int = probe.getsockname()[1]
    return port


def _is_open(port: int) -> bool:
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0
