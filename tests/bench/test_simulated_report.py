"""The simulator's page says how far the two schedulers agree."""

from bench import pages
from bench.simulated import report
from bench.simulated.playing import SchedulingLog, TraceComparison
from bench.simulated.traces import all_traces


def test_a_disagreement_is_published():
    real = SchedulingLog(nodes={"a": "n0", "b": "n0"}, victims={"low": 1.0})
    simulated = SchedulingLog(nodes={"a": "n0", "b": "n1"})
    trace, *_ = all_traces()

    table = report.table([TraceComparison(trace, real, simulated, ["b"]), TraceComparison(trace, real, real, None)])

    assert table.splitlines()[2:] == ["| filling | 1 of 2 | 1 | no |", "| filling | not compared | 0 | yes |"]


def test_the_page_has_a_place_for_every_figure():
    pairs = [TraceComparison(trace, SchedulingLog(), SchedulingLog(), None) for trace in all_traces()]
    parts = report.parts(pairs, "abcd1234")
    page = report._PAGE.read_text()

    assert parts["traces"] in page
    assert "abcd1234" in pages.fill(page, parts | {"speeds": ""})
