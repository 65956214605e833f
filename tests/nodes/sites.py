"""Bayplan's services, as processes under their shipped roles, on a cluster of real nodes that the judge watches."""

import functools
import os
from contextlib import closing, contextmanager, suppress
from pathlib import Path

from controlplane import objects
from controlplane.waiting import wait_until
from tests.e2e.placing import SCHEDULER, Placing
from tests.e2e.planning import planning
from tests.e2e.scenes import Scene, is_ready, node_of, summary
from tests.e2e.services import installed, with_short_windows
from tests.nodes.workloads import answers, workload

# cAdvisor reads each cgroup every 10 to 20 s by default, which is too seldom for the windows of `Site.fast_policy`.
FAST_KUBELET = ("--housekeeping-interval=2s",)
# Polling twenty times a second would itself be load.
wait = functools.partial(wait_until, timeout=150, interval=1)


class Site:
    """Lays out pods, starts the services and reads what they conclude. `plans` is the plan tests' view of it."""

    def __init__(self, cluster, plans):
        self.cluster = cluster
        self.plans = plans
        self.scene = plans.scene
        self.services = plans.placing.services
        self.prometheus = plans.placing.prometheus

    def fast_policy(self, resources=None, **sections):
        """Return the shipped preset with shorter times; its queries and thresholds are unchanged."""
        signals = {"prometheus": {"url": self.prometheus.url}, "step": "5s", "staleAfter": "30s"}
        changes = {
            "signals": signals | {"resources": resources or {}},
            "buoyancy": {"descheduleAfter": "15s"},
            "eviction": {"minPodAge": "0s", "readyFor": "5s"},
        }
        return with_short_windows(**changes | sections).replace("$rateWindow", "20s")

    def deploy(self, app, nodes, *flags, **settings):
        """Create a Deployment and bind one replica to each of these nodes, before the scheduler is started."""
        self.scene.create(objects.deployment(app, len(nodes), workload(*flags, schedulerName=SCHEDULER, **settings)))
        wait_until(lambda: len(self.scene.pods(app)) == len(nodes), f"the pods of {app}")
        for pod, node in zip(self.scene.pods(app), nodes, strict=True):
            self.plans.bind(pod["metadata"]["name"], node)

    def wait_ready(self):
        """Wait until all pods are Ready."""
        pods = self.scene.pods
        wait(lambda: all(map(is_ready, pods())), "all pods to be Ready", seen=lambda: list(map(summary, pods())))

    def names(self, app, node):
        """Return the names of an app's pods on a node."""
        return [pod["metadata"]["name"] for pod in self.scene.pods(app) if node_of(pod) == node]

    def load(self, app, node, query):
        """Change the load of an app's pods on a node."""
        for pod in self.scene.pods(app):
            if node_of(pod) == node:
                assert answers(pod["status"]["podIP"], f"/load?{query}", timeout=60)

    def start_extender(self, policy):
        """Start the extender and the scheduler that calls it."""
        placing = self.plans.placing
        self.extender = self.services.extender(policy, on="node-1", kubeconfig=placing.rights())
        placing.launch(self.extender)
        self.plans.serve(self.extender)

    def descheduler(self, policy):
        """Return the descheduler, which runs while it is entered."""
        return self.services.descheduler(policy, kubeconfig=self.plans.rights())

    def verdicts(self, app):
        """Return, by node, what the extender would answer for a pod of an app."""
        return self.extender.nodes(f"{self.scene.namespace}/{self.scene.pods(app)[0]['metadata']['name']}")

    def wait_headroom(self, app, node, wanted):
        """Wait until the extender knows a node's headroom and `wanted` accepts it; return the headroom."""

        def accepted():
            headroom = self.verdicts(app).get(node, {}).get("headroom")
            return headroom is not None and wanted(headroom) and [round(headroom, 2)]

        return wait(accepted, f"the headroom of {node}", seen=lambda: self.verdicts(app))[0]

    def wait_moved(self, pod):
        """Wait until the record of a pod's eviction says that it was replaced on another node; return the record."""
        assert wait(self.scene.evicted, "an eviction", seen=self.services.report) == [pod]
        record = functools.partial(self.services.record_of, pod)
        wait(lambda: record()["status"].get("landing") == "Moved", "the replacement", seen=record)
        return record()

    def processes(self):
        """Return the PIDs of the control plane, the nodes with their pods, and Prometheus."""
        processes = {program.pid for program in (*self.cluster.plane.programs.values(), self.prometheus.program)}
        for node in self.cluster.nodes.values():
            processes |= processes_in(node.cgroup)
        return processes


def processes_in(cgroup):
    found = set()
    for folder, _, _ in os.walk(cgroup):
        with suppress(OSError):  # a container has just ended
            found.update(map(int, Path(folder, "cgroup.procs").read_text().split()))
    return found


def _pss_kib(pid):
    try:
        return int(Path(f"/proc/{pid}/smaps_rollup").read_text().partition("Pss:")[2].split()[0])
    except OSError, IndexError:  # it has just ended
        return 0


@contextmanager
def watched(cluster, record_property, **scraping):
    """Yield a `Site`; at the end of the block the judge of the plan tests audits every eviction."""
    with (
        cluster.prometheus(**scraping) as prometheus,
        installed(cluster.plane) as services,
        closing(Placing(Scene(cluster.plane), services, prometheus, None)) as placing,
        planning(placing, lambda result: record_property("judged", str(result))) as plans,
    ):
        site = Site(cluster, plans)
        yield site
        record_property("cluster_mib", sum(map(_pss_kib, site.processes())) // 1024)
