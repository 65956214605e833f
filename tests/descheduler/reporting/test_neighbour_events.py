"""What a service's team is told about the move of a neighbour."""

from dataclasses import replace

import pytest

from descheduler.reporting.decisions import CycleResult, DecisionKind, EvictionDecision, notices
from policies.values.cluster import Workload, WorkloadRef
from policies.values.evictions import Landing, Verification
from tests.builders import NOW, make_cluster, make_pod
from tests.descheduler.builders import make_record


@pytest.mark.parametrize("kind", DecisionKind)
def test_only_a_move_that_has_begun_is_announced(kind):
    ref = WorkloadRef("Deployment", "shop", "db")
    cluster = replace(make_cluster([], []), workloads={ref: Workload(ref=ref, uid="db")}, workload_of={"db-0": ref})
    line = EvictionDecision(kind=kind, rule="", trouble="", node="n1", pod=make_pod("batch"), sufferers=("db-0",))

    told = notices(CycleResult(at=NOW, mode="enforce", policy_hash="", leading=True, decisions=(line,)), cluster)

    assert any(one.reason == "MovingNeighbour" for one in told) == (kind in {"evicted", "surging"})


def test_observed_moves_do_not_crowd_out_the_result_of_a_real_one():
    line = EvictionDecision(kind=DecisionKind.OBSERVED, rule="", trouble="", node="n1", pod=make_pod("batch"))
    landed = make_record(workload=WorkloadRef("Deployment", "shop", "web")), Verification(landing=Landing.RETURNED)
    result = CycleResult(at=NOW, mode="enforce", policy_hash="", leading=True, decisions=(line,), landed=(landed,))

    assert [one.name for one in notices(result, make_cluster([], []))][:2] == ["web", "batch"]
