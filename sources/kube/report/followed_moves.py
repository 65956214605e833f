"""The stored form of the moves whose gain is still being counted. It is part of the daily totals' annotation."""

import math
from collections.abc import Mapping
from typing import Any

from policies.values.gains import Followed, FollowedMove, Miss, PodUse


def encode_followed(followed: Followed) -> dict[str, Any]:
    moves = {
        name: {
            "times": [round(move.at), round(move.settled_at), round(move.measured_at)],
            "observed": move.observed,
            "way": [move.source, move.destination],
            "overloaded": move.was_overloaded,
            "pod": move.pod,
            "use": move.use,
            "misses": move.misses,
        }
        for name, move in followed.moves.items()
    }
    return {"at": followed.at, "moves": moves, "ended": {key: round(at) for key, at in followed.ended.items()}}


def decode_followed(stored: Mapping[str, Any]) -> Followed:
    """Read them. If they are missing or damaged, none is followed, and the sums stay."""
    try:
        return Followed(
            at=finite_number(stored["at"]),
            moves={name: _move(move) for name, move in stored["moves"].items()},
            ended={key: finite_number(at) for key, at in stored["ended"].items()},
        )
    except ValueError, TypeError, KeyError, AttributeError, OverflowError:
        return Followed()


def _move(stored: Mapping[str, Any]) -> FollowedMove:
    at, settled_at, measured_at = map(finite_number, stored["times"])
    source, destination = map(str, stored["way"])
    return FollowedMove(
        at=at,
        observed=bool(stored["observed"]),
        source=source,
        was_overloaded=bool(stored["overloaded"]),
        destination=destination,
        pod=str(stored["pod"]),
        settled_at=settled_at,
        measured_at=measured_at,
        use={name: PodUse(*map(finite_number, scores)) for name, scores in stored["use"].items()},
        misses={name: Miss(str(resource), finite_number(load)) for name, (resource, load) in stored["misses"].items()},
    )


def finite_number(stored: float) -> float:
    if not math.isfinite(stored):
        raise ValueError(f"expected a finite number, got {stored}")
    return float(stored)
