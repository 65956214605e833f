"""Expected use: the present use of a pod or node, followed by what it would be at each moment of the recent past.

A row of expected use is a set of equally likely scenarios. A column means the same moment in every row, so the sum over
a node's pods is high where they peak together. Missing history never counts as zero use: it repeats the present.
"""

from typing import Final

import numpy as np

from policies.values.signals import Floats

HISTORY_STEP: Final = 300.0  # every moment of the history is a multiple of this many seconds
_RECENT_POINTS: Final = 6
_DAY_STEP: Final = 7200.0
_DAY_POINTS: Final = 12
HISTORY_POINTS: Final = _DAY_POINTS + _RECENT_POINTS
HISTORY_SPAN: Final = _DAY_POINTS * _DAY_STEP + _RECENT_POINTS * HISTORY_STEP  # no moment is older


def history_times(now: float) -> Floats:
    """Return the moments that the history holds at `now`, in Unix seconds and oldest first.

    They sample the last day sparsely and the latest part of it densely. Both lie on one fixed grid, so a process that
    keeps what it has read needs only one new moment per `HISTORY_STEP`.
    """
    recent = (now // HISTORY_STEP - np.arange(_RECENT_POINTS - 1, -1, -1)) * HISTORY_STEP
    day = ((recent[0] - HISTORY_STEP) // _DAY_STEP - np.arange(_DAY_POINTS - 1, -1, -1)) * _DAY_STEP
    return np.concatenate([day, recent])


def deviations(present: Floats, history: Floats) -> Floats:
    """Return by how much each workload's use per replica differed from the present at each moment; 0 where unknown.

    `present` has one value per workload, and `history` one row per workload with a column for each of `history_times`.
    """
    difference = history - present[..., None]
    return np.where(np.isfinite(difference), difference, 0.0)


def expected_use(present: Floats, deviation: Floats) -> Floats:
    """Return the scenarios of each pod or node: its present use in column 0, then that use plus each deviation.

    A pod deviates like its workload, and a node by the sum over its pods. Starting from the measured present keeps
    what no workload explains, such as system daemons or one replica that is busier than the others.
    """
    now = present[..., None]
    return np.concatenate([now, np.maximum(now + deviation, 0.0)], axis=-1)
