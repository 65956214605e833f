"""Relief: victims of an overloaded node that fit nowhere singly get a place by a plan, and never on such a node."""

import threading

import pytest

from descheduler.plans.measurements import LoadMeasurements
from descheduler.plans.problem.builder import BuiltProblem, build
from descheduler.plans.problem.relief import for_relief
from descheduler.plans.solve.from_solution import to_plan
from descheduler.solver.checker.plan import check
from descheduler.solver.opening import in_process
from descheduler.solver.solution import Options
from policies.plans.purposes.base import RelieveNodes
from policies.plans.relief_spread import RELIEF_SPREAD, check_relief_spread
from policies.values.plans import Plan, PlanAction
from policies.values.pods import Pod
from tests.builders import make_cluster, make_node, make_pod
from tests.descheduler.plans.problem.loaded import loaded_policy, standing
from tests.descheduler.plans.problem.paper import TEMPLATE, eligible, make_situation, placing, solution

OPTIONS = Options(deterministic=0.2, workers=1)


def hot_cluster(*pods: Pod, scores: tuple[float, float, float], zones: str = "aaa") -> BuiltProblem:
    """Return three nodes of 1000m; `hot` must leave n1."""
    labels = [{"topology.kubernetes.io/zone": zone} for zone in zones]
    cluster = make_cluster([make_node(f"n{at}", cpu=1000, labels=labels[at - 1]) for at in (1, 2, 3)], pods)
    standings = {f"n{at}": standing(f"n{at}", score) for at, score in enumerate(scores, start=1)}
    return build(
        make_situation(cluster, loaded_policy()), measured=LoadMeasurements(standings=standings), relief={"uid-hot"}
    )


def solved(built: BuiltProblem) -> Plan:
    found = in_process("bayplan").solve(built.problem, OPTIONS, threading.Event())
    plan = to_plan(built, found, TEMPLATE)
    assert check(built.problem, found.assignment, OPTIONS) == ()
    assert isinstance(plan, Plan)
    return plan


def test_a_pod_makes_way_for_a_victim_that_fits_nowhere() -> None:
    pods = [
        make_pod("hot", node="n1", workload="hot", cpu=600),
        make_pod("small", node="n2", workload="small", cpu=300),
        make_pod("rest", node="n2", workload="rest", cpu=200, owner=None),
        make_pod("other", node="n3", workload="other", cpu=500, owner=None),
    ]

    plan = solved(hot_cluster(*pods, scores=(0.95, 0.3, 0.3)))

    assert {(entry.action, entry.pod, entry.source, entry.target) for entry in plan.entries} == {
        (PlanAction.MOVE, "hot", "n1", "n2"),
        (PlanAction.MOVE, "small", "n2", "n3"),
    }


def test_no_destination_is_filled_beyond_what_the_filter_asks_for() -> None:
    pods = [make_pod("hot", node="n1", workload="hot", cpu=600)]

    plan = solved(hot_cluster(*pods, scores=(0.95, 0.4, 0.2)))

    assert [(entry.pod, entry.target) for entry in plan.entries] == [("hot", "n3")]


def test_where_every_other_node_is_hot_the_victim_stays() -> None:
    pods = [make_pod("hot", node="n1", workload="hot", cpu=600)]

    assert solved(hot_cluster(*pods, scores=(0.95, 0.92, 0.91))).entries == ()


@pytest.mark.parametrize(
    ("sibling_on", "zones", "open_nodes"),
    [("n1", "aaa", ["n2", "n3"]), ("n3", "aaa", ["n2"]), ("n1", "aba", ["n2"]), ("n2", "aba", ["n2", "n3"])],
)
def test_a_pod_that_makes_way_costs_its_workload_no_node_and_no_zone(sibling_on, zones, open_nodes) -> None:
    pods = [
        make_pod("hot", node="n1", workload="hot", cpu=600),
        make_pod("small", node="n2", workload="small", cpu=300),
        make_pod("sibling", node=sibling_on, workload="small", cpu=300),
    ]

    built = for_relief(hot_cluster(*pods, scores=(0.95, 0.3, 0.3), zones=zones), None)

    assert [node for node in eligible(built, "small") if node != "n1"] == open_nodes


def test_a_pod_that_must_leave_may_give_up_a_zone_but_joins_no_sibling() -> None:
    pods = [
        make_pod("hot", node="n1", workload="hot", cpu=600),
        make_pod("sibling", node="n2", workload="hot", cpu=600),
        make_pod("other", node="n3", workload="other", cpu=600),
    ]

    built = for_relief(hot_cluster(*pods, scores=(0.95, 0.3, 0.3), zones="abb"), None)

    assert [node for node in eligible(built, "hot") if node != "n1"] == ["n3"]


def test_a_plan_is_refused_if_two_replicas_meet_on_a_third_node() -> None:
    pods = [
        make_pod("hot", node="n1", workload="hot", cpu=300),
        make_pod("sibling", node="n2", workload="hot", cpu=300),
    ]
    built = hot_cluster(*pods, scores=(0.95, 0.3, 0.1))

    def refusal(**targets):
        plan = to_plan(built, solution(placing(built, **targets)), TEMPLATE)
        return check_relief_spread(plan, built.context, RelieveNodes(), leaving={"uid-hot"})

    assert refusal(hot="n3") is None
    assert refusal(hot="n3", sibling="n3").check == RELIEF_SPREAD
