"""Whatever the cluster: a problem is built, doing nothing is valid, and what the checker accepts can be bound."""

import threading
from collections.abc import Iterable
from dataclasses import replace

import pytest
from hypothesis import event, given
from hypothesis import strategies as st

from descheduler.plans.measurements import LoadMeasurements
from descheduler.plans.problem.builder import BuiltProblem, build
from descheduler.plans.solve.from_solution import to_plan
from descheduler.solver.checker.plan import check
from descheduler.solver.opening import GuardedSolver, in_process
from descheduler.solver.solution import Options, doing_nothing
from policies.feasibility.occupancy import Occupancy
from policies.feasibility.pod_filters import why_infeasible
from policies.plans.reservations import kind_of
from policies.values.cluster import Cluster
from policies.values.index import ClusterIndex
from policies.values.plans import Headcount, Plan, PlanAction, Quota
from policies.values.pods import Pod
from policies.values.signals import NodeStanding
from tests import strategies
from tests.descheduler.plans.problem.paper import TEMPLATE, make_policy, make_situation, solution
from tests.descheduler.plans.problem.strategies import (
    answers,
    busy_clusters,
)

pytestmark = pytest.mark.slow

SOLVER = GuardedSolver(in_process("bayplan"))


@given(strategies.clusters(), strategies.standings("n1"))
def test_doing_nothing_is_always_valid(cluster: Cluster, standing: NodeStanding) -> None:
    measured = LoadMeasurements(standings={"n1": standing})

    built = build(make_situation(cluster), measured=measured, relief=frozenset(cluster.pods))

    assert check(built.problem, doing_nothing(built.problem), Options()) == ()


@given(strategies.clusters())
def test_every_pod_has_one_fate(cluster: Cluster) -> None:
    built = build(make_situation(cluster))

    items = {pod.uid for pod in built.pods}
    live = {pod.uid for pod in cluster.pods.values() if not pod.ended}
    assert items | built.fixed.keys() | built.left_out.keys() == live
    assert len(items) + len(built.fixed) + len(built.left_out) == len(live)


@given(st.data(), busy_clusters())
def test_what_the_checker_accepts_can_be_bound(data: st.DataObject, cluster: Cluster) -> None:
    built = build(make_situation(cluster, make_policy(max_disruptions=500)))
    assignment = data.draw(answers(built.problem))

    plan = to_plan(built, solution(assignment), TEMPLATE)

    assert isinstance(plan, Plan)
    event(f"{len(plan.disruptions)} disruptions, {len(plan.entries) - len(plan.disruptions)} placements")
    assert unbindable(built, plan) == []


def unbindable(built: BuiltProblem, plan: Plan) -> list[str]:
    """Evict as the plan says, then bind whoever can be bound; return who is left in the end."""
    evicted = {entry.uid for entry in plan.disruptions}
    pods = {uid: pod for uid, pod in built.context.cluster.pods.items() if uid not in evicted}
    waiting = [(built.context.cluster.pods[entry.uid], entry.target) for entry in plan.entries if entry.target]
    while chosen := next((pair for pair in waiting if bindable(pair, pods, built)), None):
        waiting.remove(chosen)
        pods[chosen[0].uid] = replace(chosen[0], node=chosen[1])
    return [f"{pod} on {target}" for pod, target in waiting]


def bindable(pair: tuple[Pod, str], pods: dict[str, Pod], built: BuiltProblem) -> bool:
    """Tell whether kube-scheduler would put a pod on its node now."""
    pod = replace(pair[0], node=None)
    cluster = replace(built.context.cluster, pods={**pods, pod.uid: pod})
    return why_infeasible(pod, pair[1], Occupancy(ClusterIndex(cluster, ()))) is None


@given(st.data(), busy_clusters())
def test_quotas_and_headcounts_add_up_to_the_pods_of_each_kind(data: st.DataObject, cluster: Cluster) -> None:
    built = build(make_situation(cluster))
    plan = to_plan(built, solution(data.draw(answers(built.problem))), TEMPLATE)

    assert isinstance(plan, Plan)
    for count in plan.headcounts:
        wanted = sum(quota.wanted for quota in plan.quotas if alike(quota, count))
        assert wanted + count.unplaced == of_kind(cluster.pods.values(), count)
    assert all(entry.target is None or entry.action is not PlanAction.EVICT for entry in plan.entries)


def alike(quota: Quota, count: Headcount) -> bool:
    return (quota.controller, quota.requests) == (count.controller, count.requests)


def of_kind(pods: Iterable[Pod], count: Headcount) -> int:
    kinds = (kind_of(pod) for pod in pods if not pod.ended and not pod.terminating)
    return sum(kind == (count.controller, count.requests) for kind in kinds)


@given(busy_clusters())
def test_what_the_solver_finds_can_be_bound(cluster: Cluster) -> None:
    built = build(make_situation(cluster, make_policy(max_disruptions=500)))

    found = SOLVER.solve(built.problem, Options(deterministic=0.05, workers=1), threading.Event())
    plan = to_plan(built, found, TEMPLATE)

    assert isinstance(plan, Plan)
    event(f"{len(plan.disruptions)} disruptions, {len(plan.entries) - len(plan.disruptions)} placements, {found.proof}")
    assert unbindable(built, plan) == []
    order = [index_of(built, entry.uid) for entry in plan.disruptions]
    assert check(built.problem, found.assignment, Options(), steps=order) == ()


def index_of(built: BuiltProblem, uid: str) -> int:
    return next(at for at, pod in enumerate(built.pods) if pod.uid == uid)
