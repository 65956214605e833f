"""README.md names the versions and commands that the repository really has."""

import re
import subprocess
from pathlib import Path

import pytest
import yaml

from controlplane.autoscaler import software
from descheduler.reporting import decisions
from policies.model.presets import preset_names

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


def test_three_commands_set_up_the_quickest_first() -> None:
    commands = re.findall(r"^    (make [\w-]+)", section("Install, run, test"), flags=re.MULTILINE)

    assert commands == ["make demo", "make demo-cluster", "make test"]


def test_every_make_target_that_a_page_names_exists() -> None:
    targets = set(re.findall(r"^([a-z0-9-]+):", (ROOT / "Makefile").read_text(), flags=re.MULTILINE))
    pages = [README, *(page.read_text() for page in ROOT.glob("docs/**/*.md"))]

    named = {name for page in pages for name in re.findall(r"(?:`|^ {4})make ([a-z0-9-]+)", page, flags=re.MULTILINE)}

    assert {"demo-cluster", "test", "e2e"} <= named <= targets


def test_make_shows_five_everyday_targets_first_and_the_others_in_groups():
    printed = subprocess.check_output(["/usr/bin/env", "make", "--no-print-directory"], cwd=ROOT, text=True)

    first, *others = (re.findall(r"(?m)^  (\S+)", group) for group in printed.split("\n\n"))

    assert first == ["demo", "test", "format", "docs", "e2e"]
    assert 0 < max(map(len, others)) <= 15


def test_quick_start_asks_for_objects_and_events_that_exist() -> None:
    start = section("Operator's quick start")
    plurals = {yaml.safe_load(file.read_text())["spec"]["names"]["plural"] for file in _crds()}

    assert {"evictionrecords", "placementplans"} <= set(re.findall(r"[a-z]+", start))
    assert {"evictionrecords", "placementplans", "deschedulerreports", "planslots"} == plurals
    assert set(re.findall(r"reason=(\w+)", start)) <= set(decisions._EVENT_REASONS.values())


def test_quick_start_enforces_only_in_the_namespace_that_it_labels():
    start = section("Operator's quick start").replace("\\\n", "")
    (labelled,) = re.findall(r"kubectl label namespace (\w+)", start)
    (enforcing,) = [line for line in start.splitlines() if "mode=enforce" in line]

    assert f"--set 'policy.scope.namespaces.include={{{labelled}}}'" in enforcing


_THREE_CELLS = r"\| (\S+) [^|]*" * 3
# By link text: patterns for the linked page, whose groups are the headline's figures in order.
HEADLINES = {
    "Overload": [rf"\| (50) nodes, 2 h \| stock {_THREE_CELLS}.*\n.*\n\|  \| `recommended` {_THREE_CELLS}"],
    "Objectives": [
        r"each 12 hours on (\d+) nodes",
        *(rf"{row} \| 9 \| (\S+) " for row in ("stock", "without objectives", "with objectives")),
        *(rf"{row} objectives \| 9 .* (\S+) \|\n" for row in ("without", "with")),
    ],
    "Slow requests": [
        r"\| stock \| 4 \| (\S+) ",
        r"\| Bayplan \| 4 \| (\S+) .* (\d+) \| \S+ \|\n",
        r"by use \| 4 .* (\d+) \| \S+ \|\n",
    ],
    "Drains": [r"replaces (\d+) nodes", r"can surge \| (\S+) s \| \*\*(\d+) s"],
    "Fewer nodes": [r"\|  \| Bayplan \| (\d+) (?s:.*?)" * 3, r"\| autoscaler alone \| (\d+) (?s:.*?)" * 3],
    "Deployments that may move": [rf"{row}.*\((\d+)%\) \|" for row in ("cluster dumps", "Helm charts")],
    "The extender's cost": [
        r"\| filter, (\S+) nodes \| (\S+) / (\S+) ms",
        r"extender memory \| (\d+) MiB",
        r"CPU time a pod, (\S+) nodes: Bayplan ÷ stock \| (\S+) ",
        r"bind rate, Bayplan ÷ stock \| (\S+) ",
    ],
    "The descheduler's cost": [
        r"descheduler cycle, (\S+) nodes, all moves refused \| (\S+) s",
        r"later cycle with moves \| \d+ moves in (\S+) s",
        r"later cycle with moves \| (\d+) ",
        r"peak, \S+ nodes \| (\d+) MiB",
    ],
}


@pytest.mark.parametrize("item", section("Headline figures").split("\n* ")[1:], ids=lambda item: item[1:].split("]")[0])
def test_headline_names_a_preset_and_has_the_figures_of_its_page(item):
    name, page, text = re.fullmatch(r"\[(.+?)\]\(([^#)]+)[^)]*\)(.*)", item, flags=re.DOTALL).groups()

    found = [re.search(pattern, (ROOT / page).read_text()) for pattern in HEADLINES[name]]

    assert all(found), f"{page} does not support this headline"
    assert re.findall(r"\b\d+(?:[.,]\d+)*", text) == [figure for one in found for figure in one.groups()]
    assert any(f"`{preset}`" in text for preset in preset_names())


def test_readme_is_short():
    assert README.count("\n") <= 130


def test_every_headline_is_in_the_readme():
    assert re.findall(r"^\* \[(.+?)\]", section("Headline figures"), flags=re.MULTILINE) == list(HEADLINES)


def _crds() -> list[Path]:
    return sorted((ROOT / "deploy" / "common" / "crds").glob("*.yaml"))
