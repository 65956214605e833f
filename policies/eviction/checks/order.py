"""The table of safety checks, in the order in which they run and with their traits, and how they differ for plans.

The first refusal is the one reported. Broad and permanent reasons come before narrow and transient ones, so that an
operator sees the reason that will still hold tomorrow.

Plans pass the same checks with the values of `plan.eviction`, plus three of their own. A plan's evictions
need no lasting overload and no destination search, because the solver chooses them and its solution is checked
separately.
"""

import math
from collections.abc import Callable, Iterator, Mapping
from dataclasses import KW_ONLY, dataclass, replace
from enum import Flag, IntEnum, auto
from functools import cache
from types import MappingProxyType
from typing import Final

from policies.eviction.checks import (
    cluster,
    evicts_first,
    failed_starts,
    history,
    idle_data,
    limits,
    max_in_flight,
    node_traffic,
    pod,
    stateful,
    storage,
    surge,
    versions,
    work,
    workload,
)
from policies.eviction.checks.checkpoints import moves_as_job
from policies.eviction.checks.surge_history import why_constraint_is_at_risk
from policies.eviction.checks.work_in_progress import never_seen_idle
from policies.eviction.context import EvictionContext
from policies.model.policy import Policy
from policies.scope import EXCLUDED
from policies.values.cluster import WorkloadRef
from policies.values.evictions import Action, Candidate, ObstacleKind, Refusal
from policies.values.formatting import format_duration
from policies.values.plans import RELIEF, RULE
from policies.values.pods import Pod
from policies.values.status import State

MAX_GRACE: Final = "max-grace"
NEEDS_SURGE: Final = "needs-surge"
FAILED_PLAN: Final = "failed-plan"
"""A recent plan for this pod or workload failed, so Bayplan waits before it tries the same again.

What to do: Run `bayplan plan show` to see why it failed.
"""
_USUAL_LIFETIME: Final = 7 * 86400.0  # pods are expected to outgrow a shorter minPodAge

type WorkloadOnNode = tuple[WorkloadRef | None, str]
"""A workload, and the node from which a plan would have moved one of its pods."""
_NO_COOL_DOWNS: Final[Mapping[WorkloadOnNode, float]] = MappingProxyType({})


class RefusalDuration(IntEnum):
    """For how long a check's refusal holds."""

    PACE = auto()  # it decides when pods move, not whether
    BRIEF = auto()  # it passes by itself, usually within minutes
    LONG = auto()  # it passes by itself, but may take days
    OPEN_ENDED = auto()  # it passes if the pod ends or a fault is mended
    LASTING = auto()  # it takes a change to the pod, its workload or the policy


class Reads(IntEnum):
    """What a check needs to know besides the policy, for callers that have not read the whole cluster."""

    POD = auto()  # enough to refuse, although other objects may add reasons
    OTHER = auto()
    WORKLOAD = auto()
    SIBLINGS = auto()


class Trait(Flag):
    """When a check applies, and what its refusal means to the rest of Bayplan."""

    NONE = 0
    NOT_FOR_RESTARTS = auto()
    NOT_FOR_UNREADY_RESTARTS = auto()  # it waits for a recovery, which is what the restart is for
    NOT_FOR_CLEAN_UPS = auto()  # a pod that has ended serves nobody, and no replacement has to start
    ONLY_FOR_SURGES = auto()
    ONLY_AT_START = auto()  # once a surge's replacement is Ready, the eviction costs nothing that the check protects
    LIFTED_BY_SURGE = auto()  # it protects against downtime, which a surge does not leave
    EVICTION_WAITS = auto()  # an eviction that has its record is retried for `eviction.retryFor`
    SURGE_WAITS = auto()  # a surge is not undone before its deadline
    PLAN_WAITS = auto()  # a plan's step is retried for a few seconds
    BEHIND_A_SURGE = auto()  # it refuses a pod while a sibling surges
    AFTER_EVICTION = auto()  # it refuses every pod that is being evicted, which is no news
    FAILURE = auto()  # replacements of the workload have failed to start
    OUTAGE = auto()  # no surge can end well while it holds
    PART_OF_NODE = auto()  # the pod belongs to its node, so nobody expects it to move


@dataclass(frozen=True, slots=True)
class SafetyCheck:
    """A safety check and its traits. The docstring of `run` is its documentation for operators.

    The name appears in logs, events, metrics and the reference. `lasts` tells whether a refusal is `LASTING` after all.
    `state` is what the descheduler reports while the check stops all evictions. For lasting refusals, `protects` says
    what the pods have in common, and `remedy` what would let them move, with `{section}` for the policy's section.
    """

    name: str
    run: Callable[[Candidate, EvictionContext], Refusal | None]
    _: KW_ONLY
    duration: RefusalDuration = RefusalDuration.LASTING
    lasts: Callable[[Candidate, EvictionContext], bool] | None = None
    reads: Reads = Reads.OTHER
    traits: Trait = Trait.NONE
    state: State = State.STOPPED
    protects: str = ""
    remedy: str = ""

    def duration_for(self, candidate: Candidate, context: EvictionContext) -> RefusalDuration:
        """Return for how long this check's refusal of a candidate holds."""
        return RefusalDuration.LASTING if self.lasts is not None and self.lasts(candidate, context) else self.duration


def _veto_never_expires(candidate: Candidate, context: EvictionContext) -> bool:
    return pod.check_vetoes(replace(candidate, pod=replace(candidate.pod, started_at=-math.inf)), context) is not None


def _has_too_few_replicas(candidate: Candidate, context: EvictionContext) -> bool:
    owner = context.workload(candidate)
    return owner is None or (owner.wanted or 0) <= context.policy.eviction.min_ready_replicas


_BRIEF = RefusalDuration.BRIEF
_PACE = RefusalDuration.PACE
_NO_CLEAN_UP = Trait.NOT_FOR_CLEAN_UPS
_AT_START = Trait.ONLY_AT_START
_ONLY_MOVES: Final = Trait.NOT_FOR_RESTARTS | _NO_CLEAN_UP
_AWAITS_RECOVERY: Final = Trait.NOT_FOR_UNREADY_RESTARTS | _NO_CLEAN_UP | _AT_START
_ONLY_IF_IT_WORKS: Final = Trait.NOT_FOR_UNREADY_RESTARTS | _NO_CLEAN_UP  # a crashing pod is still replaced
_WAITED_FOR: Final = Trait.SURGE_WAITS | Trait.PLAN_WAITS

# Cluster-wide stops. The report's state shows whichever of them holds, with or without a candidate.
CLUSTER_CHECKS: Final[tuple[SafetyCheck, ...]] = (
    SafetyCheck(cluster.PAUSED, cluster.check_paused, duration=_PACE, state=State.PAUSED),
    SafetyCheck(cluster.POLICY_REJECTED, cluster.check_policy_rejected, duration=_PACE, state=State.POLICY_REJECTED),
    SafetyCheck(
        cluster.READABLE,
        cluster.check_readable,
        duration=RefusalDuration.OPEN_ENDED,
        traits=_WAITED_FOR,
        state=State.BLIND,
        protects="objects that could not be read",
    ),
    SafetyCheck(cluster.RECORD_KEEPING, cluster.check_record_keeping, duration=_PACE, traits=Trait.PLAN_WAITS),
    SafetyCheck(cluster.UNUSABLE_NODES, cluster.check_unusable_nodes, duration=_PACE, traits=Trait.OUTAGE),
    SafetyCheck(
        failed_starts.PODS_NOT_STARTING,
        failed_starts.check_pods_not_starting,
        duration=_PACE,
        traits=_NO_CLEAN_UP | Trait.OUTAGE,
    ),
    SafetyCheck(cluster.NO_EXTENDER, cluster.check_extender, duration=_PACE, traits=Trait.PLAN_WAITS),
)

SAFETY_CHECKS: Final[tuple[SafetyCheck, ...]] = (
    *CLUSTER_CHECKS,
    # The pod's kind and state.
    SafetyCheck(pod.STATIC, pod.check_static, traits=Trait.PART_OF_NODE),
    SafetyCheck(pod.DAEMON_SET, pod.check_daemon_set, traits=Trait.PART_OF_NODE),
    SafetyCheck(pod.CRITICAL, pod.check_critical, reads=Reads.POD, protects="a system-critical priority"),
    SafetyCheck(pod.PROTECTED, pod.check_protected, reads=Reads.POD, protects="protected namespaces"),
    SafetyCheck(pod.SCOPE, pod.check_scope, protects="excluded namespaces", remedy="widen `scope.namespaces`"),
    SafetyCheck(pod.BARE, pod.check_bare, protects="having no controller"),
    SafetyCheck(pod.POD_GROUP, pod.check_pod_group, protects="groups that must run together"),
    SafetyCheck(pod.JOB, pod.check_job, duration=RefusalDuration.OPEN_ENDED, reads=Reads.POD, protects="running Jobs"),
    SafetyCheck(pod.COMPLETED, pod.check_completed, traits=_NO_CLEAN_UP),
    SafetyCheck(pod.TERMINATING, pod.check_terminating, traits=Trait.AFTER_EVICTION),
    SafetyCheck(pod.PENDING, pod.check_pending, duration=_BRIEF, traits=_ONLY_MOVES),
    SafetyCheck(pod.DETACHED, pod.check_detached, duration=_BRIEF, traits=_AT_START | Trait.AFTER_EVICTION),
    # Annotations.
    SafetyCheck(
        pod.VETOES,
        pod.check_vetoes,
        duration=RefusalDuration.LONG,
        lasts=_veto_never_expires,
        reads=Reads.POD,
        protects="annotations that forbid eviction",
        remedy="remove the annotations that are not needed",
    ),
    # Storage and devices.
    SafetyCheck(
        storage.LOCAL_STORAGE,
        storage.check_local_storage,
        reads=Reads.POD,
        protects="local volumes",
        remedy="list scratch paths in `eviction.discardEmptyDirs.matching.add`",
    ),
    SafetyCheck(
        storage.CLAIMS,
        storage.check_claims,
        reads=Reads.POD,
        protects="volume claims",
        remedy="set `eviction.evictPodsWithClaims: true`",
    ),
    SafetyCheck(
        storage.NODE_BOUND_VOLUME,
        storage.check_node_bound_volume,
        traits=_NO_CLEAN_UP,
        protects="volumes that are bound to a node",
    ),
    SafetyCheck(
        storage.DEVICE_CLAIMS, storage.check_device_claims, reads=Reads.POD, traits=_NO_CLEAN_UP, protects="devices"
    ),
    SafetyCheck(
        storage.STATEFUL_SET,
        storage.check_stateful_set,
        protects="StatefulSets",
        remedy='annotate the StatefulSets with `bayplan.dev/move-for-load: "true"`',
    ),
    SafetyCheck(
        stateful.DATA_STORE,
        stateful.check_data_store,
        reads=Reads.WORKLOAD,
        traits=_NO_CLEAN_UP,
        protects="being a data store's only replica",
        remedy='annotate those that may restart, such as caches, with `bayplan.dev/move-for-load: "true"`',
    ),
    SafetyCheck(
        workload.GATEWAY,
        workload.check_gateway,
        reads=Reads.WORKLOAD,
        traits=_NO_CLEAN_UP | _AT_START,
        protects="gateways that count ready replicas",
        remedy='annotate those that may be down while a pod starts with `bayplan.dev/move-for-load: "true"`',
    ),
    SafetyCheck(
        node_traffic.NODE_TRAFFIC,
        node_traffic.check_node_traffic,
        traits=_ONLY_IF_IT_WORKS,
        protects="being reached through their node",
        remedy='annotate those that may lose connections with `bayplan.dev/move-for-load: "true"`',
    ),
    SafetyCheck(
        versions.FLOATING_TAG,
        versions.check_floating_tag,
        traits=_ONLY_IF_IT_WORKS,
        protects="floating image tags",
        remedy='pin their images, or annotate them with `bayplan.dev/move-for-load: "true"`',
    ),
    SafetyCheck(
        versions.OTHER_VERSION,
        versions.check_other_version,
        reads=Reads.SIBLINGS,
        traits=_ONLY_IF_IT_WORKS | _AT_START,
        protects="replicas that run different versions",
        remedy="restart the workloads when you want the new version",
    ),
    SafetyCheck(
        work.WORK_IN_PROGRESS,
        work.check_work_in_progress,
        duration=RefusalDuration.OPEN_ENDED,
        lasts=never_seen_idle,
        traits=_ONLY_IF_IT_WORKS,
        protects="being workers (they move only while idle)",
        remedy='annotate those whose work may be interrupted with `bayplan.dev/move-for-load: "true"`',
    ),
    SafetyCheck(
        storage.LOCAL_STATE,
        storage.check_local_state,
        reads=Reads.WORKLOAD,
        traits=_ONLY_IF_IT_WORKS,
        protects="being single replicas with a sign of state",
        remedy='annotate those whose files may be lost with `bayplan.dev/move-for-load: "true"`',
    ),
    # The state of its node and workload.
    SafetyCheck(
        workload.SOURCE_NODE,
        workload.check_source_node,
        duration=_PACE,
        # A drain ends, and series may appear.
        lasts=lambda candidate, context: context.view.left_out.get(candidate.node) == EXCLUDED,
        traits=_AT_START,
        remedy="narrow `scope.excludeNodes`",
    ),
    SafetyCheck(
        idle_data.IDLE_DATA,
        idle_data.check_idle_data,
        duration=RefusalDuration.OPEN_ENDED,
        traits=_NO_CLEAN_UP | _AT_START,
        protects="nodes with data that an autoscaler could remove",
        remedy="move or delete the unused data on its node",
    ),
    SafetyCheck(
        workload.ROLLOUT,
        workload.check_rollout,
        duration=_BRIEF,
        lasts=lambda candidate, context: context.workload(candidate) is None,  # an unknown kind stays unknown
        reads=Reads.WORKLOAD,
        # A controller briefly reports that it is scaling, until it has replaced the previous victim.
        traits=_NO_CLEAN_UP | _WAITED_FOR | Trait.BEHIND_A_SURGE,
    ),
    SafetyCheck(workload.REVISION, workload.check_revision, traits=_NO_CLEAN_UP),
    SafetyCheck(workload.TEMPLATE, workload.check_template, traits=_NO_CLEAN_UP),
    SafetyCheck(workload.STATEFUL_SET_ORDER, workload.check_stateful_set_order, duration=_BRIEF, traits=_NO_CLEAN_UP),
    SafetyCheck(
        surge.NO_SURGE,
        surge.check_no_surge,
        duration=_PACE,
        traits=Trait.ONLY_FOR_SURGES | Trait.PLAN_WAITS | Trait.BEHIND_A_SURGE,
    ),
    SafetyCheck(
        workload.READY_FLOOR,
        workload.check_ready_floor,
        duration=_BRIEF,
        lasts=_has_too_few_replicas,
        reads=Reads.SIBLINGS,
        traits=_NO_CLEAN_UP | _AT_START | Trait.LIFTED_BY_SURGE | Trait.BEHIND_A_SURGE,
        remedy="run more replicas where the program supports that, or lower `{section}.minReadyReplicas`",
    ),
    SafetyCheck(
        evicts_first.EVICTS_FIRST,
        evicts_first.check_evicts_first,
        reads=Reads.WORKLOAD,
        traits=_NO_CLEAN_UP | _AT_START | Trait.LIFTED_BY_SURGE | Trait.BEHIND_A_SURGE,
        protects="replacements that cannot start first",
        remedy='annotate those that can spare a pod with `bayplan.dev/move-for-load: "true"`',
    ),
    SafetyCheck(
        workload.MIN_AGE,
        workload.check_min_age,
        duration=_BRIEF,
        lasts=lambda _, context: context.policy.eviction.min_pod_age > _USUAL_LIFETIME,
        traits=_NO_CLEAN_UP | _AT_START,
        remedy="lower `{section}.minPodAge`",
    ),
    SafetyCheck(
        workload.JUST_MISPLACED, workload.check_just_misplaced, duration=_BRIEF, traits=_ONLY_MOVES | _AT_START
    ),
    # Recent evictions.
    SafetyCheck(history.RECORDED, history.check_recorded, duration=_BRIEF, traits=Trait.AFTER_EVICTION),
    SafetyCheck(
        failed_starts.FAILED_SURGE,
        failed_starts.check_failed_surge,
        duration=_BRIEF,
        lasts=lambda candidate, context: bool(why_constraint_is_at_risk(candidate.pod, context.view, surging=False)),
        traits=_NO_CLEAN_UP | _AT_START | Trait.FAILURE,
    ),
    SafetyCheck(history.REFUSED_LATELY, history.check_refused_lately, duration=_BRIEF, traits=_AT_START),
    SafetyCheck(
        history.IN_FLIGHT,
        history.check_in_flight,
        duration=_PACE,
        reads=Reads.WORKLOAD,
        traits=_NO_CLEAN_UP | _AT_START | Trait.BEHIND_A_SURGE,
    ),
    SafetyCheck(
        failed_starts.FAILED_REPLACEMENT,
        failed_starts.check_failed_replacement,
        duration=_BRIEF,
        reads=Reads.SIBLINGS,
        traits=_AWAITS_RECOVERY | Trait.FAILURE,
    ),
    SafetyCheck(
        history.STARTING,
        history.check_starting,
        duration=_PACE,
        reads=Reads.SIBLINGS,
        traits=_AWAITS_RECOVERY | Trait.BEHIND_A_SURGE,
    ),
    SafetyCheck(
        history.COOL_DOWN,
        history.check_cool_down,
        duration=_BRIEF,
        reads=Reads.WORKLOAD,
        traits=_ONLY_MOVES | _AT_START,
    ),
    SafetyCheck(history.JUST_MOVED, history.check_just_moved, duration=_BRIEF, traits=_ONLY_MOVES | _AT_START),
    SafetyCheck(history.BACK_OFF, history.check_back_off, duration=_PACE),
    SafetyCheck(history.RESTING, history.check_resting, duration=_PACE, traits=_AT_START),
    # Budgets.
    SafetyCheck(limits.WINDOW, limits.check_window, duration=_PACE, traits=_AT_START),
    SafetyCheck(limits.PER_CYCLE, limits.check_per_cycle, duration=_PACE, traits=_NO_CLEAN_UP | _AT_START),
    SafetyCheck(
        limits.LIMITS,
        limits.check_limits,
        duration=_PACE,
        lasts=limits.limits_never_allow,
        traits=Trait.SURGE_WAITS,
        remedy="set each `max` in `{section}.limits` to 1 or more",
    ),
    SafetyCheck(
        limits.PDB,
        limits.check_pdb,
        duration=_BRIEF,
        lasts=limits.pdb_never_allows,
        traits=_NO_CLEAN_UP | _WAITED_FOR | Trait.EVICTION_WAITS | Trait.LIFTED_BY_SURGE,
        protects="PodDisruptionBudgets",
        remedy="let the budgets allow at least one disruption",
    ),
)


@cache
def checks_with(trait: Trait) -> frozenset[str]:
    return frozenset(check.name for check in SAFETY_CHECKS if trait in check.traits)


def state_under(stop: Refusal) -> State:
    """Return the state that the descheduler reports while a refusal stops all evictions."""
    return CHECK_NAMED[stop.check].state if stop.check in CHECK_NAMED else State.STOPPED


WAIVED: Final[Mapping[Action, frozenset[str]]] = {
    Action.MOVE: frozenset(),
    Action.RESTART: checks_with(Trait.NOT_FOR_RESTARTS),
    Action.CLEAN_UP: checks_with(Trait.NOT_FOR_CLEAN_UPS),
}
WAIVED_IF_UNREADY: Final = checks_with(Trait.NOT_FOR_UNREADY_RESTARTS)
_UNREADY_RESTART: Final = WAIVED[Action.RESTART] | WAIVED_IF_UNREADY


@cache
def _checks_without(waived: frozenset[str], *, surging: bool) -> tuple[SafetyCheck, ...]:
    skipped = waived if surging else waived | checks_with(Trait.ONLY_FOR_SURGES)
    return tuple(check for check in SAFETY_CHECKS if check.name not in skipped)


def waived_for(candidate: Candidate) -> frozenset[str]:
    """Return the names of the checks that do not apply to a candidate's kind of action."""
    stuck = candidate.action is Action.RESTART and not candidate.pod.ready
    return _UNREADY_RESTART if stuck else WAIVED[candidate.action]


def checks_for(candidate: Candidate) -> tuple[SafetyCheck, ...]:
    """Return the checks that apply to a candidate's kind of action and method, in order."""
    return _checks_without(waived_for(candidate), surging=candidate.surge)


def first_refusal(candidate: Candidate, context: EvictionContext) -> Refusal | None:
    """Return the refusal of the first check that protects the candidate, or None if no check does."""
    for check in checks_for(candidate):
        if (refusal := check.run(candidate, context)) is not None:
            return refusal
    return None


def first_halt(candidate: Candidate, context: EvictionContext) -> Refusal | None:
    """Return the first refusal from the cluster-wide checks, or None."""
    return next(filter(None, (check.run(candidate, context) for check in CLUSTER_CHECKS)), None)


def cluster_halts(context: EvictionContext) -> Iterator[Refusal]:
    """Run the cluster-wide checks on a dummy pod that has only a scheduler name."""
    for scheduler in context.policy.scope.scheduler_names:
        pod = Pod(namespace="", name="", uid="", scheduler_name=scheduler)
        candidate = Candidate(pod=pod, node="", rule="", reason="", needs_extender=context.policy.needs_steering)
        yield from filter(None, (check.run(candidate, context) for check in CLUSTER_CHECKS))


def under_plan_rules(policy: Policy) -> Policy:
    """Return the policy with the values of `plan.eviction` copied into `eviction`."""
    plan = policy.plan
    changes = {
        "limits": plan.eviction.limits,
        "min_ready_replicas": plan.eviction.min_ready_replicas,
        "min_pod_age": plan.eviction.min_pod_age,
        "cool_down": plan.eviction.cool_down,
        # In a plan, only the node limit caps the victims per node.
        "victims_per_node": max(1, plan.max_disruptions),
        "destination": "off",
        "net_gain": "off",
    }
    return policy.model_copy(update={"eviction": policy.eviction.model_copy(update=changes)})


def under_plan(context: EvictionContext) -> EvictionContext:
    """Return a copy of the context that applies the `plan.eviction` settings and names them in refusals."""
    return replace(
        context,
        policy=under_plan_rules(context.policy),
        section="plan.eviction",
        single_limits=context.policy.eviction.limits if context.section == "eviction" else context.single_limits,
        per_workload=context.policy.plan.eviction.fixed_victims,
    )


def under_relief(context: EvictionContext) -> EvictionContext:
    """Return the context of a relief plan. No pod waits for it, so whatever `eviction` protects better stays so."""
    single = context.policy.eviction
    planned = under_plan(context)
    own = planned.policy.eviction
    is_stricter = {
        "min_ready_replicas": single.min_ready_replicas > own.min_ready_replicas,
        "min_pod_age": single.min_pod_age > own.min_pod_age,
        "cool_down": single.cool_down.initial > own.cool_down.initial,
    }
    kept = {name: getattr(single, name) for name, stricter in is_stricter.items() if stricter}
    policy = planned.policy.model_copy(update={"eviction": own.model_copy(update=kept)})
    return replace(planned, policy=policy, kept_settings=planned.kept_settings.union(kept))


def first_plan_refusal(
    candidate: Candidate, context: EvictionContext, *, resting: Mapping[WorkloadOnNode, float] = _NO_COOL_DOWNS
) -> Refusal | None:
    """Return why a plan must not disrupt a pod, or None if it may. `context` comes from `under_plan`.

    `resting` maps each (workload, node) pair of a failed plan to the end of its cool-down.
    """
    refusal = first_refusal(candidate, context) or check_max_grace(candidate, context)
    return refusal or check_failed_plan(candidate, context, resting) or check_needs_surge(candidate, context)


def refusal_in_turn(
    candidate: Candidate, context: EvictionContext, *, resting: Mapping[WorkloadOnNode, float] = _NO_COOL_DOWNS
) -> Refusal | None:
    """Return why a plan's step will be refused in its turn. A paced step waits for its workload's earlier ones."""
    if not (context.chosen.of_workload(context.ref(candidate)) and max_in_flight.is_paced(candidate, context)):
        return first_plan_refusal(candidate, context, resting=resting)
    obstacle = surge.find_obstacle(candidate, context) if candidate.surge else None
    if obstacle is not None and obstacle.kind is not ObstacleKind.BUSY:
        return Refusal(surge.NO_SURGE, obstacle.message)
    passing = (checks_with(Trait.BEHIND_A_SURGE) | {limits.PDB}) - {workload.READY_FLOOR, evicts_first.EVICTS_FIRST}
    refusals = (check.run(candidate, context) for check in PLAN_CHECKS if check.name not in passing)
    return next(filter(None, refusals), None) or check_failed_plan(candidate, context, resting)


def check_needs_surge(candidate: Candidate, context: EvictionContext) -> Refusal | None:
    """This kind of move must start the replacement first, and the pod does not allow that.

    That applies to plans for an overloaded node, and to all plans without the extender.

    What to do: Run `bayplan explain pod` to see why the replacement cannot start first.
    """
    if candidate.surge:
        return None
    if context.unreserved or context.policy.steers_by_webhook:
        return Refusal(NEEDS_SURGE, "without the extender, a plan moves pods only by surges")
    if context.purpose == RELIEF and context.policy.eviction.only_safe_moves:
        return Refusal(NEEDS_SURGE, "a plan for an overloaded node moves pods only by surges")
    return None


def longest_grace(context: EvictionContext) -> tuple[str, float]:
    """Return the setting that bounds the grace periods in a plan, and its seconds."""
    plan = context.policy.plan
    if context.purpose == RULE and plan.wait_for_slow_pods > plan.max_grace:
        return "plan.waitForSlowPods", plan.wait_for_slow_pods
    return "plan.maxGrace", plan.max_grace


def check_max_grace(candidate: Candidate, context: EvictionContext) -> Refusal | None:
    """The pod's grace period is too long for a plan to wait for it.

    The longest is `plan.maxGrace`, or `plan.waitForSlowPods` in a plan for a Pending pod.

    What to do: Shorten `terminationGracePeriodSeconds`, or raise the setting that the message names.

    The whole plan would wait for the pod while it holds its reservations.
    """
    grace = candidate.pod.grace_seconds
    setting, most = longest_grace(context)
    if grace <= most or moves_as_job(candidate.pod, context):
        return None
    message = (
        f"{candidate.pod} has a grace period of {format_duration(grace)}, but {setting} is {format_duration(most)}"
    )
    return Refusal(MAX_GRACE, message)


def check_failed_plan(
    candidate: Candidate, context: EvictionContext, resting: Mapping[WorkloadOnNode, float]
) -> Refusal | None:
    """Refuse the moves of recently failed plans, so that the same plan is not retried endlessly."""
    ref = context.ref(candidate)
    left = resting.get((ref, candidate.node), context.now) - context.now
    if left <= 0:
        return None
    message = f"a plan that moved {ref} off {candidate.node} failed: in cool-down for another {format_duration(left)}"
    return Refusal(FAILED_PLAN, message)


PLAN_CHECKS: Final = (
    *SAFETY_CHECKS,
    SafetyCheck(MAX_GRACE, check_max_grace, reads=Reads.POD, remedy="raise `plan.maxGrace`"),
    SafetyCheck(NEEDS_SURGE, check_needs_surge, traits=Trait.LIFTED_BY_SURGE),
)
CHECK_NAMED: Final[Mapping[str, SafetyCheck]] = {check.name: check for check in PLAN_CHECKS}
