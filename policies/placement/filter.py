"""The filter decision: which of the requested nodes a pod may use, and why the others are refused.

`decide_filter` takes these steps:

1. A pod that a rollback keeps unbound passes nowhere. Any other that is exempt from Bayplan passes everywhere.
2. If the active plan places the pod and kube-scheduler offers its planned node, the pod gets only that node.
3. If no plan places the pod, its nominated node passes in any case.
4. The other nodes go through the checks. Each check sees only the nodes that have passed so far.

`CHECKS`, at the end of this file, gives the order of the checks and the reasons for it. A node is called overloaded if
its buoyancy is below `filterBelow`. A replacement is the pod that a controller creates for one that Bayplan evicted.
"""

import math
from collections.abc import Callable, Collection, Mapping, Sequence
from dataclasses import dataclass, field
from itertools import compress
from typing import Final

import numpy as np

from policies.buoyancy.ranking import Ratings
from policies.eviction.reservations import NOTHING_RESERVED, ReservedNodes
from policies.eviction.verdict.platforms import other_platforms
from policies.model.buoyancy import Buoyancy
from policies.placement.filter_reasons import PLAN_REASONS, Reason
from policies.placement.immovable_pods import Gathering
from policies.placement.packing import Packing
from policies.placement.placeholders import ExpectedPreemption
from policies.placement.siblings import SiblingsOf, no_siblings, spared_for_spread
from policies.plans.pod_view import PodPlanView
from policies.scope import PodScope
from policies.values.cluster import Node
from policies.values.pods import Pod

# In floating point, 0.29 * 100 is 28.999999999999996. Without a tolerance, 29% of 100 nodes would round down to 28.
TOLERANCE: Final = 1e-9
EVERY: Final = 1 - TOLERANCE


# An ordered set of node names, in request order.
type Names = Mapping[str, None]


@dataclass(frozen=True, slots=True, kw_only=True)
class PlacementView:
    """The state that the extender uses to answer one request about one pod."""

    scope: PodScope
    buoyancy: Buoyancy
    # The nodes' scores. `ratings.below` holds the overloaded nodes.
    ratings: Ratings = field(default_factory=Ratings)
    # The nodes that the pod's workload was recently evicted from, each with the time of the latest eviction.
    steered: Mapping[str, float] = field(default_factory=dict)
    # The pod has waited for `maxHold`.
    hold_over: bool = False
    # The pod's last filter call refused every node, at least partly for low buoyancy.
    emptied: bool = False
    # How the active plan, if there is one, affects the pod.
    plan: PodPlanView | None = None
    # A rollback needs the pod to stay without a node.
    kept_unbound: bool = False

    # The next four fields matter only for preemption.
    # The pod must not preempt yet, because a plan may place it.
    plan_first: bool = False
    # The filter has just refused every node for a temporary reason: a plan, a hold or other pods' claims.
    passing: bool = False
    # The pod's workload has no other replica that stays.
    replaces_last: bool = False
    # If the pod could not be woken after a veto, this is False, and overload must not cause a veto.
    may_wait_for_load: bool = True

    # The nodes where the pod would take room kept by `plan.keepRoom`, the most important first.
    kept_room: Sequence[str] = ()
    # This is set if the pod is a replacement that is expected to preempt placeholder pods.
    preemption: ExpectedPreemption | None = None
    # The nodes where the replacement of a surge keeps its topology spread once the old pod is gone.
    confined_to: frozenset[str] = frozenset()
    # The destinations that wait for the replacements of single moves.
    reserved: ReservedNodes = NOTHING_RESERVED
    # This is set for a pod that can never move, while consolidation is enforced.
    gathering: Gathering | None = None
    # This is set while new pods are packed.
    packing: Packing | None = None
    # Whether the pod's expected load would overload a node.
    would_overload: Callable[[Pod, str], bool] = lambda _pod, _node: False
    nodes: Mapping[str, Node] = field(default_factory=dict)
    siblings_of: SiblingsOf = no_siblings

    @property
    def planned(self) -> bool:
        """Whether the active plan places the pod."""
        return self.plan is not None and self.plan.planned


@dataclass(frozen=True, slots=True)
class CandidateNodes:
    """The nodes of a request that a check may still refuse.

    `asked` is the number of nodes in the whole request. `left` holds the nodes not refused so far. `safe` means that
    the pod's nominated node will pass in any case, so a check may refuse every node in `left`.
    """

    asked: int
    left: Names
    safe: bool


type Check = Callable[[Pod, CandidateNodes, PlacementView], tuple[Reason, Sequence[str]]]


@dataclass(frozen=True, slots=True, kw_only=True)
class FilterDecision:
    """The result of a filter call.

    `passed` lists nodes in request order, and `refused` groups the others by reason. If the pod is exempt from
    filtering, `exempt` says why.
    """

    passed: Sequence[str]
    refused: Mapping[Reason, Sequence[str]] = field(default_factory=dict)
    exempt: str | None = None

    @property
    def kept_waiting(self) -> bool:
        """Whether no node passed, at least partly because of the active plan."""
        return not self.passed and not PLAN_REASONS.isdisjoint(self.refused)

    @property
    def emptied(self) -> bool:
        """Whether no node passed, at least partly because of buoyancy."""
        return not self.passed and Reason.BUOYANCY in self.refused


def decide_filter(pod: Pod, names: Collection[str], view: PlacementView, *, asked: int | None = None) -> FilterDecision:
    """Filter the nodes of one request; `names` must have no duplicates.

    To save time, a caller may pass only the `special_nodes` and one other node that is not overloaded, with the size of
    the whole request in `asked`. This is valid only if `most_refusals` allows refusing every overloaded node, and no
    spread depends on one. The caller must then give the view no siblings, refuse the omitted nodes that are overloaded,
    and pass the other omitted nodes.
    """
    if view.kept_unbound:
        return FilterDecision(passed=[], refused={Reason.ROLLBACK: [*names]})
    exempt = view.scope.exemption(pod)
    if exempt is not None:
        return FilterDecision(passed=[*names], exempt=exempt)
    # Copying a dict is ten times faster than building one.
    left = names.copy() if isinstance(names, dict) else dict.fromkeys(names)
    # A plan may have chosen another node since the pod was nominated. The plan then wins.
    nominated_passes = not view.planned and _set_aside(pod.nominated_node, left)
    refused: dict[Reason, Sequence[str]] = {}
    candidates = CandidateNodes(asked or len(names), left, nominated_passes)  # `left` shrinks from check to check
    for check in _checks_for(view, left):
        reason, newly_refused = check(pod, candidates, view)
        if newly_refused:
            refused[reason] = newly_refused
            for name in newly_refused:
                del left[name]
    if not nominated_passes:
        return FilterDecision(passed=[*left], refused=refused)
    passed = [name for name in names if name in left or name == pod.nominated_node]
    return FilterDecision(passed=passed, refused=refused)


def _checks_for(view: PlacementView, offered: Collection[str]) -> tuple[Check, ...]:
    """Return the checks that apply to the pod, in order."""
    if view.plan is not None and view.plan.planned and view.plan.destination(offered) is not None:
        return _CHECKS_OF_PLANNED_POD
    if (own := view.reserved.own) is not None and own.record.is_correction and own.node in offered:
        return _CHECKS_OF_CORRECTION
    return CHECKS


def _set_aside(nominated: str | None, left: dict[str, None]) -> bool:
    """Remove the nominated node from the nodes that may be refused, and return whether it was among them.

    kube-scheduler has usually preempted pods there already. If we refused the node, it would preempt more elsewhere.
    """
    if nominated is None or nominated not in left:
        return False
    del left[nominated]
    return True


def special_nodes(pod: Pod, view: PlacementView) -> list[str] | None:
    """Return the nodes whose verdict for a pod depends on more than overload; None if that may be any node."""
    plan = view.plan
    if view.kept_unbound:
        return None
    # These pods are confined to a few nodes, so any other node may be refused.
    if view.preemption or view.confined_to or view.reserved.own or (view.steered and view.ratings.left_out):
        return None
    # The plan may refuse any node to a pod that it places or holds, or through anti-affinity.
    if plan is not None and (plan.planned or plan.held or pod.constraints.anti_affinity or plan.force.repelling):
        return None
    planned = () if plan is None else (*plan.force.promised, *plan.force.nodes)
    return [
        *view.steered,
        *view.kept_room,
        *view.ratings.sick,
        *view.reserved.others,
        *planned,
        *filter(None, [pod.nominated_node]),
    ]


# The active plan.


def check_destination(pod: Pod, nodes: CandidateNodes, view: PlacementView) -> tuple[Reason, list[str]]:
    """Refuse every node except the one that the plan chose for the pod.

    If that node is not offered, the pod need not wait for it, unless kube-scheduler's sampling has merely skipped it.
    A replacement still stays off the nodes where it would undo its move and, until `maxHold`, those it would overload.
    """
    plan = view.plan
    if plan is None or not plan.planned:
        return Reason.PLANNED, []
    destination = plan.destination(nodes.left)
    if destination is not None:
        return Reason.PLANNED, [name for name in nodes.left if name != destination]

    # No planned node is on offer. The pod is surplus if enough pods like it already wait for the planned places.
    is_surplus = plan.spare
    if not is_surplus and not view.hold_over:
        # In a large cluster, kube-scheduler offers only a sample of the nodes. The next one may have the planned node.
        node_outside_sample = plan.left_out(offered=len(nodes.left))
        if node_outside_sample is not None:
            return Reason.PLANNED, [*nodes.left]

    # The pod may go elsewhere. But a replacement must not use its source, a closed node or an unchecked platform.
    forbidden = set(plan.no_way_back(nodes.left))
    minds_load = plan.is_replacement and not view.hold_over
    refused = [name for name in nodes.left if name in forbidden or (minds_load and view.would_overload(pod, name))]
    return Reason.PLANNED, refused


def check_hold(_pod: Pod, nodes: CandidateNodes, view: PlacementView) -> tuple[Reason, list[str]]:
    """Refuse every node to a pod that is held until the plan has been computed or carried out."""
    held = view.plan is not None and view.plan.held
    return Reason.HELD, [*nodes.left] if held else []


def check_reservations(_pod: Pod, nodes: CandidateNodes, view: PlacementView) -> tuple[Reason, list[str]]:
    """Refuse the nodes where the pod would use capacity reserved for other pods."""
    return Reason.RESERVED, [] if view.plan is None else view.plan.closed(nodes.left)


def check_plan_anti_affinity(_pod: Pod, nodes: CandidateNodes, view: PlacementView) -> tuple[Reason, list[str]]:
    """Refuse the nodes where the pod would block a planned pod through required anti-affinity."""
    return Reason.SHUTS_OUT, [] if view.plan is None else view.plan.barred(nodes.left)


# The replacement of an evicted pod.


def check_placeholders(_pod: Pod, nodes: CandidateNodes, view: PlacementView) -> tuple[Reason, list[str]]:
    """Restrict a pod that should preempt placeholders to the destinations in its eviction record.

    This check may refuse every node in the request.
    """
    expected = view.preemption
    if expected is None:
        return Reason.PLACEHOLDERS, []
    return Reason.PLACEHOLDERS, [name for name in nodes.left if name not in expected.nodes]


def _check_platform(_pod: Pod, nodes: CandidateNodes, view: PlacementView) -> tuple[Reason, list[str]]:
    """Keep a replacement that misses its destination to the platforms checked for it, if such a node is left."""
    own = view.reserved.own
    if own is None or (own.node in nodes.left and own.node not in view.ratings.below):
        return Reason.PLATFORM, []
    checked = (own.record.node, own.node, *own.record.alternatives)
    others = other_platforms(nodes.left, view.nodes, checked=checked)
    return Reason.PLATFORM, others if len(others) < len(nodes.left) else []


def check_steering(_pod: Pod, nodes: CandidateNodes, view: PlacementView) -> tuple[Reason, list[str]]:
    """Refuse the nodes that the workload was evicted from, but never the last remaining node.

    If it was evicted from all of them, the node with the oldest eviction passes.
    """
    refused = [name for name in view.steered if name in nodes.left]
    if len(refused) == len(nodes.left) and refused and not nodes.safe:
        longest_ago = min(refused, key=lambda name: (view.steered[name], name))
        refused.remove(longest_ago)
    return Reason.STEERING, refused


def check_surge(_pod: Pod, nodes: CandidateNodes, view: PlacementView) -> tuple[Reason, list[str]]:
    """Restrict a surge's replacement to the nodes that keep its topology spread, if any of them is left.

    kube-scheduler cannot check this itself, because it still counts the old pod.
    """
    inside = view.confined_to
    if not inside or not any(name in nodes.left for name in inside):
        return Reason.SURGE, []
    return Reason.SURGE, [name for name in nodes.left if name not in inside]


def check_left_out(_pod: Pod, nodes: CandidateNodes, view: PlacementView) -> tuple[Reason, list[str]]:
    """Keep a recently evicted workload off the nodes that Bayplan ignores, unless all others are overloaded."""
    left_out = view.ratings.left_out
    below = view.ratings.below
    if not (view.steered and left_out) or all(name in left_out or name in below for name in nodes.left):
        return Reason.LEFT_OUT, []
    return Reason.LEFT_OUT, [name for name in nodes.left if name in left_out]


# The nodes' health and load.


def check_conditions(_pod: Pod, nodes: CandidateNodes, view: PlacementView) -> tuple[Reason, list[str]]:
    """Refuse the nodes that a rule would evict the pod from, unless all others are overloaded."""
    sick = view.ratings.sick
    below = view.ratings.below
    if not sick or all(name in sick or name in below for name in nodes.left):
        return Reason.CONDITION, []
    return Reason.CONDITION, [name for name in sorted(sick) if name in nodes.left]


def check_overload(pod: Pod, nodes: CandidateNodes, view: PlacementView) -> tuple[Reason, list[str]]:
    """Refuse nodes with buoyancy below `filterBelow`, lowest first, up to `maxRefusedNodes`.

    If nodes are ranked by risk, one below 100% CPU passes where the pod's workload needs it to stay spread.
    """
    below = view.ratings.below
    # Either collection may hold thousands of nodes, so we walk through the smaller one.
    if len(nodes.left) < len(below):
        overloaded = [*filter(below.__contains__, nodes.left)]
    else:
        overloaded = [*filter(nodes.left.__contains__, tuple(below))]  # a copy, because other threads change `below`
    limit = _refusal_limit(nodes, view)
    if len(overloaded) > limit:
        # Sort by name first, so that ties do not depend on the order in which kube-scheduler sends nodes.
        overloaded = sorted(sorted(overloaded), key=lambda name: below.get(name, 0.0))[:limit]
    return Reason.BUOYANCY, _keeping_spread(pod, overloaded, nodes, view)


def _keeping_spread(pod: Pod, refused: list[str], nodes: CandidateNodes, view: PlacementView) -> list[str]:
    """Return the overloaded nodes that can be refused without costing the pod's workload its spread."""
    ranking = view.ratings.ranking
    # A move has chosen its node with the spread in mind, and a pod that is left no node waits.
    is_moved = view.reserved.own is not None or view.planned
    if ranking is None or is_moved or nodes.safe or not 0 < len(refused) < len(nodes.left):
        return refused
    rows = ranking.rows_of(nodes.left)
    kept = np.ones(len(ranking.layout.zones), np.bool_)
    kept[refused_rows := ranking.rows_of(refused)] = False
    spared = spared_for_spread(pod, view.siblings_of, ranking, rows, kept=kept.take(rows))
    kept[rows.compress(spared)] = True
    return [*compress(refused, (~kept.take(refused_rows)).tolist())] if spared.any() else refused


def _refusal_limit(nodes: CandidateNodes, view: PlacementView) -> int:
    """Return how many nodes may be refused for overload."""
    if view.plan is not None and view.plan.is_replacement and not view.hold_over:
        return len(nodes.left)  # the pod can wait, because its planned node is about to have room
    share = view.buoyancy.max_refused_nodes
    most = most_refusals(nodes.asked, share=share)
    if nodes.safe or may_empty(share=share, hold_over=view.hold_over):
        return most
    all_but_one = len(nodes.left) - 1
    return max(0, min(most, all_but_one))


def most_refusals(asked: int, *, share: float) -> int:
    """Return how many of the requested nodes `maxRefusedNodes` allows refusing, rounded down."""
    return math.floor(asked * share + TOLERANCE)


def may_empty(*, share: float, hold_over: bool) -> bool:
    """Return whether the filter may refuse the last remaining node for overload.

    This requires `maxRefusedNodes: 100%`, and lasts only until the pod has waited for `maxHold`.
    """
    return share >= EVERY and not hold_over


def hold_left(*, max_hold: float, held_for: float | None, unschedulable_for: float | None) -> float:
    """Return the seconds until a pod has waited for `maxHold`, or 0 if it already has.

    `held_for` is the time since the extender first refused every node, and `unschedulable_for` the time since
    kube-scheduler first failed to place the pod. Each is None if that has not happened. The longer one counts.
    """
    longest = max(held_for or 0.0, unschedulable_for or 0.0)
    return max(0.0, max_hold - longest)


# Room that is set aside for certain pods.


def check_kept_room(pod: Pod, nodes: CandidateNodes, view: PlacementView) -> tuple[Reason, list[str]]:
    """Refuse the nodes where the pod would use capacity kept by `plan.keepRoom`.

    If all other nodes are overloaded, just one of the nodes with kept capacity passes, so that a burst of pods does
    not fill them all. The check is skipped once a pod has been unschedulable for `maxHold`, because another extender
    may be rejecting the remaining nodes. One also passes for a move that has ruled out all nodes without kept room.
    """
    refused = [name for name in view.kept_room if name in nodes.left]
    if not refused or (view.hold_over and pod.unschedulable_since is not None):
        return Reason.KEPT_ROOM, []
    below = view.ratings.below
    kept = set(refused)
    own = view.reserved.own
    granted_to_move = view.reserved.choices() if own and own.record.takes_kept_room else ()
    # The most important node comes first in `refused`, so the search for one to give up starts at the end.
    if granted := next((name for name in reversed(refused) if name in granted_to_move and name not in below), None):
        refused.remove(granted)
    elif not nodes.safe and all(name in kept or name in below for name in nodes.left):
        least_important = next((name for name in reversed(refused) if name not in below), refused[-1])
        refused.remove(least_important)
    return Reason.KEPT_ROOM, refused


def check_checked_node(_pod: Pod, nodes: CandidateNodes, view: PlacementView) -> tuple[Reason, list[str]]:
    """Send a single move's replacement to its destination or, failing that, to the next node that was checked for it.

    Nothing is refused if all of these nodes are ruled out or overloaded, so the pod never waits for its reservation.
    """
    if view.reserved.own is None or nodes.safe:
        return Reason.DESTINATION, []
    usable = (name for name in view.reserved.choices() if name in nodes.left and name not in view.ratings.below)
    chosen = next(usable, None)
    if chosen is None:
        return Reason.DESTINATION, []
    return Reason.DESTINATION, [name for name in nodes.left if name != chosen]


def _check_correction(_pod: Pod, nodes: CandidateNodes, view: PlacementView) -> tuple[Reason, list[str]]:
    """Send a pod that a move has left worse off to its destination, unless a plan has taken that."""
    own = view.reserved.own
    if own is None or own.node not in nodes.left or nodes.safe:
        return Reason.DESTINATION, []
    return Reason.DESTINATION, [name for name in nodes.left if name != own.node]


def check_awaiting(pod: Pod, nodes: CandidateNodes, view: PlacementView) -> tuple[Reason, list[str]]:
    """Refuse the nodes that wait for another pod's replacement, unless all others are overloaded.

    The whole node is closed, because the move was checked for its load as well as its requests. A pod that has already
    been unschedulable may go there.
    """
    awaiting = view.reserved.others
    below = view.ratings.below
    if not awaiting or pod.unschedulable_since is not None:
        return Reason.AWAITING, []
    if all(name in awaiting or name in below for name in nodes.left):
        return Reason.AWAITING, []
    return Reason.AWAITING, [name for name in sorted(awaiting) if name in nodes.left]


# The order of the checks.
#
# Most checks give way if they would leave the pod no node. So an earlier check usually wins over a later one, and the
# checks that never give way come first. If you add a check, `special_nodes` must return every node that it may refuse,
# or None if it may refuse any.

# A plan has been verified as a whole, and fails if a pod takes another's room. So these may refuse every node.
# `check_destination` must see the whole request, because its size tells whether kube-scheduler sent only a sample.
_PLAN_CHECKS: Final = (check_destination, check_hold, check_reservations, check_plan_anti_affinity)
CHECKS: Final[tuple[Check, ...]] = (
    *_PLAN_CHECKS,
    # kube-scheduler preempts only if no node passes. So this check never gives way either, and precedes those that do.
    check_placeholders,
    # A replacement might fail to start on another architecture. Its old node is better, so this precedes steering.
    _check_platform,
    # A replacement that returns to its old node makes the eviction useless, so that is ruled out first. Its topology
    # spread is its owner's rule, and so wins over our wish for a measured node. Both win over the load, which may
    # soon change.
    check_steering,
    check_surge,
    check_left_out,
    # Only `maxRefusedNodes` may be refused for overload. Nodes with a bad condition go first, and use up none of those.
    check_conditions,
    check_overload,
    # Room is kept for pods that may never come. That must not push a pod onto an overloaded node, so it follows load.
    check_kept_room,
    # This leaves a single node, so it must choose among those that all checks above accept.
    check_checked_node,
    # This is the weakest wish: it only keeps a pod off the nodes that wait for another pod's replacement.
    check_awaiting,
)
# A correction may return a pod to the busy node that its workload is steered away from.
_CHECKS_OF_CORRECTION: Final[tuple[Check, ...]] = (*_PLAN_CHECKS, _check_correction)
# A pod that is offered its planned node gets that node, whatever the other checks would say.
_CHECKS_OF_PLANNED_POD: Final[tuple[Check, ...]] = (check_destination,)
