"""Each row is published as it ends, with its commit, and is measured again only if the code has changed."""

import shutil
import subprocess
from pathlib import Path

import pytest

from bench import __main__ as command
from bench import commits, pages, publishing, setup
from bench.results import BenchResult


def test_published_page_is_generated_from_the_data_file():
    page = publishing.PAGE.read_text()

    assert page == pages.fill(page, publishing.parts(publishing.read())), "run make bench ROW=--page"
    assert "not measured |" not in page, "a figure of bench/selection.py has another name in the data file"


def test_a_page_without_a_place_for_a_figure_is_an_error():
    with pytest.raises(ValueError, match="expected <!-- bench sizing -->"):
        pages.fill("# Speed\n", {"sizing": "7"})


class _Checkout:
    """A repository with two rows, which note when they are measured. Those in `failing` end the run."""

    def __init__(self, folder):
        self.folder, self.measured, self.failing = folder, [], set()
        self.git("init")
        self.commit("policies/rule.py", "first")

    def git(self, *arguments):
        identity = ["-c", "user.name=Test", "-c", "user.email=test@example.invalid"]
        words = ["git", *identity, *arguments]
        return subprocess.run(words, cwd=self.folder, check=True, capture_output=True, text=True).stdout.strip()

    def write(self, name, text):
        (self.folder / name).parent.mkdir(exist_ok=True)
        (self.folder / name).write_text(text)

    def commit(self, name, text):
        self.write(name, text)
        self.git("add", name)
        self.git("commit", "--message", text)
        return self.git("rev-parse", "--short=8", "HEAD")

    def measure(self, _stage, wanted):
        (row,) = wanted
        if row in self.failing:
            raise KeyboardInterrupt
        self.measured.append(row)
        yield BenchResult(row=row, what="a detail", target="≤ 1 s", seen="2 s", met=False)
        yield BenchResult(row=row, what=row, target="", seen="", met=None, cells=(row, f"{len(self.measured)} s"))


@pytest.fixture
def checkout(tmp_path, monkeypatch):
    made = _Checkout(tmp_path)
    monkeypatch.setattr(commits, "ROOT", tmp_path)
    monkeypatch.setattr(publishing, "DATA", tmp_path / "data.json")
    monkeypatch.setattr(publishing, "PAGE", Path(shutil.copy(publishing.PAGE, tmp_path)))
    monkeypatch.setattr(setup, "ensure_go_programs", lambda: None)
    monkeypatch.setattr(command, "GROUPS", ((("filter",), made.measure), (("cycle",), made.measure)))
    monkeypatch.setattr(command, "ROWS", ("filter", "cycle"))
    return made


@pytest.mark.slow
def test_an_interrupted_run_goes_on_with_the_next_row(checkout, capsys):
    first, checkout.failing = commits.measured_commit(), {"cycle"}
    with pytest.raises(KeyboardInterrupt):
        command.main([])
    second, checkout.failing = checkout.commit("docs/page.md", "words"), set()

    command.main([])
    command.main(["--page"])

    assert checkout.measured == ["filter", "cycle"]
    assert f"|---|\n| filter | 1 s | {first} |\n| cycle | 2 s | {second} |\n\n" in capsys.readouterr().out


@pytest.mark.slow
def test_rows_are_measured_again_if_they_are_named_or_the_code_has_changed(checkout):
    command.main([])
    command.main([])
    command.main(["cycle"])
    checkout.commit("policies/rule.py", "second")
    command.main([])

    assert checkout.measured == ["filter", "cycle", "cycle", "filter", "cycle"]


def test_figures_of_uncommitted_code_are_only_printed(checkout, capsys):
    checkout.write("policies/rule.py", "changed")

    command.main([])

    assert (checkout.measured, publishing.read()) == (["filter", "cycle"], {})
    assert "not published" in capsys.readouterr().out
