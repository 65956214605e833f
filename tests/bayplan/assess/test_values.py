"""`bayplan assess --write-values`: the file, the three commands, and where the chart is."""

import json
import shlex
from pathlib import Path

import pytest
import yaml

from bayplan import helm
from bayplan.assess.own_scheduler import CONFIGURATION
from policies.model.loading import load
from tests.bayplan.assess.clusters import pod_metrics
from tests.bayplan.assess.commands import FILE, REGISTRY, written
from tests.bayplan.assess.objects import STATIC, URL, WEB, nodes, prometheus, workload
from tests.manifests import DEPLOY

EKS = nodes("v1.32.1-eks-1")


def test_five_lines_with_their_reasons_and_the_two_commands_that_follow(write):
    result = write(EKS, REGISTRY)

    usual = {"preset": "recommended-v2", "layout": "webhook", "kubelets": "verified", "enforce": []}
    assert written() == usual | {"image": {"registry": "r.example:5000/team"}}
    assert ["  # " in line for line in FILE.read_text().splitlines()[1:]] == [True] * 5
    install, how_to_act, upgrade = result.output.splitlines()[-3:]
    where = f"bayplan {shlex.quote(str(DEPLOY / 'chart'))} -n bayplan-system"
    assert install == f"  helm install {where} --create-namespace -f values.yaml"
    assert upgrade == f"  #   helm upgrade {where} -f values.yaml"
    assert "list namespaces in values.yaml, such as `enforce: [" in how_to_act


def test_json_has_the_commands_of_the_screen(write):
    commands = json.loads(write(EKS, REGISTRY, "--output=json").stdout)["next"]

    assert write(EKS, REGISTRY).stdout.endswith("".join(f"  {command}\n" for command in commands))


def test_a_missing_registry_is_said_everywhere_and_a_second_run_adds_it(write):
    result = write(EKS)

    assert "FIRST fill in image.registry" in result.stdout
    assert "lacks image.registry" in result.stderr
    assert "FILL THIS IN" in FILE.read_text()
    assert not write(EKS, REGISTRY).stderr
    assert written()["image"]["registry"]


@pytest.mark.parametrize("registry", ["REGISTRY", "https://r.example", "a b", "r.example/x:1", "r\nenforce: ['*']"])
def test_what_is_no_registry_is_refused(write, registry):
    assert "expected where you pushed" in write(EKS, f"--registry={registry}", code=2).stderr


@pytest.mark.parametrize(("old", "new"), [(b"[]", b"[shop]"), (b"# From", b"# Mine, from"), (b"\n", b"\xff")])
def test_an_edited_file_stays(write, old, new):
    write(EKS)
    FILE.write_bytes(edited := FILE.read_bytes().replace(old, new))

    assert "may hold your changes" in write(EKS, code=2).stderr
    assert FILE.read_bytes() == edited


def test_no_file_is_written_that_cannot_be_installed_or_would_be_replaced(write):
    assert "was not written: the chart does not install" in write(nodes("v1.31.0"), code=2).stderr
    assert "expected different files" in write(EKS, f"--html={FILE}", code=2).stderr
    assert not FILE.exists()


def test_a_prometheus_that_gives_no_load_is_kept_for_objectives(write):
    write([*EKS, *prometheus("web")])

    assert (written()["kubelets"], written()["assessed"]) == ("verified", {"signals": {"prometheus": {"url": URL}}})
    assert written()["networkPolicy"] == {"extraEgressPorts": [{"port": 10902, "protocol": "TCP"}]}


def test_metrics_server_is_preferred_to_kubelets_of_which_nothing_is_known(write):
    write([*nodes(), *WEB, *pod_metrics(web_0=0.1, web_1=0.1, web_2=0.1)])

    assert (written().get("kubelets"), written()["assessed"]) == (None, {"signals": {"source": "metrics-server"}})


def test_the_advised_policy_has_the_source_of_the_values(write):
    found = json.loads(write([*nodes(), *WEB, *pod_metrics(web_0=0.1, web_1=0.1, web_2=0.1)], "-ojson").stdout)

    assert load(found["policy"], file="p").policy.signals.source == "metrics-server"


def test_a_name_from_the_cluster_cannot_add_a_value(write):
    write([*nodes(), *workload(scheduler="x\nfixedUser: false #\u2028podLabels: 1")])

    assert written().keys() == {"preset", "layout", "kubelets", "assessed", "enforce", "image"}


def test_the_schedulers_lines_are_printed_and_are_the_shipped_ones(write):
    screen = write([*nodes(), STATIC], "--html=report.html").stdout

    assert all(line in screen for line in CONFIGURATION.splitlines())
    assert all(words in Path("report.html").read_text() for words in ("KubeSchedulerConfiguration", "helm install"))
    shipped = yaml.safe_load((DEPLOY / "recipes/control-plane-host/scheduler-configuration.yaml").read_text())
    printed = yaml.safe_load(CONFIGURATION)
    assert printed.pop("clientConnection").items() <= shipped["clientConnection"].items()
    assert printed.items() <= shipped.items()


def test_a_wheel_names_its_own_chart_and_a_release_the_published_one(write, tmp_path, monkeypatch):
    monkeypatch.setattr(helm, "_PACKAGE", package := tmp_path / "my env")
    (package / "deploy/chart").mkdir(parents=True)
    (package / "deploy/chart/Chart.yaml").touch()
    assert "helm install bayplan 'my env/deploy/chart' -n " in write(EKS).stdout

    (package / "published-chart.txt").write_text("oci://r.example/charts/bayplan --version 1.0.0\n")
    output = write(EKS).output
    assert "helm install bayplan oci://r.example/charts/bayplan --version 1.0.0 -n " in output
    assert "registry" not in output + FILE.read_text()
