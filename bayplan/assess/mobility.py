"""Which pods a policy lets move, and what holds the others.

Pods are judged as for a single move, and only by what blocks them for good. So a pod that is merely too young counts as
one that may move, unlike in `bayplan explain`. Plans and consolidation go by `plan.eviction`, and may move more pods.
"""

from collections import Counter, defaultdict
from collections.abc import Container, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import cached_property
from typing import Final

from bayplan.mobility import hold_reasons
from bayplan.mobility.ways_out import OVERRIDABLE, WayOut, find_dead_end, find_way_out, or_by_namespace
from policies.consolidation.immovable import goes_with_node
from policies.eviction.checks.cluster import READABLE
from policies.eviction.checks.node_traffic import NODE_TRAFFIC
from policies.eviction.checks.order import NEEDS_SURGE, Trait, checks_with, under_plan
from policies.eviction.checks.storage import LOCAL_STORAGE, kept_volumes
from policies.eviction.checks.versions import FLOATING_TAG
from policies.eviction.checks.work import WORK_IN_PROGRESS
from policies.eviction.context import EvictionContext, preview_context
from policies.eviction.remedies import with_namespaces_opted_in
from policies.explain.evaluation import lasting_refusals
from policies.model.policy import Policy
from policies.rules.registry import typical_candidate
from policies.scope import is_fargate
from policies.values.cluster import Cluster
from policies.values.evictions import Refusal
from policies.values.pods import Pod, live_pods
from policies.values.recent_cpu import assume_steady

_ADVISE_AN_OVERRIDE: Final = (LOCAL_STORAGE, WORK_IN_PROGRESS, FLOATING_TAG, NODE_TRAFFIC)
_RELEASES: Final = (("injected",), ("memory",), ("injected", "memory"))


@dataclass(frozen=True, slots=True, kw_only=True)
class ProtectedPods:
    """The pods that stay for the same reasons, and their names. `rail` is the first that refuses them.

    `remedy` lets all of them move. It is None if no known change does.
    """

    rail: str  # the safety check, under its key in JSON
    reason: str
    pods: int
    example: str
    remedy: str | None
    names: tuple[str, ...] = ()


@dataclass(frozen=True, slots=True, kw_only=True)
class Release:
    """The pods that switches of `eviction.discardEmptyDirs` would free, and the volumes lost, the commonest first."""

    settings: tuple[str, ...]
    pods: int
    names: tuple[str, ...]
    volumes: tuple[str, ...]

    def __str__(self) -> str:
        return f"discardEmptyDirs: {{{', '.join(f'{name}: true' for name in self.settings)}}}"


@dataclass(frozen=True, slots=True, kw_only=True)
class Mobility:
    """How many of the Ready pods may move. DaemonSets' and static pods are not counted."""

    pods: int
    movable: int
    holds: tuple[ProtectedPods, ...]
    releases: tuple[Release, ...] = ()


class PodVerdicts:
    """What a policy says about each Ready pod. With `enrolled`, all namespaces count as such.

    If `served` is given, the pods of all other schedulers are held.
    """

    def __init__(
        self, cluster: Cluster, policy: Policy, *, namespace: str, enrolled: bool, served: Container[str] | None
    ) -> None:
        self.context = preview_context(cluster, policy, observing=True, hypothetical=enrolled, own_namespace=namespace)
        self._served = served
        self._ways_out: dict[object, WayOut] = {}

    def assume_use(self, use: Mapping[str, Mapping[str, float]]) -> None:
        """Judge workers by this usage, by resource and pod UID. Call it before any pod is judged."""
        self.context = self.context.with_recent_cpu(assume_steady(use))

    def refusals(self, pod: Pod, context: EvictionContext | None = None) -> Iterator[Refusal]:
        """Yield what holds a bound pod for good, under the policy or in a changed `context`."""
        yield from lasting_refusals(pod, context or self.context)
        if refusal := self._refusal_by_layout(pod):
            yield refusal

    def _refusal_by_layout(self, pod: Pod) -> Refusal | None:
        if (node := self.context.cluster.nodes.get(pod.node or "")) is not None and is_fargate(node):
            return hold_reasons.ON_FARGATE
        if self._served is not None and pod.scheduler_name not in self._served:
            return hold_reasons.UNSERVED
        return None

    def _find_way_out(self, pod: Pod) -> WayOut:
        """Trying changes takes time, so replicas that are held alike share the answer."""
        refusals = [*self.refusals(pod)]
        causes = tuple((refusal.check, refusal is hold_reasons.ON_FARGATE) for refusal in refusals)
        key = (pod.owner or pod.uid, pod.claims, pod.node_volumes, tuple(pod.annotations.items()), causes)
        if key not in self._ways_out:
            way_out = find_way_out(pod, refusals, self.context)
            is_only_busy = [refusal.check for refusal in refusals] == [WORK_IN_PROGRESS]
            if is_only_busy and not any(self.refusals(pod, self._with_all_namespaces)):
                way_out = or_by_namespace(way_out, pod.namespace)
            self._ways_out[key] = way_out
        return self._ways_out[key]

    @cached_property
    def _with_all_namespaces(self) -> EvictionContext:
        return with_namespaces_opted_in(self.context, {pod.namespace for pod in self.context.cluster.pods.values()})

    @cached_property
    def first_refusals(self) -> dict[str, Refusal | None]:
        """The first refusal of each Ready pod, by UID."""
        cluster = self.context.cluster
        nowhere = {None, *(name for name, node in cluster.nodes.items() if not node.ready)}
        pods = live_pods(cluster.pods.values())
        ready = (pod for pod in pods if pod.node not in nowhere and pod.ready and not pod.terminating)
        return {pod.uid: next(self.refusals(pod), None) for pod in ready}

    @cached_property
    def movable(self) -> frozenset[str]:
        """The UIDs of the pods that may move."""
        return frozenset(uid for uid, refusal in self.first_refusals.items() if refusal is None)

    @cached_property
    def held(self) -> list[tuple[Pod, Refusal]]:
        """The other pods with their first refusal, except those that belong to their node."""
        held = []
        for uid, refusal in self.first_refusals.items():
            pod = self.context.cluster.pods[uid]
            if refusal is None or refusal.check in checks_with(Trait.PART_OF_NODE):
                continue
            if not (refusal.check == READABLE and goes_with_node(pod)):  # that check is asked before the pod's kind
                held.append((pod, refusal))
        return held

    @cached_property
    def ways_out(self) -> dict[str, WayOut]:
        """What it takes to let each held pod move, by UID."""
        return {pod.uid: self._find_way_out(pod) for pod, _ in self.held}

    def describe_other_obstacles(self, pod: Pod, check: str, *, in_plans: bool = False) -> str:
        """Return an ending for the message of a check that advises an override, if the override is not enough."""
        if check not in _ADVISE_AN_OVERRIDE:
            return ""
        context = under_plan(self.context) if in_plans else self.context
        if in_plans and (dead_end := find_dead_end(pod, context)) and dead_end.check not in OVERRIDABLE:
            return ""  # the pin names that refusal in place of the override
        way_out = self.ways_out.get(pod.uid)
        if way_out is None or way_out.remedy is None or in_plans:
            refusals = (refusal for refusal in self.refusals(pod, context) if refusal.check not in {check, NEEDS_SURGE})
            others = [hold_reasons.describe_hold(refusal, pod, context)[0] for refusal in refusals]
        else:  # the override may lift other refusals too
            others = [step.reason for step in way_out.steps if step.refusal.check != check]
        return f"; it is also kept by {', and by '.join(dict.fromkeys(others))}" if others else ""

    def count(self) -> Mobility:
        """Count the pods that may move, and the others by what holds them. The largest cause comes first."""
        names: dict[tuple[str, str, str | None], list[str]] = defaultdict(list)
        for pod, refusal in self.held:
            way_out = self.ways_out[pod.uid]
            names[refusal.check, way_out.reason, way_out.remedy].append(str(pod))
        groups = [
            ProtectedPods(
                rail=check, reason=reason, pods=len(pods), example=min(pods), remedy=remedy, names=tuple(sorted(pods))
            )
            for (check, reason, remedy), pods in names.items()
        ]
        groups.sort(key=lambda group: (-group.pods, group.remedy is None, group.reason))
        with_volumes = [pod for pod, refusal in self.held if refusal.check == LOCAL_STORAGE]
        releases = _find_releases([pod for pod in with_volumes if not self._refusal_by_layout(pod)], self.context)
        movable = len(self.movable)
        return Mobility(pods=movable + len(self.held), movable=movable, holds=tuple(groups), releases=tuple(releases))


def _find_releases(held: Sequence[Pod], context: EvictionContext) -> Iterator[Release]:
    """Yield each switch that frees some of these pods from every check, and both if they free more than either."""
    candidates = [typical_candidate(pod, context) for pod in held]
    most = 0
    for settings in _RELEASES:
        changed = _with_released(context, settings)
        # Asking all safety checks is slow, and needless for a pod that still has volumes to lose.
        without_volumes = [candidate.pod for candidate in candidates if not kept_volumes(candidate, changed)]
        freed = [pod for pod in without_volumes if next(lasting_refusals(pod, changed), None) is None]
        if len(freed) > (most if len(settings) > 1 else 0):
            lost = Counter(name for pod in freed for name in kept_volumes(typical_candidate(pod, context), context))
            volumes = tuple(sorted(lost, key=lambda name: (-lost[name], name)))
            yield Release(settings=settings, pods=len(freed), names=tuple(sorted(map(str, freed))), volumes=volumes)
        most = max(most, len(freed))


def _with_released(context: EvictionContext, settings: Sequence[str]) -> EvictionContext:
    """Return a context whose policy has these switches of `eviction.discardEmptyDirs` on."""
    policy = context.policy
    before = policy.eviction.discard_empty_dirs
    discarded = before.model_copy(update=dict.fromkeys(settings, True))
    eviction = policy.eviction.model_copy(update={"discard_empty_dirs": discarded})
    return replace(context, policy=policy.model_copy(update={"eviction": eviction}))
