"""Reads what the verdict on earlier moves needs, and only if a sample is due. It writes nothing."""

from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import replace
from itertools import compress, islice
from typing import Final

from descheduler.cycle.state import CycleState, Landed, only_pods, settling_time, slack_after_moves, traced_pods
from policies.buoyancy.contention import without_departed
from policies.buoyancy.departed_load import has_left
from policies.eviction import benefit
from policies.eviction.cpu_outcome import AfterMove, corrected_moves, judge_outcome
from policies.eviction.verdict.working_nodes import stalled_nodes
from policies.rules.analysis import SignalAnalysis, pod_scores
from policies.rules.load.cpu_gains import cores_of, cpu_waits_on, node_cpu
from policies.values.evictions import EvictionRecord, Landing
from policies.values.index import ClusterIndex
from policies.values.pods import Pod
from policies.values.resources import CPU
from sources.signals.reader import Inventory, PodPressureReader, SignalReader

_MOST_SIBLINGS: Final = 5

type _OpenReader = Callable[[Inventory], SignalReader]


def judge(state: CycleState, open_reader: _OpenReader) -> tuple[Landed, Mapping[str, benefit.MeasuredUse]]:
    """Return each move whose next sample was due with its updated `Verification`, and the use of the replacements."""
    cluster = replace(state.cluster, now=state.record_list.now)  # the time that records carry
    policy = state.policy
    moves = benefit.unjudged(state.record_list.records, now=cluster.now, settled_after=settling_time(policy))
    # A pod can outlast its grace period.
    moves = tuple(move for move in moves if move.verification.landing is not Landing.MOVED or has_left(move, cluster))
    if not any(benefit.is_due(record, cluster.now) for record in moves):
        return (), {}
    uids = (move.verification.replacement_uid for move in moves if move.verification.landing is Landing.MOVED)
    pods = [cluster.pods[uid] for uid in uids if uid is not None and uid in cluster.pods]
    reader = open_reader(only_pods(pods, state.cluster))
    use = {
        name: _measured_use(state, name, reader, pods)
        for name, signal in policy.signals.resources.items()
        if signal.additive and policy.signals.measure_pods(name)
    }
    if state.analysis is not None and CPU in use:
        moves = _with_cpu_outcomes(moves, state, state.analysis, open_reader)
    slack = slack_after_moves(state)
    judged = benefit.judge_moves(
        [benefit.with_newest_slack(move, slack) for move in moves], use, cluster=cluster, policy=policy
    )
    return tuple((record, replace(record.verification, benefit=found)) for record, found in judged), use


def _measured_use(state: CycleState, resource: str, reader: SignalReader, pods: Sequence[Pod]) -> benefit.MeasuredUse:
    if state.analysis is None or not pods:
        return benefit.MeasuredUse(nodes={}, pods={})
    scores = pod_scores(state.analysis, reader.pods(resource, state.cluster.now), resource=resource)
    return benefit.MeasuredUse(
        nodes=node_use(state.analysis, resource),
        pods={pod.uid: scores[str(pod)] for pod in pods if str(pod) in scores},
    )


def node_use(seen: SignalAnalysis, resource: str) -> dict[str, float]:
    """Return the newest score, without pressure, of each node that is measured."""
    # Corrected for evictions only: other departures are read just for the nodes that may give a pod.
    saturation = without_departed(seen.saturation, seen.evictions.departures, signals=seen.policy.signals)
    layer = saturation.resources.index(resource)
    usable = saturation.whole[layer, :, -1] & saturation.verified[layer]
    used = saturation.scores[layer, :, -1] - saturation.pressure[layer, :, -1]
    return dict(compress(zip(saturation.nodes, used.tolist(), strict=True), usable.tolist()))


def _with_cpu_outcomes(
    moves: Sequence[EvictionRecord], state: CycleState, seen: SignalAnalysis, open_reader: _OpenReader
) -> tuple[EvictionRecord, ...]:
    """Return the moves, in which those for CPU load note if they have failed. The pods of their nodes are queried."""
    due = [move for move in moves if benefit.is_due(move, state.record_list.now) and _shows_outcome(move, seen)]
    if not due:
        return tuple(moves)
    view = ClusterIndex(state.cluster, state.record_list.records)
    pods = [pod for move in due for pod in _concerned_pods(move, seen, view)]
    scores = pod_scores(seen, open_reader(only_pods(pods, state.cluster)).pods(CPU, state.cluster.now), resource=CPU)
    seen = _with_pod_pressure(seen, due, state, open_reader)
    outcomes = {move.name: _outcome(move, seen, view, scores) for move in due}
    return tuple(
        replace(move, verification=replace(move.verification, after={**move.verification.after, **outcome}))
        if (outcome := outcomes.get(move.name))
        else move
        for move in moves
    )


def _with_pod_pressure(
    seen: SignalAnalysis, moves: Sequence[EvictionRecord], state: CycleState, open_reader: _OpenReader
) -> SignalAnalysis:
    """Return the analysis with the pressure of the replacements whose nodes stall."""
    nodes = stalled_nodes(state.standings)
    uids = (move.verification.replacement_uid or "" for move in moves if move.verification.node in nodes)
    pods = [state.cluster.pods[uid] for uid in uids if uid in state.cluster.pods]
    if not pods or not isinstance(reader := open_reader(traced_pods(pods, state)), PodPressureReader):
        return seen
    return replace(seen, pod_pressure=reader.pod_pressure(state.cluster.now, span=0.0))


def _shows_outcome(move: EvictionRecord, seen: SignalAnalysis) -> bool:
    """Return whether a move needs a look. Later samples show a harm only by pressure or a full node."""
    node = move.verification.node or ""
    if move.had_cores is None or move.verification.landing is not Landing.MOVED or node not in seen.saturation.row:
        return False
    return _is_first_sample(move) or bool(cpu_waits_on(seen, node))


def _is_first_sample(move: EvictionRecord) -> bool:
    return move.verification.benefit is None or not move.verification.benefit.seconds


def _measured_waits(seen: SignalAnalysis, node: str) -> float | None:
    return None if node in seen.saturation.by_use else cpu_waits_on(seen, node)


def _concerned_pods(move: EvictionRecord, seen: SignalAnalysis, view: ClusterIndex) -> Iterator[Pod]:
    yield from seen.bound_pods.on(move.verification.node or "")
    if _is_first_sample(move):
        yield from seen.bound_pods.on(move.node)
        yield from _siblings(move, view)


def _siblings(move: EvictionRecord, view: ClusterIndex) -> list[Pod]:
    """Return some replicas on other nodes than those of the move."""
    pods = view.pods_in(move.workload) if move.workload else ()
    elsewhere = (pod for pod in pods if pod.ready and pod.node not in {move.node, move.verification.node})
    return [*islice(elsewhere, _MOST_SIBLINGS)]


def _outcome(
    move: EvictionRecord, seen: SignalAnalysis, view: ClusterIndex, scores: Mapping[str, float]
) -> dict[str, float]:
    node = move.verification.node or ""
    if (destination := node_cpu(seen, node, scores)) is None:
        return {}
    source = node_cpu(seen, move.node, scores)
    after = AfterMove(
        source=source,
        destination=destination,
        source_waits=None if source is None else cpu_waits_on(seen, move.node),
        destination_waits=_measured_waits(seen, node),
        siblings=[cores_of(seen, pod, scores) for pod in _siblings(move, view) if str(pod) in scores],
        is_first=_is_first_sample(move),
    )
    went_back = any(earlier.node == node for earlier in corrected_moves(move, view.origin_of))
    return judge_outcome(move, after, went_back=went_back)
