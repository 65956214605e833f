"""The runner, its files, intervals and pages, on an experiment that costs nothing."""

import subprocess
from dataclasses import replace

import pytest
from click.testing import CliRunner

from evaluation import __main__ as command
from evaluation import pages, runner
from evaluation.experiments import RESULTS, Experiment, ExperimentRun, ResultSet, as_stored, load
from evaluation.intervals import mean_interval, paired
from simulator.clock import ManualClock

RUNS = [ExperimentRun(settings={"gain": gain}, seed=seed, cost=60) for seed in (1, 2, 3) for gain in (0, 2)]
SUMS = Experiment(
    name="sums",
    runs=RUNS,
    measure=lambda run: {"sum": run.seed * 10 + run.settings["gain"], "third": 1 / 3, "no": None},
)


def piece(folder, seconds):
    clock = ManualClock()
    return runner.run_piece([SUMS], folder, seconds=seconds, say=lambda _: clock.advance(100), clock=clock.monotonic)


@pytest.fixture
def evaluate(tmp_path, monkeypatch):
    (tmp_path / "results.md").write_text("It is <!-- mean -->old<!-- /mean -->.\n")
    study = pages.Study(
        experiments=[SUMS, replace(SUMS, name="more", optional=True)],
        blocks=lambda results: {"mean": f"{mean_interval(results['sums'].values('sum')):.0f}"},
    )
    monkeypatch.setattr(command, "STUDIES", [study])
    monkeypatch.setattr(command, "RESULTS", tmp_path / "results")
    monkeypatch.setattr(pages, "FOLDER", tmp_path)
    monkeypatch.setattr(pages, "TABLES", tmp_path / "results" / "tables")
    return lambda *arguments: CliRunner().invoke(command.main, arguments)


def test_a_piece_ends_before_its_limit_and_the_next_resumes(tmp_path):
    assert [piece(tmp_path, seconds) for seconds in (399, 0, 1800, 1800)] == [3, 1, 2, 0]
    assert load(SUMS, tmp_path).values("sum") == [10, 12, 20, 22, 30, 32]


def test_results_keep_figures_seed_and_environment(tmp_path):
    piece(tmp_path, 0)

    [result] = load(SUMS, tmp_path)
    assert result.run == RUNS[0]
    assert result.figures == as_stored(SUMS.measure(RUNS[0])) == {"sum": 10, "third": 0.333333, "no": None}
    assert set(result.environment) == {"date", "commit", "machine", "versions"}


def test_an_unfinished_seed_is_left_out_and_the_rest_is_estimated(tmp_path):
    piece(tmp_path, 300)

    results = load(SUMS, tmp_path)
    assert results.whole().values("sum") == [10, 12]
    assert ResultSet([replace(one, seconds=5) for one in results], results.remaining).seconds_left() == 15


def test_pairing_removes_what_the_seed_contributes(tmp_path):
    piece(tmp_path, 500)

    results = load(SUMS, tmp_path)
    assert f"{paired(results.where(gain=2), results.where(gain=0), 'sum'):+.1f}" == "+2.0 ± 0.0"
    assert f"{paired(results.where(gain=2), results.where(gain=0), 'no'):+.1f}" == "n/a"
    with pytest.raises(ValueError, match="several runs have the same seed"):
        paired(results, results, "sum")


@pytest.mark.parametrize(("count", "quantile"), [(2, 12.706), (8, 2.365), (20, 2.093), (60, 2.001)])
def test_intervals_follow_students_t(count, quantile):
    assert mean_interval([-1, 1] * (count // 2)).margin == pytest.approx(quantile / (count - 1) ** 0.5, rel=1e-3)


def test_the_command_says_how_long_it_takes_runs_and_writes_the_page(evaluate, tmp_path):
    assert "The rest takes about 12.0 min" in evaluate("--status", "--all").output
    assert evaluate().output.endswith("sums: 6 of 6 runs\nNothing is left to run.\n")
    assert (tmp_path / "results.md").read_text() == "It is <!-- mean -->21 ± 9<!-- /mean -->.\n"
    assert "\n`more`,0 of 6," in (tmp_path / "results" / "tables" / "runs.csv").read_text()


def test_a_sample_of_seeds_counts_towards_the_whole(evaluate):
    evaluate("--seeds", "2")

    assert "sums: 4 of 6 runs" in evaluate("--status").output


def test_each_piece_can_be_committed(evaluate, tmp_path):
    git = ["git", "-C", tmp_path]
    for arguments in (["init", "-q"], ["config", "user.name", "test"], ["config", "user.email", "test@test.invalid"]):
        subprocess.run([*git, *arguments], check=True)

    assert evaluate("m*", "--minutes", "0", "--pieces", "2", "--commit").exit_code == 0
    assert subprocess.check_output([*git, "rev-list", "--count", "HEAD"]) == b"2\n"
    assert subprocess.check_output([*git, "status", "--porcelain"]) == b""


def test_errors_name_their_place(evaluate, tmp_path):
    evaluate()
    file = tmp_path / "results" / "sums.csv"
    file.write_text(file.read_text().replace(",12,", ",twelve,"))

    assert "sums.csv, line 3: could not convert string to float: 'twelve'" in evaluate().output
    assert "no experiment matches less; available: sums, more" in evaluate("less").output


def test_an_excerpt_has_the_named_rows_and_columns_under_their_new_labels():
    whole = pages.table(["variant", "seeds", "gain"], [["stock", 3, 0], ["ours", 3, 7]])

    part = pages.excerpt(whole, rows={"ours": "Bayplan", "not run": "later"}, columns={"gain": "gain, %"})

    assert part == pages.table(["", "gain, %"], [["Bayplan", 7]])


def test_pages_can_be_written_before_anything_has_run(tmp_path):
    written = pages.render(command.STUDIES, pages.load_all(command.STUDIES, tmp_path))

    assert "<!-- nodes-saved -->n/a" in written[pages.FOLDER / "results.md"]


def test_committed_pages_and_tables_show_the_committed_results():
    for page, text in pages.render(command.STUDIES, pages.load_all(command.STUDIES, RESULTS)).items():
        assert page.read_text() == text, "make evaluate ARGS=--report"
