"""A recording keeps objectives in one line."""

from contextlib import closing
from dataclasses import replace

import pytest

from policies.values.pods import LATENCY
from simulator.clock import ManualClock
from simulator.replay.trial import ReplayTrial
from sources.recordings.recorder import PrometheusSampler
from tests.builders import NOW, make_workload
from tests.latency_objectives import LINE, ConstantIstio
from tests.recordings import PODS, VALUES, cluster, policy, record

pytestmark = pytest.mark.slow
ON_WORKLOAD = cluster(workloads=[make_workload(annotations={LATENCY: LINE})])
ON_PODS = cluster([replace(pod, annotations={LATENCY: LINE}) for pod in PODS])
POLICY = policy(objectives={"namespaces": ["*"]})


@pytest.mark.parametrize(("state", "masked"), [(ON_WORKLOAD, False), (ON_PODS, True)])
def test_a_recorded_miss_moves_its_pod(state, masked, tmp_path):
    values = VALUES | {"node_cpu": {"n1": 0.8, "n2": 0.1, "n3": 0.1}}
    sampler = PrometheusSampler(
        POLICY, ConstantIstio({"web-0": 410, "web-1": 50, "web-2": 50}, values), ManualClock(NOW)
    )
    trial = ReplayTrial(record(tmp_path / "file", state, past=90, samplers=[sampler], masked=masked), POLICY)

    with closing(trial.cluster):
        list(trial.steps())

    assert [one["spec"]["rule"] for one in trial.cluster.server.all("evictionrecords")] == ["soft-slo"]
    assert not trial.missing_queries
    assert ("web-0" not in (tmp_path / "file").read_text()) == masked


def test_an_objective_that_was_not_recorded_is_named(tmp_path):
    trial = ReplayTrial(record(tmp_path / "file", ON_WORKLOAD), POLICY)

    with closing(trial.cluster):
        assert next(trial.warnings()).startswith("not recorded: p99 latency of default/web")
        assert "These metrics are treated as missing" in next(trial.warnings())
