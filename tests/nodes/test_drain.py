"""One replica behind a Service, under steady requests: what its clients notice of `kubectl drain`."""

import time

import pytest

from controlplane import objects
from tests.e2e.draining import draining
from tests.e2e.scenes import Scene, node_of
from tests.e2e.services import without_load
from tests.nodes.sites import wait
from tests.nodes.workloads import PRE_STOP, answers, steady_requests, workload

DRAINS = 20


@pytest.mark.timeout(1500)
def test_twenty_drains_fail_no_request(start_cluster, record_property):
    plane = start_cluster(2).plane
    scene, shape = Scene(plane), workload("-ready-after=3s", lifecycle=PRE_STOP, terminationGracePeriodSeconds=30)
    scene.create(objects.deployment("web", 1, shape))
    spec = {"selector": {"app": "web"}, "ports": [{"port": 8080}]}
    service = scene.create({"apiVersion": "v1", "kind": "Service", "metadata": {"name": "web"}, "spec": spec})
    address = service["spec"]["clusterIP"]

    def serving_node():
        (pod,) = scene.wait_ready("web", 1)
        wait(lambda: answers(address, timeout=1), "the Service to answer")
        return node_of(pod)

    def count_failures(name):
        node, seconds = serving_node(), []
        with steady_requests(address) as results:
            for _ in range(DRAINS):
                began = time.monotonic()
                plane.kubectl("drain", node, "--ignore-daemonsets")
                seconds.append(round(time.monotonic() - began, 1))
                node, drained = serving_node(), node
                assert node != drained
                plane.kubectl("uncordon", drained)
        failed = results.count(False)
        record_property(name, f"{failed} of {len(results)} requests failed; drains took {sorted(seconds)} s")
        return failed

    with draining(plane, without_load(), replicas=2):
        assert count_failures("with Bayplan") == 0
    assert count_failures("without") > 0
