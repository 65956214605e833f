"""`bayplan doctor` begins with the part that is down, says what still works, and only counts the consequences."""

import socket

import pytest

from bayplan.doctor.command import _with_outages, diagnose
from bayplan.doctor.signals.query_load import QueryLoad
from bayplan.installation.reader import REAPPLY, InstallationReader
from sources.kube.decode.fields import rfc3339
from sources.prometheus.responses import SourceUnreachable
from tests.bayplan.doctor.drains_installation import Draining
from tests.bayplan.doctor.webhook_installation import Steered
from tests.bayplan.fake_installation import FRESH, FakeInstallation
from tests.builders import NOW
from tests.manifests import DEPLOY, LOOP, NAMESPACE
from tests.raw import raw_object, raw_pod
from tests.samples import samples_in

LOST = "Prometheus cannot be reached: Connection refused"
ENFORCE = {"enforce": ["*"], "eviction": {"minPodAge": "0s", "surge": {"enabled": False}}}


def examine(fake, skip=()):
    installation = InstallationReader(fake, NAMESPACE, get_page=fake._page)
    result = diagnose(installation, skip=skip)
    # The fake lacks the built-in roles of kube-scheduler.
    result.checks["rights"] = ()
    return _with_outages(installation, result)


def printed(fake, skip=()):
    return "\n".join(examine(fake, skip).short_lines())


def remove_pods(fake, component):
    for raw in [*fake.objects]:
        if raw["kind"] == "Pod" and component in raw["metadata"].get("labels", {}).values():
            fake.objects.remove(raw)


@pytest.fixture
def without_prometheus(monkeypatch):
    """Return a maker of installations whose Prometheus has a Service, and answers nobody."""

    def refuse(*_, **__):
        raise SourceUnreachable(LOST)

    monkeypatch.setattr("sources.prometheus.client.PrometheusSource.instant", refuse)
    monkeypatch.setattr("sources.prometheus.proxied.ProxiedPrometheus.find", lambda *_, **__: None)

    def install(**policy):
        signals = {"prometheus": {"url": "http://prometheus.monitoring.svc:9090"}}
        fake = FakeInstallation(preset="recommended-v2", signals=signals, **policy)
        spec = {"selector": {"app": "prometheus"}, "ports": [{"port": 9090}]}
        fake.objects.append(raw_object("v1", "Service", "prometheus", namespace="monitoring", spec=spec))
        fake.readyz |= {"remarks": [f"cpu.node: {LOST}"], "remarkCauses": ["signals"]}
        fake.metrics = FRESH.replace("1", "0")
        fake.run["troubles"] = {"signals": LOST, "signal/cpu.node": LOST}
        return fake

    return install


def test_prometheus_without_a_pod_comes_first_and_its_consequences_take_one_line(without_prometheus):
    result = examine(without_prometheus(**ENFORCE))

    assert [*result.short_lines()][:5] == [
        "Prometheus has no Ready pod. Moves for load have stopped; placement fixes do not depend on this.",
        "   no Ready pod serves port 9090 of the Service monitoring/prometheus",
        "   fix: start Prometheus; to see its pods: kubectl -n monitoring get pods -l app=prometheus",
        "   This also explains 4 findings of these checks: clocks, signals, descheduler.",
        "",
    ]
    assert "clock of Prometheus" not in "\n".join(result.short_lines())
    assert "clock of Prometheus" in "\n".join(result.lines())
    assert "clocks" in [finding["check"] for finding in result.as_json()["findings"]]
    assert result.exit_code == 9


def test_troubleshooting_page_shows_this_outage(without_prometheus):
    page = (DEPLOY.parent / "docs/operate/troubleshoot.md").read_text()
    (sample,) = [sample for sample in samples_in(page) if sample.command == "bayplan doctor"]

    assert sample.matches(printed(without_prometheus(**ENFORCE)))


def test_prometheus_that_runs_but_is_cut_off_is_not_called_down(without_prometheus):
    fake = without_prometheus(**ENFORCE)
    fake.objects.append(raw_pod("prometheus", namespace="monitoring", labels={"app": "prometheus"}))

    text = printed(fake)

    impact = "Moves for load have stopped; placement fixes do not depend on this."
    assert text.startswith(f"Bayplan cannot read Prometheus. {impact}\n   {LOST}\n")


@pytest.mark.parametrize(
    ("state", "words"),
    [("acting", "go on"), ("blind", "do not depend on this"), ("stopped", "do not depend on this")],
)
def test_repairs_are_said_to_go_on_only_if_the_state_can_hide_no_stop(without_prometheus, state, words):
    fake = without_prometheus(**ENFORCE)
    fake.named("DeschedulerReport", "descheduler")["status"]["state"] = state

    assert f"Moves for load have stopped; placement fixes {words}." in printed(fake)


def test_nothing_is_said_to_go_on_while_bayplan_observes_or_is_paused(without_prometheus):
    paused = without_prometheus(enforce=["*"], eviction={"paused": True})
    paused.named("DeschedulerReport", "descheduler")["status"]["state"] = "acting"  # it has not seen the pause yet

    assert "pod. Bayplan only observes, so this stops no move.\n" in printed(without_prometheus())
    assert "go on" not in printed(paused)


def test_findings_with_a_cause_of_their_own_are_not_folded(without_prometheus):
    fake = without_prometheus(**ENFORCE)
    fake.named("Lease", "n1")["spec"]["renewTime"] = rfc3339(NOW + 60)
    fake.named("DeschedulerReport", "descheduler")["status"]["state"] = "acting"
    fake.run["troubles"]["list/pods"] = "forbidden"

    text = printed(fake)

    assert "error [clocks] the clock of node n1" in text
    assert "list/pods: forbidden" in text
    assert "go on" not in text


def test_prometheus_that_only_this_machine_cannot_reach_is_no_outage():
    with socket.socket() as closed:
        closed.bind(("127.0.0.1", 0))
        signals = {"prometheus": {"url": f"http://127.0.0.1:{closed.getsockname()[1]}"}}

        assert examine(FakeInstallation(preset="recommended-v2", signals=signals)).outages == []


def test_metrics_server_without_a_pod():
    fake = FakeInstallation(LOOP, preset="recommended-v2", signals={"source": "metrics-server"}, **ENFORCE)
    unavailable = {"type": "Available", "status": "False", "reason": "MissingEndpoints", "message": "no addresses"}
    status = {"conditions": [unavailable]}
    name = "v1beta1.metrics.k8s.io"
    fake.objects.append(raw_object("apiregistration.k8s.io/v1", "APIService", name, namespace=None, status=status))
    fake.run["troubles"] = {"signals": "503", "signal/nodes": "503"}

    assert printed(fake).startswith("metrics-server has no Ready pod. The descheduler is not running. Moves for load")


def test_suspended_descheduler_explains_its_overdue_run():
    fake = FakeInstallation(**ENFORCE)
    fake.named("CronJob", "bayplan-descheduler")["spec"]["suspend"] = True
    fake.run["at"] = rfc3339(NOW - 3600)

    text = printed(fake)

    assert text.startswith("The descheduler is not running. ")
    assert "The extender still runs.\n   cronjob/bayplan-descheduler is suspended\n   fix: kubectl" in text
    assert "last run was" not in text


def test_extender_without_a_pod_warns_of_pending_pods():
    fake = FakeInstallation(**ENFORCE)
    fake.objects.remove(fake.pod)

    text = printed(fake)

    assert text.startswith("The extender has no Ready pod. ")
    assert "New pods that use bayplan-scheduler may stay Pending.\n   deployment/bayplan-scheduler has no pods" in text
    assert "httpTimeout" not in text


def test_one_ready_replica_is_no_outage():
    fake = FakeInstallation()
    starting = raw_pod("e-2", namespace=NAMESPACE, labels=fake.pod["metadata"]["labels"])
    fake.objects.append(starting | {"status": {"phase": "Pending"}})

    assert "1. error [extender] pod e-2 is Pending and not Ready" in printed(fake, skip={"policy"})
    assert examine(fake).outages == []


def test_webhook_for_drains_without_a_pod():
    fake = Draining()
    remove_pods(fake, "webhook")
    labels = fake.named("Deployment", "bayplan-descheduler")["spec"]["selector"]["matchLabels"]
    fake.objects.append(raw_pod("loop", namespace=NAMESPACE, labels=labels))

    assert printed(fake).startswith(
        "The webhook for drains has no Ready pod. Drains are no longer protected from downtime; placement fixes "
    )


def test_webhook_for_new_pods_without_a_pod():
    fake = Steered(probe="other", **ENFORCE)
    remove_pods(fake, "steering")

    text = printed(fake)

    assert text.startswith("The webhook for new pods has no Ready pod. Moves for load ")
    assert "dry run" not in text


def test_missing_crds_are_named_together_with_one_fix():
    fake = FakeInstallation(preset="recommended-v2", signals={"source": "kubelet"}, **ENFORCE)
    for resource in ("evictionrecords", "planslots"):
        fake.objects.remove(fake.named("CustomResourceDefinition", f"{resource}.bayplan.dev"))
    fake.run["troubles"] = {"list/evictionrecords": "not found"}

    text = printed(fake)

    assert text.startswith(
        "Some of Bayplan's CRDs are missing. Moves for load, placement fixes and plans have stopped.\n"
    )
    assert text.partition("\n\n")[0].count(REAPPLY) == 1
    assert "last run reported" not in text


def test_invalid_policy_explains_the_checks_that_need_it_and_the_pods_that_crash_on_it():
    fake = FakeInstallation()
    fake.named("ConfigMap", "bayplan-policy")["data"]["policy.yaml"] += "evction: {}\n"
    crashed = {"name": "extender", "state": {"terminated": {"exitCode": 3}}}
    fake.pod["status"] = {"phase": "Pending", "containerStatuses": [crashed]}

    text = printed(fake)

    assert text.startswith("The policy is invalid. Bayplan moves no pods without a valid policy. New pods that use")
    assert "policy.yaml:3: evction" in text
    assert "1. " not in text


def test_healthy_installation_takes_a_few_lines():
    result = examine(FakeInstallation(), skip={"policy"})

    assert [*result.short_lines()] == [
        "No problems found.",
        "skipped: policy",
        "`bayplan doctor -o wide` shows every check and 1 note.",
    ]


@pytest.mark.parametrize(("prometheus", "shown"), [({}, False), ({"cloudAuth": "aws"}, True)])
def test_the_estimate_for_a_month_is_shown_only_if_it_is_billed(prometheus, shown):
    url = {"url": "https://aps-workspaces.eu-west-1.amazonaws.com/workspaces/invented"}
    fake = FakeInstallation(preset="recommended-v2", signals={"prometheus": url | prometheus})
    fake.readyz["prometheus"] = {"seconds": 1800, "queries": 300, "series": 3000, "samples": 60_000, "uncounted": 0}

    load = QueryLoad.of(InstallationReader(fake, NAMESPACE, get_page=fake._page))

    assert ("432,000 queries" in "".join(load.short_lines())) == shown
