"""Drains while the leader dies at each of its writes, and amid seeded failures of all kinds."""

import math
import random
from collections import Counter

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from simulator.cluster import node
from tests.scenarios.drains.site import DrainSite
from tests.simulator.kube.faults import After, LostAnswer, LostRequest, Unconnected

pytestmark = pytest.mark.slow


def run_with_death(site, *, after_write, seconds):
    """Cut the leader off after one of its patches, and start a successor. Return whether it made that many."""
    writes = []

    def count():
        writes.append(1)
        if len(writes) == after_write:
            site.server.faults.add(Unconnected(), user="leader-1", times=math.inf)

    site.server.faults.add(After(count), user="leader-1", method="PATCH", times=after_write)
    for _ in range(seconds):
        site.run(1)
        if len(writes) == after_write and site.leaders == 1:
            site.kill_leader()
            site.start_leader()
    return site.leaders > 1


@pytest.mark.parametrize("caller", ["waits", "gives up", "uncordons"])
@pytest.mark.expects_blind("evictionrecords could not be read")  # the leader that is cut off
def test_the_leader_dies_after_each_write(new_site, caller):
    for write in range(1, 20):
        site = new_site().add(pdb={"minAvailable": 1}).start()
        before, drain = site.names(), site.drain(timeout=math.inf if caller == "waits" else 1)
        cancelled = caller == "uncordons"
        if cancelled:
            site.server.clock.call_after(2, drain.uncordon)
        died = run_with_death(site, after_write=write, seconds=85)
        assert (site.gaps, site.detached(), len(site.pods())) == ({}, [], 1), write
        assert (site.names() == before) == cancelled, write
        assert site.hold().outcome == ("cancelled" if cancelled else "replaced"), write
        if not died:
            break
    assert 5 < write < 19


def play(site, seed):
    chance = random.Random(seed)
    wanted = {name: chance.choice([1, 1, 2, 3]) for name in "abcd"}
    for name, replicas in wanted.items():
        site.add(name, replicas=replicas, pdb={"minAvailable": 1} if name in "ab" else None)
    site.start()
    drains, fails_open = [site.drain()], False
    for number in range(8):
        site.run(chance.choice([1, 2, 5, 15, 46]))
        name = chance.choice("abcd")
        match chance.randrange(9):
            case 0:
                site.kill_leader()
                site.start_leader()
            case 1:
                site.kill_webhooks()
                site.run(6)
                site.start_webhooks()
                fails_open = True
            case 2:
                chance.choice(drains).cancel()
            case 3:
                site.server.put(node(f"spare-{number}"))
                drains.append(site.drain(chance.choice(["n1", "n2"])))
            case 4:
                wanted[name] = chance.randint(1, 3)
                site.edit("deployments", name, {"spec": {"replicas": wanted[name]}})
            case 5:
                site.edit("deployments", name, {"spec": {"template": {"metadata": {"labels": {"v": str(number)}}}}})
            case 6 | 7:
                fault = chance.choice([LostAnswer(), LostRequest(), Unconnected()])
                site.server.faults.add(fault, user="leader-*", method="PATCH")
    site.run(180)
    assert all(drain.took is not None or drain.timeout < 0 for drain in drains)
    assert not site.detached()
    assert all(hold.ended for hold in site.holds())
    assert Counter(pod["metadata"]["labels"]["app"] for pod in site.pods()) == wanted
    assert set(site.gaps) <= set("cd" if fails_open else "")


@settings(max_examples=max(5, settings().max_examples // 10))
@given(st.integers(0, 2**32))
def test_every_drain_ends_and_only_a_dead_webhook_costs_a_gap(seed):
    site = DrainSite()
    try:
        play(site, seed)
    finally:
        site.cluster.close()
