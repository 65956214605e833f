"""A plan on a real control plane moves a single replica under a strict budget, with the shipped component's rights."""

import pytest

from tests.e2e.components import component
from tests.e2e.planning import Lot, small


@pytest.fixture
def surge_rights(services):
    with component(services.plane, "surge"):
        yield


@pytest.mark.usefixtures("surge_rights")
def test_a_single_replica_makes_room_without_a_gap(plans):
    policy = plans.policy()
    policy["eviction"] |= {"surge": {"enabled": True, "withoutProbe": True}, "readyFor": "2s"}
    extender, descheduler = plans.launch_extender(policy), plans.launch_descheduler(policy)
    first, second = plans.scene.nodes(2, small())
    plans.lay_out(Lot(name="stays", cpu="500m", nodes=[first]), Lot(name="single", cpu="400m", nodes=[second]))
    plans.veto("stays")
    plans.keep("single", healthy=1)  # the API refuses the eviction until the replacement is Ready
    (victim,) = (pod["metadata"]["name"] for pod in plans.scene.pods("single"))
    plans.serve(extender)
    descheduler.program.wait_ready()

    plans.workload("large", 1, "700m")
    plan = plans.wait_end()

    assert plans.told_of(plan) == ("Completed", {"place": [second], "move": [first]})
    assert plan["spec"]["entries"][0]["surge"]
    assert plans.evicted() == [victim]
    plans.wait_on("single", first)
    plans.wait_on("large", second)
    plans.wait_released()
