"""The table that says whether two copies of a pod are possible and safe, for rules, plans and drains alike.

A row applies to every surge whose intent does not waive it. What only the API shows is in
`descheduler/moves/surge/obstacles.py`.

These Argo Rollouts cannot surge. The first two cases were tried with Argo Rollouts 1.10, and the others follow from the
tools' source:

* With `blueGreen`, canary Services or `trafficRouting`, the controller puts the hash into the Services' selectors, so a
  detached pod gets no traffic.
* For a PDB with `maxUnavailable` or a percentage, Kubernetes adds the scales of the Rollout and its ReplicaSet, and
  then allows no eviction.
* Cilium ignores only labels that begin with `pod-template-hash`, so the pod's identity would change.
* With `antiAffinity`, the next revision would not avoid the detached pod.
* With `workloadRef`, Bayplan does not read the referenced template or its opt-out annotations.

If such a Service is added during a surge, the pod gets no traffic until the next cycle re-attaches it. As after an
eviction, a Rollout is `Degraded` if its replacement takes longer than `progressDeadlineSeconds`. Replays surge no
Rollout, and `assess` checks neither the PDB's form nor Cilium.
"""

from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import replace
from enum import Flag, auto
from functools import cache
from typing import Final

from policies.eviction.checks import max_in_flight
from policies.eviction.checks.no_probe import find_sign, waits_instead_of_probe
from policies.eviction.checks.stateful import find_second_writer, opts_in, why_store_runs_alone
from policies.eviction.checks.surge_history import why_grown, why_leader_only, why_waited_in_vain
from policies.eviction.checks.workers import why_service_loses_pod, why_worker_runs_alone
from policies.eviction.checks.workload import why_gateway_misses_all, why_gateway_misses_one
from policies.eviction.context import EvictionContext
from policies.eviction.slow_starts import explained_start, last_start, quickest_start
from policies.values.cluster import Workload
from policies.values.evictions import CLOCKS_APART, Candidate, EvictionRecord, ObstacleKind, SurgeObstacle
from policies.values.formatting import format_duration
from policies.values.index import ClusterIndex
from policies.values.messages import with_advice
from policies.values.plans import RULE
from policies.values.pods import Pod
from policies.values.resources import LabelSelector
from policies.values.surges import SURGE, Strategy
from policies.values.workload_kinds import HASH_LABELS, MARKS, ROLLOUT, kind_by_hash, traits_of

_NO_REPLICA_SET: Final = "its ReplicaSet is not known"
type _Row = Callable[[Pod, Workload, EvictionContext], str | None]


class Copies(Flag):
    """The reasons against a second copy of a pod."""

    NONE = 0
    UNREAD = auto()
    """Bayplan could not read the workload.

    What to do: Run `bayplan doctor`.
    """
    SCALED_TO_ZERO = auto()
    """The workload is scaled to zero.

    What to do: No action is needed.
    """
    OPTED_OUT = auto()
    """The workload or pod has the annotation `bayplan.dev/surge: "false"`.

    What to do: Remove it if two copies may run.
    """
    STRATEGY = auto()
    """The workload has the strategy `Recreate` or `maxSurge: 0`, or is a Rollout that is not a plain canary.

    What to do: Change the strategy if two copies may run.
    """
    PAUSED = auto()
    """The Deployment is paused.

    What to do: Resume it.
    """
    NO_HASH = auto()
    """The pod lacks the label `pod-template-hash`, so its ReplicaSet is not known.

    What to do: Restart the Deployment.
    """
    NO_TEMPLATE = auto()
    """Bayplan could not read the pod's ReplicaSet.

    What to do: Run `bayplan doctor`.
    """
    OWN_LABEL = auto()
    """A Service selects the pod by a label that is not in the pod template, so it would not select the replacement.

    What to do: Put the label in the template if every replica may have it.
    """
    SINGLE_WORKER = auto()
    """The pod is a single replica that no Service selects, or whose name suggests a worker or a scheduler.

    What to do: If two copies may run, annotate the workload with `bayplan.dev/surge: "true"`.
    """
    NO_PROBE = auto()
    """The pod has no readiness probe, and shows a sign of state.

    What to do: Add a probe, or annotate it with `bayplan.dev/surge: "true"`.
    """
    GROUPS_AND_DISKS = auto()
    """The pod belongs to a pod group, or has a volume that only one node can use (ReadWriteOnce).

    What to do: To let it be evicted first, annotate it with `bayplan.dev/move-for-load: "true"`.
    """
    BUDGETS_CHANGE = auto()
    """A PDB selects on `pod-template-hash`.

    What to do: Select on the workload's own labels instead.
    """
    NEVER_EVICTED = auto()
    """Several PDBs select the pod, or its PDB has `maxUnavailable: 0` or `minAvailable: 100%`.

    What to do: Use one PDB that allows an eviction.
    """
    BUDGET_SHORT = auto()
    """The PDB has fewer healthy pods than it requires.

    What to do: Fix the unhealthy pods.
    """
    LEADER_ONLY = auto()
    """An earlier replacement ran but was never Ready, so the program seems to be Ready only as the leader.

    What to do: If so, annotate it with `bayplan.dev/surge: "false"`.
    """
    WAITED_IN_VAIN = auto()
    """An earlier replacement used up the extra time for a slow start. Bayplan retries after an hour, a day, and then
    weekly.

    What to do: Fix the start. A rollout ends the wait.
    """
    TOO_SLOW_FOR_PLAN = auto()
    """The pod took longer than `eviction.landingTimeout` to start, which is too long for most plans.

    What to do: Raise that setting if plans may wait.
    """
    GROWN = auto()
    """The workload gained a replica during its last move, probably from a HorizontalPodAutoscaler (HPA) on memory.

    What to do: If you scaled it yourself, annotate it with `bayplan.dev/surge: "true"`.
    """
    SECOND_WRITER = auto()
    """The pod is a single replica that can write to a shared volume.

    What to do: If two copies may run, annotate the workload with `bayplan.dev/surge: "true"`.
    """
    DATA_STORE = auto()
    """The pod is the only replica of a data store, so two copies would split the writes.

    What to do: If two copies may run, annotate the workload with `bayplan.dev/surge: "true"`.
    """
    GATEWAY_MISSES_ONE = auto()
    """A gateway would stop sending requests to the workload.

    What to do: If two copies may run, annotate the workload with `bayplan.dev/surge: "true"`.
    """
    GATEWAY_MISSES_ALL = auto()
    """In a drain, a gateway could see no ready replica, because several are replaced at once.

    What to do: If two copies may run, annotate the workload with `bayplan.dev/surge: "true"`.
    """
    BUSY = auto()
    """The workload is rolling out, is not fully available, or has another pod that is moving.

    What to do: Wait.
    """


def check_copies(candidate: Candidate, context: EvictionContext, *, waived: Copies) -> SurgeObstacle | None:
    """Return the first reason against a second copy of a pod that the snapshot and the records show, or None."""
    workload = context.workload(candidate)
    if workload is None or _why_other_kind(candidate, context):
        return SurgeObstacle(ObstacleKind.UNSUITED, why_not_covered(candidate, context))
    for row, kind in _rows_without(waived):
        if why := row(candidate.pod, workload, context):
            if kind is ObstacleKind.NO_PROBE and max_in_flight.spare_pods(candidate, context):
                continue
            wave = max_in_flight.wave_of(replace(candidate, surge=True), context) if kind is ObstacleKind.BUSY else ()
            if not wave or not is_only_busy_with(wave, workload, context.view):
                return SurgeObstacle(kind, why)
    return None


@cache
def _rows_without(waived: Copies) -> list[tuple[_Row, ObstacleKind]]:
    return [(row, _KINDS.get(name, ObstacleKind.UNSUITED)) for name, row in _ROWS.items() if name not in waived]


def why_not_covered(candidate: Candidate, context: EvictionContext) -> str:
    """Say why a pod's workload is of no kind that may surge, or that it is unknown."""
    return _why_other_kind(candidate, context) or f"{context.ref(candidate)} was not read"


def _why_other_kind(candidate: Candidate, context: EvictionContext) -> str | None:
    kind = traits_of(ref := context.ref(candidate))
    if not kind.surges:
        return f"{ref or candidate.pod} is not a Deployment"
    if kind is ROLLOUT and not context.policy.eviction.surge.argo_rollouts:
        return f"{ref} is not a Deployment, and eviction.surge.argoRollouts is false"
    return None


def why_opted_out(pod: Pod, workload: Workload) -> str | None:
    """Describe the annotation by which a pod or its workload opts out. Any value except `true` opts out."""
    for where, annotations in (("the pod", pod.annotations), (workload.ref, workload.annotations)):
        if annotations.get(SURGE, "true") != "true":
            return f"annotation {SURGE}={annotations[SURGE]!r} on {where}"
    return None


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
    """Return the labels that a pod has while it is detached, with the marks of all admission policies and kinds."""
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
        if pdb.selector is not None and any(
            requirement.key in {*HASH_LABELS, *MARKS} for requirement in pdb.selector.requirements
        ):
            found.setdefault(pdb.namespace, {})[f"PDB {pdb}"] = pdb.selector
    return found


def why_budgets_change(pod: Pod, view: ClusterIndex) -> str | None:
    """Name a PDB that would start or stop selecting a pod once it is detached."""
    selectors = view.memo(_selectors_on_hash, lambda: _selectors_on_hash(view))
    return why_selection_changes(pod, selectors.get(pod.namespace, {}))


def _state_objections(workload: Workload, view: ClusterIndex) -> Iterator[str]:
    """Yield the conditions under which the replacement could not be told from the workload's other new pods."""
    if workload.rollout is not None:
        yield f"{workload.ref} is in a rollout"
    if why := why_unavailable(workload, view):
        yield why
    yield from (f"{pod} is detached" for pod in view.pods_in(workload.ref) if pod.detached and not pod.terminating)


def is_only_busy_with(wave: Sequence[EvictionRecord], workload: Workload, view: ClusterIndex) -> bool:
    """Return whether these open surges explain all of a workload's detached and unavailable pods."""
    own = {record.pod_uid for record in wave}
    began = min(record.surge.started_at for record in wave if record.surge)
    others = (pod for pod in view.pods_in(workload.ref) if not pod.terminating and pod.uid not in own)
    if any(pod.detached or (not pod.ready and pod.created_at < began - CLOCKS_APART) for pod in others):
        return False
    return why_unavailable(replace(workload, wanted=(workload.wanted or 0) - len(wave)), view) is None


def why_never_evicted(pod: Pod, context: EvictionContext) -> str | None:
    """Name the PDBs under which a pod must stay, however many copies of it run."""
    pdbs = context.view.pdbs_of(pod)
    if len(pdbs) > 1:
        return f"several PDBs select the pod: {', '.join(sorted(map(str, pdbs)))}"
    return next((f"PDB {pdb} never allows an eviction" for pdb in pdbs if pdb.never_allows), None)


def why_budget_is_short(pod: Pod, context: EvictionContext) -> str | None:
    """Name a PDB that would refuse the eviction even with the replacement, until other pods recover."""
    for pdb in context.view.pdbs_of(pod):
        if pdb.healthy < pdb.desired_healthy:
            return f"PDB {pdb} requires {pdb.desired_healthy} healthy pods but has only {pdb.healthy}"
    return None


def _forbidding_strategy(_pod: Pod, workload: Workload, _context: EvictionContext) -> str | None:
    if (strategy := workload.strategy) is None:
        return None
    return next(strategy_objections(workload, replace(strategy, paused=False) if strategy.paused else strategy), None)


def _single_worker(pod: Pod, workload: Workload, context: EvictionContext) -> str | None:
    """Name the annotation only if no group, disk or PDB rules out a second copy anyway."""
    why = why_worker_runs_alone(pod, workload, context)
    return why and (next(pod_objections(pod, context), None) or why_never_evicted(pod, context) or why)


def _no_probe(pod: Pod, workload: Workload, context: EvictionContext) -> str | None:
    if not max_in_flight.lacks_probe(pod, context):
        return None
    if not waits_instead_of_probe(pod, workload, context):
        return "it has no readiness probe, and eviction.surge.withoutProbe is false"
    if opts_in(SURGE, pod, workload) or (sign := find_sign(pod, workload, context)) is None:
        return None
    why = f"it has no readiness probe, and a sign of state: {sign}"
    if objection := next(pod_objections(pod, context), None):  # neither a probe nor the annotation lifts that
        return f"{why}; also, {objection}"
    needs_annotation = find_second_writer(pod, workload, context.cluster) or why_store_runs_alone(pod, workload)
    change = "annotate it" if needs_annotation else "add a probe or annotate it"
    return with_advice(why, f'if two copies may run, {change} {SURGE}: "true"')


def _too_slow_for_plan(pod: Pod, workload: Workload, context: EvictionContext) -> str | None:
    """Only one plan runs at a time, so a slow start holds up all others. That is worth it only for a pending pod."""
    timeout = context.policy.eviction.landing_timeout
    if context.section != "plan.eviction" or (last_start(pod) or 0.0) <= timeout:
        return None
    has_keeper = context.unreserved and context.policy.plan.keeper  # which reserves its node for only 15 minutes
    if context.purpose == RULE and context.policy.plan.wait_for_slow_pods and not has_keeper:
        return None
    took = quickest_start(context.view.pods_in(workload.ref)) or 0.0
    if not timeout < took <= timeout + explained_start(pod):
        return None
    return (
        f"it took {format_duration(took)} to start, longer than eviction.landingTimeout; "
        "a plan waits that long only for a pending pod, with plan.waitForSlowPods and without a keeper"
    )


def _busy(_pod: Pod, workload: Workload, context: EvictionContext) -> str | None:
    view = context.view  # each replica would otherwise look at all the others
    return view.memo((_state_objections, workload.ref), lambda: next(_state_objections(workload, view), None))


# What passes by itself comes last.
_ROWS: Final[Mapping[Copies, _Row]] = {
    Copies.UNREAD: lambda _pod, workload, _: None if workload.strategy else f"{workload.ref} was not read",
    Copies.SCALED_TO_ZERO: lambda _pod, workload, _: (
        f"{workload.ref} is scaled to zero" if workload.wanted == 0 else None
    ),
    Copies.OPTED_OUT: lambda pod, workload, _: why_opted_out(pod, workload),
    Copies.STRATEGY: _forbidding_strategy,
    Copies.PAUSED: lambda _pod, workload, _: (
        f"{workload.ref} is paused" if workload.strategy and workload.strategy.paused else None
    ),
    Copies.NO_HASH: lambda pod, workload, _: (
        None if kind_by_hash(pod.labels) is traits_of(workload.ref) else _NO_REPLICA_SET
    ),
    Copies.NO_TEMPLATE: lambda pod, _, context: (
        None if pod.owner and pod.owner.uid in context.cluster.templates else _NO_REPLICA_SET
    ),
    Copies.OWN_LABEL: lambda pod, _, context: why_service_loses_pod(pod, context),
    Copies.SINGLE_WORKER: _single_worker,
    Copies.NO_PROBE: _no_probe,
    Copies.GROUPS_AND_DISKS: lambda pod, _, context: next(pod_objections(pod, context), None),
    Copies.BUDGETS_CHANGE: lambda pod, _, context: why_budgets_change(pod, context.view),
    Copies.NEVER_EVICTED: lambda pod, _, context: why_never_evicted(pod, context),
    Copies.BUDGET_SHORT: lambda pod, _, context: why_budget_is_short(pod, context),
    Copies.LEADER_ONLY: lambda _, workload, context: why_leader_only(workload, context.view),
    Copies.WAITED_IN_VAIN: lambda _, workload, context: why_waited_in_vain(workload, context.view),
    Copies.TOO_SLOW_FOR_PLAN: _too_slow_for_plan,
    Copies.GROWN: lambda _, workload, context: why_grown(workload, context.view),
    Copies.SECOND_WRITER: lambda pod, workload, context: find_second_writer(pod, workload, context.cluster),
    Copies.DATA_STORE: lambda pod, workload, _: why_store_runs_alone(pod, workload),
    Copies.GATEWAY_MISSES_ONE: lambda pod, workload, _: why_gateway_misses_one(pod, workload),
    Copies.GATEWAY_MISSES_ALL: lambda pod, workload, _: why_gateway_misses_all(pod, workload),
    Copies.BUSY: _busy,
}
_KINDS: Final = {Copies.NO_PROBE: ObstacleKind.NO_PROBE, Copies.BUSY: ObstacleKind.BUSY}
