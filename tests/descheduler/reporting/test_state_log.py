"""When the loop logs the state `blind`, and at which level."""

import logging
from types import SimpleNamespace

import pytest

from descheduler.reporting.decisions import DecisionLogger
from policies.values.status import State, Status


@pytest.fixture
def log_blind(caplog):
    caplog.set_level(logging.INFO)
    logger = DecisionLogger(warm_up=300)

    def log(cause, *, at, policy="a", troubles=None):
        cycle = SimpleNamespace(at=at, policy_hash=policy, troubles=troubles or {})
        logger._log_state(Status({State.BLIND: cause}), cycle)

    return log


def test_a_new_cause_is_logged_but_not_a_new_number(log_blind, caplog):
    log_blind("no history for 3 nodes", at=0)
    log_blind("no history for 2 nodes", at=15)
    log_blind("cpu could not be read", at=30, troubles={"signals": "refused"})

    assert caplog.messages == ["state: blind: no history for 3 nodes", "state: blind: cpu could not be read"]


def test_the_warm_up_begins_again_with_a_new_policy(log_blind, caplog):
    for at, policy in ((0, "a"), (300, "a"), (600, "b"), (900, "b")):
        log_blind("no history", at=at, policy=policy)

    assert [record.levelname for record in caplog.records] == ["INFO", "WARNING", "INFO", "WARNING"]
