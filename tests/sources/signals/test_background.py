"""In a large cluster, no query over every pod holds up the values of nodes."""

import threading
import time
from contextlib import closing

import pytest

from controlplane.waiting import wait_until
from sources.prometheus.responses import Series
from sources.signals.background import FEWEST_NODES, BackgroundTask
from sources.signals.prometheus.calm_nodes import ScreeningReader
from sources.signals.promql.fallbacks import Fallbacks
from sources.signals.promql.splitting import Splitter
from sources.signals.reader import Inventory
from tests.builders import NOW, make_node
from tests.latency_objectives import policy_with

POLICY = policy_with(signals={"pinned": ["rateWindow"]})


class Stalling:
    """Answers the queries with some words only once it is `released`."""

    dated = None

    def __init__(self, words):
        self.words, self.released = words, threading.Event()

    def instant(self, query, at=NOW):
        """Return one series, which names a node and a workload."""
        assert self.words not in query or self.released.wait(30)
        return [Series({"node": "0", "namespace": "a", "workload": "b"}, [at], [at if "time()" in query else 0.5])]

    def range(self, *_):
        """Return no past."""
        return []

    def close(self):
        """Let waiting queries end."""
        self.released.set()


@pytest.fixture(autouse=True)
def no_patience(monkeypatch):
    monkeypatch.setattr("sources.signals.background._PATIENCE", 0)


@pytest.mark.slow
def test_nodes_are_measured_while_workloads_are_still_read():
    source, inventory = (
        Stalling("workload"),
        Inventory(nodes={str(at): make_node(str(at)) for at in range(FEWEST_NODES)}),
    )
    with closing(ScreeningReader(POLICY, source, lambda: inventory)) as reader:
        early = reader.latest(NOW).resources["cpu"]
        source.released.set()
        wait_until(lambda: reader.latest(NOW + 30).resources["cpu"].workload.objects, "the workloads", timeout=30)
        later = reader.latest(NOW + 45).resources["cpu"].workload

    assert (early.node.newest("0"), early.workload.objects) == (0.5, ())
    assert (later.newest("a/b"), later.carried) == (0.5, 45)


def test_memory_is_measured_while_its_rows_are_still_counted():
    fallbacks, query = Fallbacks(), POLICY.signals.queries("memory")["node"]
    with closing(Stalling("count(")) as source:
        answers = [fallbacks.answer(query, source.instant, at=NOW + at, nodes=FEWEST_NODES) for at in (0, 60, 120)]

    assert [one[0].values for one in answers] == [[0.5]] * 3


def test_an_error_in_the_background_is_not_lost(monkeypatch):
    monkeypatch.setattr("sources.signals.background._PATIENCE", 30)
    task = BackgroundTask()
    task.run(lambda: 1 / 0)

    with pytest.raises(ZeroDivisionError):
        task.run(lambda: None)


def test_a_query_for_nodes_does_not_wait_for_every_part_of_one_for_pods():
    kubelets, asked = [Series({"instance": f"{at:04}"}, [NOW], [1]) for at in range(100)], []
    splitter, arrived = Splitter(POLICY.signals, lambda _: kubelets), threading.Event()

    def ask(query):
        asked.append(query)
        assert arrived.wait(30)
        time.sleep(0.02 + len(asked) % 3 * 0.007)  # parts end one by one
        return []

    def answer(query):
        splitter.answer(query, ask, nodes=10_000, steps=1, now=NOW)

    pods = threading.Thread(target=answer, args=["sum by (instance) (container_memory_working_set_bytes{})"])
    pods.start()
    wait_until(lambda: len(asked) == 3, "the first parts", timeout=30)
    arrived.set()
    answer("node_load1")
    pods.join()

    assert asked.index("node_load1") < len(asked) / 2
