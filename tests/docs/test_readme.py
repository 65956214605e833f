"""README.md has the repository's real versions, commands and settings, and the figures of the pages that it links."""

import re
from pathlib import Path

import pytest
import yaml

from bayplan.assess.own_scheduler import CONFIGURATION
from bayplan.cli import COMMANDS
from controlplane.autoscaler import software
from policies.model.loading import load
from tests.manifests import DEPLOY
from tests.nodes.guide import quick_start, readme_yaml

ROOT = Path(__file__).parents[2]
README = (ROOT / "README.md").read_text()
MODULES = ROOT / "tools" / "controlplane" / "binaries"


def required(file: Path, module: str) -> str:
    """Return the version of a module in a go.mod."""
    (version,) = re.findall(rf"^\s*(?:require )?{re.escape(module)} v(\S+)", file.read_text(), flags=re.MULTILINE)
    return str(version)


def section(heading: str) -> str:
    """Return the text under a heading."""
    return README.partition(f"## {heading}\n")[2].partition("\n## ")[0]


@pytest.mark.parametrize(
    ("name", "file", "module"),
    [
        ("Kubernetes", MODULES / "go.mod", "k8s.io/kubernetes"),
        ("etcd", MODULES / "go.mod", "go.etcd.io/etcd/server/v3"),
        ("KWOK", MODULES / "kwok" / "go.mod", "sigs.k8s.io/kwok"),
    ],
)
def test_tested_versions_are_those_that_are_built(name: str, file: Path, module: str) -> None:
    assert f"{name} {required(file, module)}" in section("Tested versions")


def test_cluster_autoscaler_is_the_one_that_is_built() -> None:
    assert f"Cluster Autoscaler {software.VERSION.rpartition('v')[2]}" in section("Tested versions")


def test_go_is_the_one_that_is_needed() -> None:
    (minor,) = re.findall(r"^go (\d+\.\d+)", (MODULES / "go.mod").read_text(), flags=re.MULTILINE)

    assert f"Go {minor} " in README


def test_two_commands_set_up_the_quickest_first() -> None:
    commands = re.findall(r"^\$ (make [\w-]+)", section("Try it"), flags=re.MULTILINE)

    assert commands == ["make demo", "make test"]


def test_every_make_target_that_a_page_names_exists() -> None:
    targets = set(re.findall(r"^([a-z0-9-]+):", (ROOT / "Makefile").read_text(), flags=re.MULTILINE))
    pages = [README, *(page.read_text() for page in ROOT.glob("docs/**/*.md"))]

    named = {name for page in pages for name in re.findall(r"(?:`|^\$ )make ([a-z0-9-]+)", page, flags=re.MULTILINE)}

    assert {"demo-cluster", "test", "e2e"} <= named <= targets


def test_commands_exist():
    assert {"assess"} < set(re.findall(r"(?m)(?:`|^\$ )bayplan ([\w-]+)", README)) <= set(COMMANDS)


def test_upgrade_takes_the_same_values_as_the_installation_and_nothing_else():
    assess, install, upgrade = quick_start()

    assert assess.startswith("bayplan assess --write-values values.yaml ")
    assert upgrade == install.replace("install", "upgrade").replace(" --create-namespace", "")
    assert yaml.safe_load(readme_yaml("enforce: ")) == {"enforce": ["shop"]}


def test_schedulers_lines_are_those_that_are_shipped_and_that_assess_prints():
    shown = yaml.safe_load(readme_yaml("KubeSchedulerConfiguration"))
    shipped = yaml.safe_load((DEPLOY / "recipes/control-plane-host/scheduler-configuration.yaml").read_text())

    assert shown == yaml.safe_load(CONFIGURATION)
    assert shown.pop("clientConnection").items() <= shipped["clientConnection"].items()
    assert shown == {key: shipped[key] for key in shown}


def test_each_line_of_the_policy_changes_the_preset():
    lines = re.findall(r"(?m)^  (.*)", readme_yaml("policy:"))
    preset = "preset: recommended-v2"

    hashes = {load(f"{preset}\n{line}", file="policy.yaml").hash for line in ("", *lines)}

    assert (len(lines), len(hashes)) == (4, 5)
    assert not load("\n".join([preset, *lines]), file="policy.yaml").warnings


def linked_section(page, anchor):
    """Return the text under the heading that a link leads to."""
    heading = anchor.replace("-", " ")
    _, text = re.split(rf"(?im)^#+ {heading}$", (ROOT / page).read_text())
    return text.partition("\n#")[0]


def figures(text):
    return re.findall(r"\d+(?:[.,]\d+)*", text)


def generated(name):
    """Return a function that reads the figures which `make evaluate` writes between two comments."""
    return lambda text: figures(re.search(rf"<!-- {name} -->(.*?)<!-- /{name} -->", text)[1])


def downtime(text):
    """Return the seconds with Bayplan, and the minutes without."""
    row = re.search(r"(?m)^\| downtime, workloads that can run two copies (.*)", text)[1]
    alone, with_bayplan = figures(row.replace(",", ""))
    return [with_bayplan, str(round(int(alone) / 60))]


def beside_karpenter():
    measured = linked_section("docs/measurements/results.md", "consolidation-with-karpenter")
    return re.search(r"(\d+) to (\d+)%", measured).groups()


# By link text: the headline's figures, from the linked section.
HEADLINES = {
    "Overload": lambda text: [*generated("less-overload")(text), re.search(r"peaks at (\d+)% CPU", text)[1]],
    "Pending pods": generated("scheduled"),
    "Drains": downtime,
    "Fewer nodes": lambda text: [*generated("nodes-saved")(text), *beside_karpenter()],
}


@pytest.mark.parametrize("name", HEADLINES)
def test_headline_has_the_figures_of_its_page(name):
    page, anchor, told = re.search(rf"\* \[{name}\]\((.+?)#(.+?)\)(.*)", README).groups()
    without_settings = re.sub("`.*?`", "", told)

    assert figures(without_settings) == HEADLINES[name](linked_section(page, anchor))


def test_readme_leads_with_the_annotation_and_its_cure_on_real_nodes():
    lead = README.partition("\n## ")[0]
    measured = linked_section("docs/measurements/methods.md", "slow-services")
    row = re.search(r"(?m)^\| one of three replicas moves (.*)", measured)[1]
    _, during, after, seconds, failed, *_ = figures(row)

    assert "bayplan.dev/latency=" in lead
    assert f"after {seconds} s. The p99 fell **from {during} to {after} ms**, and no request failed" in lead
    assert failed == "0"


def test_every_headline_is_checked():
    assert re.findall(r"(?m)^\* \[?([\w ]*)", section("What else it gains")) == list(HEADLINES)


def test_outages_in_random_drains_are_those_that_were_measured():
    (told,) = re.findall(r"\d+ of \d+ outages", README)

    assert told in linked_section("docs/measurements/results.md", "random-drains")


def test_cost_of_the_extender_is_that_of_the_file_that_assess_prints():
    measured = linked_section("docs/measurements/speed.md", "what-the-extender-costs")
    rows = re.findall(r"\| (?:50, the default \| none|.*as in the README\*\*) \| (\d+) .*\| ([\d.]+) \|", measured)
    (_, stock_cpu), (rate, cpu) = ([*map(float, row)] for row in rows)

    assert f"{cpu / stock_cpu:.1f} times the CPU time" in README
    assert f"binds about {round(rate, -1):.0f} pods a second" in README


def test_readme_is_short():
    assert len(README.split()) <= 1100
