"""Puts into words what a namespace shows about its pods' moves."""

from collections.abc import Iterable, Iterator, Mapping
from typing import Any

from bayplan.explain.text.layout import to_the_second

_Json = Mapping[str, Any]


def describe_state(answer: _Json) -> str:
    """Return the first line of an answer."""
    state = ""
    if answer["kind"] == "pod":
        state = " is gone" if answer["gone"] else f" on {answer['node']}" if answer["node"] else " is Pending"
    return f"{answer['kind']} {answer['name']}{state}"


def describe_moves(moves: Iterable[_Json]) -> list[str]:
    """Return a line for each replacement."""
    return [
        f"{to_the_second(move['at'])} {move['pod']} replaces {move['replaces'] or 'a pod'}, {move['cause']}"
        for move in moves
    ]


def describe_past(answer: _Json, most: int | None) -> Iterator[str]:
    """Yield the newest replacements and Events. Refusals repeat, so they must not crowd out a move."""
    events = sorted(answer["events"], key=lambda event: event["reason"] == "EvictionRefused")
    told = [f"{to_the_second(event['at'])} {event['reason']}: {event['message']}" for event in events]
    for lines in (describe_moves(answer["moves"]), told):
        yield from lines[:most]
        if most is not None and len(lines) > most:
            yield f"and {len(lines) - most} more (--all)"
