"""A simulated cluster of workloads, on which seeded runs are played.

It uses only the simulator and API objects, so that it works unchanged while the services' code moves.
"""

import math
from collections.abc import Callable, Mapping, Sequence
from contextlib import ExitStack
from typing import Any, Final

import yaml

from controlplane.incidents.collecting import excusing
from controlplane.incidents.kinds import Expectation, IncidentKind
from evaluation.crashes.processes import DEAD, EXPLAINED_BY_DEATH
from simulator.autoscaling.nodes import ClusterAutoscaler, NodeGroup
from simulator.cluster import SimulatedCluster, deployment, node, service
from simulator.controllers.standard import Kubelets, standard_controllers
from simulator.kube.faults import RecordedCall, Serve
from simulator.kube.objects import Raw, kind_named, merged, timestamp
from simulator.loads import DemandModel, Machine, Profile
from simulator.memory import MemoryGrowth, MemoryModel, MemoryProfile
from simulator.scheduling.scheduler import KubeScheduler
from simulator.services import SimulatedDescheduler, SolvePace, policy_file
from sources.kube.api import ApiResponse, Unreachable

GIB: Final = 2**30
CORES: Final = 8
HOST: Final = "kubernetes.io/hostname"
ZONE: Final = "topology.kubernetes.io/zone"
PINNED: Final = {"bayplan.dev/no-evict": "true"}
# Every type of rule that `recommended-v2` lacks.
FURTHER_RULES: Final[Raw] = {
    "lowNodeUtilization": {},
    "preferNoSchedule": {},
    "preferredNodeAffinity": {},
    "preferredPodAffinity": {},
    "softTopologySpread": {},
    "duplicates": {},
    "failedPods": {},
    "podLifetime": {"olderThan": "720h"},
    "nodeConditions": {"conditions": [{"type": "KernelDeadlock"}]},
}
_UNTIL_MEASURED_AGAIN: Final = 240.0  # seconds: the preset's rate window, and its wait before a move
_TICK: Final = 1.0  # a plan stops unless it sees the extender renew its Lease every few seconds


def recommended(*changes: Raw) -> str:
    """Return the shipped preset as YAML: enforcing everywhere, with these changes, and without the unsimulated `io`."""
    policy: Raw = {"preset": "recommended-v2", "enforce": ["*"]}
    for change in changes:
        policy = merged(policy, change)
    policy.setdefault("signals", {}).setdefault("resources", {})["io"] = None
    return yaml.safe_dump(policy)


def make_node(name: str, labels: Mapping[str, str] | None = None) -> Raw:
    """Return a node of 8 cores and 32 GiB."""
    raw: Raw = merged(node(name, cores=CORES, gigabytes=4 * CORES), {"metadata": {"labels": dict(labels or {})}})
    return raw


def app_of(pod: Raw) -> str:
    """Return the name of a pod's workload, or an empty string for Bayplan's own pods."""
    return str((pod["metadata"].get("labels") or {}).get("app", ""))


class Stage:
    """A cluster and the means to change it. New pods of the apps in `broken` do not become Ready.

    `on_call` hears each call of a descheduler, and returns its answer. `on_start` hears of each new descheduler.
    """

    def __init__(self, seed: int, *, cores: float = CORES) -> None:
        self._use: dict[str, Profile] = {}
        self._sizes: dict[str, MemoryProfile] = {}
        self._growth: dict[str, Sequence[MemoryGrowth]] = {}
        self.cluster = SimulatedCluster(
            seed=seed,
            machine=Machine(cores=cores),
            loads=DemandModel(profiles=self._use),
            memory=MemoryModel(profiles=self._sizes, growth=self._growth),
            solve_pace=SolvePace(resident=False, effort=0.1),
        )
        self.server, self.clock = self.cluster.server, self.cluster.clock
        self.namespaces: dict[str, str] = {}  # by app
        self.broken: set[str] = set()
        self.users: list[str] = []  # of all deschedulers so far
        self.on_call: Callable[[RecordedCall, Serve], ApiResponse] = lambda _, serve: serve()
        self.on_start: Callable[[SimulatedDescheduler], None] = lambda _: None
        kubelets = Kubelets(start_after=2.0, gets_ready=lambda pod: app_of(pod) not in self.broken)
        self.server.replace_controllers(*standard_controllers(kubelets=kubelets), self.cluster.kube_scheduler)
        self.server.faults.add(self, user="descheduler*", times=math.inf)
        self._alive = ""
        self._outages = ExitStack()

    def deploy(  # noqa: PLR0913  # all but two are optional keywords
        self,
        app: str,
        nodes: Sequence[str | None],
        *,
        cores: float = 0.5,
        uses: float | None = None,
        gib: float | None = None,
        starts_in: int | None = 5,
        namespace: str = "shop",
        kind: str = "Deployment",
        pinned: bool = False,
        spec: Raw | None = None,
    ) -> None:
        """Create a workload whose first pods start on `nodes`; None is left to kube-scheduler.

        Each pod requests `cores` and as many GiB, and by default uses half of both.
        A `starts_in` of None means no probe and no Service.
        """
        spec = {"terminationGracePeriodSeconds": 5} | (spec or {})
        marks = PINNED if pinned else None
        raw = deployment(app, namespace=namespace, replicas=len(nodes), cores=cores, annotations=marks, spec=spec)
        if starts_in is not None:
            probe = {"tcpSocket": {"port": 80}, "initialDelaySeconds": starts_in}
            raw["spec"]["template"]["spec"]["containers"][0]["readinessProbe"] = probe
            self.server.put(service(app, namespace=namespace))
        self.namespaces[app] = namespace
        self.set_load(app, cores / 2 if uses is None else uses)
        self._sizes[app] = MemoryProfile(size=(cores / 2 if gib is None else gib) * GIB)
        if kind == "StatefulSet":
            raw["spec"]["podManagementPolicy"] = "Parallel"
        self.server.put(raw | {"kind": kind})
        for pod, name in zip(self.pods(app), nodes, strict=False):
            if name:
                self.server.bind(pod["metadata"]["name"], name, namespace)

    def set_load(self, app: str, cores: float, *, latency: float | None = None) -> None:
        """Make every pod of an app use so many cores."""
        self._use[app] = Profile(cores=cores, cache=0, bandwidth=0, sways=0, latency=latency)

    def grow(self, pod: Raw, *, gib: float, over: float) -> None:
        """Make one pod need more memory, which it reaches in `over` seconds."""
        name = f"{pod['metadata']['namespace']}/{pod['metadata']['name']}"
        self._growth[name] = [MemoryGrowth(since=self.clock.now(), size=gib * GIB, over=over)]

    def stop_growth(self) -> None:
        """Return every pod to its usual memory."""
        self._growth.clear()

    def patch(self, plural: str, name: str, changes: Raw, namespace: str = "") -> None:
        """Merge changes into an object, if it exists."""
        if self.server.find(plural, name, namespace) is not None:
            with self.server.writing() as writer:
                writer.patch(kind_named(plural), (namespace, name), changes)

    def scale(self, app: str, replicas: int) -> None:
        """Set a Deployment's size."""
        self.patch("deployments", app, {"spec": {"replicas": replicas}}, self.namespaces[app])

    def roll_out(self, app: str) -> None:
        """Start a rollout of a Deployment."""
        template = {"metadata": {"annotations": {"release": f"{self.clock.monotonic():.0f}"}}}
        self.patch("deployments", app, {"spec": {"template": template}}, self.namespaces[app])

    def taint(self, name: str, key: str, effect: str | None = "NoSchedule") -> None:
        """Add a taint to a node, or with no effect remove it."""
        taints = ((self.server.find("nodes", name) or {}).get("spec") or {}).get("taints") or []
        added = [{"key": key, "effect": effect}] if effect else []
        self.patch("nodes", name, {"spec": {"taints": [*(one for one in taints if one["key"] != key), *added]}})

    def set_condition(self, name: str, kind: str, *, present: bool = True) -> None:
        """Give a node a condition, as Node Problem Detector does."""
        if (raw := self.server.find("nodes", name)) is not None:
            others = [one for one in raw["status"]["conditions"] if one["type"] != kind]
            added = {"type": kind, "status": str(present), "lastTransitionTime": timestamp(self.clock.now())}
            self.server.put(merged(raw, {"status": {"conditions": [*others, added]}}))

    def pods(self, app: str | None = None, *, on: str | None = None) -> list[Raw]:
        """Return the workloads' pods that have not ended and are not terminating."""
        return [
            pod
            for pod in self.server.peek("pods")
            if app_of(pod) in self.namespaces
            and app in {None, app_of(pod)}
            and on in {None, pod["spec"].get("nodeName")}
            and "deletionTimestamp" not in pod["metadata"]
            and pod["status"].get("phase") not in {"Failed", "Succeeded"}
        ]

    def nodes(self) -> list[str]:
        """Return the names of the nodes."""
        return [raw["metadata"]["name"] for raw in self.server.peek("nodes")]

    def autoscale(self, group: NodeGroup) -> ClusterAutoscaler:
        """Start Cluster Autoscaler for all nodes."""
        return ClusterAutoscaler(self.server, group)

    def install(self, policy: str, *, after: float, extender: bool = True) -> None:
        """Let the pods and nodes age for `after` seconds, then start Bayplan."""
        self.run(10)
        self.clock.advance(after - 10)
        self.policy = policy_file(policy)
        if extender:
            self.cluster.install_extender(self.policy)
        self.start_descheduler()

    def offer_all_nodes(self) -> None:
        """Restart kube-scheduler with `percentageOfNodesToScore: 100`, so that the extender is offered every node."""
        cluster = self.cluster
        if cluster.webhooks is None:
            raise ValueError("expected an extender, got none; call install() first")
        self.server.leave(cluster.kube_scheduler)
        cluster.kube_scheduler = KubeScheduler(self.server, extenders=(cluster.webhooks,), seed=cluster.seed)

    def start_descheduler(self) -> None:
        """Start a descheduler under a user name of its own."""
        cluster, self._alive = self.cluster, f"descheduler-{len(self.users)}"
        self.users.append(self._alive)
        cluster.descheduler = SimulatedDescheduler(
            self.server, cluster.scraper, self.policy, seed=len(self.users), pace=cluster.solve_pace, name=self._alive
        )
        self.on_start(cluster.descheduler)

    def kill_descheduler(self) -> None:
        """End the descheduler as SIGKILL would: nothing that it does on its way out reaches the cluster."""
        killed, self.cluster.descheduler, self._alive = self.cluster.descheduler, None, ""
        if killed is not None:
            with excusing(*EXPLAINED_BY_DEATH):
                killed.close()

    def lose_scrapes(self, node: str, seconds: float) -> None:
        """Take a node's samples away. That may make the descheduler blind, until it has the node's past again."""
        self.cluster.lose_scrapes(node, seconds)
        outage = self._outages.enter_context(ExitStack())
        outage.enter_context(
            excusing(
                Expectation(IncidentKind.BLIND, "Ready nodes have fresh signals"),
                Expectation(IncidentKind.BLIND, f"{node} is overloaded, but was not measured"),
            )
        )
        self.clock.call_after(seconds + _UNTIL_MEASURED_AGAIN, outage.close)

    def meet(self, call: RecordedCall, serve: Serve, **_: Any) -> ApiResponse:  # noqa: ANN401  # the fault protocol
        """Serve a call of a descheduler, unless that process is dead."""
        if call.user != self._alive:
            raise Unreachable(DEAD)
        return self.on_call(call, serve)

    def run(self, seconds: float) -> None:
        """Run for `seconds` of virtual time."""
        for _ in range(round(seconds / _TICK)):
            self.cluster.step()
            self.clock.advance(_TICK)
        self.server.calls.clear()

    def close(self) -> None:
        """End both services."""
        self.kill_descheduler()
        self.cluster.close()
        self._outages.close()
