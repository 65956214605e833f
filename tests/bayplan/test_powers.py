"""What a policy lets act, as `bayplan policy check` says it."""

import json

import pytest
from click.testing import CliRunner

from bayplan.cli import main
from bayplan.powers import describe_lists, powers_of
from policies.model.loading import load
from policies.plans.purposes.registry import enabled_purposes

ENFORCING = 'preset: recommended-v2\nenforce: ["*"]\n'


def check(tmp_path, text, *options):
    (tmp_path / "policy.yaml").write_text(text)
    return CliRunner().invoke(main, ["policy", "check", str(tmp_path / "policy.yaml"), *options]).stdout


def modes(text):
    return {one["name"]: one["mode"] for one in powers_of(load(text, file="p").policy)["powers"]}


def test_a_star_is_said_to_reach_every_namespace(tmp_path):
    text = " ".join(check(tmp_path, ENFORCING).split())

    assert "What may act, in every namespace in scope that is not protected" in text
    assert "expectedOverload, memory, objectives, soft-slo: pods of bayplan-scheduler and of enrolled" in text
    assert "topologySpread: pods of any scheduler" in text
    assert "plans enforce plan.relief, plan.trigger" in text
    assert "off consolidation permissions needed evict pods, patch pods, delete pods cluster-wide" in text


def test_a_namespace_beside_a_star_does_not_read_as_an_example_of_it():
    text = describe_lists({"enforce": [], "drains": ["*", "kube-system"]})

    assert "that is not protected, and in kube-system;" in text


def test_the_summary_gives_the_threshold_of_the_filter_as_a_load(tmp_path):
    text = check(tmp_path, ENFORCING + "buoyancy: {filterBelow: 0.2}")

    (row,) = (line for line in text.splitlines() if "nodes filtered out" in line)
    assert "above 80% load" in row


def test_a_list_of_namespaces_narrows_the_rights_over_pods_but_not_over_nodes(tmp_path):
    text = ENFORCING + "scope: {namespaces: {include: [shop]}}\nplan: {consolidation: {mode: enforce}}"

    assert "delete pods in shop; patch nodes cluster-wide" in check(tmp_path, text)
    assert json.loads(check(tmp_path, text, "-ojson"))["mayAct"]["namespaces"]["include"] == ["shop"]


def test_relief_is_not_named_if_no_load_is_measured(tmp_path):
    text = check(tmp_path, ENFORCING + "signals: {source: none}")

    assert "plan.trigger" in text
    assert "plan.relief" not in text


def test_the_descheduler_alone_only_repairs_and_cleans_up():
    text = "apiVersion: bayplan.dev/v1alpha1\nkind: Policy\nsignals: {source: none}\n"
    text += "rules: {nodeTaints: {}, failedPods: {}}"

    acting = {name: mode for name, mode in modes(text).items() if mode != "off"}

    assert acting == {"repairs": "observe", "clean-ups": "observe"}


@pytest.mark.parametrize("enforce", ["[]", "[shop]"])
@pytest.mark.parametrize(
    "plan",
    [
        "trigger: stable-queue",
        "trigger: stable-queue, mode: observe",
        "trigger: off, relief: true",
        "trigger: off, violations: true, mode: observe",
        "consolidation: {mode: enforce}",
    ],
)
def test_plans_are_said_to_be_enforced_exactly_if_the_planner_carries_them_out(enforce, plan):
    text = f"preset: recommended-v2\nenforce: {enforce}\nplan: {{{plan}}}"
    policy = load(text, file="p").policy

    said = [one for name, one in modes(text).items() if name in {"plans", "consolidation"} and one != "off"]

    assert {mode == "enforce" for mode in said} == {purpose.is_enforced(policy) for purpose in enabled_purposes(policy)}
