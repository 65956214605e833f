"""What draining the nodes, one at a time, would do to the cluster's pods.

An upgrade on GKE, AKS, DigitalOcean, EKS' managed node groups or under Karpenter first adds an empty node of the same
kind, so the preview counts on one there. A workload that would lose its data does not count as helped. Services and
quotas are not checked.
"""

from collections import Counter
from dataclasses import dataclass, replace
from functools import cache
from typing import Final

from bayplan.cluster.providers import is_replaced_first
from bayplan.gathering.inputs import AssessInputs
from bayplan.gathering.reading import is_own_descheduler
from policies.drains.added_nodes import AddedNodes
from policies.drains.eligibility import find_drain_halt, why_out_of_scope
from policies.drains.preview import DrainPreviewer, Effect, Outcome, PodPreview
from policies.eviction.context import EvictionContext, preview_context
from policies.model.policy import Policy
from policies.scope import is_serverless
from policies.values.cluster import Cluster, Node
from policies.values.pods import Pod, live_pods

HARMS: Final = (Outcome.GAP, Outcome.HANGS)
_ROOM_UNKNOWN: Final = Effect(Outcome.UNKNOWN, "its replacement may fit only on a node that the input lacks")
_ONLY_A_PAUSE: Final = Effect(Outcome.NO_GAP, "it serves no requests, and its replacement carries on")


@dataclass(frozen=True, slots=True, kw_only=True)
class DrainedPod:
    """A pod that a plain drain would, or might, interrupt or hang on. With `needs_node`, its surge takes a new one.

    With `needs_naming`, it would surge if `drains.enforce` named its namespace.
    """

    pod: str
    node: str
    with_drains: Effect
    without_drains: Effect
    needs_node: bool = False
    needs_naming: bool = False


@dataclass(frozen=True, slots=True, kw_only=True)
class DrainOutlook:
    """The number of pods by outcome, and those at risk. `why_off` is None if the policy holds evictions."""

    enabled: bool
    why_off: str | None
    with_drains: dict[str, int]
    without_drains: dict[str, int]
    pods: tuple[DrainedPod, ...]

    @property
    def saved(self) -> int:
        """For how many pods held evictions would prevent downtime or a hang."""
        return self.with_drains[Outcome.SURGES]


def preview_drains(inputs: AssessInputs, policy: Policy, *, namespace: str, provider: str | None) -> DrainOutlook:
    """Preview the drain of every node. A replacement is taken to fit unless the input shows otherwise."""
    cluster = with_missing_nodes(inputs.cluster) if inputs.has_nodes else inputs.cluster
    context = preview_context(cluster, policy, observing=True, own_namespace=namespace)
    upgrade = _Upgrade(context, inputs, provider)
    if_named = cache(lambda: _Upgrade(_naming_every_namespace(context), inputs, provider))
    held = Counter[Outcome]()
    plain = Counter[Outcome]()
    harmed = []
    for pod in live_pods(cluster.pods.values()):
        if pod.node is None or pod.node not in cluster.nodes:
            continue
        preview, needs_node = upgrade.preview(pod, node := cluster.nodes[pod.node])
        if preview.plain.outcome is Outcome.GAP and is_own_descheduler(pod):
            preview = PodPreview(pod, _ONLY_A_PAUSE, _ONLY_A_PAUSE)
        held[preview.held.outcome] += 1
        plain[preview.plain.outcome] += 1
        if preview.plain.outcome not in {Outcome.NO_GAP, Outcome.STAYS}:
            left_out = policy.drains.enabled and why_out_of_scope(pod, context) is not None
            harmed.append(
                DrainedPod(
                    pod=str(pod),
                    node=pod.node,
                    with_drains=preview.held,
                    without_drains=preview.plain,
                    needs_node=needs_node,
                    needs_naming=left_out and if_named().preview(pod, node)[0].held.outcome is Outcome.SURGES,
                )
            )
    rank = [*Outcome].index
    halt = find_drain_halt(policy, context.controls)
    return DrainOutlook(
        enabled=policy.drains.enabled,
        why_off=None if halt is None else halt.message,
        with_drains={outcome.value: held[outcome] for outcome in Outcome},
        without_drains={outcome.value: plain[outcome] for outcome in Outcome},
        pods=tuple(sorted(harmed, key=lambda drained: (rank(drained.with_drains.outcome), drained.pod))),
    )


def _naming_every_namespace(context: EvictionContext) -> EvictionContext:
    names = tuple({pod.namespace for pod in context.cluster.pods.values()})
    policy = context.policy.model_copy(update={"drains": context.policy.drains.model_copy(update={"enforce": names})})
    return preview_context(context.cluster, policy, observing=True, own_namespace=context.own_namespace)


def with_missing_nodes(cluster: Cluster) -> Cluster:
    """Add a node without room for each that runs a Ready pod, but was not saved."""
    used = {pod.node for pod in cluster.pods.values() if pod.node and pod.ready}
    missing = {name: Node(name=name) for name in sorted(used - cluster.nodes.keys())}
    return replace(cluster, nodes={**cluster.nodes, **missing}) if missing else cluster


class _Upgrade:
    """Previews a pod's drain with the room that an upgrade would have."""

    def __init__(self, context: EvictionContext, inputs: AssessInputs, provider: str | None) -> None:
        self._provider = provider
        self._has_nodes = inputs.has_nodes
        self._lacks_nodes = len(context.cluster.nodes) > len(inputs.cluster.nodes)
        self._is_whole = not inputs.partial and not self._lacks_nodes
        unseen = _with_unseen_siblings(context) if inputs.partial else ()
        today = context.new_occupancy()
        self._trusting = DrainPreviewer(context, siblings_unknown=unseen)
        self._checking = DrainPreviewer(context, occupancy=today, siblings_unknown=unseen)
        self._growing = DrainPreviewer(context, occupancy=today, siblings_unknown=unseen, added=AddedNodes(today))

    def preview(self, pod: Pod, node: Node) -> tuple[PodPreview, bool]:
        """Return what happens to a pod, and whether its surge depends on a new node."""
        # Unseen pods only take room away, but they may satisfy an affinity or even out a spread.
        can_check = self._has_nodes and (self._is_whole or not (pod.constraints.affinity or pod.constraints.spread))
        if not can_check or is_serverless(node):
            return self._trusting.preview(pod), False
        today = self._checking.preview(pod)
        if today.held.outcome not in HARMS or (best := self._trusting.preview(pod)) == today:
            return today, False
        grown = self._growing.preview(pod)
        if is_replaced_first(node, self._provider) and grown.held.outcome not in HARMS:
            return grown, grown.held.outcome is Outcome.SURGES
        if self._lacks_nodes:
            return PodPreview(pod, _ROOM_UNKNOWN, today.plain if today.plain == best.plain else _ROOM_UNKNOWN), False
        return today, grown.held.outcome is Outcome.SURGES


def _with_unseen_siblings(context: EvictionContext) -> set[str]:
    """Return the UIDs of the pods whose workload wants more replicas than were seen."""
    seen = (
        (workload.wanted or 0, context.view.pods_of.get(ref, ())) for ref, workload in context.cluster.workloads.items()
    )
    return {pod.uid for wanted, pods in seen if len(pods) < wanted for pod in pods}
