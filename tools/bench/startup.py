"""Measure the CPU time of `descheduler run --once` against an empty cluster.

This is the fixed cost of each CronJob run. To compare installations, pass their `bayplan` commands, oldest first.
They run in turn, so that noise on the machine affects all of them equally.
"""

import argparse
import resource
import statistics
import subprocess
import sys
import tempfile
from collections.abc import Sequence
from pathlib import Path
from typing import IO, Final

from bench import policies
from controlplane import build
from controlplane.cluster import ControlPlane, ControlPlaneOptions
from controlplane.programs.prometheus import PrometheusProcess
from launching.cluster_objects import install

_RUNS: Final = 11


def processor_seconds(command: Sequence[str], *, log: IO[bytes] | None = None) -> float:
    """Run a command, and return its user and system time. Its standard error goes to `log`."""
    before = resource.getrusage(resource.RUSAGE_CHILDREN)
    subprocess.run(command, check=True, stdout=subprocess.DEVNULL, stderr=log)
    after = resource.getrusage(resource.RUSAGE_CHILDREN)
    return after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime


def main() -> None:
    """Print the median of each command, and its ratio to the first."""
    parser = argparse.ArgumentParser(prog="python -m bench.startup", description=__doc__)
    parser.add_argument("commands", nargs="*", default=[str(Path(sys.executable).with_name("bayplan"))])
    commands = parser.parse_args().commands
    with (
        ControlPlane(build.ensure(), ControlPlaneOptions(controllers=False, kwok=False)) as plane,
        PrometheusProcess(plane.run, [], interval="15s") as prometheus,
        tempfile.NamedTemporaryFile("w", suffix=".yaml") as file,
    ):
        install(plane)
        Path(file.name).write_text(policies.policy(prometheus.url))
        kubeconfig = plane.admin_kubeconfig
        arguments = ["descheduler", "run", "--once", f"--policy={file.name}", f"--kubeconfig={kubeconfig}"]
        rounds = [[processor_seconds([command, *arguments]) for command in commands] for _ in range(_RUNS)]
    medians = [statistics.median(column) for column in zip(*rounds, strict=True)]
    for command, median in zip(commands, medians, strict=True):
        print(f"{median:.2f} s  {median / medians[0]:.2f} x  {command}")


if __name__ == "__main__":
    main()
