"""The chart reads the lists `enforce` and `drains.enforce` as the services do."""

import json
import re
import shutil

import pytest

from policies.model.document import PolicyErrors
from policies.model.loading import load
from tests.e2e.charts import CHART, by_identity, helm, installed_policy
from tests.manifests import NAMESPACE
from tests.rights_page import granted


@pytest.fixture(scope="module")
def chart(tmp_path_factory):
    """Return a copy of the chart that also prints the policy from which it derives rights."""
    copy = shutil.copytree(CHART, tmp_path_factory.mktemp("enforce") / "chart")
    (copy / "templates/effective.yaml").write_text(
        "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: effective}\n"
        'data: {text: {{ include "bayplan.effectivePolicy" . | toJson }} }'
    )
    return copy


def rendered(chart, sets, *flags, values=None):
    flags = ("--kube-version=v1.37.2", f"--set={sets}", *flags)
    return by_identity(helm("template", "bayplan", chart, *flags, values=values))


@pytest.mark.parametrize(
    ("sets", "values", "names", "mode"),
    [
        ("enforce={}", {"enforce": ["shop"]}, [], "observe"),
        ("", {}, [], "observe"),
        ("enforce=[]", {"policy": {"enforce": ["shop"]}}, [], "observe"),
        ("enforce={}", {"policyText": "preset: recommended-v2\nenforce: [shop]"}, [], "observe"),
        ("policy.enforce={shop}", {}, ["shop"], "enforce"),
        ("drains.enforce={shop}", {}, [], "enforce"),
        ("policy.enforce={}", {}, [], "observe"),
        ("enforce=shop,preset=paper", {}, ["shop"], "enforce"),
        ('enforce=["*"],policy.plan.mode=observe', {}, ["*"], "enforce"),
        ("enforce={shop, search,2024,007}", {}, ["shop", "search", "2024", "007"], "enforce"),
        ("", {"enforce": ["20240101"]}, ["20240101"], "enforce"),
        ("enforce={},drains.enforce={*,kube-system}", {}, [], "enforce"),
        ("enforce.add={search}", {"policyText": "preset: paper\nenforce: [shop]"}, ["shop", "search"], "enforce"),
        ("", {"policyText": "preset: recommended-v2\nenforce: ['2024']"}, ["2024"], "enforce"),
    ],
)
def test_chart_and_services_agree_on_lists(chart, sets, values, names, mode):
    objects = rendered(chart, sets, values=values)

    seen, policy = json.loads(objects["ConfigMap", None, "effective"]["data"]["text"]), installed_policy(objects).policy
    assert seen["enforce"] == [*policy.enforce] == names
    assert seen["drains"]["enforce"] == [*policy.drains.enforce]
    assert policy.mode == mode
    assert seen["plan"]["mode"] == policy.plan.mode
    assert seen["signals"]["prometheus"]["url"] == policy.signals.prometheus.url


@pytest.mark.parametrize(
    ("sets", "message"),
    [
        ("policyText=enforce: [2024]", "reads a name as 2024; put it in quotes"),
        ("policyText=enforce: shop", "expected a list such as"),
        ("enforce=true", "enforce: Helm reads a name as true; put it in quotes"),
        ("enforce={kube-system}", "kube-system is in policy.eviction.protectedNamespaces"),
        ("enforce={pay},policy.scope.namespaces.include={shop}", "pay is not in policy.scope.namespaces.include"),
        ("enforce={},drains.enforce={bayplan-system}", "Bayplan's own namespace"),
        ("enforce={},drains.enforce={shop},descheduler.kind=CronJob", "drains.enforce needs a descheduler that keeps"),
        ("drains.enabled=true,descheduler.kind=CronJob", "drains.enabled needs a descheduler that keeps"),
    ],
)
def test_values_that_could_not_work_are_refused_without_the_hook(sets, message):
    with pytest.raises(RuntimeError, match=message):
        rendered(CHART, sets)


@pytest.mark.parametrize("names", ["", "shop"])
def test_argo_cd_empties_the_list_without_the_hook(names):
    objects = rendered(CHART, f"enforce={{{names}}}", "--api-versions=apps/v1/Deployment")

    assert (("Job", NAMESPACE, "bayplan-check-policy") in objects) == bool(names)


@pytest.mark.parametrize(
    ("values", "advice"),
    [
        ({"drains": {"enforce": {"shop": None}}}, 'a values file, write drains: {enforce: ["shop"]}'),
        ({"policy": {"enforce": {"shop": None}}}, 'a values file, write policy: {enforce: ["shop"]}'),
        ({"policyText": "enforce: {shop,search}"}, 'policyText, write enforce: ["search", "shop"]'),
        ({"policyText": "enforce: []\ndrains: {enforce: {shop}}"}, 'policyText, write drains: {enforce: ["shop"]}'),
        ({"policyText": "enforce: []\ndrains: {enforce: shop}"}, "drains.enforce: expected a list such as"),
    ],
)
def test_a_list_in_another_form_is_shown_in_its_own_place(values, advice):
    with pytest.raises(RuntimeError, match=re.escape(advice)):
        rendered(CHART, "", values=values)


@pytest.mark.parametrize(
    ("text", "listed"),
    [
        ("Enforce: ['*']\neviction: {enforce: ['*'], mod: enforce}", set()),
        ("enforce: ['']\ndrains: {enforce: ['']}", set()),
        ("enforce: [['*']]", set()),
        ("enforce: {add: '*'}", set()),
        ("scope: {namespaces: {include: ['*', '']}}\nplan: {nominate: 'no'}", set()),
        ("enforce: [shop, '']\nscope: {namespaces: {include: [shop, '']}}", {"shop"}),
        ("enforce: [shop]\nscope: {namespaces: {include: blog}}", {"shop"}),
        ("enforce: [shop]\ndrains: '*'", {"shop"}),
        ("enforce: ['*']\neviction: {protectedNamespaces: ''}\nscope: {namespaces: {exclude: ''}}", {"*"}),
        (
            "enforce: ['*']\neviction: {protectedNamespaces: 'a,kube-system'}\nscope: {namespaces: {exclude: []}}",
            {"*"},
        ),
    ],
)
def test_invalid_policy_that_no_hook_checks_gets_no_more_rights_than_its_list_says(text, listed):
    text = f"preset: recommended-v2\n{text}"
    with pytest.raises(PolicyErrors):
        load(text, file="policy.yaml")

    try:
        objects = rendered(CHART, "", "--no-hooks", values={"policyText": text})
    except RuntimeError:
        return  # a refusal grants nothing

    rights = granted([*objects.values()])["bayplan-descheduler"]
    evicts_in = {"*" if where == "cluster" else where for resource, _, where in rights if resource == "pods/eviction"}
    variables = objects["ValidatingAdmissionPolicy", None, "bayplan-reach"]["spec"]["variables"]
    expressions = {one["name"]: one["expression"] for one in variables}
    assert evicts_in | {*json.loads(expressions["enforced"]), *json.loads(expressions["drained"])} <= listed
    assert {"kube-system", NAMESPACE} <= {*json.loads(expressions["protected"])}
