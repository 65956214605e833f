"""What was released is still there: commands, outputs, routes, metrics, policy, manifests, names, functions.

README.md in this folder says what to do when this fails.
"""

import pytest
import yaml

from tests.stored import code, record
from tests.stored.comparing import LIST, differences, faults, listed, released
from tests.stored.surface import SUBJECTS

SAME = {  # where it is not equality
    "importable": code.accepts,
    "chart": lambda old, now: now in (old, [old, "null"]),  # a type may come to allow null
    "routes": lambda old, now: (
        old == now or "null" in {str(old), str(now)}
    ),  # what is unknown may be known a moment later
}

ADVICE = """
This is not as it was released (old), and users rely on it: bring it back.
Where it has to differ (new), put its entry with the reason into tests/released/differences.yaml (README.md there).
"""


# The reports also show what is printed when metrics are missing or the API server is overloaded.
REPORT_MARKS = [
    pytest.mark.slow,
    pytest.mark.expects_blind("Ready nodes have fresh signals", "this query was not recorded", "429 TooManyRequests"),
]


@pytest.mark.parametrize(
    "subject", [pytest.param(one, marks=REPORT_MARKS) if one == "reports" else one for one in SUBJECTS]
)
def test_what_was_released_is_still_there(subject):
    found = differences(released(subject), SUBJECTS[subject](), subject, *filter(None, [SAME.get(subject)]))

    wrong = faults([*found], listed(subject))
    if wrong:
        pytest.fail("\n".join((ADVICE, *wrong)), pytrace=False)


OLD = {"run": {"--port": {"default": "1", "choices": ["a", "b"]}}, "rows": [{"at": 1}]}


@pytest.mark.parametrize(
    ("now", "items"),
    [
        (OLD | {"new": {}, "run": {"--new": {}, "--port": {"default": "1", "choices": ["c", "b", "a"]}}}, []),
        (OLD | {"run": {"--new": {"required": True}, **OLD["run"]}}, ["x > run > --new"]),
        (
            OLD | {"run": {"--port": {"default": "2", "choices": ["b"]}}},
            ["x > run > --port > default", "x > run > --port > choices > a"],
        ),
        (OLD | {"run": {}, "rows": []}, ["x > run > --port", "x > rows"]),
    ],
)
def test_only_what_is_gone_changed_or_newly_demanded_differs(now, items):
    assert [one.item for one in differences(OLD, now, "x")] == items


@pytest.mark.parametrize(
    ("now", "fits"),
    [
        ("a, b=, c=, *, d, e=", True),
        ("a, b=, *args, d, **kwargs", True),
        ("b=, a=, *, d", False),
        ("a, b=, *, d, e", False),
        ("a, b, *, d", False),
        ("a, b=", False),
    ],
)
def test_a_function_keeps_its_callers(now, fits):
    assert code.accepts("a, b=, *, d", now) == fits


@pytest.mark.parametrize(("now", "recorded"), [("a, b=", "a, b="), ("a, b", "a"), ("b=", "a")])
def test_recording_adds_the_parameters_that_a_known_name_has_gained(now, recorded):
    assert record.widened({"m": {"f": "a", "gone": "x"}}, {"m": {"f": now}}) == {"m": {"f": recorded, "gone": "x"}}


def test_a_listed_difference_is_the_one_that_is_there():
    found = [*differences({"a": {"x": 1}, "b": {"x": 1}}, {"a": {"x": 2}, "b": {"x": 2}}, "s")]
    entry = {"item": "s > * > x", "old": 1, "new": 2, "why": "it was wrong"}

    assert faults(found, [entry]) == []
    assert [text.splitlines()[0] for text in faults(found, [])] == ["- item: s > a > x", "- item: s > b > x"]
    assert len(faults(found, [entry | {"new": 3}])) == 3
    assert len(faults([], [entry])) == 1


def test_every_listed_difference_is_of_a_subject():
    assert sum(len(listed(subject)) for subject in SUBJECTS) == len(yaml.safe_load(LIST.read_text()))
