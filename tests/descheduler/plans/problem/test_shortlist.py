"""In a large cluster, a search moves only the pods of a few nodes."""

from dataclasses import replace
from threading import Event

import pytest

from descheduler.plans.dry_run import DryRunner
from descheduler.plans.problem.shortlist import shortlisted_pods
from descheduler.solver.opening import GuardedSolver, in_process
from descheduler.solver.solution import Proof
from policies.eviction.context import preview_context
from policies.model.loading import load
from policies.plans.validation import validate_plan
from policies.values.pods import Constraints, PodTerm, SpreadConstraint
from policies.values.resources import LabelSelector, Operator, Requirement, Resources
from simulator.clock import ManualClock
from simulator.services import PacedSolver
from sources.snapshots.snapshot import Snapshot
from tests.builders import NOW, make_cluster, make_node, make_pod, make_workload
from tests.descheduler.plans.problem.loaded import standing

pytestmark = pytest.mark.slow

# These pods have no template, so they cannot surge.
POLICY = load("{preset: recommended-v2, enforce: ['*'], eviction: {onlySafeMoves: false}}", file="p.yaml").policy
ZONE = "topology.kubernetes.io/zone"
MARKED = LabelSelector((Requirement("mark", Operator.IN, ("yes",)),))
APART = Constraints(anti_affinity=(PodTerm(ZONE, MARKED, frozenset({"default"})),))


def fleet(*more, nodes=120, change=lambda _node, _at: {}):
    """Return nodes in three zones, each with eleven pods of 300m and 700m free."""
    pods = [
        make_pod(f"w{n}-{at}", node=f"n{n}", workload=f"w{n}", **{"cpu": 300, **change(n, at)})
        for n in range(nodes)
        for at in range(11)
    ]
    machines = [make_node(f"n{n}", labels={ZONE: f"z{n % 3}"}) for n in range(nodes)]
    return make_cluster(machines, [*pods, *more], [make_workload(f"w{n}", wanted=11) for n in range(nodes)])


def big(cpu=1000, name="big", **changes):
    return make_pod(name, node=None, workload=name, cpu=cpu, **changes)


def marked(*nodes):
    return lambda n, at: {"labels": {"app": f"w{n}", "mark": "yes"}} if n in nodes and not at else {}


def runner(cluster):
    # Limited by effort, so that what it finds does not depend on the machine's speed.
    solver = PacedSolver(GuardedSolver(in_process("bayplan")), wait=lambda _: False, effort=2.0)
    return DryRunner(
        snapshot=Snapshot(cluster=cluster), policy=POLICY, own_namespace="b", solver=solver, clock=ManualClock()
    )


def seat(cluster):
    """Return the node that a valid plan of one move frees."""
    found = runner(cluster).attempt(Event())
    assert len(found.built.pods) < 200
    assert found.solution.proof is Proof.IMPROVED
    assert validate_plan(found.plan, found.question.context) is None
    _move, placement = found.plan.entries
    return placement.target


def chosen(cluster, standings=None, **options):
    context = preview_context(cluster, POLICY, observing=False, own_namespace="b")
    context = replace(context, standings=standings or {})
    bound, pending = ([pod for pod in cluster.pods.values() if bool(pod.node) is runs] for runs in (True, False))
    return {pod.node for pod in shortlisted_pods(bound, pending, context, resting={}, **options)}


def test_one_large_pod_moves_instead_of_several_small_ones():
    assert seat(fleet(big(1400), change=lambda n, at: {"cpu": 260 if at else 700} if n == 77 else {})) == "n77"


def test_nodes_whose_pods_must_stay_are_passed_over():
    assert seat(fleet(big(), change=lambda n, _: {} if n == 77 else {"grace_seconds": 3600.0})) == "n77"


@pytest.mark.parametrize(
    "constraints", [APART, Constraints(spread=(SpreadConstraint(topology_key=ZONE, max_skew=1, selector=MARKED),))]
)
def test_pods_on_other_nodes_count_for_their_zones(constraints):
    pod = big(constraints=constraints, labels={"mark": "yes"})
    assert int(seat(fleet(pod, change=marked(75, 76, 78, 79)))[1:]) % 3 == 2


def test_an_opponent_leaves_its_zone():
    assert seat(fleet(big(100, constraints=APART), change=marked(75, 76, 77)))


def test_a_resize_has_its_node_searched():
    growing = {"cpu": 1300, "deferred": Resources({"cpu": 1000})}
    assert seat(fleet(change=lambda n, at: growing if (n, at) == (77, 0) else {})) == "n77"


def test_the_reason_claims_nothing_about_the_other_nodes():
    bench = runner(fleet(big(100, constraints=APART), change=marked(*range(120))))
    found = bench.attempt(Event())
    assert not found.proven
    assert not found.built.left_out
    assert "of 120 nodes" in str(bench.explain(found, Event()))


def test_a_retry_has_other_nodes_and_a_repair_keeps_its_own():
    cluster = fleet(big())
    assert chosen(replace(cluster, now=NOW + 60)) - chosen(cluster)
    assert chosen(cluster, keep=["n77"]) - chosen(cluster) == {"n77"}


def test_the_coolest_of_equal_nodes_is_chosen():
    cluster = fleet(big())
    assert "n77" in chosen(cluster, {name: standing(name, 0.1 if name == "n77" else 0.7) for name in cluster.nodes})


def test_many_waiting_pods_get_a_bounded_list():
    assert 20 < len(chosen(fleet(*(big(name=f"big{at}") for at in range(200))))) <= 52


def test_a_hundred_nodes_are_all_searched():
    assert len(chosen(fleet(big(), nodes=100))) == 100
