"""Draws workloads and troubles from a seed, plays them with or without Bayplan, and notes what each workload lost."""

import math
import random
from collections import Counter
from dataclasses import dataclass, field

from policies.values.pods import NO_EVICT
from simulator.cluster import deployment, service
from simulator.controllers.standard import set_ready
from simulator.drains import SimulatedDrain
from simulator.kube.encoding import manifest
from simulator.kube.faults import Fail
from simulator.kube.objects import Failure, merged, too_many_requests
from simulator.kube.writes import is_ready
from simulator.loads import Profile
from tests.scenarios.recommended import RecommendedShop

NODES = ("n1", "n2", "n3", "n4")
WORDS = ("invoice", "pdf", "portal", "web", "api", "frontend", "nginx", "notes", "sync", "ui", "exporter", "redis")
STRATEGIES = (
    {},
    {},
    {},
    {"rollingUpdate": {"maxUnavailable": 0}},
    {"rollingUpdate": {"maxSurge": 0}},
    {"type": "Recreate"},
)
SCRATCH = "/var/cache"
PATHS = (None, None, None, SCRATCH, "/app/drafts", "/shared")
ERRORS = (too_many_requests(), Failure(403, "Forbidden", "denied"), Failure(500, "InternalError", "etcd is slow"))
CALLS = (
    ("GET", "*/namespaces/shop/services"),
    ("GET", "*/resourcequotas"),
    ("PATCH", "*/pods/*"),
    ("POST", "*/eviction"),
)
WEBHOOK = {"steering": {"by": "webhook"}}
LASTING = 300  # seconds


@dataclass(frozen=True)
class Workload:
    """A drawn workload. `nodes` are those of its first pods, which each use `cores`."""

    name: str
    kind: str
    nodes: tuple[str, ...]
    strategy: dict
    traffic: str | None  # the policy of its Service, if it has one
    starts_in: int | None  # None without a probe
    path: str | None  # of its emptyDir
    tag: str
    tag_moves: bool
    cores: float

    @property
    def is_worker(self):
        """Whether no Service selects it."""
        return self.traffic is None

    @property
    def must_stay(self):
        """Whether a pod that leaves loses a task, its state, a volume, or connections through its node."""
        has_task = self.is_worker and self.cores > 0.15
        return has_task or self.kind == "StatefulSet" or self.path not in {None, SCRATCH} or self.traffic == "Local"

    def objects(self):
        """Yield its manifests."""
        main = {"name": "main", "image": f"registry.invalid/{self.name}:{self.tag}"}
        main["resources"] = {"requests": {"cpu": "1"}}
        spec = {"containers": [main], "terminationGracePeriodSeconds": 5}
        if self.starts_in is not None:
            main["readinessProbe"] = {"tcpSocket": {"port": 8080}, "initialDelaySeconds": self.starts_in}
        if self.path:
            main["volumeMounts"] = [{"name": "files", "mountPath": self.path}]
            spec["volumes"] = [{"name": "files", "emptyDir": {}}]
        raw = deployment(self.name, namespace="shop", replicas=len(self.nodes), cores=1, spec=spec)
        yield merged(raw, {"kind": self.kind, "spec": {"strategy": self.strategy, "podManagementPolicy": "Parallel"}})
        if self.traffic:
            yield merged(service(self.name, namespace="shop"), {"spec": {"externalTrafficPolicy": self.traffic}})


def draw_workload(dice, number):
    others = dice.sample(NODES[1:], dice.choice((0, 0, 1, 2, 2)))
    tag = dice.choice(("1.4", "1.4", "1.4", "latest", "stable"))
    return Workload(
        name="-".join((f"w{number}", *dice.sample(WORDS, 2))),
        kind=dice.choice(("Deployment",) * 5 + ("StatefulSet",)),
        nodes=("n1", *others),
        strategy=dice.choice(STRATEGIES),
        traffic=dice.choice((None, None, "Cluster", "Cluster", "Cluster", "Local")),
        starts_in=dice.choice((None, 5, 5, 40)),
        path=dice.choice(PATHS),
        tag=tag,
        tag_moves=tag != "1.4" or dice.random() < 0.25,
        cores=dice.choice((0.01, 1.0, 1.5)),
    )


@dataclass
class Outcome:
    """By workload: its fewest Ready pods, its first pods that are gone, and the seconds with a second copy.

    `upgraded` counts the pods that have run another version for a long time.
    """

    fewest_ready: dict = field(default_factory=dict)
    gone: Counter = field(default_factory=Counter)
    twice: Counter = field(default_factory=Counter)
    upgraded: Counter = field(default_factory=Counter)


class Scene:
    """Five workloads with a pod on n1, which is then overloaded, tainted, drained or needed by a large pod."""

    def __init__(self, seed):
        dice = random.Random(seed)
        self.workloads = [draw_workload(dice, number) for number in range(5)]
        self.trouble = dice.choice(("overload", "overload", "taint", "drain", "pending"))
        self.layout = dice.choice(({}, WEBHOOK))
        self.has_full_quota = self.trouble != "pending" and dice.random() < 0.15
        self.errors = [
            (dice.choice(ERRORS), dice.choice(CALLS), dice.uniform(0, 300), dice.uniform(20, 240))
            for _ in range(dice.randint(0, 3))
        ]
        staying = [workload.name for workload in self.workloads if workload.must_stay]
        self.lapses = [(name, dice.uniform(200, 500)) for name in staying if dice.random() < 0.5]

    def play(self, policy):
        """Return what happens under these changes to the preset, or without Bayplan if they are None."""
        with RecommendedShop(nodes=len(NODES)) as shop:
            registry = _Registry(self.workloads)
            shop.server.join(registry)
            self._populate(shop)
            shop.wait(390)
            if policy is not None:
                scope = {"schedulerNames": ["default-scheduler"], "enrolment": False}
                shop.enforce(after=0, scope=scope, **self.layout, **policy)
            shop.wait(15)
            registry.has_moved = True
            return self._watch(shop, registry)

    def _populate(self, shop):
        for workload in self.workloads:
            shop.use[workload.name] = Profile(cores=workload.cores, cache=0, bandwidth=0, sways=0)
            shop.server.put(*workload.objects())
            for pod, node in zip(shop.pods(workload.name), workload.nodes, strict=True):
                shop.server.bind(pod["metadata"]["name"], node, "shop")
        shop.deploy("fixed", "n1", uses=0.1, requests=0, annotations={NO_EVICT: "true"})
        if self.trouble == "pending":
            for node in NODES[1:]:
                shop.deploy(
                    f"fixed-{node}",
                    node,
                    uses=0.1,
                    requests=max(0, 5 - self._pods_on(node)),
                    annotations={NO_EVICT: "true"},
                )
        if self.has_full_quota:
            pods = str(len(shop.server.all("pods", "shop")))
            shop.server.put(
                manifest("resourcequotas", namespace="shop", name="pods") | {"spec": {"hard": {"pods": pods}}}
            )

    def _pods_on(self, node):
        return sum(node in workload.nodes for workload in self.workloads)

    def _cause_trouble(self, shop):
        match self.trouble:
            case "overload":
                shop.uses("fixed", 8.3 - sum(workload.cores for workload in self.workloads))
            case "taint":
                shop.edit("n1", spec={"taints": [{"key": "dedicated", "effect": "NoSchedule"}]})
            case "drain":
                SimulatedDrain(server=shop.server, node="n1")
            case "pending":
                shop.deploy("large", None, uses=0.1, requests=4)
        for name, after in self.lapses:
            shop.cluster.clock.call_after(after, lambda name=name: self._fail_probe(shop, name))
        faults, clock = shop.server.faults, shop.cluster.clock
        for error, (method, path), after, lasts in self.errors:
            fault = Fail(error)
            where = {"user": "descheduler", "method": method, "path": path, "times": math.inf}
            clock.call_after(after, lambda fault=fault, where=where: faults.add(fault, **where))
            clock.call_after(after + lasts, lambda fault=fault: faults.remove(fault))

    def _fail_probe(self, shop, name):
        """Let a workload's pod on n1 be unready for 45 s."""
        for pod in shop.pods(name):
            if pod["spec"].get("nodeName") == "n1":
                set_readiness(shop, pod, ready=False)
                shop.cluster.clock.call_after(45, lambda pod=pod: set_readiness(shop, pod, ready=True))

    def _watch(self, shop, registry):
        outcome = Outcome()
        names = [workload.name for workload in self.workloads]
        first = {name: {pod["metadata"]["uid"] for pod in shop.pods(name)} for name in names}
        self._cause_trouble(shop)
        for _ in range(250):
            shop.wait(3)
            for workload in self.workloads:
                name, pods = workload.name, shop.pods(workload.name)
                ready = sum(map(is_ready, pods))
                outcome.fewest_ready[name] = min(ready, outcome.fewest_ready.get(name, ready))
                if sum(pod["status"].get("phase") == "Running" for pod in pods) > len(workload.nodes):
                    outcome.twice[name] += 3
        for name in names:
            uids = {pod["metadata"]["uid"] for pod in shop.pods(name)}
            outcome.gone[name] = len(first[name] - uids)
            ages = (shop.cluster.clock.now() - registry.upgraded.get(uid, math.inf) for uid in uids)
            outcome.upgraded[name] = sum(age > LASTING for age in ages)
        return outcome


def set_readiness(shop, pod, *, ready):
    if shop.server.find("pods", pod["metadata"]["name"], "shop"):
        with shop.server.writing() as writer:
            set_ready(("shop", pod["metadata"]["name"]), writer, ready=ready)


class _Registry:
    """Writes the digest that a pod's node has pulled into its status, as a kubelet does."""

    def __init__(self, workloads):
        self._moving = {workload.name for workload in workloads if workload.tag_moves}
        self.has_moved = False
        self.upgraded = {}  # since when, by UID

    def react(self, change, writer):
        if change.kind.plural != "pods":
            return
        meta = change.now["metadata"]
        pod = writer.store.get(change.kind, (meta["namespace"], meta["name"]))
        if pod is None or pod["status"].get("phase") != "Running" or "containerStatuses" in pod["status"]:
            return
        is_new = self.has_moved and pod["metadata"]["labels"]["app"] in self._moving
        if is_new:
            self.upgraded[pod["metadata"]["uid"]] = writer.clock.now()
        pulled = {"name": "main", "imageID": f"registry.invalid/app@sha256:{('2' if is_new else '1') * 64}"}
        writer.store.replace(change.kind, pod | {"status": pod["status"] | {"containerStatuses": [pulled]}})


def harms(scene, alone, changed):
    """Yield what a workload suffered in `changed`, but not in `alone`."""
    for workload in scene.workloads:
        name = workload.name
        if changed.fewest_ready[name] < alone.fewest_ready[name]:
            yield f"fewer Ready pods: {workload}"
        if workload.must_stay and changed.gone[name] > alone.gone[name]:
            yield f"a lost task, volume or route: {workload}"
        if workload.is_worker and len(workload.nodes) == 1 and changed.twice[name] > alone.twice[name]:
            yield f"a second copy: {workload}"
        if changed.upgraded[name] > alone.upgraded[name]:
            yield f"another version: {workload}"
