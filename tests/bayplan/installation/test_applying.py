"""Advice says how to apply the values file to this very installation."""

import pytest

from bayplan.installation.applying import Applying
from bayplan.installation.idle import find_idle, next_steps
from bayplan.installation.reader import InstallationReader
from tests.bayplan.fake_installation import FakeInstallation
from tests.bayplan.helm_installation import Fake
from tests.manifests import NAMESPACE

RELEASE = {"annotations": {"meta.helm.sh/release-name": "mine"}}
BY_HELM = f"run: helm upgrade mine CHART -n {NAMESPACE} --reuse-values -f values.yaml"
AS_INSTALLED = "apply it the way you installed Bayplan"


@pytest.mark.parametrize(
    ("marks", "step"),
    [
        (RELEASE, BY_HELM),
        ({}, AS_INSTALLED),
        (RELEASE | {"labels": {"helm.toolkit.fluxcd.io/name": "mine"}}, AS_INSTALLED),
        ({"annotations": RELEASE["annotations"] | {"bayplan.dev/parent-chart": "platform"}}, AS_INSTALLED),
    ],
    ids=["helm", "template", "flux", "subchart"],
)
def test_only_a_release_of_the_users_is_upgraded_and_its_list_is_kept(marks, step, monkeypatch):
    monkeypatch.setattr("bayplan.helm._chart", lambda: "CHART")
    fake = Fake(preset="recommended-v2", enforce=["007", "shop"], eviction={"paused": True})
    fake.named("Deployment", "bayplan-scheduler")["metadata"] |= marks
    fake.named("ConfigMap", "bayplan-policy")["metadata"] |= marks
    steps = f'keep `enforce: ["007","shop"]` there, and {step}'

    assert find_idle(InstallationReader(fake, NAMESPACE, get_page=None))["message"].endswith(f"values.yaml, {steps}")
    assert f"`policy.eviction` into values.yaml\n        then {steps}\n" in fake.report("eviction")


@pytest.mark.parametrize(
    ("fix", "expected"),
    [
        ("read the log", "read the log"),
        (
            "add b to `enforce` in values.yaml",
            'add b to `enforce` in values.yaml\nthen compare it with the installed `enforce: ["a"]`, and run: it',
        ),
        (
            "a values.yaml\nb values.yaml c\nd",
            'a values.yaml\nb values.yaml c\nthen keep `enforce: ["a"]` there, and run: it\nd',
        ),
    ],
)
def test_the_steps_follow_the_last_change(fix, expected):
    assert Applying("it", ["a"]).complete(fix) == expected


@pytest.mark.parametrize("enforce", [[], ["*"]])
def test_an_installation_from_an_overlay_is_told_to_render_the_chart(enforce):
    fake = FakeInstallation(enforce=enforce)
    condition = fake.named("ValidatingAdmissionPolicy", "bayplan-reach")["spec"]["matchConditions"][0]
    condition["expression"] = (
        "request.userInfo.username.matches('^system:serviceaccount:[^:]+:.*bayplan-descheduler.*$')"
    )
    fake.admission_policy(enforced="r'''[shop]'''.findAll('[a-z]+')")

    report = fake.report("installation", "eviction")
    ((step, _),) = next_steps(InstallationReader(fake, NAMESPACE, get_page=None))

    assert report.startswith("1. error [installation] this installation was made from the overlays")
    assert "\n2. " not in report
    assert all("render the chart" in text and "in the changelog" in text for text in (report, step))
