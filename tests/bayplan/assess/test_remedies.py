"""On drawn clusters, each remedy that `assess` prints frees its pods, and the counts add up in every output."""

import csv
import html
import io
import json
import re
from copy import deepcopy
from dataclasses import replace
from pathlib import Path

import pytest
from click.testing import CliRunner

from bayplan.assess.export import as_csv, as_json
from bayplan.assess.report import render_report
from bayplan.assess.screen import screen_lines
from bayplan.cli import main
from policies.values.pods import MOVE_FOR_LOAD, NO_EVICT, SAFE_VOLUMES
from tests.bayplan.assess.clusters import listed
from tests.bayplan.assess.drawn_clusters import NODES, App, Site, assess, draw_held_site, preset_of
from tests.bayplan.assess.saved_workload import run
from tests.builders import NOW
from tests.raw import raw_object

SEEDS = [0, *(pytest.param(seed, marks=pytest.mark.slow) for seed in range(1, 30))]


@pytest.fixture(autouse=True)
def _without_the_search_for_fewer_nodes(monkeypatch):
    monkeypatch.setattr("bayplan.assess.assessment._Assessor._find_fewer_nodes", lambda *_: None)
    monkeypatch.setattr("bayplan.assess.assessment._Assessor._estimate", lambda *_: None)


def app_of(pod):
    return pod.removeprefix("default/").rpartition("-")[0]


def follow(step, app, policy):
    """Do what one step says, going only by its words."""
    if found := re.search(r'annotate .*?(\S+/\S+?)(?:: "|=)([\w,]+)["`]', step):
        app.annotations[found[1]] = found[2]
    elif found := re.fullmatch(r"run (\d+) or more replicas", step):
        app.nodes = (app.nodes * int(found[1]))[: int(found[1])]
    elif step in {"add a readiness probe", "give it a readiness probe"}:
        app.probe = True
    elif step == "add one, or set eviction.surge.withoutProbe: true":
        policy["eviction"]["surge"] = {"withoutProbe": True}
    elif step == "let the budgets allow at least one disruption":
        app.allowed = 1
    elif step == "remove the annotations that are not needed":
        del app.annotations[NO_EVICT]
    else:
        assert step == f"if the content may be lost, name the volumes in the annotation {SAFE_VOLUMES}"
        app.annotations[SAFE_VOLUMES] = "work"


def kept_apps(site, policy):
    return {app_of(pod) for hold in assess(site, policy).mobility.holds for pod in hold.names}


@pytest.mark.parametrize("seed", SEEDS)
def test_following_a_remedy_frees_all_the_pods_that_it_is_printed_for(seed):
    site = draw_held_site(seed)
    before = assess(site, preset_of(seed))

    for hold in (hold for hold in before.mobility.holds if hold.remedy):
        policy = preset_of(seed)
        names = {*map(app_of, hold.names)}
        apps = [deepcopy(app) for app in site.apps if app.name in names]
        for app in apps:
            for step in hold.remedy.split(", and "):
                follow(step, app, policy)

        assert not kept_apps(replace(site, apps=apps), policy), hold


@pytest.mark.parametrize("seed", SEEDS)
def test_following_a_row_frees_its_workload(seed):
    site = draw_held_site(seed)
    policy = preset_of(seed)
    rows = {row["name"]: row for row in csv.DictReader(io.StringIO(as_csv(assess(site, policy).workloads)))}
    advised = set()

    for app in site.apps:
        row = rows[app.name]
        steps = row["change"].partition("To let it move: ")[2]
        if (
            not steps
            and re.search(r"(lost|anyway|image), (or )?annotate", row["why"])
            and "also kept by" not in row["why"]
        ):
            steps = row["why"].rpartition("; ")[2]
        for step in filter(None, steps.split(", and ")):
            follow(step, app, policy)
            advised.add(app.name)

    assert [rows[name] for name in advised & kept_apps(site, policy)] == []


def counts_in(text):
    """Return how many pods may move, of how many, and the count of each cause that keeps the others."""
    movable, pods = re.search(r"(\d+) of (\d+) Ready pods? may move", text).groups()
    return int(movable), int(pods), [*map(int, re.findall(r"(?:^  |<li>)(\d+) kept by", text, re.MULTILINE))]


@pytest.mark.parametrize("seed", SEEDS)
def test_the_counts_add_up_in_every_output(seed):
    site = draw_held_site(seed)
    assessment = assess(site, preset_of(seed))

    found = as_json(assessment, policy="", commands=[])["mobility"]
    rows = [*csv.DictReader(io.StringIO(as_csv(assessment.workloads)))]
    screen = "\n".join(screen_lines(assessment, ["helm"] * 8))
    page = html.unescape(render_report(assessment, policy="", commands=[]))

    pods = sum(len(app.nodes) for app in site.apps)
    causes = [hold["pods"] for hold in found["holds"]]
    assert (found["pods"], found["movable"] + sum(causes)) == (pods, pods)
    assert [sum(int(row[column]) for row in rows) for column in ("movable", "ready")] == [found["movable"], pods]
    assert counts_in(page) == (found["movable"], pods, sorted(causes, reverse=True))
    movable, total, shown = counts_in(screen)
    assert (movable + sum(shown), total, shown[:1]) == (pods, pods, sorted(causes)[-1:])
    assert all(hold["remedy"] in re.sub("<[^>]*>", "", page) for hold in found["holds"] if hold["remedy"])


@pytest.mark.parametrize("image", ["redis", "celery"])
def test_no_annotation_is_advised_for_what_must_run_alone(image):
    assessment = assess(Site(NODES, [App("app", ["n1"], image=image, recreate=True)]))

    (hold,) = assessment.mobility.holds
    assert hold.reason.endswith(", and by running alone by design")
    assert hold.remedy is None
    assert "annotate" not in assessment.workloads[0].change + assessment.workloads[0].why


def test_a_remedy_names_every_change_that_is_needed():
    assessment = assess(Site(NODES, [App("app", NODES, image="celery", mount="/work")]))

    (row,) = assessment.workloads
    assert all(annotation in row.change for annotation in (SAFE_VOLUMES, MOVE_FOR_LOAD))
    assert "it is also kept by being workers" in row.why
    assert assessment.mobility.holds[0].remedy.count(", and ") == 1


@pytest.mark.parametrize("mount", ["/data", "/app/drafts"])
@pytest.mark.parametrize("second_cause", [{}, {"image": "celery"}, {"annotations": {NO_EVICT: "true"}}])
def test_no_path_in_the_policy_is_advised_for_a_volume(mount, second_cause):
    assessment = assess(Site(NODES, [App("app", NODES, mount=mount, **second_cause)]))

    (hold,) = assessment.mobility.holds
    assert "discardEmptyDirs" not in hold.remedy
    assert f"if the content may be lost, name the volumes in the annotation {SAFE_VOLUMES}" in hold.remedy


def test_a_single_writer_without_a_probe_is_told_to_annotate():
    site = Site(NODES, [App("app", ["n1"], mount="/files", claim=True, probe=False)])

    assessment = assess(site)
    (hold,) = assessment.mobility.holds
    follow(hold.remedy, site.apps[0], {})

    assert hold.remedy == 'if two copies may share it, annotate with bayplan.dev/surge: "true"'
    assert "add a probe" not in assessment.workloads[0].why
    assert not kept_apps(site, None)


@pytest.mark.slow
@pytest.mark.parametrize("mount", ["", "/data"])
def test_a_store_that_nothing_frees_is_offered_no_override(mount, tmp_path, monkeypatch):
    monkeypatch.undo()  # this test needs the search
    monkeypatch.chdir(tmp_path)
    store = App("app", ["n2"], image="redis", mount=mount, recreate=True)
    Path("saved.json").write_text(listed(Site(NODES, [store]).objects()))

    screen = run("assess", "saved.json")
    found = json.loads(run("assess", "saved.json", "-ojson"))

    for text in (screen, json.dumps(found["consolidation"]), json.dumps(found["workloads"])):
        assert SAFE_VOLUMES not in text
        assert MOVE_FOR_LOAD not in text
    assert "Recreate" in found["consolidation"]["pins"][0]["message"]
    assert "Recreate" in found["workloads"][0]["why"]


def test_a_full_screen_keeps_the_largest_cause_and_counts_the_others():
    alone = [App(f"alone{number}", ["n1"], recreate=True) for number in range(21)]
    others = [App("cache", ["n1"], image="redis"), App("mail", NODES, image="celery")]

    lines = [*screen_lines(assess(Site(NODES, [*alone, *others])), ["helm"] * 30)]

    assert "  21 kept by running alone by design, such as default/alone0-0" in lines
    assert "  4 kept by 2 other causes" in lines
    assert any(line.endswith(" more not shown]") for line in lines)


@pytest.mark.slow
def test_the_advice_for_a_node_that_stays_says_what_else_keeps_the_pod(tmp_path, monkeypatch):
    monkeypatch.undo()  # this test needs the search
    monkeypatch.chdir(tmp_path)
    Path("saved.json").write_text(listed(Site(NODES, [App("app", NODES, image="celery", mount="/work")]).objects()))

    assert f'{SAFE_VOLUMES}: "work"; it is also kept by being workers' in run("assess", "saved.json")


@pytest.mark.slow
@pytest.mark.parametrize("seed", range(4))
def test_explain_agrees_with_assess_under_the_policy_that_it_names(seed, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    monkeypatch.setattr("sources.snapshots.from_objects._taken_at", lambda *_: NOW)
    site = draw_held_site(seed)
    site.apps.append(App("idle", NODES, image="celery", uses=1))
    Path("saved.json").write_text(listed(site.objects()))
    found = json.loads(run("assess", "saved.json", "-ojson"))
    checks = {pod: hold["rail"] for hold in found["mobility"]["holds"] for pod in hold["names"]}

    explain = ("explain", "pod", "--snapshot", "saved.json")
    for pod in (f"default/{app.name}-0" for app in site.apps):
        refusals = json.loads(run(*explain, pod, "-ojson"))["eviction"]["rails"]
        assert next((refusal["rail"] for refusal in refusals), None) == checks.get(pod), refusals


@pytest.mark.slow
@pytest.mark.parametrize(
    ("image", "outcome"), [("shop", "it may move"), ("celery", "it still stays (work-in-progress)")]
)
def test_explain_says_what_assess_assumes_for_the_default_scheduler(image, outcome, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    app = App("app", NODES, image=image, spec={"schedulerName": "default-scheduler"})
    Path("saved.json").write_text(listed(Site(NODES, [app]).objects()))
    Path("policy.yaml").write_text("preset: recommended-v2\nenforce: [default]")

    text = run("explain", "pod", "default/app-1", "--snapshot", "saved.json", "--policy", "policy.yaml")

    assert f"{3 if image == 'shop' else 0} of 3 Ready pods may move" in run("assess", "saved.json")
    assert "out of scope: scheduler default-scheduler" in text
    assert f"places every namespace's pods\nonce Bayplan places this pod, {outcome}" in text


def test_files_with_an_installation_get_no_command_that_installs_anew(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    data = {"policy.yaml": "preset: recommended-v2"}
    policy = raw_object("v1", "ConfigMap", "bayplan-policy", namespace="bayplan-system", data=data)
    Path("saved.json").write_text(listed([*Site(NODES, [App("app", NODES)]).objects(), policy]))

    result = CliRunner().invoke(main, ["assess", "saved.json"], catch_exceptions=False)

    assert "helm install" not in result.stdout
    assert "bayplan status" in result.stdout
    assert "not the policy of the installation in bayplan-system" in result.stderr
