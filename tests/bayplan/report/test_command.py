"""`bayplan report`: its periods, its three forms, and what it says when it does not know."""

import json
import re
from contextlib import nullcontext

import pytest
from click.testing import CliRunner

from bayplan.cli import main
from bayplan.exits import Exit
from policies.rules.objectives.backoff import service_keys
from policies.values.evictions import Benefit, Landing, RecordState, Verdict, Verification
from policies.values.tolerances import Service, Tolerances
from policies.values.totals import DAY, Figure
from sources.kube.api import Forbidden, NotFound
from sources.kube.custom_resources import encode_record
from sources.kube.decode.fields import rfc3339
from sources.kube.report.objective_limits import TOLERANCES, encode_tolerances
from sources.kube.report.totals import DAILY_TOTALS
from tests.bayplan.explain.commands import Api
from tests.builders import NOW
from tests.descheduler.builders import landed, make_record
from tests.descheduler.cycles import saturated_site
from tests.descheduler.site import OWN
from tests.manifests import DEPLOY
from tests.reported_totals import month, report_with, totals_of


def as_stored(record):
    stored = encode_record(record, OWN)
    stored["metadata"]["creationTimestamp"] = rfc3339(record.at)
    return stored


@pytest.fixture
def report(monkeypatch):
    api = Api()
    monkeypatch.setattr("bayplan.installation.reader.ServerTime.now", lambda _: NOW)  # scripted answers have no date
    monkeypatch.setattr("bayplan.report.command.cluster_connection", lambda _: nullcontext(api))

    def run(*options, stored=None, records=(), code=0):
        if not isinstance(records, Exception):
            records = {"metadata": {}, "items": [*map(as_stored, records)]}
        api.answers["evictionrecords"] = records
        api.answers["deschedulerreports"] = stored or report_with(month(NOW))
        result = CliRunner().invoke(main, ["report", *options], catch_exceptions=False)
        assert result.exit_code == code, result.output
        return json.loads(result.output) if "-ojson" in options else result.output

    return run


def test_text_json_and_html_say_the_same_and_every_figure_is_documented(report, tmp_path):
    text, found = report(f"--html={tmp_path}/r.html"), report("-ojson")
    html = (tmp_path / "r.html").read_text()
    formats = (DEPLOY.parent / "docs/reference/formats.md").read_text()

    assert max(map(len, text.splitlines())) <= 120
    for sentence in found["done"]["summary"].values():
        gist, _, detail = sentence.removeprefix("Bayplan ").removesuffix(".").partition(". ")
        assert text.count(sentence) == 1
        assert html.lower().count(gist.lower()) == 1
        assert detail in html
    for figure in Figure:
        sums = {sum(row[figure] or 0 for row in found["done"][split]) for split in ("namespaces", "days")}
        assert sums == {found["done"]["total"][figure]}
        assert f"`{figure}`" in formats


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
    site = saturated_site()
    process = site.process()

    for after in (0, 120):  # the report is created, then replaced
        process.run(after=after)
        stored = site.server.find("deschedulerreports", "descheduler", OWN)

        assert "Bayplan made 1 move" in report(stored=stored)
        assert process.count("report", figure="moves", mode="done", since="30d") == 1


def test_what_observing_cannot_show_is_not_known(report):
    total = report("-ojson")["observed"]["total"]

    assert [total[one] for one in ("moves", "movesInVain", "overloadSeconds", "podsSeated")] == [4, None, None, 0]
    assert "Bayplan would have ended 1 overload. The time saved is not known." in report()


def test_an_idle_observer_that_has_stopped_says_both(report):
    run = {"mode": "observe", "at": rfc3339(NOW - DAY)}

    text = report(stored=report_with(totals_of({}, now=NOW), lastRun=run, staleAt=rfc3339(NOW - 60)))

    assert ("would have made no move" in text, "last reported at" in text, "did" in text) == (True, True, False)


def test_a_little_harm_is_neither_a_gain_nor_zero(report):
    totals = totals_of({(0, False, "shop"): {"moves": 1, "overloadSeconds": -90}}, now=NOW)

    assert "added an estimated 0.025 node-hours of overload" in report(stored=report_with(totals))


def test_many_namespaces_are_cut_short_on_the_screen(report):
    assert "15 of 502 rows" in report(stored=report_with(month(NOW, others=map(str, range(500)))))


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

    assert "Bayplan would have saved an estimated 2 node-hours" in report(stored=stored)
    assert "try --since all" in report(stored=stored)
    assert "try --since all" not in report("--since=all", stored=stored)


def test_what_did_not_happen_is_left_out_but_keeps_its_key(report, tmp_path):
    stored = report_with(totals_of({(0, False, "shop"): {"moves": 2}, (0, False, ""): {"nodesFreed": 1}}, now=NOW))

    text = report(f"--html={tmp_path}/r.html", stored=stored)

    assert "did\n  Bayplan freed 1 node for removal.\n  Bayplan made 2 moves.\n\n" in text
    assert text.endswith("\nNamespace: shop\n")
    assert "overload" not in text + (tmp_path / "r.html").read_text()
    assert report("-ojson", stored=stored)["done"]["summary"]["overload"] == "Bayplan ended no overloads."


def test_the_table_has_only_namespaces(report):
    table = report().partition("By namespace\n")[2].partition("\n\n")[0]

    assert [line.split()[0] for line in table.splitlines()[1:]] == ["Namespace", "shop", "data"]


def moved(name, *, ago=60, landing=Landing.MOVED, **changes):
    fields = {"pod": name, "state": RecordState.ACCEPTED, "verification": landed(landing)} | changes
    return make_record(name, at=NOW - ago, **fields)


def test_older_moves_with_downtime_or_a_result_are_listed_before_plain_ones(report, tmp_path):
    records = [
        moved("down", ago=900, evidence={"gap": 1.0}, reason="<b>full</b>"),
        moved("back", ago=800, landing=Landing.RETURNED),
        moved("blocked", state=RecordState.REFUSED),
        moved("ancient", ago=40 * DAY, evidence={"gap": 1.0}),
        *(moved(f"plain-{age}", ago=age) for age in range(1, 6)),
    ]

    text = report(f"--html={tmp_path}/r.html", records=records)

    assert re.findall(r"UTC  \S+/(\S+),", text) == ["plain-1", "plain-2", "plain-3", "back", "down"]
    assert "    Why: <b>full</b>\n    Caused downtime.\n" in text
    assert "Did not help: the replacement came back to the same node." in text
    assert "These are 5 of the 7 moves on record.\n  The EvictionRecords of 5 other moves have expired." in text
    assert "Why: &lt;b&gt;full" in (tmp_path / "r.html").read_text()


@pytest.mark.parametrize("missing", ["shop/web", "shop/other"])
def test_a_service_that_misses_again_is_not_said_to_be_helped(report, missing):
    slack = {"before": {"slack": -2.0}, "after": {"slack": 0.5}}
    seen = Verification(landing=Landing.MOVED, benefit=Benefit(verdict=Verdict.HELPED), **slack)
    record = moved("hog", verification=seen, evidence={f"forService.{key}": 1.0 for key in service_keys("shop/web")})
    stored = report_with(month(NOW))
    services = {"shop/web": Service(measured=1)} | {missing: Service(measured=1, missing=1)}
    stored["metadata"]["annotations"][TOLERANCES] = encode_tolerances(Tolerances(at=NOW, services=services))

    text = report(stored=stored, records=[record])

    assert ("Helped at first, but the service misses its objective now." in text) == (missing == "shop/web")
    assert ("Helped: the service met its objective after the move." in text) == (missing != "shop/web")


def test_a_move_that_was_observed_twice_is_listed_once_and_not_as_done(report):
    records = [moved(f"seen-{age}", ago=age, pod_uid="same", state=RecordState.OBSERVED) for age in (60, 600)]

    done, _, observed = report(records=records).partition("What Bayplan would have done")

    assert "seen-" not in done
    assert re.findall(r"seen-\d+", observed) == ["seen-60"]


def test_more_proposals_than_counted_moves_are_not_called_moves(report):
    records = [moved(f"seen-{age}", ago=age, node=f"n{age}", state=RecordState.OBSERVED) for age in range(1, 200)]

    observed = report(records=records).partition("What Bayplan would have done")[2]

    assert "These are 5 of the 199 proposals on record." in observed
    assert re.search(r"They count as \d+ moves?, since", observed)


@pytest.mark.parametrize(
    ("records", "words"),
    [
        ((), "no EvictionRecords of them are left"),
        (Forbidden(403), f"you may not list evictionrecords in the namespace {OWN}"),
        (NotFound(404, message="gone"), "cannot be read"),
    ],
)
def test_missing_records_are_explained_and_the_totals_stay(report, tmp_path, records, words):
    text = report(f"--html={tmp_path}/r.html", records=records)

    assert "Bayplan made 12 moves" in text
    assert words in text
    assert words in (tmp_path / "r.html").read_text()
