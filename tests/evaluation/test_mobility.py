"""The share of application pods that may move."""

import json

import pytest
from click.testing import CliRunner

from evaluation.mobility import main
from simulator.cluster import deployment
from tests.bayplan.assess.saved_workload import CLAIM, save


def rendered(name, path, **spec):
    container = {"name": "main", "readinessProbe": {"tcpSocket": {"port": 80}}}
    container["volumeMounts"] = [{"name": "extra", "mountPath": path}]
    pod = {"containers": [container], "volumes": [{"name": "extra", "emptyDir": {}}], **spec}
    raw = deployment(name, namespace="any", replicas=1, cores=1, spec=pod)
    return "---\n" + "".join(f"{key}: {value if key == 'kind' else json.dumps(value)}\n" for key, value in raw.items())


@pytest.fixture
def run(tmp_path):
    def with_chart(text):
        (tmp_path / "charts").mkdir()
        (tmp_path / "charts/shop.yaml").write_text(text)
        return CliRunner().invoke(main, ["--workloads"], env={"BAYPLAN_DATA": str(tmp_path)}).output

    return with_chart


def test_scratch_space_moves_and_data_stays(run):
    printed = run(rendered("web", "/plugins") + rendered("store", "/data"))

    assert "2 of 2 pods judged; may move: as shipped 1 (50%), without likeRollingUpdate 0 (0%)" in printed
    assert "web: freed" in printed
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
