"""The page in headless Chromium, as a file and live. Any script error or request to another host fails a test."""

import json
import math
import re
import subprocess
import zipfile
from contextlib import closing
from dataclasses import replace
from pathlib import Path

import pytest
import yaml
from playwright.sync_api import expect

from bayplan.cluster.load import describe_load
from extender.caches import CompiledPolicy, ReportStatus, decode_report
from extender.page.document import render_document
from extender.page.services import ServiceDescriber
from extender.page.timeline import describe_plan
from extender.replica_state import ReplicaState
from extender.service import ExtenderService
from launching.browser import chromium
from policies.model.loading import dump, load_preset
from policies.model.policy import Policy
from policies.model.presets import DEFAULT_PRESET
from policies.scope import workload_of
from policies.values.cluster import CLOSED_TAINT
from policies.values.handover import ConsolidationReport, StayingNode
from policies.values.plans import Plan, PlanAction, PlanEntry, PlanPhase
from policies.values.tolerances import Service, Tolerances
from simulator.clock import ManualClock
from simulator.kube.faults import Fail
from simulator.kube.objects import Failure
from simulator.page import PageRecorder
from simulator.services import policy_file
from tests.builders import make_node, make_pod
from tests.e2e.accessibility import assert_accessible
from tests.e2e.browsing import button, panel, tile, watched_page
from tests.pages import MARKUP, POLICY, hot_cluster, live_app, record, served
from tests.policies.placement.cases import make_standing
from tests.reported_services import EVIDENCE, WEB, WEB_TEXT
from tests.reported_totals import month, report_with
from tests.scenarios.drains.site import DrainSite
from tests.scenarios.steering.page_process import start_page
from tests.scenarios.steering.site import SteeredSite

pytestmark = pytest.mark.together

ROOT = Path(__file__).parents[2]
MOVE = PlanEntry(action=PlanAction.MOVE, namespace="shop", pod="frontend-x", uid="x", source="n0", target="n1")
PLACE = replace(MOVE, action=PlanAction.PLACE, pod="large", source=None, target="n0")
PLAN = Plan(name="one", phase=PlanPhase.EVICTING, entries=(MOVE, PLACE))


@pytest.fixture(scope="module")
def browser():
    with chromium() as started:
        yield started


@pytest.fixture
def page(browser):
    with watched_page(browser) as opened:
        yield opened


@pytest.fixture(scope="module")
def recording():
    """Five minutes with Bayplan and without; n2 has no samples after the first two."""
    runs = []
    for name in ("ours", "alone"):
        with closing(hot_cluster()) as cluster:
            if name == "ours":
                cluster.install(POLICY)
            recorder = record(cluster, PageRecorder(cluster, name=name, policy=POLICY), 8)
            cluster.lose_scrapes("n2", 1000)
            runs.append(record(cluster, recorder, 12).recording())
    at = runs[0]["start"] + 60
    runs[0]["plans"] = [{"from": at, "row": describe_plan(replace(PLAN, started_at=at))}]
    totals = [["evictions", "1", "0"], ["plans", "0", "0"], ["node-minutes above 100%", "1.0", "8.0"]]
    summary = {"description": "One hot node.", "totals": totals, "warnings": ["ours: io is not simulated"]}
    return {"runs": runs, "notes": ["frontend is modelled"], **summary}


@pytest.fixture
def show(page, tmp_path):
    def open_file(recording, title="test"):
        (tmp_path / "page.html").write_text(render_document(title, recording))
        page.goto((tmp_path / "page.html").as_uri())

    return open_file


@pytest.fixture
def memory():
    policy = Policy(api_version="bayplan.dev/v1alpha1", kind="Policy")
    return ReplicaState(CompiledPolicy.of(policy, digest="abc", own_namespace="ours"))


def test_the_slider_and_the_switch_choose_what_is_shown(page, show, recording):
    show(recording)
    expect(panel(page, "Active plan")).to_contain_text("move from n0 to n1")
    expect(panel(page, "Workloads")).to_contain_text(re.compile(r"\d s.*threshold \d+ ms"))
    expect(panel(page, "Key figures")).to_contain_text(re.compile(r"Worst latency[\d.]+ s"))
    expect(panel(page, "Rate limits in use")).to_contain_text("0 of 1")
    expect(panel(page, "Blocked moves")).to_contain_text("cool-down")
    expect(panel(page, "Warnings")).to_contain_text("missing for 1 of 3 nodes")
    page.get_by_role("slider").press("Home")
    expect(page.get_by_role("slider")).to_have_attribute("aria-valuetext", "0:15")
    expect(panel(page, re.compile(r"\b[Pp]lan"))).to_have_count(0)
    expect(tile(page, "n0")).to_contain_text("overloaded")
    button(page, "alone").click()
    expect(panel(page, "Moves")).to_have_count(0)
    button(page, "Play").click()
    expect(page.get_by_role("slider")).not_to_have_value("0")


def test_a_node_shows_its_load_as_status_does(page, monkeypatch):
    policy = load_preset(DEFAULT_PRESET).policy
    memory = ReplicaState(CompiledPolicy.of(policy, digest="abc", own_namespace="ours"))
    measured = {"idle": {"cpu": 0.065, "memory": 0.04}, "full": {"cpu": 0.2, "memory": 1.02}, "edge": {"cpu": 0.9}}
    standings = {name: replace(make_standing(name, 0.5), scores=scores) for name, scores in measured.items()}
    standings["new"] = replace(make_standing("new", -0.2), scores={"cpu": 1.2}, assumed={"cpu": 0.9})
    memory.cache.nodes |= {name: make_node(name) for name in standings}
    monkeypatch.setattr(memory.scores, "standing", standings.get)
    with served(live_app(memory, ManualClock())) as url:
        page.goto(url)
        for name, scores in (measured | {"new": {"cpu": 0.3}}).items():
            label = f"{name}, {describe_load(scores, policy.signals.full_shares())}{', overloaded' * (name == 'full')}"
            expect(tile(page, name)).to_have_attribute("title", label)
        expect(tile(page, "idle")).to_contain_text(re.compile(r"6\.5% cpu.*3\.8% memory"))
        expect(tile(page, "full")).to_have_class("heat-0")
        expect(tile(page, "edge")).to_have_class("heat-2")
        expect(panel(page, "Key figures")).to_contain_text(re.compile(r"Busiest node97%\s*1 of 4 nodes overloaded"))
        tile(page, "new").click()
        expect(page.get_by_role("row", name="cpu").get_by_role("cell")).to_have_text(["cpu", "30%", "90%"])


def test_use_and_pressure_are_two_figures(page, monkeypatch):
    memory = ReplicaState(CompiledPolicy.of(load_preset(DEFAULT_PRESET).policy, digest="a", own_namespace="ours"))
    hot = replace(make_standing("hot", -0.11), scores={"cpu": 1.108}, pressure={"cpu": 0.184})
    memory.cache.nodes["hot"] = make_node("hot")
    monkeypatch.setattr(memory.scores, "standing", lambda _: hot)
    with served(live_app(memory, ManualClock())) as url:
        page.goto(url)
        found = page.get_by_title(describe_load(hot.scores, pressure=hot.pressure))
        expect(found).to_contain_text("92% cpu + 19% pressure")
        expect(panel(page, "Key figures")).to_contain_text("92% + 19% pressure")


@pytest.mark.parametrize("width", [390, 1360])
def test_services_have_their_latency_and_a_node_its_limit(page, memory, width):
    pod, clock = make_pod("web-0", node="n2"), ManualClock()
    services = {workload_of(pod): WEB, "shop/cart": Service(problem=MARKUP)}
    known = Tolerances(at=clock.now(), services=services, suspects={"n2": clock.now() + 7200})
    memory.reports.put(ReportStatus(tolerances=known))
    memory.cache.nodes["n2"] = make_node("n2")
    memory.cache.put(pod, now=clock.now())
    page.set_viewport_size({"width": width, "height": 800})
    with served(live_app(memory, clock)) as url:
        page.goto(url)
        for words in (WEB_TEXT, EVIDENCE, MARKUP, "n2 is suspect", "1 missed, 1 disabled"):
            expect(panel(page, "Services")).to_contain_text(words)
        assert page.evaluate("document.documentElement.scrollWidth") == width
        assert_accessible(page)
        button(panel(page, "Nodes"), "suspect").click()
        limit = ServiceDescriber(known, now=clock.now()).node_limit(services)
        expect(page.get_by_role("dialog")).to_contain_text(limit["message"])


@pytest.mark.parametrize("width", [390, 1360])
def test_the_figures_of_the_report_follow_the_nodes_and_leave_out_zeros(page, memory, width):
    clock = ManualClock()
    memory.reports.put(decode_report(report_with(month(clock.now()))))
    memory.plans.active_plan.plan(None, replace(PLAN, trigger="unheld"))
    page.set_viewport_size({"width": width, "height": 800})
    with served(live_app(memory, clock)) as url:
        page.goto(url)
        expect(panel(page, "What Bayplan did")).to_contain_text(re.compile(r"ended5est. 6.5 node-hours.*12 moves"))
        expect(page.get_by_role("region").first).to_have_attribute("aria-label", "Nodes")
        assert "0" not in page.locator(".gains b").all_text_contents()
        expect(panel(page, "would have done")).to_contain_text("4 moves")
        expect(panel(page, "Active plan")).to_contain_text("pending pods")
        assert page.evaluate("document.documentElement.scrollWidth") == width
        assert_accessible(page)


def test_newer_refusals_do_not_crowd_out_a_move(page, show, recording):
    run = recording["runs"][0]
    refused = {"kind": "refused", "at": run["frames"][-1]["at"], "rail": "pdb", "message": "no disruption"}
    refusals = [refused | {"id": f"r{at}", "pod": f"shop/p{at}"} for at in range(200)]
    show(recording | {"runs": [run | {"decisions": [*run["decisions"], *refusals]}]})
    expect(button(page, "Evicted")).to_be_visible()
    assert button(page, "Evicted").bounding_box()["y"] < button(page, "Blocked").bounding_box()["y"]


def test_panels_and_figures_with_nothing_to_say_give_way(page, memory):
    memory.cache.nodes["n1"] = make_node("n1")
    with served(live_app(memory, ManualClock())) as url:
        page.goto(url)
        expect(page.get_by_role("heading", level=2)).to_have_text(["Nodes"])
        expect(page.locator("main > *").first).to_contain_text("The policy measures no load.")
        expect(page.get_by_role("main")).to_contain_text("No move was reported as blocked. No rate limit is in use.")
        assert panel(page, "Nodes").bounding_box()["width"] == page.get_by_role("main").bounding_box()["width"]


@pytest.mark.parametrize(("width", "scheme"), [(390, "dark"), (1360, "light")])
def test_the_live_page_opens_with_what_bayplan_is_waiting_for(page, memory, width, scheme):
    memory.cache.nodes["n1"] = make_node("n1")
    memory.cache.put(make_pod("large", node=None, owner=None), now=0)
    waiting = [
        {"kind": "node", "name": "n1", "message": "n1 is overloaded. A pod moves in about 4 min.", "inSeconds": 240},
        {"kind": "pod", "name": "shop/large", "message": f"shop/large is Pending. {MARKUP}", "inSeconds": None},
        {"kind": "policy", "name": "", "message": "The new policy is on its way.", "inSeconds": 60},
    ]
    app = live_app(memory, ManualClock())
    frame = app.test_client().get("/page/frame").json | {"waiting": waiting}
    page.route("**/frame", lambda route: route.fulfill(json=frame))
    page.set_viewport_size({"width": width, "height": 800})
    page.emulate_media(color_scheme=scheme)
    with served(app) as url:
        page.goto(url)
        expect(page.get_by_role("region").first.locator("li p")).to_have_text([entry["message"] for entry in waiting])
        expect(page.get_by_role("main")).not_to_contain_text("Nothing needs attention")
        expect(page.locator(".key-figure h2")).to_have_text(["Pending pods"])
        expect(page.locator(".trend")).to_have_count(0)
        assert page.evaluate("document.documentElement.scrollWidth") == width
        assert_accessible(page)
        button(panel(page, "Needs attention"), "n1").click()
        expect(page.get_by_role("dialog")).to_contain_text("Node n1")


def test_a_file_lists_what_needs_attention_then_the_nodes_then_the_totals(page, show, recording):
    show(recording)
    expect(panel(page, "Needs attention")).to_contain_text(
        re.compile(
            r"shop/frontend misses its objective \(\S+ [\d,]+ ms against 250\)\. \w"
            r".*n0 (is at \d+% CPU|has been overloaded)"
        )
    )
    names = ("Needs attention", "Nodes", "Key figures", "Whole run")
    tops = [panel(page, name).bounding_box()["y"] for name in names]
    assert tops == sorted(tops)
    expect(panel(page, "Whole run")).to_contain_text(re.compile(r"One hot node.*above 100%1\.08\.0"))
    expect(panel(page, "Whole run")).not_to_contain_text("plans")
    expect(panel(page, "Warnings about the run")).to_contain_text("io is not simulated")
    expect(panel(page, "Moves for load")).to_contain_text("Helped")
    tile(page, "n1").click()
    expect(page.get_by_role("dialog")).to_contain_text("below the threshold of 90%")


def test_a_phone_shows_wide_charts_then_nodes_and_moves_and_the_plan_in_words(page, show, recording):
    page.set_viewport_size({"width": 390, "height": 800})
    show(recording)
    assert page.locator(".trend").first.bounding_box()["width"] > 120
    tops = [panel(page, name).bounding_box()["y"] for name in ("Nodes", "Moves", "Active plan", "Blocked moves")]
    assert tops == sorted(tops)
    assert page.get_by_text("move from n0 to n1").bounding_box()["width"] > 200
    assert_accessible(page)


def test_an_outcome_is_not_shown_before_it_was_known(page, show, recording):
    run = recording["runs"][0]
    first, end = run["moves"][0], run["frames"][-1]["at"]
    final = first["row"] | {"outcome": {"landing": "TimedOut"}}
    show(recording | {"runs": [run | {"moves": [first | {"until": end}, {"from": end, "row": final}]}]})
    for key, landing in (("End", "TimedOut"), ("ArrowLeft", "Pending")):
        page.get_by_role("slider").press(key)
        button(panel(page, "Moves"), "Evicted").click()
        expect(page.get_by_role("dialog")).to_contain_text(landing)
        page.keyboard.press("Escape")
        expect(page.get_by_role("dialog")).to_be_hidden()


def test_a_node_lists_an_eviction_that_landed_on_it_unexpectedly(page, show, recording):
    run = recording["runs"][0]
    evicted = run["moves"][-1]["row"]
    show(recording | {"runs": [run | {"moves": [{"from": 0, "row": evicted | {"destination": "other"}}]}]})
    tile(page, evicted["outcome"]["node"]).click()
    expect(button(page.get_by_role("dialog"), "Evicted")).to_be_visible()


def test_a_decision_leads_to_its_pod_and_its_node(page, show, recording):
    show(recording)
    dialog = page.get_by_role("dialog")
    button(panel(page, "Moves"), "Evicted").click()
    expect(dialog).to_contain_text(re.compile(r"Moved.*Evidence.*headroom"))
    button(dialog, "shop/frontend-").click()
    expect(dialog).to_contain_text("no such pod at this time")
    button(dialog, "Back").click()
    button(dialog, "n0").click()
    button(dialog, "shop/hog-").click()
    expect(dialog).to_contain_text("cpu 0.5, memory 512Mi")


def test_stale_signals_give_no_headroom_and_a_silent_descheduler_is_named(page):
    with closing(hot_cluster()) as cluster:
        cluster.install(POLICY)
        cluster.run(30)
    memory = cluster.extender.service.memory
    cluster.clock.jump(900)
    memory.scores.age(now=cluster.clock.now())
    with served(live_app(memory, cluster.clock)) as url:
        page.goto(url)
        expect(panel(page, "Warnings")).to_contain_text(
            re.compile(r"stale for 3 of 3 nodes.*last reported 1\d min ago")
        )
        expect(page.get_by_role("main")).not_to_contain_text("Nothing needs attention")
        expect(tile(page, "n0")).to_contain_text("stale")
        expect(tile(page, "n0")).to_have_class("heat-none")


def test_the_keyboard_is_enough(page, show, recording):
    show(recording)
    button(page, "By load").focus()
    for key in ("Tab", "End", "ArrowLeft", "Enter"):
        page.keyboard.press(key)
    expect(page.get_by_role("heading", name="Node n1")).to_be_focused()
    page.keyboard.press("Escape")
    expect(tile(page, "n1")).to_be_focused()
    page.keyboard.press("Tab")
    expect(button(panel(page, "Nodes"), "All")).to_be_focused()
    page.keyboard.press("Shift+Tab")
    expect(tile(page, "n1")).to_be_focused()


@pytest.mark.parametrize(
    ("scheme", "other", "background"), [("light", "Dark", "243, 245, 248"), ("dark", "Light", "13, 18, 25")]
)
def test_both_colour_schemes_are_accessible(page, show, recording, scheme, other, background):
    page.emulate_media(color_scheme=scheme)
    show(recording)
    expect(page.locator("body")).to_have_css("background-color", f"rgb({background})")
    assert_accessible(page)
    page.get_by_role("button", name=other, exact=True).click()
    expect(page.locator("body")).not_to_have_css("background-color", f"rgb({background})")
    tile(page, "n0").click()
    expect(page.get_by_role("dialog")).to_contain_text("shop/hog")
    assert_accessible(page)


def test_markup_in_names_stays_text_and_fits_a_phone(page, show, recording):
    text = re.sub("n0|frontend|ours|cpu", lambda name: name[0] + json.dumps(MARKUP)[1:-1], json.dumps(recording))
    page.set_viewport_size({"width": 400, "height": 800})
    show(json.loads(text), title=MARKUP)
    for name in ("Nodes", "Workloads", "Moves", "Active plan", "Rate limits in use"):
        expect(panel(page, name)).to_contain_text(MARKUP)
    assert page.evaluate("document.documentElement.scrollWidth") == 400
    button(panel(page, "Nodes"), "n0").click()
    expect(page.get_by_role("dialog")).to_contain_text(f"Node n0{MARKUP}")
    assert (page.title(), page.locator("img").count()) == (MARKUP, 0)


def test_a_file_without_frames_says_so(page, show, recording):
    show({"runs": [recording["runs"][0] | {"frames": []}], "notes": []})
    expect(page.get_by_role("main")).to_have_text("Nothing was recorded.")


def test_live_page_goes_from_no_data_to_data_to_outdated(page, memory):
    clock = ManualClock()
    page.clock.install()
    with served(live_app(memory, clock)) as url:
        page.goto(url)
        for text in ("No nodes are known", "No moves are on record", "has not reported"):
            expect(page.locator("#app")).to_contain_text(text)
        assert_accessible(page)
        memory.cache.nodes["n1"] = make_node("n1")
        memory.plans.active_plan.plan(None, PLAN)
        clock.advance(5)
        page.clock.fast_forward(5000)
        expect(panel(page, "Active plan")).to_contain_text("0 of 1 moved")
    page.clock.fast_forward(5000)
    expect(page.get_by_role("alert")).to_contain_text("Outdated: showing the state at")
    tile(page, "n1").filter(has_text="no data").click()
    expect(page.get_by_role("dialog")).to_contain_text("Pods cannot be read")


def test_a_frozen_view_does_not_look_like_a_pause(page, memory):
    clock = ManualClock()
    page.clock.install()
    with served(live_app(memory, clock)) as url:
        page.goto(url)
        button(page, "Freeze view").click()
        memory.reports.put(ReportStatus(state="paused", cause="paused by oncall: etcd upgrade"))
        clock.advance(5)
        page.clock.fast_forward(5000)
        expect(page.get_by_role("banner")).to_contain_text("View frozen")
        expect(page.locator("#app")).not_to_contain_text(re.compile("pause|resume", re.IGNORECASE))
        button(page, "Unfreeze view").click()
        expect(page.get_by_role("status")).to_contain_text(re.compile(r"Evictions are paused.*by oncall: etcd upgrade"))
        expect(page.get_by_role("banner")).to_contain_text(re.compile(r"Evictions paused.*Live"))
        assert_accessible(page)


def test_a_fresh_start_is_not_called_blind(page, memory):
    memory.reports.put(ReportStatus(state="blind", cause="pods: not listed yet", cause_kind="listing"))
    with served(live_app(memory, ManualClock())) as url:
        page.goto(url)
        expect(page.get_by_role("banner")).to_contain_text("Descheduler: starting")
        expect(page.locator("#app")).not_to_contain_text(re.compile("blind|lacks data"))


def test_5000_nodes_are_drawn_and_searched(page, memory):
    memory.cache.nodes |= {f"n{at}": make_node(f"n{at}") for at in range(5000)}
    memory.cache.put(make_pod("needle", node="n4999"), now=0)
    with served(live_app(memory, ManualClock())) as url:
        page.goto(url)
        expect(page.locator(".cells button")).to_have_count(5000)
        page.locator("[type=search]").fill("n4999")
        page.keyboard.press("Enter")
        button(page.locator("dialog"), "n4999").click()
        expect(page.locator("dialog")).to_contain_text("needle")


def test_consolidation_is_one_line_while_it_is_off(page, show, recording):
    show(recording)
    expect(page.get_by_role("contentinfo")).to_contain_text("Consolidation is off")
    expect(panel(page, "Consolidation")).to_have_count(0)


def test_consolidation_of_5000_nodes_fits_a_phone_and_marks_the_closed_ones(page, memory):
    memory.cache.nodes |= {f"n{at}": make_node(f"n{at}") for at in range(5000)}
    memory.cache.nodes["n0"] = make_node("n0", taints=(CLOSED_TAINT,))
    staying = (StayingNode(name="n1", reason="veto", pod="shop/db-0", message=MARKUP),)
    found = {"node_count": 300, "moves": 900, "bound": 310, "removable": {"n0": 1}, "staying": staying}
    report = ConsolidationReport(at=0, mode="enforce", staying_by_reason={"veto": 700, "no-room": 4000}, **found)
    memory.reports.put(ReportStatus(consolidation=report))
    page.set_viewport_size({"width": 400, "height": 800})
    with served(live_app(memory, ManualClock())) as url:
        page.goto(url)
        shown = panel(page, "Consolidation")
        expect(shown).to_contain_text("300 of 5,000 nodes could go, for 900 moves. The upper bound is 310 nodes.")
        expect(shown).to_contain_text(MARKUP)
        expect(page.locator(".cells .closed")).to_have_attribute("aria-label", "n0, no data, being emptied")
        assert (page.evaluate("document.documentElement.scrollWidth"), page.locator("img").count()) == (400, 0)
        button(shown, "veto (700)").click()
        expect(shown).to_contain_text("1 of 700 are listed")
        button(shown, "n1").click()
        expect(page.locator("dialog")).to_contain_text("Blocked byshop/db-0")


def test_the_wheel_has_the_assets_and_their_licences(tmp_path):
    subprocess.run([ROOT / "build/uv/bin/uv", "build", "--quiet", "--wheel", "--out-dir", tmp_path, ROOT], check=True)
    with zipfile.ZipFile(next(tmp_path.glob("*.whl"))) as wheel:
        names = set(wheel.namelist())
    assert {str(file.relative_to(ROOT)) for file in ROOT.glob("extender/page/assets/**/*.*")} <= names
    assert sum(bool(re.search(r"dist-info/.*LICENSE\.(preact|htm)", name)) for name in names) == 2


def test_an_extender_shows_held_evictions_or_that_it_cannot_read_them(page):
    site = DrainSite().add().start()
    site.cluster.install_extender(policy_file(dump(site.policy.current.policy)))
    service = ExtenderService(
        replace(site.cluster.extender.service._deps, page=True, admin_host="127.0.0.1", admin_port=0)
    )

    def look():
        site.run(3)
        service.step()
        page.goto(url)
        return panel(page, "Drains")

    with closing(site.cluster), served(service.admin) as url:
        look()
        expect(page.get_by_role("main")).to_contain_text("No eviction is delayed")
        expect(panel(page, "Drains")).to_have_count(0)
        site.drain(user=f"system:serviceaccount:kube-system:upgrader{MARKUP}")
        expect(look()).to_contain_text(re.compile(r"held, 8\d s left.*is not Ready"))
        expect(panel(page, "Drains")).to_contain_text(MARKUP)
        assert_accessible(page)
        page.set_viewport_size({"width": 360, "height": 800})
        assert page.evaluate("document.documentElement.scrollWidth") == 360
        site.server.faults.add(Fail(Failure(403, "Forbidden", "no right")), path="*/evictionholds", times=math.inf)
        site.run(10)  # the simulated watch is opened only after a change
        expect(look()).to_contain_text("could not be read")
        expect(page.get_by_role("main")).not_to_contain_text("No eviction")


def test_with_the_webhook_no_node_is_shown_as_closed_to_new_pods(page):
    site = SteeredSite().overload().start(enforce=[])
    service = start_page(site, enforce=[])

    with closing(site.cluster), served(service.admin) as url:
        page.goto(url)
        expect(panel(page, "Nodes")).to_contain_text("The scheduler still places other new pods on overloaded nodes")
        assert_accessible(page)
        button(panel(page, "Nodes"), "hot").click()
        expect(page.get_by_role("dialog")).to_contain_text("other new pods may be scheduled here")
        expect(page.locator("body")).not_to_contain_text(re.compile("extender|filterBelow"), use_inner_text=True)


@pytest.mark.parametrize(
    ("listed", "words"),
    [
        (["search"], "Bayplan acts in search, and observes the rest."),
        ([], "Bayplan only observes moves: enforce is empty."),
    ],
)
def test_live_page_says_where_bayplan_acts_and_marks_what_it_observes(page, listed, words):
    with closing(hot_cluster()) as cluster:
        cluster.install(yaml.safe_dump(yaml.safe_load(POLICY) | {"enforce": listed}), page=True)
        cluster.run(200)
        with served(live_app(cluster.extender.service.memory, cluster.clock)) as url:
            page.goto(url)

            expect(page.locator(".reach")).to_have_text(words)
            expect(page.locator(".badge.observed").first).to_contain_text("Would")
            expect(page.locator(".key-figure", has_text="Would move")).to_have_count(1)
            expect(page.locator(".key-figure", has_text="Recent moves")).to_have_count(0)
