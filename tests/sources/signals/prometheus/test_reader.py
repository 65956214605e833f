"""The policy's queries become readings; one in trouble disturbs no other."""

import logging
from collections.abc import Callable, Iterator
from typing import Any

import numpy as np
import pytest

from policies.buoyancy.saturation import compute_saturation, coverage
from policies.model.scope import Selector
from policies.model.slos import Slo
from policies.values.signals import Freshness
from simulator.clock import ManualClock
from sources.prometheus.responses import DateHeader, QueryRefused, SourceUnreachable
from sources.signals.grids import NamespacedResolver
from sources.signals.prometheus.reader import PrometheusReader
from sources.signals.queries import CLUSTER_LABELS, duplicate_objects_query
from sources.signals.reader import Inventory, SignalReader
from tests.builders import make_node
from tests.sources.signals.source_fake import AT, FakeSource, policy_of

CPU = {"node": "use", "pressure": "psi", "age": "age", "pod": "pod", "pod_age": "pod_age", "workload": "workload"}
NODES = {name: make_node(name) for name in ("n1", "n2")}
Reading = Callable[..., PrometheusReader]


def node(name: str) -> dict[str, str]:
    return {"node": name}


def pod(name: str) -> dict[str, str]:
    return {"namespace": "shop", "pod": name}


def slo(name: str = "p99", **changes: Any) -> Slo:
    return Slo(
        **({"name": name, "selector": Selector(), "indicator": "slow", "age": "slow_age", "at_most": 0.25} | changes)
    )


@pytest.fixture
def source() -> FakeSource:
    return FakeSource(
        use=[(node("n1"), 0.5), (node("n2"), 0.9)],
        psi=[(node("n1"), 0.1), (node("n2"), 0.2)],
        age=[(node("n1"), 5.0), (node("n2"), 300.0)],
        pod=[(pod("web-0"), 1.5), (pod("deleted"), 9.0)],
        pod_age=[(pod("web-0"), 4.0)],
        workload=[({"namespace": "shop", "workload": "web"}, 3.0)],
        slow=[(pod("web-0"), 0.3)],
        slow_age=[(pod("web-0"), 4.0)],
    )


@pytest.fixture
def reading(source: FakeSource) -> Iterator[Reading]:
    opened: list[PrometheusReader] = []
    inventory = Inventory(nodes=NODES, pods={"shop/web-0"})

    def open_reader(**policy: Any) -> PrometheusReader:
        opened.append(PrometheusReader(policy_of(**({"cpu": CPU} | policy)), source, lambda: inventory))
        return opened[-1]

    yield open_reader
    for reader in opened:
        reader.close()


def test_latest_has_one_column_of_nodes_and_workloads_and_asks_for_no_pods(
    reading: Reading, source: FakeSource
) -> None:
    history = reading(slos=[slo()]).latest(AT)

    cpu = history.resources["cpu"]
    assert history.times.tolist() == [AT]
    assert cpu.node.newest("n1") == 0.5
    assert cpu.node.state("n2") is Freshness.STALE
    assert cpu.pressure is not None
    assert cpu.pressure.newest("n1") == 0.1
    assert cpu.workload is not None
    assert cpu.workload.newest("shop/web") == 3.0
    assert (history.slos, history.failures) == ({}, {})
    assert set(source.asked) == {"use", "psi", "age", "workload"}


def test_history_goes_back_in_steps(reading: Reading) -> None:
    history = reading(slos=[slo()]).history(AT, span=61.0)

    assert history.times.tolist() == [AT - 60, AT - 45, AT - 30, AT - 15, AT]
    assert history.step == 15.0
    assert history.resources["cpu"].node.values[0].tolist() == [0.5] * 5
    assert history.slos["p99"].newest("shop/web-0") == 0.3
    assert history.resources["cpu"].workload is None


@pytest.mark.parametrize("late", [0.0, 7.3, 14.9])
def test_ranges_are_asked_on_a_grid_that_no_cache_moves(reading: Reading, source: FakeSource, late: float) -> None:
    history = reading().history(AT + late, span=60.0)

    assert {(span.start, span.end) for span in source.spans} == {(AT - 60, AT)}
    assert history.resources["cpu"].node.newest("n1") == 0.5


def test_ages_count_from_now_where_a_server_answers_as_of_earlier(reading: Reading, source: FakeSource) -> None:
    source.late = 30.0

    assert reading().latest(AT).resources["cpu"].node.ages[0, 0] == 35.0
    assert reading().pods("cpu", AT).ages[0, 0] == 34.0


def test_history_of_one_column_is_asked_as_an_instant(reading: Reading, source: FakeSource) -> None:
    history = reading().history(AT, span=10.0)

    assert history.times.tolist() == [AT]
    assert "use" in source.asked


def test_pods_are_live_ones_with_their_own_age(reading: Reading) -> None:
    grid = reading().pods("cpu", AT)

    assert grid.objects == ("shop/web-0",)
    assert grid.newest("shop/web-0") == 1.5
    assert grid.ages.tolist() == [[4.0]]
    assert grid.verified


PLACES = (
    "count by (namespace, container_label_io_kubernetes_pod_namespace, pod, container_label_io_kubernetes_pod_name, "
    "node, instance, kubernetes_node) (count_over_time(pod[60s]))"
)


def test_traces_tell_what_pods_took_and_where(reading: Reading, source: FakeSource) -> None:
    source.answers["pod"] = [(pod("web-0"), {AT - 30: 1.5, AT - 15: 1.0}), (pod("stays"), 9.0)]
    source.answers[PLACES] = [(pod("web-0") | node(name), 1.0) for name in ("n1", "n2", "vm")]

    traces = reading().traces("cpu", AT, span=45.0)

    assert traces is not None
    assert traces.times.tolist() == [AT - 45, AT - 30, AT - 15, AT]
    assert traces.use.objects == ("shop/web-0",)
    assert traces.use.values[0].tolist() == pytest.approx([np.nan, 1.5, 1.0, np.nan], nan_ok=True)
    assert traces.nodes == {"shop/web-0": {"n1", "n2"}}


@pytest.mark.parametrize(
    ("query", "error", "nodes"),
    [
        ("pod", SourceUnreachable("gone"), None),
        (PLACES, SourceUnreachable("gone"), None),
        (PLACES, QueryRefused(400, "?"), {}),
    ],
    ids=["use", "places", "places of a dialect"],
)
def test_traces_that_cannot_be_read_are_none(
    reading: Reading, source: FakeSource, query: str, error: Exception, nodes: object
) -> None:
    source.answers[query] = error

    traces = reading().traces("cpu", AT, span=45.0)

    assert (None if traces is None else traces.nodes) == nodes


def test_workloads_are_read_alone(reading: Reading, source: FakeSource) -> None:
    grid = reading().workloads("cpu", AT)

    assert grid.newest("shop/web") == 3.0
    assert not grid.verified
    assert source.asked == ["workload"]


def test_resource_without_a_query_gives_an_empty_grid(reading: Reading, source: FakeSource) -> None:
    reader = reading(cpu={"node": "use"})

    assert reader.pods("cpu", AT).objects == ()
    assert reader.pods("gpu", AT).objects == ()
    assert reader.latest(AT).resources["cpu"].pressure is None
    assert "pod" not in source.asked


def test_objective_by_workload_is_named_by_workload(reading: Reading, source: FakeSource) -> None:
    source.answers["slow"] = [({"namespace": "shop", "deployment": "web"}, 0.3)]
    source.answers["slow_age"] = [({"namespace": "shop", "deployment": "web"}, 1.0)]

    history = reading(slos=[slo(per="workload")]).history(AT, span=0.0)

    assert history.slos["p99"].newest("shop/web") == 0.3


def test_objective_without_age_is_unverified(reading: Reading) -> None:
    history = reading(slos=[slo(age=None)]).history(AT, span=0.0)

    assert not history.slos["p99"].verified
    assert history.slos["p99"].newest("shop/web-0") == 0.3


def test_failing_query_marks_its_own_signal_only(reading: Reading, source: FakeSource) -> None:
    source.answers["psi"] = QueryRefused(400, "parse error")
    reader = reading(memory={"node": "memory"}, slos=[slo()])
    source.answers["memory"] = [(node("n1"), 0.2), (node("n2"), 0.2)]

    history = reader.history(AT, span=30.0)

    assert history.failures == {"cpu.pressure": "HTTP 400: parse error"}
    pressure = history.resources["cpu"].pressure
    assert pressure is not None
    assert (pressure.objects, pressure.values.shape) == ((), (0, 3))
    assert history.resources["cpu"].node.newest("n1") == 0.5
    assert history.resources["memory"].node.newest("n1") == 0.2
    assert history.slos["p99"].newest("shop/web-0") == 0.3


@pytest.mark.parametrize(("answer", "share"), [([(node("n1"), 0.2)], 1.0), (QueryRefused(422, "many-to-many"), 0.0)])
def test_nodes_are_not_covered_while_a_query_with_an_age_fails(
    reading: Reading, source: FakeSource, answer: Any, share: float
) -> None:
    signals = {name: {"node": name, "age": "age"} for name in ("use", "llc")}
    source.answers["llc"] = answer

    history = reading(cpu=signals["use"], llc=signals["llc"]).history(AT, span=30.0)

    policy = policy_of(cpu=signals["use"], llc=signals["llc"])
    assert coverage(compute_saturation(history, policy.signals, nodes=("n1",)), among=("n1",)) == share


def test_failing_age_query_leaves_its_values_stale(reading: Reading, source: FakeSource) -> None:
    source.answers["age"] = SourceUnreachable("refused")

    cpu = reading().latest(AT).resources["cpu"]

    assert cpu.node.state("n1") is Freshness.STALE
    assert cpu.node.verified


def test_everything_down_is_no_exception(reading: Reading, source: FakeSource) -> None:
    for query in source.answers:
        source.answers[query] = SourceUnreachable("refused")
    reader = reading(slos=[slo()])

    history = reader.history(AT, span=30.0)

    assert set(history.failures) == {"cpu.node", "cpu.pressure", "cpu.age", "slo/p99", "slo/p99.age"}
    assert history.resources["cpu"].node.values.shape == (0, 3)
    assert history.slos["p99"].values.shape == (0, 3)
    assert reader.pods("cpu", AT).objects == ()


@pytest.mark.parametrize(
    ("ahead", "believed"),
    [(-300.0, True), (0.0, True), (9.0, True), (300.0, False)],
)
def test_nothing_of_a_prometheus_whose_clock_is_ahead_is_believed(
    source: FakeSource, ahead: float, *, believed: bool
) -> None:
    clock = ManualClock()
    clock.advance(1000)
    source.dated = DateHeader(AT + ahead, 1000.0)
    reader = PrometheusReader(policy_of(cpu=CPU), source, lambda: Inventory(nodes=NODES), clock=clock)

    history = reader.history(AT, span=30.0)
    reader.close()

    assert (history.resources["cpu"].node.newest("n1") is not None) is believed
    words = "the clock of Prometheus is 300 s ahead of the API server's; the limit is 10 s"
    assert set(history.failures.values()) == (set() if believed else {words})


@pytest.mark.parametrize(("ahead", "believed"), [(0.0, True), (11.0, False)])
def test_the_age_of_a_snapshot_is_not_taken_for_clock_skew(source, ahead, believed):
    clock = ManualClock()
    source.dated = DateHeader(AT + 20.0 + ahead, clock.monotonic())
    reader = PrometheusReader(policy_of(cpu=CPU), source, lambda: Inventory(nodes=NODES, age=20.0), clock=clock)

    history = reader.history(AT, span=30.0)
    reader.close()

    assert (not history.failures) is believed


def test_an_old_date_is_taken_from_when_it_came(source: FakeSource) -> None:
    clock = ManualClock()
    source.dated = DateHeader(AT - 1000.0, clock.monotonic())
    clock.advance(1000)
    reader = PrometheusReader(policy_of(cpu=CPU), source, lambda: Inventory(nodes=NODES), clock=clock)

    history = reader.history(AT, span=30.0)
    reader.close()

    assert history.failures == {}


def test_query_without_series_is_named(reading: Reading, source: FakeSource) -> None:
    source.answers |= {"use": [], "slow": [], "slow_age": []}

    history = reading(slos=[slo()]).history(AT, span=0.0)

    assert history.failures == {"cpu.node": "gave no series"}


@pytest.mark.parametrize(
    ("pods", "missed"),
    [
        ({"shop/web-0"}, {"cpu.pod", "cpu.pod_age", "cpu.workload"}),
        (None, {"cpu.pod", "cpu.pod_age", "cpu.workload"}),
        (set(), set()),
    ],
    ids=["pods run", "nobody knows them", "no pod runs"],
)
def test_pods_and_workloads_without_series_are_named_where_some_run(
    source: FakeSource, pods: set[str] | None, missed: set[str]
) -> None:
    source.answers |= {"pod": [], "pod_age": [], "workload": []}
    reader = PrometheusReader(policy_of(cpu=CPU), source, lambda: Inventory(nodes=NODES, pods=pods))

    reader.pods("cpu", AT)
    reader.workloads("cpu", AT)
    reader.traces("cpu", AT, span=45.0)
    reader.close()

    assert reader.failures() == dict.fromkeys(missed, "gave no series")


def test_without_nodes_nothing_is_expected(source: FakeSource) -> None:
    source.answers["use"] = []
    reader = PrometheusReader(policy_of(cpu={"node": "use"}), source, Inventory)

    assert reader.latest(AT).failures == {}
    reader.close()
    assert source.closed


def test_trouble_is_logged_once_per_change(
    reading: Reading, source: FakeSource, caplog: pytest.LogCaptureFixture
) -> None:
    caplog.set_level(logging.INFO)
    reader = reading(cpu={"node": "use"})
    good = source.answers["use"]
    double = [*good, ({"node": "n1", "instance": "x"}, 0.5)]

    for answer in (double, double, good, good, double):
        source.answers["use"] = answer
        reader.latest(AT)

    both = 'signal cpu.node: {node="n1"} and {instance="x", node="n1"} both refer to node n1'
    assert [record.message for record in caplog.records] == [both, "signal cpu.node: usable again", both]
    assert reader.failures() == {"cpu.node": both.removeprefix("signal cpu.node: ")}


def test_reader_is_the_port(reading: Reading) -> None:
    reader: SignalReader = reading()

    assert np.isnan(reader.latest(AT).resources["cpu"].node.values[1, 0])


# ---------------------------------------------------------------------- several clusters in one Prometheus


@pytest.mark.parametrize(
    ("labels", "told"),
    [
        ([{"cluster": "eu"}, {"cluster": "us"}], 'cluster="eu" and with cluster="us"'),
        ([{"prometheus": "a/k8s"}, {"prometheus": "b/k8s"}], 'prometheus="a/k8s" and with prometheus="b/k8s"'),
        ([{"cluster": "eu"}, {}], None),
        ([{"replica": "0"}, {"replica": "1"}], None),
        ([], None),
    ],
)
def test_a_pod_that_two_clusters_have_is_named_with_the_label_that_tells_them_apart(
    reading: Reading, source: FakeSource, labels: list[dict[str, str]], told: str | None
) -> None:
    asked = duplicate_objects_query(
        "pod", NamespacedResolver("pod", None, namespaces=["namespace"], names=["pod"]).labels, by=CLUSTER_LABELS
    )
    source.answers[asked] = [(pod(name) | more, 1.0) for name in ("web-0", "elsewhere") for more in labels]

    words = reading().clusters(["cpu"], AT)

    assert (words is None) == (told is None)
    assert told is None or (words or "").startswith(
        f"cpu.pod: pod shop/web-0 has series with {told}, so their values are summed"
    )


def test_clusters_that_cannot_be_told_apart_are_not_trusted_but_for_a_query_of_a_dialect(
    reading: Reading, source: FakeSource
) -> None:
    asked = duplicate_objects_query("use", ("node", "instance", "kubernetes_node"), by=CLUSTER_LABELS)

    source.answers[asked] = SourceUnreachable("gone")
    assert reading().clusters(["cpu"], AT) == "cpu.node: cannot check for series from other clusters: gone"

    source.answers[asked] = QueryRefused(400, "parse error")
    assert reading().clusters(["cpu"], AT) is None
