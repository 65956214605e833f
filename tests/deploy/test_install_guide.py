"""The installation guide names files, commands, events and metrics that exist."""

import re
import subprocess

import pytest
import yaml

from bayplan.cli import COMMANDS
from descheduler.reporting import decisions
from descheduler.reporting.metrics import Metrics
from extender.service import ExtenderService
from policies.model.loading import load, load_preset
from simulator.kube.server import ApiServer
from tests import older_commands
from tests.manifests import DEPLOY, LAYOUTS, documents
from tests.nodes import guide

ROOT = DEPLOY.parent
GUIDE = "".join((ROOT / "docs" / page).read_text() for page in guide.PAGES)


def test_every_layout_is_described() -> None:
    for layout in LAYOUTS:
        assert f"`deploy/{layout}`" in GUIDE


@pytest.mark.parametrize("path", sorted(set(re.findall(r"deploy/[\w./+-]*\w", GUIDE))))
def test_named_file_exists(path: str) -> None:
    assert (ROOT / path).exists() or list(ROOT.glob(path))


def test_event_reasons_are_ours() -> None:
    known = {*decisions._EVENT_REASONS.values(), *decisions._LANDING_REASONS.values()}

    named = set(re.findall(r"reason=(\w+)", GUIDE + guide.read("docs/operate/watch-and-stop.md")))

    assert named
    assert named <= known


@pytest.mark.parametrize("command", sorted(set(re.findall(r"bayplan (\w+) (?:run|check|preset)", GUIDE))))
def test_command_exists(command: str) -> None:
    assert command in COMMANDS


def test_every_named_metric_exists(extender: tuple[ExtenderService, ApiServer]) -> None:
    service, _ = extender
    families = [*service.memory.metrics.registry.collect(), *Metrics().registry.collect()]
    names = {family.name for family in families}

    known = names | {f"{name}{suffix}" for name in names for suffix in ("_total", "_count")}

    assert set(re.findall(r"\bbayplan_(?:extender|descheduler)_\w+", GUIDE)) <= known


def test_overlay_of_the_guide_replaces_what_the_layouts_have() -> None:
    overlay = yaml.safe_load(guide.overlay())
    base: dict[str, object] = documents(DEPLOY / "base" / "kustomization.yaml")[0]

    assert (ROOT / overlay["resources"][0]).is_dir()
    images = base["images"]
    assert isinstance(images, list)
    assert {image["name"] for image in overlay["images"]} == {image["name"] for image in images}
    assert overlay["configMapGenerator"][0]["name"] == "bayplan-policy"


def test_policy_for_the_desk_evicts_nobody_and_asks_a_prometheus_that_a_desk_reaches() -> None:
    (script,) = re.findall(r"sed '([^']+)'", GUIDE)
    enforcing = (DEPLOY / "overlays/recommended/policy.yaml").read_text().replace("mode: observe", "mode: enforce")
    enforcing = enforcing.replace("prometheus.monitoring:9090", "thanos.metrics:10902")

    edited = subprocess.run(["/bin/sed", script], check=True, input=enforcing, text=True, capture_output=True).stdout
    made = load(edited, file="desk.yaml").policy

    assert (made.eviction.mode, made.plan.mode) == ("observe", "observe")
    assert made.signals.prometheus.url == "http://127.0.0.1:9090"


def test_older_overlay_has_the_preset_recommended() -> None:
    copied = older_commands.COPY_POLICY.split()[1]

    assert load((ROOT / copied).read_text(), file=copied).hash == load_preset("recommended").hash


def test_guide_has_the_readmes_three_commands() -> None:
    assert [guide.commands(step)[0] for step in ("3.", "4.", "7.")] == guide.quick_start()
    assert guide.readme_yaml("enforce: ") in guide.section("7.")
    assert guide.commands("Change a setting") == guide.quick_start()[2:]


def test_manual_has_one_install_command() -> None:
    manual = "".join(guide.read(str(page.relative_to(ROOT))) for page in ROOT.glob("docs/**/*.md"))

    found = re.findall(r"helm (?:upgrade --)?install bayplan .*", manual.replace("CHART", "deploy/chart"))

    assert {one.partition(" --set-file policyText=")[0] for one in found} == {guide.quick_start()[1]}
