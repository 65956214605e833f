"""Puts into words what a namespace shows about its pods' moves."""

from collections.abc import Iterable, Iterator
from dataclasses import replace

from bayplan.explain.text.layout import Detail, Json, to_the_second


def describe_state(answer: Json) -> str:
    """Return the first line of an answer."""
    state = ""
    if answer["kind"] == "pod":
        state = " is gone" if answer["gone"] else f" on {answer['node']}" if answer["node"] else " is Pending"
    return f"{answer['kind']} {answer['name']}{state}"


def describe_moves(moves: Iterable[Json]) -> list[str]:
    """Return a line for each replacement."""
    return [
        f"{to_the_second(move['at'])} {move['pod']} replaces {move['replaces'] or 'a pod'}, {move['cause']}"
        for move in moves
    ]


def describe_past(answer: Json, detail: Detail) -> Iterator[str]:
    """Yield the newest replacements and Events. Refusals repeat, so they must not crowd out a move."""
    events = sorted(answer["events"], key=lambda event: event["reason"] == "EvictionRefused")
    told = [f"{to_the_second(event['at'])} {event['reason']}: {event['message']}" for event in events]
    detail = replace(detail, most=detail.most and 2 * detail.most)  # a move has several Events
    for lines in (describe_moves(answer["moves"]), told):
        yield from (*lines[: detail.most], *detail.rest(lines))
