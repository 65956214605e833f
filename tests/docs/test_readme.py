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
    commands = re.findall(r"^    (make [\w-]+)", section("Try it"), flags=re.MULTILINE)

    assert commands == ["make demo", "make test"]


def test_every_make_target_that_a_page_names_exists() -> None:
    targets = set(re.findall(r"^([a-z0-9-]+):", (ROOT / "Makefile").read_text(), flags=re.MULTILINE))
    pages = [README, *(page.read_text() for page in ROOT.glob("docs/**/*.md"))]

    named = {name for page in pages for name in re.findall(r"(?:`|^ {4})make ([a-z0-9-]+)", page, flags=re.MULTILINE)}

    assert {"demo-cluster", "test", "e2e"} <= named <= targets


def test_commands_and_kinds_exist():
    plurals = {name for file in DEPLOY.rglob("*.yaml") for name in re.findall(r"plural: (\w+)", file.read_text())}

    assert {"placementplans"} < set(re.findall(r"bayplan-system get (\w+)", README)) <= plurals
    assert {"assess"} < set(re.findall(r"(?m)(?:`|^ {4})bayplan ([\w-]+)", README)) <= set(COMMANDS)


def test_third_command_adds_only_the_list():
    assess, install, enforce = quick_start()

    assert assess.startswith("bayplan assess --write-values values.yaml ")
    assert (
        enforce == install.replace("install", "upgrade").replace(" --create-namespace", "") + " --set 'enforce={shop}'"
    )


def test_schedulers_lines_are_those_that_are_shipped_and_that_assess_prints():
    shown = yaml.safe_load(readme_yaml("KubeSchedulerConfiguration"))
    shipped = yaml.safe_load((DEPLOY / "overlays/control-plane-host/scheduler-configuration.yaml").read_text())

    assert shown == yaml.safe_load(CONFIGURATION)
    assert shown.pop("clientConnection").items() <= shipped["clientConnection"].items()
    assert shown == {key: shipped[key] for key in shown}


def test_policy_has_five_lines_and_each_changes_the_preset():
    preset, *others = lines = readme_yaml("preset: ").splitlines()

    hashes = {load(f"{preset}\n{line}", file="policy.yaml").hash for line in ("", *others)}

    assert (preset, len(lines), len(hashes)) == ("preset: recommended-v2", 5, 5)
    assert not load("\n".join(lines), file="policy.yaml").warnings


def column(text, heading, row=None):
    """Return the cells below a heading in a text's first table; with `row`, only of the rows that have that cell."""
    lines = re.search(r"(?m)(^\|.*\n)+", text)[0].splitlines()
    head, _, *rows = ([cell.strip(" *") for cell in line.split("|")] for line in lines)
    return [cells[head.index(heading)] for cells in rows if row is None or row in cells]


def percent_less(text, heading, before, after):
    pairs = zip(column(text, heading, before), column(text, heading, after), strict=True)
    return sorted(round(100 * (1 - float(new) / float(old))) for old, new in pairs)


def seated(text):
    return [sum(int(cell.split(" of ")[side]) for cell in column(text, "seated")) for side in (0, 1)]


def downtime(text):
    cells = (column(text, heading, "gap of those that can surge")[0] for heading in ("with Bayplan", "alone"))
    held, alone = (int(cell.removesuffix(" s").replace(",", "")) for cell in cells)
    return [held, round(alone / 60)]


def saved_nodes(text):
    least, *_, most = percent_less(text, "node-hours", "autoscaler alone", "`recommended-v2`")
    return [least, most]


# By link text: the headline's figures, from the linked section.
HEADLINES = {
    "Objectives": lambda text: percent_less(text, "missed time, %", "stock", "Bayplan with objectives"),
    "Plans": seated,
    "Overload": lambda text: percent_less(text, "overloaded time, %", "stock", "Bayplan without objectives"),
    "Drains": downtime,
    "Fewer nodes": saved_nodes,
}


@pytest.mark.parametrize("name", HEADLINES)
def test_headline_has_the_figures_of_its_page(name):
    page, anchor, told = re.search(rf"\* \[{name}\]\((.+?)#(.+?)\)(.*)", README).groups()

    _, text = re.split(rf"(?im)^#+ {anchor.replace('-', ' ')}$", (ROOT / page).read_text())

    assert re.findall(r"\d+(?:[.,]\d+)*", told) == [*map(str, HEADLINES[name](text))]


def test_every_headline_is_checked():
    assert re.findall(r"(?m)^\* \[?([\w ]*)", section("What it gains")) == list(HEADLINES)


def test_readme_is_short():
    assert len(README.split()) <= 1400
