"""Surges side by side on one control plane: each `Case` has a namespace, an overloaded node and spare nodes of its own.

KWOK starts the pods unready, and the case decides when a probe succeeds. Nothing here knows what Bayplan decides.
"""

import time
from contextlib import ExitStack, closing, contextmanager, suppress
from dataclasses import replace
from datetime import UTC, datetime

from controlplane import objects
from controlplane.api import ApiRefusedError
from controlplane.exporter import SyntheticNodeMetrics, SyntheticSeries
from controlplane.judge import AuditRules, audit_evictions
from controlplane.objects import UNREADY, NodeShape, PodShape
from controlplane.observer import Observer, controller, in_order, is_active_pod
from controlplane.waiting import NotInTimeError, wait_until
from launching.cluster_objects import OWN, RECORDS
from simulator.kube.objects import merged
from tests.e2e.descheduling import LEASE
from tests.e2e.placing import SCHEDULER, Placing, granted, patient_configuration, resource
from tests.e2e.scenes import Scene, is_ready, node_of, summary
from tests.e2e.services import Services, installed

HASH = "pod-template-hash"
USER = f"system:serviceaccount:{OWN}:bayplan-descheduler"
READY_FOR, LANDING_TIMEOUT = 5, 30
_AUDITED = {
    "Pod": "/api/v1/pods",
    "PodDisruptionBudget": "/apis/policy/v1/poddisruptionbudgets",
    "Deployment": "/apis/apps/v1/deployments",
    "ReplicaSet": "/apis/apps/v1/replicasets",
    "StatefulSet": "/apis/apps/v1/statefulsets",
}
# No kubelet starts a pod in an instant, which an undo relies on once it has evicted the replacement.
_STARTING = UNREADY | {"controlplane.test/starts-after": "2s"}
_FINAL = {"Done", "Undone", "Abandoned"}
_RULES = AuditRules(cluster=1, users=frozenset({USER}), outsiders=frozenset({"admin"}))


def name_of(body):
    return body["metadata"]["name"]


def surge_policy(placing, **eviction):
    """Return a policy that surges, with short times, on the gauges `node_cpu_use` and `pod_cpu_use`."""
    pods = {"pod": "pod_cpu_use", "podAge": "time() - timestamp(pod_cpu_use)", "podPer": "one"}
    signals = {"resources": {"cpu": resource("cpu", additive=True, **pods)}}
    usual = {
        "surge": {"enabled": True},
        "limits": [{"scope": "workload", "max": 1, "window": "10m"}],
        "maxUnusableNodes": "100%",  # what happens in one case must not stop the others
        "maxFailedWorkloads": 100,
        "minPodAge": "0s",
        "readyFor": f"{READY_FOR}s",
        "landingTimeout": f"{LANDING_TIMEOUT}s",
    }
    policy = placing.policy(signals=signals | {"minCoverage": "10%", "step": "2s"}, descheduleAfter="2s")
    return policy | {"scope": {"schedulerNames": [SCHEDULER, "default-scheduler"]}, "eviction": usual | eviction}


class Stage:
    """What all cases share: the extender, its scheduler, the measurements, and one watch of each kind."""

    def __init__(self, placing, stack):
        self.placing, self.plane = placing, placing.scene.plane
        paths = _AUDITED | {"records": RECORDS, "refusals": "/api/v1/events?fieldSelector=reason=EvictionRefused"}
        self.observers = {kind: stack.enter_context(Observer(self.plane.admin, path)) for kind, path in paths.items()}

    @contextmanager
    def case(self, plane):
        """Yield a case under the tokens of `plane`, for use by a thread of its own; its records end with it."""
        with plane.admin.clone() as api, closing(Scene(plane)) as scene:
            scene.api = api
            case = Case(self, scene)
            try:
                yield case
            finally:
                for record in case.records():
                    api.delete(f"{RECORDS}/{name_of(record)}")

    @contextmanager
    def descheduler(self, plane, *, launcher=(), enforce=("*",)):
        """Run a descheduler under its shipped rights and a token of `plane`, and kill it after the block."""
        policy, rights = surge_policy(self.placing) | {"enforce": [*enforce]}, granted(plane, "descheduler")
        with Services(plane).descheduler(policy, kubeconfig=rights, launcher=launcher) as process:
            try:
                yield process
            finally:
                process.program.kill()
                self.plane.admin.delete(LEASE)  # or its successor would wait until it expires


class Case:
    """One workload, named as its namespace, whose pod `old` is to leave the node `source`."""

    def __init__(self, stage, scene):
        self.stage, self.scene, self.api, self.app = stage, scene, scene.api, scene.namespace
        self.source, self.old, self._known = "", {}, set()
        self.rules = _RULES

    # ------------------------------------------------------------------ setting up

    def node(self, zone="a", *, use=0.2, **shape):
        """Add a node; the first one is the source."""
        name = f"{self.app}-{len(self.scene._nodes)}"
        self.stage.placing.measure(name, cpu=use)
        self.scene._nodes.append(name)
        body = objects.node(name, NodeShape(zone=zone, labels={"scene": self.app}, **shape))
        self.api.create("/api/v1/nodes", body)
        self.wait(lambda: objects.takes_pods(self.api.get(f"/api/v1/nodes/{name}")), f"{name} to take pods")
        self.source = self.source or name
        return name

    def deploy(self, replicas=1, *, make=objects.deployment, spec=None, container=None, **pod):
        """Start the workload on the nodes that exist so far; `spec`, `container` and `pod` are merged into it."""
        if not self.source:
            self.node()
        body = make(self.app, replicas, self.scene.here(PodShape(scheduler=SCHEDULER, annotations=_STARTING, spec=pod)))
        containers = body["spec"]["template"]["spec"]["containers"]
        containers[0] = merged(containers[0], {"readinessProbe": {"tcpSocket": {"port": 80}}} | (container or {}))
        self.scene.create(merged(body, {"spec": spec or {}}))
        self.settle(replicas)
        self.old = next(pod for pod in self.pods() if node_of(pod) == self.source)
        self._known = {name_of(pod) for pod in self.pods()}
        return self

    def create(self, api_version, kind, spec):
        """Create an object that is named as the workload."""
        path = objects.collection({"apiVersion": api_version, "kind": kind}, self.app).replace("policys", "policies")
        return self.api.create(path, {"metadata": {"name": self.app}, "spec": spec})

    def budget(self, **spec):
        """Add a PodDisruptionBudget, and wait for its status."""
        self.create("policy/v1", "PodDisruptionBudget", {"selector": {"matchLabels": {"app": self.app}}} | spec)
        self.wait(lambda: any(one.get("status", {}).get("currentHealthy") for one in self.budgets()), "the PDB")

    def heat(self, *, spare=True):
        """Add a spare node, and let the old pod overload the source."""
        if spare:
            self.node()
        for pod in self.pods():
            labels = {"namespace": self.app, "pod": name_of(pod)}
            self.stage.placing.figures.figures.gauge("pod_cpu_use", 0.3 * (name_of(pod) == name_of(self.old)), labels)
        self.stage.placing.measure(self.source, cpu=1.1)
        return self

    def cool(self):
        """Let the source be calm again, so that the case costs the descheduler nothing more."""
        self.stage.placing.measure(self.source, cpu=0.2)

    # ------------------------------------------------------------------ acting

    def probe(self, pod, *, ready=True):
        """Let a pod's readiness probe succeed or fail."""
        now = datetime.now(UTC).strftime("%Y-%m-%dT%H:%M:%SZ")
        conditions = [{"type": "Ready", "status": str(ready), "lastTransitionTime": now}]
        path, strategic = f"{self.path(pod)}/status", "application/strategic-merge-patch+json"
        self.api.call("PATCH", path, {"status": {"conditions": conditions}}, content_type=strategic)

    def make_ready(self):
        """Let the probes of all running pods succeed, and return the pods as they were."""
        for pod in (pods := self.pods()):
            if pod["status"]["phase"] == "Running" and not is_ready(pod):
                with suppress(ApiRefusedError):  # it has just been deleted
                    self.probe(pod)
        return pods

    def settle(self, replicas):
        """Let all pods become Ready, and wait until there are so many and each has a controller."""

        def settled():
            return len(pods := self.make_ready()) == replicas and all(is_ready(pod) and controller(pod) for pod in pods)

        self.wait(settled, f"{replicas} Ready pods")

    def edit(self, **spec):
        """Change the Deployment."""
        self.api.patch(self.deployment_path, {"spec": spec})

    # ------------------------------------------------------------------ looking

    @property
    def deployment_path(self):
        """The API path of the Deployment."""
        return f"/apis/apps/v1/namespaces/{self.app}/deployments/{self.app}"

    def path(self, pod):
        """Return the API path of a pod."""
        return f"/api/v1/namespaces/{self.app}/pods/{name_of(pod)}"

    def changes(self, kind):
        """Return all that the watch of a kind has seen in this namespace."""
        return [one for one in self.stage.observers[kind].changes if one.body["metadata"]["namespace"] == self.app]

    def pods(self):
        """Return the workload's pods that are not terminating."""
        pods = self.stage.observers["Pod"].newest().values()
        return [pod for pod in pods if pod["metadata"].get("labels", {}).get("app") == self.app and is_active_pod(pod)]

    def budgets(self):
        """Return each state that the PodDisruptionBudget has had."""
        return [one.body for one in self.changes("PodDisruptionBudget")]

    def current(self):
        """Return the old pod as it is now; None once it is terminating."""
        return next((pod for pod in self.pods() if pod["metadata"]["uid"] == self.old["metadata"]["uid"]), None)

    def replacement(self):
        """Wait until the pod that was created for the old one runs, and return it."""

        def running():
            return [pod for pod in self.pods() if name_of(pod) not in self._known and "podIP" in pod["status"]]

        return self.wait(running, "the replacement to run")[0]

    def records(self):
        """Return the EvictionRecords of this namespace."""
        records = self.stage.observers["records"].newest().values()
        return [one for one in records if one["spec"]["pod"]["namespace"] == self.app]

    def open_moves(self):
        """Return the records whose surge has not ended."""
        return [one for one in self.records() if one["status"]["surge"]["phase"] not in _FINAL]

    def ended(self):
        """Wait until the move has ended, and return `status.surge` of its only record."""
        self.wait(lambda: self.records() and not self.open_moves(), "the move to end")
        (record,) = self.records()
        return record["status"]["surge"]

    def wait_refused(self, reason):
        """Wait until an event gives this reason why the old pod stays."""

        def messages():
            events = (one.body for one in self.changes("refusals"))
            return [one["message"] for one in events if one["involvedObject"]["name"] == name_of(self.old)]

        self.wait(lambda: reason in "".join(messages()), f"a refusal because of {reason!r}", more=messages)

    def writes(self):
        """Return what the descheduler has changed in this namespace, events apart."""
        calls = self.scene.plane.audit.writes(user=USER)
        return [one for one in calls if one.namespace == self.app and one.granted and one.resource != "events"]

    def wait(self, condition, what, *, timeout=90, interval=0.3, more=list):
        """Wait for a condition; a timeout shows the pods and records."""

        def seen():
            return [*map(summary, self.pods()), *(one.get("status") for one in self.records()), *more()]

        return wait_until(condition, what, timeout=timeout, interval=interval, seen=seen)

    def audit(self, **rules):
        """Give the workload a while to come to rest, assert that the auditor finds nothing, and return its result."""

        def judged():
            calls = [one for one in self.scene.plane.audit.requests() if one.namespace == self.app]
            changes = in_order({kind: self.changes(kind) for kind in _AUDITED})
            return audit_evictions(changes, calls, replace(self.rules, **rules))

        deadline = time.monotonic() + 20
        while (result := judged()).findings and time.monotonic() < deadline:
            time.sleep(2)
        if result.findings:
            raise NotInTimeError("; ".join(result.findings))
        return result


@contextmanager
def staged(plane, exporter, prometheus):
    """Yield a `Stage` whose extender and scheduler run."""
    with ExitStack() as stack:
        services, figures = stack.enter_context(installed(plane)), SyntheticSeries(past=15)
        exporter.put("surges", figures.exposition)
        stack.callback(exporter.remove, "surges")
        scene = stack.enter_context(closing(Scene(plane)))
        placing = stack.enter_context(closing(Placing(scene, services, prometheus, SyntheticNodeMetrics(figures))))
        stage = Stage(placing, stack)
        extender = placing.extend(
            services.extender(surge_policy(placing), on=placing.host(), kubeconfig=placing.rights())
        )
        placing.schedule(patient_configuration(extender.url))
        yield stage
