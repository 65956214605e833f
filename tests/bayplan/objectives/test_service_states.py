"""`status` and `explain` speak of services in milliseconds, and keep use and pressure apart."""

import json
import re
from contextlib import nullcontext
from dataclasses import replace

import pytest

from bayplan.cluster.live_sources import LiveSources
from bayplan.cluster.load import describe_load
from extender.page.services import ServiceDescriber
from policies.model.loading import dump, load_preset
from policies.values.cluster import WorkloadRef
from policies.values.evictions import Landing, RecordState, Verification
from policies.values.service_states import describe_service
from simulator.kube.objects import merged
from simulator.prometheus import SimulatedPrometheus
from sources.kube.report.objective_limits import TOLERANCES, encode_tolerances
from tests.bayplan.explain.commands import Api, explain
from tests.bayplan.status.installation import CRON_JOB, REPORT, listed, status
from tests.builders import NOW
from tests.policies.rules.worlds import make_record
from tests.raw import raw_workload
from tests.reported_services import EVIDENCE, KNOWN, WEB, WEB_TEXT
from tests.scenarios.objectives.services import LINE, crowd
from tests.scenarios.recommended import RecommendedShop


def report(api, known):
    metadata = {"annotations": {TOLERANCES: encode_tolerances(known)}}
    api.answers["deschedulerreports"] = {"metadata": metadata, "status": REPORT}


@pytest.fixture
def api(monkeypatch):
    made = Api()
    hashed = {"metadata": {"labels": {"pod-template-hash": "rs"}}}
    for name, nodes in {"web": ("n1", "n2"), "api": ("n2", None), "batch": ("n1",)}.items():
        made.server.put(*(merged(one, hashed) for one in raw_workload(name, nodes=nodes)))
    policy = {"data": {"policy.yaml": "preset: recommended-v2"}}
    made.answers |= {"/version": {}, "cronjobs": listed(CRON_JOB), "configmaps": policy}
    report(made, KNOWN)
    monkeypatch.delenv("KUBERNETES_SERVICE_HOST", raising=False)
    for command in ("status", "explain"):
        monkeypatch.setattr(f"bayplan.{command}.command.cluster_connection", lambda _: nullcontext(made))
    return made


@pytest.mark.slow
@pytest.mark.usefixtures("api")
def test_status_lists_the_most_pressing_first_and_keeps_text_as_text():
    text, found = status(), status("-ojson")["objectives"]

    assert "Objectives: 1 missed, 1 disabled, 1 met\ndefault/web missed by 1 of 3 p99 410 ms against 250" in text
    assert WEB_TEXT in status("-owide")
    assert "default/cart disabled expected one objective, got '<b>\\x1b[2J\\nfast'\n" in text
    assert "Suspect: n2, where" in text
    assert [one["tolerates"] for one in found["services"]] == [0.7, None, 0.3]


@pytest.mark.slow
def test_an_old_report_shows_its_age(api):
    report(api, replace(KNOWN, at=NOW - 3600))

    assert "1 met, as of 1 h ago" in status()
    assert "as of 1 h ago" in explain("node", "n1")


@pytest.mark.slow
@pytest.mark.usefixtures("api")
@pytest.mark.parametrize(
    ("arguments", "words"),
    [
        ("pod default/web-0", f"{WEB_TEXT}\n    evidence: {EVIDENCE}"),
        ("workload default/web", WEB_TEXT),
        ("pod default/batch-0", "the node's limit: 70% CPU usage, set by default/web\n\n"),
        ("pod default/api-1", "Objectives\n  default/api (met): p95 20 ms against 80"),
        ("node n2", "for another 2 h\n  the node's limit: 50% CPU usage, set by default/api (which needs 30%"),
    ],
)
def test_explain_names_the_service_and_who_limits_the_node(arguments, words):
    assert words in explain(*arguments.split())


@pytest.mark.slow
@pytest.mark.usefixtures("api")
def test_json_has_the_curve_unless_the_policy_ignores_it(tmp_path):
    (tmp_path / "policy.yaml").write_text("{preset: recommended-v2, signals: {source: none}}")

    def objectives(*options):
        return json.loads(explain("node", "n1", "-ojson", *options))["objectives"]

    assert objectives()["services"][0]["curve"][-1] == {"cpu": 0.85, "ofObjective": 1.649, "samples": 4}
    assert objectives(f"--policy={tmp_path / 'policy.yaml'}") is None


@pytest.mark.parametrize(
    ("changes", "words"),
    [
        ({"tolerates": None, "curve": WEB.curve[2:]}, "no limit is known yet"),
        ({"tolerates": None, "curve": (WEB.curve[2]._replace(use=0.4), WEB.curve[2])}, "no node is quiet enough"),
        ({"tolerates": 1.0}, "a busy node is not known to slow it"),
        ({"tolerates": None, "curve": ()}, "no limit is known yet"),
        ({"curve": WEB.curve[2:]}, "is taken to do well on nodes below 70% CPU"),
        ({"measured": 0, "missing": 0}, "no replica is measured for p99 <= 250ms"),
    ],
)
def test_words_claim_no_more_than_is_known(changes, words):
    assert words in describe_service(replace(WEB, **changes))


MOVED = {"verification": Verification(landing=Landing.MOVED)}


@pytest.mark.parametrize(
    ("changes", "action"),
    [
        ({}, "moving its neighbour default/p off n1"),
        ({"state": RecordState.OBSERVED}, "would move its neighbour default/p off n1"),
        (MOVED | {"workload": WorkloadRef("Deployment", "default", "web")}, "moved its pod default/p off n1"),
        (MOVED | {"at": NOW - 3600}, None),
        ({"rule": "nodeTaints"}, None),
    ],
)
def test_a_move_belongs_to_the_service_that_it_is_for(changes, action):
    why = {"rule": "objectives", "reason": "default/web-5f8b7c9d64-bq7zt: p99 410 ms against 250"}
    neighbour = {"at": NOW, "workload": WorkloadRef("Deployment", "default", "api")}
    record = replace(make_record("p", state=RecordState.ACCEPTED), **(why | neighbour | changes))
    record = record if "workload" in changes else record.noting(sufferers={"uid": 1.0})
    describer = ServiceDescriber(KNOWN, now=NOW)

    describer.add_actions(load_preset("recommended-v2").policy, [record])

    assert [one["action"] for one in describer.services()] == [action, None, None]


@pytest.mark.slow
def test_explain_agrees_with_the_real_descheduler(api, monkeypatch):
    with RecommendedShop() as shop:
        crowd(shop, LINE)
        shop.enforce(preset="recommended-v2", enforce=[], eviction={"surge": {"enabled": False}})
        shop.wait(240)
        policy = shop.cluster.descheduler.process.setting.policy.current.policy
        api.server, api.answers = shop.server, {"configmaps": {"data": {"policy.yaml": dump(policy)}}}
        monkeypatch.setattr(LiveSources, "prometheus", lambda _: SimulatedPrometheus(policy, shop.cluster.scraper))
        monkeypatch.setattr(LiveSources, "placement", lambda *_: None)
        monkeypatch.setattr(
            "sources.signals.prometheus.narrowing.narrow", lambda query, *_: query
        )  # no PromQL is evaluated
        text = explain("workload", "shop/web")

    guess = r"this service is taken to do well on nodes below \d+% CPU, which is a guess so far"
    assert re.search(rf"shop/web \(missed by 1 of 1\): p99 \d+ ms against 250; {guess}", text)
    assert re.search(r"but none may move\nBayplan tries again .+\nBayplan only observes", text)
    assert re.search(r"wants it moved \(rule objectives.*only a trial of one pod can show", text)


def test_use_and_pressure_add_up_to_the_load_as_printed():
    assert describe_load({"cpu": 1.108}, pressure={"cpu": 0.184}) == "cpu 111% (92% usage + 19% pressure)"
    assert describe_load({"cpu": 0.801}, pressure={"cpu": 0.001}) == "cpu 80%"


@pytest.mark.parametrize("services", [3, 300])
def test_status_says_if_the_report_has_no_room_for_all_services(api, services, monkeypatch):
    monkeypatch.setattr("sources.kube.report.objective_limits._MOST_BYTES", 1000)
    report(api, replace(KNOWN, services={f"shop/w{at}": WEB for at in range(services)}))

    said = re.search(r"no room for the \d+ most tolerant services", " ".join(status().split()))

    assert bool(said) is (services == 300)
