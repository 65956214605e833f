"""What `doctor` and `policy check --live` say about objectives, with a loopback server as Prometheus."""

import json
from contextlib import nullcontext
from urllib.parse import parse_qsl

import pytest
from click.testing import CliRunner

from bayplan.cli import main
from bayplan.doctor.signals.probes import check_signals
from bayplan.exits import Exit
from bayplan.installation.reader import InstallationReader
from bayplan.policy import live_check
from policies.values.pods import LATENCY
from policies.values.tolerances import Service, Tolerances
from sources.kube.report.objective_limits import TOLERANCES, encode_tolerances
from sources.signals.objectives.latency_queries import title_of
from sources.signals.probing import Report
from tests.bayplan.fake_installation import FRESH, FakeInstallation
from tests.builders import NOW
from tests.manifests import NAMESPACE
from tests.raw import raw_workload
from tests.sources.http_fake import HttpFake, Reply, serve
from tests.sources.kube.connections import kubeconfig

pytestmark = pytest.mark.slow

P99 = "p99 <= 250ms"
ISTIO = "istio_request_duration_milliseconds_bucket"
SLO = {"name": "own", "selector": {}, "indicator": "own", "atMost": 1}


class Istio(HttpFake):
    """Has a histogram for one pod of shop/web."""

    down = False

    def next_reply(self, asked):
        """Answer a query by its title."""
        self.asked.append(asked)
        form = asked.query | dict(parse_qsl(asked.body.decode()))
        at = float(form.get("time") or form["end"])
        value = {"pods names": 1, "istio bounds": 1, "istio times": at, "istio p99": 410}.get(title_of(form["query"]))
        labels, sample = {"__name__": ISTIO, "namespace": "shop", "pod": "web-0", "range": "60"}, [at, str(value)]
        kind, samples = ("vector", {"value": sample}) if "time" in form else ("matrix", {"values": [sample]})
        data = {"resultType": kind, "result": [{"metric": labels, **samples}] if value else []}
        return Reply(status=401) if self.down else Reply(body={"status": "success", "data": data})


@pytest.fixture
def prometheus(monkeypatch):
    monkeypatch.setattr("sources.signals.probing.clock_skew", lambda *_, **__: None)  # the cluster's time is NOW
    with serve(Istio()) as fake:
        yield fake


@pytest.fixture
def install(prometheus):
    def make(lines, *, reports=None, source="kubelet", preset="recommended-v2", **policy):
        signals = {"source": source, "prometheus": {"url": prometheus.url}}
        fake = FakeInstallation(preset=preset, signals=signals, **policy)
        for workload, line in lines.items():
            namespace, name = workload.split("/")
            labels = {"app": name, "pod-template-hash": "rs"}
            deployment, *others = raw_workload(name, nodes=["n1"] * 2, namespace=namespace, labels=labels)
            deployment["metadata"]["annotations"] = {LATENCY: line}
            fake.objects += [deployment, *others]
        if reports is not None:
            metadata = fake.named("DeschedulerReport", "descheduler")["metadata"]
            metadata["annotations"] = {TOLERANCES: encode_tolerances(reports)}
        return fake

    return make


def reported(*, at=NOW, objective=P99, suspects=None, **service):
    return Tolerances(at=at, services={"shop/web": Service(objective=objective, **service)}, suspects=suspects or {})


@pytest.mark.parametrize("source", ["kubelet", "prometheus"])
def test_the_histogram_is_named_and_a_missing_one_is_told_once(install, source):
    report = install({f"shop/{name}": P99 for name in ("web", *"abcde")}, source=source).report("objectives")

    assert f"{ISTIO} measures shop/web" in report
    assert "of shop/a, shop/b, shop/c and 2 more is disabled: Prometheus has no latency histogram" in report
    assert report.count("fix:") == 2


@pytest.mark.parametrize(
    ("lines", "policy", "said"),
    [
        ({}, {}, "No problems found."),
        (
            {"a/x": P99, "b/y": P99},
            {"preset": "paper", "source": "prometheus"},
            "of a/x and b/y\n   fix: use the preset recommended-v2",
        ),
        ({"a/x": P99, "b/y": P99}, {"objectives": {"namespaces": {"replace": ["c"]}}}, "fix: add a and b to"),
        ({"monitoring/x": P99}, {}, "note [objectives] objectives outside the policy's scope"),
        ({"a/x": "p99 < 9", "a/y": "p99 < 9"}, {}, "a/x and a/y: invalid annotation"),
        ({}, {"objectives": {"latency": {"shop/wbe": P99}}}, "no pod runs for shop/wbe"),
        ({"a/x": "sensitive"}, {}, "note [objectives] only the descheduler can read the CPU pressure of a/x"),
        ({"a/x": P99}, {"source": "none"}, "signals.source is none"),
        ({}, {"preset": "paper", "source": "prometheus", "slos": [SLO]}, "note [objectives] the rule"),
    ],
)
def test_a_cause_that_needs_no_query_is_one_finding(install, prometheus, lines, policy, said):
    report = install(lines, **policy).report("objectives")

    assert said in report
    assert (report.count("fix:") <= 1, prometheus.asked) == (True, [])


def test_many_invalid_annotations_stay_few_and_printable_lines(install):
    report = install({f"a/w{at}": f"\x1b[2J\n{at}" for at in range(20)}).report("objectives")

    assert (report.count("fix:"), "\x1b" in report) == (6, False)


def test_a_line_without_the_rule_is_a_warning(install):
    report = install({"shop/web": P99}, rules={"objectives": None}).report("objectives")

    assert report.startswith("1. warning [objectives] the rule `objectives` is off")


@pytest.mark.parametrize(
    ("down", "reports", "begins"),
    [
        (False, reported(problem="timed out"), "warning [objectives] this machine can measure shop/web, but"),
        (True, reported(problem="timed out"), "warning [objectives] the descheduler has disabled"),
        (True, reported(measured=2), "note [objectives] the descheduler measures shop/web"),
        (True, reported(measured=1, problem="some replicas"), "warning [objectives] shop/web: some replicas"),
        (True, reported(measured=2, at=NOW - 3600), "unchecked"),
        (True, reported(measured=2, objective="sensitive"), "unchecked"),
        (True, None, "unchecked [objectives] shop/web could not be measured from this machine"),
    ],
)
def test_the_deschedulers_recent_word_counts_too(install, prometheus, down, reports, begins):
    prometheus.down = down

    assert install({"shop/web": P99}, reports=reports).report("objectives").startswith(f"1. {begins}")


def test_a_node_is_suspect_until_its_time_is_up(install):
    report = install({}, reports=reported(suspects={"n1": NOW + 600, "n2": NOW - 1})).report("objectives")

    assert "at low load: n1\n" in report


@pytest.fixture
def check(prometheus, monkeypatch, tmp_path):
    """Run `policy check --live` on the installed policy, whose load is taken to be well measured."""

    def run(fake, *arguments):
        monkeypatch.setattr(live_check, "cluster_connection", lambda _: nullcontext(fake))
        monkeypatch.setattr(live_check, "probe_signals", lambda policy, *_, **__: Report(policy=policy))
        (file := tmp_path / "policy.yaml").write_text(fake.named("ConfigMap", "bayplan-policy")["data"]["policy.yaml"])
        words = ["policy", "check", str(file), "--live", f"--kubeconfig={kubeconfig(tmp_path, prometheus.url)}"]
        return CliRunner().invoke(main, [*words, *arguments], catch_exceptions=False)

    return run


def test_policy_check_lists_objectives_and_probes_slos_beside_the_kubelets(install, check):
    fake = install({"shop/web": P99, "shop/x": "fast"}, slos=[SLO])

    text, live = check(fake), json.loads(check(fake, "-ojson").stdout)["live"]

    assert (text.exit_code, "1 of 2" in text.output) == (Exit.OK, True)
    assert [*live["objectives"][0].values()] == ["shop/web", P99, 2, 1, 1, ISTIO, None]
    assert [one["query"] for one in live["queries"]] == ["own"]
    assert ["gave 0 series" in one for one in live["warnings"]] == [False, True]


@pytest.mark.parametrize(("lines", "policy"), [({"shop/web": P99}, {}), ({}, {"slos": [SLO]})])
def test_policy_check_fails_if_objectives_have_no_prometheus(install, prometheus, check, lines, policy):
    prometheus.down = True

    result = check(install(lines, **policy))

    assert (result.exit_code, result.output.count("HTTP 401")) == (Exit.BAD_SIGNALS, 1)


def test_workloads_that_cannot_be_listed_are_not_taken_to_have_no_objective(install):
    fake = install({})
    fake.forbidden.add("statefulsets")

    assert "unchecked [objectives] the annotations of statefulsets are unknown" in fake.report("objectives")


def test_a_forwarded_prometheus_leaves_the_kubelets_to_the_extenders_word(install, prometheus):
    fake = install({})
    fake.metrics = "".join(FRESH.replace("cpu", name) for name in ("cpu", "memory", "io"))
    reader = InstallationReader(fake, NAMESPACE, get_page=fake._page, prometheus_url=prometheus.url)

    assert [*check_signals(reader)] == []


def test_an_annotation_on_a_cron_job_alone_is_told(install):
    fake, noted = install({}), {"annotations": {LATENCY: P99}}
    for name, job, pod in (("night", {}, {}), ("on-job", noted, {}), ("on-pod", {}, noted)):
        spec = {"jobTemplate": {"metadata": job, "spec": {"template": {"metadata": pod}}}}
        metadata = {"name": name, "namespace": "shop"} | noted
        fake.objects.append({"apiVersion": "batch/v1", "kind": "CronJob", "metadata": metadata, "spec": spec})

    report = fake.report("objectives")

    assert "no effect on a CronJob itself: shop/night" in report
    assert "shop/on-" not in report
