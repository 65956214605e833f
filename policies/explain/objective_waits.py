"""The lines of `waiting.py` for missed objectives: when Bayplan next looks for a move, or why it does not."""

from collections.abc import Container, Iterable, Iterator, Mapping, Sequence

from policies.explain.next_steps import (
    RECENT,
    NextStep,
    Wait,
    block_order,
    build_line,
    describe_block,
    describe_retry,
    in_enforced,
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
from policies.values.evictions import EvictionRecord
from policies.values.resources import CPU
from policies.values.service_states import ServiceState, state_of


def objective_lines(situation: Situation, names: Iterable[str]) -> Iterator[Wait]:
    """Yield a line for each of these services that misses its objective, or is being moved for a miss."""
    services = situation.tolerances.services
    unmet = [name for name in {*names} & services.keys() if state_of(services[name]) is not ServiceState.MET]
    if not unmet:
        return
    rules = objective_rules(situation.policy)
    records: dict[str, list[EvictionRecord]] = {}
    for record in situation.records:
        if record.rule in rules:
            name = service_in(services, record.reason if record.sufferers else str(record.workload))
            records.setdefault(name, []).append(record)
    blocked: dict[str, list[BlockedMove]] = {}
    for block in situation.reported.blocked:
        if block.rule in rules:
            blocked.setdefault(service_in(services, *block.texts), []).append(block)

    free_at = limits_free_at(situation) if situation.reported.misses else {}
    for name in sorted(unmet, key=lambda name: (-services[name].missing, name)):
        if state_of(services[name]) is not ServiceState.MISSED:
            # While its only replica is being replaced, a service is not measured.
            if moving := move_under_way(records.get(name, [])):
                yield build_line("objective", name, f"{name} missed its objective", moving)
            continue
        worst = services[name].worst
        trouble = f"{name} misses its objective" + (f" ({worst})" if worst else "")
        own_records = records.get(name, [])
        own_blocks = blocked.get(name, [])
        if moving := move_made(situation, own_records, own_blocks) or why_halted(situation, despite_observing=True):
            yield build_line("objective", name, trouble, moving)
            continue
        why, retry = _next_try(situation, name, own_blocks, free_at)
        observing = why_halted(situation) or NextStep("")
        line = build_line("objective", name, trouble, NextStep(f"{observing.sentence} {why}"))
        yield line._replace(
            message=f"{line.message} {retry.sentence}", in_seconds=retry.in_seconds, cron_run=retry.cron_run
        )


def _next_try(
    situation: Situation, name: str, blocked: Sequence[BlockedMove], free_at: Mapping[object, float]
) -> tuple[str, NextStep]:
    """Return why no pod moves for a service yet, and when Bayplan looks for a move again."""
    miss = situation.reported.misses.get(name)
    lasts_at = miss.lasts_at if miss else 0.0
    # One pod leaves a node at a time, so a service may have to wait for another's move.
    allowed_at = max(free_at.get(None, 0.0), min(free_at.get(node, 0.0) for node in miss.nodes)) if miss else 0.0
    if block := min(in_enforced(situation, blocked) or blocked, key=block_order, default=None):
        why = describe_block(block)
        due = max(block.until, allowed_at) if block.until else 0.0
    elif allowed_at > max(lasts_at, situation.now):
        why = "A rate limit is used up."
        due = allowed_at
    else:
        why = "A pod can move if the miss lasts and its node turns out to be the cause."
        return why, describe_retry(situation, "Bayplan checks that", until_cycle(situation, lasts_at))
    return why, describe_retry(situation, "Bayplan tries again", _until_search(situation, until_cycle(situation, due)))


def _until_search(situation: Situation, seconds: float) -> float:
    """Delay a cycle to the next that searches for cures. While some are blocked, that follows each look at services."""
    policy = situation.policy
    reported = situation.reported
    if reported.interval is None or not policy.protects_services:
        return seconds
    pause = policy.signals.resources[CPU].rate_window
    # Rare scrapes make the looks rarer, but not the pause after each longer.
    between_looks = pause + max(0.0, (reported.overload_wait or 0.0) - policy.buoyancy.deschedule_after)
    slack = reported.interval / 2
    since_look = (situation.now + seconds - situation.tolerances.at + slack) % between_looks - slack
    return seconds + pause - since_look if slack < since_look < pause else seconds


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
        is_open = blocked or move_under_way(records) or observed_move(situation, records)
        if is_open and name in names and (following := next_move(situation, records, blocked)):
            yield build_line("objective", name, f"{name} missed its objective", following)
