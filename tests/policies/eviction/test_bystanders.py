"""Which pods count towards a set, and what the refusal says."""

from dataclasses import replace

import pytest

from descheduler.cycle.state import without_destination
from policies.eviction.choosing import choose
from policies.model.eviction import Limit
from policies.values.evictions import Overload, Proposal
from tests.builders import make_cluster, make_node, make_pod
from tests.policies.situations import (
    chosen,
    make_candidate,
    make_policy,
    make_record,
    make_replicas,
    make_situation,
    make_standings,
    refusals,
)

VETO = {"annotations": {"bayplan.dev/no-evict": "true"}}
HOG = make_pod("hog", workload="hog", **VETO), 1.0


def small(count, share=0.06, **changes):
    return [(make_pod(f"w{at}", workload=f"w{at}", **changes), share) for at in range(count)]


def outcomes(shares, *, others=1.0, records=(), overload=None, **eviction):
    """Choose on n1 at 130%, where a move has to take off 15%. `others` are the cores in use on n2 and n3."""
    pods = tuple(make_candidate(pod, cpu=share, evidence={"pod.cpu": share}) for pod, share in shares)
    figures = {"resource": "cpu", "additive": True, "score": 1.3, "gap": 0.3, "needed": 0.15} | (overload or {})
    proposal = Proposal(rule="buoyancy", trouble="", candidates=pods, overload=Overload(pods=pods, **figures))
    cluster = make_cluster([make_node(name) for name in ("n1", "n2", "n3")], [pod for pod, _ in shares])
    context = make_situation(cluster, policy=make_policy(min_ready_replicas=0, **eviction), records=records)
    return choose([proposal], context, make_standings(n1=5.2, n2=others, n3=others), {"n1"})


def test_refusal_names_the_load_and_what_protects_it():
    found = outcomes([HOG, *small(1)], overload={"pressure": 0.1, "unmeasured": (make_pod("dark"),)})

    assert refusals(found)["w0"] == (
        "bystander: evicting default/w0 would remove 20% of the excess load, "
        "eviction.minRelief is 50%. n1 is at 130% of cpu: "
        "default/hog uses 100% (veto: annotation bayplan.dev/no-evict='true' on the pod); "
        "default/w0 uses 6% (may move); 14% is not attributed to any pod; "
        "pressure adds 10%; not measured: default/dark"
    )


def test_pod_that_takes_a_quarter_of_its_node_is_no_bystander():
    assert chosen(outcomes(small(1, share=0.25), overload={"score": 2.0, "gap": 1.0, "needed": 0.5}))


def test_first_pod_of_a_sufficient_set_goes():
    (found,) = outcomes([HOG, *small(5)])

    assert found.victim.candidate.reason.endswith("; 2 more may follow")
    assert found.victim.candidate.evidence["set.outstanding"] == pytest.approx(0.09)


@pytest.mark.parametrize(
    ("shares", "changes"),
    [
        pytest.param(small(2), {}, id="too few"),
        pytest.param([*small(2), (make_pod("vetoed", **VETO), 0.06)], {}, id="one is protected"),
        pytest.param(small(3), {"others": 3.2}, id="load fits two"),
        pytest.param(small(3, cpu=2500), {}, id="requests fit two"),
        pytest.param(small(3), {"limits": (Limit(scope="node", max=1, window=1800.0),)}, id="limits allow two an hour"),
        pytest.param(
            small(3),
            {"limits": (Limit(scope="cluster", max=3, window=86400.0),), "records": (make_record(ago=7200),)},
            id="two are left of the day's limit",
        ),
        pytest.param([(pod, 0.02) for pod in make_replicas(nodes=["n1"] * 9)], {}, id="one workload gives six an hour"),
        pytest.param(
            [*small(1), (make_pod("vetoed", **VETO), 0.06), *small(3)[1:]], {"fall_back": "none"}, id="no fall-back"
        ),
        pytest.param(small(3), {"overload": {"additive": False}}, id="scores do not add up"),
    ],
)
def test_nothing_moves_without_a_set_that_could_really_go(shares, changes):
    found = outcomes(shares, **changes)

    assert chosen(found) == []
    assert any(text.startswith("bystander: ") for text in refusals(found).values())


@pytest.mark.parametrize(
    ("ago", "evidence", "goes"),
    [
        pytest.param(300, {"set.outstanding": 0.05, "node.cpu": 1.36}, True, id="the set goes on"),
        pytest.param(300, {"node.cpu": 1.6}, False, id="the last move was sufficient alone"),
        pytest.param(300, {"set.outstanding": 0.05, "node.cpu": 1.2}, False, id="the node has become hotter"),
        pytest.param(4000, {"set.outstanding": 0.05, "node.cpu": 1.36}, False, id="too long ago"),
    ],
)
def test_set_that_has_begun_owes_only_its_remainder(ago, evidence, goes):
    assert bool(chosen(outcomes(small(1), records=(make_record(ago=ago, evidence=evidence),)))) is goes


def test_relief_is_asked_only_for_a_pod_that_suffices():
    (large, _), *rest = small(2, cpu=4500)

    (found,) = outcomes([HOG, (replace(large, name="large"), 0.2), *rest])

    assert without_destination(found) == (large.uid,)


def test_set_needs_no_room_if_destinations_are_not_checked():
    assert chosen(outcomes(small(3, cpu=2500), others=3.2, destination="off")) == [("w0", "n2")]
