"""A crash, pause or bad response at any API call causes no duplicate, unrecorded, leaderless or excess eviction."""

import contextlib
from collections.abc import Callable

import pytest

from simulator.kube.faults import InjectedFault, RecordedCall
from tests.descheduler.calls import (
    PROVES_NOTHING,
    PROVES_THAT_NOTHING_HAPPENED,
    Killed,
    asked_twice,
    at_call,
    calls_of_a_cycle,
    check,
    check_limits,
    first_of_each,
    killed,
    scene,
    uid_of,
    writes,
)
from tests.simulator.kube.faults import After, Before

pytestmark = pytest.mark.slow


@pytest.mark.parametrize("when", [Before, After])
def test_a_process_that_dies_at_any_call_is_followed_by_one_that_repeats_nothing(
    when: Callable[[Callable[[], object]], InjectedFault], subtests: pytest.Subtests
) -> None:
    for name in writes(calls_of_a_cycle()):
        with subtests.test(name):
            dies(name, when)


def dies(name: str, when: Callable[[Callable[[], object]], InjectedFault]) -> None:
    """Let a process die at a call, and another one take over."""
    site = scene()
    first = site.process("a")
    at_call(site, name, when(killed))

    with contextlib.suppress(Killed):
        first.run()
    second = site.process("b")
    for pause in (20, 15, 90):
        second.run(after=pause)

    check(site)
    calls = site.server.calls
    assert asked_twice(calls.of("create", "pods/eviction"), within=1e9) == []
    assert {"uid-web-0", "uid-db-0"} <= {uid_of(call) for call in calls.of("create", "evictionrecords")}


def test_a_leader_paused_at_any_call_starts_nothing_once_another_has_taken_over(subtests: pytest.Subtests) -> None:
    for name in writes(calls_of_a_cycle()):
        with subtests.test(name):
            pauses(name)


def pauses(name: str) -> None:
    """Pause a leader in a call until another one has taken over."""
    site = scene()
    first, second = site.process("a"), site.process("b")
    meanwhile: list[RecordedCall] = []

    def elsewhere() -> None:
        site.clock.advance(20)
        for between in (16, 15, 15):
            second.run(after=between)
        meanwhile.extend(site.server.calls)

    at_call(site, name, Before(elsewhere))

    first.run()
    site.server.faults.clear()
    for between in (15, 60):
        second.run(after=between)

    check(site)
    assert asked_twice(site.server.calls.of("create", "pods/eviction"), within=1e9) == []
    # the call in which it was paused had been sent and is carried out; it stands among those before
    late = list(site.server.calls)[len(meanwhile) :] if meanwhile else []
    assert [str(call) for call in late if call.user == "a" and call.resource == "pods/eviction"] == []


@pytest.mark.parametrize("odd", PROVES_NOTHING | PROVES_THAT_NOTHING_HAPPENED)
@pytest.mark.expects_blind("could not be read")
def test_no_odd_answer_to_any_call_evicts_twice_or_beyond_a_limit(odd: str) -> None:
    fault = (PROVES_NOTHING | PROVES_THAT_NOTHING_HAPPENED)[odd]
    for name in first_of_each(calls_of_a_cycle()):
        site = scene()
        process = site.process("a")
        at_call(site, name, fault)

        with contextlib.suppress(Exception):  # the loop's own boundary
            process.run()
        for between in (15, 75):
            process.run(after=between)

        check(site)
        asked = site.server.calls.of("create", "pods/eviction")
        # our own call without an answer is refunded 70 s later, after a definite refusal the next may follow at once
        assert asked_twice(asked, within=70.0 if odd in PROVES_NOTHING else 0.0) == []
        assert site.witness.evicted, f"nobody was evicted after {odd} at {name}"


@pytest.mark.parametrize("apart", [-300.0, 0.0, 300.0])
def test_clocks_that_run_apart_or_jump_change_no_limit(apart: float) -> None:
    site = scene()
    site.others["n1"] = 8.0
    site.others["n2"] = 8.0
    site.server.skew = apart
    process = site.process("a")

    for jump in (0.0, apart, -apart, 0.0):
        # the process's clock is set; the server's goes on as it was
        site.clock.jump(jump)
        site.server.skew -= jump
        for between in (15, 30):
            process.run(after=between)
    restarted = site.process("b")
    for between in (20, 300, 300):
        restarted.run(after=between)

    check_limits(site.witness.evicted)
    assert len(site.witness.evicted) == 2
