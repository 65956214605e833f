"""No upgrade changes a release silently: the chart judges removed keys as the loader does, and guards defaults."""

import json
import re

import pytest

from controlplane.cluster import ControlPlane, ControlPlaneOptions
from policies.model.document import PolicyErrors
from policies.model.loading import load
from policies.model.removed import REMOVED_CHART_VALUES, REMOVED_PRESETS, REMOVED_SETTINGS, describe_removed_preset
from tests.e2e.charts import (
    CHART,
    NEW_READS,
    RELEASE,
    UNVALIDATED,
    by_identity,
    chart_of,
    helm,
    installed_policy,
    render,
)
from tests.e2e.versions import ENROLMENT
from tests.manifests import NAMESPACE
from tests.rights_page import granted

pytestmark = [pytest.mark.together, pytest.mark.timeout(300)]

REMEDIES = {key.path: key.remedy for key in (*REMOVED_SETTINGS, *REMOVED_CHART_VALUES)}
SWAPS = "rules.expectedOverload.swaps"
ALL_KINDS = ["resizes", "other-schedulers", "devices", "daemon-sets"]
# The removed key, the settings that have it, and whether they are harmless.
SETTINGS = [
    ("eviction.mode", {"eviction": {"mode": "observe"}}, True),
    ("eviction.mode", {"eviction": {"mode": "observe"}, "enforce": []}, True),
    ("eviction.mode", {"eviction": {"mode": "observe"}, "enforce": ["shop"]}, False),
    ("eviction.mode", {"eviction": {"mode": "observe"}, "drains": {"enforce": ["shop"]}}, False),
    ("eviction.mode", {"eviction": {"mode": "enforce"}}, False),
    ("eviction.mode", {"eviction": {"mode": "enforce"}, "enforce": []}, True),
    ("eviction.mode", {"eviction": {"mode": "enforce"}, "enforce": ["shop"]}, True),
    ("adaptToSingleRuns", {"adaptToSingleRuns": True}, True),
    ("adaptToSingleRuns", {"adaptToSingleRuns": False}, False),
    ("plan.alsoFor", {"plan": {"alsoFor": ALL_KINDS}}, True),
    ("plan.alsoFor", {"plan": {"alsoFor": []}}, False),
    ("plan.alsoFor", {"plan": {"alsoFor": [], "trigger": "off"}}, True),
    (SWAPS, {"rules": {"expectedOverload": {"swaps": True}}}, True),
    (SWAPS, {"rules": {"expectedOverload": {"swaps": False}}}, False),
    (SWAPS, {"rules": {"expectedOverload": {"swaps": False}}, "plan": {"relief": False}}, True),
    ("signals.countUnmeasurableNodes", {"signals": {"countUnmeasurableNodes": False}}, True),
    ("signals.countUnmeasurableNodes", {"signals": {"countUnmeasurableNodes": True}}, False),
    ("signals.estimatePressure", {"signals": {"estimatePressure": False}}, True),
    ("signals.estimatePressure", {"signals": {"estimatePressure": False, "source": "kubelet"}}, False),
    ("signals.estimatePressure", {"signals": {"estimatePressure": True, "source": "kubelet"}}, True),
    ("steering.sampleNodes", {"steering": {"sampleNodes": True}}, True),
    ("steering.sampleNodes", {"steering": {"sampleNodes": False}}, False),
]
KUBERNETES = "/api/v1/namespaces/default/services/kubernetes"  # its address with a 0 appended is free
GUIDE = "preset=recommended-v2,enforce={shop}"
WHOLE = {"apiVersion": "bayplan.dev/v1alpha1", "kind": "Policy", "enforce": [], "signals": {"source": "none"}}


def test_every_removed_setting_has_examples():
    assert {(path, harmless) for path, _, harmless in SETTINGS} == {
        (key.path, harmless) for key in REMOVED_SETTINGS for harmless in (True, False)
    }


@pytest.mark.parametrize(("path", "settings", "harmless"), SETTINGS)
def test_chart_and_loader_agree_on_a_removed_setting(path, settings, harmless):
    text = json.dumps({"preset": "recommended-v2"} | settings)
    refusal = f"{re.escape(path)}:? was removed: {re.escape(REMEDIES[path])}"

    if harmless:
        assert "changes nothing here" in str(load(text, file="policy.yaml").warnings)
        assert installed_policy(render(policy=settings)).policy == installed_policy(render(policyText=text)).policy
        return
    with pytest.raises(PolicyErrors, match=refusal):
        load(text, file="policy.yaml")
    for values in ({"policy": settings}, {"policyText": text}):
        with pytest.raises(RuntimeError, match=refusal):
            render(**values)


def test_observing_policy_is_refused_beside_the_value_enforce():
    with pytest.raises(RuntimeError, match=r"eviction\.mode was removed"):
        render(policyText="preset: recommended-v2\neviction: {mode: observe}", enforce=["shop"])


@pytest.mark.parametrize("surge", [{"enabled": None, "fence": ""}, {"enabled": True, "fence": "extended"}])
def test_harmless_removed_values_change_nothing(surge):
    assert render(surge=surge, valuesVersion=3, descheduler={"kind": ""}) == render()


@pytest.mark.parametrize(("key", "value"), [("enabled", False), ("fence", "basic")])
def test_other_removed_values_are_refused_with_the_remedy(key, value):
    with pytest.raises(RuntimeError, match=re.escape(f"surge.{key} was removed: {REMEDIES[f'surge.{key}']}")):
        render(surge={key: value})


@pytest.mark.parametrize("name", REMOVED_PRESETS)
def test_removed_preset_is_refused_with_the_remedy(name):
    for values in ({"preset": name}, {"policyText": f"preset: {name}"}):
        with pytest.raises(RuntimeError, match=re.escape(describe_removed_preset(name))):
            render(**values)


class Release:
    """The release `bayplan` on an API server without nodes, so that Helm waits for no Job."""

    def __init__(self, plane, released_chart):
        self.plane, self.released_chart = plane, released_chart

    def install(self, sets, **values):
        """Install 0.3.0, and return its objects."""
        return self.upgrade(sets, chart=self.released_chart, **values)

    def plan(self, sets, *flags, **values):
        """Return the objects that an upgrade would install."""
        return self.upgrade(sets, "--dry-run=server", *flags, **values)

    def upgrade(self, sets, *flags, chart=CHART, **values):
        """Install or upgrade, and return the objects."""
        words = ("--install", "--no-hooks", UNVALIDATED, "-ojson", f"--set={sets}", *flags)
        text = helm("upgrade", "bayplan", chart, *words, values=values, kubeconfig=self.plane.admin_kubeconfig)
        self.notes = json.loads(text)["info"]["notes"]
        return by_identity(json.loads(text)["manifest"])


def upgraded_rights(old):
    """Return the rights that the release's objects grant, and those that an upgrade adds."""
    rights = granted([*old.values()])
    for account, _, resource, place in NEW_READS:
        if account in rights:
            rights[account] |= {(resource, verb, place) for verb in ("list", "watch")}
    return rights


@pytest.fixture(scope="module")
def module_release(binaries, tmp_path_factory):
    with ControlPlane(binaries, ControlPlaneOptions(nodes=0, controllers=False, kwok=False)) as plane:
        for name in (NAMESPACE, "shop"):
            if not plane.admin.find(f"/api/v1/namespaces/{name}"):
                plane.kubectl("create", "namespace", name)
        plane.kubectl("delete", "crd", "--all")
        yield Release(plane, chart_of(RELEASE, tmp_path_factory.mktemp("released")))


@pytest.fixture
def release(module_release):
    yield module_release
    helm("uninstall", "bayplan", "--no-hooks", kubeconfig=module_release.plane.admin_kubeconfig)


@pytest.mark.parametrize(
    "layout",
    [
        "webhook",
        "base",
        *(
            pytest.param(one, marks=pytest.mark.long_installation)
            for one in ("control-plane-host", "service", "descheduler")
        ),
    ],
)
def test_release_of_the_guide_keeps_its_objects_and_rights(release, layout):
    sets = f"{GUIDE},layout={layout},extender.clusterIP={release.plane.admin.get(KUBERNETES)['spec']['clusterIP']}0"
    old = release.install(sets)
    old.pop(("MutatingWebhookConfiguration", None, "bayplan-steering"), None)  # which was empty
    policy = installed_policy(old).policy
    if layout == "descheduler":  # it makes no plans, so it must not get the preset's new relief plans
        policy = policy.model_copy(update={"plan": policy.plan.model_copy(update={"relief": False})})

    for new in (release.plan(sets), release.upgrade("", "--reuse-values")):
        assert {key for key in new if key[2] != "bayplan-drains-steering"} == old.keys()
        assert granted([*new.values()]) == upgraded_rights(old)
        assert installed_policy(new).policy == policy


def test_former_defaults_must_be_written_out_and_can_then_be_changed(release):
    release.install("")

    with pytest.raises(RuntimeError) as refused:
        release.plan("")
    for remedy in (describe_removed_preset("kubelet-psi"), "Write `layout: base`", "write `enforce: []`"):
        assert remedy in str(refused.value)
    with pytest.raises(RuntimeError, match="Write `layout: base`"):
        release.plan(GUIDE)

    release.upgrade(f"{GUIDE},layout=base")
    assert "Deployment in place of the CronJob" in release.notes
    assert ("Deployment", NAMESPACE, "bayplan-steering") in release.plan(GUIDE)


def test_release_that_acted_without_a_list_needs_one(release):
    sets = "preset=recommended-v2,layout=webhook"
    release.install(f"{sets},policy.eviction.mode=enforce")

    with pytest.raises(RuntimeError, match=r"eviction\.mode was removed"):
        release.plan("", "--reuse-values")
    with pytest.raises(RuntimeError, match="places or moves pods without this list"):
        release.plan(sets)
    assert installed_policy(release.plan("enforce={shop}", "--reuse-values")).policy.acts_in("shop")


@pytest.mark.parametrize(
    ("settings", "value"),
    [
        ({"eviction": {"surge": {"enabled": True}}}, "policy.eviction.surge.enabled"),
        ({"drains": {"enabled": True}}, "drains.enabled"),
        pytest.param({"scope": {"enrolment": True}}, "enrolment.enabled", marks=pytest.mark.needs(ENROLMENT)),
    ],
)
def test_permission_that_was_withheld_is_not_granted_unasked(release, settings, value):
    text = json.dumps(WHOLE | settings)
    old = release.install("layout=base,descheduler.kind=Deployment", policyText=text)

    with pytest.raises(RuntimeError, match=f"{value}: the permissions follow the policy"):
        release.plan("", "--reuse-values")
    assert granted([*release.plan(f"{value}=false", "--reuse-values").values()]) == upgraded_rights(old)


@pytest.mark.parametrize(
    ("settings", "accepting", "role"),
    [
        ({"eviction": {"surge": {"enabled": True}}}, "policy.eviction.surge.enabled=true", "bayplan-surge-extended"),
        ({"plan": {"trigger": "periodic"}}, "policy.plan.trigger=periodic", "bayplan-devices"),
    ],
)
def test_wider_permission_of_a_feature_must_be_accepted(release, settings, accepting, role):
    old = release.install("layout=descheduler,descheduler.kind=Deployment", policyText=json.dumps(WHOLE | settings))

    with pytest.raises(RuntimeError, match=f"add the ClusterRole {role}.* write `{accepting.replace('=', ': ')}`"):
        release.plan("", "--reuse-values")
    assert ("ClusterRole", None, role) in release.plan(accepting, "--reuse-values").keys() - old.keys()


@pytest.mark.parametrize(
    ("lists", "places"),
    [
        ("enforce={shop},policy.drains.enforce={shop,default}", "default"),
        ("enforce={},drains.enforce={*}", "every namespace in scope that is not protected"),
        ("enforce={*},drains.enforce={*,shop,kube-system}", "kube-system"),
    ],
)
def test_right_to_evict_for_drains_takes_a_second_upgrade(release, lists, places):
    sets = f"preset=recommended-v2,layout=webhook,policy.drains.enabled=true,{lists}"
    release.install(sets)

    with pytest.raises(RuntimeError, match=f"right to evict pods in {places}\\. .* in a second upgrade"):
        release.plan("", "--reuse-values")
    shortened = release.upgrade(sets.rpartition("drains.enforce")[0].removesuffix("policy.").rstrip(","))
    assert drained_in(shortened) == [] != drained_in(release.plan(sets))


def drained_in(objects):
    variables = objects["ValidatingAdmissionPolicy", None, "bayplan-reach"]["spec"]["variables"]
    return next(json.loads(one["expression"]) for one in variables if one["name"] == "drained")


@pytest.mark.parametrize(
    "lists",
    [
        "enforce={shop},drains.enforce={shop}",
        "enforce={*},drains.enforce={*,shop}",
        "enforce={shop},drains.enforce={*},drains.enabled=false",
    ],
)
def test_list_of_drains_that_adds_no_right_needs_no_step(release, lists):
    old = release.install(f"preset=recommended-v2,layout=webhook,{lists}")

    rights = granted([*release.plan("", "--reuse-values").values()])

    assert rights["bayplan-descheduler"] == upgraded_rights(old)["bayplan-descheduler"]


def test_cron_job_does_not_become_a_deployment_unasked(release):
    old = release.install("layout=descheduler", policyText=json.dumps(WHOLE))

    with pytest.raises(RuntimeError, match="Write `kind: CronJob` under `descheduler`"):
        release.plan("", "--reuse-values")
    assert release.plan("descheduler.kind=CronJob", "--reuse-values").keys() == old.keys()
