"""The report of `bayplan assess` in headless Chromium: accessible, as wide as the window, and with markup as text.

Its table is sorted by what it shows, and filtered by its verdicts.
"""

from dataclasses import replace

import pytest

from bayplan.assess.pods import PodTrouble
from bayplan.assess.report import render_report
from bayplan.cluster.period import period_in
from bayplan.report.moves import MoveHistory
from bayplan.report.printing import report_html
from demo.example_shop import assess_shop
from launching.browser import chromium
from tests.bayplan.assess.clusters import Recorded, assessed
from tests.bayplan.assess.drawn_clusters import NODES, App, Site, assess
from tests.builders import NOW
from tests.e2e.accessibility import assert_accessible
from tests.pages import MARKUP
from tests.reported_totals import month, report_with

pytestmark = pytest.mark.together


@pytest.fixture(scope="module")
def browser():
    with chromium() as started:
        yield started


@pytest.fixture
def page(browser):
    with browser.new_page() as opened:
        opened.set_default_timeout(90_000)
        yield opened


def marked(assessment):
    """Return an assessment with markup in every name."""
    (overload,) = assessment.overloads
    causes = [replace(one, workload=MARKUP) for one in overload.causes]
    return replace(
        assessment,
        prometheus_url=MARKUP,
        use=replace(assessment.use, nodes=(MARKUP, *assessment.use.nodes[1:])),
        overloads=[replace(overload, node=MARKUP, causes=causes)],
        stuck=[PodTrouble(pod=MARKUP, kind="stuck", reason=MARKUP)] * 8,
        unknown=[MARKUP],
        partial=MARKUP,
        workloads=[
            replace(one, ref=replace(one.ref, name=MARKUP), why=MARKUP, change=f"`{MARKUP}`", review=MARKUP)
            for one in assessment.workloads
        ],
    )


def test_the_report_is_readable_wide_and_narrow_and_light_and_dark(page):
    report = render_report(marked(assessed(Recorded())), policy=MARKUP, commands=[MARKUP])

    page.set_content(report)
    for width, scheme in ((1280, "light"), (360, "dark")):
        page.set_viewport_size({"width": width, "height": 800})
        page.emulate_media(color_scheme=scheme)
        assert page.evaluate("document.documentElement.scrollWidth") <= width
        assert_accessible(page)
    assert page.locator("img, script").count() == 1  # its own
    assert page.locator(".map > span[title]").first.get_attribute("title") == MARKUP


def test_the_workloads_to_review_come_first_and_a_name_can_be_typed(page):
    page.set_content(render_report(assess_shop(), policy="", commands=[]))
    assert shown(page, "Workload")[0] == "shop/redis"

    page.get_by_role("searchbox").fill("SHOP/C")

    assert sorted(shown(page, "Workload")) == ["shop/cart", "shop/checkout"]


def shown(page, head):
    """Return the first line of a column's cells."""
    cells = page.locator(f'tbody tr:visible td[data-head="{head}"]').all_inner_texts()
    return [cell.partition("\n")[0] for cell in cells]


@pytest.fixture(scope="module")
def mixed():
    """An assessment of workloads that move, and of some that stay for different reasons."""
    apps = [
        App("web", NODES * 4, cpu=200, uses=20),
        App("api", NODES, cpu=50, uses=300),
        App("notes", ["n1"], cpu=400, uses=90),
        App("alone", ["n2"], recreate=True, uses=5),
        App("pair", ["n1", "n2"], recreate=True, uses=40),
        App("vetoed", NODES, annotations={"bayplan.dev/no-evict": "true"}, uses=60),
        App("uploads", NODES, mount="/data", uses=70),
        App("lost", [None] * 5),
    ]
    return assess(Site(NODES, apps, measured=True))


@pytest.fixture
def table(page, mixed):
    page.set_content(render_report(mixed, policy="", commands=[]))
    return page


STAYING = ["default/alone", "default/pair", "default/uploads", "default/vetoed"]


def test_menus_select_the_workloads_that_stay_and_among_them_the_outages(table):
    table.get_by_role("combobox", name="May move").select_option(label="May move: no (4)")
    assert sorted(shown(table, "Workload")) == STAYING

    table.get_by_role("combobox", name="A drain today").select_option("outage")
    assert (shown(table, "Workload"), table.locator("output").inner_text()) == (["default/alone"], "1 of 8 shown")


@pytest.mark.parametrize(
    ("typed", "names"),
    [("no", STAYING), ("Outage ", ["default/alone", "default/notes"]), ("gets stuck", []), ("note", ["default/notes"])],
)
def test_a_typed_verdict_finds_only_itself(table, typed, names):
    table.get_by_role("searchbox").fill(typed)

    assert sorted(shown(table, "Workload")) == names


def test_every_row_has_a_step_or_says_that_there_is_none(table):
    steps = dict(zip(shown(table, "Workload"), shown(table, "What to change"), strict=True))

    assert all(steps.values())
    assert steps["default/web"] == "Nothing to do"
    assert steps["default/alone"] == "Nothing to do: Bayplan leaves it in place"
    assert steps["default/pair"].startswith("To let it move: run 3 or more replicas")
    assert steps["default/vetoed"].startswith("Only if its owner wants it to move: remove the annotation")
    assert steps["default/uploads"].startswith("Only if its owner wants it to move: if the content may be lost")
    assert steps["default/lost"] == "Assess again once a pod is Ready"


@pytest.mark.parametrize("head", ["Workload", "May move", "A drain today", "What to change"])
def test_words_are_sorted_by_the_alphabet(table, head):
    table.get_by_role("button", name=head).click()

    assert shown(table, head) == sorted(shown(table, head))
    assert table.locator("th[aria-sort=ascending]").inner_text() == head


@pytest.mark.parametrize(
    ("head", "known", "unknown"),
    [
        ("Ready", ["12/12", "3/3", "3/3", "3/3", "2/2", "1/1", "1/1", "0/5"], []),
        ("CPU per pod", [f"uses {used}m" for used in (300, 90, 70, 60, 40, 20, 5)], ["requests 100m"]),
    ],
)
def test_amounts_are_sorted_from_the_largest_and_unknown_ones_come_last(table, head, known, unknown):
    table.get_by_role("button", name=head).click()
    assert shown(table, head) == known + unknown
    assert table.locator("th[aria-sort=descending]").inner_text() == head

    table.get_by_role("button", name=head).click()
    assert shown(table, head) == known[::-1] + unknown


def test_without_usage_the_requests_of_one_pod_are_sorted(page):
    apps = [App("many", NODES * 3, cpu=200), App("large", ["n1"], cpu=500), App("none", ["n2"], cpu=0)]
    page.set_content(render_report(assess(Site(NODES, apps)), policy="", commands=[]))

    page.get_by_role("button", name="CPU per pod").click()

    assert shown(page, "CPU per pod") == ["requests 500m", "requests 200m", "no request"]


def test_a_months_report_is_readable_and_its_long_table_is_counted_and_folded(page):
    totals = month(NOW, others=[MARKUP, *(f"team-{at}" for at in range(36))])
    page.set_content(report_html(period_in(report_with(totals), now=NOW), MoveHistory()))
    for width, scheme in ((870, "light"), (360, "dark")):
        page.set_viewport_size({"width": width, "height": 800})
        page.emulate_media(color_scheme=scheme)
        assert page.evaluate("document.documentElement.scrollWidth") <= width
        assert_accessible(page)
    counts = page.locator("output").all_inner_texts
    assert (counts(), page.locator("tbody tr:visible").count()) == (["25 of 39 shown"], 25)
    page.get_by_role("button", name="Show all 39").click()
    assert page.locator("tbody tr:visible").count() == 39
    page.get_by_role("searchbox").first.fill("<img")
    assert (counts()[0], page.locator("img").count()) == ("1 of 39 shown", 0)
