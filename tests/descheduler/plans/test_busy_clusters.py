"""Plans while other pods keep coming, which fit somewhere at once: they are placed beside the plan, or by it."""

import itertools
from dataclasses import dataclass

import pytest

from descheduler.solver.opening import in_process
from descheduler.solver.problem import Problem
from descheduler.solver.solution import Options, Solution, Solver, Stop
from tests.descheduler.plans.site import Site, paper, plan_policy
from tests.descheduler.plans.under_way import released, started

ALL = {"pod1": "n1", "pod2": "n2", "pod3": "n1", "pod4": "n2"}


@dataclass
class Thinking:
    """Bayplan's own solver, which takes a share of its time before it answers."""

    site: Site
    share: float
    name: str = "thinking"

    def solve(self, problem: Problem, options: Options, stop: Stop) -> Solution:
        """Return the plan, late."""
        found = self._inner.solve(problem, options, stop)
        self.site.wait(options.time_limit * self.share)
        return found

    @property
    def _inner(self) -> Solver:
        return in_process("bayplan")


def busy(*, blocking: bool, share: float) -> Site:
    """Return the paper's example in which ten small pods a second come that fit on a third node."""
    site = paper(grace=1, policy=plan_policy(blocking=blocking, timeLimit="1s"))
    site.node("n3", cpu=250)
    site.solver = Thinking(site, share)  # type: ignore[assignment]  # it answers as the scripted one does
    numbers = itertools.count()

    def come() -> None:
        if not site.plans() or not site.plan().phase.ended:
            site.workload(f"small-{next(numbers)}", None, cpu=1)
            site.clock.call_after(0.1, come)

    site.clock.call_after(7.013, come)  # once everything has started
    return site


@pytest.mark.slow
@pytest.mark.parametrize(("blocking", "share"), [(False, 0.9), (True, 0.1), (True, 1.0)])
def test_the_plan_is_carried_out_while_other_pods_keep_coming(*, blocking: bool, share: float) -> None:
    site = busy(blocking=blocking, share=share)

    result = started(site).attempt()

    assert (result.outcome, result.detail) == ("Completed", "every wanted pod is bound")
    assert site.evictions() == ["pod3-0"]
    assert {name: site.places()[name] for name in ALL} == ALL
    planned = {entry.uid: entry.target for entry in site.plan().entries if entry.source is None}
    stands = {raw["metadata"]["uid"]: raw["spec"].get("nodeName") for raw in site.server.all("pods")}
    assert len(planned) > blocking  # whoever was held goes where the plan says, too
    assert {uid: stands[uid] for uid in planned} == planned
    released(site)


def test_nobody_is_evicted_for_one_who_found_room_meanwhile() -> None:
    site = paper()
    site.solver.meanwhile = lambda _: site.clock.call_after(0.7, lambda: site.node("n2", cpu=2000))

    result = started(site).attempt()

    assert (result.outcome, site.evictions()) == ("Completed", [])
    assert site.places() == ALL | {"pod3": "n2"}
    released(site)
