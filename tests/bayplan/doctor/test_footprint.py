"""`doctor` states the load on Prometheus, and compares requests and limits with the manual's table."""

import re

import pytest

from bayplan.doctor.setup import sizes
from bayplan.doctor.signals.query_load import QueryLoad
from bayplan.installation.reader import InstallationReader
from descheduler.reporting.decisions import CycleResult
from descheduler.reporting.reporter import Reporter
from simulator.clock import ManualClock
from simulator.kube.server import ApiServer
from sources.kube.report.prometheus_usage import RUN_USAGE
from sources.prometheus.usage import METER, QueryUsage
from tests.bayplan.fake_installation import REPAIRS, FakeInstallation
from tests.builders import NOW
from tests.manifests import DEPLOY, FILES, LAYOUTS, LOOP, NAMESPACE
from tests.raw import raw_node, raw_object, raw_pod

COUNTS = {"seconds": 1800, "queries": 300, "series": 3000, "samples": 60_000, "uncounted": 0}


def load_of(fake):
    return QueryLoad.of(InstallationReader(fake, NAMESPACE, get_page=fake._page))


def counting(layout="base", **counts):
    fake = FakeInstallation(layout, preset="recommended-v2")
    fake.readyz["prometheus"] = COUNTS | counts
    return fake


def test_the_replicas_of_extender_and_loop_are_added_up():
    fake, pod = counting(LOOP), raw_pod("d", namespace=NAMESPACE)
    pod["spec"]["containers"][0] |= {"name": "descheduler", "ports": [{"name": "admin", "containerPort": 1}]}
    fake.objects.append(pod)

    first, *_, last = load_of(fake).lines()

    assert first == "Prometheus, a minute: 4,000 samples read, 200 series returned, 20 queries"
    assert last == "  30 days at this rate: 172,800,000 samples read, 8,640,000 series returned, 864,000 queries"


@pytest.mark.parametrize(("runs", "gap", "samples"), [(1, 120, 500), (20, 120, 500), (3, 60, 1000), (2, 9000, 500)])
def test_the_cron_jobs_runs_are_counted_through_the_report(runs, gap, samples):
    fake, server = counting(), ApiServer(ManualClock())
    server.put(raw_object("v1", "Namespace", NAMESPACE, namespace=None))
    for run in range(runs):
        reporter = Reporter(server, namespace=NAMESPACE, once=True)
        METER.add(QueryUsage(10, 100, 1000))
        reporter.write(CycleResult(at=NOW + run * gap + 0.7, mode="observe", policy_hash="", leading=True, duration=1))
    fake.named("DeschedulerReport", "descheduler").update(server.find("deschedulerreports", "descheduler", NAMESPACE))

    load = load_of(fake).as_json()

    assert (load["perMinute"]["samples"], load["estimate"]) == (2000 + samples, True)


@pytest.mark.parametrize("text", ["", "x", "1,2", f"{NOW - 120:.0f},1,1,1,0"])
def test_counts_that_are_malformed_or_not_of_the_last_run_are_unknown(text):
    fake = counting()
    fake.named("DeschedulerReport", "descheduler")["metadata"]["annotations"] = {RUN_USAGE: text}

    assert "  cronjob/bayplan-descheduler: unknown; its last run left no counts" in load_of(fake).lines()


@pytest.mark.parametrize(
    ("counts", "samples", "said"),
    [
        ({"samples": 0, "uncounted": 300}, None, "samples unknown, 100 series returned"),
        ({"samples": 0}, None, "has not said how many samples"),
        ({"uncounted": 3}, 2000, "the samples of 3 of 300 queries are not counted"),
        ({"seconds": 60}, 60_000, "started less than 30 minutes ago"),
        ({"queries": None}, None, "pod/e: unknown; its release does not count"),
    ],
)
def test_what_is_uncertain_is_said_and_what_is_unknown_is_not_zero(counts, samples, said):
    load = load_of(counting(**counts))

    assert load.as_json()["perMinute"]["samples"] == samples
    assert said in "\n".join(load.lines())


def test_nothing_is_said_without_prometheus():
    assert load_of(FakeInstallation(**REPAIRS)) is None


def sized(monkeypatch, column, layout="base"):
    monkeypatch.setattr(sizes, "_NODES", (1, 2, 3, 4))
    fake = FakeInstallation(layout)
    fake.objects += [raw_node(f"more-{at}") for at in range(column)]
    return fake


@pytest.mark.parametrize("layout", LAYOUTS)
def test_what_is_shipped_is_enough_for_the_first_column(monkeypatch, layout):
    assert sized(monkeypatch, 0, layout).report("size").startswith("No problems found.")


@pytest.mark.parametrize(
    "file",
    [
        "layouts/base/scheduler.yaml",
        "common/descheduler-cronjob.yaml",
        "components/descheduler-deployment/deployment.yaml",
        "components/page-deployment/deployment.yaml",
    ],
)
def test_shipped_requests_stay_within_the_limits_and_quotas_of_existing_installations(file):
    assert re.search(r"requests: {cpu: \w+, memory: (\w+)}", (FILES / file).read_text())[1] == "128Mi"


@pytest.mark.parametrize(("column", "pods"), [(3, 0), (9, 0), (0, 90)])
def test_many_nodes_or_many_pods_need_more(monkeypatch, column, pods):
    fake = sized(monkeypatch, column)
    fake.objects += [raw_pod(f"more-{at}") for at in range(pods)]

    report = fake.report("size")

    assert "resources.limits.memory: expected at least 2Gi, got 1Gi" in report
    assert "write `memory: 2Gi` under `descheduler.resources.limits` into values.yaml" in report
    assert "write `activeDeadlineSeconds: 480` under `descheduler` into values.yaml" in report
    assert "\nwarning: size\n" in report


@pytest.mark.parametrize(
    ("resources", "said"),
    [
        ({"limits": {"cpu": "1", "memory": "1G"}}, "No problems found."),
        ({"requests": {"cpu": "1", "memory": "1G"}}, "No problems found."),
        ({}, "resources.requests.cpu: expected at least 100m, got none"),
        ({"limits": {"cpu": "10m"}}, "resources.limits.cpu: expected at least 100m, got 10m"),
    ],
)
def test_a_missing_request_is_its_limit_and_a_missing_limit_is_enough(resources, said):
    fake = FakeInstallation()
    job = fake.named("CronJob", "bayplan-descheduler")["spec"]["jobTemplate"]["spec"]
    job["template"]["spec"]["containers"][0]["resources"] = resources

    assert said in fake.report("size")


def test_the_manual_has_the_same_table():
    """The page leaves out the first size, which the manifests have."""
    rows = [[f"`{row.values}`", *(cell.replace(" ", ", ") for cell in row.cells[1:])] for row in sizes._TABLE.values()]
    rows += [[f"{nodes:,} nodes" for nodes in sizes._NODES[1:]]]
    deadlines = f"to {sizes._DEADLINES[2]} above {sizes._NODES[1]} nodes, and to {sizes._DEADLINES[3]} above "

    page = (DEPLOY.parent / "docs/setup/large-clusters.md").read_text()

    assert [row for row in rows if f" {' | '.join(row)} |\n" not in page] == []
    assert f"{deadlines}{sizes._NODES[2]:,}." in page
