"""The share of the charts' Deployments that may move."""

import json

import pytest
from click.testing import CliRunner

from evaluation.charts import main
from simulator.cluster import deployment


def rendered(name, path, **spec):
    container = {"name": "main", "readinessProbe": {"tcpSocket": {"port": 80}}}
    container["volumeMounts"] = [{"name": "work", "mountPath": path}]
    pod = {"containers": [container], "volumes": [{"name": "work", "emptyDir": {}}], **spec}
    raw = deployment(name, namespace="any", replicas=1, cores=1, spec=pod)
    return "---\n" + "".join(f"{key}: {value if key == 'kind' else json.dumps(value)}\n" for key, value in raw.items())


@pytest.fixture
def run(tmp_path):
    def with_chart(text):
        (tmp_path / "charts").mkdir()
        (tmp_path / "charts/shop.yaml").write_text(text)
        return CliRunner().invoke(main, ["--refused"], env={"BAYPLAN_DATA": str(tmp_path)}).output

    return with_chart


def test_scratch_space_moves_and_data_stays(run):
    printed = run(rendered("web", "/var/cache/nginx") + rendered("store", "/data"))

    assert "| that can surge | 2 | 0 (0%) | 1 (50%) |" in printed
    assert "store: local-storage" in printed


def test_a_volume_in_memory_counts_in_the_last_column(run):
    printed = run(rendered("web", "/keys", volumes=[{"name": "work", "emptyDir": {"medium": "Memory"}}]))

    assert "| all | 1 | 0 (0%) | 0 (0%) | 1 (100%) |" in printed


def test_a_pod_that_cannot_run_is_not_left_out_silently(run):
    assert "expected every pod to become Ready" in run(rendered("web", "/run", nodeSelector={"gpu": "yes"}))


def test_without_charts_it_says_where_they_belong():
    assert "$BAYPLAN_DATA/charts/" in CliRunner().invoke(main, env={"BAYPLAN_DATA": None}).output
