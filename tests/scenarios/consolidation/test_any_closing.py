"""On random constrained clusters that are disturbed while a node is closed, consolidation keeps its promises."""

import random

import pytest
from hypothesis import example, given, settings
from hypothesis import strategies as st

from policies.values.pods import NO_EVICT
from simulator.autoscaling.nodes import ClusterAutoscaler, NodeGroup
from simulator.cluster import budget, deployment, node
from simulator.controllers.workloads import DEPLOYMENTS
from simulator.kube.objects import merged
from simulator.kube.writes import PODS, is_ready
from simulator.loads import Profile
from tests.depth import depth
from tests.scenarios.consolidation.closing import PINNED, SpareNode
from tests.simulator.kube.faults import LostAnswer

HOST, ZONE = "kubernetes.io/hostname", "topology.kubernetes.io/zone"
FOREIGN = {"key": "example.com/audit", "effect": "PreferNoSchedule"}
CONFINING = ("StatefulSet", "affinity", "nodeSelector", "hostPort")


def random_spec(chance, app, other):
    key = chance.choice((HOST, ZONE))
    own, theirs = ({"topologyKey": key, "labelSelector": {"matchLabels": {"app": name}}} for name in (app, other))
    required = "requiredDuringSchedulingIgnoredDuringExecution"
    spread = {"topologySpreadConstraints": [own | {"maxSkew": 1, "whenUnsatisfiable": "DoNotSchedule"}]}
    kinds = (
        {},
        spread,
        spread,
        {"affinity": {"podAntiAffinity": {required: [own]}}},
        {"affinity": {"podAntiAffinity": {required: [theirs | {"topologyKey": HOST}]}}},
        {"affinity": {"podAffinity": {required: [theirs]}}},
        {"tolerations": [{"operator": "Exists"}]},
        {"nodeSelector": chance.choice(({ZONE: "a"}, {HOST: "n1"}))},
    )
    return {"terminationGracePeriodSeconds": chance.choice((1, 8)), **chance.choice(kinds)}


def random_workload(chance, app, other):
    cores, annotations = chance.choice((0.3, 1, 2)), PINNED if chance.random() < 0.1 else None
    spec, replicas = random_spec(chance, app, other), chance.randint(1, 3)
    raw = deployment(app, namespace="shop", replicas=replicas, cores=cores, annotations=annotations, spec=spec)
    if chance.random() < 0.15:
        raw["spec"]["template"]["spec"]["containers"][0]["ports"] = [{"containerPort": 80, "hostPort": 80}]
    return raw | {"kind": "StatefulSet"} if replicas > 1 and chance.random() < 0.2 else raw


class RandomSite(SpareNode):
    """Five nodes in three zones. `changed` is the app that a disturbance gave another pod."""

    def __init__(self, chance):
        self.chance, self.workloads, self.changed, self.tainted = chance, {}, None, []
        super().__init__()

    def populate(self, _web):
        """Let kube-scheduler place random workloads, and drop those that do not fit."""
        for at, zone in enumerate(("a", "b", *self.chance.choices("abc", k=3))):
            self.server.put(merged(node(f"n{at + 1}", cores=8, gigabytes=32), {"metadata": {"labels": {ZONE: zone}}}))
        for app in (f"w{at}" for at in range(6)):
            raw = random_workload(self.chance, app, self.chance.choice([*self.workloads] or [app]))
            self.server.put(raw, *[budget(app, namespace="shop")] * self.chance.randint(0, 1))
            for seconds in (1.5, 6 * (raw["kind"] == "StatefulSet")):
                self.run(seconds)
                while None in self.places(app):
                    raw["spec"]["replicas"] -= 1
                    self.server.put(raw)
            if raw["spec"]["replicas"]:
                self.workloads[app], self.use[app] = raw, Profile(cores=0.1)
        self.run(3)

    def react(self, change, writer):
        """Update `waited` and `gaps` on every change of a pod, to miss no moment."""
        if change.kind is not PODS or change.now["metadata"]["namespace"] != "shop":
            return
        app = change.now["metadata"]["labels"]["app"]
        if "Unschedulable" in str(change.now["status"]):
            self.waited.add(app)
        own = (pod for pod in writer.store.listed(PODS) if pod["metadata"]["name"].startswith(app))
        if app in self.apps and not any(is_ready(pod) and "deletionTimestamp" not in pod["metadata"] for pod in own):
            self.gaps.add(app)

    def nodes(self):
        """Return the names of the nodes."""
        return [raw["metadata"]["name"] for raw in self.server.peek("nodes")]

    def closed(self):
        """Return the names of the closed nodes."""
        return [name for name in self.nodes() if self.is_closed(name)]

    def change_deployment(self, changes):
        """Merge changes into the spec of a Deployment whose additional pod would have had a node without Bayplan."""
        free = (app for app, raw in self.workloads.items() if not any(word in str(raw) for word in CONFINING))
        terms = str([raw["spec"]["template"]["spec"].get("affinity") for raw in self.workloads.values()])
        self.changed = next((app for app in free if app not in terms), None)
        if self.changed:
            with self.server.writing() as writer:
                writer.patch(DEPLOYMENTS, ("shop", self.changed), {"spec": changes(self.workloads[self.changed])})


def roll_out(site):
    site.change_deployment(lambda _: {"template": {"metadata": {"annotations": {"restarted": "now"}}}})


def scale_up(site):
    site.change_deployment(lambda raw: {"replicas": raw["spec"]["replicas"] + 1})


def restart(site):
    site.cluster.descheduler.close()
    site.start(**site.settings)


def lose_answers(site):
    site.server.faults.add(LostAnswer(), user=site.user, method=site.chance.choice(("PATCH", "POST")), times=2)


def add_taint(site):
    site.tainted = site.closed()
    for name in site.tainted:
        site.change_node({"spec": {"taints": [*site.node(name)["spec"]["taints"], FOREIGN]}}, name)


@pytest.mark.slow
@settings(max_examples=depth(1, 200), deadline=None)
@example(seed=15)  # by pod affinity, the moves of each node depend on those of another
@example(seed=4899)  # the first move makes room on a node that had no margin, and the others use it
@given(seed=st.integers(1, 10_000))
def test_consolidation_keeps_its_promises(seed):
    chance = random.Random(seed)
    with RandomSite(chance) as site:
        surge = {"eviction": {"surge": {"enabled": chance.random() < 0.7}}}
        site.settings = {"policy": surge, "quietFor": "10s", "removeWithin": "20m"}
        site.start(**site.settings).hurry()
        group = NodeGroup(template=lambda name: node(name, cores=8, gigabytes=32), threshold=0.01, unneeded_time=30)
        autoscaler = ClusterAutoscaler(site.server, group)
        site.server.join(site)
        pods = sum(len(site.pods(app)) for app in site.apps)
        disturb = chance.choice((None, None, roll_out, scale_up, restart, lose_answers, add_taint))

        site.run(3 + chance.randrange(10))
        if disturb:
            disturb(site)
        site.run(depth(30, 100))
        site.process.node_closer.shut_down()

        pinned = {app for app, raw in site.workloads.items() if NO_EVICT in str(raw)}
        assert (site.gaps, autoscaler.log.ordered, site.closed()) == (set(), [], [])
        assert site.waited <= {site.changed}
        assert pinned.isdisjoint(site.evicted())
        assert len(site.evicted()) <= pods
        assert all(FOREIGN["key"] in site.taints(name) for name in site.tainted if site.node(name))
        if disturb is None:
            assert {site.cause(name) for name in site.nodes()} <= {None, "shutdown"}
            assert site.events() or not site.report().removable
