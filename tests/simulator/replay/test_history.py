"""The workloads' history in the simulated Prometheus, in recordings and in replays."""

import numpy as np
import pytest

from policies.buoyancy.expected_use import history_times
from simulator.clock import ManualClock
from simulator.kube.server import ApiServer
from simulator.loads import DemandModel
from simulator.prometheus import Scraper, SimulatedScrape, simulated_reader
from simulator.replay.trial import ReplayTrial
from sources.signals.reader import Inventory
from tests import recordings
from tests.builders import NOW

POLICY = recordings.policy(signals={"resources": {"cpu": {"workload": "workload_sum", "history": "workload_mean"}}})
VALUES = recordings.VALUES | {"workload_sum": {"web": 2.8}, "workload_mean": {"web": 0.9}}


def history_of_web(scraper, clock):
    reader = simulated_reader(POLICY, scraper, lambda: Inventory(nodes=recordings.cluster().nodes), clock)
    return reader.use_history("cpu", clock.now()).of(["default/web"])[0]


def test_simulated_prometheus_remembers_a_day(monkeypatch):
    def measure(_scraper, now):
        return SimulatedScrape(at=now, values={"cpu.history": {"default/web": now}}, places={})

    monkeypatch.setattr(Scraper, "measure", measure)
    clock = ManualClock(NOW + 7)
    scraper = Scraper(server=ApiServer(clock), loads=DemandModel(), interval=30.0)

    clock.advance(26 * 3600 + 100)

    assert history_of_web(scraper, clock) == pytest.approx(history_times(clock.now()), abs=30)
    assert len(scraper.archive) < 300


def test_replay_has_the_history_of_the_day_before_and_of_the_recording_itself(tmp_path):
    states = [recordings.cluster()] * 22
    recording = recordings.record(tmp_path / "recording", *states, policies=[POLICY], values=VALUES)
    trial = ReplayTrial(recording, POLICY)

    first = history_of_web(trial.cluster.scraper, trial.cluster.clock)
    trial.cluster.clock.jump(recording.end - trial.cluster.clock.now())
    last = history_of_web(trial.cluster.scraper, trial.cluster.clock)

    assert np.all(first == 0.9)
    assert np.all(last == 0.9)
    assert not [*trial.warnings()]
