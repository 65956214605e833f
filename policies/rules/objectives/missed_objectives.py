"""The rule `objectives`: where load makes a pod miss its objective, move that pod or a neighbour.

The rule finds the misses that a move can cure. Which pod goes, and where, is left to the candidates' `CureGain`.
`soft_slo.py` says how the rule `soft-slo` differs from this one.
"""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from enum import Enum, auto
from functools import partial
from hashlib import blake2s
from typing import Final, NamedTuple

from policies.buoyancy.expected_overload import risk_model
from policies.model.rules.objectives import ObjectivesRule
from policies.rules.analysis import SignalAnalysis, build_candidate, check_memory_known, lasting_misses
from policies.rules.base import Rule, RuleInput
from policies.rules.load import saturated_nodes
from policies.rules.load.expected_overload import pressure_by_node
from policies.rules.load.throttling import OWN_LIMIT, describe_throttling, describe_unknown_use
from policies.rules.load.wording import describe_usage
from policies.rules.objectives.backoff import MOST_NEIGHBOURS, service_keys
from policies.rules.objectives.cpu_wait import cpu_wait
from policies.rules.objectives.gain import CureGain, cure_model
from policies.rules.objectives.replicas import (
    Replica,
    cpu_use,
    lacks_another_resource,
    odd_node,
    replicas_by_service,
    unexplained_misses,
)
from policies.rules.objectives.soft_slo import NOT_PLACEMENT
from policies.rules.objectives.trials import (
    earns_second_try,
    may_blame_neighbours,
    replicas_to_judge,
    trial_limit,
    why_trial_waits,
)
from policies.scope import service_of, workload_of
from policies.values.evictions import Candidate, Overload, Proposal, Refusal
from policies.values.load_evidence import is_load_shown, is_no_node_quiet_enough, much_quieter_than
from policies.values.pods import Pod
from policies.values.resources import CPU
from policies.values.tolerances import MARGIN, SHARED_UP_TO, Service

_WORST_NODES = _OTHER_NODES = 10  # of one examination; each of their pods may need a search of all nodes
_TRY_AFTER: Final = 180.0  # seconds; longer than it takes to name a suspect, which needs the pod as a witness


class _Cause(Enum):
    """Why a move may cure a miss. Only the first two let a neighbour move."""

    LOAD = auto()
    MAYBE_LOAD = auto()
    SUSPECT_NODE = auto()
    ODD_NODE = auto()
    LAST_MOVE = auto()


class _Miss(NamedTuple):
    """`limit` is the CPU use up to which a node is expected to cure it. It is None if load is not the cause."""

    replica: Replica
    cause: _Cause
    limit: float | None = None

    def at_use(self, use: float) -> _Miss:
        return self._replace(replica=replace(self.replica, use=use))


def build(settings: ObjectivesRule) -> Rule:
    return Rule(propose=partial(_propose, settings=settings), rations=True)


def _propose(given: RuleInput, *, settings: ObjectivesRule) -> Iterator[Proposal]:
    """Yield a proposal for each node with a curable miss, and a refusal for each service with another."""
    seen = given.signals
    if not given.policy.protects_services or not any(given.serves(pod.namespace) for pod in lasting_misses(seen)):
        return
    by_node: dict[str, list[_Miss]] = {}
    trials: set[str] = set()
    for name, measured in sorted(replicas_by_service(seen).items()):
        if not given.serves(name.partition("/")[0]):
            continue
        service = seen.tolerances.services.get(name, Service())
        replicas = replicas_to_judge(seen, measured, service)
        refused: dict[str, Proposal] = {}
        for replica, result in _judge_misses(seen, service, replicas):
            if isinstance(result, Refusal):
                workload = seen.bound_pods.workload(replica.pod)
                proposal = Proposal(rule="", trouble=f"{name} misses its objective", workload=workload, refusal=result)
                refused.setdefault(result.check, proposal)
            else:
                by_node.setdefault(replica.node, []).append(result)
        yield from refused.values()
        if all(replica.misses for replica in measured):
            trials.update(service_keys(name))
    pods_per_node = len(given.cluster.pods) / max(1, len(given.cluster.nodes))
    model = cure_model(risk_model(given.policy.buoyancy), price=settings.price, pods_per_node=pods_per_node)
    gain = CureGain(CPU, model, pressure=pressure_by_node(seen, CPU), trials=trials)
    use = cpu_use(seen.contention.saturation)
    blind = saturated_nodes.blind_spot(seen)
    for node in _examined(by_node, now=seen.cluster.now):
        # Without the load that has left, since its effect on latency shows later.
        present = [miss.at_use(use[node]) for miss in by_node[node] if node in use]
        if left := [miss for miss in present if miss.limit is None or miss.replica.is_over(miss.limit)]:
            proposal = _proposal(seen, left, gain)
            if (refusal := blind or check_memory_known(seen, [node])) is not None:
                proposal = replace(proposal, candidates=(), overload=None, refusal=refusal)
            yield from saturated_nodes.without_slow_followers(seen, proposal, CPU)


def _examined(by_node: Mapping[str, Sequence[_Miss]], *, now: float) -> list[str]:
    """Return the nodes with the most misses, and some others by turns, since the worst may have no cure."""
    ranked = sorted(by_node, key=lambda node: (-len(by_node[node]), -by_node[node][0].replica.use, node))
    drawn = sorted(ranked[_WORST_NODES:], key=lambda node: blake2s(f"{now // 60}/{node}".encode()).digest())
    return [*ranked[:_WORST_NODES], *sorted(drawn[:_OTHER_NODES], key=ranked.index)]


def _judge_misses(
    seen: SignalAnalysis, service: Service, replicas: Sequence[Replica]
) -> Iterator[tuple[Replica, _Miss | Refusal]]:
    """Yield each replica with a lasting miss, the slowest first, with its cause or with why no move would cure it."""
    lasting = [replica for replica in replicas if replica.lasting and not lacks_another_resource(seen, replica.node)]
    if not lasting:
        return
    unexplained = unexplained_misses(replicas, service.curve)
    everywhere = all(replica.misses for replica in replicas) and len({replica.node for replica in replicas}) > 1
    has_waited = service.odd_since is not None and seen.cluster.now - service.odd_since >= _TRY_AFTER
    odd = odd_node(replicas, service) if has_waited else None
    for replica in sorted(lasting, key=lambda replica: replica.slack):
        why_not_load = unexplained.get(replica.pod.uid)
        if throttled := describe_throttling(seen, replica.pod) or describe_unknown_use(seen, replica.pod):
            yield replica, Refusal(OWN_LIMIT, f"{replica}, but {throttled}")
        elif replica.node in seen.tolerances.suspects and not everywhere:
            # What load explains can be cured by a neighbour's move here too.
            is_explained = not why_not_load and not unexplained_misses([replica], service.curve)
            if is_explained and _is_shown_cause(replica, service):
                yield replica, _Miss(replica, _Cause.LOAD, service.tolerates)
            else:
                yield replica, _Miss(replica, _Cause.SUSPECT_NODE)
        elif earns_second_try(seen, replica, replicas, service):
            yield replica, _Miss(replica, _Cause.LAST_MOVE)
        elif replica.node == odd and odd not in seen.tolerances.slow_since:
            yield replica, _Miss(replica, _Cause.ODD_NODE)
        else:
            yield replica, _judge_load(replica, replicas, service, why_not_load=why_not_load)


def _judge_load(
    replica: Replica, siblings: Sequence[Replica], service: Service, *, why_not_load: str | None
) -> _Miss | Refusal:
    """Return how far the samples show that its node's load makes a pod miss."""
    if why_not_load is None and _is_shown_cause(replica, service):
        return _Miss(replica, _Cause.LOAD, service.tolerates)
    limit = trial_limit(replica, siblings, service, is_usual=why_not_load is None)
    if limit is None:
        return _not_placement(replica, why_not_load or _why_no_trial(replica, service))
    why_not_yet = why_trial_waits(replica)
    return _Miss(replica, _Cause.MAYBE_LOAD, limit) if why_not_yet is None else _not_placement(replica, why_not_yet)


def _is_shown_cause(replica: Replica, service: Service) -> bool:
    return replica.is_over(service.tolerates) and is_load_shown(service.curve, up_to=replica.use)


def _why_no_trial(replica: Replica, service: Service) -> str:
    if is_no_node_quiet_enough(service.curve):
        return "no node would be quiet enough"
    if service.tolerates is not None and replica.use <= service.tolerates and not service.curve:
        return f"this service usually does well on nodes below {service.tolerates:.0%}"
    if much_quieter_than(replica.use) is None:
        return "no node can be much quieter"
    return "this service has met its objective at that load"


def _not_placement(replica: Replica, why: str) -> Refusal:
    return Refusal(NOT_PLACEMENT, f"{replica.pod} has {replica} on {replica.node} at {replica.use:.0%} CPU, but {why}")


def _proposal(seen: SignalAnalysis, misses: Sequence[_Miss], gain: CureGain) -> Proposal:
    """Offer a node's pods that miss, and the neighbours that could cure the one that needs least."""
    easiest = max(misses, key=lambda miss: (miss.cause is _Cause.LOAD, _blames_neighbours(seen, miss), miss.limit or 0))
    sufferer = easiest.replica
    scores = seen.pod_scores.get(CPU, {})
    own = [_candidate(seen, miss.replica.pod, miss, gain) for miss in misses if str(miss.replica.pod) in scores]
    trouble = f"{workload_of(sufferer.pod)} misses its objective on {sufferer.node}"
    empty = Proposal(rule="", trouble=trouble, node=sufferer.node)
    if not own:
        message = f"{sufferer.pod} has {sufferer}, but no fresh, verified measurement of its cpu"
        return replace(empty, refusal=Refusal("no-candidate", message))
    limit = easiest.limit
    if limit is None or not _blames_neighbours(seen, easiest):
        return replace(empty, candidates=tuple(own))
    if easiest.cause is _Cause.MAYBE_LOAD:
        gain = replace(gain, own_trial=_candidate(seen, sufferer.pod, easiest, gain))

    excess = max(0.0, sufferer.use - limit) + MARGIN
    # A series of moves stops at the use that every service must share.
    least = excess / MOST_NEIGHBOURS if limit >= SHARED_UP_TO else excess
    taken = {miss.replica.pod.uid for miss in misses}
    pods = [
        pod for pod in seen.bound_pods.on(sufferer.node) if pod.uid not in taken and scores.get(str(pod), 0.0) >= least
    ]
    neighbours = tuple(
        _candidate(seen, pod, easiest, gain).noting(sufferers={sufferer.pod.uid: 1.0}, excess_use=excess)
        for pod in sorted(pods, key=lambda pod: (-scores[str(pod)], pod.priority, str(pod)))
    )
    overload = Overload(
        resource=CPU, additive=True, score=sufferer.use, gap=excess, needed=0.0, pods=neighbours, for_objective=True
    )
    return replace(empty, candidates=(*own, *neighbours), overload=overload)


def _blames_neighbours(seen: SignalAnalysis, miss: _Miss) -> bool:
    """Return whether a pod's neighbours may be moved for its miss."""
    replica = miss.replica
    if replica.use <= SHARED_UP_TO:
        return False
    is_measured = str(replica.pod) in seen.pod_scores.get(CPU, {})
    is_trial = miss.cause is _Cause.MAYBE_LOAD and is_measured and may_blame_neighbours(seen, replica)
    return miss.cause is _Cause.LOAD or is_trial


def _candidate(seen: SignalAnalysis, pod: Pod, miss: _Miss, gain: CureGain) -> Candidate:
    sufferer = miss.replica
    # The web UI finds the service of a neighbour's move by the first pod that the reason names.
    is_neighbour = pod.uid != sufferer.pod.uid
    reason = f"{sufferer.pod} has {sufferer}: {_describe_cause(seen, miss, is_neighbour=is_neighbour)}"
    if is_neighbour:
        reason += f". Its neighbour {pod} {describe_usage(seen, pod, CPU)}"
    candidate = replace(build_candidate(seen, pod, rule="", reason=reason, slack=sufferer.slack), gain=gain)
    return candidate.noting(
        for_services=service_keys(service_of(sufferer.pod, seen.tolerances)),
        tolerated_use=miss.limit,
        is_trial=miss.cause in {_Cause.MAYBE_LOAD, _Cause.ODD_NODE},
        is_second_try=miss.cause is _Cause.LAST_MOVE,
    )


def _describe_cause(seen: SignalAnalysis, miss: _Miss, *, is_neighbour: bool) -> str:
    node = miss.replica.node
    use = f"{miss.replica.use:.0%}"
    match miss.cause:
        case _Cause.LOAD:
            return f"{node} is at {use} CPU, and this service does well below {miss.limit:.0%}"
        case _Cause.MAYBE_LOAD if is_neighbour:
            wait = cpu_wait(seen, miss.replica.pod)
            waits = "" if wait is None else f", where it waits for a CPU {wait:.0%} of the time"
            return f"it cannot leave {node} at {use} CPU{waits}, so a neighbour moves as a trial"
        case _Cause.MAYBE_LOAD:
            return f"{node} is at {use} CPU, and only a trial of one pod can show whether that is the cause"
        case _Cause.SUSPECT_NODE:
            return f"several services are slow on {node} at {use} CPU, so the node may be at fault"
        case _Cause.ODD_NODE:
            return f"this service is fast on other nodes, and {node}'s {use} CPU does not explain it"
        case _Cause.LAST_MOVE:
            return f"since its move to {node}, it is far slower than usual at {use} CPU, so it gets one more try"
