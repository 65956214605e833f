"""Which records and pods count as evidence that replacements fail, or that they start again."""

from dataclasses import replace

import pytest

from policies.eviction.checks import failed_starts
from policies.eviction.checks.failed_starts import LandingTimes
from policies.values.cluster import WorkloadRef
from policies.values.evictions import Landing, Scope, as_evidence
from tests.builders import HOUR, NOW
from tests.policies.drains.cases import MARKS, WEB
from tests.policies.eviction.checks.replacements import new
from tests.policies.eviction.scenes import ENDED, REFUSED, REPAIR, UNREAD, UNREADY, assert_says, cases, scene, surged
from tests.policies.situations import make_record

TIMES = LandingTimes(ready_for=30, timeout=600)
STRICT = {"eviction": {"maxFailedWorkloads": 0}}
SHORT = STRICT | {"workload": {"wanted": 2}, "records": [make_record(ago=2000)]}
UNSTARTED = {"records": [surged(cause="not-ready")]}
RESTED = STRICT | REPAIR | {"records": [surged(cause="not-ready", ago=900)]}
LANDED = {"landing": Landing.MOVED, "replacement": "new", "ready_ago": 100}
STANDBY = {
    "cause": "not-ready",
    "surge": {"standby": True},
    "controller": WorkloadRef("ReplicaSet", "default", "web-rs"),
}


def evicted(*pods, **record):
    return {"records": [make_record(**{"ago": 600} | record)], "others": pods}


def elsewhere(*more, age=1400, ready_for=30):
    return SHORT | {"others": [new(workload="api", age=age, ready_for=ready_for), *more]}


def outage(workloads):
    return STRICT | {"records": [surged(cause="not-ready", workload=name) for name in workloads]}


@cases(
    {
        "pods": ({"cluster": {"unreadable": {"pods": "403"}}}, False),
        "its kind": ({"cluster": {"unreadable": {"deployments": "403"}}}, False),
        "another kind": ({"cluster": {"unreadable": {"statefulsets": "403"}}}, True),
    }
)
def test_record_is_judged_only_with_its_lists(given, expected):
    _, context = scene(given)

    assert_says(failed_starts.can_judge(make_record(), context.view), expected)


@cases(
    {
        "overdue": (evicted(), True),
        "not yet": (evicted(ago=599), False),
        "timed out": (evicted(ago=1, landing=Landing.TIMED_OUT), True),
        "became Ready": (evicted(**LANDED), False),
        "returned, never Ready": (evicted(landing=Landing.RETURNED, replacement="new"), True),
        "returned, unnamed": (evicted(landing=Landing.RETURNED), False),
        "was failing before": (evicted(evidence=as_evidence(was_unready=True)), False),
        "no workload": (evicted(workload=None), False),
        "surge did not start": (UNSTARTED, True),
        "surge was refused": ({"records": [surged(cause="refused")]}, False),
    }
)
def test_suspects(given, expected):
    assert_says(failed_starts.may_stop_cluster(scene(STRICT | given)[1]), expected)


@cases(
    {
        "stuck": (evicted(new(age=600)), True),
        "never evicted": (evicted(new(age=600), **REFUSED), False),
        "scaled down": (evicted(new(age=600), landing=Landing.SCALED_DOWN), False),
        "deleted": (evicted(workload="api"), False),
        "no pods, and no size": (evicted() | {"pod": ENDED, "workload": {"wanted": None}}, False),
    }
)
def test_failure(given, expected):
    _, context = scene(given)

    assert_says(failed_starts.has_failed(context.records[0], context.view, TIMES), expected)


@cases(
    {
        "clocks differ": (evicted(new(age=602, ready_for=30)), NOW - 30),
        "older pod": (evicted(new(age=603, ready_for=30)), None),
        "Ready since unknown": (evicted(replace(new(), ready=True)), None),
        "flapped at its start": (evicted(new(age=100, ready_for=70), **LANDED), NOW - 70),
        "relapsed": (evicted(new(age=100, ready_for=69), **LANDED), None),
        "successor": (evicted(new(age=99, ready_for=69), **LANDED), NOW - 69),
    }
)
def test_recovery(given, expected):
    _, context = scene(given)

    assert_says(failed_starts.recovered_at(context.records[0], context.view, TIMES), expected)


@pytest.mark.parametrize(("ago", "recovered"), [(101, False), (100, True)])
def test_replacement_for_another_eviction_counts_only_after_the_timeout(ago, recovered):
    records = make_record(ago=700), make_record("other", ago=ago, replacement="new")
    _, context = scene({"records": records, "others": [new(age=90, ready_for=0)]})

    assert bool(failed_starts.recovered_at(records[0], context.view, replace(TIMES, ready_for=0))) is recovered


@cases(
    {
        "short": (SHORT, "did not start"),
        "whole": (SHORT | {"workload": {}}, None),
        "no size": (SHORT | {"workload": {"wanted": None}}, None),
        "unread, and unready": (SHORT | UNREAD | {"pod": UNREADY}, "did not start"),
        "others start": (elsewhere(), None),
        "others started too early": (elsewhere(age=1401), "did not start"),
        "others are just Ready": (elsewhere(ready_for=29), "did not start"),
        "others are stuck too": (elsewhere(new("db", workload="db", bound_at=NOW - 600)), "did not start"),
        "five workloads": (outage("abcde"), "default/e (eviction"),
        "six workloads": (outage("abcdef"), "default/e and 1 more (eviction"),
        "standby": (STRICT | {"records": [surged(**STANDBY)]}, None),
        "repair after the rest": (RESTED, "did not start"),
        "urgent move": (RESTED | {"rule": "buoyancy"}, None),
        "surge": (RESTED | {"surge": True}, None),
        "surge under way": (RESTED | {"pod": MARKS}, None),
        "deleted since": (RESTED | UNREAD, None),
        "known standby": (RESTED | {"records": [surged(ago=HOUR, **STANDBY)]}, None),
    }
)
def test_cluster_stop(given, expected):
    assert_says(failed_starts.check_pods_not_starting(*scene(given)), expected)


def test_stop_for_plain_evictions_lets_other_pods_try():
    assert failed_starts.check_pods_not_starting(*scene(RESTED)).scope is Scope.POD


def test_outage_dates_from_the_surge_that_did_not_start():
    refused = surged(cause="refused", ago=50)
    later = replace(refused, surge=replace(refused.surge, started_at=NOW - 60))
    _, context = scene({"records": [surged(cause="not-ready"), later]})

    assert failed_starts.recently_unstarted(context) == {WEB.ref: NOW - 1000}


@cases(
    {
        "last second": ({"records": [surged(cause="refused", ago=299)]}, "another 1 s"),
        "over": ({"records": [surged(cause="refused", ago=300)]}, None),
        "another is under way": ({"records": [surged(cause="refused"), surged("Detached", ago=0)]}, "200 s"),
        "another was refused": ({"records": [surged(cause="refused"), make_record(**REFUSED)]}, "200 s"),
    }
)
def test_rest_after_a_failed_surge(given, expected):
    assert_says(failed_starts.check_failed_surge(*scene(given)), expected)


@cases(
    {
        "steady": (UNSTARTED | {"others": [new(age=1000, ready_for=30)]}, None),
        "too old": (UNSTARTED | {"others": [new(age=1001, ready_for=30)]}, "did not become Ready"),
        "just Ready": (UNSTARTED | {"others": [new(ready_for=29)]}, "did not become Ready"),
    }
)
def test_plain_evictions_wait_for_a_new_steady_pod(given, expected):
    assert_says(failed_starts.check_failed_replacement(*scene(given)), expected)


@pytest.mark.parametrize(("ready_for", "failed"), [(500, False), (None, True)])
def test_lost_replacement_is_a_failure_only_beside_an_unsteady_new_pod(ready_for, failed):
    records = make_record(ago=600, **LANDED), make_record("other", ago=600, replacement="next")
    _, context = scene({"records": records, "others": [new("next", age=600, ready_for=ready_for)]})

    assert failed_starts.has_failed(records[0], context.view, TIMES) is failed
