"""A crash, pause or bad response at any API call causes no duplicate, unrecorded, leaderless or excess eviction."""

import contextlib
from collections.abc import Callable, Iterable, Sequence
from functools import cache
from typing import Any, Final

import pytest

from simulator.kube.faults import (
    After,
    Before,
    Delayed,
    Fail,
    InjectedFault,
    LostAnswer,
    LostRequest,
    RecordedCall,
    Unconnected,
)
from simulator.kube.objects import Failure
from tests.descheduler.cycles import most_within
from tests.descheduler.site import Site, policy
from tests.raw import raw_pdb

pytestmark = pytest.mark.slow

WINDOW: Final = 600.0
LIMITS: Final = [{"scope": "cluster", "max": 2, "window": "10m"}, {"scope": "node", "max": 1, "window": "10m"}]
PODS_OF: Final = {"n1": ("uid-web-0", "uid-api-0"), "n2": ("uid-db-0", "uid-log-0")}


class Killed(BaseException):
    """SIGKILL: nothing in the process may catch it."""


def killed() -> None:
    """End the process here."""
    raise Killed


def nothing() -> None:
    """Let a call pass."""


def scene(**eviction: Any) -> Site:
    """Return a cluster with two hot nodes, each with two pods that could go, and only n3 to take them."""
    demands = {"web": 1.5, "api": 1.0, "db": 1.4, "log": 0.9}
    site = Site(policy=policy(limits=LIMITS, **eviction), demands=demands, place=lambda _: "n3")
    site.others = {"n1": 2.1, "n2": 2.2, "n3": 0.0, "rest": -6.0}
    for name, node in (("web", "n1"), ("api", "n1"), ("db", "n2"), ("log", "n2")):
        site.add(name, node, "rest", "rest")
    site.server.put(raw_pdb("web", app="web", spec={"minAvailable": 2}))
    return site


@cache
def calls_of_a_cycle() -> tuple[str, ...]:
    """Return the calls of a cycle that nothing disturbs, numbered in their order."""
    site = scene()
    process = site.process("a")
    before = len(site.server.calls)
    process.run()
    assert sorted(site.witness.evicted) == ["uid-db-0", "uid-web-0"]
    return tuple(f"{at}: {call.verb} {call.resource}" for at, call in enumerate(list(site.server.calls)[before:]))


def first_of_each(calls: Iterable[str]) -> list[str]:
    """Return the first call of each kind; lists of the cluster are one kind, as they fail in one place."""
    found: dict[str, str] = {}
    for name in calls:
        kind = name.partition(": ")[2]
        alike = kind.startswith("list ") and kind not in {"list evictionrecords", "list leases"}
        found.setdefault("list" if alike else kind, name)
    return [*found.values()]


def writes(calls: Sequence[str]) -> list[str]:
    """Return the first and the last call of each kind that writes.

    Whoever dies or is paused at a read does so between the writes around it: the server is the same.
    """
    ends = dict.fromkeys(first_of_each(calls) + first_of_each(calls[::-1]))
    return [name for name in ends if name.split()[1] not in {"get", "list"}]


def at_call(site: Site, name: str, fault: InjectedFault) -> None:
    """Let the call of process `a` with this number, from now on, meet a fault."""
    site.server.faults.add(Before(nothing), user="a", times=int(name.partition(":")[0]))
    site.server.faults.add(fault, user="a")


def uid_of(call: RecordedCall) -> str:
    """Return whose eviction or record a call asks for."""
    if call.resource == "pods/eviction":
        return str(call.body["deleteOptions"]["preconditions"]["uid"])
    return str(call.body["spec"]["pod"]["uid"])


def check(site: Site) -> None:
    """Fail where somebody was evicted without a record of the same process before, or beyond a limit or a budget."""
    recorded: set[tuple[str, str]] = set()
    for call in site.server.calls:
        if call.resource == "evictionrecords" and call.verb == "create":
            recorded.add((call.user, uid_of(call)))
        if call.resource == "pods/eviction":
            assert (call.user, uid_of(call)) in recorded, f"{call} without a record"
    check_limits(site.witness.evicted)
    assert not site.server.calls.of("delete", "pods")
    pdb = site.server.find("poddisruptionbudgets", "web")
    assert pdb is not None
    assert pdb["status"]["currentHealthy"] >= 2


def check_limits(evicted: dict[str, float]) -> None:
    """Fail where a rolling window holds more evictions than it may."""
    assert most_within(evicted.values(), WINDOW) <= 2
    for uids in PODS_OF.values():
        assert most_within([at for uid, at in evicted.items() if uid in uids], WINDOW) <= 1, evicted


def asked_twice(calls: Iterable[RecordedCall], *, within: float) -> list[str]:
    """Return whose eviction was asked for again within so many seconds."""
    last: dict[str, float] = {}
    twice = []
    for call in calls:
        if call.at - last.get(uid_of(call), -within) < within:
            twice.append(uid_of(call))
        last[uid_of(call)] = call.at
    return twice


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


PROVES_NOTHING: Final[dict[str, InjectedFault]] = {
    "request lost": LostRequest(),
    "answer lost": LostAnswer(),
    "late": Delayed(30.0),
    "504": Fail(Failure(504, "Timeout", "no")),
}
PROVES_THAT_NOTHING_HAPPENED: Final[dict[str, InjectedFault]] = {
    "not connected": Unconnected(),
    "slow": Delayed(1.9),
    "404": Fail(Failure(404, "NotFound", "no")),
    "409": Fail(Failure(409, "Conflict", "no")),
    "429": Fail(Failure(429, "TooManyRequests", "busy", retry_after=1)),
}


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
