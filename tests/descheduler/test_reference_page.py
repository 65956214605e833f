"""docs/reference/descheduler.md knows every metric, label, state, landing, event and refusal of the code."""

import re
from pathlib import Path

import pytest

from descheduler.consolidation import closed_nodes
from descheduler.drains import events as drain_events
from descheduler.moves import evicting
from descheduler.plans import outcome as plan_telling
from descheduler.plans.dependencies import PlanMetrics
from descheduler.plans.solve import request_solver
from descheduler.reporting import decisions
from descheduler.reporting.metrics import Metrics
from policies.rules.load import overloaded_nodes
from policies.rules.slo import soft_slo
from policies.values.evictions import Landing, RecordState
from policies.values.plans import PlanPhase

PAGE = (Path(__file__).parents[2] / "docs" / "reference" / "descheduler.md").read_text()


def rows(heading: str) -> list[list[str]]:
    """Return the cells of the tables under a heading."""
    section = PAGE.partition(f"## {heading}\n")[2].partition("\n## ")[0]
    lines = [line for line in section.splitlines() if line.startswith("| `")]
    return [[cell.strip() for cell in line.strip("|").split("|")] for line in lines]


def names(heading: str) -> set[str]:
    """Return the names in the first cells under a heading."""
    return {name for row in rows(heading) for name in re.findall(r"`([^`]+)`", row[0])}


def test_every_metric_stands_there_with_its_labels() -> None:
    documented = {re.findall(r"\w+", row[0])[0]: tuple(re.findall(r"\w+", row[1])) for row in rows("Metrics")}

    found = {}
    metrics = Metrics()
    PlanMetrics(metrics.registry)
    for collector in list(metrics.registry._collector_to_names):
        for family in collector.collect():
            name = family.name + ("_total" if family.type == "counter" else "")
            found[name] = tuple(getattr(collector, "_labelnames", getattr(family, "_labelnames", ())))
    assert documented == found


def test_every_state_and_landing_of_a_record_stands_there() -> None:
    assert names("EvictionRecord") == {*map(str, RecordState), *map(str, Landing)}


def test_every_event_reason_stands_there() -> None:
    text = Path(plan_telling.__file__).read_text()
    of_plans = set(re.findall(r'"((?:Plan|WouldPlan|NoPlan)[A-Za-z]*)"', text)) - {"PlacementPlan"}
    of_cycles = {*decisions._EVENT_REASONS.values(), *decisions._LANDING_REASONS.values(), decisions._UNDONE}
    of_cycles |= set(re.findall(r'"(Objective\w+|\w+Neighbour)"', Path(decisions.__file__).read_text()))
    of_nodes = set(re.findall(r'"(Node[A-Z][a-z]+)"', Path(closed_nodes.__file__).read_text()))
    of_drains = set(re.findall(r'"(Drain\w+)"', Path(drain_events.__file__).read_text()))

    assert names("Events") == of_cycles | of_drains | of_plans | of_nodes | {*decisions._VERDICT_REASONS.values()}


def test_every_phase_of_a_plan_stands_there() -> None:
    assert {str(phase) for phase in PlanPhase} <= names("Plans")


def test_every_word_of_an_attempt_without_a_plan_stands_there() -> None:
    words = {
        request_solver.STANDBY,
        request_solver.CANCELLED,
        request_solver.BUSY,
        request_solver.UNREADABLE,
        request_solver.REFUSED,
    }

    assert words <= set(re.findall(r"`([a-z-]+)`", PAGE))


@pytest.mark.parametrize("module", [overloaded_nodes, soft_slo])
def test_every_refusal_of_the_rules_stands_there(module: object) -> None:
    text = Path(str(getattr(module, "__file__", ""))).read_text()
    raised = set(re.findall(r'Refusal\(\s*"([a-z-]+)"', text)) | (
        {soft_slo.NOT_PLACEMENT} if module is soft_slo else set()
    )

    assert raised
    assert raised <= names("Refusals that are not rails")


def test_every_refusal_of_the_act_stands_there() -> None:
    raised = {evicting.LEASE, evicting.LEDGER, evicting.STALE, evicting.STOPPING, decisions.API, evicting.PLAN_ACTIVE}

    assert raised <= names("Refusals that are not rails")


def test_every_timed_step_stands_there() -> None:
    text = "".join(path.read_text() for path in (Path(__file__).parents[2] / "descheduler").glob("cycle/*.py"))

    assert names("One cycle") == set(re.findall(r'_timed\("(\w+)"\)', text))
