"""Callers are told apart by their names and their earlier holds."""

from types import SimpleNamespace

import pytest

from policies.drains.callers import is_sign_of_impatience, why_exempt, why_impatient
from policies.model.drains import Drains
from policies.values.drains import Drainer, HoldPhase, PassCause
from tests.policies.drains.cases import make_hold, table

ONCE = {"phase": HoldPhase.CANCELLED, "retried_at": 0.0}
SIGNS = {
    "asked once": (ONCE, True),
    "retried": ({"phase": HoldPhase.CANCELLED}, False),
    "may yet retry": ({"retried_at": 0.0}, False),
    "paused": (ONCE | {"cause": PassCause.HALTED}, False),
    "observed": (ONCE | {"observed": True}, False),
    "kubectl": (ONCE | {"drainer": Drainer.KUBECTL}, False),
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
        holds_on=lambda _: [make_hold(pod_uid="earlier", **earlier)],
        has_left=lambda *_, **__: True,
    )

    assert bool(why_impatient(make_hold(age=0), drainer, around, Drains())) == passes
