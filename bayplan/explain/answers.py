"""The answer to each question of `bayplan explain`, as the JSON that `--output json` prints."""

import math
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import asdict, replace
from typing import Final

import click

from bayplan.cluster.load import estimates_pressure, reported_users
from bayplan.exits import ClusterUnreachable
from bayplan.explain.drains import explain_drain
from bayplan.explain.inputs import Inputs, Json, LiveInputs
from bayplan.explain.listed import as_judged_in, explain_listing
from bayplan.explain.namespaced import choose_workload
from bayplan.explain.replacement import replacement_differences
from bayplan.explain.reported import ServiceFindings, latest_scores
from bayplan.explain.services import explain_requests, explain_services
from bayplan.explain.steering import explain_sampling, explain_steering
from bayplan.explain.text.layout import Detail
from bayplan.explain.text.namespaced import describe_past
from bayplan.explain.waiting import explain_waits
from bayplan.terminal import echo
from descheduler.reporting.reporter import in_shares, top_users
from policies.buoyancy.saturation import above
from policies.eviction.benefit import describe_effect, verdict_of
from policies.eviction.checks.limits import LIMITS
from policies.eviction.checks.order import state_under
from policies.eviction.checks.pod import SCOPE
from policies.eviction.checks.workload import ROLLOUT
from policies.eviction.forecast import forecast_cluster
from policies.eviction.reservations import landed_on
from policies.explain.evaluation import (
    EvictionCase,
    EvictionVerdict,
    has_to_wait,
    judge_eviction,
    lasting_refusals,
    why_not_proposed,
)
from policies.explain.waiting import why_no_room_is_made
from policies.explain.what_if import nearest_changes
from policies.objectives.evaluation import soft_limit
from policies.objectives.slack import slacks_of
from policies.plans.node_bound_pods import describe_growth, tie_of
from policies.plans.unreserved import is_unreserved, why_out_of_reach
from policies.rules.analysis import SignalAnalysis, pod_scores
from policies.rules.load.throttling import limit_troubles
from policies.scope import PodScope, is_fargate
from policies.values.cluster import RECORDS
from policies.values.evictions import Action, Benefit, EvictionRecord, ObstacleKind, Refusal, Scope, Verdict
from policies.values.messages import finding_of
from policies.values.pods import Pod
from policies.values.resources import CPU
from policies.values.signals import Traces
from policies.values.status import State
from policies.values.steering import STEERED_TO
from sources.kube.custom_resources import encode_benefit
from sources.kube.decode.fields import rfc3339

MOST_PODS: Final = 20  # per workload; each one requires listing the pods on its node


def explain_pod(inputs: Inputs, namespace: str, name: str) -> Json:
    """Explain which nodes accept a pod. Also explain why it is pending or, if it runs, whether it would be evicted."""
    cluster = inputs.find("pod", namespace, name)
    scheduler = inputs.loaded.policy.scheduler
    pods = cluster.pods.values()
    pod = next((pod for pod in pods if (pod.namespace, pod.name) == (namespace, name)), None)
    if pod is None:
        record = next(
            (record for record in inputs.records if (record.namespace, record.pod) == (namespace, name)), None
        )
        hint = "" if record is None else f"; see `bayplan explain eviction {record.pod_uid}`"
        if isinstance(inputs, LiveInputs):
            for line in describe_past(inputs.within(namespace).trace_gone_pod(name), Detail(most=None, wide=False)):
                echo(line, err=True)
        raise click.UsageError(f"there is no pod {namespace}/{name}{hint}")
    placement = inputs.placement(pod)
    answer = _policy(inputs, namespace) | {"node": pod.node} | _placing(inputs, pod, placement, None)
    answer["heldEvictions"] = inputs.holds(lambda hold: pod.uid in {hold.pod_uid, hold.replacement_uid})
    if STEERED_TO in pod.annotations and isinstance(inputs, LiveInputs):  # the marks outlast the record
        answer["moves"] = inputs.within(namespace).read_moves(name)
    if pod.node is None:
        rules = replacement_differences(pod, cluster, scheduler)
        answer["objectives"] = explain_services(inputs, cluster, [pod], node=None)
        answer["waiting"] = explain_waits(inputs, [pod], loads={}, now=cluster.now)
        return answer | {"pending": _pending(inputs, pod, placement), "schedulerRules": rules}
    case = as_judged_in(_read_case(inputs, [pod], [pod.node], placement), namespace)
    answer |= _placing(inputs, pod, placement, case)
    if pod.deferred is not None:
        answer["deferredResize"] = {"adds": describe_growth(pod.deferred), "plans": _plans_for(inputs, pod, None)}
    if inputs.loaded.policy.plan.consolidation.enabled:
        from bayplan.explain.consolidation import explain_pin  # noqa: PLC0415  # imports the solver, which is slow

        answer["consolidation"] = explain_pin(case.context, pod)
    findings = ServiceFindings(inputs, case, placement)
    load = findings.load_of(pod.node)
    return answer | {
        "waiting": explain_waits(inputs, [pod], loads={pod.node: load}, now=cluster.now),
        "load": load,
        "pressure": findings.pressure_of(pod.node),
        "objectives": explain_services(inputs, case.context.cluster, [pod], node=pod.node),
        "higherRequests": explain_requests(inputs, case, [pod]),
        "eviction": findings.complete(_eviction(case, pod), pod)
        | {"whatIf": [asdict(change) for change in nearest_changes(case, pod.uid)]}
        | ({} if inputs.chosen.installed else _if_enrolled(case, pod)),
        "ownLimits": limit_troubles(pod, _cores(inputs, case, pod)),
        "replacement": replacement_differences(pod, case.context.cluster, scheduler),
        "series": [*_slack_series(case, pod), *_node_series(case, pod.node, pod=pod, traces=inputs.traces)],
        "lastRun": _last_run(
            inputs, "pod", str(pod), around=(pod.node, str(case.context.cluster.workload_of.get(pod.uid)))
        ),
        "planStep": _plan_step(inputs, pod, placement),
        "events": inputs.events(pod),
        "records": _records(
            record for record in inputs.records if pod.uid in {record.pod_uid, record.verification.replacement_uid}
        ),
    }


def _read_case(inputs: Inputs, pods: Sequence[Pod], nodes: Sequence[str], placement: Json | None) -> EvictionCase:
    """Read a case. If a pod seems only to wait, add the room on all nodes: it may fit nowhere once the wait is over."""
    case = inputs.case(pods, nodes, placement)
    if not any(has_to_wait(as_judged_in(case, pod.namespace), pod.uid) for pod in pods):
        return case
    whole = inputs.read_whole(case.context, "room on other nodes")
    return case if whole is None else replace(case, room=forecast_cluster(whole, {}, ()))


def _if_enrolled(case: EvictionCase, pod: Pod) -> Json:
    """If only its scheduler or enrolment keeps a pod out of scope, return the checks that would keep it once enrolled.

    That bridges `explain`, which takes a cluster as it is, and `assess`, which takes Bayplan as installed everywhere.
    `ifEnrolled.rails` is None if the pod's other replicas were not read.
    """
    node = case.context.cluster.nodes.get(pod.node or "")
    if not case.context.scope.only_scheduler_differs(pod) or (node is not None and is_fargate(node)):
        return {}
    enrolled = replace(case.context, observing=True, hypothetical=True)
    checks = [refusal.check for refusal in lasting_refusals(pod, enrolled)]
    if SCOPE in checks:  # its workload opts out, so `assess` agrees
        return {}
    return {"ifEnrolled": {"rails": None if pod.uid in case.siblings_unknown else checks}}


def _cores(inputs: Inputs, case: EvictionCase, pod: Pod) -> float | None:
    """Return the CPU use of a pod that has a limit, if anything reports it."""
    policy = inputs.loaded.policy
    if not pod.limits[CPU] or CPU not in policy.signals.resources or in_shares(policy, CPU):
        return None
    users = _users(inputs, case, [pod], node=pod.node or "", resource=CPU)
    return next((float(user["use"]) for user in users if not user.get("stale")), None)


def _users(inputs: Inputs, case: EvictionCase, pods: Sequence[Pod], *, node: str, resource: str) -> list[Json]:
    """Return the top users among a node's pods, as measured from here or else by the descheduler."""
    policy = inputs.loaded.policy
    users = top_users(pods, inputs.pod_use(case, pods, resource), resource, shares=in_shares(policy, resource))
    users = users or reported_users(inputs.report, node, resource, pods=pods, policy=policy, now=case.context.now)
    if users:
        inputs.missing.pop("usage of pods", None)
    return users


def explain_node(inputs: Inputs, name: str) -> Json:
    """Explain whether a node accepts new pods, which of its pods could be evicted, and what a drain would do."""
    cluster = inputs.find("node", "", name)
    if name not in cluster.nodes:
        raise click.UsageError(f"there is no node {name}")
    pods = [pod for pod in cluster.pods.values() if pod.node == name and not pod.ended]
    scores = inputs.placement(None)
    case = _read_case(inputs, pods, [name], scores)
    standing = next((row for row in scores["nodes"] if row["node"] == name), None) if scores else None
    findings = ServiceFindings(inputs, case, scores)
    load = findings.load_of(name)
    resource = max(load, key=load.__getitem__, default="")
    policy = inputs.loaded.policy
    users = []
    if resource in policy.signals.resources:
        users = _users(inputs, case, pods, node=name, resource=resource)
    answer = _policy(inputs)
    if policy.plan.consolidation.enabled:
        from bayplan.explain.consolidation import explain_emptying  # noqa: PLC0415  # imports the solver, which is slow

        answer["consolidation"] = explain_emptying(inputs, case.context, name)
    return answer | {
        "waiting": explain_waits(inputs, pods, loads={name: load}, now=cluster.now),
        "load": load,
        "pressure": findings.pressure_of(name),
        "pressureEstimated": estimates_pressure(policy.signals.source),
        "objectives": explain_services(inputs, cluster, pods, node=name),
        "higherRequests": explain_requests(inputs, case, pods),
        "overloaded": above(load[resource], 1 - policy.buoyancy.filter_below) if load else None,
        "movesAbove": 1 - policy.buoyancy.deschedule_below,
        "loadWithoutEvicted": _scores_without_evicted(case, name),
        "topUsers": users,
        "standing": standing,
        "drain": explain_drain(inputs, case, pods),
        "heldEvictions": inputs.holds(lambda hold: hold.node == name),
        "leftOut": case.context.view.left_out.get(name),
        "pods": _evictions(case, pods, findings),
        "series": list(_node_series(case, name, pod=None, traces={})),
        "lastRun": _last_run(inputs, "node", name),
        "records": _records(record for record in inputs.records if name in {record.node, record.verification.node}),
    }


def _scores_without_evicted(case: EvictionCase, node: str) -> dict[str, float]:
    """Return the scores that the rules take to be lower than measured, because evicted pods are leaving the node."""
    if case.analysis is None:
        return {}
    measured = latest_scores(case, node)
    judged = case.analysis.contention.scores_on(node)
    return {name: score for name, score in judged.items() if round(measured[name] - score, 2) > 0}


def explain_workload(inputs: Inputs, namespace: str, name: str, *, kind: str | None) -> Json:
    """Explain where a workload's next pod may go, and which of its pods could be evicted."""
    cluster = inputs.find("workload", namespace, name)
    ref = choose_workload(cluster, namespace, name, kind=kind)
    pods = [pod for pod in cluster.pods.values() if cluster.workload_of.get(pod.uid) == ref and not pod.ended]
    pending = [pod for pod in pods if pod.node is None]
    newest = max(pending or pods, key=lambda pod: pod.created_at, default=None)
    placement = inputs.placement(newest) if newest else None
    rows = placement["nodes"] if placement else ()
    headroom = {row["node"]: row["headroom"] for row in rows if row.get("headroom") is not None}
    bound = sorted((pod for pod in pods if pod.node), key=lambda pod: (headroom.get(pod.node, math.inf), pod.name))
    if len(bound) > MOST_PODS:
        inputs.missing["pods"] = f"only {MOST_PODS} of {len(bound)} pods were evaluated (those on the busiest nodes)"
    bound = bound[:MOST_PODS]
    case = _read_case(inputs, bound, sorted({pod.node or "" for pod in bound}), placement) if bound else None
    findings = case and ServiceFindings(inputs, case, placement)
    loads = {node: findings.load_of(node) for node in case.measured} if case and findings else {}
    return _policy(inputs, namespace) | {
        "waiting": explain_waits(inputs, pods, loads=loads, now=cluster.now),
        **_placing(inputs, newest, placement, None if pending else case),
        "pending": _pending(inputs, newest, placement) if newest and pending else None,
        "objectives": explain_services(inputs, cluster, pods, node=None),
        "higherRequests": explain_requests(inputs, case, pods),
        "pods": _evictions(case, bound, findings) if case and findings else [],
        "series": [series for pod in bound for series in _slack_series(case, pod)] if case else [],
        "lastRun": _last_run(inputs, "workload", str(ref), around=case.measured if case else ()),
        "heldEvictions": inputs.holds(lambda hold: hold.workload == ref),
        "records": _records(record for record in inputs.records if record.workload == ref),
    }


def explain_eviction(inputs: Inputs, uid: str) -> Json:
    """Explain each attempt to evict a pod, identified by its UID or by the name of an eviction record."""
    found = [record for record in inputs.records if uid in {record.name, record.pod_uid}]
    if RECORDS in inputs.missing:
        raise ClusterUnreachable(inputs.missing[RECORDS])
    if not found:
        hint = f"`kubectl -n {inputs.namespace} get evictionrecords` lists those that have not expired"
        raise click.UsageError(f"there is no eviction record for {uid}; {hint}")
    return {"records": _records(found)}


def explain_plan(inputs: Inputs, name: str) -> Json:
    """Explain a plan's steps and outcome, with the evictions that it made."""
    from descheduler.plans.printing import plan_as_dict  # noqa: PLC0415  # imports the solver, which is slow

    plan = inputs.plan(name)
    if plan is None:
        raise click.UsageError(f"there is no plan {name} in {inputs.namespace}; `bayplan plan show` lists them")
    steps = {(entry.uid, entry.reason) for entry in plan.entries}
    records = (record for record in inputs.records if (record.pod_uid, record.reason) in steps)
    return {"plan": plan_as_dict(plan), "records": _records(records)}


def _policy(inputs: Inputs, namespace: str | None = None) -> Json:
    state = {key: inputs.report[key] for key in ("state", "cause", "updatedAt") if key in inputs.report}
    chosen = inputs.chosen
    policy: Json = {"policyHash": chosen.loaded.hash, "judgedBy": chosen.as_json(), "mode": chosen.policy.mode}
    policy["reportedMode"] = (inputs.report.get("lastRun") or {}).get("mode")
    policy["fullAt"] = chosen.policy.signals.full_shares()
    policy["steeredBy"] = chosen.policy.steering.by
    policy |= explain_listing(chosen.policy, namespace, own_namespace=inputs.namespace)
    return policy | ({"descheduler": state} if state else {})


def _placing(inputs: Inputs, pod: Pod | None, placement: Json | None, case: EvictionCase | None) -> Json:
    """Return the extender's verdicts for a pod, or else what the webhook does for it."""
    if pod is None or not inputs.loaded.policy.steers_by_webhook:
        if pod and placement and (notes := explain_sampling(pod, inputs.loaded.policy, placement)):
            placement = {**placement, "sampling": notes}
        return {"placement": placement}
    return {"placement": None, "steering": explain_steering(pod, None if case is None else case.context)}


def _pending(inputs: Inputs, pod: Pod, placement: Json | None) -> Json:
    plans = _plans_for(inputs, pod, placement)
    return {"pod": str(pod), "scheduler": inputs.scheduling(pod), "plans": plans}


def _plans_for(inputs: Inputs, pod: Pod, placement: Json | None) -> list[str]:
    policy = inputs.loaded.policy
    active = (placement or {}).get("plan")
    scope = PodScope.under(policy, inputs.namespace, observing=True)
    plan = inputs.active_plan() if tie_of(pod, policy) or is_unreserved(pod, policy, scope) else None
    entries = plan.entries if plan else ()
    placing = next((entry for entry in entries if entry.uid == pod.uid and not entry.disrupts), None)
    if exempt := why_out_of_reach(pod, policy, scope):
        return [f"plans leave it alone: {exempt}"]
    if plan and placing:
        return [f"plan {plan.name} ({plan.phase}) makes room: it {placing.reason}"]
    if active and active["planned"]:
        return [f"plan {active['name']} ({active['phase']}) places it on {', '.join(active['awaited'])}"]
    plans = inputs.planning(pod)
    if pause := inputs.controls.pause or (policy.eviction.paused and "paused by eviction.paused"):
        plans.append(f"plans are {pause}")
    # The plan for a snapshot names the namespaces that it needs in `enforce`.
    if why := why_no_room_is_made(pod, policy, by_enforce=isinstance(inputs, LiveInputs)):
        plans.insert(0, f"Bayplan will not make room for it: {why}")
    return plans


def _evictions(case: EvictionCase, pods: Sequence[Pod], findings: ServiceFindings) -> list[Json]:
    """Evaluate several pods for eviction. Pods that an eviction rule selects come first, ordered by rank."""
    found = (findings.complete(_eviction(case, pod), pod) for pod in pods)
    return sorted(
        found,
        key=lambda eviction: (min((rule["rank"] for rule in eviction["rules"]), default=math.inf), eviction["pod"]),
    )


def _eviction(case: EvictionCase, pod: Pod) -> Json:
    verdict = judge_eviction(as_judged_in(case, pod.namespace), pod.uid)
    policy = case.context.policy
    return {
        "observed": not policy.acts_in(pod.namespace),
        "pod": str(pod),
        "node": pod.node,
        "verdict": _outcome(verdict),
        "proposed": verdict.proposed,
        "rules": [
            {"rule": candidate.rule, "reason": candidate.reason, "rank": rank}
            | ({} if candidate.action is Action.MOVE else {"action": candidate.action.value})
            for candidate, rank in verdict.wanted
        ],
        "declined": [
            {"rule": declined.rule, "trouble": declined.trouble, "why": str(refusal)} | _refusal(refusal, verdict)
            for declined in verdict.declined
            if (refusal := declined.refusal)
        ],
        "notProposed": [{"rule": rule, "why": why} for rule, why in why_not_proposed(case, pod, verdict)]
        if case.context.policy.rules
        else [],
        "rails": [_refusal(refusal, verdict) for refusal in verdict.refusals],
        "destination": verdict.destination,
        "surge": _surge(case, pod, verdict),
    }


def _refusal(refusal: Refusal, verdict: EvictionVerdict) -> Json:
    obstacle = refusal.no_surge
    if obstacle and obstacle.kind is ObstacleKind.BUSY and ROLLOUT in verdict.obstacles:
        obstacle = None  # it is that rollout
    is_stop = refusal.scope is Scope.CLUSTER and refusal.check != LIMITS and state_under(refusal) is State.STOPPED
    return {
        "rail": refusal.check,
        "message": refusal.message,
        "finding": finding_of(refusal.message),
        "noSurge": obstacle and finding_of(obstacle.message),
        "stopsAll": is_stop,
    }


def _surge(case: EvictionCase, pod: Pod, verdict: EvictionVerdict) -> Json | None:
    """Describe whether a pod is detached or could be moved by a surge.

    Return None if surges are disabled and the pod is not detached.
    """
    if pod.detached is None and not case.context.policy.eviction.surge.enabled:
        return None
    until = None if pod.detached is None else rfc3339(pod.detached.deadline)
    return {
        "possible": verdict.no_surge is None,
        "whyNot": verdict.no_surge,
        "drawback": verdict.surge_drawback,
        "detachedUntil": until,
    }


def _outcome(verdict: EvictionVerdict) -> str:
    if verdict.obstacles:
        return "stays"
    return "evictable" if verdict.proposed else "unprotected"


def _series(name: str, values: Iterable[float], *, threshold: float, bad: str, step: float) -> Json:
    known = [float(value) if math.isfinite(value) else None for value in values]
    return {"name": name, "values": known, "step": step, "threshold": threshold, "bad": bad}


def _slack_series(case: EvictionCase, pod: Pod) -> Iterator[Json]:
    if case.analysis is None or case.history is None:
        return
    for objective in case.analysis.objectives:
        slo = objective.slo
        step = case.history.step
        for subject, average in zip(objective.subjects, objective.verdicts.average.tolist(), strict=True):
            if any(member.uid == pod.uid for member in subject.pods):
                slack = slacks_of(case.history.slos[slo.name].values[subject.row], soft_limit(slo, consecutive=1))
                name = f"{slo.name} slack of {pod.name}"
                series = _series(name, slack, threshold=slo.evict_below, bad="below", step=step)
                yield series | {"average": None if math.isnan(average) else average}


def _node_series(
    case: EvictionCase, node: str, *, pod: Pod | None, traces: Mapping[str, Traces | None]
) -> Iterator[Json]:
    """Yield each resource's score on a node, and the pod's contribution to that score."""
    if case.analysis is None or node not in case.measured:
        return
    saturation = case.analysis.contention.saturation
    full = 1 - case.context.policy.buoyancy.deschedule_below
    for resource, scores in zip(saturation.resources, saturation.scores[:, saturation.row[node]], strict=True):
        yield _series(f"{resource} on {node}", scores, threshold=full, bad="above", step=saturation.step)
        if pod is not None and (traced := traces.get(resource)) is not None:
            own = _pod_history(case.analysis, traced, resource, str(pod))
            yield _series(f"{resource} of the pod", own, threshold=full, bad="above", step=saturation.step)


def _pod_history(analysis: SignalAnalysis, traces: Traces, resource: str, pod: str) -> Iterator[float]:
    grid = traces.use
    for end in range(1, len(traces.times) + 1):
        then = replace(grid, values=grid.values[:, :end], states=grid.states[:, :end], verified=True)
        yield pod_scores(analysis, then, resource=resource).get(pod, math.nan)


def _last_run(inputs: Inputs, field: str, name: str, *, around: Collection[str] = ()) -> Json | None:
    """Return the descheduler's last cycle, keeping only its decisions about one object.

    Refusals that name no pod, such as those for low signal coverage, are kept if they concern a node or workload in
    `around`.
    """

    def concerns(decision: Json) -> bool:
        return decision.get(field) == name or (
            "pod" not in decision and decision.get("workload", decision.get("node")) in around
        )

    run = {key: value for key, value in (inputs.report.get("lastRun") or {}).items() if key != "topUsers"}
    return run | {"decisions": list(filter(concerns, run.get("decisions") or ()))} if run else None


def _plan_step(inputs: Inputs, pod: Pod, placement: Json | None) -> Json | None:
    """Return the active plan's step for a running pod, if any."""
    active = (placement or {}).get("plan")
    plan = inputs.plan(active["name"]) if active else None
    if inputs.loaded.policy.steers_by_webhook:  # no extender names it
        plan = inputs.active_plan()
    if plan is None:
        return None
    steps = (entry for entry in plan.entries if entry.uid == pod.uid and entry.disrupts)
    return next(({"plan": plan.name, "to": step.target, "reason": step.reason} for step in steps), None)


def _effect(record: EvictionRecord) -> str | None:
    """Describe what a move has achieved. Without samples, only the measurements before and after it can tell."""
    seen = record.verification
    if seen.benefit is not None:
        return describe_effect(record, seen.benefit)
    verdict = verdict_of(record)
    if verdict is Verdict.HELPED or "slack" in seen.after:
        return describe_effect(record, Benefit(verdict=verdict))
    return None


def _records(records: Iterable[EvictionRecord]) -> list[Json]:
    return [
        {
            "name": record.name,
            "at": rfc3339(record.at),
            "pod": f"{record.namespace}/{record.pod}",
            "node": record.node,
            "rule": record.rule,
            "reason": record.reason,
            "evidence": dict(record.evidence),
            "policyHash": record.policy_hash,
            "destination": record.destination,
            "alternatives": record.alternatives,
            "state": record.state,
            "answer": record.answer,
            "landing": record.verification.landing if record.counts else None,
            "replacement": record.verification.replacement,
            "replacementNode": record.verification.node,
            "landedOn": landed_on(record, record.verification),
            "before": dict(record.verification.before),
            "after": dict(record.verification.after),
            "helped": {Verdict.HELPED: True, Verdict.IN_VAIN: False}.get(verdict_of(record)),
            "benefit": (benefit := record.verification.benefit)
            and encode_benefit(benefit) | {"at": rfc3339(benefit.at), "message": describe_effect(record, benefit)},
            "effect": _effect(record),
            "surge": record.surge
            and {"phase": record.surge.phase, "cause": record.surge.cause, "message": record.surge.message},
        }
        for record in sorted(records, key=lambda record: record.at, reverse=True)
    ]
