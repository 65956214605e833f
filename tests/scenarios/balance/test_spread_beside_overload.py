"""Zone b's emptier node is overloaded, and its safe node is so full that kube-scheduler alone would pass it over."""

import pytest

from policies.feasibility.preferences import ZONE
from policies.values.pods import NO_EVICT
from simulator.cluster import node
from simulator.kube.objects import merged
from tests.scenarios.shop import Shop

ZONES = {"a1": "a", "a2": "a", "hot": "b", "full": "b"}
POLICY = """
preset: recommended-v2
scope: {schedulerNames: [default-scheduler], enrolment: false}
signals: {resources: {memory: null, io: null}}
enforce: ["*"]
"""
ANY_ZONE = {"weight": 1, "preference": {"matchExpressions": [{"key": ZONE, "operator": "Exists"}]}}
PREFERS_ANY_ZONE = {"affinity": {"nodeAffinity": {"preferredDuringSchedulingIgnoredDuringExecution": [ANY_ZONE]}}}


@pytest.mark.parametrize("spec", [None, PREFERS_ANY_ZONE])
def test_two_replicas_that_start_together_keep_two_zones(spec):
    with Shop(nodes=0) as shop:
        for name, zone in ZONES.items():
            shop.server.put(merged(node(name, cores=8, gigabytes=8), {"metadata": {"labels": {ZONE: zone}}}))
        shop.deploy("hog", "hot", uses=7.7, requests=1, annotations={NO_EVICT: "true"})
        shop.deploy("idler", "full", uses=1, requests=7)
        shop.run(270)  # the descheduler needs the last three minutes of the overloaded node
        shop.cluster.install(POLICY)
        shop.run(20)

        shop.deploy("web", None, None, uses=0.05, spec=spec)
        shop.run(2)

        assert shop.places("web") in ({"a1": 1, "full": 1}, {"a2": 1, "full": 1})
