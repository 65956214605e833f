"""Which pods show that replacements can start again."""

from dataclasses import replace

import pytest

from policies.eviction.checks.failed_starts import (
    PODS_NOT_STARTING,
    LandingTimes,
    check_failed_replacement,
    check_pods_not_starting,
    has_failed,
    why_broken,
)
from policies.values.evictions import Landing, RecordState, Scope
from policies.values.health import ContainerHealth, PodHealth
from policies.values.pods import Phase
from tests.builders import NOW, make_cluster, make_pod, make_workload
from tests.policies.eviction.checks.replacements import new
from tests.policies.rules.repair.repairs import policy_with
from tests.policies.situations import make_candidate, make_policy, make_record, make_situation

FAILED = make_record("api-0", workload="api", ago=7200)


def situation(*pods):
    cluster = make_cluster(pods=[make_pod(), make_pod("api-1", workload="api", created_at=NOW - 9000), *pods])
    return make_situation(cluster, policy=make_policy(max_failed_workloads=0), records=(FAILED,))


def test_failed_replacement_blocks_only_its_own_workload():
    context = situation()

    assert check_failed_replacement(make_candidate(), context) is None
    assert check_failed_replacement(make_candidate(context.cluster.pods["uid-api-1"]), context) is not None


@pytest.mark.parametrize(("bound_ago", "check"), [(5, None), (1800, PODS_NOT_STARTING)], ids=["starting", "stuck"])
def test_unready_pod_offsets_a_started_one_only_after_the_landing_timeout(bound_ago, check):
    unready = make_pod("db-0", workload="db", ready=False, ready_since=None, bound_at=NOW - bound_ago)

    refusal = check_pods_not_starting(make_candidate(), situation(unready))

    assert (refusal and refusal.check) == check


@pytest.mark.parametrize(
    ("container", "pod", "why"),
    [
        ({}, {}, "web-0 has crashed 4 times"),
        ({"restarts": 2}, {}, None),
        ({"exit_code": 0}, {}, None),
        ({"role": "ephemeral"}, {}, None),
        ({}, {"ready": True}, None),
        ({}, {"bound_at": None}, None),
    ],
)
def test_repeated_crashes_count_as_broken(container, pod, why):
    health = PodHealth(containers=(ContainerHealth(**{"restarts": 3, "exit_code": 1} | container),))

    assert why_broken(make_pod(**{"ready": False, "health": health} | pod), NOW) == why


IN_DOUBT = {"state": RecordState.UNKNOWN}
LANDED = {"landing": Landing.MOVED, "replacement": "new", "ready_ago": 580}
FAILURES = {
    "no replacement": ({}, [], 1, True),
    "not overdue": ({"ago": 599}, [], 1, False),
    "timed out earlier": ({"ago": 599, "landing": Landing.TIMED_OUT}, [], 1, True),
    "scaled to zero": ({}, [], 0, False),
    "scaled down": ({}, [make_pod()], 1, True),
    "size unknown": ({}, [make_pod()], None, True),
    "victim runs": ({}, [make_pod("old")], 1, False),
    "victim is terminating": ({}, [make_pod("old", terminating=True)], 1, True),
    "victim has ended": ({}, [make_pod("old", phase=Phase.FAILED)], 1, True),
    "just Ready": ({}, [new(ready_for=29)], 1, True),
    "recovered": ({}, [new(ready_for=30)], 1, False),
    "in doubt, and whole": (IN_DOUBT, [make_pod()], 1, False),
    "in doubt, and short": (IN_DOUBT, [make_pod()], 2, True),
    "in doubt, with an unready pod": (IN_DOUBT, [new()], 1, True),
    "in doubt, but a replacement was seen": (IN_DOUBT | {"replacement": "new"}, [make_pod()], 1, True),
    "steady": (LANDED, [new(ready_for=580)], 1, False),
    "relapsed": (LANDED | {"ago": 595}, [new()], 1, True),
    "Ready between crashes": (LANDED, [new(ready_for=299)], 1, True),
    "steady again": (LANDED, [new(ready_for=300)], 1, False),
    "replacement is terminating": (LANDED, [new(terminating=True)], 1, False),
    "replacement has ended": (LANDED, [new(phase=Phase.FAILED)], 1, False),
    "successor is starting": (LANDED, [new("next", age=599)], 1, False),
    "successor is stuck": (LANDED, [new("next", age=600)], 1, True),
    "older pod is stuck": (LANDED, [new("next", age=603)], 1, False),
}


@pytest.mark.parametrize(("fields", "pods", "wanted", "failed"), FAILURES.values(), ids=list(FAILURES))
def test_has_failed(fields, pods, wanted, failed):
    record = make_record("old", **{"ago": 600} | fields)
    context = make_situation(make_cluster([], pods, [make_workload(wanted=wanted)]), records=(record,))

    assert has_failed(record, context.view, LandingTimes.of(context.policy)) is failed


@pytest.mark.parametrize(
    "fields",
    [
        {"ready": True, "ready_since": NOW},
        {"terminating": True},
        {"phase": Phase.FAILED},
        {"bound_at": None},
        {"owner": None},
    ],
    ids=str,
)
def test_pods_that_do_not_count_as_stuck(fields):
    other = make_pod("db-0", **{"workload": "db", "ready": False, "ready_since": None} | fields)

    assert check_pods_not_starting(make_candidate(), situation(other)) is None


@pytest.mark.parametrize("surge", [False, True])
def test_outage_found_by_a_repair_stops_the_whole_cluster(surge):
    stuck = make_pod("db-0", workload="db", ready=False, ready_since=None)
    context = replace(situation(stuck), policy=policy_with(maxFailedWorkloads=0))

    assert check_pods_not_starting(make_candidate(rule="nodeTaints", surge=surge), context).scope is Scope.CLUSTER
