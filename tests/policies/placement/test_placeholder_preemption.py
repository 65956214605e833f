"""The filter and preempt verbs for a replacement that is to preempt placeholders."""

import pytest

from policies.placement.filter import PlacementView, decide_filter
from policies.placement.placeholders import expected_preemption
from policies.placement.preempt import PreemptionOption, decide_preempt
from policies.scope import PodScope
from tests.builders import NOW, make_pod
from tests.policies.situations import make_policy, make_record

RECORD = make_record(evidence={"destination.preemptsUpTo": -10.0}, alternatives=("n2",))


def replacement(**changes):
    pod, policy = make_pod(node=None, **({"created_at": NOW} | changes)), make_policy()
    expected = expected_preemption(pod, [RECORD], now=NOW)
    return pod, PlacementView(scope=PodScope.of(policy.scope, "own"), buoyancy=policy.buoyancy, preemption=expected)


@pytest.mark.parametrize(
    ("changes", "passed"),
    [
        pytest.param({"unschedulable_since": None}, [], id="first attempt"),
        pytest.param({"unschedulable_since": NOW, "nominated_node": "n2"}, [], id="its victims are ending"),
        pytest.param({"unschedulable_since": NOW}, ["n1"], id="preemption failed"),
        pytest.param({"nominated_node": "n2", "created_at": NOW - 61}, ["n1"], id="it takes too long"),
    ],
)
def test_source_is_refused_only_while_preemption_may_succeed(changes, passed):
    pod, view = replacement(**changes)

    assert decide_filter(pod, ["n1"], view).passed == passed


@pytest.mark.parametrize(
    ("option", "kept"),
    [
        (PreemptionOption("n2", [-10]), ["n2"]),
        (PreemptionOption("n2", [-10, -5]), []),
        (PreemptionOption("n2", [None]), []),
        (PreemptionOption("n2", [-10], violations=1), []),
        (PreemptionOption("n3", [-10]), []),
    ],
)
def test_only_placeholders_on_a_checked_node_may_be_victims(option, kept):
    pod, view = replacement(unschedulable_since=None)

    assert list(decide_preempt(pod, [option], view).kept) == kept
