"""A complete simulated cluster, with helpers that build manifests for nodes, Deployments, Services and PDBs.

The same seed gives a byte-identical run on any machine, because nothing reads real time and all randomness comes from
the seed.
"""

import math
from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any, Final

from policies.values.enrolment import SECOND_SCHEDULER
from simulator.clock import ManualClock
from simulator.controllers.standard import Kubelets, standard_controllers, stop_kubelet
from simulator.controllers.workloads import IMAGE
from simulator.kube.faults import Fail
from simulator.kube.objects import Raw, timestamp, too_many_requests
from simulator.kube.server import ApiServer
from simulator.loads import DemandModel, Machine
from simulator.memory import MemoryModel
from simulator.prometheus import Scraper
from simulator.scheduling.extenders import WsgiExtender
from simulator.scheduling.scheduler import KubeScheduler
from simulator.services import OWN, Monitoring, SimulatedDescheduler, SimulatedExtender, SolvePace, policy_file
from simulator.webhooks import SimulatedWebhook
from sources.policy_file import PolicyFile
from webhook.routes import STEERING

_HOST: Final = "kubernetes.io/hostname"
_TICK: Final = 0.25
_EXTENDER_WEIGHT: Final = 4  # the extender's weight and timeout, as in the chart's kube-scheduler.yaml
_EXTENDER_TIMEOUT: Final = 0.5
_LEASE_SECONDS: Final = 15  # kube-scheduler's leader election
_RENEW_SECONDS: Final = 2.0


def node(name: str, *, cores: int = 16, gigabytes: int = 64) -> Raw:
    room = {"cpu": str(cores), "memory": f"{gigabytes}Gi", "pods": "110"}
    return {
        "apiVersion": "v1",
        "kind": "Node",
        "metadata": {"name": name, "labels": {_HOST: name}},
        "status": {"allocatable": room, "capacity": room, "conditions": [{"type": "Ready", "status": "True"}]},
    }


def deployment(
    name: str,
    *,
    namespace: str,
    replicas: int,
    cores: float,
    annotations: Mapping[str, str] | None = None,
    spec: Mapping[str, Any] | None = None,
) -> Raw:
    """Return a Deployment whose pods are labelled `app: <name>` and request `cores`.

    `spec` adds fields to the pod spec.
    """
    labels = {"app": name}
    requests = {"cpu": f"{cores * 1000:.0f}m", "memory": f"{cores * 1024:.0f}Mi"}
    container = {"name": "main", "image": IMAGE, "resources": {"requests": requests}}
    template = {
        "metadata": {"labels": labels, "annotations": dict(annotations or {})},
        "spec": {"containers": [container], **(spec or {})},
    }
    return {
        "apiVersion": "apps/v1",
        "kind": "Deployment",
        "metadata": {"name": name, "namespace": namespace},
        "spec": {"replicas": replicas, "selector": {"matchLabels": labels}, "template": template},
    }


def daemon_set(name: str, *, namespace: str, cores: float) -> Raw:
    """Return a DaemonSet whose pods tolerate every taint. They run only with the controller `DaemonSets`."""
    raw = deployment(name, namespace=namespace, replicas=0, cores=cores, spec={"tolerations": [{"operator": "Exists"}]})
    del raw["spec"]["replicas"]
    return raw | {"kind": "DaemonSet"}


def as_job(workload: Raw, **spec: object) -> Raw:
    """Return a Job that runs the pods of a Deployment's manifest. `spec` adds fields to the Job's."""
    own = workload["spec"]
    template = own["template"] | {"spec": {"restartPolicy": "Never"} | own["template"]["spec"]}
    usual = {"parallelism": own["replicas"], "selector": own["selector"], "template": template}
    return workload | {"apiVersion": "batch/v1", "kind": "Job", "spec": usual | spec}


def service(name: str, *, namespace: str) -> Raw:
    """Return the Service of a Deployment. Without one, its pods count as workers."""
    return {
        "apiVersion": "v1",
        "kind": "Service",
        "metadata": {"name": name, "namespace": namespace},
        "spec": {"selector": {"app": name}, "ports": [{"port": 8080}]},
    }


def budget(name: str, *, namespace: str, unavailable: int = 1) -> Raw:
    return {
        "apiVersion": "policy/v1",
        "kind": "PodDisruptionBudget",
        "metadata": {"name": name, "namespace": namespace},
        "spec": {"maxUnavailable": unavailable, "selector": {"matchLabels": {"app": name}}},
    }


def spread_over_nodes(name: str, *, strictly: bool = True) -> Raw:
    """Return a pod spec fragment that spreads a Deployment's pods evenly over nodes."""
    when = "DoNotSchedule" if strictly else "ScheduleAnyway"
    spread = {"topologyKey": _HOST, "maxSkew": 1, "whenUnsatisfiable": when}
    return {"topologySpreadConstraints": [spread | {"labelSelector": {"matchLabels": {"app": name}}}]}


@dataclass
class SimulatedCluster:
    """A simulated cluster with a stock kube-scheduler. Call `install` to add Bayplan.

    Inject faults with `throttle`, `slow_extender`, `kill_extender`, `lose_scrapes` and `lose_node`. Use `server.faults`
    to make individual API calls fail.
    """

    seed: int = 1
    machine: Machine = field(default_factory=Machine)
    loads: DemandModel = field(default_factory=DemandModel)
    start_after: float = 2.0  # seconds from a pod's binding until it is Ready
    preemption: bool = True
    solve_pace: SolvePace = field(default_factory=SolvePace)
    memory: MemoryModel = field(default_factory=MemoryModel)
    packs: bool = False  # whether kube-scheduler prefers the fullest node

    def __post_init__(self) -> None:
        """Assemble the components; the clock does not move until `run`."""
        self.clock = ManualClock()
        self.kubelets = Kubelets(start_after=self.start_after)
        controllers = standard_controllers(kubelets=self.kubelets)
        self.server = ApiServer(self.clock, controllers=controllers, share_lists={"descheduler"})
        self.server.install_surge_policy()
        self.scraper = Scraper(
            server=self.server, loads=self.loads, machine=self.machine, memory=self.memory, seed=self.seed
        )
        self.kube_scheduler = KubeScheduler(self.server, preemption=self.preemption, seed=self.seed, packs=self.packs)
        self.monitoring: Monitoring | None = None  # set it before `install`
        self.webhooks: WsgiExtender | None = None
        self.extender: SimulatedExtender | None = None
        self.descheduler: SimulatedDescheduler | None = None
        self.admission: list[SimulatedWebhook] = []
        self.steering: list[SimulatedWebhook] = []
        self._by_webhook = False
        self._renewal_due = math.inf

    def install(self, policy: str, *, page: bool = False, drained: bool = True) -> None:
        """Start the extender and descheduler with `policy` (YAML text), and make kube-scheduler call the extender.

        If the policy sets `scope.enrolment`, the same kube-scheduler also acts as bayplan-scheduler. If it enables
        drains, two replicas of the admission webhook start too. With `page`, the extender reads what the page shows.
        If no node will be `drained`, the webhook is left out, as its watches only take time.
        """
        known = policy_file(policy)
        self.install_extender(known, page=page)
        self.descheduler = SimulatedDescheduler(
            self.server, self.scraper, known, seed=self.seed, pace=self.solve_pace, monitoring=self.monitoring
        )
        if drained and known.current.policy.drains.enabled:
            self.admission = [SimulatedWebhook(self.server, known, name=f"webhook-{index}") for index in range(2)]

    def install_extender(self, policy: PolicyFile, *, page: bool = False) -> None:
        """Start only the extender, and restart kube-scheduler so that it calls the extender.

        With `steering.by: webhook`, two replicas of that webhook take its place, here and in the faults.
        """
        self._policy = policy
        with self.server.writing() as writer:
            writer.store.is_listed = self._is_listed
        self._by_webhook = policy.current.policy.steers_by_webhook
        if self._by_webhook:
            self.restart_extender()
            return
        self.extender = SimulatedExtender(self.server, self.scraper, policy, page=page, monitoring=self.monitoring)
        self.webhooks = WsgiExtender(app=self.extender.service.app, weight=_EXTENDER_WEIGHT, timeout=_EXTENDER_TIMEOUT)
        self.set_second_scheduler(running=policy.current.policy.enrols)

    def _is_listed(self, namespace: str) -> bool:
        return self._policy.current.policy.acts_in(namespace)

    def set_second_scheduler(self, *, running: bool) -> None:
        """Start or stop bayplan-scheduler. While it is stopped, its Lease is not renewed.

        There is no second process: kube-scheduler is restarted, and also schedules the pods of bayplan-scheduler if
        `running` is true.
        """
        self.server.leave(self.kube_scheduler)
        self.kube_scheduler = KubeScheduler(
            self.server,
            extenders=(self._installed(),),
            preemption=self.preemption,
            seed=self.seed,
            other_names=(SECOND_SCHEDULER,) if running else (),
            packs=self.packs,
            samples=self._policy.current.policy.samples_nodes,
        )
        self._renewal_due = self.clock.monotonic() if running else math.inf

    def run(self, seconds: float) -> None:
        ends = self.clock.monotonic() + seconds
        while (left := ends - self.clock.monotonic()) > 0:
            self.step()
            # Advance only until the extender answers, so that the scheduler does not wait for the next tick.
            self.clock.advance(min(_TICK, left, self.kube_scheduler.busy_for() or _TICK))

    def step(self) -> None:
        """Run the work that is due in the extender, the scheduler and the descheduler."""
        if self.clock.monotonic() >= self._renewal_due:
            self._renew_scheduler_lease()
        if self.extender is not None:
            self.extender.step()
        for replica in self.steering:
            replica.step()
        self.kube_scheduler.step()
        for replica in self.admission:
            replica.step()
        if self.descheduler is not None:
            self.descheduler.step()

    def _renew_scheduler_lease(self) -> None:
        self._renewal_due = self.clock.monotonic() + _RENEW_SECONDS
        spec = {"leaseDurationSeconds": _LEASE_SECONDS, "renewTime": timestamp(self.server.now())}
        metadata = {"namespace": OWN, "name": SECOND_SCHEDULER}
        self.server.put({"apiVersion": "coordination.k8s.io/v1", "kind": "Lease", "metadata": metadata, "spec": spec})

    def throttle(self, seconds: float, *, user: str = "*", path: str = "*") -> None:
        """Reject matching API calls with 429 for `seconds`.

        `user` and `path` are `fnmatch` patterns. Bayplan calls the API as the users `descheduler` and `extender-0`.
        """
        fault = Fail(too_many_requests())
        self.server.faults.add(fault, user=user, path=path, times=math.inf)
        self.clock.call_after(seconds, lambda: self.server.faults.remove(fault))

    def slow_extender(self, latency: float) -> None:
        """Set the latency of extender calls in seconds; kube-scheduler times out after half a second."""
        self._installed().latency = latency

    def kill_extender(self) -> None:
        """Kill the extender as SIGKILL would: connections are refused and its Lease is left behind."""
        if self._by_webhook:
            while self.steering:
                self.steering.pop().close()
            return
        self._installed().down = True
        if self.extender is not None:
            self.extender.close()
        self.extender = None

    def restart_extender(self) -> None:
        """Replace the extender with a new process, whether or not it is still running."""
        self.kill_extender()
        if self._by_webhook:
            names = ("steering-0", "steering-1")
            self.steering = [SimulatedWebhook(self.server, self._policy, route=STEERING, name=name) for name in names]
            return
        self.extender = SimulatedExtender(self.server, self.scraper, self._policy, monitoring=self.monitoring)
        webhooks = self._installed()
        webhooks.app = self.extender.service.app
        webhooks.down = False

    def lose_scrapes(self, node: str, seconds: float) -> None:
        """Drop the samples of a node and its pods for `seconds`."""
        self.scraper.silence(node, seconds)

    def lose_node(self, node: str) -> None:
        """Power off a node permanently.

        Its samples stop at once, it is tainted after 50 s, and its pods are deleted 300 s later.
        """
        with self.server.writing() as writer:
            stop_kubelet(node, writer)
        self.lose_scrapes(node, math.inf)

    def _installed(self) -> WsgiExtender:
        if self.webhooks is None:
            raise ValueError("the cluster has no extender; call install() first")
        return self.webhooks

    def close(self) -> None:
        """Stop both services, with their threads and child processes."""
        if self.descheduler is not None:
            self.descheduler.close()
        if self.extender is not None:
            self.extender.close()
