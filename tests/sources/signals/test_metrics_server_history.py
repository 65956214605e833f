"""The history that Bayplan keeps of metrics-server's samples."""

from dataclasses import replace

import numpy as np
import orjson
import pytest

from policies.buoyancy.aging import aged
from policies.buoyancy.assumed_load import estimate_use
from policies.model.document import PolicyErrors
from policies.model.loading import dump, load
from policies.model.policy import with_rate_windows
from policies.values.resources import Resources
from simulator.kube.server import ApiServer
from sources.kube.api import ApiResponse, ServerError
from sources.metrics_server.lists import _pieces
from sources.metrics_server.pods import read_pod_usage
from sources.signals.reader import pod_use_failure
from tests.builders import GIB, make_pod
from tests.sources.signals.metrics_server_fake import AT, POLICY, Metrics, policy_of

PLAIN = load(
    """
apiVersion: bayplan.dev/v1alpha1
kind: Policy
signals:
  source: metrics-server
  resources:
    cpu: {podPer: allocatable, full: 0.85, additive: true}
    memory: {podPer: allocatable, full: 0.85, rateWindow: 0s, additive: true}
""",
    file="-",
).policy


def test_a_resource_that_names_no_figure_is_a_plain_share_of_allocatable():
    metrics = Metrics(web=1, db=2)
    metrics.node, metrics.system = replace(metrics.node, reserved=Resources({"cpu": 1000, "memory": 2 * GIB})), 1
    metrics.resolution = 60
    metrics.open(PLAIN)

    history = metrics.run(180)

    assert {name: one.node.newest("n1") for name, one in history.resources.items()} == {"cpu": 3 / 4, "memory": 3 / 8}
    assert (history.resources["cpu"].by_use, history.rate_windows) == (frozenset(), {})
    assert [metrics.reader.pods(name, metrics.now).newest("default/db") for name in ("cpu", "memory")] == [2, GIB]


def test_a_saved_policy_keeps_its_figures_and_takes_no_query():
    assert load(dump(POLICY), file="-").policy.signals == POLICY.signals
    with pytest.raises(PolicyErrors, match="expected 'usage' with source: metrics-server"):
        policy_of(signals="resources: {cpu: {pod: up}}")


def test_one_pod_is_read_as_the_sum_of_its_containers():
    api = ApiServer()
    containers = [{"usage": {"cpu": "250m", "memory": "1Gi"}}] * 2
    head = {"apiVersion": "metrics.k8s.io/v1beta1", "kind": "PodMetrics"}
    api.put(head | {"metadata": {"namespace": "default", "name": "web"}, "containers": containers})

    assert read_pod_usage(api, make_pod("web")) == {"cpu": 0.5, "memory": 2 * GIB}
    assert read_pod_usage(api, make_pod("new")) is None


def test_a_spike_is_averaged_but_shows_in_the_newest_sample():
    metrics = Metrics(web=2)
    metrics.run(60)
    metrics.cores["web"] = 4

    assert metrics.run(15).resources["cpu"].node.newest("n1") == 0.625
    assert metrics.reader.newest("cpu", metrics.now, nodes=["n1"], span=0).resources["cpu"].node.newest("n1") == 1


@pytest.mark.parametrize(("system", "share"), [(1, 2 / 8), (3, 3.1 / 8)])
def test_the_systems_memory_counts_only_beyond_its_reservation(system, share):
    metrics = Metrics(web=1, db=1)
    metrics.node, metrics.system = replace(metrics.node, reserved=Resources({"cpu": 1000, "memory": 2 * GIB})), system

    shares = {name: one.node.newest("n1") for name, one in metrics.run(15).resources.items()}

    assert shares == pytest.approx({"cpu": 0.4, "memory": share}, abs=0.001)


def test_a_pod_without_a_sample_is_not_taken_for_the_system(monkeypatch):
    metrics = Metrics(web=1, db=1)
    metrics.node, metrics.system = replace(metrics.node, reserved=Resources({"memory": 3 * GIB})), 1
    metrics.run(15)
    answer = metrics.request

    def without_db(*args, **more):  # as after a restart of one of its containers
        items = answer(*args, **more).body["items"]
        return ApiResponse(200, {"items": [one for one in items if one["metadata"]["name"] != "db"]})

    monkeypatch.setattr(metrics, "request", without_db)

    assert metrics.run(90).resources["memory"].node.newest("n1") == 2 / 8


def test_history_survives_another_policy_but_not_another_machine():
    metrics = Metrics(web=2)
    metrics.run(900)
    metrics.open(policy_of(signals="prometheus: {url: 'http://127.0.0.1:9090'}"))

    assert metrics.run(15).resources["cpu"].node.values.tolist() == [[0.5] * 53]
    assert metrics.reader.use_history("cpu", metrics.now).of(["default/web"])[0, -4:].tolist() == [2] * 4
    metrics.node = replace(metrics.node, uid="another")
    assert np.isfinite(metrics.run(15).resources["cpu"].node.values).sum() == 1


def test_scaling_since_the_last_list_does_not_change_the_use_of_a_replica():
    latest = Metrics(**{"web-0": 1, "web-1": 2}).reader.latest(AT)

    expected = estimate_use(
        latest, signals=POLICY.signals, requested={"default/web": {"pods": 10, "cpu": 5000}}, turns=()
    )

    assert expected.present(make_pod("web-9"), "default/web", "cpu") == 1.5
    assert expected.ratios["default/web", "cpu"] == 3


def test_a_departed_pod_is_traced_for_as_long_as_it_is_in_its_nodes_mean():
    metrics = Metrics(web=1, job=3)
    metrics.run(180)
    del metrics.cores["job"]
    metrics.run(75)

    traces = metrics.reader.traces("cpu", metrics.now, span=75)

    assert traces.nodes == {"default/job": {"n1"}}
    np.testing.assert_equal(traces.use.values, [[3, 3, 2.25, 1.5, 0.75, np.nan]])


@pytest.mark.slow
def test_a_large_cluster_is_listed_rarely_and_a_hot_nodes_pods_by_name():
    metrics = Metrics(web=1, job=3)
    metrics.elsewhere = {f"other-{number}": 1 for number in range(12_000)}

    metrics.run(240)

    assert [one for one in metrics.asked if one != "nodes"] == ["pods", *["job", "web"] * 3]


@pytest.mark.parametrize(("resolution", "ahead"), [(15, 300), (30, -25), (60, -25)])
def test_slow_scrapes_and_a_fast_clock_leave_no_gap(resolution, ahead):
    metrics = Metrics(web=2)
    metrics.resolution, metrics.ahead = resolution, ahead

    assert [metrics.run(15).resources["cpu"].node.newest("n1") for _ in range(12)] == [0.5] * 12


@pytest.mark.parametrize("resolution", [15, 30, 60])
@pytest.mark.parametrize("late", [0, 25])
def test_one_lost_scrape_leaves_no_gap(resolution, late):
    metrics = Metrics(web=2)
    metrics.resolution, metrics.ahead = resolution, -late
    metrics.lost_scrapes = [AT + 120]
    metrics.run(60)

    for _ in range(20):
        history = metrics.run(15)

        # The extender lets a value age until its next poll.
        stale_after = with_rate_windows(POLICY, history.rate_windows).signals.stale_after
        before_next_poll = aged(history, at=metrics.now + 14.9, stale_after=stale_after)
        assert (before_next_poll.resources["cpu"].node.values == 0.5).all()
        assert history.failures == {}


@pytest.mark.parametrize(("resolution", "unmeasured_after", "wait"), [(15, 90, 180), (30, 135, 210), (60, 240, 270)])
def test_a_node_that_stops_reporting_becomes_unmeasured(resolution, unmeasured_after, wait):
    metrics = Metrics(web=2)
    metrics.resolution = resolution
    metrics.lost_scrapes = range(int(AT) + 60 + resolution, int(AT) + 600, resolution)
    metrics.run(60)

    last_fresh = metrics.run(unmeasured_after)
    first_stale = metrics.run(15)

    assert last_fresh.resources["cpu"].node.newest("n1") == 0.5
    assert first_stale.resources["cpu"].node.newest("n1") is None
    assert with_rate_windows(POLICY, first_stale.rate_windows).buoyancy.deschedule_after == wait


@pytest.mark.parametrize("policy", [POLICY, PLAIN], ids=["figures", "plain"])
def test_old_samples_are_not_shown_again_after_the_clock_is_set_back(policy):
    metrics = Metrics(web=4)
    metrics.open(policy)
    metrics.run(300)
    metrics.cores["web"] = 1
    metrics.now -= 180

    assert metrics.run(15).resources["cpu"].node.newest("n1") == 0.25


def test_an_outage_ends_the_values_once_they_are_stale():
    metrics = Metrics(web=2)
    metrics.run(15)
    metrics.failing = "nodes"

    assert not metrics.run(90).lost
    assert "kubectl top nodes" in metrics.run(15).lost
    assert metrics.run(15).resources["cpu"].node.newest("n1") is None


def test_a_failed_poll_of_nodes_is_no_failure_while_their_samples_are_fresh():
    metrics = Metrics(web=2)
    metrics.run(15)
    metrics.failing = "nodes"

    assert metrics.run(90).failures == {}
    assert metrics.run(15).failures.keys() == {"metrics-server nodes"}


def test_pods_are_asked_for_again_after_one_error(monkeypatch):
    metrics = Metrics(web=1)
    metrics.wanted = {"default/web"}
    answer = metrics.request

    def fail_once(*_args, **_more):
        monkeypatch.setattr(metrics, "request", answer)
        raise ServerError(503)

    monkeypatch.setattr(metrics, "request", fail_once)

    assert metrics.reader.pods("cpu", AT).newest("default/web") == 1
    assert metrics.reader.failures() == {}


def test_unreadable_pods_stop_moves_but_not_the_nodes_scores():
    metrics = Metrics(web=4)
    metrics.run(15)
    metrics.failing, reader = "pods", metrics.reader

    assert metrics.run(60).resources["cpu"].node.newest("n1") == 1
    assert reader.traces("cpu", metrics.now, span=60) is None
    assert pod_use_failure(reader.pods("memory", metrics.now), reader.failures(), "memory") == "503"
    metrics.failing = "nothing"
    metrics.run(60)
    assert reader.failures() == {}


def test_a_malformed_pod_is_unknown_and_spares_the_others():
    metrics = Metrics(web=1)
    metrics.elsewhere, metrics.wanted = {"odd": "much"}, {"default/web", "default/odd"}

    assert metrics.reader.pods("cpu", AT).objects == ("default/web",)


@pytest.mark.parametrize("size", [1, 7, 100])
def test_a_list_is_cut_between_items_wherever_its_chunks_end(size):
    items = [{"metadata": {"name": f'{number}}},{{"metadata":{{'}} for number in range(9)]
    text = orjson.dumps({"metadata": {}, "items": items})

    pieces = [orjson.loads(one)["items"] for one in _pieces(text[at : at + size] for at in range(0, len(text), size))]

    assert [one for piece in pieces for one in piece] == items
    assert max(map(len, pieces)) <= 3
