"""Drainers that retry, in situations that resemble those in which nothing is held."""

import pytest

from policies.drains.room import OpenRoom
from simulator.autoscaling.nodes import ClusterAutoscaler, NodeGroup
from simulator.cluster import node

pytestmark = pytest.mark.slow
RECREATE = {"spec": {"strategy": {"type": "Recreate"}}}


def pinned(name):
    term = {"matchExpressions": [{"key": "kubernetes.io/hostname", "operator": "In", "values": [name, "n2"]}]}
    required = {"requiredDuringSchedulingIgnoredDuringExecution": {"nodeSelectorTerms": [term]}}
    return {"affinity": {"nodeAffinity": required}}


def test_kubectl_is_held_on_a_node_that_a_playbook_has_cordoned(new_site):
    site = new_site().add("a").add("b").start()
    drain = site.drain(manager="OpenAPI-Generator")
    site.run(50)
    assert drain.took
    assert not site.gaps


def test_a_tool_that_drains_two_nodes_under_a_rate_limit_is_held_on_both(new_site):
    site = new_site()
    site.server.put(node("n0"))
    site.add("a", pod=pinned("n0")).add("b", pod=pinned("n0"), replicas=4, patch=RECREATE)
    site.add("c", pod=pinned("n1")).start(leader=False)
    site.cordon("n0")
    site.cordon("n1")
    for name in site.names(on="n0")[:4]:
        site.refusal(name, "tool")
        site.run(1)
    assert site.refusal(site.names(on="n1")[0], "tool")


def test_a_pod_whose_eviction_the_watch_has_yet_to_show_was_not_left_alone(new_site):
    site = new_site().add("a").add("b", patch=RECREATE).start(leader=False)
    site.cordon()
    held, other = site.names()
    assert site.refusal(held, "tool")
    site.run(5)
    assert not site.refusal(other, "tool")
    assert site.refusal(held, "tool")


def test_a_pod_that_comes_back_to_the_cordoned_node_was_not_left_alone(new_site):
    stays = {"tolerations": [{"operator": "Exists"}], "nodeSelector": {"kubernetes.io/hostname": "n1"}}
    site = new_site().add("a").add("b", patch=RECREATE, pod=stays).start()
    site.cluster.clock.advance(0.3)
    drain = site.drain(manager="tool")
    site.run(50)
    assert drain.took > 30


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


def test_a_pod_whose_hold_died_with_a_replica_is_held_at_the_retry(new_site):
    site = new_site().add("a").add("b").add("c").start(leader=False)
    site.cordon()
    a, b, c = site.names()
    assert all(site.refusal(name, "tool") for name in (a, b))
    site.run(1)
    assert site.refusal(c, "tool")
    site.kill_webhooks()
    site.start_webhooks()
    site.edit("pods", a, {"status": {"conditions": [{"type": "Ready", "status": "False"}]}})
    site.run(4)
    assert {hold.pod for hold in site.holds()} == {a, b}
    assert not site.refusal(a, "tool")
    site.run(1)
    assert site.refusal(c, "tool")


@pytest.mark.parametrize("apart", [0, 5])
def test_the_holds_of_a_cancelled_drain_are_no_earlier_turn_of_the_next(new_site, apart):
    site = new_site().add("a").add("b").add("c").start()
    site.cordon()
    a, b, c = site.names()
    for name, then in ((a, apart), (b, 10), (a, 1)):
        assert site.refusal(name, "tool")
        site.run(then)
    site.edit("nodes", "n1", {"spec": {"unschedulable": False}})
    site.run(45)
    site.cordon()
    site.run(1)
    assert not any(site.refusal(name, "tool") for name in (a, b))
    assert site.refusal(c, "tool")


@pytest.mark.parametrize("goes_on", [True, False])
def test_a_caller_with_one_surviving_hold_is_judged_by_its_next_round(new_site, goes_on):
    site = new_site().add("a").add("b").start(leader=False)
    site.cordon()
    a, b = site.names()
    assert site.refusal(a, "tool", deleteOptions={})
    site.run(1)
    assert site.refusal(b, "tool", deleteOptions={})
    site.kill_webhooks()
    site.start_webhooks()
    site.run(4)
    assert site.hold().pod == a
    assert all(site.refusal(name, "tool", deleteOptions={}) for name in ([a, b] if goes_on else [a]))
    site.run(5)
    assert bool(site.refusal(a, "tool", deleteOptions={})) == goes_on
    site.run(1)
    assert any(hold.impatient for hold in site.holds()) != goes_on


def test_a_restart_of_the_webhook_begins_no_new_first_turn(new_site):
    site = new_site().add("a").add("b").add("c").start()
    site.cordon()
    a, b, c = site.names()
    assert all(site.refusal(name, "tool") for name in (a, b))
    site.run(45)
    site.kill_webhooks()
    site.start_webhooks()
    for name in (a, c):
        assert not site.refusal(name, "tool")
        site.run(1)


@pytest.mark.parametrize(("pause", "fails_first"), [(5, True), (9, True), (10, False), (14, False)])
@pytest.mark.parametrize("rests", [False, True], ids=["at once", "after the hold has ended"])
def test_a_caller_that_retries_only_once_fails_on_no_further_node(new_site, pause, fails_first, rests):
    site = new_site()
    site.server.put(node("n0"))
    for host in ("n0", "n1"):
        site.add(f"a{host}", pod=pinned(host)).add(f"b{host}", pod=pinned(host))
    site.start()

    def fails_on(host):
        site.cordon(host, by="tool")
        site.run(1)
        name = site.names(on=host)[0]
        if not site.refusal(name, "tool", deleteOptions={}):
            return False
        site.run(pause)
        return bool(site.refusal(name, "tool", deleteOptions={}))

    first = fails_on("n0")
    for _ in range(14 if rests else 1):
        site.run(1)
        site.cluster.clock.advance(9 * rests)
    assert (first, fails_on("n1")) == (fails_first, False)
