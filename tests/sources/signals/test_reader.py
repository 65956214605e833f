"""Query errors are grouped by message and logged once."""

from copy import deepcopy

import pytest

from policies.values.messages import RemarkCause, with_cause
from policies.values.signals import Grid
from sources.signals.reader import QueryErrorLog, pod_use_failure


def test_what_is_the_same_of_many_queries_is_one_line(caplog: pytest.LogCaptureFixture) -> None:
    caplog.set_level("INFO")
    troubles = QueryErrorLog()

    for _poll in range(2):
        troubles.tell_all({"cpu.node": "away", "cpu.age": "away", "io.node": "away", "io.age": "odd"})
    troubles.tell_all({"cpu.pod": "away"}, said=True)
    troubles.replace({"io.age": "odd"})

    *said, mended = caplog.messages
    assert said == ["signal cpu.node and 2 more: away", "signal io.age: odd"]
    assert mended.endswith(" and 3 more: usable again")
    assert troubles.now() == {"io.age": "odd"}


def test_series_that_do_not_exist_are_known_by_their_cause_and_not_by_words():
    absent = deepcopy(with_cause("reworded", RemarkCause.NO_SERIES))

    assert pod_use_failure(Grid.empty(1), {"memory.pod": absent}, "memory") is None
    assert pod_use_failure(Grid.empty(1), {"memory.pod": "gave no series"}, "memory") == "gave no series"
