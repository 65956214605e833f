"""Drainers that retry, in situations that resemble those in which nothing is held."""

import pytest

from policies.drains.room import OpenRoom
from simulator.autoscaling.nodes import ClusterAutoscaler, NodeGroup
from simulator.cluster import node

pytestmark = pytest.mark.slow


def pinned(name):
    term = {"matchExpressions": [{"key": "kubernetes.io/hostname", "operator": "In", "values": [name, "n2"]}]}
    required = {"requiredDuringSchedulingIgnoredDuringExecution": {"nodeSelectorTerms": [term]}}
    return {"affinity": {"nodeAffinity": required}}


def test_a_restart_does_not_make_an_old_cordon_part_of_the_drain(new_site):
    site = new_site()
    site.server.put(node("n0"))
    site.add("a", cores=3, pod=pinned("n0")).add("b", cores=3, pod=pinned("n1"))
    site.start(spare=(), leader=False).server.put(node("n2", cores=4))
    site.cordon("n0")
    site.kill_webhooks()
    site.cluster.clock.advance(3600)
    site.start_webhooks()
    assert site.drain().refusals


def test_pods_that_only_a_surge_can_move_get_a_new_node(new_site):
    site = new_site().add("a", cores=3, pdb={"minAvailable": 1}).add("b", cores=3, pdb={"minAvailable": 1})
    site.start(spare=()).server.put(node("n2", cores=4))
    ClusterAutoscaler(site.server, NodeGroup(template=node, boot_time=20))
    site.run(1)
    drain = site.drain(manager="tool")
    site.run(95)
    assert drain.took
    assert not site.gaps


def test_a_small_pod_is_held_while_large_ones_compete_for_room(new_site):
    site = new_site().add("large", cores=3, replicas=2).add("small").start(spare=())
    site.server.put(node("n2", cores=4))
    site.run(1)
    drain = site.drain()
    site.run(50)
    assert drain.took
    assert "small" not in site.gaps


def test_a_round_of_requests_packs_the_nodes_once(new_site, monkeypatch):
    site, packed = new_site().add(replicas=6).start(leader=False), []
    monkeypatch.setattr(OpenRoom, "find_rivals", lambda room, *_, **__: packed.append(room) or set())
    site.drain()
    assert len(packed) == len(site.cluster.admission)
