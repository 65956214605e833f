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
from tests.manifests import DEPLOY, LAYOUTS, documents

ROOT = DEPLOY.parent
GUIDE = "".join((ROOT / "docs" / page).read_text() for page in ("install.md", "reference/deployment.md"))


def test_every_layout_is_described() -> None:
    for layout in LAYOUTS:
        assert f"`deploy/{layout}`" in GUIDE


@pytest.mark.parametrize("path", sorted(set(re.findall(r"deploy/[\w./+-]*\w", GUIDE))))
def test_named_file_exists(path: str) -> None:
    assert (ROOT / path).exists() or list(ROOT.glob(path))


@pytest.mark.parametrize("reason", sorted(set(re.findall(r"reason=(\w+)", GUIDE))))
def test_event_reason_is_one_of_ours(reason: str) -> None:
    known = {*decisions._EVENT_REASONS.values(), *decisions._LANDING_REASONS.values()}

    assert reason in known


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
    (text,) = re.findall(r"```yaml\n(.*?)```", GUIDE, re.DOTALL)
    overlay = yaml.safe_load(text)
    base: dict[str, object] = documents(DEPLOY / "base" / "kustomization.yaml")[0]

    assert (ROOT / overlay["resources"][0]).is_dir()
    images = base["images"]
    assert isinstance(images, list)
    assert {image["name"] for image in overlay["images"]} == {image["name"] for image in images}
    assert overlay["configMapGenerator"][0]["name"] == "bayplan-policy"


def test_policy_for_the_desk_evicts_nobody_and_asks_a_prometheus_that_a_desk_reaches() -> None:
    (script,) = re.findall(r"sed '([^']+)'", GUIDE)
    enforcing = (DEPLOY / "overlays/recommended/policy.yaml").read_text().replace("mode: observe", "mode: enforce")
    enforcing = enforcing.replace("prometheus.monitoring:9090", "thanos.metrics:10902")  # as step 3 asks

    edited = subprocess.run(["/bin/sed", script], check=True, input=enforcing, text=True, capture_output=True).stdout
    made = load(edited, file="desk.yaml").policy

    assert (made.eviction.mode, made.plan.mode) == ("observe", "observe")
    assert made.signals.prometheus.url == "http://127.0.0.1:9090"


def test_guide_installs_the_preset_recommended() -> None:
    (copied,) = re.findall(r"cp (deploy/\S+) \.", GUIDE)

    assert load((ROOT / copied).read_text(), file=copied).hash == load_preset("recommended").hash
