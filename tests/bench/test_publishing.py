"""The benchmark page is generated from the last two runs."""

from bench import publishing
from bench.publishing import BenchRun
from bench.results import BenchResult


def run(date, figure):
    hidden = BenchResult(row="cycle", what="a detail", target="≤ 1 s", seen="2 s", met=False)
    shown = BenchResult(row="cycle", what="a cycle", target="≤ 1 s", seen=figure, met=False, cells=("cycle", figure))
    return BenchRun({"date": date, "machine": "a machine", "versions": "some"}, [hidden, shown])


def test_published_page_is_generated_from_the_data_file():
    assert publishing.PAGE.read_text() == publishing.page(publishing.read())


def test_page_shows_the_last_two_runs_without_targets(tmp_path, monkeypatch):
    monkeypatch.setattr(publishing, "DATA", tmp_path / "data.json")
    monkeypatch.setattr(publishing, "PAGE", tmp_path / "page.md")

    for date, figure in (("Monday", "4 s"), ("Tuesday", "3 s"), ("Friday", "2 s")):
        publishing.publish(run(date, figure))

    table = "| measurement | Friday | Tuesday |\n|---|---|---|\n| cycle | 2 s | 3 s |\n\n"
    assert table in publishing.PAGE.read_text()
