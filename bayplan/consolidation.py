"""Prints the answer of `bayplan plan solve --consolidate`."""

import json
from collections import Counter, defaultdict
from collections.abc import Iterator, Sequence
from typing import Final

from bayplan.explain.printing import columns
from descheduler.plans.consolidation.dry_run import consolidation_as_dict
from policies.values.cluster import Cluster
from policies.values.consolidation import Consolidation, Move, Pin, StayReason
from policies.values.formatting import format_count, format_duration, format_number, format_share
from policies.values.plans import PlanAction

_MOST_ROWS: Final = 30  # of each table
_RESOURCES: Final = {"cpu": "CPU"}


def as_json(answer: Consolidation, cluster: Cluster) -> str:
    """Return the whole answer as one JSON object. `plan` lists the moves in order, as it does for other plans."""
    steps = [
        {
            "action": PlanAction.MOVE,
            "surge": move.surge_only,
            "pod": move.pod,
            "from": move.source,
            "to": move.target,
            "priority": cluster.pods[move.uid].priority,
            "reason": _reason(move),
        }
        for move in answer.moves
    ]
    return json.dumps(
        {"plan": steps, "why": headline(answer), "consolidation": consolidation_as_dict(answer)}, indent=2
    )


def _reason(move: Move) -> str:
    return f"empties {move.source}" if move.serves == move.source else f"makes room for a pod of {move.serves}"


def headline(answer: Consolidation) -> str:
    """Say in one sentence how many nodes could go."""
    if not answer.nodes:
        return "No node could be emptied"
    nodes = format_count(len(answer.nodes) + len(answer.stays), "node")
    if not answer.moves:
        return f"{len(answer.nodes)} of {nodes} could go without a move"
    return f"{len(answer.nodes)} of {nodes} could be emptied with {format_count(len(answer.moves), 'move')}"


def answer_lines(answer: Consolidation, *, priced: bool) -> Iterator[str]:
    """Yield the answer, the nodes that could go, the moves, and why the other nodes stay."""
    yield headline(answer)
    yield from (f"  {line}" for line in (*_summary(answer, priced=priced), *answer.notes))
    nodes = [(one.name, str(one.moves), *[format_number(one.price)] * priced) for one in answer.nodes]
    yield from _table("Nodes that could go, cheapest to empty first", ("node", "moves", *["price"] * priced), nodes)
    moves = [(one.pod, one.source, one.target, _reason(one) + ", by a surge" * one.surge_only) for one in answer.moves]
    yield from _table("Moves, in order", ("pod", "from", "to", "reason"), moves)
    rails = [
        (rail, str(len(pins)), str(sum(alone for *_, alone in pins)), f"{pins[0][1].pod} on {pins[0][0]}")
        for rail, pins in pins_by_rail(answer).items()
    ]
    if len(answer.stays) > _MOST_ROWS:
        yield from _table("Rails that pin nodes", ("rail", "nodes", "by it alone", "such as"), rails)
    yield from _table("Pods that pin their nodes", ("node", "pod", "rail", "why"), [*_pin_rows(answer)])
    yield from _table("Other nodes that stay", ("nodes", "reason", "why"), [*_stay_rows(answer)])


def _summary(answer: Consolidation, *, priced: bool) -> Iterator[str]:
    if priced and answer.nodes:
        yield f"Their price is {format_number(answer.saving)}"
    if answer.proven:
        yield from ["No answer is better"] * bool(answer.nodes)
    elif answer.bound <= answer.saving:
        yield from ["No answer frees more, but one may need fewer moves"] * bool(answer.nodes)
    else:
        most = f"a price of {format_number(answer.bound)}" if priced else format_count(answer.nodes_bound, "node")
        yield f"This may not be the best answer, but none frees more than {most}"
    if answer.free:
        free = " and ".join(
            f"{format_share(share)} of {_RESOURCES.get(name, name)}" for name, share in answer.free.items()
        )
        yield f"{free} {'stay' if answer.nodes else 'are'} unrequested; the margin is {format_share(answer.margin)}"
    if answer.duration is None:
        yield "A limit of 0 in plan.consolidation.limits or plan.maxDisruptions forbids these moves"
    elif answer.duration:
        yield f"Under plan.consolidation.limits, the moves would take {format_duration(answer.duration)} or more"


def pins_by_rail(answer: Consolidation) -> dict[str, list[tuple[str, Pin, bool]]]:
    """Return the nodes that each rail pins, each with one of its pins and whether no other rail pins it.

    The rail that pins the most nodes comes first.
    """
    found = defaultdict(list)
    for name, stay in answer.stays.items():
        first = {pin.rail: pin for pin in reversed(stay.pins)}
        for rail, pin in first.items():
            found[rail].append((name, pin, len(first) == 1))
    return dict(sorted(found.items(), key=lambda pair: (-len(pair[1]), pair[0])))


def _pin_rows(answer: Consolidation) -> Iterator[tuple[str, ...]]:
    """Yield a row for each node and rail."""
    for name, stay in answer.stays.items():
        counts = Counter(pin.rail for pin in stay.pins)
        for pin in stay.pins:
            if count := counts.pop(pin.rail, 0):
                more = f" and {count - 1} more" if count > 1 else ""
                yield name, pin.pod + more, pin.rail + ("" if pin.lasting else " (for now)"), pin.message


def _stay_rows(answer: Consolidation) -> Iterator[tuple[str, ...]]:
    """Yield a row for each node that no pod pins or, if there are many, for each reason."""
    stays = {name: stay for name, stay in answer.stays.items() if stay.reason is not StayReason.PINNED}
    counts = Counter(stay.reason for stay in stays.values())
    for name, stay in stays.items():
        if len(stays) <= _MOST_ROWS:
            yield name, stay.reason, stay.message
        elif count := counts.pop(stay.reason, 0):
            yield name + (f" and {count - 1} more" if count > 1 else ""), stay.reason, stay.message


def _table(title: str, head: Sequence[str], rows: Sequence[Sequence[str]]) -> list[str]:
    if not rows:
        return []
    lines = [f"  {line}".rstrip() for line in columns([head, *rows[:_MOST_ROWS]])]
    more = [f"  and {len(rows) - _MOST_ROWS} more (-o json)"] if len(rows) > _MOST_ROWS else []
    return ["", title, *lines, *more]
