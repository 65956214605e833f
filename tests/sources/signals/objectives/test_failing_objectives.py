"""A huge histogram or a hanging Prometheus costs only the objectives that depend on it, and little time."""

import re
import threading
from contextlib import closing
from functools import partial

import numpy as np
import pytest

from policies.objectives.latency_objectives import find_objectives
from policies.values.pods import LATENCY
from simulator.clock import ManualClock
from simulator.prometheus import SequentialQueries
from sources.prometheus.responses import QueryRefused, Series, SourceTimedOut
from sources.signals.combined import CombinedReader
from sources.signals.objectives.known_histograms import KNOWN_HISTOGRAMS
from sources.signals.objectives.latency import LatencyReader
from sources.signals.objectives.latency_queries import title_of
from sources.signals.prometheus import fail_fast
from sources.signals.prometheus.reader import PrometheusReader
from tests.builders import NOW, make_cluster, make_node, make_pod
from tests.latency_objectives import LINE, ConstantIstio, inventory_for, policy_with
from tests.sources.kubelet.fake import FakeKubelet, FakeKubelets

POLICY = policy_with()
TIMES = NOW - 15.0 * np.arange(5)[::-1]
TOO_LARGE = QueryRefused(422, "query processing would load too many samples into memory in query execution")
TIMEOUT = SourceTimedOut("no response")


class Teams(ConstantIstio):
    """Each namespace has some histograms of its pods. `fails` returns the error of a query, if any."""

    def __init__(self, histograms, fails=lambda *_: None, pods=("web",)):
        super().__init__({})
        self.histograms, self.fails = histograms, fails
        self.pods = [
            make_pod(name, namespace=team, uid=f"{team}{name}", owner=None, annotations={LATENCY: LINE})
            for team in histograms
            for name in pods
        ]
        self.cluster = make_cluster([make_node("n1")], self.pods)
        self.reader = LatencyReader(POLICY, self, SequentialQueries())

    def unmeasured(self, later=0):
        """Read once, and return the namespaces without a value."""
        self.asked.clear()
        found = self.reader.read(find_objectives(self.cluster, POLICY), TIMES + later, whole=True)
        return {name.partition("/")[0] for name, one in found.items() if not one.measured}

    def _series(self, query, times):
        named, title = re.search(r'namespace=~"(.*?)"', query), title_of(query) or "no title"
        teams, (histogram, what) = named[1].split("|") if named else [*self.histograms], title.split()
        self.asked.append(title)
        if error := self.fails(title, teams, query):
            raise error
        if title == "pods names":
            return [
                Series(
                    {"__name__": f"{known.metrics[0]}_bucket", "namespace": pod.namespace, "pod": pod.name}, times, [1]
                )
                for pod in self.pods
                for name, known in KNOWN_HISTOGRAMS.items()
                if pod.namespace in teams and name in self.histograms[pod.namespace]
            ]
        values = times * 0 + {"bounds": 1e4, "times": times}.get(what, 50)
        return [
            Series({"namespace": pod.namespace, "pod": pod.name, "range": "60"}, times, values)
            for pod in self.pods
            if pod.namespace in teams and histogram in self.histograms[pod.namespace]
        ]


@pytest.mark.parametrize("query", ["istio p99", "istio bounds"])
@pytest.mark.parametrize(("error", "readings"), [(TOO_LARGE, 1), (TIMEOUT, 4), (QueryRefused(503, "timed out"), 4)])
def test_a_huge_histogram_disables_only_its_namespace(query, error, readings):
    source = Teams(
        dict.fromkeys("abcdefgh", "istio"), lambda title, teams, _: title == query and "c" in teams and error
    )

    assert [source.unmeasured(60 * at) for at in range(readings)][-1] == {"c"}

    source.fails = lambda *_: None
    assert (source.unmeasured(600), source.asked.count(query)) == (set(), 4)
    assert (source.unmeasured(4200), source.asked.count(query)) == (set(), 1)


@pytest.mark.parametrize(("status", "count", "lost"), [(414, 36, set()), (422, 150, set()), (422, 36, {"a"})])
def test_a_long_query_is_widened_unless_it_already_reads_too_much(status, count, lost):
    pods, error = [f"{at:040}" for at in range(count)], QueryRefused(status, "")
    source = Teams({"a": "istio"}, lambda title, _, text: "p99" in title and pods[0] in text and error, pods)

    assert source.unmeasured() == lost


def test_a_query_that_no_namespace_narrows_is_not_multiplied():
    source = Teams(dict.fromkeys("abcd", "istio"), lambda title, *_: "target_info" in title and TOO_LARGE)

    assert (source.unmeasured(), source.asked.count("opentelemetry+target_info bounds")) == (set(), 1)


def test_a_failure_does_not_switch_to_another_histogram():
    source = Teams({"a": ["istio", "micrometer"]}, lambda title, *_: title == "istio p99" and TIMEOUT)

    assert source.unmeasured() == {"a"}


def test_a_reading_waits_for_two_timeouts_and_an_outage_adds_no_queries():
    source = Teams({"a": "istio", "b": "istio", "c": "linkerd", "d": "micrometer"})
    assert not source.unmeasured()
    source.fails = lambda *_: TIMEOUT

    for later in (15, 30):
        assert source.unmeasured(later) == {*"abcd"}
        assert source.asked == ["istio times", "istio p99", "linkerd times", "linkerd p99"]


def test_no_objective_is_asked_for_once_all_queries_for_load_have_failed():
    source = Teams({"a": "istio"}, lambda *_: TIMEOUT)
    reader = PrometheusReader(POLICY, source, partial(inventory_for, source.cluster, POLICY), asker=SequentialQueries())

    assert reader.history(NOW, span=60).unmeasured == {"a/web": "Prometheus could not be read: no response"}
    assert set(source.asked) == {"no title"}


def test_the_kubelets_load_waits_only_once_for_a_hanging_prometheus(monkeypatch):
    policy, kubelets = policy_with(signals={"source": "kubelet"}), FakeKubelets(FakeKubelet("n1", {}))
    source, back = Teams({"a": "istio"}), threading.Event()
    inventory = partial(inventory_for, source.cluster, policy)
    reader = CombinedReader(policy, kubelets.reader(inventory, policy), source, inventory, clock=ManualClock())

    def lacks():
        kubelets.run(15)
        return [*reader.history(kubelets.now, span=60).unmeasured.values()]

    with closing(reader):
        assert not lacks()
        monkeypatch.setattr(fail_fast, "_PATIENCE", 0.0)
        source.fails = lambda title, *_: not back.wait(30) and TIMEOUT if title == "no title" else TIMEOUT
        lacks()
        source.asked.clear()

        assert lacks() == lacks() == ["Prometheus could not be read: no response"]
        assert source.asked in ([], ["no title"])

        source.fails = lambda *_: None
        back.set()
        for thread in threading.enumerate():
            if thread.name == "prometheus-probe":
                thread.join()
        assert not lacks()
