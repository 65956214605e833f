"""The manual's site in headless Chromium: its search, its copy buttons, and its pages on a phone."""

import re
import subprocess
from functools import partial
from http.server import SimpleHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from threading import Thread
from urllib.parse import quote

import pytest
from playwright.sync_api import expect

from launching.browser import chromium
from tests.docs.questions import QUESTIONS
from tests.e2e.browsing import PATIENCE

pytestmark = pytest.mark.together

ROOT = Path(__file__).parents[2]
SITE = ROOT / "build/site"
PHONE = {"width": 360, "height": 800}
DESKTOP = {"width": 1280, "height": 800}
TOO_WIDE = """() => [document.documentElement, ...document.querySelectorAll(".table-wrapper")]
    .filter((element) => element.scrollWidth > element.clientWidth + 1).length"""


@pytest.fixture(scope="module")
def address():
    """Build the site, and serve it below a path, as GitHub Pages does."""
    subprocess.run(["make", "site"], cwd=ROOT, check=True)  # noqa: S607
    with ThreadingHTTPServer(("127.0.0.1", 0), partial(SimpleHTTPRequestHandler, directory=SITE.parent)) as server:
        Thread(target=server.serve_forever).start()
        yield f"http://127.0.0.1:{server.server_port}/{SITE.name}"
        server.shutdown()


@pytest.fixture(scope="module")
def browser():
    with chromium() as started:
        yield started


@pytest.fixture
def page(browser, address):
    with browser.new_page(base_url=f"{address}/") as opened:
        opened.set_default_timeout(PATIENCE)
        yield opened


def open_search(page, query, size=DESKTOP):
    page.set_viewport_size(size)
    page.goto(f"search.html?q={quote(query)}")
    await_results(page, query)


def type_query(page, query):
    page.locator("pagefind-input input").fill(query)
    await_results(page, query)


def await_results(page, query):
    expect(page.locator("pagefind-summary")).to_have_text(re.compile(f"results? for {re.escape(query)}$"))


def first_hits(page):
    """Return the first three pages that the search lists."""
    links = (result.locator(".pf-result-link").get_attribute("href") for result in page.locator(".pf-result").all()[:3])
    return [link.removeprefix(f"/{SITE.name}/").removeprefix("docs/").removesuffix(".html") for link in links]


@pytest.mark.timeout(600)  # one search for each question
def test_search_has_the_answer_among_its_first_three_hits(page):
    open_search(page, "drain")
    missed = []
    for question in QUESTIONS:
        type_query(page, question.query)
        if not {*first_hits(page)} & {*question.pages}:
            missed.append(question.query)

    assert len(missed) <= len(QUESTIONS) / 4, missed


@pytest.mark.parametrize(
    ("query", "answer"),
    [
        ("pod won't move", "operate/troubleshoot"),
        ("nothing moves", "operate/troubleshoot"),
        ("incident", "operate/watch-and-stop"),
        ("kill switch", "operate/watch-and-stop"),
        ("setup", "install"),
        ("getting started", "install"),
    ],
)
def test_search_finds_a_page_by_its_keywords(page, query, answer):
    open_search(page, query)

    assert first_hits(page)[0] == answer


def test_search_says_when_it_finds_nothing_and_keeps_markup_as_text(page):
    open_search(page, "<zzqq>")

    assert first_hits(page) == []
    expect(page.locator("pagefind-summary")).to_have_text("No results for <zzqq>")


def test_query_typed_while_the_index_loads_replaces_the_first(page):
    page.set_viewport_size(DESKTOP)
    index = "**/pagefind-entry.json*"
    page.route(index, lambda: None)  # holds the request
    with page.expect_request(index):
        page.goto("search.html?q=drain")

    page.locator("pagefind-input input").fill("kill switch")
    expect(page).to_have_url(re.compile(r"q=kill\+switch$"))
    page.unroute(index)

    await_results(page, "kill switch")
    assert first_hits(page)[0] == "operate/watch-and-stop"


@pytest.mark.parametrize("size", [PHONE, DESKTOP], ids=["phone", "desktop"])
def test_results_below_the_first_screen_load(page, size):
    open_search(page, "drain", size)

    expect(page.locator(".pf-result-link")).to_have_count(15)


def test_hit_keeps_its_page_after_a_garbage_collection(page):
    page.goto("search.html")
    found = page.evaluate_handle(
        "import('/site/_static/pagefind.js').then((p) => p.createInstance().search('incident'))"
    )

    page.request_gc()
    page.request_gc()  # by now the finalizers of the first have run

    assert found.evaluate("(found) => found.results[0].data()") is not None


def test_on_a_phone_a_new_query_leads_to_a_section_and_back_to_the_results(page):
    open_search(page, "drain", PHONE)
    field = page.locator("pagefind-input input")
    expect(field).to_have_value("drain")

    type_query(page, "failed calling webhook")
    section = page.locator('a[href$="troubleshoot.html#failed-calling-webhook"]')
    expect(section).to_be_visible()
    assert not page.evaluate(TOO_WIDE)
    section.click()
    expect(page.locator("#failed-calling-webhook")).to_be_in_viewport()
    page.go_back()

    expect(field).to_have_value("failed calling webhook")


def test_search_asks_for_a_server_when_it_is_opened_from_the_disk(page):
    page.goto(f"{SITE.as_uri()}/search.html?q=drain")

    expect(page.locator("pagefind-summary")).to_contain_text("a web server")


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


def copied_by(page, block):
    page.evaluate("document.addEventListener('copy', () => { window.copied = document.activeElement.value; })")
    block.locator("button.copybtn").click()
    return page.evaluate("window.copied")


def test_button_copies_the_command_without_prompt_and_output(page):
    page.goto(f"{SITE.as_uri()}/docs/tasks/rebalance-nodes.html")

    assert copied_by(page, page.locator(".highlight", has_text="$ bayplan status").first) == "bayplan status"


@pytest.mark.parametrize("size", [PHONE, DESKTOP], ids=["phone", "desktop"])
def test_button_of_the_emergency_stop_copies_only_the_pause(page, size):
    page.set_viewport_size(size)
    page.goto("docs/operate/watch-and-stop.html")

    copied = copied_by(page, page.locator("#stop-bayplan .highlight").first)

    assert re.fullmatch(r'bayplan pause( --reason "[\w ]+")?', copied)
