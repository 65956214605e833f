"""Says what became of each outage of a run without Bayplan: it was prevented, or why no delay could prevent it."""

import math
from collections import Counter
from typing import Final

from evaluation.differential.comparison import DEADLINES, Pair, single_workers
from evaluation.differential.scenes import Workload

PREVENTED: Final = "outages prevented"


def count_outages(pair: Pair) -> Counter[str]:
    """Count the workloads that were down without Bayplan, by their fate with it."""
    down = [one for one in pair.scene.workloads if pair.downtimes(one.name)[0]]
    return Counter({"outages without Bayplan": len(down)}) + Counter(_name_fate(one, pair) for one in down)


def _name_fate(workload: Workload, pair: Pair) -> str:
    if pair.downtimes(workload.name)[1]:
        return f"outages left: {_name_obstacle(workload, pair)}"
    evicted = {one.pod for one in pair.alone.requests if one.workload == workload.name and one.answer == "accepted"}
    return PREVENTED if evicted <= pair.held.left_at().keys() else "outages avoided only because a pod stayed"


def _name_obstacle(workload: Workload, pair: Pair) -> str:
    """Return the first obstacle that applies. Those that hold for every drain come first."""
    scene = pair.scene
    if workload.recreate or workload.name in single_workers(scene):
        return "the workload may not run twice"
    actors = [scene.actors[one.actor] for one in pair.held.find_felling(workload.name)]
    if not actors or any(one.notice < math.inf for one in actors):
        return "a spot notice, or the node is switched off"
    if any(one.kind not in DEADLINES for one in actors):
        return "the caller is not known to wait"
    drained = {one.node for one in scene.actors}
    room = max((free for name, free in scene.free.items() if name not in drained), default=0)
    if room < sum(one.cores for one in scene.workloads for name in one.nodes if name in drained):
        return "room is short"
    is_late = max(one.begins for one in scene.actors) + workload.start >= min(DEADLINES[one.kind] for one in actors)
    return "the pod starts too slowly" if is_late else "another cause"
