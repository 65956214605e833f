"""`bayplan demo`: what it says comes true, and is the same each time."""

import importlib.util
import re
from contextlib import closing
from pathlib import Path

import pytest
from click.testing import CliRunner
from rich.console import Console

from bayplan.cli import main
from bayplan.demo import render_progress
from bayplan.exits import Exit
from simulator.story import scenario
from simulator.story.observations import GroundTruth
from simulator.story.results import scenario_assertions
from simulator.story.run import ScenarioRun
from simulator.trials.comparison import format_elapsed
from tests.pages import recording_in


def words_of(line):
    """Leave out figures and generated names, which depend on the solver's choice among equal plans."""
    return " ".join(re.sub(r"\+ \d+% pressure|\S*\d\S*", "", line).split())


def readme_sample():
    (sample,) = re.findall(r"(?s)```text\n(.*?)```", (Path(__file__).parents[2] / "README.md").read_text())
    return [words_of(line) for line in sample.splitlines()]


def check_page_tells_the_same(run, printed):
    """Each printed step of a move or a plan is on the page, with the same time and the same reason."""
    rows = [version["row"] for version in (*run["moves"], *run["plans"])]
    shown = [(format_elapsed(row["at"] - run["start"]), row["kind"], row["reason"]) for row in rows]
    for words, kind in {"surge started:": "surging", "its replacement": "moved", "plan:": "plan"}.items():
        lines = re.findall(rf"(\d+:\d\d) +{words} (.*)", printed)
        assert lines
        for time, text in lines:
            reasons = [reason for *entry, reason in shown if entry == [time, kind]]
            assert reasons, f"{time} {words}"
            assert kind != "surging" or text.endswith(tuple(reasons))


def test_a_terminal_shows_each_nodes_pods_and_demand():
    moment = GroundTruth(at=60, waiting=("big",), demand={"node-1": 0.5}, pods={"node-1": 7}, slowest=0.2, free=1)
    terminal = Console(width=100, record=True)

    terminal.print(render_progress("title", moment, ["an event"], height=40))

    assert re.search(r"node-1 +7 .*50%", terminal.export_text())


@pytest.mark.timeout(600)
def test_every_claim_comes_true_and_the_story_is_the_same_twice(tmp_path, caplog):
    file = tmp_path / "demo.svg"
    result = CliRunner().invoke(main, ["demo", "--picture", str(file), "--html", str(tmp_path / "demo.html")])
    assert result.exit_code == Exit.OK, result.output
    assert len(re.findall(r"^true  ", result.output, re.MULTILINE)) == 8
    assert "FALSE" not in result.output
    assert re.search(
        r"the preset recommended-v2, except for enforce: \[shop\]; scope.schedulerNames[^;\n]*\n", result.output
    )
    assert "signals.resources" not in result.output
    assert "is dropped" not in caplog.text + result.output
    assert file.read_text().startswith("<svg")
    runs = recording_in(tmp_path / "demo.html")["runs"]
    check_page_tells_the_same(runs[0], result.output)
    ends = [run["summaries"][-1] for run in runs]
    assert [(end["pending"], end["evicted"] > 0, end["load"] <= 0.9, end["missed"]) for end in ends] == [
        (0, True, True, 0),
        (4, False, False, 1),
    ]
    (row,) = re.findall(r"CPU usage at the end +(\d+)% \+ \d+% pressure +(\d+)%", result.output)
    assert [*map(int, row)] == [int(100 * end["use"] + 0.5) for end in reversed(ends)]
    printed = {*map(words_of, result.output.splitlines())}
    assert [line for line in readme_sample() if line not in printed] == [], "run `make demo`, and copy its lines"
    again, told = ScenarioRun(scenario.demo_policy()), []
    for frame in again.tell():
        told += (line for _, line in frame.news)
        if any("plan Completed" in line for line in told):
            break
    again.close()
    assert len(told) >= 5
    assert all(line in result.output for line in told)


@pytest.mark.slow
@pytest.mark.timeout(600)
@pytest.mark.parametrize("seed", [2, 3, 4, 5])
def test_the_claims_hold_on_other_seeds(seed):
    runs = ScenarioRun(None, seed), ScenarioRun(scenario.demo_policy(), seed)
    for run in runs:
        with closing(run):
            news = [line for frame in run.tell() for _, line in frame.news]

    assert [one.sentence for one in scenario_assertions(*runs) if not one.true] == [], "\n".join(news)


@pytest.mark.parametrize("flag", ["--html", "--picture"])
def test_a_missing_folder_is_refused_before_the_run(tmp_path, flag):
    result = CliRunner().invoke(main, ["demo", flag, str(tmp_path / "no/file")])
    assert result.exit_code == Exit.USAGE
    assert "is not a writable folder" in result.output


@pytest.mark.slow
def test_a_false_claim_ends_with_1(monkeypatch):
    monkeypatch.setattr("bayplan.demo.ScenarioRun", lambda _: ScenarioRun(None))  # kube-scheduler is alone in both runs
    result = CliRunner().invoke(main, ["demo"])
    assert result.exit_code == 1
    assert "FALSE" in result.output


def test_without_the_solver_one_line_says_what_to_install(monkeypatch):
    monkeypatch.setattr(importlib.util, "find_spec", lambda _: None)
    result = CliRunner().invoke(main, ["demo"])
    assert result.exit_code == Exit.USAGE
    assert result.output.count("\n") == 1
    assert "pipx inject bayplan 'ortools" in result.output
