"""What the rail `job` makes of a Job as the API server returns it."""

from dataclasses import replace
from functools import cache

import orjson
import pytest

from bayplan.assess.mobility import describe_hold
from descheduler.ledger.verifying import verify
from policies.eviction.context import preview_context
from policies.eviction.jobs import evictions_left
from policies.eviction.rails.failed_starts import LandingTimes
from policies.eviction.rails.pod import check_job
from policies.model.loading import load_preset
from policies.values.cluster import WorkloadRef
from policies.values.evictions import Candidate, Landing, Victim
from policies.values.plans import KEEP_ROOM, RELIEF, RULE
from policies.values.pods import CHECKPOINTS, INDEX_FAILURES, Owner, Phase
from simulator.cluster import as_job, deployment
from sources.kube.decode_controllers import decode_job
from sources.kube.trimming import trimmed_list
from sources.kube.workloads import assemble_cluster
from tests.builders import NOW, make_pod
from tests.descheduler.builders import make_record

preset = cache(load_preset)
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


def test_it_stays_under_a_released_preset():
    assert "plan.waitForJobs" in refusal(replace(context_of(), policy=preset("recommended").policy)).message


def test_a_replacement_that_has_finished_is_not_awaited():
    cluster = context_of(completions=5, sibling={"phase": Phase.SUCCEEDED, "created_at": NOW - 20}).cluster
    job = WorkloadRef("Job", "ml", "train")
    record = make_record("old", namespace="ml", workload=job, controller=job, at=NOW - 60)

    ((_, seen),) = verify([record], cluster, LandingTimes(ready_for=30, timeout=600))

    assert seen.landing is Landing.SCALED_DOWN
