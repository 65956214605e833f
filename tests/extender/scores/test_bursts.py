"""Scores while pods of other workloads are in flight. Each pod uses a quarter of a node."""

from dataclasses import replace

import pytest

from extender.trackers.replicas import ReplicaTracker
from extender.trackers.siblings import SiblingTracker
from policies.placement.filter import PlacementView
from policies.placement.prioritize import decide_prioritize
from policies.placement.score_reasons import explain_scores
from policies.values.resources import CPU, MEMORY, Resources
from tests.extender.scores.ranked import POLICY, extender, pod

NEW = pod("shop", "new")


def view_in_burst(cpu, *, in_flight, limits=None, millicores=1000):
    scene = extender(cpu, limits or {})
    tracker = SiblingTracker(ReplicaTracker(scene.cache))
    requests = Resources({CPU: millicores, MEMORY: 1} if millicores else {})
    for number in range(in_flight):
        tracker.passed_filter(replace(pod(f"drained{number}"), requests=requests), now=0.0)
    return PlacementView(
        scope=scene.policy.scope,
        buoyancy=POLICY.buoyancy,
        ratings=scene.board.ratings,
        siblings_of=lambda new_pod: tracker.siblings_of(new_pod, now=0.0),
    )


def leaders(cpu, **burst):
    scores = decide_prioritize(NEW, [*cpu], view_in_burst(cpu, **burst))
    return [node for node, score in zip(cpu, scores, strict=True) if score == max(scores)]


@pytest.mark.parametrize(("in_flight", "expected"), [(0, ["n3"]), (1, ["n3"]), (2, ["n3"]), (3, ["n3", "n4"])])
def test_empty_node_leads_until_the_burst_could_make_it_the_fuller_one(in_flight, expected):
    assert leaders({"n3": 0.0, "n4": 0.66}, in_flight=in_flight) == expected


def test_many_small_pods_in_flight_do_not_end_the_lead():
    assert leaders({"n3": 0.0, "n4": 0.66}, in_flight=20, millicores=50) == ["n3"]


def test_only_a_leader_with_room_for_the_burst_keeps_its_lead():
    cpu = {"n3": 0.0, "n4": 0.4, "n5": 0.66}

    assert leaders(cpu, in_flight=1) == ["n3", "n4"]
    assert leaders(cpu, in_flight=2) == ["n3"]
    reasons = explain_scores(NEW, [*cpu], view_in_burst(cpu, in_flight=2))
    assert reasons["n4"] == "it may lack room for the other pods that are being scheduled"


@pytest.mark.parametrize("service", ["day", "drained0"], ids=["resident", "in flight"])
@pytest.mark.parametrize(("tolerates", "expected"), [(0.75, ["n1"]), (0.55, ["n1", "n4"])])
def test_room_ends_at_the_load_that_a_service_tolerates(service, tolerates, expected):
    assert leaders({"n1": 0.1, "n4": 0.66}, in_flight=1, limits={service: tolerates}) == expected


@pytest.mark.parametrize(("in_flight", "expected"), [(2, ["n3"]), (3, ["n3", "n1"])])
def test_a_service_elsewhere_does_not_justify_overloading_the_leader(in_flight, expected):
    assert leaders({"n3": 0.0, "n1": 0.5}, in_flight=in_flight, limits={"day": 0.55}) == expected


@pytest.mark.parametrize(("in_flight", "expected"), [(2, ["n3"]), (20, ["n3", "n4"])])
def test_pods_without_requests_or_history_are_not_free(in_flight, expected):
    assert leaders({"n3": 0.0, "n4": 0.66}, in_flight=in_flight, millicores=0) == expected
