"""Overload ended and objectives restored. Each sample goes through the stored form, as in a CronJob."""

import json
from collections import Counter
from dataclasses import replace

import pytest

from policies.eviction.benefit import MeasuredUse
from policies.model.policy import enforcing_in
from policies.totals.following import MOST_FOLLOWED, Readings, recent_moves
from policies.totals.gains import count_gains
from policies.values.evictions import Benefit, Landing, RecordState
from policies.values.gains import Followed
from policies.values.pods import Owner
from policies.values.tolerances import Service, Tolerances
from policies.values.totals import DAY, Figure
from sources.kube.report.followed_moves import decode_followed, encode_followed
from tests.builders import NOW, make_cluster, make_node, make_pod
from tests.descheduler.builders import make_policy
from tests.policies.situations import make_record

ENDED, OVERLOAD = Figure.OVERLOADS_ENDED, Figure.OVERLOAD_SECONDS
RESTORED, MISSED = Figure.OBJECTIVES_RESTORED, Figure.OBJECTIVE_SECONDS
OFF_OVERLOADED_NODE = {"before": {"headroom": -0.1}, "evidence": {"node.cpu": 0.95, "pod.cpu": 0.3}}


class _Meter:
    """Three nodes, with a service on n1 that tolerates 70%."""

    def __init__(self, *, enforce=("*",)):
        self.policy, self.now, self.followed = make_policy(enforce=enforce), NOW, Followed()
        self.pods, self.records, self.measured = {"db": make_pod("db", workload="db")}, [], {}
        self.loads, self.slack = {"n1": 0.7, "n2": 0.5, "n3": 0.5}, {}

    def move(self, name="a", *, to="n2", uses=0.3, old=None, **changes):
        self.pods[name], self.measured[f"uid-{name}"] = make_pod(name, node=to, cpu=1000), uses
        landed = {"landing": Landing.MOVED, "replacement": name, "landed_on": to, "benefit": Benefit()}
        self.records.append(make_record(old or f"old-{name}", at=self.now, **(OFF_OVERLOADED_NODE | landed | changes)))
        return self

    def observe(self, name="a", *, to="n2"):
        self.pods[name], self.loads["n1"] = make_pod(name), 0.95
        self.records.append(
            make_record(name, at=self.now, state=RecordState.OBSERVED, destination=to, **OFF_OVERLOADED_NODE)
        )
        return self

    def sample(self, after=60, cordoned=(), **loads):
        self.now += after
        self.loads |= loads
        known = {node: load for node, load in self.loads.items() if load is not None}
        nodes = [make_node(node, cordoned=node in cordoned) for node in self.loads]
        readings = Readings(
            cluster=make_cluster(nodes, self.pods.values(), now=self.now),
            policy=self.policy,
            records=recent_moves(self.records, self.policy, now=self.now),
            pods_on={node: [pod for pod in self.pods.values() if pod.node == node] for node in self.loads},
            use={"cpu": MeasuredUse(nodes=known, pods=self.measured)},
            slack=self.slack,
            tolerances=Tolerances(services={"default/db-rs": Service(tolerates=0.7)}),
            settling_time=60,
        )
        followed, rows = count_gains(self.followed, readings)
        self.followed, self.measured = decode_followed(json.loads(json.dumps(encode_followed(followed)))), {}
        assert {row.observed for row in rows} <= {not self.policy.acts_in("default")}
        return {name: one for name, one in next(iter(rows.values()), Counter()).items() if one}


def relieved():
    meter = _Meter().move()
    assert meter.sample() == {ENDED: 1}
    return meter


def test_the_time_counts_and_not_the_excess():
    meter = relieved()

    assert [meter.sample(n1=load) for load in (0.63, 0.87)] == [{OVERLOAD: 60}] * 2


@pytest.mark.parametrize("loads", [{"n1": 0.55}, {"n1": 0.95}, {"n2": 0.95}, {"n2": 0.38}, {"n1": None}, {"n2": None}])
def test_nothing_is_gained_while_overload_would_have_passed_or_stays_or_has_moved_or_is_not_known(loads):
    meter = relieved()

    assert meter.sample(**loads) == {}
    assert meter.sample(n1=0.7, n2=0.5) == {OVERLOAD: 60}


def test_harm_at_the_destination_is_subtracted():
    assert relieved().sample(n1=0.3, n2=0.95) == {OVERLOAD: -60}


def test_several_moves_off_one_node_count_once():
    meter = _Meter().move().move("b", to="n3")

    assert [meter.sample(), meter.sample()] == [{ENDED: 1}, {OVERLOAD: 60}]


def test_an_overload_that_takes_a_further_move_is_a_new_one():
    meter = relieved()
    meter.sample(n1=0.99)

    assert meter.move("b", to="n3").sample(n1=0.7) == {ENDED: 1}


def test_ending_an_overload_of_its_own_making_is_no_gain():
    meter = relieved()
    del meter.pods["a"]
    meter.move("b", old="a", node="n2", to="n3")

    assert [meter.sample(n1=0.3, n2=0.7), meter.sample(), meter.sample(n1=0.7)[OVERLOAD]] == [{}, {}, 60]


def test_credit_outlasts_the_record_for_a_week_and_a_gap_is_not_filled_in():
    meter = relieved()
    meter.records.clear()

    assert [meter.sample(6 * DAY), meter.sample(DAY)] == [{OVERLOAD: 900}, {}]
    assert not meter.followed.moves


def test_credit_ends_with_the_pod():
    meter = relieved()
    del meter.pods["a"]

    assert meter.sample() == {}


def test_once_the_load_has_gone_a_new_one_is_not_taken_for_the_moved_pods():
    meter = relieved()

    assert [meter.sample(n2=0.25), meter.sample(n2=0.5)] == [{}, {}]


def test_a_pod_that_took_the_freed_room_would_not_be_there_without_the_move():
    meter = relieved()
    meter.pods["new"] = make_pod("new", cpu=1000, bound_at=meter.now)

    assert meter.sample() == {}


def test_a_moment_counts_once_even_for_a_leader_that_is_behind():
    meter = relieved()

    assert [meter.sample(0), meter.sample(-30), meter.sample(90)] == [{}, {}, {OVERLOAD: 60}]


def test_an_observed_overload_counts_once_across_records_and_pods():
    meter = _Meter(enforce=()).observe()
    assert [meter.sample(), meter.sample(), meter.sample(3 * DAY, n1=0.6)] == [{ENDED: 1}, {OVERLOAD: 60}, {}]

    meter.observe("b", to="n3")

    assert [meter.sample(), meter.sample()] == [{}, {OVERLOAD: 60}]


def test_observed_moves_gain_nothing_once_moves_are_enforced():
    meter = _Meter(enforce=()).observe()
    meter.sample()
    meter.policy = _Meter().policy

    assert meter.sample() == {}


def test_observed_moves_that_would_only_spread_an_overload_gain_nothing():
    meter = _Meter(enforce=()).observe()

    assert [meter.sample(n1=1.3, n2=0.7), meter.sample()] == [{}, {}]


def test_further_observed_moves_off_a_node_that_would_be_relieved_change_nothing():
    meter = _Meter(enforce=()).observe().observe("b").observe("c")

    assert [meter.sample(), meter.sample()] == [{ENDED: 1}, {OVERLOAD: 60}]


def test_noise_on_a_node_that_was_not_overloaded_is_no_overload():
    meter = _Meter().move(evidence={"node.cpu": 0.85})

    assert [meter.sample(n1=0.63), meter.sample(n1=0.8)] == [{}, {ENDED: 1, OVERLOAD: 60}]


def test_a_small_pod_would_not_relieve_a_saturated_node():
    meter = _Meter(enforce=()).observe()
    meter.measured = {"uid-a": 0.15}

    assert meter.sample(n1=1.0) == {}


def test_an_objective_is_restored_while_the_load_that_broke_it_would_be_there():
    meter = _Meter().move()
    meter.slack = {"uid-db": -1.0}
    assert meter.sample(n1=0.5) == {}

    meter.slack = {"uid-db": 0.4}

    assert [meter.sample(), meter.sample(), meter.sample(n1=0.3)] == [{RESTORED: 1, MISSED: 60}, {MISSED: 60}, {}]


@pytest.mark.parametrize("observing", [False, True])
def test_an_objective_is_not_restored_while_another_pod_of_the_service_misses(observing):
    meter = _Meter(enforce=()).observe() if observing else _Meter().move()
    meter.pods["far"] = make_pod("far", workload="db", node="n3")
    meter.slack, meter.measured = {"uid-db": -1.0, "uid-far": -1.0}, {"uid-a": 0.3}
    first = meter.sample()
    meter.slack["uid-db"] = -1.0 if observing else 0.4

    partly = meter.sample()
    meter.slack["uid-far"] = 0.4

    assert (first.get(RESTORED), partly.get(RESTORED), partly[MISSED]) == (None, None, 60)
    assert meter.sample()[RESTORED] == 1


def test_a_cure_that_no_use_explains_counts_without_time():
    meter = _Meter().move(evidence={"node.llc": 1.2, "slack": -1.0, "sufferer.uid-db": 1.0})
    meter.slack = {"uid-db": 0.4}

    assert [meter.sample(n1=0.3), meter.sample()] == [{RESTORED: 1}, {}]


@pytest.mark.parametrize(("load", "harm"), [(0.8, {MISSED: -60}), (0.55, {})])
def test_a_miss_at_the_destination_is_subtracted_if_the_load_explains_it(load, harm):
    meter = relieved()
    meter.pods["db"], meter.slack = replace(meter.pods["db"], node="n2"), {"uid-db": -1.0}

    assert meter.sample(n1=0.3, n2=load) == harm


@pytest.mark.parametrize(("slack", "harm"), [(-0.1, {MISSED: -60}), (0.1, {})])
def test_a_learned_limit_does_not_excuse_a_miss_that_is_measured_just_below_it(slack, harm):
    meter = relieved()
    meter.pods["db"], meter.slack = replace(meter.pods["db"], node="n2"), {"uid-db": slack}

    assert meter.sample(n1=0.3, n2=0.64) == harm


@pytest.mark.parametrize("first", ["db", "other"], ids=["the service would have come", "the service is there"])
@pytest.mark.parametrize(("load", "gain"), [(0.38, {}), (0.3, {ENDED: 1})])
def test_observed_moves_end_no_overload_if_together_they_break_a_limit_at_their_destination(first, load, gain):
    meter = _Meter(enforce=()).observe(first)
    meter.now += 1
    meter.observe().pods["db"] = make_pod("db", workload="db", node="n1" if first == "db" else "n2")
    meter.measured = {f"uid-{first}": 0.04}

    assert meter.sample(n2=load) == gain


def test_observed_moves_that_together_overload_a_destination_pay_for_it_once():
    meter = _Meter(enforce=()).observe().observe("b")
    meter.records[1] = replace(meter.records[1], node="n3")
    meter.pods |= {"b": make_pod("b", node="n3"), "db": replace(meter.pods["db"], node="n2")}
    meter.sample(n2=0.35, n3=0.95)

    assert meter.sample() == {OVERLOAD: 60}


@pytest.mark.parametrize("load", [0.49, 0.51, 0.59])
def test_a_higher_pile_of_observed_moves_gains_no_more(load):
    meter = _Meter(enforce=())
    for place, source in enumerate(["n1", "n3", "n4", "n5"]):
        meter.observe(f"p{place}")
        meter.loads[source], meter.pods[f"p{place}"] = 0.95, make_pod(f"p{place}", node=source)
        meter.records[place] = replace(meter.records[place], node=source, evidence={"node.cpu": 0.95, "pod.cpu": 0.1})
    meter.pods["db"] = replace(meter.pods["db"], node="n2")
    meter.sample(n2=load)

    assert meter.sample() == {OVERLOAD: 60}


def test_the_first_observed_move_to_a_node_was_judged_as_a_real_one_and_counts_though_the_load_there_rises():
    meter = _Meter(enforce=()).observe()
    meter.pods["db"] = replace(meter.pods["db"], node="n2")

    assert meter.sample(n2=0.5) == {ENDED: 1}


@pytest.mark.parametrize(("uses", "restored"), [(0.3, 1), (0.2, None)])
def test_an_observed_move_would_restore_an_objective_only_if_the_service_tolerates_what_is_left(uses, restored):
    meter = _Meter(enforce=()).observe()
    meter.slack, meter.measured = {"uid-db": -1.0}, {"uid-a": uses}

    assert meter.sample().get(RESTORED) == restored


def test_the_newest_moves_are_followed():
    meter = relieved()
    for number in range(MOST_FOLLOWED):
        meter.move(f"p{number}", uses=0.001)

    meter.sample()

    assert {*meter.followed.moves} == {one.name for one in meter.records[1:]}


@pytest.mark.parametrize("damage", [{"at": float("nan")}, {"moves": {"a": {}}}, {"moves": 1}, {"ended": {"a": "b"}}])
def test_damaged_moves_are_forgotten(damage):
    assert decode_followed(encode_followed(relieved().followed) | damage) == Followed()


def test_a_pod_that_is_observed_again_would_have_left_only_once():
    meter = _Meter(enforce=()).observe()
    meter.records.append(replace(meter.records[0], name="again"))
    meter.measured = {"uid-a": 0.15}

    assert meter.sample(n1=1.0) == {}


def test_a_pod_that_moves_on_does_not_end_its_first_overload_again():
    meter = relieved()
    del meter.pods["a"]
    meter.now += 10
    meter.move("b", old="a", node="n2", to="n3")

    assert [meter.sample(), meter.sample()] == [{}, {OVERLOAD: 60}]


@pytest.mark.parametrize(("observing", "load"), [(False, 0.95), (True, 0.7)])
def test_an_overload_that_went_with_the_pod_has_not_ended(observing, load):
    meter = _Meter(enforce=()).observe() if observing else _Meter().move()

    assert [meter.sample(n2=load), meter.sample(n2=0.4 if observing else 0.88)[ENDED]] == [{}, 1]


def test_an_observed_move_is_not_taken_to_cure_what_no_use_explains():
    meter = _Meter(enforce=()).observe()
    meter.records[0] = replace(meter.records[0], evidence={"node.llc": 1.2, "slack": -1.0, "sufferer.uid-db": 1.0})
    meter.slack = {"uid-db": -1.0}

    assert meter.sample(n1=0.3) == {}


def test_more_cures_than_can_be_remembered_count_once():
    meter = _Meter()
    for node in (f"busy-{at}" for at in range(60)):
        meter.move(node, node=node).loads[node] = 0.5
        meter.pods |= {name: make_pod(name, workload=name, node=node) for name in (node + one for one in "abcdefgh")}
    services = [pod.uid for pod in meter.pods.values() if pod.node.startswith("busy")]
    meter.slack = dict.fromkeys(services, -1.0)
    meter.sample()
    meter.slack, busy = dict.fromkeys(services, 0.5), dict.fromkeys(meter.loads, 0.7)

    assert [meter.sample(**busy).get(RESTORED) for _ in range(3)] == [480, None, None]


def _mixed():
    """Observe a move off n1 while another namespace is listed."""
    meter = _Meter().observe()
    meter.policy = enforcing_in(meter.policy, "shop")
    return meter


def test_an_observed_move_gains_beside_real_ones_until_its_namespace_is_listed():
    meter = _mixed()
    assert [meter.sample(), meter.sample()] == [{ENDED: 1}, {OVERLOAD: 60}]

    meter.policy = enforcing_in(meter.policy, "shop", "default")

    assert meter.sample() == {}


def test_an_overload_that_a_real_move_is_ending_is_no_gain_of_an_observed_one():
    assert _mixed().move("b", to="n3", benefit=None).sample() == {}


def test_observed_moves_displace_no_real_one():
    meter = _mixed().move("real")
    meter.now += 1
    for number in range(MOST_FOLLOWED):
        meter.observe(f"pod-{number}")

    assert any(one.counts for one in recent_moves(meter.records, meter.policy, now=meter.now))


def _cured_by_a_neighbours_move():
    meter = _Meter().move()
    meter.pods["other"], meter.slack = make_pod("other"), {"uid-db": -1.0}
    meter.sample(n1=0.5, n2=0.8)
    meter.slack = {"uid-db": 0.4}
    assert meter.sample() == {RESTORED: 1, MISSED: 60}
    return meter


def _roll_out(meter, **slack_by_node):
    del meter.pods["db"]
    meter.pods |= {node: make_pod(node, workload="db", node=node, created_at=meter.now) for node in slack_by_node}
    meter.slack = {f"uid-{node}": slack for node, slack in slack_by_node.items()}


@pytest.mark.parametrize(
    ("slack_by_node", "gain"),
    [({"n2": -1.0}, {MISSED: -60}), ({"n1": 0.4, "n2": -1.0}, {}), ({"n1": 0.4}, {})],
    ids=["beside the moved pod", "and where it was", "only where it was"],
)
def test_a_new_pod_on_the_source_only_makes_up_for_a_miss_on_the_destination(slack_by_node, gain):
    meter = _cured_by_a_neighbours_move()

    _roll_out(meter, **slack_by_node)

    assert meter.sample() == gain


@pytest.mark.parametrize("is_seen", [True, False], ids=["the node is cordoned", "it is found empty"])
def test_a_drain_of_the_source_would_have_brought_the_pods_together_anyway(is_seen):
    meter = _cured_by_a_neighbours_move()
    if is_seen:
        meter.sample(cordoned={"n1"})
    else:
        meter.pods["other"] = make_pod("other", owner=Owner("DaemonSet", "agent", "uid-agent"))

    _roll_out(meter, n2=-1.0)

    assert meter.sample() == {}


def test_credit_ends_with_a_drain_of_the_source_and_the_pods_next_move_counts_anew():
    meter = relieved()
    assert [meter.sample(cordoned={"n1"}), meter.sample()] == [{}, {}]

    del meter.pods["a"]
    meter.move("b", old="a", node="n2", to="n1")

    assert meter.sample(n1=0.4, n2=0.7) == {ENDED: 1}
