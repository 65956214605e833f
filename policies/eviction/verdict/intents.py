"""Why a pod moves: the table of what differs between kinds of move on purpose, and each rule's own gain."""

from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass, replace
from enum import Flag, auto
from typing import Final

from policies.eviction.context import EvictionContext
from policies.eviction.forecast import ClusterForecast
from policies.eviction.overload_gain import OverloadGain, best_first
from policies.eviction.rails.two_copies import Copies
from policies.eviction.steering import node_at_risk, why_move_would_miss
from policies.feasibility.node_filters import RejectedNodes
from policies.feasibility.occupancy import Mask
from policies.model.policy import Policy
from policies.values.evictions import Action, Candidate, PlacementGain, Refusal, Urgency, Victim
from policies.values.signals import Floats

RESOLVED: Final = "resolved"
NO_DESTINATION: Final = "no-destination"
NO_USEFUL_MOVE: Final = "no-useful-move"
NO_HEADROOM: Final = "no-headroom"
UNSAFE_LANDING: Final = "unsafe-landing"
NO_SUITABLE_NODE: Final = frozenset({NO_DESTINATION, NO_USEFUL_MOVE, UNSAFE_LANDING})


class Nodes(Flag):
    """The kinds of node that a move keeps off, unless its intent says otherwise. `nodes.py` finds them."""

    NONE = 0
    LEFT_OUT = auto()
    UNMEASURED = auto()
    YOUNG = auto()
    CLOSED = auto()
    TROUBLED = auto()
    SICK = auto()
    UNSIZED = auto()
    EMPTY = auto()
    CONGESTED = auto()
    CAUSING_REPAIRS = auto()
    STEERED = auto()
    LEFT_LATELY = auto()
    KEPT_ROOM = auto()
    RELIEVED = auto()
    OTHER_PLATFORM = auto()
    FAILED_THERE = auto()
    SUSPECT = auto()
    SLOW_FOR_A_SERVICE = auto()


@dataclass(frozen=True, slots=True, kw_only=True, eq=False)
class Intent:
    """How the verdict treats one kind of move.

    Such a move may use the nodes that it `ignores`, and those of `last_resort` if no other is left.
    """

    ignores: Nodes = Nodes.NONE
    last_resort: Nodes = Nodes.NONE
    # Whether the source must be measured too, and the busier of the two nodes must end up less loaded.
    for_load: bool = False
    # Whether it is for a service, whose cure counts in place of the busier node's load.
    cures: bool = False
    # Whether it may take a node over what a service tolerates, if no other is left.
    may_slow_services: bool = False
    # Whether it waits while no node at all is measured, although the policy has signals.
    needs_signals: bool = False
    # Whether the pod may congest a node as a last resort, if that is not oversubscribed or hotter than the source.
    may_congest: bool = False
    # Whether it leaves a node alone that has just become oversubscribed, so as not to delay its relief.
    yields_to_relief: bool = False
    # Whether `steering.reserveDestination` applies.
    reserves: bool = True
    # The reasons against a second copy of the pod that do not count.
    waives: Copies = Copies.NONE


# A single slow service proves nothing against its node. So only an optional move keeps off that node altogether.
_USUAL_LAST_RESORTS: Final = Nodes.KEPT_ROOM | Nodes.SLOW_FOR_A_SERVICE

# Single moves. Repairs and optional moves have a stricter test of their own than CAUSING_REPAIRS.
LOAD: Final = Intent(
    for_load=True, needs_signals=True, ignores=Nodes.EMPTY, last_resort=_USUAL_LAST_RESORTS | Nodes.FAILED_THERE
)
MEMORY: Final = replace(
    LOAD, may_slow_services=True, last_resort=LOAD.last_resort | Nodes.LEFT_LATELY | Nodes.RELIEVED | Nodes.SUSPECT
)
_CURE: Final = replace(LOAD, cures=True)
REPAIR: Final = Intent(
    may_congest=True,
    ignores=Nodes.CAUSING_REPAIRS,
    last_resort=_USUAL_LAST_RESORTS
    | Nodes.UNMEASURED
    | Nodes.EMPTY
    | Nodes.RELIEVED
    | Nodes.FAILED_THERE
    | Nodes.SUSPECT,
)
RESTART: Final = replace(REPAIR, reserves=False, ignores=Nodes.CAUSING_REPAIRS | Nodes.LEFT_LATELY)
OPTIONAL: Final = Intent(needs_signals=True, yields_to_relief=True, ignores=Nodes.CAUSING_REPAIRS)
SWAP_LEAVER: Final = replace(LOAD, last_resort=_USUAL_LAST_RESORTS)
SWAP_PARTNER: Final = replace(SWAP_LEAVER, ignores=Nodes.EMPTY | Nodes.TROUBLED | Nodes.CONGESTED)
_BY_URGENCY: Final = {Urgency.MEMORY: MEMORY, Urgency.LOAD: LOAD, Urgency.REPAIR: REPAIR, Urgency.OPTIONAL: OPTIONAL}

# Steps of plans. A plan overrides steering, and its end state is checked as a whole.
_PLANNED: Final = Nodes.STEERED | Nodes.UNSIZED | Nodes.CAUSING_REPAIRS
PLACE_PENDING: Final = Intent(
    ignores=_PLANNED | Nodes.YOUNG | Nodes.CLOSED | Nodes.EMPTY | Nodes.LEFT_LATELY,
    last_resort=_USUAL_LAST_RESORTS | Nodes.UNMEASURED | Nodes.RELIEVED | Nodes.FAILED_THERE | Nodes.SUSPECT,
)
# The node may be congested until the plan's moves have taken load off it.
PLACE_AFTER_MOVES: Final = replace(PLACE_PENDING, ignores=PLACE_PENDING.ignores | Nodes.CONGESTED | Nodes.TROUBLED)
MAKE_ROOM: Final = Intent(ignores=_PLANNED | Nodes.EMPTY, last_resort=_USUAL_LAST_RESORTS)
KEEP_ROOM: Final = Intent(ignores=_PLANNED | Nodes.KEPT_ROOM, last_resort=Nodes.SLOW_FOR_A_SERVICE)
# Its problem sets kept room aside.
CONSOLIDATE: Final = Intent(ignores=_PLANNED | Nodes.KEPT_ROOM | Nodes.EMPTY, last_resort=Nodes.SLOW_FOR_A_SERVICE)
EMPTY_NODE: Final = replace(CONSOLIDATE, needs_signals=True)  # the steps; the search also answers without signals
SWAP_AWAY: Final = Intent(
    needs_signals=True, ignores=_PLANNED | Nodes.EMPTY | Nodes.KEPT_ROOM | Nodes.SLOW_FOR_A_SERVICE
)
SWAP: Final = Intent(ignores=SWAP_AWAY.ignores | SWAP_PARTNER.ignores)  # the step to the overloaded node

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
        | Copies.GROWN  # a replica too many is better than a gap
        | Copies.GATEWAY_MISSES_ONE  # it would miss the evicted pod too
        | Copies.BUSY  # a drain takes several pods of a workload at once
    ),
)


def intent_for(rule: str, action: Action, policy: Policy) -> Intent:
    """Return the intent of a rule's single moves."""
    return _BY_URGENCY[policy.urgency_of(rule)] if action is Action.MOVE else RESTART


def intent_of(candidate: Candidate, policy: Policy) -> Intent:
    """Return the intent of a single move. Its gain tells whether it is for load, also for a rule of another program."""
    if isinstance(candidate.gain, OverloadGain) and candidate.gain.counts_cures:
        return _CURE
    intent = intent_for(candidate.rule, candidate.action, policy)
    for_load = candidate.gain is None or isinstance(candidate.gain, OverloadGain)
    return intent if intent.for_load is for_load else LOAD if for_load else REPAIR


@dataclass(frozen=True, slots=True, kw_only=True)
class ForecastGain:
    """Says how much a move to each node would gain, and whether the move is still needed.

    `by_node` is given the mask of the nodes that can take the replacement, and returns a number for each row of
    `forecast.occupancy.rows`. Nodes with a number above 0 are destinations, the highest first. `otherwise` is the
    reason reported for the other nodes. By default, every node that can take the replacement is a destination.
    `rejects` rules out more nodes, each with its own reason.

    `is_needed` returns False if the moves already chosen or in flight solve the problem. `check_landing` may refuse a
    move, with or without a destination, because of the other nodes that kube-scheduler could choose. `advise`
    returns what to add to the message if there is no destination.

    `check_timing` may refuse a move because of the moves already chosen, which saves the search for a destination.
    `order` sorts a proposal's candidates, given the verdict on each. `explain` adds the deciding numbers to a victim.
    """

    otherwise: str = "no better"
    by_node: Callable[[Candidate, ClusterForecast, Mask], Floats | Mask] = lambda _candidate, _forecast, fits: fits
    rejects: Callable[[Candidate, ClusterForecast], Iterable[RejectedNodes]] = lambda _candidate, _forecast: ()
    is_needed: Callable[[Candidate, ClusterForecast], bool] = lambda _candidate, _forecast: True
    check_timing: Callable[[Candidate, ClusterForecast], Refusal | None] = lambda _candidate, _forecast: None
    check_landing: Callable[[Victim, ClusterForecast], Refusal | None] = lambda _victim, _forecast: None
    advise: Callable[[Candidate, ClusterForecast], str] = lambda _candidate, _forecast: ""
    order: Callable[
        [Sequence[Candidate], ClusterForecast, Callable[[Candidate], Victim | Refusal]], Sequence[Candidate]
    ] = lambda candidates, _forecast, _judge: candidates
    explain: Callable[[Victim, ClusterForecast], Victim] = lambda victim, _forecast: victim


_ANY_NODE: Final = ForecastGain()


def gain_of(candidate: Candidate) -> ForecastGain:
    """Return a candidate's gain in the one form that the verdict asks, whichever form its rule has given."""
    match candidate.gain:
        case ForecastGain() as gain:
            return gain
        case PlacementGain(otherwise, holds):
            return ForecastGain(
                otherwise=otherwise,
                by_node=lambda one, forecast, _: forecast.occupancy.rows.where(lambda node: holds(one.pod, node)),
            )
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
    node = why and node_at_risk(candidate, forecast)
    return Refusal(UNSAFE_LANDING, f"the replacement could overload {node}: {why}") if node else None


def is_for_webhook(candidate: Candidate, context: EvictionContext) -> bool:
    """Return whether a move needs the webhook, or would be steered by it anyway."""
    return context.policy.steers_by_webhook and (
        candidate.needs_extender or (candidate.action is Action.MOVE and context.is_reserved(candidate.pod))
    )


def check_steering(victim: Victim, forecast: ClusterForecast) -> Refusal | None:
    """Refuse a move that relies on the webhook, if kube-scheduler would overrule or overlook its preference."""
    why = why_move_would_miss(victim, forecast) if forecast.context.policy.steers_by_webhook else None
    return None if why is None else Refusal(UNSAFE_LANDING, why)


def with_advice(refusal: Refusal, candidate: Candidate, forecast: ClusterForecast) -> Refusal:
    """Add the rule's advice, if it has any, to the refusal for a missing destination."""
    advice = gain_of(candidate).advise(candidate, forecast)
    return replace(refusal, message=f"{refusal.message}; {advice}") if advice else refusal
