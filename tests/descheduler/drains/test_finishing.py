"""What the leader logs when it evicts a drained pod."""

import logging
from types import SimpleNamespace

import pytest

from descheduler.drains import finishing
from descheduler.evictor import AnswerKind, ApiEvictor
from tests.builders import make_pod


@pytest.mark.parametrize(
    ("kind", "level"),
    [(AnswerKind.ACCEPTED, logging.INFO), (AnswerKind.CONFLICT, logging.INFO), (AnswerKind.FORBIDDEN, logging.WARNING)],
)
def test_losing_the_race_with_the_callers_retry_is_no_warning(monkeypatch, caplog, kind, level):
    monkeypatch.setattr(finishing.holds, "find_grounds_to_finish", lambda *_: [])
    monkeypatch.setattr(ApiEvictor, "evict_detached", lambda *_, **__: SimpleNamespace(kind=kind))
    finisher = finishing.MoveFinisher(None, clock=SimpleNamespace(monotonic=lambda: 0.0), leads=lambda: True)
    caplog.set_level(logging.INFO)

    finisher.finish(SimpleNamespace(caller="admin", grace_seconds=None), make_pod("web-0"), None)

    assert [record.levelno for record in caplog.records] == [level]
