"""The share of application pods that may move."""

import pytest
import yaml
from click.testing import CliRunner

from evaluation.mobility import main
from simulator.cluster import deployment, service
from tests.bayplan.assess.saved_workload import CLAIM, save


def rendered(name, path, *, replicas=1, served=True, **spec):
    container = {"name": "main", "image": "shop:1", "readinessProbe": {"tcpSocket": {"port": 80}}}
    container["volumeMounts"] = [{"name": "extra", "mountPath": path}]
    pod = {"containers": [container], "volumes": [{"name": "extra", "emptyDir": {}}], **spec}
    objects = [deployment(name, namespace="any", replicas=replicas, cores=1, spec=pod)]
    objects += [service(name, namespace="any")] * served
    return "".join(f"---\n{yaml.safe_dump(raw)}" for raw in objects)


@pytest.fixture
def run(tmp_path):
    def with_chart(text):
        (tmp_path / "charts").mkdir()
        (tmp_path / "charts/shop.yaml").write_text(text)
        return CliRunner().invoke(main, ["--workloads"], env={"BAYPLAN_DATA": str(tmp_path)}).output

    return with_chart


def test_a_server_moves_a_worker_only_while_idle_and_data_only_if_released(run):
    workers = rendered("pdf", "/run", replicas=2, served=False)

    printed = run(rendered("web", "/run") + rendered("store", "/data") + workers)

    assert "4 of 4 pods judged; may move: idle 3 (75%), busy 1 (25%), with all annotations 4 (100%)" in printed
    assert "pdf: moves only while idle" in printed
    assert "store: local-storage" in printed


def test_a_dumped_pod_whose_claim_was_not_saved_is_not_judged(tmp_path, monkeypatch):
    (tmp_path / "dumps").mkdir()
    monkeypatch.chdir(tmp_path / "dumps")
    save({"volumes": [CLAIM]}, kinds="pods deployments replicasets")

    assert "all dumps: 0 of 1 pods judged" in CliRunner().invoke(main, env={"BAYPLAN_DATA": str(tmp_path)}).output


def test_a_pod_that_cannot_run_is_not_left_out_silently(run):
    assert "not Ready: 1" in run(rendered("web", "/run", nodeSelector={"gpu": "yes"}))


def test_without_charts_it_says_where_they_belong():
    assert "$BAYPLAN_DATA/charts/" in CliRunner().invoke(main, env={"BAYPLAN_DATA": None}).output
