"""The lists `enforce` and `drains.enforce`: what they mean, and what is refused."""

import pytest

from policies.model.document import PolicyErrors
from policies.model.loading import dump, load
from policies.model.presets import preset_names

NAMESPACES = ("shop", "search", "kube-system", "metrics")
PROMETHEUS = "signals: {prometheus: {url: 'http://prometheus.metrics.svc:9090'}}"


def loaded(*lines, preset="recommended-v2"):
    return load("\n".join((f"preset: {preset}", *lines)), file="policy.yaml")


@pytest.mark.parametrize(
    ("written", "of_drains", "acts", "holds"),
    [
        ("", "null", "", ""),
        ("enforce: []", "null", "", ""),
        ("enforce: [shop]", "null", "shop", "shop"),
        ("enforce: [shop]\n---\nkind: PolicyPatch\nenforce: {add: [search]}", "null", "shop search", "shop search"),
        ("enforce: ['*']", "null", "shop search", "shop search"),
        ("enforce: ['*']\nscope: {namespaces: {include: [shop]}}", "null", "shop", "shop"),
        ("enforce: []", "['*']", "", "shop search"),
        ("enforce: [shop]", "[kube-system]", "shop", "shop kube-system"),
        ("", "[search]", "", "search"),
    ],
)
def test_where_pods_move_and_drains_are_held(written, of_drains, acts, holds):
    first = loaded(PROMETHEUS, f"drains: {{enabled: true, enforce: {of_drains}}}", written)

    assert [*filter(first.policy.acts_in, NAMESPACES)] == acts.split()
    assert [*filter(first.policy.holds_drains_in, NAMESPACES)] == holds.split()
    assert first.policy.moves_pods == bool(acts)
    assert load(dump(first.policy), file="effective.yaml").hash == first.hash


@pytest.mark.parametrize("preset", preset_names())
def test_no_preset_holds_the_list_back_or_consolidates_by_it(preset):
    policy = loaded("enforce: [shop]", preset=preset).policy

    assert (policy.acts_in("shop"), policy.carries_out_plans, policy.consolidates) == (True, True, False)


def test_plans_can_be_held_back_with_a_warning():
    found = loaded("enforce: [shop]", "plan: {mode: observe}")

    assert not found.policy.carries_out_plans
    assert [(one.path, one.line) for one in found.warnings if "overrides" in one.message] == [("plan.mode", 3)]


@pytest.mark.parametrize(
    ("written", "error"),
    [
        ("enforce: [kube-system]", "is in eviction.protectedNamespaces"),
        ("enforce: [a]\nscope: {namespaces: {exclude: [a]}}", "is in scope.namespaces.exclude"),
        ("enforce: [a]\nscope: {namespaces: {include: [b]}}", "is not in scope.namespaces.include"),
        ("enforce: [metrics]", "hosts the Service in signals.prometheus.url"),
        ("enforce: ['team-*']\ndrains: {enforce: [a]}", "invalid namespace"),
        ("enforce: []\ndrains: {enforce: [bayplan-system]}", "Bayplan's own namespace"),
    ],
)
def test_a_name_that_could_have_no_effect_is_one_error(written, error):
    with pytest.raises(PolicyErrors, match=error) as raised:
        loaded(PROMETHEUS, written)

    assert len(raised.value.problems) == 1


@pytest.mark.parametrize(
    ("written", "form"),
    [
        ("enforce: [*]", '["*"]'),
        ("enforce: {*}", '["*"]'),
        ("drains:\n  enforce:\n  - *\n", '["*"]'),
        ("enforce: {shop,search}", '["shop", "search"]'),
        ("enforce: shop, search", '["shop", "search"]'),
        ('enforce: "{shop}"', '["shop"]'),
        ("enforce: {}", "[]"),
        ("enforce: off", "[]"),
        ("eviction: {protectedNamespaces: {007}}", '["007"]'),
        ("scope: {namespaces: {include: shop}}", '["shop"]'),
    ],
)
def test_list_in_another_spelling_gets_one_error_with_the_right_form(written, form):
    with pytest.raises(PolicyErrors) as refusal:
        loaded(written)

    (problem,) = refusal.value.problems
    assert problem.message.endswith(f" {form}")


@pytest.mark.parametrize("name", ["007", "010", "1e3", "null", "true", "1" * 25])
def test_name_that_yaml_reads_as_another_type_needs_quotes(name):
    with pytest.raises(PolicyErrors, match=r"enforce\[0\]: expected a string \(quote it"):
        loaded(f"enforce: [{name}]")

    assert loaded(f"enforce: ['{name}']").policy.enforce == (name,)
