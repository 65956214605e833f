"""A real kube-scheduler with the README's lines weighs 144 of 300 nodes, and pods reach their node all the same.

The extender has the rights that the chart grants for `extender.nominate` and `enforce`.
"""

from collections.abc import Iterator, Sequence
from contextlib import closing
from typing import Any

import pytest
import yaml

from controlplane import objects
from controlplane.objects import NodeShape
from controlplane.observer import Observer, condition
from controlplane.waiting import wait_until
from tests.e2e.charts import render
from tests.e2e.components import is_allowed
from tests.e2e.placing import SCHEDULER, Placing, fill, priority
from tests.e2e.planning import Lot, Planning, small
from tests.e2e.sampled import replace_pod, wait_for_quiet_nodes
from tests.e2e.scenes import Scene, node_of
from tests.e2e.services import Extender
from tests.e2e.versions import EARLY_RETRIES
from tests.nodes.guide import readme_yaml

pytestmark = pytest.mark.alone
OTHERS = 298  # with them, the first two samples lack the last node
RESTRICTED_RIGHT = {"bayplan-extender-nominate", "bayplan-reach", "bayplan-reach-extender-nominate"}
LEAVING = {"key": "karpenter.sh/disrupted", "effect": "PreferNoSchedule"}
NOMINATIONS = "bayplan_extender_nominations_total"
# An idle kube-scheduler retries a pod within milliseconds, so the third sample may bring its node before the extender
# can nominate it. With these flags it waits out the pod's backoff, as a busy scheduler does.
FULL_BACKOFF = ["--feature-gates=SchedulerPopFromBackoffQ=false"] if EARLY_RETRIES.present else []


@pytest.fixture
def right_to_nominate(scene: Scene) -> Iterator[None]:
    def has_right() -> bool:
        right = {"verb": "patch", "resource": "pods", "subresource": "status", "namespace": scene.namespace}
        return bool(is_allowed(scene.plane, "bayplan-extender", **right))

    values = {"layout": "control-plane-host", "enforce": [scene.namespace]}
    chart = render(**values, extender={"nominate": True})
    manifests = yaml.safe_dump_all(raw for (_, _, name), raw in chart.items() if name in RESTRICTED_RIGHT)
    scene.plane.kubectl("apply", "-f", "-", given=manifests)
    try:
        wait_until(has_right, "the right to nominate")
        yield
    finally:
        scene.plane.kubectl("delete", "-f", "-", given=manifests)


def readme_configuration(extender: Extender) -> dict[str, Any]:
    """Return the README's file for this extender, under a name that the shared default scheduler does not have."""
    configuration: dict[str, Any] = yaml.safe_load(readme_yaml("KubeSchedulerConfiguration"))
    configuration["extenders"][0] |= {"urlPrefix": extender.url, "httpTimeout": "30s"}
    # One worker examines the nodes in the order in which they became known.
    return configuration | {"profiles": [{"schedulerName": SCHEDULER}], "parallelism": 1}


def start_cluster(placing: Placing, *, scheduler_flags: Sequence[str] = ()) -> tuple[Extender, str]:
    """Return the extender, and the node that kube-scheduler examines last. The first node has a pod to preempt."""
    scene = placing.scene
    (full,) = scene.nodes(1)
    fill(placing, full, "victim", "low")
    policy = placing.policy() | {"enforce": [scene.namespace]}
    extender = placing.extend(placing.services.extender(policy, on=placing.host(), kubeconfig=placing.rights()))
    placing.schedule(readme_configuration(extender), flags=scheduler_flags)
    scene.nodes(OTHERS)
    (last,) = scene.nodes(1)
    wait_for_quiet_nodes(scene)
    return extender, last


def important(placing: Placing) -> objects.PodShape:
    return placing.scene.here(placing.shape("1", priorityClassName=priority(placing, "high")))


@pytest.mark.usefixtures("right_to_nominate")
def test_replacement_is_nominated_to_its_node_but_no_pod_outside_enforce(placing: Placing) -> None:
    scene = placing.scene
    extender, checked = start_cluster(placing, scheduler_flags=FULL_BACKOFF)

    replace_pod(scene, important(placing), extender=extender, destination=checked)

    assert [node_of(pod) for pod in scene.wait_ready("web", 1)] == [checked]
    assert extender.metric(NOMINATIONS, result="nominated") >= 1
    assert not extender.metric(NOMINATIONS, result="failed")
    assert ["deletionTimestamp" in pod["metadata"] for pod in scene.pods("victim")] == [False]

    with closing(Scene(scene.plane)) as unlisted:
        with Observer(scene.api, f"/api/v1/namespaces/{unlisted.namespace}/pods") as observer:
            # The next sample begins where the first one ended, at about node 144. So it lacks node 100.
            middle = f"{scene.name}-2-100"
            replace_pod(unlisted, important(placing), extender=extender, destination=middle)
            unlisted.wait_ready("web", 1)
        states = [change.body for change in observer.changes]

    assert states
    assert not any(pod["status"].get("nominatedNodeName") for pod in states)
    assert not any((condition(pod, "PodScheduled") or {}).get("status") == "False" for pod in states)


def test_without_the_right_a_replacement_finds_its_node_in_a_later_sample(placing: Placing) -> None:
    scene = placing.scene
    extender, checked = start_cluster(placing, scheduler_flags=FULL_BACKOFF)

    replace_pod(scene, important(placing), extender=extender, destination=checked)

    assert [node_of(pod) for pod in scene.wait_ready("web", 1)] == [checked]
    assert any("`nominate: true` under `extender`" in remark for remark in extender.readyz()["remarks"])
    assert ["deletionTimestamp" in pod["metadata"] for pod in scene.pods("victim")] == [False]


@pytest.mark.usefixtures("right_to_nominate")
def test_planned_pod_reaches_a_node_that_its_first_sample_lacks(plans: Planning) -> None:
    """Every other node would take the moved pod, but is about to be removed, so the plan wants the last one."""
    scene = plans.scene
    policy = plans.policy(eviction={"minReadyReplicas": 0}) | {"enforce": [scene.namespace]}
    policy["eviction"]["maxUnusableNodes"] = "100%"
    plans.rules = plans.floor(0)
    extender = plans.launch_extender(policy)
    descheduler = plans.launch_descheduler(policy)
    (full,) = scene.nodes(1, small())
    scene.nodes(OTHERS, NodeShape(cpu="300m", taints=(LEAVING,)))
    plans.lay_out(Lot(name="moved", cpu="250m", nodes=[full]))
    plans.placing.schedule(readme_configuration(extender), flags=FULL_BACKOFF)
    (target,) = scene.nodes(1, small("300m"))
    extender.program.wait_ready()
    descheduler.program.wait_ready()
    wait_for_quiet_nodes(scene)

    plans.workload("late", 1, "1")
    plan = plans.wait_end()

    assert plans.told_of(plan)[0] == "Completed"
    plans.wait_on("moved", target)
    plans.wait_on("late", full)
    assert extender.metric("bayplan_extender_refused_nodes_total", reason="sample")
    assert not extender.metric(NOMINATIONS, result="failed")
