"""`bayplan doctor` says a cause once, and calls nothing a problem that was chosen or passes by itself."""

import socket

import pytest

from bayplan.doctor.command import CHECKS
from bayplan.doctor.repeats import say_once
from bayplan.doctor.result import DoctorResult
from bayplan.findings import error, warning
from simulator.kube.objects import merged
from sources.kube.decode.fields import rfc3339
from tests.bayplan.fake_installation import FRESH, FakeInstallation
from tests.builders import NOW

CAUSE = "the server gave 503: try again much later"


def test_a_prometheus_that_nobody_reaches_is_named_once():
    with socket.socket() as closed:
        closed.bind(("127.0.0.1", 0))
        url = f"http://127.0.0.1:{closed.getsockname()[1]}"
        fake = FakeInstallation(preset="recommended-v2", signals={"prometheus": {"url": url}})
        lost = f"Prometheus at {url} cannot be reached: Connection refused"
        queries = [f"{resource}.{kind}" for resource in ("cpu", "memory", "io") for kind in ("node", "pressure")]
        fake.readyz["remarks"], fake.metrics = [f"{query}: {lost}" for query in queries], FRESH.replace("1", "0")
        fake.readyz["remarkCauses"] = ["signals"] * len(queries)
        fake.run["troubles"] = {f"signal/{query}": lost for query in queries}
        fake.objects.append(merged(fake.pod, {"metadata": {"name": "e-2", "uid": "e-2"}}))

        report = fake.report(*CHECKS)

    assert report.count("cannot be reached") == report.count("has no fresh value") == 1
    assert "the same goes for e-2" in report


def test_any_cause_is_said_once_with_all_its_subjects():
    texts = [f"failed:\na: {CAUSE}\nother\nb: {CAUSE}", f"c: d: {CAUSE}", CAUSE]

    assert [*say_once(texts)] == [f"failed:\na and b: {CAUSE}\nother", "c: d: as in finding 1", "as in finding 1"]


@pytest.mark.parametrize(
    "texts",
    [
        ["a: timed out", "b: timed out"],
        ["a lacks:\nlist pods in every namespace", "b lacks:\nlist pods in every namespace"],
        [f"a: {CAUSE}", f"b: {CAUSE} or never"],
    ],
)
def test_what_is_no_common_cause_stays(texts):
    assert [*say_once(texts)] == texts


def test_json_keeps_each_finding_whole():
    result = DoctorResult({"clocks": [warning(f"a: {CAUSE}", "x")], "signals": [error(f"b: {CAUSE}", "y")]})

    assert "2. error [signals] b: as in finding 1" in result.lines()
    assert [one["seen"] for one in result.as_json()["findings"]] == [f"a: {CAUSE}", f"b: {CAUSE}"]


def with_old_policy(fake, *, changed, field="f:data"):
    written = {"time": rfc3339(NOW - changed), "fieldsV1": {field: {}}}
    fake.named("ConfigMap", "bayplan-policy")["metadata"]["managedFields"] = [written]
    fake.readyz["policyHash"] = fake.run["policyHash"] = "old"
    return fake


@pytest.mark.parametrize(
    ("changed", "field", "passes"), [(30, "f:data", True), (130, "f:data", False), (30, "f:metadata", False)]
)
def test_a_policy_has_two_minutes_to_arrive(changed, field, passes):
    fake = FakeInstallation(preset="recommended-v2", signals={"source": "kubelet"})
    fake.named("DeschedulerReport", "descheduler")["status"]["state"] = "no-right-to-evict"

    report = with_old_policy(fake, changed=changed, field=field).report("extender", "signals", "descheduler")

    assert report.startswith("1. note [extender, signals, descheduler] the policy" if passes else "1. error")
    assert ("No problems found." in report) == passes


def test_a_cron_job_has_until_its_next_run():
    fake = with_old_policy(FakeInstallation(), changed=300)
    assert fake.report("descheduler").startswith("1. warning")

    fake.run["at"] = rfc3339(NOW - 310)
    assert fake.report("descheduler").startswith("1. note")


def test_plans_in_some_namespaces_are_a_choice():
    plan = {"violations": True}

    report = FakeInstallation(plan=plan, rules={"nodeTaints": {}}, scope={"namespaces": {"include": ["shop"]}}).report(
        "policy"
    )

    assert "may take reserved capacity" in report.partition("note [policy]")[2]
