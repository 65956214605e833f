"""Problems and answers survive JSON, and a malformed document is told whole."""

import json
from typing import Any

import pytest
from hypothesis import given

from descheduler.solver import protocol
from descheduler.solver.problem import Problem
from descheduler.solver.solution import Options
from tests.descheduler.solver.builders import make_item, make_problem
from tests.descheduler.solver.strategies import problems


@pytest.mark.slow
@given(problems())
def test_problem_survives(problem: Problem) -> None:
    request = protocol.Request(problem=problem, options=Options(price=None, deterministic=0.5))

    assert protocol.decode_request(protocol.encode(request)) == request


def test_amounts_keep_every_digit() -> None:
    problem = make_problem([make_item(requests=(2**62 + 1, 1, 1))])

    request = protocol.decode_request(protocol.encode(protocol.Request(problem=problem, options=Options())))

    assert request.problem.items[0].requests[0] == 2**62 + 1


def test_faults_of_a_problem_are_told_by_path() -> None:
    document = json.loads(protocol.encode(protocol.Request(problem=make_problem([make_item()]), options=Options())))
    document["problem"]["sites"][1]["room"][0] = "4"
    document["problem"]["items"][0]["colour"] = "red"
    del document["options"]["order"], document["problem"]["tiers"]

    with pytest.raises(protocol.MalformedError) as raised:
        protocol.decode_request(json.dumps(document).encode())

    assert raised.value.faults == (
        "request.problem.sites[1].room[0]: expected a valid integer, got '4'",
        "request.problem.items[0].colour: unknown field",
        "request.problem.tiers: required field is missing",
    )


def test_problem_that_is_none_is_told_by_path() -> None:
    problem = make_problem([make_item(node=9)])

    with pytest.raises(protocol.MalformedError, match=r"problem\.items\[0\]\.node: expected null or 0 to 1, got 9"):
        protocol.decode_request(protocol.encode(protocol.Request(problem=problem, options=Options())))


def test_long_value_is_cut_in_an_error() -> None:
    with pytest.raises(protocol.MalformedError) as raised:
        protocol.decode_answer(json.dumps({"assignment": "x" * 1000}).encode(), make_problem())

    assert len(str(raised.value)) < 200


@pytest.mark.parametrize(
    "content", [b"", b"[]", b"null", b"1", b"\xff", b'{"version": 2, "assignment": []}', b"[" * 9999]
)
def test_anything_else_is_malformed(content: bytes) -> None:
    with pytest.raises(protocol.MalformedError):
        protocol.decode_answer(content, make_problem())


@pytest.mark.parametrize("place", ["n1", -1])
def test_an_answer_that_is_wrong_everywhere_is_told_by_its_first_faults(place: Any) -> None:
    problem = make_problem([make_item(key=f"pod-{at}") for at in range(1000)])

    with pytest.raises(protocol.MalformedError) as raised:
        protocol.decode_answer(json.dumps({"assignment": [place] * 1000}).encode(), problem)

    assert raised.value.faults[0].startswith("answer.assignment[0]: expected ")
    assert raised.value.faults[0].endswith(f", got {place!r}")
    assert raised.value.faults[20:] == ("and more",)


def test_unknown_fields_are_told_by_the_first_ones() -> None:
    with pytest.raises(protocol.MalformedError) as raised:
        protocol.decode_answer(
            json.dumps({"assignment": [], **dict.fromkeys("abcdefghijklmnopqrstuv", 1)}).encode(), make_problem()
        )

    assert raised.value.faults[0] == "answer.a: unknown field"
    assert len(raised.value.faults) == 21


@pytest.mark.parametrize(("assignment", "told"), [([], "per pod .*, got 0"), ([-1], "got -1"), ([True], "got True")])
def test_answer_that_fits_no_problem_is_malformed(assignment: list[Any], told: str) -> None:
    with pytest.raises(protocol.MalformedError, match=told):
        protocol.decode_answer(json.dumps({"assignment": assignment}).encode(), make_problem([make_item()]))
