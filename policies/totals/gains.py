"""Counts overload ended and objectives restored: the time as it passes, and each trouble once."""

import math
from collections import Counter, defaultdict
from typing import Final

from policies.totals.adding import digest
from policies.totals.comparing import Comparison
from policies.totals.following import FOLLOW_FOR, MOST_FOLLOWED, Readings, follow_moves
from policies.values.gains import Followed
from policies.values.totals import Figure, Row, day_of

_LONGEST_GAP: Final = 900.0  # seconds that one sample may stand for
_MOST_ENDED: Final = 2 * MOST_FOLLOWED
_KINDS: Final = (
    (Comparison.overloads, Figure.OVERLOADS_ENDED, Figure.OVERLOAD_SECONDS),
    (Comparison.misses, Figure.OBJECTIVES_RESTORED, Figure.OBJECTIVE_SECONDS),
)


def count_gains(followed: Followed, readings: Readings) -> tuple[Followed, dict[Row, Counter[Figure]]]:
    """Return what to remember, and what was gained since the last sample. Both must be stored in one write."""
    now = readings.cluster.now
    if followed.at - _LONGEST_GAP < now <= followed.at:  # counted already; further back, a clock has been corrected
        return followed, {}
    moves = follow_moves(followed.moves, readings)
    ended = {key: at for key, at in followed.ended.items() if now - at < FOLLOW_FOR}
    forgotten = min(ended.values()) if len(ended) >= _MOST_ENDED else -math.inf  # up to then, any may have been counted
    rows = defaultdict[Row, Counter[Figure]](Counter)
    for observed in {one.observed for one in moves.values()}:
        comparison = Comparison(moves.values(), readings, observed=observed)
        for differences, count, time in _KINDS:
            found = [*differences(comparison)]
            if observed and sum(one.sign for one in found) < 0:
                continue  # observed moves pile up on a destination, where enforced ones would have seen each other
            harmful = {move.pod for one in found if one.sign < 0 for move in one.moves}
            for one in found:
                row = rows[Row(day_of(now), observed, one.namespace)]
                key = digest(one.subject, observed=observed)
                since = max(followed.at, now - _LONGEST_GAP, *(move.settled_at for move in one.moves))
                row[time] += one.sign * max(0, round(now) - round(since))
                if one.partial:
                    continue
                if any(move.pod not in harmful for move in one.moves):  # else the trouble has only changed places
                    # An observed trouble stays. Another is new if it came back and took a further move.
                    if not (observed and key in ended):
                        row[count] += any(move.at > ended.get(key, forgotten) for move in one.moves)
                    ended[key] = now
    ended = dict(sorted(ended.items(), key=lambda item: item[::-1])[-_MOST_ENDED:])
    return Followed(at=now if moves else followed.at, moves=moves, ended=ended), dict(rows)
