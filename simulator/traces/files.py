"""A trace as a JSON file: identical nodes, and workloads that arrive and depart (docs/reference/formats.md#traces)."""

from collections.abc import Iterator
from pathlib import Path
from typing import Final, Literal

from pydantic import BaseModel, ConfigDict, Field, ValidationError
from pydantic.alias_generators import to_camel

from policies.values.formatting import printable
from simulator.traces.generator import NODE, Shape, trace
from sources.input_files import InputError, read_input

MAX_NODES: Final = 1_000
MAX_SECONDS: Final = 7 * 86_400.0
MAX_PODS: Final = 200_000
_MAX_BYTES: Final = 64 * 2**20
_MAX_AMOUNT: Final = 2**46  # the solver's amounts are exact below this
_MAX_PRIORITY: Final = 1_000_000_000  # HighestUserDefinablePriority
_STRICT: Final = ConfigDict(
    frozen=True, strict=True, extra="forbid", allow_inf_nan=False, alias_generator=to_camel, populate_by_name=True
)


class TraceWorkload(BaseModel):
    """A ReplicaSet that exists from `arrival` to `departure` (in seconds). Its requests are per replica."""

    model_config = _STRICT

    name: str = Field(pattern=r"^[a-z0-9]([-a-z0-9]*[a-z0-9])?$", max_length=50)
    arrival: float = Field(ge=0)
    departure: float = Field(gt=0)
    replicas: int = Field(default=1, ge=1)
    milli_cpu: int = Field(ge=0, le=_MAX_AMOUNT)
    memory_bytes: int = Field(ge=0, le=_MAX_AMOUNT)
    priority: int = Field(default=0, ge=-_MAX_PRIORITY, le=_MAX_PRIORITY)


class WorkloadTrace(BaseModel):
    """The nodes, the duration and the workloads of a run."""

    model_config = _STRICT

    kind: Literal["Trace"]
    seconds: float = Field(gt=0, le=MAX_SECONDS)
    nodes: int = Field(ge=1, le=MAX_NODES)
    node_milli_cpu: int = Field(default=NODE[0], gt=0, le=_MAX_AMOUNT)
    node_memory_bytes: int = Field(default=NODE[1], gt=0, le=_MAX_AMOUNT)
    workloads: tuple[TraceWorkload, ...]

    def share(self, milli_cpu: int, memory_bytes: int) -> float:
        """Return the larger of the CPU and memory amounts, as a share of the cluster's capacity."""
        return max(milli_cpu / self.node_milli_cpu, memory_bytes / self.node_memory_bytes) / self.nodes


class TraceFileError(ValueError):
    """A trace file is unreadable or invalid; the message has one error per line."""

    def __init__(self, path: Path, *errors: str) -> None:
        super().__init__("\n".join(printable(f"{path}: {error}") for error in errors))


def generate_trace(shape: Shape, seed: int) -> WorkloadTrace:
    """Generate a trace. Times are rounded to microseconds so that the result is the same with any math library."""
    workloads = (
        TraceWorkload(
            name=lifetime.workload.name,
            arrival=round(lifetime.comes, 6),
            departure=round(lifetime.goes, 6),
            replicas=lifetime.workload.replicas,
            milli_cpu=lifetime.workload.requests[0],
            memory_bytes=lifetime.workload.requests[1],
            priority=shape.tiers - lifetime.workload.tier,
        )
        for lifetime in trace(shape, seed)
    )
    return WorkloadTrace(kind="Trace", seconds=shape.lasts, nodes=shape.nodes, workloads=tuple(workloads))


def encode_trace(content: WorkloadTrace) -> str:
    """Return a trace as JSON with one workload per line."""
    head = content.model_dump_json(by_alias=True, exclude={"workloads"}).removesuffix("}")
    lines = ",\n".join(workload.model_dump_json(by_alias=True) for workload in content.workloads)
    return f'{head},"workloads":[\n{lines}\n]}}\n'


def read_trace(path: Path) -> WorkloadTrace:
    """Read and validate a trace file.

    Raises:
        TraceFileError: with the path and cause of each error.
    """
    try:
        content = WorkloadTrace.model_validate_json(read_input(path, limit=_MAX_BYTES))
    except InputError as error:
        raise TraceFileError(path, str(error)) from error
    except ValidationError as error:
        raise TraceFileError(path, *_field_errors(error)) from error
    if conflicts := [*_conflicts(content)]:
        raise TraceFileError(path, *conflicts)
    return content


def _field_errors(error: ValidationError) -> Iterator[str]:
    for problem in error.errors():
        place = "".join(f"[{part}]" if isinstance(part, int) else f".{part}" for part in problem["loc"]).lstrip(".")
        got = f", got {problem['input']!r:.60}" if isinstance(problem["input"], int | float | str) else ""
        message = problem["msg"].replace("Input should be", "expected").replace("greater than or equal to", "at least")
        yield f"{place}: {message.replace('less than or equal to', 'at most')}{got}" if place else problem["msg"]


def _conflicts(content: WorkloadTrace) -> Iterator[str]:
    first: dict[str, int] = {}
    for at, workload in enumerate(content.workloads):
        if first.setdefault(workload.name, at) != at:
            yield f"workloads[{at}].name: {workload.name!r} is already the name of workloads[{first[workload.name]}]"
        if workload.departure < workload.arrival:
            yield f"workloads[{at}].departure: expected {workload.arrival:g} or later, got {workload.departure:g}"
    if (pods := sum(workload.replicas for workload in content.workloads)) > MAX_PODS:
        yield f"workloads: expected at most {MAX_PODS:,} replicas in total, got {pods:,}"
