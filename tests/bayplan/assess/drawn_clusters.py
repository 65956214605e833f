"""Small clusters as kubectl would save them, from descriptions that a test can draw and then change."""

import json
from dataclasses import dataclass, field, replace
from random import Random

from bayplan.assess.assessment import assess_cluster
from bayplan.cluster.policy_choice import default_choice
from bayplan.gathering.inputs import AssessInputs, saved_metrics
from policies.model.loading import load
from simulator.kube.objects import merged
from sources.signals.past_use import PresentUse
from sources.snapshots.kubectl import objects_in
from sources.snapshots.printed import separate
from tests.bayplan.assess.clusters import cluster_of, listed
from tests.raw import raw_claim, raw_node, raw_object, raw_pdb, raw_service, raw_volume, raw_workload

HOST = "kubernetes.io/hostname"
EKS = {"eks.amazonaws.com/nodegroup": "main"}
OWNERS_CHOICES = [
    {"bayplan.dev/no-evict": "true"},
    {"bayplan.dev/surge": "false"},
    {"bayplan.dev/move-for-load": "false"},
    {"bayplan.dev/move-for-load": "true"},
]
NODES = ["n1", "n2", "n3"]


@dataclass
class App:
    """A Deployment. `cpu` and `uses` are the millicores of one pod, and `allowed` the disruptions of its PDB."""

    name: str
    nodes: list[str]
    cpu: int = 100
    uses: int = 100
    image: str = "shop"
    tag: str = "1"
    probe: bool = True
    served: bool = True
    local: bool = False
    recreate: bool = False
    mount: str = ""
    claim: bool = False
    allowed: int | None = None
    annotations: dict = field(default_factory=dict)
    spec: dict = field(default_factory=dict)

    def _pod_spec(self):
        requests = {"cpu": f"{self.cpu}m", "memory": "64Mi"} if self.cpu else {}
        main = {"name": "main", "image": f"{self.image}:{self.tag}", "resources": {"requests": requests}}
        main |= {"readinessProbe": {"tcpSocket": {"port": 80}}} if self.probe else {}
        main["volumeMounts"] = [{"name": "work", "mountPath": self.mount}] * bool(self.mount)
        source = {"persistentVolumeClaim": {"claimName": self.name}} if self.claim else {"emptyDir": {}}
        return {"containers": [main], "volumes": [{"name": "work", **source}] * bool(self.mount), **self.spec}

    def objects(self, *, measured):
        """Yield all that belongs to it."""
        hashed = {"pod-template-hash": "rs"}
        template = {"metadata": {"annotations": self.annotations, "labels": hashed}, "spec": self._pod_spec()}
        deployment, replica_set, *pods = raw_workload(self.name, nodes=self.nodes, patch=template)
        strategy = {"type": "Recreate" if self.recreate else "RollingUpdate"}
        yield merged(deployment, {"spec": {"template": template, "strategy": strategy}})
        yield merged(replica_set, {"spec": {"template": template, "selector": {"matchLabels": hashed}}})
        yield from pods
        if self.served:
            yield raw_service(self.name, externalTrafficPolicy="Local" if self.local else "Cluster")
        if self.claim:
            yield raw_claim(self.name, volume=self.name, spec={"accessModes": ["ReadWriteMany"]})
            yield raw_volume(self.name)
        if self.allowed is not None:
            least = len(pods) - self.allowed
            counts = {"currentHealthy": len(pods), "expectedPods": len(pods), "desiredHealthy": least}
            yield raw_pdb(self.name, app=self.name, allowed=self.allowed, spec={"minAvailable": least}, status=counts)
        for pod in pods * measured:
            use = [{"usage": {"cpu": f"{self.uses}m", "memory": "1Mi"}}]
            yield raw_object("metrics.k8s.io/v1beta1", "PodMetrics", pod["metadata"]["name"], containers=use)


@dataclass
class Site:
    """Nodes of four cores with the same `labels`, and what runs on them."""

    nodes: list[str]
    apps: list[App]
    labels: dict = field(default_factory=dict)
    measured: bool = False
    namespaces: list = field(default_factory=list)

    def objects(self):
        """Return what kubectl would list."""
        nodes = [raw_node(name, labels={HOST: name, **self.labels}) for name in self.nodes]
        owned = [one for app in self.apps for one in app.objects(measured=self.measured)]
        return [*nodes, *owned, raw_pdb("unused", app="unused"), raw_service("unused"), *self.namespaces]


def draw_held_site(seed):
    """Return a cluster whose workloads mostly have several reasons to stay. Some are busy or idle workers."""
    dice = Random(seed)
    nodes = ["n1", "n2", "n3"]
    apps = []
    for number in range(dice.randint(3, 12)):
        app = App(f"app{number}", dice.choices(nodes, k=dice.choice([1, 1, 1, 2, 3, 7])), cpu=50)
        app.image = dice.choice(["shop", "shop", "redis", "celery", "wordpress"])
        app.uses = dice.choice([1, 60])
        app.mount = dice.choice(["", "", "/work", "/data"])
        app.claim = bool(app.mount) and dice.random() < 0.4
        app.probe = dice.random() < 0.6
        app.recreate = dice.random() < 0.25
        app.allowed = dice.choice([None, None, None, 0, 1])
        app.annotations = dict(dice.choice([{}] * 9 + OWNERS_CHOICES))
        apps.append(app)
    site = Site(nodes, apps, measured=dice.random() < 0.7)
    for app in apps:
        app.served, app.local = dice.random() < 0.6, dice.random() < 0.15
        app.tag = dice.choice(["1", "1", "1", "latest"])
    return site


def draw_site(seed):
    """Return a cluster that may be full, overloaded, managed or unmeasured, with every kind of obstacle to a move."""
    dice = Random(seed)
    pick = dice.choice
    free, apps = {f"n{at}": 4000 for at in range(dice.randint(1, 4))}, []
    for at in range(dice.randint(1, 9)):
        cpu, nodes, mount = pick([0, 100, 500, 500, 2200]), [], pick(["", "", "", "/work", "/data"])
        for node in dice.choices([*free], k=pick([1, 1, 1, 2, 3])):
            if free[node] >= cpu:
                free[node] -= cpu
                nodes.append(node)
        app = App(f"app{at}", nodes, cpu=cpu, uses=pick([50, cpu, cpu, 3000]), mount=mount)
        app.image, app.allowed = pick(["shop"] * 4 + ["redis"]), pick([None, None, 0, 1])
        app.probe, app.recreate, app.claim = (dice.random() < one for one in (0.7, 0.15, 0.3 * bool(mount)))
        app.spec = {"nodeSelector": {HOST: nodes[0]}} if len(nodes) == 1 and dice.random() < 0.1 else {}
        apps += [app] * bool(nodes)
    return Site([*free], apps, labels=pick([{}, {}, EKS]), measured=dice.random() < 0.7)


def preset_of(seed):
    return {"preset": "recommended-v2", "eviction": {"likeRollingUpdate": seed % 3 != 2}}


def assess(site, policy=None):
    objects = site.objects()
    cluster = cluster_of(objects)
    use = saved_metrics(cluster, objects_in(separate(listed(objects).encode())))
    basis = "metrics-server" if use else "requests"
    inputs = AssessInputs(cluster=cluster, source=use or PresentUse.from_requests(cluster), basis=basis)
    chosen = replace(default_choice(), loaded=load(json.dumps(policy or preset_of(0)), file="policy"))
    return assess_cluster(inputs, past=0, chosen=chosen)
