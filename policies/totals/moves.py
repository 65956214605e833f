"""Counts moves and what they cost, and the pods and nodes that plans have gained.

* Moves are evictions, restarts and surges, also those that were undone. Clean-ups and drained pods do not count. While
  observing, the figure is the most that were proposed at one time for a trouble.
* A move was in vain if it was undone, if its replacement returned or was not Ready in time, or if
  `policies/eviction/benefit.py` judged it so. That is not known while observing.
* A downtime begins when Bayplan evicts a workload's last Ready pod, and lasts until the replacement is Ready or has
  timed out. While observing, only their number is known.
* A pod counts as scheduled if a plan placed it on a node off which it moved another pod. While observing, the figure is
  the most such pods of a workload in one plan.
* A node counts as freed if it was removed soon after consolidation moved its pods. While observing, the figure is the
  most that could have been emptied at one time, up to 100.

Nobody can tell whether an autoscaler would later have removed a freed node by itself, or whether a pod would later have
found room. If a single run is killed between a plan's end and its report, that plan's pods are not counted.
"""

from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator
from typing import Final

from policies.eviction.benefit import verdict_of
from policies.eviction.slow_starts import wait_for_replacement
from policies.model.policy import Policy
from policies.values.cluster import NODES, Cluster
from policies.values.evictions import EvictionRecord, Landing, RecordState, Verdict
from policies.values.handover import ConsolidationReport
from policies.values.plans import CONSOLIDATION, KEEP_ROOM, RELIEF, RULE, Plan, PlanAction
from policies.values.records import as_records
from policies.values.totals import Entry, Figure

_TOGETHER: Final = 5.0  # seconds in which one cycle or plan writes its observed records
_REMOVAL_TAKES: Final = 600.0  # arbitrary: an autoscaler that begins at the deadline needs some minutes


def count_moves(records: Iterable[EvictionRecord]) -> Iterator[Entry]:
    """Count the moves and restarts that have ended. An undone surge started a pod, so it is a move in vain."""
    troubles = defaultdict[str, list[EvictionRecord]](list)
    for record in records:
        if record.is_clean_up or record.surging or record.hypothetical:
            continue
        if record.state is RecordState.OBSERVED:
            troubles[_trouble_of(record)].append(record)
        elif _was_evicted(record):
            in_place = record.is_restart and record.verification.landing is Landing.RETURNED
            in_vain = not in_place and verdict_of(record) is Verdict.IN_VAIN
            yield _entry("move", record, {Figure.MOVES: 1, Figure.MOVES_IN_VAIN: in_vain, Figure.GAPS: record.has_gap})
        elif record.uses_limits and not record.counts:
            yield _entry("move", record, {Figure.MOVES: 1, Figure.MOVES_IN_VAIN: 1})
    for key, seen in troubles.items():
        yield from _count_observed(key, seen)


def _trouble_of(record: EvictionRecord) -> str:
    """Name what an observed move is for. Nothing moves, so other pods are soon proposed for the same."""
    if record.verification.before or record.rule == RELIEF:
        return f"load/{record.node}"
    if record.is_optional or record.evens_out or record.rule in {RULE, KEEP_ROOM, CONSOLIDATION}:
        return f"{record.rule}/{record.workload or record.pod_uid}"
    return f"pod/{record.pod_uid}"


def _count_observed(key: str, records: Iterable[EvictionRecord]) -> Iterator[Entry]:
    """Count the most moves that were proposed at one time for a trouble."""
    began = 0.0
    amounts = Counter[Figure]()
    for record in sorted(records, key=lambda record: (record.at, record.name)):
        if record.at - began > _TOGETHER:
            began = record.at
            amounts = Counter()
        amounts[Figure.MOVES] += record.rule not in {RULE, CONSOLIDATION}  # those are counted with their gain
        amounts[Figure.GAPS] += record.has_gap
        yield Entry(key=f"move/{key}", at=record.at, amounts=dict(amounts), namespace=record.namespace, observed=True)


def count_aftermath(records: Iterable[EvictionRecord], cluster: Cluster, policy: Policy) -> Iterator[Entry]:
    """Count how long downtimes lasted, and the nodes that were removed after consolidation had moved their pods."""
    removed_within = policy.plan.consolidation.remove_within + _REMOVAL_TAKES
    for record in as_records(records).where(_has_aftermath):
        if record.has_gap and _was_evicted(record) and (seconds := _downtime_of(record, cluster, policy)):
            yield _entry("gap", record, {Figure.GAP_SECONDS: seconds})
        emptied = record.rule == CONSOLIDATION and _was_evicted(record) and cluster.now - record.at <= removed_within
        if emptied and record.node not in cluster.nodes and NODES not in cluster.unreadable:
            yield Entry(key=f"node/{record.node}", at=record.at, amounts={Figure.NODES_FREED: 1})


def _has_aftermath(record: EvictionRecord) -> bool:
    return record.has_gap or record.rule == CONSOLIDATION


def _downtime_of(record: EvictionRecord, cluster: Cluster, policy: Policy) -> float | None:
    seen = record.verification
    timeout = wait_for_replacement(record, cluster, policy.eviction.landing_timeout)
    if seen.ready_at is not None:
        return max(0.0, seen.ready_at - record.at)
    # The record of a pod that returned to its node is closed before the pod is Ready.
    new = cluster.pods.get(seen.replacement_uid or "")
    if new is not None and new.ready and 0 < (took := (new.ready_since or 0.0) - record.at) <= timeout:
        return took
    return min(timeout, cluster.now - record.at) if seen.landing is Landing.TIMED_OUT else None


def _was_evicted(record: EvictionRecord) -> bool:
    """Return whether the pod went. If the answer was lost with its process, a replacement shows that."""
    replaced = record.counts and not record.surging and record.verification.replacement_uid is not None
    return replaced or record.state is RecordState.ACCEPTED


def _entry(kind: str, record: EvictionRecord, amounts: dict[Figure, float]) -> Entry:
    return Entry(key=f"{kind}/{record.name}", at=record.at, amounts=amounts, namespace=record.namespace)


def count_plan(plan: Plan) -> Iterator[Entry]:
    """Count the waiting pods for which an ended plan moved others away. The scheduler may have seated the rest."""
    if not plan.phase.ended or plan.trigger == KEEP_ROOM:
        return
    moves = [step for step in plan.entries if step.action is PlanAction.MOVE]
    placed = sorted((step for step in plan.entries if not step.disrupts), key=str)
    vacated = {step.source for step in moves}
    seated = [step for step in placed if step.target in vacated]
    if not plan.observing:  # which pods are missing is not stored
        seated = seated[max(0, len(placed) - plan.progress.placed) :] if plan.progress.moved else []
    at = plan.finished_at or plan.started_at
    # An observed pod goes on waiting, and so does its successor after a rollout.
    owners = Counter((step.namespace, str(step.workload or step.uid)) for step in seated)
    for (namespace, owner), pods in owners.items():
        key = f"seated/{owner}/{'' if plan.observing else plan.name}"
        yield Entry(key=key, at=at, amounts={Figure.PODS_SEATED: pods}, namespace=namespace, observed=plan.observing)
    if plan.observing and placed and plan.trigger != RELIEF:
        key = f"seating/{placed[0].workload or placed[0].uid}"
        for count, step in enumerate(plan.disruptions, 1):
            yield Entry(key=key, at=at, amounts={Figure.MOVES: count}, namespace=step.namespace, observed=True)


def count_removable(report: ConsolidationReport) -> Iterator[Entry]:
    """Count the most nodes that an observing consolidation could have emptied at one time."""
    if report.mode == "observe" and report.moves:
        amounts = {Figure.NODES_FREED: sum(map(bool, report.removable.values())), Figure.MOVES: report.moves}
        yield Entry(key="removable", at=report.at, amounts=amounts, observed=True)
