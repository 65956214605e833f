"""Says what Bayplan is waiting for: one line for each overloaded node, missed objective, Pending pod and new policy.

A line names the trouble. It then says what happens next and about when, or why nothing will. `bayplan status`,
`bayplan explain` and the web UI all show these lines. No decision reads them.

A time is stated only where a clock decides it: the wait for an overload or a miss to last, a rate limit or cool-down,
the next search for a cure, and the delivery of a policy. What helps a Pending pod depends on searches still to come.
"""

import math
import re
from collections.abc import Iterable, Iterator, Mapping
from typing import Final

from policies.explain.next_steps import (
    ASK_DOCTOR,
    AWAITS_POLICY,
    HALTS,
    LONGEST_CAUSE,
    MINUTE,
    NextStep,
    Wait,
    because_of,
    lacks_data,
    roughly,
    why_halted,
)
from policies.explain.node_waits import node_lines
from policies.explain.objective_waits import objective_lines, slo_lines, slo_misses
from policies.explain.situation import Situation
from policies.model.policy import Policy
from policies.plans.node_bound_pods import tie_of
from policies.plans.unreserved import why_out_of_reach
from policies.scope import PodScope
from policies.values.formatting import format_duration, shorten
from policies.values.pods import Pod
from policies.values.status import STALE, State

_KUBELET_SYNCS_WITHIN: Final = 90.0  # seconds; it syncs a mounted ConfigMap every 60 to 90 s
POLICY_ARRIVES_WITHIN: Final = 120.0  # seconds; after that, a policy is overdue
MOST_SUBJECTS: Final = 50  # nodes that get a line in the list for a cluster, and as many pods
_FIRST_ATTEMPT: Final = 30.0  # seconds in which it is normal that the scheduler has not tried a new pod
_NEXT_POD_REASON: Final = re.compile(r"; (?=\S+/\S+: )")
_ABOUT_ONE_POD: Final = re.compile(r"\S+/\S+: ")


def list_waits(
    situation: Situation,
    *,
    loads: Mapping[str, Mapping[str, float]],
    services: Iterable[str],
    pods: Iterable[Pod],
) -> list[Wait]:
    """Return the lines for the policy and for those of the given subjects that are in trouble, most urgent first.

    `loads` has each node's scores by resource. They are empty for a node whose load the caller cannot read. A new
    policy comes first, because it changes what the other lines mean.
    """
    services = set(services)
    saturated, overloaded = node_lines(situation, loads)
    return [
        *_policy_lines(situation),
        *objective_lines(situation, services),
        *slo_lines(situation, services),
        *saturated,
        *(Wait("pod", str(pod), f"{pod} is Pending", _next_for_pod(situation, pod)) for pod in _pending(pods)),
        *overloaded,
    ]


def list_cluster_waits(
    situation: Situation, *, loads: Mapping[str, Mapping[str, float]], pods: Iterable[Pod]
) -> list[Wait]:
    """Return the lines for a whole cluster. `loads` needs only the busiest nodes, and is empty if none is known."""
    is_measured = any(loads.values())
    if not is_measured:
        loads = {node: {} for node in situation.reported.overloads}
    # Every rollout has pods that the scheduler is about to place. They are no trouble.
    stuck = (
        pod for pod in pods if pod.unschedulable_since is not None or situation.now - pod.created_at >= _FIRST_ATTEMPT
    )
    services = [*situation.tolerances.services, *slo_misses(situation)]
    waits = list_waits(situation, loads=loads, services=services, pods=_pending(stuck)[:MOST_SUBJECTS])
    # Without metrics no node looks overloaded. An empty list would then read as "all is well".
    if situation.policy.signals.resources and lacks_data(situation) and not is_measured:
        waits.insert(0, Wait("node", "", "", NextStep(HALTS[State.BLIND])))
    return waits


def _pending(pods: Iterable[Pod]) -> list[Pod]:
    """Return the pods that wait for a node, the most important first."""
    pending = [pod for pod in pods if pod.node is None and not pod.ended and not pod.terminating]
    return sorted(pending, key=lambda pod: (-pod.priority, pod.created_at, str(pod)))


# ---------------------------------------------------------------------- a new policy


def _policy_lines(situation: Situation) -> Iterator[Wait]:
    reported = situation.reported
    if reported.state == State.POLICY_REJECTED:
        rejected = f"The descheduler rejected the new policy, so nothing moves. {ASK_DOCTOR}"
        yield Wait("policy", "", "", because_of(reported.state, rejected))
    elif situation.awaits_policy:
        yield Wait("policy", "", "", _next_for_policy(situation))


def _next_for_policy(situation: Situation) -> NextStep:
    reported = situation.reported
    changed_at = situation.policy_changed_at
    if reported.state == STALE:
        return NextStep(f"The new policy takes effect once the descheduler runs again. {ASK_DOCTOR}")
    if changed_at is not None and (reported.cycle_at or 0.0) > changed_at + POLICY_ARRIVES_WITHIN:
        age = roughly(situation.now - changed_at)
        return NextStep(f"The policy was changed {age} ago, but the descheduler still uses another one. {ASK_DOCTOR}")
    if changed_at is None or reported.interval is None:
        return NextStep("A new policy is on its way. That takes up to 2 min, or until a CronJob's next run.")
    seconds = max(0.0, changed_at + _KUBELET_SYNCS_WITHIN - situation.now) + reported.interval
    latest = format_duration(math.ceil(seconds / MINUTE) * MINUTE)
    return NextStep(f"A new policy is on its way to the descheduler. It should take effect within {latest}.", seconds)


# ---------------------------------------------------------------------- Pending pods


def _next_for_pod(situation: Situation, pod: Pod) -> NextStep:
    plan = situation.plan
    if plan is not None and any(step.uid == pod.uid for step in plan.entries):
        done = plan.progress.moved + plan.progress.evicted
        return NextStep(f"Plan {plan.name} is making room for it ({done} of {len(plan.disruptions)} moves done).")
    if pod.gated:
        return NextStep("It is not scheduled until its scheduling gates are removed.")
    if pod.unschedulable_since is None:
        return NextStep(f"It waits for {pod.scheduler_name} to look for a node.")
    if not situation.awaits_policy and (why := _why_never_planned(situation, pod)):
        return NextStep(f"Bayplan will not make room for it: {why}.")
    return why_halted(situation) or _search_for_room(situation, pod)


def _why_never_planned(situation: Situation, pod: Pod) -> str | None:
    policy = situation.policy
    scope = PodScope.under(policy, situation.own_namespace, observing=True)
    out_of_reach = None if policy.plan.trigger == "off" else why_out_of_reach(pod, policy, scope)
    return out_of_reach or why_no_room_is_made(pod, policy)


def why_no_room_is_made(pod: Pod, policy: Policy, *, by_enforce: bool = True) -> str | None:
    """Return the setting by which no plan for a pod is carried out, leaving out `enforce` unless `by_enforce`."""
    if policy.plan.trigger == "off":
        return "plan.trigger is off"
    if policy.plan.mode == "observe":
        return "it only shows plans (plan.mode is observe)"
    # A pod that is tied to its node needs only the pods in its way to be in `enforce`.
    namespace = None if tie_of(pod, policy) else pod.namespace
    acts = policy.moves_pods if namespace is None else policy.acts_in(namespace)
    return f"it only observes ({policy.why_observing(namespace)})" if by_enforce and not acts else None


def _search_for_room(situation: Situation, pod: Pod) -> NextStep:
    reported = situation.reported
    if situation.awaits_policy:
        return AWAITS_POLICY
    if situation.plan is not None:
        return NextStep(f"Bayplan looks for room once plan {situation.plan.name} has ended.")
    # A reason from before the pod existed is about other pods.
    is_current = (reported.no_plan_at or 0.0) >= pod.created_at
    why = _reason_for(pod, reported.no_plan) if reported.no_plan and is_current else None
    if why is None:
        return NextStep("Bayplan checks whether moving other pods would help.")
    if why.startswith("larger than "):
        return NextStep("It is too large for every node that it may run on, so moving other pods cannot help.")
    return NextStep(f"The last search for room gave no plan: {shorten(why.rstrip('.') + '.', LONGEST_CAUSE)}")


def _reason_for(pod: Pod, no_plan: str) -> str | None:
    """Return what the reason for having no plan says about this pod, or None if it is about other pods."""
    for reason in _NEXT_POD_REASON.split(no_plan):
        if reason.startswith(f"{pod}: "):
            return reason.removeprefix(f"{pod}: ")
    # Any other reason is about the whole search. It may name pods too, such as one that is in the way.
    return None if _ABOUT_ONE_POD.match(no_plan) else no_plan
