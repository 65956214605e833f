"""Hands what a cycle has measured to the counting of gains. It queries nothing."""

from collections.abc import Iterable, Mapping
from dataclasses import replace
from itertools import compress
from typing import Final

from descheduler.cycle.state import CycleState, settling_time, slack_after_moves
from policies.buoyancy.contention import without_departed
from policies.eviction.benefit import MeasuredUse
from policies.rules.analysis import SignalAnalysis
from policies.totals.adding import add_rows
from policies.totals.following import Readings, recent_moves
from policies.totals.gains import count_gains
from policies.values.cluster import NODES, PODS, RECORDS
from policies.values.evictions import EvictionRecord
from policies.values.totals import Account

# Seconds between samples while there are recent moves, and afterwards. Each one rewrites the stored account.
_OFTEN = 60.0
_SELDOM = 300.0
_NEEDED: Final = frozenset({NODES, PODS, RECORDS})


def add_gains(account: Account, state: CycleState, record_list: Iterable[EvictionRecord]) -> Account:
    """Return the account with one more sample, if that is due. `record_list` includes this cycle's records."""
    followed = account.followed
    seen = state.analysis
    now = state.cluster.now
    if seen is None or state.mixed or _NEEDED & state.cluster.unreadable.keys():
        return account
    records = recent_moves(record_list, state.policy, now=now)
    every = _OFTEN if records else _SELDOM
    has_news = state.replacements or any(record.name not in followed.moves for record in records)
    if not has_news and (not followed.moves or now // every == followed.at // every):
        return account
    additive = (name for name, signal in state.policy.signals.resources.items() if signal.additive)
    readings = Readings(
        cluster=state.cluster,
        policy=state.policy,
        records=records,
        pods_on=seen.bound_pods.by_node,
        use={name: _known_use(seen, name, state.replacements) for name in additive},
        slack=slack_after_moves(state),
        tolerances=seen.tolerances,
        settling_time=settling_time(state.policy),
    )
    followed, rows = count_gains(followed, readings)
    return replace(account, totals=add_rows(account.totals, rows), followed=followed)


def _known_use(seen: SignalAnalysis, resource: str, replacements: Mapping[str, MeasuredUse]) -> MeasuredUse:
    pods = {seen.bound_pods.by_name[name].uid: score for name, score in seen.pod_scores.get(resource, {}).items()}
    pods |= replacements[resource].pods if resource in replacements else {}
    return MeasuredUse(nodes=node_use(seen, resource), pods=pods)


def node_use(seen: SignalAnalysis, resource: str) -> dict[str, float]:
    """Return the newest score, without pressure, of each node that is measured."""
    # Corrected for evictions only: other departures are read just for the nodes that may give a pod.
    saturation = without_departed(seen.saturation, seen.evictions.departures, signals=seen.policy.signals)
    layer = saturation.resources.index(resource)
    usable = saturation.whole[layer, :, -1] & saturation.verified[layer]
    used = saturation.scores[layer, :, -1] - saturation.pressure[layer, :, -1]
    return dict(compress(zip(saturation.nodes, used.tolist(), strict=True), usable.tolist()))
