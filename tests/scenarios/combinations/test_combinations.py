"""In every ordinary set-up, the shipped services make the expected moves in time, with no crash and no false alarm."""

import logging

import pytest

from policies.model.loading import load
from policies.values.status import CauseKind, State
from tests.scenarios.combinations import manual
from tests.scenarios.combinations.installation import Installation
from tests.scenarios.combinations.rows import ROWS
from tests.scenarios.combinations.setups import SOURCES, Setup

pytestmark = pytest.mark.slow

CALM_TIME = 240  # long enough for a history in memory to be whole
STANDBY_STARTS_AFTER = 10
EVENT_STRIKES_AFTER = 60  # before the quickest move begins
AFTERMATH = 120
LONGEST_TAKEOVER = 30  # the Lease lasts 15 s, and a standby then waits for its next cycle
RULES = {manual.OVERLOAD: "expectedOverload", manual.OBJECTIVE: "objectives", manual.MISPLACED: "nodeTaints"}


@pytest.mark.parametrize("setup", ROWS, ids=str)
def test_the_expected_moves_come_in_time(setup, monkeypatch, tmp_path, caplog):
    with Installation(setup, monkeypatch, tmp_path) as shop:
        play_and_check(shop, caplog)


@pytest.mark.parametrize("source", SOURCES)
def test_a_met_objective_on_a_calm_cluster_moves_nothing(source, monkeypatch, tmp_path, caplog):
    setup = Setup(source, "control-plane-host", "Deployment", "met", "first-15-minutes")
    with Installation(setup, monkeypatch, tmp_path) as shop:
        shop.start()
        shop.wait(15 * 60)

        assert errors_in(caplog) == []
        assert false_alarms(shop) == []
        assert shop.records() == []
        assert len(shop.cycles) >= 60


def play_and_check(shop, caplog):
    """Start Bayplan, cause trouble, let the event strike during the wait, and check what the services did."""
    setup = shop.setup
    start(shop)
    assert shop.records() == []

    began = shop.now
    troubles = cause_trouble(shop)
    shop.wait(EVENT_STRIKES_AFTER)
    strike(shop)
    deadlines = {
        app: manual.deadline(setup, trouble, began=began, last_start=shop.starts[-1])
        for app, trouble in troubles.items()
    }
    shop.until(lambda: troubles.keys() <= shop.evicted_at.keys(), int(max(deadlines.values()) - shop.now))
    shop.wait(AFTERMATH)
    if setup.event == "first-15-minutes":
        shop.wait(began + 15 * 60 - shop.now)

    assert errors_in(caplog) == []
    assert false_alarms(shop) == []
    assert shop.evicted_at.keys() == troubles.keys(), shop.refusals
    for app, deadline in deadlines.items():
        assert shop.evicted_at[app] - began <= deadline - began, f"{app} moved too late"
        assert shop.places(app).keys() <= {"n3", "n4"} or not setup.measures_load
    assert sorted(record.rule for record in shop.records()) == sorted(RULES[trouble] for trouble in troubles.values())
    assert shop.cycles[-1].status.state is State.ACTING


def start(shop):
    """Start the services. Except in their first 15 minutes, let them watch the calm cluster for a while."""
    event = shop.setup.event
    if event == "slow-source":
        shop.sources.network.latency = 3
    if event == "lossy-source":
        shop.sources.network.lost_share = 1 / 20
    shop.start()
    if event == "first-15-minutes":
        return
    shop.wait(STANDBY_STARTS_AFTER)
    if event == "new-leader":
        shop.start_standby()
    shop.wait(CALM_TIME)


def cause_trouble(shop):
    """Return the apps that must move, each with the reason."""
    setup = shop.setup
    troubles = {}
    if setup.objective in {"missed", "sensitive"}:
        shop.crowd_web()
        troubles["web"] = manual.OBJECTIVE
    if setup.event == "overload" or not troubles:
        shop.overload_search()
        troubles["search"] = manual.OVERLOAD
    if setup.measures_load:
        return troubles
    # Here the manual promises that nothing moves for load, and that misplaced pods still do.
    shop.misplace_search()
    return {"search": manual.MISPLACED}


def strike(shop):
    """Let the event happen, if it is one of a moment."""
    event = shop.setup.event
    if event == "new-leader":
        shop.kill_leader()
    if event == "restart":
        shop.restart()
    if event == "lost-scrape":
        shop.sources.lose_scrape("n1")
        shop.sources.lose_scrape("n2")


def errors_in(caplog):
    """Return the logged tracebacks and errors. A failed cycle or task logs one."""
    return [
        caplog.handler.format(record) for record in caplog.records if record.exc_info or record.levelno >= logging.ERROR
    ]


def false_alarms(shop):
    """Return the causes of every state but `acting`, except while a new process gathers its history of load."""
    gathering_time = load(shop.policy, file="policy.yaml").policy.buoyancy.deschedule_after
    gathers = shop.setup.has_history_in_memory and shop.setup.measures_load

    def is_gathering(cycle):
        is_new = any(-1 <= cycle.at - began <= gathering_time + LONGEST_TAKEOVER for began in shop.starts)
        lacks_history = cycle.status.kind is CauseKind.NO_HISTORY
        lost_first_poll = shop.setup.event == "lossy-source" and cycle is shop.cycles[0]
        return gathers and is_new and (lacks_history or lost_first_poll)

    return [
        f"{cycle.status.state}: {cycle.status.cause}"
        for cycle in shop.cycles
        if cycle.status.state is not State.ACTING and not is_gathering(cycle)
    ]
