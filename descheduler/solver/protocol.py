"""The JSON documents exchanged with an external solver or saved for replay (docs/reference/formats.md).

Decoding is strict: unknown fields and wrong types are errors. All errors are reported together, each with its path.
"""

import itertools
import json
import re
from collections.abc import Iterator, Mapping, Sequence
from typing import Any, Final, Literal

from pydantic import BaseModel, ConfigDict, ValidationError

from descheduler.solver import validation
from descheduler.solver.problem import Problem
from descheduler.solver.solution import Assignment, Options

VERSION: Final = 1
_MAX_REPORTED: Final = 20  # errors reported for one answer (arbitrary)
_LONGEST_VALUE: Final = 80  # characters of a value quoted in a log line (arbitrary)
_SPACE: Final = re.compile(r"\s*")


class MalformedError(ValueError):
    """An invalid document; `faults` has one line for each error."""

    def __init__(self, faults: tuple[str, ...]) -> None:
        super().__init__("; ".join(faults))
        self.faults = faults


class _Strict(BaseModel):
    model_config = ConfigDict(strict=True, extra="forbid", frozen=True)


class Request(_Strict):
    """A request to a solver."""

    version: Literal[1] = VERSION
    problem: Problem
    options: Options


class Answer(_Strict):
    """A solver's answer. `proven` claims that no plan is better under the request's options."""

    version: Literal[1] = VERSION
    assignment: Assignment
    proven: bool = False


class _Given(_Strict):
    """An answer whose assignment and unknown fields have not been validated yet.

    Each pydantic error takes about a kilobyte, so leaving a million invalid entries to pydantic would exhaust memory.
    """

    model_config = ConfigDict(extra="allow")

    version: Literal[1] = VERSION
    assignment: list[Any]
    proven: bool = False


class Rejected(_Strict):
    """A rejected answer, or a problem on which a solver failed, with everything needed to replay it.

    `violations` lists the errors. An entry of `assignment` that was not an integer is stored as its `repr`.
    """

    version: Literal[1] = VERSION
    solver: str
    problem: Problem
    options: Options
    assignment: tuple[int | str | None, ...]
    violations: tuple[str, ...]


def encode(document: BaseModel) -> bytes:
    """Return a document as JSON.

    Empty `gangs` and `start` are omitted, because external solvers that predate them may reject unknown fields.
    """
    problem = getattr(document, "problem", None)
    without = {"problem": {"gangs"}} if problem is not None and not problem.gangs else {}
    if isinstance(document, Request | Rejected) and document.options.start is None:
        without["options"] = {"start"}
    return document.model_dump_json(exclude=without).encode()


def decode_request(content: bytes) -> Request:
    """Decode and validate a request, or raise `MalformedError`."""
    request = _decode(Request, content, "request")
    _raise_if(validation.all_faults(request.problem, request.options))
    return request


def decode_answer(content: bytes, problem: Problem) -> Answer:
    """Decode an answer to this problem, or raise `MalformedError`. Constraints are left to the checker."""
    given = _decode(_Given, content, "answer")
    faults = itertools.chain(_unknown(given.model_extra or {}), _misplaced(given.assignment, problem))
    reported = tuple(itertools.islice(faults, _MAX_REPORTED))
    _raise_if(reported if next(faults, None) is None else (*reported, "and more"))
    return Answer(assignment=tuple(given.assignment), proven=given.proven)


def last_complete_object(content: bytes) -> bytes | None:
    """Return the last complete object of a stream of concatenated JSON objects."""
    text = content.decode(errors="replace")
    at = 0
    found = None
    objects = json.JSONDecoder()
    while True:
        begins = _SPACE.match(text, at).end()  # type: ignore[union-attr]  # matches the empty string
        if not text.startswith("{", begins):
            return found
        try:
            _, at = objects.raw_decode(text, begins)
        except ValueError, RecursionError:
            return found
        found = text[begins:at].encode()


def decode_rejected(content: bytes) -> Rejected:
    """Decode a saved rejection, or raise `MalformedError`."""
    rejected = _decode(Rejected, content, "rejected")
    _raise_if(validation.all_faults(rejected.problem, rejected.options))
    return rejected


def _decode[Document: BaseModel](kind: type[Document], content: bytes, name: str) -> Document:
    try:
        return kind.model_validate_json(content)
    except ValidationError as invalid:
        faults = tuple(
            _fault(name, error["loc"], error["msg"], error["input"], kind=error["type"])
            for error in invalid.errors(include_url=False, include_context=False)
        )
        raise MalformedError(faults) from None


def _fault(name: str, path: tuple[int | str, ...], message: str, value: object, *, kind: str) -> str:
    where = name + "".join(f"[{step}]" if isinstance(step, int) else f".{step}" for step in path)
    if kind == "json_invalid":
        return f"{where}: expected a JSON object ({message})"
    if kind == "missing":
        return f"{where}: required field is missing"
    if kind in {"extra_forbidden", "unexpected_keyword_argument"}:
        return f"{where}: unknown field"
    return f"{where}: expected {message.removeprefix('Input should be ')}, got {_shown(value)}"


def _shown(value: object) -> str:
    text = repr(value)
    return text if len(text) <= _LONGEST_VALUE else f"{text[:_LONGEST_VALUE]}…"


def _unknown(fields: Mapping[str, object]) -> Iterator[str]:
    return (_fault("answer", (name[:_LONGEST_VALUE],), "", None, kind="extra_forbidden") for name in fields)


def _misplaced(places: Sequence[object], problem: Problem) -> Iterator[str]:
    if len(places) != len(problem.items):
        yield f"answer.assignment: expected one entry per pod ({len(problem.items)}), got {len(places)}"
        return
    for at, node in enumerate(places):
        if node is not None and type(node) is not int:  # `isinstance` would accept a bool
            yield f"answer.assignment[{at}]: expected a valid integer, got {_shown(node)}"
        elif node is not None and not 0 <= node < len(problem.sites):
            expected = f"null or a node index from 0 to {len(problem.sites) - 1}"
            yield f"answer.assignment[{at}]: expected {expected}, got {_shown(node)}"


def _raise_if(faults: tuple[str, ...] | list[str]) -> None:
    if faults:
        raise MalformedError(tuple(faults))
