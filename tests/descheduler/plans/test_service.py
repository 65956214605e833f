"""The planning loop and its backoff, and plans in a threaded process with the real solver."""

import threading
import time
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field, replace
from itertools import count, pairwise
from threading import Event, Thread
from typing import Any

import pytest

from descheduler.plans.requests import PlanRequest, PlanRequestQueue, Triggers
from descheduler.process.config import DeschedulerConfig
from descheduler.process.service import Process
from descheduler.solver.solution import Proof
from policies.model.loading import LoadedPolicy
from policies.model.policy import Policy
from policies.plans import lifecycle
from policies.values.cluster import PODS
from policies.values.plans import PlanPhase
from simulator.kube.faults import Fail
from simulator.kube.objects import Failure
from sources.kube.informers import ObjectChange
from sources.signals.reader import Inventory
from tests.descheduler.plans.site import OWN, Site, paper, plan_policy
from tests.descheduler.plans.under_way import abort, attempts, in_phase, started
from tests.descheduler.process.parts import PolicyInMemory
from tests.descheduler.scripted import ScriptedSignals
from tests.manifests import rights
from tests.simulator.kube.faults import Before, LostAnswer
from tests.sources.waiting import eventually
from tests.stepping import SteppingEvent

FOREVER = 600  # seconds that outlast any test


@dataclass
class Alive:
    """A site whose time passes by itself, and processes in it that a test starts."""

    site: Site
    stop: threading.Event = field(default_factory=threading.Event)
    threads: list[threading.Thread] = field(default_factory=list)
    processes: list[Process] = field(default_factory=list)

    def tick(self) -> None:
        """Let the cluster's time pass as fast as ours."""
        last = time.monotonic()
        while not self.stop.wait(0.02):
            now = time.monotonic()
            self.site.clock.advance(now - last)
            last = now

    def setting(self, name: str = "a", **changes: Any) -> DeschedulerConfig:
        """Return what a process runs with."""
        return DeschedulerConfig(
            api=self.site.server.connect(name, rights("descheduler")),
            policy=PolicyInMemory(self.site.loaded),
            open_signals=_signals,
            namespace=OWN,
            holder=name,
            interval=0.5,
            **changes,
        )

    def begin(self, name: str = "a") -> Process:
        """Start a process."""
        process = Process(self.setting(name))
        self.processes.append(process)
        self.run(lambda: process.run_loop(host="127.0.0.1", port=0))
        return process

    def run(self, what: Callable[[], None]) -> None:
        """Run something beside the test."""
        thread = threading.Thread(target=what)
        self.threads.append(thread)
        thread.start()


def _signals(_policy: Policy, _inventory: Callable[[], Inventory]) -> ScriptedSignals:
    return ScriptedSignals()


def small(*, grace: int = 1, **plan: Any) -> Site:
    """Return the paper's example with pods that end within `grace` seconds. The clock ends no plan."""
    site = Site(policy=plan_policy(**({"realiseWithin": f"{FOREVER}s", "timeLimit": f"{FOREVER}s"} | plan)))
    site.node("n1", "n2")
    site.workload("pod1", "n1", cpu=400, grace_seconds=grace)
    site.workload("pod2", "n2", cpu=300, grace_seconds=grace)
    site.workload("pod3", "n2", cpu=400, grace_seconds=grace)
    site.workload("pod4", None, cpu=700, grace_seconds=grace)
    return site


@pytest.fixture
def alive() -> Iterator[Callable[[Site], Alive]]:
    """Let sites live, and end everything after the test."""
    made: list[Alive] = []

    def start(site: Site) -> Alive:
        living = Alive(site)
        made.append(living)
        living.run(living.tick)
        return living

    yield start
    for living in made:
        for process in living.processes:
            process.setting.stop.set()
        for thread in living.threads[1:]:
            thread.join(15)
        living.stop.set()
        living.threads[0].join(15)
        living.site.server.close()
        assert not any(thread.is_alive() for thread in living.threads)


def ended(site: Site) -> bool:
    return bool(site.plans()) and site.plan().phase.ended


@pytest.mark.slow
def test_process_carries_out_a_plan_of_its_own_solver(alive: Callable[[Site], Alive]) -> None:
    living = alive(small(trigger="periodic", interval="1s"))
    process = living.begin()
    site = living.site

    eventually(lambda: ended(site))

    assert (site.plan().phase, site.plan().reason) == (PlanPhase.COMPLETED, "every wanted pod is bound")
    assert site.places() == {"pod1": "n1", "pod2": "n2", "pod3": "n1", "pod4": "n2"}
    assert site.evictions() == ["pod3-0"]
    # the process lets go of a plan, and counts it, after it has written its end
    eventually(lambda: process.readiness()[1]["plans"]["plan"] is None)
    eventually(lambda: process.readiness()[1]["plans"]["replicas"] == ["bayplan-extender-one obeys none"])
    assert process.readiness()[1]["plans"]["trigger"] == "periodic"
    counted = b'bayplan_descheduler_plans_total{outcome="Completed",trigger="periodic"} 1.0'
    eventually(lambda: counted in process.exposition())


@pytest.mark.slow
def test_single_run_makes_one_plan_and_waits_for_its_end(alive: Callable[[Site], Alive]) -> None:
    living = alive(small(trigger="periodic"))
    process = Process(living.setting())

    process.run_once()

    assert process.planned is not None
    assert (process.planned.outcome, living.site.plan().trigger) == ("Completed", "once")
    assert living.site.places()["pod4"] == "n2"


@pytest.mark.slow
def test_single_run_learns_what_an_eviction_without_an_answer_did(alive: Callable[[Site], Alive]) -> None:
    living = alive(small(trigger="periodic"))
    living.site.server.faults.add(LostAnswer(), path="*/eviction")

    Process(living.setting()).run_once()

    assert living.site.records() == {"uid-pod3-0": "Accepted"}


def test_single_run_without_a_trigger_plans_nothing(alive: Callable[[Site], Alive]) -> None:
    living = alive(small(trigger="off"))
    process = Process(living.setting())

    process.run_once()

    assert (process.planned, living.site.plans()) == (None, [])


@pytest.mark.slow
def test_single_run_leaves_no_plan_open_that_it_could_not_close_at_once(alive: Callable[[Site], Alive]) -> None:
    site = small(trigger="periodic")
    living = alive(site)
    process = Process(living.setting())
    refused = Fail(Failure(500, "InternalError", "no"))

    def look() -> None:
        """Refuse what is written of the plan once everybody is bound: its progress, its end, and its end again."""
        if site.places().get("pod4") == "n2" and site.places().get("pod3") == "n1":
            site.server.faults.add(refused, method="PATCH", path="*/placementplans/*", times=6)
        else:
            site.clock.call_after(0.02, look)

    site.clock.call_after(0.02, look)
    process.run_once()

    assert [(plan.phase, plan.reason) for plan in site.plans()] == [(PlanPhase.COMPLETED, "every wanted pod is bound")]


@pytest.mark.slow
def test_process_that_is_told_to_stop_closes_its_plan_and_frees_the_slot(alive: Callable[[Site], Alive]) -> None:
    # The victim lingers, so only the stop can end the plan.
    living = alive(small(trigger="scheduling-failure", grace=FOREVER, maxGrace=f"{FOREVER}s"))
    site = living.site
    process = living.begin()
    eventually(lambda: site.plans() and site.plan().phase is PlanPhase.EVICTING)

    process.setting.stop.set()

    eventually(lambda: ended(site))
    assert "is shutting down" in site.plan().reason
    eventually(lambda: site.slot().plan is None)  # the slot is freed after the plan's end is written


@pytest.mark.slow
def test_scheduling_failure_is_solved_without_waiting_for_a_poll(
    alive: Callable[[Site], Alive], monkeypatch: pytest.MonkeyPatch
) -> None:
    take = PlanRequestQueue.take
    planner_waits = Event()

    def take_without_polling(queue: PlanRequestQueue, _timeout: float, *, stop: Event) -> PlanRequest | None:
        planner_waits.set()
        return take(queue, FOREVER, stop=stop)

    monkeypatch.setattr(PlanRequestQueue, "take", take_without_polling)
    monkeypatch.setattr("descheduler.plans.requests.POLL", FOREVER)
    policy = plan_policy(trigger="scheduling-failure", mode="observe")
    # Paced plans leave one `POLL` between the first look and the next, which would be for ever here.
    unpaced = policy.signals.model_copy(update={"calm_step": 0.0})
    site = Site(policy=policy.model_copy(update={"signals": unpaced}))
    site.node("n1", "n2")
    site.workload("pod1", "n1", cpu=400)
    site.workload("pod2", "n2", cpu=300)
    site.workload("pod3", "n2", cpu=400)
    process = alive(site).begin()
    eventually(lambda: process.elector.leads() and process.readiness()[0] and planner_waits.is_set())
    assert process._plans is not None

    site.workload("pod4", None, cpu=700)

    try:
        eventually(site.plans)
    finally:  # the triggers notice the stop only when they wake
        process.setting.stop.set()
        process._plans.triggers.nudged.set()
    assert site.plan().trigger == "scheduling-failure"


@pytest.mark.slow
def test_policy_in_force_is_the_newest(alive: Callable[[Site], Alive]) -> None:
    living = alive(small(trigger="off"))
    process = living.begin()
    eventually(process.elector.leads)
    policy = process.setting.policy
    assert isinstance(policy, PolicyInMemory)

    policy.current = LoadedPolicy(policy=plan_policy(trigger="periodic", interval="1s", mode="observe"), hash="second")

    eventually(living.site.plans)
    assert living.site.plan().observing


@pytest.mark.slow
def test_request_leads_to_a_plan() -> None:
    site = paper()
    process = started(site)
    process.queue.ask(PlanRequest(trigger="periodic"))

    result = attempts(site, process).step(Event(), timeout=0)

    assert result is not None
    assert result.outcome == "Completed"
    assert not process.queue.busy


def test_without_a_request_nothing_happens() -> None:
    site = paper()
    process = started(site)

    assert attempts(site, process).step(Event(), timeout=0) is None


@pytest.mark.parametrize(("blocking", "served"), [(True, [True, False, False, True]), (False, [True] * 4)])
def test_held_pods_get_a_second_between_two_blocking_solves(blocking, served):
    site = paper(policy=plan_policy(blocking=blocking))
    site.solver.goes, site.solver.proof = {}, Proof.NOTHING_FOUND
    process = started(site)
    doing, stop, results = attempts(site, process), SteppingEvent(site.clock), []
    for _ in served:
        process.queue.ask(PlanRequest(trigger="periodic"))
        results.append(doing.step(stop, timeout=0.5))

    assert [result is not None for result in results] == served


def test_held_pods_get_their_second_when_the_last_victim_needed_no_solve():
    site = Site(policy=plan_policy(blocking=True, relief=True))
    site.node("n1", "n2")
    site.workload("a", "n1", cpu=600)
    site.workload("b", "n2", cpu=600)
    site.solver.proof = Proof.NOTHING_FOUND
    process = started(site)
    doing, stop = attempts(site, process), SteppingEvent(site.clock)
    request = PlanRequest(
        trigger="relief", relief=frozenset({"uid-a-0"}), otherwise=(frozenset({"uid-gone"}),), at=site.clock.monotonic()
    )

    for _ in range(3):
        process.queue.ask(request)
        doing.step(stop, timeout=0.5)

    assert len(site.server.calls.of("create", "placementplans")) == 1


def test_held_pods_get_their_second_after_a_failure_however_short_the_interval():
    site = paper(policy=plan_policy(blocking=True, interval="100ms"))
    site.solver.goes = {"pod4-0": "n2"}  # where it does not fit
    process = started(site)
    doing, stop = attempts(site, process), SteppingEvent(site.clock)

    for _ in range(3):
        process.queue.ask(PlanRequest(trigger="periodic"))
        doing.step(stop, timeout=0.5)

    assert len(site.server.calls.of("create", "placementplans")) == 1


@pytest.mark.slow
def test_failed_plans_let_the_next_one_wait_longer_each_time() -> None:
    site = paper()
    process = started(site)
    site.extenders["one"].deaf = True
    doing = attempts(site, process)
    stop = SteppingEvent(site.clock)
    at: list[float] = []
    while len(at) < 4:
        process.queue.ask(PlanRequest(trigger="periodic"))
        result = doing.step(stop, timeout=0.5)
        process.tick()
        if result is not None:
            assert result.outcome == "Aborted"
            at.append(site.clock.monotonic())

    pauses = [later - earlier for earlier, later in pairwise(at)]
    assert [8 < pauses[0] < 16, 16 < pauses[1] < 24, 32 < pauses[2] < 40] == [True, True, True]


def test_relief_does_not_wait_for_the_back_off_of_a_plan_for_pending_pods():
    site = paper()
    process = started(site)
    site.extenders["one"].deaf = True
    doing, stop = attempts(site, process), SteppingEvent(site.clock)
    process.queue.ask(PlanRequest(trigger="periodic"))
    assert doing.step(stop, timeout=0).outcome == "Aborted"
    process.queue.ask(PlanRequest(trigger="periodic"))
    assert doing.step(stop, timeout=0) is None

    process.queue.ask(PlanRequest(trigger="relief"))

    assert doing.step(stop, timeout=0) is not None
    assert (doing.step(stop, timeout=0), [one.trigger for one in process.queue.in_order()]) == (None, ["periodic"])


@pytest.mark.slow
@pytest.mark.parametrize(("age", "hurries"), [(0, True), (300, False)])
def test_the_back_off_is_short_while_vpa_waits_for_a_resize(age, hurries):
    site = paper(policy=plan_policy(interval="5m"))
    process = started(site)
    site.extenders["one"].deaf = True
    doing, stop = attempts(site, process), SteppingEvent(site.clock)
    triggers = Triggers(queue=process.queue, policy=lambda: site.loaded, pods=dict, clock=site.clock)
    pod = next(one for one in process.planner.deps.reader.snapshot().pods.values() if one.node)
    triggers.heard(ObjectChange(kind=PODS, before=pod, after=replace(pod, deferred=pod.requests)))
    process.queue.resize_at -= age
    process.queue.ask(PlanRequest(trigger="scheduling-failure"))
    assert doing.step(stop, timeout=0).outcome == "Aborted"
    assert doing.step(stop, timeout=0) is None

    site.wait(31)

    assert (doing.step(stop, timeout=0) is not None) == hurries


def pauses(site: Site, *, times: int) -> list[float]:
    """Return the seconds between so many attempts that all fail, each asked for at once."""
    process = started(site)
    doing, stop, at = attempts(site, process), SteppingEvent(site.clock), list[float]()
    while len(at) <= times:
        process.queue.ask(PlanRequest(trigger="periodic"))
        result = doing.step(stop, timeout=0.5)
        process.tick()
        if result is not None:
            assert result.outcome == "Aborted", result
            at.append(site.clock.monotonic())
    return [later - earlier for earlier, later in pairwise(at)]


@pytest.mark.slow
@pytest.mark.parametrize("late", [False, True], ids=["before the validation", "after it"])
def test_plans_that_the_cluster_overtakes_before_any_eviction_keep_their_pace(*, late: bool) -> None:
    site, numbers = paper(policy=plan_policy(repairs=0)), count()

    def come() -> None:
        site.workload(f"new-{next(numbers)}", "n1", cpu=300)

    def meanwhile(_: object) -> None:
        if late:  # the first thing that is written into a plan is that it evicts now
            site.server.faults.add(Before(come), method="PATCH", path="*/placementplans/*")
        else:
            in_phase(site, PlanPhase.INSTALLING, come)

    site.solver.meanwhile = meanwhile

    assert max(pauses(site, times=4)) < 13
    assert site.evictions() == []
    assert not any(lifecycle.passed_validation(plan) for plan in site.plans())  # so no workload rests


@pytest.mark.slow
def test_plan_that_never_holds_on_the_same_state_rests_longer_each_time() -> None:
    site = paper()
    site.solver.goes = {"pod4-0": "n2"}  # there is no room, whatever the solver says

    found = pauses(site, times=4)

    assert found[3] > 2 * found[1] > 3 * found[0] / 2


@pytest.mark.slow
def test_who_aborts_a_plan_has_five_minutes_before_the_next_one() -> None:
    site = paper()
    process = started(site)
    in_phase(site, PlanPhase.INSTALLING, lambda: abort(site))
    process.queue.ask(PlanRequest(trigger="scheduling-failure"))
    doing, stop = attempts(site, process), SteppingEvent(site.clock)
    assert doing.step(stop, timeout=0.5) is not None
    ended = site.clock.monotonic()

    while (result := doing.step(stop, timeout=0.5)) is None or result.plan is None:
        process.tick()

    assert 300 <= site.clock.monotonic() - ended < 350  # with the next one


@pytest.mark.slow
def test_so_has_who_aborts_the_plan_of_a_single_run() -> None:
    site = paper()
    first = started(site)
    in_phase(site, PlanPhase.INSTALLING, lambda: abort(site))
    first.attempt()
    site.processes.remove(first)
    second = started(site)
    site.wait(120)

    assert second.attempt().outcome == "resting"
    site.wait(181)

    assert second.attempt().outcome == "Completed"


def test_failure_that_no_attempt_could_be_made_at_is_asked_about_again_a_moment_later() -> None:
    site = paper()
    started(site)
    standby = site.process("b")
    doing, stop = attempts(site, standby), SteppingEvent(site.clock)
    standby.queue.ask(PlanRequest(trigger="scheduling-failure"))

    results = [doing.step(stop, timeout=0.5) for _ in range(4)]

    assert [None if result is None else result.outcome for result in results] == ["standby", None, None, "standby"]
    assert standby.queue.busy


def test_failure_whose_plan_failed_is_asked_about_again() -> None:
    site = paper()
    process = started(site)
    site.extenders["one"].deaf = True
    process.queue.ask(PlanRequest(trigger="scheduling-failure"))

    result = attempts(site, process).step(Event(), timeout=0)

    assert result is not None
    assert result.outcome == "Aborted"
    assert process.queue.busy


def test_attempt_that_breaks_down_leaves_the_desk_free() -> None:
    site = paper()
    process = started(site)

    def fail(_: object) -> None:
        raise LookupError("no such berth")

    site.solver.meanwhile = fail
    process.queue.ask(PlanRequest(trigger="periodic"))
    try:
        attempts(site, process).step(Event(), timeout=0)
    except LookupError:
        assert not process.queue.busy
    else:
        raise AssertionError("it did not break down")


def test_new_leader_closes_what_is_open_without_any_request() -> None:
    site = paper()
    process = started(site)
    site.extenders["one"].deaf = True
    process.attempt()
    path = f"/apis/bayplan.dev/v1alpha1/namespaces/bayplan-system/placementplans/{site.plan().name}"
    status = {"status": {"phase": "Evicting"}}
    site.server.request("PATCH", path, body=status, content_type="application/merge-patch+json")
    process.planner.memory.recovery.schedule_scan()
    stop = Event()
    thread = Thread(target=attempts(site, process).run, args=(stop,))

    thread.start()

    ends = time.monotonic() + 20
    while not site.plan().phase.ended and time.monotonic() < ends:
        time.sleep(0.02)
    stop.set()
    process.queue.wake()
    thread.join(20)
    assert site.plan().phase is PlanPhase.ABORTED
    assert "its leader was lost" in site.plan().reason
