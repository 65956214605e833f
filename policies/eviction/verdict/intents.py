"""Why a pod moves, and what that changes in the verdict on its move.

All moves pass through the same code, but they differ on purpose in two ways:

* An `Intent` belongs to a kind of move, and says mainly which nodes it may use. For example, a repair may go to a node
  without metrics if no other is left, but a move for load may not. The table of all intents is in this file.
* A `ForecastGain` comes from the rule that proposed the move, and says on which nodes the move would help.

The functions at the end ask a move's gain whether it is still needed, and whether its replacement will land safely.
"""

from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass, replace
from enum import Flag, auto
from typing import Final

from policies.eviction.checks.two_copies import Copies
from policies.eviction.context import EvictionContext
from policies.eviction.forecast import ClusterForecast
from policies.eviction.overload_gain import OverloadGain, best_first
from policies.eviction.steering import node_at_risk, why_move_would_miss
from policies.feasibility.node_filters import RejectedNodes
from policies.feasibility.occupancy import Mask
from policies.model.policy import Policy
from policies.values.evictions import Action, Candidate, PlacementGain, Refusal, Urgency, Victim
from policies.values.signals import Floats

RESOLVED: Final = "resolved"
"""Other moves already solve the problem.

What to do: No action is needed.
"""
NO_DESTINATION: Final = "no-destination"
"""kube-scheduler would place the pod on no other node.

What to do: Add nodes, loosen the pod's constraints, or lower its requests.
"""
NO_USEFUL_MOVE: Final = "no-useful-move"
"""No measured node that fits the pod has enough spare capacity to improve matters.

What to do: Add nodes, or loosen the pod's constraints.
"""
NO_HEADROOM: Final = "no-headroom"
"""With this pod, the destination would be overloaded, or too busy for a service on it.

What to do: Add nodes if this lasts.
"""
UNSAFE_LANDING: Final = "unsafe-landing"
"""kube-scheduler could choose a node on which the move would fail or do harm.

What to do: Use a layout with the extender or the webhook. If you have the webhook, look for a preference of the pod
that outweighs Bayplan's.
"""
NO_SUITABLE_NODE: Final = frozenset({NO_DESTINATION, NO_USEFUL_MOVE, UNSAFE_LANDING})


class Nodes(Flag):
    """The kinds of node that a move keeps off, unless its intent says otherwise. `nodes.py` finds them."""

    NONE = 0
    LEFT_OUT = auto()  # unusable, or not in the policy's scope
    UNMEASURED = auto()  # lacks the score of some other resource than its disks
    UNSETTLED = auto()  # has only just joined, or was unready within the last `minPodAge`
    CLOSED = auto()  # is being emptied by consolidation
    RECOVERING = auto()  # has stayed saturated, and has not recovered yet
    SICK = auto()  # has a node condition for which a rule evicts pods
    UNSIZED = auto()  # is about to receive a pod whose load is unknown
    EMPTY = auto()  # is left empty, so that the autoscaler can remove it
    OVERLOADED = auto()  # has less headroom than `buoyancy.filterBelow`
    CAUSING_REPAIRS = auto()  # the pod would break a constraint there, and another rule would then move pods
    STEERED = auto()  # the workload is steered away from it after a recent eviction
    LEFT_LATELY = auto()  # the pod was moved off it within the hour, for a reason that still holds
    KEPT_ROOM = auto()  # its free room is kept for larger pods
    RELIEVED = auto()  # lately lost a pod for lack of memory
    OTHER_PLATFORM = auto()  # has an architecture or operating system that the pod's image may not support
    NOT_STARTING = auto()  # pods do not start on it
    FAILED_THERE = auto()  # a pod did not start on it, but may be to blame itself
    FAILED_ITSELF = auto()  # an earlier replacement of this pod did not start on it
    SLOW = auto()  # delivers less CPU than it declares, or has left a moved pod worse off
    ON_TRIAL = auto()  # is new or empty, and its first moved pod is not Ready yet
    SUSPECT = auto()  # is suspected of slowing services
    SLOW_FOR_A_SERVICE = auto()  # a single service is slow on it, although it is not busy


@dataclass(frozen=True, slots=True, kw_only=True, eq=False)
class Intent:
    """How the verdict treats one kind of move."""

    # The kinds of node that the move may use like any other.
    ignores: Nodes = Nodes.NONE
    # The kinds of node that it may use only if no other is left.
    last_resort: Nodes = Nodes.NONE
    # Whether the source must be measured too, and the busier of the two nodes must end up less loaded.
    for_load: bool = False
    # Whether it is to help a service meet its objective. The busier node then need not end up less loaded.
    cures: bool = False
    # Whether it may load a node with more than a service there tolerates, if no other node is left.
    may_slow_services: bool = False
    # Whether it undoes a move. The node then needs no spare CPU, and its services had to bear the pod before.
    restores: bool = False
    # Whether it waits while no node at all is measured, although the policy has signals.
    needs_signals: bool = False
    # Whether the pod may overload a node as a last resort, if that is not saturated or busier than the source.
    may_overload: bool = False
    # Whether it leaves a node alone that has just become saturated, so as not to delay its relief.
    yields_to_relief: bool = False
    # Whether `steering.reserveDestination` applies.
    reserves: bool = True
    # The reasons against a second copy of the pod that do not count.
    waives: Copies = Copies.NONE


# A single slow service proves nothing against its node. So only an optional move keeps off that node altogether.
_USUAL_LAST_RESORTS: Final = Nodes.KEPT_ROOM | Nodes.SLOW_FOR_A_SERVICE | Nodes.FAILED_THERE
_URGENT_LAST_RESORTS: Final = _USUAL_LAST_RESORTS | Nodes.FAILED_ITSELF | Nodes.RELIEVED | Nodes.SUSPECT

# --- Single moves ---

# Relieves a saturated node.
LOAD: Final = Intent(for_load=True, needs_signals=True, ignores=Nodes.EMPTY, last_resort=_USUAL_LAST_RESORTS)
# Relieves a node that is running out of memory. The alternative is an OOM kill, so more nodes will do.
MEMORY: Final = replace(
    LOAD,
    may_slow_services=True,
    last_resort=_URGENT_LAST_RESORTS | Nodes.LEFT_LATELY | Nodes.SLOW,
)
# Helps a service that misses its objective.
_CURE: Final = replace(LOAD, cures=True)
# Moves a pod on that an earlier move has left worse off. Its node need not look busy.
CORRECTION: Final = replace(LOAD, for_load=False)
# Returns such a pod to its first node, where it was better off however busy that is.
GO_BACK: Final = replace(
    CORRECTION,
    restores=True,
    ignores=Nodes.EMPTY | Nodes.LEFT_LATELY | Nodes.STEERED | Nodes.RECOVERING | Nodes.OVERLOADED | Nodes.SLOW,
)
# Fixes a broken constraint. Repairs and optional moves ignore CAUSING_REPAIRS, as their own test is stricter.
REPAIR: Final = Intent(
    may_overload=True,
    ignores=Nodes.CAUSING_REPAIRS,
    last_resort=_URGENT_LAST_RESORTS | Nodes.UNMEASURED | Nodes.EMPTY,
)
# Replaces a pod that is stuck. Which node it gets matters little, so none is reserved.
RESTART: Final = replace(REPAIR, reserves=False, ignores=Nodes.CAUSING_REPAIRS | Nodes.LEFT_LATELY)
# Improves the balance or a soft constraint. It can wait, so it has no last resort.
OPTIONAL: Final = Intent(needs_signals=True, yields_to_relief=True, ignores=Nodes.CAUSING_REPAIRS)
_BY_URGENCY: Final = {Urgency.MEMORY: MEMORY, Urgency.LOAD: LOAD, Urgency.REPAIR: REPAIR, Urgency.OPTIONAL: OPTIONAL}

# --- Steps of plans ---

# A plan overrides steering, and its end state is checked as a whole. So its steps skip these checks of single moves.
# They wait for a node that is on trial, instead of avoiding it.
_PLANNED: Final = Nodes.STEERED | Nodes.UNSIZED | Nodes.CAUSING_REPAIRS | Nodes.ON_TRIAL
# Places a pending pod. It runs nowhere yet, so almost any node is better than none.
PLACE_PENDING: Final = Intent(
    ignores=_PLANNED | Nodes.UNSETTLED | Nodes.CLOSED | Nodes.EMPTY | Nodes.LEFT_LATELY,
    last_resort=_URGENT_LAST_RESORTS | Nodes.UNMEASURED | Nodes.SLOW,
)
# Places a pending pod on a node that may be overloaded until the plan's moves have taken load off it.
PLACE_AFTER_MOVES: Final = replace(PLACE_PENDING, ignores=PLACE_PENDING.ignores | Nodes.OVERLOADED | Nodes.RECOVERING)
# Moves a running pod out of another pod's way.
MAKE_ROOM: Final = Intent(ignores=_PLANNED | Nodes.EMPTY, last_resort=_USUAL_LAST_RESORTS)
# Moves a pod to an overloaded node, in exchange for one that uses more.
EXCHANGE: Final = replace(
    MAKE_ROOM, needs_signals=True, ignores=MAKE_ROOM.ignores | Nodes.RECOVERING | Nodes.OVERLOADED
)
# Moves a pod in order to free the room that `plan.keepRoom` asks for.
KEEP_ROOM: Final = Intent(ignores=_PLANNED | Nodes.KEPT_ROOM, last_resort=Nodes.SLOW_FOR_A_SERVICE)
# Packs pods on fewer nodes. The solver's input already sets the kept room aside, so it is not checked again.
CONSOLIDATE: Final = Intent(ignores=_PLANNED | Nodes.KEPT_ROOM | Nodes.EMPTY, last_resort=Nodes.SLOW_FOR_A_SERVICE)
# The search for a consolidation also answers without signals, but its steps wait for them.
EMPTY_NODE: Final = replace(CONSOLIDATE, needs_signals=True)

# --- Drains ---

# The pod leaves either way, and kube-scheduler alone chooses the node.
DRAIN: Final = Intent(
    ignores=~Nodes.NONE,
    reserves=False,
    waives=(
        Copies.UNREAD  # the webhook watches no Rollouts; the leader reads them before it acts
        | Copies.PAUSED  # its ReplicaSets still replace pods
        | Copies.NO_TEMPLATE
        | Copies.NO_PROBE  # a started replacement is better than none
        | Copies.BUDGET_SHORT  # a hold waits for that to pass
        | Copies.WAITED_IN_VAIN  # a head start still shortens the downtime
        | Copies.GROWN  # a replica too many is better than downtime
        | Copies.GATEWAY_MISSES_ONE  # it would miss the evicted pod too
        | Copies.BUSY  # a drain takes several pods of a workload at once
    ),
)


def intent_for(rule: str, action: Action, policy: Policy) -> Intent:
    return _BY_URGENCY[policy.urgency_of(rule)] if action is Action.MOVE else RESTART


def intent_of(candidate: Candidate, policy: Policy) -> Intent:
    if candidate.is_correction:
        return CORRECTION
    if isinstance(candidate.gain, OverloadGain) and candidate.gain.counts_cures:
        return _CURE
    intent = intent_for(candidate.rule, candidate.action, policy)
    for_load = candidate.gain is None or isinstance(candidate.gain, OverloadGain)
    if intent.for_load is for_load:
        return intent
    # The rule's name and the move's gain disagree. This happens if another program brings a rule that the policy does
    # not know, so the gain decides.
    return LOAD if for_load else REPAIR


@dataclass(frozen=True, slots=True, kw_only=True)
class ForecastGain:
    """A rule's view of a move: how much it would gain on each node, and whether it is still needed.

    By default the move is always needed, and every node that can take the replacement is a destination.
    """

    # The reason that is reported for the nodes without a gain.
    otherwise: str = "no better"
    # Is given the mask of the nodes that can take the replacement, and returns a number for each row of
    # `forecast.occupancy.rows`. Nodes with a number above 0 are destinations, the highest first.
    by_node: Callable[[Candidate, ClusterForecast, Mask], Floats | Mask] = lambda _candidate, _forecast, fits: fits
    # Rules out more nodes, each group with its own reason.
    rejects: Callable[[Candidate, ClusterForecast], Iterable[RejectedNodes]] = lambda _candidate, _forecast: ()
    # Returns False if the moves that are already chosen or in flight solve the problem.
    is_needed: Callable[[Candidate, ClusterForecast], bool] = lambda _candidate, _forecast: True
    # May refuse a move because of the moves already chosen, which saves the search for a destination.
    check_timing: Callable[[Candidate, ClusterForecast], Refusal | None] = lambda _candidate, _forecast: None
    # May refuse a move, with or without a destination, because of the other nodes that kube-scheduler could choose.
    check_landing: Callable[[Victim, ClusterForecast], Refusal | None] = lambda _victim, _forecast: None
    # Returns what to add to the refusal if there is no destination.
    advise: Callable[[Candidate, ClusterForecast], str] = lambda _candidate, _forecast: ""
    # Sorts a proposal's candidates. Its last argument gives the verdict on a candidate.
    order: Callable[
        [Sequence[Candidate], ClusterForecast, Callable[[Candidate], Victim | Refusal]], Sequence[Candidate]
    ] = lambda candidates, _forecast, _judge: candidates
    # Adds the deciding numbers to a victim.
    explain: Callable[[Victim, ClusterForecast], Victim] = lambda victim, _forecast: victim


_ANY_NODE: Final = ForecastGain()


def gain_of(candidate: Candidate) -> ForecastGain:
    """Return a candidate's gain as a `ForecastGain`, whichever of the three forms its rule has used."""
    match candidate.gain:
        case ForecastGain() as gain:
            return gain
        case PlacementGain(otherwise, holds):

            def where_it_holds(moving: Candidate, forecast: ClusterForecast, _fits: Mask) -> Mask:
                return forecast.occupancy.rows.where(lambda node: holds(moving.pod, node))

            return ForecastGain(otherwise=otherwise, by_node=where_it_holds)
        case OverloadGain() as gain:
            return ForecastGain(
                otherwise=gain.otherwise,
                by_node=gain.by_node,
                check_timing=gain.check_worth,
                order=best_first,
                explain=gain.explain,
            )
    return _ANY_NODE


def check_needed(candidate: Candidate, forecast: ClusterForecast) -> Refusal | None:
    """Refuse a candidate whose problem is solved by other moves."""
    needed = gain_of(candidate).is_needed(candidate, forecast)
    return None if needed else Refusal(RESOLVED, "other moves already solve the problem")


def check_landing(victim: Victim, forecast: ClusterForecast) -> Refusal | None:
    """Refuse a move whose replacement could land on a node that its rule does not accept."""
    check = check_steering if victim.candidate.needs_extender else _check_without_steering
    return check(victim, forecast) or gain_of(victim.candidate).check_landing(victim, forecast)


def _check_without_steering(victim: Victim, forecast: ClusterForecast) -> Refusal | None:
    """Refuse a move that the webhook cannot steer, if kube-scheduler's own choice could do harm."""
    candidate = victim.candidate
    if not is_for_webhook(candidate, forecast.context):
        return None
    why = "the move was chosen without steering" if candidate.unsteered else why_move_would_miss(victim, forecast)
    if not why:
        return None
    node = node_at_risk(candidate, forecast)
    return Refusal(UNSAFE_LANDING, f"the replacement could overload {node}: {why}") if node else None


def is_for_webhook(candidate: Candidate, context: EvictionContext) -> bool:
    """Return whether a move needs the webhook, or would be steered by it anyway."""
    if not context.policy.steers_by_webhook:
        return False
    return candidate.needs_extender or (candidate.action is Action.MOVE and context.is_reserved(candidate.pod))


def check_steering(victim: Victim, forecast: ClusterForecast) -> Refusal | None:
    """Refuse a move that relies on the webhook, if kube-scheduler would overrule or overlook its preference."""
    why = why_move_would_miss(victim, forecast) if forecast.context.policy.steers_by_webhook else None
    return None if why is None else Refusal(UNSAFE_LANDING, why)


def with_advice(refusal: Refusal, candidate: Candidate, forecast: ClusterForecast) -> Refusal:
    """Add the rule's advice, if it has any, to the refusal for a missing destination."""
    advice = gain_of(candidate).advise(candidate, forecast)
    return replace(refusal, message=f"{refusal.message}; {advice}") if advice else refusal
