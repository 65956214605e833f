"""Storage of plans and of the slot: versioned writes, aborts, rate limiting and retention."""

import math
from dataclasses import replace

import pytest

from descheduler.plans.store import PlanSlotStore, PlanStore, SlotTaken, closed
from policies.values.plans import Plan, PlanAction, PlanEntry, PlanPhase, PlanProgress
from simulator.clock import ManualClock
from simulator.kube.faults import Fail
from simulator.kube.objects import Failure
from simulator.kube.server import ApiServer
from sources.kube.custom_resources import decode_slot
from sources.kube.decode.fields import MalformedObject
from tests.simulator.kube.faults import Before, Delayed, LostAnswer, LostRequest

OWN = "bayplan-system"
ENTRY = PlanEntry(action=PlanAction.PLACE, namespace="shop", pod="web-0", uid="u1", target="n1")


@pytest.fixture
def store(server: ApiServer, clock: ManualClock) -> PlanStore:
    return PlanStore(server.connect("a"), namespace=OWN, clock=clock)


def abort(server: ApiServer, name: str, why: str) -> None:
    path = f"/apis/bayplan.dev/v1alpha1/namespaces/{OWN}/placementplans/{name}"
    server.request("PATCH", path, body={"spec": {"abort": why}}, content_type="application/merge-patch+json")


def writes(server: ApiServer) -> int:
    return len(server.calls.of("patch", "placementplans"))


def test_created_plan_has_what_the_server_gives(store: PlanStore) -> None:
    plan = store.create(Plan(name="p", entries=(ENTRY,)))

    assert plan.uid
    assert plan.resource_version
    assert store.read("p") == plan


def test_plan_that_is_as_it_was_is_not_decoded_again(server: ApiServer, store: PlanStore) -> None:
    store.create(Plan(name="p", entries=(ENTRY,)))
    store.create(Plan(name="q", entries=(ENTRY,)))
    first = store.read("p")

    assert store.read("p") is first
    abort(server, "p", "maintenance")
    again = store.read("p")
    assert again is not None
    assert again.abort == "maintenance"
    other = store.read("q")
    assert other is not None
    assert other.name == "q"


def test_abort_survives_entries_and_status(server: ApiServer, store: PlanStore) -> None:
    plan = store.create(Plan(name="p", revision=0))
    abort(server, "p", "maintenance")

    store.fill(replace(plan, revision=1, entries=(ENTRY,)))
    store.write(replace(plan, phase=PlanPhase.EVICTING))

    seen = store.read("p")
    assert seen is not None
    assert (seen.revision, seen.entries, seen.abort, seen.phase) == (1, (ENTRY,), "maintenance", PlanPhase.EVICTING)


def test_progress_is_written_once_a_second_and_a_phase_at_once(
    server: ApiServer, clock: ManualClock, store: PlanStore
) -> None:
    plan = replace(store.create(Plan(name="p", entries=(ENTRY,))), phase=PlanPhase.REALISING)

    store.progress(plan)
    store.progress(replace(plan, progress=PlanProgress(placed=1)))
    assert writes(server) == 1

    clock.advance(1)
    store.progress(replace(plan, progress=PlanProgress(placed=1)))
    assert writes(server) == 2
    clock.advance(1)
    store.progress(replace(plan, progress=PlanProgress(placed=1)))
    assert writes(server) == 2


def test_status_that_cannot_be_written_is_said(server: ApiServer, store: PlanStore) -> None:
    plan = store.create(Plan(name="p"))
    server.faults.add(Fail(Failure(500, "InternalError", "no")), method="PATCH")

    assert not store.write(plan)


def test_write_that_arrives_late_opens_no_closed_plan(server: ApiServer, clock: ManualClock, store: PlanStore) -> None:
    plan = store.create(Plan(name="p", phase=PlanPhase.INSTALLING))
    server.faults.add(Delayed(20.0), method="PATCH")
    assert not store.write(replace(plan, phase=PlanPhase.EVICTING))
    assert store.write(closed(plan, PlanPhase.ABORTED, "no answer", at=clock.now()))

    clock.advance(30)

    seen = store.read("p")
    assert seen is not None
    assert seen.phase is PlanPhase.ABORTED


def test_progress_does_not_open_a_plan_that_somebody_closed(
    server: ApiServer, clock: ManualClock, store: PlanStore
) -> None:
    plan = store.create(Plan(name="p", phase=PlanPhase.INSTALLING))
    leader = PlanStore(server.connect("b"), namespace=OWN, clock=clock)
    (seen,) = leader.all()
    assert leader.write(closed(seen, PlanPhase.ABORTED, "its leader was lost", at=clock.now()))

    assert not store.write(replace(plan, phase=PlanPhase.EVICTING))

    assert store.read("p") == leader.read("p")


def test_plan_that_is_gone_is_none(store: PlanStore) -> None:
    assert store.read("p") is None


def test_plan_that_cannot_be_read_is_left_out_of_all(server: ApiServer, store: PlanStore) -> None:
    store.create(Plan(name="p"))
    server.put(
        {
            "apiVersion": "bayplan.dev/v1alpha1",
            "kind": "PlacementPlan",
            "metadata": {"name": "odd", "namespace": OWN},
            "spec": {},
        }
    )

    assert [plan.name for plan in store.all()] == ["p"]
    with pytest.raises(MalformedObject, match="odd"):
        store.read("odd")


def test_plan_that_cannot_be_deleted_is_said(server: ApiServer, store: PlanStore) -> None:
    plan = store.create(Plan(name="p"))
    server.faults.add(Fail(Failure(500, "InternalError", "no")), method="DELETE")

    assert not store.delete(plan)
    assert store.delete(plan)
    assert store.delete(plan)
    assert store.all() == ()


PLAN = Plan(name="plan-1", uid="u1", revision=1)


@pytest.fixture
def keeper(server: ApiServer, clock: ManualClock) -> PlanSlotStore:
    return PlanSlotStore(server.connect("a"), namespace=OWN, holder="a", clock=clock)


def other(server: ApiServer, clock: ManualClock) -> PlanSlotStore:
    return PlanSlotStore(server.connect("b"), namespace=OWN, holder="b", clock=clock)


def renewal(server: ApiServer) -> int:
    found = server.find("planslots", "active", OWN)
    assert found is not None
    return decode_slot(found).renewal


def test_first_plan_makes_the_slot(keeper: PlanSlotStore) -> None:
    keeper.take(PLAN)

    seen = keeper.read()
    assert (seen.plan, seen.version, seen.holder) == ("plan-1", "u1/1", "a")


def test_plan_of_somebody_else_is_not_pushed_out(server: ApiServer, clock: ManualClock, keeper: PlanSlotStore) -> None:
    keeper.take(PLAN)

    with pytest.raises(SlotTaken, match="holds plan plan-1, owned by a"):
        other(server, clock).take(Plan(name="plan-2", uid="u2"))


def test_next_revision_takes_the_place_of_the_one_before(keeper: PlanSlotStore) -> None:
    keeper.take(Plan(name="plan-1", uid="u1", revision=0))

    keeper.take(PLAN)

    assert keeper.read().version == "u1/1"


def test_each_renewal_changes_the_slot_and_counts_from_its_start(
    server: ApiServer, clock: ManualClock, keeper: PlanSlotStore
) -> None:
    keeper.take(PLAN)
    before = renewal(server)
    clock.advance(3)
    server.faults.add(Before(lambda: clock.advance(1.5)), method="PUT")

    assert keeper.renew()

    assert renewal(server) == before + 1
    assert keeper.renewed_for() == pytest.approx(1.5)


def test_failed_renewal_confirms_nothing(server: ApiServer, clock: ManualClock, keeper: PlanSlotStore) -> None:
    keeper.take(PLAN)
    server.faults.add(Fail(Failure(500, "InternalError", "no")), method="PUT")
    clock.advance(1)

    assert not keeper.renew()

    assert keeper.renewed_for() == pytest.approx(1)
    assert keeper.renew()


def test_lost_answer_of_a_renewal_is_found_out_by_the_next_one(server: ApiServer, keeper: PlanSlotStore) -> None:
    keeper.take(PLAN)
    server.faults.add(LostAnswer(), method="PUT")

    assert not keeper.renew()
    assert keeper.renew()

    assert keeper.renewed_for() == 0


def test_slot_that_was_taken_away_is_not_renewed(server: ApiServer, clock: ManualClock, keeper: PlanSlotStore) -> None:
    keeper.take(PLAN)
    rival = other(server, clock)
    assert rival.clear(leads=lambda: True).plan == "plan-1"
    rival.take(Plan(name="plan-2", uid="u2"))

    assert not keeper.renew()

    assert keeper.renewed_for() == math.inf
    assert rival.read().plan == "plan-2"


def test_plan_that_was_put_in_by_a_lost_request_is_not_believed(server: ApiServer, keeper: PlanSlotStore) -> None:
    server.faults.add(LostRequest(), method="POST")

    with pytest.raises(Exception, match="no answer within"):
        keeper.take(PLAN)

    assert keeper.held is None
    assert keeper.renewed_for() == math.inf


def test_freeing_empties_what_a_lost_answer_left_behind(server: ApiServer, keeper: PlanSlotStore) -> None:
    server.faults.add(LostAnswer(), method="POST")
    with pytest.raises(Exception, match="no answer within"):
        keeper.take(PLAN)

    assert keeper.free()

    assert keeper.read().plan is None


def test_freeing_leaves_the_plan_of_somebody_else_alone(
    server: ApiServer, clock: ManualClock, keeper: PlanSlotStore
) -> None:
    other(server, clock).take(Plan(name="plan-2", uid="u2"))

    assert keeper.free()

    assert keeper.read().plan == "plan-2"


def test_own_plan_that_stayed_behind_is_pushed_out(server: ApiServer, keeper: PlanSlotStore) -> None:
    keeper.take(PLAN)
    server.faults.add(Fail(Failure(500, "InternalError", "no")), method="GET")
    keeper.free()

    keeper.take(Plan(name="plan-2", uid="u2"))

    assert keeper.read().plan == "plan-2"


def test_slot_that_is_not_found_for_a_moment_is_not_taken_for_free(server: ApiServer, keeper: PlanSlotStore) -> None:
    keeper.take(PLAN)
    server.faults.add(Fail(Failure(404, "NotFound", "the server could not find the requested resource")))

    assert not keeper.free()

    assert keeper.read().plan == "plan-1"


def test_slot_that_cannot_be_freed_is_not_held_any_more(server: ApiServer, keeper: PlanSlotStore) -> None:
    keeper.take(PLAN)
    server.faults.add(Fail(Failure(500, "InternalError", "no")), method="GET")

    assert not keeper.free()

    assert keeper.held is None
    assert not keeper.renew()


def test_clearing_an_empty_slot_writes_nothing(server: ApiServer, keeper: PlanSlotStore) -> None:
    assert keeper.clear(leads=lambda: True).plan is None
    assert [call.verb for call in server.calls] == ["get"]
