"""Row `machinery`: the time to build a large CP-SAT model, and to cancel a solve in the resident worker.

The build also calibrates this machine against the reference machine, where it took 1.14 s.
"""

import math
import time
from collections.abc import Iterator
from typing import Final

from ortools.sat.python import cp_model

from bench.placements import cases
from bench.placements.lab import Lab, Setup
from bench.results import BenchResult
from descheduler.solver.worker import ResidentSolver

REFERENCE: Final = 1.14
PODS: Final = 5_050
NODES: Final = 200
_ROOM: Final = 1_000

_LONGEST_BUILD: Final = 1.5
_LONGEST_STOP: Final = 0.1
_CANCELLED: Final = (("32x4", 1.5), ("100x4", 0.3), ("100x4", 2.0), ("500x4", 1.0), ("1000x4", 3.0))


def build() -> cp_model.CpModel:
    """Build a placement model of a boolean for each pod and node: one place a pod, one capacity row a node."""
    model = cp_model.CpModel()
    proto = model.proto
    variables = proto.variables
    for _ in range(PODS * NODES):
        variables.add().domain.extend([0, 1])
    for pod in range(PODS):
        proto.constraints.add().exactly_one.literals.extend(range(pod * NODES, (pod + 1) * NODES))
    sizes = [1 + pod % 97 for pod in range(PODS)]
    for node in range(NODES):
        row = proto.constraints.add().linear
        row.vars.extend(range(node, PODS * NODES, NODES))
        row.coeffs.extend(sizes)
        row.domain.extend([0, _ROOM])
    return model


def time_model_build(times: int = 3) -> float:
    """Return the fastest of `times` builds, in CPU seconds so that other processes do not count."""
    found = []
    for _ in range(times):
        began = time.thread_time()
        build()
        found.append(time.thread_time() - began)
    return min(found)


def measure(lab: Lab) -> Iterator[BenchResult]:
    """Yield the results for the model build and for cancellation."""
    seconds = lab.factor * REFERENCE
    yield BenchResult(
        row="machinery",
        what=f"a model of {PODS * NODES / 1e6:.2f} million booleans, built",
        target="≤ 1.5 s a million",
        seen=f"{seconds:.2f} s",
        ratio=f"{lab.factor:.2f}",
        met=seconds / (PODS * NODES / 1e6) <= _LONGEST_BUILD,
        remarks="processor time; the ratio is this machine's factor: all limits and times below are scaled by it",
    )
    stops = [stop for stop in _stops(lab) if stop is not None]
    yield BenchResult(
        row="machinery",
        what="a solve in the resident worker, cancelled",
        target="≤ 100 ms",
        seen=f"{max(stops, default=math.inf) * 1e3:.0f} ms",
        met=max(stops, default=math.inf) <= _LONGEST_STOP,
        remarks=", ".join(f"{stop * 1e3:.0f}" for stop in stops) + " ms, with 32 to 1,000 nodes",
    )


def _stops(lab: Lab) -> Iterator[float | None]:
    """Yield the seconds from each cancellation to the answer, or None if the solve had already finished."""
    solver = ResidentSolver("bayplan")
    try:
        for name, after in _CANCELLED:
            instance, stop = lab.instance(name, cases.SEEDS[0]), _Stop(after)
            solver.solve(instance.problem, lab.options(Setup(seconds=20.0)), stop)
            yield stop.waited()
    finally:
        solver.close()


class _Stop:
    """A stop signal that fires `after` seconds after it is first polled."""

    def __init__(self, after: float) -> None:
        self._after = after
        self._began: float | None = None

    def is_set(self) -> bool:
        """Return whether the signal has fired."""
        now = time.monotonic()
        self._began = now if self._began is None else self._began
        return now >= self._began + self._after

    def waited(self) -> float | None:
        """Return the seconds since the signal fired, or None if it has not."""
        if self._began is None or not self.is_set():
            return None
        return time.monotonic() - self._began - self._after
