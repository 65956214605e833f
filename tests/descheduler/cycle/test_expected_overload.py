"""The rule `expectedOverload` in whole cycles. Nodes have 4 cores, and `rest` is not measured."""

from dataclasses import replace

import pytest

from policies.buoyancy.expected_use import HISTORY_STEP
from policies.values.evictions import Landing
from simulator.kube.objects import merged, timestamp
from sources.kube.custom_resources import encode_record
from tests.builders import NOW
from tests.descheduler.builders import landed, make_record
from tests.descheduler.cycle.daily_load import site_of
from tests.descheduler.site import OWN
from tests.raw import raw_node

MOVED = landed(Landing.MOVED, ready_at=NOW - 80_000)


def decide(site):
    return site.process().run().decisions


def moves(site):
    return [(line.pod.name, line.destination) for line in decide(site) if line.destination]


def sometimes(cores):
    """Return a past in which a replica used `cores` at every other moment, and next to nothing at the others."""
    return lambda time: cores if time // HISTORY_STEP % 2 or time // 7200 % 2 else 0.1


def test_pod_that_fits_well_goes_before_the_largest_that_barely_fits():
    site = site_of({"n1": 1.05, "n2": 0.4, "n3": 0.8}, {"big": ("n1", 1.96), "mid": ("n1", 1.2)})

    (line,) = decide(site)

    assert (line.rule, line.pod.name, line.destination) == ("expectedOverload", "mid-0", "n2")
    assert line.reason == "n1's CPU was full for 3 min. This pod uses 1.2 cores and requests 0.1"
    (record,) = site.process().keeper.read().records
    assert record.overload_gain > record.overload_price > 0
    assert record.time_overloaded == {
        "source.before": 1,
        "source.after": 0,
        "destination.before": 0,
        "destination.after": 0,
    }
    assert record.lacks_history


@pytest.mark.parametrize(("past", "destination"), [({}, "n2"), ({"batch": sometimes(2.5)}, "n3")])
def test_pod_avoids_the_node_that_is_only_idle_for_the_moment(past, destination):
    site = site_of({"n1": 1.1, "n2": 0.2, "n3": 0.4}, {"web": ("n1", 1.2), "batch": ("n2", 0.1)}, past=past)

    assert moves(site) == [("web-0", destination)]


def test_pod_whose_burst_is_unusual_stays_while_a_steady_one_goes():
    pods = {"burst": ("n1", 1.3), "steady": ("n1", 1.2), "base": ("n1", 0.1)}
    site = site_of({"n1": 1.05, "n2": 0.2, "n3": 0.2}, pods, past={"burst": 0.1, "steady": 1.2, "base": 1.3})

    assert [pod for pod, _ in moves(site)] == ["steady-0"]


def test_second_move_sees_the_history_of_the_first():
    pods = {"web": ("n1", 0.6), "api": ("n2", 0.6)}
    site = site_of({"n1": 1.03, "n2": 1.02, "n3": 0.0, "n4": 0.15}, pods, past={"web": 2.0, "api": 2.0})
    site.server.put(raw_node("n4"))

    assert moves(site) == [("web-0", "n3"), ("api-0", "n4")]


def test_replica_prefers_a_node_without_its_siblings_but_is_not_stuck_without_one():
    pods = {"web": ("n1", 1.2, "n2", "rest")}

    assert moves(site_of({"n1": 1.1, "n2": 0.1, "n3": 0.3}, pods)) == [("web-0", "n3")]
    assert moves(site_of({"n1": 1.1, "n2": 0.1, "n3": 0.8}, pods)) == [("web-0", "n2")]


def test_protected_pod_is_reported_and_the_next_best_goes():
    site = site_of({"n1": 1.1, "n2": 0.1, "n3": 0.1}, {"pair": ("n1", 1.6, "rest"), "web": ("n1", 1.2)})

    assert [(line.pod.name, line.check) for line in decide(site)] == [("pair-0", "ready-floor"), ("web-0", "")]


def test_small_pod_is_no_scapegoat_for_a_protected_one():
    site = site_of({"n1": 1.5, "n2": 0.1, "n3": 0.1}, {"hog": ("n1", 5.0, "rest"), "web": ("n1", 0.2)})

    assert [line.check for line in decide(site)] == ["ready-floor", "bystander"]


def test_node_that_is_not_saturated_now_gives_no_pod_whatever_its_history():
    site = site_of({"n1": 0.8, "n2": 0.1, "n3": 0.1}, {"web": ("n1", 1.2)}, past={"web": 3.5})

    assert decide(site) == ()
    assert "use_history cpu" not in site.signals.asked


def test_overloaded_cluster_asks_for_capacity():
    (line,) = decide(site_of({"n1": 1.3, "n2": 0.95, "n3": 0.6}, {"web": ("n1", 1.0)}))

    assert line.check == "cluster-overloaded"
    assert line.message == (
        "the 3 schedulable nodes use 95% of their cpu together (limit 90%), "
        "so moving pods would only spread the overload; add capacity"
    )


def test_move_must_be_worth_its_price_and_only_the_best_pod_is_reported():
    pods = {"api": ("n1", 0.3), "web": ("n1", 1.2)}

    (line,) = decide(site_of({"n1": 1.05, "n2": 0.1, "n3": 0.1}, pods, rule={"price": 2}))

    assert (line.pod.name, line.check) == ("web-0", "not-worth-moving")
    assert line.message.startswith(
        "the move would help too little: n1 is expected to be above 90% for 100% of the time, and for 0% without this"
    )


@pytest.mark.parametrize(("hours_ago", "moved"), [(23, False), (25, True)])
def test_moves_of_the_last_day_raise_the_price(hours_ago, moved):
    site = site_of({"n1": 1.05, "n2": 0.1, "n3": 0.1}, {"web": ("n1", 1.2)}, rule={"price": 0.5})
    for at in range(15):
        old = make_record(
            f"old-{at}", pod_uid=f"old-{at}", workload=None, controller=None, evidence={"overload.gain": 1.0}
        )
        created = {"metadata": {"creationTimestamp": timestamp(NOW - 3600 * hours_ago)}}
        site.server.put(merged(encode_record(replace(old, node="n9", verification=MOVED), OWN), created))

    assert bool(moves(site)) is moved


def test_resources_that_do_not_add_up_stay_with_buoyancy():
    site = site_of({"n1": 1.1, "n2": 0.1, "n3": 0.1}, {"web": ("n1", 1.2)}, additive=False)

    assert {line.rule for line in decide(site)} == {"buoyancy"}


def test_buoyancy_takes_over_if_the_rule_is_disabled():
    site = site_of({"n1": 1.1, "n2": 0.1, "n3": 0.1}, {"web": ("n1", 1.2)}, rule={"enabled": False})

    assert [line.rule for line in decide(site)] == ["buoyancy"]
