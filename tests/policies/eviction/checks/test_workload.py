"""What the check `rollout` advises about a workload that was not read."""

import pytest

from policies.eviction.checks.workload import check_rollout
from policies.values.cluster import WorkloadRef
from tests.builders import make_cluster
from tests.policies.situations import make_candidate, make_situation


@pytest.mark.parametrize(("kind", "advised"), [(None, False), ("Deployment", False), ("CloneSet", True)])
def test_only_custom_kinds_are_referred_to_scalable_owners(kind, advised):
    candidate = make_candidate(workload=kind and WorkloadRef(kind, "default", "web"))

    assert ("scalableOwners" in check_rollout(candidate, make_situation(make_cluster())).message) is advised
