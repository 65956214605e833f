"""The installation guide names files, commands, events and metrics that exist."""

import re

import pytest
import yaml

from bayplan.cli import COMMANDS
from descheduler.reporting import decisions
from descheduler.reporting.metrics import Metrics
from extender.service import ExtenderService
from simulator.kube.server import ApiServer
from tests.manifests import DEPLOY
from tests.nodes import guide

ROOT = DEPLOY.parent
GUIDE = "".join((ROOT / "docs" / page).read_text() for page in guide.PAGES)


def test_every_layout_is_described() -> None:
    schema = yaml.safe_load((DEPLOY / "values.schema.yaml").read_text())

    for layout in schema["properties"]["layout"]["enum"]:
        assert f"`{layout}`" in GUIDE


@pytest.mark.parametrize("path", sorted(set(re.findall(r"deploy/[\w./+-]*\w", GUIDE))))
def test_named_file_exists(path: str) -> None:
    assert (ROOT / path).exists() or list(ROOT.glob(path))


def test_event_reasons_are_ours() -> None:
    known = {*decisions._EVENT_REASONS.values(), *decisions._LANDING_REASONS.values()}

    named = set(re.findall(r"reason=(\w+)", GUIDE + guide.read("docs/operate/watch-and-stop.md")))

    assert named
    assert named <= known


@pytest.mark.parametrize("command", sorted(set(re.findall(r"(?m)(?:`|^\$ )bayplan ([a-z][a-z-]+)", GUIDE))))
def test_command_exists(command: str) -> None:
    assert command in COMMANDS


def test_every_named_metric_exists(extender: tuple[ExtenderService, ApiServer]) -> None:
    service, _ = extender
    families = [*service.memory.metrics.registry.collect(), *Metrics().registry.collect()]
    names = {family.name for family in families}

    known = names | {f"{name}{suffix}" for name in names for suffix in ("_total", "_count")}

    assert set(re.findall(r"\bbayplan_(?:extender|descheduler)_\w+", GUIDE)) <= known


def test_guide_has_the_readmes_three_commands() -> None:
    assert [guide.commands(step)[0] for step in ("3.", "4.", "7.")] == guide.quick_start()
    assert guide.readme_yaml("enforce: ") in guide.section("7.")
    assert guide.commands("Change a setting") == guide.quick_start()[2:]


def test_manual_has_one_install_command() -> None:
    manual = "".join(guide.read(str(page.relative_to(ROOT))) for page in ROOT.glob("docs/**/*.md"))

    found = re.findall(r"helm (?:upgrade --)?install bayplan .*", manual.replace("CHART", "deploy/chart"))

    assert {one.partition(" --set-file policyText=")[0] for one in found} == {guide.quick_start()[1]}
