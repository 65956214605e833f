"""The webhook's answers to evictions, and the holds that it notes."""

from dataclasses import replace

import pytest

from policies.drains.answers import answer_eviction
from policies.values.drains import Drainer, EvictionRequest, HoldPhase, PassCause, mark_of
from simulator.kube.objects import merged
from tests.builders import NOW
from tests.policies.drains.cases import (
    BLIND,
    EXCLUDED,
    MARKS,
    OBSERVING,
    PAUSED,
    POD,
    PROBED,
    RECREATE,
    REFUSING,
    SETTLES,
    SHORT,
    SIBLING,
    SIDECAR_PROBED,
    TWO,
    add_on,
    make_context,
    make_hold,
    make_pdb,
    make_surroundings,
    replacement,
    surging,
    table,
)

NEVER = {"pdbs": [make_pdb(never_allows=True)]}
CANCELLED = {"phase": HoldPhase.CANCELLED}
ASKED_ONCE = CANCELLED | {"retried_at": 0.0}
PATIENT = {"age": 100, "deadline": NOW + 200}
WANTS_THREE = {"workload": {"wanted": 3}}
LISTED_ON_OPEN_NODE = {"node": {"cordoned": False}, "policy": {"drains": {"heldCallers": ["ops"]}}}
FIRST = "waiting: a replacement starts first; retry until it is Ready"
RETRY = "waiting: a replacement starts first; retry, for at most"
UNDO = "waiting: the workload's other surges are being undone first"
DETACHED = replace(SIBLING, detached=replace(MARKS["detached"], move=mark_of(SIBLING.uid, namespace="bayplan-system")))
KUBECTL = {"cordoned_by": "kubectl"}
SCRIPT = {"around": {"cordoned_by": "janitor"}}
ANSIBLE = {"request": {"has_options": False}}
KURED = {"request": {"caller": "system:serviceaccount:ops:kured"}, "around": {"cordoned_by": "kured"}}
LISTED = {"policy": {"drains": {"patientCallers": ["ops"]}}}
TIMED_OUT = {"hold": CANCELLED | {"cause": PassCause.DEADLINE, "age": 900, "silent": 800}}
ALLOWS_ONE = {"pdbs": [make_pdb(1)]}
ANYWHERE = {"policy": {"drains": {"heldCallers": ["ops"]}}}
CROWDED = {"is_short_of_room": True}
FIXED_SIZE = {"is_growing": False}
LAST_NODE = FIXED_SIZE | {"has_open_node": False}
SPOT = {"node": {"labels": {"karpenter.sh/capacity-type": "spot"}}}
OWN_ACCOUNT = {"request": {"caller": "system:serviceaccount:default:web"}}

HELD = {
    "first request": ({}, FIRST),
    "namesake in another namespace": ({"request": {"caller": "system:serviceaccount:x:bayplan-give-back"}}, FIRST),
    "other account in own namespace": ({"request": {"caller": "system:serviceaccount:bayplan-system:x"}}, FIRST),
    "retry": ({"hold": {}}, f"{RETRY} 50 s more"),
    "just before the deadline": ({"hold": {"age": 89.5}}, f"{RETRY} 1 s more"),
    "lengthened deadline": ({"hold": PATIENT}, RETRY),
    "silent before the deadline": ({"hold": PATIENT | {"silent": 100}}, RETRY),
    "second caller, early": ({"hold": {"caller": "other"}}, RETRY),
    "leader's message": ({"hold": {"message": "not its turn"}}, "waiting: not its turn; retry"),
    "stop was lifted": ({"hold": {"phase": HoldPhase.PASSING, "cause": PassCause.HALTED}}, RETRY),
    "no replacement": (surging(), "waiting: its replacement is not Ready"),
    "replacement just Ready": (surging(replacement(29)), "waiting: its replacement new has been Ready for less"),
    "unready again after landing": (surging(replacement(), phase=HoldPhase.LANDED), "waiting: its replacement new is"),
    "undo under way": (surging(replacement(30), phase=HoldPhase.GIVING_BACK), "waiting: its surge is being undone"),
    "PDB never allows": (surging(replacement(30)) | NEVER, "veto: PDB default/web never allows"),
    "PDB never allows, late and paused": (surging(age=90) | NEVER | PAUSED, "veto"),
    "sibling Ready only since the hold": (surging(replacement(5), age=5, replicas=3) | WANTS_THREE, "waiting"),
    "notice, but a PDB refuses too": ({"hold": {"release_by": NOW}} | REFUSING, RETRY),
    "notice, with time left": ({"hold": {"release_by": NOW + 7}}, f"{RETRY} 7 s more"),
    "a sibling is detached": (surging(DETACHED, age=109) | ANYWHERE, UNDO),
    "a PDB would let both detached pods go": (surging(DETACHED, age=90) | {"pdbs": [make_pdb(2)]} | ANYWHERE, UNDO),
    "overdue undo on an open node": (surging(DETACHED, age=110) | LISTED_ON_OPEN_NODE, UNDO),
    "short of room, but a node may come": ({"around": CROWDED}, FIRST),
    "no node comes, but there is room": ({"around": FIXED_SIZE}, FIRST),
    "last node, but another may come": ({"around": {"has_open_node": False}}, FIRST),
    "last node, but a PDB refuses too": ({"around": LAST_NODE} | REFUSING, FIRST),
    "last node, but the replacement is bound": (surging(replacement()) | {"around": LAST_NODE}, "waiting"),
    "listed caller on an open node": (LISTED_ON_OPEN_NODE, FIRST),
    "add-on": (add_on(), FIRST),
    "add-on that never preempts": (add_on(preempts=False) | {"around": CROWDED}, FIRST),
    "application that is named like its drainer": (OWN_ACCOUNT, FIRST),
    "a sibling serves, but all must": (TWO | {"policy": {"drains": {"fullCapacity": True}}}, FIRST),
    "a sibling serves, but a PDB refuses": (TWO | REFUSING, FIRST),
    "patient caller asks like Ansible": (ANSIBLE | LISTED, FIRST),
    "patient caller, within one deadline of its first pod": (
        LISTED | {"around": {"first_refused_at": NOW - 299}},
        FIRST,
    ),
    "kubectl, long after its first pod": ({"around": {"first_refused_at": NOW - 900}}, FIRST),
    "the last drain was withdrawn": ({"hold": ASKED_ONCE, "around": {"closed_at": NOW - 1000}}, FIRST),
    "timed out before the node was closed anew": (TIMED_OUT, FIRST),
    "timed out, but a PDB refuses too": (TIMED_OUT | REFUSING | {"around": {"closed_at": NOW - 1000}}, FIRST),
    "a script, in place of a PDB during an undo": (surging(phase=HoldPhase.GIVING_BACK) | SCRIPT | REFUSING, "waiting"),
    "a script, in place of a PDB that counts the replacement": (
        surging(replacement(5)) | SCRIPT | ALLOWS_ONE,
        "waiting",
    ),
    "only a sidecar has a probe": (surging(replacement(29)) | SIDECAR_PROBED, "waiting: its replacement new"),
    "available only after minReadySeconds": (
        surging(replacement(4)) | PROBED | SETTLES,
        "waiting: its replacement new",
    ),
}
PASSED = {
    "opts out": ({"request": {"opts_out": True}}, "own"),
    "Bayplan's own": ({"request": {"caller": "system:serviceaccount:bayplan-system:bayplan-descheduler"}}, "own"),
    "stale caches": (BLIND, "blind: pods could not be read: timeout"),
    "stale caches during a surge": (surging() | BLIND, "blind"),
    "paused": (PAUSED, "halted: paused by ops"),
    "paused during a surge": (surging() | PAUSED, "halted"),
    "switched off": ({"policy": {"drains": {"enabled": False}}}, "halted: drains.enabled is false"),
    "observing": (OBSERVING, "observing"),
    "observing during a surge": (surging() | OBSERVING, "observing"),
    "cannot surge": (RECREATE, "not-held"),
    "PDB is short": (SHORT, "not-held: PDB default/web requires 2"),
    "attached, and left to its PDB": (NEVER, "not-held: PDB default/web never allows"),
    "turned unready": (surging() | NEVER | {"pod": MARKS | {"ready": False}}, "not-held: the pod is not Ready"),
    "left the scope": (surging() | EXCLUDED, "not-held"),
    "let through by the leader": (surging(phase=HoldPhase.PASSING, message="crashed"), "not-held: crashed"),
    "scaled to zero during an undo": (
        surging(phase=HoldPhase.GIVING_BACK) | {"workload": {"wanted": 0}},
        "not-held: Deployment default/web is scaled to zero",
    ),
    "deadline": ({"hold": {"age": 90}}, "deadline"),
    "deadline during an undo": (surging(age=90, phase=HoldPhase.GIVING_BACK), "deadline"),
    "second caller gets the short deadline": ({"hold": PATIENT | {"caller": "other"}}, "deadline"),
    "replaced": (surging(replacement(30)), "replaced"),
    "whole without the pod": (surging(SIBLING), "replaced"),
    "sibling Ready before the hold": (
        surging(replacement(6, name="web-1"), age=5, replicas=3) | WANTS_THREE,
        "not-needed: web-1",
    ),
    "notice, at its last moment": ({"hold": {"release_by": NOW}}, "notice"),
    "a termination handler joins": ({"hold": {"age": 75}, "request": {"caller": "termination-handler"}}, "notice"),
    "the request's grace fills the notice": (
        {"request": {"caller": "termination-handler", "grace_seconds": 90}},
        "notice",
    ),
    "known drainer, beside a detached sibling": (
        surging(DETACHED, age=90, drainer=Drainer.KUBECTL) | ANYWHERE,
        "deadline",
    ),
    "Ready replacement, beside a detached sibling": (surging(DETACHED, replacement(1), age=90) | ANYWHERE, "deadline"),
    "a PDB lets one detached pod go": (surging(DETACHED, age=90) | ALLOWS_ONE | ANYWHERE, "deadline"),
    "no undo under a notice": (surging(DETACHED, age=90, release_by=NOW + 5) | ANYWHERE, "deadline"),
    "the sibling's undo is overdue": (surging(DETACHED, age=110) | ANYWHERE, "deadline"),
    "exempt": ({"policy": {"drains": {"exemptCallers": ["ops"]}}}, "exempt: ops is in drains.exemptCallers"),
    "open node": ({"node": {"cordoned": False}}, "no-drain"),
    "node was just deleted": ({"around": {"node": None}}, "no-drain"),
    "add-on of a listed caller on an open node": (merged(add_on(), LISTED_ON_OPEN_NODE), "no-drain"),
    "add-on that runs its drainer": (add_on() | OWN_ACCOUNT, "not-held: the pod seems to be the drainer's own"),
    "add-on that would preempt": (add_on() | {"around": CROWDED}, "no-room: the other nodes may lack"),
    "short of room in a brief drain": (
        merged(KURED, {"around": CROWDED}),
        "no-room: the other nodes have room for only some",
    ),
    "short of room for good": ({"around": CROWDED | FIXED_SIZE}, "no-room"),
    "short of room under a notice": (SPOT | {"around": CROWDED}, "no-room"),
    "last node": ({"around": LAST_NODE}, "no-room: no other node takes pods, and no node autoscaler"),
    "last node by now": ({"hold": {}, "around": LAST_NODE}, "no-room"),
    "last node, and the replacement is Pending": (surging(replacement(node=None)) | {"around": LAST_NODE}, "no-room"),
    "a sibling has just become Ready": ({"others": [replacement(0)]}, "not-needed: new keeps serving on n2"),
    "a sibling serves on the last node": (TWO | {"hold": {}, "around": LAST_NODE}, "not-needed"),
    "a script": (SCRIPT, "no-retries"),
    "a script, and a PDB refuses": (SCRIPT | REFUSING, "no-retries"),
    "a script that the PDB would let through anyway": (surging(replacement()) | SCRIPT | ALLOWS_ONE, "no-retries"),
    "a script, once the replacement is available": (surging(replacement(30)) | SCRIPT | ALLOWS_ONE, "replaced"),
    "kured, beside a detached sibling": (surging(DETACHED, age=90, **KURED["request"]) | KURED, "deadline"),
    "a script retries": (surging() | SCRIPT, "no-retries"),
    "a script during an undo": (surging(phase=HoldPhase.GIVING_BACK) | SCRIPT, "no-retries"),
    "a script beside a detached sibling": (surging(DETACHED, age=90) | SCRIPT, "no-retries"),
    "Ansible after kubectl's cordon": (ANSIBLE, "no-retries"),
    "Ansible joins kubectl's drain": (surging(drainer=Drainer.KUBECTL) | ANSIBLE, "no-retries"),
    "timed out in this cordon": (TIMED_OUT | {"around": {"closed_at": NOW - 1000}}, "deadline"),
    "timed out without a leader": (
        {"hold": {"age": 100, "silent": 90}, "around": {"closed_at": NOW - 100}},
        "deadline",
    ),
    "patient caller's delays would add up": (LISTED | {"around": {"first_refused_at": NOW - 300}}, "deadline"),
    "probed replacement, just Ready": (surging(replacement(0)) | PROBED, "replaced"),
    "probed replacement, available": (surging(replacement(5)) | PROBED | SETTLES, "replaced"),
    "replacement is Ready since an unknown time": (surging(replacement(ready=True)), "replaced"),
}


def new_hold(**changes):
    return make_hold(age=0, retried_at=0.0, **changes)


NOTES = {
    "first request": ({}, new_hold()),
    "observing": (OBSERVING, new_hold(observed=True)),
    "not held": (RECREATE, None),
    "quick retry": ({"hold": {"silent": 9}}, None),
    "later retry": ({"hold": {"silent": 10}}, make_hold()),
    "retry after the deadline": ({"hold": {"age": 100, "silent": 10}}, make_hold(age=100)),
    "observed retry": ({"hold": {"observed": True}} | OBSERVING, None),
    "a script": (SCRIPT, None),
    "a script that a PDB refuses": (SCRIPT | REFUSING, new_hold()),
    "a script, observing": (SCRIPT | OBSERVING, None),
    "the request's grace period": ({"request": {"grace_seconds": 0}} | LISTED, new_hold(grace_seconds=0)),
    "a longer one": ({"hold": {"grace_seconds": 1}, "request": {"grace_seconds": 600}}, make_hold(grace_seconds=600)),
    "the pod's own is longer": ({"hold": {"grace_seconds": 1}}, make_hold(grace_seconds=POD.grace_seconds)),
    "a shorter one": ({"hold": {}, "request": {"grace_seconds": 1}}, None),
    "no leader ended the last": ({"hold": {"age": 100, "silent": 90}}, new_hold()),
    "the last was observed": ({"hold": {"observed": True}}, new_hold()),
    "the last was halted": ({"hold": ASKED_ONCE | {"cause": PassCause.HALTED}}, new_hold()),
    "the last was another caller's": ({"hold": ASKED_ONCE | {"caller": "other"}}, new_hold()),
    "notice runs from the cordon": (
        SPOT | {"around": {"closed_at": NOW - 20}},
        new_hold(release_by=NOW + 55),
    ),
    "node has outlived it": (SPOT | {"around": {"closed_at": NOW - 120}}, new_hold(release_by=NOW + 75)),
    "open spot node": (merged(SPOT, LISTED_ON_OPEN_NODE), new_hold()),
}


def answer_to(given, **more):
    context = make_context(given)
    request = EvictionRequest(namespace="default", pod=POD.name, **{"caller": "ops"} | given.get("request", {}) | more)
    hold = make_hold(**given["hold"]) if "hold" in given else None
    around = make_surroundings(context, **KUBECTL | given.get("around", {}))
    return answer_eviction(request, context.cluster.pods[POD.uid], hold, context, around)


@table(("given", "expected"), HELD)
def test_held(given, expected):
    answer = answer_to(given)

    assert answer.held
    assert f"{answer.reason}: {answer.message}".startswith(expected)


@table(("given", "expected"), PASSED)
def test_passed(given, expected):
    answer = answer_to(given)

    assert not answer.held
    assert f"{answer.reason}: {answer.message}".startswith(expected)


@table(("given", "expected"), NOTES)
def test_note(given, expected):
    assert answer_to(given).note == expected


@pytest.mark.parametrize(("given", "expected"), [({}, "would be held"), (OBSERVING, "would pass")])
def test_dry_run_passes_and_notes_nothing(given, expected):
    answer = answer_to(given, dry_run=True)

    assert (answer.reason, answer.held, answer.note) == ("dry-run", False, None)
    assert answer.message == f"{expected}: {answer_to(given).message}"


def test_only_kubectls_retries_are_quiet_and_only_on_request():
    wanted, by_kubectl = {"policy": {"drains": {"quiet": True}}}, {"hold": {"drainer": Drainer.KUBECTL}}

    assert answer_to(wanted | by_kubectl).quiet
    assert not answer_to(wanted | by_kubectl, caller="other").quiet
    assert not any(answer_to(given).quiet for given in (wanted, by_kubectl, wanted | {"hold": {}}))


@pytest.mark.parametrize("cause", [PassCause.HALTED, PassCause.STRANDED])
def test_a_refusal_quotes_no_administrator_and_names_no_other_namespace(cause):
    answer = answer_to({"hold": {"cause": cause, "message": "lab/secret"}})

    assert answer.held
    assert "secret" not in answer.message
