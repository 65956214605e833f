"""Which pods show that replacements can start again."""

import pytest

from policies.eviction.rails.failed_starts import PODS_NOT_STARTING, check_failed_replacement, check_pods_not_starting
from tests.builders import NOW, make_cluster, make_pod
from tests.policies.situations import make_candidate, make_policy, make_record, make_situation

FAILED = make_record("api-0", workload="api", ago=7200)


def situation(*pods):
    cluster = make_cluster(pods=[make_pod(), make_pod("api-1", workload="api", created_at=NOW - 9000), *pods])
    return make_situation(cluster, policy=make_policy(max_failed_workloads=0), records=(FAILED,))


def test_failed_replacement_blocks_only_its_own_workload():
    context = situation()

    assert check_failed_replacement(make_candidate(), context) is None
    assert check_failed_replacement(make_candidate(context.cluster.pods["uid-api-1"]), context) is not None


@pytest.mark.parametrize(("bound_ago", "rail"), [(5, None), (1800, PODS_NOT_STARTING)], ids=["starting", "stuck"])
def test_unready_pod_offsets_a_started_one_only_after_the_landing_timeout(bound_ago, rail):
    unready = make_pod("db-0", workload="db", ready=False, ready_since=None, bound_at=NOW - bound_ago)

    refusal = check_pods_not_starting(make_candidate(), situation(unready))

    assert (refusal and refusal.rail) == rail
