"""Moves keep replicas apart. Nodes have 4 cores and are named after their zone; a1 is overloaded."""

import math
from dataclasses import replace

import pytest

from policies.buoyancy.expected_overload import RiskModel
from policies.eviction.choosing import choose
from policies.eviction.forecast import forecast_cluster
from policies.eviction.overload_gain import OverloadGain
from policies.eviction.verdict.destinations import search_destinations
from policies.feasibility.preferences import ZONE
from policies.values.controls import Controls
from policies.values.evictions import Proposal, Victim
from policies.values.pods import Constraints, Preferences
from policies.values.resources import CPU, NodeSelectorTerm, Operator, Requirement
from policies.values.tolerances import CurvePoint, Service, Tolerances
from tests.builders import make_cluster, make_node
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

GAIN = OverloadGain(CPU, RiskModel())
ANY_GAIN = OverloadGain(CPU, RiskModel(price=-1.0))


def context_of(loads, *workloads, **situation):
    nodes = [make_node(name, labels={ZONE: name[0]}) for name in loads]
    pods = [pod for replicas in workloads for pod in replicas]
    policy = make_policy(min_ready_replicas=1)
    controls = Controls(schedulers=frozenset({"bayplan-scheduler"}))
    return make_situation(make_cluster(nodes, pods), policy=policy, controls=controls, **situation)


def candidate_of(pod, share=0.3):
    return make_candidate(pod, cpu=share, gain=GAIN)


def relieve(loads, context, *candidates):
    proposal = Proposal(rule="buoyancy", trouble="a1 is hot", node="a1", candidates=candidates)
    return choose([proposal], context, make_standings(**loads), ["a1"])


def move_first_replica(loads, nodes, **pod):
    web = make_replicas(nodes=nodes, **pod)
    (outcome,) = relieve(loads, context_of(loads, web), candidate_of(web[0]))
    return outcome.victim


def test_busier_node_without_a_sibling_comes_before_an_idle_one_with_a_sibling():
    victim = move_first_replica({"a1": 4.4, "a2": 0.2, "a3": 2.2}, ["a1", "a2"])

    assert victim.destination == "a3"
    assert "this leaves" not in victim.candidate.reason


def test_replica_that_leaves_a_pile_goes_to_a_node_without_siblings():
    assert move_first_replica({"a1": 4.4, "a2": 0.2, "a3": 2.0}, ["a1", "a1", "a2"]).destination == "a3"


def test_replica_that_leaves_a_pile_goes_to_a_second_zone():
    assert move_first_replica({"a1": 4.4, "a2": 0.2, "a3": 0.2, "b1": 2.0}, ["a1", "a2"]).destination == "b1"


def test_load_chooses_among_the_nodes_that_keep_the_spread():
    loads = {"a1": 4.4, "a2": 2.0, "b1": 0.2, "b2": 0.1, "c1": 1.0}

    assert move_first_replica(loads, ["a1", "b1"]).destination == "c1"


def test_workload_keeps_its_second_node_even_against_its_preference():
    in_zone_a = NodeSelectorTerm((Requirement(ZONE, Operator.IN, ("a",)),))
    constraints = Constraints(preferences=Preferences(nodes=((100, in_zone_a),)))

    spare_node = move_first_replica({"a1": 4.4, "a2": 1, "a3": 2, "b1": 0}, ["a1", "a2"], constraints=constraints)
    no_spare_node = move_first_replica({"a1": 4.4, "a2": 1, "b1": 2}, ["a1", "a2"], constraints=constraints)

    assert spare_node.destination == "a3"
    assert no_spare_node.destination == "b1"


def test_reason_says_that_no_other_node_was_safe():
    victim = move_first_replica({"a1": 4.4, "b1": 0.2, "c1": 3.2}, ["a1", "b1"])

    assert victim.destination == "b1"
    assert victim.candidate.reason.endswith(
        "; this leaves Deployment default/web on 1 node instead of 2 and in 1 zone instead of 2, "
        "because no suitable node keeps its replicas apart"
    )


def test_reason_names_only_what_is_lost():
    victim = move_first_replica({"a1": 4.4, "b1": 0.2, "b2": 1.0, "c1": 0.2}, ["a1", "b1", "c1"])

    assert "this leaves Deployment default/web in 2 zones instead of 3, because" in victim.candidate.reason


def test_siblings_that_are_chosen_or_in_flight_count_at_their_destinations():
    loads = {"a1": 4.4, "a2": 2.0, "a3": 0.0, "a4": 1.8}
    web = make_replicas(nodes=["a1", "a2", "a2"])
    earlier = Victim(candidate=candidate_of(web[1], 0.01), destination="a3")
    in_flight = make_record("web-1", node="a2", destination="a3")

    for context in (context_of(loads, web, victims=(earlier,)), context_of(loads, web, records=(in_flight,))):
        forecast = forecast_cluster(context, make_standings(**loads), ["a1"])
        assert search_destinations(candidate_of(web[0]), forecast).ranked[0].node == "a4"


def test_pod_that_keeps_its_spread_goes_before_one_that_gains_a_little_more():
    loads = {"a1": 4.4, "a2": 2.0, "a3": 0.4, "a4": 0.4}
    everywhere = make_replicas("web", nodes=loads)
    pair = make_replicas("api", nodes=["a1", "a2"])
    candidates = candidate_of(everywhere[0], 0.3), candidate_of(pair[0], 0.22)

    assert chosen(relieve(loads, context_of(loads, everywhere, pair), *candidates)) == [("api-0", "a3")]


def test_pod_that_keeps_its_spread_stays_if_it_would_hardly_relieve_the_node():
    loads = {"a1": 4.4, "a2": 2.0, "a3": 0.4, "a4": 0.4}
    everywhere = make_replicas("web", nodes=loads)
    pair = make_replicas("api", nodes=["a1", "a2"])
    candidates = candidate_of(everywhere[0], 0.3), candidate_of(pair[0], 0.1)

    assert chosen(relieve(loads, context_of(loads, everywhere, pair), *candidates)) == [("web-0", "a3")]


def test_any_move_that_pays_goes_before_one_that_leaves_a_single_zone():
    loads = {"a1": 4.4, "b1": 0.4, "b2": 0.4}
    web = make_replicas("web", nodes=["a1", "b1"])
    api = make_replicas("api", nodes=["a1", "a1"])
    candidates = candidate_of(web[0], 0.3), candidate_of(api[0], 0.12)

    assert chosen(relieve(loads, context_of(loads, web, api), *candidates)) == [("api-0", "b1")]


def test_neighbour_keeps_its_second_node_although_a_service_misses_its_objective():
    loads = {"a1": 4.4, "a2": 0.2}
    web = make_replicas(nodes=loads)
    neighbour = candidate_of(web[0]).noting(sufferers={"uid-api-0": 1.0})

    refused = refusals(relieve(loads, context_of(loads, web), neighbour))

    assert "1 that would cost its workload a node or a zone" in refused["web-0"]


def destinations_for_objective(loads, nodes, known, **evidence):
    """Return where the first replica may go for an objective."""
    web = make_replicas(nodes=nodes)
    context = replace(context_of(loads, web), tolerances=known)
    candidate = candidate_of(web[0], 0.05).noting(for_services={"web": 1.0}, node_scores={CPU: loads["a1"] / 4})
    candidate = replace(candidate, gain=ANY_GAIN).noting(**evidence)
    forecast = forecast_cluster(context, make_standings(**loads), [])
    return {destination.node for destination in search_destinations(candidate, forecast).ranked}


def tolerating(limit, *, curve=(), suspects=()):
    service = Service(tolerates=limit, curve=curve)
    return Tolerances(services={"default/web-rs": service}, suspects=dict.fromkeys(suspects, math.inf))


NEVER_MET = (CurvePoint(use=0.7, log_ratio=0.2, weight=20), CurvePoint(use=0.8, log_ratio=0.4, weight=20))
MET_AND_MISSED = (CurvePoint(use=0.3, log_ratio=-0.5, weight=20), *NEVER_MET)


@pytest.mark.parametrize(
    ("use", "known", "expected"),
    [
        pytest.param(0.48, tolerating(0.4), {"c1"}, id="half idle"),
        pytest.param(0.51, tolerating(0.4), {"c1"}, id="within the noise"),
        pytest.param(0.75, tolerating(0.6, curve=NEVER_MET), {"c1"}, id="extrapolated limit"),
        pytest.param(0.75, tolerating(0.6, curve=MET_AND_MISSED), {"b1", "b2", "c1"}, id="observed limit"),
        pytest.param(0.48, tolerating(0.4, suspects=["a1"]), {"b1", "b2", "c1"}, id="suspect node"),
    ],
)
def test_service_gives_up_spread_only_where_the_extender_would(use, known, expected):
    loads = {"a1": 4 * use, "b1": 0.2, "b2": 0.2, "c1": 0.2}

    assert (
        destinations_for_objective(loads, ["a1", "b1"], known, tolerated_use=known.own_limit("default/web-rs"))
        == expected
    )


def test_pod_that_is_slow_on_one_quiet_node_may_try_any_other():
    assert destinations_for_objective({"a1": 1.6, "b1": 0.2}, ["a1", "b1"], tolerating(0.8)) == {"b1"}


def test_neighbour_keeps_its_third_zone():
    loads = {"a1": 3.0, "a2": 0.2, "b1": 0.2, "b2": 0.2, "c1": 0.2}

    found = destinations_for_objective(loads, ["a1", "b1", "c1"], Tolerances(), sufferers={"uid-api-0": 1.0})

    assert found == {"a2"}
