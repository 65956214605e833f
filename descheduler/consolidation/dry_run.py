"""Finds the nodes that could go in a snapshot, for the commands that only look, and writes the answer as JSON."""

from dataclasses import replace
from typing import Any, Final

from descheduler.consolidation.gains import find_gains
from descheduler.consolidation.search import find_consolidation
from descheduler.consolidation.survey import ConsolidationInput
from descheduler.plans.measurements import LoadMeasurements
from descheduler.solver.solution import Stop
from policies.eviction.context import preview_context
from policies.eviction.known_load import KnownLoad, Samples
from policies.model.policy import Policy
from policies.placement.saved_ranking import saved_replica_use
from policies.scope import PodScope
from policies.values.cluster import Cluster, is_closed
from policies.values.consolidation import Consolidation, Pin, PinGain
from policies.values.evictions import RecordState
from policies.values.formatting import format_count
from policies.values.recent_cpu import assume_steady
from policies.values.tolerances import NO_TOLERANCES
from sources.snapshots.snapshot import Snapshot

_AS_IF_LISTED: Final = "No pod is placed through Bayplan yet; this answer assumes that enforce lists every namespace"


def consolidate_snapshot(  # noqa: PLR0913  # all but two by keyword
    snapshot: Snapshot,
    policy: Policy,
    *,
    own_namespace: str,
    stop: Stop,
    seed: int = 1,
    most_nodes: int | None = None,
    gains: bool = False,
) -> Consolidation:
    """Return the nodes that could go, whatever `plan.consolidation.mode` says. Closed nodes are emptied first.

    If no pod has a scheduler in scope yet, the pods of other schedulers count as in scope. With `gains`, further
    searches tell what lifting pins would gain.
    """
    cluster = snapshot.cluster
    assumed = not policy.moves_pods or _is_before_enrolment(cluster, policy, own_namespace)
    context = preview_context(
        cluster,
        policy,
        observing=assumed,
        hypothetical=assumed,
        records=tuple(record for record in snapshot.records if record.state is not RecordState.OBSERVED),
        own_namespace=own_namespace,
        load=KnownLoad(
            measured=snapshot.standings,
            samples=Samples(recent_cpu=assume_steady(snapshot.use)),
            tolerances=snapshot.tolerances if policy.learns_tolerances else NO_TOLERANCES,
        ),
    )
    replicas = saved_replica_use(cluster.pods, use=snapshot.use, deviations=snapshot.deviations)
    question = ConsolidationInput(
        context=context,
        time_limit=policy.plan.time_limit,
        measured=LoadMeasurements(standings=snapshot.standings, use=snapshot.use, replicas=replicas),
        must_empty=frozenset(name for name, node in cluster.nodes.items() if is_closed(node)),
        most_nodes=most_nodes,
        seed=seed,
    )
    answer = find_consolidation(question, stop)
    if gains and not answer.failure:
        answer = replace(answer, gains=find_gains(question, answer, stop))
    if most_nodes is not None:
        limited = f"Only answers with at most {format_count(most_nodes, 'node')} were considered"
        answer = replace(answer, notes=(*answer.notes, limited))
    return replace(answer, notes=(*answer.notes, _AS_IF_LISTED)) if assumed else answer


def _is_before_enrolment(cluster: Cluster, policy: Policy, own_namespace: str) -> bool:
    """Return whether no pod is in scope, but some would be with another scheduler."""
    scope = PodScope.under(policy, own_namespace, cluster)
    pods = cluster.pods.values()
    return all(scope.exemption(pod) for pod in pods) and any(map(scope.only_scheduler_differs, pods))


def consolidation_as_dict(answer: Consolidation) -> dict[str, Any]:
    """Return an answer as JSON, with the number of its moves but not the moves themselves."""
    return {
        "nodes": [*answer.names],
        "moves": len(answer.moves),
        "movesByNode": {node.name: node.moves for node in answer.nodes},
        "saving": round(answer.saving, 6),
        "bound": {"nodes": answer.nodes_bound, "saving": round(answer.bound, 6)},
        "proven": answer.proven,
        "margin": answer.margin,
        "free": {name: round(share, 4) for name, share in answer.free.items()},
        "basis": "load" if answer.by_load else "requests",
        "limitsNeedSeconds": answer.duration,
        "stays": {name: {"reason": stay.reason, "message": stay.message} for name, stay in answer.stays.items()},
        "pins": [{"node": name} | pin_as_dict(pin) for name, stay in answer.stays.items() for pin in stay.pins],
        "notes": [*answer.notes],
        "gains": [*map(_gain_as_dict, answer.gains)],
    }


def _gain_as_dict(gain: PinGain) -> dict[str, Any]:
    workloads = [*map(str, gain.workloads)]
    return {"nodes": gain.nodes, "saving": round(gain.saving, 6), "workloads": workloads, "changes": [*gain.changes]}


def pin_as_dict(pin: Pin) -> dict[str, Any]:
    return {"pod": pin.pod, "rail": pin.check, "message": pin.message, "lasting": pin.lasting}
