"""The demo's nodes, workloads, load spikes and policy."""

from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass
from typing import Any, Final

import yaml

from policies.model.presets import DEFAULT_PRESET
from policies.values.pods import LATENCY
from simulator import cluster
from simulator.kube.objects import Raw, merged
from simulator.loads import Machine, Profile
from simulator.memory import MemoryProfile
from simulator.samples import RunningPod
from simulator.story.surges import PodSurge, size_surge

NAMESPACE: Final = "shop"
MACHINE: Final = Machine(cores=16.0)
NODES: Final = tuple(f"node-{at}" for at in range(1, 13))
# Cluster Autoscaler's annotation for opting out of eviction, which most clusters already use.
VETO: Final = "cluster-autoscaler.kubernetes.io/safe-to-evict"
OBJECTIVE: Final = 0.25  # the frontend's p99 latency target, in seconds
ANNOTATION: Final = (LATENCY, f"p99 <= {OBJECTIVE * 1000:.0f}ms")
_OVERLOADED: Final = 0.96  # CPU use that overloads a node, but not after its largest movable pod has left
_BUSY: Final = 0.82  # CPU use that slows a service without overloading the node, so only its objective can help it
_SCOPE: Final = {"schedulerNames": ["default-scheduler"]}

_VOLUMES: Final = {"volumes": [{"name": "tmp", "emptyDir": {}}]}
_CONTAINER: Final = {
    "readinessProbe": {"httpGet": {"path": "/ready", "port": 8080}},
    "volumeMounts": [{"name": "tmp", "mountPath": "/tmp"}],  # noqa: S108  # a path in a simulated container
}


@dataclass(frozen=True, slots=True, kw_only=True)
class ScenarioWorkload:
    """A Deployment in the demo.

    Each pod requests `request` cores. `beside` names an app that the pods must share a node with.
    """

    name: str
    replicas: int
    request: float
    profile: Profile
    vetoed: bool = False
    beside: str = ""

    def objects(self) -> Iterator[Raw]:
        """Yield the Deployment, its Service and its PodDisruptionBudget."""
        annotations = {VETO: "false"} if self.vetoed else {}
        raw = cluster.deployment(
            self.name,
            namespace=NAMESPACE,
            replicas=self.replicas,
            cores=self.request,
            annotations=annotations,
            spec=cluster.spread_over_nodes(self.name, strictly=False) | _beside(self.beside) | _VOLUMES,
        )
        raw["spec"]["template"]["spec"]["containers"][0].update(_CONTAINER)
        if self.profile.latency is not None:
            raw["metadata"]["annotations"] = dict([ANNOTATION])
        yield raw
        yield cluster.service(self.name, namespace=NAMESPACE)
        yield cluster.budget(self.name, namespace=NAMESPACE)


def _beside(app: str) -> dict[str, Any]:
    if not app:
        return {}
    term = {"topologyKey": "kubernetes.io/hostname", "labelSelector": {"matchLabels": {"app": app}}}
    # Only preferred: Bayplan would not move the other pod away from one that requires it.
    preferred = [{"weight": 100, "podAffinityTerm": term}]
    return {"affinity": {"podAffinity": {"preferredDuringSchedulingIgnoredDuringExecution": preferred}}}


FRONTEND: Final = ScenarioWorkload(name="frontend", replicas=4, request=2.0, profile=Profile(cores=1.6, latency=0.03))
ENCODER: Final = ScenarioWorkload(name="encoder", replicas=2, request=12.0, profile=Profile(cores=7.0), vetoed=True)
IMPORTER: Final = ScenarioWorkload(
    name="importer", replicas=1, request=1.0, profile=Profile(cores=0.7), vetoed=True, beside="frontend"
)
TRAINER: Final = ScenarioWorkload(name="trainer", replicas=4, request=8.0, profile=Profile(cores=3.0))


def _services(names: str, *, replicas: int, request: float, used: float = 0.55) -> Iterator[ScenarioWorkload]:
    for name in names.split():
        yield ScenarioWorkload(name=name, replicas=replicas, request=request, profile=Profile(cores=used * request))


# In the order of creation: each node gets one of the first twelve, and an encoder fills its node beside that one.
INITIAL_WORKLOADS: Final = (
    *_services(
        "welcome chat mail forum billing archive analytics registry tickets ledger maps exports",
        replicas=1,
        request=3.0,
        used=1.0,
    ),
    ENCODER,
    FRONTEND,
    *_services("search recommender catalogue", replicas=2, request=3.0),
    *_services("cart checkout accounts payments", replicas=3, request=1.5),
    *_services("reviews pricing stock shipping coupons sessions gateway", replicas=2, request=1.5),
    *_services("reports alerts notifier audit", replicas=2, request=1.0),
    *_services("admin docs status newsletter sitemap", replicas=1, request=1.0),
    IMPORTER,
)
PROFILES: Final[Mapping[str, Profile]] = {workload.name: workload.profile for workload in (*INITIAL_WORKLOADS, TRAINER)}
# Pods request 1 GiB for each core, and use half of it.
WORKING_SETS: Final = {
    workload.name: MemoryProfile(size=workload.request * 2**29) for workload in (*INITIAL_WORKLOADS, TRAINER)
}


def latency_surge(pods: Iterable[RunningPod]) -> PodSurge:
    """Choose a load spike that slows a frontend pod by making its node busy, but not overloaded."""
    here = tuple(pods)
    pod = next(pod for pod in here if pod.app == IMPORTER.name)
    return size_surge(pod, _BUSY, pods=here, profiles=PROFILES, machine=MACHINE)


def overload_surge(pods: Iterable[RunningPod]) -> PodSurge:
    """Choose a load spike that overloads a node that has no frontend pod. One move is enough to end the overload."""
    here = tuple(pods)
    served = {pod.node for pod in here if pod.app in {FRONTEND.name, IMPORTER.name}}
    pod = next(pod for pod in here if pod.app == ENCODER.name and pod.node not in served)
    return size_surge(pod, _OVERLOADED, pods=here, profiles=PROFILES, machine=MACHINE)


def demo_policy() -> str:
    """Return the demo's policy: the shipped preset, enforced in the demo's namespace."""
    return yaml.safe_dump({"preset": DEFAULT_PRESET, "enforce": [NAMESPACE], "scope": _SCOPE})


def policy(preset: str) -> str:
    """Return a preset's YAML, enforced everywhere, with the frontend's objective under `slos`."""
    raw: Raw = yaml.safe_load(preset)
    asked = {"indicator": "http_request_duration_seconds", "age": "time() - timestamp(http_request_duration_seconds)"}
    objective = {"name": "frontend-p99", "selector": {"matchLabels": {"app": FRONTEND.name}}, "atMost": OBJECTIVE}
    changes = {"enforce": ["*"], "scope": _SCOPE | {"enrolment": False}, "slos": [objective | asked]}
    return yaml.safe_dump(merged(raw, changes))
