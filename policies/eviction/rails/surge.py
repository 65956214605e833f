"""Decides whether a pod may surge.

A surge detaches the pod from its ReplicaSet, so that the replacement starts before the pod is evicted. A pod that
cannot surge may still be evicted in the ordinary way if the rails allow it.
"""

from collections.abc import Iterator, Mapping
from typing import Final

from policies.eviction.context import EvictionContext
from policies.eviction.rails.state import find_second_writer, is_single
from policies.eviction.surge_history import why_never_finished, why_not_again
from policies.values.cluster import Cluster, Pdb, Workload
from policies.values.evictions import Candidate, ObstacleKind, Refusal, SurgeObstacle, Urgency
from policies.values.index import ClusterIndex
from policies.values.pods import Pod, is_stateful
from policies.values.resources import LabelSelector
from policies.values.surges import SURGE, Strategy
from policies.values.workload_kinds import HASH_LABELS, MARKS, kind_by_hash, traits_of

NO_SURGE: Final = "no-surge"
_NO_PROBE: Final = SurgeObstacle(
    ObstacleKind.NO_PROBE, "it has no readiness probe, and eviction.surge.withoutProbe is false"
)


def check_no_surge(candidate: Candidate, context: EvictionContext) -> Refusal | None:
    """A surge is not started if something now [prevents it](../surge.md#when-a-pod-cannot-surge).

    This applies only to changes between the decision and the start. A pod already known to be unable to surge is judged
    as a plain eviction, and `ready-floor` and `pdb` then say why no surge was possible.
    """
    why = why_no_surge(candidate, context) if candidate.surge else None
    return None if why is None else Refusal(NO_SURGE, why)


def find_obstacle(candidate: Candidate, context: EvictionContext) -> SurgeObstacle | None:
    """Return what keeps a pod from surging, or None if the snapshot shows nothing. What passes by itself comes last."""
    if not context.policy.eviction.surge.enabled:
        return SurgeObstacle(ObstacleKind.UNSUITED, "eviction.surge.enabled is false")
    pod, workload = candidate.pod, context.workload(candidate)
    if (
        workload is None
        or workload.strategy is None
        or not context.policy.eviction.surge.covers(traits_of(workload.ref))
    ):
        return SurgeObstacle(ObstacleKind.UNSUITED, why_not_covered(candidate, context))
    why = why_opted_out(pod, workload) or next(strategy_objections(workload, workload.strategy), None)
    template = None if pod.owner is None else context.cluster.templates.get(pod.owner.uid)
    if why or template is None or kind_by_hash(pod.labels) is not traits_of(workload.ref):
        return SurgeObstacle(ObstacleKind.UNSUITED, why or "its ReplicaSet is not known")
    if not template.probed and not context.policy.eviction.surge.without_probe:
        return _NO_PROBE
    why = next(pod_objections(pod, context), None) or next(_budget_objections(pod, context.view), None)
    if why := why or why_not_again(workload, context.view):
        return SurgeObstacle(ObstacleKind.UNSUITED, why)
    view = context.view  # each replica would otherwise look at all the others
    why = view.memo((_state_objections, workload.ref), lambda: next(_state_objections(workload, view), None))
    busy = None if why is None else SurgeObstacle(ObstacleKind.BUSY, why)
    return find_second_writer(pod, workload, context.cluster) or busy


def why_not_covered(candidate: Candidate, context: EvictionContext) -> str:
    """Say why a pod's workload is of no kind that may surge, or that its strategy is unknown."""
    ref = context.ref(candidate)
    if not traits_of(ref).surges:
        return f"{ref or candidate.pod} is not a Deployment"
    if not context.policy.eviction.surge.covers(traits_of(ref)):
        return f"{ref} is not a Deployment, and eviction.surge.argoRollouts is false"
    return f"{ref} was not read"


def why_no_surge(candidate: Candidate, context: EvictionContext) -> str | None:
    """Return the message of `find_obstacle`."""
    obstacle = find_obstacle(candidate, context)
    return None if obstacle is None else obstacle.message


def ask_for_obstacle(candidate: Candidate, context: EvictionContext) -> str | None:
    """Return what keeps a pod from surging that only the API shows. No optional move is worth a replica."""
    why, optional = context.surge_obstacle(candidate.pod), context.urgency(candidate) is Urgency.OPTIONAL
    return why_replica_is_added(candidate, context) if why is None and optional else why


def why_evict_instead(candidate: Candidate, context: EvictionContext) -> str | None:
    """Return why a pod that can surge is better evicted outright, where the rails allow that. This may ask the API."""
    workload = context.workload(candidate)
    why = None if workload is None else why_never_finished(workload, context.view)
    return why or why_replica_is_added(candidate, context)


def why_replica_is_added(candidate: Candidate, context: EvictionContext) -> str | None:
    """Name the autoscaler that would keep a replica for a surge's extra pod. This may ask the API."""
    workload = context.workload(candidate)
    autoscaler = None if workload is None else context.autoscaler_of(workload.ref)
    if workload is None or autoscaler is None or not autoscaler.keeps_extra_pod(workload.wanted or 0):
        return None
    return f"HorizontalPodAutoscaler {autoscaler.name} would count the extra pod's memory and add a replica for good"


def why_opted_out(pod: Pod, workload: Workload) -> str | None:
    """Describe the annotation by which a pod or its workload opts out. Any value except `true` opts out."""
    for where, annotations in (("the pod", pod.annotations), (workload.ref, workload.annotations)):
        if annotations.get(SURGE, "true") != "true":
            return f"annotation {SURGE}={annotations[SURGE]!r} on {where}"
    return None


def runs_alone(pod: Pod, workload: Workload, cluster: Cluster) -> bool:
    """Return whether a single replica shows, by its state or its settings, that a second copy would do harm."""
    strategy = workload.strategy
    forbidden = (strategy and (strategy.recreate or strategy.max_surge < 1)) or why_opted_out(pod, workload)
    has_state = is_stateful(pod) or pod.data_store or pod.disks or find_second_writer(pod, workload, cluster)
    return is_single(workload) and bool(forbidden or has_state)


def why_unavailable(workload: Workload, view: ClusterIndex) -> str | None:
    """Return a message if a Deployment has fewer available pods than desired, not counting detached pods."""
    ready_before = view.cluster.now - (workload.strategy.min_ready_seconds if workload.strategy else 0.0)
    ready = (view.cluster.pods[uid] for uid in view.ready_in(workload.ref))
    # A kubelet's clock may be ahead, which must not matter without minReadySeconds.
    available = sum(min(pod.ready_since or 0.0, view.cluster.now) <= ready_before for pod in ready)
    if workload.wanted is not None and available >= workload.wanted:
        return None
    return f"{workload.ref} has {available} of {workload.wanted} pods available"


def detached_labels(pod: Pod) -> Mapping[str, str]:
    """Return the labels that a pod has while it is detached, with the marks of all fences and kinds."""
    labels = dict(pod.labels)
    template_hash = labels.pop(kind_by_hash(labels).hash_label, None)
    return labels if template_hash is None else labels | dict.fromkeys(MARKS, template_hash)


def why_selection_changes(pod: Pod, selectors: Mapping[str, LabelSelector]) -> str | None:
    """Name the first object whose selector would start or stop matching the pod once it is detached."""
    detached = detached_labels(pod)
    for name, selector in selectors.items():
        if selector.matches(pod.labels) != selector.matches(detached):
            return f"{name} selects on {kind_by_hash(pod.labels).hash_label}"
    return None


def why_adopted(pod: Pod, selectors: Mapping[str, LabelSelector]) -> str | None:
    """Name the first controller that would adopt a detached pod, and then delete a pod as surplus."""
    detached = detached_labels(pod)
    return next((f"{name} would adopt the pod" for name, one in selectors.items() if one.matches(detached)), None)


def strategy_objections(workload: Workload, strategy: Strategy) -> Iterator[str]:
    """Yield the settings by which a workload's owner forbids a second pod."""
    if not strategy.plain:
        yield f"{workload.ref} is not a plain canary: it has blueGreen, Services, routing, antiAffinity or workloadRef"
    if strategy.recreate:
        yield f"{workload.ref} has the strategy Recreate"
    if strategy.max_surge < 1:
        yield f"{workload.ref} has maxSurge 0"
    if strategy.paused:
        yield f"{workload.ref} is paused"


def pod_objections(pod: Pod, context: EvictionContext) -> Iterator[str]:
    """Yield the groups and volumes that rule out a second copy of a pod."""
    yield from (f"it belongs to {group}" for group in pod.groups)
    yield from (f"its volume {disk.volume} can only be attached to one node" for disk in pod.disks)
    for name in pod.claims:
        claim = context.cluster.claims.get(f"{pod.namespace}/{name}")
        # The replacement gets an ephemeral volume of its own.
        if claim is None or not (claim.shared or pod.uid in claim.owners):
            yield f"PVC {name} cannot be used on two nodes"


def _selectors_on_hash(view: ClusterIndex) -> Mapping[str, Mapping[str, LabelSelector]]:
    """Return the PDBs' selectors that name a label which detaching changes, by namespace."""
    found: dict[str, dict[str, LabelSelector]] = {}
    for pdb in view.cluster.pdbs:
        if pdb.selector is not None and any(one.key in {*HASH_LABELS, *MARKS} for one in pdb.selector.requirements):
            found.setdefault(pdb.namespace, {})[f"PDB {pdb}"] = pdb.selector
    return found


def why_budgets_change(pod: Pod, view: ClusterIndex) -> str | None:
    """Name a PDB that would start or stop selecting a pod once it is detached."""
    selectors = view.memo(_selectors_on_hash, lambda: _selectors_on_hash(view))
    return why_selection_changes(pod, selectors.get(pod.namespace, {}))


def why_unhealthy(pdb: Pdb) -> str | None:
    """Return a message if a PDB would allow no eviction even with one more healthy pod."""
    if pdb.healthy >= pdb.desired_healthy:
        return None
    return f"PDB {pdb} requires {pdb.desired_healthy} healthy pods but has only {pdb.healthy}"


def _budget_objections(pod: Pod, view: ClusterIndex) -> Iterator[str]:
    if why := why_budgets_change(pod, view):
        yield why
    for pdb in view.pdbs_of(pod):
        if pdb.never_allows:
            yield f"PDB {pdb} never allows an eviction"
        if why := why_unhealthy(pdb):
            yield why


def _state_objections(workload: Workload, view: ClusterIndex) -> Iterator[str]:
    """Yield the conditions under which the replacement could not be told from the workload's other new pods."""
    if workload.rollout is not None:
        yield f"{workload.ref} is in a rollout"
    if why := why_unavailable(workload, view):
        yield why
    yield from (f"{pod} is detached" for pod in view.pods_in(workload.ref) if pod.detached and not pod.terminating)
