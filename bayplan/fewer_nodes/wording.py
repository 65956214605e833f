"""The sentences that `assess` and `plan solve --consolidate` both print."""

from collections import defaultdict

from policies.values.consolidation import Consolidation, Pin, PinGain
from policies.values.formatting import first_and_count, format_count, format_number

_NAMED = 3


def headline(answer: Consolidation) -> str:
    """Say in one sentence how many nodes could go."""
    if not answer.nodes:
        return "No node could be emptied"
    nodes = format_count(len(answer.nodes) + len(answer.stays), "node")
    if not answer.moves:
        return f"{len(answer.nodes)} of {nodes} could go without a move"
    return f"{len(answer.nodes)} of {nodes} could be emptied with {format_count(len(answer.moves), 'move')}"


def describe_gain(gain: PinGain, answer: Consolidation, *, priced: bool) -> str:
    """Say in one sentence how many nodes could go now, and how many if some workloads may move."""
    now, then = (
        f" (cost {format_number(result.saving)})" if priced and result.nodes else "" for result in (answer, gain)
    )
    names = [f"{ref.namespace}/{ref.name}" for ref in gain.workloads]
    today = f"{format_count(len(answer.nodes), 'node') if answer.nodes else 'No node'} could go now{now}"
    return f"{today}; {gain.nodes}{then} if {first_and_count(names, most=_NAMED)} may move"


def pins_by_check(answer: Consolidation) -> dict[str, list[tuple[str, Pin, bool]]]:
    """Return the nodes that each check pins, each with one of its pins and whether no other check pins it.

    The safety check that pins the most nodes comes first.
    """
    found = defaultdict(list)
    for name, stay in answer.stays.items():
        first = {pin.check: pin for pin in reversed(stay.pins)}
        for check, pin in first.items():
            found[check].append((name, pin, len(first) == 1))
    return dict(sorted(found.items(), key=lambda pair: (-len(pair[1]), pair[0])))
