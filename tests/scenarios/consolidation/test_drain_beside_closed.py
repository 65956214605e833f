"""A drain counts on the room of a node that Bayplan has closed, since Bayplan opens it for the replacements."""

from contextlib import closing

import pytest

from policies.values.cluster import is_closed
from sources.kube.listing import list_cluster
from tests.manifests import FILES, documents
from tests.scenarios.drains import site as drains
from tests.scenarios.drains.views import preview

SYSTEM = "kube-system"


@pytest.mark.slow
def test_no_workload_goes_down_if_only_a_closed_node_has_room(monkeypatch):
    monkeypatch.setattr(drains, "ROLES", [*drains.ROLES, *documents(FILES / "components/consolidation/rbac.yaml")])
    site = drains.DrainSite(
        drains={"enforce": [SYSTEM]},
        scope={"schedulerNames": ["default-scheduler"]},
        plan={"consolidation": {"mode": "enforce"}},
    )
    with closing(site.cluster):
        site.add("dns", namespace=SYSTEM, replicas=2, pod={"priorityClassName": "system-cluster-critical"})
        site.add("web").start().run(3)
        assert site.cluster.descheduler.process.node_closer.close("n2", list_cluster(site.server), moves=0)
        site.run(3)
        cluster = list_cluster(site.server)
        assert is_closed(cluster.nodes["n2"])
        promised = {found.held.outcome for found in preview(cluster, site.policy.current.policy)}

        drain = site.drain()
        site.run(50)

    assert drain.took
    assert not site.gaps
    assert promised == {"surges"}
