"""What a workload's settings and pods say about a second copy."""

import pytest

from policies.eviction.checks.surge import runs_alone
from policies.eviction.checks.two_copies import why_unavailable
from policies.values.surges import SURGE, Strategy
from policies.values.volumes import Attachment
from tests.builders import NOW, make_cluster, make_pod, make_workload
from tests.policies.situations import make_situation


@pytest.mark.parametrize(
    ("pod", "strategy", "alone"),
    [
        ({}, None, False),
        ({}, Strategy(), False),
        ({}, Strategy(recreate=True), True),
        ({}, Strategy(max_surge=0), True),
        ({"annotations": {SURGE: "false"}}, None, True),
        ({"data_store": "redis"}, None, True),
        ({"disks": (Attachment(driver="ebs", volume="data"),)}, None, True),
        ({"writable_shares": ("nfs",)}, None, True),
    ],
)
def test_only_a_single_replica_runs_alone(pod, strategy, alone):
    workloads = (make_workload(wanted=wanted, strategy=strategy) for wanted in (1, 2))

    assert [runs_alone(make_pod(**pod), one, make_cluster()) for one in workloads] == [alone, False]


@pytest.mark.parametrize(
    ("since", "least", "wanted", "available"),
    [
        (NOW - 9, 9, 1, True),
        (NOW - 8, 9, 1, False),
        (None, 9, 1, True),
        (NOW + 5, None, 1, True),
        (NOW, 0, None, False),
    ],
)
def test_availability(since, least, wanted, available):
    workload = make_workload(wanted=wanted, strategy=None if least is None else Strategy(min_ready_seconds=least))
    view = make_situation(make_cluster([], [make_pod(ready_since=since)], [workload])).view

    assert (why_unavailable(workload, view) is None) is available
