"""`assess` claims only what its input shows, and knows what platforms do by themselves."""

import json
from contextlib import closing

import numpy as np
import pytest

from bayplan.cluster.policy_choice import default_choice
from bayplan.fewer_nodes.search import peak_standings
from bayplan.objectives.autoscalers import hpa_finder
from simulator.cluster import SimulatedCluster
from simulator.kube.encoding import manifest
from sources.signals.past_use import NodeUse
from tests.bayplan.assess.drawn_clusters import EKS, HOST, App, Site
from tests.bayplan.assess.objects import TAINTED
from tests.bayplan.assess.saved_workload import run
from tests.bayplan.assess.screen import assess
from tests.raw import owner_reference, raw_node, raw_object, raw_pod

__all__ = ["assess"]  # a fixture

TWO, FOUR = ["n1", "n2"], ["n1", "n2", "n3", "n4"]
ZONE = "topology.kubernetes.io/zone"
FARGATE = {"eks.amazonaws.com/compute-type": "fargate"}


def peak_of(*shares):
    use = NodeUse(nodes=("n1",), times=np.arange(len(shares)), step=300, shares={"cpu": np.array([shares]).T})
    return peak_standings(use, default_choice().policy)["n1"].scores["cpu"]


@pytest.mark.parametrize(
    "shares",
    [(np.nan, 0.8, 0.3, 0.3), (0.3, 0.3, 0.8, np.nan, 0.8, 0.3), (np.nan, 0.3), (0.1, 0.3, 0.3, 0.1)],
    ids=["a start", "a gap", "one sample", "a lasting peak"],
)
def test_a_peak_must_be_seen_to_last(shares):
    assert peak_of(*shares) == peak_of(0.3)


def test_missing_nodes_are_neither_idle_nor_full(assess):
    apps = [App("a", ["n1"], cpu=3000), App("b", ["n2"], cpu=3000), App("c", ["n3"]), App("d", ["n1", "n3"])]

    found = assess(Site(TWO, apps, measured=True).objects(), "-ojson", "--html=report.html")

    assert found["summary"] == {
        "overload": "No measured node is overloaded now, but the use of 1 of 3 nodes is not known.",
        "cost": "Savings are not known, because the input lacks some of the nodes.",
        "upgrades": "A node upgrade now would interrupt 3 workloads. Bayplan prevents 1 of these 3.",
    }
    assert [one["drainWithBayplan"] for one in found["workloads"]] == ["unknown", "unknown", "surges", "no-gap"]
    assert [one["moves"] for one in found["workloads"]] == ["surge"] * 4
    assert "lack 1 node on which pods run: n3" in run("plan", "solve", "--consolidate", "saved.json")


def test_a_workload_that_serves_from_missing_nodes_is_judged(assess):
    found = assess(Site(TWO, [App("a", TWO), App("b", ["n3", "n4"])]).objects(), "-ojson")

    assert [one["drain"] for one in found["workloads"]] == ["no-gap"] * 2


def test_no_saving_rests_on_requests_that_are_not_there(assess):
    found = assess(Site(FOUR, [App("web", FOUR, cpu=0)]).objects(), "-ojson")

    assert found["summary"]["cost"].startswith("Savings are not known, because 4 pods request nothing")
    assert "consolidation" not in found["policy"]
    plan = json.loads(run("plan", "solve", "--consolidate", "saved.json", "-ojson"))
    assert any("4 pods request nothing" in one for one in plan["consolidation"]["notes"])


def test_measured_use_stands_in_for_requests(assess):
    assert "nodes could be given up" in assess(Site(FOUR, [App("web", FOUR, cpu=0)], measured=True).objects())


def test_a_rare_pod_without_requests_is_only_mentioned(assess):
    site = Site(FOUR, [App("web", FOUR * 10), App("tiny", ["n1"], cpu=0)])

    assert "based on requests, which leave out 1 pod without any." in assess(site.objects())


def test_an_unmeasured_node_may_have_room(assess):
    text = assess(Site(TWO, [App("web", ["n1"] * 3, uses=1300)], measured=True).objects())

    assert "the gain is not estimated, because the use of 1 node is not known" in text
    assert "nothing to gain" not in text


@pytest.mark.parametrize(
    ("labels", "ending"),
    [
        (EKS, ". Bayplan prevents both, since a managed upgrade adds a node first."),
        (
            {"cloud.google.com/gke-nodepool": "main"},
            ". Bayplan prevents both, since a managed upgrade adds a node first.",
        ),
        (FARGATE, ". Bayplan prevents both."),
        (
            {"eks.amazonaws.com/compute-type": "hybrid"},
            "; Bayplan would not change that, except for 2 if you add a node first.",
        ),
        ({}, "; Bayplan would not change that, except for 2 if you add a node first."),
    ],
)
def test_a_full_cluster_needs_a_new_node_for_its_upgrade(assess, labels, ending):
    site = Site(TWO, [App("a", ["n1"], cpu=3000), App("b", ["n2"], cpu=3000)], labels=labels)

    assert f"would interrupt 2 workloads{ending}" in assess(site.objects())


def test_a_new_node_helps_only_the_pods_that_may_run_on_it(assess):
    def alone_in(key, app):
        term = {"topologyKey": key, "labelSelector": {"matchLabels": {"app": app}}}
        return {"affinity": {"podAntiAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": [term]}}}

    specs = {"a": {"nodeSelector": {HOST: "n1"}}, "b": alone_in(ZONE, "b"), "c": alone_in(HOST, "c")}
    apps = [*(App(name, ["n1"], spec=spec) for name, spec in specs.items()), App("d", ["n1"] * 2, allowed=1)]

    def outcomes(apps):
        rows = assess(Site(["n1"], apps, labels=EKS | {ZONE: "a"}).objects(), "-ojson")["workloads"]
        return [one["drainWithBayplan"] for one in rows]

    assert outcomes(apps[1:]) == ["gap", "surges", "no-gap"]
    assert outcomes(apps) == ["gap", "gap", "gap", "no-gap"]  # a needs n1 back, so c is not held


def test_pods_that_were_placed_on_purpose_are_not_misplaced(assess):
    kinds = {"n1": {}, "n2": FARGATE, "n3": {"type": "virtual-kubelet"}}
    nodes = [raw_node(name, labels=labels, patch=TAINTED) for name, labels in kinds.items()]
    owned = {"metadata": {"ownerReferences": [owner_reference(raw_object("apps/v1", "DaemonSet", "agent"))]}}
    pods = [raw_pod("agent-x", node="n1", patch=owned), raw_pod("node-debugger-n1-x", node="n1", owner=None)]

    found = assess([*nodes, *pods, *App("web", [*kinds]).objects(measured=False)], "-ojson")

    assert [one["pod"] for one in found["misplaced"]] == ["default/web-0"]


def test_fargate_saves_nothing_by_packing(assess):
    site = Site(FOUR, [App("web", FOUR)], labels=FARGATE, measured=True)

    assert assess(site.objects(), "-ojson")["consolidation"]["nodes"] == []


@pytest.mark.parametrize(
    ("cpu", "others", "advice"),
    [
        (500, 800, "uses 6 times its CPU request and overloads n1: request `cpu: 3` per pod"),
        (0, 800, "requests no CPU and overloads n1: request `cpu: 3` per pod"),
        (500, 2000, "uses 6 times its CPU request and overloads n1: add room, then request `cpu: 3` per pod"),
    ],
)
def test_the_cause_of_overload_is_told_what_to_request(assess, cpu, others, advice):
    apps = [App("hog", ["n1"], cpu=cpu, uses=3000), App("tiny", TWO, cpu=10), App("web", TWO, cpu=others, uses=800)]
    objects = Site(TWO, apps, measured=True).objects()

    rows = assess(objects, "-ojson")["workloads"]

    assert [one["change"].partition(". ")[0] for one in rows] == [f"It {advice}", "", ""]
    unknown_hpa = ". If an HPA scales it by CPU utilisation, lower its target in proportion, or it will remove replicas"
    assert f"\ndefault/hog {advice}{unknown_hpa if cpu else ''}\n" in assess(objects)


@pytest.mark.parametrize(
    ("resource", "target", "is_named"),
    [("cpu", "averageUtilization", True), ("cpu", "averageValue", False), ("memory", "averageUtilization", False)],
)
def test_a_higher_request_names_the_hpa_that_scales_by_it(assess, monkeypatch, resource, target, is_named):
    metric = {"type": "Resource", "resource": {"name": resource, "target": {target: 70}}}
    spec = {"scaleTargetRef": {"kind": "Deployment", "name": "hog"}, "maxReplicas": 9, "metrics": [metric]}
    with closing(SimulatedCluster()) as live:
        live.server.put(manifest("horizontalpodautoscalers", namespace="default", name="pace") | {"spec": spec})
        monkeypatch.setattr("bayplan.assess.requests.hpa_finder", lambda _, name: hpa_finder(live.server, name))

        (row,) = assess(Site(TWO, [App("hog", ["n1"], cpu=500, uses=3800)], measured=True).objects(), "-ojson")[
            "workloads"
        ]

        assert hpa_finder(live.server, "memory")("default/hog", "Deployment") == (
            "pace" if resource == "memory" else ""
        )
    assert "request `cpu: " in row["change"]
    assert ("HPA" in row["change"], "The HPA pace scales it by CPU" in row["change"]) == (is_named, is_named)


def test_several_causes_of_overload_share_a_headline(assess):
    apps = [App(name, ["n1"], cpu=500, uses=1900) for name in ("a", "b")]

    assert "\n2 workloads request too little\n  default/a uses" in assess(Site(TWO, apps, measured=True).objects())
