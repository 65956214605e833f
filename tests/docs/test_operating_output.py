"""The pages on configuring, watching and troubleshooting show what the commands really print."""

import shlex
from contextlib import closing
from pathlib import Path

import pytest
from click.testing import CliRunner

from bayplan.cli import main
from tests.docs.operated_shop import OperatedShop
from tests.samples import samples_in

DOCS = Path(__file__).parents[2] / "docs"
QUARTER_OF_AN_HOUR = 900


def shown_on(page, command):
    """Return the samples of a page whose command begins like this, and which show output."""
    samples = samples_in((DOCS / page).read_text())
    found = [sample for sample in samples if sample.shown and sample.command.startswith(command)]
    assert found, f"{page} shows no output of {command}"
    return found


def assert_shown(sample, printed):
    assert sample.matches(printed), f"$ {sample.command}\n{printed}"


@pytest.mark.slow
def test_output_from_a_cluster(monkeypatch):
    paused, acting = shown_on("operate/watch-and-stop.md", "bayplan status")
    *running_pods, pending_pod = shown_on("operate/troubleshoot.md", "bayplan explain pod")
    (of_a_tenant,) = shown_on("setup/application-teams.md", "bayplan explain")
    of_an_administrator = [
        acting,
        *shown_on("operate/watch-and-stop.md", ("bayplan explain", "bayplan report")),
        *shown_on("operate/troubleshoot.md", "bayplan explain node"),
        *running_pods,
        *shown_on("setup/which-pods-move.md", "bayplan explain"),
    ]
    shop = OperatedShop(monkeypatch)

    with closing(shop.cluster):
        shop.run(QUARTER_OF_AN_HOUR)
        for sample in of_an_administrator:
            assert_shown(sample, shop.output_of(sample.command))

        shop.is_tenant = True
        assert_shown(of_a_tenant, shop.output_of(of_a_tenant.command))
        shop.is_tenant = False

        shop.deploy("trainer", [None], cores=7)
        shop.run(90)
        assert_shown(pending_pod, shop.output_of(pending_pod.command))

        shop.output_of('bayplan pause --reason "etcd upgrade" --wait 0')
        shop.run(30)
        assert_shown(paused, shop.output_of(paused.command))


@pytest.mark.slow
@pytest.mark.parametrize(
    ("page", "command"),
    [("setup/configure.md", "bayplan simulate"), ("operate/troubleshoot.md", "bayplan policy check")],
)
def test_output_from_policy_files(page, command, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    Path("old.yaml").write_text("preset: recommended-v2\n")
    Path("new.yaml").write_text("preset: recommended-v2\nbuoyancy: {descheduleAfter: 10m}\n")
    Path("policy.yaml").write_text("preset: recommended-v2\nbuoyancy: {descheduleAftr: 10m}\n")
    (sample,) = shown_on(page, command)

    assert_shown(sample, CliRunner().invoke(main, shlex.split(sample.command)[1:]).output)
