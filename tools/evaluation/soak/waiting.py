"""What only `recommended-v2` answers: pods that no autoscaler helps, a node that returns, and an objective."""

import random
from collections.abc import Callable, Sequence
from functools import partial
from typing import Final

from evaluation.soak.setting import FIXED_NODES, NAMESPACES
from evaluation.stage import Stage, make_node
from simulator.cluster import daemon_set
from simulator.controllers.daemons import ScheduledDaemonSets
from simulator.controllers.resizes import DeferredResizes, resize_pod
from simulator.kube.store import key_of
from simulator.kube.writes import is_ready

_FIXED: Final = {"nodeSelector": {"pool": "fixed"}}  # which is neither consolidated nor scaled
# A pool of its own, since other workloads leave no node empty enough to be evened out.
_FRONT_NODES: Final = ("front-1", "front-2", "front-3")
_FRONT: Final = {"nodeSelector": {"pool": "front"}, "tolerations": [{"key": "front", "operator": "Exists"}]}
_LASTS: Final = 420.0  # seconds
_AWAY: Final = 90.0


class WaitingPods:
    """Adds workloads, and offers further `kinds` of disturbance. These end by `later`, and are told to `tell`."""

    def __init__(
        self, stage: Stage, *, later: Callable[[float, Callable[[], None]], None], tell: Callable[[str], None]
    ) -> None:
        self._stage, self._later, self._tell = stage, later, tell
        self.kinds: Sequence[Callable[[random.Random], None]] = (
            self._add_confined_pod,
            self._add_daemons,
            self._resize,
            self._take_node_away,
        )
        stage.server.join(ScheduledDaemonSets())
        stage.server.join(DeferredResizes())
        for name in _FRONT_NODES:
            stage.server.put(make_node(name, {"pool": "front"}))
            stage.taint(name, "front")
        stage.deploy("proxy", _FRONT_NODES, cores=0.1, pinned=True, spec=_FRONT)  # so that no node is removed
        stage.deploy("wide", _FRONT_NODES[1:] * 6, spec=_FRONT)  # as if the first node had just returned
        stage.deploy("checkout", [None] * 3)
        stage.set_load("checkout", 0.25, latency=0.05)  # it misses on a node that is two thirds busy
        objective = {"metadata": {"annotations": {"bayplan.dev/latency": "p99 <= 250ms"}}}
        stage.patch("deployments", "checkout", objective, stage.namespaces["checkout"])

    def _add_confined_pod(self, dice: random.Random) -> None:
        stage, cores, namespace = self._stage, dice.choice((4, 5, 6)), dice.choice(NAMESPACES)
        app = f"confined{len(stage.namespaces)}"
        self._tell(f"{app} arrives, and requests {cores} cores of a fixed node")
        stage.deploy(app, [None], cores=cores, uses=1, namespace=namespace, spec=_FIXED)
        self._later(_LASTS, partial(stage.server.remove, "deployments", app, namespace))

    def _add_daemons(self, dice: random.Random) -> None:
        server, cores = self._stage.server, dice.choice((0.5, 1))
        self._tell(f"a DaemonSet arrives, and requests {cores} cores")
        server.put(daemon_set("agent", namespace="kube-system", cores=cores))
        self._later(_LASTS, partial(server.remove, "daemonsets", "agent", "kube-system"))

    def _resize(self, dice: random.Random) -> None:
        node = dice.choice(FIXED_NODES)
        self._set_cores(node, dice.choice((3, 4, 5)))
        self._later(_LASTS, partial(self._set_cores, node, 1))

    def _set_cores(self, node: str, cores: int) -> None:
        self._tell(f"db on {node} is resized to {cores} cores")
        with self._stage.server.writing() as writer:
            for pod in filter(is_ready, self._stage.pods("db", on=node)):
                resize_pod(key_of(pod), {"cpu": str(cores)}, writer)

    def _take_node_away(self, dice: random.Random) -> None:
        stage, node = self._stage, dice.choice(_FRONT_NODES)
        self._tell(f"wide rolls out while {node} is cordoned for {_AWAY:.0f} s")
        stage.patch("nodes", node, {"spec": {"unschedulable": True}})
        stage.roll_out("wide")
        self._later(_AWAY, partial(stage.patch, "nodes", node, {"spec": {"unschedulable": False}}))
