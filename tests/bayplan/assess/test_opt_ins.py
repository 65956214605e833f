"""Every command names the annotations that free a pod, and no others."""

import json
import re
from dataclasses import replace
from pathlib import Path

import pytest

from bayplan.explain.opt_ins import describe_opt_ins
from bayplan.status import layout, printing
from policies.consolidation.remedies import Remedies
from policies.eviction.checks.order import under_plan
from policies.eviction.context import preview_context
from policies.explain.evaluation import EvictionCase, judge_eviction
from policies.explain.what_if import nearest_changes
from policies.model.loading import load, load_preset
from policies.values.cluster import SERVICES
from policies.values.pods import MOVE_FOR_LOAD, SAFE_VOLUMES
from policies.values.recent_cpu import assume_steady
from policies.values.resources import CPU
from policies.values.surges import SURGE
from tests.bayplan.assess.clusters import cluster_of, listed
from tests.bayplan.assess.drawn_clusters import NODES, App, Site, assess
from tests.bayplan.assess.saved_workload import mobility, run
from tests.builders import NOW
from tests.raw import raw_namespace

UID = "uid-app-0"
VALUES = {MOVE_FOR_LOAD: "true", SURGE: "true", SAFE_VOLUMES: "work"}
WORKERS = App("app", NODES, served=False)
KEPT = {
    "busy workers": (WORKERS, {MOVE_FOR_LOAD}),
    "an idle single worker": (App("app", ["n1"], served=False, uses=1), {SURGE}),
    "a busy single worker": (App("app", ["n1"], served=False), {MOVE_FOR_LOAD, SURGE}),
    "a single worker with a Service": (App("app", ["n1"], image="celery"), {MOVE_FOR_LOAD, SURGE}),
    "Recreate": (App("app", NODES, recreate=True), {MOVE_FOR_LOAD}),
    "a floating tag": (App("app", NODES, tag="latest"), {MOVE_FOR_LOAD}),
    "a local traffic policy": (App("app", NODES, local=True), {MOVE_FOR_LOAD}),
    "an emptyDir": (App("app", NODES, mount="/app/drafts"), {SAFE_VOLUMES}),
}
kept = pytest.mark.parametrize(("app", "needed"), KEPT.values(), ids=KEPT)


@pytest.fixture(autouse=True)
def _without_the_search_for_fewer_nodes(monkeypatch, tmp_path):
    monkeypatch.chdir(tmp_path)
    monkeypatch.setattr("sources.snapshots.from_objects._taken_at", lambda *_: NOW)
    monkeypatch.setattr("bayplan.assess.assessment._Assessor._find_fewer_nodes", lambda *_: None)


def named_in(*texts):
    return {key for key in VALUES if any(key in text for text in texts)}


def assessed(app, *namespaces):
    return assess(Site(NODES, [app], measured=True, namespaces=[*namespaces]))


def context_of(app, policy=None, **changes):
    cluster = replace(cluster_of(Site(NODES, [app]).objects()), **changes)
    context = preview_context(cluster, policy or load_preset("recommended-v2").policy, observing=True)
    return context.with_recent_cpu(assume_steady({CPU: dict.fromkeys(cluster.pods, app.uses / 1000)}))


def is_free(app, annotations):
    return not assessed(replace(app, annotations={key: VALUES[key] for key in annotations})).mobility.holds


@kept
def test_assess_names_annotations_that_free_it_and_are_all_needed(app, needed):
    found = assessed(app)

    assert named_in(found.mobility.holds[0].remedy) == named_in(found.workloads[0].change) == needed
    assert is_free(app, needed)
    assert not any(is_free(app, needed - {key}) for key in needed)


@kept
def test_the_first_refusal_names_them_and_the_others_add_none(app, needed):
    messages = [refusal.message for refusal in judge_eviction(EvictionCase(context=context_of(app)), UID).refusals]

    assert named_in(messages[0]) == named_in(*messages) == needed


@kept
def test_status_has_room_for_them(app, needed):
    refusal = judge_eviction(EvictionCase(context=context_of(app)), UID).refusals[0]
    example = {"pod": "default/app-0", "message": refusal.message.replace("app", "a-name-of-usual-length-5f7c9d8b6c")}
    blocked = printing._refusals([{"rail": refusal.check, "lastCycle": 2, "example": example}], wide=False)

    assert named_in(*layout.on_one_screen([], [*blocked])) == needed


@kept
def test_a_team_is_told_them_without_the_policy(app, needed):
    cluster = context_of(app).cluster
    lines = [*describe_opt_ins([cluster.pods[UID]], cluster)]

    # A team's rights do not show whether a worker is busy.
    assert named_in(*(line for line in lines if app.uses > 1 or "while it is busy" not in line)) == needed


@kept
def test_consolidation_names_them(app, needed):
    context = under_plan(context_of(app))

    remedy = Remedies(context).of(context.cluster.pods[UID])

    assert (named_in(*remedy.changes), len(remedy.changes)) == (needed, len(needed))


@pytest.mark.slow
@kept
def test_explain_finds_them_by_trying(app, needed):
    changes = nearest_changes(EvictionCase(context=context_of(app)), UID)

    enough = [named_in(*change.changes) for change in changes if not change.leaves]
    assert enough[0] == needed
    assert all(found == needed for found in enough if found)


def test_more_replicas_alone_are_not_advised_for_a_pod_that_cannot_surge():
    (hold,) = assessed(App("app", ["n1", "n2"], recreate=True)).mobility.holds

    assert re.fullmatch(rf'run 3 or more replicas, and annotate .* {MOVE_FOR_LOAD}: "true"', hold.remedy)


@pytest.mark.parametrize("nodes", [["n1"], NODES])
def test_a_pod_that_only_its_pdb_keeps_from_surging_needs_no_annotation(nodes):
    objects = Site(NODES, [App("app", nodes, allowed=0)]).objects()
    budget = next(one for one in objects if one["kind"] == "PodDisruptionBudget")
    budget["spec"] = {"maxUnavailable": 0, "selector": budget["spec"]["selector"]}
    Path("saved.json").write_text(listed(objects))

    assert [hold["remedy"] for hold in mobility()["holds"]] == ["let the budgets allow at least one disruption"]


def test_a_second_copy_is_not_advised_for_a_disk_that_only_one_node_can_use():
    objects = Site(
        NODES, [App("app", ["n1"], served=False, uses=1, mount="/files", claim=True)], measured=True
    ).objects()
    next(one for one in objects if one["kind"] == "PersistentVolumeClaim")["spec"]["accessModes"] = ["ReadWriteOnce"]
    Path("saved.json").write_text(listed(objects))

    (row,) = json.loads(run("assess", "saved.json", "-ojson"))["workloads"]

    assert "PVC app cannot be used on two nodes" in row["why"]
    assert not named_in(row["why"], row["change"], row["drainWhy"])


@pytest.mark.parametrize(
    ("app", "helps"),
    [
        (WORKERS, True),
        (replace(WORKERS, nodes=["n1"]), False),
        (replace(WORKERS, recreate=True), False),
        (replace(WORKERS, tag="latest"), False),
    ],
)
def test_the_namespace_is_named_only_where_it_frees_the_pod(app, helps):
    namespace = raw_namespace("default")
    namespace["metadata"]["annotations"] = {MOVE_FOR_LOAD: "true"}
    found = assessed(app)

    assert ("their namespace" in found.mobility.holds[0].remedy) == helps
    assert (f"kubectl annotate namespace default {MOVE_FOR_LOAD}=true" in found.workloads[0].change) == helps
    assert (not assessed(app, namespace).mobility.holds) == helps


@pytest.mark.slow
def test_explain_names_the_namespace_too():
    changes = nearest_changes(EvictionCase(context=context_of(WORKERS)), UID)

    assert (f'namespace default is annotated {MOVE_FOR_LOAD}: "true" (only if its pods may be interrupted)',) in [
        one.changes for one in changes if not one.leaves
    ]


@pytest.mark.parametrize(("has_services", "probe", "movable"), [(True, True, 0), (False, True, 3), (False, False, 0)])
def test_a_probe_stands_in_for_a_service_only_in_files_without_services(has_services, probe, movable):
    objects = Site(NODES, [replace(WORKERS, probe=probe)], measured=True).objects()
    Path("saved.json").write_text(listed([one for one in objects if has_services or one["kind"] != "Service"]))

    text = " ".join(run("assess", "saved.json").split())

    assert f"{movable} of 3 Ready pods may move" in text
    assert ("so each pod with a readiness probe is assumed to have one" in text) != has_services
    assert ("no Service selects it" in run("assess", "saved.json", "-ocsv")) == has_services


def test_services_that_cannot_be_listed_are_unknown_and_not_absent():
    context = context_of(App("app", ["n1"]), services={}, unreadable={SERVICES: "403 Forbidden"})

    verdict = judge_eviction(EvictionCase(context=context), UID)

    assert verdict.refusals[0].message == "services could not be read: 403 Forbidden"
    assert "no Service selects" not in str(verdict)
    assert [*describe_opt_ins([context.cluster.pods[UID]], context.cluster)] == []


def test_the_policy_that_assess_writes_discards_no_more_volumes_than_the_preset():
    Path("saved.json").write_text(listed(Site(NODES, [App("app", NODES, mount="/app/drafts")]).objects()))

    written = load(json.loads(run("assess", "saved.json", "-ojson"))["policy"], file="policy").policy

    assert written.eviction.discard_empty_dirs == load_preset("recommended-v2").policy.eviction.discard_empty_dirs
