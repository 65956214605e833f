"""Counts what the optional features achieve, so that caution which only prevents work shows in the totals."""

from collections import Counter
from collections.abc import Sequence

from controlplane.observer import ObjectRevision


def count_plans(changes: Sequence[ObjectRevision]) -> Counter[str]:
    """Count the real plans by trigger and by whether they were completed."""
    plans = {one.body["metadata"]["uid"]: one.body for one in changes if one.kind == "PlacementPlan"}
    real = (one for one in plans.values() if one["spec"].get("mode") != "observe")
    ends = (((one.get("status") or {}).get("phase"), one["spec"]["trigger"]) for one in real)
    return Counter(f"plans {'completed' if phase == 'Completed' else 'given up'} ({why})" for phase, why in ends)


def count_observed(changes: Sequence[ObjectRevision]) -> Counter[str]:
    """Count the moves and plans that were only observed."""
    words = {"EvictionRecord": "moves observed", "PlacementPlan": "plans observed"}
    observed = (one for one in changes if one.kind in words and one.body["spec"].get("mode") == "observe")
    return Counter({one.body["metadata"]["uid"]: words[one.kind] for one in observed}.values())


def node_minutes(changes: Sequence[ObjectRevision], *, since: float, until: float) -> int:
    """Return for how long all nodes together existed between two times."""
    nodes, seconds = set[str](), 0.0
    for change in (one for one in changes if one.kind == "Node" and one.at < until):
        before = len(nodes)
        (nodes.discard if change.gone else nodes.add)(change.body["metadata"]["name"])
        seconds += (len(nodes) - before) * (until - max(since, change.at))
    return round(seconds / 60)
