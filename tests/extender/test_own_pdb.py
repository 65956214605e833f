"""When a replica reports not ready, so that its PDB lets a drain end."""

import pytest

from extender.caches import PodAndNodeCache
from extender.own_pdb import is_kept_in_vain
from policies.values.pods import Constraints, Owner
from tests.builders import NOW, make_node, make_pod
from tests.manifests import NAMESPACE, rendered


@pytest.mark.parametrize("layout", ["base", "service"])
@pytest.mark.parametrize(
    ("cordoned", "other", "steps_down"),
    [
        (True, {}, True),
        (False, {}, False),
        (True, {"unschedulable_since": None}, False),
        (True, {"nominated_node": "n2"}, False),
        (True, {"labels": {}}, False),
        (True, {"namespace": "shop"}, False),
        (True, {"owner": Owner("DaemonSet", "bayplan-extender")}, False),
    ],
)
def test_last_replica_leaves_a_drained_node_only_if_the_other_fits_nowhere(layout, cordoned, other, steps_down):
    (budget,) = (raw["spec"] for raw in rendered(layout) if raw["kind"] == "PodDisruptionBudget")
    cache, replica = PodAndNodeCache(), {"namespace": NAMESPACE, "labels": budget["selector"]["matchLabels"]}
    cache.nodes["n1"] = make_node("n1", cordoned=cordoned)
    cache.put(make_pod("own", node="n1", **replica), now=NOW)
    cache.put(make_pod("other", node=None, **replica | {"unschedulable_since": NOW} | other), now=NOW)

    assert is_kept_in_vain(cache, namespace=NAMESPACE, name="own") is steps_down
    assert budget["unhealthyPodEvictionPolicy"] == "AlwaysAllow"


@pytest.mark.parametrize(("pool", "steps_down"), [("system", True), ("apps", False)])
def test_last_scheduler_stays_while_it_serves_a_pool_on_which_it_cannot_run(pool, steps_down):
    cache, replica = PodAndNodeCache(), {"namespace": NAMESPACE, "labels": {"app.kubernetes.io/component": "scheduler"}}
    cache.nodes.update(n1=make_node("n1", cordoned=True), n2=make_node("n2", labels={"pool": pool}))
    cache.put(make_pod("own", constraints=Constraints(node_selector=(("pool", "system"),)), **replica), now=NOW)
    cache.put(make_pod("other", node=None, unschedulable_since=NOW, **replica), now=NOW)

    assert is_kept_in_vain(cache, namespace=NAMESPACE, name="own") is steps_down
