"""Rules neither starve nor chase each other, and an outage does not make them churn pods."""

from dataclasses import replace

import pytest

from descheduler.moves.evicting import draft_record
from policies.eviction.context import EvictionContext
from policies.eviction.forecast import forecast_cluster
from policies.eviction.verdict.destinations import search_destinations
from policies.model.loading import load
from policies.values.evictions import Landing, RecordState, Verification
from policies.values.pods import Phase, PodTerm
from tests.builders import make_cluster
from tests.policies.feasibility.places import ZONE, labelled
from tests.policies.rules.repair.repairs import REPAIR, changed, decide, nodes, pods, policy_with
from tests.policies.situations import make_candidate, make_policy, make_standings


@pytest.mark.parametrize(("rules", "expected"), [("{}", {"a2", "b1"}), ("{podAffinity: {}}", {"a2"})])
def test_move_for_load_does_not_leave_a_pod_that_would_have_to_follow(rules, expected):
    (cache,) = pods("cache", "a1")
    web = pods("web", "a1", affinity=(PodTerm(ZONE, labelled(app="cache"), frozenset({"default"})),))
    policy = make_policy().model_copy(update={"rules": policy_with(rules).rules})
    context = EvictionContext(cluster=make_cluster(nodes("a1 a2 b1"), [cache, *web]), policy=policy, observing=False)
    candidate = replace(make_candidate(), pod=cache, node="a1", workload=None)

    found = search_destinations(candidate, forecast_cluster(context, make_standings(a1=4.6, a2=1.0, b1=1.0), ["a1"]))

    assert {one.node for one in found.ranked} == expected


def test_moves_of_unready_pods_back_off_if_the_replacement_is_no_better():
    web = changed(pods("web", "a1 a2"), ready=False, ready_since=None)
    cluster, policy = make_cluster([*nodes("a1 a2", taints=(REPAIR,)), *nodes("b1")], web), policy_with()
    first = decide(cluster, policy)[0].victim
    record = replace(
        draft_record(first, policy_hash=""),
        state=RecordState.ACCEPTED,
        at=cluster.now - policy.eviction.cool_down.initial + 1,
        verification=Verification(landing=Landing.TIMED_OUT),
    )

    outcomes = decide(cluster, policy, records=(record,))

    assert [refusal.check for _, refusal in outcomes[1].refused] == ["back-off"]


def test_clean_ups_leave_half_of_the_records_to_moves():
    failed = changed(pods("batch", "a1 " * 5), phase=Phase.FAILED, ready=False)

    outcomes = decide(make_cluster(nodes("a1"), failed), policy_with("{failedPods: {olderThan: 0s}}", maxRecords=4))

    assert sum(one.victim is not None for one in outcomes) == 2
    assert {refusal.check for one in outcomes for _, refusal in one.refused} == {"ledger"}


@pytest.mark.parametrize(("more", "warns"), [("", True), (", olderThan: 7d", False)])
def test_rule_that_would_restart_every_replacement_gets_a_warning(more, warns):
    text = f"apiVersion: bayplan.dev/v1alpha1\nkind: Policy\nrules: {{podLifetime: {{states: [Running]{more}}}}}"

    assert any("again and again" in str(one) for one in load(text, file="policy.yaml").warnings) is warns
