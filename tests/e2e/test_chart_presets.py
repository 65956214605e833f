"""The chart picks the presets that the manual says it does, and reads one that builds on another."""

import pytest
import yaml

from tests.concepts_page import LAYOUT_COLUMNS, PRESET_ROWS
from tests.e2e.charts import CHART, by_identity, copy_with_installed, helm, render, take_policy
from tests.manifests import NAMESPACE
from tests.released.promise.rights import VALUES

PARTS = {"fence", "drains", "plans", "objectives", "page", "loop"}
BARE = {
    "descheduler": {"kind": "CronJob"},
    "drains": {"enabled": False},
    "page": {"enabled": False},
    "surge": {"fence": "basic"},
}
CASES = [(one, "") for one in LAYOUT_COLUMNS] + [(one, "verified") for one in LAYOUT_COLUMNS if one != "descheduler"]


@pytest.mark.parametrize(("layout", "kubelets"), CASES)
def test_chart_picks_the_preset_of_the_table(layout, kubelets):
    cells = {"by default", "with `kubelets`" if kubelets else "without `kubelets`"}
    (told,) = [preset for preset, row in PRESET_ROWS.items() if row[LAYOUT_COLUMNS[layout]] in cells]

    objects = render(layout=layout, kubelets=kubelets, extender={"clusterIP": "10.96.0.99"}).values()

    (policy,) = [raw["data"]["policy.yaml"] for raw in objects if "policy.yaml" in raw.get("data", {})]
    assert policy.splitlines()[0] == f"preset: {told}"


@pytest.mark.parametrize(
    ("key", "values"),
    [
        ("preset", {}),
        ("preset", {"namespace": "tools", "kubelets": "verified", "policy": {"eviction": {"mode": "enforce"}}}),
        ("preset", {"layout": "descheduler"}),
        ("preset", {"layout": "control-plane-host"}),
        ("policyText", {}),
        ("policyText", {"layout": "webhook", "drains": {"enabled": True}}),
    ],
)
def test_recommended_v2_gets_the_objects_rights_and_adaptations_of_recommended(key, values):
    prefix = "preset: " if key == "policyText" else ""
    scheduler = ("ConfigMap", values.get("namespace", NAMESPACE), "bayplan-scheduler-configuration")
    added = {
        "rules": {"objectives", "evenOut"},
        "objectives": True,
        "signals": {"calm_step"},
        "steering": {"sample_nodes"},
        "eviction": {"like_rolling_update"},
        "adapt_to_single_runs": True,
    }
    added, values = added | {"plan": True}, BARE | values | {"descheduler": {"kind": "Deployment"}}

    old, new = (render(**values, **{key: prefix + name}) for name in ("recommended", "recommended-v2"))

    before, after = (take_policy(one, values.get("namespace", NAMESPACE)) for one in (old, new))
    new = {
        name: raw for name, raw in new.items() if not name[2].startswith(("bayplan-plan-autoscaler", "bayplan-devices"))
    }
    assert new | {scheduler: None} == old | {scheduler: None}
    assert after.policy.model_dump(exclude=added) == before.policy.model_dump(exclude=added)
    assert after.policy.protects_services == (values.get("layout") != "descheduler")
    assert not before.policy.protects_services


@pytest.mark.parametrize(
    ("preset", "policy", "percentage"),
    [
        ("recommended", {}, 100),
        ("recommended-v2", {}, 1),
        ("recommended-v2", {"steering": {"sampleNodes": False}}, 100),
        ("recommended-v2", {"eviction": {"mode": "enforce"}}, 1),
        ("recommended-v2", {"eviction": {"mode": "enforce"}, "plan": {"consolidation": {"mode": "enforce"}}}, 100),
    ],
)
def test_second_scheduler_samples_where_the_policy_expects_it(preset, policy, percentage):
    objects = render(preset=preset, policy=policy)

    text = objects["ConfigMap", NAMESPACE, "bayplan-scheduler-configuration"]["data"]["config.yaml"]
    assert yaml.safe_load(text)["percentageOfNodesToScore"] == percentage
    assert take_policy(objects).policy.samples_nodes == (percentage == 1)


def test_switch_of_layout_names_an_installed_preset_with_a_digit(tmp_path):
    chart = copy_with_installed(CHART, tmp_path, "preset: recommended-v2")

    with pytest.raises(RuntimeError, match="Choose with --set preset=recommended-v2 or"):
        helm("template", "bayplan", chart, "--is-upgrade", "--kube-version=1.37.2", "--set=layout=webhook")


def parts_of(objects):
    """Return which of `PARTS` are installed."""
    policy = take_policy(objects).policy
    found = {
        "fence": ("Job", NAMESPACE, "bayplan-reattach") in objects,
        "drains": ("ValidatingWebhookConfiguration", None, "bayplan-drains") in objects,
        "plans": policy.plan.active,
        "objectives": policy.has_objectives and policy.protects_services,
        "page": ("Role", NAMESPACE, "bayplan-page") in objects,
        "loop": ("Deployment", NAMESPACE, "bayplan-descheduler") in objects,
    }
    assert found["drains"] == policy.drains.enabled
    assert found["loop"] != (("CronJob", NAMESPACE, "bayplan-descheduler") in objects)
    return {name for name in PARTS if found[name]}


@pytest.mark.parametrize(("version", "naming"), [("1.32.0", "policyText=preset: "), ("1.37.0", "preset=")])
@pytest.mark.parametrize("layout", LAYOUT_COLUMNS)
def test_recommended_v2_brings_all_that_works_in_the_layout(layout, version, naming):
    flags = (f"--kube-version={version}", f"--set=layout={layout},{naming}recommended-v2")

    found = parts_of(by_identity(helm("template", "bayplan", CHART, *flags)))

    assert found == ({"fence", "drains", "loop"} if layout == "descheduler" else PARTS)


@pytest.mark.parametrize(
    ("values", "off"),
    [
        ({"drains": {"enabled": False}, "page": {"enabled": False}}, {"drains", "page"}),
        ({"policy": {"drains": {"enabled": False}, "plan": {"trigger": False}}}, {"drains", "plans"}),
        ({"policyText": "preset: recommended-v2\ndrains: {enabled: false}"}, {"drains"}),
        ({"policy": {"objectives": {"namespaces": []}}}, {"objectives"}),
        ({"surge": {"fence": "basic"}}, {"fence", "drains"}),
        ({"surge": {"enabled": False}}, {"fence", "drains"}),
        ({"descheduler": {"kind": "CronJob"}}, {"loop", "drains"}),
        ({"descheduler": {"kind": "CronJob"}, "layout": "webhook", "kubelets": "verified"}, {"loop", "drains"}),
        ({"preset": "recommended", "policy": {"plan": {"trigger": "scheduling-failure"}}}, PARTS - {"plans"}),
    ],
)
def test_each_part_can_be_turned_off(values, off):
    assert parts_of(render(**{"preset": "recommended-v2"} | values)) == PARTS - off


@pytest.mark.parametrize(
    "name", ["defaults", "descheduler", "recommended", "quick start, enforcing in shop", "webhook"]
)
def test_unset_values_mean_the_released_defaults_under_released_presets(name):
    assert render(**VALUES[name]) == render(**VALUES[name], **BARE, valuesVersion=2)


def test_recommended_v2_gets_no_rights_for_plans_in_the_layout_without_them():
    old, new = (render(layout="descheduler", preset=name, **BARE) for name in ("recommended", "recommended-v2"))

    assert new.keys() == old.keys()
