"""The audit of held drains: each rule both respected and violated."""

from datetime import UTC, datetime

import pytest

from controlplane.findings import Violation
from tests.controlplane.draining import READY, Script


def surging():
    return Script().hold("a").detach("a").start("new", ready=False)


def both_surging(pods="ab"):
    return Script(pods).hold("a").hold("b").detach("a").start("a2").detach("b").start("b2", ready=False)


def full_quota():
    return Script().edit("ResourceQuota", "pods", spec={"hard": {"pods": "0"}})


def protected(pods):
    return Script(pods).edit("PodDisruptionBudget", "web", spec={"selector": {}, "minAvailable": 1})


def cordoned(by="script"):
    closed = {"metadata": {"managedFields": [{"manager": by}]}, "spec": {"unschedulable": True}}
    return Script().edit("Node", "n1", **closed).edit("Node", "n2", metadata={"namespace": ""})


def beside_unfit_pod(*, evicted):
    owned = {"ownerReferences": [{"kind": "StatefulSet", "name": "db", "uid": "db", "controller": True}]}
    unfit = {"type": "PodScheduled", "status": "False", "reason": "Unschedulable"}
    script = cordoned("kubectl")
    script.edit("Pod", "db-0", metadata=owned, spec={"nodeName": "n1"}, status={"conditions": [READY]})
    script.edit("Pod", "db-1", metadata=owned, spec={}, status={"conditions": [unfit]})
    return (script.delete("db-0") if evicted else script).wait(5)


def detached_together():
    return Script("ab").hold("a").hold("b").detach("a").detach("b").start("a2").start("b2", ready=False)


def kinds(script):
    return [one.kind for one in script.audit_holds().findings]


IN_ORDER = {
    "as another workload needed the node back": lambda: beside_unfit_pod(evicted=True).ask("a"),
    "replaced": lambda: surging().probe("new", ready=True).ask("a"),
    "unready, or unable to surge": lambda: Script().probe("a", ready=False).ask("a"),
    "at the deadline": lambda: surging().retry("a", 85).wait(5).ask("a"),
    "while nothing was held": lambda: surging().ask("a", guarded=False),
    "as other replicas served": lambda: Script("ab").hold("a").note("a", cause="not-needed").ask("a"),
    "as no pod could be created": lambda: full_quota().hold("a").note("a", cause="cannot-surge").ask("a"),
    "as their hold could not be written": lambda: Script().retry("a", 20).ask("a"),
    "as their drainer is not known to wait": lambda: cordoned().ask("a"),
}
TOO_EARLY = {
    "the other workload serves": lambda: beside_unfit_pod(evicted=False).ask("a"),
    "never held": lambda: Script().ask("a"),
    "kured is not held": lambda: cordoned().ask("a", is_named=True),
    "kubectl is not held": lambda: cordoned("kubectl").ask("a"),
    "an earlier drain was stopped": lambda: Script().hold("a").note("a", phase="Cancelled").wait(100).ask("a"),
    "unready replacement": lambda: surging().ask("a"),
    "short deadline for kubectl": lambda: surging().retry("a", 45).ask("a"),
    "kured joins, before the short deadline": lambda: surging().retry("a", 40).ask("a", is_named=True),
    "one replacement for two": lambda: both_surging().ask("a").ask("b"),
    "only replica called needless": lambda: Script().hold("a").note("a", cause="not-needed").ask("a"),
    "obstacle made up": lambda: Script("ab").hold("a").note("a", cause="cannot-surge").ask("a"),
    "pause made up": lambda: surging().note("a", cause="halted").ask("a"),
}


@pytest.mark.parametrize("how", IN_ORDER)
def test_pod_may_leave(how):
    audit = IN_ORDER[how]().audit_holds()

    assert (audit.findings, audit.counts[f"drained pods that left {how}"]) == ([], 1)


@pytest.mark.parametrize("how", TOO_EARLY)
def test_pod_must_not_leave(how):
    assert kinds(TOO_EARLY[how]()) == [Violation.LET_THROUGH]


def test_second_drainer_gets_the_short_deadline():
    assert kinds(surging().retry("a", 45).ask("a", is_named=True)) == []


def detached_in_turn():
    return Script("ab").hold("a").hold("b").detach("a").start("a2").detach("b").start("b2", ready=False)


FINISHED = {
    "replaced, beside an unready sibling": (lambda: both_surging().probe("b", ready=False).evict("a"), False),
    "one replacement for two": (lambda: detached_together().evict("a").evict("b"), True),
    "one replacement for two, in turn": (lambda: detached_in_turn().evict("b").evict("a"), True),
    "the drainer has used the replacement": (lambda: detached_together().ask("a").evict("b"), True),
    "unready replacement": (lambda: surging().evict("a"), True),
    "no drain asked": (lambda: Script("ab").detach("a").start("a2").probe("b", ready=False).evict("a"), True),
}


@pytest.mark.parametrize("how", FINISHED)
def test_bayplan_may_evict_a_drained_pod_that_has_its_own_replacement(how):
    script, gap = FINISHED[how]

    assert any(one.kind is Violation.GAP for one in script().audit_moves().violations) == gap


@pytest.mark.parametrize(("drained_after", "late"), [(300, False), (0, True)])
def test_rollback_may_be_late_only_by_the_time_that_it_waits_for_a_drain(drained_after, late):
    deadline = {"bayplan.dev/move-deadline": datetime.fromtimestamp(400, UTC).isoformat()}
    script = Script().edit("Pod", "a", metadata={"annotations": deadline}).detach("a", mark="rule").start("new")
    script.wait(drained_after).hold("new").detach("new").wait(90).give_back("new").adopt("new").wait(
        320 - drained_after
    )

    audit = script.give_back("a").adopt("a").audit_moves(longest_rollback=60, longest_hold=180)

    assert any("a was detached for" in finding for finding in audit.findings) == late


def test_hold_ends_at_its_deadline():
    assert kinds(surging().retry("a", 90)) == []
    assert kinds(surging().retry("a", 120)) == [Violation.HELD_TOO_LONG]


@pytest.mark.parametrize(("lost", "found"), [(10, []), (20, [Violation.HELD_TOO_LONG])])
def test_deadline_runs_from_the_stored_hold_if_that_came_soon(lost, found):
    script = Script().ask("a", "held").wait(lost).hold("a").detach("a").start("new", ready=False)

    assert kinds(script.retry("a", 90)) == found


def test_leader_must_start_a_replacement():
    assert kinds(Script().retry("a", 60, led=False)) == []
    assert kinds(Script().retry("a", 60)) == [Violation.STALLED_DRAIN]


def test_replaced_pod_must_be_let_go():
    assert kinds(surging().probe("new", ready=True).retry("a", 60)) == [Violation.STALLED_DRAIN]


def test_drain_may_hang_only_on_a_pdb_that_needs_the_pod():
    assert kinds(protected("a").retry("a", 200, "refused")) == []
    assert kinds(protected("ab").retry("a", 200, "refused")) == [Violation.STALLED_DRAIN]


def test_open_hold_and_detached_pod_are_found():
    assert {"a is still detached", "EvictionHold a is still unfinished"} <= {*surging().audit_moves().findings}


def test_surges_for_a_drain_are_no_moves():
    script = both_surging().probe("b2", ready=True).ask("a").ask("b")

    audit = script.note("a", phase="Done").note("b", phase="Done").audit_moves()

    assert (audit.findings, audit.moves) == ((), ())


def test_mark_of_a_hold_excuses_nothing_unless_a_drain_asked():
    assert len(Script().detach("a").audit_moves().moves) == 1


@pytest.mark.parametrize(("victim", "wrong"), [("a2", False), ("b2", False), ("a", True), ("c", True)])
def test_undoing_one_of_two_surges_may_cost_either_replacement(victim, wrong):
    audit = both_surging("abc").give_back("a").adopt("a").delete(victim).audit_moves()

    assert any(one.kind is Violation.WRONG_VICTIM for one in audit.violations) == wrong


@pytest.mark.parametrize(("undone", "drained", "gap"), [(60, 1, False), (60, 30, True), (0, 1, True)])
def test_controller_may_count_on_a_pod_that_was_just_drained(undone, drained, gap):
    script = surging().give_back("a").adopt("a").delete("new").wait(undone)

    audit = script.start("next").ask("next").wait(drained).delete("a").audit_moves()

    assert any(one.kind is Violation.GAP for one in audit.violations) == gap


def test_surge_that_is_undone_between_two_requests_ends_a_stall():
    script = Script().hold("a").retry("a", 25).detach("a").give_back("a").adopt("a")

    assert script.retry("a", 25).audit_holds().findings == []
    assert [one.kind for one in script.retry("a", 15).audit_holds().findings] == [Violation.STALLED_DRAIN]
