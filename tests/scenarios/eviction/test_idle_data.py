"""Under the shipped preset, no move leaves a node's unused local data to an autoscaler."""

from contextlib import nullcontext
from types import SimpleNamespace

import pytest

from policies.values.pods import SCALE_DOWN_DISABLED
from simulator.kube.encoding import manifest
from simulator.services import policy_file
from tests.scenarios.drains.views import Desk
from tests.scenarios.recommended import RecommendedShop, pod_spec

ON_N1 = {"matchExpressions": [{"key": "kubernetes.io/hostname", "operator": "In", "values": ["n1"]}]}
LOCAL = {"local": {"path": "/data"}, "nodeAffinity": {"required": {"nodeSelectorTerms": [ON_N1]}}}
CLAIMED = {"volumes": [{"name": "data", "persistentVolumeClaim": {"claimName": "data"}}]}


@pytest.fixture
def shop():
    """A cloud's node n1 has the volume of a workload that runs no pod."""
    with RecommendedShop() as made:
        made.edit("n1", metadata={"labels": {"eks.amazonaws.com/nodegroup": "apps"}})
        made.server.put(
            manifest("persistentvolumes", name="pv") | {"spec": LOCAL},
            manifest("persistentvolumeclaims", namespace="shop", name="data") | {"spec": {"volumeName": "pv"}},
        )
        yield made


def test_a_tainted_node_keeps_its_pods_until_the_autoscaler_is_told_to_keep_it(shop):
    shop.deploy("web", "n1", "n2", uses=0.1, spec=pod_spec())
    shop.enforce()
    shop.edit("n1", spec={"taints": [{"key": "backups", "effect": "NoSchedule"}]})

    shop.wait(330)

    assert shop.places("web")["n1"] == 1
    assert "it holds the volume pv of PVC shop/data" in shop.refusals["idle-data"]

    shop.edit("n1", metadata={"annotations": {SCALE_DOWN_DISABLED: "true"}})

    assert shop.until(lambda: shop.places("web")["n1"] == 0, 300)


def test_a_pod_still_makes_room_for_the_pending_pod_that_needs_the_data(shop):
    shop.deploy("web", "n1", uses=0.1, spec=pod_spec(requests={"cpu": "5"}))
    shop.enforce()

    shop.deploy("db", None, uses=0.1, spec=pod_spec(requests={"cpu": "5"}) | CLAIMED)

    assert shop.until(lambda: shop.places("db") == {"n1": 1}, 300)


def test_explain_names_the_data_as_the_descheduler_does(shop, monkeypatch):
    shop.deploy("web", "n1", "n2", uses=0.1, spec=pod_spec())
    shop.wait(9)
    policy = policy_file("{apiVersion: bayplan.dev/v1alpha1, kind: Policy, signals: {source: none}}")
    desk = Desk(SimpleNamespace(server=shop.server, policy=policy))
    monkeypatch.setattr("bayplan.explain.command.cluster_connection", lambda _: nullcontext(desk))

    assert "it holds the volume pv of PVC shop/data (idle-data)" in desk(f"explain pod {shop.name_of('web', 'n1')}")
    assert "idle-data" not in desk(f"explain pod {shop.name_of('web', 'n2')}")
