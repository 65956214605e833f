"""Where kube-scheduler and the shipped extender put a new pod, under the shipped preset with and without `pack`."""

import pytest

from simulator.controllers.workloads import DEPLOYMENTS
from tests.scenarios.consolidation.closing import PINNED
from tests.scenarios.shop import Shop

POLICY = """
apiVersion: bayplan.dev/v1alpha1
kind: Policy
preset: recommended-v2
enforce: ["*"]
plan: {consolidation: {mode: enforce, pack: %s}}
"""


@pytest.mark.slow
@pytest.mark.parametrize(("pack", "expected"), [("true", "n2"), ("false", "n3")])
def test_a_new_replica_goes_to_the_fullest_node_that_its_use_fits_on(pack, expected):
    with Shop(nodes=4) as shop:
        shop.deploy("busy", "n1", uses=5.5, requests=6, annotations=PINNED)
        shop.deploy("calm", "n2", uses=2, requests=5, annotations=PINNED)
        shop.deploy("idle", "n3", uses=0.1, requests=0.5, annotations=PINNED)
        shop.deploy("web", "n4", uses=1.5, requests=1, spec={"schedulerName": "bayplan-scheduler"})
        shop.cluster.clock.advance(2 * 3600)
        shop.cluster.install(POLICY % pack)
        shop.run(60)

        with shop.server.writing() as writer:
            writer.patch(DEPLOYMENTS, ("shop", "web"), {"spec": {"replicas": 2}})
        shop.run(5)

        assert shop.places("web") == {"n4": 1, expected: 1}
