"""If kube-scheduler or the API server dies in the midst of a plan, the plan ends and nothing is kept back.

The deaths of Bayplan's own processes are in `tests/descheduler/plans`.
"""

import time
from collections.abc import Callable

import pytest

from tests.e2e import doubling
from tests.e2e.placing import SCHEDULER
from tests.e2e.plan_sights import phase_of, reason_of
from tests.e2e.planning import Planning
from tests.e2e.stopping import wait_stopped

# An API server that is back within this time ends no plan.
PATIENCE = 5.0


def test_a_plan_outlives_its_scheduler(plans: Planning) -> None:
    running = doubling.run(plans, moment="stop-after", grace=4)
    wait_stopped(running.descheduler.program)

    plans.scene.plane.programs[SCHEDULER].kill()
    running.descheduler.program.resume()
    plans.wait_evicted()
    plans.serve(running.extender)

    assert phase_of(plans.wait_end()) == "Completed"
    doubling.as_planned(plans, [running.pair])


@pytest.mark.expects_blind("could not be read")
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
