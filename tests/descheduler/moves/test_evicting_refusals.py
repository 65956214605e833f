"""What stops an eviction although the safety checks permit it."""

import random
from dataclasses import replace
from functools import partial
from types import SimpleNamespace

import pytest

from descheduler.evictor import ApiEvictor
from descheduler.moves.evicting import (
    STALE,
    EvictionDependencies,
    EvictionGate,
    EvictionOptions,
    await_reservation,
    draft_record,
    evict_victims,
)
from descheduler.records.store import RecordStore
from policies.eviction.reservations import with_reservation
from policies.model.eviction import Steering
from policies.values.evictions import Refusal
from tests.builders import make_pod
from tests.descheduler.acts import EVICTIONS, calls, states, victim
from tests.policies.situations import make_policy
from tests.simulator.kube.faults import After, Unconnected


@pytest.fixture
def evict(server, clock, put_pod):
    """Return the safety check that refused each pod, or None."""

    def run(*names, surge=False, **changes):
        options = EvictionOptions(
            observing=False,
            evictor=ApiEvictor(server, barred=lambda: None),
            retry_for=30,
            good_for=0.5,
            draft=lambda one: draft_record(one, policy_hash=""),
        )
        deps = EvictionDependencies(
            record_store=RecordStore(server, namespace="bayplan-system", writer="a", clock=clock),
            leads=lambda: True,
            stopping=lambda: False,
            outdated=lambda: False,
            pause=clock.advance,
            clock=clock,
            rng=random.Random(1),
        )
        victims = [victim(put_pod(name)) for name in names]
        victims = [replace(one, candidate=replace(one.candidate, surge=surge)) for one in victims]
        attempts = evict_victims(
            victims, options=replace(options, **changes), deps=deps, revalidate=lambda one, **_: one
        )
        return [one.refusal and one.refusal.check for one in attempts]

    return run


@pytest.mark.parametrize(("seconds", "check"), [(0.5, None), (0.75, STALE)])
def test_stale_decision_starts_no_eviction(server, clock, evict, seconds, check):
    server.faults.add(After(lambda: clock.advance(seconds)), path=EVICTIONS)

    assert evict("web-0", "web-1") == [None, check]


def test_retry_may_outlast_the_decision(server, evict):
    server.faults.add(Unconnected(), path=EVICTIONS)

    assert (evict("web-0"), states(server)) == ([None], {"uid-web-0": "Accepted"})


@pytest.mark.parametrize("observing", [False, True])
@pytest.mark.parametrize("mover", [None, SimpleNamespace(prepare=lambda *_, **__: Refusal("no-surge", "no quota"))])
def test_surge_that_cannot_start_does_not_become_an_eviction(server, evict, mover, observing):
    assert evict("web-0", surge=True, surge_runner=mover, observing=observing) == ["no-surge"]
    assert (states(server), calls(server)) == ({}, 0)


def test_unconfirmed_reservation_prevents_the_eviction(server, evict):
    assert (evict("web-0", confirm=lambda _: Refusal("no-extender", "")), calls(server)) == (["no-extender"], 0)


def test_gate_admits_one_at_a_time_and_names_it():
    gate = EvictionGate()

    with gate.single() as first, gate.single() as second, gate.step(lambda _: True) as step:
        assert (first, step.check, gate.enter("a")) == (None, "stopping", False)
        assert second.message.startswith("another cycle is running")
    assert (gate.enter("a"), gate.enter("b")) == (True, False)
    with gate.single() as refusal:
        assert refusal.message.startswith("the plan a is running")


def test_no_second_check_is_needed_if_no_replica_was_behind(server, clock):
    policy = make_policy().model_copy(update={"steering": Steering(reserve_destination=True)})
    plain = draft_record(victim(make_pod()), policy_hash="")
    reserved = with_reservation(plain, make_pod(), policy)
    wait = partial(await_reservation, api=server, namespace="bayplan-system", clock=clock, pause=clock.advance)

    assert reserved.reserved_for is not None
    assert (wait(plain), wait(reserved)) == (False, False)
