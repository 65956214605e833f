"""Checks that the pods in scope are placed through the extender, and that any of them could be evicted."""

import math
from collections.abc import Iterator, Sequence
from dataclasses import replace
from typing import Final

from bayplan.doctor import scheduler
from bayplan.doctor.findings import Finding, Severity, error, unchecked, warning
from bayplan.doctor.installation import InstallationReader
from policies.eviction.context import EvictionContext
from policies.eviction.rails import order
from policies.eviction.rails.cluster import PAUSED, READABLE, UNUSABLE_NODES
from policies.eviction.rails.history import IN_FLIGHT, STARTING
from policies.eviction.rails.limits import LIMITS, PDB
from policies.eviction.rails.pod import SCOPE
from policies.eviction.rails.workload import MIN_AGE, READY_FLOOR, ROLLOUT, SOURCE_NODE
from policies.scope import PodScope
from policies.values.cluster import NODES, PODS, SCALE
from policies.values.evictions import Candidate, Refusal
from policies.values.pods import Pod
from sources.kube.workloads import ScaleReader
from sources.signals.reader import first_and_count

_TRIED_WITHIN: Final = 60.0
_USUAL_LIFETIME: Final = 7 * 86400.0  # pods are expected to outgrow a shorter minPodAge
_REASONS_SHOWN: Final = 5
_TRANSIENT: Final = frozenset({PAUSED, UNUSABLE_NODES, SOURCE_NODE, IN_FLIGHT, STARTING})
_LASTING_RAILS: Final = tuple(rail for rail in order.RAILS if rail.name not in _TRANSIENT)
_RANK: Final = {rail.name: rank for rank, rail in enumerate(order.RAILS)}
_FIXES: Final = {
    SCOPE: "widen `scope` in the policy, or set `schedulerName: {scheduler}` in your pod templates",
    LIMITS: "set each `max` in `{section}.limits` to 1 or more",
    READY_FLOOR: "run more replicas, or lower `{section}.minReadyReplicas`",
    MIN_AGE: "lower `{section}.minPodAge`",
    PDB: "let the budgets allow a disruption: kubectl get pdb --all-namespaces",
    order.MAX_GRACE: "raise `plan.maxGrace`",
}


def _live(site: InstallationReader) -> list[Pod]:
    return [pod for pod in site.cluster(PODS).pods.values() if not pod.ended and not pod.terminating]


def _named(pods: Sequence[Pod]) -> str:
    return first_and_count(sorted(map(str, pods))) if pods else "none so far"


def check_scheduler_names(site: InstallationReader) -> Iterator[Finding]:
    """Find names in `scope.schedulerNames` that belong to no scheduler with the extender."""
    scope = PodScope.of(site.policy.scope, site.namespace)
    ours = sorted({profile.scheduler_name for one in scheduler.configurations(site) for profile in one.profiles})
    for name in site.policy.scope.scheduler_names:
        if name not in ours:
            pods = [pod for pod in _live(site) if pod.scheduler_name == name and scope.exemption(pod) is None]
            yield (error if pods else warning)(
                f"pods of {name} are in scope ({_named(pods)}), but only {', '.join(ours)} calls the extender: "
                "an evicted pod may return to its node",
                f"set `scope.schedulerNames: [{', '.join(ours)}]` in the policy and `schedulerName: {ours[0]}` in the "
                f"pod templates\nif {name} does call the extender, give its configuration with --scheduler-config",
            )


def check_placed(site: InstallationReader) -> Iterator[Finding]:
    """Find pods in scope that no scheduler has tried, and pods that the policy names but another scheduler places."""
    wanted, now, live = site.policy.scope, site.cluster(PODS).now, _live(site)
    scope = PodScope.of(wanted, site.namespace)
    untried = (pod for pod in live if pod.node is None and not pod.gated and not pod.unscheduled)
    if waiting := [pod for pod in untried if now - pod.created_at > _TRIED_WITHIN and scope.exemption(pod) is None]:
        names = ", ".join(sorted({pod.scheduler_name for pod in waiting}))
        yield error(
            f"no scheduler has tried to place {_named(waiting)} for over {_TRIED_WITHIN:.0f} s",
            f"start the kube-scheduler with the profile {names}, or read its log",
        )
    # Under the default scope, pods opt in by their scheduler name, and the others are no surprise.
    explicit = wanted.namespaces.include or scope.selector.requirements
    if explicit and (others := [pod for pod in live if scope.only_scheduler_differs(pod)]):
        yield warning(
            f"another scheduler places {_named(others)}, which the scope's namespaces and podSelector cover",
            f"set `schedulerName: {wanted.scheduler_names[0]}` in their pod templates",
        )


def check_bypassed(site: InstallationReader) -> Iterator[Finding]:
    """Find pods that were bound while no replica got a call; with `ignorable`, kube-scheduler only logs that."""
    if any(one.samples is None or one.total("request_seconds_count") for one in site.replicas):
        return
    names = {one.name for one in site.replicas}
    ready = [pod.ready_since for pod in _live(site) if pod.namespace == site.namespace and pod.name in names]
    # The margins leave out calls to a replica that was being replaced, and calls since the metrics were read.
    since = max((math.inf if at is None else at for at in ready), default=math.inf) + _TRIED_WITHIN
    until, scope = site.cluster(PODS).now - _TRIED_WITHIN, PodScope.of(site.policy.scope, site.namespace)
    if bound := [pod for pod in _live(site) if since < (pod.bound_at or 0) < until and scope.exemption(pod) is None]:
        yield error(
            f"the extender has had no call, though pods in scope were placed while it ran: {_named(bound)}",
            "check that kube-scheduler runs with the configuration; its log shows a wrong address or certificate",
        )


def check_evictable(site: InstallationReader) -> Iterator[Finding]:
    """Find a policy under which no pod passes the rails, leaving aside refusals that end by themselves."""
    policy = site.policy
    if policy.eviction.paused:
        yield warning("evictions are paused", "set `eviction.paused: false` in the policy")
    cluster = ScaleReader(site.api, site.clock).add_to(site.cluster(NODES, PODS), policy)
    context = EvictionContext(cluster=cluster, policy=policy, observing=False, own_namespace=site.namespace)
    pods = [pod for pod in _live(site) if pod.node is not None]
    found = [_none_evictable(pods, context, "evicted")]
    observed = replace(context, observing=policy.eviction.mode == "observe", hypothetical=True)
    if found[0] and observed.observing and _none_evictable(pods, observed, "evicted") is None:
        yield warning(
            "only pods of other schedulers could be evicted: they are observed, but enforcing leaves them alone",
            f"before you enforce, set `schedulerName: {policy.scope.scheduler_names[0]}` in your pod templates",
        )
        return
    if policy.plan.active:
        found.append(_none_evictable(pods, order.under_plan(context), "moved by a plan"))
    for finding in filter(None, found):
        # Allowing only plans, or only single evictions, can be meant.
        meant = not all(found) and finding.severity is Severity.ERROR
        yield warning(finding.seen, finding.fix) if meant else finding


def _lasting_refusal(pod: Pod, context: EvictionContext) -> Refusal | None:
    workload = context.cluster.workload_of.get(pod.uid)
    candidate = Candidate(pod=pod, node=pod.node or "", rule="", reason="", workload=workload)
    lasting = {
        ROLLOUT: context.workload(candidate) is None,  # a rollout ends, but an owner of an unknown kind stays unknown
        MIN_AGE: context.policy.eviction.min_pod_age > _USUAL_LIFETIME,
    }
    rails = (rail for rail in _LASTING_RAILS if lasting.get(rail.name, True))
    refusal = next(filter(None, (rail.check(candidate, context) for rail in rails)), None)
    if refusal is None and context.section != "eviction":
        of_plans = order.first_plan_refusal(candidate, context)
        return of_plans if of_plans and of_plans.rail == order.MAX_GRACE else None
    return refusal


def _none_evictable(pods: Sequence[Pod], context: EvictionContext, what: str) -> Finding | None:
    by_rail: dict[str, list[Refusal]] = {}
    for pod in pods:
        refusal = _lasting_refusal(pod, context)
        if refusal is None:
            return None
        by_rail.setdefault(refusal.rail, []).append(refusal)
    # What the caller may not read, the descheduler perhaps may.
    hidden = [f"{kind}: {why}" for kind, why in context.cluster.unreadable.items() if kind.endswith(SCALE)]
    if hidden := hidden or [one.message for one in by_rail.get(READABLE, ())]:
        return unchecked(f"whether any pod could be {what} is unknown: {hidden[0]}", "run as a user who may read these")
    # The pods that passed most rails come first: they show the smallest change that helps.
    rails = sorted(by_rail, key=lambda name: -_RANK.get(name, len(_RANK)))[:_REASONS_SHOWN]
    reasons = (f"{len(by_rail[name])} by {by_rail[name][0]}" for name in rails)
    nearest = rails[0] if rails and _RANK.get(rails[0], len(_RANK)) > _RANK[SCOPE] else SCOPE
    fix = _FIXES.get(nearest, f"docs/reference/rails.md has the settings of the rail `{nearest}`")
    return error(
        "\n".join((f"0 of {len(pods)} pods could ever be {what}{'; first reasons:' if rails else ''}", *reasons)),
        fix.format(section=context.section, scheduler=context.policy.scope.scheduler_names[0]),
    )
