"""Checks about the state of a pod's workload, its template, its gateway and its node."""

from typing import Final

from policies.eviction.checks import max_in_flight
from policies.eviction.checks.checkpoints import moves_as_job
from policies.eviction.checks.stateful import is_single, opts_in
from policies.eviction.context import EvictionContext
from policies.feasibility.replacement import replacement_scheduler
from policies.model.policy import Policy
from policies.scope import scheduler_by_enrolment
from policies.values import cluster
from policies.values.cluster import Workload, WorkloadRef
from policies.values.evictions import Action, Candidate, Refusal, Scope
from policies.values.formatting import format_count, format_duration
from policies.values.gateways import GATEWAYS
from policies.values.pods import MOVE_FOR_LOAD, Pod
from policies.values.surges import SURGE
from policies.values.templates import PodTemplate
from policies.values.workload_kinds import traits_of

SOURCE_NODE: Final = "source-node"


def check_source_node(candidate: Candidate, context: EvictionContext) -> Refusal | None:
    """The pod's node is not Ready, is being drained or removed, or is in `scope.excludeNodes`.

    What to do: If the node is excluded by mistake, narrow that list.

    A cordon, a deletion, or a Cluster Autoscaler or Karpenter taint marks a drain.
    """
    known = candidate.node in context.cluster.nodes
    why = context.view.unusable.get(candidate.node) if known else "not known"
    return None if why is None else Refusal(SOURCE_NODE, f"node {candidate.node} is {why}", Scope.NODE)


ROLLOUT: Final = "rollout"


def check_rollout(candidate: Candidate, context: EvictionContext) -> Refusal | None:
    """The workload is rolling out or scaling, or Bayplan does not know its kind.

    What to do: Add a custom kind, such as a CloneSet, to `eviction.scalableOwners`.

    A custom owner is stable when its `scale` subresource shows the desired replicas, and its pods share one
    `controller-revision-hash`.

    A kind that shares its name with a built-in one, such as OpenKruise's StatefulSet, cannot be listed.
    """
    workload = context.workload(candidate)
    if workload is None:
        ref = context.ref(candidate)
        return Refusal(ROLLOUT, f"the state of {ref} is unknown{_cause(ref, context)}", Scope.WORKLOAD)
    # A Deployment seems to be scaling until it has replaced a detached pod.
    if workload.rollout is None or max_in_flight.wave_of(candidate, context):
        return None
    return Refusal(ROLLOUT, f"{workload.ref} is in a rollout: {workload.rollout}", Scope.WORKLOAD)


def _cause(ref: WorkloadRef | None, context: EvictionContext) -> str:
    if ref is None or ref.kind in cluster.BUILT_IN:
        return ""
    if all(owner.kind != ref.kind for owner in context.policy.eviction.scalable_owners):
        return ": eviction.scalableOwners does not list its kind"
    cause = context.cluster.unreadable.get(ref.kind + cluster.SCALE)
    return ": its scale subresource was not read" if cause is None else f"; first failure for this kind: {cause}"


REVISION: Final = "revision"
REVISION_LABEL: Final = "controller-revision-hash"


def check_revision(candidate: Candidate, context: EvictionContext) -> Refusal | None:
    """The StatefulSet would recreate the pod with another revision.

    This happens with `OnDelete`, a partition or an ongoing rollback.

    What to do: Finish the StatefulSet's update.
    """
    workload = context.workload(candidate)
    if workload is None or not traits_of(workload.ref).ordered:
        return None
    runs = candidate.pod.labels.get(REVISION_LABEL)
    next_one = workload.update_revision
    if runs is not None and runs == next_one:
        return None
    return Refusal(
        REVISION, f"the pod runs revision {runs or 'unknown'} but would come back as {next_one or 'unknown'}"
    )


STATEFUL_SET_ORDER: Final = "stateful-set-order"


def check_stateful_set_order(candidate: Candidate, context: EvictionContext) -> Refusal | None:
    """Another pod of the StatefulSet must go first, or is missing, terminating or not Ready.

    Bayplan starts with the highest ordinal that should move.

    What to do: If this lasts, run `bayplan explain pod` for the other pod.

    A protected candidate blocks lower ordinals.
    """
    workload = context.workload(candidate)
    if workload is None or not traits_of(workload.ref).ordered:
        return None
    others = context.siblings(candidate)
    unready = sorted(pod.name for pod in others if not pod.ready or pod.terminating)
    if unready:
        return Refusal(STATEFUL_SET_ORDER, f"{unready[0]} of {workload.ref} is not Ready")
    if workload.wanted is None or len(others) + 1 < workload.wanted:
        wanted = "an unknown number" if workload.wanted is None else workload.wanted
        message = f"{workload.ref} has {format_count(len(others) + 1, 'live pod')}, expected {wanted}"
        return Refusal(STATEFUL_SET_ORDER, message)
    first = max((pod for pod in others if pod.uid in context.proposed), key=_ordinal, default=candidate.pod)
    if _ordinal(first) <= _ordinal(candidate.pod):
        return None
    return Refusal(
        STATEFUL_SET_ORDER, f"{first.name} is also a candidate and must be evicted before {candidate.pod.name}"
    )


def _ordinal(pod: Pod) -> int:
    digits = pod.name.rpartition("-")[2]
    return int(digits) if digits.isdecimal() else -1


READY_FLOOR: Final = "ready-floor"


def check_ready_floor(candidate: Candidate, context: EvictionContext) -> Refusal | None:
    """The eviction would leave fewer than `eviction.minReadyReplicas` Ready replicas.

    This check passes if the replacement starts first, so the message also says why it cannot.

    What to do: Fix that cause, run more replicas, or lower `eviction.minReadyReplicas`.

    Terminating pods and victims do not count as Ready. Evicting an unready pod does not reduce the number, so it
    passes, unless the pod would be moved for load or by a plan.
    """
    if not candidate.pod.ready and context.policy.serves_every_scheduler(candidate.rule):
        return None
    if context.policy.eviction.descheduler_annotations.release(candidate.pod.annotations):
        return None
    floor = context.policy.eviction.min_ready_replicas
    left = context.ready_siblings(candidate)
    if left < floor and max_in_flight.is_paced_plan(context):
        # Its outright evictions wait until its surges have succeeded.
        ready = context.view.ready_in(context.ref(candidate))
        left += sum(victim.candidate.surge and victim.candidate.pod.uid in ready for victim in context.victims)
    if left >= floor or candidate.surge or moves_as_job(candidate.pod, context):
        return None
    ref = context.ref(candidate)
    setting = f"{context.section_of('min_ready_replicas')}.minReadyReplicas"
    replicas = format_count(left, "Ready replica")
    return Refusal(READY_FLOOR, f"{replicas} of {ref} would be left, but {setting} is {floor}")


JUST_MISPLACED: Final = "just-misplaced"
MIN_AGE: Final = "min-age"


def check_min_age(candidate: Candidate, context: EvictionContext) -> Refusal | None:
    """The pod became Ready less than `eviction.minPodAge` ago.

    Its usage during warm-up is not representative.

    What to do: Wait.

    Acting on that usage can cause eviction loops. To be restarted, an unready pod must have been on its node for that
    long.
    """
    pod = candidate.pod
    least = context.policy.eviction.min_pod_age
    stuck = candidate.action is Action.RESTART and not pod.ready
    times = (pod.created_at, pod.bound_at) if stuck else (pod.started_at, pod.ready_since)
    known = [at for at in times if at is not None]
    if not known:
        return Refusal(MIN_AGE, "too young: not started yet")
    age = context.now - max(known)
    if age >= least:
        return None
    setting = f"{context.section_of('min_pod_age')}.minPodAge"
    return Refusal(
        MIN_AGE,
        f"too young: {'bound' if stuck else 'Ready'} for {format_duration(age)}, {setting} is {format_duration(least)}",
        until=max(known) + least,
    )


TEMPLATE: Final = "template"


def check_template(candidate: Candidate, context: EvictionContext) -> Refusal | None:
    """The pod template sets `nodeName`, or creates pods outside `scope`.

    Bayplan could not send such a replacement to another node.

    What to do: Remove `nodeName` from the template, or bring the template into `scope`.

    When `scope.podSelector` is matched, a label that the template lacks counts only if all of the workload's pods have
    it.
    """
    pod = candidate.pod
    scope = context.policy.scope
    template = None if pod.owner is None else context.cluster.templates.get(pod.owner.uid)
    if pod.owner is None or template is None:
        return None
    enrolled = scheduler_by_enrolment(pod, context.cluster) is not None  # then the check `scope` judges the scheduler
    scheduler = pod.scheduler_name if enrolled else replacement_scheduler(pod, template)
    why = None
    steered = not context.policy.serves_every_scheduler(candidate.rule)
    if template.node is not None:
        why = f"sets nodeName, so the replacement can only run on {template.node}"
    elif steered and scheduler != pod.scheduler_name and scheduler not in scope.scheduler_names:
        why = f"names the scheduler {scheduler}, which is not in scope.schedulerNames"
    elif template.labels != pod.labels and _leaves_pod_selector(pod, template, context):
        why = "has labels that scope.podSelector does not match"
    if why is None:
        return None
    return Refusal(TEMPLATE, f"the template of {pod.owner.kind} {pod.namespace}/{pod.owner.name} {why}")


def _leaves_pod_selector(pod: Pod, template: PodTemplate, context: EvictionContext) -> bool:
    selector = context.policy.scope.pod_selector.compiled()
    keys = {requirement.key for requirement in selector.requirements} & pod.labels.keys()
    added = keys - template.labels.keys()
    siblings = context.view.pods_in(context.cluster.workload_of.get(pod.uid)) if added else ()
    admitted = {key: pod.labels[key] for key in added if all(key in sibling.labels for sibling in siblings)}
    return selector.matches(pod.labels) and not selector.matches({**admitted, **template.labels})


def wait_of(rule: str, policy: Policy) -> float:
    """Return for how many seconds a rule must propose a pod before the pod may move."""
    settings = policy.rules.get(rule)
    return policy.eviction.misplaced_wait if settings is not None and settings.must_last else 0.0


def check_just_misplaced(candidate: Candidate, context: EvictionContext) -> Refusal | None:
    """The pod has been misplaced for less than `eviction.misplacedFor`.

    Labels and taints come and go while a node's agents restart.

    What to do: Wait.

    Every cycle in that time must have found it misplaced.
    """
    if context.sightings is None or not (wait := wait_of(candidate.rule, context.policy)):
        return None
    lasted = max(0.0, context.now - context.sightings.first_of(candidate))
    if lasted >= wait:
        return None
    times = f"misplaced for {format_duration(lasted)}, eviction.misplacedFor is {format_duration(wait)}"
    return Refusal(JUST_MISPLACED, f"waiting to see whether it lasts: {times}")


GATEWAY: Final = "gateway"


def check_gateway(candidate: Candidate, context: EvictionContext) -> Refusal | None:
    """A gateway, such as Sablier or Knative, would consider the workload down while the pod is replaced.

    What to do: If that is acceptable, annotate the workload with `bayplan.dev/move-for-load: "true"`.

    That happens after a surge and an eviction alike. In a policy without surges, `ready-floor` alone decides about a
    single replica.

    Sablier can address a workload without its label, which Bayplan then misses. Several replicas under Sablier's
    `ready-on-first-replica` can safely opt in.
    """
    workload = context.workload(candidate)
    if workload is None or not workload.gateway or not candidate.pod.ready:
        return None
    if is_single(workload) and not context.policy.eviction.surge.enabled:
        return None
    why = why_gateway_misses_one(candidate.pod, workload)
    return None if why is None else Refusal(GATEWAY, why)


def why_gateway_misses_one(pod: Pod, workload: Workload) -> str | None:
    """Name the gateway that would take a workload for down while this one pod is detached or gone."""
    gateway = GATEWAYS.get(workload.gateway)
    return _unless_opted_in(pod, workload) if gateway and (gateway.needs_all or is_single(workload)) else None


def why_gateway_misses_all(pod: Pod, workload: Workload) -> str | None:
    """Name the gateway that would stop requests while all of a workload's pods are detached, which no PDB prevents."""
    gateway = GATEWAYS.get(workload.gateway)
    return _unless_opted_in(pod, workload) if gateway and gateway.stops_requests else None


def _unless_opted_in(pod: Pod, workload: Workload) -> str | None:
    if opts_in(MOVE_FOR_LOAD, pod, workload) or opts_in(SURGE, pod, workload):
        return None
    harm = f"{workload.gateway} may take {workload.ref} for down while a replacement starts"
    return f'{harm}, and it is not annotated {MOVE_FOR_LOAD}: "true"'
