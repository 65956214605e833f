"""Objectives in one line, from the annotation to a move or an Event, under `recommended-v2` as shipped."""

from dataclasses import replace

import pytest

from policies.values.pods import LATENCY
from simulator.cluster import as_job
from simulator.kube.encoding import manifest
from simulator.kube.objects import merged
from simulator.prometheus import SimulatedPrometheus
from sources.kube.report.objective_limits import decode_tolerances
from sources.signals.objectives.latency_queries import title_of
from tests.scenarios.objectives.services import LINE, crowd, warnings
from tests.scenarios.recommended import PINNED, RecommendedShop, pod_spec
from tests.scenarios.settings import SOFT_SLO

pytestmark = pytest.mark.slow


def add_namesake(shop, kind):
    """Start a Job or StatefulSet that is also called `web`."""
    labels = {"app": "namesake"}
    shop.use["namesake"] = replace(shop.use["web"], cores=0.1)
    template = {"metadata": {"labels": labels}, "spec": pod_spec() | {"nodeName": "n3"}}
    spec = {"replicas": 1, "selector": {"matchLabels": labels}, "template": template}
    stateful_set = manifest("statefulsets", namespace="shop", name="web") | {"spec": spec}
    shop.server.put(as_job(stateful_set, completions=1) if kind == "Job" else stateful_set)


@pytest.mark.parametrize("where", ["template", "workload", "policy"])
def test_one_line_moves_a_service_that_misses(where):
    with RecommendedShop() as shop:
        crowd(shop, LINE if where == "template" else None)
        if where == "workload":
            web = next(one for one in shop.server.all("deployments") if one["metadata"]["name"] == "web")
            shop.server.put(merged(web, {"metadata": {"annotations": {LATENCY: LINE}}}))

        shop.enforce(objectives={"latency": {"shop/web": LINE} if where == "policy" else {}})

        assert shop.until(shop.records, 240), shop.refusals
        assert " ms against 250" in shop.records()[0].reason
        assert not warnings(shop)


def test_bad_lines_are_told_once_and_disable_only_themselves():
    with RecommendedShop() as shop:
        crowd(shop, LINE)
        shop.deploy("typo", "n2", uses=0.1, annotations={LATENCY: "p99 <= 250"})
        shop.deploy("mute", "n2", uses=0.1, annotations={LATENCY: LINE})

        shop.enforce()
        shop.wait(180)

        told = warnings(shop)
        assert {name: one[:2] for name, one in told.items()} == {
            "typo": ("ObjectiveIgnored", 1),
            "mute": ("ObjectiveNotMeasured", 1),
        }
        assert "expected a latency in ms or s" in told["typo"][2]
        assert "no latency histogram" in told["mute"][2]
        assert shop.evicted() == ["web"]


@pytest.mark.parametrize("allowed", [[], ["other"]])
def test_a_namespace_that_is_not_allowed_costs_no_query(allowed, monkeypatch):
    asked, evaluate = [], SimulatedPrometheus._evaluate
    monkeypatch.setattr(SimulatedPrometheus, "_evaluate", lambda *call: asked.append(call[1]) or evaluate(*call))
    with RecommendedShop() as shop:
        crowd(shop, LINE)

        shop.enforce(objectives={"namespaces": allowed})
        shop.wait(60)

        assert "objectives.namespaces does not list shop" in warnings(shop)["web"][2]
        assert not shop.records()
        assert set(map(title_of, asked)) == {None}


@pytest.mark.parametrize(("limit", "moved"), [("4", ["web"]), ("1", [])])
def test_a_sensitive_pod_moves_unless_it_is_throttled(limit, moved):
    with RecommendedShop() as shop:
        shop.deploy("base", "n1", uses=5.7, annotations=PINNED)
        shop.deploy("web", "n1", uses=1, spec=pod_spec(limits={"cpu": limit}), annotations={LATENCY: "sensitive"})

        shop.enforce()
        shop.until(shop.evicted, 180)

        assert shop.evicted() == moved
        assert "% against 10%" in shop.records()[0].reason if moved else "own CPU limit" in warnings(shop)["web"][2]


@pytest.mark.parametrize(("seconds", "moves"), [(60, 0), (135, 1)])
def test_one_slow_window_moves_nothing_under_soft_slo(seconds, moves):
    slo = {"name": "p99", "selector": {}, "indicator": "latency", "age": "latency_age", "atMost": "250ms"}
    with RecommendedShop() as shop:
        crowd(shop, latency=0.005)
        shop.enforce(slos=[slo], rules=SOFT_SLO)

        for latency, lasts in ((0.05, seconds), (0.005, 75)):
            shop.use["web"] = replace(shop.use["web"], latency=latency)
            shop.wait(lasts)

        assert len(shop.records()) == moves


@pytest.mark.parametrize(("seconds", "moves"), [(60, 0), (150, 1)])
def test_a_neighbours_burst_must_outlast_one_window(seconds, moves):
    with RecommendedShop() as shop:
        crowd(shop, LINE)
        shop.uses("base", 2)
        shop.enforce()

        for cores, lasts in ((5.7, seconds), (2, 60)):
            shop.uses("base", cores)
            shop.wait(lasts)

        assert len(shop.records()) == moves, shop.refusals


@pytest.mark.parametrize("kind", ["Job", "StatefulSet"])
def test_a_newer_workload_of_the_same_name_does_not_void_the_objective(kind):
    with RecommendedShop() as shop:
        crowd(shop)
        web = next(one for one in shop.server.all("deployments") if one["metadata"]["name"] == "web")
        shop.server.put(merged(web, {"metadata": {"annotations": {LATENCY: LINE}}}))
        shop.wait(30)
        add_namesake(shop, kind)

        shop.enforce()
        assert shop.until(shop.records, 240), shop.refusals

        known = decode_tolerances(*shop.server.all("deschedulerreports"))
        assert len(shop.pods("namesake")) == 1
        assert shop.records()[0].workload.kind == "Deployment"
        assert (known.kinds, known.services["shop/web"].measured) == ({"shop/web": "Deployment"}, 1)


@pytest.mark.parametrize("kind", ["Job", "StatefulSet"])
def test_workloads_of_one_name_under_one_slo_are_learned_apart(kind):
    slo = {"name": "p99", "selector": {}, "indicator": "latency", "age": "latency_age", "atMost": "250ms"}
    with RecommendedShop() as shop:
        crowd(shop, latency=0.005)
        add_namesake(shop, kind)

        shop.enforce(slos=[slo])
        shop.wait(120)

        services = decode_tolerances(*shop.server.all("deschedulerreports")).services
        assert (services["shop/web"].measured, services[f"shop/web/{kind}"].measured) == (1, 1)


def test_a_mistyped_key_and_a_label_get_an_event():
    with RecommendedShop() as shop:
        shop.deploy("typo", "n1", uses=0.1, annotations={"bayplan.dev/latancy": LINE})
        shop.deploy("other", "n2", uses=0.1, annotations={"example.com/latency": LINE})
        shop.deploy("labelled", "n2", uses=0.1)
        labelled = shop.server.find("deployments", "labelled", "shop")
        shop.server.put(merged(labelled, {"metadata": {"labels": {LATENCY: "sensitive"}}}))

        shop.enforce()
        shop.wait(60)

        ending = f"has no effect: an objective must be an annotation with the key {LATENCY}"
        assert warnings(shop) == {
            "typo": ("ObjectiveIgnored", 1, f"the annotation bayplan.dev/latancy {ending}"),
            "labelled": ("ObjectiveIgnored", 1, f"the label {LATENCY} {ending}"),
        }
