"""`bayplan report`: its periods, its three forms, and what it says when it does not know."""

import json
from contextlib import nullcontext

import pytest
from click.testing import CliRunner

from bayplan.cli import main
from bayplan.exits import Exit
from policies.values.totals import DAY, Figure
from sources.kube.api import NotFound
from sources.kube.decode.fields import rfc3339
from sources.kube.report.totals import DAILY_TOTALS
from tests.bayplan.explain.commands import Api
from tests.builders import NOW
from tests.descheduler.cycles import hot
from tests.descheduler.site import OWN
from tests.manifests import DEPLOY
from tests.reported_totals import month, report_with, totals_of


@pytest.fixture
def report(monkeypatch):
    api = Api()
    monkeypatch.setattr("bayplan.doctor.installation.ServerTime.now", lambda _: NOW)  # scripted answers have no date
    monkeypatch.setattr("bayplan.report.command.cluster_connection", lambda _: nullcontext(api))

    def run(*options, stored=None, code=0):
        api.answers["deschedulerreports"] = stored or report_with(month(NOW))
        result = CliRunner().invoke(main, ["report", *options], catch_exceptions=False)
        assert result.exit_code == code, result.output
        return json.loads(result.output) if "-ojson" in options else result.output

    return run


def test_text_json_html_and_the_manual_say_the_same(report, tmp_path):
    text, found = report(f"--html={tmp_path}/r.html"), report("-ojson")
    manual = (DEPLOY.parent / "docs/report.md").read_text()

    assert max(map(len, text.splitlines())) <= 120
    for sentence in found["done"]["summary"].values():
        assert all(sentence in one for one in (text, (tmp_path / "r.html").read_text(), manual))
    for figure in Figure:
        sums = {sum(row[figure] or 0 for row in found["done"][split]) for split in ("namespaces", "days")}
        assert sums == {found["done"]["total"][figure]}
        assert f"`{figure}`" in manual


@pytest.mark.parametrize(
    ("since", "moves"),
    [
        ("today", 3),
        ("10m", 3),
        ("72h", 7),
        ("2w", 9),
        ("1 month ago", 12),
        (rfc3339(NOW - 3 * DAY)[:10], 7),
        ("all", 112),
        ("0001-01-01", 112),
    ],
)
def test_periods_as_people_type_them(report, since, moves):
    assert report("-ojson", f"--since={since}")["done"]["total"]["moves"] == moves


@pytest.mark.parametrize("since", ["", "30", "0d", "-3d", "soon", "2026-13-01", "9999-01-01"])
def test_other_periods_are_refused(report, since):
    assert f"got {since!r}" in report(f"--since={since}", code=Exit.USAGE)


@pytest.mark.parametrize(
    ("since", "days", "words"),
    [("30d", 2, "began to count"), ("1y", 200, "kept for 90 days"), ("1m", 2, "whole UTC days")],
)
def test_a_period_that_the_totals_do_not_match_is_named(report, since, days, words):
    assert words in report(f"--since={since}", stored=report_with(totals_of({}, now=NOW, days=days)))


def test_the_command_and_the_leaders_metric_show_what_the_descheduler_stored(report):
    site = hot()
    process = site.process()

    for after in (0, 120):  # the report is created, then replaced
        process.run(after=after)
        stored = site.server.find("deschedulerreports", "descheduler", OWN)

        assert "Bayplan made 1 move" in report(stored=stored)
        assert process.count("report", figure="moves", mode="done", since="30d") == 1


def test_what_observing_cannot_show_is_not_known(report):
    total = report("-ojson")["observed"]["total"]

    assert [total[one] for one in ("moves", "movesInVain", "overloadSeconds", "podsSeated")] == [4, None, None, 0]
    assert "Bayplan would have ended 1 overload; the time saved is not known." in report()


def test_an_idle_observer_that_has_stopped_says_both(report):
    run = {"mode": "observe", "at": rfc3339(NOW - DAY)}

    text = report(stored=report_with(totals_of({}, now=NOW), lastRun=run, staleAt=rfc3339(NOW - 60)))

    assert ("would have made no move" in text, "last reported at" in text, "did" in text) == (True, True, False)


def test_a_little_harm_is_neither_a_gain_nor_zero(report):
    totals = totals_of({(0, False, "shop"): {"moves": 1, "overloadSeconds": -90}}, now=NOW)

    assert "added an estimated 0.025 node-hours of overload" in report(stored=report_with(totals))


def test_many_namespaces_are_cut_short_on_the_screen(report):
    assert "15 of 503 rows" in report(stored=report_with(month(NOW, others=map(str, range(500)))))


@pytest.mark.parametrize(
    ("stored", "words"),
    [
        (NotFound(404, message="no"), "not installed"),
        ({"status": {"state": "acting"}}, "upgrade it"),
        ({"metadata": {"annotations": {DAILY_TOTALS: "x"}}}, "damaged"),
    ],
)
def test_no_totals_are_not_zeros(report, stored, words):
    assert words in report(stored=stored, code=Exit.UNREACHABLE)


def test_a_trouble_that_was_counted_before_the_period_is_not_denied(report):
    rows = {(40, True, "shop"): {"overloadsEnded": 1, "nodesFreed": 3}, (1, True, "shop"): {"overloadSeconds": 7200}}
    stored = report_with(totals_of(rows, now=NOW))

    assert "ended no new overload, and removed an estimated 2 node-hours" in report(stored=stored)
    assert "try --since all" in report(stored=stored)
    assert "try --since all" not in report("--since=all", stored=stored)
