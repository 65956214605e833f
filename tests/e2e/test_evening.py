"""`recommended-v2`, with short waits, fills an uncordoned node in waves, through the real scheduler and controllers."""

from collections import Counter
from dataclasses import replace
from itertools import dropwhile

from controlplane.exporter import NodeUse, PodLocation, PodUse
from controlplane.objects import starts_after
from controlplane.observer import is_healthy
from controlplane.waiting import wait_until
from tests.e2e.components import component
from tests.e2e.scenes import node_of

REPLICAS = 12


def ready_counts(observer):
    ready = {}
    for seen in observer.changes:
        ready[seen.body["metadata"]["name"]] = seen.kind != "DELETED" and is_healthy(seen.body)
        yield sum(ready.values())


def test_a_returned_node_gets_its_share_without_a_gap(scene, placing, pod_observer):
    nodes, shape = scene.nodes(3), replace(placing.shape(), annotations=starts_after(1))
    policy = {
        "preset": "recommended-v2",
        "enforce": [scene.namespace],
        "scope": {"namespaces": {"include": [scene.namespace], "exclude": []}, "enrolment": False},
        "signals": {"prometheus": {"url": placing.prometheus.url, "timeout": "20s"}, "step": "2s"},
        "eviction": {"minPodAge": "0s", "readyFor": "4s"},
    }
    for node in nodes:
        placing.figures.node(node, NodeUse(cpus=1, cpu=0.05 if node == nodes[1] else 0.3))
    extender = placing.start(policy, measured=3)
    (host,) = {node["metadata"]["name"] for node in scene.api.items("/api/v1/nodes")} - set(nodes)
    placing.figures.node(host, NodeUse(cpus=1, cpu=0.3))  # a quarter of the nodes without figures would make it blind
    placing.wait_measured(extender, 4)
    placing.cordon(nodes[1])
    for pod in scene.server("web", REPLICAS, shape):
        placing.figures.pod(PodLocation(scene.namespace, pod["metadata"]["name"], node_of(pod)), PodUse(cpu=0.05))

    with component(scene.plane, "surge"), placing.services.descheduler(policy) as service:
        scene.api.patch(f"/api/v1/nodes/{nodes[1]}", {"spec": {"unschedulable": False}})
        wait_until(lambda: len(scene.evicted()) >= 4, "four moves", timeout=90, interval=1, seen=service.program.tail)
        pods = scene.wait_ready("web", REPLICAS)

    assert Counter(map(node_of, pods)) == dict.fromkeys(nodes, 4)
    assert len(scene.evicted()) == 4
    ready = [*dropwhile(lambda count: count < REPLICAS, ready_counts(pod_observer))]
    assert min(ready) == REPLICAS
    assert REPLICAS + 1 < max(ready) <= REPLICAS + 3  # several at once, within maxSurge
