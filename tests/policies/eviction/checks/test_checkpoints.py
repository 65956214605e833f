"""What the check `job` makes of a Job as the API server returns it."""

from dataclasses import replace
from functools import cache

import orjson
import pytest

from bayplan.mobility.hold_reasons import describe_hold
from descheduler.records.verifying import verify
from policies.eviction.checks.checkpoints import evictions_left, moves_as_job, moves_with_siblings, with_willing_jobs
from policies.eviction.checks.failed_starts import LandingTimes
from policies.eviction.checks.pod import check_job
from policies.eviction.context import preview_context
from policies.model.loading import load, load_preset
from policies.values.cluster import WorkloadRef
from policies.values.evictions import Candidate, Landing, Victim
from policies.values.plans import KEEP_ROOM, RELIEF, RULE
from policies.values.pods import CHECKPOINTS, DEFAULT_SCHEDULER, INDEX_FAILURES, Owner, Phase
from simulator.cluster import as_job, deployment
from sources.kube.decode.controllers import decode_job
from sources.kube.decode.trimming import trimmed_list
from sources.kube.workloads import assemble_cluster
from tests.builders import NOW, make_pod
from tests.descheduler.builders import make_record
from tests.policies.situations import with_objects

preset = cache(load_preset)
NO_WAIT = "plan: {waitForJobs: 0s}"
CRON = {"ownerReferences": [{"apiVersion": "batch/v1", "kind": "CronJob", "name": "c", "uid": "c", "controller": True}]}


def on(action, condition="DisruptionTarget", status="True"):
    return {"action": action, "onPodConditions": [{"type": condition, "status": status}]}


def on_code(action):
    return {"action": action, "onExitCodes": {"operator": "In", "values": [42]}}


def rules(*given):
    return {"podFailurePolicy": {"rules": given}, "backoffLimit": 0}


def context_of(*, meta=None, status=None, pod=None, sibling=None, template=None, **spec):
    raw = as_job(deployment("train", namespace="ml", replicas=2, cores=1, spec=template), **spec)
    raw["metadata"] |= {"uid": "train", "annotations": {CHECKPOINTS: "true"}} | (meta or {})
    (raw,) = trimmed_list(orjson.dumps({"kind": "JobList", "items": [raw | {"status": status}]}))["items"]
    usual = {"namespace": "ml", "owner": Owner("Job", "train", "train"), "labels": {"app": "train"}}
    pods = {name: make_pod(name, uid=name, **usual | (own or {})) for name, own in (("a", pod), ("b", sibling))}
    cluster = assemble_cluster(
        {"pods": pods, "jobs": {"ml/train": decode_job(raw)}}, now=NOW, unreadable={}, skipped={}
    )
    return replace(preview_context(cluster, preset("recommended-v2").policy, observing=False), purpose=RULE)


def candidate(context, uid="a"):
    return Candidate(pod=context.cluster.pods[uid], node="n1", rule=RULE, reason="")


def refusal(context):
    return check_job(candidate(context), context)


@pytest.mark.parametrize(
    "job",
    [
        {},
        {"meta": CRON},
        {"meta": {"annotations": {}}, "pod": {"annotations": {CHECKPOINTS: "true"}}},
        {"status": {"failed": 5}, "template": {"restartPolicy": "OnFailure"}},
        {"status": {"failed": 5, "terminating": 1}, "sibling": {"terminating": True}},
        {"status": {"succeeded": 1}, "completions": 5},
        {"managedBy": "kubernetes.io/job-controller"},
        {"backoffLimitPerIndex": 1, "status": {"failed": 9}, "pod": {"annotations": {INDEX_FAILURES: "0"}}},
        {"pod": {"grace_seconds": 890.0}},
        {"pod": {"scheduler_name": "volcano"}},
        {"backoffLimitPerIndex": 0} | rules(on("Ignore")),
        rules(on("Ignore"), on_code("FailJob")),
        rules(on("FailJob", status="False"), on_code("Ignore"), on("Ignore")),
    ],
)
def test_a_job_that_survives_may_move(job):
    assert refusal(context_of(**job)) is None


@pytest.mark.parametrize(
    ("job", "words"),
    [
        ({"meta": {"annotations": {}}}, f"it needs the annotation {CHECKPOINTS}"),
        ({"pod": {"annotations": {CHECKPOINTS: "yes"}}}, "not known to keep checkpoints"),
        ({"pod": {"labels": {}}}, "does not select"),
        ({"pod": {"owner": Owner("Job", "train", "earlier")}}, "unknown"),
        ({"backoffLimit": 0}, "backoffLimit: 1 or"),
        ({"status": {"failed": 5, "uncountedTerminatedPods": {"failed": ["x"]}}}, "backoffLimit: 7"),
        ({"backoffLimit": 1, "sibling": {"terminating": True}}, "backoffLimit: 2"),
        ({"backoffLimit": 1, "podReplacementPolicy": "Failed", "status": {"terminating": 1}}, "backoffLimit: 2"),
        ({"backoffLimitPerIndex": 1, "pod": {"annotations": {INDEX_FAILURES: "1"}}}, "backoffLimitPerIndex: 2"),
        ({"backoffLimitPerIndex": 1}, "no retry left"),
        (rules(on_code("FailJob"), on("Ignore")), "could fail it"),
        (rules(on("FailIndex", "Ready", "False"), on("Ignore")), "could fail it"),
        (rules(on("FailJob")), "could fail it"),
        (rules(on_code("Count"), on("Ignore")), "backoffLimit: 1"),
        (rules(on_code("Ignore")), "backoffLimit: 1"),
        ({"activeDeadlineSeconds": 9999}, "without activeDeadlineSeconds"),
        ({"status": {"succeeded": 1}}, "has no completions"),
        ({"managedBy": "kueue.x-k8s.io/multikueue"}, "managedBy"),
        ({"suspend": True}, "suspended"),
        ({"pod": {"scheduler_name": DEFAULT_SCHEDULER}}, "it needs schedulerName: bayplan-scheduler"),
        ({"status": {"conditions": [{"type": "FailureTarget", "status": "True"}]}}, "ending"),
        ({"completionMode": "Indexed", "template": {"subdomain": "train"}}, "fail together"),
        ({"pod": {"grace_seconds": 880.0}, "status": {"failed": 3}}, "plan.waitForJobs: 16m"),
    ],
)
def test_the_refusal_says_what_stands_in_the_way(job, words):
    assert words in refusal(context_of(**job)).message


def test_the_plans_other_victims_count_as_failures():
    context = context_of(backoffLimit=3, status={"failed": 2})

    assert evictions_left(context.cluster.pods["a"], context) == 1
    assert "4 failed pods" in refusal(context.plus(Victim(candidate=candidate(context, "b"), destination=None))).message


@pytest.mark.parametrize("purpose", ["", RELIEF, KEEP_ROOM])
def test_it_moves_for_nothing_else(purpose):
    context = replace(context_of(), purpose=purpose)

    assert refusal(context).message.endswith("moves only to make room for a waiting pod")
    assert "only for a waiting pod" in describe_hold(refusal(context), context.cluster.pods["a"], context)[0]


def test_it_stays_if_no_plan_waits_for_jobs():
    assert "plan.waitForJobs" in refusal(under(NO_WAIT, context_of())).message


def test_a_job_without_checkpoints_is_not_offered_a_plan_that_does_not_wait():
    assert "would lose its work" in refusal(under(NO_WAIT, context_of(meta={"annotations": {}}))).message


def test_a_replacement_that_has_finished_is_not_awaited():
    cluster = context_of(completions=5, sibling={"phase": Phase.SUCCEEDED, "created_at": NOW - 20}).cluster
    job = WorkloadRef("Job", "ml", "train")
    record = make_record("old", namespace="ml", workload=job, controller=job, at=NOW - 60)

    ((_, seen),) = verify([record], cluster, LandingTimes(ready_for=30, timeout=600))

    assert seen.landing is Landing.SCALED_DOWN


def under(settings, context):
    return replace(context, policy=load(f"{{preset: recommended-v2, {settings}}}", file="").policy)


def test_it_moves_only_where_the_extender_places_it():
    context = context_of(pod={"scheduler_name": DEFAULT_SCHEDULER})

    assert refusal(under("scope: {schedulerNames: [other, default-scheduler]}", context)) is None
    assert refusal(under("steering: {by: webhook}", context)).message.endswith("only by surges")


def test_a_job_whose_selector_was_not_saved_is_taken_to_select_its_pod():
    context = context_of()
    templates = {"train": replace(context.cluster.templates["train"], selector=None)}

    assert refusal(with_objects(context, templates=templates)) is None


OTHER_RUN = {"owner": Owner("Job", "train", "other")}


@pytest.mark.parametrize(
    ("sibling", "chosen", "left"),
    [
        ({}, "a", 3),
        ({}, "b", 2),
        ({"terminating": True}, "b", 2),
        (OTHER_RUN, "b", 3),
        (OTHER_RUN | {"terminating": True}, "a", 3),
    ],
)
def test_each_other_pod_of_the_same_job_fails_once(sibling, chosen, left):
    context = context_of(backoffLimit=3, sibling=sibling)
    context = with_objects(context, workload_of=dict.fromkeys("ab", context.cluster.workload_of["a"]))
    context = context.plus(Victim(candidate=candidate(context, chosen), destination=None))

    assert evictions_left(context.cluster.pods["a"], context) == left


@pytest.mark.parametrize(
    ("job", "left"),
    [
        ({"pod": {"owner": None}}, 0),
        (rules(on("Ignore")), 2),
        ({"pod": {"grace_seconds": 860.0}}, 3),
        ({"pod": {"grace_seconds": 860.0}, "status": {"failed": 1}}, 2),
        ({"pod": {"grace_seconds": 860.0}, "backoffLimitPerIndex": 1, "backoffLimit": 5}, 5),
        ({"status": {"failed": 6}, "backoffLimitPerIndex": 1, "backoffLimit": 5}, 0),
    ],
)
def test_evictions_are_bounded_by_retries_and_back_off(job, left):
    context = context_of(**job)

    assert evictions_left(context.cluster.pods["a"], context) == left


def test_the_checks_of_services_are_lifted_only_for_a_job_in_a_plan_that_waits_for_it():
    context = context_of()
    pod = context.cluster.pods["a"]

    assert moves_with_siblings(pod, context)
    assert not moves_with_siblings(pod, under("plan: {eviction: {victimsPerWorkload: 1}}", context))
    assert not moves_with_siblings(make_pod(), context)
    assert not moves_as_job(pod, replace(context, purpose=RELIEF))
    assert not moves_as_job(pod, under(NO_WAIT, context))


def test_a_job_may_move_after_every_change_that_its_refusal_names():
    default = {"scheduler_name": DEFAULT_SCHEDULER}
    context = context_of(
        meta={"annotations": {}},
        pod=default | {"grace_seconds": 9999.0},
        sibling=default | {"node": None},
        backoffLimit=0,
        activeDeadlineSeconds=9,
    )
    impatient, no_jobs = under(NO_WAIT, context), with_objects(context, templates={})

    willing = with_willing_jobs(context)

    assert (refusal(context).message.count("it needs"), refusal(willing)) == (5, None)
    assert willing.cluster.pods["b"].scheduler_name == DEFAULT_SCHEDULER
    assert with_willing_jobs(impatient) is impatient
    assert with_willing_jobs(no_jobs) is no_jobs
