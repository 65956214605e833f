"""The table of rails, in the order in which they are checked and with their traits, and how they differ for plans.

The first refusal is the one reported. Broad and permanent reasons come before narrow and transient ones, so that an
operator sees the reason that will still hold tomorrow.

Plans pass the same rails with the values of `plan.eviction`, plus `max-grace` and `failed-plan`. A plan's evictions
need no lasting overload and no destination search, because the solver chooses them and its solution is checked
separately.
"""

import inspect
import math
from collections.abc import Callable, Mapping
from dataclasses import KW_ONLY, dataclass, replace
from enum import Flag, IntEnum, auto
from types import MappingProxyType
from typing import Final, TypeAlias

from policies.eviction.context import EvictionContext
from policies.eviction.rails import cluster, failed_starts, history, limits, pod, storage, surge, workload
from policies.model.policy import Policy
from policies.scope import EXCLUDED
from policies.values.cluster import WorkloadRef
from policies.values.evictions import Action, Candidate, Refusal
from policies.values.formatting import format_duration

MAX_GRACE: Final = "max-grace"
FAILED_PLAN: Final = "failed-plan"
_USUAL_LIFETIME: Final = 7 * 86400.0  # pods are expected to outgrow a shorter minPodAge

WorkloadOnNode: TypeAlias = tuple[WorkloadRef | None, str]
"""A workload, and the node from which a plan would have moved one of its pods."""
_NO_COOL_DOWNS: Final[Mapping[WorkloadOnNode, float]] = MappingProxyType({})


class Hold(IntEnum):
    """For how long a rail's refusal holds."""

    PACE = auto()  # it decides when pods move, not whether
    BRIEF = auto()  # it passes by itself, usually within minutes
    LONG = auto()  # it passes by itself, but may take days
    OPEN_ENDED = auto()  # it passes if the pod ends or a fault is mended
    LASTING = auto()  # it takes a change to the pod, its workload or the policy


class Reads(IntEnum):
    """What a rail needs to know besides the policy, for callers that have not read the whole cluster."""

    POD = auto()  # enough to refuse, although other objects may add reasons
    OTHER = auto()
    WORKLOAD = auto()
    SIBLINGS = auto()


class Waived(Flag):
    """The kinds of eviction to which a rail does not apply."""

    NEVER = 0
    RESTART = auto()
    UNREADY_RESTART = auto()  # such a rail waits for a recovery, which is what the restart is for
    CLEAN_UP = auto()  # a pod that has ended serves nobody, and no replacement has to start


@dataclass(frozen=True, slots=True)
class Rail:
    """A safety check, with its documentation for operators and its traits.

    The name appears in logs, events, metrics and the reference. `lasts` tells whether a refusal is `LASTING` after all.
    A rail that is `lifted_by_surge` protects against a gap, which a surge does not leave.
    """

    name: str
    check: Callable[[Candidate, EvictionContext], Refusal | None]
    prose: str = ""
    _: KW_ONLY
    hold: Hold = Hold.LASTING
    lasts: Callable[[Candidate, EvictionContext], bool] | None = None
    reads: Reads = Reads.OTHER
    waived: Waived = Waived.NEVER
    lifted_by_surge: bool = False

    def __post_init__(self) -> None:
        """Take the check's docstring as the documentation."""
        object.__setattr__(self, "prose", self.prose or inspect.cleandoc(self.check.__doc__ or ""))
        # Checks run for every pod of a plan, by position, so they skip the wrapper that accepts old keywords.
        object.__setattr__(self, "check", inspect.unwrap(self.check))

    def hold_on(self, candidate: Candidate, context: EvictionContext) -> Hold:
        """Return for how long this rail's refusal of a candidate holds."""
        return Hold.LASTING if self.lasts is not None and self.lasts(candidate, context) else self.hold


def _veto_never_expires(candidate: Candidate, context: EvictionContext) -> bool:
    return pod.check_vetoes(replace(candidate, pod=replace(candidate.pod, started_at=-math.inf)), context) is not None


def _has_too_few_replicas(candidate: Candidate, context: EvictionContext) -> bool:
    owner = context.workload(candidate)
    return owner is None or (owner.wanted or 0) <= context.policy.eviction.min_ready_replicas


_BRIEF, _PACE, _CLEAN_UP = Hold.BRIEF, Hold.PACE, Waived.CLEAN_UP

# Cluster-wide stops. The report's state shows whichever of them holds, with or without a candidate.
CLUSTER_RAILS: Final[tuple[Rail, ...]] = (
    Rail(cluster.PAUSED, cluster.check_paused, hold=_PACE),
    Rail(cluster.POLICY_REJECTED, cluster.check_policy_rejected, hold=_PACE),
    Rail(cluster.READABLE, cluster.check_readable, hold=Hold.OPEN_ENDED),
    Rail(cluster.LEDGER, cluster.check_ledger, hold=_PACE),
    Rail(cluster.UNUSABLE_NODES, cluster.check_unusable_nodes, hold=_PACE),
    Rail(failed_starts.PODS_NOT_STARTING, failed_starts.check_pods_not_starting, hold=_PACE, waived=_CLEAN_UP),
    Rail(cluster.NO_EXTENDER, cluster.check_extender, hold=_PACE),
)

RAILS: Final[tuple[Rail, ...]] = (
    *CLUSTER_RAILS,
    # The pod's kind and state.
    Rail(pod.STATIC, pod.check_static),
    Rail(pod.DAEMON_SET, pod.check_daemon_set),
    Rail(pod.CRITICAL, pod.check_critical, reads=Reads.POD),
    Rail(pod.PROTECTED, pod.check_protected, reads=Reads.POD),
    Rail(pod.SCOPE, pod.check_scope),
    Rail(pod.BARE, pod.check_bare),
    Rail(pod.POD_GROUP, pod.check_pod_group),
    Rail(pod.JOB, pod.check_job, hold=Hold.OPEN_ENDED, reads=Reads.POD),
    Rail(pod.COMPLETED, pod.check_completed, waived=_CLEAN_UP),
    Rail(pod.TERMINATING, pod.check_terminating),
    Rail(pod.PENDING, pod.check_pending, hold=_BRIEF, waived=Waived.RESTART | _CLEAN_UP),
    Rail(pod.DETACHED, pod.check_detached, hold=_BRIEF),
    # Annotations.
    Rail(pod.VETOES, pod.check_vetoes, hold=Hold.LONG, lasts=_veto_never_expires, reads=Reads.POD),
    # Storage and devices.
    Rail(storage.LOCAL_STORAGE, storage.check_local_storage, reads=Reads.POD),
    Rail(storage.CLAIMS, storage.check_claims, reads=Reads.POD),
    Rail(storage.NODE_BOUND_VOLUME, storage.check_node_bound_volume, waived=_CLEAN_UP),
    Rail(storage.DEVICE_CLAIMS, storage.check_device_claims, reads=Reads.POD, waived=_CLEAN_UP),
    Rail(storage.STATEFUL_SET, storage.check_stateful_set),
    # The state of its node and workload.
    Rail(
        workload.SOURCE_NODE,
        workload.check_source_node,
        hold=_PACE,
        # A drain ends, and series may appear.
        lasts=lambda candidate, context: context.view.left_out.get(candidate.node) == EXCLUDED,
    ),
    Rail(
        workload.ROLLOUT,
        workload.check_rollout,
        hold=_BRIEF,
        lasts=lambda candidate, context: context.workload(candidate) is None,  # an unknown kind stays unknown
        reads=Reads.WORKLOAD,
        waived=_CLEAN_UP,
    ),
    Rail(workload.REVISION, workload.check_revision, waived=_CLEAN_UP),
    Rail(workload.TEMPLATE, workload.check_template, waived=_CLEAN_UP),
    Rail(workload.STATEFUL_SET_ORDER, workload.check_stateful_set_order, hold=_BRIEF, waived=_CLEAN_UP),
    Rail(surge.NO_SURGE, surge.check_no_surge, hold=_PACE),
    Rail(
        workload.READY_FLOOR,
        workload.check_ready_floor,
        hold=_BRIEF,
        lasts=_has_too_few_replicas,
        reads=Reads.SIBLINGS,
        waived=_CLEAN_UP,
        lifted_by_surge=True,
    ),
    Rail(
        workload.MIN_AGE,
        workload.check_min_age,
        hold=_BRIEF,
        lasts=lambda _, context: context.policy.eviction.min_pod_age > _USUAL_LIFETIME,
        waived=_CLEAN_UP,
    ),
    # Recent evictions.
    Rail(history.RECORDED, history.check_recorded, hold=_BRIEF),
    Rail(failed_starts.FAILED_SURGE, failed_starts.check_failed_surge, hold=_BRIEF, waived=_CLEAN_UP),
    Rail(history.REFUSED_LATELY, history.check_refused_lately, hold=_BRIEF),
    Rail(history.IN_FLIGHT, history.check_in_flight, hold=_PACE, reads=Reads.WORKLOAD, waived=_CLEAN_UP),
    Rail(
        failed_starts.FAILED_REPLACEMENT,
        failed_starts.check_failed_replacement,
        hold=_BRIEF,
        reads=Reads.SIBLINGS,
        waived=Waived.UNREADY_RESTART | _CLEAN_UP,
    ),
    Rail(
        history.STARTING,
        history.check_starting,
        hold=_PACE,
        reads=Reads.SIBLINGS,
        waived=Waived.UNREADY_RESTART | _CLEAN_UP,
    ),
    Rail(
        history.COOL_DOWN, history.check_cool_down, hold=_BRIEF, reads=Reads.WORKLOAD, waived=Waived.RESTART | _CLEAN_UP
    ),
    Rail(history.JUST_MOVED, history.check_just_moved, hold=_BRIEF, waived=Waived.RESTART | _CLEAN_UP),
    Rail(history.BACK_OFF, history.check_back_off, hold=_PACE),
    Rail(history.RESTING, history.check_resting, hold=_PACE),
    # Budgets.
    Rail(limits.WINDOW, limits.check_window, hold=_PACE),
    Rail(limits.PER_CYCLE, limits.check_per_cycle, hold=_PACE, waived=_CLEAN_UP),
    Rail(
        limits.LIMITS,
        limits.check_limits,
        hold=_PACE,
        lasts=lambda candidate, context: any(not limit.max for limit, _ in limits.limits_for(candidate, context)),
    ),
    Rail(
        limits.PDB, limits.check_pdb, hold=_BRIEF, lasts=limits.pdb_never_allows, waived=_CLEAN_UP, lifted_by_surge=True
    ),
)


def _waived(kind: Waived) -> frozenset[str]:
    return frozenset(rail.name for rail in RAILS if kind in rail.waived)


WAIVED: Final[Mapping[Action, frozenset[str]]] = {
    Action.MOVE: frozenset(),
    Action.RESTART: _waived(Waived.RESTART),
    Action.CLEAN_UP: _waived(Waived.CLEAN_UP),
}
WAIVED_IF_UNREADY: Final = _waived(Waived.UNREADY_RESTART)
_UNREADY_RESTART: Final = WAIVED[Action.RESTART] | WAIVED_IF_UNREADY
_RAILS_WITHOUT: Final = {
    waived: tuple(rail for rail in RAILS if rail.name not in waived) for waived in (*WAIVED.values(), _UNREADY_RESTART)
}


def waived_for(candidate: Candidate) -> frozenset[str]:
    """Return the names of the rails that do not apply to a candidate's kind of action."""
    stuck = candidate.action is Action.RESTART and not candidate.pod.ready
    return _UNREADY_RESTART if stuck else WAIVED[candidate.action]


def rails_for(candidate: Candidate) -> tuple[Rail, ...]:
    """Return the rails that apply to a candidate's kind of action, in order."""
    return _RAILS_WITHOUT[waived_for(candidate)]


def first_refusal(candidate: Candidate, context: EvictionContext) -> Refusal | None:
    """Return the refusal of the first rail that protects the candidate, or None if no rail does."""
    for rail in rails_for(candidate):
        if (refusal := rail.check(candidate, context)) is not None:
            return refusal
    return None


def first_halt(candidate: Candidate, context: EvictionContext) -> Refusal | None:
    """Return the first refusal from the cluster-wide rails, or None."""
    return next(filter(None, (rail.check(candidate, context) for rail in CLUSTER_RAILS)), None)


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
    most = context.policy.plan.eviction.victims_per_workload
    return replace(
        context,
        policy=under_plan_rules(context.policy),
        section="plan.eviction",
        per_workload=math.inf if most == "any" else most,
    )


def first_plan_refusal(
    candidate: Candidate, context: EvictionContext, *, resting: Mapping[WorkloadOnNode, float] = _NO_COOL_DOWNS
) -> Refusal | None:
    """Return why a plan must not disrupt a pod, or None if it may. `context` comes from `under_plan`.

    `resting` maps each (workload, node) pair of a failed plan to the end of its cool-down.
    """
    refusal = first_refusal(candidate, context)
    return refusal or check_max_grace(candidate, context) or check_failed_plan(candidate, context, resting)


def check_max_grace(candidate: Candidate, context: EvictionContext) -> Refusal | None:
    """Refuse pods with a long grace period: the whole plan would wait for them while holding its reservations."""
    grace, most = candidate.pod.grace_seconds, context.policy.plan.max_grace
    if grace <= most:
        return None
    message = (
        f"{candidate.pod} has a grace period of {format_duration(grace)}, but plan.maxGrace is {format_duration(most)}"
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


PLAN_RAILS: Final = (*RAILS, Rail(MAX_GRACE, check_max_grace, reads=Reads.POD))
