"""An extender that ranks nodes by their history of use, and by what services tolerate."""

import threading
from dataclasses import replace

import numpy as np

from extender.caches import CompiledPolicy, CompiledPolicyCache, PodAndNodeCache
from extender.http.packed_calls import score_packed
from extender.http.packed_names import IndexedNames
from extender.scores.cache import NodeScoreCache, Readings
from policies.buoyancy.expected_use import HISTORY_POINTS, history_times
from policies.placement.filter import PlacementView
from policies.placement.prioritize import decide_prioritize
from policies.scope import workload_of
from policies.values.pods import Owner
from policies.values.signals import Grid, UseHistory
from policies.values.tolerances import Service, Tolerances
from tests import recordings
from tests.builders import NOW, make_node, make_pod
from tests.policies.placement.measured import make_history

RESOURCES = {"cpu": {"workload": "sum", "history": "mean"}, "llc": {"node": "llc", "age": "age"}}
POLICY = recordings.policy(signals={"resources": RESOURCES})
BY_DAY = np.resize([2.5, 0.0], HISTORY_POINTS)
PAST = {"day": BY_DAY, "night": 2.5 - BY_DAY, "shop": BY_DAY / 2}
PROTECTING = recordings.policy(signals={"resources": RESOURCES}, rules={"objectives": {"enabled": True}})
STEADY = dict.fromkeys(PAST, np.ones(HISTORY_POINTS))


def pod(workload, name=None, *, node=None, **changes):
    return make_pod(name or workload, node=node, owner=Owner("StatefulSet", workload), **changes)


class Extender:
    """Nodes of 4 cores, where n1 runs a pod that is busy by day and n2 one that is busy by night."""

    def __init__(self, cpu, *, llc=None, past=PAST, policy=POLICY):
        self.cache = PodAndNodeCache()
        self.policy = CompiledPolicy.of(policy, digest="", own_namespace="bayplan-system")
        self.board = NodeScoreCache(self.cache, CompiledPolicyCache(self.policy), freed=threading.Event())
        self.cache.nodes.update({name: make_node(name) for name in (*cpu, "silent")})
        pods = [pod("day", node="n1"), pod("night", node="n2"), pod("shop", node="elsewhere")]
        for one in pods:
            self.cache.put(one, now=NOW)
        history = make_history({name: {"cpu": use, "llc": (llc or {}).get(name, 0.1)} for name, use in cpu.items()})
        ones = np.ones((3, 1))
        names = tuple(map(workload_of, pods))
        total = Grid.of(names, values=ones, states=np.zeros((3, 1), np.uint8), ages=ones, verified=True)
        rows = np.array([*past.values()]) if past else np.full((3, HISTORY_POINTS), np.nan)
        known = UseHistory(times=history_times(NOW), row=total.row, values=rows)
        readings = replace(history.resources["cpu"], workload=total, history=known)
        self.board.take(Readings(history=replace(history, resources={**history.resources, "cpu": readings})), now=NOW)

    def scores(self, names, workload="shop", **changes):
        """Return the scores from the plain path, after checking that the packed one agrees."""
        asked, board = pod(workload, "new", **changes), self.board
        view = PlacementView(scope=self.policy.scope, buoyancy=POLICY.buoyancy, ratings=board.ratings)
        plain = decide_prioritize(asked, names, view)
        packed = IndexedNames.read('","'.join(names).encode())
        assert score_packed(packed, board.table, board.ratings, asked).tolist() == plain
        return plain


def tolerances(limits, **changes):
    services = {workload_of(pod(name)): Service(tolerates=limit) for name, limit in limits.items()}
    return replace(Tolerances(at=NOW, services=services), **changes)


def extender(cpu, limits, *, policy=PROTECTING, past=STEADY, **changes):
    one = Extender(cpu, past=past, policy=policy)
    one.board.tolerances = tolerances(limits, **changes)
    one.board.age(now=NOW)
    return one
