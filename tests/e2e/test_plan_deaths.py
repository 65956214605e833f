"""Whoever dies or hangs in the midst of a plan, it ends, nothing is kept back, and nobody is evicted for it afterwards.

Each stands still or is killed right after an eviction; `tests/descheduler/plans` has all other moments.
"""

import time
from collections.abc import Callable

from controlplane.waiting import never, wait_until
from tests.e2e import doubling
from tests.e2e.placing import SCHEDULER
from tests.e2e.plan_sights import entries_of, phase_of, reason_of
from tests.e2e.planning import Planning
from tests.e2e.stopping import wait_stopped

# What a process that wakes up might still do, it does within a few looks, which are 0.25 s apart.
GOES_ON = 3.0
# A replica whose Lease stands still for so long is taken for dead.
LIVES_FOR = 6.0
# An API server that is back within this time ends no plan.
PATIENCE = 5.0


def test_a_paused_leader_that_goes_on_finds_its_plan_closed(
    plans: Planning, record_property: Callable[[str, object], None]
) -> None:
    stage = doubling.set_up(plans)
    first = plans.plan_for(stage.policy, moment="stop-after")
    wait_stopped(first.program)
    paused = time.monotonic()
    plans.plan_for(stage.policy)

    wait_until(lambda: not any(plans.shown().values()), "the extender to drop the plan", seen=plans.shown)
    record_property("seconds_to_the_drop", round(time.monotonic() - paused, 1))
    plan = plans.wait_end()
    name = str(plan["metadata"]["name"])
    record_property("seconds_to_the_close", round(time.monotonic() - paused, 1))
    record_property("end", f"{phase_of(plan)}: {reason_of(plan)}")
    # The other one may make a plan of its own now, but with nobody of the one that was closed: they rest.
    (left,) = {entry["pod"] for entry in entries_of(plan) if "source" in entry} - set(plans.evicted())
    first.program.resume()

    never(lambda: left in plans.evicted(), "an eviction by the leader of before", during=GOES_ON)
    assert phase_of(plan) == "Aborted"
    assert [reason_of(one) for one in plans.plans() if one["metadata"]["name"] == name] == [reason_of(plan)]
    assert plans.wait_told(plan) == reason_of(plan)
    doubling.all_bound(plans, stage.pairs)
    plans.wait_released()


def test_a_plan_that_lost_one_of_two_extenders_stops_before_its_next_eviction(
    plans: Planning, record_property: Callable[[str, object], None]
) -> None:
    stage = doubling.set_up(plans)
    other = plans.launch_extender(stage.policy)
    other.program.wait_ready()
    descheduler = plans.plan_for(stage.policy, moment="stop-after")
    wait_stopped(descheduler.program)

    stage.extender.program.kill()
    time.sleep(LIVES_FOR)
    descheduler.program.resume()
    plan = plans.wait_end()

    record_property("end", f"{phase_of(plan)}: {reason_of(plan)}")
    assert phase_of(plan) == "Aborted"
    assert len(plans.evicted()) == 1
    stage.extender.program.start()
    doubling.all_bound(plans, stage.pairs)
    plans.wait_released()
    assert plans.unbound() == []


def test_a_plan_outlives_its_scheduler(plans: Planning) -> None:
    running = doubling.run(plans, moment="stop-after", grace=4)
    wait_stopped(running.descheduler.program)

    plans.scene.plane.programs[SCHEDULER].kill()
    running.descheduler.program.resume()
    plans.wait_evicted()
    plans.serve(running.extender)

    assert phase_of(plans.wait_end()) == "Completed"
    doubling.as_planned(plans, [running.pair])


def test_a_plan_ends_although_the_api_server_was_gone(
    plans: Planning, record_property: Callable[[str, object], None]
) -> None:
    stage = doubling.set_up(plans, grace=4)
    plans.plan_for(stage.policy)
    plans.wait_phase("Evicting")

    server = plans.scene.plane.programs["kube-apiserver"]
    began = time.monotonic()
    server.kill()
    server.start()
    server.wait_ready()
    without = time.monotonic() - began
    record_property("seconds_without_an_api_server", round(without, 1))
    plan = plans.wait_end()

    record_property("end", f"{phase_of(plan)}: {reason_of(plan)}")
    if len(plans.evicted()) < len(stage.pairs):  # an eviction without an answer is not repeated
        assert phase_of(plan) == "Aborted"
    elif without < PATIENCE:
        assert phase_of(plan) == "Completed"
    doubling.all_bound(plans, stage.pairs)
    plans.wait_released()
    assert plans.unbound() == []
