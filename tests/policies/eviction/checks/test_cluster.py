"""Each condition of the checks that stop the whole cluster, from both sides."""

from dataclasses import replace

import pytest

from policies.eviction.checks import cluster
from policies.eviction.checks.order import cluster_halts, state_under
from policies.eviction.halting import find_halt
from policies.model.loading import load
from policies.values.controls import Controls
from policies.values.evictions import ONLY_IF, RecordState, Refusal
from policies.values.status import State
from policies.values.volumes import Attachment
from tests.policies.drains.cases import WEB
from tests.policies.eviction.scenes import CLEAN_UP, CLEANED, WEBHOOK, assert_says, cases, scene, victim
from tests.policies.situations import make_record

NO_LEASES = {"controls": Controls(unreadable="timeout")}
UNSERVED = {"context": {"controls": Controls(schedulers=frozenset())}}
IMAGINED = {"state": RecordState.OBSERVED, "reason": ONLY_IF}


def record_list(count, **fields):
    return {"eviction": {"maxRecords": 10}, "records": [make_record(f"web-{at + 1}", **fields) for at in range(count)]}


def lasting(check):
    return {"context": {"controls": Controls(lasting_stops=(Refusal(check, "why"),))}}


@cases(
    {
        "leases": ({"context": NO_LEASES}, "count as paused: timeout"),
        "leases, observing": ({"context": NO_LEASES | {"observing": True}}, None),
        "Rollouts": (
            {"workload": {"ref": replace(WEB.ref, kind="Rollout")}, "cluster": {"unreadable": {"rollouts": "403"}}},
            "403",
        ),
        "inline disk": (
            {"pod": {"disks": (Attachment("ebs", "a"),)}, "cluster": {"unreadable": {"csinodes": "403"}}},
            "403",
        ),
    }
)
def test_unreadable_objects_stop_only_what_needs_them(given, expected):
    assert_says(cluster.check_readable(*scene(given)), expected)


@cases(
    {
        "fifth clean-up": (record_list(4, **CLEANED) | CLEAN_UP, None),
        "sixth clean-up": (
            record_list(4, **CLEANED) | CLEAN_UP | {"victims": [victim("a", **CLEAN_UP)]},
            "5 records of",
        ),
        "move after clean-ups": (record_list(5, **CLEANED), None),
        "victim has its record": (record_list(9) | {"victims": [victim()]}, None),
        "full of pods out of scope": (record_list(10, **IMAGINED), None),
        "one more out of scope": (
            record_list(10, **IMAGINED) | {"context": {"observing": True, "hypothetical": True}},
            "10 records",
        ),
    }
)
def test_records_keeps_room_for_moves_in_scope(given, expected):
    assert_says(cluster.check_record_keeping(*scene(given)), expected)


@cases(
    {
        "not required": (UNSERVED | {"policy": {"steering": {"requireExtender": False}}}, None),
        "no webhook": (UNSERVED | WEBHOOK, "no live replica of the steering webhook"),
        "cut off": (WEBHOOK | {"context": {"controls": Controls(schedulers=frozenset(), unreached="503")}}, "503, so"),
    }
)
def test_missing_steering_is_named(given, expected):
    assert_says(cluster.check_extender(*scene(given)), expected)


@pytest.mark.parametrize(
    ("settings", "read", "lacks"),
    [
        ("enforce: [shop, blog]", "shop", "acts in blog"),
        ("enforce: [shop]", "*", None),
        ("enforce: []", "shop", None),
        ("enforce: ['*']", "shop", "acts in every namespace"),
        ("enforce: ['*'], scope: {namespaces: {include: [shop]}}", "shop", None),
        ("enforce: ['*'], scope: {namespaces: {include: [shop]}}", "blog", "acts in shop"),
        ("enforce: ['*']", "", "acts in every namespace"),
        ("enforce: [shop], steering: {requireExtender: false}", "", None),
    ],
)
def test_only_a_replica_whose_list_is_narrower_is_awaited(settings, read, lacks):
    policy = load(f"{{preset: recommended-v2, {settings}}}", file="").policy

    lag = cluster.find_lagging_replica(policy, Controls(replica_lists=(("a", frozenset({read})),)))

    assert lag == (lacks and f"the replica with the Lease a has not yet read the policy that {lacks}")


@cases(
    {
        "none": ({}, []),
        "two": (UNSERVED | {"eviction": {"paused": True}}, [State.PAUSED, State.STOPPED]),
    }
)
def test_stops_are_reported_without_a_candidate(given, expected):
    _, context = scene(given)

    assert_says([state_under(one) for one in cluster_halts(context)], expected)


def test_stop_that_is_no_check_is_reported_as_stopped():
    assert state_under(Refusal("lease", "")) is State.STOPPED


@cases(
    {
        "paused": ({"eviction": {"paused": True}}, "eviction.paused is set"),
        "observing": ({"policy": {"enforce": []}}, "enforce is empty"),
        "outage": (lasting("unusable-nodes"), "unusable-nodes: why"),
        "too many records": (lasting("ledger"), None),
    }
)
def test_halt(given, expected):
    _, context = scene(given)

    assert_says(find_halt(context.policy, context.controls), expected)


@cases({"its own": ("shop", "that acts in default"), "another": ("default", None)})
def test_move_waits_only_for_a_replica_that_lacks_its_namespace(given, expected):
    controls = Controls(replica_lists=(("a", frozenset({given})),))
    candidate, context = scene({"policy": {"enforce": ["shop", "default"]}, "context": {"controls": controls}})

    assert_says(cluster.check_extender(candidate, context), expected)
    assert cluster.find_lagging_replica(context.policy, controls, "unlisted") is None
    assert not any(cluster_halts(context))
