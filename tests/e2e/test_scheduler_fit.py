"""The fit check against the real kube-scheduler, on objects as the real API server returns them."""

import pytest

from controlplane.objects import PodShape
from controlplane.waiting import wait_until
from sources.kube.decode.objects import decode_node
from sources.kube.decode.pods import decode_pod
from tests.e2e.scenes import summary
from tests.e2e.versions import DECLARED_FEATURES
from tests.policies.feasibility.places import HOST, closed, occupied


def reason(scene, app, node):
    """Return why Bayplan closes a node to the first pod of an app, None where it is open."""
    occupancy = occupied(map(decode_node, scene.api.items("/api/v1/nodes")), map(decode_pod, scene.pods()))
    return closed(decode_pod(scene.pods(app)[0]), occupancy).get(node)


def wait_refused(scene, app, words):
    wait_until(lambda: words in summary(scene.pods(app)[0]), f"kube-scheduler to refuse {app}: {words}")


@pytest.mark.needs(DECLARED_FEATURES)
def test_node_takes_a_pod_once_it_declares_the_feature(scene):
    (node,) = scene.nodes(1)
    feature = "RestartAllContainersOnContainerExits"
    rule = {"action": "RestartAllContainers", "exitCodes": {"operator": "In", "values": [42]}}
    container = {"name": "main", "image": "none", "restartPolicy": "Never", "restartPolicyRules": [rule]}
    scene.pod("needy", PodShape(spec={"containers": [container]}))

    wait_refused(scene, "needy", "required features")
    assert reason(scene, "needy", node) == f"node-features: feature {feature} not declared"

    scene.api.patch(f"/api/v1/nodes/{node}/status", {"status": {"declaredFeatures": [feature]}})

    assert scene.wait_bound("needy") == node
    assert reason(scene, "needy", node) is None


def test_terminating_pod_keeps_its_sibling_from_starting_elsewhere(scene):
    here, there = scene.nodes(2)
    labels = {"group": "one"}
    term = {"topologyKey": HOST, "labelSelector": {"matchLabels": labels}}
    spec = {"affinity": {"podAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": [term]}}}
    scene.pod("old", PodShape(labels=labels, node_selector={HOST: here}))
    scene.wait_ready("old", 1)
    scene.api.delete(f"/api/v1/namespaces/{scene.namespace}/pods/old", gracePeriodSeconds="300")

    scene.pod("new", PodShape(labels=labels, node_selector={HOST: there}, spec=spec))

    wait_refused(scene, "new", "pod affinity rules")
    assert reason(scene, "new", there) == "affinity: affinity to a terminating pod"
