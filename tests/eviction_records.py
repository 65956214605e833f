"""Random lists of EvictionRecords that change as a real one does, with records of every state and age."""

from dataclasses import replace

from policies.values.cluster import WorkloadRef
from policies.values.evictions import Benefit, Landing, RecordState, Verdict, Verification, as_evidence
from policies.values.records import Records
from policies.values.surges import Cause, Surge, SurgePhase
from tests.builders import HOUR, NOW, make_cluster, make_node, make_pod, make_workload
from tests.descheduler.builders import make_record

NODES = ("n1", "n2", "n3")
WORKLOADS = ("web", "api")
RULES = ("buoyancy", "evenOut", "relief", "consolidation")
# Some lie exactly on a timeout or a window.
AGES = (-5, 0, 10, 60, 299, 300, 301, 600, 900, HOUR, 1.5 * HOUR, 2 * HOUR, 3 * HOUR, 24 * HOUR, 47 * HOUR, 100 * HOUR)
PODS = 24


def random_record(name, chance):
    at = NOW - chance.choice(AGES)
    pod = f"pod-{chance.randrange(2 * PODS)}"
    workload = chance.choice((*WORKLOADS, None))
    evidence = as_evidence(
        is_clean_up=chance.random() < 0.1,
        has_gap=chance.random() < 0.2,
        grace=chance.choice((None, 5.0, 30.0, 4 * HOUR)),
        start_seconds=chance.choice((None, None, 900.0)),
        pod_scores={"cpu": 0.25},
        for_services=chance.choice(({}, {"service": 1.0})),
    )
    return make_record(
        name,
        state=chance.choice((*RecordState, RecordState.ACCEPTED, RecordState.INTENT)),
        pod=pod,
        pod_uid=f"uid-{pod}",
        node=chance.choice(NODES),
        rule=chance.choice(RULES),
        at=at,
        workload=workload and WorkloadRef("Deployment", "default", workload),
        evidence=evidence,
        verification=_random_verification(name, at, chance),
        surge=_random_surge(at, chance) if chance.random() < 0.3 else None,
    )


def _random_verification(name, at, chance):
    benefit = Benefit(verdict=chance.choice([*Verdict]), at=at + 60, final=chance.random() < 0.5)
    return Verification(
        landing=chance.choice([*Landing]),
        replacement_uid=chance.choice((None, f"uid-after-{name}")),
        node=chance.choice((None, *NODES)),
        ready_at=chance.choice((None, at + 10)),
        left_at=chance.choice((None, None, at + 100)),
        before=chance.choice(({}, {"headroom": -0.2}, {"headroom": -0.2, "slack": -0.5})),
        after=chance.choice(({}, {"headroom": 0.3}, {"slack": 0.1})),
        benefit=chance.choice((None, benefit)),
    )


def _random_surge(at, chance):
    cause = chance.choice((None, Cause.NOT_READY, Cause.NOT_DETACHED, Cause.LOST_CONSTRAINT))
    return Surge(phase=chance.choice([*SurgePhase]), started_at=at - 30, deadline=at + 300, cause=cause)


def random_cluster(chance):
    """Return a cluster with some of the evicted pods, and some of their replacements."""
    names = [f"pod-{number}" for number in range(PODS)] + [f"after-record-{number}" for number in range(PODS)]
    pods = [
        make_pod(
            name,
            node=chance.choice(NODES),
            workload=chance.choice(WORKLOADS),
            terminating=chance.random() < 0.2,
            ready=chance.random() < 0.5,
            created_at=NOW - chance.choice(AGES),
        )
        for name in names
        if chance.random() < 0.7
    ]
    return make_cluster(map(make_node, NODES), pods, map(make_workload, WORKLOADS))


def versions_of_records(chance, *, count=6):
    """Yield versions, each made from an earlier one, and the plain list of its records."""
    versions = [Records()]
    for _ in range(count):
        base = chance.choice(versions[-2:])
        names = {f"record-{chance.randrange(2 * PODS)}" for _ in range(chance.choice((1, 3, 30)))}
        changed = [random_record(name, chance) for name in sorted(names)]
        kept = [record for record in base if record.name not in names]
        match chance.choice(("read", "write", "write", "delete")):
            case "read":  # a list decodes some unchanged records anew
                listed = [replace(record) if chance.random() < 0.1 else record for record in (*kept, *changed)]
                version, plain = base.replaced_by(listed), listed
            case "write":
                version, plain = base.updated(changed), [*kept, *changed]
            case _:
                version, plain = base.without(names), kept
        versions.append(version)
        yield version, plain
