"""The scheduler's per-pod state: requests and preferences, PDB accounting for preemption, and nominations."""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, field, replace
from typing import Final

from policies.values.pods import Pod, Preferences
from policies.values.resources import CPU, MEMORY, LabelSelector, Resources
from simulator.kube.objects import Raw
from sources.kube.decode.fields import label_selector, pod_constraints
from sources.kube.decode.pods import decode_pod
from sources.kube.decode.requests import pod_requests

# The request assumed in scoring for a container without one (schedutil.DefaultMilliCPURequest and
# DefaultMemoryRequest).
_LEAST_COUNTED: Final = {CPU: "100m", MEMORY: str(200 * 2**20)}


@dataclass(slots=True, eq=False)
class PodInfo:
    """A decoded pod and its latest API object.

    `counted` holds the requests used for scoring, with defaults filled in for missing requests.
    """

    pod: Pod
    raw: Raw
    counted: Resources
    preferences: Preferences

    @property
    def uid(self) -> str:
        return self.pod.uid

    @property
    def spreads_explicitly(self) -> bool:
        """Whether the pod has spread constraints of its own, including soft ones."""
        return bool(self.raw["spec"].get("topologySpreadConstraints"))


def read_pod(raw: Raw) -> PodInfo:
    """Decode a pod, including its soft constraints."""
    pod = decode_pod(raw)
    spec = raw["spec"]
    # `decode_pod` drops the preference that the steering webhook has added, but kube-scheduler follows it.
    preferences = pod_constraints(spec, namespace=pod.namespace, labels=pod.labels).preferences
    return PodInfo(pod, raw, _counted(spec, raw.get("status") or {}, pod.requests), preferences or Preferences())


def _counted(spec: Raw, status: Raw, requests: Resources) -> Resources:
    """Return requests for scoring, with defaults for missing requests (`calculatePodResourceRequest`)."""
    containers = [*spec["containers"], *(spec.get("initContainers") or ())]
    declared = ((container.get("resources") or {}).get("requests") or {} for container in containers)
    if all(_LEAST_COUNTED.keys() <= quantities.keys() for quantities in declared):
        return requests
    filled = {
        name: [_filled(container) for container in spec.get(name) or ()] for name in ("containers", "initContainers")
    }
    return pod_requests(spec | filled, status)


def _filled(container: Raw) -> Raw:
    resources = container.get("resources") or {}
    return container | {"resources": resources | {"requests": _LEAST_COUNTED | (resources.get("requests") or {})}}


@dataclass(frozen=True, slots=True)
class PreemptionPdb:
    """A PodDisruptionBudget, which preemption tries not to violate.

    The pods in `disrupted` have already been counted against the budget.
    """

    namespace: str
    selector: LabelSelector
    allowed: int
    disrupted: frozenset[str]

    def covers(self, info: PodInfo) -> bool:
        """Return whether deleting a pod counts against this budget. In preemption, an empty selector matches no pod."""
        pod = info.pod
        selector = self.selector
        selects = selector.requirements and pod.labels and selector.matches(pod.labels)
        return pod.namespace == self.namespace and bool(selects) and pod.name not in self.disrupted


def read_budget(raw: Raw) -> PreemptionPdb:
    status = raw.get("status") or {}
    return PreemptionPdb(
        namespace=raw["metadata"]["namespace"],
        selector=label_selector(raw["spec"].get("selector")) or LabelSelector(),
        allowed=int(status.get("disruptionsAllowed") or 0),
        disrupted=frozenset(status.get("disruptedPods") or ()),
    )


def split_by_pdb_violation(
    pods: Iterable[PodInfo], budgets: Sequence[PreemptionPdb]
) -> tuple[list[PodInfo], list[PodInfo]]:
    """Split pods into those whose deletion would violate a PDB and the rest (`FilterVictimsWithPDBViolation`)."""
    allowed = [budget.allowed for budget in budgets]
    breaking: list[PodInfo] = []
    others: list[PodInfo] = []
    for info in pods:
        (breaking if _breaks(info, budgets, allowed) else others).append(info)
    return breaking, others


def _breaks(info: PodInfo, budgets: Sequence[PreemptionPdb], allowed: list[int]) -> bool:
    """Count a pod against its PDBs, and return True as soon as one of them is exceeded."""
    for place, budget in enumerate(budgets):
        if budget.covers(info):
            allowed[place] -= 1
            if allowed[place] < 0:
                return True
    return False


@dataclass(slots=True)
class Nominations:
    """The nominated nodes of pending pods (`nominator`).

    A nomination reserves capacity that pods of equal or lower priority cannot use.
    """

    _on: dict[str, dict[str, PodInfo]] = field(default_factory=dict)
    _node_of: dict[str, str] = field(default_factory=dict)

    def node_of(self, uid: str) -> str | None:
        """Return a pod's nominated node, if any."""
        return self._node_of.get(uid)

    def put(self, info: PodInfo, node: str | None) -> None:
        self.remove(info.uid)
        if node:
            self._node_of[info.uid] = node
            self._on.setdefault(node, {})[info.uid] = replace(info, pod=replace(info.pod, node=node))

    def remove(self, uid: str) -> None:
        node = self._node_of.pop(uid, None)
        if node is not None:
            del self._on[node][uid]

    def nodes(self) -> Iterator[str]:
        """Yield the nodes that have nominated pods."""
        return (node for node, pods in self._on.items() if pods)

    def before(self, info: PodInfo, node: str) -> list[PodInfo]:
        """Return the other pods of equal or higher priority that are nominated for a node (`addGENominatedPods`)."""
        pods = self._on.get(node, {}).values()
        return [nominee for nominee in pods if nominee.pod.priority >= info.pod.priority and nominee.uid != info.uid]

    def after(self, info: PodInfo, node: str) -> list[PodInfo]:
        """Return the lower-priority pods that are nominated for a node (`getLowerPriorityNominatedPods`)."""
        return [nominee for nominee in self._on.get(node, {}).values() if nominee.pod.priority < info.pod.priority]
