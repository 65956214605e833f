"""Plans for deferred resizes and DaemonSets' pods, solved on a snapshot."""

import threading
from dataclasses import replace

import pytest

from descheduler.plans.dry_run import DryRunner
from descheduler.plans.problem.node_bound_pods import with_tied_pods
from descheduler.plans.problem.partition import PodPartition
from descheduler.solver.opening import open_solver
from policies.plans.progress import progress
from policies.plans.validation import validate_plan
from policies.values.pods import Constraints, Owner
from policies.values.resources import NodeSelectorTerm, Operator, Requirement, Resources
from simulator.clock import ManualClock
from sources.snapshots.snapshot import Snapshot
from tests.builders import NOW, make_cluster, make_node, make_pod, make_workload
from tests.descheduler.plans.problem.paper import make_policy, make_situation

POLICY = make_policy(trigger="periodic", max_grace=600)


def pod(name, cpu, node="n1", **more):
    return make_pod(name, workload=name, cpu=cpu, node=node, **more)


def growing(name, cpu, by, **more):
    return pod(name, cpu + by, deferred=Resources({"cpu": by}), **more)


def daemon(node="n1", **more):
    only = Constraints(node_terms=(NodeSelectorTerm(fields=(Requirement("metadata.name", Operator.IN, (node,)),)),))
    usual = {"owner": Owner("DaemonSet", "logs"), "constraints": only, "unschedulable_since": NOW - 9}
    return pod(f"logs-{node}", 1500, node=None, **usual | more)


def cluster_of(*pods, **first):
    return make_cluster(
        [make_node("n1", **first), make_node("n2")], pods, [make_workload(one.name, wanted=1) for one in pods]
    )


def solve(cluster, policy=POLICY):
    solver, snapshot = open_solver(policy.plan, resident=False), Snapshot(cluster=cluster)
    runner = DryRunner(snapshot=snapshot, policy=policy, own_namespace="ours", solver=solver, clock=ManualClock())
    return runner.attempt(threading.Event())


DB, WEB = growing("db", 2000, 1000), pod("web", 1500)
CASES = {
    "a neighbour moves": ([DB, WEB], "move web, resize db"),
    "out of scope": ([replace(DB, namespace="kube-system", scheduler_name="other"), WEB], "move web, resize db"),
    "the pod itself never moves": ([DB, replace(WEB, owner=None)], ""),
    "nobody is evicted for it": ([replace(DB, priority=9), WEB, pod("full", 4000, "n2", owner=None)], ""),
    "beside a hopeless resize": ([DB, WEB, growing("huge", 500, 3000)], "move web, resize db"),
    "one move for two": ([DB, WEB, growing("more", 500, 500)], "move web, resize db, resize more"),
    "of two that grow, the lower moves": ([replace(DB, priority=1), growing("web", 2000, 500)], "move web, resize db"),
    "or the one that can": ([replace(DB, priority=1), growing("web", 2000, 500, owner=None)], "move db, resize web"),
    "but only to room for its new size": ([DB, growing("web", 2000, 500), pod("half", 2000, "n2", owner=None)], ""),
    "its room goes to no other pod": ([DB, WEB, pod("full", 4000, "n2", owner=None), pod("new", 500, None)], ""),
    "the quicker neighbour": ([DB, pod("a", 1000, grace_seconds=300), pod("b", 1000)], "move b, resize db"),
    "in either order": ([DB, pod("a", 1000), pod("b", 1000, grace_seconds=300)], "move a, resize db"),
    "stuck terminating": (
        [DB, pod("web", 1000), pod("old", 1000, terminating=True, grace_ends_at=NOW - 99)],
        "move web, resize db",
    ),
}


@pytest.mark.parametrize(("pods", "steps"), CASES.values(), ids=CASES)
def test_the_plan_for_a_resize(pods, steps):
    cluster = cluster_of(*pods)

    plan = solve(cluster).plan

    assert ", ".join(f"{one.verb} {one.pod}" for one in (plan.entries if plan else ())) == steps
    assert plan is None or validate_plan(plan, make_situation(cluster, POLICY)) is None


@pytest.mark.parametrize(
    ("cluster", "policy", "why"),
    [
        (cluster_of(DB, WEB), make_policy(), "plan.trigger is off"),
        (cluster_of(daemon(), pod("web", 3000)), make_policy(), "plan.trigger is off"),
        (cluster_of(DB), POLICY, "n1 has room for its resize"),
        (cluster_of(DB, replace(WEB, terminating=True), pod("other", 500)), POLICY, "that are leaving it have gone"),
        (cluster_of(DB, WEB, cordoned=True), POLICY, "its node n1 is cordoned"),
        (cluster_of(replace(DB, priority=-1), WEB), POLICY, "plan.forNegativePriority is off"),
        (cluster_of(daemon(nominated_node="n1"), pod("web", 3000)), POLICY, "is nominated for n1"),
    ],
)
def test_a_pod_that_is_left_out_gets_the_true_reason(cluster, policy, why):
    computed = solve(cluster, policy)

    (refusal,) = computed.built.left_out.values()
    assert (computed.plan, refusal.message[-len(why) :]) == (None, why)


def test_a_resize_that_outgrows_the_plan_ends_it():
    before, now = cluster_of(DB, WEB, pod("x", 400)), cluster_of(growing("db", 2000, 1900), WEB, pod("x", 400))

    found = progress(solve(before).plan, now, before=before)

    assert found.abort == "n1 would still be short of cpu for the resize of default/db"


def test_a_plan_does_not_wait_for_the_kubelet_to_try_again():
    plan, moved = solve(cluster_of(DB, WEB)).plan, replace(WEB, uid="new", node="n2")

    assert not progress(plan, cluster_of(DB, replace(WEB, terminating=True), moved)).done
    assert progress(plan, cluster_of(DB, moved)).done


def test_the_pods_of_a_large_daemon_set_take_turns():
    nodes = [make_node(f"n{at}") for at in range(150)]
    waiting, full = tuple(daemon(one.name) for one in nodes), tuple(pod(one.name, 4000, one.name) for one in nodes)
    cluster, partition = make_cluster(nodes, waiting + full), PodPartition(pending=waiting, movable=full)

    first, second = (
        with_tied_pods(partition, make_situation(replace(cluster, now=now), POLICY), {}).tied for now in (NOW, NOW + 60)
    )

    assert (len(first), len(first | second)) == (100, 150)


@pytest.mark.parametrize(
    ("cluster", "why"),
    [
        (cluster_of(DB, WEB, cpu=8000), "default/db no longer lacks room on n1"),
        (cluster_of(pod("db", 2000), WEB), "the resize of default/db was withdrawn or reduced"),
        (cluster_of(DB, WEB, pod("new", 1200)), "n1 would still be short of cpu for the resize of default/db"),
    ],
)
def test_a_plan_is_refused_once_it_is_needless_or_not_enough_for_the_resize(cluster, why):
    plan = solve(cluster_of(DB, WEB)).plan

    assert validate_plan(plan, make_situation(cluster, POLICY)).message == why
