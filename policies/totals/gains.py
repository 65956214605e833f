"""Counts overload ended and objectives restored: the time as it passes, and each trouble once.

* Overload counts, in node time, while a node would use over 90% of its CPU or memory without the moves, and does not
  with them. It goes under the namespace of the largest pod that left.
* An objective counts, in pod time, while a service that missed on the source is well, and the source would still be as
  busy as then, or busier than the service tolerates. It goes under the service's namespace.

Nothing counts for the minutes until a move shows in the signals, once the moved pod is gone or its source is drained,
or for placing new pods well. A cure that no additive resource explains counts without a time, and not while observing.
Where `enforce` lists only some namespaces, an observed move gains nothing once its namespace is listed.
"""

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
    for observed in {move.observed for move in moves.values()}:
        comparison = Comparison(moves.values(), readings, observed=observed)
        for differences, count, time in _KINDS:
            found = [*differences(comparison)]
            if observed and sum(difference.sign for difference in found) < 0:
                continue  # observed moves pile up on a destination, where enforced ones would have seen each other
            harmful = {move.pod for difference in found if difference.sign < 0 for move in difference.moves}
            for difference in found:
                row = rows[Row(day_of(now), observed, difference.namespace)]
                key = digest(difference.subject, observed=observed)
                since = max(followed.at, now - _LONGEST_GAP, *(move.settled_at for move in difference.moves))
                row[time] += difference.sign * max(0, round(now) - round(since))
                if difference.partial:
                    continue
                # If all its moves did harm elsewhere, the trouble has only changed places.
                if any(move.pod not in harmful for move in difference.moves):
                    # An observed trouble stays. Another is new if it came back and took a further move.
                    if not (observed and key in ended):
                        row[count] += any(move.at > ended.get(key, forgotten) for move in difference.moves)
                    ended[key] = now
    ended = dict(sorted(ended.items(), key=lambda item: item[::-1])[-_MOST_ENDED:])
    return Followed(at=now if moves else followed.at, moves=moves, ended=ended), dict(rows)
