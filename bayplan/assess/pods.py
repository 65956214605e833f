"""Which pods are misplaced, are stuck, or wait although there is room."""

from collections.abc import Iterator
from dataclasses import dataclass, replace
from typing import Final

import numpy as np

from policies.buoyancy.saturation import Flags
from policies.consolidation.immovable import goes_with_node
from policies.eviction.context import EvictionContext, preview_context
from policies.eviction.verdict.nodes import nodes_of_other_platforms
from policies.feasibility.occupancy import Occupancy
from policies.feasibility.pod_filters import run_predicates
from policies.feasibility.violations.anti_affinity import AntiAffinityCheck
from policies.feasibility.violations.listing import DEFAULT_CHECKS, list_violations
from policies.feasibility.violations.of_nodes import NodeAffinityCheck, TaintCheck
from policies.model.loading import load
from policies.rules.registry import RuleInput, rules_for
from policies.rules.repair.stuck import why_stuck
from policies.scope import is_serverless
from policies.values.cluster import Cluster
from policies.values.evictions import Candidate
from policies.values.formatting import format_duration
from policies.values.grouping import grouped
from policies.values.messages import naming
from policies.values.pods import Pod, live_pods
from policies.values.resources import NOTHING, total

# An unseen pod may satisfy an affinity or even out a spread, but cannot mend these.
_PROVEN_BY_SOME_PODS: Final = (TaintCheck(), NodeAffinityCheck(), AntiAffinityCheck())
_WAITED: Final = 60.0  # seconds; until then, a pod may simply be starting
# Lower thresholds than a policy's, because these pods are only named.
_STUCK_RULES: Final = """\
apiVersion: bayplan.dev/v1alpha1
kind: Policy
signals: {source: none}
rules:
  tooManyRestarts: {threshold: 5, states: [CrashLoopBackOff], includeInitContainers: true}
  failedPods: {olderThan: 1h, scope: {ownerKinds: {exclude: [Job]}}}
  podLifetime:
    olderThan: 10m
    includeInitContainers: true
    states: [ContainerCreating, ImagePullBackOff, ErrImagePull, InvalidImageName, CreateContainerConfigError,
             CreateContainerError]
"""


@dataclass(frozen=True, slots=True, kw_only=True)
class PodTrouble:
    """A pod, the kind of its trouble, and a sentence about it."""

    pod: str
    kind: str
    reason: str


def find_misplaced(cluster: Cluster, *, has_all_pods: bool) -> Iterator[PodTrouble]:
    """Yield the pods that break a hard constraint. Of pods that break one together, as few as must move are named."""
    seen = set()
    for violation in list_violations(cluster, DEFAULT_CHECKS if has_all_pods else _PROVEN_BY_SOME_PODS):
        for pod in [pod for pod in violation.pods if not _is_placed_on_purpose(pod, cluster)][: violation.moves]:
            if pod.uid not in seen:
                seen.add(pod.uid)
                reason = naming(pod).sub(lambda name: "the pod" if name.start() else "", violation.reasons[pod.uid])
                yield PodTrouble(pod=str(pod), kind=violation.constraint, reason=reason.lstrip())


def _is_placed_on_purpose(pod: Pod, cluster: Cluster) -> bool:
    """Return whether a platform, a controller or the pod's author chose its node, and not a scheduler."""
    node = cluster.nodes[pod.node or ""]
    template = cluster.templates.get(pod.owner.uid) if pod.owner else None
    if goes_with_node(pod) or is_serverless(node) or (template is not None and template.node is not None):
        return True
    # A bound pod does not show who set its `nodeName`, but a platform's pods for one node bear its name.
    of_platform = pod.namespace.startswith(("kube-", "openshift-")) or pod.name.startswith("node-debugger-")
    return of_platform and template is None and f"-{node.name}-" in f"{pod.name}-"


def find_stuck(cluster: Cluster) -> list[PodTrouble]:
    """Return the pods that keep crashing, cannot start or have failed."""
    policy = load(_STUCK_RULES, file="stuck pods").policy
    context = preview_context(cluster, policy, observing=True)
    given = RuleInput(cluster, policy, None, context)
    candidates = (
        candidate
        for rule in rules_for(policy)
        for proposal in rule.proposals(given)
        for candidate in proposal.candidates
    )
    return [*{candidate.pod.uid: _stuck(candidate, context) for candidate in candidates}.values()]


def _stuck(candidate: Candidate, context: EvictionContext) -> PodTrouble:
    reason = why_stuck(context.policy.rules[candidate.rule], candidate.pod, context.now)
    if candidate.rule == "tooManyRestarts":
        reason = f"CrashLoopBackOff, {reason}"
    return PodTrouble(pod=str(candidate.pod), kind=candidate.rule, reason=reason)


def admitting_nodes(pod: Pod, occupancy: Occupancy, nodes: list[str]) -> Flags:
    """Return which of some nodes would take a pod if they had room."""
    rows = occupancy.rows
    at = occupancy.view.memo((admitting_nodes, *nodes), lambda: np.array([rows.row[name] for name in nodes], np.intp))
    among = np.zeros(len(rows.nodes), np.bool_)
    among[at] = True
    for other in nodes_of_other_platforms(pod, occupancy):
        among &= ~other.rows
    admits: Flags = run_predicates(replace(pod, requests=NOTHING), occupancy, among=among).open
    return admits[at]


def find_waiting(cluster: Cluster, occupancy: Occupancy) -> Iterator[PodTrouble]:
    """Yield the unschedulable pods that would fit if the free room of the nodes that admit them were in one place."""
    pods = live_pods(cluster.pods.values())
    nodes = sorted(cluster.nodes)
    requested = grouped((pod.node, pod.requests) for pod in pods)
    free = {name: cluster.nodes[name].allocatable - total(requested.get(name, ())) for name in nodes}
    answers: dict[object, bool] = {}

    def has_room(pod: Pod) -> bool:
        admitting = [name for name, admits in zip(nodes, admitting_nodes(pod, occupancy, nodes), strict=True) if admits]
        large = any(not pod.requests.lacking(cluster.nodes[name].allocatable) for name in admitting)
        return large and not pod.requests.lacking(total(free[name] for name in admitting))

    for pod in pods:
        since = pod.unschedulable_since
        if pod.node is None and since is not None and not pod.gated and cluster.now - since >= _WAITED:
            key = pod.owner or pod.uid, pod.requests, pod.claims
            if answers[key] if key in answers else answers.setdefault(key, has_room(pod)):
                reason = f"Pending for {format_duration(cluster.now - since)}, although the nodes have room in total"
                yield PodTrouble(pod=str(pod), kind="waiting", reason=reason)
