"""The manual's site in headless Chromium: its search, its copy buttons, and its pages on a phone."""

import subprocess
from pathlib import Path
from urllib.parse import quote

import pytest

from launching.browser import chromium
from tests.docs.questions import QUESTIONS

pytestmark = pytest.mark.together

ROOT = Path(__file__).parents[2]
SITE = ROOT / "build/site"
PHONE = {"width": 360, "height": 800}
TOO_WIDE = """() => [document.documentElement, ...document.querySelectorAll(".table-wrapper")]
    .filter((element) => element.scrollWidth > element.clientWidth + 1).length"""


@pytest.fixture(scope="module")
def page():
    subprocess.run(["make", "site"], cwd=ROOT, check=True)  # noqa: S607
    with chromium() as browser, browser.new_page() as opened:
        yield opened


def hits(page, query):
    """Return the pages that the search lists, best first."""
    page.goto(f"{SITE.as_uri()}/search.html?q={quote(query)}")
    links = page.locator("ul.search a").evaluate_all("links => links.map((link) => link.getAttribute('href'))")
    return [link.partition(".html")[0].removeprefix("docs/") for link in links]


def test_search_has_the_answer_among_its_first_three_hits(page):
    missed = [question.query for question in QUESTIONS if not {*hits(page, question.query)[:3]} & {*question.pages}]

    assert len(missed) <= len(QUESTIONS) / 4, missed


def test_search_says_when_it_finds_nothing_and_keeps_markup_as_text(page):
    assert hits(page, "<zzqq>") == []
    assert "No page matches “<zzqq>”" in page.locator(".search-summary").inner_text()


def test_every_page_and_table_fits_a_phone(page):
    page.set_viewport_size(PHONE)
    too_wide = []
    for file in sorted(SITE.rglob("*.html")):
        page.goto(file.as_uri())
        if page.evaluate(TOO_WIDE):
            too_wide.append(str(file.relative_to(SITE)))

    assert too_wide == []


def test_landing_page_shows_logo_and_picture_and_leads_to_the_installation(page):
    page.goto(f"{SITE.as_uri()}/index.html")

    assert page.locator("img").evaluate_all("images => images.map((image) => image.naturalWidth > 0)") == [True] * 2
    page.get_by_role("link", name="Install", exact=True).click()
    assert page.locator("h1").inner_text().startswith("Install Bayplan")


def test_button_copies_the_command_without_prompt_and_output(page):
    page.goto(f"{SITE.as_uri()}/docs/tasks/rebalance-nodes.html")
    page.evaluate("document.addEventListener('copy', () => { window.copied = document.activeElement.value; })")

    page.locator(".highlight", has_text="$ bayplan status").first.locator("button.copybtn").click()

    assert page.evaluate("window.copied") == "bayplan status"
