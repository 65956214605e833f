"""`bayplan extender run`: what it refuses before it serves anybody."""

import threading
from pathlib import Path
from unittest.mock import Mock

import pytest
import yaml
from click.testing import CliRunner, Result

from bayplan.exits import Exit
from bayplan.services.extender import extender
from tests.descheduler.removed_settings import with_harmful_settings, write_policy

KUBECONFIG = """
current-context: x
contexts: [{name: x, context: {cluster: c, user: u}}]
clusters: [{name: c, cluster: {server: "http://127.0.0.1:1"}}]
users: [{name: u, user: {token: t}}]
"""
POLICY = "apiVersion: bayplan.dev/v1alpha1\nkind: Policy\n"


@pytest.fixture
def policy(tmp_path: Path) -> Path:
    path = tmp_path / "policy.yaml"
    path.write_text(POLICY)
    return path


def run(policy: Path, *arguments: str) -> Result:
    clean = {"KUBECONFIG": "", "BAYPLAN_KUBECONFIG": "", "KUBERNETES_SERVICE_HOST": ""}
    return CliRunner().invoke(extender, ["run", "--policy", str(policy), *arguments], env=clean)


def test_an_invalid_policy_is_refused_with_every_error(policy: Path) -> None:
    policy.write_text(POLICY + "buoyancy: {filterBelow: high}\nmode: observe\n")

    result = run(policy)

    assert result.exit_code == Exit.BAD_POLICY
    assert f"{policy}:3: buoyancy.filterBelow" in result.output
    assert f"{policy}:4: mode" in result.output


@with_harmful_settings
def test_a_removed_setting_is_refused_with_the_remedy(policy, settings, remedy):
    write_policy(policy, yaml.safe_load(POLICY) | {"enforce": ["shop"]}, settings)

    result = run(policy)

    assert (result.exit_code, remedy in result.output) == (Exit.BAD_POLICY, True)


def test_an_address_that_others_can_reach_needs_a_certificate(policy: Path) -> None:
    result = run(policy, "--host", "10.0.0.7")

    assert result.exit_code == Exit.USAGE
    assert "cannot listen on 10.0.0.7 without a certificate: use a loopback address" in result.output


def test_one_port_cannot_serve_both_listeners(policy: Path) -> None:
    result = run(policy, "--port", "8889")

    assert result.exit_code == Exit.USAGE
    assert "--port and --admin-port must differ, got 8889 for both" in result.output


def test_without_a_cluster_it_ends_with_its_own_code(policy: Path) -> None:
    result = run(policy)

    assert result.exit_code == Exit.UNREACHABLE


def test_a_worker_that_takes_the_place_of_one_that_died_begins_with_the_policy_of_now(
    policy: Path, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    kubeconfig = tmp_path / "kubeconfig"
    kubeconfig.write_text(KUBECONFIG)
    servers = Mock()
    monkeypatch.setattr("bayplan.services.extender.ExtenderServer", servers)
    monkeypatch.setattr("bayplan.services.extender.set_up_logging", Mock())
    run(policy, "--kubeconfig", str(kubeconfig), "--admin-port", "0")
    policy.write_text(POLICY + "buoyancy: {filterBelow: 0.2}\n")

    _, open_service = servers.call_args.args
    service = open_service()

    assert service.memory.compiled_policies.current.policy.buoyancy.filter_below == 0.2
    ended = threading.Event()
    ended.set()
    service.admin.run(ended)
