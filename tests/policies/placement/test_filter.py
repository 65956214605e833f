"""The filter: refusals and their limits, with and without an active plan."""

import math
import random
from typing import Any

import pytest
from hypothesis import given
from hypothesis import strategies as st

from policies.eviction.reservations import Reservation, ReservedNodes
from policies.placement.filter import FilterDecision, PlacementView, decide_filter, hold_left, may_empty, most_refusals
from policies.placement.filter_reasons import PLAN_REASONS, TEXTS, Reason
from policies.plans.active_plan import PlanInForce
from policies.values.cluster import CLOSED_TAINT
from policies.values.pods import Constraints, Owner, Pod, PodTerm
from policies.values.resources import LabelSelector
from policies.values.signals import NodeStanding
from tests.builders import make_node, make_pod
from tests.descheduler.builders import make_record
from tests.policies.placement.cases import OWN_NAMESPACE, fleets, make_standing, make_view, requests
from tests.policies.placement.planned import FORCE, NAMES, NODES, TIGHT
from tests.policies.plans.making import in_force, look_at, make_plan, make_quota, moving_off, pending


@pytest.mark.parametrize(
    ("asked", "share", "most"), [(20, 0.5, 10), (3, 0.5, 1), (1, 0.5, 0), (0, 1.0, 0), (100, 0.29, 29), (7, 1.0, 7)]
)
def test_the_share_of_the_names_is_rounded_down(asked: int, share: float, most: int) -> None:
    assert most_refusals(asked, share=share) == most


@given(asked=st.integers(0, 10_000), percent=st.integers(0, 100))
def test_whole_percentages_are_exact(asked: int, percent: int) -> None:
    assert most_refusals(asked, share=percent / 100) == asked * percent // 100


def test_only_all_names_may_go_and_only_while_the_hold_runs() -> None:
    assert may_empty(share=1.0, hold_over=False)
    assert not may_empty(share=1.0, hold_over=True)
    assert not may_empty(share=0.99, hold_over=False)


@pytest.mark.parametrize(
    ("held_for", "unschedulable_for", "left"),
    [(None, None, 300.0), (100.0, None, 200.0), (None, 250.0, 50.0), (100.0, 299.0, 1.0), (300.0, 0.0, 0.0)],
)
def test_whichever_clock_started_first_ends_the_hold(
    held_for: float | None, unschedulable_for: float | None, left: float
) -> None:
    assert hold_left(max_hold=300.0, held_for=held_for, unschedulable_for=unschedulable_for) == left


def test_a_clock_that_was_set_back_does_not_lengthen_a_hold() -> None:
    assert hold_left(max_hold=300.0, held_for=None, unschedulable_for=-1000.0) == 300.0


def _filter(pod: Pod, force: PlanInForce = FORCE, *, held: bool = False, **changes: object) -> FilterDecision:
    sight = look_at(pod, force, nodes=NODES, held=held)
    standings = [make_standing("n1", 0.05), make_standing("n2", 0.5), make_standing("n3", 0.5)]
    return decide_filter(pod, NAMES, make_view(*standings, plan=sight, **changes))


def test_a_planned_pod_gets_its_node_although_that_is_overloaded_and_its_workload_was_evicted_there() -> None:
    decision = _filter(pending("a"), steered={"n1": 1.0})

    assert decision.passed == ["n1"]
    assert decision.refused == {Reason.PLANNED: ["n2", "n3"]}


@pytest.mark.parametrize(
    ("is_replacement", "offered", "passed"),
    [
        (False, ["source", "overloaded", "cool"], ["source", "cool"]),
        (False, ["overloaded"], ["overloaded"]),
        (False, ["reserved"], []),
        (True, ["source", "closed", "overloaded", "reserved", "cool"], ["cool"]),
        (True, ["source", "closed", "overloaded"], []),
    ],
)
def test_a_planned_pod_uses_unreserved_room_while_its_node_is_not_offered(
    is_replacement: bool,  # noqa: FBT001  # a parameter of the test
    offered: list[str],
    passed: list[str],
) -> None:
    nodes = [*map(make_node, ("n1", "source", "overloaded", "cool")), make_node("reserved", cpu=150)]
    nodes.append(make_node("closed", taints=(CLOSED_TAINT,)))
    plan = make_plan(make_quota(), make_quota("db", "reserved"))
    sight = look_at(pending("a"), in_force(moving_off("source", plan) if is_replacement else plan, nodes), nodes=nodes)

    decision = decide_filter(pending("a"), offered, make_view(make_standing("overloaded", 0.05), plan=sight))

    assert (decision.passed, decision.kept_waiting) == (passed, not passed)


def test_a_planned_pod_is_kept_off_the_node_that_it_was_nominated_to() -> None:
    assert _filter(pending("a", nominated_node="n2")).passed == ["n1"]


def test_any_other_pod_may_use_what_is_not_promised() -> None:
    assert _filter(pending("b", "api", cpu=300), TIGHT, ratings=make_view().ratings).passed == NAMES
    assert _filter(pending("b", "api", cpu=301), TIGHT).refused == {Reason.RESERVED: ["n1"]}


def test_a_pod_of_higher_priority_is_not_kept_from_what_is_promised_to_a_lower_one() -> None:
    assert Reason.RESERVED not in _filter(pending("b", "api", cpu=301, priority=1), TIGHT).refused


def test_the_nominated_node_passes_whatever_is_promised_there_and_whoever_is_held() -> None:
    pod = pending("b", "api", cpu=900, nominated_node="n1")

    assert _filter(pod, TIGHT).passed == NAMES
    assert _filter(pod, TIGHT, held=True).passed == ["n1"]


def test_a_held_pod_is_refused_every_node() -> None:
    decision = _filter(pending("b", "api"), held=True)

    assert decision.passed == []
    assert decision.refused == {Reason.HELD: NAMES}
    assert decision.kept_waiting


def test_pods_that_we_have_no_say_in_pass() -> None:
    assert _filter(pending("d", owner=Owner("DaemonSet", "d")), TIGHT, held=True).passed == NAMES


def test_a_pod_that_would_shut_a_planned_one_out_is_refused_there() -> None:
    anybody = PodTerm("kubernetes.io/hostname", LabelSelector(), frozenset({"default"}))
    loner = pending("b", "api", constraints=Constraints(anti_affinity=(anybody,)))
    force = in_force(make_plan(make_quota()), NODES, [pending("a")])

    assert _filter(loner, force).refused == {Reason.SHUTS_OUT: ["n1"]}


def test_each_reason_of_a_plan_has_one_text_without_numbers() -> None:
    assert TEXTS.keys() >= PLAN_REASONS
    assert all(text.startswith("node(s) ") and not any(map(str.isdigit, text)) for text in TEXTS.values())
    assert len({*TEXTS.values()}) == len(TEXTS)


def test_without_a_plan_nothing_of_it_is_asked() -> None:
    view: PlacementView = make_view()

    assert not view.planned
    assert decide_filter(pending("a"), NAMES, view).passed == NAMES


POD = make_pod(node=None)


def test_overloaded_nodes_are_refused() -> None:
    view = make_view(make_standing("n1", 0.05), make_standing("n2", 0.5))

    decision = decide_filter(POD, ["n1", "n2"], view)

    assert decision.passed == ["n2"]
    assert decision.refused == {Reason.BUOYANCY: ["n1"]}


def test_a_buoyancy_at_the_threshold_is_feasible_whatever_floats_make_of_it() -> None:
    view = make_view(make_standing("n1", 1 - 0.9))

    assert decide_filter(POD, ["n1", "n2"], view).passed == ["n1", "n2"]


def test_unknown_and_unverified_nodes_pass() -> None:
    view = make_view(make_standing("n1", None), make_standing("n2", -1.0, refusable=False))

    decision = decide_filter(POD, ["n1", "n2", "n3", "n4"], view)

    assert decision.passed == ["n1", "n2", "n3", "n4"]
    assert not decision.refused


def test_fc_069_at_most_half_of_the_names_are_refused_and_the_lowest_go_first() -> None:
    low = [make_standing(f"low{i}", 0.09 - i / 100) for i in range(15)]
    names = [*(s.node for s in low), *(f"ok{i}" for i in range(5))]

    decision = decide_filter(POD, names, make_view(*low))

    assert decision.refused[Reason.BUOYANCY] == [f"low{i}" for i in range(14, 4, -1)]
    assert len(decision.passed) == 10


def test_the_last_name_left_is_never_refused() -> None:
    view = make_view(make_standing("n1", -3.0))

    assert decide_filter(POD, ["n1"], view).passed == ["n1"]


def test_the_last_name_left_by_steering_is_not_refused_for_buoyancy() -> None:
    view = make_view(make_standing("n2", -3.0), steered={"n1": 100.0})

    decision = decide_filter(POD, ["n1", "n2"], view)

    assert decision.passed == ["n2"]
    assert decision.refused == {Reason.STEERING: ["n1"]}


def test_a_limit_of_all_names_may_empty_a_list() -> None:
    view = make_view(make_standing("n1", 0.0), make_standing("n2", 0.0), max_refused_nodes=1.0)

    decision = decide_filter(POD, ["n1", "n2"], view)

    assert decision.passed == []
    assert decision.emptied


def test_once_its_hold_is_over_a_pod_gets_the_most_buoyant_node() -> None:
    view = make_view(make_standing("n1", 0.0), make_standing("n2", 0.05), max_refused_nodes=1.0, hold_over=True)

    decision = decide_filter(POD, ["n1", "n2"], view)

    assert decision.passed == ["n2"]
    assert not decision.emptied


def test_the_nominated_node_passes_whatever_speaks_against_it() -> None:
    pod = make_pod(node=None, nominated_node="n1")
    view = make_view(
        make_standing("n1", -1.0), make_standing("n2", 0.0), steered={"n1": 1.0, "n3": 1.0}, max_refused_nodes=1.0
    )

    decision = decide_filter(pod, ["n2", "n3", "n1"], view)

    assert decision.passed == ["n1"]
    assert decision.refused == {Reason.STEERING: ["n3"], Reason.BUOYANCY: ["n2"]}


def test_a_nominated_node_that_was_not_asked_for_is_not_added() -> None:
    pod = make_pod(node=None, nominated_node="n9")

    assert decide_filter(pod, ["n1"], make_view()).passed == ["n1"]


def test_fc_075_the_planned_or_best_node_is_never_added_to_the_request() -> None:
    view = make_view(make_standing("n1", 0.0), make_standing("n2", 0.0), make_standing("n3", 1.0))

    decision = decide_filter(POD, ["n1", "n2"], view)

    assert decision.passed == ["n2"]


@pytest.mark.parametrize(
    "changes",
    [
        {"owner": Owner("DaemonSet", "agent")},
        {"priority_class": "system-node-critical"},
        {"namespace": OWN_NAMESPACE},
        {"scheduler_name": "default-scheduler"},
    ],
)
def test_fc_070_pods_we_have_no_say_in_pass_everywhere(changes: dict[str, Any]) -> None:
    view = make_view(make_standing("n1", -1.0), max_refused_nodes=1.0, steered={"n1": 1.0})

    decision = decide_filter(make_pod(node=None, **changes), ["n1", "n2"], view)

    assert decision.passed == ["n1", "n2"]
    assert decision.exempt


def test_fc_069_each_reason_has_one_text_without_names_or_numbers() -> None:
    assert TEXTS.keys() == set(Reason)
    assert not any(character.isdigit() for text in TEXTS.values() for character in text)


@given(fleet=fleets(), names=requests(), share=st.floats(0, 1), steered=st.sets(st.sampled_from(["n1", "n2"])))
def test_an_answer_is_a_part_of_the_request_and_never_empty(
    fleet: list[NodeStanding], names: list[str], share: float, steered: set[str]
) -> None:
    view = make_view(*fleet, max_refused_nodes=share, steered=dict.fromkeys(steered, 1.0))

    decision = decide_filter(POD, names, view)

    refused = [name for part in decision.refused.values() for name in part]
    assert sorted([*decision.passed, *refused]) == sorted(names)
    assert [name for name in names if name in set(decision.passed)] == list(decision.passed)
    assert decision.passed or not names or share > 0.999999


@given(fleet=fleets(), names=requests(), share=st.floats(0, 1), seed=st.integers())
def test_the_order_of_the_names_decides_nothing(
    fleet: list[NodeStanding], names: list[str], share: float, seed: int
) -> None:
    view = make_view(*fleet, max_refused_nodes=share, steered={"n1": 5.0, "n2": 5.0})
    shuffled = random.Random(seed).sample(names, len(names))

    first, second = decide_filter(POD, names, view), decide_filter(POD, shuffled, view)

    assert set(first.passed) == set(second.passed)
    assert {r: set(n) for r, n in first.refused.items()} == {r: set(n) for r, n in second.refused.items()}


@given(fleet=fleets(), names=requests(), share=st.floats(0, 1))
def test_no_more_than_the_share_is_refused_for_buoyancy_and_only_measured_overloaded_nodes(
    fleet: list[NodeStanding], names: list[str], share: float
) -> None:
    view = make_view(*fleet, max_refused_nodes=share)
    overloaded = {s.node for s in fleet if s.refusable and s.filter_buoyancy is not None and s.filter_buoyancy < 0.1}

    refused = decide_filter(POD, names, view).refused.get(Reason.BUOYANCY, [])

    assert len(refused) <= share * len(names) + 1e-6
    assert set(refused) <= overloaded


@pytest.mark.parametrize(("granted", "passed"), [(True, ["bronze"]), (False, ["other"])])
def test_a_move_that_found_only_kept_room_takes_the_least_important(granted, passed) -> None:
    record = make_record(destination="gold", alternatives=("gold", "bronze")).noting(takes_kept_room=granted)
    reserved = ReservedNodes(own=Reservation(record, "gold", until=math.inf))
    view = make_view(kept_room=("gold", "bronze", "unchecked"), reserved=reserved)

    assert decide_filter(make_pod(node=None), ["gold", "bronze", "unchecked", "other"], view).passed == passed
