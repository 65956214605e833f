"""Decides whether a Job that keeps checkpoints would survive the eviction of a pod, and go on soon enough.

Without a `podFailurePolicy`, a Job needs `podReplacementPolicy: Failed`, or its new pod can start while the old one
still writes the checkpoint. A CronJob's `concurrencyPolicy` is not read, so with `Replace` the next run may end a Job
that a move has delayed.
"""

import math
from collections.abc import Iterator
from dataclasses import replace
from typing import Final, NamedTuple

from policies.eviction.checks.max_in_flight import is_paced_plan
from policies.eviction.context import EvictionContext
from policies.model.fields import duration_text
from policies.values.cluster import Cluster
from policies.values.formatting import format_count
from policies.values.indexer import as_indexer
from policies.values.jobs import JobPhase, JobState, OnEviction
from policies.values.plans import RULE
from policies.values.pods import CHECKPOINTS, DEFAULT_SCHEDULER, INDEX_FAILURES, Pod
from policies.values.workload_kinds import traits_of

_BACK_OFFS: Final = (10.0, 20.0, 40.0, 80.0, 160.0, 320.0, 600.0)  # the controller's seconds, by failures in a row
_IGNORING: Final = "a first rule in podFailurePolicy that ignores DisruptionTarget"
_NO_REPLACEMENT: Final = {
    JobPhase.ENDING: "is suspended or ending, so it would not replace the pod",
    JobPhase.DRAINING: "has no completions and one of its pods has succeeded, so it would not replace the pod",
    JobPhase.DELEGATED: "is run by another controller (managedBy), which may not replace the pod",
}


class _Obstacle(NamedTuple):
    """What is said of a Job whose pod must stay, and the change that would lift that, if any."""

    says: str
    change: str = ""


def job_of(pod: Pod, cluster: Cluster) -> JobState | None:
    """Return the state of a pod's Job, if it has one that is known and has not completed."""
    template = None if pod.owner is None else cluster.templates.get(pod.owner.uid)
    return None if template is None else template.job


def moves_as_job(pod: Pod, context: EvictionContext) -> bool:
    """Return whether the check `job` judges a pod in place of the checks that keep a service's replicas available."""
    return context.purpose == RULE and bool(context.policy.plan.wait_for_jobs) and traits_of(pod.owner).finishes


def moves_with_siblings(pod: Pod, context: EvictionContext) -> bool:
    """Return whether any number of a Job's pods may move at once. It has no rolling update, and serves nobody."""
    return is_paced_plan(context) and moves_as_job(pod, context)


def keeps_checkpoints(pod: Pod, cluster: Cluster) -> bool:
    """Return whether the annotation is `true` on a pod or, if the pod lacks it, on its Job."""
    own = pod.annotations.get(CHECKPOINTS)
    job = job_of(pod, cluster)
    return bool(job and job.checkpoints) if own is None else own == "true"


def why_job_stays(pod: Pod, context: EvictionContext) -> str | None:
    """Say why no plan for a waiting pod may move a Job's pod, and what to change. Return None if one may."""
    if not context.policy.plan.wait_for_jobs:
        return "no plan moves it until plan.waitForJobs is set"
    if (job := job_of(pod, context.cluster)) is None:
        return "the state of its Job is unknown"
    found = [f"{says} (it needs {change})" if change else says for says, change in job_obstacles(pod, job, context)]
    return f"{job} {', and '.join(found)}" if found else None


def job_obstacles(pod: Pod, job: JobState, context: EvictionContext) -> Iterator[_Obstacle]:
    """Yield what speaks against evicting a Job's pod after the context's victims."""
    selector = context.cluster.templates[pod.owner.uid].selector if pod.owner else None
    if job.phase is not JobPhase.RUNNING:
        yield _Obstacle(_NO_REPLACEMENT[job.phase])
    elif selector is not None and not selector.matches(pod.labels):
        yield _Obstacle("does not select the pod, so it would not replace it")
    elif job.has_peers:
        yield _Obstacle("has pods that reach each other by index (subdomain), so they may fail together")
    elif context.policy.steers_by_webhook:
        yield _Obstacle("cannot surge, and without the extender a plan moves pods only by surges")
    else:
        if not keeps_checkpoints(pod, context.cluster):
            yield _Obstacle("is not known to keep checkpoints", f'the annotation {CHECKPOINTS}: "true"')
        if (scheduler := _scheduler_to_name(pod.scheduler_name, context)) != pod.scheduler_name:
            yield _Obstacle("is not placed through the extender", f"schedulerName: {scheduler}")
        yield from _risks(pod, job, context)


def _scheduler_to_name(current: str, context: EvictionContext) -> str:
    names = context.policy.scope.scheduler_names
    return next(iter(names), current) if current == DEFAULT_SCHEDULER and current not in names else current


def _risks(pod: Pod, job: JobState, context: EvictionContext) -> Iterator[_Obstacle]:
    if job.has_deadline:
        yield _Obstacle("could miss its deadline for the time lost", "a spec without activeDeadlineSeconds")
    if job.on_eviction is OnEviction.FAIL:
        yield _Obstacle("has a podFailurePolicy that could fail it for an eviction", _IGNORING)
    failures = _failures(pod, job, context) + 1
    if job.on_eviction is OnEviction.COUNT and failures > job.backoff_limit:
        says = f"would have {format_count(failures, 'failed pod')} with a backoffLimit of {job.backoff_limit}"
        yield _Obstacle(says, f"backoffLimit: {failures} or {_IGNORING}")
    if (limit := job.backoff_limit_per_index) is not None:
        count = pod.annotations.get(INDEX_FAILURES, "")
        failures = (int(count[:10]) if count.isdecimal() else limit) + 1
        if job.on_eviction is OnEviction.COUNT and failures > limit:
            yield _Obstacle("has no retry left for the pod's index", f"backoffLimitPerIndex: {failures} or {_IGNORING}")
    if (takes := _time_to_replace(pod, failures)) > context.policy.plan.wait_for_jobs:
        text = duration_text(takes)
        yield _Obstacle(f"may take {text} for the grace period and its back-off", f"plan.waitForJobs: {text}")


def _time_to_replace(pod: Pod, failures: int) -> float:
    return pod.grace_seconds + _BACK_OFFS[min(max(1, failures), len(_BACK_OFFS)) - 1]


def _failures(pod: Pod, job: JobState, context: EvictionContext) -> int:
    """Count a Job's failed pods, with those that are leaving or chosen to. Its status lags by a second or so."""
    view = context.view
    ref = context.cluster.workload_of.get(pod.uid)

    def find_terminating() -> frozenset[str]:
        return frozenset(
            sibling.uid for sibling in view.pods_in(ref) if sibling.terminating and sibling.owner == pod.owner
        )

    ending = view.memo((_failures, pod.owner), find_terminating)
    victim_pods = (victim.candidate.pod for victim in context.chosen.of_workload(ref))
    chosen = {other.uid for other in victim_pods if other.owner == pod.owner and other.uid != pod.uid}
    leaving = max(len(ending), job.terminating) - (0 if job.awaits_exit else job.terminating)
    # A finalizer keeps a pod until its failure is in the status.
    return job.failed + leaving + sum(uid in context.cluster.pods for uid in chosen - ending)


def evictions_left(pod: Pod, context: EvictionContext) -> int:
    """Return how many pods like this one its Job may lose in one plan."""
    if (job := job_of(pod, context.cluster)) is None:
        return 0
    plan = context.policy.plan
    failures = _failures(pod, job, context)
    most = min(
        plan.max_disruptions, job.backoff_limit - failures if job.on_eviction is OnEviction.COUNT else job.wanted
    )
    if job.backoff_limit_per_index is not None:  # each index backs off by itself
        return max(0, most)
    return sum(_time_to_replace(pod, failures + at + 1) <= plan.wait_for_jobs for at in range(most))


def with_willing_jobs(context: EvictionContext) -> EvictionContext:
    """Return the context as it would be after every change that the obstacles name."""
    plan = context.policy.plan
    cluster = context.cluster
    willing = {
        uid: replace(
            template,
            job=replace(template.job, checkpoints=True, on_eviction=OnEviction.IGNORE, has_deadline=False),
            scheduler_name=_scheduler_to_name(template.scheduler_name, context),
        )
        for uid, template in cluster.templates.items()
        if template.job is not None
    }
    if not plan.wait_for_jobs or not willing:
        return context
    policy = context.policy.model_copy(update={"plan": plan.model_copy(update={"wait_for_jobs": math.inf})})
    running = (pod for pod in cluster.pods.values() if pod.node and pod.owner and pod.owner.uid in willing)
    pods = {pod.uid: replace(pod, scheduler_name=_scheduler_to_name(pod.scheduler_name, context)) for pod in running}
    cluster = replace(cluster, pods=as_indexer(cluster.pods).updated(pods), templates={**cluster.templates, **willing})
    return replace(context, policy=policy, cluster=cluster)
