"""Checks that the pods in scope are scheduled through the extender, and that at least one could be evicted."""

import math
import re
from collections.abc import Iterator, Sequence
from dataclasses import replace
from typing import Final

from bayplan.doctor.scheduling.scope_fixes import can_be_in_scope, extended_schedulers, scheduler_steps, scope_steps
from bayplan.findings import Finding, Severity, error, note, unchecked, warning
from bayplan.helm import VALUES_FILE, write_value
from bayplan.installation.reader import InstallationReader
from policies.eviction.checks import order
from policies.eviction.checks.cluster import READABLE
from policies.eviction.checks.pod import SCOPE
from policies.eviction.checks.surge import is_single_worker
from policies.eviction.checks.workload import READY_FLOOR
from policies.eviction.context import EvictionContext, preview_context
from policies.eviction.remedies import IF_TWO_MAY_RUN, opt_in_command, opted_in
from policies.explain.evaluation import lasting_refusals
from policies.rules.registry import typical_candidate
from policies.scope import PodScope, next_scheduler, workload_of
from policies.values.cluster import NODES, PODS, SCALE
from policies.values.evictions import Refusal
from policies.values.formatting import first_and_count
from policies.values.pods import DEFAULT_SCHEDULER, Pod
from policies.values.recent_cpu import RecentCpu
from policies.values.surges import SURGE
from sources.kube.workloads import ScaleReader

_TRIED_WITHIN: Final = 60.0
_REASONS_SHOWN: Final = 5
_WORKLOADS_TRIED: Final = 200
_RANK: Final = {check.name: rank for rank, check in enumerate(order.SAFETY_CHECKS)}
_SETTING: Final = re.compile(r"`((?:scope|eviction|plan)\.[^`]+)`")
_FIXES: Final = {check.name: check.remedy for check in order.PLAN_CHECKS if check.remedy}


def _live(installation: InstallationReader) -> list[Pod]:
    return [pod for pod in installation.cluster(PODS).pods.values() if not pod.ended and not pod.terminating]


def _named(pods: Sequence[Pod]) -> str:
    return first_and_count(sorted(map(str, pods))) if pods else "none so far"


def check_scheduler_names(installation: InstallationReader) -> Iterator[Finding]:
    """Report schedulers in `scope.schedulerNames` that do not call the extender."""
    scope = PodScope.of(installation.policy.scope, installation.namespace)
    ours = extended_schedulers(installation)
    for name in installation.policy.scope.scheduler_names:
        if name not in ours:
            pods = [pod for pod in _live(installation) if pod.scheduler_name == name and scope.exemption(pod) is None]
            steps = "\n".join(scheduler_steps(installation, pods))
            yield (error if pods else warning)(
                f"pods of {name} are in scope ({_named(pods)}), but only {', '.join(ours)} calls the extender: "
                "an evicted pod may return to its node",
                f"{steps}\nor, if {name} does call the extender, pass its configuration with --scheduler-config",
            )


def check_placed(installation: InstallationReader) -> Iterator[Finding]:
    """Report pods in scope that no scheduler has tried to place.

    Also report pods that match the scope's namespaces and selector, but whose scheduler is not in scope.
    """
    now = installation.cluster(PODS).now
    live = _live(installation)
    scope = PodScope.under(installation.policy, installation.namespace, installation.cluster())
    untried = (pod for pod in live if pod.node is None and not pod.gated and not pod.unscheduled)
    if waiting := [pod for pod in untried if now - pod.created_at > _TRIED_WITHIN and scope.exemption(pod) is None]:
        names = ", ".join(sorted({pod.scheduler_name for pod in waiting}))
        yield error(
            f"no scheduler has tried to place {_named(waiting)} for over {_TRIED_WITHIN:.0f} s",
            f"start the kube-scheduler with the profile {names}, or read its log",
        )
    if installation.steers_by_webhook:
        return  # the check `steering` says who is left out
    if others := [pod for pod in live if scope.only_scheduler_differs(pod)]:
        yield warning(
            f"another scheduler places {_named(others)}, although the scope's namespaces and podSelector match",
            "\n".join(scheduler_steps(installation, others)),
        )


def check_reservations(installation: InstallationReader) -> Iterator[Finding]:
    """Report pods that could take capacity reserved by a plan, because their scheduler is not in scope."""
    scope = PodScope.of(installation.policy.scope, installation.namespace)
    policy = installation.policy
    if not policy.plan.active or policy.expects_rivals or DEFAULT_SCHEDULER in scope.scope.scheduler_names:
        return
    if others := [
        pod
        for pod in _live(installation)
        if next_scheduler(pod, installation.cluster()) == DEFAULT_SCHEDULER and can_be_in_scope(pod, scope)
    ]:
        finding = warning if policy.moves_pods else note  # observing reserves nothing
        yield finding(
            f"pods of {DEFAULT_SCHEDULER} ({_named(others)}) may take the capacity that a plan reserves, "
            "which would end the plan",
            "\n".join(scheduler_steps(installation, others)),
        )


def check_bypassed(installation: InstallationReader) -> Iterator[Finding]:
    """Report pods that were scheduled without any call to the extender.

    With `ignorable` set, kube-scheduler only logs a failed call, so this is easy to miss.
    """
    if any(replica.samples is None or replica.total("request_seconds_count") for replica in installation.replicas):
        return
    names = {replica.name for replica in installation.replicas}
    ready = [
        pod.ready_since for pod in _live(installation) if pod.namespace == installation.namespace and pod.name in names
    ]
    # The margins leave out calls to a replica that was being replaced, and calls since the metrics were read.
    since = max((math.inf if at is None else at for at in ready), default=math.inf) + _TRIED_WITHIN
    until = installation.cluster(PODS).now - _TRIED_WITHIN
    scope = PodScope.of(installation.policy.scope, installation.namespace)
    if bound := [
        pod for pod in _live(installation) if since < (pod.bound_at or 0) < until and scope.exemption(pod) is None
    ]:
        yield error(
            f"the extender was never called, although pods in scope were placed while it ran: {_named(bound)}",
            "check that kube-scheduler uses this configuration, and read its log for a wrong address or certificate",
        )


def check_evictable(installation: InstallationReader) -> Iterator[Finding]:
    """Report a policy under which the safety checks would never let any pod be evicted."""
    policy = installation.policy
    if policy.eviction.paused:
        yield note("evictions are paused", f"to resume, {write_value('policy.eviction.paused', 'false')}")
    if policy.drains.enabled and not policy.needs_steering and not policy.unsteered_rules:
        return  # only others evict
    cluster = ScaleReader(installation.api, installation.clock).add_to(installation.cluster(NODES, PODS), policy)
    # While the list is empty, pods are judged as if they were on it. After that, only those on it matter.
    context = preview_context(cluster, policy, observing=not policy.enforce, own_namespace=installation.namespace)
    # The question is whether a pod could ever move, so workers are taken to be idle.
    context = context.with_recent_cpu(dict.fromkeys(cluster.pods, RecentCpu(peak=0.0)))
    pods = [pod for pod in _live(installation) if pod.node]
    if policy.observes_others:
        pods = [pod for pod in pods if policy.acts_in(pod.namespace)]
    elif policy.moves_pods:  # "*" also asks about the namespaces that the scope leaves out
        pods = [pod for pod in pods if pod.namespace not in policy.eviction.protected_namespaces]
    # With steering, the safety checks are asked about moves for load. Other rules may still evict any scheduler's pods.
    others = ", ".join(policy.unsteered_rules) if policy.needs_steering else ""
    found = [_none_evictable(installation, pods, context, "evicted for load" if others else "evicted")]
    observed = replace(context, observing=not policy.acts, hypothetical=True)
    if found[0] and observed.observing and not all(_lasting_refusal(pod, observed) for pod in pods):
        enforced = f"under `enforce` only {others} evict them" if others else "never evicted under `enforce`"
        whose = "that the webhook does not cover" if policy.steers_by_webhook else "of other schedulers"
        yield note(
            f"only pods {whose} could be evicted: they are observed, but {enforced}",
            f"before you enforce, {_fix(installation, pods, context)}",
        )
        return
    if policy.keeps_planner_ready:  # a preset's plans say why on the pod, once one waits
        found.append(_none_evictable(installation, pods, order.under_plan(context), "moved by a plan"))
    for finding in filter(None, found):
        # Allowing only plans, only single evictions, or only drains may be intended.
        intended = (policy.drains.enabled or not all(found)) and finding.severity is Severity.ERROR
        yield warning(finding.seen, finding.fix) if intended else finding


def _lasting_refusal(pod: Pod, context: EvictionContext) -> Refusal | None:
    return next(lasting_refusals(pod, context), None)


def _fix(installation: InstallationReader, pods: Sequence[Pod], context: EvictionContext) -> str:
    """Return the steps that would make one pod evictable, choosing the pod that is easiest to fix.

    All steps are listed at once, so that applying one fix does not just reveal the next refusal.
    """
    scope = context.scope
    eligible = (pod for pod in pods if can_be_in_scope(pod, scope))
    by_workload = {workload_of(pod): pod for pod in sorted(eligible, key=str, reverse=True)}
    tried = sorted(by_workload.values(), key=lambda pod: scope.exemption(pod) is not None)[:_WORKLOADS_TRIED]
    if not tried:
        where = "`enforce` names" if installation.policy.observes_others else "`scope.namespaces` covers"
        return f"run a workload in a namespace that {where}"
    refusals = [
        (pod, list(dict.fromkeys(refusal.check for refusal in lasting_refusals(pod, context)))) for pod in tried
    ]

    def difficulty(refused: tuple[Pod, list[str]]) -> tuple[int, bool, int]:
        _, failed_checks = refused
        without_fix = set(failed_checks) - {*_FIXES}
        return len(without_fix), SCOPE in failed_checks, len(failed_checks)

    pod, checks = min(refusals, key=difficulty)
    steps = list(scope_steps(installation, pod, pods)) if SCOPE in checks else []
    fixes = dict(_FIXES)
    if sum(workload_of(other) == workload_of(pod) for other in pods) == 1:
        fixes[READY_FLOOR] = "if the program supports it, run more replicas"  # a floor of 0 would be the next finding
    if is_single_worker(typical_candidate(pod, context), context):
        steps.append(f"{IF_TWO_MAY_RUN}, run: {opt_in_command(pod, context.cluster, SURGE)}")
        checks = [refusal.check for refusal in lasting_refusals(opted_in(pod, SURGE), context)]
    for check in (name for name in checks if name != SCOPE):
        unknown = f"see the safety check `{check}` in docs/reference/reasons.md, and: bayplan explain pod {pod}"
        steps.append(_as_change_of_values(fixes.get(check, unknown).format(section=context.section)))
    return "\n".join(steps)


def _as_change_of_values(remedy: str) -> str:
    """Return a safety check's remedy with the place that the values file has for its setting."""
    return _SETTING.sub(rf"`policy.\1` in {VALUES_FILE}", remedy)


def _none_evictable(
    installation: InstallationReader, pods: Sequence[Pod], context: EvictionContext, what: str
) -> Finding | None:
    by_check: dict[str, list[Refusal]] = {}
    for pod in pods:
        refusal = _lasting_refusal(pod, context)
        if refusal is None:
            return None
        by_check.setdefault(refusal.check, []).append(refusal)
    # The descheduler may have read rights that the caller lacks.
    hidden = [f"{kind}: {why}" for kind, why in context.cluster.unreadable.items() if kind.endswith(SCALE)]
    if hidden := hidden or [refusal.message for refusal in by_check.get(READABLE, ())]:
        return unchecked(
            f"cannot determine whether any pod could be {what}: {hidden[0]}",
            "run as a user who may read these resources",
        ).explained_by(*context.cluster.unreadable)
    # The pods that passed most safety checks come first: they show the smallest change that helps.
    checks = sorted(by_check, key=lambda name: -_RANK.get(name, len(_RANK)))[:_REASONS_SHOWN]
    reasons = (f"{len(by_check[name])} by {by_check[name][0]}" for name in checks)
    return error(
        "\n".join((f"0 of {len(pods)} pods could ever be {what}{'; first reasons:' if checks else ''}", *reasons)),
        _fix(installation, pods, context),
    )
