"""The transitions of a hold. A row ends with the next `phase cause: message`, in which `*` is any text."""

from dataclasses import replace
from fnmatch import fnmatchcase

import pytest

from policies.drains.holds import as_record, expired_holds, find_grounds_to_finish
from policies.values.controls import Controls
from policies.values.drains import Drainer, HoldPhase, PassCause
from policies.values.health import ContainerHealth, PodHealth
from policies.values.pods import NodeVolume, Phase
from policies.values.surges import Autoscaler, Cause, Detachment, Strategy
from tests.builders import NOW
from tests.policies.drains.cases import (
    BLIND,
    DELETED,
    EXCLUDED,
    GONE,
    MARKS,
    PAUSED,
    POD,
    PROBED,
    RECREATE,
    REFUSING,
    SETTLES,
    SHORT,
    SIBLING,
    TWO,
    apart,
    hold_step,
    make_context,
    make_hold,
    make_pdb,
    replacement,
    surging,
    table,
)
from tests.policies.feasibility.places import HOST, ZONE

DAY = 86_400
KUBECTL, KARPENTER = {"drainer": Drainer.KUBECTL}, {"drainer": Drainer.KARPENTER}
SILENT = KUBECTL | {"age": 45, "silent": 45}
VETOED = KARPENTER | {"veto_until": NOW + 200}
OPEN = {"node": {"cordoned": False}}
ON_HOST = {"node": {"cordoned": False}, "pod": {"node_volumes": (NodeVolume(name="data", host_path=True),)}}
BY_A_RULE = {"pod": {"detached": Detachment(template_hash="abc", move="bayplan-system/uid-web-0")}}
NO_QUOTA = {"state": {"failure": "no quota"}}
CRASHING = PodHealth(containers=(ContainerHealth(state="CrashLoopBackOff"),))
SLOW_START = {"workload": {"strategy": Strategy(min_ready_seconds=33)}}
STARTS = "Surging: its replacement is not Ready"


def passing(cause, since):
    return {"phase": HoldPhase.PASSING, "cause": cause, "message": "as before", "changed_at": NOW - since}


def beside(**hold):
    return {"state": {"others": [make_hold(pod_uid=SIBLING.uid, **hold)]}}


def drained_from(*nodes):
    others = [make_hold(node=node, phase=HoldPhase.DONE, **KARPENTER) for node in nodes]
    return {"hold": KARPENTER, "pod": {"created_at": NOW}, "state": {"others": others}}


def stuck(seconds, key, *siblings, node=None):
    new = replacement(node=node, unschedulable_since=NOW - seconds)
    return surging(new, *siblings) | {"pod": MARKS | (apart(key) if key else {}), "workload": {"wanted": 2}}


def scaled_to(wanted, memory_ratio):
    autoscaler = Autoscaler(name="web", max_replicas=9, memory_ratio=memory_ratio)
    return {"workload": {"wanted": wanted}, "context": {"autoscaler_of": lambda _: autoscaler}}


def evicted(since, *others):
    return surging(*others, phase=HoldPhase.EVICTED, changed_at=NOW - since, message="as before") | GONE


FROM_WAITING = {
    "starts": ({}, STARTS),
    "last free turn": ({"state": {"surges": 249}}, STARTS),
    "no free turn": ({"state": {"surges": 250}}, "Waiting: *maxSurges is 250"),
    "leases unread": ({"context": {"controls": Controls(unreadable="timeout")}}, "Waiting: leases could not be read*"),
    "pods unread": (BLIND, "Waiting: pods could not be read"),
    "strategy unread": ({"workload": {"strategy": None}}, "Waiting: its workload could not be read"),
    "unready": ({"pod": {"ready": False}}, "Waiting: the pod is not Ready"),
    "PDB is short": (SHORT, "Waiting: PDB*"),
    "observed": ({"hold": {"observed": True}}, "Passing observing: *"),
    "paused": (PAUSED, "Passing halted: paused*"),
    "out of scope": (EXCLUDED, "Passing cannot-surge: *scope*"),
    "second writer": ({"pod": {"writable_shares": ("nfs",)}}, "Passing cannot-surge: *can write to*"),
    "shared PDB": ({"pdbs": [make_pdb(healthy=2, desired_healthy=2)]}, "Passing cannot-surge: *other workloads*"),
    "hostPath": (ON_HOST, "Passing cannot-surge: *hostPath data"),
    "hostPath on a closed node": (ON_HOST | {"hold": KUBECTL}, STARTS),
    "Karpenter's third node": (drained_from("a", "b"), STARTS),
    "Karpenter's fourth node": (drained_from("a", "b", "c"), "Passing cannot-surge: Karpenter has*"),
    "can be spared": (TWO | {"pod": apart(ZONE)} | beside(phase=HoldPhase.CANCELLED), "Passing not-needed: *"),
    "sibling leaves too": (TWO | {"pod": apart(ZONE)} | beside(), STARTS),
    "before the deadline": ({"hold": {"age": 89}}, STARTS),
    "deadline": ({"hold": {"age": 90}}, "Passing deadline: timed out: no leader started a replacement"),
    "patient drainer": ({"hold": KUBECTL | {"age": 299, "silent": 44}}, STARTS),
    "caller stopped": ({"hold": SILENT}, STARTS),
    "caller stopped, and opened the node": ({"hold": SILENT} | OPEN, "Cancelled: *stopped retrying"),
    "caller is busy": ({"hold": SILENT, "state": {"requested": 100}} | OPEN, STARTS),
    "caller stopped, and late": ({"hold": {"age": 90, "silent": 90}}, "Cancelled deadline: *no leader*"),
}
FROM_SURGING = {
    "patch not seen yet": (surging(replacement_uid=None, message="as before") | ON_HOST, "Surging: as before"),
    "no replacement": (surging(), STARTS),
    "Pending": (stuck(30, None, SIBLING), "Surging: *new is not scheduled"),
    "starting": (surging(replacement()), "Surging: *new is not Ready"),
    "just Ready": (surging(replacement(29)), "Surging: *less than 30 s"),
    "steady": (surging(replacement(30)), "Landed: its replacement is Ready"),
    "steady, sibling missing": (surging(replacement(30), replicas=2) | {"workload": {"wanted": 2}}, "Landed: *"),
    "minReadySeconds": (surging(replacement(32)) | SLOW_START, "Surging: *less than 33 s"),
    "scaled up, so no wait": (surging(replacement(0)) | {"workload": {"wanted": 2}}, "Landed: *"),
    "size was not noted": (surging(replacement(0), replicas=0), "Surging: *less than 30 s"),
    "replacement is terminating": (surging(replacement(30, terminating=True)), STARTS),
    "whole without the pod": (surging(SIBLING), "Landed: *"),
    "sibling is detached too": (surging(replace(SIBLING, **MARKS)), STARTS),
    "unready after landing": (surging(replacement(), phase=HoldPhase.LANDED), "Surging: *"),
    "not created": (surging() | NO_QUOTA, "Passing failed: *no quota"),
    "not created, and a PDB refuses": (surging() | NO_QUOTA | REFUSING, STARTS),
    "crashing": (surging(replacement(health=CRASHING)), "Passing failed: new is in CrashLoopBackOff"),
    "briefly in the way": (stuck(29, ZONE, SIBLING), "Surging: *"),
    "in the way": (stuck(30, ZONE, SIBLING), "Passing failed: *anti-affinity*"),
    "was in the way": (stuck(30, ZONE, SIBLING, node="n2"), "Surging: *"),
    "in the way, but the last": (stuck(30, ZONE), "Surging: *"),
    "briefly no node left": (stuck(29, HOST, SIBLING), "Surging: *"),
    "no node left": (stuck(30, HOST, SIBLING), "Passing failed: *a node of its own*"),
    "no node left, but the last": (stuck(30, HOST), "Surging: *"),
    "HPA adds two": (surging(replacement()) | scaled_to(3, 0.9), "Surging: *"),
    "HPA adds three": (surging(replacement()) | scaled_to(4, 0.9), "Passing failed: *keeps adding*"),
    "HPA adds three, too late": (surging(replacement(1)) | scaled_to(4, 0.9), "Landed: *"),
    "HPA on CPU adds three": (surging(replacement()) | scaled_to(4, 0), "Surging: *"),
    "owner adds three": (surging(replacement()) | {"workload": {"wanted": 4}}, "Surging: *"),
    "deadline": (surging(age=90, message="slow"), "Passing deadline: timed out: slow"),
    "paused": (surging() | PAUSED, "Passing halted: *"),
    "became unsafe": (surging() | RECREATE, "GivingBack cannot-surge: *Recreate"),
    "rule's surge became unsafe": (surging() | RECREATE | BY_A_RULE, "Passing cannot-surge: *"),
    "probed": (surging(replacement(0)) | PROBED, "Landed: *"),
    "probed, with minReadySeconds": (surging(replacement(4)) | PROBED | SETTLES, "Surging: *less than 5 s"),
    "caller stopped": (surging(replacement(), **SILENT), "Surging: *new is not Ready"),
    "caller stopped, and replaced": (surging(replacement(30), **SILENT), "Landed: *"),
    "caller stopped, and opened the node": (surging(replacement(30), **SILENT) | OPEN, "GivingBack: *stopped retrying"),
    "Ready, but not available by the deadline": (surging(replacement(1), age=90, silent=90) | SLOW_START, "Landed: *"),
    "caller stopped, and crashing": (surging(replacement(health=CRASHING), **SILENT), "GivingBack failed: *"),
    "caller stopped, and late": (surging(replacement(), age=90, silent=90), "GivingBack deadline: *"),
    "caller of a rule's pod stopped": (surging(**SILENT) | BY_A_RULE | OPEN, "Cancelled: *"),
    "replaced, but paused": (surging(replacement(30)) | PAUSED, "Passing halted: *"),
    "replaced, but unsafe": (surging(replacement(30)) | RECREATE, "GivingBack cannot-surge: *"),
    "paused under a veto": (surging(silent=21, **VETOED) | PAUSED, "GivingBack halted: *"),
    "paused under a veto, and still asked for": (surging(silent=20, **VETOED) | PAUSED, "Passing halted: *"),
    "silent under a veto": (surging(age=90, silent=90, veto_until=NOW + 9, **KARPENTER), STARTS),
}
FROM_PASSING = {
    "time for a retry": (surging(**passing(PassCause.FAILED, 89)), "Passing failed: as before"),
    "not evicted": (surging(**passing(PassCause.FAILED, 90)), "GivingBack failed: as before"),
    "replaced late": (surging(replacement(30), age=100, **passing(PassCause.DEADLINE, 10)), "Landed: *"),
    "replaced, but never evicted": (surging(replacement(30), age=180, phase=HoldPhase.LANDED), "Passing deadline: *"),
    "replaced during the undo": (
        surging(replacement(30), phase=HoldPhase.GIVING_BACK, cause=PassCause.FAILED),
        "GivingBack failed: ",
    ),
    "undo goes on": (surging(phase=HoldPhase.GIVING_BACK, cause=PassCause.FAILED), "GivingBack failed: "),
    "undone": ({"hold": {"phase": HoldPhase.GIVING_BACK, "cause": PassCause.FAILED}}, "Passing failed: "),
    "stop was lifted": ({"hold": passing(PassCause.HALTED, 1)}, STARTS),
    "tried again": ({"hold": passing(PassCause.CANNOT_SURGE, 10)} | REFUSING, STARTS),
    "too soon to try": ({"hold": passing(PassCause.CANNOT_SURGE, 9)} | REFUSING, "Passing cannot-surge: as before"),
    "too late to try": ({"hold": passing(PassCause.CANNOT_SURGE, 10) | {"age": 90}} | REFUSING, "Passing cannot-*"),
    "a try would delay": ({"hold": passing(PassCause.CANNOT_SURGE, 10)}, "Passing cannot-surge: as before"),
    "no try while detached": (surging(**passing(PassCause.CANNOT_SURGE, 10)) | REFUSING, "GivingBack cannot-*"),
    "no try after a failure": ({"hold": passing(PassCause.FAILED, 10)} | REFUSING, "Passing failed: as before"),
    "caller stopped": ({"hold": passing(PassCause.FAILED, 1) | {"age": 90, "silent": 90}}, "Cancelled failed: as*"),
    "both stopped": ({"hold": passing(PassCause.HALTED, 1) | SILENT} | PAUSED, "Cancelled halted: *"),
}
AFTER_LEAVING = {
    "replaced": (surging(replacement(1)) | GONE | {"workload": {"wanted": 2}}, "Done: *was Ready first"),
    "whole": (surging(SIBLING) | GONE, "Done: *was Ready first"),
    "whole, but never surged": (GONE | {"others": [SIBLING]}, "Done not-needed: other replicas serve"),
    "not to be spared": (
        GONE | {"others": [SIBLING], "policy": {"drains": {"fullCapacity": True}}},
        "Done failed: *went early*",
    ),
    "terminating": ({"pod": {"terminating": True}}, "Evicted failed: *went early*"),
    "ended": ({"pod": {"phase": Phase.FAILED, "ready": False}}, "Evicted failed: *"),
    "observed": (GONE | {"hold": {"observed": True}}, "Evicted observing: *"),
    "let through": (GONE | {"hold": passing(PassCause.NOT_NEEDED, 1)}, "Evicted not-needed: as before"),
    "paused": (GONE | PAUSED, "Evicted halted: *"),
    "early": (surging(replacement(), age=87) | GONE, "Evicted failed: *"),
    "by the webhook's clock": (surging(age=88, message="slow") | GONE, "Evicted deadline: timed out: slow"),
    "without a leader": (GONE | {"hold": {"age": 90}}, "Evicted deadline: *no leader*"),
    "gap lasts": (evicted(599), "Evicted: as before"),
    "gap never ends": (evicted(600), "Done: as before"),
    "scaled to zero": (evicted(1) | {"workload": {"wanted": 0}}, "Done: as before"),
    "workload deleted": (GONE | DELETED, "Done failed: *"),
}
STEPS = {"Waiting": FROM_WAITING, "Surging": FROM_SURGING, "Passing": FROM_PASSING, "left": AFTER_LEAVING}
UNNAMED = {"replacement_uid": None}
FIELDS = {
    "start": (TWO, {"started_at": NOW, "changed_at": NOW, "replicas": 2, "deadline": NOW + 50, "veto_until": 0}),
    "start under Karpenter": ({"hold": KARPENTER}, {"deadline": NOW + 260, "veto_until": NOW + 260}),
    "restart": (surging() | {"pod": {}}, {"started_at": NOW} | UNNAMED),
    "restart after a stop": (surging(**passing(PassCause.HALTED, 1), **UNNAMED) | {"pod": {}}, {"started_at": NOW}),
    "waits again": (surging() | {"pod": {}} | SHORT, {"started_at": 0} | UNNAMED),
    "first wait": (SHORT, {"changed_at": NOW}),
    "same phase": (surging(changed_at=NOW - 5), {"changed_at": NOW - 5}),
    "new phase": (surging(SIBLING, changed_at=NOW - 5), {"changed_at": NOW}),
    "slowdown never falls": ({"hold": {"slowdown": 3}}, {"slowdown": 3}),
    "names a new pod": (surging(replacement(), **UNNAMED), {"replacement": "new", "replacement_uid": "uid-new"}),
    "no old pod": (surging(SIBLING, **UNNAMED), UNNAMED),
    "no terminating pod": (surging(replacement(terminating=True), **UNNAMED), UNNAMED),
    "no detached pod": (surging(replacement(**MARKS), **UNNAMED), UNNAMED),
    "no other hold's pod": (surging(replacement(), **UNNAMED) | beside(replacement_uid="uid-new"), UNNAMED),
    "none before the patch": (surging(replacement(), **UNNAMED) | {"pod": {}}, {"started_at": NOW - 35} | UNNAMED),
    "none for a rule's surge": (BY_A_RULE | TWO, UNNAMED),
    "keeps its pod": (surging(replacement(name="a"), replacement(**MARKS)), {"replacement": "new"}),
    "replaces a lost pod": (surging(replacement(name="a"), started_at=NOW - 34.5), {"replacement": "a"}),
    "left long ago": (GONE | {"hold": {"silent": 30}}, {"changed_at": NOW - 20}),
    "evicted for a silent caller": (
        surging(replacement(1), silent=60, phase=HoldPhase.LANDED, changed_at=NOW - 1) | GONE,
        {"gap": 0},
    ),
    "no gap": (evicted(20, replacement(30)), {"gap": 0}),
    "gap": (evicted(20, replacement(7.66)) | beside(gap=0, changed_at=NOW), {"gap": 12.3}),
    "shared gap": (evicted(20, replacement(5)) | beside(gap=15, changed_at=NOW - 5), {"gap": 0}),
    "earlier gap": (evicted(20, replacement(5)) | beside(gap=9, changed_at=NOW - 6), {"gap": 15}),
    "unknown gap": (evicted(600), {"gap": None}),
}


@table(("given", "expected"), {f"{phase}: {name}": row for phase, rows in STEPS.items() for name, row in rows.items()})
def test_transition(given, expected):
    hold = hold_step(given)

    assert fnmatchcase(f"{hold.phase} {hold.cause or ''}".strip() + f": {hold.message}", expected)


@table(("given", "expected"), FIELDS)
def test_fields(given, expected):
    hold = hold_step(given)

    assert {name: getattr(hold, name) for name in expected} == expected


@pytest.mark.parametrize(
    ("cause", "expected"),
    [
        (None, Cause.DRAIN),
        (PassCause.DEADLINE, Cause.DRAIN),
        (PassCause.FAILED, Cause.NOT_READY),
        (PassCause.HALTED, Cause.HALTED),
    ],
)
def test_undo_is_told_the_cause_and_the_replacement(cause, expected):
    record = as_record(make_hold(cause=cause, replacement_uid="uid-new"))

    assert (record.surge.cause, record.verification.replacement_uid) == (expected, "uid-new")


LANDED = surging(replacement(30), phase=HoldPhase.LANDED)
HELD_ANYWHERE = {"policy": {"drains": {"heldCallers": ["ops"]}}}
FINISHES = {
    "replaced": (LANDED, ["new"]),
    "whole without the pod": (surging(SIBLING, phase=HoldPhase.LANDED), ["web-1"]),
    "not Landed": (surging(replacement(30), phase=HoldPhase.PASSING), None),
    "unready again": (surging(replacement(), phase=HoldPhase.LANDED), None),
    "the node is open again": (LANDED | OPEN, None),
    "a caller that closes no node": (LANDED | OPEN | HELD_ANYWHERE, ["new"]),
    "a PDB refuses": (LANDED | REFUSING, None),
    "pods unread": (LANDED | BLIND, None),
    "the pause unread": (LANDED | {"context": {"controls": Controls(unreadable="timeout")}}, None),
    "workload unknown": (LANDED | DELETED, None),
}


@table(("given", "expected"), FINISHES)
def test_bayplan_evicts_only_a_replaced_pod_that_is_still_wanted_gone(given, expected):
    context = make_context(given)

    found = find_grounds_to_finish(make_hold(**given["hold"]), context.cluster.pods[POD.uid], context)

    assert (found and [pod.name for pod in found]) == expected


@pytest.mark.parametrize("phase", [HoldPhase.CANCELLED, HoldPhase.DONE])
def test_ended_holds_expire_after_eight_days(phase):
    ended = make_hold(phase=phase, changed_at=NOW)

    assert expired_holds([ended, make_hold()], now=NOW + 8 * DAY - 1) == []
    assert expired_holds([ended, make_hold()], now=NOW + 8 * DAY) == [ended]


def test_oldest_holds_expire_first():
    old, new = (make_hold(phase=HoldPhase.DONE, changed_at=at) for at in (NOW - 1, NOW))

    assert expired_holds([old, *[new] * 1000], now=NOW) == [old]
