"""Drains on a real control plane."""

from controlplane.objects import PodShape
from tests.e2e.draining import draining
from tests.e2e.scenes import is_ready, node_of


def test_kubectl_drains_a_single_replica_without_a_gap(plane, scene, pod_observer):
    scene.nodes(2)
    (old,) = scene.deployment("web", 1, PodShape(annotations={"controlplane.test/starts-after": "2s"}))

    with draining(plane) as running:
        running.drain(node_of(old))

    (new,) = scene.wait_ready("web", 1)
    ready, counts = {}, []
    for change in pod_observer.changes:
        ready[change.body["metadata"]["uid"]] = is_ready(change.body)
        counts.append(sum(ready.values()))
    assert min(counts[counts.index(1) :]) == 1
    assert node_of(new) != node_of(old)
    assert scene.evicted() == [old["metadata"]["name"]]
