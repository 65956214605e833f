"""The chart with its hook accepts just what the services accept, and needs no `null` to switch something off."""

import itertools
import json
import random
import shutil
from functools import reduce

import pytest

from policies.model.document import PolicyErrors
from policies.model.loading import load, load_preset, policy_to_dict
from policies.rules.registry import rules_for
from simulator.kube.objects import merged
from tests.e2e.charts import CHART, by_identity, helm, is_installed, render
from tests.manifests import NAMESPACE, pod_spec

PRESET = "recommended-v2"
CHECK = ("Job", NAMESPACE, "bayplan-check-policy")
EVERYTHING = {"layout": "base", "enforce": ["shop"], "consolidation": {"enabled": True}}
CANDIDATES = {
    bool: [True, False, "off"],
    int: [0, 1, -1, 7, 100_000, 0.5],
    float: [0, 0.05, 0.5, 0.99, 2, -1, "0.2", "50%", "off"],
    str: ["", "off", False, "1s", "5m", "30d", "40000d", "50%", "enforce", "sum(", "up", 3],
    list: [[], ["shop"], ["Not A Name"], {"add": ["shop"]}, [{}]],
    dict: ["off", {}, {"unknown": 1}],
}


def policy_of(objects):
    return load(objects["ConfigMap", NAMESPACE, "bayplan-policy"]["data"]["policy.yaml"], file="policy.yaml").policy


def changes(settings, above=()):
    for key, value in settings.items():
        at = (*above, key)
        # The chart sets the kind itself. Steering must also suit the layout, which the services do not know.
        if at in {("kind",), ("steering", "by"), ("steering", "gates")}:
            continue
        for one in CANDIDATES[type(value)]:
            yield reduce(lambda inner, name: {name: inner}, reversed(at), one)
        if isinstance(value, dict):
            yield from changes(value, at)


def services_accept(patch):
    try:
        load(f"preset: {PRESET}\n---\n{json.dumps(patch | {'kind': 'PolicyPatch'})}", file="policy.yaml")
    except PolicyErrors:
        return False
    return True


def test_chart_and_services_agree_on_generated_values(tmp_path):
    patches = random.Random(1).sample([*changes(policy_to_dict(load_preset(PRESET).policy))], 40)
    expected = [(one, services_accept(one)) for one in patches]

    assert {accepted for _, accepted in expected} == {True, False}
    unjudged = {"eviction": {"paused": True}}  # for which no hook runs
    assert all(services_accept(merged(unjudged, one)) == accepted for one, accepted in expected)
    assert [one for one in expected if is_installed(tmp_path, layout="base", policy=one[0]) != one[1]] == []


def test_a_broken_query_stops_neither_the_services_nor_helm(tmp_path):
    patch = {"signals": {"resources": {"io": {"node": "sum("}}}}

    assert services_accept(patch)
    assert is_installed(tmp_path, preset=PRESET, policy=patch)


def test_the_services_accept_every_default():
    layouts = ("base", "control-plane-host", "service", "webhook")
    for layout, kubelets in (("descheduler", ""), *itertools.product(layouts, ("", "verified"))):
        objects = render(layout=layout, kubelets=kubelets, drains={"enabled": True}, steering={"gates": True})

        assert policy_of(objects).drains.enabled


@pytest.mark.parametrize("blank", ["layout=", "layout=null", "scheduler.repository=", "descheduler.schedule=null"])
def test_a_blank_is_refused_by_name(blank):
    with pytest.raises(RuntimeError, match=blank.partition("=")[0].rpartition(".")[2]):
        helm("template", CHART, "--set=layout=base,descheduler.kind=CronJob", f"--set={blank}")


def test_a_section_that_the_layout_does_not_read_may_be_blank():
    assert render(layout="descheduler", scheduler=None, extender=None) == render(layout="descheduler")


def test_off_reaches_a_subchart(tmp_path):
    shutil.copytree(CHART, tmp_path / "charts/bayplan")
    chart = "{apiVersion: v2, name: wrapper, version: 1.0.0, dependencies: [{name: bayplan, version: '*'}]}"
    (tmp_path / "Chart.yaml").write_text(chart)
    (tmp_path / "values.yaml").write_text("""
      bayplan:
        descheduler: {resources: {limits: {memory: off}}}
        policyText: "{preset: recommended-v2, objectives: {latency: {shop/web: sensitive}}, rules: {memory: off}}"
        policy:
          rules: {tooManyRestarts: off}
          signals: {resources: {io: "off", cpu: {pressure: off}}}
          objectives: {latency: {shop/web: off}}
    """)

    objects = by_identity(helm("template", tmp_path))

    policy, pod = policy_of(objects), pod_spec(objects["Deployment", NAMESPACE, "bayplan-descheduler"])
    assert {"tooManyRestarts", "memory"}.isdisjoint(rule.name for rule in rules_for(policy))
    assert ([*policy.signals.resources], policy.signals.resources["cpu"].pressure) == (["cpu", "memory"], None)
    assert (policy.objectives.latency, pod["containers"][0]["resources"]["limits"]) == ({}, {})


def test_argo_cd_gets_the_check_and_can_do_without_every_hook():
    def hooks(*flags, **values):
        objects = by_identity(helm("template", CHART, "--kube-version=1.37.2", *flags, values=EVERYTHING | values))
        return {key for key, raw in objects.items() if "helm.sh/hook" in raw["metadata"].get("annotations", {})}

    as_argo_cd = "--api-versions=apps/v1/Deployment"
    assert CHECK not in hooks()
    assert hooks(as_argo_cd, hooks={"cleanUp": False}) == {CHECK, ("ConfigMap", *CHECK[1:])}
    assert hooks(as_argo_cd, hooks={"cleanUp": False, "checkPolicy": False}) == set()


def test_pods_and_hooks_keep_to_their_platform_and_the_check_has_no_credentials():
    secrets = {"extraEnv": [{"name": "secret"}], "extraVolumes": [{"name": "secret"}]}
    objects = render(**EVERYTHING, **secrets, image={"architecture": "arm64"}, hooks={"checkPolicy": True})

    pods = {key: pod_spec(raw) for key, raw in objects.items() if key[0] in {"Job", "Deployment"}}
    for pod in pods.values():
        assert pod["nodeSelector"] == {"kubernetes.io/os": "linux", "kubernetes.io/arch": "arm64"}
    assert pods[CHECK]["automountServiceAccountToken"] is False
    assert "secret" not in str(pods[CHECK])
