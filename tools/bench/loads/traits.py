"""What a cluster in use has beyond bare pods: constraints, objectives, and records of earlier moves."""

from collections.abc import Iterator
from typing import Final

from bench import population
from bench.population import ClusterSize
from controlplane.objects import Object
from descheduler.records.store import OBSERVED_PREFIX, PERIOD_LABEL, period_at
from launching.cluster_objects import OWN
from policies.values.cluster import WorkloadRef
from policies.values.evictions import Benefit, EvictionRecord, Landing, RecordState, Verdict, Verification, as_evidence
from policies.values.pods import LATENCY
from sources.kube.custom_resources import encode_record

OBJECTIVE: Final = "p99 <= 250ms"
FULL_RECORDS: Final = 4_500  # at `eviction.maxRecords`, 5,000, nothing would move
_OBJECTIVE_EVERY: Final = 25
_HOUR: Final = 3600.0


def has_objective(workload: int) -> bool:
    """Return whether a workload's pods are annotated with `OBJECTIVE`."""
    return workload % _OBJECTIVE_EVERY == _OBJECTIVE_EVERY - 1


def with_traits(pod: Object, workload: int) -> Object:
    """Add a workload's objective and constraints, which hold as long as its replicas are on different nodes.

    A quarter of the workloads each have required anti-affinity, a hard spread, preferred anti-affinity, or none.
    """
    own = {"matchLabels": {"app": population.workload_name(workload)}}
    term = {"topologyKey": "kubernetes.io/hostname", "labelSelector": own}
    preferred = {"weight": 100, "podAffinityTerm": term}
    kinds: list[Object] = [
        {"affinity": {"podAntiAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": [term]}}},
        {"topologySpreadConstraints": [{**term, "maxSkew": 1, "whenUnsatisfiable": "DoNotSchedule"}]},
        {"affinity": {"podAntiAffinity": {"preferredDuringSchedulingIgnoredDuringExecution": [preferred]}}},
        {},
    ]
    pod["spec"] |= kinds[workload % len(kinds)]
    if has_objective(workload):
        pod["metadata"]["annotations"][LATENCY] = OBJECTIVE
    return pod


def old_records(count: int, sizes: ClusterSize, *, now: float) -> Iterator[Object]:
    """Yield the records of moves that helped, from 46 to 2 hours ago."""
    for number in range(count):
        at, workload = now - (2 + 44 * number / count) * _HOUR, number % sizes.workloads
        namespace, owner = population.namespace(workload), population.replica_set_name(workload)
        source, *others = (population.node_name((7 * number + step) % sizes.nodes) for step in range(21))
        record = EvictionRecord(
            name=f"earlier-{number}",
            pod_uid=f"earlier-{number}",
            pod=f"{owner}-{number}",
            namespace=namespace,
            node=source,
            rule="expectedOverload",
            reason=f"{source} is at 120% of cpu for 3 min",
            at=at,
            ended_at=at,
            state=RecordState.ACCEPTED,
            workload=WorkloadRef("Deployment", namespace, population.workload_name(workload)),
            controller=WorkloadRef("ReplicaSet", namespace, owner),
            destination=others[0],
            alternatives=tuple(others),
            writer="bench",
            policy_hash="earlier",
            evidence=as_evidence(headroom=-0.2, node_scores={"cpu": 1.2}, pod_scores={"cpu": 0.25}, grace=30.0),
            verification=Verification(
                landing=Landing.MOVED,
                replacement=f"{owner}-{number}-next",
                replacement_uid=f"earlier-{number}-next",
                node=others[0],
                ready_at=at + 10,
                before={"headroom": -0.2},
                after={"headroom": 0.3},
                benefit=Benefit(
                    verdict=Verdict.HELPED, removed={"cpu": 700.0}, seconds=_HOUR, at=at + _HOUR, final=True
                ),
            ),
        )
        yield _encoded(record)


def holding_record(node: int, *, now: float) -> Object:
    """Return the record of an observed move that uses up a node's limit, and takes no load off it."""
    name = f"holding-{node}"
    record = EvictionRecord(
        name=OBSERVED_PREFIX + name,
        pod_uid=name,
        pod=name,
        namespace=population.namespace(node),
        node=population.node_name(node),
        rule="expectedOverload",
        reason="uses up the node's limit",
        at=now,
        ended_at=now,
        state=RecordState.OBSERVED,
        writer="bench",
        policy_hash="earlier",
    )
    return _encoded(record)


def _encoded(record: EvictionRecord) -> Object:
    body = encode_record(record, OWN)
    body["metadata"]["labels"] = {PERIOD_LABEL: str(period_at(record.at))}
    return body | {"status": {key: value for key, value in body["status"].items() if value is not None}}
