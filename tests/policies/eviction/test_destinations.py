"""The destination search, and the capacity and load of moves in flight."""

from typing import Any

import pytest

from policies.eviction.forecast import ClusterForecast, forecast_cluster
from policies.eviction.verdict.destinations import DestinationSearch, search_destinations
from policies.model.buoyancy import Buoyancy
from policies.model.signals import ResourceSignal
from policies.values.cluster import Node
from policies.values.evictions import Candidate, EvictionRecord, Landing, RecordState, Victim, as_evidence
from policies.values.pods import Phase, Pod
from policies.values.resources import CPU as CPU_RESOURCE
from policies.values.resources import NOTHING
from policies.values.signals import Confidence, NodeStanding
from tests.builders import make_cluster, make_node, make_pod, residents
from tests.policies.situations import (
    CPU,
    make_candidate,
    make_policy,
    make_record,
    make_replicas,
    make_situation,
    make_standing,
    make_standings,
)

PSI = ResourceSignal(node="psi")


def _search(
    standings: dict[str, NodeStanding],
    *,
    candidate: Candidate | None = None,
    nodes: list[Node] | None = None,
    pods: tuple[Pod, ...] = (),
    recovering: tuple[str, ...] = ("n1",),
    **situation: Any,
) -> DestinationSearch:
    candidate = make_candidate() if candidate is None else candidate
    nodes = [make_node(name) for name in standings] if nodes is None else nodes
    cluster = make_cluster(nodes, [candidate.pod, *pods, *residents(*(node.name for node in nodes))])
    return search_destinations(candidate, forecast_cluster(make_situation(cluster, **situation), standings, recovering))


def _names(found: DestinationSearch) -> list[str]:
    return [destination.node for destination in found.ranked]


def _message(found: DestinationSearch) -> str:
    refusal = found.refusal()
    assert refusal is not None
    return str(refusal)


def test_most_headroom_afterwards_comes_first_and_the_source_never() -> None:
    found = _search(make_standings(n1=4.6, n2=2.0, n3=1.0, n4=2.0), candidate=make_candidate(cpu=0.2))

    assert _names(found) == ["n3", "n2", "n4"]
    assert found.ranked[0].headroom == pytest.approx(1 - (1.0 + 0.8) / 4)
    assert found.refusal() is None


def test_fc_013_source_with_the_most_room_is_not_in_the_set() -> None:
    found = _search(make_standings(n1=0.4, n2=3.9), recovering=())

    assert _names(found) == []


def test_a_bigger_node_feels_the_pod_less() -> None:
    big = [make_node("n1"), make_node("n2", cpu=8000)]

    found = _search({"n1": make_standing("n1", 4.6), "n2": make_standing("n2", 4.0, capacity=8.0)}, nodes=big)

    assert found.ranked[0].headroom == pytest.approx(1 - (4.0 + 0.8) / 8)


@pytest.mark.parametrize(
    "changes",
    [
        {"confidence": Confidence.PARTIAL},
        {"confidence": Confidence.UNKNOWN, "headroom": None},
        {"refusable": False},
        {"scores": {}},
    ],
)
def test_node_that_is_not_measured_in_full_is_no_destination(changes: dict[str, Any]) -> None:
    found = _search({"n1": make_standing("n1", 4.6), "n2": make_standing("n2", 1.0, **changes)})

    assert (
        _message(found) == "no-useful-move: the node with the most room, n2, is ruled out: not fully measured; "
        "the pod fits on 1 of 1 nodes, but moving would not help: 1 not fully measured"
    )


def test_node_without_any_standing_is_no_destination() -> None:
    found = _search(make_standings(n1=4.6), nodes=[make_node("n1"), make_node("n2")])

    assert "1 not fully measured" in _message(found)


def test_source_that_is_not_measured_gives_nobody_away() -> None:
    found = _search(make_standings(n2=1.0), nodes=[make_node("n1"), make_node("n2")])

    assert "1 source not fully measured" in _message(found)


def test_node_in_trouble_is_no_destination_whatever_it_measures_now() -> None:
    found = _search(make_standings(n1=4.6, n2=1.0), recovering=("n1", "n2"))

    assert "1 recovering from overload" in _message(found)


def test_node_that_the_extender_steers_away_from_is_no_destination() -> None:
    record = make_record("web-9", ago=300, node="n2", landing=Landing.MOVED, landed_on="n1", ready_ago=280)

    steered = _search(make_standings(n1=4.6, n2=1.0), records=(record,))
    observed_only = _search(make_standings(n1=4.6, n2=1.0), records=())

    assert "1 with a recent eviction of this workload" in _message(steered)
    assert _names(observed_only) == ["n2"]


def test_headroom_must_stay_what_the_filter_asks_for() -> None:
    exactly = _search(make_standings(n1=4.6, n2=2.8), candidate=make_candidate(cpu=0.2))
    below = _search(make_standings(n1=4.6, n2=2.9), candidate=make_candidate(cpu=0.2))

    assert _names(exactly) == ["n2"]
    assert _message(below).endswith("1 too busy (threshold 90%); load after the move: n2 92%")


def test_slack_counts_as_the_filter_counts_it() -> None:
    standings = {"n1": make_standing("n1", 4.6), "n2": make_standing("n2", 1.0, slack=0.05)}
    by_slack = make_policy().model_copy(update={"buoyancy": Buoyancy(include_slack="filter")})

    assert _names(_search(standings)) == ["n2"]
    assert _message(_search(standings, policy=by_slack)).endswith(
        "1 too busy (threshold 90%); load after the move: n2 95%"
    )


def test_move_that_only_moves_the_trouble_gains_nothing() -> None:
    standings = make_standings(n1=2.0, n2=1.8)
    candidate = make_candidate(cpu=0.2)

    assert "1 no net gain; load after the move: n2 65%" in _message(_search(standings, candidate=candidate))
    indifferent = make_policy(net_gain="off")
    assert _names(_search(standings, candidate=candidate, policy=indifferent)) == ["n2"]


def test_candidate_without_a_measured_score_needs_more_headroom_beforehand() -> None:
    unmeasured = make_candidate(cpu=None)

    assert _names(_search(make_standings(n1=4.6, n2=3.2), candidate=unmeasured)) == ["n2"]
    found = _search(make_standings(n1=4.6, n2=3.3), candidate=unmeasured)
    assert "1 already over 80% load" in _message(found)


def test_fc_052_resource_that_does_not_add_up_takes_one_pod_until_the_next_samples() -> None:
    policy = make_policy(resources={"psi": PSI})
    standings = {
        name: make_standing(name, demand, contested="psi", scores={"psi": demand / 4})
        for name, demand in {"n1": 4.6, "n2": 1.0, "n3": 1.2}.items()
    }
    mover = make_candidate(cpu=None)
    other = make_candidate(make_pod("api-0", workload="api", node="n3"), cpu=None)

    assert _names(_search(standings, policy=policy)) == ["n2", "n3"]
    arrived = (Victim(candidate=other, destination="n2"),)
    assert _names(_search(standings, candidate=mover, pods=(other.pod,), policy=policy, victims=arrived)) == ["n3"]
    left = (Victim(candidate=make_candidate(make_pod("api-0", workload="api"), cpu=None), destination="n2"),)
    found = _search(standings, candidate=mover, policy=policy, victims=left)
    assert "2 waiting for samples after an earlier move" in _message(found)


@pytest.mark.parametrize(
    ("rule", "pressure", "net_gain", "found"),
    [
        ("buoyancy", 0.0, "required", []),
        ("buoyancy", 0.1, "required", ["n2"]),
        ("buoyancy", 0.0, "off", ["n2"]),
        ("soft-slo", 0.0, "required", ["n2"]),
    ],
)
def test_pod_without_pressure_does_not_relieve_a_node_under_pressure(rule, pressure, net_gain, found) -> None:
    policy = make_policy(resources={"psi": PSI}, net_gain=net_gain)
    standings = {
        name: make_standing(name, demand, contested="psi", scores={"psi": demand / 4})
        for name, demand in {"n1": 4.6, "n2": 1.0}.items()
    }
    candidate = make_candidate(cpu=None, rule=rule, evidence=as_evidence(node_scores={}, pod_scores={"psi": pressure}))

    assert _names(_search(standings, candidate=candidate, policy=policy)) == found


def test_both_kinds_of_resources_must_agree() -> None:
    policy = make_policy(resources={"cpu": CPU, "psi": PSI})
    standings = {
        "n1": make_standing("n1", 4.6, scores={"cpu": 1.15, "psi": 0.2}),
        "n2": make_standing("n2", 1.0, scores={"cpu": 0.25, "psi": 0.85}),
        "n3": make_standing("n3", 2.0, scores={"cpu": 0.5, "psi": 0.7}),
    }

    found = _search(standings, policy=policy)

    assert _names(found) == ["n3"]
    assert found.useless == {"already over 80% load": 1}


def test_planned_moves_add_their_load() -> None:
    other = make_candidate(make_pod("api-0", workload="api", node="n3"), cpu=0.5)
    victims = (Victim(candidate=other, destination="n2"),)
    standings = make_standings(n1=4.6, n2=1.0, n3=4.2)

    before = _search(standings, pods=(other.pod,), recovering=("n1", "n3"))
    afterwards = _search(standings, pods=(other.pod,), victims=victims, recovering=("n1", "n3"))

    assert _names(before) == ["n2"]
    assert "1 too busy (threshold 90%); load after the move: n2 95%" in _message(afterwards)


def test_destination_of_a_move_in_flight_of_unknown_size_is_closed() -> None:
    record = make_record("db-0", workload="db", node="n3", destination="n2")

    found = _search(make_standings(n1=4.6, n2=1.0, n3=3.9), records=(record,))

    assert "1 awaiting a pod of unknown size" in _message(found)


def test_victim_without_a_destination_takes_no_room() -> None:
    other = make_candidate(make_pod("api-0", workload="api", node="n3"))
    victims = (Victim(candidate=other, destination=None), Victim(candidate=other, destination="vanished"))

    found = _search(make_standings(n1=4.6, n2=1.0), pods=(other.pod,), victims=victims)

    assert found.ranked[0].headroom == pytest.approx(0.55)


def test_where_nobody_is_measured_there_is_nothing_to_compute() -> None:
    found = _search({}, nodes=[make_node("n1"), make_node("n2")])

    assert "1 source not fully measured" in _message(found)


def test_cluster_of_one_node_has_no_destination() -> None:
    found = _search(make_standings(n1=4.6))

    assert _message(found) == (
        "no-destination: 0/0 other nodes are available: there is no other node; the pod can only stay where it is"
    )


def test_refusal_counts_every_reason_the_most_frequent_first() -> None:
    nodes = [make_node("n1"), make_node("n2", cpu=50), make_node("n3", cordoned=True), make_node("n4", cpu=50)]

    found = _search(make_standings(n1=4.6), nodes=nodes)

    assert _message(found).startswith("no-destination: 0/3 other nodes are available: 2 not enough cpu, 1 cordoned")


def test_useless_and_infeasible_nodes_are_told_apart() -> None:
    nodes = [make_node(f"n{at}") for at in range(1, 7)] + [make_node("n7", cordoned=True)]
    standings = make_standings(n1=4.6, n2=3.5, n3=3.6, n4=3.7, n5=3.8, n6=3.9)

    found = _search(standings, nodes=nodes)

    assert _message(found) == (
        "no-useful-move: the node with the most room, n2, is ruled out: too busy (threshold 90%); "
        "the pod fits on 5 of 6 nodes, but moving would not help: "
        "5 too busy (threshold 90%); "
        "load after the move: n2 108%, n3 110%, n4 112%; not feasible: 1 cordoned"
    )


def test_node_that_declares_no_capacity_shares_the_pod_as_it_is() -> None:
    nodes = [make_node("n1"), make_node("n2", allocatable=NOTHING)]
    pod = make_pod(requests=NOTHING)

    found = _search(make_standings(n1=4.6, n2=1.0), candidate=make_candidate(pod, cpu=0.2), nodes=nodes)

    assert found.ranked[0].headroom == pytest.approx(0.55)


NODES = [make_node(name) for name in ("n1", "n2", "n3")]


def _ahead(record: EvictionRecord, *pods: Any, **changes: Any) -> ClusterForecast:
    cluster = make_cluster(changes.pop("nodes", NODES), pods)
    situation = make_situation(cluster, records=(record,), **changes)
    return forecast_cluster(situation, make_standings(n1=4.0, n2=1.0, n3=2.0), ())


def _score(forecast: ClusterForecast, node: str) -> float:
    return float(forecast.scores["cpu"][forecast.occupancy.rows.row[node]])


def _free(forecast: ClusterForecast, node: str) -> int:
    return int(forecast.occupancy.free(CPU_RESOURCE)[forecast.occupancy.rows.row[node]])


def test_fc_018_move_in_flight_takes_the_room_of_a_sibling() -> None:
    forecast = _ahead(make_record("web-9", destination="n2"), *make_replicas(nodes=("n3",), cpu=400))

    assert _free(forecast, "n2") == 3600
    assert _score(forecast, "n2") == pytest.approx(0.25 + 0.1)


def test_measured_load_of_the_pod_goes_before_its_request() -> None:
    record = make_record("web-9", destination="n2", evidence={"pod.cpu": 0.3, "pod.psi": 0.9, "headroom": -0.1})

    forecast = _ahead(record, *make_replicas(nodes=("n3",), cpu=400))

    assert _score(forecast, "n2") == pytest.approx(0.25 + 0.3)


def test_request_counts_on_the_scale_of_the_score() -> None:
    half = ResourceSignal(node="cpu", additive=True, full=0.5)

    forecast = _ahead(
        make_record("web-9", destination="n2"),
        *make_replicas(nodes=("n3",), cpu=400),
        policy=make_policy(resources={"cpu": half}),
    )

    assert _score(forecast, "n2") == pytest.approx(0.25 + 0.2)


def test_resource_that_nodes_do_not_declare_gets_no_load_from_requests() -> None:
    nodes = [make_node("n1"), make_node("n2", allocatable=NOTHING), make_node("n3")]

    forecast = _ahead(make_record("web-9", destination="n2"), *make_replicas(nodes=("n3",)), nodes=nodes)

    assert _score(forecast, "n2") == 0.25


def test_pod_that_still_ends_gives_its_own_size() -> None:
    going = make_pod("web-9", cpu=700, terminating=True)

    forecast = _ahead(make_record("web-9", destination="n2"), going, *make_replicas(nodes=("n3",), cpu=400))

    assert _free(forecast, "n2") == 3300


def test_unbound_replacement_gives_its_own_size() -> None:
    waiting = make_pod("web-7", node=None, cpu=900)

    forecast = _ahead(make_record("web-9", destination="n2", replacement="web-7"), waiting)

    assert _free(forecast, "n2") == 3100


def test_replacement_that_is_bound_counts_where_it_is() -> None:
    bound = make_pod("web-7", node="n3", cpu=900, ready=False, phase=Phase.PENDING)

    forecast = _ahead(make_record("web-9", destination="n2", replacement="web-7"), bound)

    assert _free(forecast, "n2") == 4000
    assert _free(forecast, "n3") == 3100


@pytest.mark.parametrize(
    "record",
    [
        make_record("web-9", destination=None),
        make_record("web-9", destination="vanished"),
        make_record("web-9", destination="n2", landed_on="n3", landing=Landing.MOVED),
        make_record("web-9", destination="n2", state=RecordState.REFUSED),
        make_record("web-9", destination="n2", state=RecordState.OBSERVED),
        make_record("web-9", destination="n2", ago=600),
    ],
    ids=["no destination", "unknown node", "landed elsewhere", "refused", "observed", "given up"],
)
def test_record_without_a_move_in_flight_takes_nothing(record: EvictionRecord) -> None:
    forecast = _ahead(record, *make_replicas(nodes=("n3",), cpu=400))

    assert _free(forecast, "n2") == 4000
    assert _score(forecast, "n2") == 0.25
    assert not forecast.unsized


@pytest.mark.parametrize("workload", [None, "web"])
def test_pod_in_flight_whose_size_nobody_knows_closes_its_destination(workload: str | None) -> None:
    forecast = _ahead(make_record("web-9", workload=workload, destination="n2"))

    assert forecast.unsized == {"n2"}
