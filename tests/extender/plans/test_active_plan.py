"""Which plan a replica obeys, acknowledges and drops, and planned nodes missing from kube-scheduler's sample."""

from dataclasses import replace

import pytest

from extender.plans.active_plan import ActivePlan
from policies.values.cluster import Node
from policies.values.plans import Plan, PlanSlot
from policies.values.pods import Constraints, HostPort, Pod
from sources.kube.leases import DROPPED, LEFT_OUT, PLAN
from tests.builders import make_node, make_pod
from tests.extender.plans.planned import Scene
from tests.policies.plans.making import make_entry, make_plan, make_quota, pending

SLOT = PlanSlot(plan="p", plan_uid="u", revision=1, holder="a", renewal=1)


def _orders(plan: Plan | None = None, slot: PlanSlot = SLOT) -> ActivePlan:
    orders = ActivePlan()
    orders.plan(None, plan or make_plan())
    orders.slot(slot, now=0.0)
    orders.obeyed = orders.due(0.0)
    return orders


def test_a_plan_is_obeyed_and_the_lease_says_so_once_all_pods_are_known() -> None:
    orders = _orders()

    assert orders.version == "u/1"
    assert orders.lease_annotations(synced=True, now=0.0) == {PLAN: "u/1"}
    assert orders.lease_annotations(synced=False, now=0.0) == {PLAN: None}


def test_a_plan_that_the_slot_names_no_more_binds_nobody_although_the_next_was_never_taken_up() -> None:
    orders = _orders()

    orders.slot(replace(SLOT, plan="q", plan_uid="v"), now=1.0)
    assert not orders.in_force(1.0)
    orders.slot(None, now=2.0)
    assert not orders.in_force(2.0)


def test_without_a_slot_or_a_plan_none_is() -> None:
    orders = _orders()

    orders.slot(None, now=1.0)
    assert orders.due(1.0) is None
    orders.slot(SLOT, now=1.0)
    assert orders.due(1.0) is not None
    orders.plan(make_plan(), None)
    assert orders.due(1.0) is None
    assert ActivePlan().lease_annotations(synced=True, now=0.0) == {PLAN: None}


def test_a_silent_slot_loses_its_plan_for_good(caplog: pytest.LogCaptureFixture) -> None:
    orders = _orders()
    assert orders.in_force(10.0)
    assert not orders.in_force(10.1)

    orders.obeyed = orders.due(10.1)
    orders.slot(replace(SLOT, renewal=2), now=10.2)

    assert orders.due(10.2) is None
    assert orders.lease_annotations(synced=True, now=0.0) == {PLAN: None, DROPPED: "u/1"}
    assert orders.drops == 1
    assert [*orders.remarks()] == ["plan p was dropped: the PlanSlot was not renewed for over 10 s"]
    assert "dropping plan p: the descheduler did not renew the PlanSlot in time" in caplog.text


def test_nor_is_a_later_revision_of_it_obeyed() -> None:
    orders = _orders(make_plan(revision=0), replace(SLOT, revision=0))
    orders.obeyed = orders.due(11.0)
    orders.plan(make_plan(revision=0), make_plan())

    orders.slot(replace(SLOT, renewal=9), now=12.0)

    assert orders.due(12.0) is None
    assert orders.lease_annotations(synced=True, now=0.0)[DROPPED] == "u/0"


def test_the_next_plan_is_obeyed_and_only_the_last_drop_is_told() -> None:
    orders = _orders()
    for uid in ("u", "v"):
        orders.plan(None, make_plan(uid=uid))
        orders.slot(replace(SLOT, plan_uid=uid), now=0.0)
        orders.obeyed = orders.due(0.0)
        orders.obeyed = orders.due(11.0)

    orders.plan(None, make_plan(uid="w"))
    orders.slot(replace(SLOT, plan_uid="w"), now=20.0)
    orders.obeyed = orders.due(20.0)

    assert orders.lease_annotations(synced=True, now=0.0) == {PLAN: "w/1", DROPPED: "v/1"}
    assert [*orders.remarks()] == []


def test_a_hold_runs_from_the_moment_that_the_lease_says_so() -> None:
    orders = _orders(make_plan(revision=0), replace(SLOT, revision=0))

    orders.record_lease_write({PLAN: None}, {}, now=1.0)
    assert orders.holds_everybody(4.9)
    orders.record_lease_write(orders.lease_annotations(synced=True, now=0.0), {PLAN: "u/0"}, now=2.0)

    assert orders.holds_everybody(3.9)
    assert not orders.holds_everybody(4.0)
    assert not ActivePlan().holds_everybody(0.0)


def test_a_restarted_replica_does_not_take_up_what_it_dropped_before() -> None:
    orders = _orders()

    orders.record_lease_write({PLAN: "u/1"}, {PLAN: "u/1", DROPPED: "u/1"}, now=1.0)

    assert orders.due(1.0) is None
    assert orders.lease_annotations(synced=True, now=0.0)[DROPPED] == "u/1"


def test_our_word_is_taken_back_before_an_eviction_that_rests_on_it_could_outlast_the_plan() -> None:
    orders = _orders()

    assert orders.lease_annotations(synced=True, now=6.0) == {PLAN: "u/1"}
    assert orders.lease_annotations(synced=True, now=6.1) == {PLAN: None}
    assert orders.in_force(10.0)

    orders.slot(replace(SLOT, renewal=2), now=7.0)
    assert orders.lease_annotations(synced=True, now=8.0) == {PLAN: "u/1"}


def test_of_the_dropped_fifty_are_remembered() -> None:
    orders = ActivePlan()
    for number in range(60):
        orders.plan(None, make_plan(uid=f"u{number}"))
        orders.slot(replace(SLOT, plan_uid=f"u{number}"), now=0.0)
        orders.obeyed = orders.due(0.0)
        orders.due(11.0)

    assert len(orders.dropped) == 50
    assert orders.lease_annotations(synced=True, now=0.0)[DROPPED] == "u59/1"


def test_what_was_dropped_in_an_earlier_life_is_out_of_force_at_once() -> None:
    orders = _orders()

    orders.record_lease_write({PLAN: "u/1"}, {DROPPED: "u/1"}, now=0.0)

    assert not orders.in_force(0.0)
    assert orders.lease_annotations(synced=True, now=0.0) == {PLAN: None, DROPPED: "u/1"}


def test_one_plan_is_dropped_once() -> None:
    orders = _orders()
    orders.slot(replace(SLOT, renewal=2), now=10.1)
    orders.slot(replace(SLOT, renewal=3), now=30.0)
    orders.due(50.0)

    assert orders.drops == 1


SAMPLE = [f"other-{number}" for number in range(100)]
VICTIM = make_pod("v", workload="db", node="n1", cpu=3950)


@pytest.fixture
def scene() -> Scene:
    """Return plans with one in force that awaits a pod on n1, where a victim stood."""
    made = Scene()
    made.begin(make_plan(make_quota(), entries=[make_entry(VICTIM, "n2")]))
    return made


def test_a_planned_pod_that_was_offered_a_sample_without_its_node_is_woken(scene: Scene) -> None:
    assert scene.ask(pending("a"), offered=SAMPLE).kept_waiting

    assert scene.was_nudged()
    assert scene.plans.figures().omissions == 1
    (remark,) = scene.plans.sampling.remarks(3599.0)
    assert remark == (
        "kube-scheduler did not offer n1 to default/a, the pod's target node in plan p; "
        "if kube-scheduler samples nodes, set percentageOfNodesToScore: 100 in its configuration "
        "or enable plan.nominate in the policy"
    )
    assert [*scene.plans.sampling.remarks(3600.0)] == []


def test_our_lease_names_the_node_for_as_long_as_the_plan_is_in_force(scene: Scene) -> None:
    assert scene.plans.lease_annotations(synced=True, now=0.0) == {PLAN: "u/1", LEFT_OUT: None}

    scene.ask(pending("a"), offered=SAMPLE)
    assert scene.plans.lease_annotations(synced=True, now=0.0) == {PLAN: "u/1", LEFT_OUT: "n1"}

    scene.plans.slot(None, now=1.0)
    assert scene.plans.lease_annotations(synced=True, now=1.0) == {PLAN: None, LEFT_OUT: None}


@pytest.mark.parametrize(
    ("pod", "offered"),
    [
        pytest.param(pending("a"), SAMPLE[1:], id="fewer-than-any-sample-has"),
        pytest.param(pending("a"), [*SAMPLE, "n1"], id="its-node-is-among-them"),
        pytest.param(pending("a", "api"), SAMPLE, id="no-planned-pod"),
    ],
)
def test_whoever_was_offered_all_there_is_for_it_is_left_to_sleep(scene: Scene, pod: Pod, offered: list[str]) -> None:
    scene.ask(pod, offered=offered)

    assert not scene.was_nudged()
    assert scene.plans.figures().omissions == 0


@pytest.mark.parametrize(
    "node", [make_node("n1", cordoned=True), make_node("n1", ready=False), None], ids=["cordoned", "not-ready", "gone"]
)
def test_a_node_that_takes_nobody_was_left_out_for_that(scene: Scene, node: Node | None) -> None:
    scene.plans.node("n1", node)
    scene.was_nudged()

    scene.ask(pending("a"), offered=SAMPLE)

    assert not scene.was_nudged()


@pytest.fixture
def overloaded() -> Scene:
    """Return plans with one in force that also moves a pod of web to n1. Its replacement has nowhere else to go."""
    made, moved = Scene(overloaded=SAMPLE), make_pod("old", workload="web", node="n2")
    moved = replace(moved, requests=pending("a").requests)
    made.begin(make_plan(make_quota(), entries=[make_entry(VICTIM, "n2"), make_entry(moved, "n1")]))
    return made


def test_a_planned_pod_takes_other_room_while_the_victim_still_runs(scene: Scene) -> None:
    scene.put(VICTIM)

    assert scene.ask(pending("a"), offered=SAMPLE).passed == SAMPLE
    assert not scene.plans.waiting


def test_nor_is_one_missed_where_the_victim_still_runs(overloaded: Scene) -> None:
    scene = overloaded
    scene.put(VICTIM)
    assert not scene.ask(pending("a"), offered=SAMPLE).passed
    assert not scene.was_nudged()

    scene.delete(VICTIM)
    assert scene.was_nudged(), "kube-scheduler may have heard of it before it asked"
    scene.ask(pending("a"), offered=SAMPLE)

    assert scene.was_nudged()


def test_nor_where_the_victim_still_has_the_host_port() -> None:
    web = Constraints(host_ports=(HostPort(8080),))
    victim, scene = make_pod("v", workload="db", node="n1", constraints=web), Scene()
    scene.put(victim)
    scene.begin(make_plan(make_quota(host_ports=web.host_ports), entries=[make_entry(victim, "n2")]))
    scene.was_nudged()

    scene.ask(pending("a", constraints=web), offered=SAMPLE)

    assert not scene.was_nudged()


def test_a_node_that_is_uncordoned_wakes_whoever_asked_while_our_watch_did_not_show_it(overloaded: Scene) -> None:
    scene = overloaded
    scene.plans.node("n1", make_node("n1", cordoned=True))
    scene.ask(pending("a"), offered=SAMPLE)
    scene.was_nudged()

    scene.plans.node("n1", make_node("n1"))

    assert scene.was_nudged()
