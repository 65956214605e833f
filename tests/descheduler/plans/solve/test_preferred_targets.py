"""Soft constraints as the last cost of a plan."""

import threading
from dataclasses import replace

import pytest

from descheduler.plans.dry_run import DryRunner
from descheduler.solver import solution
from descheduler.solver.solution import SolverReport
from policies.values.pods import PodTerm
from simulator.clock import ManualClock
from sources.snapshots.snapshot import Snapshot
from tests.builders import NOW, make_cluster, make_node, make_pod
from tests.descheduler.plans.problem.paper import make_policy
from tests.policies.preferring import HOST, SPOT, ZONE, away_from, near, of_app, on_nodes, preferring, spread


class FirstFit:
    """Moves `small` from n1 to n2, and places `large` on n1."""

    name = "first-fit"

    def solve(self, problem, options, _stop):
        """Return that answer."""
        targets = {"uid-small": 1, "uid-large": 0}
        answer = tuple(targets.get(item.key, item.node) for item in problem.items)
        return solution.conclude(problem, answer, options, SolverReport(solver=self.name))


def targets(small, *, n2=None, n3_cpu=2000, others=()):
    nodes = [
        make_node("n1"),
        make_node("n2", cpu=2000, **n2 or {}),
        make_node("n3", cpu=n3_cpu, labels={ZONE: "b", "disk": "ssd"}),
    ]
    large = make_pod("large", node=None, workload="large", cpu=3500, unschedulable_since=NOW - 600)
    pods = [make_pod("small", workload="small", cpu=1000, **small), large, *others]
    runner = DryRunner(
        snapshot=Snapshot(cluster=make_cluster(nodes, pods)),
        policy=make_policy(),
        own_namespace="bayplan-system",
        solver=FirstFit(),
        clock=ManualClock(),
    )
    return [entry.target for entry in runner.attempt(threading.Event()).plan.entries]


def on(node, app):
    return [make_pod(f"{app}-1", node=node, workload=app)]


PREFERS_SSD = preferring(nodes=[on_nodes("disk", "ssd")])


@pytest.mark.parametrize(
    ("small", "cluster"),
    [
        (PREFERS_SSD, {}),
        ({}, {"n2": {"taints": (SPOT,)}}),
        (preferring(pods=[near("cache")]), {"others": on("n3", "cache")}),
        (preferring(pods=[away_from("batch")]), {"others": on("n2", "batch")}),
        (preferring(spread=[spread("small")]), {"others": on("n2", "small")}),
    ],
    ids=["node affinity", "taint", "pod affinity", "anti-affinity", "spread"],
)
def test_moved_pod_goes_where_it_prefers_to_be(small, cluster):
    assert targets(small, **cluster) == ["n3", "n1"]


def test_solvers_target_stays_among_equals():
    assert targets(preferring(nodes=[on_nodes("disk", "tape")])) == ["n2", "n1"]


def test_preferred_node_must_have_room():
    assert targets(PREFERS_SSD, n3_cpu=900) == ["n2", "n1"]


def test_preference_yields_to_a_hard_constraint_between_pods():
    apart = replace(PREFERS_SSD["constraints"], anti_affinity=(PodTerm(HOST, of_app("db"), frozenset({"default"})),))

    assert targets({"constraints": apart}, others=on("n3", "db")) == ["n2", "n1"]
