"""Bayplan reads every release's files and objects, and loses nothing of them. See README.md if this fails."""

import pytest

from tests.stored.comparing import SUBJECTS, differences, expected

# The reports also show what is printed when metrics are missing or the API server is overloaded.
REPORT_MARKS = [
    pytest.mark.slow,
    pytest.mark.expects_blind("Ready nodes have fresh signals", "this query was not recorded", "429 TooManyRequests"),
    pytest.mark.expects_blind("was not measured throughout"),  # metrics-server's recording begins without history
]
OLD = {"run": {"exit": 0, "kinds": ["a", "b"]}, "rows": [{"at": 1}]}


@pytest.mark.parametrize("subject", ["outputs", pytest.param("reports", marks=REPORT_MARKS), "stored"])
def test_nothing_that_a_release_gave_is_lost(subject):
    if lost := [*differences(expected(subject), SUBJECTS[subject](), subject)]:
        pytest.fail("\n".join(lost), pytrace=False)


@pytest.mark.parametrize(
    ("now", "lines"),
    [
        (OLD | {"new": {}, "run": {"new": 1, "exit": 0, "kinds": ["c", "b", "a"]}}, []),
        (OLD | {"run": {"exit": 2, "kinds": ["b"]}}, ["x > run > exit: was 0, is 2", "x > run > kinds: lacks a"]),
        (OLD | {"rows": [{}]}, ["x > rows > 0 > at: was 1, is nothing"]),
        (OLD | {"rows": []}, ["x > rows: was 1 objects, is 0"]),
    ],
)
def test_only_what_is_gone_or_changed_differs(now, lines):
    assert [*differences(OLD, now, "x")] == lines
