"""Collects the measurements by which earlier moves are judged. The judgement is in `policies/eviction/benefit.py`."""

from collections.abc import Callable, Collection
from dataclasses import replace
from itertools import compress

from descheduler.cycle.state import CycleState, Landed, settling_time
from policies.eviction import benefit
from policies.eviction.rules.analysis import arithmetic, pod_scores
from policies.scoring.contention import without_departed
from policies.values.evictions import Landing
from policies.values.pods import Pod
from sources.signals.reader import Inventory, SignalReader


def judge(state: CycleState, open_reader: Callable[[Inventory], SignalReader]) -> Landed:
    """Return each move whose next sample was due, with its updated `Verification`.

    Only the replacements' use is queried, and only if a sample is due.
    """
    cluster, policy = replace(state.cluster, now=state.ledger.now), state.policy  # the time that records carry
    moves = benefit.unjudged(state.ledger.records, now=cluster.now, settled_after=settling_time(policy))
    if not any(benefit.is_due(record, cluster.now) for record in moves):
        return ()
    uids = (one.verification.replacement_uid for one in moves if one.verification.landing is Landing.MOVED)
    pods = [cluster.pods[uid] for uid in uids if uid is not None and uid in cluster.pods]
    reader = open_reader(Inventory(nodes=cluster.nodes, pods={str(pod) for pod in pods}))
    use = {
        name: _measured_use(state, name, reader, pods)
        for name, signal in policy.signals.resources.items()
        if signal.additive and policy.signals.measure_pods(name)
    }
    judged = benefit.judge_moves(moves, use, cluster=cluster, policy=policy)
    return tuple((record, replace(record.verification, benefit=found)) for record, found in judged)


def _measured_use(state: CycleState, resource: str, reader: SignalReader, pods: Collection[Pod]) -> benefit.MeasuredUse:
    if state.analysis is None or not pods:
        return benefit.MeasuredUse(nodes={}, pods={})
    # Corrected for evictions only: other departures are read just for the nodes that may give a pod.
    saturation = without_departed(
        state.analysis.saturation, state.analysis.evictions.departures, arithmetic=arithmetic(state.policy.signals)
    )
    scores = pod_scores(state.analysis, reader.pods(resource, state.cluster.now), resource=resource)
    layer = saturation.resources.index(resource)
    usable = saturation.whole[layer, :, -1] & saturation.verified[layer]
    used = saturation.scores[layer, :, -1] - saturation.pressure[layer, :, -1]
    return benefit.MeasuredUse(
        nodes=dict(compress(zip(saturation.nodes, used.tolist(), strict=True), usable.tolist())),
        pods={pod.uid: scores[str(pod)] for pod in pods if str(pod) in scores},
    )
