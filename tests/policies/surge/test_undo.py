"""Each step of a rollback, and what the ReplicaSet then deletes by the simulator's restatement of its order."""

from dataclasses import replace

from hypothesis import given
from hypothesis import strategies as st

from policies.surge.undo import FailedEviction, ReplicaSetState, Verb, next_step
from policies.values.evictions import SETTLES_AFTER, Verification
from policies.values.pods import NO_EVICT, Phase
from policies.values.surges import DELETION_COST, Cause, Detachment, Surge, SurgePhase
from simulator.controllers.ranking import in_deletion_order
from sources.kube.decode.pods import decode_pod
from tests.builders import NOW, make_pod
from tests.policies.drains.cases import table
from tests.policies.situations import make_record
from tests.raw import raw_pod

BEGAN = NOW - 100
DEADLINE = NOW + 500
MARKS = Detachment(template_hash="abc", deadline=DEADLINE, controlled=True)
OLD = make_pod("old", created_at=BEGAN - 1000, detached=MARKS)
SIBLING = make_pod("sibling", created_at=BEGAN - 1000)
NEW = make_pod("new", created_at=BEGAN)
EARLIER = make_pod("earlier", created_at=BEGAN - 100)
NEXT = make_pod("next", created_at=NOW, node=None, phase=Phase.PENDING, ready=False)
BUDGET = FailedEviction("429")
NO_RIGHT = FailedEviction("403", lasting=True)
NO_COST = replace(NO_RIGHT, may_cheapen=False)
LATE = DEADLINE + 86_400


def unready(pod):
    return replace(pod, ready=False)


def vetoed(pod):
    return replace(pod, annotations={NO_EVICT: "true"})


def record_of(named=NEW.uid, **surge):
    stored = Surge(phase=SurgePhase.GIVING_BACK, started_at=BEGAN, deadline=DEADLINE, **surge)
    return replace(make_record("old", surge=stored), verification=Verification(replacement_uid=named))


CASES = {
    "a Ready replacement": ({}, "EVICT_NEW new"),
    "a starting replacement": ({"members": (SIBLING, unready(NEW))}, "EVICT_NEW new"),
    "an unbound replacement": ({"members": (SIBLING, replace(NEXT, uid=NEW.uid))}, "EVICT_NEW next"),
    "the next pod is unbound": ({"members": (SIBLING, NEXT)}, "ATTACH"),
    "the next pod has a node": ({"members": (SIBLING, replace(NEXT, node="n2"))}, "EVICT_NEW next"),
    "short of a pod": ({"members": (NEW,)}, "ATTACH"),
    "scaled down": ({"members": (SIBLING,), "wanted": 1}, "ATTACH"),
    "scaled to zero": ({"wanted": 0}, "ATTACH"),
    "a bound pod is about to go": ({"wanted": 1}, "WAIT"),
    "a sibling's next pod is about to go": ({"members": (SIBLING, NEW, NEXT)}, "EVICT_NEW new"),
    "no record": ({"record": None}, "EVICT_NEW new"),
    "no record, and a veto": ({"record": None, "members": (SIBLING, vetoed(NEW)), "now": LATE}, "EVICT_OLD new"),
    "an unreadable ReplicaSet": ({"wanted": None}, "EVICT_NEW new"),
    "the replacement is detached": ({"members": (SIBLING, NEXT), "surging": (NEW,)}, "WAIT"),
    "the replacement's replacement is named": ({"surging": (replace(NEW, uid="first", created_at=BEGAN - 1),)}, "WAIT"),
    "a pod newer than the replacement is detached": ({"surging": (NEXT,)}, "EVICT_NEW new"),
    "a wave": ({"surging": (replace(SIBLING, detached=MARKS),)}, "EVICT_NEW new"),
    "a rollout is short": ({"size": 3, "least": 3, "ready": 2}, "WAIT"),
    "a rollout is short, overdue": ({"size": 3, "least": 3, "ready": 2, "now": DEADLINE}, "EVICT_NEW new"),
    "a rollout has enough": ({"size": 3, "least": 2, "ready": 2}, "EVICT_NEW new"),
    "unready": ({"old": unready(OLD)}, "WAIT"),
    "unready, and given up": ({"old": unready(OLD), "record": record_of(cause=Cause.POD_ENDED)}, "EVICT_OLD new"),
    "unready, overdue": ({"old": unready(OLD), "now": DEADLINE}, "EVICT_OLD new"),
    "unready, beside another version": (
        {"old": unready(OLD), "now": DEADLINE, "record": record_of(cause=Cause.OTHER_VERSION)},
        "EVICT_NEW new",
    ),
    "unready, with a veto": ({"old": vetoed(unready(OLD)), "now": LATE}, "WAIT"),
    "both unready": ({"old": unready(OLD), "members": (SIBLING, unready(NEW))}, "EVICT_NEW new"),
    "a veto": ({"members": (SIBLING, vetoed(NEW))}, "WAIT"),
    "a veto, overdue": ({"members": (SIBLING, vetoed(NEW)), "now": DEADLINE}, "EVICT_OLD new"),
    "a veto on both": ({"old": vetoed(OLD), "members": (SIBLING, vetoed(NEW))}, "EVICT_NEW new"),
    "an unanswered eviction": ({"record": record_of(called_at=NOW - SETTLES_AFTER + 1)}, "WAIT"),
    "an unanswered eviction, no sibling": (
        {"record": record_of(called_at=NOW), "members": (NEW,), "wanted": 1},
        "CHEAPEN_NEW new",
    ),
    "a replacement that was left over": (
        {"record": record_of(None, replicas=2), "members": (SIBLING, EARLIER), "size": 2},
        "EVICT_NEW earlier",
    ),
    "a surplus that the owner asked for": (
        {"record": record_of(None, replicas=3), "members": (SIBLING, EARLIER), "size": 2},
        "ATTACH",
    ),
    "an eviction that has settled": ({"record": record_of(called_at=NOW - SETTLES_AFTER)}, "EVICT_NEW new"),
    "an unanswered eviction must fail": (
        {"record": record_of(called_at=NOW), "members": (SIBLING, unready(NEW))},
        "ATTACH",
    ),
    "a budget": ({"failed": BUDGET, "now": DEADLINE - 1}, "WAIT"),
    "a budget, overdue": ({"failed": BUDGET, "now": DEADLINE}, "CHEAPEN_NEW new"),
    "a budget, and an unready sibling": (
        {"failed": BUDGET, "now": LATE, "members": (unready(SIBLING), NEW)},
        "WAIT",
    ),
    "a budget, unready": ({"failed": BUDGET, "members": (SIBLING, unready(NEW))}, "WAIT"),
    "a budget, and an unbound pod": ({"failed": BUDGET, "members": (NEW, NEXT)}, "ATTACH"),
    "no right and no cost, overdue": ({"failed": NO_COST, "now": LATE}, "WAIT"),
    "no right, and a sibling's veto": ({"failed": NO_RIGHT, "now": LATE, "members": (vetoed(SIBLING), NEW)}, "WAIT"),
    "no right, and all had a veto": (
        {"failed": NO_RIGHT, "old": vetoed(OLD), "members": (vetoed(SIBLING), NEW)},
        "CHEAPEN_NEW new",
    ),
    "a budget, and a new veto": ({"failed": BUDGET, "now": LATE, "members": (SIBLING, vetoed(NEW))}, "WAIT"),
    "no right": ({"failed": NO_RIGHT}, "CHEAPEN_NEW new"),
    "no right, and no cost": ({"failed": NO_COST}, "WAIT"),
    "no right, unready": ({"failed": NO_COST, "members": (vetoed(SIBLING), unready(NEW))}, "ATTACH"),
    "no right, no sibling": ({"failed": NO_COST, "members": (NEW,), "wanted": 1}, "ATTACH"),
    "an orphan": ({"old": vetoed(replace(OLD, owner=None)), "size": 2, "ready": 2}, "DELETE_OLD"),
    "an orphan at zero": ({"old": replace(OLD, owner=None), "size": 0}, "DELETE_OLD"),
    "an orphan that serves": ({"old": replace(OLD, owner=None), "size": 2, "ready": 1}, "WAIT"),
    "an orphan, overdue": ({"old": replace(OLD, owner=None), "size": 2, "now": DEADLINE}, "DELETE_OLD"),
    "the last attempt": ({"final": True}, "EVICT_NEW new"),
    "the last attempt, unready": ({"final": True, "old": unready(OLD)}, "EVICT_OLD new"),
    "the last attempt, a budget": ({"final": True, "failed": BUDGET}, "CHEAPEN_NEW new"),
    "the last attempt, no right and no cost": ({"final": True, "failed": NO_COST}, "ATTACH"),
    "the last attempt, an orphan": ({"final": True, "old": replace(OLD, owner=None), "size": 2}, "DELETE_OLD"),
}


@table(("changes", "expected"), CASES)
def test_next_step(changes, expected):
    fields = {"old": OLD, "members": (SIBLING, NEW), "wanted": 2, "now": NOW} | changes
    record, failed = fields.pop("record", record_of()), fields.pop("failed", None)

    step = next_step(ReplicaSetState(**fields), record, failed)

    named = f" {step.new.name}" if step.new and step.verb is not Verb.WAIT else ""
    assert step.verb.name + named == expected


@st.composite
def raw_pods(draw, name):
    node = draw(st.sampled_from([None, "n1", "n1", "n2", "n3"]))
    status = {"phase": "Pending", "conditions": []}
    if node and draw(st.booleans()):
        status = {"phase": "Running", "conditions": [{"type": "Ready", "status": str(draw(st.booleans()))}]}
    cost = {DELETION_COST: str(draw(st.sampled_from([0, -5, 5])))}
    return raw_pod(name, annotations=cost, patch={"spec": {"nodeName": node}, "status": status})


@given(pods=st.tuples(*map(raw_pods, ("new", "a", "b"))), wanted=st.integers(3, 4), refused=st.booleans())
def test_before_its_deadline_a_rollback_costs_only_the_replacement_or_an_unbound_pod(pods, wanted, refused):
    members = tuple(map(decode_pod, pods))
    state = ReplicaSetState(old=OLD, members=members, wanted=wanted, now=NOW)

    step = next_step(state, record_of(members[0].uid), BUDGET if refused else None)

    surplus = in_deletion_order([raw_pod("old"), *pods], related=pods, now=NOW)[: 4 - wanted]
    assert step.verb is not Verb.ATTACH or not any(pod["spec"].get("nodeName") for pod in surplus)
    assert step.verb is not Verb.EVICT_NEW or step.new == members[0]
    assert refused or step.verb in {Verb.ATTACH, Verb.EVICT_NEW}
