"""Each recipe of chart values changes only what it is for."""

import re
import subprocess

import pytest
from click.testing import CliRunner

from bayplan.cli import main
from policies.model.loading import load_preset
from policies.rules.registry import rules_for
from tests.e2e.charts import CHART, by_identity, helm, installed_policy
from tests.samples import samples_in

CLOUDS = ["azure", "google"]
COUNTED = {"llc", "memory-bandwidth"}


def policy_of(sets, *recipes):
    files = [f"--values={CHART.parent}/recipes/{name}.yaml" for name in recipes]
    text = helm("template", "bayplan", CHART, "--kube-version=v1.37.2", f"--set={sets}", *files)
    return installed_policy(by_identity(text)).policy


@pytest.mark.parametrize("cloud", CLOUDS)
@pytest.mark.parametrize(
    "sets", ["layout=descheduler", "preset=paper", "policy.signals.source=metrics-server", "kubelets=verified"]
)
def test_a_recipe_only_says_where_prometheus_is(cloud, sets):
    without = policy_of(sets).model_dump()
    with_recipe = policy_of(sets, f"{cloud}-prometheus").model_dump()

    assert with_recipe["signals"].pop("prometheus") != without["signals"].pop("prometheus")
    assert with_recipe == without


@pytest.mark.parametrize("cloud", CLOUDS)
def test_the_default_series_give_the_load_whatever_assess_chose(cloud):
    sets = "preset=recommended-v2,layout=webhook,kubelets=verified"

    signals = policy_of(sets, f"{cloud}-prometheus", f"{cloud}-default-series").signals

    assert (signals.source, signals.resources["cpu"].full) == ("prometheus", 0.85)


def test_hardware_counters_add_the_papers_two_resources_to_the_preset():
    without = policy_of("").model_dump()
    paper = load_preset("paper").policy.signals.resources

    policy = policy_of("", "hardware-counters")

    assert policy.model_dump(exclude={"signals": {"resources": COUNTED}}) == without
    # The recipe also has a query that tells heavy workloads from light ones.
    assert all(policy.signals.resources[name].model_copy(update={"workload": None}) == paper[name] for name in COUNTED)
    assert policy.signals.resources["memory-bandwidth"].workload
    assert policy_of("kubelets=verified", "hardware-counters").signals.resources == policy.signals.resources


def test_the_printed_command_puts_an_imported_policy_into_the_values(tmp_path):
    page = (CHART.parents[1] / "docs/tasks/migrate-from-descheduler.md").read_text()
    old_values = tmp_path / "old-values.yaml"
    old_values.write_text(re.search(r"(?s)```yaml\n(.*?)```", page)[1])
    imported = CliRunner().invoke(main, ["policy", "import", str(old_values)])
    (append,) = [sample.command for sample in samples_in(page) if "policyText" in sample.command]
    values = tmp_path / "values.yaml"
    values.write_text("preset: recommended-v2\nlayout: descheduler\nenforce: []\n")
    (tmp_path / "policy.yaml").write_text(imported.stdout)

    def installed():
        text = helm("template", "bayplan", CHART, "--kube-version=v1.37.2", f"--values={values}")
        return installed_policy(by_identity(text)).policy

    subprocess.run(["bash", "-c", append], cwd=tmp_path, check=True)  # noqa: S607
    observing = installed()
    values.write_text(values.read_text().replace("enforce: []", "enforce: [shop]", 1))
    acting = installed()

    assert append.replace("policy.yaml", "FILE") in imported.stderr
    assert (observing.mode, acting.mode) == ("observe", "enforce")
    assert [rule.name for rule in rules_for(acting)] == ["tooManyRestarts"]
