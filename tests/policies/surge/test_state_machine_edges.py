"""The steps of a surge whose workload, policy or replacement changes on the way."""

from dataclasses import replace

import pytest

from policies.surge import last_check, state_machine, transitions
from policies.surge.needless import needless_surges
from policies.surge.state import MoveState
from policies.values.cluster import NodeCondition
from policies.values.controls import Controls
from policies.values.evictions import Landing, Refusal, as_evidence
from policies.values.health import PodHealth
from policies.values.surges import Cause, Detachment, Strategy, SurgePhase
from tests.builders import NOW, make_pod
from tests.policies.drains.cases import MARKS, POD, SIBLING, WEB, replacement
from tests.policies.eviction.scenes import (
    REPAIR,
    RESTARTED,
    SURGES,
    UNREAD,
    UNREADY,
    WEBHOOK,
    assert_says,
    cases,
    scene,
    surged,
)
from tests.policies.situations import make_record
from tests.policies.surge.states import BEGAN, record, unready_with

STEADY, STARTING = replacement(30), replacement()
EDITED = {"strategy": Strategy(generation=1)}
CORDONED = {"nodes": {"n1": {"cordoned": True}}, "others": [STARTING]}
SICK = {
    "nodes": {"n2": {"conditions": (NodeCondition("Deadlock", "True"),)}},
    "policy": {"rules": {"nodeConditions": {"conditions": [{"type": "Deadlock"}]}}},
}
SHRUNK = {"surge": {"replicas": 2}, "others": [SIBLING], "record": {"replacement": "new"}}
SAFE = {"eviction": SURGES["eviction"] | {"onlySafeMoves": True}, "policy": {"rules": {"memory": {}}}}
NO_WAIT = {"eviction": SURGES["eviction"] | {"readyFor": "1s"}}


def step(given):
    """Advance a surge whose replacement is steady. `record`, `surge` and `state` change the fields of each."""
    given = SURGES | {"pod": MARKS, "others": [STEADY]} | given
    before = record(pod_uid=POD.uid, **given.pop("record", {}))
    before = replace(before, surge=replace(before.surge, generation=0, **given.pop("surge", {})))
    state = given.pop("state", {})
    return state_machine.next_step(before, MoveState(context=scene(given)[1], **state))


def outcome(given):
    surge = step(given).surge
    return f"{surge.phase} {surge.cause or ''}".strip() + f": {surge.message}"


def grown(*siblings, wanted=3, added=1):
    return {
        "surge": {"replicas": 1, "added": added},
        "workload": {"wanted": wanted},
        "others": [replacement(0), *siblings],
    }


def unready_since(since, **changes):
    return {"others": [replace(STARTING, **unready_with(("Ready", "False", since)) | changes)]}


@cases(
    {
        "never detached": ({"pod": {}, "surge": {"phase": SurgePhase.RECORDED}}, "interrupted before"),
        "workload is gone": (UNREAD, "was deleted"),
        "rule is on": ({"state": {"rules": {"buoyancy"}}}, "Landed"),
        "rule is off": ({"state": {"rules": ()}}, "halted: the rule buoyancy is switched off"),
        "strategy is unknown": ({"workload": {"strategy": None}}, "was rolled out"),
        "edited": ({"workload": EDITED}, "Landed"),
        "edited and orphaned": (
            {"workload": EDITED, "pod": MARKS | {"owner": None}, "cluster": {"workload_of": {POD.uid: WEB.ref}}},
            "was rolled out",
        ),
        "scaled to zero": ({"workload": EDITED | {"wanted": 0}}, "was scaled to zero"),
        "scaled down": (SHRUNK, "Landed"),
        "scaled down, and short": (SHRUNK | {"others": []}, "has not created"),
        "same size": (SHRUNK | {"surge": {"replicas": 1}}, "has not created"),
        "scaled up": ({"surge": {"replicas": 1}, "workload": {"wanted": 5}}, "Landed"),
        "autoscaler hurries it": (grown(SIBLING, added=2), "Landed"),
        "but not at the floor": (grown(SIBLING, wanted=2), "less than 30 s"),
        "nor with too few Ready": (grown(), "less than 30 s"),
        "nor does the owner": (grown(SIBLING, added=0), "less than 30 s"),
        "grows without a replacement": (grown(added=2) | {"others": []}, "keeps growing"),
        "Ready this second": (NO_WAIT | {"others": [replacement(0)]}, "less than 1 s"),
        "Ready since unknown": ({"others": [replacement(ready=True)]}, "new is not Ready"),
        "no longer Ready": ({"others": [replacement(30, ready=False)]}, "new is not Ready"),
        "scheduled at last": ({"others": [replacement(unschedulable_since=BEGAN)]}, "Detached: new is not Ready"),
        "new pod is detached": ({"others": [replace(STEADY, **MARKS)]}, "has not created"),
        "named by two records": (
            {"record": {"replacement": "new"}, "records": [make_record(replacement="new")]},
            "Landed",
        ),
        "restarted in place": ({"record": RESTARTED, "others": [replacement(30, node="n1")]}, "Landed"),
        "sick node": (SICK, "in a condition that a rule evicts for"),
        "unknown node": (SICK | {"others": [replacement(node="n9")]}, "which is gone"),
        "no gain": ({"record": {"evidence": as_evidence(is_optional=True)}}, "where it gains nothing"),
        "webhook overruled": (WEBHOOK | {"record": {"evidence": as_evidence(reserved_for=60)}}, "none of the checked"),
        "extender died": (SAFE | {"record": {"evidence": as_evidence(reserved_for=60)}}, "none of the checked"),
        "extender died, but memory is short": (
            SAFE | {"record": {"rule": "memory", "evidence": as_evidence(reserved_for=60)}},
            "Landed",
        ),
        "webhook not asked": (WEBHOOK, "Landed"),
        "drained at the deadline": (CORDONED | {"surge": {"deadline": NOW}}, "GivingBack drain"),
        "drain accepts the pod": (
            CORDONED | {"pod": {"detached": Detachment(template_hash="abc", controlled=True)}},
            "Detached",
        ),
        "neither is Ready": (CORDONED | {"pod": MARKS | UNREADY, "surge": {"phase": SurgePhase.EVICTING}}, "Detached"),
        "blind undo keeps its cause": (
            {
                "surge": {"phase": SurgePhase.GIVING_BACK, "cause": Cause.DRAIN, "deadline": NOW},
                "cluster": {"unreadable": {"pods": "500"}},
            },
            "GivingBack drain",
        ),
    }
)
def test_transition(given, expected):
    assert_says(outcome(given), expected)


def test_rollout_is_given_back_once_rollouts_are_switched_off():
    ref = replace(WEB.ref, kind="Rollout")

    assert "argoRollouts is false" in outcome({"workload": {"ref": ref}, "record": {"workload": None}})


def test_resumed_surge_is_no_longer_stalled():
    assert not step({"surge": {"phase": SurgePhase.GIVING_BACK, "cause": Cause.HALTED, "stalled": True}}).surge.stalled


@cases(
    {
        "steady": ({}, ("new", NOW - 30, Landing.MOVED)),
        "no longer Ready": ({"others": [replacement(30, ready=False)]}, ("new", None, Landing.MOVED)),
        "lost": (SHRUNK | {"others": []}, ("new", None, Landing.MOVED)),
        "scaled away": (SHRUNK, (None, None, Landing.SCALED_DOWN)),
    }
)
def test_record_names_the_replacement_unless_none_is_needed(given, expected):
    seen = transitions.ended(step(given), SurgePhase.DONE, now=NOW).verification

    assert (seen.replacement, seen.ready_at, seen.landing) == expected


@cases(
    {
        "first status": (unready_since(BEGAN + 7), True),
        "later status": (unready_since(BEGAN + 8), False),
        "no times": (unready_since(None, started_at=None), True),
        "Ready": ({"others": [replacement(1, health=PodHealth())]}, False),
    }
)
def test_standby_was_never_ready(given, expected):
    assert_says(step(given).surge.standby, expected)


@cases(
    {
        "known": ({"workload": EDITED | {"wanted": 3}}, ("Recorded", 1, 3)),
        "no size": ({"workload": {"wanted": None}, "context": {"observing": True}}, ("Observed", 0, 0)),
        "unknown": (UNREAD, ("Recorded", 0, 0)),
    }
)
def test_surge_begins_with_what_is_known_of_its_workload(given, expected):
    surge = transitions.begin(*scene(given | {"eviction": {"readyFor": "0s"}}))

    assert (surge.phase, surge.generation, surge.replicas, surge.deadline) == (*expected, NOW + 600)


def test_undo_replaces_its_last_obstacle():
    first = transitions.after_undoing(
        transitions.giving_back(record(), Cause.HALTED, "paused"), obstacle="a PDB", evicted=""
    )
    second = transitions.after_undoing(first, obstacle="", evicted="new")

    assert first.surge.message == "paused; the pod stays detached: a PDB"
    assert second.surge.message == "paused; the replacement new was evicted"


@cases(
    {
        "gone": ({"cluster": {"pods": {}}}, "does not show"),
        "no extender or replacement": ({"pod": MARKS, "context": {"controls": Controls(schedulers=frozenset())}}, None),
    }
)
def test_last_check(given, expected):
    assert_says(last_check.last_refusal(*scene(given)), expected)


@pytest.mark.parametrize("uid", [POD.uid, "gone"])
def test_drain_ends_the_wait_for_a_pod_that_is_not_detached(uid):
    state = MoveState(context=scene(CORDONED)[1])

    assert state_machine.after_refusal(record(pod_uid=uid), Refusal("pdb", ""), state).surge.cause is Cause.DRAIN


@cases({"the same message": ({}, "; stuck"), "a new one": ({"message": "undone"}, "")})
def test_postscript_lasts_as_long_as_its_message(given, expected):
    stuck = transitions.in_phase(record(), SurgePhase.GIVING_BACK, message="late; stuck", postscript="; stuck")

    assert transitions.in_phase(stuck, SurgePhase.UNDONE, **given).surge.postscript == expected


@cases(
    {
        "the taint is gone": ({}, True),
        "the pod no longer serves": ({"pod": MARKS | UNREADY}, False),
        "another surge's pod is gone": ({"records": [surged("Detached", ago=200)]}, True),
        "the pod is another surge's replacement": (
            {
                "records": [surged("Detached", ago=200, pod_uid="uid-web-1", replacement="web-0")],
                "others": [make_pod("web-1", **MARKS)],
            },
            False,
        ),
    }
)
def test_a_needless_surge_is_undone_only_if_its_pod_can_stay(given, expected):
    record = surged("Detached", pod_uid="uid-web-0", **REPAIR)
    _, context = scene({"pod": MARKS} | given | {"records": [*given.get("records", ()), record]})

    assert [*needless_surges(context)] == [record] * expected
