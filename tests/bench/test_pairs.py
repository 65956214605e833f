"""A pair runs a row for two versions in step, and compares their costs and decisions."""

import os
import sys
import textwrap
from importlib.util import module_from_spec, spec_from_file_location
from pathlib import Path

import pytest

from bench import __main__ as command
from bench import metering, publishing, setup
from bench.moves import Move, processor_between
from bench.pairs import comparing, running
from bench.pairs.comparing import Reports
from bench.pairs.running import Pair, PairedRow
from bench.pairs.side import Decisions, Figure
from bench.pairs.versions import PairError, Version
from bench.publishing import BenchRun


def reports(*reported):
    collected = Reports()
    for report in reported:
        collected.add(report)
    return collected


def test_a_figure_is_the_median_of_its_values_and_the_ratio_is_new_over_old():
    old = reports(*(Figure("a run, s", seconds) for seconds in (2.0, 90.0, 4.0)))
    new = reports(*(Figure("a run, s", seconds) for seconds in (1.0, 2.0, 3.0)))

    figure, decisions = comparing.compare("cycle", old, new)

    assert figure.cells == ("a run, s", "4", "2", "0.50")
    assert figure.remarks == "old 2 to 90 (3 values); new 1 to 3 (3 values)"
    assert decisions.cells == ("decisions", "", "", "not compared")


def test_a_cost_of_zero_gives_no_ratio():
    figure, _ = comparing.compare("idle", reports(Figure("writes", 0.0)), reports(Figure("writes", 3.0)))

    assert figure.cells == ("writes", "0", "3", "none")


@pytest.mark.parametrize(
    ("old", "new", "outcome", "remarks"),
    [
        ("ab", "ba", "the same", ""),
        ("ab", "ac", "**differ**: 1 in common", "only old: b; only new: c"),
        ("ab", "", "**differ**: 0 in common", "only old: a, b; only new: none"),
        ("", "", "**none to compare**", ""),
    ],
)
def test_decisions_are_the_same_only_if_there_are_some_and_all_agree(old, new, outcome, remarks):
    sides = (reports(Decisions("moves", frozenset(choices))) for choices in (old, new))

    (line,) = comparing.compare("cycle", *sides)

    assert (line.cells[-1], line.remarks) == (outcome, remarks)


def test_every_row_can_be_paired():
    assert set(command.PAIRED) == set(command.ROWS)


@pytest.mark.parametrize(
    ("words", "message"),
    [
        (["--beside=HEAD"], "name the rows to compare"),
        (["scale", "--nodes=500"], "--nodes needs --beside"),
        (["cycle", "--beside=HEAD", "--nodes=500"], "and one of the rows filter, "),
        (["scale", "--beside=HEAD", "--nodes=5"], "expected at least 100 nodes, got 5"),
    ],
)
def test_wrong_options_are_explained(words, message, capsys):
    with pytest.raises(SystemExit):
        command.main(words)

    assert message in capsys.readouterr().err


def test_an_unknown_commit_is_explained(capsys):
    assert command.main(["cycle", "--beside=no-such-commit"]) == 1
    assert "expected a commit of this checkout, got 'no-such-commit'" in capsys.readouterr().err


def test_a_pair_is_published_once_and_outlasts_other_rows(tmp_path, monkeypatch):
    monkeypatch.setattr(publishing, "DATA", tmp_path / "data.json")
    (tmp_path / "page.md").write_text(publishing.PAGE.read_text())
    monkeypatch.setattr(publishing, "PAGE", tmp_path / "page.md")
    facts = {"commit": "bbbb", "machine": "small", "versions": "Python with PGO"}
    lines = [*comparing.compare("cycle", reports(Figure("a cycle, s", 2.0)), reports(Figure("a cycle, s", 1.0)))]
    pair = BenchRun(facts | {"beside": "aaaa", "policy": "the preset `recommended-v2`"}, lines)

    publishing.publish({"cycle beside aaaa": pair}, order=["cycle"])
    publishing.publish({"cycle": BenchRun(facts, [])}, order=["cycle"])

    page = publishing.listing(publishing.read())
    assert "**`cycle`**: bbbb (new) and aaaa (old), with the preset `recommended-v2`." in page
    assert page.count("| a cycle, s | 2 | 1 | 0.50 |\n") == 1
    assert "Python with PGO (bbbb)" in page


def test_a_move_costs_the_processor_time_from_one_record_to_the_next():
    moves = [Move(pod="web", destination="node", processor=seconds) for seconds in (10.0, 10.5, 12.0)]

    assert processor_between(moves) == [0.5, 1.5]


def test_the_exact_processor_time_agrees_with_the_kernels_ticks():
    assert metering.exact_processor_time(os.getpid()) == pytest.approx(metering.processor_time(os.getpid()), abs=0.2)


def test_a_command_is_not_charged_for_waiting():
    run = metering.run_command(["sh", "-c", "sleep 0.1; echo $WORD"], environment={"WORD": "done"})

    assert run.output == b"done\n"
    assert run.processor < 0.1 <= run.seconds


@pytest.fixture
def measure_pair(tmp_path, monkeypatch):
    """Return a function that runs a pair, in two real processes, for a row with the given body."""
    monkeypatch.setattr(setup, "ensure_go_programs", lambda: None)
    monkeypatch.setattr(running, "_TOOLS", f"{running._TOOLS}:{tmp_path}")
    monkeypatch.chdir(tmp_path)
    both = Version(tree=tmp_path, python=Path(sys.executable))

    def measure(body):
        file = tmp_path / "made_up_row.py"
        file.write_text("def measure(stage, wanted):\n" + textwrap.indent(textwrap.dedent(body), "    "))
        spec = spec_from_file_location(file.stem, file)
        row = module_from_spec(spec)
        spec.loader.exec_module(row)
        return Pair(old=both, new=both, seed=7, core=0).measure("made-up", PairedRow(row.measure))

    return measure


@pytest.mark.slow
def test_the_sides_take_turns_and_report_separately(measure_pair):
    old, new = measure_pair("""
        import pathlib, time
        with stage.side.in_turn("a step"):
            time.sleep(0.2 * stage.side.goes_first)
            stage.side.report("came second", pathlib.Path("was-here").exists())
            pathlib.Path("was-here").touch()
        stage.side.report_decisions("inputs", [str(stage.seed), *wanted])
    """)

    assert (old.figures, new.figures) == ({"came second": [0]}, {"came second": [1]})
    assert old.decisions == new.decisions == {"inputs": {"7", "made-up"}}


@pytest.mark.slow
def test_a_side_that_fails_does_not_leave_the_other_waiting(measure_pair):
    with pytest.raises(PairError, match="the old version could not run this row"):
        measure_pair("""
            assert not stage.side.goes_first
            stage.side.meet("a step")
        """)
