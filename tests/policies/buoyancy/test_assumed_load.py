"""Assumed load of recently bound or ended pods."""

import math
from typing import Any

import numpy as np
import pytest
from hypothesis import given
from hypothesis import strategies as st

from policies.buoyancy.assumed_load import (
    LoadEstimator,
    PodTransition,
    SampleWindow,
    assumed_loads,
    assumed_node_load,
    full_capacity,
    newest_samples,
    recent_bindings,
    unseen_share,
    with_load,
)
from policies.buoyancy.node_scores import score_nodes
from policies.buoyancy.saturation import Anchors, Saturation
from policies.model.signals import Signals
from policies.scope import workload_of
from policies.values.pods import Pod
from policies.values.signals import Floats
from tests.builders import make_node, make_pod
from tests.policies.buoyancy.histories import NOW, make_saturation, make_signals

MINUTE = SampleWindow(newest=1000.0, rate_window=60.0)
TIMES = st.floats(800, 1200)
USES = st.floats(-4, 4)


@pytest.mark.parametrize(
    ("at", "share"), [(1010, 1.0), (1000, 1.0), (985, 0.75), (940, 0.0), (100, 0.0), (math.inf, 1.0), (-math.inf, 0.0)]
)
def test_a_change_fades_with_the_rate_window(at: float, share: float) -> None:
    assert unseen_share(at, MINUTE) == pytest.approx(share)


def test_a_gauge_sees_a_pod_at_once() -> None:
    gauge = SampleWindow(newest=1000.0, rate_window=0.0)

    assert unseen_share(1000.0, gauge) == 0.0
    assert unseen_share(1000.1, gauge) == 1.0


def test_pods_that_ended_subtract_with_the_same_share() -> None:
    came_and_went = [(985.0, 0.5), (985.0, -0.5)]

    assert assumed_node_load(came_and_went, sampling=MINUTE, full_capacity=4.0) == 0.0
    assert assumed_node_load(came_and_went[1:], sampling=MINUTE, full_capacity=4.0) == pytest.approx(-0.09375)


@pytest.mark.parametrize("capacity", [0.0, -1.0, math.nan])
def test_without_a_capacity_there_is_no_assumed_load(capacity: float) -> None:
    assert assumed_node_load([(1001.0, 0.5)], sampling=MINUTE, full_capacity=capacity) == 0.0


@pytest.mark.parametrize("use", [math.inf, math.nan])
def test_a_use_that_is_no_number_assumes_nothing(use: float) -> None:
    assert assumed_node_load([(1001.0, use)], sampling=MINUTE, full_capacity=4.0) == 0.0


def test_load_never_takes_a_score_below_0_nor_makes_a_missing_one_known() -> None:
    loaded = with_load(np.array([0.1, math.nan]), np.array([-0.5, 0.5]))

    assert loaded.tolist() == pytest.approx([0.0, math.nan], nan_ok=True)


@given(st.lists(st.tuples(st.integers(0, 2), TIMES, USES), max_size=20), st.sampled_from([0.0, 60.0]))
def test_all_nodes_at_once_are_loaded_as_each_is_alone(changes: list[tuple[int, float, float]], window: float) -> None:
    newest, capacity = np.array([1000.0, 990.0, 1010.0]), np.array([4.0, math.nan, 16.0])
    rows, at, use = (np.array(column) for column in zip(*changes, strict=True)) if changes else (np.empty(0),) * 3

    loads = assumed_loads(
        rows.astype(np.intp),
        at,
        use,
        newest=newest,
        rate_window=window,
        full_capacity=capacity,
    )

    for row in range(3):
        alone = assumed_node_load(
            [(at, use) for where, at, use in changes if where == row],
            sampling=SampleWindow(newest=newest[row], rate_window=window),
            full_capacity=capacity[row],
        )
        assert loads[row] == pytest.approx(alone, abs=1e-9)


@given(st.floats(), st.floats(), st.floats(), st.floats())
def test_whatever_the_numbers_a_load_is_finite(at: float, use: float, newest: float, capacity: float) -> None:
    changes = np.zeros(1, dtype=np.intp), np.array([at]), np.array([use])

    loads = assumed_loads(*changes, newest=np.array([newest]), rate_window=60.0, full_capacity=np.array([capacity]))
    alone = assumed_node_load(
        [(at, use)], sampling=SampleWindow(newest=newest, rate_window=60.0), full_capacity=capacity
    )

    assert np.isfinite(loads).all()
    assert math.isfinite(alone)


@given(st.floats(0, 200), st.floats(0, 200))
def test_a_later_bind_is_never_seen_more(age: float, later: float) -> None:
    assert unseen_share(1000 - age, MINUTE) <= unseen_share(1000 - age + later, MINUTE)


NODES = {name: make_node(name) for name in ("n1", "n2")}


def bound(name: str, *, ago: float, node: str = "n1", **changes: Any) -> Pod:
    return make_pod(name, node=node, cpu=500, bound_at=NOW - ago, **changes)


def loads_of(saturation: Saturation, signals: Signals, pods: list[Pod], **changes: Any) -> Floats:
    estimator = LoadEstimator(saturation=saturation, signals=signals, **({"nodes": NODES} | changes))
    return estimator.of_all(recent_bindings(pods, signals=signals, now=NOW))


def test_fc_054_pods_just_assigned_are_counted_in_the_filter_and_not_twice() -> None:
    pods = [bound(f"p{number}", ago=10) for number in range(3)]
    before = make_saturation({"cpu": {"n1": [0.7], "n2": [0.2]}}, age=15.0)
    after = make_saturation({"cpu": {"n1": [1.075], "n2": [0.2]}}, age=0.0)
    signals = make_signals("cpu", rate_window=0.0)

    unseen = score_nodes(before, include_slack="off", loads=loads_of(before, signals, pods))
    seen = score_nodes(after, include_slack="off", loads=loads_of(after, signals, pods))

    assert unseen["n1"].filter_buoyancy == pytest.approx(-0.075)
    assert unseen.marked(0.1) == {"n1"}
    assert seen["n1"].filter_buoyancy == pytest.approx(-0.075)


def test_n17_for_a_node_of_a_cluster() -> None:
    saturation = make_saturation({"cpu": {"n1": [0.7], "n2": [0.2]}})
    pods = [bound(f"p{number}", ago=15) for number in range(3)]

    loads = loads_of(saturation, make_signals("cpu"), pods)

    assert loads[0].tolist() == pytest.approx([0.28125, 0.0])


def test_pods_that_went_subtract() -> None:
    saturation = make_saturation({"cpu": {"n1": [0.7], "n2": [0.2]}})

    estimator = LoadEstimator(saturation=saturation, signals=make_signals("cpu"), nodes=NODES)

    loads = estimator.of_all([PodTransition(NOW + 1, bound("p", ago=900), "default/web", ended=True)])

    assert loads[0].tolist() == pytest.approx([-0.125, 0.0])


def test_ratio_scales_the_request() -> None:
    saturation = make_saturation({"cpu": {"n1": [0.7], "n2": [0.2]}})
    pod = bound("p", ago=-1)
    ratios = {(workload_of(pod), "cpu"): 0.5}

    assert loads_of(saturation, make_signals("cpu"), [pod], ratios=ratios)[0, 0] == pytest.approx(0.0625)


@pytest.mark.parametrize(
    "pod",
    [
        bound("old", ago=61),
        bound("elsewhere", ago=-1, node="ghost"),
        make_pod("pending", node=None),
    ],
    ids=lambda pod: pod.name,
)
def test_who_adds_nothing(pod: Pod) -> None:
    saturation = make_saturation({"cpu": {"n1": [0.7], "n2": [0.2]}})

    assert not loads_of(saturation, make_signals("cpu"), [pod]).any()


def test_resources_that_do_not_add_up_and_nodes_that_declare_nothing_carry_no_load() -> None:
    saturation = make_saturation({"cpu": {"n1": [0.7], "n2": [0.2]}})
    pods = [bound("p", ago=-1), bound("q", ago=-1, node="n2")]

    assert not loads_of(saturation, make_signals("cpu", additive=False), pods).any()
    assert not loads_of(saturation, make_signals("cpu"), pods, nodes={"n2": make_node("n2", cpu=0)}).any()


def test_a_node_of_unknown_age_counts_as_sampled_now() -> None:
    saturation = make_saturation({"cpu": {"n1": [0.7], "n2": [None]}}, age=20.0)

    assert newest_samples(saturation, 0).tolist() == [NOW - 20, NOW]


def test_full_capacity_is_what_a_score_of_1_stands_for() -> None:
    assert full_capacity(make_node(cpu=4000), "cpu", Anchors(0.0, 0.85)) == pytest.approx(3.4)
    assert np.isnan(full_capacity(None, "cpu", Anchors()))
