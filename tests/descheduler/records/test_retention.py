"""The records stay few under a steady policy, and what is forgotten changes no safety check's answer."""

from dataclasses import replace

import pytest
from hypothesis import given
from hypothesis import strategies as st

from descheduler.records.store import deletable_records
from policies.eviction.checks.order import SAFETY_CHECKS
from policies.eviction.context import EvictionContext
from policies.values.evictions import Candidate, Landing, RecordState
from policies.values.plans import CONSOLIDATION
from policies.values.surges import Cause, Surge, SurgePhase
from tests.builders import NOW, make_cluster, make_node, make_pod, make_workload
from tests.descheduler.builders import landed, make_policy, make_record

DAY = 86400.0
RESTART = {"action.restart": 1.0}
KINDS = {
    "helped": (Landing.MOVED, {}),
    "in vain": (Landing.RETURNED, {}),
    "scaled away": (Landing.SCALED_DOWN, {}),
    "consolidated": (Landing.MOVED, {"rule": CONSOLIDATION}),
    "restarted": (Landing.RETURNED, {"evidence": RESTART}),
    "observed": (Landing.PENDING, {"state": RecordState.OBSERVED}),
    "refused": (Landing.PENDING, {"state": RecordState.REFUSED}),
    "undone": (
        Landing.PENDING,
        {"state": RecordState.REFUSED, "surge": Surge(phase=SurgePhase.UNDONE, cause=Cause.BAD_NODE)},
    ),
}


def history(events, *, name="web"):
    """Return the records of (kind, node, time) events that befall a pod and its successors, and the last pod's UID."""
    records, uid = [], f"{name}-first"
    for number, (kind, node, at) in enumerate(events):
        landing, changes = KINDS[kind]
        successor = None if "state" in changes else f"{name}-{number}"
        seen = landed(landing, replacement_uid=successor, ready_at=successor and at + 5)
        records.append(make_record(f"{name}-r{number}", pod_uid=uid, node=node, at=at, verification=seen, **changes))
        uid = successor or uid
    return records, uid


def cluster_at(now, uid="uid-web-0", **changes):
    pod = make_pod(uid=uid, created_at=now - 400, ready_since=now - 400, **changes)
    return make_cluster([make_node("n1"), make_node("n2")], [pod], [make_workload(wanted=1)], now=now)


def pruned(records, cluster, policy):
    gone = {record.name for record in deletable_records(tuple(records), cluster, policy)}
    return [record for record in records if record.name not in gone]


def live_through(records, policy, **changes):
    """Return the records that remain after writing them in order, with a pruning before each day's first."""
    record_list, day = [], None
    for record in sorted(records, key=lambda record: record.at):
        if day != (day := record.at // DAY):
            record_list = pruned(record_list, cluster_at(record.at, **changes), policy)
        record_list.append(record)
    return record_list


def refusing_checks(records, cluster, policy):
    context = EvictionContext(cluster=cluster, policy=policy, observing=False, records=tuple(records))
    (pod,) = cluster.pods.values()
    asked = [(node, rule) for node in ("n1", "n2") for rule in ("buoyancy", CONSOLIDATION)]
    candidates = [Candidate(pod=pod, node=node, rule=rule, reason="") for node, rule in asked]
    return [
        (one.node, one.rule, check.name) for one in candidates for check in SAFETY_CHECKS if check.run(one, context)
    ]


@pytest.mark.slow
def test_sixty_days_of_daily_restarts_leave_three_days_of_records():
    days = [NOW + day * DAY for day in range(60)]
    pods = (history([("restarted", f"n{pod % 3}", at + pod) for at in days], name=f"p{pod}") for pod in range(100))

    record_list = live_through([record for records, _ in pods for record in records], make_policy())

    assert len(record_list) <= 400
    assert min(record.at for record in record_list) >= days[-4]


@pytest.mark.parametrize("kind", KINDS)
def test_no_daily_event_piles_up(kind):
    records, _ = history([(kind, "n1", NOW + day * DAY) for day in range(60)])

    assert len(live_through(records, make_policy())) <= 16


def test_a_failed_replacement_keeps_no_later_restarts():
    failed = make_record("failed", at=NOW, verification=landed(Landing.TIMED_OUT))
    restarts, _ = history([("restarted", "n1", NOW + day * DAY) for day in range(1, 60)])

    record_list = live_through(
        [failed, *(replace(one, evidence=RESTART | {"unready": 1.0}) for one in restarts)],
        make_policy(),
        uid="new",
        ready=False,
    )

    assert record_list[0] == failed
    assert len(record_list) <= 5


@pytest.mark.parametrize("kind", ["in vain", "helped", "refused", "undone"])
def test_a_back_off_stays_at_its_longest_while_the_records_is_pruned(kind):
    records, uid = history([(kind, "n1", NOW + day * DAY) for day in range(30)])
    cluster, policy = cluster_at(records[-1].at + 0.99 * DAY, uid), make_policy()

    assert refusing_checks(live_through(records, policy), cluster, policy) == refusing_checks(records, cluster, policy)


@pytest.mark.slow
@given(
    runs=st.lists(
        st.tuples(
            st.sampled_from([*KINDS]),
            st.sampled_from(["n1", "n2"]),
            st.sampled_from([60, 900, 3000]),
            st.integers(1, 4),
        ),
        min_size=1,
        max_size=10,
    ),
    factor=st.sampled_from([1, 1.5, 2, 4]),
)
def test_pruning_changes_the_answer_of_no_check(runs, factor):
    cool_down = {"initial": "1m", "factor": factor, "max": "16m"}
    policy = make_policy(eviction={"coolDown": cool_down, "restAfter": 0, "limits": []})
    events, now = [], NOW
    for kind, node, gap, times in runs:
        events += [(kind, node, now := now + gap) for _ in range(times)]
    records, uid = history(events)

    kept = pruned(records, cluster_at(now, uid), policy)

    for wait in (70, 130, 250, 500, 900):
        cluster = cluster_at(now + wait, uid)
        assert refusing_checks(kept, cluster, policy) == refusing_checks(records, cluster, policy)
