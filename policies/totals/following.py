"""Follows moved pods and their use, from what a cycle has read anyway.

A pod's use may have fallen since its last measurement. So that no gain is overstated, any later fall in its node's load
is taken to be that pod's.
"""

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Final

from policies.buoyancy.expected_overload import SMALL_SHARE
from policies.drains.notices import is_draining
from policies.eviction.benefit import OBSERVE_FOR, MeasuredUse, was_proposed_for_load
from policies.eviction.cpu_outcome import helped_nobody
from policies.model.policy import Policy
from policies.scope import workload_of
from policies.values.cluster import Cluster
from policies.values.evictions import EvictionRecord, Landing, RecordState
from policies.values.gains import HOT, FollowedMove, Miss, PodUse
from policies.values.plans import RELIEF
from policies.values.pods import Pod
from policies.values.records import as_records
from policies.values.resources import CPU, MEMORY
from policies.values.tolerances import Tolerances
from policies.values.totals import DAY

FOLLOW_FOR: Final = 7 * DAY  # after a pod's last measurement; the period that `assess` looks at
MOST_FOLLOWED: Final = 200  # about 30 KB when stored
_MOST_MISSES: Final = 8  # services of one move
_FADED: Final = 0.5  # of a pod's measured use; after such a fall, a later rise of its node may be any pod's
_DIGITS: Final = 3


@dataclass(frozen=True, slots=True, kw_only=True)
class Readings:
    """What a cycle has measured: `use` by additive resource, and `slack` by pod UID.

    `records` come from `recent_moves`. A move shows fully in the signals after `settling_time` seconds.
    """

    cluster: Cluster
    policy: Policy
    records: Sequence[EvictionRecord]
    pods_on: Mapping[str, Sequence[Pod]]
    use: Mapping[str, MeasuredUse]
    slack: Mapping[str, float]
    tolerances: Tolerances
    settling_time: float

    @property
    def limits(self) -> dict[str, float]:
        """The scores above which a node is overloaded."""
        full = self.policy.signals.full_shares()
        return {name: HOT / full.get(name, 1.0) for name in (CPU, MEMORY)}

    def running(self, uid: str) -> Pod | None:
        """Return a pod unless it has gone or is going."""
        pod = self.cluster.pods.get(uid)
        return None if pod is None or pod.ended or pod.terminating else pod


def recent_moves(records: Iterable[EvictionRecord], policy: Policy, *, now: float) -> list[EvictionRecord]:
    """Return the newest moves for load that were made, or that enforcing would have made; oldest first."""
    since = now - 2 * OBSERVE_FOR
    lately = as_records(records).recent(after=since, besides=_has_long_grace)
    recent = [record for record in lately if record.effective_at > since and was_proposed_for_load(record)]
    observed = [record for record in recent if record.state is RecordState.OBSERVED and not record.hypothetical]
    # A listed pod's step is not followed, and half of a plan would gain too much.
    halves = (record for record in observed if record.rule == RELIEF and policy.acts_in(record.namespace))
    halved = {node for record in halves for node in (record.node, record.destination)}
    moves = [record for record in recent if record.counts and not helped_nobody(record)] + [
        record
        for record in observed
        if not policy.acts_in(record.namespace)
        and not (record.rule == RELIEF and halved & {record.node, record.destination})
    ]
    # Real moves sort last, so that an observed move never displaces one.
    ranked = sorted(moves, key=lambda record: (record.counts, record.at, record.name))
    kept = ranked[-MOST_FOLLOWED:]
    return sorted(kept, key=lambda record: (record.at, record.name))


def _has_long_grace(record: EvictionRecord) -> bool:
    return record.has_long_grace


def follow_moves(known: Mapping[str, FollowedMove], readings: Readings) -> dict[str, FollowedMove]:
    """Add new moves and measurements, and drop the moves of which nothing more can be told."""
    moves = {name: move for name, move in known.items() if _can_be_told(move, readings)}
    earlier = {move.pod: move for move in known.values() if move.destination and not move.observed}
    for record in readings.records:
        move = known.get(record.name) or _begin(record, readings, earlier.get(record.pod_uid))
        moves[record.name] = move if move.pod else _settle(move, record, readings)
    kept = sorted(moves, key=lambda name: (not moves[name].observed, moves[name].at, name))[-MOST_FOLLOWED:]
    newest = sorted(kept, key=lambda name: (moves[name].at, name))
    return {name: _measure(_unless_drained(moves[name], readings), readings) for name in newest}


def present_use(use: PodUse, node: float) -> float:
    """Return the least that a pod uses now: any fall in its node's load since it was measured may be its own."""
    return max(0.0, use.pod - max(0.0, use.node - node))


def _can_be_told(move: FollowedMove, readings: Readings) -> bool:
    pod = readings.running(move.pod)
    if pod is None or (move.observed and readings.policy.acts_in(pod.namespace)):
        return False
    return readings.cluster.now - move.measured_at < FOLLOW_FOR


def _unless_drained(move: FollowedMove, readings: Readings) -> FollowedMove:
    """Stop counting a move once its source is drained: the pod would have left without Bayplan too."""
    source = readings.cluster.nodes.get(move.source)
    return replace(move, destination="") if move.pod and source and is_draining(source) else move


def _begin(record: EvictionRecord, readings: Readings, earlier: FollowedMove | None) -> FollowedMove:
    if earlier is not None and record.counts:
        # Without Bayplan the pod would never have been on the node that it leaves now.
        return replace(earlier, measured_at=record.at, pod="", use={})
    loads = _loads_at(record) or {
        name: use.nodes[record.node] for name, use in readings.use.items() if record.node in use.nodes
    }
    return FollowedMove(
        at=record.at,
        measured_at=record.at,
        observed=not record.counts,
        source=record.node,
        was_overloaded=any(loads.get(name, 0.0) > limit for name, limit in readings.limits.items()),
        misses=_misses(record, readings, {name: load for name, load in loads.items() if name != MEMORY}),
    )


def _misses(record: EvictionRecord, readings: Readings, loads: Mapping[str, float]) -> dict[str, Miss]:
    """Return the services that miss on a move's source, whichever rule asked. `loads` are those that can slow them."""
    resource = CPU if record.for_services else max(loads, key=loads.__getitem__, default="")
    is_odd = bool(record.for_services) and record.tolerated_use is None
    if is_odd or resource not in readings.use or resource not in loads:
        sufferer = readings.cluster.pods.get(next(iter(record.sufferers), record.pod_uid))
        return {workload_of(sufferer): Miss("", 0.0)} if sufferer and (record.slack or 0.0) < 0 else {}
    services = {workload_of(pod) for pod in readings.pods_on.get(record.node, ()) if readings.slack.get(pod.uid, 0) < 0}
    return dict.fromkeys(sorted(services)[:_MOST_MISSES], Miss(resource, round(loads[resource], _DIGITS)))


def _loads_at(record: EvictionRecord) -> dict[str, float]:
    """Return the source's scores at the decision, without pressure."""
    loads = record.node_scores
    if loads:
        loads[max(sorted(loads), key=loads.__getitem__)] -= record.pressure or 0.0
    return loads


def _settle(move: FollowedMove, record: EvictionRecord, readings: Readings) -> FollowedMove:
    """Begin to count a move once the signals show it. That makes up for their showing a trouble's end late."""
    now = readings.cluster.now
    seen = record.verification
    settled = replace(move, settled_at=now, measured_at=now)
    steps = 2 if record.rule == RELIEF else 1  # one pod makes room, and then the other moves
    if move.observed and record.destination and now - record.at >= steps * readings.settling_time:
        loads = _loads_at(record)
        use = {
            name: PodUse(round(score, _DIGITS), round(loads[name], _DIGITS))
            for name, score in record.pod_scores.items()
            if name in loads and name in readings.use
        }
        return replace(settled, pod=record.pod_uid, destination=record.destination, use=use)
    if seen.landing is Landing.MOVED and seen.benefit is not None:
        return replace(settled, pod=seen.replacement_uid or "", destination=seen.node or "")
    return replace(move, destination=seen.node or record.destination or "")


def _measure(move: FollowedMove, readings: Readings) -> FollowedMove:
    use = dict(move.use)
    at = move.measured_at
    for name, measured in readings.use.items():
        if (node := measured.nodes.get(move.source if move.observed else move.destination)) is None:
            continue
        if move.pod in measured.pods:
            use[name] = PodUse(round(measured.pods[move.pod], _DIGITS), round(node, _DIGITS))
            at = readings.cluster.now
        elif name in use and use[name].node - node > max(_FADED * use[name].pod, SMALL_SHARE):
            use[name] = PodUse(round(present_use(use[name], node), _DIGITS), round(node, _DIGITS))
    return replace(move, use=use, measured_at=at)
