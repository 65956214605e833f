"""What a plan survives at each of its calls: death, a pause, a lost or an odd answer, at each kind of call.

However it goes: nobody is evicted twice, none without a record, none after a replica dropped the plan; nothing stays
reserved; every workload is back to its replicas in the end.
"""

import contextlib
from collections.abc import Callable
from typing import Any, Final

import pytest

from simulator.kube.faults import InjectedFault, RecordedCall
from tests.descheduler.calls import (
    PROVES_NOTHING,
    PROVES_THAT_NOTHING_HAPPENED,
    Killed,
    asked_twice,
    first_of_each,
    uid_of,
    writes,
)
from tests.descheduler.plans.execution.calls import at_call, calls_of_a_plan
from tests.descheduler.plans.site import Process, Site, paper
from tests.descheduler.plans.under_way import started
from tests.simulator.kube.faults import After, Before

pytestmark = pytest.mark.slow


def kill(site: Site, process: Process) -> Callable[[], None]:
    """Return what ends a process: it raises now, and nothing that the process still tries gets through."""

    def killed() -> None:
        process.frozen = True
        site.server.faults.add(Before(_raise), user="a", times=float("inf"))
        _raise()

    return killed


def _raise() -> None:
    raise Killed


def settle(process: Process) -> None:
    """Let another process take over and try again until nothing is left to do."""
    process.pause(20)
    for _ in range(3):
        with contextlib.suppress(Exception):  # the boundary of the plans' task
            process.attempt()
        process.pause(15)


def check(site: Site) -> None:
    """Fail where something was evicted that must not be, stays reserved, or was not put back."""
    recorded: set[tuple[str, str]] = set()
    for call in site.server.calls:
        if call.resource == "evictionrecords" and call.verb == "create":
            recorded.add((call.user, uid_of(call)))
        if call.resource == "pods/eviction":
            assert (call.user, uid_of(call)) in recorded, f"{call} without a record"
    assert not site.server.calls.of("delete", "pods")
    site.wait(60)
    assert set(site.witness.evicted) <= {"uid-pod3-0"}
    assert site.slot().plan is None
    assert all(plan.phase.ended for plan in site.plans())
    assert all(replica.plan is None for replica in site.extenders.values())
    places = site.places()
    assert sorted(places) == ["pod1", "pod2", "pod3", "pod4"]
    assert all("," not in (place or "") for place in places.values()), places
    assert "-" not in {places["pod1"], places["pod2"], places["pod3"]}


def evictions_of(site: Site) -> list[RecordedCall]:
    return site.server.calls.of("create", "pods/eviction")


@pytest.mark.parametrize("when", [Before, After])
def test_leader_that_dies_at_any_call_is_followed_by_one_that_repeats_nothing(
    when: Callable[[Callable[[], object]], InjectedFault], subtests: pytest.Subtests
) -> None:
    for name in writes(calls_of_a_plan()):
        with subtests.test(name):
            dies(name, when)


def dies(name: str, when: Callable[[Callable[[], object]], InjectedFault]) -> None:
    """Let a leader die at a call, and another process take over."""
    site = paper(grace=2)
    first = started(site)
    at_call(site, name, when(kill(site, first)))

    with contextlib.suppress(Killed):
        first.attempt()
    settle(site.process("b"))

    check(site)
    assert asked_twice(evictions_of(site), within=1e9) == []


def test_leader_paused_at_any_call_starts_nothing_once_another_has_taken_over(subtests: pytest.Subtests) -> None:
    for name in writes(calls_of_a_plan()):
        with subtests.test(name):
            pauses(name)


def pauses(name: str) -> None:
    """Pause a leader in a call until another one has taken over."""
    site = paper(grace=2)
    first, second = started(site), site.process("b")
    meanwhile: list[RecordedCall] = []

    def elsewhere() -> None:
        first.frozen = True
        settle(second)
        first.frozen = False
        meanwhile.extend(site.server.calls)

    at_call(site, name, Before(elsewhere))

    with contextlib.suppress(Exception):  # the boundary of the plans' task
        first.attempt()
    site.server.faults.clear()
    settle(second)

    check(site)
    assert asked_twice(evictions_of(site), within=1e9) == []
    # the call in which it was paused had been sent and is carried out; it stands among those before
    late = list(site.server.calls)[len(meanwhile) :] if meanwhile else []
    assert [str(call) for call in late if call.user == "a" and call.resource == "pods/eviction"] == []


ODD: Final = ("answer lost", "504")  # refusals are met in tests/descheduler/plans/attacks/test_api_trouble.py


@pytest.mark.parametrize("odd", ODD)
def test_no_odd_answer_to_any_call_evicts_twice_or_leaves_anything_reserved(odd: str) -> None:
    fault: Any = (PROVES_NOTHING | PROVES_THAT_NOTHING_HAPPENED)[odd]
    for name in first_of_each(calls_of_a_plan()):
        site = paper(grace=2)
        process = started(site)
        at_call(site, name, fault)

        with contextlib.suppress(Exception):  # the boundary of the plans' task
            process.attempt()
        site.server.faults.clear()
        settle(process)

        check(site)
        # our own call without an answer is refunded 70 s later, after a definite refusal the next may follow at once
        assert asked_twice(evictions_of(site), within=70.0 if odd in PROVES_NOTHING else 0.0) == [], name


@pytest.mark.parametrize("apart", [-300.0, 300.0])
def test_clocks_that_run_apart_change_nothing(apart: float) -> None:
    site = paper(grace=2)
    site.server.skew = apart
    process = started(site)
    site.clock.jump(-apart)

    result = process.attempt()

    assert result.outcome == "Completed"
    check(site)
