"""Hypothesis strategies for plans and for their slot."""

from hypothesis import strategies as st

from policies.values.cluster import WorkloadRef
from policies.values.plans import (
    Headcount,
    Plan,
    PlanAction,
    PlanCondition,
    PlanEntry,
    PlanPhase,
    PlanProgress,
    PlanSlot,
    Quota,
)
from policies.values.pods import HostPort
from policies.values.resources import Resources
from tests.builders import NOW

words = st.text(min_size=1, max_size=12)
refs = st.builds(WorkloadRef, kind=words, namespace=words, name=words)
amounts = st.dictionaries(
    st.sampled_from(("cpu", "memory", "pods", "example.com/gpu")), st.integers(1, 2**62), max_size=3
).map(Resources)
ports = st.lists(
    st.builds(HostPort, st.integers(1, 65535), st.sampled_from(("TCP", "UDP")), st.just("10.0.0.1")), max_size=2
).map(tuple)
seconds = st.integers(0, 4_000_000_000).map(float)
entries = st.builds(
    PlanEntry,
    action=st.sampled_from(PlanAction),
    namespace=words,
    pod=words,
    uid=words,
    source=st.none() | words,
    target=st.none() | words,
    workload=st.none() | refs,
    controller=st.none() | refs,
    requests=amounts,
    host_ports=ports,
    priority=st.integers(-(2**31), 2**31 - 1),
    grace_seconds=st.integers(0, 600).map(float),
    reason=words,
)
quotas = st.builds(
    Quota,
    controller=refs,
    node=words,
    wanted=st.integers(0, 500),
    requests=amounts,
    host_ports=ports,
    priority=st.integers(-(2**31), 2**31 - 1),
)
headcounts = st.builds(
    Headcount,
    controller=refs,
    requests=amounts,
    unplaced=st.integers(0, 500),
    replicas=st.none() | st.integers(0, 500),
)
plans = st.builds(
    Plan,
    name=words,
    revision=st.integers(0, 1),
    phase=st.sampled_from(PlanPhase),
    reason=words,
    trigger=words,
    hold=st.sampled_from(("reservations", "all")),
    blocking=st.booleans(),
    observing=st.booleans(),
    entries=st.lists(entries, max_size=4).map(tuple),
    quotas=st.lists(quotas, max_size=3).map(tuple),
    headcounts=st.lists(headcounts, max_size=3).map(tuple),
    abort=st.none() | words,
    writer=words,
    policy_hash=words,
    started_at=st.just(NOW),
    finished_at=st.none() | seconds,
    vector=st.dictionaries(words, st.integers(-1000, 1000), max_size=3),
    progress=st.builds(PlanProgress, placed=st.integers(0, 9), moved=st.integers(0, 9), evicted=st.integers(0, 9)),
    conditions=st.lists(
        st.builds(PlanCondition, kind=words, met=st.booleans(), reason=words, message=words, at=seconds), max_size=2
    ).map(tuple),
)
slots = st.builds(
    PlanSlot,
    plan=st.none() | words,
    plan_uid=words,
    revision=st.integers(0, 1),
    holder=words,
    renewal=st.integers(0, 2**40),
)
