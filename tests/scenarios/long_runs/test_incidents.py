"""Incidents fail the long runs and the experiments, and a start without history is none."""

from collections import Counter
from contextlib import closing
from functools import partial
from types import SimpleNamespace

import pytest

from controlplane.incidents.collecting import IncidentError, report
from controlplane.incidents.kinds import Incident, IncidentKind
from descheduler.cycle import status
from evaluation.behaviour import __main__ as behaviour
from evaluation.crashes import __main__ as crashes
from evaluation.crashes.runs import run as run_crashes
from evaluation.differential import __main__ as differential
from evaluation.experiments import Experiment, ExperimentRun
from evaluation.gains import __main__ as gains
from evaluation.incidents import watching
from evaluation.runner import run_piece
from evaluation.seeds import play_seeds
from evaluation.soak import __main__ as soak
from evaluation.spread import __main__ as spread
from evaluation.stage import Stage
from tests.planted_incidents import crashing_cycles, play_with_crash_in_seed_2, run_services

CRASH = "traceback: the cycle failed: RuntimeError: planted"
GROWING = "no-history: not enough history"
NO_FINDINGS = SimpleNamespace(findings=(), exceptions=(), counts=Counter(), scene=SimpleNamespace(seed=1), story=())


def causes_during(run):
    with watching() as collector:
        run()
        return {incident.cause for incident in collector.take()}


@pytest.mark.slow
@pytest.mark.parametrize(
    ("source", "seconds", "expected"),
    [("metrics-server", 240, set()), ("metrics-server", 420, {GROWING}), ("prometheus", 20, {GROWING})],
)
def test_only_a_process_that_builds_its_history_may_lack_it_at_first(monkeypatch, source, seconds, expected):
    monkeypatch.setattr(status, "_blind_spots", lambda _: iter([GROWING]))

    assert causes_during(partial(run_services, source=source, seconds=seconds)) == expected


@pytest.mark.slow
def test_a_worker_process_returns_the_incidents_of_each_seed():
    played = play_seeds(play_with_crash_in_seed_2, range(1, 4), jobs=1, log=False)

    incidents = {seed: incidents[:1] for seed, _, incidents in played}

    assert incidents == {1: [], 2: [CRASH], 3: []}


@pytest.mark.parametrize("command", [crashes, differential, gains, soak, spread])
@pytest.mark.parametrize(("incidents", "code"), [([], 0), ([CRASH], 1)])
def test_a_long_run_fails_for_an_incident_alone(monkeypatch, capsys, command, incidents, code):
    result = [] if command is gains else NO_FINDINGS
    monkeypatch.setattr(command, "play_seeds", lambda *_, **__: [(1, result, incidents)])
    monkeypatch.setattr(spread, "summarise", lambda _: "")

    assert command.main([]) == code
    assert capsys.readouterr().out.count(CRASH) == len(incidents)


@pytest.mark.slow
def test_recording_behaviour_fails_for_an_incident(monkeypatch, tmp_path, capsys):
    monkeypatch.setattr("logging.disable", lambda *_: None)  # the command would switch it off for later tests

    with crashing_cycles():
        code = behaviour.main([str(tmp_path), "--seeds", "0"])

    assert code == 1
    assert f"seed 0: {CRASH}" in capsys.readouterr().out


@pytest.mark.slow
def test_a_killed_descheduler_does_not_explain_a_bug():
    with crashing_cycles(TypeError("a bug")):
        causes = causes_during(partial(run_crashes, 2))

    assert "the cycle failed: TypeError: a bug" in causes


@pytest.mark.slow
def test_an_experiment_with_an_incident_saves_no_figures(tmp_path):
    runs = [ExperimentRun(settings={}, seed=2)]
    experiment = Experiment(name="planted", runs=runs, measure=lambda run: {"x": play_with_crash_in_seed_2(run.seed)})

    with pytest.raises(IncidentError, match=CRASH):
        run_piece([experiment], tmp_path, seconds=1, say=print)

    assert list(tmp_path.iterdir()) == []


@pytest.mark.slow
def test_lost_samples_explain_only_missing_samples_and_only_for_a_while():
    def report_at(stage, second, cause):
        stage.clock.advance(second - stage.clock.monotonic())
        report(Incident(IncidentKind.BLIND, cause))

    def run():
        with closing(Stage(1)) as stage:
            stage.lose_scrapes("n1", 120)
            report_at(stage, 60, "half of the Ready nodes have fresh signals during the outage")
            report_at(stage, 90, "pods could not be read")
            report_at(stage, 400, "half of the Ready nodes have fresh signals long after it")

    assert causes_during(run) == {"pods could not be read", "half of the Ready nodes have fresh signals long after it"}
