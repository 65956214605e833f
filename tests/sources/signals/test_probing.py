"""What a check of the queries finds, and when a service repeats it."""

import pickle
import threading
import time
from dataclasses import replace

import pytest

from policies.model.scope import Scope, Selector
from policies.model.signals import Prometheus
from policies.model.slos import Slo
from policies.values.pods import Phase
from simulator.clock import ManualClock
from sources.prometheus.responses import AnswerPartial, DateHeader, SourceTimedOut
from sources.signals.prober import NOT_YET, Prober, probe_in_child
from sources.signals.probing import Report, Targets, probe_prometheus
from tests.builders import make_node, make_pod
from tests.sources.http_fake import HttpFake, Reply, serve
from tests.sources.signals.prometheus.scrapes import MOMENTS, QUICK, SLOW, TOP, told
from tests.sources.signals.source_fake import AT, FakeSource, policy_of

POLICY = policy_of(cpu={"node": "use", "age": "age", "pod": "sum(pods)", "workload": "workloads"})
NODES = {f"n{at}": make_node(f"n{at}") for at in range(1, 6)}
POD = make_pod("web-0", node="n1", started_at=AT - 3600)
TARGETS = Targets.of(POLICY, nodes=NODES, pods=[POD], at=AT)
NEVER = threading.Event()


def by_node(*values):
    return [({"node": name}, value) for name, value in zip(NODES, values, strict=False)]


def checked(policy=POLICY, pods=(POD,), **answers):
    good = {
        "use": by_node(*[0.5] * 5),
        "age": by_node(9, 7, 9, 9, 9),
        "sum(pods)": [({"namespace": "default", "pod": "web-0"}, 1.0)],
        "workloads": [
            ({"namespace": "default", "workload": one.partition("/")[2]}, 1.0) for one in TARGETS.expected["workload"]
        ],
    }
    return probe_prometheus(policy, FakeSource(**good | answers), Targets.of(policy, nodes=NODES, pods=pods, at=AT))


def test_working_queries_are_counted_and_give_no_finding():
    report = checked()

    assert report.errors + report.warnings == []
    assert [(one.kind, one.matched, one.fresh, one.age) for one in report.probes[:3]] == [
        ("node", 5, 5, 7),
        ("pod", 1, 1, None),
        ("workload", 1, 1, None),
    ]


def test_pods_may_lack_pressure_but_nodes_may_not():
    stalls = "container_pressure_io_waiting_seconds_total"

    report = checked(policy_of(io={"node": stalls, "pod": stalls}), **{stalls: []})

    assert [one.partition(":")[0] for one in report.errors] == ["io.node"]
    assert report.notes == ["io.pod: the kubelets export no pressure of pods, so pods are chosen only by their use"]


@pytest.mark.parametrize(
    ("answers", "error"),
    [
        (
            {"use": by_node(1, 1)},
            "cpu.node: no series for 3 of 5 nodes (n3 and 2 more); signals.minCoverage requires 80%",
        ),
        ({"age": by_node(*[90] * 5)}, "cpu.node, cpu.age: no fresh sample for 5 of 5 nodes"),
        ({"use": [({"host": "n1"}, 1)]}, "cpu.node: 1 of 1 series do not identify their node"),
        ({"use": AnswerPartial("a store is down")}, "cpu.node: a store is down"),
        ({"sum(pods)": []}, "cpu.pod: gave 0 series: nothing matches pods"),
        ({"sum(pods)": [({"namespace": "a", "pod": "b"}, 1)]}, "cpu.pod: no series matches a pod of this cluster"),
        ({"workloads": [({"namespace": "a", "workload": "b"}, 1)]}, "cpu.workload: no series for 1 of 1 workloads"),
        ({"vector(1)": SourceTimedOut("no answer")}, "no answer"),
    ],
)
def test_an_unusable_signal_is_one_error_with_its_cause(answers, error):
    (found,) = checked(**answers).errors

    assert found.startswith(error)


def test_a_few_gaps_and_an_indicator_without_traffic_are_warnings():
    slo = Slo(name="p99", selector=Selector(), indicator="slow", at_most=0.25)

    report = checked(POLICY.model_copy(update={"slos": (slo,)}), use=by_node(1, 1, 1, 1, float("nan")))

    assert report.errors == []
    assert report.warnings == ["cpu.node: no number for 1 of 5 nodes (n5)", "slo/p99: gave 0 series"]


@pytest.mark.parametrize(
    "changes", [{"started_at": AT - 30}, {"phase": Phase.SUCCEEDED}, {"namespace": "kube-system"}, {"node": "gone"}]
)
def test_an_empty_answer_is_no_finding_where_nothing_is_expected(changes):
    report = checked(pods=[replace(POD, **changes)], **{"sum(pods)": [], "workloads": []})

    assert report.errors + report.warnings == []


@pytest.mark.parametrize(("window", "too_short"), [("1m", ["a window of 1m", "staleAfter 1m"]), ("$rateWindow", [])])
def test_windows_are_compared_with_the_scrape_interval(window, too_short):
    policy = policy_of(cpu={"node": f"rate(use[{window}])", "age": "timestamp(use)"})

    report = checked(policy, **{TOP: [(SLOW, 1.0), (QUICK, 1.0)], MOMENTS: [(SLOW, told(60))]})

    assert report.probes[0].interval == 60
    for setting, warning in zip(too_short, report.warnings, strict=True):
        assert f"{setting}; use 4m" in warning


def test_a_clock_that_is_ahead_is_an_error():
    source = FakeSource()
    source.dated = DateHeader(AT + 600, time.monotonic())

    assert "the clock of Prometheus is" in probe_prometheus(POLICY, source, TARGETS).errors[0]


@pytest.mark.parametrize(
    ("found", "minutes"),
    [({}, [0, 60]), ({"troubles": ("bad",)}, [0, 1, 3, 7, 15, 31, 51]), ({"lost": "away"}, list(range(70)))],
)
def test_a_service_checks_sooner_after_findings(found, minutes):
    clock, asked = ManualClock(), []

    def run_probes(policy, *_):
        asked.append(clock.monotonic())
        return Report(policy=policy, **found)

    prober = Prober(run_probes, policy=lambda: POLICY, targets=lambda _: TARGETS, clock=clock)
    for _ in range(70):
        prober.step(NEVER)
        clock.advance(60)

    assert [(at - asked[0]) / 60 for at in asked] == minutes


def test_remarks_wait_for_the_cluster_and_follow_the_policy():
    policy, targets = POLICY, None
    prober = Prober(
        lambda asked, *_: Report(policy=asked, troubles=tuple(asked.signals.resources)),
        policy=lambda: policy,
        targets=lambda _: targets,
        clock=ManualClock(),
    )

    prober.step(NEVER)
    assert prober.remarks() == [NOT_YET]
    targets = TARGETS
    prober.step(NEVER)
    assert prober.remarks() == ["cpu"]
    policy = policy_of(io={"node": "io"})
    assert prober.remarks() == [NOT_YET]
    prober.step(NEVER)
    assert prober.remarks() == ["io"]
    policy = policy_of()
    assert prober.remarks() == []


@pytest.mark.slow
def test_a_child_process_reports_and_can_be_stopped():
    fake, stop = HttpFake(), threading.Event()
    fake.script("/api/v1/query", *[Reply(status=503)] * 3, Reply(wait=30))  # a query is sent three times
    with serve(fake):
        signals = POLICY.signals.model_copy(update={"prometheus": Prometheus(url=fake.url, timeout=30.0)})
        policy = POLICY.model_copy(update={"signals": signals})
        many = replace(TARGETS, expected={"pod": [f"default/web-{at}" for at in range(50_000)]})  # overfills the pipe

        assert "HTTP 503" in probe_in_child(policy, many, stop).lost
        stop.set()
        assert probe_in_child(policy, TARGETS, stop) is None


def test_nothing_is_expected_of_nodes_that_are_left_out_nor_of_their_pods():
    nodes = {name: make_node(name, labels={"type": "virtual-kubelet"} if name != "n1" else {}) for name in NODES}
    policy = policy_of(cpu={"node": "use", "age": "age", "pod": "sum(pods)"})
    pods = [POD, make_pod("far-0", node="n3", started_at=AT - 3600)]
    answers = {"use": by_node(1, 1), "age": by_node(9, 9), "sum(pods)": [({"namespace": "default", "pod": "web-0"}, 1)]}

    report = probe_prometheus(policy, FakeSource(**answers), Targets.of(policy, nodes=nodes, pods=pods, at=AT))

    assert report.errors + report.warnings == []
    assert report.left_out == dict.fromkeys(("n3", "n4", "n5"), "virtual-kubelet node without series")


def test_a_selector_that_leaves_out_every_node_is_an_error():
    everything = Selector(match_expressions=({"key": "absent", "operator": "DoesNotExist"},))
    policy = POLICY.model_copy(update={"scope": Scope(exclude_nodes=(everything,))})

    assert checked(policy).errors == ["every node matches scope.excludeNodes"]


def test_the_probing_process_is_sent_names_and_no_pods():
    sent = pickle.dumps(TARGETS)

    assert b"default/web-0" in sent
    assert b"policies.values.pods" not in sent


@pytest.mark.slow
def test_a_child_process_expects_nothing_of_excluded_unready_or_unmeasurable_nodes():
    nodes = NODES | {
        "n2": make_node("n2", labels={"pool": "batch"}),
        "n3": make_node("n3", ready=False),
        "n4": make_node("n4", labels={"kubernetes.io/os": "windows"}),
    }
    result = [{"metric": {"node": name}, "value": [AT, "0.5"]} for name in ("n1", "n5")]
    with serve(HttpFake()) as fake:
        fake.script(
            "/api/v1/query", Reply(body={"status": "success", "data": {"resultType": "vector", "result": result}})
        )
        policy = policy_of(cpu={"node": "use"})
        signals = policy.signals.model_copy(update={"prometheus": Prometheus(url=fake.url)})
        scope = Scope(exclude_nodes=(Selector(match_labels={"pool": "batch"}),))
        policy = policy.model_copy(update={"signals": signals, "scope": scope})

        report = probe_in_child(policy, Targets.of(policy, nodes=nodes, pods=[], at=AT), NEVER)

    assert sorted(report.left_out) == ["n2", "n4"]
    assert [(one.expected, one.fresh, one.trouble) for one in report.probes] == [(2, 2, None)]
