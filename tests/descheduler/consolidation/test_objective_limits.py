"""Consolidation and plans stay within what services tolerate. Nodes have 4 cores, and a pod uses 0.6."""

import random
import threading
from collections import defaultdict
from dataclasses import replace

import pytest

from descheduler.consolidation.dry_run import consolidate_snapshot
from descheduler.consolidation.recheck import check_moves
from descheduler.plans.dry_run import DryRunner
from descheduler.plans.measurements import LoadMeasurements
from descheduler.solver.opening import open_solver
from policies.consolidation.objective_misses import MissTracker, find_misses
from policies.eviction.context import EvictionContext
from policies.scope import workload_of
from policies.values.tolerances import Service, Tolerances
from simulator.clock import ManualClock
from sources.snapshots.snapshot import Snapshot
from tests.builders import NOW, make_pod
from tests.descheduler.builders import make_policy
from tests.descheduler.consolidation.clusters import ANY_POD, DAEMON, cluster_of
from tests.descheduler.plans.problem.loaded import SIGNALS, standing

SHARE = 0.15
POLICY = make_policy(
    enforce=["*"],
    plan={**ANY_POD, "consolidation": {"margin": 0}},
    signals=SIGNALS,
    rules={"objectives": {"enabled": True}},
    **ANY_POD,
)


def key(workload):
    return workload_of(make_pod(workload, workload=workload))


def snapshot_of(layout, limits, *, pods=None, **changes):
    cluster = cluster_of(layout, pods={"logs": {"cpu": 0}, **(pods or {})}, **changes)
    return Snapshot(
        cluster=cluster,
        standings={node: standing(node, SHARE * len(names.split())) for node, names in layout.items()},
        use={"cpu": {uid: 4 * SHARE * (pod.owner != DAEMON) for uid, pod in cluster.pods.items()}},
        tolerances=Tolerances(services={key(name): Service(tolerates=one) for name, one in limits.items()}),
    )


def check(answer, snapshot):
    context = EvictionContext(cluster=snapshot.cluster, policy=POLICY, observing=False, tolerances=snapshot.tolerances)
    measured = LoadMeasurements(standings=snapshot.standings, use=snapshot.use)
    return check_moves(context, answer.moves, answer.names, measured=measured)


def assert_tolerated(targets, snapshot):
    after = defaultdict(list)
    for uid, pod in snapshot.cluster.pods.items():
        if pod.owner != DAEMON:
            after[targets.get(uid, pod.node)].append(workload_of(pod))
    assert all(SHARE * len(after[node]) <= snapshot.tolerances.node_limit(after[node]) for node in targets.values())


def find(layout, limits):
    snapshot = snapshot_of(layout, limits)
    answer = consolidate_snapshot(snapshot, POLICY, own_namespace="bayplan-system", stop=threading.Event())
    assert not answer.failure
    assert check(answer, snapshot) is None
    assert_tolerated({move.uid: move.target for move in answer.moves}, snapshot)
    return answer


@pytest.mark.parametrize("limit", [0.55, 0.63])
def test_both_nodes_stay_and_name_the_service(limit):
    answer = find({"n1": "web a", "n2": "b c"}, {"web": limit})

    assert [f"{key('web')}, which tolerates {limit:.0%}" in one.message for one in answer.stays.values()] == [True] * 2


def test_moves_for_a_tolerant_service_are_refused_once_it_tolerates_less():
    layout = {"n1": "web a", "n2": "b c d"}

    answer = find(layout, {"web": 0.85})

    assert tuple(answer.names) == ("n1",)
    assert check(answer, snapshot_of(layout, {"web": 0.78})) is None
    assert f"n2 would reach 75% CPU, too much for {key('web')}" in str(check(answer, snapshot_of(layout, {"web": 0.7})))


@pytest.mark.slow
def test_one_service_lowers_the_ceiling_of_one_node_only():
    answer = find({"n1": "web", "n2": "a b", "n3": "c d", "n4": "e f", "n5": "g h"}, {"web": 0.55})

    assert len(answer.nodes) == 3


@pytest.mark.slow
def test_lowered_ceilings_do_not_add_up_from_one_solve_to_the_next():
    answer = find({"n1": "web", "n2": "api", "n3": "a b", "n4": "c d", "n5": "e f"}, {"web": 0.55, "api": 0.55})

    assert len(answer.nodes) == 3


@pytest.mark.slow
@pytest.mark.parametrize("seed", range(20))
def test_any_mix_of_services_is_consolidated_within_its_limits(seed):
    rng = random.Random(seed)
    layout = {f"n{node}": " ".join(f"w{node}{at}" for at in range(rng.randint(1, 3))) for node in range(7)}
    limits = {name: rng.uniform(0.5, 0.9) for name in " ".join(layout.values()).split() if rng.random() < 0.4}

    assert find(layout, limits).nodes


@pytest.mark.slow
@pytest.mark.parametrize(
    ("limits", "moves"), [({"c": 0.5}, 2), ({"a": 0.5}, 2), ({"a": 0.5, "b": 0.5}, 2), ({"a": 0.3}, 0)]
)
def test_plan_makes_room_within_the_limits(limits, moves):
    small = {"cpu": 3900}
    snapshot = snapshot_of(
        {"n1": "a b", "n2": "c d", "n3": "e f"},
        limits,
        nodes={"n2": small, "n3": small},
        more=[make_pod("big", node=None, workload="big", cpu=4000)],
    )
    solver = open_solver(POLICY.plan, resident=False)
    runner = DryRunner(
        snapshot=snapshot, policy=POLICY, own_namespace="bayplan-system", solver=solver, clock=ManualClock()
    )

    plan = runner.attempt(threading.Event()).plan

    targets = {one.uid: one.target for one in (plan.disruptions if plan else ())}
    assert len(targets) == moves
    assert_tolerated(targets, snapshot)


def misses(service, **changes):
    known = Tolerances(services={key("web"): service}, **changes)
    return [*find_misses(cluster_of(), known, {"n1": 0.3, "n2": 0.8, "n3": 0.4})]


def test_only_a_miss_that_is_due_to_its_node_counts():
    (crowded,), (slowed,) = misses(Service(missing=1, crowded=1)), misses(Service(missing=1), suspects={"n3": NOW + 1})

    assert [pod.name for pod in crowded.movers] == ["web-1", "db-0"]
    assert [pod.name for pod in slowed.movers] == ["web-2"]
    assert misses(Service(missing=3)) == []


@pytest.mark.parametrize("every", [60, 600])
def test_one_namespace_holds_consolidation_up_for_an_hour_in_six(every):
    tracker, (miss,), held = MissTracker(), misses(Service(crowded=1)), []
    other = miss._replace(pod=replace(miss.pod, namespace="other"))

    for now in range(0, 12 * 3600, 60):
        tracker.record([] if now % every else [miss], now=now, quiet_for=600)
        held += [now // 3600] * len(tracker.counted)
    tracker.record([miss, other], now=now, quiet_for=600)

    assert ({*held}, tracker.counted) == ({0, 6}, (other,))
