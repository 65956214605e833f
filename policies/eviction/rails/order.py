"""Defines the order in which rails are checked, and how the rails differ for plans.

The first refusal is the one reported. Broad and permanent reasons come before narrow and transient ones, so that an
operator sees the reason that will still hold tomorrow.

Plans pass the same rails with the values of `plan.eviction`, plus `max-grace` and `failed-plan`. A plan's evictions
need no lasting overload and no destination search, because the solver chooses them and its solution is checked
separately.
"""

import inspect
import math
from collections.abc import Callable, Mapping
from dataclasses import dataclass, replace
from types import MappingProxyType
from typing import Final, TypeAlias

from policies.eviction.context import EvictionContext
from policies.eviction.rails.cluster import (
    LEDGER,
    NO_EXTENDER,
    PAUSED,
    POLICY_REJECTED,
    READABLE,
    UNUSABLE_NODES,
    check_extender,
    check_ledger,
    check_paused,
    check_policy_rejected,
    check_readable,
    check_unusable_nodes,
)
from policies.eviction.rails.failed_starts import (
    FAILED_REPLACEMENT,
    FAILED_SURGE,
    PODS_NOT_STARTING,
    check_failed_replacement,
    check_failed_surge,
    check_pods_not_starting,
)
from policies.eviction.rails.history import (
    BACK_OFF,
    COOL_DOWN,
    IN_FLIGHT,
    JUST_MOVED,
    RECORDED,
    REFUSED_LATELY,
    RESTING,
    STARTING,
    check_back_off,
    check_cool_down,
    check_in_flight,
    check_just_moved,
    check_recorded,
    check_refused_lately,
    check_resting,
    check_starting,
)
from policies.eviction.rails.limits import (
    LIMITS,
    PDB,
    PER_CYCLE,
    WINDOW,
    check_limits,
    check_pdb,
    check_per_cycle,
    check_window,
)
from policies.eviction.rails.pod import (
    BARE,
    COMPLETED,
    CRITICAL,
    DAEMON_SET,
    DETACHED,
    JOB,
    PENDING,
    POD_GROUP,
    PROTECTED,
    SCOPE,
    STATIC,
    TERMINATING,
    VETOES,
    check_bare,
    check_completed,
    check_critical,
    check_daemon_set,
    check_detached,
    check_job,
    check_pending,
    check_pod_group,
    check_protected,
    check_scope,
    check_static,
    check_terminating,
    check_vetoes,
)
from policies.eviction.rails.storage import (
    CLAIMS,
    DEVICE_CLAIMS,
    LOCAL_STORAGE,
    NODE_BOUND_VOLUME,
    STATEFUL_SET,
    check_claims,
    check_device_claims,
    check_local_storage,
    check_node_bound_volume,
    check_stateful_set,
)
from policies.eviction.rails.surge import NO_SURGE, check_no_surge
from policies.eviction.rails.workload import (
    MIN_AGE,
    READY_FLOOR,
    REVISION,
    ROLLOUT,
    SOURCE_NODE,
    STATEFUL_SET_ORDER,
    TEMPLATE,
    check_min_age,
    check_ready_floor,
    check_revision,
    check_rollout,
    check_source_node,
    check_stateful_set_order,
    check_template,
)
from policies.model.policy import Policy
from policies.values.cluster import WorkloadRef
from policies.values.evictions import Action, Candidate, Refusal
from policies.values.formatting import format_duration


@dataclass(frozen=True, slots=True)
class Rail:
    """A safety check, with its name and its documentation for operators.

    The name appears in logs, events, metrics and the reference.
    """

    name: str
    check: Callable[[Candidate, EvictionContext], Refusal | None]
    prose: str


def _rail(name: str, check: Callable[[Candidate, EvictionContext], Refusal | None]) -> Rail:
    # Checks run for every pod of a plan, by position, so they skip the wrapper that accepts old keywords.
    return Rail(name, inspect.unwrap(check), inspect.cleandoc(check.__doc__ or ""))


# Cluster-wide stops. The report's state shows whichever of them holds, with or without a candidate.
CLUSTER_RAILS: Final[tuple[Rail, ...]] = (
    _rail(PAUSED, check_paused),
    _rail(POLICY_REJECTED, check_policy_rejected),
    _rail(READABLE, check_readable),
    _rail(LEDGER, check_ledger),
    _rail(UNUSABLE_NODES, check_unusable_nodes),
    _rail(PODS_NOT_STARTING, check_pods_not_starting),
    _rail(NO_EXTENDER, check_extender),
)

RAILS: Final[tuple[Rail, ...]] = (
    *CLUSTER_RAILS,
    # The pod's kind and state.
    _rail(STATIC, check_static),
    _rail(DAEMON_SET, check_daemon_set),
    _rail(CRITICAL, check_critical),
    _rail(PROTECTED, check_protected),
    _rail(SCOPE, check_scope),
    _rail(BARE, check_bare),
    _rail(POD_GROUP, check_pod_group),
    _rail(JOB, check_job),
    _rail(COMPLETED, check_completed),
    _rail(TERMINATING, check_terminating),
    _rail(PENDING, check_pending),
    _rail(DETACHED, check_detached),
    # Annotations.
    _rail(VETOES, check_vetoes),
    # Storage and devices.
    _rail(LOCAL_STORAGE, check_local_storage),
    _rail(CLAIMS, check_claims),
    _rail(NODE_BOUND_VOLUME, check_node_bound_volume),
    _rail(DEVICE_CLAIMS, check_device_claims),
    _rail(STATEFUL_SET, check_stateful_set),
    # The state of its node and workload.
    _rail(SOURCE_NODE, check_source_node),
    _rail(ROLLOUT, check_rollout),
    _rail(REVISION, check_revision),
    _rail(TEMPLATE, check_template),
    _rail(STATEFUL_SET_ORDER, check_stateful_set_order),
    _rail(NO_SURGE, check_no_surge),
    _rail(READY_FLOOR, check_ready_floor),
    _rail(MIN_AGE, check_min_age),
    # Recent evictions.
    _rail(RECORDED, check_recorded),
    _rail(FAILED_SURGE, check_failed_surge),
    _rail(REFUSED_LATELY, check_refused_lately),
    _rail(IN_FLIGHT, check_in_flight),
    _rail(FAILED_REPLACEMENT, check_failed_replacement),
    _rail(STARTING, check_starting),
    _rail(COOL_DOWN, check_cool_down),
    _rail(JUST_MOVED, check_just_moved),
    _rail(BACK_OFF, check_back_off),
    _rail(RESTING, check_resting),
    # Budgets.
    _rail(WINDOW, check_window),
    _rail(PER_CYCLE, check_per_cycle),
    _rail(LIMITS, check_limits),
    _rail(PDB, check_pdb),
)

# The rails that do not apply to each kind of action. A new rail applies to all of them.
WAIVED: Final[Mapping[Action, frozenset[str]]] = {
    Action.MOVE: frozenset(),
    Action.RESTART: frozenset({PENDING, COOL_DOWN, JUST_MOVED}),
    # A pod that has ended serves nobody, and no replacement has to start.
    Action.CLEAN_UP: frozenset(
        {PODS_NOT_STARTING, COMPLETED, PENDING, NODE_BOUND_VOLUME, DEVICE_CLAIMS, ROLLOUT, REVISION, TEMPLATE}
        | {STATEFUL_SET_ORDER, READY_FLOOR, MIN_AGE, FAILED_SURGE, IN_FLIGHT, FAILED_REPLACEMENT, STARTING}
        | {COOL_DOWN, JUST_MOVED, PER_CYCLE, PDB}
    ),
}
# These wait for a workload to recover, which is what restarting an unready pod is for. `back-off` takes their place.
WAIVED_IF_UNREADY: Final = frozenset({FAILED_REPLACEMENT, STARTING})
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


MAX_GRACE: Final = "max-grace"
FAILED_PLAN: Final = "failed-plan"

WorkloadOnNode: TypeAlias = tuple[WorkloadRef | None, str]
"""A workload, and the node from which a plan would have moved one of its pods."""
_NO_COOL_DOWNS: Final[Mapping[WorkloadOnNode, float]] = MappingProxyType({})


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
