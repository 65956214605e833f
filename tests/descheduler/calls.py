"""Lists the API calls of a cycle, plants a fault at one of them, and checks what must still hold."""

from collections.abc import Iterable, Sequence
from functools import cache
from typing import Any, Final

from simulator.kube.faults import Fail, InjectedFault, RecordedCall
from simulator.kube.objects import Failure
from tests.descheduler.cycles import most_within
from tests.descheduler.site import Site, policy
from tests.raw import raw_pdb
from tests.simulator.kube.faults import Before, Delayed, LostAnswer, LostRequest, Unconnected

WINDOW: Final = 600.0
LIMITS: Final = [{"scope": "cluster", "max": 2, "window": "10m"}, {"scope": "node", "max": 1, "window": "10m"}]
PODS_OF: Final = {"n1": ("uid-web-0", "uid-api-0"), "n2": ("uid-db-0", "uid-log-0")}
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


class Killed(BaseException):
    """SIGKILL: nothing in the process may catch it."""


def killed() -> None:
    """End the process here."""
    raise Killed


def nothing() -> None:
    """Let a call pass."""


def scene(**eviction: Any) -> Site:
    """Return a cluster with two saturated nodes, each with two pods that could go, and only n3 to take them."""
    demands = {"web": 1.5, "api": 1.0, "db": 1.4, "log": 0.9}
    site = Site(policy=policy(limits=LIMITS, **eviction), demands=demands, place=lambda _: "n3")
    site.others = {"n1": 2.1, "n2": 2.2, "n3": 0.0, "rest": -6.0}
    for name, node in (("web", "n1"), ("api", "n1"), ("db", "n2"), ("log", "n2")):
        site.add(name, node, "rest", "rest")
    site.settle("n3")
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
