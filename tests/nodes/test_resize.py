"""A resize that a real kubelet defers is granted once a neighbour has moved."""

import json
import time

import pytest

from controlplane.programs.prometheus import PrometheusProcess
from tests.e2e.components import component
from tests.e2e.tied import recommended_v2
from tests.nodes.sites import wait, watched


@pytest.mark.expects_blind("gave no series")  # its Prometheus is empty
def test_a_neighbour_moves_and_the_kubelet_grants_the_resize(start_cluster, record_property):
    cluster = start_cluster(2, scheduler=None)
    with (
        watched(cluster, record_property) as site,
        component(cluster.plane, "surge"),
        # The plan goes by requests, so that the load of the machine cannot close its target.
        PrometheusProcess(cluster.plane.run, [], name="empty-prometheus") as empty,
    ):
        site.deploy("database", ["node-1"], cpu="400m")
        site.deploy("web", ["node-1"], cpu="400m")
        site.scene.expose("database", "web")
        site.wait_ready()
        (growing,), (neighbour,) = site.names("database", "node-1"), site.names("web", "node-1")
        policy = recommended_v2(site.plans) | {"signals": {"prometheus": {"url": empty.url}}}
        site.start_extender(policy)

        def container():
            return site.scene.pods("database")[0]["status"]["containerStatuses"][0]

        with site.services.descheduler(policy, interval="3s", kubeconfig=site.plans.rights()) as descheduler:
            patch = json.dumps({"spec": {"containers": [{"name": "main", "resources": {"requests": {"cpu": "800m"}}}]}})
            cluster.plane.kubectl(
                "-n", site.scene.namespace, "patch", "pod", growing, "--subresource=resize", "-p", patch
            )
            asked = time.monotonic()
            # Applying it needs the memory settings of a cgroup for the pod, which these kubelets cannot read.
            wait(
                lambda: container()["allocatedResources"]["cpu"] == "800m",
                "the resize",
                timeout=90,
                seen=lambda: (site.plans.told(), site.scene.events("NoPlan"), container(), descheduler.program.tail()),
            )
            record_property("seconds_until_granted", round(time.monotonic() - asked))
            plan = site.plans.wait_end()

        assert site.plans.told_of(plan) == ("Completed", {"place": ["node-1"], "move": ["node-2"]})
        assert [entry.get("tie") for entry in plan["spec"]["entries"]] == [None, "resize"]
        assert site.scene.evicted() == [neighbour]
        assert (site.names("database", "node-1"), container()["restartCount"]) == ([growing], 0)
