"""Choosing between a surge and a plain eviction, and where a surge's replacement may go."""

from dataclasses import replace

import pytest

from policies.eviction.checks.surge import why_adopted, why_no_surge
from policies.eviction.choosing import choose
from policies.eviction.verdict.judging import recheck
from policies.placement.filter import decide_filter, special_nodes
from policies.placement.filter_reasons import Reason
from policies.scope import confining_nodes
from policies.values.evictions import Proposal, RecordState
from policies.values.pods import Constraints, PodTerm, SpreadConstraint
from policies.values.resources import LabelSelector, Operator, Requirement
from policies.values.surges import SURGE, TEMPLATE_HASH, Surge, SurgePhase
from policies.values.volumes import Attachment
from tests.builders import NOW, make_pod
from tests.policies.placement.cases import make_view
from tests.policies.situations import make_policy, make_record, make_standing
from tests.policies.surge.candidates import LABELS, situation

WEB = LabelSelector((Requirement("app", Operator.IN, ("web",)),))
REVISION = LabelSelector((*WEB.requirements, Requirement(TEMPLATE_HASH, Operator.IN, ("abc",))))
STANDINGS = {"n1": make_standing("n1", 4.6), "n2": make_standing("n2", 0.5), "n3": make_standing("n3", 0.5)}


def chosen(*args, **changes):
    candidate, context = situation(*args, **changes)
    (outcome,) = choose([Proposal(rule="", trouble="", candidates=(candidate,))], context, STANDINGS, ())
    return outcome.victim or outcome.refused[0][1]


@pytest.mark.parametrize("siblings", [(), ("n2", "n3")])
def test_small_and_large_workloads_surge(siblings):
    assert chosen(siblings).candidate.surge


def test_obstacle_leaves_the_decision_to_the_checks():
    small, large = chosen(obstacle="no quota"), chosen(("n2", "n3"), obstacle="no quota")

    assert (small.check, large.candidate.surge) == ("ready-floor", False)
    assert small.message.endswith("; its replacement cannot start first: no quota")
    assert large.candidate.reason.endswith("; its replacement cannot start first: no quota")


def test_workload_that_opts_out_is_evicted_plainly():
    assert not chosen(("n2", "n3"), annotations={SURGE: "false"}).candidate.surge


def test_check_that_holds_a_surge_too_is_shown_alone():
    refusal = chosen(ready_since=NOW)

    assert (refusal.check, "surge" in refusal.message) == ("min-age", False)


def test_hard_spread_keeps_the_replacement_in_its_zone():
    assert chosen(("n3",), constraints=Constraints(spread=(SpreadConstraint("zone", 1, WEB),))).alternatives == ("n2",)


@pytest.mark.parametrize(("selector", "nodes"), [(WEB, ("n3",)), (REVISION, ("n2", "n3"))])
def test_old_pod_counts_for_a_spread_unless_that_selects_on_the_hash(selector, nodes):
    assert chosen(constraints=Constraints(spread=(SpreadConstraint("zone", 1, selector),))).alternatives == nodes


@pytest.mark.parametrize("policy", [{}, {"destination": "off"}])
def test_anti_affinity_with_every_domain_taken_leaves_no_surge(policy):
    apart = Constraints(anti_affinity=(PodTerm("zone", WEB, frozenset({"default"})),))

    refusal = chosen(("n3",), constraints=apart, policy=policy)
    plain = chosen(("n3",), constraints=apart, policy=policy | {"min_ready_replicas": 1})

    assert "1 anti-affinity while the old pod runs" in refusal.message
    assert (plain.candidate.surge, plain.destination) == (False, "n2")


def test_surge_that_is_no_longer_possible_does_not_become_a_plain_eviction():
    victim, (_, context) = chosen(("n2", "n3")), situation(("n2", "n3"))

    assert recheck(victim, context, STANDINGS, ()) is None
    assert recheck(victim, replace(context, policy=make_policy()), STANDINGS, ()).check == "no-surge"


def test_inline_disk_prevents_a_surge():
    assert (
        why_no_surge(*situation(disks=(Attachment("ebs", "vol-1"),)))
        == "its volume vol-1 can only be attached to one node"
    )


def test_controller_without_the_hash_would_adopt_the_pod():
    controllers = {"ReplicaSet own": REVISION, "ReplicaSet bare": WEB}

    assert why_adopted(make_pod(labels=LABELS), controllers) == "ReplicaSet bare would adopt the pod"


@pytest.mark.parametrize(
    ("surge", "changes", "offered", "refused"),
    [
        ({}, {}, ["n2", "n3"], ["n3"]),
        ({}, {}, ["n3"], None),
        ({}, {"landed_on": "n2"}, ["n2", "n3"], None),
        ({"confined": False}, {}, ["n2", "n3"], None),
        ({"deadline": NOW}, {}, ["n2", "n3"], None),
        ({"phase": SurgePhase.UNDONE}, {}, ["n2", "n3"], None),
    ],
)
def test_filter_confines_an_unbound_replacement_but_never_leaves_it_no_node(surge, changes, offered, refused):
    surge = Surge(**({"phase": SurgePhase.DETACHED, "deadline": NOW + 1, "confined": True} | surge))
    record = make_record(state=RecordState.INTENT, surge=surge, alternatives=("n2",), **changes)
    view, pod = replace(make_view(), confined_to=confining_nodes([record], now=NOW)), make_pod(node=None)

    assert decide_filter(pod, offered, view).refused.get(Reason.SURGE) == refused
    assert (special_nodes(pod, view) is None) == bool(view.confined_to)
