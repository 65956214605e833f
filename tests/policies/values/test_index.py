"""The first lookups in a ledger scan it and later ones use an index; both must give the same records."""

from hypothesis import given
from hypothesis import strategies as st

from policies.values.cluster import Cluster, WorkloadRef
from policies.values.evictions import Verification
from policies.values.index import ClusterIndex
from tests.builders import make_cluster
from tests.descheduler.builders import make_record

UIDS = st.sampled_from("abc")
WORKLOADS = st.none() | st.builds(WorkloadRef, st.sampled_from(["Deployment", "Job"]), UIDS, st.sampled_from("ab"))
RECORDS = st.builds(
    make_record,
    UIDS,
    pod_uid=UIDS,
    workload=WORKLOADS,
    at=st.integers(0, 2),
    verification=st.builds(Verification, replacement_uid=st.none() | UIDS),
)


@given(st.lists(RECORDS, min_size=4, max_size=12))
def test_scans_agree_with_the_indexes(records):
    for record in records:
        view, uid = ClusterIndex(Cluster(now=0.0), tuple(records)), record.pod_uid

        for _ in range(20):
            assert view.pod_records(uid) == view.records_of_pod[uid]
            assert view.workload_records(record.workload) == view.records_of[record.workload]
            assert view.origin_of(uid) is view.record_that_made.get(uid)


def test_records_are_listed_by_namespace_oldest_first():
    new, other, old = (make_record(f"r{at}", namespace=name, at=-at) for at, name in enumerate("aba"))

    assert ClusterIndex(make_cluster(), (new, other, old)).records_in == {"a": (old, new), "b": (other,)}
