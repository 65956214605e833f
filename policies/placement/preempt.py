"""The preempt decision: veto a preemption, or choose one of kube-scheduler's candidate nodes.

Bayplan never adds victims. Because preemption evicts pods, it is vetoed when in doubt. The one exception is that
unmeasured nodes pass, as they do in the filter.

The node whose victims violate the fewest PDBs wins. Among equals, the node that the workload was just evicted from
comes last. Then the victims' priority and number count, and last the buoyancy gained.

One pod of a workload may preempt on an overloaded node, in order to end or prevent an outage. Pods that are
terminating, not Ready a minute after their binding, or on a node that is cordoned, being removed or not Ready do not
count as serving.
"""

import math
from collections.abc import Callable, Container, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from operator import itemgetter
from types import MappingProxyType
from typing import Final, NamedTuple

from policies.buoyancy.assumed_load import WorkloadPod
from policies.buoyancy.saturation import TOLERANCE, below
from policies.drains.notices import is_draining
from policies.placement.filter import PlacementView
from policies.values.cluster import Node
from policies.values.pods import Pod
from policies.values.signals import NodeStanding
from policies.values.workload_kinds import traits_of

EMPTIED: Final = "vetoed: every node was filtered out as overloaded, and buoyancy.maxHold has not expired"
PLANNED: Final = "vetoed: the active plan places this pod"
HELD: Final = "vetoed: the pod waits until the active plan is carried out"
PASSING: Final = "vetoed: the pod was only blocked temporarily by a plan, so it does not need to preempt"
ROLLBACK: Final = "vetoed: a rollback keeps this pod without a node"
PLAN_FIRST: Final = "vetoed: waiting up to plan.beforePreemption for a plan to place this pod"
PROMISED: Final = "dropped: the active plan has reserved this node's capacity or keeps this pod off the node"
UNEXPECTED: Final = "dropped: the pod may preempt only placeholders, on the nodes that its eviction record names"
SUNK: Final = "dropped: the node would stay overloaded even without the preempted pods"
# Ranks last: an unknown victim may be the most important one.
_UNKNOWN: Final = math.inf
# Added per victim, as in kube-scheduler: more victims would free more, but fewer are preferred.
_COST_PER_VICTIM: Final = 2**31
_STARTS_WITHIN: Final = 60.0  # seconds; arbitrary. A pod that takes longer may belong to a rollout that is stuck.
OUTRANKED: Final = "dropped: another node costs less or gains more"


class VictimRelief(NamedTuple):
    """A candidate node's scores, and the total load that its victims would free on each additive resource."""

    standing: NodeStanding | None = None
    relief: Mapping[str, float] = MappingProxyType({})


def _anything() -> float:
    return math.inf


class PreemptionOption(NamedTuple):
    """A candidate node for a preemption, with the priority of each of its victims (None if unknown).

    `look` computes the load that the victims would free. `most` gives an upper bound on the buoyancy that the node
    would gain, so that `look` is called only for nodes that can still win. `victims` holds the victims that the
    extender found in its pod cache.
    """

    node: str
    priorities: Sequence[int | None] = ()
    violations: int = 0
    look: Callable[[], VictimRelief] = VictimRelief
    most: Callable[[], float] = _anything
    victims: Sequence[WorkloadPod] = ()


@dataclass(frozen=True, slots=True, kw_only=True)
class PreemptDecision:
    """The result of a preempt call: the nodes that remain candidates, and why the others do not.

    `held` means that every node was dropped for low buoyancy alone, which starts the pod's hold.
    """

    kept: Sequence[str] = ()
    dropped: Mapping[str, str] = field(default_factory=dict)
    exempt: str | None = None
    veto: str | None = None
    held: bool = False


def decide_preempt(pod: Pod, options: Sequence[PreemptionOption], view: PlacementView) -> PreemptDecision:
    """Choose among kube-scheduler's candidate nodes for a preemption, or veto it."""
    if view.kept_unbound:
        return PreemptDecision(veto=ROLLBACK)
    exempt = view.scope.exemption(pod)
    if exempt is not None:
        return PreemptDecision(kept=[option.node for option in options], exempt=exempt)
    if (planned := _planned_preemption(options, view)) is not None:
        return PreemptDecision(kept=[planned], dropped=_outranked(options, [planned]))
    veto = _veto(view)
    if veto is not None:
        return PreemptDecision(veto=veto)
    promised = _promised(options, view) | _unexpected(options, view)
    left = [option for option in options if option.node not in promised] if promised else options
    decision = _weigh(left, view)
    # An overloaded node is better than an outage, or than a wait that would outlast the overload by minutes.
    if decision.held and (view.replaces_last or not view.may_wait_for_load):
        decision = _weigh(left, replace(view, hold_over=True))
    return replace(decision, dropped={**decision.dropped, **promised}) if promised else decision


def averts_outage(
    pod: Pod, replicas: Iterable[Pod], nodes: Mapping[str, Node], *, evicted: Container[str], now: float
) -> bool:
    """Return whether none of a workload's bound pods will stay and serve, while the pending `pod` might.

    One that Bayplan itself has `evicted` (by UID) counts as staying: its room is about to be free, without a victim.
    """
    serves = twin_fails = False
    for replica in replicas:
        serves |= replica.ready
        node = nodes.get(replica.node or "")
        if (replica.terminating and replica.uid not in evicted) or node is None or not node.ready or is_draining(node):
            continue
        if replica.terminating or replica.ready or now < (replica.bound_at or replica.created_at) + _STARTS_WITHIN:
            return False
        twin_fails |= replica.owner == pod.owner and not traits_of(pod.owner).ordered
    return serves or not twin_fails  # or a workload that cannot start would preempt once a minute


def _planned_preemption(options: Sequence[PreemptionOption], view: PlacementView) -> str | None:
    """Return the pod's planned node if it can get there by preempting only the placeholders that the plan allows."""
    plan = view.plan
    if plan is None or (up_to := plan.plan.preempts_up_to) is None:
        return None
    return plan.destination({option.node for option in options if _only_up_to(option, up_to)})


def _unexpected(options: Sequence[PreemptionOption], view: PlacementView) -> dict[str, str]:
    """Return the candidates on which a pod would preempt more than the expected placeholders."""
    expected = view.preemption
    if expected is None:
        return {}
    others = (
        option for option in options if option.node not in expected.nodes or not _only_up_to(option, expected.up_to)
    )
    return dict.fromkeys((option.node for option in others), UNEXPECTED)


def _only_up_to(option: PreemptionOption, priority: int) -> bool:
    known = all(victim_priority is not None and victim_priority <= priority for victim_priority in option.priorities)
    return known and bool(option.priorities) and not option.violations


def _veto(view: PlacementView) -> str | None:
    """Return why the pod may not preempt now, or None.

    A planned pod may not preempt, because kube-scheduler does not know the plan's victims and would delete extra pods.
    An active plan stops another pod from preempting only if Bayplan's filter has just refused that pod. If
    kube-scheduler's own filters rejected the pod, the extender could not trigger a retry later.
    """
    if view.plan is not None and view.plan.planned:
        return PLANNED
    if view.passing:
        return HELD if view.plan is not None and view.plan.held else PASSING
    if view.plan_first:
        return PLAN_FIRST
    return EMPTIED if view.emptied and not view.hold_over else None


def _promised(options: Sequence[PreemptionOption], view: PlacementView) -> dict[str, str]:
    """Return the candidate nodes that the active plan would deny to the pod even after the preemption."""
    plan = view.plan
    if plan is None:
        return {}
    barred = plan.barred([option.node for option in options])
    near = (option for option in options if option.node in plan.force.promised)
    closed = (option.node for option in near if plan.closes(option.node, victims=[pod for pod, _ in option.victims]))
    return dict.fromkeys((*barred, *closed), PROMISED)


def _weigh(options: Sequence[PreemptionOption], view: PlacementView) -> PreemptDecision:
    sunk: dict[str, str] = {}
    for group in _by_cost(_fewest_pdb_violations(options), view.steered):
        weighed = _weighed(group, view)
        sunk |= {node: SUNK for node, gain in weighed.items() if gain is None}
        gains = {node: gain for node, gain in weighed.items() if gain is not None}
        if gains:
            _, best = min((-gain, node) for node, gain in gains.items())  # ties go by name, not by request order
            kept = [best] if group[0].priorities else [*gains]
            return PreemptDecision(kept=kept, dropped=_outranked(options, kept) | sunk)
    return PreemptDecision(dropped=_outranked(options, ()) | sunk, held=bool(options))


def _fewest_pdb_violations(options: Sequence[PreemptionOption]) -> list[PreemptionOption]:
    """Return the candidate nodes with the fewest PDB violations. PDBs matter more than buoyancy or steering."""
    fewest = min([option.violations for option in options if option.priorities], default=0)
    return [option for option in options if not option.priorities or option.violations == fewest]


def _weighed(group: Sequence[PreemptionOption], view: PlacementView) -> dict[str, float | None]:
    """Return the buoyancy that each node in a group would gain, or None for a node that would stay overloaded.

    The nodes are evaluated in order of their highest possible gain, until none of the rest can win. Nodes without
    victims are always evaluated.
    """
    if not group[0].priorities:
        return {option.node: _gain(option.look(), view) for option in group}
    promised = [(option.most(), option) for option in group]
    promised.sort(key=itemgetter(0), reverse=True)
    best = -math.inf
    weighed = {}
    for most, option in promised:
        if most < best - TOLERANCE:  # rounding can put a gain slightly above its bound
            break
        weighed[option.node] = gain = _gain(option.look(), view)
        best = best if gain is None else max(best, gain)
    return weighed


def _outranked(options: Iterable[PreemptionOption], kept: Iterable[str]) -> dict[str, str]:
    others = dict.fromkeys([option.node for option in options], OUTRANKED)
    for node in kept:
        del others[node]
    return others


def _by_cost(options: Iterable[PreemptionOption], steered: Container[str]) -> Iterator[list[PreemptionOption]]:
    """Yield groups of candidate nodes that have the same cost, cheapest first.

    The cost is the highest priority among a node's victims; ties are broken by the sum of their priorities. Nodes that
    the workload was recently evicted from come after the others, to avoid deleting pods only to undo an eviction. Nodes
    without victims come last, and are passed to the next extender if nothing else is left.
    """
    groups: dict[tuple[float, float, float], list[PreemptionOption]] = {}
    last: Sequence[int | None] | None = None
    group: list[PreemptionOption] = []
    for option in options:
        if option.node in steered:
            groups.setdefault(_cost(option, steered), []).append(option)
            continue
        if option.priorities != last:  # most nodes' victims have the same priorities
            last = option.priorities
            group = groups.setdefault(_cost(option, steered), [])
        group.append(option)
    yield from (groups[cost] for cost in sorted(groups))


def _cost(option: PreemptionOption, steered: Container[str]) -> tuple[float, float, float]:
    if not option.priorities:
        return math.inf, math.inf, math.inf
    priorities = [_UNKNOWN if priority is None else priority for priority in option.priorities]
    return option.node in steered, max(priorities), sum(priorities) + _COST_PER_VICTIM * len(priorities)


def _gain(relief: VictimRelief, view: PlacementView) -> float | None:
    """Return the buoyancy gained by removing the victims; None if the node would stay overloaded before `maxHold`.

    If the buoyancy is unknown, the gain is the lowest possible: the node passes, as in the filter.
    """
    standing = relief.standing
    after = buoyancy_without(relief, include_slack=view.buoyancy.include_slack == "filter")
    if standing is None or standing.filter_buoyancy is None or after is None:
        return -math.inf
    if not view.hold_over and standing.refusable and below(after, view.buoyancy.filter_below):
        return None
    return after - standing.filter_buoyancy


def buoyancy_without(victim_relief: VictimRelief, *, include_slack: bool) -> float | None:
    """Return a node's buoyancy without the victims: `1 - max(R_n - sum R_i)`, capped by slack if `include_slack`.

    Only the scores of additive resources are reduced, because victims have no score for other resources.
    """
    standing, relief = victim_relief
    if standing is None or standing.filter_buoyancy is None or not standing.scores:
        return None
    left = {**standing.scores}
    for name, share in relief.items():
        if name in left:
            left[name] -= share
    headroom = 1 - max(left.values())
    return headroom if standing.slack is None or not include_slack else min(headroom, standing.slack)
