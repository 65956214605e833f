"""The scheduler's per-pod state: requests and preferences, PDB accounting for preemption, and nominations."""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import Any, Final

from policies.values.pods import Pod, PodTerm, SpreadConstraint
from policies.values.resources import CPU, MEMORY, LabelSelector, NodeSelectorTerm, Resources
from simulator.kube.objects import Raw
from simulator.kube.store import selector_of
from sources.kube.decode.fields import DecodeCache, node_terms, pod_constraints
from sources.kube.decode.pods import decode_pod
from sources.kube.decode.requests import pod_requests

_REQUIRED: Final = "requiredDuringSchedulingIgnoredDuringExecution"
_PREFERRED: Final = "preferredDuringSchedulingIgnoredDuringExecution"
# The request assumed in scoring for a container without one (schedutil.DefaultMilliCPURequest and
# DefaultMemoryRequest).
_LEAST_COUNTED: Final = {CPU: "100m", MEMORY: str(200 * 2**20)}


@dataclass(frozen=True, slots=True, kw_only=True)
class SoftConstraints:
    """A pod's soft constraints, which affect only scores. Anti-affinity weights are negative."""

    spread: tuple[SpreadConstraint, ...] = ()
    nodes: tuple[tuple[int, NodeSelectorTerm], ...] = ()
    pods: tuple[tuple[int, PodTerm], ...] = ()


@dataclass(slots=True, eq=False)
class PodInfo:
    """A decoded pod and its latest API object.

    `counted` holds the requests used for scoring, with defaults filled in for missing requests.
    """

    pod: Pod
    raw: Raw
    counted: Resources
    wishes: SoftConstraints

    @property
    def uid(self) -> str:
        """Return the pod's UID."""
        return self.pod.uid

    @property
    def spreads_explicitly(self) -> bool:
        """Whether the pod has spread constraints of its own, including soft ones."""
        return bool(self.raw["spec"].get("topologySpreadConstraints"))


def read_pod(raw: Raw) -> PodInfo:
    """Decode a pod, including its soft constraints."""
    pod = decode_pod(raw)
    spec = raw["spec"]
    wishes = _NO_SOFT_CONSTRAINTS
    if spec.get("affinity") or spec.get("topologySpreadConstraints"):
        wishes = _SOFT_CONSTRAINTS.of(
            spec.get("affinity"), spec.get("topologySpreadConstraints"), pod.namespace, pod.labels
        )
    return PodInfo(pod, raw, _counted(spec, raw.get("status") or {}, pod.requests), wishes)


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


def _read_soft_constraints(
    affinity: Raw | None, spread: list[Raw] | None, namespace: str, labels: Mapping[str, str]
) -> SoftConstraints:
    """Decode a pod's soft constraints. They have the same shape as hard constraints, so the same decoders are used."""
    affinity = affinity or {}
    soft = [
        constraint | {"whenUnsatisfiable": "DoNotSchedule"}
        for constraint in spread or ()
        if constraint.get("whenUnsatisfiable") == "ScheduleAnyway"
    ]

    def read(more: Raw) -> Any:  # noqa: ANN401  # constraints
        return pod_constraints({"containers": []} | more, namespace=namespace, labels=labels)

    def terms(kind: str, sign: int) -> Iterable[tuple[int, PodTerm]]:
        for weighted in (affinity.get(kind) or {}).get(_PREFERRED) or ():
            found = read({"affinity": {"podAffinity": {_REQUIRED: [weighted["podAffinityTerm"]]}}})
            yield sign * int(weighted["weight"]), found.affinity[0]

    nodes = (affinity.get("nodeAffinity") or {}).get(_PREFERRED) or ()
    return SoftConstraints(
        spread=read({"topologySpreadConstraints": soft}).spread,
        nodes=tuple((int(weighted["weight"]), _node_term(weighted["preference"])) for weighted in nodes),
        pods=(*terms("podAffinity", 1), *terms("podAntiAffinity", -1)),
    )


def _node_term(raw: Raw) -> NodeSelectorTerm:
    terms = node_terms({"nodeSelectorTerms": [raw]})
    assert terms is not None  # noqa: S101  # one term was given
    return terms[0]


_NO_SOFT_CONSTRAINTS: Final = SoftConstraints()
_SOFT_CONSTRAINTS: Final = DecodeCache(_read_soft_constraints)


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
    """Decode a PodDisruptionBudget."""
    status = raw.get("status") or {}
    return PreemptionPdb(
        namespace=raw["metadata"]["namespace"],
        selector=selector_of(raw["spec"].get("selector")) or LabelSelector(),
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
        """Set or clear a pod's nominated node."""
        self.remove(info.uid)
        if node:
            self._node_of[info.uid] = node
            self._on.setdefault(node, {})[info.uid] = replace(info, pod=replace(info.pod, node=node))

    def remove(self, uid: str) -> None:
        """Remove a pod's nomination."""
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
