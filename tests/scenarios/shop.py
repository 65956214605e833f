"""Nodes of 8 cores under a short policy, with workloads that start where a test puts them."""

from collections import Counter

import yaml

from simulator.cluster import SimulatedCluster, deployment, node, service
from simulator.kube.objects import merged
from simulator.loads import DemandModel, Machine, Profile
from tests.scenarios.settings import BY_BUOYANCY


class Shop:
    """The cluster, and the newest message of each safety check that refused."""

    def __init__(self, nodes=3):
        self.use, self.refusals = {}, {}
        self.cluster = SimulatedCluster(seed=1, machine=Machine(cores=8), loads=DemandModel(profiles=self.use))
        self.cluster.scraper.noise = 0.005
        self.server, self.run = self.cluster.server, self.cluster.run
        self.server.put(*(node(f"n{at + 1}", cores=8, gigabytes=32) for at in range(nodes)))

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.cluster.close()

    def deploy(self, app, *nodes, uses, requests=0.1, serves=True, **more):
        """Start a Deployment's pods on these nodes; None leaves one to the scheduler."""
        self.use[app] = Profile(cores=uses, cache=0, bandwidth=0, sways=0)
        if serves:
            self.server.put(service(app, namespace="shop"))
        self.server.put(deployment(app, namespace="shop", replicas=len(nodes), cores=requests, **more))
        for pod, name in zip(self.pods(app), nodes, strict=True):
            if name:
                self.server.bind(pod["metadata"]["name"], name, "shop")

    def install(self, **changes):
        """Let the pods come of age, then enforce."""
        self.run(320)
        self.cluster.install(yaml.safe_dump(merged(BY_BUOYANCY, changes)))
        self.cluster.descheduler.on_cycle(
            lambda result: self.refusals.update({one.check: one.message for one in result.decisions if one.check})
        )

    def pods(self, app):
        """Return an app's pods that are not terminating."""
        live = (pod for pod in self.server.all("pods", "shop") if "deletionTimestamp" not in pod["metadata"])
        return [pod for pod in live if pod["metadata"]["labels"]["app"] == app]

    def places(self, app):
        """Count an app's pods by node."""
        return Counter(pod["spec"].get("nodeName") for pod in self.pods(app))

    def evicted(self):
        """Return the app of each evicted pod, except the replacements that a rollback has taken back."""
        surges = (raw["status"].get("surge") or {} for raw in self.server.all("evictionrecords") if "status" in raw)
        rollbacks = " ".join(surge.get("message", "") for surge in surges)
        pods = (call.path.split("/")[-2] for call in self.server.calls.of("create", "pods/eviction"))
        return [pod.split("-")[0] for pod in pods if f"the replacement {pod} was evicted" not in rollbacks]
