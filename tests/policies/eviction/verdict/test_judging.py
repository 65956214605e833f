"""What the verdict says about a move's destination."""

from dataclasses import replace

import pytest

from policies.eviction.forecast import forecast_cluster
from policies.eviction.verdict.destinations import Destination, search_destinations
from policies.eviction.verdict.intents import ForecastGain, is_for_webhook
from policies.eviction.verdict.judging import judge
from policies.eviction.verdict.moved_in_vain import promising_destinations
from policies.model.eviction import Steering
from policies.values.cluster import WorkloadRef
from policies.values.controls import Controls
from policies.values.evictions import Action, Refusal
from tests.builders import make_pod
from tests.policies.eviction.scenes import RETURNED
from tests.policies.situations import (
    make_calm_cluster,
    make_candidate,
    make_policy,
    make_record,
    make_situation,
    make_standings,
)


def repair(**gain):
    return make_candidate(gain=ForecastGain(**gain), needs_extender=False)


def test_unmeasured_destination_has_no_headroom_to_record():
    victim = judge(repair(), forecast_cluster(make_situation(), {}, ()))

    assert (victim.destination in {"n2", "n3"}, victim.destination_headroom) == (True, None)


def test_repair_names_its_own_reason_before_a_nodes_trouble():
    forecast = forecast_cluster(make_situation(), make_standings(n1=1, n2=1, n3=1), {"n2"})

    found = search_destinations(repair(by_node=lambda _one, _forecast, fits: ~fits), forecast)

    assert found.useless == {"no better": 2}


@pytest.mark.parametrize(
    ("by", "listed", "fields", "expected"),
    [
        ("extender", "default", {"needs_extender": True}, False),
        ("webhook", "shop", {"needs_extender": True}, True),
        ("webhook", "shop", {}, False),
        ("webhook", "default", {}, True),
        ("webhook", "default", {"action": Action.RESTART}, False),
    ],
)
def test_moves_that_the_webhook_steers(by, listed, fields, expected):
    context = make_situation(
        make_calm_cluster(),
        policy=make_policy(enforce=[listed]).model_copy(update={"steering": Steering(by=by)}),
        controls=Controls(schedulers=frozenset({"bayplan-scheduler"})),
    )

    assert is_for_webhook(replace(repair(), **fields), context) is expected


@pytest.mark.parametrize(
    ("headroom", "pod", "refused"), [(0.474, {}, True), (0.475, {}, False), (0.4, {"owner": None}, True)]
)
def test_move_in_vain_is_repeated_for_a_tenth_more_headroom(headroom, pod, refused):
    record = make_record(controller=WorkloadRef("ReplicaSet", "default", "web-rs"), **RETURNED)
    ranked = [Destination(node="n2", headroom=headroom)]

    answer = promising_destinations(make_candidate(make_pod(**pod)), make_situation(records=(record,)), ranked)

    assert isinstance(answer, Refusal) is refused
