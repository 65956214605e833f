"""A kube-scheduler that looks at a sample of the nodes: the planned one may be missing from what it offers.

A hundred nodes and more would take the pod that is moved, and the plan wants the one that kube-scheduler comes to last:
the others are about to be removed, which keeps Bayplan away from them and kube-scheduler not.
"""

from collections.abc import Callable

import pytest

from controlplane.objects import NodeShape
from controlplane.waiting import wait_until
from launching.services import ServiceProcess
from tests.e2e.components import component
from tests.e2e.placing import SCHEDULER, patient_configuration
from tests.e2e.planning import Lot, Planning, small
from tests.e2e.scenes import node_of
from tests.e2e.services import Extender
from tests.e2e.stopping import wait_stopped

# Beside other tests, so many new nodes can slow the API server beyond the 2 s that a plan allows before an eviction.
pytestmark = pytest.mark.alone
# kube-scheduler never stops at fewer than a hundred.
OTHERS = 110
# In percent. The extender recognises only the usual sizes of a sample, which test_default_sample.py has.
SAMPLE = 95
LEAVING = {"key": "karpenter.sh/disrupted", "effect": "PreferNoSchedule"}


def test_a_planned_node_that_was_not_offered_is_asked_for_again(
    plans: Planning, record_property: Callable[[str, object], None]
) -> None:
    extender, _, target = set_up(plans, nominate=False)

    plans.workload("late", 1, "1")
    plan = plans.wait_end()

    assert plans.told_of(plan)[0] == "Completed"
    plans.wait_on("moved", target)
    left_out = extender.metric("bayplan_extender_left_out_total")
    record_property("calls_without_the_node", left_out)
    assert left_out >= 1
    (remark,) = (one for one in extender.readyz()["remarks"] if "percentageOfNodesToScore" in one)
    assert f"did not offer {target} to {plans.scene.namespace}/moved-" in remark


@pytest.fixture
def right_to_nominate(services):
    with component(services.plane, "plan-nominate"):
        yield


@pytest.mark.usefixtures("right_to_nominate")
def test_a_nominated_pod_is_asked_about_its_node_first(plans: Planning) -> None:
    extender, descheduler, target = set_up(plans, nominate=True, moment="stop-before")
    scheduler = plans.scene.plane.programs[SCHEDULER]

    plans.workload("late", 1, "1")
    wait_stopped(descheduler.program)
    scheduler.kill()  # else it may look for a node by itself before it hears of the nomination
    descheduler.program.resume()
    wait_until(lambda: nominated(plans) == [target], "the nomination", seen=plans.told)
    scheduler.start()
    plan = plans.wait_end()

    assert plans.told_of(plan)[0] == "Completed"
    plans.wait_on("moved", target)
    assert extender.metric("bayplan_extender_left_out_total") == 0


def set_up(plans: Planning, *, nominate: bool, moment: str = "") -> tuple[Extender, ServiceProcess, str]:
    """Let one pod fill a node, and return the pair with the name of the only node that the pod may be moved to."""
    policy = plans.policy(eviction={"minReadyReplicas": 0}, nominate=nominate)
    policy["eviction"]["maxUnusableNodes"] = "100%"
    plans.rules = plans.floor(0)
    extender, descheduler = plans.launch_extender(policy), plans.launch_descheduler(policy, moment=moment)
    (full,) = plans.scene.nodes(1, small())
    plans.scene.nodes(OTHERS, NodeShape(cpu="300m", taints=(LEAVING,)))
    plans.lay_out(Lot(name="moved", cpu="250m", nodes=[full]))
    # One worker filters the nodes in the order in which they became known, so the target is last. Several would race.
    # Each sample begins where the last ended, and a pod that fits nowhere goes round once, back to the first node.
    plans.placing.schedule(patient_configuration(extender.url) | {"percentageOfNodesToScore": SAMPLE, "parallelism": 1})
    (target,) = plans.scene.nodes(1, small("300m"))
    extender.program.wait_ready()
    descheduler.program.wait_ready()
    return extender, descheduler, target


def nominated(plans: Planning) -> list[str]:
    """Return the nodes that pods without one are nominated to."""
    return [pod["status"].get("nominatedNodeName", "") for pod in plans.scene.pods("moved") if not node_of(pod)]
