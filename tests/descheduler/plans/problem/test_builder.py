"""Problem construction: items, capacity, tiers, budgets, oversized pods and measured load."""

from typing import Any

from hypothesis import given
from hypothesis import strategies as st

from descheduler.plans.measurements import LoadMeasurements
from descheduler.plans.problem.builder import BuiltProblem, build
from policies.model.eviction import Eviction
from policies.model.policy import Policy
from policies.values.pods import Constraints, Owner, Pod
from policies.values.resources import CPU, PODS
from policies.values.signals import NodeStanding
from tests.builders import GIB, make_cluster, make_node, make_pod, make_resources, make_workload
from tests.descheduler.plans.problem.loaded import loaded_policy, standing
from tests.descheduler.plans.problem.paper import eligible, make_situation, paper_cluster


def built(
    *pods: Pod, standings: tuple[NodeStanding, ...] = (), signals: Policy | None = None, **known: Any
) -> BuiltProblem:
    cluster = make_cluster([make_node("n1", cpu=1000), make_node("n2", cpu=1000)], pods)
    measured = LoadMeasurements(standings={each.node: each for each in standings}, **known)
    return build(make_situation(cluster, signals or loaded_policy()), measured=measured)


def column(found: BuiltProblem, name: str = "cpu in use") -> int:
    return found.problem.resources.index(name)


def rooms(found: BuiltProblem) -> list[int]:
    return [site.room[column(found)] for site in found.problem.sites]


def uses(found: BuiltProblem) -> dict[str, int]:
    pairs = zip(found.pods, found.problem.items, strict=True)
    return {pod.name: item.requests[column(found)] for pod, item in pairs}


def test_without_signals_there_is_no_such_row() -> None:
    assert "cpu in use" not in built(make_pod()).problem.resources


def test_a_fresh_node_keeps_what_the_filter_asks_for() -> None:
    found = built(make_pod("web-0", cpu=200), standings=(standing("n1", 0.5),))

    assert rooms(found)[0] == 900 - 300
    assert found.problem.sites[0].allocatable[column(found)] == 1000
    assert "llc in use" not in found.problem.resources


def test_a_node_that_is_not_measured_is_as_wide_as_everybody() -> None:
    waiting = make_pod("api-0", node=None, workload="api", cpu=500)

    found = built(make_pod("web-0", cpu=200), waiting, standings=(standing("n1", 0.5),))

    assert rooms(found)[1] == 700


def test_an_unverified_value_binds_nobody() -> None:
    found = built(make_pod("web-0", cpu=200), standings=(standing("n1", 0.95, refusable=False),))

    assert "cpu in use" not in found.problem.resources
    assert found.problem.sites[0].accepts


def test_a_node_that_carries_more_already_keeps_what_it_has() -> None:
    found = built(make_pod("web-0", cpu=200), standings=(standing("n1", 0.95),))

    assert rooms(found)[0] == 200


def test_use_is_measured_or_expected_by_the_workload_or_by_request() -> None:
    pods = [
        make_pod("web-0", cpu=200),
        make_pod("web-1", node=None, cpu=200),
        make_pod("api-0", node=None, workload="api", cpu=200),
    ]
    ratios = {("default/web-rs", CPU): 0.5}

    found = built(*pods, standings=(standing("n1", 0.5),), use={CPU: {"uid-web-0": 0.0501}}, ratios=ratios)

    assert uses(found) == {"web-0": 51, "web-1": 100, "api-0": 200}


def test_a_full_mark_above_one_widens_the_row() -> None:
    found = built(make_pod("web-0", cpu=200), standings=(standing("n1", 0.5),), signals=loaded_policy(full=2.0))

    assert rooms(found)[0] == 1800 - 800


def test_nodes_below_the_filters_threshold_accept_nobody() -> None:
    found = built(make_pod(), standings=(standing("n1", 0.95), standing("n2", 0.9)))

    assert [site.accepts for site in found.problem.sites] == [False, True]


@given(score=st.floats(0, 3), cpu=st.integers(0, 2000), ratio=st.floats(0, 5))
def test_doing_nothing_keeps_every_row_of_load(score: float, cpu: int, ratio: float) -> None:
    pods = [make_pod("web-0", cpu=cpu), make_pod("api-0", node="n2", workload="api", cpu=100)]

    found = built(*pods, standings=(standing("n1", score),), ratios={("default/web-rs", CPU): ratio})

    assert all(
        sum(item.requests[column(found)] for item in found.problem.items if item.node == at) <= room
        for at, room in enumerate(rooms(found))
    )


def test_the_papers_example_has_two_sites_and_four_items() -> None:
    built = build(make_situation(paper_cluster()))

    assert built.nodes == ("n1", "n2")
    assert [
        (pod.name, item.node, item.requests[0]) for pod, item in zip(built.pods, built.problem.items, strict=True)
    ] == [
        ("pod1", 0, 400),
        ("pod2", 1, 300),
        ("pod3", 1, 400),
        ("pod4", None, 700),
    ]
    assert [site.room[0] for site in built.problem.sites] == [1000, 1000]
    assert built.problem.tiers == 1


def test_fixed_pods_are_taken_off_the_room_and_are_no_items() -> None:
    pods = [make_pod("agent", owner=None, cpu=300), make_pod("web-0", cpu=100)]

    built = build(make_situation(make_cluster([make_node("n1", cpu=1000)], pods)))

    assert [pod.name for pod in built.pods] == ["web-0"]
    assert built.problem.sites[0].room == (700, 8 * GIB - 64 * 2**20, 109)
    assert built.problem.sites[0].allocatable == (1000, 8 * GIB, 110)
    assert built.fixed["uid-agent"].check == "bare"


def test_a_node_over_its_capacity_has_negative_room() -> None:
    built = build(make_situation(make_cluster([make_node("n1", cpu=200)], [make_pod("agent", owner=None, cpu=300)])))

    assert built.problem.sites[0].room[0] == -100


def test_every_requested_resource_is_a_row_and_no_other() -> None:
    gpu = "example.invalid/gpu"
    asking = make_pod("web-0", node=None, requests=make_resources(cpu=100, **{PODS: 1, gpu: 1}))
    nodes = [make_node("n1", extended={gpu: 2, "example.invalid/unused": 1})]

    built = build(make_situation(make_cluster(nodes, [asking])))

    assert built.problem.resources == ("cpu", "memory", gpu, PODS)
    assert built.problem.items[0].requests == (100, 0, 1, 1)
    assert built.problem.sites[0].room == (4000, 8 * GIB, 2, 110)


def test_a_pending_pod_that_must_not_preempt_counts_as_the_least_important() -> None:
    pods = [
        make_pod("low", priority=0, workload="low"),
        make_pod("batch", node=None, priority=1000, preempts=False, workload="batch"),
        make_pod("stands", priority=1000, preempts=False, workload="stands"),
    ]

    built = build(make_situation(make_cluster([make_node("n1")], pods)))

    tiers = {pod.name: item.tier for pod, item in zip(built.pods, built.problem.items, strict=True)}
    assert tiers == {"low": 1, "batch": 1, "stands": 0}


def test_tiers_are_the_priorities_of_the_items_most_important_first() -> None:
    pods = [
        make_pod("low", priority=-10, workload="low"),
        make_pod("high", node=None, priority=1000, workload="high"),
        make_pod("mid", priority=0, workload="mid"),
        make_pod("fixed", owner=None, priority=500),
    ]

    built = build(make_situation(make_cluster([make_node("n1")], pods)))

    assert built.priorities == (1000, 0, -10)
    assert {pod.name: item.tier for pod, item in zip(built.pods, built.problem.items, strict=True)} == {
        "low": 2,
        "mid": 1,
        "high": 0,
    }


def test_a_pod_larger_than_every_eligible_node_is_reported_and_left_out() -> None:
    pods = [make_pod("huge", node=None, cpu=5000), make_pod("web-0", node=None, workload="api", cpu=4000)]

    built = build(make_situation(make_cluster([make_node("n1"), make_node("n2")], pods)))

    assert [pod.name for pod in built.pods] == ["web-0"]
    assert str(built.left_out["uid-huge"]) == (
        "too-large: default/huge: larger than each of the 2 eligible nodes even when empty"
    )


def test_a_pod_that_no_node_may_take_is_left_out() -> None:
    lost = make_pod("lost", node=None, constraints=Constraints(node_selector=(("disk", "ssd"),)))

    built = build(make_situation(make_cluster([make_node("n1")], [lost])))

    assert str(built.left_out["uid-lost"]) == "too-large: default/lost: no node is eligible, even if other pods move"


def test_a_victim_that_must_leave_is_an_item_that_may_not_come_back() -> None:
    cluster = make_cluster([make_node("n1", cpu=1000), make_node("n2", cpu=1000)], [make_pod("web-0", cpu=400)])

    built = build(make_situation(cluster), relief={"uid-web-0"})

    assert built.problem.items[0].must_leave
    assert [site.room[0] for site in built.problem.sites] == [1000, 1000]
    assert eligible(built, "web-0") == ["n2"]


def test_old_and_ready_pods_keep_their_place_first() -> None:
    pods = [
        make_pod("new", ready_since=1_800_000_000.0 - 60),
        make_pod("old", ready_since=1_800_000_000.0 - 600),
        make_pod("failing", ready=False, ready_since=None, created_at=0.0),
    ]

    built = build(make_situation(make_cluster([make_node("n1")], pods)))
    ranks = {pod.name: item.keep_first for pod, item in zip(built.pods, built.problem.items, strict=True)}

    assert ranks["failing"] < ranks["new"] < ranks["old"]


def test_pods_of_one_controller_and_size_are_interchangeable_and_bare_ones_are_not() -> None:
    pods = [
        make_pod("web-0", node=None),
        make_pod("web-1", node=None),
        make_pod("web-2", node=None, cpu=200),
        make_pod("task-0", node=None, owner=None),
        make_pod("task-1", node=None, owner=None),
    ]

    built = build(make_situation(make_cluster([make_node("n1")], pods)))
    owners = {pod.name: item.owner for pod, item in zip(built.pods, built.problem.items, strict=True)}

    assert owners["web-0"] == owners["web-1"]
    assert len(set(owners.values())) == 4


def test_an_empty_cluster_is_an_empty_problem() -> None:
    problem = build(make_situation(make_cluster())).problem

    assert (problem.sites, problem.items, problem.tiers, problem.resources) == ((), (), 0, ("cpu", "memory"))


def with_database(**eviction: Any) -> Any:
    """Return a context in which either `db-0` or `web` must leave n1 for the pending pod."""
    db = make_pod("db-0", cpu=400, owner=Owner("StatefulSet", "db"), labels={"controller-revision-hash": "r1"})
    pods = [db, make_pod("web", cpu=400), make_pod("new", cpu=600, node=None, owner=Owner("ReplicaSet", "new-rs"))]
    workload = make_workload("db", kind="StatefulSet", wanted=1, update_revision="r1")
    cluster = make_cluster([make_node("n1", cpu=1000), make_node("n2", cpu=500)], pods, [workload])
    return make_situation(cluster, loaded_policy().model_copy(update={"eviction": Eviction(**eviction)}))


def test_a_move_weighs_what_it_costs() -> None:
    found = build(with_database(move_cost={"stateful_set": 4}))

    weights = {pod.name: item.weight for pod, item in zip(found.pods, found.problem.items, strict=True)}
    assert weights == {"db-0": 4, "web": 1, "new": 1}


def test_a_stateful_set_that_has_not_opted_in_stays_during_a_relief() -> None:
    context = with_database(stateful_sets_for_load="opt-in")

    assert build(context).fixed == {}
    assert build(context, relief={"uid-web"}).fixed["uid-db-0"].check == "stateful-set"
