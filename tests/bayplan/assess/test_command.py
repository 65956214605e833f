"""`bayplan assess` finds each planted trouble, from Prometheus, metrics-server, requests or pods alone."""

import json
import re
import shlex
from html.parser import HTMLParser
from pathlib import Path

import pytest
from click.testing import CliRunner

from bayplan.assess.advice import write_policy_text
from bayplan.assess.wording import sections
from bayplan.cli import main
from bayplan.gathering.overload import Workloads
from policies.model.loading import load
from simulator.kube.objects import merged, timestamp
from sources.kube.client import connect
from sources.prometheus.discovery import find_prometheus_urls
from sources.prometheus.responses import QueryError
from sources.snapshots.snapshot import Snapshot, dump_snapshot
from tests.bayplan.assess.clusters import (
    CRASHING,
    HEALTHY,
    MARKUP,
    NODES,
    RECOVERING,
    Recorded,
    RolledOut,
    assessed,
    cluster_of,
    pod_metrics,
)
from tests.bayplan.assess.objects import only_pod
from tests.bayplan.assess.screen import assess
from tests.builders import HOUR, NOW
from tests.raw import raw_node, raw_object, raw_pdb, raw_server, raw_workload
from tests.sources.http_fake import HttpFake, Reply, serve
from tests.sources.kube.connections import kubeconfig

__all__ = ["assess"]  # a fixture


def test_each_planted_trouble_is_named(assess):
    found = assess(RECOVERING, "-ojson")

    assert [[one["pod"] for one in found[kind]] for kind in ("misplaced", "stuck", "waiting")] == [
        ["default/web-2"],
        ["default/crash-0"],
        ["default/big-0"],
    ]
    assert (found["source"]["kind"], found["estimate"]) == ("requests", None)
    assert ("local-storage", 1) in [(one["rail"], one["pods"]) for one in found["mobility"]["holds"]]


def test_a_healthy_cluster_has_no_findings(assess):
    text = assess(
        [*HEALTHY, raw_pdb(), *pod_metrics(web_0=0.5, web_1=0.5, web_2=0.5, search_0=0, search_1=0, search_2=0)]
    )

    assert "No node is overloaded now. " in text
    assert "No pod is misplaced, stuck or waiting for room" in text
    assert "6 of 6 Ready pods may move" in text
    assert "Not known" not in text


def test_saved_metrics_show_the_hot_node_its_cause_and_an_estimate(assess):
    text = assess([*HEALTHY, *pod_metrics(web_0=0.2, web_1=0.2, web_2=0.2, search_0=1.9, search_1=1.9, search_2=0)])

    assert "n1: CPU at 100%\n    default/search uses 3.8 cores (requests 0.2 cores); default/web" in text
    assert "Estimate for 1 h of the present use: 1 move would cut CPU overload from 1 to 0 node-hours" in text
    assert text.count("\n") <= 32


def test_only_the_busy_replica_of_a_worker_stays(assess):
    workers = raw_server("worker", nodes=("n1", "n2", "n3"))

    found = assess([*NODES, *workers, *pod_metrics(worker_0=1.5, worker_1=0.001, worker_2=0)], "-ojson")

    (hold,) = found["mobility"]["holds"]
    assert (hold["rail"], hold["pods"], hold["example"]) == ("work-in-progress", 1, "default/worker-0")
    assert "it was measured at 1.50 cores (idle" in found["workloads"][0]["why"]


def test_from_pods_alone_it_says_who_may_move_and_what_it_lacks(assess):
    text = assess([one for one in RECOVERING if one["kind"] == "Pod"])

    assert "Whether nodes are overloaded is not known" in text
    assert "kept by local volumes, such as default/db-0\n" in text
    assert "name the volumes" not in text  # it would still be a single replica that cannot surge
    assert "default/crash-0: CrashLoopBackOff, 9 restarts\n" in text
    assert "nodes: not in the files" in text
    assert "placement constraint" not in text


def test_from_pods_alone_a_single_replica_may_move_if_it_has_a_probe(assess):
    text = assess([only_pod("wiki", probe=True), only_pod("chat", probe=False)])

    assert "1 of 2 Ready pods may move" in text
    assert "1 kept by being workers (they move only while idle), and by being single workers" in text
    assert "services: not in the files, so each pod with a readiness probe is assumed to have one" in text


def test_many_findings_still_fit_on_one_screen_with_every_headline(assess):
    crashing = raw_workload("many", nodes=["n2"] * 40, cpu=1, patch={"status": CRASHING})

    text = assess([*RECOVERING, *crashing])

    assert text.count("\n") <= 40
    assert all(one in text for one in ("41 pods are stuck", "default/big-0: Pending", "Lists are cut short", "helm"))


@pytest.mark.slow
def test_the_next_commands_read_the_same_input_and_reach_the_same_cluster(assess):
    Path("values.yaml").touch()

    again, helm, *_ = assess(
        HEALTHY, "-ojson", "--past=2d", "--context=my prod", "--kubeconfig=other", "--registry=r.example"
    )["next"]

    cluster = ["--kubeconfig", "other", "--context", "my prod"]
    assert shlex.split(again)[2:] == [
        "saved.json",
        "--past",
        "2d",
        *cluster,
        "--write-values",
        "values-2.yaml",
        "--registry",
        "r.example",
    ]
    assert "--kubeconfig other --kube-context 'my prod'" in helm
    assert "-f values-2.yaml" in assess(HEALTHY, *shlex.split(again)[3:])


def test_a_saved_snapshot_is_assessed_with_its_use(tmp_path):
    cluster = cluster_of(HEALTHY)
    use = {uid: 1.9 if pod.name.startswith("search") else 0.1 for uid, pod in cluster.pods.items()}
    (file := tmp_path / "snapshot.json").write_bytes(dump_snapshot(Snapshot(cluster=cluster, use={"cpu": use})))

    text = CliRunner().invoke(main, ["assess", str(file)], catch_exceptions=False).output

    assert "Usage: only the present, from the snapshot" in text
    assert "n1: CPU at 98%\n    default/search uses 3.8 cores" in text


@pytest.mark.parametrize("options", [[], ["--layout=descheduler"], ["--layout=base", "--policy=paper"]])
def test_the_advised_policy_has_the_shipped_preset_and_needs_only_the_list(assess, options):
    text = assess(RECOVERING, "-ojson", *options)["policy"]

    advised = load(text, file="p")
    listed = load(text + "enforce: [shop]\n", file="p")

    assert (advised.preset, advised.policy.acts) == ("recommended-v2", False)
    assert listed.policy.acts_in("shop")


def test_the_next_command_writes_the_preset_that_was_assessed(assess):
    again, *_ = assess(HEALTHY, "-ojson", "--registry=r.example")["next"]

    text = assess(HEALTHY, *shlex.split(again)[3:])

    assert "\npreset: recommended-v2 " in Path("values.yaml").read_text()
    assert "another policy" not in text


def test_markup_stays_text_on_the_screen_and_in_the_report(assess):
    text = assess([*RECOVERING, raw_node(MARKUP)], "--html", "report.html")

    tags, parser = set(), HTMLParser()
    parser.handle_starttag = lambda tag, _: tags.add(tag)
    parser.feed(report := Path("report.html").read_text())
    assert "svg" in tags
    assert not tags & {"img", "link"}
    assert report.count("<script") == 1
    assert report.count("&lt;img") >= 2
    assert "\x1b" not in text + report


@pytest.mark.parametrize("most_points", [10_000, 50])
def test_past_overload_is_found_with_its_causes_and_an_estimate(most_points):
    assessment = assessed(source := Recorded(most_points=most_points))

    (overload,) = assessment.overloads
    assert (overload.node, overload.seconds, assessment.seconds) == ("n1", 3 * HOUR, 48 * HOUR)
    assert [(one.workload, round(one.use, 1), one.requests and round(one.requests, 1)) for one in overload.causes] == [
        ("default/search", 3.2, 0.2),
        ("default/old", 0.6, None),
        ("default/web", 0.2, 0.1),
    ]
    assert (assessment.gain.overload_without, assessment.gain.moves) == (3 * HOUR, 1)
    assert assessment.gain.overload_with <= 600
    assert bool(source.refused) == (most_points == 50)
    assert load(write_policy_text(assessment, None), file="p").preset == "recommended-v2"


@pytest.mark.slow
@pytest.mark.parametrize(("web_cpu", "moves"), [(2000, 1), (3700, 0)])
def test_a_pod_and_its_replacements_take_their_room_once(web_cpu, moves):
    web, search = (
        raw_server("web", nodes=("n1", "n2", "n3"), cpu=web_cpu),
        raw_server("search", nodes=["n1"] * 3, cpu=500),
    )
    veto = {"metadata": {"annotations": {"bayplan.dev/no-evict": "true"}}}

    gain = assessed(RolledOut(), [*NODES, *(merged(one, veto) for one in web), *search]).gain

    assert (gain.overload_without, gain.moves) == (3 * HOUR, moves)


def test_a_node_that_is_left_out_is_mentioned(assess):
    assert "nodes: some pods run on nodes that are not in the files, such as n1" in assess(HEALTHY[1:])
    assert (
        "left out: 1 node that Prometheus knows but the cluster does not" in assessed(Recorded(), HEALTHY[1:]).unknown
    )


def test_the_runs_of_a_cron_job_are_one_workload():
    assert Workloads(cluster_of(HEALTHY)).name_of("shop/backup-29012345-x2k4p") == "shop/backup"


def test_nodes_that_are_inferred_from_pods_have_their_addresses():
    cluster = cluster_of([merged(HEALTHY[-1], {"status": {"hostIP": "10.0.0.2"}})])

    assert [*cluster.nodes["n2"].addresses] == ["10.0.0.2"]


def test_there_is_nothing_to_gain_if_the_cause_may_not_move():
    veto = {"metadata": {"annotations": {"bayplan.dev/no-evict": "true"}}}
    pinned = [merged(one, veto) if one["kind"] == "Pod" else one for one in HEALTHY]

    headlines = [one.headline for one in sections(assessed(Recorded(), pinned))]

    assert [one for one in headlines if re.match("Estimate .*: no allowed move helps", one)]


def test_a_prometheus_of_another_cluster_is_refused():
    with pytest.raises(QueryError, match="no CPU use of this cluster's nodes"):
        assessed(Recorded(), [raw_node("elsewhere")])


def service(name, ports, labels, **spec):
    labels = {
        key if key in {"app", "operated-prometheus"} else f"app.kubernetes.io/{key}": labels[key] for key in labels
    }
    spec["ports"] = [{"name": port, "port": number} for port, number in ports.items()]
    return raw_object("v1", "Service", name, namespace="m", labels=labels, spec=spec)


SERVICES = [
    service("mimir-gateway", {"http-metrics": 80}, {"name": "mimir", "component": "gateway"}),
    service("mimir-ingester", {"http-metrics": 8080}, {"name": "mimir", "component": "ingester"}),
    service("thanos-query", {"grpc": 10901, "http": 9090}, {"name": "thanos", "component": "query"}),
    service("prometheus-thanos", {"grpc": 10901}, {"name": "kube-prometheus", "component": "prometheus"}),
    service("vmselect-vm", {"http": 8481}, {"name": "vmselect", "component": "monitoring"}),
    service("vm-server", {"http": 8428}, {"name": "victoria-metrics-single", "app": "server"}),
    service("prometheus-operated", {"web": 9090}, {"operated-prometheus": "true"}, clusterIP="None"),
    service("kps-prometheus", {"reloader-web": 8080, "http-web": 9090}, {"app": "kube-prometheus-stack-prometheus"}),
    service("prom-server", {"http": 80}, {"name": "prometheus", "component": "server"}),
    service("prom-node-exporter", {"metrics": 9100}, {"name": "prometheus-node-exporter", "component": "metrics"}),
    service("kps-alertmanager", {"http-web": 9093}, {"app": "kube-prometheus-stack-alertmanager"}),
]


def test_servers_are_found_by_their_services_the_clusters_own_first(tmp_path):
    with serve(HttpFake()) as server:
        server.script("/api/v1/services", Reply(body={"metadata": {}, "items": SERVICES}))
        urls = find_prometheus_urls(connect(kubeconfig(tmp_path, server.url)))

    assert [url.removeprefix("http://") for url in urls] == [
        "kps-prometheus.m.svc:9090",
        "prom-server.m.svc:80",
        "prometheus-operated.m.svc:9090",
        "vm-server.m.svc:8428",
        "vmselect-vm.m.svc:8481/select/0/prometheus",
        "thanos-query.m.svc:9090",
        "mimir-gateway.m.svc:80/prometheus",
    ]


@pytest.mark.slow
@pytest.mark.parametrize("kind", ["metrics-server", "requests"])
def test_a_live_cluster_without_a_usable_prometheus_falls_back_and_only_reads(kind, tmp_path):
    lists = {"/api/v1/nodes": NODES, "/api/v1/pods": [], "/api/v1/services": SERVICES[-3:]}
    lists["/apis/apps/v1/namespaces/bayplan-system/deployments/bayplan-descheduler"] = []  # a 200, but no Deployment
    if kind == "metrics-server":
        usage = {"metadata": {"name": "n2"}, "timestamp": timestamp(NOW), "usage": {"cpu": "3900m", "memory": "1Gi"}}
        lists |= {"/apis/metrics.k8s.io/v1beta1/nodes": [usage], "/apis/metrics.k8s.io/v1beta1/pods": []}
    with serve(HttpFake()) as server:
        for path, items in lists.items():
            server.script(path, Reply(body={"metadata": {}, "items": items}))
        result = CliRunner().invoke(main, ["assess", "-ojson", "--kubeconfig", str(kubeconfig(tmp_path, server.url))])

    found = json.loads(result.stdout)
    assert found["source"]["kind"] == kind
    assert [one["node"] for one in found["overloaded"]] == (["n2"] if kind == "metrics-server" else [])
    assert "http://prom-server.m.svc:80 was passed over: the Service is gone" in found["unknown"]
    assert found["next"][1].startswith("helm install")
    assert {one.method for one in server.asked} == {"GET"}


@pytest.mark.slow
def test_metrics_server_is_advised_where_the_kubelets_are_too_many(tmp_path, monkeypatch):
    for module in ("layout", "fitting.signals"):
        monkeypatch.setattr(f"bayplan.assess.{module}.MAX_NODES", 1)
    usage = {"metadata": {"name": "n2"}, "timestamp": timestamp(NOW), "usage": {"cpu": "1", "memory": "1Gi"}}
    lists = {"/api/v1/nodes": NODES, "/api/v1/pods": [], "/api/v1/services": []}
    lists |= {"/apis/metrics.k8s.io/v1beta1/nodes": [usage], "/apis/metrics.k8s.io/v1beta1/pods": []}
    with serve(HttpFake()) as server:
        for path, items in lists.items():
            server.script(path, Reply(body={"metadata": {}, "items": items}))
        options = ["-ojson", f"--kubeconfig={kubeconfig(tmp_path, server.url)}"]
        found = json.loads(CliRunner().invoke(main, ["assess", *options]).stdout)

    values = found["values"]
    assert load(found["policy"], file="-").policy.signals.source == "metrics-server"
    assert ("layout: webhook" in values, "kubelets:" in values) == (True, False)
