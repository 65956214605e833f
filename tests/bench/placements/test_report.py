"""A run updates its own rows of the data file, and the page is generated from that file."""

import shutil
from dataclasses import replace

import pytest

from bench import pages
from bench.placements import report, sheets, tables
from bench.placements.lab import NOTHING, Lab, Setup
from bench.results import BenchResult

PUBLISHED = sheets.read(report._DATA)


@pytest.fixture
def run(tmp_path, monkeypatch):
    """Runs the command on a copy of the data; the row `real` yields one result."""
    monkeypatch.setattr(report, "_DATA", shutil.copy(report._DATA, tmp_path / "data.json"))
    copy = tmp_path / "page.md"
    copy.write_text(pages.fill(report._DETAILS.read_text(), dict.fromkeys(tables.detailed(PUBLISHED), "not written")))
    monkeypatch.setattr(report, "_DETAILS", copy)
    monkeypatch.setattr(report, "time_model_build", lambda: 1.0)
    monkeypatch.setattr(report, "machine_facts", lambda: {"machine": "another machine"})

    def command(*arguments, skipped=()):
        def measure(lab):
            lab.skipped.update(skipped)
            lab.answer(lab.instance("32x1", 11), NOTHING)
            yield BenchResult(row="real", what=real(PUBLISHED)[0].what, target="none", seen="new figure", met=True)

        monkeypatch.setitem(report.ROWS, "real", measure)
        assert report.main(arguments) == 0
        return sheets.read(report._DATA)

    return command


def real(sheet):
    return [row for row in sheet.rows if row.row == "real"]


def pages_are_current():
    text = report._DETAILS.read_text()
    return text == pages.fill(text, tables.detailed(PUBLISHED))


def test_published_page_is_generated_from_the_data_file():
    assert pages_are_current(), 'run make bench ROW="placements --page"'


@pytest.mark.slow
def test_other_rows_keep_their_figures_date_and_machine(run):
    sheet = run("real")

    assert [row for row in sheet.rows if row.row != "real"] == [row for row in PUBLISHED.rows if row.row != "real"]
    assert all(old in PUBLISHED.runs for old in sheet.runs[:-1])
    assert [(row.seen, row.date) for row in real(sheet)] == [("new figure", sheet.runs[-1]["date"])]
    assert "; another machine;" in report._DETAILS.read_text()


@pytest.mark.slow
def test_answer_measured_again_replaces_the_published_one(run):
    pairs = zip(PUBLISHED.answers, run("real").answers, strict=True)

    ((old, new),) = [(old, new) for old, new in pairs if old != new]

    assert new == {**old, "date": new["date"]}


@pytest.mark.slow
@pytest.mark.parametrize(("flags", "skipped"), [((), {"openb": "missing"}), (("--quick", "--write"), {})])
def test_rows_that_a_run_leaves_out_are_kept(run, flags, skipped):
    first, *rest = real(run("real", *flags, skipped=skipped))

    assert (first.seen, rest) == ("new figure", real(PUBLISHED)[1:])


def test_an_invalid_plan_is_published_as_no_gain():
    answers = [{**one, "status": "invalid: capacity"} for one in PUBLISHED.answers]

    assert "| 1,000 nodes | 10 s, price 6 | 3 | 0 of " in tables.detailed(replace(PUBLISHED, answers=answers))["sizes"]


def test_quick_run_writes_nothing(run):
    assert run("real", "--quick") == PUBLISHED
    assert "not written" in report._DETAILS.read_text()


def test_page_can_be_written_without_measuring(run):
    assert run("real", "--page") == PUBLISHED
    assert pages_are_current()


def test_first_run_creates_the_data_file(run):
    report._DATA.unlink()

    assert [row.seen for row in run("real").rows] == ["new figure"]


def test_run_without_rows_left_is_dropped():
    result = BenchResult(row="safety", what="500 clusters", target="none", seen="0", met=True)
    old = sheets.of_run({"date": "old"}, [result], [])
    new = sheets.of_run({"date": "new"}, [replace(result, what="60 clusters")], [])

    assert sheets.merge(old, new, complete=False) == new


@pytest.mark.slow
def test_curve_sums_the_seeds_of_each_price():
    lab = Lab()
    outcomes = [lab.answer(instance, NOTHING) for instance in lab.instances("32x1", [11, 12])]

    (row,) = sheets.curve(
        (Setup(price=price), replace(one, gained=gained, moved=(5,)))
        for one in outcomes
        for price, gained in [(3, 2), (None, 4)]
    )

    assert (row.seen, row.remarks) == ("price 3: +4 / 10; no price: +8 / 10", "2 seeds, 13 pending")
