"""Small runs of the shipped services, most with a planted incident, for the tests of what notices incidents."""

import sys
from contextlib import closing
from unittest import mock

import yaml

from controlplane.processes import Command
from descheduler.cycle.cycle import Cycle
from simulator.cluster import SimulatedCluster, node
from simulator.prometheus import SimulatedPrometheus
from sources.prometheus.responses import SourceUnreachable

CRASH = "raise RuntimeError('planted')"


def run_services(*, source="prometheus", seconds=20):
    """Run both services on a simulated cluster of one idle node."""
    with closing(SimulatedCluster()) as cluster:
        cluster.server.put(node("n1"))
        cluster.clock.advance(300)
        cluster.install(yaml.safe_dump({"preset": "recommended-v2", "signals": {"source": source}}))
        for _ in range(seconds // 5):
            cluster.step()
            cluster.clock.advance(5)


def crashing_cycles(error=None):
    """During a block, every cycle raises an exception."""
    return mock.patch.object(Cycle, "_read_state", side_effect=error or RuntimeError("planted"))


def prometheus_down():
    """During a block, every query fails."""
    return mock.patch.object(SimulatedPrometheus, "_evaluate", side_effect=SourceUnreachable("planted outage"))


def play_with_crash_in_seed_2(seed):
    """Stand in for one seed of a long run."""
    if seed == 2:
        with crashing_cycles():
            run_services()
    return seed


def run_stand_in(run, code, *, command="descheduler run"):
    """Run Python code as a process of this sandbox, with the arguments of a service, and wait until it ends."""
    arguments = [sys.executable, "-S", "-c", code, *command.split()]
    with run.program(Command(name="service", arguments=arguments)) as program:
        program.wait_ended()
