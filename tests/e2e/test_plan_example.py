"""The paper's example on a real control plane: a pod that fits nowhere gets its place by one move.

Node 1 has pod1 (0.4 cores), node 2 has pod2 (0.3) and pod3 (0.4); pod4 (0.7) waits. Each node has one core. pod3 has
two more replicas on full nodes, so that the floor of replicas is the policy's default.
"""

from collections.abc import Callable

import pytest

from controlplane.waiting import wait_until
from tests.e2e import doubling
from tests.e2e.planning import Lot, Planning, small


@pytest.mark.parametrize("kind", ["Deployment", "StatefulSet"])
def test_one_move_makes_room(plans: Planning, kind: str, record_property: Callable[[str, object], None]) -> None:
    policy = plans.policy()
    extender, descheduler = plans.launch_extender(policy), plans.launch_descheduler(policy)
    first, second, *others = plans.scene.nodes(4, small())
    plans.lay_out(
        Lot(name="pod1", cpu="400m", nodes=[first]),
        Lot(name="pod2", cpu="300m", nodes=[second]),
        Lot(name="pod3", cpu="400m", nodes=[second, *others], kind=kind),
        *(Lot(name=f"full-{number}", cpu="600m", nodes=[node]) for number, node in enumerate(others)),
    )
    plans.keep("pod3", healthy=2)
    (victim,) = (pod["metadata"]["name"] for pod in plans.scene.pods("pod3") if pod["spec"]["nodeName"] == second)
    plans.serve(extender)
    descheduler.program.wait_ready()

    plans.workload("pod4", 1, "700m", kind=kind)
    plan = plans.wait_end()

    assert plans.told_of(plan) == ("Completed", {"place": [second], "move": [first]})
    assert plans.evicted() == [victim]
    # A pod that nobody wakes would sleep for five minutes, far longer than these waits.
    plans.wait_on("pod3", first, *others)
    plans.wait_on("pod4", second)
    gone = plans.gone_at(victim)
    bound = {app: plans.bound_at(app)[-1] - gone for app in ("pod3", "pod4")}
    record_property("seconds_from_the_victims_end_to_bound", {app: round(at, 3) for app, at in bound.items()})
    waited = plans.bound_at("pod4")[-1] - plans.refused_at("pod4")
    record_property("seconds_from_unschedulable_to_bound", round(waited, 2))
    assert plans.witness.judge(plans.rules).budgets_judged == 1
    wait_until(lambda: plans.plans()[-1]["status"]["moved"] == "1/1", "the status of the plan", seen=plans.told)
    plans.wait_released()


def test_a_single_run_carries_its_plan_to_the_end(plans: Planning) -> None:
    """The base layout has a CronJob, whose process plans once and ends."""
    stage = doubling.set_up(plans, count=1)

    plans.placing.services.once(stage.policy, kubeconfig=plans.rights())

    assert plans.phases() == ["Completed"]
    doubling.as_planned(plans, stage.pairs)
