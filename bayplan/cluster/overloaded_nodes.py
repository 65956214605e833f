"""Finds the nodes that an installation counts as overloaded now, so that `status` and `assess` agree."""

import re
from collections.abc import Mapping
from typing import Final

from bayplan.cluster.live_sources import Json, LiveSources
from bayplan.cluster.load import (
    LoadUnreadableError,
    measured_pressure,
    measured_scores,
    newest_pressure,
    newest_scores,
)
from policies.buoyancy.saturation import above
from policies.scope import left_out_nodes
from policies.values.cluster import Cluster
from sources.kube import listing
from sources.kube.api import StatusError
from sources.kube.listing import ObjectQuery
from sources.kube.related import RelatedObjects

_DENIED: Final = re.compile(r'cannot (\w+) resource "([^"]+)"')


def read_overloaded_nodes(sources: LiveSources, objects: RelatedObjects) -> Json:
    """Return the nodes that are too loaded for new pods, the busiest first, and the busiest of the others.

    Raises:
        LoadUnreadableError, ApiError, MalformedObject: the load cannot be read.
    """
    policy = sources.loaded.policy
    limit = 1 - policy.buoyancy.filter_below
    scores = _node_scores(sources, objects) if policy.signals.resources else {}
    rows: list[Json] = [
        {
            "node": node,
            "scores": own,
            "pressure": pressure,
            "resource": max(own, key=own.__getitem__),
            "topUsers": None,
        }
        for node, (own, pressure) in sorted(scores.items())
        if own
    ]
    rows.sort(key=lambda row: -row["scores"][row["resource"]])
    overloaded = [row for row in rows if above(row["scores"][row["resource"]], limit)]
    return {
        "source": policy.signals.source if policy.signals.resources else None,
        "hotAbove": limit,
        "fullAt": policy.signals.full_shares(),
        "measured": len(rows),
        "unmeasured": len(scores) - len(rows),
        "hot": overloaded,
        "busiestOther": next(iter(rows[len(overloaded) :]), None),
    }


def _node_scores(
    sources: LiveSources, objects: RelatedObjects
) -> Mapping[str, tuple[dict[str, float], dict[str, float]]]:
    """Ask the services for scores and pressure, or else the source of signals, which needs other rights."""
    policy = sources.loaded.policy
    if page := sources.placement(None):
        return {
            row["node"]: (measured_scores(row), measured_pressure(row))
            for row in page["nodes"]
            if not row.get("leftOut")
        }
    try:
        objects.read([ObjectQuery(listing.NODES)])
        cluster = require_cluster(objects, "nodes")
        found = sources.load.saturation(cluster.nodes, at=cluster.now)
    except (LoadUnreadableError, StatusError) as error:
        causes = sources.missing["node scores" if policy.steers_by_webhook else "node verdicts"], str(error)
        raise LoadUnreadableError(", and ".join(map(brief_cause, causes))) from error
    scores = newest_scores(found)
    left_out = left_out_nodes(cluster.nodes, policy, measured={node for node, own in scores.items() if own})
    return {node: (own, newest_pressure(found, node)) for node, own in scores.items() if node not in left_out}


def require_cluster(objects: RelatedObjects, needed: str) -> Cluster:
    """Return the objects read so far, or raise `LoadUnreadableError` if the needed kind could not be listed."""
    cluster = objects.cluster()
    if needed in cluster.unreadable:
        raise LoadUnreadableError(cluster.unreadable[needed])
    return cluster


def brief_cause(cause: str) -> str:
    """Reduce the API server's long refusal to the right that is lacking."""
    denied = _DENIED.search(cause)
    return f"you may not {denied[1]} {denied[2]}" if denied else cause
