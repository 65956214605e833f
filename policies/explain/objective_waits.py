"""The lines of `waiting.py` for missed objectives: when Bayplan next looks for a move, or why it does not."""

from collections.abc import Container, Iterable, Iterator, Mapping, Sequence

from policies.eviction.checks.limits import LIMITS
from policies.explain.next_steps import (
    RECENT,
    NextStep,
    Wait,
    describe_block,
    describe_retry,
    first_block,
    limits_free_at,
    move_made,
    move_under_way,
    next_move,
    observed_move,
    until_cycle,
    why_halted,
)
from policies.explain.service_names import objective_rules, service_in
from policies.explain.situation import BlockedMove, Situation
from policies.model.rules.load import SOFT_SLO
from policies.rules.objectives.looks import is_look_due, look_interval
from policies.values.evictions import EvictionRecord
from policies.values.grouping import group_by
from policies.values.service_states import ServiceState, state_of


def objective_lines(situation: Situation, names: Iterable[str]) -> Iterator[Wait]:
    """Yield a line for each of these services that misses its objective, or is being moved for a miss."""
    services = situation.tolerances.services
    unmet = [name for name in {*names} & services.keys() if state_of(services[name]) is not ServiceState.MET]
    if not unmet:
        return
    rules = objective_rules(situation.policy)
    moves = (record for record in situation.records if record.rule in rules)
    records = group_by(moves, lambda move: service_in(services, move.reason if move.sufferers else str(move.workload)))
    blocks = (block for block in situation.reported.blocked if block.rule in rules)
    blocked = group_by(blocks, lambda block: service_in(services, *block.texts))

    free_at = limits_free_at(situation) if situation.reported.misses else {}
    for name in sorted(unmet, key=lambda name: (-services[name].missing, name)):
        if state_of(services[name]) is not ServiceState.MISSED:
            # While its only replica is being replaced, a service is not measured.
            if moving := move_under_way(records.get(name, ())):
                yield Wait("objective", name, f"{name} missed its objective", moving)
            continue
        worst = services[name].worst
        trouble = f"{name} misses its objective" + (f" ({worst})" if worst else "")
        following = _next_for_miss(situation, name, records.get(name, ()), blocked.get(name, ()), free_at)
        yield Wait("objective", name, trouble, following)


def _next_for_miss(
    situation: Situation,
    name: str,
    records: Sequence[EvictionRecord],
    blocked: Sequence[BlockedMove],
    free_at: Mapping[object, float],
) -> NextStep:
    if following := move_made(situation, records, blocked) or why_halted(situation, despite_observing=True):
        return following
    following = _next_try(situation, name, blocked, free_at)
    observing = why_halted(situation)
    return observing.then(following) if observing else following


def _next_try(
    situation: Situation, name: str, blocked: Sequence[BlockedMove], free_at: Mapping[object, float]
) -> NextStep:
    """Say why no pod moves for a service yet, and when Bayplan looks for a move again."""
    miss = situation.reported.misses.get(name)
    lasts_at = miss.lasts_at if miss else 0.0
    # One pod leaves a node at a time, so a service may have to wait for another's move.
    allowed_at = max(free_at.get(None, 0.0), min(free_at.get(node, 0.0) for node in miss.nodes)) if miss else 0.0
    if block := first_block(situation, blocked):
        why = describe_block(block)
        due = max(block.until, allowed_at) if block.until else 0.0
    elif allowed_at > max(lasts_at, situation.now):
        why = NextStep("A rate limit is used up.", causes=((LIMITS, None),))
        due = allowed_at
    else:
        can_move = "A pod can move if the miss lasts and its node turns out to be the cause. Bayplan checks that"
        return describe_retry(situation, can_move, until_cycle(situation, lasts_at))
    seconds = _until_search(situation, until_cycle(situation, due))
    return why.then(describe_retry(situation, "Bayplan tries again", seconds))


def _until_search(situation: Situation, seconds: float) -> float:
    """Delay a cycle to the next that searches for moves. While some are blocked, that follows each look at services."""
    signals = situation.policy.signals
    interval = situation.reported.interval
    if interval is None or not situation.policy.protects_services:
        return seconds
    # Rare scrapes make the looks rarer, but not the pause after each longer.
    between_looks = look_interval(signals) + situation.extra_wait
    since_look = (situation.now + seconds - situation.tolerances.at + interval / 2) % between_looks - interval / 2
    searches = since_look <= interval / 2 or is_look_due(signals, elapsed=since_look)
    return seconds if searches else seconds + look_interval(signals) - since_look


def slo_misses(situation: Situation) -> dict[str, tuple[list[EvictionRecord], list[BlockedMove]]]:
    """Return the recent and the blocked moves for `slos`, by workload.

    Under a policy that learns nothing about services, the report lists none. A miss then shows only in these moves.
    """
    misses: dict[str, tuple[list[EvictionRecord], list[BlockedMove]]] = {}
    if situation.policy.learns_tolerances or not situation.policy.slos:
        return misses
    for record in situation.records:
        if record.rule == SOFT_SLO and record.workload and situation.now - record.at <= RECENT:
            records, _ = misses.setdefault(f"{record.namespace}/{record.workload.name}", ([], []))
            records.append(record)
    for block in situation.reported.blocked:
        if block.rule == SOFT_SLO and block.texts and (workload := block.texts[-1].rpartition(" ")[2]):
            _, blocked = misses.setdefault(workload, ([], []))
            blocked.append(block)
    return misses


def slo_lines(situation: Situation, names: Container[str]) -> Iterator[Wait]:
    """Yield a line for each of these workloads that the rule `soft-slo` moves, or would move."""
    for name, (records, blocked) in sorted(slo_misses(situation).items()):
        is_open = blocked or move_under_way(records) or observed_move(situation, records, blocked)
        if is_open and name in names and (following := next_move(situation, records, blocked)):
            yield Wait("objective", name, f"{name} missed its objective", following)
