"""The solver in docs/reference/formats.md: its examples can be read, and it names every field, rule and outcome."""

import dataclasses
import re
from pathlib import Path

import pytest

from descheduler.solver import problem, protocol
from descheduler.solver.checker.assignment import ViolationKind
from descheduler.solver.checker.plan import check
from descheduler.solver.problem import HostPortConflict, PodAffinity, PodAntiAffinity
from descheduler.solver.solution import Options

PAGE = (
    (Path(__file__).parents[3] / "docs" / "reference" / "formats.md").read_text().partition("## An external solver")[2]
)
REQUEST, ANSWER = re.findall(r"```json\n(.*?)```", PAGE, flags=re.DOTALL)
NAMED = set(re.findall(r"`([a-z_]+)`", PAGE)) | set(re.findall(r'"([a-z_]+)":', REQUEST))
VALUES = (
    problem.Problem,
    problem.Site,
    problem.Item,
    problem.Budget,
    HostPortConflict,
    PodAntiAffinity,
    PodAffinity,
    problem.Spread,
    problem.Gang,
    Options,
)


def test_example_request_can_be_read() -> None:
    request = protocol.decode_request(REQUEST.encode())

    assert len(request.problem.items) == 2


def test_example_answer_is_a_plan_for_the_request() -> None:
    request = protocol.decode_request(REQUEST.encode())

    answer = protocol.decode_answer(ANSWER.encode(), request.problem)

    assert check(request.problem, answer.assignment, request.options) == ()


@pytest.mark.parametrize("value", VALUES)
def test_every_field_is_described(value: type) -> None:
    assert {field.name for field in dataclasses.fields(value)} <= NAMED


# The two rules left out apply only to consolidations.
@pytest.mark.parametrize("rule", sorted(set(ViolationKind) - {ViolationKind.NODE, ViolationKind.MARGIN}))
def test_every_rule_has_a_row(rule: ViolationKind) -> None:
    assert f"\n| `{rule}` | " in PAGE


@pytest.mark.parametrize("outcome", ["answered", "late", "cancelled", "failed", "malformed", "rejected"])
def test_every_outcome_has_a_row(outcome: str) -> None:
    assert f"| `{outcome}` |\n" in PAGE
