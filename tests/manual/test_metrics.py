"""The page on metrics, Events and objects lacks nothing that the services export or write."""

import re

import pytest

from descheduler.reporting import event_reasons
from manual.descriptions import described_members, source_files
from manual.manifests import FILES
from manual.metrics.exported import metrics_by_service
from manual.pages import FOLDER
from policies.values.evictions import Scope

PAGE = (FOLDER / "metrics.md").read_text()
DESCHEDULER = {path: path.read_text() for path in source_files("descheduler/**/*.py")}
EVENTS = {name: reason for name, reason in vars(event_reasons).items() if name.isupper()}
METRIC_NAME = r'"(bayplan_(?:descheduler|extender|webhook|eviction)\w*)"'


def listed_type(name):
    (marked,) = re.findall(rf"\* \*\*`{name}`\*\*(?: \((\w+))?", PAGE)
    return marked or ("counter" if name.endswith("_total") else "gauge")


def test_every_exported_metric_is_listed_with_its_type():
    metrics = [metric for of_service in metrics_by_service().values() for metric in of_service]
    own = [(metric.name, metric.type) for metric in metrics if metric.name.startswith("bayplan_")]

    assert len(own) > 80
    assert [(name, kind) for name, kind in own if listed_type(name) != kind] == []


def test_every_metric_that_the_source_names_is_listed():
    files = source_files("descheduler/**/*.py", "extender/**/*.py", "webhook/**/*.py", "sources/**/*.py")
    names = {name for path in files for name in re.findall(METRIC_NAME, path.read_text())}

    assert len(names) > 20
    assert [name for name in names if not re.search(rf"\* \*\*`{name}(_total)?`", PAGE)] == []


def test_every_metric_has_a_sentence_of_help():
    metrics = [metric for of_service in metrics_by_service().values() for metric in of_service]

    assert [metric.name for metric in metrics if not re.fullmatch(r".+ .+\.", metric.help)] == []


def test_every_timed_step_of_a_cycle_is_named():
    steps = {step for text in DESCHEDULER.values() for step in re.findall(r'_timed\("(\w+)"\)', text)}
    (listed,) = re.findall(r"`bayplan_descheduler_cycle_seconds`.*steps: (.*)\.", PAGE)

    assert set(re.split(", | and ", listed)) == steps


def test_every_event_is_described_and_written_somewhere():
    source = "".join(DESCHEDULER.values())

    assert [reason for reason in EVENTS.values() if f"* **`{reason}`**: " not in PAGE] == []
    assert [name for name in EVENTS if not re.search(rf"event_reasons\.{name}\b", source)] == []


def test_no_event_has_a_reason_of_its_own():
    writers = [text for text in DESCHEDULER.values() if re.search(r"\b(about_(pod|node|workload)|Notice)\(", text)]
    literals = {word for text in writers for word in re.findall(r'(?<!-> )"((?:[A-Z][a-z]+){2,})"', text)}

    assert len(writers) > 4
    assert literals - {"PlacementPlan"} == set(), "add it to descheduler/reporting/event_reasons.py"


def test_every_alert_is_described():
    alerts = re.findall(r"- alert: (\w+)", (FILES / "monitoring/prometheus-rule.yaml").read_text())

    assert re.findall(r"(?m)^\* \*\*`(Bayplan\w+)`", PAGE) == alerts


def test_a_state_without_a_docstring_stops_the_generator():
    with pytest.raises(ValueError, match="Scope need a docstring"):
        described_members(Scope)
