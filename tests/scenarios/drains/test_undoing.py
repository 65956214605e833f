"""Holds and undos beside other pods that come and go, and beside a ReplicaSet that has yet to react."""

import math
from contextlib import contextmanager

import pytest

from descheduler.moves.surge.patches import list_detached
from descheduler.moves.surge.undo import Undoer
from descheduler.records.store import RecordStore
from policies.values.drains import HoldPhase
from policies.values.surges import DELETION_COST
from simulator.cluster import node
from simulator.kube.faults import Fail
from simulator.kube.writes import Failure
from simulator.services import OWN
from tests.simulator.kube.faults import Before

pytestmark = pytest.mark.slow


@contextmanager
def lagging(site):
    """Let the controllers see the changes of this block only at its end."""
    controllers, changes = vars(site.server)["_controllers"], []

    class Recorder:
        def react(self, change, _writer):
            changes.append(change)

    site.server.replace_controllers(Recorder())
    yield
    site.server.replace_controllers(*controllers)
    with site.server.writing() as writer:
        for change in changes:
            for controller in controllers:
                controller.react(change, writer)


def undoer(site):
    clock = site.cluster.clock
    keeper = RecordStore(site.server, namespace=OWN, writer="", clock=clock)
    return Undoer(
        site.server, record_store=keeper, clock=clock, namespace=OWN, leads=lambda: True, pause=lambda _: None
    )


def give_back(site):
    undoer(site).give_back_all("asked")


def sweep(site):
    undoer(site).sweep(list_detached(site.server))


def shut_down(site):
    site.cluster.descheduler.process.undo_unfinished()


@pytest.mark.parametrize("after", [3, 15], ids=["starting", "Ready"])
def test_pods_that_are_given_back_at_once_cost_only_their_replacements(new_site, after):
    site = new_site().add(replicas=3).start(spare=("n2", "n3", "n4"))
    before = site.names()
    drain = site.drain()
    site.run(1)
    drain.uncordon()
    site.run(after)
    assert len(site.detached()) == 3

    with lagging(site):
        give_back(site)

    assert (site.names(), site.detached()) == (before, [])


def test_a_pod_that_awaits_adoption_is_still_held(new_site):
    site = new_site().add().start()
    drain = site.drain()
    site.run(3)

    with lagging(site):
        give_back(site)
        site.run(4)
    site.run(60)

    assert (bool(drain.took), site.gaps, site.hold().outcome) == (True, {}, "replaced")


@pytest.mark.parametrize("held_up", [False, True], ids=["in the same second", "while the patch is held up"])
def test_the_successor_of_a_sibling_is_not_taken_for_the_replacement(new_site, held_up):
    site = new_site().add(replicas=2).start()
    sibling, older = site.names()[1], []
    site.server.remove("pods", sibling)
    site.drain()

    def replace_sibling():
        site.server.remove("pods", site.names()[1])
        older.extend(site.names())
        site.cluster.clock.advance(3 * held_up)

    if held_up:
        site.server.faults.add(Before(replace_sibling), method="PATCH", path="*/pods/*")
    else:
        replace_sibling()
    site.run(3)

    assert {site.hold().replacement} == set(site.names()) - set(older)


def test_two_holds_that_name_one_replacement_part_again(new_site):
    site = new_site().add(replicas=2).start()
    site.drain()
    site.run(3)
    named = {hold.replacement for hold in site.holds()}
    first, second = site.server.all("evictionholds")

    site.server.put(second | {"status": second["status"] | {"replacement": first["status"]["replacement"]}})
    site.run(2)

    assert ({hold.replacement for hold in site.holds()}, len(named)) == (named, 2)


def test_a_pod_whose_replica_set_is_gone_ends_with_a_workload_that_is_scaled_to_zero(new_site):
    site = new_site().add(patch={"spec": {"revisionHistoryLimit": 0}}).start()
    drain = site.drain()
    site.run(3)

    site.edit("deployments", "web", {"spec": {"replicas": 0}})
    site.edit("deployments", "web", {"spec": {"template": {"metadata": {"annotations": {"release": "2"}}}}})
    site.run(10)

    assert (site.names(), bool(drain.took), site.hold().phase) == ([], True, HoldPhase.DONE)


@pytest.mark.parametrize("paused", [False, True])
def test_a_rules_surge_is_kept_while_its_hold_is_unreadable_unless_nothing_is_held(new_site, paused):
    site = new_site(start_after=100, eviction={"surge": {"enabled": True}, "minPodAge": "0s"}).add().start()
    site.edit("nodes", "n1", {"spec": {"taints": [{"key": "dedicated", "effect": "NoSchedule"}]}})
    site.run(35)
    both = site.names()
    drain = site.drain()
    site.run(2)

    failure = Fail(Failure(500, "InternalError", "etcd is slow"))
    site.server.faults.add(failure, method="GET", path="*/evictionholds/*", times=math.inf)
    site.edit("deployments", "web", {"spec": {"paused": True}})  # ends a rule's surge, but no drain's
    if paused:
        drain.cancel()
        site.pause()
    site.run(12)

    assert (site.names(), len(both)) == (both[:1] if paused else both, 2)


def test_an_orphan_at_zero_is_deleted_although_its_budget_refuses(new_site):
    site = new_site().add(patch={"spec": {"revisionHistoryLimit": 0}}, pdb={"minAvailable": 1}).start()
    site.drain()
    site.run(3)

    site.edit("deployments", "web", {"spec": {"replicas": 0}})
    site.edit("deployments", "web", {"spec": {"template": {"metadata": {"annotations": {"release": "2"}}}}})
    site.run(10)

    assert site.names() == []


def test_a_drain_of_its_replacement_rolls_a_move_back_at_no_siblings_cost(new_site):
    eviction = {"surge": {"enabled": True}, "minPodAge": "0s"}
    site = new_site(eviction=eviction, drains={"fullCapacity": True})
    site.add(replicas=3, patch={"spec": {"minReadySeconds": 120}}).start()
    before = site.names()
    site.edit("nodes", "n1", {"spec": {"taints": [{"key": "dedicated", "effect": "NoSchedule"}]}})
    site.run(90)
    site.server.put(node("n3"))
    assert len(site.detached()) == 1

    site.drain("n2")
    site.run(3)

    assert (site.names(), site.detached()) == (before, [])


@pytest.mark.parametrize("undo", [give_back, sweep, shut_down])
def test_a_drained_pod_and_its_drained_replacement_are_given_back_in_one_pass(new_site, undo):
    site = new_site(drains={"fullCapacity": True})
    site.add(replicas=1, patch={"spec": {"minReadySeconds": 120}}).start()
    before = site.names()
    site.edit("pods", before[0], {"metadata": {"annotations": {DELETION_COST: "-1"}}})  # the ReplicaSet's own choice
    site.drain("n1")
    site.run(40)
    site.server.put(node("n3"))
    site.drain("n2")
    site.run(3)
    assert len(site.detached()) == 2

    undo(site)

    assert (site.names(), site.detached()) == (before, [])
