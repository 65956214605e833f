"""The demo's nodes, workloads, load spikes and policy."""

from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass
from typing import Any, Final

import yaml

from simulator import cluster
from simulator.kube.objects import Raw, merged
from simulator.loads import Machine, Profile
from simulator.memory import MemoryProfile
from simulator.prometheus import RunningPod
from simulator.story.surges import PodSurge, size_surge

NAMESPACE: Final = "shop"
MACHINE: Final = Machine(cores=16.0)
NODES: Final = tuple(f"node-{at}" for at in range(1, 13))
# Cluster Autoscaler's annotation for opting out of eviction, which most clusters already use.
VETO: Final = "cluster-autoscaler.kubernetes.io/safe-to-evict"
DEMO_PRESET: Final = "recommended"  # the demo's policy is this preset with a few changes
PRESET: Final = "cadvisor-resctrl-perf"  # measures every simulated resource; the default of `bayplan simulate`
OBJECTIVE: Final = 0.25  # the frontend's p99 latency target, in seconds
_RELIEVED: Final = 0.5  # the hot node's excess demand, as a fraction of its largest movable pod's
_BUSY: Final = 0.87  # CPU utilization that slows a service without oversubscribing the node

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
        """Yield the Deployment and its PodDisruptionBudget."""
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
        yield raw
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


def _services(names: str, *, replicas: int, request: float) -> Iterator[ScenarioWorkload]:
    for name in names.split():
        yield ScenarioWorkload(name=name, replicas=replicas, request=request, profile=Profile(cores=0.7 * request))


# In the order of creation: each node gets one of the first twelve, and an encoder fills its node beside that one.
INITIAL_WORKLOADS: Final = (
    *_services(
        "wiki chat mail forum billing archive analytics registry tickets ledger maps exports", replicas=1, request=3.0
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
PROFILES: Final[Mapping[str, Profile]] = {one.name: one.profile for one in (*INITIAL_WORKLOADS, TRAINER)}
# Pods request 1 GiB for each core, and use half of it.
WORKING_SETS: Final = {one.name: MemoryProfile(size=one.request * 2**29) for one in (*INITIAL_WORKLOADS, TRAINER)}


def latency_surge(pods: Iterable[RunningPod]) -> PodSurge:
    """Choose a load spike that slows a frontend pod by making its node busy, but not oversubscribed."""
    here = tuple(pods)
    pod = next(one for one in here if one.app == IMPORTER.name)
    return size_surge(pod, _BUSY, pods=here, profiles=PROFILES, machine=MACHINE)


def overload_surge(pods: Iterable[RunningPod]) -> PodSurge:
    """Choose a load spike that oversubscribes a node that has no frontend pod.

    Demand exceeds capacity by less than the largest movable pod uses, so one eviction is enough to end the overload.
    """
    here = tuple(pods)
    served = {one.node for one in here if one.app in {FRONTEND.name, IMPORTER.name}}
    pod = next(one for one in here if one.app == ENCODER.name and one.node not in served)
    largest = max(PROFILES[one.app].cores for one in here if one.node == pod.node and one.app != ENCODER.name)
    return size_surge(pod, 1 + _RELIEVED * largest / MACHINE.cores, pods=here, profiles=PROFILES, machine=MACHINE)


def policy(preset: str) -> str:
    """Return a preset's YAML adapted to the demo: evictions and plans are enforced, and there is one SLO."""
    raw: Raw = yaml.safe_load(preset)
    asked = {"indicator": "http_request_duration_seconds", "age": "time() - timestamp(http_request_duration_seconds)"}
    objective = {"name": "frontend-p99", "selector": {"matchLabels": {"app": FRONTEND.name}}, "atMost": OBJECTIVE}
    changes = {
        "scope": {"schedulerNames": ["default-scheduler"]},
        "eviction": {"mode": "enforce"},
        "plan": {"mode": "enforce", "trigger": "scheduling-failure"},
        "slos": [objective | asked],
    }
    return yaml.safe_dump(merged(raw, changes))
