"""Which earlier evictions the checks count, and the last second of each wait."""

from policies.eviction.checks import history
from policies.values.evictions import ONLY_IF, Benefit, Landing, RecordState, Verdict, as_evidence
from policies.values.health import PodHealth
from tests.builders import HOUR, NOW
from tests.policies.drains.cases import WEB, replacement
from tests.policies.eviction.scenes import CLEANED, ENDED, REFUSED, RESTARTED, assert_says, cases, scene, surged, victim
from tests.policies.situations import make_record

IMAGINED = {"records": [make_record("web-0", state=RecordState.OBSERVED, reason=ONLY_IF)]}
TWO_AT_ONCE = {"context": {"per_workload": 2}}
CONSOLIDATION = {"rule": "consolidation"}
CIRCLE = {"records": [make_record("a", replacement="web-0"), make_record("web-0", replacement="a")]}


def restarted(*others, **record):
    fields = {"ago": 100, "replacement": "new", "evidence": as_evidence(attempt=2.0)} | record
    return {"records": [make_record(**fields), make_record("moved")], "others": others}


def in_vain(*later, ago=2000, judged=0, **record):
    benefit = Benefit(verdict=Verdict.IN_VAIN, at=NOW - judged, final=True)
    fields = {"ago": ago, "before": {"headroom": -0.1}, "benefit": benefit} | record
    return {"eviction": {"restAfter": 1}, "records": [make_record(**fields), *later]}


@cases(
    {
        "cleaned up": ({"records": [make_record("web-0", **CLEANED)]}, "already exists"),
        "observed out of scope": (IMAGINED | {"context": {"observing": True}}, "was observed already"),
        "enforced since": (IMAGINED, None),
    }
)
def test_pod_is_taken_once(given, expected):
    assert_says(history.check_recorded(*scene(given)), expected)


def test_refused_eviction_waits_to_the_last_second():
    assert_says(history.check_refused_lately(*scene({"records": [make_record("web-0", ago=59, **REFUSED)]})), "in 1 s")


@cases(
    {
        "two": ({"victims": [victim("a", workload=WEB.ref)]}, "eviction.victimsPerWorkload is 2"),
        "victim has ended": ({"victims": [victim("a", workload=WEB.ref, pod=ENDED)]}, None),
        "victim has its record": ({"victims": [victim(workload=WEB.ref)]}, None),
    }
)
def test_in_flight(given, expected):
    assert_says(history.check_in_flight(*scene(TWO_AT_ONCE | {"records": [make_record("web-1")]} | given)), expected)


def test_open_surge_is_in_flight_however_old():
    assert history.is_in_flight(surged("Detached", ago=900), scene({})[1])


@cases(
    {
        "single move": ({}, ["default/new", "default/unbound"]),
        "plan": (TWO_AT_ONCE, ["default/new"]),
    }
)
def test_unbound_pods_count_as_starting_only_for_single_moves(given, expected):
    assert_says(
        history.starting_siblings(
            *scene(given | {"others": [replacement(bound_at=NOW), replacement(name="unbound", node=None)]})
        ),
        expected,
    )


@cases(
    {
        "last second": ({"records": [make_record(ago=299)]}, "another 1 s"),
        "same plan": ({"records": [make_record("web-1")], "victims": [victim()]}, None),
        "after a restart": ({"records": [make_record(**RESTARTED)]}, None),
        "node is being emptied": (CONSOLIDATION | {"records": [make_record(**CONSOLIDATION)]}, None),
        "after another rule": (CONSOLIDATION | {"records": [make_record()]}, "cool-down"),
    }
)
def test_cool_down(given, expected):
    assert_says(history.check_cool_down(*scene(given)), expected)


def test_cool_down_stops_growing_at_its_longest():
    settings = scene({})[1].policy.eviction.cool_down

    assert history.cool_down_seconds(settings, times=99) == settings.max


def test_move_is_not_unhelpful_before_it_has_landed():
    assert not history.is_unhelpful(make_record(before={"headroom": 0}, after={"headroom": 0}))


@cases(
    {
        "restarted": ({"records": [make_record(replacement="web-0", **RESTARTED)]}, None),
        "last second": ({"records": [make_record(replacement="web-0", ago=400, ready_ago=299)]}, "another 1 s"),
        "over": ({"records": [make_record(replacement="web-0", ago=400, ready_ago=300)]}, None),
        "records form a circle": (CIRCLE, "2 moves in a row"),
    }
)
def test_just_moved(given, expected):
    assert_says(history.check_just_moved(*scene(given)), expected)


def test_predecessors_are_listed_once():
    candidate, context = scene(CIRCLE)

    found = history.origins_of(candidate.pod, context)

    assert [next(found, None) for _ in range(3)] == [*CIRCLE["records"], None]


@cases(
    {
        "first": ({}, 1),
        "refused": (restarted(**REFUSED), 1),
        "no workload": (restarted(workload=None) | {"pod": {"owner": None}}, 1),
        "never replaced": (restarted(), 3),
        "replacement was Ready": (restarted(ready_ago=50), 1),
        "replacement is healthy": (restarted(replacement(9)) | {"pod": {"created_at": NOW - 103}}, 1),
        "faulty pod is new": (restarted(replacement(9)) | {"pod": {"created_at": NOW - 102}}, 3),
        "replacement is unready": (restarted(replacement()), 3),
        "replacement has restarted": (restarted(replacement(9, health=PodHealth())), 3),
    }
)
def test_attempts_grow_until_a_restart_helps(given, expected):
    candidate, context = scene(given)

    assert_says(history.next_attempt(candidate.pod, context), expected)


@cases(
    {
        "last second": (in_vain(judged=1799), "another 1 s"),
        "a day old": (in_vain(ago=24 * HOUR), "pauses"),
        "older": (in_vain(ago=24 * HOUR + 1), None),
        "not for load": (in_vain(before={}), None),
        "later move is not judged yet": (in_vain(make_record("a", before={"headroom": 0})), "pauses"),
    }
)
def test_resting(given, expected):
    _, context = scene(given)

    assert_says(next(history.resting_rules(context), None), expected)


def never_started(*namespaces):
    records = [in_vain(pod=one, namespace=one, landing=Landing.TIMED_OUT)["records"][0] for one in namespaces]
    return in_vain() | {"records": records}


@cases(
    {
        "in its own namespace": (never_started("default"), (True, False)),
        "in another": (never_started("shop"), (False, False)),
        "in two others": (never_started("shop", "bank"), (True, True)),
        "started in another, in vain": (in_vain(namespace="shop", landing=Landing.MOVED), (True, True)),
    }
)
def test_broken_workloads_of_one_namespace_rest_a_rule_only_there(given, expected):
    candidate, context = scene(given | {"rule": "buoyancy"})

    assert (history.check_resting(candidate, context) is not None, any(history.resting_rules(context))) == expected


def test_an_undone_move_is_passed_over_among_the_predecessors():
    records = [make_record("first", replacement="second"), make_record("second", replacement="web-0", **REFUSED)]

    candidate, context = scene({"records": records})

    assert history.moves_that_led_to(candidate.pod, context) == records[:1]
