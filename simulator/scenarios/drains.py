"""Runs the drains of a scenario, and measures how long they take."""

import math
from functools import partial

from simulator.drains import SimulatedDrain
from simulator.kube.server import ApiServer
from simulator.scenarios.model import DrainAction


class ScenarioDrains:
    """The drains so far. They may overlap: a node stays cordoned until the last of its drains has ended."""

    def __init__(self, server: ApiServer) -> None:
        self._server = server
        self._drains: list[tuple[SimulatedDrain, float, float]] = []  # with its start, and for how long it retries
        self._cordoned: list[str] = []

    def start(self, action: DrainAction, seconds: float) -> None:
        """Drain a node as kubectl does, and uncordon it after `seconds`."""
        timeout = min(action.timeout or math.inf, seconds)
        drain = SimulatedDrain(server=self._server, node=action.node, timeout=timeout)
        self._drains.append((drain, self._server.monotonic(), timeout))
        self._cordoned.append(action.node)
        self._server.clock.call_after(seconds, partial(self._end, drain))

    def measure(self) -> dict[str, float]:
        """Return for how long the drains have asked for evictions, and how many have pods left."""
        now = self._server.monotonic()
        spans = (min(now - began, most) if drain.took is None else drain.took for drain, began, most in self._drains)
        return {"drainSeconds": sum(spans), "unfinishedDrains": sum(drain.took is None for drain, *_ in self._drains)}

    def _end(self, drain: SimulatedDrain) -> None:
        self._cordoned.remove(drain.node)
        if drain.node not in self._cordoned:
            drain.uncordon()
