"""The page in headless Chromium names every trouble, with Bayplan and without, and keeps a reader's place."""

import re
from dataclasses import replace

import pytest
import yaml
from click.testing import CliRunner
from playwright.sync_api import expect

from bayplan.cli import main
from extender.caches import CompiledPolicy, ReportStatus
from extender.replica_state import ReplicaState
from launching.browser import chromium
from policies.model.loading import load_preset
from policies.model.presets import DEFAULT_PRESET
from policies.values.tolerances import Service, Tolerances
from simulator.clock import ManualClock
from simulator.scenarios.model import shipped_scenarios
from tests.builders import make_node, make_pod
from tests.e2e.accessibility import assert_accessible
from tests.e2e.browsing import button, panel, search, tile, watched_page
from tests.pages import live_app, recording_in, served
from tests.policies.placement.cases import make_standing

pytestmark = pytest.mark.together

WELL = "Nothing needs attention"
OURS, ALONE = "Bayplan", "kube-scheduler alone"
STEP = 15
DURATIONS = {"slow-service": "3m30s", "hot-node": "5m", "node-upgrade": "6m"}


@pytest.fixture(scope="module")
def browser():
    with chromium() as started:
        yield started


@pytest.fixture
def page(browser):
    with watched_page(browser) as opened:
        yield opened


@pytest.fixture(scope="module")
def saved(tmp_path_factory):
    """The pages that `bayplan simulate` saves for the first minutes of three shipped scenarios."""
    folder = tmp_path_factory.mktemp("pages")
    for name, duration in DURATIONS.items():
        scenario = yaml.safe_load(shipped_scenarios()[name].read_text()) | {"duration": duration}
        (folder / name).write_text(yaml.safe_dump(scenario))
        result = CliRunner().invoke(main, ["simulate", str(folder / name), f"--html={folder / name}.html"])
        assert result.exit_code == 0, result.output
    return {name: folder / f"{name}.html" for name in DURATIONS}


def go_to(page, run, seconds):
    page.get_by_role("button", name=run, exact=True).click()
    page.get_by_role("slider").fill(str(round(seconds / STEP) - 1))
    expect(page.get_by_role("slider")).to_have_attribute("aria-valuetext", f"{seconds // 60:.0f}:{seconds % 60:02.0f}")


@pytest.mark.parametrize(
    ("scenario", "run", "span", "words"),
    [
        ("slow-service", ALONE, (60, 210), r"database misses its objective \(p99 \d+ ms against 250\)\.$"),
        ("slow-service", OURS, (60, 165), r"database misses its objective \(p99 \d+ ms against 250\)\. \w"),
        ("slow-service", OURS, (135, 150), r"is moving: .*\. Measured at 2:00\.$"),
        ("hot-node", ALONE, (60, 150), "node-4 is overloaded"),
        ("hot-node", OURS, (60, 75), "node-4 is overloaded: its pods want"),
        ("hot-node", OURS, (90, 240), "node-4 has been overloaded for .* A pod can move (in about|within)"),
        ("node-upgrade", ALONE, (195, 285), "node-2 is cordoned, and still has 1 pod"),
        ("node-upgrade", ALONE, (330, 360), "default/forum has no Ready pod"),
        ("node-upgrade", OURS, (345, 360), r"The eviction of default/forum-\S+ from node-3 is delayed"),
    ],
)
def test_a_trouble_is_named_once_for_as_long_as_it_lasts(page, saved, scenario, run, span, words):
    page.goto(saved[scenario].as_uri())
    go_to(page, run, STEP)
    expect(page.get_by_role("main")).to_contain_text(WELL)

    for seconds in range(span[0], span[1] + 1, STEP):
        go_to(page, run, seconds)
        expect(panel(page, "Needs attention").locator("li", has_text=re.compile(words))).to_have_count(1)
        expect(page.get_by_role("main")).not_to_contain_text(WELL)
        if run == ALONE:
            expect(panel(page, "Needs attention")).not_to_contain_text(re.compile("Bayplan|descheduler"))


def test_the_dialogs_of_a_pod_its_workload_and_its_node_mention_a_delayed_eviction(page, saved):
    page.set_viewport_size({"width": 390, "height": 800})
    page.goto(saved["node-upgrade"].as_uri())
    go_to(page, OURS, 195)
    dialog = page.get_by_role("dialog")
    delay = re.compile(r"The eviction of default/payments-\S+ from node-2 is delayed.*is not Ready")

    button(panel(page, "Needs attention"), "default/payments-").click()
    for title, following in (("Pod", "node-2"), ("Node", "default/payments-"), ("Pod", re.compile("payments$"))):
        expect(dialog.get_by_role("heading", level=2)).to_contain_text(title)
        expect(dialog).to_contain_text(delay)
        button(dialog, following).click()

    expect(dialog.get_by_role("heading", level=2)).to_have_text("Workload default/payments")
    expect(dialog).to_contain_text(delay)
    expect(dialog).not_to_contain_text("tickets")
    assert_accessible(page)


def test_a_move_is_shown_while_it_is_under_way_and_found_after_its_pod_is_gone(page, saved):
    run = recording_in(saved["hot-node"])["runs"][0]
    first = run["moves"][0]
    page.goto(saved["hot-node"].as_uri())

    go_to(page, OURS, round(first["from"] - run["start"]))
    expect(button(panel(page, "Moves"), "Starting new pod")).to_contain_text(first["row"]["reason"])
    expect(page.get_by_role("main")).not_to_contain_text("No moves are on record")

    go_to(page, OURS, 300)
    dialog = search(page, first["row"]["pod"].upper())
    expect(dialog).to_contain_text("no such pods at this time")
    expect(button(dialog, "Moved")).to_contain_text(first["row"]["pod"])


@pytest.mark.parametrize(("text", "found"), [("Node-4", "node-4"), ("ENCODER", "default/encoder-")])
def test_the_search_ignores_case(page, saved, text, found):
    page.goto(saved["hot-node"].as_uri())

    expect(button(search(page, text).get_by_role("table"), found)).to_be_visible()


def test_back_closes_a_dialog_and_closing_one_leaves_no_step_behind(page, saved):
    page.goto(saved["hot-node"].as_uri())
    dialog = page.get_by_role("dialog")

    for close in (page.go_back, button(dialog, "Close").click, lambda: page.keyboard.press("Escape")):
        tile(page, "node-4").click()
        button(dialog, "default/encoder-").click()
        close()
        expect(dialog).to_have_count(0)
        expect(tile(page, "node-4")).to_be_focused()

    page.go_back()
    assert page.url == "about:blank"
    page.go_forward()


def test_a_reload_keeps_the_run_the_moment_the_theme_and_the_dialog(page, saved):
    page.goto(saved["hot-node"].as_uri())
    go_to(page, ALONE, 150)
    button(page, "Dark").click()
    tile(page, "node-4").click()

    page.reload()

    expect(page.get_by_role("dialog")).to_contain_text("Node node-4")
    button(page, "Close").click()
    expect(page.get_by_role("dialog")).to_have_count(0)
    expect(page.get_by_role("slider")).to_have_attribute("aria-valuetext", "2:30")
    expect(button(page, ALONE)).to_have_attribute("aria-pressed", "true")
    expect(page.locator("body")).to_have_css("background-color", "rgb(13, 18, 25)")


@pytest.mark.parametrize(
    ("report", "absent", "verdict"),
    [
        ({}, {}, WELL),
        ({"state": None, "last_run_at": None}, {}, "cannot tell.*has not reported"),
        ({"stale_at": 0}, {}, "cannot tell.*stale"),
        ({"services": {"shop/web": Service()}}, {}, "cannot tell.*objective of 1 service is not measured"),
        ({"services": {"shop/web": Service(measured=1)}, "age": 900}, {}, "cannot tell.*last measured 15 min ago"),
        ({}, {"memory": "missing"}, "cannot tell.*load of 1 node is not fully measured"),
    ],
)
def test_the_live_page_calls_a_cluster_well_only_if_it_knows(page, monkeypatch, report, absent, verdict):
    clock = ManualClock()
    memory = ReplicaState(CompiledPolicy.of(load_preset(DEFAULT_PRESET).policy, digest="a", own_namespace="ours"))
    memory.cache.nodes["n1"] = make_node("n1")
    memory.cache.put(make_pod(), now=0)
    monkeypatch.setattr(memory.scores, "standing", lambda _: make_standing(absent=absent))
    known = Tolerances(at=clock.now() - report.get("age", 0), services=report.get("services", {}))
    changes = {key: value for key, value in report.items() if key not in {"age", "services"}}
    memory.reports.put(replace(ReportStatus(state="acting", last_run_at=clock.now(), tolerances=known), **changes))

    with served(live_app(memory, clock)) as url:
        page.goto(url)

        expect(page.locator("main > *").first).to_contain_text(re.compile(verdict))
        assert (WELL in page.get_by_role("main").inner_text()) == (verdict == WELL)
        assert_accessible(page)
