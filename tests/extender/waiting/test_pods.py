"""Buoyancy holds, pods waiting for a plan, and the times of first preempt calls."""

from extender.waiting.pods import PlanWait, PlanWaitList, WaitingPod, WaitingPods, named_if_few


def test_the_first_refusal_counts() -> None:
    holding = WaitingPods()

    holding.refuse("u", now=10.0, until=310.0, asleep=True, wakes=310.0)
    holding.refuse("u", now=50.0, until=310.0, asleep=True, wakes=60.0)

    assert holding.of("u") == WaitingPod(since=10.0, until=310.0, asleep=True, wakes=60.0)


def test_a_pod_that_gets_a_node_is_awake_but_its_hold_goes_on() -> None:
    holding = WaitingPods()
    holding.refuse("u", now=10.0, until=310.0, asleep=True, wakes=310.0)

    holding.awaken("u")
    holding.awaken("u")
    holding.awaken("never-held")

    assert holding.of("u") == WaitingPod(since=10.0, until=310.0, asleep=False, wakes=310.0)
    assert holding.sleepers() == {}


def test_a_bound_pod_is_forgotten() -> None:
    holding = WaitingPods()
    holding.refuse("u", now=10.0, until=310.0, asleep=True, wakes=310.0)

    holding.forget("u")
    holding.forget("u")

    assert holding.of("u") is None


def test_a_hold_whose_end_was_missed_is_dropped_after_an_hour() -> None:
    holding = WaitingPods()
    holding.refuse("u", now=10.0, until=310.0, asleep=True, wakes=310.0)

    holding.sweep(310.0 + 3600.0)
    assert holding.of("u") is not None

    holding.sweep(310.1 + 3600.0)
    assert holding.of("u") is None


def test_a_sleeper_that_never_asked_again_sleeps_no_more() -> None:
    holding = WaitingPods()
    holding.refuse("deleted", now=10.0, until=310.0, asleep=True, wakes=310.0)

    holding.sweep(310.0 + 360.0)
    assert holding.sleepers().keys() == {"deleted"}

    holding.sweep(310.1 + 360.0)
    assert holding.sleepers() == {}


def test_held_pods_are_counted_without_the_one_that_asks() -> None:
    waiting = PlanWaitList()
    waiting.put("a", PlanWait(at=0.0, held=True))
    waiting.put("b", PlanWait(at=0.0, held=True))
    waiting.put("c", PlanWait(at=0.0))

    assert (waiting.held(), waiting.held(beside="a"), waiting.held(beside="c")) == (2, 1, 2)
    assert waiting.is_held("a")
    assert not waiting.is_held("c")
    assert not waiting.is_held("z")


def test_another_plan_finds_nobody_held() -> None:
    waiting = PlanWaitList()
    waiting.put("a", PlanWait(at=0.0, held=True))

    waiting.release()

    assert len(waiting) == 1
    assert waiting.held() == 0


def test_whoever_may_go_or_did_not_ask_for_six_minutes_waits_no_longer() -> None:
    waiting = PlanWaitList()
    waiting.put("a", PlanWait(at=0.0))
    waiting.put("b", PlanWait(at=10.0))

    waiting.sweep(365.0, known=lambda _: True)
    assert len(waiting) == 1
    waiting.forget("b")
    waiting.forget("b")
    assert not waiting


def test_nodes_that_claims_kept_from_somebody_are_found_again() -> None:
    waiting = PlanWaitList()
    waiting.put("a", PlanWait(at=0.0, claimed=frozenset({"n1"})))

    assert waiting.kept_by_claims(["n1", "n2"])
    assert not waiting.kept_by_claims(["n2"])


def test_a_pod_that_was_gone_before_it_was_answered_waits_for_ten_seconds_at_most() -> None:
    waiting = PlanWaitList()
    waiting.put("gone", PlanWait(at=0.0, held=True))
    waiting.put("there", PlanWait(at=0.0, held=True))

    waiting.sweep(10.0, known=lambda uid: uid == "there")
    assert waiting.held() == 2
    waiting.sweep(10.1, known=lambda uid: uid == "there")

    assert waiting.held() == 1
    assert waiting.is_held("there")


def test_who_is_kept_from_many_nodes_waits_for_the_end_of_any_claim() -> None:
    waiting = PlanWaitList()
    waiting.put("a", PlanWait(at=0.0, claimed=named_if_few([f"n{number}" for number in range(16)])))
    assert not waiting.kept_by_claims(["n99"])

    waiting.put("b", PlanWait(at=0.0, claimed=named_if_few([f"n{number}" for number in range(17)])))

    assert waiting.kept_by_claims(["n99"])
