"""What `doctor` says about the schedulers beside the second one."""

import json
from contextlib import nullcontext

import pytest
from click.testing import CliRunner

from bayplan.cli import main
from bayplan.cluster.schedulers import GKE_SCHEDULER
from bayplan.doctor.command import CHECKS
from sources.kube.api import ApiResponse
from tests.bayplan.assess.objects import workload
from tests.bayplan.fake_installation import FakeInstallation
from tests.raw import raw_pod


@pytest.mark.parametrize(("layout", "races"), [("base", True), ("service", False)])
def test_pods_that_a_kubelet_failed_for_lack_of_room_are_counted(layout, races):
    fake = FakeInstallation(layout)
    for at, reason in enumerate(("OutOfcpu", "OutOfcpu", "OutOfnvidia.com/gpu", "Evicted")):
        fake.objects.append(raw_pod(f"job-{at}") | {"status": {"phase": "Failed", "reason": reason}})

    report = fake.report("scheduler")

    assert (
        "3 pods for lack of free capacity (2 OutOfcpu, 1 OutOfnvidia.com/gpu): default/job-0 on n1" in report
    ) == races
    assert ("two schedulers give away the same capacity" in report) == races


@pytest.mark.parametrize(
    ("scheduler", "template", "who"),
    [
        (GKE_SCHEDULER, {}, "GKE"),
        ("packer", {}, "a webhook or admission policy"),
        ("packer", {"spec": {"schedulerName": "packer"}}, None),
        ("packer", {"metadata": {"labels": {"bayplan.dev/enroll": "false"}}}, None),
    ],
)
def test_a_scheduler_that_is_chosen_at_admission_defeats_enrolment(scheduler, template, who):
    fake = FakeInstallation(preset="recommended-v2")
    fake.objects += workload("shop", scheduler)
    for part, fields in template.items():
        fake.named("ReplicaSet", "shop-rs")["spec"]["template"][part] |= fields

    report = fake.report("scope")

    assert f"{who} gave 3 pods the scheduler {scheduler}, which defeats" in report if who else "defeats" not in report


def test_the_schedulers_are_listed(monkeypatch):
    fake = FakeInstallation()
    fake.objects += workload("shop", "packer")
    request = fake.request
    fake.request = lambda method, path, **more: (
        ApiResponse(200, {}) if path == "/version" else request(method, path, **more)
    )
    monkeypatch.setattr("bayplan.doctor.command.cluster_connection", lambda _: nullcontext(fake))
    words = ["doctor", *(f"--skip={name}" for name in CHECKS)]

    assert (
        "schedulers: bayplan-scheduler (4 pods), packer (3 pods)\n"
        in CliRunner().invoke(main, [*words, "-owide"]).stdout
    )
    found = json.loads(CliRunner().invoke(main, [*words, "-ojson"]).stdout)
    assert found["schedulers"][1] == {"name": "packer", "pods": 3, "atAdmission": 3}
