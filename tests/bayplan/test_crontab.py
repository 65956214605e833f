"""Schedules mean what they mean to Kubernetes, also where croniter alone would read them otherwise."""

from datetime import date

import pytest

from bayplan.crontab import parse_crontab


@pytest.mark.parametrize(
    ("text", "starts"),
    [
        ("@midnight", [0]),
        ("*/20 1 * * *", [60, 80, 100]),
        ("50/5 1 ? * ?", [110, 115]),
        ("0 9-9 * * *", [540]),
        ("0 09-9/2,10 * * *", [540, 600]),
    ],
)
def test_the_minutes_of_the_day(text, starts):
    assert parse_crontab(text).starts == starts


@pytest.mark.parametrize(
    ("field", "weekdays"), [("MON-wed", [1, 2, 3]), ("fri-fri", [5]), ("5-7", [0, 5, 6]), ("1/2", [1, 3, 5])]
)
def test_the_days_of_the_week(field, weekdays):
    assert parse_crontab(f"0 0 * * {field}").weekdays == weekdays


@pytest.mark.parametrize(("text", "runs"), [("0 0 1 * sat", True), ("0 0 1 * *", False), ("0 0 * feb sat", False)])
def test_either_kind_of_day_is_enough_if_both_are_restricted(text, runs):
    saturday = date(2027, 1, 9)

    assert parse_crontab(text).runs_on(saturday) == runs


@pytest.mark.parametrize(
    "text",
    ["0 22-2 * * *", "0 0 * * fri-mon", "0 0 L * *", "0 0 15W * *", "0 0 * * 1#2", "R 0 * * *", "0 0 * * * *"],
)
def test_syntax_that_only_croniter_knows_is_refused(text):
    with pytest.raises(ValueError, match="expected"):
        parse_crontab(text)
