"""Callers are told apart by their names and their earlier holds."""

from types import SimpleNamespace

import pytest

from policies.drains.add_ons import is_drainer
from policies.drains.callers import (
    advice_for,
    has_stopped_at,
    is_playbook,
    is_sign_of_impatience,
    why_exempt,
    why_impatient,
)
from policies.model.drains import Drains
from policies.values.drains import Drainer, HoldPhase, PassCause
from tests.builders import NOW
from tests.policies.drains.cases import POD, make_context, make_hold, make_surroundings, table

ONCE = {"phase": HoldPhase.CANCELLED, "retried_at": 0.0}
KURED = {"caller": "system:serviceaccount:ops:kured"}
SIGNS = {
    "asked once": (ONCE, True),
    "retried": ({"phase": HoldPhase.CANCELLED}, False),
    "may yet retry": ({"retried_at": 0.0}, False),
    "paused": (ONCE | {"cause": PassCause.HALTED}, False),
    "observed": (ONCE | {"observed": True}, False),
    "kubectl": (ONCE | {"drainer": Drainer.KUBECTL}, False),
    "stopped at a refusal": ({"impatient": True}, True),
    "known to retry": (ONCE | KURED, False),
}
TURNS = {
    "the same round": (Drainer.UNKNOWN, {"age": 1}, False),
    "a later turn": (Drainer.UNKNOWN, {"age": 2}, True),
    "a later drain": (Drainer.UNKNOWN, {"age": 200, "silent": 90}, False),
    "patient": (Drainer.PATIENT, {"age": 299}, False),
    "patience is used up": (Drainer.PATIENT, {"age": 300}, True),
    "kubectl": (Drainer.KUBECTL, {}, False),
    "Karpenter": (Drainer.KARPENTER, {}, False),
    "Cluster Autoscaler": (Drainer.CLUSTER_AUTOSCALER, {}, False),
}


@pytest.mark.parametrize(
    ("account", "settings", "exempt"),
    [
        ("ops:descheduler-sa", {}, True),
        ("ops:vertical-pod-autoscaler-updater", {}, True),
        ("descheduler:kured", {}, False),
        ("ops:descheduler", {"patientCallers": ["*:descheduler"]}, False),
    ],
)
def test_exempt_by_name(account, settings, exempt):
    assert bool(why_exempt(f"system:serviceaccount:{account}", Drains.model_validate(settings))) == exempt


@table(("hold", "expected"), SIGNS)
def test_signs_of_impatience(hold, expected):
    assert is_sign_of_impatience(make_hold(**hold)) == expected


@table(("drainer", "earlier", "passes"), TURNS)
def test_a_request_after_a_held_pod_has_left(drainer, earlier, passes):
    around = SimpleNamespace(
        asks_like_ansible=lambda: False,
        is_known_impatient=lambda: False,
        only_open_hold=lambda: None,
        seen_closing_at=lambda: 0.0,
        holds_on=lambda _: [make_hold(pod_uid="earlier", **earlier)],
        has_left=lambda *_, **__: True,
    )

    assert bool(why_impatient(make_hold(age=0), drainer, around, Drains())) == passes


def surroundings(*holds, **answers):
    """Return a node with these holds, and with a pod that nobody has asked for."""
    defaults = {"holds_on": lambda node: [one for one in holds if one.node == node], "has_unasked_pod": True}
    return make_surroundings(make_context({}), **defaults | answers)


NO_RETRY = {"retried_at": 0.0}
LIKE_ANSIBLE = {"asks_like_ansible": True}
ANSIBLE = LIKE_ANSIBLE | {"cordoned_by": "OpenAPI-Generator"}
STOPS = {
    "the same round": (Drainer.UNKNOWN, {"age": 1}, {}, False),
    "after the round": (Drainer.UNKNOWN, {"age": 2}, {}, True),
    "known to retry": (Drainer.UNKNOWN, KURED, {}, False),
    "asked for all": (Drainer.UNKNOWN, {}, {"has_unasked_pod": False}, False),
    "asked for another": (Drainer.UNKNOWN, {}, {"holds_on": [make_hold(), make_hold(pod_uid="b")]}, False),
    "kubectl retries": (Drainer.KUBECTL, {}, {}, False),
    "kubectl may yet retry": (Drainer.KUBECTL, NO_RETRY | {"age": 19}, {}, False),
    "kubectl would have retried": (Drainer.KUBECTL, NO_RETRY | {"age": 20}, {}, True),
    "Ansible after kubectl's cordon": (Drainer.KUBECTL, {}, LIKE_ANSIBLE, True),
    "patient": (Drainer.PATIENT, NO_RETRY, LIKE_ANSIBLE, False),
}


@table(("drainer", "hold", "answers", "expected"), STOPS)
def test_has_stopped_at(drainer, hold, answers, expected):
    hold = make_hold(**hold)

    assert has_stopped_at(hold, drainer, surroundings(hold, **answers), now=NOW) is expected


@pytest.mark.parametrize(
    ("answers", "listed", "expected"),
    [
        (ANSIBLE, [], True),
        (ANSIBLE, ["ops"], False),
        (LIKE_ANSIBLE, [], False),
        (ANSIBLE | {"asks_like_ansible": False}, [], False),
    ],
)
def test_a_playbook_needs_both_signs(answers, listed, expected):
    assert is_playbook("ops", surroundings(**answers), Drains.model_validate({"heldCallers": listed})) is expected


OTHER = NO_RETRY | {"pod_uid": "other"}
JUST_LEFT = {"has_left": lambda hold, fresh: fresh and hold.pod_uid == "other"}
EARLIER = {
    "nothing": (Drainer.UNKNOWN, [], {}, None),
    "playbook": (Drainer.UNKNOWN, [], ANSIBLE, "Ansible"),
    "playbook of a patient caller": (Drainer.PATIENT, [], ANSIBLE, None),
    "went on to this node": (Drainer.UNKNOWN, [OTHER | {"node": "n2"}], {}, "did not wait"),
    "drains two nodes at once": (Drainer.UNKNOWN, [OTHER | {"node": "n2", "age": 1}], {}, None),
    "retries on another node": (Drainer.UNKNOWN, [{"node": "n2"}], {}, None),
    "the first pod is still held": (Drainer.UNKNOWN, [OTHER], {}, None),
    "the first pod has just left": (Drainer.UNKNOWN, [{"age": 1}, OTHER], JUST_LEFT, "in turns"),
    "patience is used up": (Drainer.PATIENT, [OTHER | {"age": 300, "retried_at": NOW}], JUST_LEFT, "in turns"),
    "patience begins with the cordon": (
        Drainer.PATIENT,
        [OTHER | {"age": 300, "retried_at": NOW}],
        JUST_LEFT | {"seen_closing_at": NOW - 1},
        None,
    ),
    "no kubectl, and the same pod": (Drainer.KUBECTL, [NO_RETRY], {}, "stopped at the first refusal"),
    "no kubectl, and the next pod": (Drainer.KUBECTL, [OTHER], JUST_LEFT, "stopped at the first refusal"),
    "a slow kubectl": (Drainer.KUBECTL, [OTHER], {}, None),
}


@table(("drainer", "earlier", "answers", "expected"), EARLIER)
def test_why_impatient(drainer, earlier, answers, expected):
    holds = [make_hold(**one) for one in earlier]
    around = surroundings(*holds, only_open_hold=holds[0] if len(holds) == 1 else None, **answers)

    why = why_impatient(make_hold(age=0), drainer, around, Drains())

    assert why is None if expected is None else expected in why


def test_only_callers_that_may_not_retry_get_advice():
    advised = {one for one in Drainer if 'drains.exemptCallers: ["ops"]' in advice_for("ops", one)}

    assert advised == {Drainer.UNKNOWN, Drainer.KUBECTL}


@pytest.mark.parametrize("caller", ["web", "system:serviceaccount:ops:web", "system:serviceaccount:default:db"])
def test_a_pod_runs_only_the_account_of_its_name_and_namespace(caller):
    assert not is_drainer(POD, caller)


def test_a_caller_is_not_taken_to_have_stopped_while_the_nodes_other_pods_are_unknown():
    around = make_surroundings(make_context({}), holds_on=[make_hold()])

    assert not has_stopped_at(make_hold(), Drainer.UNKNOWN, around, now=NOW)
