"""No advice of `bayplan assess` trusts unknown kubelets, empties `enforce`, or bypasses the values file."""

import json
from importlib import metadata
from pathlib import Path

import pytest
from click.testing import CliRunner

from bayplan.assess.fitting.platforms import Layout
from bayplan.assess.images import how_to_push
from bayplan.cli import main
from tests.bayplan.assess.commands import FILE, REGISTRY, written
from tests.bayplan.assess.objects import STATIC, WEB, config_map, nodes
from tests.bayplan.assess.platforms import FARGATE
from tests.raw import raw_object
from tests.sources.http_fake import HttpFake, Reply, serve
from tests.sources.kube.connections import kubeconfig

KIND = [*nodes(), STATIC, *WEB, config_map("kubelet-config", kubelet="port: 10250")]


def policy_map(text):
    made = raw_object("v1", "ConfigMap", "bayplan-policy", namespace="bayplan-system")
    return made | {"data": {"policy.yaml": text}}


def runs_helm(screen):
    return any(line.strip().startswith("helm ") for line in screen.splitlines())


@pytest.mark.parametrize("asked", [(), *((f"--layout={layout}",) for layout in Layout)])
def test_self_signed_kubelets_get_the_descheduler_alone_and_the_reason(write, asked):
    screen = write(KIND, *asked).stdout

    assert (written()["layout"], written().get("kubelets")) == ("descheduler", None)
    assert all(words in screen for words in ("certificates are self-signed", "install metrics-server"))
    assert "KubeSchedulerConfiguration" not in screen


def test_unknown_certificates_are_verified_and_the_file_says_how_to_check(write):
    write(nodes())

    assert written()["kubelets"] == "verified"
    assert "CHECK with `bayplan doctor`" in FILE.read_text()


@pytest.mark.parametrize("objects", [KIND, [*nodes(), STATIC], [*FARGATE, *nodes("v1.36.0-eks-1")]])
def test_every_form_of_the_advice_is_a_change_of_the_values(write, objects):
    answers = [write(objects, "--html=report.html", *form).output for form in ((), ("-ojson",))]
    report = Path("report.html").read_text()

    for text in (*answers, report, FILE.read_text()):
        assert [words for words in ("unverified", "--set", "Kustomize", "a checkout") if words in text] == []
    for text in (report, FILE.read_text()):
        assert [words for words in (" docs/", "(docs/", " deploy/") if words in text] == []


@pytest.fixture
def assess_installed(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)

    def run(settings):
        policy = policy_map(f"preset: recommended-v2\nsignals: {{source: none}}\n{settings}")
        with serve(HttpFake()) as server:
            for resource, items in {"nodes": nodes(), "pods": []}.items():
                server.script(f"/api/v1/{resource}", Reply(body={"metadata": {}, "items": items}))
            server.script("/api/v1/namespaces/bayplan-system/configmaps/bayplan-policy", Reply(body=policy))
            words = ["assess", f"--write-values={FILE}", REGISTRY, f"--kubeconfig={kubeconfig(tmp_path, server.url)}"]
            return CliRunner().invoke(main, words, catch_exceptions=False).stdout

    return run


@pytest.mark.parametrize("settings", ["enforce: [shop, '007']", "enforce: ['*']", "drains: {enforce: [kube-system]}"])
def test_values_for_an_installation_that_acts_copy_no_list_without_its_limits(assess_installed, settings):
    screen = assess_installed(settings)

    assert {"enforce", "drains"}.isdisjoint(written())
    assert "FILL THIS IN: `enforce`" in FILE.read_text()
    assert "FIRST copy your own settings" in screen
    assert not runs_helm(screen)


def test_values_for_an_installation_whose_policy_is_unknown_leave_the_list_to_the_user(write):
    screen = write([*nodes(), policy_map("enforce: [shop]")], REGISTRY).stdout

    assert "enforce" not in written()
    assert "FILL THIS IN: `enforce`" in FILE.read_text()
    assert not runs_helm(screen)


def test_the_images_are_built_where_the_command_came_from(tmp_path, monkeypatch):
    def said(origin):
        monkeypatch.setattr(metadata.PathDistribution, "read_text", lambda *_: origin and json.dumps(origin))
        return how_to_push()

    (source := tmp_path / "my source").mkdir()
    folder = {"url": source.as_uri(), "dir_info": {}}
    wheel = {"url": (tmp_path / "bayplan.whl").as_uri(), "archive_info": {}}
    assert all("the source that this package" in said(origin) for origin in (None, wheel, folder))
    (source / "Makefile").touch()
    assert f" in {source} (" in said(folder)
    git = {"url": "https://git.example/bayplan", "vcs_info": {"vcs": "git", "commit_id": "abc"}}
    assert " in a clone of https://git.example/bayplan at abc (" in said(git)
