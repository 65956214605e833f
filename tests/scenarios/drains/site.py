"""A simulated cluster with the shipped descheduler, two replicas of the webhook and their shipped rights."""

from collections import Counter
from types import SimpleNamespace

import yaml

from evaluation.rbac import Rights, rights_of
from policies.values.controls import Pause
from policies.values.workload_kinds import find_mark
from simulator.cluster import SimulatedCluster, deployment, node, service
from simulator.drains import SimulatedDrain
from simulator.kube.objects import kind_named, merged
from simulator.kube.writes import is_ready
from simulator.services import OWN, SimulatedDescheduler, policy_file
from simulator.webhooks import SimulatedWebhook
from sources.kube.api import ApiError
from sources.kube.holds import decode_hold
from sources.kube.leases import encode_pause
from tests.descheduler.surging import PROBE
from tests.manifests import FILES, component, documents

ROLES = [
    *documents(FILES / "common/descheduler-rbac.yaml"),
    *component("surge"),
    *documents(FILES / "components/drains/rbac.yaml"),
]
ADMISSION_POLICY = documents(FILES / "components/surge/admission-policy.yaml")[0]
POLICY = {
    "apiVersion": "bayplan.dev/v1alpha1",
    "kind": "Policy",
    "enforce": ["*"],
    "signals": {"source": "none"},
    "rules": {"nodeTaints": {}},
    "drains": {"enabled": True},
}


class DrainSite:
    """Workloads start on n1. `start` adds the spare nodes and Bayplan. `gaps` counts seconds without a Ready pod."""

    may_evict = True  # the chart grants that only in the namespaces of `enforce`

    def __init__(self, *, start_after=10.0, **policy):
        self.cluster = SimulatedCluster(start_after=start_after)
        self.server = self.cluster.server
        self.server.put(node("n1"), ADMISSION_POLICY)
        self.policy = SimpleNamespace(trouble=None)
        self.set_policy(**policy)
        self.apps, self.gaps, self.leaders = [], Counter(), 0

    def set_policy(self, **changes):
        """Give all services a new policy."""
        self.policy.current = policy_file(yaml.safe_dump(merged(POLICY, changes))).current

    def add(self, name="web", *, pod=None, patch=None, pdb=None, **settings):
        """Add a Deployment with a readiness probe and a Service. `settings` are those of `deployment`."""
        raw = deployment(name, spec=pod, **{"namespace": "default", "replicas": 1, "cores": 0.1} | settings)
        raw["spec"]["template"]["spec"]["containers"][0] |= PROBE
        self.server.put(merged(raw, patch or {}), service(name, namespace=raw["metadata"]["namespace"]))
        self.apps.append(name)
        if pdb:
            self.protect(name, raw["metadata"]["namespace"], **pdb)
        return self

    def protect(self, name, namespace="default", **spec):
        """Add a PDB for a Deployment."""
        head = {"apiVersion": "policy/v1", "kind": "PodDisruptionBudget"}
        spec |= {"selector": {"matchLabels": {"app": name}}}
        self.server.put(head | {"metadata": {"name": name, "namespace": namespace}, "spec": spec})

    def start(self, *, spare=("n2",), leader=True):
        """Let the workloads age, then add the spare nodes and start Bayplan."""
        self.cluster.run(2)
        self.server.put(*map(node, spare))
        self.cluster.clock.advance(3600)
        self.start_webhooks()
        if leader:
            self.start_leader()
        self.run(3)
        return self

    def start_webhooks(self):
        """Start two replicas with empty caches."""
        rights = rights_of(ROLES, namespace=OWN, account="bayplan-webhook")
        names = ("webhook-0", "webhook-1")
        self.cluster.admission = [SimulatedWebhook(self.server, self.policy, name=one, rights=rights) for one in names]

    def kill_webhooks(self):
        """Kill all replicas."""
        while self.cluster.admission:
            self.cluster.admission.pop().close()

    def start_leader(self):
        """Start a descheduler, whose user is `leader-N`."""
        self.leaders += 1
        rights = rights_of(ROLES, namespace=OWN, account="bayplan-descheduler")
        if not self.may_evict:
            rights = Rights(tuple(grant for grant in rights.grants if "pods/eviction" not in grant.resources))
        self.cluster.descheduler = SimulatedDescheduler(
            self.server, self.cluster.scraper, self.policy, name=f"leader-{self.leaders}", rights=rights
        )

    def kill_leader(self):
        """Kill the descheduler, which leaves its Lease behind."""
        self.cluster.descheduler.close()
        self.cluster.descheduler = None

    def pause(self):
        """Do what `bayplan pause` does."""
        self.server.put(encode_pause(Pause(by="ops"), OWN))

    def drain(self, name="n1", **how):
        """Begin to drain a node."""
        return SimulatedDrain(server=self.server, node=name, **how)

    def cordon(self, name="n1", *, by="tool"):
        """Cordon a node as a field manager."""
        entry = {"manager": by, "fieldsV1": {"f:spec": {"f:unschedulable": {}}}}
        self.edit("nodes", name, {"metadata": {"managedFields": [entry]}, "spec": {"unschedulable": True}})

    def refusal(self, name, user, namespace="default", **body):
        """Ask once for a pod's eviction, and return why it was refused, or ""."""
        path = f"/api/v1/namespaces/{namespace}/pods/{name}/eviction"
        try:
            self.server.connect(user).request("POST", path, body={"metadata": {"name": name}} | body)
        except ApiError as error:
            return str(error)
        return ""

    def edit(self, plural, name, patch):
        """Patch an object, or its status."""
        kind = kind_named(plural)
        with self.server.writing() as writer:
            key = ("default" if kind.namespaced else "", name)
            writer.patch(kind, key, patch, subresource="status" if "status" in patch else "")

    def run(self, seconds):
        """Let whole seconds pass."""
        for _ in range(seconds):
            self.cluster.step()
            self.cluster.step()
            self.cluster.clock.advance(1)
            serving = {pod["metadata"]["labels"]["app"] for pod in self.pods() if is_ready(pod)}
            self.gaps.update(set(self.apps) - serving)

    def pods(self):
        """Return the pods that are not terminating."""
        return [pod for pod in self.server.peek("pods") if "deletionTimestamp" not in pod["metadata"]]

    def names(self, on=None):
        """Return their names, or only those on one node."""
        return sorted(pod["metadata"]["name"] for pod in self.pods() if on in {None, pod["spec"].get("nodeName")})

    def detached(self):
        """Return those that are detached."""
        return [pod for pod in self.pods() if find_mark(pod["metadata"]["labels"])]

    def holds(self):
        """Return all holds."""
        return [decode_hold(raw) for raw in self.server.all("evictionholds")]

    def hold(self):
        """Return the only hold."""
        (hold,) = self.holds()
        return hold

    def evictors(self):
        """Return the users that have called the Eviction API."""
        return {call.user for call in self.server.calls.of("create", "pods/eviction")}
