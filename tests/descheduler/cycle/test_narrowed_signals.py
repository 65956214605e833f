"""A loop that reads only the signals it depends on decides as a single run that reads them all."""

import json
import math
import random
import re
from dataclasses import dataclass, field
from functools import partial
from unittest import mock
from urllib.parse import quote_plus

import numpy as np
import pytest
from hypothesis import given
from hypothesis import strategies as st

from descheduler.cycle.cycle import Cycle
from policies.eviction import choosing
from simulator.prometheus import SequentialQueries
from sources.prometheus.responses import QueryRefused, Series, SourceTimedOut
from sources.signals.prometheus import narrowing
from sources.signals.prometheus.narrowing import NarrowingReader
from sources.signals.prometheus.reader import PrometheusReader
from tests.descheduler.site import Process, Site
from tests.raw import raw_node

STEP = 15
NODES = ("n1", "n2", "n3", "rest")
MATCHER = re.compile(r'(\w+)=~("[^"]*")')
METRIC = re.compile(r"count_over_time|node_cpu|node_age|pod_cpu|pod_age|p99_age|p99")


@pytest.fixture(autouse=True, scope="module")
def every_cluster_is_large():
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(narrowing, "_FEWEST_NODES", 0)
        yield


@dataclass
class Store:
    """A Prometheus whose past can be rewritten. A later write covers an earlier one; None removes samples."""

    writes: dict = field(default_factory=dict)
    places: dict = field(default_factory=dict)
    asked: list = field(default_factory=list)
    on_narrowed: object = lambda: None
    dated = None

    def write(self, metric, name, value, start=-math.inf, end=math.inf):
        """Set a series' value over a time."""
        self.writes.setdefault(metric, {}).setdefault(name, []).append((start, end, value))

    def instant(self, query, at):
        """Evaluate at one moment."""
        return [] if " and on " in query else self._series(query, np.array([at]))

    def range(self, query, span):
        """Evaluate at every step."""
        return self._series(query, np.arange(span.start, span.end + 1, span.step))

    def _series(self, query, times):
        assert len(quote_plus(query)) < 8000
        metric, matchers = METRIC.search(query)[0], [(key, json.loads(text)) for key, text in MATCHER.findall(query)]
        if matchers:
            self.on_narrowed()
        found = [
            one
            for one in self._all(metric, times)
            if not matchers or any(re.fullmatch(pattern, one.labels.get(key, "")) for key, pattern in matchers)
        ]
        self.asked.append((metric, len(found), len(times)))
        return found

    def _all(self, metric, times):
        if metric == "count_over_time":
            for pod, node in self.places.items():
                yield Series({"namespace": "default", "pod": pod, "node": node}, times, [1.0])
        for name, writes in self.writes.get(metric, {}).items():
            values, present = np.zeros(len(times)), np.zeros(len(times), bool)
            for start, end, value in writes:
                inside = (start <= times) & (times <= end)
                values[inside], present[inside] = value, value is not None
            labels = {"instance": f"{name}:9100"} if "node" in metric else {"namespace": "default", "pod": name}
            if present.any():
                yield Series(labels, times[present], (times - values if "age" in metric else values)[present])


@dataclass
class Reading(Process):
    """A process with a real reader."""

    store: Store = None
    kind: type = NarrowingReader
    reader: object = None

    def _signals(self, loaded, inventory):
        self.inventory = inventory
        self.reader = self.reader or self.kind(
            loaded.policy, self.store, lambda: self.inventory, asker=SequentialQueries()
        )
        return self.reader

    def forget(self):
        """Drop all that a single run would not have."""
        self.reader, self.cycle = None, Cycle(self.cycle._deps)


def start(store, **changes):
    site = Site()
    signals = site.policy.signals.model_copy(update={"calm_step": 0.0})  # no screening, which keeps what it has read
    site.policy = site.policy.model_copy(update={"signals": signals})
    site.add("web", "n1", "n3", "rest", "rest")
    site.add("api", "n1", "n2", "n3", "rest")
    for node in NODES:
        store.write("node_cpu", node, 0.3)
        store.write("node_age", node, 5)
    measure_new_pods(site, store)
    return Reading(site, "a", store=store, **changes)


def measure_new_pods(site, store):
    for raw in site.server.all("pods"):
        if (name := raw["metadata"]["name"]) not in store.places and "nodeName" in raw["spec"]:
            store.places[name] = raw["spec"]["nodeName"]
            for metric, value in {"pod_cpu": 0.8, "pod_age": 5, "p99": 0.1, "p99_age": 5}.items():
                store.write(metric, name, value)


def rewrite(store, chance, now):
    """Change samples of any age: they arrive late, are corrected, turn stale or are deleted."""
    begin = now - STEP * chance.choice([0, 1, 3, 8, 13, 20, 40, 70])
    end = chance.choice([begin + STEP, begin + 15 * STEP, math.inf, math.inf])
    node, pod, gone = chance.choice(NODES[:3]), chance.choice([*store.places]), f"gone-{chance.randrange(3)}"
    store.places.setdefault(gone, node)
    metric, name, values = chance.choice(
        [
            *[("node_cpu", node, [0.3, 0.8, 0.97, 1.1, 1.1, 1.4, None, math.nan])] * 3,
            *[("p99", pod, [0.1, 0.199, 0.3, 0.9, None, math.nan])] * 2,
            ("node_age", node, [5, 100, None]),
            ("p99_age", pod, [5, 100, None]),
            ("pod_cpu", chance.choice([pod, gone]), [0.1, 1.5, None]),
        ]
    )
    store.write(metric, name, chance.choice(values), begin, end)


@pytest.mark.slow
@given(st.integers(0, 2**32))
@pytest.mark.expects_blind("Ready nodes have fresh signals", "was not measured throughout")
def test_the_loop_decides_as_a_single_run_with_late_and_corrected_samples(seed):
    chance, store = random.Random(seed), Store()
    loop, single = start(store), start(store, kind=PrometheusReader)
    for _ in range(12):
        measure_new_pods(loop.site, store)
        for _ in range(6):
            rewrite(store, chance, loop.site.clock.now())
        pause = chance.choice([4, 15, 15, 50])
        single.forget()

        with mock.patch.object(choosing, "choose", wraps=choosing.choose) as choose:
            assert loop.run(after=pause).decisions == single.run(after=pause).decisions
        (*_, standings, recovering), (*_, all_standings, all_recovering) = (call.args for call in choose.call_args_list)
        assert (dict(standings), recovering) == (dict(all_standings), all_recovering)
        assert loop.site.records() == single.site.records()


def saturated_site(**changes):
    store = Store()
    loop = start(store, **changes)
    store.write("node_cpu", "n1", 1.1)
    return store, loop


def test_only_the_saturated_node_and_its_pods_are_read_beyond_the_newest_evaluations():
    store, loop = saturated_site()

    loop.run()

    assert loop.site.evictions() == ["api-0"]
    newest = [("node_cpu", 4, 1), ("node_age", 4, 1), ("p99", 8, 9), ("p99_age", 8, 9)]
    of_pods = [("count_over_time", 2, 1), ("pod_cpu", 2, 1), ("pod_age", 2, 1)]
    assert store.asked == [*newest, ("node_cpu", 1, 61), ("node_age", 1, 61), *of_pods]


@pytest.mark.parametrize(("correction", "evicted"), [(1.2, ["api-0"]), (0.5, []), (None, [])])
@pytest.mark.expects_blind("was not measured throughout")
def test_a_correction_of_a_sample_that_was_read_before_counts(correction, evicted):
    store = Store()
    loop = start(store)
    now = loop.site.clock.now()
    store.write("node_cpu", "n1", 1.1, now - 11 * STEP)
    assert not loop.run().decisions

    store.write("node_cpu", "n1", correction, now - 9 * STEP, now - 8 * STEP)
    loop.run(after=2 * STEP)

    assert loop.site.evictions() == evicted


@pytest.mark.parametrize(("newest", "recovering"), [(0.97, {"n1"}), (None, {"n1"}), (0.9, set())])
@pytest.mark.expects_blind("Ready nodes have fresh signals")
def test_trouble_lasts_until_a_value_ends_it(newest, recovering):
    store, loop = saturated_site()
    store.write("node_cpu", "n1", newest, loop.site.clock.now() - 20 * STEP)

    with mock.patch.object(choosing, "choose", wraps=choosing.choose) as choose:
        loop.run()

    assert choose.call_args.args[-1] == recovering


@pytest.mark.parametrize(("earlier", "departed", "evicted"), [(0.9, 0, ["web-0"]), (0.1, 0, []), (0.9, 0.8, [])])
def test_a_breach_is_judged_with_its_whole_history_and_the_departures_from_its_node(earlier, departed, evicted):
    store = Store(places={"job": "n1"})
    loop = start(store)
    now = loop.site.clock.now()
    store.write("node_cpu", "n1", 0.8)
    store.write("pod_cpu", "job", departed)
    store.write("p99", "web-0", earlier)
    store.write("p99", "web-0", 0.199, now - 15 * STEP)  # neither breaches nor ends trouble
    store.write("p99", "web-0", 0.9, now - STEP)

    loop.run()

    assert loop.site.evictions() == evicted


def test_a_sample_that_arrives_between_the_two_reads_has_everything_read_again():
    store, loop = saturated_site()
    store.on_narrowed = partial(store.write, "node_cpu", "n1", 0.5)

    assert not loop.run().decisions
    assert ("node_cpu", 4, 61) in store.asked


def test_a_server_whose_newest_point_depends_on_the_range_is_read_whole_although_all_looks_calm():
    class Repeating(Store):
        def range(self, query, span):
            found = super().range(query, span)
            return [one._replace(values=[*one.values[:-1], one.values[-2:][0]]) for one in found]

    store = Repeating()

    start(store).run()

    assert ("node_cpu", 4, 61) in store.asked


@pytest.mark.parametrize(("error", "evicted"), [(QueryRefused(414, "long"), ["api-0"]), (SourceTimedOut("late"), [])])
@pytest.mark.expects_blind("cpu.node: late")
def test_a_refused_narrowed_query_is_asked_whole_and_a_lost_one_evicts_nothing(error, evicted):
    def fail():
        raise error

    store, loop = saturated_site()
    store.on_narrowed = fail

    result = loop.run()

    assert loop.site.evictions() == evicted
    assert result.troubles.get("signal/cpu.node") == (None if evicted else "late")


@pytest.mark.parametrize("how", ["deleted", "ended, and its series name no node"])
def test_the_load_of_a_departed_pod_is_taken_off(how):
    store, loop = saturated_site()
    if how == "deleted":
        store.places["job"] = "n1"
        store.write("pod_cpu", "job", 0.8)
    else:
        store.places.clear()
        loop.site.edit("pods", "web-0", {"status": {"phase": "Succeeded"}})

    assert not loop.run().decisions
    assert ("pod_cpu", 1, 17) in store.asked


@pytest.mark.parametrize(("count", "series"), [(40, [20, 20]), (300, [304])])
def test_many_undecided_nodes_are_read_in_batches_or_with_all_others(count, series):
    store = Store()
    loop = start(store)
    for name in (f"ip-10-0-0-{number}.eu-central-1.compute.internal" for number in range(count)):
        loop.site.server.put(raw_node(name))
        store.write("node_cpu", name, 0.97)
        store.write("node_age", name, 5)

    loop.run()

    assert [found for metric, found, columns in store.asked if (metric, columns) == ("node_cpu", 61)] == series
