"""Lists the API calls of a plan, and plants a fault at one of them."""

from functools import cache

from simulator.kube.faults import InjectedFault
from tests.descheduler.calls import nothing
from tests.descheduler.plans.site import Site, paper
from tests.descheduler.plans.under_way import started
from tests.simulator.kube.faults import Before


@cache
def calls_of_a_plan() -> tuple[str, ...]:
    """Return the calls of a process that carries out a plan undisturbed, numbered in their order."""
    site = paper(grace=2)
    process = started(site)
    before = len(site.server.calls)
    assert process.attempt().outcome == "Completed"
    calls = [call for call in list(site.server.calls)[before:] if call.user == "a"]
    return tuple(f"{at}: {call.verb} {call.resource}" for at, call in enumerate(calls))


def at_call(site: Site, name: str, fault: InjectedFault) -> None:
    """Let the call of process `a` with this number, from now on, meet a fault."""
    site.server.faults.add(Before(nothing), user="a", times=int(name.partition(":")[0]))
    site.server.faults.add(fault, user="a")
