"""Lets each descheduler repair its own copy of one cluster, and prints a table. A full run also writes it to docs/."""

import argparse
import math
import time
from collections.abc import Callable, Sequence
from contextlib import AbstractContextManager
from dataclasses import dataclass, replace
from typing import Final

from bench import commits, metering, pages, peer, policies, results, setup
from bench.repair import cluster
from bench.repair.layout import PODS_PER_NODE, Workload, draw_layout
from controlplane import build
from controlplane.cluster import ControlPlane
from controlplane.observer import Observer
from controlplane.processes import Command, Program
from launching.services import DIRECT, Launch

PAGE: Final = pages.FOLDER / "speed.md"
_NODES: Final = 60  # 200 overload two cores, and the times are then those of the control plane
_FEWEST_NODES: Final = 20
_CHURN_MINUTES: Final = 10.0
_INTERVAL: Final = 10  # seconds between cycles, for both
_QUIET: Final = 3 * _INTERVAL  # seconds with nothing misplaced that end the repair
_PATIENCE: Final = 600.0  # seconds without progress that end it too
_MIB: Final = 2**20

# The peer has no limits and no waiting times by default, so Bayplan's are lifted or cut to one interval.
_OUR_POLICY: Final = policies.unmeasured_policy(
    enforce=["*"],
    rules={name: {} for name in peer.VIOLATION_RULES},
    eviction={
        "surge": {"enabled": True},
        "limits": [],
        "victimsPerNode": 110,
        "minReadyReplicas": 1,
        "minPodAge": "0s",
        "readyFor": f"{_INTERVAL}s",
        "coolDown": {"initial": f"{_INTERVAL}s"},
    },
)

Contender = Callable[[ControlPlane], AbstractContextManager[Program]]


@dataclass(frozen=True, slots=True, kw_only=True)
class Repair:
    """What one descheduler did. `seconds` is the time until the number of misplaced pods last fell."""

    misplaced: int
    mended: int
    evictions: int
    unserved_seconds: float
    seconds: float
    seconds_for_most: float
    processor_seconds: float
    peak_bytes: int
    churn_evictions: int

    def cells(self) -> dict[str, str]:
        """Return the figures by their labels in the table."""
        return {
            "pods fixed": f"{self.mended} of {self.misplaced}",
            "evictions": str(self.evictions),
            "evictions that did not help": str(max(0, self.evictions - self.mended)),
            "downtime, s": f"{self.unserved_seconds:.0f}",
            "time to fix two thirds": f"{self.seconds_for_most:.0f} s",
            "time to fix all": f"{self.seconds:.0f} s",
            "evictions during churn": str(self.churn_evictions),
            "CPU time in all": f"{self.processor_seconds:.0f} s",
            "peak memory": f"{self.peak_bytes / _MIB:.0f} MiB",
        }


def main(arguments: Sequence[str]) -> int:
    """Measure both deschedulers and print the table."""
    parser = argparse.ArgumentParser(prog="python -m bench repair", description=__doc__)
    parser.add_argument("--nodes", type=int, default=_NODES, help="number of nodes, from 20; each has 10 pods")
    parser.add_argument("--churn", type=float, default=_CHURN_MINUTES, help="minutes of churn after the repair")
    parser.add_argument("--seed", type=int, default=1, help="random seed")
    parser.add_argument("--keep", action="store_true", help="keep the log folders")
    given = parser.parse_args(arguments)
    if given.nodes < _FEWEST_NODES:
        parser.error(f"expected at least {_FEWEST_NODES} nodes, got {given.nodes}")
    try:
        peer.ensure_peer()
    except peer.PeerUnavailableError as error:
        parser.exit(1, f"{error}\n")
    columns = {}
    for name, contender in (("Bayplan", _bayplan), (f"descheduler {peer.VERSION.removeprefix('v')}", _peer)):
        print(f"measuring {name} …", flush=True)
        with ControlPlane(build.ensure(), replace(cluster.OPTIONS, keep=given.keep)) as plane:
            if given.keep:
                print(f"logs in {plane.run.folder}", flush=True)
            columns[name] = _measure(plane, contender, nodes=given.nodes, minutes=given.churn, seed=given.seed).cells()
    rows = ([label, *(cells[label] for cells in columns.values())] for label in columns["Bayplan"])
    size = f"{given.nodes} nodes, {given.nodes * PODS_PER_NODE:,} pods, {given.churn:g} min of churn"
    table = results.markdown([size, *columns], rows)
    facts = {"commit": commits.describe_commit(), "load average": results.load_average()}
    print(table + results.format_facts(results.machine_facts() | facts))
    if (given.nodes, given.churn) == (_NODES, _CHURN_MINUTES):
        pages.update(PAGE, {"repair": table})
        print(f"written to {PAGE}")
    return 0


def _bayplan(plane: ControlPlane) -> Program:
    launch = Launch(
        run=plane.run,
        kind="descheduler",
        name="descheduler",
        policy=_OUR_POLICY,
        kubeconfig=plane.admin_kubeconfig,
        options=(f"--interval={_INTERVAL}s",),
        environment=setup.AS_IN_IMAGES,
    )
    return launch.program()


def _peer(plane: ControlPlane) -> Program:
    arguments = peer.command(
        peer.ensure_peer(), plane.run, policy=peer.VIOLATIONS_POLICY, kubeconfig=plane.admin_kubeconfig
    )
    arguments.append(f"--descheduling-interval={_INTERVAL}s")
    return plane.run.program(Command(name="peer", arguments=arguments, environment=DIRECT))


def _measure(plane: ControlPlane, contender: Contender, *, nodes: int, minutes: float, seed: int) -> Repair:
    workloads = draw_layout(nodes, seed=seed)
    cluster.build_cluster(plane, nodes, workloads)
    with Observer(plane.admin, cluster.PODS) as observer:
        misplaced = cluster.count_misplaced(workloads, plane.admin.items(cluster.PODS), nodes=nodes)
        began = time.monotonic()
        with contender(plane) as program:
            seen = _await_repair(observer, workloads, nodes=nodes)
            left, since = min(seen.items())
            most = min((at for count, at in seen.items() if count <= misplaced / 3), default=math.inf)
            unserved = cluster.seconds_without_ready_pod(observer.changes, until=time.time())
            evictions = _count_evictions(plane)
            cluster.churn(plane.admin, workloads, seconds=minutes * 60, seed=seed)
            return Repair(
                misplaced=misplaced,
                mended=misplaced - left,
                evictions=evictions,
                unserved_seconds=unserved,
                seconds=since - began,
                seconds_for_most=most - began,
                processor_seconds=metering.processor_time(program.pid),
                peak_bytes=metering.tree_peak_bytes(program.pid),
                churn_evictions=_count_evictions(plane) - evictions,
            )


def _await_repair(observer: Observer, workloads: Sequence[Workload], *, nodes: int) -> dict[int, float]:
    """Return each new low of the misplaced pods, with when it was first seen (monotonic seconds)."""
    seen, since = dict[int, float](), time.monotonic()
    while (now := time.monotonic()) - since < (_QUIET if 0 in seen else _PATIENCE):
        left = cluster.count_misplaced(workloads, observer.newest().values(), nodes=nodes)
        if left < min(seen, default=math.inf):
            seen[left] = since = now
        time.sleep(1.0)
    return seen


def _count_evictions(plane: ControlPlane) -> int:
    return sum(request.granted for request in plane.audit.evictions())
