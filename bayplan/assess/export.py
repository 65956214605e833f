"""An assessment for programs and spreadsheets: all of it as JSON, and the workloads as CSV."""

import csv
import io
import re
from collections.abc import Callable, Iterable, Mapping
from dataclasses import asdict
from operator import attrgetter
from typing import Any, Final

from pydantic.alias_generators import to_camel

from bayplan.assess.assessment import Assessment
from bayplan.assess.drains import DrainOutlook
from bayplan.assess.gain import Gain
from bayplan.assess.health import Health
from bayplan.assess.mobility import Mobility
from bayplan.assess.own_scheduler import SchedulerFile
from bayplan.assess.pods import PodTrouble
from bayplan.assess.summary import summarise
from bayplan.assess.workloads import WorkloadRow
from bayplan.gathering.overload import Overload
from descheduler.consolidation.dry_run import consolidation_as_dict
from policies.values.formatting import printable
from sources.kube.decode.fields import rfc3339

type _Cell = str | float | None
_MIB: Final = 2**20
_MONTHS: Final = (
    "jan|january|feb|february|mar|march|apr|april|may|june?|july?|aug|august|sept?|september|oct|october|"
    "nov|november|dec|december"
)
_DATE: Final = rf"(?:{_MONTHS})-?\d+(?:-\d+)?|\d+-?(?:{_MONTHS})(?:-?\d+)?"
# Where a spreadsheet would begin a formula, also if it splits at semicolons, or read a number, a date or a truth value.
_NOT_TEXT: Final = re.compile(
    rf"""(?:^|(?<=;))(?=[\s"]*[=+\-@])|^(?=(?:\d[\d.e-]*|true|false|{_DATE})$)""", re.IGNORECASE
)


def _amount(path: str, *, unit: int, digits: int) -> Callable[[WorkloadRow], _Cell]:
    read = attrgetter(path)
    return lambda row: None if (value := read(row)) is None else round(value / unit, digits)


_USAGE: Final = ("request", "mean", "peak")
_COLUMNS: Final[Mapping[str, Callable[[WorkloadRow], _Cell]]] = {
    **{name: attrgetter(f"ref.{name}") for name in ("namespace", "name", "kind")},
    **{name: attrgetter(name) for name in ("pods", "ready", "movable")},
    **{f"cpu{name.title()}Cores": _amount(f"cpu.{name}", unit=1, digits=4) for name in _USAGE},
    **{f"memory{name.title()}MiB": _amount(f"memory.{name}", unit=_MIB, digits=1) for name in _USAGE},
    **{
        to_camel(name): attrgetter(name)
        for name in ("moves", "why", "drain", "drain_with_bayplan", "drain_why", "change", "review", "loses")
    },
    **{name: attrgetter(name) for name in ("objective", "measurement")},
}


def as_csv(rows: Iterable[WorkloadRow]) -> str:
    """Return the workloads with a header. What is unknown is empty, and an apostrophe keeps text from being run."""
    writer = csv.writer(output := io.StringIO(), lineterminator="\n")
    writer.writerow(_COLUMNS)
    writer.writerows([_as_text(read(row)) for read in _COLUMNS.values()] for row in rows)
    return output.getvalue()


def _as_text(cell: _Cell) -> _Cell:
    return _NOT_TEXT.sub("'", printable(cell)) if isinstance(cell, str) else cell


def as_json(assessment: Assessment, *, policy: str, commands: list[str], values: str | None = None) -> dict[str, Any]:
    """Return an assessment as a JSON object. Amounts are in cores, bytes or node-seconds unless their key says."""
    gain = assessment.gain
    scheduler_files = assessment.layout.scheduler_files if values else []
    return {
        "at": rfc3339(assessment.at),
        "nodes": len(assessment.use.nodes),
        "pods": assessment.pods,
        "source": {
            "kind": assessment.basis,
            "url": assessment.prometheus_url,
            "seconds": assessment.seconds,
            "stepSeconds": assessment.use.step,
        },
        "partial": assessment.partial,
        "health": _members(assessment.health),
        "summary": {topic: statement.sentence for topic, statement in summarise(assessment).items()},
        "judgedBy": assessment.judged_by.as_json(),
        "hotNow": None
        if assessment.overloaded_now is None
        else [
            {"node": overload.node, "resource": overload.resource, "share": overload.peak}
            for overload in assessment.overloaded_now
        ],
        "overloaded": [*map(_members, assessment.overloads)],
        "misplaced": [*map(_members, assessment.misplaced)],
        "stuck": [*map(_members, assessment.stuck)],
        "waiting": [*map(_members, assessment.waiting)],
        "estimate": gain and _members(gain) | {"start": rfc3339(gain.start), "end": rfc3339(gain.end)},
        "mobility": _members(assessment.mobility),
        "workloads": [{name: read(row) for name, read in _COLUMNS.items()} for row in assessment.workloads],
        "consolidation": assessment.consolidation and consolidation_as_dict(assessment.consolidation),
        "drains": _members(assessment.drains),
        "schedulers": [scheduler.as_json() for scheduler in assessment.layout.schedulers],
        "layout": assessment.layout.as_json(),
        "unknown": assessment.unknown,
        "objectives": [*map(asdict, assessment.services)],
        "unreadableObjectives": [
            {"workload": name, "problem": problem} for name, problem in assessment.unreadable_objectives.items()
        ],
        "policy": policy,
        "values": values,
        "schedulerConfiguration": scheduler_files[0].text if len(scheduler_files) == 1 else None,
        "schedulerFiles": [*map(_members, scheduler_files)],
        "next": commands,
    }


def _members(value: Overload | PodTrouble | Gain | Mobility | DrainOutlook | Health | SchedulerFile) -> dict[str, Any]:
    return asdict(value, dict_factory=lambda pairs: {to_camel(name): member for name, member in pairs})
