"""Loops sleep while idle, and look often after a stir."""

import threading

import pytest

from extender import idling
from tests.stepping import SteppingEvent


@pytest.mark.parametrize(("busy", "after", "paced"), [(True, 60, True), (False, 1, True), (False, 3, False)])
def test_a_loop_keeps_its_pace_while_busy_and_just_after_a_stir(clock, busy, after, paced):
    idler = idling.Idler(clock, busy=lambda: busy)
    idler.stir()
    clock.advance(after)
    began = clock.monotonic()

    idler.wait(SteppingEvent(clock, stop_at=1000), 0.001, at_most=0.002)

    assert (clock.monotonic() > began) == paced


def test_a_stir_wakes_every_sleeping_loop(clock, monkeypatch):
    monkeypatch.setattr(idling, "_LONGEST_SLEEP", 600)
    idler = idling.Idler(clock, busy=lambda: False)
    loops = [threading.Thread(target=idler.wait, args=(threading.Event(), 0), daemon=True) for _ in range(2)]
    for loop in loops:
        loop.start()
        loop.join(0.02)
    asleep = [loop.is_alive() for loop in loops]

    idler.stir()

    for loop in loops:
        loop.join(20)
    assert (asleep, [loop.is_alive() for loop in loops]) == ([True, True], [False, False])
