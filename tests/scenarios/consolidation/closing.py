"""A small cluster in which one node can go, with the shipped services under their shipped roles."""

import tempfile
from pathlib import Path

import yaml

from evaluation.rbac import Rights, rights_of
from policies.values.cluster import CLOSED_TAINT
from policies.values.pods import NO_EVICT, OPENED_BECAUSE
from policies.values.workload_kinds import DEPLOYMENT
from simulator.cluster import node
from simulator.kube.objects import merged
from simulator.kube.writes import is_ready
from simulator.services import OWN, SimulatedDescheduler, SolvePace
from sources.kube.api import Unreachable
from sources.kube.leases import PAUSE
from sources.kube.report.consolidation import decode_consolidation
from sources.policy_file import PolicyFile
from tests.manifests import FILES, documents, rights
from tests.scenarios.shop import Shop

PINNED = {NO_EVICT: "true"}
QUICK = {"terminationGracePeriodSeconds": 1}
POLICY = {
    "apiVersion": "bayplan.dev/v1alpha1",
    "kind": "Policy",
    "scope": {"schedulerNames": ["default-scheduler"]},
    "signals": {"source": "none"},
    "enforce": ["*"],
    "eviction": {"readyFor": "2s", "surge": {"enabled": True, "withoutProbe": True}},
    "plan": {"consolidation": {"mode": "enforce", "quietFor": "2m", "removeWithin": "6m"}},
}


def rights_with(*components):
    """Return the descheduler's rights with these components installed."""
    paths = [path for name in components for path in (FILES / "components" / name).glob("rbac*.yaml")]
    roles = [raw for path in paths for raw in documents(path)]
    return Rights((*rights("descheduler").grants, *rights_of(roles, "bayplan-descheduler", namespace=OWN).grants))


class SpareNode(Shop):
    """n1 and n3 are pinned and have room for the pods of n2: a single replica, and by default two of three replicas.

    `gaps` collects the apps that ever had no Ready pod, and `waited` those that ever had an unschedulable one.
    """

    def __init__(self, *, web=("n2", "n2", "n1")):
        super().__init__(nodes=3)
        self.cluster.solve_pace = SolvePace(resident=False)
        self.gaps, self.waited, self._starts = set(), set(), 0
        self._folder = tempfile.TemporaryDirectory()
        self.path = Path(self._folder.name) / "policy.yaml"
        self.populate(web)
        self.apps = [*self.use]
        self.cluster.clock.advance(400)

    def populate(self, web):
        """Start the workloads."""
        self.deploy("db", "n1", "n3", uses=1, requests=2, annotations=PINNED)
        self.deploy("solo", "n2", uses=0.5, requests=1, spec=QUICK)
        if web:
            self.deploy("web", *web, uses=0.2, requests=0.5, spec=QUICK)

    def __exit__(self, *_):
        self.cluster.close()
        self._folder.cleanup()

    def start(self, *, components=("surge", "consolidation"), policy=None, name=None, **settings):
        """Start a descheduler, and the first time an extender. `settings` are those of `plan.consolidation`."""
        self.path.write_text(
            yaml.safe_dump(merged(merged(POLICY, policy or {}), {"plan": {"consolidation": settings}}))
        )
        self.policy, self._starts = PolicyFile(self.path), self._starts + 1
        if self.cluster.extender is None:
            self.cluster.install_extender(self.policy)
        self.user = name or f"descheduler-{self._starts}"
        self.cluster.descheduler = SimulatedDescheduler(
            self.server,
            self.cluster.scraper,
            self.policy,
            pace=self.cluster.solve_pace,
            name=self.user,
            seed=self._starts,
            rights=rights_with(*components),
        )
        self.process = self.cluster.descheduler.process
        return self

    def hurry(self):
        """Ask for consolidation as soon as the descheduler leads, instead of after its first minute."""
        self.until(self.process.elector.leads)
        self.run(3)
        self.cluster.descheduler.plans.continue_consolidation()
        return self

    def rewrite(self, text):
        """Change the policy file."""
        self.path.write_text(text)
        self.policy.poll()

    def until(self, holds, within=200):
        """Run until a condition holds, and return how many seconds that took."""
        for seconds in range(within + 1):
            if holds():
                return seconds
            self.run(1)
            pods = {app: self.pods(app) for app in self.apps}
            self.gaps |= {app for app, own in pods.items() if not any(map(is_ready, own))}
            self.waited |= {app for app, own in pods.items() if "Unschedulable" in str([p["status"] for p in own])}
        raise AssertionError(f"not within {within} s; the report says {self.report()}")

    def node(self, name="n2"):
        """Return a node."""
        return self.server.find("nodes", name, "")

    def change_node(self, changes, name="n2"):
        """Merge changes into a node."""
        self.server.put(merged(self.node(name), changes))

    def add_node(self, name):
        """Add a node like the others."""
        self.server.put(node(name, cores=8, gigabytes=32))

    def taints(self, name="n2"):
        """Return the keys of a node's taints."""
        return [taint["key"] for taint in self.node(name).get("spec", {}).get("taints") or ()]

    def is_closed(self, name="n2"):
        """Return whether a node has Bayplan's taint."""
        return CLOSED_TAINT.key in self.taints(name)

    def is_empty(self):
        """Return whether n2 has no pod."""
        return all(pod["spec"].get("nodeName") != "n2" for pod in self.server.peek("pods"))

    def cause(self, name="n2"):
        """Return why a node was opened, or None."""
        return (self.node(name)["metadata"].get("annotations") or {}).get(OPENED_BECAUSE)

    def detached(self):
        """Return the pods that are detached and not terminating."""
        return [pod for app in self.apps for pod in self.pods(app) if DEPLOYMENT.mark in pod["metadata"]["labels"]]

    def report(self):
        """Return what the descheduler has published about consolidation."""
        raw = self.server.find("deschedulerreports", "descheduler", OWN)
        return decode_consolidation((raw or {}).get("status") or {})

    def events(self):
        """Return the reasons of the events about nodes."""
        about = (raw for raw in self.server.all("events") if raw["involvedObject"]["kind"] == "Node")
        return [raw["reason"] for raw in sorted(about, key=lambda raw: int(raw["metadata"]["resourceVersion"]))]

    def metric(self, name, **labels):
        """Return a metric of the descheduler."""
        return self.process.metrics.registry.get_sample_value(f"bayplan_descheduler_{name}", labels)


def pause(site):
    site.server.put(
        {"apiVersion": "coordination.k8s.io/v1", "kind": "Lease", "metadata": {"namespace": OWN, "name": PAUSE}}
    )


class Kill:
    """A fault that cuts a process off as if it had been killed, a number of writes after it has closed a node."""

    def __init__(self, writes):
        self.done, self._left, self._counting = False, writes, False

    def meet(self, call, serve, **_):
        """Serve the call unless the process is dead."""
        if self.done:
            raise Unreachable("the process is dead")
        self._counting |= (call.verb, call.resource) == ("patch", "nodes")
        if self._counting and call.method != "GET" and call.resource not in {"leases", "events"}:
            self.done, self._left = self._left == 0, self._left - 1
        return serve()
