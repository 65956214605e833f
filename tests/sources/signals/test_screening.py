"""`signals.calmStep` on a real Prometheus, step by step beside a reader that asks for everything. A node is a case."""

from contextlib import closing
from dataclasses import replace
from functools import partial
from itertools import accumulate

import numpy as np
import pytest

from policies.buoyancy.aging import aged, next_expiry
from policies.buoyancy.saturation import compute_saturation
from policies.rules.analysis import analyse_signals, undecided
from sources.prometheus.responses import QueryRefused
from sources.signals.prometheus.narrowing import NarrowingReader
from sources.signals.promql.screening_queries import lighter_form, screened_signal, screens_of
from sources.signals.queries import with_offset
from sources.signals.reader import HistoryScope, Inventory
from tests.backfilled import Undated, prometheus_with
from tests.builders import GIB, NOW, make_cluster, make_node
from tests.latency_objectives import policy_with

pytestmark = [pytest.mark.promtool, pytest.mark.slow]
SCRAPES, STEPS = range(-303, 420, 15), range(0, 420, 15)


def during(*spans, high=0.98, low=0.3):
    return lambda at: high if any(start <= at < end for start, end in spans) else low


CASES = {
    **{f"memory-jumps-{at}": {"memory": during((at, 999))} for at in (60, 75, 90, 105)},
    "memory-creeps": {"memory": lambda at: min(0.99, max(0.3, 0.6 + at * 0.045 / 60))},
    "memory-comes-back": {"memory": during((-999, 105), (135, 999))},
    "kernel-fills": {"kernel": during((75, 999), high=0.68, low=0)},
    "small-allocatable": {"memory": during((75, 999)), "total": 64},
    "fills-after-a-gap": {"memory": during((135, 999)), "scraped": lambda at: not -303 < at < 100},
    "cpu-jumps": {"cpu": during((65, 999))},
    "cpu-hot": {"cpu": during((-999, 200))},
    "cpu-flaps": {"cpu": during((-999, 30), (75, 999))},
    "no-psi": {"cpu": during((65, 999)), "psi": False},
    "disks-jump": {"io": during((65, 999), high=1, low=0)},
    **{f"calm-{number}": {} for number in range(22)},
}
CLUSTER = make_cluster([make_node(name, addresses=(f"{name}.test",)) for name in CASES], [])
USUAL = {"cpu": during(), "memory": during(), "kernel": during(low=0), "io": during(low=0), "scraped": lambda _: True}


def series_of(node, case):
    cpu, memory, kernel, io, scraped = ((USUAL | case)[name] for name in USUAL)
    total, own, kubelet = case.get("total", 10), f'instance="{node}.test:9100"', f'node="{node}"'
    pod = f'{kubelet},namespace="default",pod="web-0"'
    counters = {
        f'node_cpu_seconds_total{{{own},cpu="0",mode="idle"}}': lambda at: 1 - cpu(at),
        f"node_pressure_io_waiting_seconds_total{{{own}}}": io,
        f'node_disk_io_time_seconds_total{{{own},device="sda"}}': io,
        f"container_cpu_usage_seconds_total{{{pod}}}": cpu,
    }
    if case.get("psi", True):
        counters[f"node_pressure_cpu_waiting_seconds_total{{{own}}}"] = lambda at: max(0, cpu(at) - 0.6)
    gauges = {
        f"machine_memory_bytes{{{kubelet}}}": lambda _: total,
        f"container_memory_working_set_bytes{{{pod}}}": lambda at: 8 * (memory(at) + kernel(at)),
        f"node_memory_MemTotal_bytes{{{own}}}": lambda _: total,
        f"node_memory_MemFree_bytes{{{own}}}": lambda at: total - 8 * (memory(at) + kernel(at)),
        f"node_memory_Inactive_anon_bytes{{{own}}}": lambda at: 8 * memory(at),
        **{f"node_memory_{one}_bytes{{{own}}}": lambda _: 0 for one in ("Active", "Unevictable", "Inactive_file")},
    }
    values = {name: [*accumulate(15 * rate(at) for at in SCRAPES)] for name, rate in counters.items()}
    values |= {name: [GIB * size(at) for at in SCRAPES] for name, size in gauges.items()}
    for name, some in values.items():
        end = -225 if node == "calm-21" and name.startswith("node_memory") else 999  # gone 5 minutes later
        samples = zip(SCRAPES, some, strict=True)
        yield from (f"{name} {one} {NOW + at}" for at, one in samples if scraped(at) and at < end)


@pytest.fixture(scope="module")
def policy(tmp_path_factory):
    lines = (line for node, case in CASES.items() for line in series_of(node, case))
    with prometheus_with(lines, tmp_path_factory.mktemp("prometheus")) as address:
        yield policy_with(signals={"prometheus": {"url": address, "timeout": "30s"}, "pinned": ["rateWindow"]})


class Source(Undated):
    """Notes what it returns, and answers screens with `status` if that is set. The newest samples can be `late`."""

    def __init__(self, policy):
        super().__init__(policy.signals.prometheus)
        self.returned, self.ranges, self.status = [], [], None
        self.asked, self.late, self.lacking = [], 0, "nothing"

    def instant(self, query, at):
        """Note the series."""
        if self.status and screened_signal(query):
            raise QueryRefused(self.status, "no")
        self.asked.append(query)
        self.returned += (found := [] if self.lacking in query else super().instant(query, at - self.late))
        return found

    def range(self, query, span):
        """Note a query for the past."""
        self.ranges += [span] if span.step == 15 and span.start < span.end else []
        return super().range(query, span)


@pytest.fixture
def source(policy):
    return Source(policy)


@pytest.fixture
def nodes():
    return dict(CLUSTER.nodes)


@pytest.fixture
def screening(policy, source, nodes):
    needs = partial(undecided, cluster=CLUSTER, records=(), policy=policy)
    inventory = Inventory(
        nodes=nodes, history=HistoryScope(objective_evaluations=1, undecided=needs, moving={"calm-9"})
    )
    with closing(NarrowingReader(policy, source, lambda: inventory)) as reader:
        yield reader


@pytest.fixture(scope="module")
def exact(policy):
    with closing(NarrowingReader(policy, Source(policy), lambda: Inventory(nodes=CLUSTER.nodes))) as reader:
        return {at: reader.history(NOW + at, span=policy.history_span) for at in STEPS}


def refused(history, policy):
    scores = compute_saturation(history, policy.signals, nodes=[*CASES]).scores[..., -1]
    return {node: round(one, 6) for node, one in zip(CASES, np.fmax.reduce(scores), strict=True) if one > 0.9}


@pytest.mark.parametrize("status", [None, 400])
def test_the_extender_sees_each_full_node_in_the_same_step(policy, screening, source, exact, status):
    source.status, ever = status, set()
    for at in STEPS:
        latest = screening.latest(NOW + at)
        assert (refused(latest, policy), latest.failures) == (refused(exact[at], policy), {}), at
        ever.update(refused(latest, policy))

    assert ever == {node for node, case in CASES.items() if case}


@pytest.mark.parametrize("steps", [STEPS, STEPS[::2], STEPS[::7], (0, 0, 300, 90, 105, 105, 405)])
def test_the_descheduler_finds_the_same_lasting_trouble(policy, screening, exact, steps):
    for at in steps:
        ours, theirs = (
            analyse_signals(replace(CLUSTER, now=NOW + at), one, records=(), policy=policy).contention
            for one in (screening.history(NOW + at, span=policy.history_span), exact[at])
        )
        assert (ours.saturated_now, ours.recovering) == (theirs.saturated_now, theirs.recovering), at
        np.testing.assert_allclose(
            ours.saturation.scores[ours.is_recovering], theirs.saturation.scores[ours.is_recovering]
        )

    assert {"cpu-jumps", "memory-jumps-60"} <= ours.recovering


def test_between_surveys_neither_a_calm_node_nor_the_past_is_asked_for(policy, screening, source):
    screening.history(NOW, span=policy.history_span)
    source.returned, source.ranges = [], []

    screening.history(NOW + 15, span=policy.history_span)

    named = {one.labels.get("node") or one.labels["instance"].split(".")[0] for one in source.returned}
    assert ({one for one in named if one.startswith("calm")}, source.ranges) == ({"calm-9"}, [])


def test_a_kept_value_has_its_true_age_and_expires_with_the_others(screening):
    screening.latest(NOW + 300)
    latest = screening.latest(NOW + 345)

    grid = latest.resources["memory"].node
    assert [grid.ages[grid.row[one], 0] for one in ("calm-0", "kernel-fills")] == [48, 3]
    assert next_expiry(latest, stale_after=60) == NOW + 402
    later = (aged(latest, at=NOW + at, stale_after=60).resources["cpu"].node.newest("calm-0") for at in (401, 403))
    assert [*later] == [pytest.approx(0.3), None]


def test_nothing_is_kept_while_the_screens_fail(screening, source):
    screening.latest(NOW)
    source.status, source.returned = 503, []

    latest = screening.latest(NOW + 15)

    assert [one.node.objects for one in latest.resources.values()] == [(), (), ()]
    assert "cpu.node" in latest.failures
    assert not [one for one in source.returned if "instance" in one.labels]


@pytest.mark.parametrize("fault", [{"late": 45}, {"late": 90}, {"lacking": ""}, {"lacking": "MemTotal"}])
def test_samples_that_arrive_late_correct_the_kept_past(policy, screening, source, exact, fault):
    for at in range(90, 180, 15):
        vars(source).update(fault if at in {120, 135} else {"late": 0, "lacking": "nothing"})
        history = screening.history(NOW + at, span=policy.history_span)

    ours, theirs = (one.resources["memory"].node for one in (history, exact[165]))
    for node in ("memory-comes-back", "memory-jumps-60"):
        np.testing.assert_allclose(ours.values[ours.row[node]], theirs.values[theirs.row[node]])


def test_memory_that_dips_at_the_first_survey_is_seen_when_it_returns(policy, screening):
    assert ["memory-comes-back" in refused(screening.latest(NOW + at), policy) for at in (120, 135, 150)] == [
        False,
        False,
        True,
    ]


@pytest.mark.parametrize("node", ["memory-jumps-75", "kernel-fills"])
def test_memory_that_filled_before_a_survey_is_seen_when_its_samples_arrive(policy, screening, source, node):
    source.late = 45
    assert node not in refused(screening.latest(NOW + 120), policy)
    source.late = 0

    assert node in refused(screening.latest(NOW + 165), policy)


def test_a_node_whose_exporter_ends_is_unmeasured_in_the_same_step(screening, exact):
    for at, expected in ((60, pytest.approx(0.3)), (75, None)):
        both = screening.latest(NOW + at), exact[at]
        assert [one.resources["memory"].node.newest("calm-21") for one in both] == [expected] * 2


def test_a_packed_cluster_is_asked_once_a_step_and_not_screened(screening, source, nodes):
    for name in [name for name in nodes if name.startswith("calm")]:
        del nodes[name]
    for at in (300, 315):
        source.asked = []
        screening.latest(NOW + at)

        assert [sum(part in one for one in source.asked) for part in ("working_set", "node_memory")] == [1, 1]


def test_a_query_that_depends_on_its_start_is_asked_over_the_whole_span(policy, source):
    io = {"node": "vector(0) + 0 * scalar(up @ start())"}
    own = policy_with(signals={"resources": {"io": io}, "pinned": ["rateWindow"]})
    scope = HistoryScope(
        objective_evaluations=1, undecided=partial(undecided, cluster=CLUSTER, records=(), policy=policy)
    )
    with closing(NarrowingReader(own, source, lambda: Inventory(nodes=CLUSTER.nodes, history=scope))) as reader:
        reader.history(NOW, span=own.history_span)

    assert source.ranges
    assert not [one for one in source.asked if "start()" in one]


def test_a_node_that_joins_is_measured_at_once(screening, nodes):
    new = nodes.pop("calm-3")
    screening.latest(NOW)
    nodes[new.name] = new

    assert screening.latest(NOW + 15).resources["cpu"].node.newest(new.name) == pytest.approx(0.3)


def test_the_presets_costly_queries_have_lighter_forms():
    signals = policy_with().signals

    assert "rate(" not in lighter_form(signals.queries("cpu")["node"])
    assert not any("deriv" in one.now for name in signals.resources for one in screens_of(signals, name))
    assert not any("5m:15s" in lighter_form(signals.queries(name)["age"]) for name in signals.resources)


def test_a_resource_without_a_cheap_signal_is_not_screened():
    signals = policy_with(signals={"resources": {"cpu": {"pressure": None}, "memory": {"available": None}}}).signals

    assert [name for name in signals.resources if screens_of(signals, name)] == ["io"]


@pytest.mark.parametrize(
    ("query", "earlier"),
    [
        ('sum by (a) (rate(b{c="@"}[1m])) or d', 'sum by (a) (rate(b{c="@"}[1m] offset 1m)) or d offset 1m'),
        ("a offset 5m", None),
        ("max_over_time(a[5m:1m])", None),
    ],
)
def test_with_offset(query, earlier):
    assert with_offset(query, "1m") == earlier
