"""Load, zones and preferences for the clusters in tests of consolidation."""

import numpy as np

from descheduler.plans.measurements import LoadMeasurements
from policies.buoyancy.expected_use import HISTORY_POINTS, ReplicaUse
from policies.values.pods import Constraints, Preferences
from policies.values.signals import Confidence, NodeStanding
from tests.descheduler.consolidation.clusters import ZONE
from tests.descheduler.site import CPU

SIGNALS = {"resources": {"cpu": CPU}}
ONLY_N1 = {"only": frozenset({"n1"})}
NO_MARGIN = {"margin": 0}


def zones(**zone_of):
    return {name: {"labels": {ZONE: zone}} for name, zone in zone_of.items()}


def preferring(**preferences):
    return {"constraints": Constraints(preferences=Preferences(**preferences))}


def loads(scores, *, now=None, peak=None):
    """Return CPU scores by node. With `now` and `peak`, each replica of `web` uses that many cores."""
    standings = {
        node: NodeStanding(node=node, confidence=Confidence.FULL, filter_buoyancy=1 - score, scores={"cpu": score})
        for node, score in scores.items()
    }
    if now is None:
        return LoadMeasurements(standings=standings)
    history = np.array([[peak, *[now] * (HISTORY_POINTS - 1)]])
    replicas = {"cpu": ReplicaUse.of({"default/web-rs": 0}, np.array([now]), history)}
    return LoadMeasurements(standings=standings, replicas=replicas)
