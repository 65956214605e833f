"""Checks a page in the browser for barriers to people with disabilities."""

from axe_playwright_python.sync_playwright import Axe


def assert_accessible(page):
    # Without preloading, which would fetch the page again.
    results = Axe().run(page, options={"resultTypes": ["violations"], "preload": False})
    assert results.violations_count == 0, results.generate_report()
