"""Poll timing, reading through a child process, and opening and closing signal sources."""

import math
import signal
import threading
from collections.abc import Callable, Iterator
from multiprocessing.connection import Pipe
from typing import Any

import pytest

from extender.replica_state import ReplicaState
from extender.scores import reader_process
from extender.scores.polling import (
    Poller,
    SignalExpirer,
    SignalReadRequest,
    SignalSourceConfig,
    Sources,
    SubprocessSignalReader,
    signal_source_opener,
)
from policies.buoyancy.node_scores import NodeSlacks
from policies.model.buoyancy import Buoyancy
from policies.model.loading import dump
from policies.model.policy import Policy
from policies.model.scope import Selector
from policies.model.signals import Prometheus, ResourceSignal, Signals
from policies.model.slos import Slo
from policies.values.cluster import Node
from policies.values.signals import Confidence, SignalHistory
from simulator.clock import ManualClock
from simulator.kube.server import ApiServer
from sources.runtime import Health, TaskState
from sources.signals.metrics_server_history import KeptUsageReader
from sources.signals.node_copies import NodeChanges
from sources.signals.prometheus.reader import PrometheusReader
from sources.signals.reader import Inventory
from sources.signals.slack import SlackPoller
from tests.builders import GIB, NOW, make_node
from tests.extender.scores.polled import FakeSource, make_memory
from tests.policies.placement.measured import make_history
from tests.sources.http_fake import FOREVER, HttpFake, Reply, serve
from tests.sources.waiting import eventually
from tests.stepping import SteppingEvent


def make_poller(clock: ManualClock) -> tuple[Poller, ReplicaState, FakeSource]:
    memory, source = make_memory(), FakeSource(clock)
    return Poller(memory, Sources(signals=source, slacks=source), clock=clock), memory, source


def test_signals_are_read_every_step(clock: ManualClock) -> None:
    poller, memory, source = make_poller(clock)

    poller.run(SteppingEvent(clock, stop_at=40.0))

    assert source.asked == [0.0, 15.0, 30.0]
    assert memory.scores.ratings.below.keys() == {"n1"}


def test_sources_are_asked_about_a_moment_of_their_own_clock(clock: ManualClock) -> None:
    memory, source = make_memory(), FakeSource(clock)
    sources = Sources(signals=source, slacks=source)

    Poller(memory, sources, clock=clock, asks_at=lambda: clock.now() + 0.7).poll()

    assert memory.scores.readings.history.times[-1] == clock.now() + 0.7


def test_what_was_read_for_a_policy_that_was_replaced_meanwhile_is_dropped(clock: ManualClock) -> None:
    poller, memory, old = make_poller(clock)
    new = FakeSource(clock)
    new.cpu = 0.2

    def replaced(at: float) -> SignalHistory:
        poller.sources = Sources(signals=new)
        poller.hurry()
        return make_history({"n1": {"cpu": 0.95}}, at=at)

    old.latest = replaced  # type: ignore[method-assign]  # the policy changes while this answer is waited for
    poller.poll()
    assert not memory.scores.ratings.below

    poller.run(SteppingEvent(clock, stop_at=0.5))

    assert new.asked == [0.0]
    assert memory.scores.ratings.scores == {"n1": 4}


def test_while_a_pod_sleeps_signals_are_read_every_second(clock: ManualClock) -> None:
    poller, memory, source = make_poller(clock)
    memory.waiting_pods.refuse("u", now=0.0, until=300.0, asleep=True, wakes=300.0)

    poller.run(SteppingEvent(clock, stop_at=3.5))

    assert source.asked == [0.0, 1.0, 2.0, 3.0]


def test_a_replacement_that_is_sent_to_its_node_hurries_no_poll(clock: ManualClock) -> None:
    poller, memory, source = make_poller(clock)
    memory.waiting_pods.refuse("u", now=0.0, until=300.0, asleep=True, wakes=300.0, overloaded=False)

    poller.run(SteppingEvent(clock, stop_at=20.0))

    assert source.asked == [0.0, 15.0]


def test_stepping_reads_as_often_as_the_thread_while_a_pod_sleeps(clock: ManualClock) -> None:
    poller, memory, source = make_poller(clock)
    memory.waiting_pods.refuse("u", now=0.0, until=300.0, asleep=True, wakes=300.0)

    for _ in range(7):
        poller.step()
        clock.advance(0.5)

    assert source.asked == [0.0, 1.0, 2.0, 3.0]


@pytest.mark.parametrize(("takes", "asked"), [(0.4, [0.0, 1.0, 2.0, 3.0]), (1.5, [0.0, 3.0, 6.0, 9.0])])
def test_a_slow_source_is_asked_for_half_of_the_time_at_most(
    clock: ManualClock, takes: float, asked: list[float]
) -> None:
    poller, memory, source = make_poller(clock)
    memory.waiting_pods.refuse("u", now=0.0, until=300.0, asleep=True, wakes=300.0)
    source.takes = takes

    poller.run(SteppingEvent(clock, stop_at=10.0))

    assert source.asked[:4] == pytest.approx(asked)


def test_one_slow_poll_does_not_delay_the_next_while_pods_sleep(clock: ManualClock) -> None:
    poller, memory, source = make_poller(clock)
    source.takes = 3.0  # the first one starts the child that reads
    poller.poll()
    source.takes = 0.1
    memory.waiting_pods.refuse("u", now=clock.monotonic(), until=300.0, asleep=True, wakes=300.0)

    poller.run(SteppingEvent(clock, stop_at=9.5))

    assert source.asked == pytest.approx([0.0, 6.0, 7.0, 8.0, 9.0])


def test_values_become_stale_in_time_although_a_poll_hangs(clock: ManualClock) -> None:
    poller, memory, _source = make_poller(clock)
    poller.poll()
    ager = SignalExpirer(memory, clock=clock)

    ager.run(SteppingEvent(clock, stop_at=49.9))
    assert memory.scores.ratings.below.keys() == {"n1"}

    ager.run(SteppingEvent(clock, stop_at=50.2))
    standing = memory.scores.standing("n1")
    assert standing is not None
    assert standing.confidence is Confidence.UNKNOWN


def test_what_has_become_stale_is_not_computed_again_and_again(clock: ManualClock) -> None:
    poller, memory, _source = make_poller(clock)
    poller.poll()
    clock.advance(50.5)

    SignalExpirer(memory, clock=clock).step()

    assert memory.scores.expires() == math.inf
    assert SignalExpirer(memory, clock=clock).pause() == 1.0


def test_the_moment_at_which_a_value_becomes_stale_is_not_slept_through(clock: ManualClock) -> None:
    poller, memory, _source = make_poller(clock)
    poller.poll()
    clock.advance(49.7)

    assert SignalExpirer(memory, clock=clock).pause() == pytest.approx(0.3)


def test_slack_comes_from_whoever_folds_it(clock: ManualClock) -> None:
    poller, memory, source = make_poller(clock)
    source.cpu, source.slack = 0.2, NodeSlacks(any={"n1": -0.3}, verified={"n1": -0.3})

    poller.poll()

    assert memory.scores.ratings.scores == {"n1": 0}
    assert memory.scores.ratings.below == {}


def test_a_changed_policy_is_polled_for_at_once(clock: ManualClock) -> None:
    poller, _memory, source = make_poller(clock)
    poller.poll()
    clock.advance(1.0)

    poller.hurry()
    poller.run(SteppingEvent(clock, stop_at=2.0))

    assert source.asked == [0.0, 1.0]


def test_it_ends_when_told_to(clock: ManualClock) -> None:
    poller, _memory, source = make_poller(clock)
    stop = threading.Event()
    stop.set()

    poller.run(stop)

    assert source.asked == []


QUERY = "/api/v1/query"


def vector(**by_instance: float) -> Reply:
    result = [{"metric": {"instance": name}, "value": [NOW, str(value)]} for name, value in by_instance.items()]
    return Reply(body={"status": "success", "data": {"resultType": "vector", "result": result}})


class Scene:
    """A reading of one signal without an age, from a fake Prometheus."""

    def __init__(self, fake: HttpFake) -> None:
        self.fake = fake
        self.nodes: dict[str, Node] = {"n1": make_node("n1"), "n2": make_node("n2", addresses=("n2.example",))}
        signals = Signals(
            prometheus=Prometheus(url=fake.url, timeout=FOREVER), resources={"cpu": ResourceSignal(node="use")}
        )
        self.policy = Policy(api_version="bayplan.dev/v1alpha1", kind="Policy", enforce=("*",), signals=signals)
        self.reading = SubprocessSignalReader(self.policy, lambda: Inventory(nodes=self.nodes))

    def values(self, at: float = NOW) -> dict[str, float | None]:
        """Return what is read of each known node."""
        grid: Any = self.reading.latest(at).resources["cpu"].node
        return {name: grid.newest(name) for name in self.nodes}


@pytest.fixture
def scene() -> Iterator[Scene]:
    with serve(HttpFake()) as fake:
        made = Scene(fake)
        yield made
        made.reading.close()


@pytest.mark.slow
def test_a_trouble_is_logged_once_by_the_parent_and_its_end_too(
    scene: Scene, caplog: pytest.LogCaptureFixture, capfd: pytest.CaptureFixture[str]
) -> None:
    refused = Reply(status=422, body={"status": "error", "errorType": "execution", "error": "many-to-many"})
    scene.fake.script(QUERY, refused, refused, vector(n1=0.5))
    caplog.set_level("INFO")

    for _ in range(3):
        scene.reading.latest(NOW)

    lines = [record.getMessage() for record in caplog.records]
    assert [line.partition(":")[0] for line in lines] == ["signal cpu.node", "signal cpu.node"]
    assert "many-to-many" in lines[0]
    assert lines[1] == "signal cpu.node: usable again"
    assert capfd.readouterr().err == ""


@pytest.mark.slow
def test_values_are_read_by_name_and_by_address(scene: Scene) -> None:
    scene.fake.script(QUERY, vector(**{"n1": 0.5, "n2.example": 0.25, "stranger": 0.9}))

    assert scene.values() == {"n1": 0.5, "n2": 0.25}


@pytest.mark.slow
def test_nodes_that_come_later_are_read_too(scene: Scene) -> None:
    scene.fake.script(QUERY, vector(n1=0.5, n3=0.75))
    scene.values()

    scene.nodes = {"n3": make_node("n3")}

    assert scene.values() == {"n3": 0.75}


@pytest.mark.slow
def test_memory_is_a_share_of_what_a_node_can_allocate_now(scene: Scene) -> None:
    memory = {"memory": ResourceSignal(node="bytes", node_per="allocatable")}
    signals = scene.policy.signals.model_copy(update={"resources": memory})
    policy = scene.policy.model_copy(update={"signals": signals})
    scene.reading = SubprocessSignalReader(policy, lambda: Inventory(nodes=scene.nodes))
    scene.fake.script(QUERY, vector(n1=2 * GIB, n2=2 * GIB))

    before = scene.reading.latest(NOW).resources["memory"].node
    scene.nodes["n1"] = make_node("n1", memory=4 * GIB)
    after = scene.reading.latest(NOW).resources["memory"].node

    assert (before.newest("n1"), after.newest("n1"), after.newest("n2")) == (0.25, 0.5, 0.25)


@pytest.mark.slow
def test_a_failing_query_is_told_and_not_raised(scene: Scene) -> None:
    scene.fake.script(QUERY, Reply(status=503, body=b"down"))

    history = scene.reading.latest(NOW)

    assert history.resources["cpu"].node.objects == ()
    assert "503" in history.failures["cpu.node"]


@pytest.mark.slow
def test_a_child_that_died_is_replaced(scene: Scene) -> None:
    scene.fake.script(QUERY, vector(n1=0.5))
    scene.values()
    child = scene.reading._worker
    assert child is not None

    child._process.kill()
    child._process.wait()
    missed = scene.reading.latest(NOW)

    assert missed.failures["reading"].startswith("the worker failed and will be restarted")
    assert missed.times.tolist() == [NOW]
    assert scene.values()["n1"] == 0.5


@pytest.mark.slow
def test_a_child_that_is_late_is_ended(scene: Scene) -> None:
    scene.fake.script(QUERY, vector(n1=0.5))
    scene.values()
    scene.fake.script(QUERY, Reply(wait=FOREVER))
    scene.reading._timeout = 0.1

    missed = scene.reading.latest(NOW)

    assert missed.failures["reading"].endswith("no reply within 0.1 s")
    assert scene.reading._worker is None


@pytest.mark.slow
def test_once_closed_the_child_is_gone_and_nothing_is_read(scene: Scene) -> None:
    scene.fake.script(QUERY, vector(n1=0.5))
    scene.values()
    child = scene.reading._worker
    assert child is not None
    child._process.send_signal(signal.SIGSTOP)  # it will never end by itself

    scene.reading.close()

    assert child._process.poll() is not None
    assert scene.reading.latest(NOW).failures == {"reading": "the signal reader is closed"}


@pytest.mark.slow
def test_closing_waits_for_no_answer_that_is_late(scene: Scene, caplog: pytest.LogCaptureFixture) -> None:
    scene.fake.script(QUERY, vector(n1=0.5))
    scene.values()
    asked = len(scene.fake.asked)
    scene.fake.script(QUERY, Reply(wait=FOREVER))
    waiting = threading.Thread(target=scene.reading.latest, args=(NOW,), daemon=True)
    waiting.start()
    eventually(lambda: len(scene.fake.asked) > asked)

    scene.reading.close()
    waiting.join()

    assert not caplog.records


@pytest.mark.slow
def test_the_child_answers_until_its_line_is_closed(scene: Scene) -> None:
    scene.fake.script(QUERY, vector(n1=0.5))
    nodes = {"n1": Node(name="n1")}
    ours, theirs = Pipe()
    child = threading.Thread(target=reader_process.serve, args=(theirs,))
    child.start()

    ours.send(dump(scene.policy))
    ours.send(SignalReadRequest(NOW, NodeChanges.between({}, nodes)))
    first = ours.recv()
    ours.send(SignalReadRequest(NOW, NodeChanges.between(nodes, nodes)))
    second = ours.recv()
    ours.close()
    child.join(20)

    assert first.resources["cpu"].node.newest("n1") == second.resources["cpu"].node.newest("n1") == 0.5
    assert not child.is_alive()


SLO = Slo(name="p99", selector=Selector(), indicator="q", at_most=0.25)
Open = Callable[..., Sources]


@pytest.fixture
def health() -> Health:
    return Health()


@pytest.fixture
def open_sources(clock: ManualClock, health: Health) -> Open:
    def run(**sections: object) -> Sources:
        policy = Policy(api_version="bayplan.dev/v1alpha1", kind="Policy", enforce=("*",), **sections)
        opening = SignalSourceConfig(policy=policy, inventory=Inventory, pods=list, health=health, clock=clock)
        return signal_source_opener(ApiServer(clock))(opening)

    return run


def test_prometheus_is_read_apart_and_without_objectives_nothing_is_folded(open_sources: Open) -> None:
    sources = open_sources(signals=Signals(resources={"cpu": ResourceSignal(node="q")}))

    assert isinstance(sources.signals, SubprocessSignalReader)
    assert sources.slacks is None
    assert sources.troubles() == {}
    sources.close()


def test_slack_is_read_beside_another_source_of_load(open_sources: Open, monkeypatch: pytest.MonkeyPatch) -> None:
    signals = Signals(source="metrics-server")
    polling = threading.Event()
    monkeypatch.setattr("sources.runtime.supervise", lambda *_, **__: polling.set())

    sources = open_sources(signals=signals, slos=(Slo(name="p99", selector={}, indicator="q", at_most=1),))

    assert polling.wait(10)
    assert sources.slacks is not None
    sources.close()


def test_where_nothing_is_measured_no_child_reads(open_sources: Open) -> None:
    sources = open_sources()

    assert isinstance(sources.signals, PrometheusReader)
    assert sources.signals.latest(1.0).resources == {}
    sources.close()


@pytest.mark.slow
def test_with_objectives_slacks_are_folded_until_the_sources_are_closed(open_sources: Open, health: Health) -> None:
    sources = open_sources(slos=(SLO,))
    eventually(lambda: "slacks" in health.tasks())

    sources.close()

    assert isinstance(sources.slacks, SlackPoller)
    eventually(lambda: health.tasks()["slacks"].state is TaskState.STOPPED)


def test_slacks_that_no_score_takes_in_are_not_folded(open_sources: Open) -> None:
    sources = open_sources(slos=(SLO,), buoyancy=Buoyancy(include_slack="off"))

    assert sources.slacks is None
    sources.close()


def test_metrics_server_is_read_through_the_api(open_sources: Open) -> None:
    sources = open_sources(signals=Signals(source="metrics-server"))

    assert isinstance(sources.signals, KeptUsageReader)
    sources.close()
