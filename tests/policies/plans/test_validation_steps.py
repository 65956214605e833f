"""Each step of a plan is looked at once more on fresh state."""

from dataclasses import replace
from typing import Any

from policies.values.cluster import Cluster
from tests.builders import make_cluster, make_node, make_pod
from tests.policies.plans.plan_builders import make_plan, the_paper, the_papers_plan, with_node, with_pods
from tests.policies.plans.under_way import GONE, scaled
from tests.policies.plans.validity import BARE, BOTH, allows, step, two_moves
from tests.policies.situations import make_record


def after_the_first(cluster: Cluster) -> tuple[Cluster, dict[str, Any]]:
    """Return the state in which `web-0` has been evicted, and what the situation knows of it."""
    return with_pods(cluster, without=("web-0",)), {"records": (make_record("web-0", rule="plan", ago=1),)}


def test_each_step_is_good_after_those_before() -> None:
    plan = make_plan(two_moves(), move=BOTH)
    later, known = after_the_first(two_moves())

    assert step(plan, two_moves()) is None
    assert step(plan, later, 1, **known) is None


def test_a_pod_that_has_moved_on_is_no_step_any_more() -> None:
    assert step(the_papers_plan(), GONE) == "plan-drift: default/web-2 on n2 is gone"


def test_nobody_is_evicted_for_pods_that_were_scaled_away_or_deleted() -> None:
    plan = the_papers_plan()
    away = scaled(with_pods(the_paper(), without=("big-0",)), "big", 0)
    bare = with_pods(the_paper(), BARE, without=("big-0",))
    pinned = make_plan(bare, move={"web-2": "n1"}, place={"bare": "n2"})

    assert step(plan, away) == "no-gain: the pods that the plan makes room for are no longer waiting"
    assert step(pinned, with_pods(bare, without=("bare",))) == step(plan, away)
    assert step(pinned, bare) is None
    assert step(plan, with_pods(the_paper(), without=("big-0",))) is None  # its successor is about to come


def test_a_relief_makes_room_for_nobody_and_is_not_in_vain() -> None:
    assert step(make_plan(the_paper(), move={"web-2": "n1"}), the_paper()) is None


def test_a_pdb_that_has_closed_stops_the_next_step() -> None:
    plan = make_plan(two_moves(), move=BOTH)
    later, known = after_the_first(replace(two_moves(), pdbs=(allows(0, "api"),)))

    assert step(plan, later, 1, **known) == "pdb: PDB default/pdb allows 0"


def test_room_that_is_gone_stops_the_next_step() -> None:
    plan = make_plan(two_moves(), move=BOTH)
    later, known = after_the_first(with_node(two_moves(), make_node("n2", cpu=250)))

    assert step(plan, later, 1, **known) == "plan-room: n2 would be short of cpu by 50m with default/web-0 on it"


def test_a_step_looks_at_nothing_that_could_not_be_read() -> None:
    blind = replace(the_paper(), unreadable={"nodes": "timeout"})

    assert step(the_papers_plan(), blind) == "unreadable: nodes could not be read: timeout"


def test_eviction_is_not_worth_it_once_only_a_pod_of_its_own_priority_waits():
    high, peer = (
        make_pod(name, node=None, owner=None, cpu=400, priority=at) for name, at in (("high", 9), ("peer", 0))
    )
    pods = [make_pod(cpu=900), make_pod("web-1", node="n2"), high, peer]
    cluster = make_cluster([make_node("n1", cpu=1000), make_node("n2")], pods)
    plan = make_plan(cluster, evict=["web-0"], place={"high": "n1", "peer": "n1"})

    assert step(plan, cluster) is None
    assert step(plan, with_pods(cluster, without=("high",))).startswith("plan-worth: ")


def test_move_is_still_worth_it_when_the_eviction_beside_it_is_not():
    high, peer = (
        make_pod(name, node=None, owner=None, cpu=cpu, priority=at)
        for name, cpu, at in (("high", 100, 9), ("peer", 900, 0))
    )
    running = [
        make_pod(f"{app}-{at}", workload=app, node=f"n{at + 1}", cpu=500) for app in ("api", "web") for at in (0, 1)
    ]
    cluster = make_cluster([make_node("n1", cpu=1000), make_node("n2")], [*running, high, peer])
    plan = make_plan(cluster, move={"api-0": "n2"}, evict=["web-0"], place={"high": "n1", "peer": "n1"})
    later = with_pods(cluster, without=("high",))

    assert step(plan, later) is None
    assert step(plan, later, 1).startswith("plan-worth: ")
