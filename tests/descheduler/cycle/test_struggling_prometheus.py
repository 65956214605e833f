"""Ten overloaded nodes, and a real Prometheus whose answers are slow or get lost. The readers are wired as shipped."""

import random
import re
import threading
from collections import Counter
from contextlib import ExitStack, closing
from dataclasses import dataclass
from functools import cached_property, partial

import pytest

from descheduler.cycle import rechecking
from descheduler.cycle import signals as cycle_signals
from descheduler.moves.rereading import ListedClusters
from descheduler.reporting.decisions import DecisionKind
from sources.prometheus.client import PrometheusSource
from sources.prometheus.responses import DateHeader, QueryRefused, SourceTimedOut
from sources.signals import factory
from sources.signals.prometheus.retrying import RetryingSource
from sources.signals.promql import splitting
from sources.signals.queries import ThreadedQueryRunner
from sources.signals.reader import Inventory
from tests.backfilled import prometheus_with
from tests.builders import GIB, NOW
from tests.descheduler.site import WIDE, Process, Site
from tests.latency_objectives import policy_with
from tests.raw import raw_node

pytestmark = [pytest.mark.promtool, pytest.mark.slow]
SATURATED = [f"hot-{number}" for number in range(10)]
CALM = ["n1", "n2", "n3", "rest", *(f"calm-{number:02}" for number in range(46))]
BUSY = QueryRefused(503, "busy")
# Each story is a cluster of its own in the same Prometheus. It changes just after the cycle has begun.
STORIES = {
    "steady": lambda node, _at: 0.99 if node in SATURATED else 0.2,
    "sources-cool": lambda node, at: 0.99 if node in SATURATED and (at < 10 or node >= "hot-5") else 0.2,
    "destinations-fill": lambda node, at: 0.99 if node in SATURATED else 0.2 if at < 10 else 0.89,
    "disks-busy": lambda node, _at: 0.99 if node in SATURATED else 0.2,
    "memory-short": lambda node, _at: 0.99 if node in SATURATED else 0.2,
    "heating": lambda node, at: 0.99 if node in SATURATED and at > 0 else 0.2,
}
STALLED = CALM[:10]  # in the story "disks-busy"; they come first among equally good destinations


def samples_of(story, node):
    times = range(-900, 400, 15)

    def counter(name, labels, rate):
        total = 0.0
        for at in times:
            total += 15 * rate(at)
            yield f'{name}{{story="{story}",{labels}}} {total} {NOW + at}'

    def gauge(name, labels, value):
        return (f'{name}{{story="{story}",{labels}}} {value} {NOW + at}' for at in times)

    use, exporter = partial(STORIES[story], node), f'instance="{node}:9100"'
    stalled = 0.95 if story == "disks-busy" and node in STALLED else 0.0
    yield from counter("node_cpu_seconds_total", f'{exporter},cpu="0",mode="idle"', lambda at: 1 - use(at))
    yield from counter("node_pressure_cpu_waiting_seconds_total", exporter, lambda at: 0.3 * (use(at) > 0.9))
    yield from counter("node_pressure_io_waiting_seconds_total", exporter, lambda _: stalled)
    yield from counter("node_disk_io_time_seconds_total", f'{exporter},device="sda"', lambda _: stalled)
    sizes = {"MemTotal": 9, "MemFree": 8, "Active": 1, "Inactive_anon": 0, "Inactive_file": 0, "Unevictable": 0}
    for name, size in sizes.items():
        yield from gauge(f"node_memory_{name}_bytes", exporter, size * GIB)
    kubelet = f'node="{node}",instance="{node}:10250"'
    yield from gauge("machine_memory_bytes", kubelet, 9 * GIB)
    name, cores = (f"app-{node}-0", 1.3) if node in SATURATED else (f"agent-{node}", 0.1)
    pod = f'{kubelet},namespace="default",pod="{name}"'
    yield from counter("container_cpu_usage_seconds_total", pod, lambda _: cores)
    is_full = (story, node) == ("memory-short", "n1")
    yield from gauge("container_memory_working_set_bytes", pod, 8 * GIB if is_full else GIB / 8)


@pytest.fixture(scope="module")
def address(tmp_path_factory):
    lines = (line for story in STORIES for node in (*SATURATED, *CALM) for line in samples_of(story, node))
    with prometheus_with(lines, tmp_path_factory.mktemp("prometheus")) as found:
        yield found


@dataclass
class Descheduler(Process):
    """A process that reads Prometheus as the shipped one does."""

    inventory = Inventory()

    @cached_property
    def reader(self):
        """The reader, which lives as long as the process."""
        return factory.open_signals(self.site.policy, lambda: self.inventory, clock=self.site.clock)

    def _signals(self, _loaded, inventory):
        self.inventory = inventory
        return self.reader


class Trial:
    """One descheduler under the shipped preset. So that ten pods move in one cycle, it evicts under wider limits."""

    def __init__(self, address, story, monkeypatch):
        prometheus = {"url": address, "selector": f'story="{story}"', "timeout": "15s"}
        eviction = {"limits": WIDE, "onlySafeMoves": False}
        policy = policy_with(signals={"prometheus": prometheus}, enforce=["*"], eviction=eviction)
        self.site = Site(policy=policy, place=lambda _: "rest")
        self.site.server.put(*map(raw_node, (*SATURATED, *CALM[4:])))
        for node in SATURATED:
            self.site.add(f"app-{node}", node, "rest", "rest")
        self.error_for = lambda _query: None
        self.seconds_per_round, self.clock_ahead = 0.0, 0.0
        self.queries, self.rounds = [], 0
        self.waited = Counter()  # seconds before retries, by thread
        self._intercept(monkeypatch)
        self.process = Descheduler(self.site, "a")

    def _intercept(self, monkeypatch):
        trial, clock, ask_all = self, self.site.clock, ThreadedQueryRunner.ask

        class Source(PrometheusSource):
            """Fails as the trial says, and has the trial's clock."""

            dated = property(lambda _: DateHeader(clock.now() + trial.clock_ahead, clock.monotonic()))

            def _with_stats(self, query, *others):
                trial.queries.append(query)
                if error := trial.error_for(query):
                    raise error
                return super()._with_stats(query, *others)

        def ask_slowly(runner, queries, ask):
            if queries:
                trial.rounds += 1
                trial.process.pause(trial.seconds_per_round)
            return ask_all(runner, queries, ask)

        monkeypatch.setattr(factory, "PrometheusSource", Source)
        monkeypatch.setattr(
            factory,
            "RetryingSource",
            partial(RetryingSource, pause=lambda seconds: self.waited.update({threading.get_ident(): seconds})),
        )
        monkeypatch.setattr(ThreadedQueryRunner, "ask", ask_slowly)

    def run(self, *, after=0.0):
        """Run a cycle, and return the destination of the move from each overloaded node."""
        self.result = self.process.run(after=after)
        moves = (line for line in self.result.decisions if line.kind is DecisionKind.EVICTED)
        return {line.node: line.destination for line in moves if line.node in SATURATED}

    def refusals(self):
        """Count the last cycle's refusals of overloaded nodes by safety check."""
        refused = (line for line in self.result.decisions if line.kind is DecisionKind.REFUSED)
        return Counter(line.check for line in refused if line.node in SATURATED)


@pytest.fixture
def start(address, monkeypatch):
    with ExitStack() as stack:

        def start_trial(story="steady"):
            monkeypatch.undo()
            trial = Trial(address, story, monkeypatch)
            stack.enter_context(closing(trial.process.reader))
            return trial

        yield start_trial


def test_the_state_stays_acting_while_an_overload_has_yet_to_last(start):
    trial = start("heating")
    states = set()

    while not trial.run(after=30):
        states.add(trial.result.status.state)
        assert trial.result.at < NOW + 400, trial.refusals()  # the samples end there

    assert states == {"acting"}
    assert round(trial.result.at - NOW) == 240  # overloaded from 45 s on


# ---------------------------------------------------------------------- slow answers


@pytest.mark.parametrize("seconds", [3.0, 8.0])
def test_slow_answers_cost_no_move_and_no_second_reading(start, seconds):
    quick = start()
    quick_moves = quick.run()
    slow = start()
    slow.seconds_per_round = seconds

    slow_moves = slow.run()

    assert sorted(quick_moves) == SATURATED
    assert slow_moves == quick_moves
    assert slow.rounds <= quick.rounds + 2  # the newest samples, and the present load
    assert slow.result.status.state == "acting"
    assert seconds == 3.0 or slow.result.duration > slow.site.policy.signals.stale_after


def test_moves_that_two_nodes_cannot_confirm_share_one_second_reading(start, monkeypatch):
    quick = start()
    quick.run()
    trial = start()
    trial.seconds_per_round = 6.0
    monkeypatch.setattr(rechecking, "can_confirm", lambda _: False)  # as for missed objectives

    assert sorted(trial.run()) == SATURATED
    assert trial.rounds <= 2 * quick.rounds + 2


def test_an_old_decision_moves_no_pod_off_a_node_that_has_cooled(start):
    trial = start("sources-cool")
    trial.seconds_per_round = 8.0

    assert sorted(trial.run()) == SATURATED[5:]
    assert trial.refusals().keys() <= {"load-ended", "no-longer-proposed"}


def test_an_old_decision_moves_no_pod_to_a_node_that_has_filled(start):
    trial = start("destinations-fill")
    trial.seconds_per_round = 8.0

    assert trial.run() == {}
    assert trial.refusals() == {"no-longer-proposed": 10}
    assert "calm-00 has risen from 20% to 89% of cpu" in trial.result.decisions[0].message


def test_an_old_decision_moves_nothing_once_prometheus_is_gone(start):
    trial = start()
    trial.seconds_per_round = 8.0
    trial.error_for = lambda _: BUSY if trial.site.clock.monotonic() > 75 else None

    assert trial.run() == {}
    assert trial.refusals() == {"unknown-load": 10}


# ---------------------------------------------------------------------- lost answers


@pytest.mark.parametrize("error", [BUSY, SourceTimedOut("slow")], ids=["503", "timeout"])
@pytest.mark.parametrize("group", range(5))
def test_one_failure_of_any_query_costs_no_move(start, group, error):
    trial = start()
    numbers = {}

    def fail_first_attempt(query):
        is_new = query not in numbers
        return error if numbers.setdefault(query, len(numbers)) % 5 == group and is_new else None

    trial.error_for = fail_first_attempt

    assert sorted(trial.run()) == SATURATED
    assert (trial.result.status.state, trial.result.troubles) == ("acting", {})


@pytest.mark.parametrize("seed", range(3))
def test_a_slow_prometheus_that_loses_one_answer_in_twenty_costs_no_move(start, seed):
    trial = start()
    trial.seconds_per_round = 3.0
    attempts = Counter()

    def fail_by_chance(query):
        attempts[query] += 1
        return BUSY if random.Random(f"{seed} {query.count('(')} {attempts[query]}").random() < 0.05 else None

    trial.error_for = fail_by_chance

    assert sorted(trial.run()) == SATURATED


def failing_for(metric):
    return lambda query: BUSY if metric in query else None


def test_pods_move_for_cpu_while_io_cannot_be_read(start):
    trial = start()
    trial.error_for = failing_for("node_pressure_io")

    assert sorted(trial.run()) == SATURATED
    assert trial.result.status.state == "acting"
    assert "io.age and 1 more" in trial.result.status.cause
    assert "HTTP 503" in trial.result.status.cause


def test_a_node_whose_disks_are_busy_gets_no_pod(start):
    moves = start("disks-busy").run()

    assert sorted(moves) == SATURATED
    assert set(moves.values()).isdisjoint(STALLED)


@pytest.mark.expects_blind("busy")
@pytest.mark.expects_blind("recent pod usage could not be read")
@pytest.mark.parametrize(
    "metric", ["node_cpu_seconds", "node_memory_MemTotal", "container_cpu_usage", "container_memory_working_set"]
)
def test_nothing_moves_while_cpu_or_memory_cannot_be_read(start, metric):
    trial = start()
    trial.error_for = failing_for(metric)

    assert trial.run() == {}
    assert trial.result.status.state == "blind"


@pytest.mark.expects_blind("cannot check for series from other clusters")
def test_a_failed_check_for_other_clusters_does_not_claim_that_there_are_some(start):
    trial = start()
    trial.error_for = failing_for("k8s_cluster_name")

    assert trial.run() == {}
    assert trial.refusals() == {"unknown-load": 10}


@pytest.mark.expects_blind("busy")
@pytest.mark.parametrize("metric", ["node_memory_MemTotal", "container_memory_working_set"])
def test_a_failure_for_a_node_that_is_short_of_memory_stops_no_move_elsewhere(start, metric):
    trial = start("memory-short")
    trial.error_for = lambda query: BUSY if metric in query and re.search(r'=~"[^"]*\bn1\b', query) else None

    assert sorted(trial.run()) == SATURATED
    assert any("memory" in step for step in trial.result.troubles)


def test_a_part_that_keeps_failing_costs_only_its_own_nodes(start, monkeypatch):
    trial = start()
    monkeypatch.setattr(splitting, "_SMALLEST_PART", 200)
    trial.process.reader._source._splitter._part = 200
    monkeypatch.setattr(splitting, "_PART", 200)
    failing = []

    def fail_one_part(query):
        if query.startswith("1 - ") and 'instance=~"' in query and not failing:
            failing.append(query)
        return BUSY if query in failing else None

    trial.error_for = fail_one_part

    assert sorted(trial.run()) == SATURATED
    assert trial.queries.count(failing[0]) == 3
    assert trial.result.status.state == "acting"
    assert "cpu.node" in trial.result.status.cause
    assert not [query for query in trial.queries if "calm-01" in query]  # neither their present nor their past


def test_an_outage_of_two_seconds_costs_no_move(start):
    trial = start()
    first_failure = {}

    def fail_for_two_seconds(query):
        # The queries of a round run in threads of their own, so each keeps its own time.
        waited = trial.waited[threading.get_ident()]
        return BUSY if trial.rounds == 1 and waited - first_failure.setdefault(query, waited) < 2 else None

    trial.error_for = fail_for_two_seconds

    assert sorted(trial.run()) == SATURATED
    assert first_failure


# ---------------------------------------------------------------------- Bayplan's own delay


def delay(trial, monkeypatch, owner, name):
    original = getattr(owner, name)

    def delayed(*args, **keywords):
        result = original(*args, **keywords)
        trial.process.pause(12)
        return result

    monkeypatch.setattr(owner, name, delayed)


@pytest.mark.parametrize(("owner", "name"), [(cycle_signals, "find_objectives"), (ListedClusters, "snapshot")])
def test_a_pause_of_the_descheduler_is_not_blamed_on_the_clock_of_prometheus(start, monkeypatch, owner, name):
    trial = start()
    delay(trial, monkeypatch, owner, name)

    assert sorted(trial.run()) == SATURATED
    assert trial.result.status.state == "acting"


@pytest.mark.expects_blind("the clock of Prometheus")
def test_a_clock_that_is_ahead_still_stops_moves_after_a_pause(start, monkeypatch):
    trial = start()
    trial.clock_ahead = 30.0
    delay(trial, monkeypatch, cycle_signals, "find_objectives")

    assert trial.run() == {}
    assert "the clock of Prometheus is 29 s ahead" in trial.result.status.cause
