"""Row `page`: the live page of 5,000 nodes in headless Chromium, and what serving it costs the webhooks."""

import statistics
import threading
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from http import HTTPStatus
from http.client import HTTPConnection
from typing import Final
from urllib.parse import urlsplit

from playwright.sync_api import Browser

from bench import caller
from bench.caller import CallSeries
from bench.results import BenchResult, DurationSample
from bench.rows.extender import SETTLED_AFTER, SIZES, loaded_extender
from bench.setup import BenchEnvironment
from launching.browser import chromium

_VISITS: Final = 5
_FRAME_EXPIRED: Final = 2.5  # seconds between visits, so that none gets the frame of the one before
_RATE, _ROUNDS, _TURNS = 25.0, 375, 3
_MAX_P99: Final = 0.01
# What is timed, its target in seconds, the element clicked, and the one whose appearance ends it.
_STEPS: Final = (
    ("drawing 5,000 nodes", 2.0, None, f".cells button:nth-child({SIZES.nodes})"),
    ("sorting them by headroom", 0.5, ".switch :nth-child(2)", ".switch :nth-child(2)[aria-pressed=true]"),
    ("opening a node", 1.0, ".cells button", "dialog td .link"),
)
_TIME_STEP: Final = """async ([click, wanted]) => {
  const began = click ? performance.now() : 0;
  if (click) document.querySelector(click).click();
  do await new Promise(requestAnimationFrame);
  while (!document.querySelector(wanted) && performance.now() < began + 6e4);
  await new Promise(requestAnimationFrame);
  return (performance.now() - began) / 1000;
}"""


def measure(stage: BenchEnvironment, _wanted: frozenset[str]) -> Iterator[BenchResult]:
    """Yield the times in the browser, then the latency of filter calls."""
    with loaded_extender(stage, options=("--page",)) as extender:
        time.sleep(SETTLED_AFTER)
        with stage.side.in_turn("visits"), chromium() as browser:
            visits = [_visit(browser, f"{extender.admin}/page/") for _ in range(_VISITS)]
        for (what, target, *_selectors), times in zip(_STEPS, zip(*visits, strict=True), strict=True):
            median = statistics.median(times)
            stage.side.report(f"{what}, p50 in the browser, s", median)
            yield BenchResult(
                row="page",
                what=what,
                target=f"≤ {target:g} s",
                seen=f"{median:.2f} s",
                met=median <= target,
                remarks=f"median of {_VISITS}; slowest {max(times):.2f} s",
                cells=(f"page, {what}", f"{median:.2f} s"),
            )
        yield _webhook_row(stage, extender.admin)


def _visit(browser: Browser, url: str) -> list[float]:
    with browser.new_page() as page:
        time.sleep(_FRAME_EXPIRED)
        page.goto(url)
        return [page.evaluate(_TIME_STEP, selectors) for _, _, *selectors in _STEPS]


def _webhook_row(stage: BenchEnvironment, admin: str) -> BenchResult:
    bodies = caller.filter_bodies(SIZES, names=SIZES.nodes, count=40, seed=stage.seed)
    targets = {"bayplan": stage.url("bayplan")}
    series = CallSeries(bodies=bodies, verbs=("filter",), targets=targets, rate=_RATE, rounds=_ROUNDS)
    without: list[float] = []
    beside: list[float] = []
    with ThreadPoolExecutor(1) as pool:
        for _ in range(_TURNS):
            without += caller.call(stage, series)["bayplan", "filter"].client.values
            stop = threading.Event()
            viewer = pool.submit(_view, admin, stop)
            try:
                beside += caller.call(stage, series)["bayplan", "filter"].client.values
            finally:
                stop.set()
            viewer.result()
    idle, viewed = DurationSample(without), DurationSample(beside)
    return BenchResult(
        row="page",
        what="filter, 5,000 names, at the client, while the page is in use",
        target="p99 ≤ 10 ms",
        seen=str(viewed),
        ratio=f"{viewed.at(50) / idle.at(50):.2f}",
        met=viewed.at(99) <= _MAX_P99,
        remarks=f"without a viewer: {idle}; {len(beside)} calls each",
        cells=("filter, page closed → in use", f"{idle.brief} → {viewed.brief}"),
    )


def _view(admin: str, stop: threading.Event) -> None:
    """Fetch a frame and search all pods, with a second's pause."""
    while not stop.wait(1.0):
        for path in ("/page/frame", "/page/pods?by=search&value=nothing"):
            with closing(HTTPConnection(urlsplit(admin).netloc, timeout=30)) as connection:
                connection.request("GET", path)
                response = connection.getresponse()
                body = response.read()
            if response.status != HTTPStatus.OK:
                raise RuntimeError(f"{path} answered {response.status}: {body[:200]!r}")
