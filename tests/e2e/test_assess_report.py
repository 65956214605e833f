"""The report of `bayplan assess` in headless Chromium: accessible, as wide as the window, and with markup as text."""

from dataclasses import replace

from bayplan.assess.pods import PodTrouble
from bayplan.assess.report import render_report
from bayplan.cluster.period import period_in
from bayplan.report.printing import report_html
from demo.example_shop import assess_shop
from launching.browser import chromium
from tests.bayplan.assess.clusters import Recorded, assessed
from tests.builders import NOW
from tests.e2e.accessibility import assert_accessible
from tests.pages import MARKUP
from tests.reported_totals import month, report_with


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


def test_the_report_is_readable_wide_and_narrow_and_light_and_dark():
    report = render_report(marked(assessed(Recorded())), policy=MARKUP, commands=[MARKUP])

    with chromium() as browser, browser.new_page() as page:
        page.set_content(report, timeout=90_000)
        for width, scheme in ((1280, "light"), (360, "dark")):
            page.set_viewport_size({"width": width, "height": 800})
            page.emulate_media(color_scheme=scheme)
            assert page.evaluate("document.documentElement.scrollWidth") <= width
            assert_accessible(page)
        assert page.locator("img, script").count() == 1  # its own
        assert page.locator(".map > span[title]").first.get_attribute("title") == MARKUP


def test_the_workloads_can_be_sorted_and_filtered():
    with chromium() as browser, browser.new_page() as page:
        page.set_content(render_report(assess_shop(), policy="", commands=[]), timeout=90_000)
        names = page.locator("tbody tr:visible td:first-child > b:first-child").all_inner_texts
        assert names()[0] == "shop/redis"  # to review

        page.get_by_role("button", name="CPU per pod").click()
        assert names()[:2] == ["shop/frontend", "tools/wiki"]  # by the cores that go unused
        page.get_by_role("button", name="CPU per pod").click()
        assert names()[0] == "data/importer"
        page.get_by_role("button", name="Workload").click()
        assert names() == sorted(names())
        page.get_by_role("searchbox").fill("SHOP/C")
        assert names() == ["shop/cart", "shop/checkout"]


def test_a_months_report_is_readable_and_its_long_table_is_counted_and_folded():
    totals = month(NOW, others=[MARKUP, *(f"team-{at}" for at in range(36))])
    with chromium() as browser, browser.new_page() as page:
        page.set_content(report_html(period_in(report_with(totals), now=NOW)), timeout=90_000)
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
