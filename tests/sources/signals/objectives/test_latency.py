"""What objectives in one line cost Prometheus, and how they are read beside the kubelets' load."""

from contextlib import closing
from dataclasses import replace
from functools import partial

import numpy as np
import pytest

from policies.objectives.latency_objectives import find_objectives
from policies.rules.analysis import analyse_signals, undecided
from policies.rules.objectives.declared import declared_objectives
from simulator.clock import ManualClock
from simulator.kube.server import ApiServer
from simulator.prometheus import SequentialQueries
from sources.prometheus.responses import SourceUnreachable
from sources.signals.combined import CombinedReader
from sources.signals.factory import keeps_reader, open_signals
from sources.signals.objectives.latency import LatencyReader
from sources.signals.reader import HistoryScope, Inventory
from tests.builders import NOW, make_node, make_resources
from tests.latency_objectives import LINE, ConstantIstio, annotated, inventory_for, policy_with
from tests.recordings import SLO, VALUES
from tests.sources.kubelet.fake import Cgroup, FakeKubelet, FakeKubelets

POLICY = policy_with()
KUBELETS = policy_with(signals={"source": "kubelet"})
WITH_SLO = policy_with(signals={"source": "kubelet"}, slos=[SLO | {"age": "pod_age", "atMost": 0.5}])
TIMES = NOW - 15.0 * np.arange(40)[::-1]


def test_many_workloads_share_their_queries_and_only_a_miss_has_its_past_read():
    lines = {f"app-{at}": f"p{(90, 99)[at % 2]} < {200 + at}ms" for at in range(60)}
    source = ConstantIstio(dict.fromkeys(lines, 50) | {"app-7": 400})
    reader, workload_objectives = (
        LatencyReader(POLICY, source, SequentialQueries()),
        find_objectives(annotated(lines), POLICY),
    )
    reader.read(workload_objectives, TIMES, whole=False)
    source.asked.clear()

    found = reader.read(workload_objectives, TIMES + 60, whole=False)

    asked = [(title.removeprefix("istio "), steps) for title, _, steps in source.asked]
    assert asked == [("times", 20), ("p90", 2), ("p99", 2), ("times", 40), ("p99", 40)]
    assert 'pod=~"(app-7).*"' in source.asked[-1][1]
    assert found["default/app-7"].cells[0, :, 0].tolist() == [0.4] * 40


def test_a_histogram_that_appears_is_found_within_a_minute_and_outlasts_a_failed_search():
    source, workload_objectives = ConstantIstio({}), find_objectives(annotated({"web": LINE}), POLICY)
    reader, seen = LatencyReader(POLICY, source, SequentialQueries()), []

    for later, source.error in ((0, None), (15, None), (60, None), (600, SourceUnreachable("down")), (615, None)):
        seen.append(reader.read(workload_objectives, TIMES + later, whole=True)["default/web"].measured)
        source.latencies = {"web": 50}

    assert seen == [False, False, True, False, True]


def beside_kubelets(cluster, source, policy=KUBELETS, *, psi=True):
    """Return the analysis after two minutes in which each pod uses a core and waits 30 % of the time."""
    pods = {pod.name: Cgroup(cores=1, waits=0.3) for pod in cluster.pods.values()}
    kubelets = FakeKubelets(FakeKubelet("n1", pods, psi=psi))
    scope = HistoryScope(
        objective_evaluations=5, undecided=partial(undecided, cluster=cluster, records=(), policy=policy)
    )
    inventory = partial(inventory_for, cluster, policy, history=scope)
    with closing(
        CombinedReader(policy, kubelets.reader(inventory, policy), source, inventory, clock=ManualClock())
    ) as reader:
        for _ in range(9):
            kubelets.run(15)
            history = reader.history(kubelets.now, span=policy.history_span)
    assert not history.lost
    assert history.resources["cpu"].node.newest("n1") == pytest.approx(len(pods) / 4, abs=0.01)
    return analyse_signals(cluster, history, records=(), policy=policy)


def lasting(seen):
    return {one.text: [pod.name for pod in one.lasting()] for one in seen.objectives if any(one.lasting())}


@pytest.mark.parametrize("nodes", [1, 50])
def test_every_kind_of_objective_works_beside_the_kubelets(nodes):
    cluster = annotated({"web-0": LINE, "db": "sensitive"})
    cluster = replace(cluster, nodes={f"n{at + 1}": make_node(f"n{at + 1}") for at in range(nodes)})

    seen = beside_kubelets(cluster, ConstantIstio({"web-0": 410}, VALUES), WITH_SLO)

    assert lasting(seen) == {"p99 <= 0.5": ["web-0"], LINE: ["web-0"], "sensitive": ["db"]}
    assert [one.describe(one.verdicts.average[0]) for one in seen.objectives[1:]] == [
        "CPU pressure 30% against 10%",
        "p99 410 ms against 250",
    ]


def test_a_failing_prometheus_affects_only_its_objectives():
    source = ConstantIstio({})
    source.error = SourceUnreachable("refused")

    seen = beside_kubelets(annotated({"web": LINE, "db": "sensitive"}), source, WITH_SLO)

    assert lasting(seen) == {"sensitive": ["db"]}
    assert {name: one.problem for name, one in declared_objectives(seen).items()} == {
        "default/web": "Prometheus could not be read: refused",
        "default/db": "",
    }


@pytest.mark.parametrize(("limit", "psi", "why"), [(1100, True, "own CPU limit"), (0, False, "no fresh CPU pressure")])
def test_sensitive_asks_no_prometheus_and_says_what_it_lacks(limit, psi, why):
    source = ConstantIstio({})

    seen = beside_kubelets(annotated({"db": "sensitive"}, limits=make_resources(cpu=limit)), source, psi=psi)

    assert (lasting(seen), source.asked) == ({}, [])
    assert why in seen.unmeasured["default/db"]


def test_metrics_server_gets_prometheus_beside_it():
    policy = policy_with(signals={"source": "metrics-server"}, slos=[SLO])

    with closing(open_signals(policy, Inventory, api=ApiServer(ManualClock()))) as reader:
        assert isinstance(reader, CombinedReader)


def test_a_new_line_keeps_the_kubelets_history_but_a_changed_slo_is_read_anew():
    with_line = policy_with(signals={"source": "kubelet"}, objectives={"latency": {"shop/web": LINE}})

    assert keeps_reader(KUBELETS, with_line)
    assert not keeps_reader(WITH_SLO, policy_with(signals={"source": "kubelet"}, slos=[SLO]))


@pytest.mark.slow
def test_thousands_of_pods_are_read_in_portions_whose_answers_may_overlap():
    lines = {f"app-{at}": LINE for at in range(1700)}
    source, workload_objectives = ConstantIstio(dict.fromkeys(lines, 50)), find_objectives(annotated(lines), POLICY)

    found = LatencyReader(POLICY, source, SequentialQueries()).read(workload_objectives, TIMES, whole=False)

    assert [title for title, *_ in source.asked].count("istio p99") == 3
    assert {one.cells[0, -1, 0] for one in found.values()} == {0.05}
