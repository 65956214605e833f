"""Plan triggers, and coalescing, priority and cancellation in the request queue."""

from collections.abc import Callable, Mapping
from threading import Event, Thread
from typing import Any

import pytest
from hypothesis import given
from hypothesis import strategies as st

from descheduler.plans.measurements import NOTHING_MEASURED, LoadMeasurements
from descheduler.plans.requests import PlanRequest, PlanRequestQueue, Triggers, pending, relief_request
from policies.model.loading import LoadedPolicy
from policies.values import cluster
from policies.values.pods import Phase, Pod
from simulator.clock import ManualClock
from sources.kube.informers import ObjectChange
from tests.builders import NOW, make_pod
from tests.descheduler.plans.site import plan_policy
from tests.policies.situations import make_standings

STOP = Event()


def test_newest_request_of_a_trigger_stands_for_all() -> None:
    queue = PlanRequestQueue()
    queue.ask(relief_request([["a"]], NOTHING_MEASURED, at=1))
    queue.ask(relief_request([["b"]], NOTHING_MEASURED, at=2))

    asked = queue.take(0, stop=STOP)

    assert asked is not None
    assert asked.relief == {"b"}
    assert queue.take(0, stop=STOP) is None


def test_requests_are_shown_and_served_by_urgency() -> None:
    queue, urgent_first = PlanRequestQueue(), ["relief", "periodic", "violations", "keep-room", "consolidation"]
    for trigger in reversed(urgent_first):
        queue.ask(PlanRequest(trigger=trigger))

    shown = queue.in_order()

    assert [request.trigger for request in shown] == urgent_first
    assert [queue.take(0.0, stop=STOP) for _ in shown] == shown


def test_relief_comes_first() -> None:
    queue = PlanRequestQueue()
    queue.ask(PlanRequest(trigger="periodic"))
    queue.ask(PlanRequest(trigger="relief"))

    triggers = [asked.trigger for _ in range(2) if (asked := queue.take(0, stop=STOP)) is not None]

    assert triggers == ["relief", "periodic"]


def test_a_request_goes_by_what_was_measured_last_and_a_relief_by_what_it_brought() -> None:
    queue, old, new = PlanRequestQueue(), LoadMeasurements(), LoadMeasurements()
    queue.tell(old, at=1)
    queue.ask(PlanRequest(trigger="periodic"))
    queue.ask(relief_request([["a"]], old, at=1))
    queue.tell(new, at=2)

    relief, periodic = queue.take(0, stop=STOP), queue.take(0, stop=STOP)

    assert relief is not None
    assert periodic is not None
    assert (relief.at, periodic.at) == (1, 2)
    assert periodic.measured is new


def test_desk_is_busy_from_the_request_to_the_end_of_the_attempt() -> None:
    queue = PlanRequestQueue()
    seen = [queue.busy]
    queue.ask(PlanRequest(trigger="periodic"))
    seen.append(queue.busy)
    queue.take(0, stop=STOP)
    queue.computing = "periodic"
    seen.append(queue.busy)
    assert queue.computing == "periodic"

    queue.done()

    assert [*seen, queue.busy] == [False, True, True, False]
    assert not queue.computing


def test_cancelled_solve_is_not_the_next_ones() -> None:
    queue = PlanRequestQueue()
    queue.cancel()
    assert queue.is_set()
    queue.ask(PlanRequest(trigger="periodic"))

    queue.take(0, stop=STOP)

    assert not queue.is_set()


def test_waiting_ends_with_a_request_or_a_wake() -> None:
    queue, stop, found = PlanRequestQueue(), Event(), list[PlanRequest | None]()
    thread = Thread(target=lambda: found.append(queue.take(20, stop=stop)))
    thread.start()
    stop.set()
    queue.wake()
    thread.join(20)

    assert found == [None]
    queue.ask(PlanRequest(trigger="periodic"))
    assert queue.take(0, stop=stop) is None


def test_other_candidates_of_a_node_are_tried_in_turn() -> None:
    asked = relief_request([["a", "b", "c"], ["d"], ["e", "f"]], NOTHING_MEASURED, at=0.0)

    assert [set(turn) for turn in (asked.relief, *asked.otherwise)] == [
        {"a", "d", "e"},
        {"b", "d", "f"},
        {"c", "d", "f"},
    ]


class Scene:
    """Triggers with pods, a clock and a desk that a test moves."""

    def __init__(self, **plan: Any) -> None:
        self.policy = plan_policy(**plan)
        self.clock = ManualClock()
        self.queue = PlanRequestQueue()
        self.pods: Mapping[str, Pod] = {}
        self.stop = Event()
        self.triggers = Triggers(
            queue=self.queue,
            policy=lambda: LoadedPolicy(policy=self.policy, hash="abc"),
            pods=lambda: self.pods,
            clock=self.clock,
        )

    def waiting(self, *names: str, tried: bool = True) -> None:
        """Let these pods be the pending ones, `tried` in vain or just made."""
        since = NOW if tried else None
        self.pods = {f"uid-{name}": make_pod(name, node=None, unschedulable_since=since) for name in names}

    def look(self, seconds: float = 0.0) -> str | None:
        """Let time pass in steps of the poll and return the trigger that asked at last, if one did."""
        self.triggers.look()
        while seconds > 0:
            self.clock.advance(0.25)
            self.triggers.look()
            seconds -= 0.25
        asked = self.queue.take(0, stop=self.stop)
        return None if asked is None else asked.trigger

    def fail(self, name: str = "web-0", **changes: Any) -> None:
        """Report a pod unschedulable, as the watch sees it."""
        pod = make_pod(name, node=None, unschedulable_since=NOW, **changes)
        before, self.pods = self.pods.get(pod.uid), dict(self.pods) | {pod.uid: pod}
        self.triggers.heard(ObjectChange(cluster.PODS, before, pod))


# ---------------------------------------------------------------------- who is pending


@pytest.mark.parametrize(
    ("change", "counts"),
    [
        ({}, True),
        ({"nominated_node": "n1"}, False),
        ({"terminating": True}, False),
        ({"gated": True}, False),
        ({"phase": Phase.FAILED}, False),
        ({"node": "n1"}, False),
    ],
)
def test_pending_are_those_that_nobody_has_a_place_for(change: dict[str, Any], *, counts: bool) -> None:
    pod = make_pod("web-0", **({"node": None} | change))

    assert (pod.uid in pending([pod])) is counts


# ---------------------------------------------------------------------- off, periodic


def test_off_asks_for_nothing() -> None:
    scene = Scene(trigger="off")
    scene.waiting("web-0")
    scene.fail("web-1")

    assert scene.look(60) is None


def test_periodic_asks_at_its_pace() -> None:
    scene = Scene(trigger="periodic", interval="8s")

    assert scene.look(7.75) is None
    assert scene.look(0.25) == "periodic"
    scene.queue.done()
    assert scene.look(7.75) is None
    assert scene.look(0.25) == "periodic"


def test_periodic_waits_for_the_attempt_that_is_going_on() -> None:
    scene = Scene(trigger="periodic", interval="8s")
    assert scene.look(8) == "periodic"

    scene.triggers.look()
    assert scene.look(30) is None
    scene.queue.done()
    assert scene.look() == "periodic"


# ---------------------------------------------------------------------- stable queue


def test_stable_queue_asks_once_the_pending_pods_stay_the_same() -> None:
    scene = Scene(trigger="stable-queue", stableFor="8s")
    scene.waiting("web-0")
    assert scene.look(4) is None
    scene.waiting("web-0", "web-1")

    assert scene.look(7.75) is None
    assert scene.look(0.5) == "stable-queue"


def test_pods_that_come_and_are_placed_leave_a_stable_queue_as_it_is() -> None:
    scene = Scene(trigger="stable-queue", stableFor="8s")
    scene.waiting("a")
    stuck = dict(scene.pods)

    for number in range(8):
        new = make_pod(f"new-{number}", node=None)
        scene.pods = stuck | {new.uid: new}
        assert scene.look(0.75) is None

    assert scene.look(2.25) == "stable-queue"


def test_stable_queue_without_anybody_pending_asks_for_nothing() -> None:
    scene = Scene(trigger="stable-queue", stableFor="8s")

    assert scene.look(60) is None


def test_change_of_the_queue_cancels_the_solve_at_the_next_look(caplog: pytest.LogCaptureFixture) -> None:
    caplog.set_level("INFO")
    scene = Scene(trigger="stable-queue", stableFor="8s")
    scene.waiting("web-0")
    assert scene.look(8.25) == "stable-queue"
    scene.queue.computing = "stable-queue"
    scene.triggers.look()
    assert not scene.queue.is_set()
    assert not caplog.messages

    scene.waiting("web-0", "web-1")
    scene.triggers.look()

    assert scene.queue.is_set()
    assert caplog.messages == ["the set of pending pods changed; cancelling the running solve"]


def test_change_of_the_queue_does_not_touch_the_solve_of_another_trigger() -> None:
    scene = Scene(trigger="stable-queue", stableFor="8s")
    scene.waiting("web-0")
    scene.triggers.look()
    scene.queue.computing = "relief"

    scene.waiting("web-1")
    scene.triggers.look()

    assert not scene.queue.is_set()


@given(st.lists(st.tuples(st.integers(1, 40), st.frozensets(st.sampled_from("abc"))), max_size=12))
def test_stable_queue_never_asks_about_a_queue_that_changed_lately(steps: list[tuple[int, frozenset[str]]]) -> None:
    scene = Scene(trigger="stable-queue", stableFor="8s")
    seen: list[frozenset[str]] = []
    for polls, names in steps:
        scene.waiting(*names)
        for _ in range(polls):
            seen.append(names)
            asked = scene.look()
            scene.queue.done()
            if asked is not None:
                assert len(seen) > 32
                assert set(seen[-33:]) == {names}
                assert names
            scene.clock.advance(0.25)


# ---------------------------------------------------------------------- scheduling failure


def test_scheduling_failure_is_noticed_at_once() -> None:
    scene = Scene(trigger="scheduling-failure")
    scene.fail()

    assert scene.triggers.nudged.is_set()
    assert scene.look() == "scheduling-failure"
    assert scene.look(10) is None


def test_failures_are_coalesced_while_an_attempt_is_going_on() -> None:
    scene = Scene(trigger="scheduling-failure")
    scene.fail("web-0")
    assert scene.look() == "scheduling-failure"
    for number in range(1, 9):
        scene.fail(f"web-{number}")
    assert scene.look(2) is None

    scene.queue.done()

    assert scene.look() == "scheduling-failure"
    scene.queue.done()
    assert scene.look(2) is None


def test_failure_of_a_pod_that_has_gone_meanwhile_asks_for_nothing() -> None:
    scene = Scene(trigger="scheduling-failure")
    scene.fail()
    scene.pods = {}

    assert scene.look() is None


def test_changes_of_other_pods_are_no_failures() -> None:
    scene = Scene(trigger="scheduling-failure")
    scene.waiting("web-1", tried=False)
    for change in (
        ObjectChange(cluster.PODS, make_pod(), None),
        ObjectChange(cluster.PODS, None, make_pod("web-0", unschedulable_since=NOW)),
        ObjectChange(cluster.PODS, None, make_pod("web-1", node=None)),
        ObjectChange(cluster.NODES, None, None),
    ):
        scene.triggers.heard(change)

    assert scene.look() is None


def test_pod_that_failed_while_plans_were_off_is_asked_about_once_they_are_on() -> None:
    scene = Scene(trigger="off")
    scene.fail()
    scene.look()
    scene.policy = plan_policy(trigger="scheduling-failure")

    assert scene.look() == "scheduling-failure"


def test_pods_that_still_wait_are_asked_about_again_though_nothing_more_is_heard_of_them() -> None:
    scene = Scene(trigger="scheduling-failure")
    scene.fail()
    assert scene.look() == "scheduling-failure"
    scene.queue.done()

    assert scene.look(59.5) is None
    assert scene.look(1) == "scheduling-failure"


@pytest.mark.parametrize(
    ("before", "after", "asked"),
    [
        pytest.param(make_pod(), None, "scheduling-failure", id="deleted"),
        pytest.param(make_pod(), make_pod(phase=Phase.SUCCEEDED), "scheduling-failure", id="finished"),
        pytest.param(make_pod(phase=Phase.SUCCEEDED), None, None, id="deleted after it finished"),
        pytest.param(make_pod(node=None), None, None, id="never bound"),
        pytest.param(make_pod(), make_pod(), None, id="still running"),
    ],
)
def test_pods_that_still_wait_are_asked_about_at_the_usual_pace_once_room_is_freed(before, after, asked) -> None:
    scene = Scene(trigger="scheduling-failure", interval="8s")
    scene.fail()
    scene.look()
    scene.queue.done()

    scene.triggers.heard(ObjectChange(cluster.PODS, before, after))

    assert scene.look(7.5) is None
    assert scene.look(1) == asked


def test_pods_that_no_scheduler_has_failed_on_are_not_asked_about() -> None:
    scene = Scene(trigger="scheduling-failure")
    scene.waiting("web-0", tried=False)

    assert scene.look(130) is None


def test_thread_of_the_triggers_reacts_to_a_failure_and_ends() -> None:
    scene = Scene(trigger="scheduling-failure")
    thread = Thread(target=scene.triggers.run, args=(scene.stop,))
    assert scene.look(1) is None  # the pause after the first look is over
    thread.start()
    scene.fail()

    asked = scene.queue.take(5, stop=scene.stop)
    scene.stop.set()
    thread.join(20)

    assert asked == PlanRequest(trigger="scheduling-failure", waiting=tuple(scene.pods.values()))
    assert not thread.is_alive()


def asked_during(scene: Scene, seconds: float, happen: Callable[[int], None]) -> int:
    """Return how often a plan is asked for while something happens 20 times a second and each attempt ends at once."""
    asked = 0
    for at in range(round(seconds * 20)):
        happen(at)
        asked += scene.look() is not None
        scene.queue.done()
        scene.clock.advance(0.05)
    return asked


def test_pod_that_is_tried_in_vain_again_and_again_is_asked_about_at_the_usual_pace() -> None:
    scene = Scene(trigger="scheduling-failure", interval="8s")

    assert asked_during(scene, 20, lambda _: scene.fail()) == 3


def test_flood_of_new_failures_asks_four_times_a_second_at_most() -> None:
    scene = Scene(trigger="scheduling-failure")

    assert asked_during(scene, 10, lambda at: scene.fail(f"web-{at}")) <= 40


def test_plans_are_not_checked_against_stale_scores():
    queue, standings = PlanRequestQueue(), make_standings(n1=3.9)

    queue.tell(LoadMeasurements(standings=standings), at=100)

    assert (queue.standings(100), queue.standings(101), queue.measured_nodes()) == (standings, {}, standings)


def test_an_observed_request_neither_replaces_nor_holds_up_a_real_one() -> None:
    queue, real = PlanRequestQueue(), PlanRequest(trigger="periodic")
    observed = PlanRequest(trigger="periodic", observed=True)
    queue.ask(real)
    queue.ask(observed)

    assert [queue.take(0, stop=STOP), queue.take(0, stop=STOP)] == [real, observed]
    assert (queue.busy, queue.is_set()) == (False, False)
    queue.ask(PlanRequest(trigger="consolidation"))
    assert queue.is_set()
