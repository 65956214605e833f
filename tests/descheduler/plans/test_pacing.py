"""How often fruitless searches are repeated."""

from threading import Event

import pytest

from descheduler.plans.pacing import SearchPace
from descheduler.plans.requests import FAILURE, PlanRequest, PlanRequestQueue
from policies.values.plans import RELIEF

DAY = 86_400


def search_for_a_day(pace, pods_at, *, takes, observed=False):
    """Return how many searches began."""
    now = searches = 0
    while now < DAY:
        if pace.is_due(pods_at(now), now=now):
            pace.begin(pods_at(now), now=now)
            pace.note_no_move(began=now, now=now + takes, observed=observed)
            now, searches = now + takes, searches + 1
        now += 8
    return searches


@pytest.mark.parametrize("takes", [1, 20, 60])
def test_the_same_pod_gets_little_time_and_leaves_some_for_the_next(takes):
    pace = SearchPace()

    assert 0 < search_for_a_day(pace, lambda _: {"a"}, takes=takes) * takes < 0.02 * DAY
    assert pace.is_due({"a", "b"}, now=DAY + takes)


def test_a_stream_of_new_pods_gets_a_tenth_of_the_time():
    assert search_for_a_day(SearchPace(), lambda now: {str(now)}, takes=20) * 20 == pytest.approx(DAY / 10, rel=0.02)


def test_at_most_one_plan_a_minute_is_observed():
    assert search_for_a_day(SearchPace(), lambda now: {str(now)}, takes=0, observed=True) <= DAY / 60


@pytest.mark.parametrize("repeated", [True, False])
def test_a_hot_node_cancels_only_a_repeated_search(repeated):
    queue = PlanRequestQueue()
    queue.ask(PlanRequest(trigger=FAILURE, repeated=repeated))
    queue.computing = queue.take(0, stop=Event()).trigger

    queue.ask(PlanRequest(trigger=RELIEF))

    assert queue.is_set() == repeated
