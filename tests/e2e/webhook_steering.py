"""The layout `webhook` as local processes under their shipped rights, and what an outside watch sees of its pods."""

from contextlib import contextmanager
from dataclasses import dataclass

from controlplane import objects
from controlplane.exporter import SyntheticSeries
from controlplane.objects import PodShape
from controlplane.observer import Observer
from launching.webhook import STEERING, Webhook, serving, steering_installed
from policies.values.steering import STEERED_TO
from simulator.kube.objects import merged
from tests.e2e.components import component
from tests.e2e.placing import granted, resource, use_of
from tests.e2e.scenes import Scene, node_of
from tests.e2e.services import Services, installed
from tests.e2e.surging import name_of

SHIPPED = {
    "apiVersion": "bayplan.dev/v1alpha1",
    "kind": "Policy",
    "preset": "recommended-v2",
    "steering": {"by": "webhook"},
    "scope": {"schedulerNames": ["default-scheduler"]},
}
_PODS = {"pod": "pod_cpu_use", "podAge": "time() - timestamp(pod_cpu_use)", "podPer": "one"}
_CPU = resource("cpu", **_PODS) | dict.fromkeys(("pressure", "gate", "workload", "history"))


def steering_policy(prometheus, *, gates, **changes):
    """Return the layout's policy, acting everywhere, with short times. Gauges of CPU use are its only signals."""
    quick = {
        "enforce": ["*"],
        "steering": {"gates": gates},
        "signals": {"prometheus": {"url": prometheus.url}, "step": "2s", "calmStep": "0s", "staleAfter": "30s"},
        "buoyancy": {"descheduleAfter": "2s"},
        "eviction": {"minPodAge": "0s", "readyFor": "1s"},
    }
    policy = merged(merged(SHIPPED, quick), changes)
    policy["signals"]["resources"] = {"cpu": _CPU, "memory": None, "io": None}
    return policy | {"rules": {"memory": None, "evenOut": {"enabled": False}}}


@contextmanager
def steering(plane, policy):
    """Yield two replicas of the steering webhook. The descheduler's account has the component `surge`."""
    with (
        installed(plane),
        component(plane, "surge"),
        steering_installed(plane, gates=policy["steering"]["gates"]),
        serving(plane, policy, shipped=STEERING, replicas=2) as webhook,
    ):
        yield webhook


def steered_to(pod):
    return pod["metadata"].get("annotations", {}).get(STEERED_TO)


def is_gated(pod):
    return "schedulingGates" in pod["spec"]


def is_changed(pod):
    """Return whether a pod has anything that the webhook adds. No template here has."""
    return bool(steered_to(pod)) or is_gated(pod) or "affinity" in pod["spec"]


@dataclass
class SteeredScene:
    """A scene for whose pods the webhook is called."""

    scene: Scene
    watch: Observer
    webhook: Webhook
    figures: SyntheticSeries

    def __post_init__(self):
        self.webhook.wait_answering(self.scene.namespace)

    def deploy(self, app, replicas=1, *, cpu="100m", **spec):
        """Create a Deployment that can surge."""
        self.scene.expose(app)
        self.scene.create(objects.deployment(app, replicas, self.scene.here(PodShape(cpu=cpu, probed=True, spec=spec))))

    def edit(self, app, **spec):
        """Change a Deployment."""
        self.scene.api.patch(f"/apis/apps/v1/namespaces/{self.scene.namespace}/deployments/{app}", {"spec": spec})

    def request(self, node, cpu):
        """Take room on a node, by a pod that never moves."""
        self.scene.pod(f"on-{node}-{cpu}", PodShape(cpu=str(cpu), memory=f"{4 * cpu}Gi", spec={"nodeName": node}))

    def measure(self, node, use):
        """Set the share of a node's CPU that is in use."""
        self.figures.gauge(use_of("cpu"), use, {"instance": f"{node}:9100"})

    def measure_pod(self, pod, use):
        """Set the share of its node's CPU that a pod uses."""
        self.figures.gauge("pod_cpu_use", use, {"namespace": self.scene.namespace, "pod": name_of(pod)})

    def heat(self, pod):
        """Let a pod overload its node."""
        self.measure_pod(pod, 0.3)
        self.measure(node_of(pod), 1.1)

    def descheduler(self, policy):
        """Return a descheduler under its shipped account, not started yet."""
        plane = self.scene.plane
        return Services(plane).descheduler(policy, kubeconfig=granted(plane, "descheduler"))

    def history(self):
        """Return every change of each pod by its name. The first shows it as it was admitted."""
        found = {}
        for change in self.watch.changes:
            found.setdefault(name_of(change.body), []).append(change)
        return found

    def changed(self):
        """Return the pods that the webhook has changed, as they were admitted."""
        return [first.body for first, *_ in self.history().values() if is_changed(first.body)]
