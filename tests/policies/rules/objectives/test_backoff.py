"""Earlier moves for a service hold back later ones."""

from dataclasses import replace

import pytest

from descheduler.cycle.state import without_destination
from descheduler.records.store import retention
from policies.eviction.context import preview_context
from policies.model.loading import load
from policies.rules.objectives.backoff import check_attempts, service_keys
from policies.scope import workload_of
from policies.values.evictions import Candidate, Landing, Outcome, Proposal, Refusal, as_evidence
from policies.values.tolerances import Service, Tolerances
from tests.builders import NOW, make_cluster, make_pod
from tests.descheduler.builders import make_policy
from tests.policies.situations import make_record


def moved(ago, slack_after, service="shop/db", **facts):
    evidence = as_evidence(for_services=service_keys(service), sufferers={"uid-db": 1}, slack=-1.0, **facts)
    evidence = {**evidence, **as_evidence(tolerated_use=0.7)}
    after = {} if slack_after is None else {"slack": slack_after}
    return make_record(f"old-{ago}", ago=ago, landing=Landing.MOVED, evidence=evidence, after=after)


@pytest.mark.parametrize(
    ("records", "check"),
    [
        pytest.param([moved(200, None)], "in-flight", id="not measured yet"),
        pytest.param([moved(200, -0.3)], None, id="faster"),
        pytest.param([moved(3000, -1.0)], "moved-in-vain", id="no faster"),
        pytest.param([moved(3000, -1.0, outstanding=0.1)], None, id="the first of a series"),
        pytest.param([moved(300, -1.0, node_scores={"cpu": 0.8}, pod_scores={"cpu": 0.2})], None, id="new load came"),
        pytest.param(
            [moved(300, -1.0, node_scores={"cpu": 1}, pod_scores={"cpu": 0.2})], "moved-in-vain", id="none came"
        ),
        pytest.param([moved(4000, -1.0)], None, id="an hour later"),
        pytest.param([moved(9000, -1.0), moved(4000, -1.0)], "moved-in-vain", id="the wait doubles"),
        pytest.param([moved(3000, -1.0), moved(900, 0.2)], None, id="cured since"),
        pytest.param([moved(900 + at, 0.2, f"shop/w{at}") for at in range(6)], "limits", id="six neighbours"),
        pytest.param([moved(900 + at, 0.2, "other/db") for at in range(6)], None, id="for another namespace"),
    ],
)
def test_a_neighbour_moves_unless_earlier_moves_speak_against_it(records, check):
    context = preview_context(make_cluster([], []), make_policy(), observing=False, records=tuple(records))
    neighbour = Candidate(pod=make_pod("b"), node=records[0].node, rule="", reason="", evidence=moved(0, 0).evidence)

    refusal = check_attempts(neighbour.noting(node_scores={"cpu": 0.8}), context, is_trial=False)

    assert (refusal and refusal.check) == check


def escaped(node, ago=9000, replacement=None):
    evidence = as_evidence(for_services=service_keys("shop/db"), slack=-1.0)
    return make_record(
        f"{node}-{ago}", node=node, ago=ago, replacement=replacement, evidence=evidence, after={"slack": 1}
    )


@pytest.mark.parametrize(
    ("records", "suspects", "refused"),
    [
        pytest.param([escaped("n2")], {}, False, id="a second slow node"),
        pytest.param([escaped("n2", replacement="db")], {}, True, id="a leak"),
        pytest.param([escaped("n2"), escaped("n3")], {}, True, id="a hot key passes to a sibling"),
        pytest.param([escaped("n2"), escaped("n3")], {"n1": NOW + 1}, False, id="other services miss there too"),
        pytest.param([escaped("n1", 900), escaped("n1", 1800)], {}, False, id="three replicas on one node"),
        pytest.param([escaped("n1", 9000), escaped("n1", 18000)], {}, True, id="replicas keep coming back"),
    ],
)
def test_a_miss_that_load_does_not_explain_is_not_chased_from_node_to_node(records, suspects, refused):
    context = preview_context(make_cluster([], []), make_policy(), observing=False, records=tuple(records))
    odd = Candidate(
        pod=make_pod("db", created_at=NOW - 8000), node="n1", rule="", reason="", evidence=records[0].evidence
    )

    refusal = check_attempts(odd, replace(context, tolerances=Tolerances(suspects=suspects)), is_trial=False)

    assert bool(refusal) == refused


@pytest.mark.parametrize(("slow_after", "refused"), [(200, True), (3000, False), (-100, False)])
def test_a_miss_that_passes_to_a_sibling_is_not_chased(slow_after, refused):
    move = escaped("n2").noting(tolerated_use=0.6)
    context = preview_context(make_cluster([], []), make_policy(), observing=False, records=(move,))
    odd = Candidate(pod=make_pod("db"), node="n1", rule="", reason="", evidence=escaped("n1").evidence)
    known = Tolerances(services={workload_of(odd.pod): Service(odd_since=move.at + slow_after)})

    refusal = check_attempts(odd, replace(context, tolerances=known), is_trial=False)

    assert bool(refusal) == refused


def tried(ago, slack_after, *, node="n2", **facts):
    evidence = as_evidence(for_services=service_keys("shop/db"), slack=-0.3, is_trial=True, **facts)
    after = {} if slack_after is None else {"slack": slack_after}
    return make_record(f"old-{ago}", node=node, ago=ago, landing=Landing.MOVED, evidence=evidence, after=after)


@pytest.mark.parametrize(
    ("records", "check"),
    [
        pytest.param([], None, id="the first"),
        pytest.param([tried(200, None)], "in-flight", id="another node's is not measured yet"),
        pytest.param([tried(20_000, None)], "moved-in-vain", id="it was never measured"),
        pytest.param([tried(20_000, -0.3)], "moved-in-vain", id="no faster"),
        pytest.param([tried(20_000, 0.15)], "moved-in-vain", id="as much faster as noise makes it"),
        pytest.param([tried(20_000, 0.5)], None, id="far faster"),
        pytest.param([tried(90_000, -0.3)], None, id="a day later"),
    ],
)
def test_a_service_gets_one_trial_a_day_unless_that_helps(records, check):
    context = preview_context(make_cluster([], []), make_policy(), observing=False, records=tuple(records))
    evidence = tried(0, None, tolerated_use=0.6).evidence
    trial = Candidate(pod=make_pod("db"), node="n1", rule="", reason="", evidence=evidence)

    refusal = check_attempts(trial, context, is_trial=False)

    assert (refusal and refusal.check) == check


def test_a_second_try_does_not_wait_although_the_first_move_did_not_help():
    records = (tried(900, -2.0, tolerated_use=0.6),)
    context = preview_context(make_cluster([], []), make_policy(), observing=False, records=records)
    evidence = as_evidence(for_services=service_keys("shop/db"), is_second_try=True)
    candidate = Candidate(pod=make_pod("db"), node="n1", rule="", reason="", evidence=evidence)

    assert check_attempts(candidate, context, is_trial=False) is None


def test_a_days_moves_are_remembered_although_no_rule_rests():
    assert retention(load("{preset: recommended-v2, eviction: {restAfter: 0}}", file="policy.yaml").policy) >= 86400


def test_no_relief_plan_takes_a_cure_past_these_bounds():
    neighbour = Candidate(pod=make_pod("b"), node="n1", rule="", reason="", evidence=moved(0, 0).evidence)
    stuck = Outcome(proposal=Proposal(rule="", trouble=""), refused=((neighbour, Refusal("no-destination", "")),))

    assert without_destination(stuck) == ()
