"""When a surge's old pod goes 5 s after its replacement is Ready."""

from dataclasses import replace

from policies.eviction.checks.history import check_in_flight
from policies.surge import state_machine
from policies.surge.short_wait import can_spare_early, has_flapped, has_good_record
from policies.values.cluster import Taint
from policies.values.evictions import Landing
from policies.values.health import ContainerHealth, PodHealth
from policies.values.surges import Detachment, Strategy, SurgePhase
from tests.builders import NOW, make_pod
from tests.policies.eviction.scenes import UNREADY, assert_says, cases, scene, surged
from tests.policies.situations import make_record
from tests.policies.surge.states import record, state

RESTARTED = {"health": PodHealth(containers=(ContainerHealth(restarts=1),))}
SPOT_NOTICE = Taint("cloud.google.com/impending-node-termination", "", "NoSchedule")
FLOOR = {"eviction": {"minReadyReplicas": 2}}
EVENS_OUT = {"rule": "evenOut", "policy": {"rules": {"evenOut": {}}}}
WAVES = {"workload": {"strategy": Strategy(max_surge=2)}}


def pods(*, new=(), sibling=()):
    replacement = make_pod("new", node="n2", **({"ready_since": NOW - 5} | dict(new)))
    return {"others": [replacement, make_pod("sibling", **({"node": "n3"} | dict(sibling)))]}


@cases(
    {
        "a probe and a sibling": ({}, True),
        "a shorter readyFor": ({"eviction": {"readyFor": "20s"}}, True),
        "a longer readyFor": ({"eviction": {"readyFor": "31s"}}, False),
        "a readyFor below the short wait": ({"eviction": {"readyFor": "3s"}}, False),
        "unknown template": ({"cluster": {"templates": {}}}, False),
        "only a sidecar has a probe": ({"template": {"may_serve_unprobed": True}}, False),
        "unknown replacement": ({"replacement": None}, False),
        "unready replacement": (pods(new=UNREADY), False),
        "restarted replacement": (pods(new=RESTARTED), False),
        "single replica": ({"others": pods()["others"][:1]}, False),
        "unready sibling": (pods(sibling=UNREADY), False),
        "young sibling": (pods(sibling={"ready_since": NOW - 29}), False),
        "sibling of unknown age": (pods(sibling={"ready_since": None}), False),
        "detached sibling": (pods(sibling={"detached": Detachment(template_hash="abc")}), False),
        "sibling on a cordoned node": ({"nodes": {"n3": {"cordoned": True}}}, False),
        "sibling on a tainted node": ({"nodes": {"n3": {"taints": (SPOT_NOTICE,)}}}, False),
        "sibling on an unread node": (pods(sibling={"node": "n4"}), False),
        "too few siblings for the floor": (FLOOR, False),
        "a plan for pending pods has its own floor": (FLOOR | {"rule": "plan"}, True),
        "a move for load, whatever maxSurge is": (WAVES, True),
        "a paced move that others could join": (WAVES | EVENS_OUT, False),
    }
)
def test_pods_and_policy_must_allow_it(given, expected):
    eviction = {"minReadyReplicas": 1} | given.get("eviction", {})

    assert can_spare_early(*scene(pods() | {"replacement": "uid-new"} | given | {"eviction": eviction})) is expected


def earlier(*, ready_ago=630, landing=Landing.MOVED):
    return {"records": [surged("Done", ago=600, landing=landing, replacement="sibling", ready_ago=ready_ago)]}


def steady_since(ago, **changes):
    return pods(sibling={"ready_since": NOW - ago} | changes)


@cases(
    {
        "no history": ({}, True),
        "a move that went well": (earlier() | steady_since(630), True),
        "a surge that was paused": ({"records": [surged("Undone", "halted")]}, True),
        "another workload's failure": ({"records": [surged("Undone", "not-ready", workload="api")]}, True),
        "a surge that did not start": ({"records": [surged("Undone", "not-ready")]}, False),
        "a replacement that timed out": ({"records": [make_record(ago=900, landing=Landing.TIMED_OUT)]}, False),
        "a replacement that relapsed": (earlier() | steady_since(400), False),
        "one that relapsed before it was confirmed": (earlier(ready_ago=500) | steady_since(500), False),
        "one that restarted": (earlier() | steady_since(630, **RESTARTED), False),
        "another open surge": ({"records": [surged("Detached")]}, False),
        "a move that ended during this one": ({"records": [surged("Done", ago=9, landing=Landing.SCALED_DOWN)]}, False),
    }
)
def test_workload_must_have_a_good_record(given, expected):
    _, context = scene(given)

    assert has_good_record(record(), replace(context, records=(*context.records, record()))) is expected


@cases(
    {
        "still Ready": ((9, {"ready_since": NOW - 9}), False),
        "Ready for the first time": ((None, {"ready_since": NOW - 2}), False),
        "unready again": ((9, UNREADY), True),
        "Ready anew": ((9, {"ready_since": NOW - 2}), True),
    }
)
def test_replacement_has_flapped_if_it_was_seen_ready_before(given, expected):
    ready_ago, new = given

    assert has_flapped(record(replacement="new", ready_ago=ready_ago), state(new=new).context) is expected


@cases(
    {
        "4 s": ({"new": {"ready_since": NOW - 4}}, SurgePhase.DETACHED),
        "5 s": ({"new": {"ready_since": NOW - 5}}, SurgePhase.LANDED),
        "minReadySeconds": (
            {"new": {"ready_since": NOW - 9}, "workload": {"strategy": Strategy(generation=7, min_ready_seconds=10)}},
            SurgePhase.DETACHED,
        ),
    }
)
def test_old_pod_may_go_after_five_seconds(given, expected):
    assert state_machine.next_step(record(), replace(state(**given), waits_briefly=True)).surge.phase is expected


@cases({"early": (29, Landing.PENDING), "after the full wait": (30, Landing.MOVED)})
def test_landing_is_confirmed_only_after_the_full_wait(given, expected):
    landed = record(SurgePhase.EVICTING, replacement="new", ready_ago=given)

    assert state_machine.next_step(landed, state(old=None)).verification.landing is expected


@cases({"evicted early": (5, Landing.PENDING), "evicted after the full wait": (30, Landing.MOVED)})
def test_time_after_a_crash_does_not_confirm_the_landing(given, expected):
    called = record(SurgePhase.EVICTING, replacement="new", ready_ago=60 + given)
    called = replace(called, surge=replace(called.surge, called_at=NOW - 60))

    assert state_machine.next_step(called, state(old=None, new=UNREADY)).verification.landing is expected


@cases({"steady": (1005, True), "Ready again only later": (940, False)})
def test_a_relapse_while_the_leader_was_away_costs_the_next_surge_its_short_wait(given, expected):
    called = record(SurgePhase.EVICTING, replacement="new", ready_ago=1005)
    called = replace(called, name="earlier", surge=replace(called.surge, called_at=NOW - 1000))
    after = state(old=None, new={"ready_since": NOW - given})

    done = state_machine.next_step(called, after)
    verified = replace(done, verification=replace(done.verification, landing=Landing.MOVED, ready_at=NOW - given))

    assert (done.at, done.ended_at) == (NOW - 1000, NOW)
    assert has_good_record(record(), replace(after.context, records=(verified,))) is expected


@cases({"29 s": (29, "has not yet been Ready for 30 s"), "30 s": (30, None)})
def test_next_pod_waits_in_full_even_if_several_may_move_at_once(given, expected):
    done = surged("Done", ago=given - 5, replacement="new", ready_ago=given)
    several = {"records": [done], "context": {"per_workload": 2}}

    assert_says(check_in_flight(*scene(pods(new={"ready_since": NOW - given}) | several)), expected)
