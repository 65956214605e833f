"""`bayplan plan show` and `bayplan plan abort` on the in-memory API."""

import json
from collections.abc import Callable
from contextlib import nullcontext
from pathlib import Path

import click
import pytest
from click.testing import CliRunner

from bayplan.cli import main
from bayplan.exits import Exit
from bayplan.plan.stored import request_plan_abort
from descheduler.plans.store import PlanSlotStore, PlanStore, closed
from policies.values.plans import Plan, PlanAction, PlanCondition, PlanEntry, PlanPhase
from simulator.clock import ManualClock
from simulator.kube.server import ApiServer
from tests.simulator.kube.faults import Before

type Show = Callable[..., str]

OWN = "bayplan-system"
MOVE = PlanEntry(
    action=PlanAction.MOVE, namespace="shop", pod="web-0", uid="u1", source="n2", target="n1", reason="makes room"
)
PLACE = PlanEntry(action=PlanAction.PLACE, namespace="shop", pod="api-0", uid="u2", target="n2")


@pytest.fixture
def server() -> ApiServer:
    """Return a cluster with a finished plan and one in force."""
    clock = ManualClock()
    server = ApiServer(clock)
    store = PlanStore(server, namespace=OWN, clock=clock)
    old = store.create(Plan(name="plan-1", trigger="periodic"))
    store.write(closed(old, PlanPhase.ABORTED, "the node shrank", at=clock.now()))
    clock.advance(5)
    marks = (PlanCondition(kind="Installed", met=True, reason="Acknowledged", at=clock.now()),)
    plan = store.create(Plan(name="plan-2", phase=PlanPhase.EVICTING, entries=(MOVE, PLACE), conditions=marks))
    PlanSlotStore(server, namespace=OWN, holder="a", clock=clock).take(plan)
    return server


@pytest.fixture
def show(monkeypatch: pytest.MonkeyPatch) -> Show:
    def run(server: ApiServer, *arguments: str) -> str:
        monkeypatch.setattr("bayplan.plan.stored.cluster_connection", lambda _: nullcontext(server))
        return CliRunner().invoke(main, ["plan", "show", *arguments], env={"KUBECONFIG": None}).output

    return run


def test_all_plans_are_listed_newest_first(server: ApiServer, show: Show) -> None:
    lines = show(server).splitlines()

    assert [line.split()[0] for line in lines if line.startswith("plan-")] == ["plan-2", "plan-1"]
    assert "the node shrank" in lines[-1]


def test_one_plan_is_shown_with_its_steps(server: ApiServer, show: Show) -> None:
    out = show(server, "plan-2")

    assert "Evicting" in out
    assert "shop/web-0" in out
    assert "makes room" in out
    assert "Installed: yes (Acknowledged)" in out


def test_programs_get_json(server: ApiServer, show: Show) -> None:
    plans = json.loads(show(server, "-o", "json"))

    assert [(plan["name"], plan["phase"], plan["moved"]) for plan in plans] == [
        ("plan-2", "Evicting", "0/1"),
        ("plan-1", "Aborted", "0/0"),
    ]
    assert plans[0]["entries"][0]["to"] == "n1"


def test_cluster_without_plans_says_so(show: Show) -> None:
    assert show(ApiServer(ManualClock())) == "no plan\n"


def test_plan_in_force_is_aborted_without_its_name(server: ApiServer) -> None:
    plan = request_plan_abort(server, OWN, name=None, reason="maintenance")

    assert (plan.name, plan.abort) == ("plan-2", "maintenance")


@pytest.mark.parametrize(
    ("name", "words"),
    [
        ("plan-1", "plan plan-1 has already ended: Aborted"),
        ("plan-9", "there is no plan 'plan-9' in bayplan-system"),
    ],
)
def test_plan_that_cannot_be_aborted_is_said(server: ApiServer, name: str, words: str) -> None:
    with pytest.raises(click.UsageError, match=words):
        request_plan_abort(server, OWN, name=name, reason="maintenance")


def test_plan_that_ends_before_it_hears_of_the_wish_is_over(server: ApiServer) -> None:
    store = PlanStore(server, namespace=OWN, clock=server.clock)

    def end() -> None:
        plan = store.read("plan-2")
        assert plan is not None
        store.write(closed(plan, PlanPhase.COMPLETED, "every wanted pod is bound", at=server.clock.now()))

    server.faults.add(Before(end), method="PATCH", path="*/placementplans/plan-2")

    with pytest.raises(click.UsageError, match="plan plan-2 has already ended: Completed"):
        request_plan_abort(server, OWN, name=None, reason="maintenance")


def test_plan_that_is_deleted_before_it_hears_of_the_wish_is_over(server: ApiServer) -> None:
    gone = Before(lambda: server.remove("placementplans", "plan-2", OWN))
    server.faults.add(gone, method="PATCH", path="*/placementplans/plan-2")

    with pytest.raises(click.UsageError, match="plan plan-2 has already ended: it found no improvement"):
        request_plan_abort(server, OWN, name=None, reason="maintenance")


def test_without_a_plan_in_force_there_is_nothing_to_abort() -> None:
    with pytest.raises(click.UsageError, match="no active plan in bayplan-system"):
        request_plan_abort(ApiServer(ManualClock()), OWN, name=None, reason="")


def test_plan_that_does_not_exist_cannot_be_shown(server: ApiServer, show: Show) -> None:
    assert "Error: there is no plan 'plan-9'" in show(server, "plan-9")


@pytest.mark.parametrize("command", ["show", "abort"])
def test_no_way_to_the_api_ends_with_its_own_code(
    command: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.delenv("KUBERNETES_SERVICE_HOST", raising=False)
    nowhere = tmp_path / "kubeconfig"
    nowhere.write_text("apiVersion: v1\nkind: Config\n")

    result = CliRunner().invoke(main, ["plan", command, "--kubeconfig", str(nowhere)])

    assert result.exit_code == Exit.UNREACHABLE
