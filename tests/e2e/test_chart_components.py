"""The chart's defaults are the guide's installation, and its components follow the policy."""

import pytest
import yaml

from policies.model.presets import DEFAULT_PRESET
from tests.e2e.charts import CHART, by_identity, helm, render, take_policy
from tests.manifests import NAMESPACE

LAYOUTS = ("webhook", "control-plane-host", "service", "base", "descheduler")
OBJECTS = {
    "surge": ("Job", NAMESPACE, "bayplan-reattach"),
    "drains": ("ValidatingWebhookConfiguration", None, "bayplan-drains"),
    "devices": ("ClusterRole", None, "bayplan-devices"),
    "autoscalers": ("ClusterRole", None, "bayplan-plan-autoscalers"),
    "page": ("Role", NAMESPACE, "bayplan-page"),
    "loop": ("Deployment", NAMESPACE, "bayplan-descheduler"),
}
PARTS = {*OBJECTS, "objectives"}
NO_SURGE = {"eviction": {"surge": {"enabled": False}}}
WHOLE = "apiVersion: bayplan.dev/v1alpha1\nkind: Policy\n"


def parts_of(objects):
    """Return which of `PARTS` are installed."""
    policy = take_policy(objects).policy
    found = {name for name, key in OBJECTS.items() if key in objects}
    assert ("drains" in found) == policy.drains.enabled
    assert ("loop" in found) != (("CronJob", NAMESPACE, "bayplan-descheduler") in objects)
    return found | ({"objectives"} if policy.has_objectives and policy.protects_services else set())


def test_defaults_are_a_dry_run_of_the_shipped_preset_in_the_layout_webhook():
    plain, written = render(), render(preset=DEFAULT_PRESET, layout="webhook", enforce=[])

    assert take_policy(plain).policy == take_policy(written).policy
    assert plain == written


@pytest.mark.parametrize(("version", "naming"), [("1.32.0", f",policyText=preset: {DEFAULT_PRESET}"), ("1.37.0", "")])
@pytest.mark.parametrize("layout", LAYOUTS)
def test_shipped_preset_brings_all_that_works_in_the_layout(layout, version, naming):
    flags = (f"--kube-version={version}", f"--set=layout={layout}{naming}")

    objects = by_identity(helm("template", "bayplan", CHART, *flags))

    assert parts_of(objects) == ({"surge", "drains", "loop"} if layout == "descheduler" else PARTS)
    assert (("ClusterRole", None, "bayplan-enrolment") in objects) == ((layout, version) == ("base", "1.37.0"))


@pytest.mark.parametrize(
    ("values", "off"),
    [
        ({"drains": {"enabled": False}, "page": {"enabled": False}}, {"drains", "page"}),
        ({"policy": {"drains": {"enabled": False}, "plan": {"trigger": False}}}, {"drains", "devices", "autoscalers"}),
        ({"policyText": f"preset: {DEFAULT_PRESET}\ndrains: {{enabled: false}}"}, {"drains"}),
        ({"policy": {"objectives": {"namespaces": []}}}, {"objectives"}),
        ({"policy": NO_SURGE}, set()),
        ({"policy": NO_SURGE, "drains": {"enabled": False}}, {"surge", "drains"}),
        ({"descheduler": {"kind": "CronJob"}}, {"loop", "drains"}),
        ({"descheduler": {"kind": "CronJob"}, "layout": "base", "kubelets": "verified"}, {"loop", "drains"}),
    ],
)
def test_each_part_can_be_turned_off(values, off):
    assert parts_of(render(**values)) == PARTS - off


@pytest.mark.parametrize(
    ("values", "on"),
    [
        ({"preset": "paper"}, {"devices"}),
        ({"policyText": WHOLE}, set()),
        ({"policyText": WHOLE, "preset": DEFAULT_PRESET}, set()),
        ({"policyText": WHOLE + "eviction: {surge: {enabled: true}}"}, {"surge"}),
        ({"policyText": WHOLE + "drains: {enabled: true}"}, {"surge", "drains"}),
        ({"policyText": WHOLE + "plan: {trigger: periodic}"}, {"devices", "autoscalers"}),
    ],
)
def test_another_policy_gets_only_what_it_asks_for(values, on):
    objects = render(layout="base", **values)

    assert parts_of(objects) == {"loop", *on}
    assert ("ClusterRole", None, "bayplan-enrolment") not in objects


@pytest.mark.parametrize(
    ("enforce", "mode", "percentage"), [([], "enforce", 1), (["*"], "off", 1), (["*"], "enforce", 100)]
)
def test_second_scheduler_samples_where_the_policy_expects_it(enforce, mode, percentage):
    objects = render(layout="base", enforce=enforce, policy={"plan": {"consolidation": {"mode": mode}}})

    text = objects["ConfigMap", NAMESPACE, "bayplan-scheduler-configuration"]["data"]["config.yaml"]
    assert yaml.safe_load(text)["percentageOfNodesToScore"] == percentage
    assert take_policy(objects).policy.samples_nodes == (percentage == 1)
