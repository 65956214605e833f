"""Opens a tab for a test of the web UI, and finds the page's parts."""

from contextlib import contextmanager

from playwright.sync_api import expect

PATIENCE = 90_000  # milliseconds
expect.set_options(timeout=PATIENCE)


@contextmanager
def watched_page(browser):
    """Yield a new tab. Any script error or request to another host fails the test."""
    errors, requests = [], []
    with browser.new_page() as opened:
        opened.set_default_timeout(PATIENCE)
        opened.on("pageerror", lambda error: errors.append(str(error)))
        opened.on("console", lambda message: errors.append(message.text))
        opened.on("request", lambda request: requests.append(request.url))
        yield opened
        assert [url for url in requests if not url.startswith(opened.url)] == []
    assert [text for text in errors if not text.startswith("Failed to load resource")] == []


def panel(page, name):
    return page.get_by_role("region", name=name, exact=name in {"Warnings", "Moves"})


def tile(page, node):
    return page.locator(f'.nodes button[value="{node}"]')


def button(within, name):
    return within.get_by_role("button", name=name).first


def search(page, text):
    """Search, and return the dialog with the results."""
    page.get_by_role("searchbox").fill(text)
    page.keyboard.press("Enter")
    return page.get_by_role("dialog")
