"""The chart grants rights in the namespaces that were typed, or says how to write them."""

import re

import pytest

from tests.e2e.charts import CHART, by_identity, helm, installed_policy
from tests.manifests import NAMESPACE

ODD_NAMES = ["007", "089", "0x10", "1e3", "2024", "2024-01-01", "no", "null", "on", "y", "1" * 25]


@pytest.fixture
def render(tmp_path):
    """Return a function that renders the chart with the text of a values file."""

    def render_with(values, *flags):
        file = tmp_path / "values.yaml"
        file.write_text(f"preset: recommended-v2\n{values}\n")
        return by_identity(helm("template", "bayplan", CHART, "--kube-version=v1.37.2", f"--values={file}", *flags))

    return render_with


def assert_acts_in(objects, names):
    granted = [namespace for kind, namespace, name in objects if (kind, name) == ("Role", "bayplan-evictions")]
    assert sorted(granted) == sorted(set(names) - {"*"})
    assert list(installed_policy(objects).policy.enforce) == names


@pytest.mark.parametrize(
    ("typed", "names"),
    [
        ("shop", ["shop"]),
        ("shop,search", ["shop", "search"]),
        ('"{shop, search}"', ["shop", "search"]),
        ('"{*}"', ["*"]),
        (str(ODD_NAMES), ODD_NAMES),
    ],
)
def test_values_file_grants_the_typed_names(render, typed, names):
    assert_acts_in(render(f"enforce: {typed}"), names)


def test_set_grants_the_typed_names(render):
    names = [name for name in ODD_NAMES if name != "null"]

    assert_acts_in(render("", f"--set=enforce={{{','.join(names)}}}"), names)


@pytest.mark.parametrize(
    ("values", "form"),
    [
        ("enforce: {shop,search}", 'enforce: ["search", "shop"]'),
        ("enforce: {shop}", 'enforce: ["shop"]'),
        ("enforce: {}", "enforce: []"),
        ("enforce: {007}", 'enforce: ["NAME"]'),
        ('drains: {enforce: {"*"}}', 'drains: {enforce: ["*"]}'),
        ("policy: {enforce: {shop}}", 'policy: {enforce: ["shop"]}'),
        ("policyText: 'enforce: [*]'", 'enforce: ["*"]'),
    ],
)
def test_refusal_shows_the_right_form(render, values, form):
    with pytest.raises(RuntimeError, match=re.escape(form)):
        render(values)


@pytest.mark.parametrize(
    "values",
    [
        *(f"enforce: [shop, {name}]" for name in ("007", "0x10", "1e3", "1_000", "no", "null", "1" * 25)),
        "enforce: 010",
        "enforce: {add: [007]}",
        "drains: {enforce: [007]}",
        "policy: {enforce: [y]}",
        "policy: {drains: {enforce: [007]}}",
        "policyText: 'scope: {namespaces: {include: [007]}}'",
        "policyText: 'scope: {namespaces: {exclude: [true]}}'",
        "policyText: 'eviction: {protectedNamespaces: {add: [010]}}'",
    ],
)
def test_name_that_helm_may_have_changed_is_refused(render, values):
    with pytest.raises(RuntimeError, match=r"Helm reads a name as \S+; put it in quotes"):
        render(values)


@pytest.mark.parametrize(
    "policy",
    ["scope: {namespaces: {include: [007]}}", "eviction: {protectedNamespaces: [no]}", "objectives: {namespaces: [7]}"],
)
def test_schema_refuses_such_a_name_in_the_policys_other_lists(render, policy):
    with pytest.raises(RuntimeError, match=r"at '/policy/\S+/0': got (number|boolean), want string"):
        render(f"policy: {{{policy}}}")


@pytest.mark.parametrize("typed", [" [no,on, y, 0x10]", "\r\n- no\r\n- on  # Ontario\r\n- y\r\n- 0x10\r\n"])
def test_chart_reads_a_policys_names_as_the_services_do(render, tmp_path, typed):
    policy = tmp_path / "policy.yaml"
    policy.write_text(f"preset: recommended-v2\neviction: {{protectedNamespaces: [off]}}\nenforce:{typed}")

    objects = render("", f"--set-file=policyText={policy}")

    assert_acts_in(objects, ["no", "on", "y", "0x10"])
    assert '"off"' in str(objects["ValidatingAdmissionPolicy", None, "bayplan-reach"]["spec"]["variables"])


@pytest.mark.parametrize("layout", ["webhook", "control-plane-host", "base"])
def test_under_argo_cd_only_roles_depend_on_a_listed_namespace(render, layout):
    """Argo CD applies a whole wave even if a part fails, but starts no later wave and no hook after it."""
    values = f"layout: {layout}\nenforce: [shop]\nhooks: {{cleanUp: false}}"

    objects = render(values, "--api-versions=apps/v1/Deployment")

    assert {kind for kind, namespace, _ in objects if namespace == "shop"} == {"Role", "RoleBinding"}
    assert "Namespace" not in {kind for kind, _, _ in objects}
    for (_, namespace, _), raw in objects.items():
        annotations = raw["metadata"].get("annotations", {})
        events = set(annotations.get("helm.sh/hook", "").split(","))
        assert annotations.get("argocd.argoproj.io/sync-wave") in ({None} if namespace == "shop" else {None, "-1"})
        assert not events & {"post-install", "post-upgrade"}
        assert events == {""} or namespace in {None, NAMESPACE}
