"""A real kube-scheduler offers 100 nodes, and the extender nominates a replacement to one that is not among them."""

import pytest

from tests.e2e.placing import Placing, fill, patient_configuration, priority
from tests.e2e.sampled import replace_pod, wait_for_quiet_nodes
from tests.e2e.scenes import node_of

pytestmark = pytest.mark.alone


def test_replacement_reaches_a_node_outside_the_sample_and_preempts_nothing(placing: Placing) -> None:
    scene = placing.scene
    (full,) = scene.nodes(1)
    fill(placing, full, "victim", "low")
    extender = placing.extend(placing.services.extender(placing.policy(), on=placing.host()))
    # One worker examines the nodes in the order in which they became known: `full` first, and the checked one last.
    placing.schedule(patient_configuration(extender.url) | {"percentageOfNodesToScore": 1, "parallelism": 1})
    # Any event retries the pod at once with the next sample. Until the nomination, each must lack its node too.
    scene.nodes(605)
    (checked,) = scene.nodes(1)
    wait_for_quiet_nodes(scene)
    shape = scene.here(placing.shape("1", priorityClassName=priority(placing, "high")))

    replace_pod(scene, shape, extender=extender, destination=checked)

    assert [node_of(pod) for pod in scene.wait_ready("web", 1)] == [checked]
    assert extender.metric("bayplan_extender_nominations_total", result="nominated") >= 1
    assert not extender.metric("bayplan_extender_refused_nodes_total", reason="destination")  # it was offered alone
    assert not extender.metric("bayplan_extender_preemptions_total")  # kube-scheduler had no candidate
    assert ["deletionTimestamp" in pod["metadata"] for pod in scene.pods("victim")] == [False]
