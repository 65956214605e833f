"""Which nodes could be emptied: the one answer of `assess` and `plan solve --consolidate`.

The load is what the descheduler would see, if a snapshot, the installation or a policy's own metrics give it. Otherwise
each node counts at its highest usage that lasted for two samples. A policy without `signals.resources` goes by
requests. The search leaves no capacity for Bayplan's own pods. If `plan.timeLimit` cuts it short, two runs can differ.
"""

import math
import threading
from dataclasses import dataclass, field, replace
from typing import Final

import numpy as np

from bayplan.cluster.policy_choice import ChosenPolicy
from bayplan.gathering.inputs import AssessInputs, policy_of
from bayplan.mobility.hold_reasons import describe_hold
from bayplan.mobility.ways_out import OVERRIDABLE, find_dead_end
from bayplan.options import DEFAULT_NAMESPACE
from descheduler.consolidation.dry_run import consolidate_snapshot
from policies.consolidation.immovable import goes_with_node
from policies.eviction.checks.order import under_plan
from policies.eviction.context import EvictionContext, preview_context
from policies.model.policy import Policy
from policies.values.cluster import Cluster
from policies.values.consolidation import Consolidation, Pin
from policies.values.evictions import Refusal
from policies.values.formatting import format_count, name_some
from policies.values.pods import live_pods
from policies.values.resources import CPU, MEMORY
from policies.values.signals import Confidence, Floats, NodeStanding
from sources.runtime import COLLECTOR
from sources.signals.past_use import NodeUse
from sources.snapshots.snapshot import Snapshot, Use

DEFAULT_PAST_DAYS: Final = 7
_BY_SIGNALS: Final = "This answer uses the load that Bayplan measured"
_FEW_UNSIZED: Final = 0.1  # arbitrary: nearly every cluster has some small pods without requests
_NO_NODES: Final = "The input has no nodes, so their room is not known"


@dataclass(frozen=True, slots=True, kw_only=True)
class Search:
    """What a command's options say about the search. Without `time_limit`, the policy's applies."""

    namespace: str = DEFAULT_NAMESPACE
    seed: int = 1
    most_nodes: int | None = None
    time_limit: float | None = None
    gains: bool = True
    stop: threading.Event = field(default_factory=threading.Event)


def needs_use(inputs: AssessInputs) -> bool:
    """Return whether the source of use counts. A policy's own signals come first, as the descheduler goes by them."""
    return inputs.basis != "requests" and not (inputs.snapshot and inputs.snapshot.is_measured)


def why_not_judged(inputs: AssessInputs) -> str | None:
    """Say so if the input lacks some pods or some nodes."""
    if inputs.partial or not (missing := inputs.missing_nodes):
        return inputs.partial
    return f"The files lack {format_count(len(missing), 'node')} on which pods run: {name_some(missing)}."


def find_unsized(cluster: Cluster) -> dict[str, bool]:
    """Return by UID whether a pod requests neither CPU nor memory. Pods that go with their node are left out."""
    pods = (pod for pod in live_pods(cluster.pods.values()) if pod.node and not goes_with_node(pod))
    return {pod.uid: not (pod.requests[CPU] or pod.requests[MEMORY]) for pod in pods}


def why_requests_mislead(answer: Consolidation, cluster: Cluster) -> str | None:
    """Say so if a saving goes by requests that many pods lack: of all, of those that move, or of those they join."""
    if answer.by_load or not (answer.moves or (answer.gains and not answer.nodes)):
        return None
    unsized = find_unsized(cluster)
    targets = {move.target for move in answer.moves}
    moved = [unsized.get(move.uid, False) for move in answer.moves]
    joined = [lacks for uid, lacks in unsized.items() if cluster.pods[uid].node in targets]
    if all(sum(some) <= _FEW_UNSIZED * len(some) for some in ([*unsized.values()], moved, joined)):
        return None
    count = sum(unsized.values())
    verb = "requests" if count == 1 else "request"
    return f"{format_count(count, 'pod')} {verb} nothing, and no measured use stands in for that"


def consolidate_inputs(
    inputs: AssessInputs, chosen: ChosenPolicy, search: Search, *, use: NodeUse | None
) -> Consolidation:
    """Return the nodes that could go. `use` comes from the inputs' source, and may be None unless `needs_use`."""
    policy = policy_of(chosen, inputs)
    known = inputs.snapshot or Snapshot(cluster=inputs.cluster)
    if why := why_not_judged(inputs):
        return Consolidation(at=inputs.cluster.now, margin=policy.plan.consolidation.margin, notes=(why,))
    if not inputs.has_nodes:
        return Consolidation(
            at=inputs.cluster.now, proven=True, margin=policy.plan.consolidation.margin, notes=(_NO_NODES,)
        )
    if use is None or not needs_use(inputs):
        answer = _search(known, policy, search)
        return replace(answer, notes=(_BY_SIGNALS, *answer.notes)) if answer.by_load else answer
    # Over days, pods come and go, so they share their node's highest use by their requests.
    pod_use = {} if use.step else _present_pod_use(inputs, use)
    return _search(replace(known, standings=peak_standings(use, policy), use=pod_use), policy, search)


def _search(snapshot: Snapshot, policy: Policy, search: Search) -> Consolidation:
    if search.time_limit is not None:
        policy = policy.model_copy(update={"plan": policy.plan.model_copy(update={"time_limit": search.time_limit})})
    with COLLECTOR.paused():  # each full collection would search the whole snapshot
        answer = consolidate_snapshot(
            snapshot,
            policy,
            own_namespace=search.namespace,
            stop=search.stop,
            seed=search.seed,
            most_nodes=search.most_nodes,
            gains=search.gains,
        )
        context = preview_context(
            snapshot.cluster, policy, observing=True, hypothetical=True, own_namespace=search.namespace
        )
        return _without_futile_overrides(answer, under_plan(context))


def _without_futile_overrides(answer: Consolidation, context: EvictionContext) -> Consolidation:
    """Take the override out of a pin's message if the pod would stay all the same, since an override may give up data.

    The pin then names the refusal that nothing lifts. `context` is that of a plan.
    """
    can_be_freed: set[object] = set()

    def reworded(pin: Pin) -> Pin:
        pod = context.cluster.pods.get(pin.uid)
        if pod is None or pin.check not in OVERRIDABLE:
            return pin
        # Trying changes takes time, so replicas that are alike share the answer.
        likeness = (pod.owner or pod.uid, pod.claims, pod.node_volumes, tuple(pod.annotations.items()))
        if likeness in can_be_freed:
            return pin
        dead_end = find_dead_end(pod, context)
        if dead_end is None or dead_end.check in OVERRIDABLE:
            can_be_freed.add(likeness)
            return pin
        reason, _ = describe_hold(Refusal(pin.check, pin.message), pod, context)
        return replace(pin, message=f"kept by {reason}, and no override would free it: {dead_end.message}")

    stays = dict(answer.stays)
    for node, stay in answer.stays.items():
        if pins := tuple(map(reworded, stay.pins)):
            message = stay.message.replace(stay.pins[0].message, pins[0].message)  # it quotes the first pin
            stays[node] = replace(stay, message=message, pins=pins)
    return replace(answer, stays=stays)


def _present_pod_use(inputs: AssessInputs, use: NodeUse) -> Use:
    uids = {str(pod): pod.uid for pod in live_pods(inputs.cluster.pods.values())}
    return {
        resource: {
            uids[pod_use.pod]: float(pod_use.values[0]) for pod_use in inputs.source.of_pods(resource, use.times)
        }
        for resource in use.shares
    }


def peak_standings(use: NodeUse, policy: Policy) -> dict[str, NodeStanding]:
    """Score each measured node by its highest use that lasted for two samples, or else by its highest sample."""
    peaks = {}
    for resource, shares in use.shares.items():
        # A sample beside a missing one has not been seen to last.
        lasting: Floats = np.fmax.reduce(np.minimum(shares[:-1], shares[1:]), axis=0, initial=np.nan)
        single: Floats = np.fmax.reduce(shares, axis=0)
        highest = np.where(np.isnan(lasting), single, lasting)
        signal = policy.signals.resources.get(resource)
        full = signal.full if signal is not None and signal.additive else 1.0  # else its score is no share of use
        peaks[resource] = (highest / full).tolist()
    standings = {}
    for at, node in enumerate(use.nodes):
        scores = {resource: peak[at] for resource, peak in peaks.items() if not math.isnan(peak[at])}
        if CPU in scores:
            standings[node] = NodeStanding(node=node, confidence=Confidence.FULL, scores=scores)
    return standings
