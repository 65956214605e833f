"""What draining the nodes, one at a time, would do to the cluster's pods."""

from collections import Counter
from dataclasses import dataclass

from policies.drains.eligibility import find_drain_halt
from policies.drains.preview import DrainPreviewer, Effect, Outcome
from policies.eviction.context import EvictionContext, preview_context
from policies.model.policy import Policy
from policies.values.cluster import Cluster
from policies.values.pods import live_pods


@dataclass(frozen=True, slots=True, kw_only=True)
class DrainedPod:
    """A pod that a plain drain would, or might, interrupt or hang on."""

    pod: str
    node: str
    with_drains: Effect
    without_drains: Effect


@dataclass(frozen=True, slots=True, kw_only=True)
class DrainOutlook:
    """The number of pods by outcome, and the troubled ones. `why_off` is None if the policy holds evictions."""

    enabled: bool
    why_off: str | None
    with_drains: dict[str, int]
    without_drains: dict[str, int]
    pods: tuple[DrainedPod, ...]

    @property
    def saved(self) -> int:
        """For how many pods held evictions would prevent a gap or a hang."""
        return self.with_drains[Outcome.SURGES]


def preview_drains(
    cluster: Cluster, policy: Policy, *, namespace: str, has_nodes: bool, has_all_pods: bool = True
) -> DrainOutlook:
    """Preview the drain of every node. A replacement is taken to fit unless the input shows otherwise."""
    context = preview_context(cluster, policy, observing=True, own_namespace=namespace)
    unseen = () if has_all_pods else _with_unseen_siblings(context)
    trusting = DrainPreviewer(context, siblings_unknown=unseen)
    checking = DrainPreviewer(context, occupancy=context.new_occupancy(), siblings_unknown=unseen)
    held, plain, troubled = Counter[Outcome](), Counter[Outcome](), []
    for pod in live_pods(cluster.pods.values()):
        if pod.node is None or pod.node not in cluster.nodes:
            continue
        # Unseen pods only take room away, but they may satisfy an affinity or even out a spread.
        can_check = has_nodes and (has_all_pods or not (pod.constraints.affinity or pod.constraints.spread))
        one = (checking if can_check else trusting).preview(pod)
        held[one.held.outcome] += 1
        plain[one.plain.outcome] += 1
        if one.plain.outcome not in {Outcome.NO_GAP, Outcome.STAYS}:
            troubled.append(DrainedPod(pod=str(pod), node=pod.node, with_drains=one.held, without_drains=one.plain))
    rank, halt = [*Outcome].index, find_drain_halt(policy, context.controls)
    return DrainOutlook(
        enabled=policy.drains.enabled,
        why_off=None if halt is None else halt.message,
        with_drains={one.value: held[one] for one in Outcome},
        without_drains={one.value: plain[one] for one in Outcome},
        pods=tuple(sorted(troubled, key=lambda one: (rank(one.with_drains.outcome), one.pod))),
    )


def _with_unseen_siblings(context: EvictionContext) -> set[str]:
    """Return the UIDs of the pods whose workload wants more replicas than were seen."""
    seen = ((one.wanted or 0, context.view.pods_of.get(ref, ())) for ref, one in context.cluster.workloads.items())
    return {pod.uid for wanted, pods in seen if len(pods) < wanted for pod in pods}
