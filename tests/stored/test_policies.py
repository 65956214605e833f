"""A policy that a release wrote or printed loads, or its error names a remedy that works."""

import json
from pathlib import Path

import pytest
import yaml

from policies.model.document import PolicyErrors
from policies.model.loading import load, load_preset
from policies.model.presets import DEFAULT_PRESET, preset_names
from policies.model.removed import REMOVED_PRESETS
from tests.stored import reports, running
from tests.stored.running import INPUTS, saved_preset


def policy_in(text):
    return load(text.replace("PORT", "9090"), file="policy.yaml").policy


def error_of(text):
    with pytest.raises(PolicyErrors) as raised:
        policy_in(text)
    return str(raised.value)


@pytest.mark.parametrize("name", [*REMOVED_PRESETS, "paper"])
def test_a_saved_preset_is_a_whole_policy_that_acts_nowhere(name):
    text = saved_preset(name)

    loaded = load(text, file="policy.yaml")

    assert (loaded.preset, loaded.broken, loaded.policy.acts) == (None, (), False)
    assert loaded.policy.signals.resources.keys() == yaml.safe_load(text)["signals"].get("resources", {}).keys()


@pytest.mark.parametrize("name", REMOVED_PRESETS)
def test_a_saved_preset_acts_once_a_list_replaces_its_mode(name):
    listed = f"{saved_preset(name)}enforce: [shop]\n"
    without_mode = listed.replace("  mode: observe  # decide", "  # decide")

    assert "eviction.mode: was removed: delete this line" in error_of(listed)
    assert [policy_in(without_mode).acts_in(namespace) for namespace in ("shop", "blog")] == [True, False]


def test_the_saved_default_preset_must_name_itself_as_its_base():
    text = saved_preset(DEFAULT_PRESET)

    assert f"write `preset: {DEFAULT_PRESET}`" in error_of(text)
    followed = text.replace("\npreset: recommended ", f"\npreset: {DEFAULT_PRESET} ")
    assert policy_in(followed) == load_preset(DEFAULT_PRESET).policy


def test_every_preset_is_saved():
    saved = {path.stem for path in (INPUTS / "presets-92ad70f0").iterdir()}

    assert saved >= {*REMOVED_PRESETS, *preset_names()}


def test_an_effective_policy_keeps_its_list_and_loses_only_removed_keys():
    loaded = load((INPUTS / "effective-92ad70f0.yaml").read_text(), file="policy.yaml")

    assert loaded.policy.enforce == ("shop",)
    assert {warning.path for warning in loaded.warnings} == {
        "adaptToSingleRuns",
        "eviction.mode",
        "plan.alsoFor",
        "rules.expectedOverload.swaps",
        "signals.countUnmeasurableNodes",
        "signals.estimatePressure",
        "steering.sampleNodes",
    }


@pytest.mark.parametrize(("relief", "says"), [("false", "no longer trade places"), ("true", "changes nothing here")])
def test_a_policy_that_swapped_pods_learns_whether_they_still_trade_places(relief, says):
    text = (INPUTS / "effective-92ad70f0.yaml").read_text().replace("  relief: false", f"  relief: {relief}")

    warnings = {warning.path: warning.message for warning in load(text, file="policy.yaml").warnings}

    assert says in warnings["rules.expectedOverload.swaps"]


@pytest.mark.parametrize("rule", ["expectedOverload: {", "hot: {type: expectedOverload, "])
def test_pods_that_were_not_to_be_swapped_trade_places_only_once_the_user_agrees(rule):
    text = f"preset: {DEFAULT_PRESET}\nrules: {{{rule}swaps: false}}}}\n"

    assert "write `plan: {relief: false}`" in error_of(text)
    assert not policy_in(text + "plan: {relief: false}").plan.relief
    assert policy_in(text.replace("false", "true")).plan.relief


def test_an_imported_policy_becomes_a_patch_of_its_saved_preset():
    text = (INPUTS / "imported-92ad70f0.yaml").read_text()
    patch = text.replace("kind: Policy\npreset: metrics-server\n", "kind: PolicyPatch\n")

    policy = policy_in(f"{saved_preset('metrics-server')}---\n{patch}")

    assert "`bayplan policy check FILE --effective`" in error_of(text)
    assert (policy.signals.source, policy.signals.resources["cpu"].full) == ("metrics-server", 0.85)
    assert (policy.eviction.min_ready_replicas, policy.signals.measures_pod_cpu, policy.acts) == (1, True, False)


def test_a_short_policy_loads_after_each_remedy_is_followed():
    text = (INPUTS / "short-policy.yaml").read_text()
    renamed = text.replace("preset: recommended\n", f"preset: {DEFAULT_PRESET}\n")
    listed = renamed.replace("eviction: {mode: enforce}", "enforce: [shop]")

    assert error_of(text).startswith("policy.yaml:1: preset: the preset recommended was removed")
    assert "list in `enforce` the namespaces" in error_of(renamed)
    assert policy_in(listed).acts_in("shop")


@pytest.fixture
def outdated(tmp_path):
    """A cluster of 0.3.0 whose ConfigMap names a removed preset. `dump.yaml` has its objects."""
    with running.surroundings(tmp_path) as cluster:
        objects = [*yaml.safe_load_all(Path("cluster-92ad70f0.yaml").read_text())]
        installed = reports.installation("imported-92ad70f0.yaml")
        Path("dump.yaml").write_text(yaml.safe_dump_all([*objects, *installed]))
        with running.as_saved(cluster, "cluster-92ad70f0.yaml", at=reports.WAITS_AT):
            cluster.server.put(*installed)
            yield


@pytest.mark.usefixtures("outdated")
@pytest.mark.parametrize("source", ["", "--snapshot dump.yaml"], ids=["live", "dump"])
def test_a_cluster_with_an_outdated_policy_is_explained_under_another(source):
    result = running.run(f"explain workload shop/web {source} --policy policy-92ad70f0.yaml -o json")

    assert result.exit_code == 0, result.output
    assert len(json.loads(result.stdout)["pods"]) == 2


@pytest.mark.usefixtures("outdated")
def test_explain_gives_the_remedy_for_the_installed_policy():
    result = running.run("explain workload shop/web")

    assert result.exit_code != 0
    assert "the preset metrics-server was removed" in result.output
