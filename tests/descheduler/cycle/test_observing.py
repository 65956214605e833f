"""Observing decides the same, evicts nobody, and counts against its own budgets only."""

import pytest

from descheduler.plans.requests import PlanRequestQueue
from descheduler.reporting.decisions import DecisionKind
from policies.model.scope import Scope
from policies.scope import steered_nodes
from tests.descheduler.cycles import refusals, saturated_site
from tests.descheduler.site import policy


def test_observing_decides_the_same_records_it_and_evicts_nobody() -> None:
    site = saturated_site(enforce=[])
    process = site.process()

    (line,) = process.run().decisions

    assert (line.kind, line.pod and line.pod.name, line.destination) == ("observed", "web-0", "n2")
    assert site.evictions() == []
    assert site.records()["web-0"]["state"] == "Observed"
    assert {where for where, _ in site.events("WouldEvict")} == {"Pod/web-0", "Deployment/web"}


def test_observing_without_the_lease_writes_nothing_but_events() -> None:
    site = saturated_site(enforce=[])
    site.process("leader")
    dry = site.process("dry")

    result = dry.run()

    assert result.counted(DecisionKind.OBSERVED) == 1
    writes = {f"{call.verb} {call.resource}" for call in site.server.calls if call.user == "dry"}
    assert {write for write in writes if write.split()[0] not in {"get", "list"}} == {"create events"}


def test_observed_evictions_use_up_the_budgets_of_observing_runs_only() -> None:
    site = saturated_site(enforce=[], limits=[{"scope": "cluster", "max": 1, "window": "10m"}])
    process = site.process()
    process.run()

    observing = refusals(process, after=15)
    site.policy = policy(limits=[{"scope": "cluster", "max": 1, "window": "10m"}])
    process.run(after=15)

    assert set(observing.values()) <= {"recorded", "limits"}
    assert site.evictions() == ["web-0"]


ONE = [{"scope": "cluster", "max": 1, "window": "10m"}]
MARK = "only if placed by bayplan-scheduler: "


def placed_by(site, scheduler, *pods):
    for pod in pods:
        site.edit("pods", pod, {"spec": {"schedulerName": scheduler}})
    return site


def newly_installed(**eviction):
    return placed_by(saturated_site(enforce=[], **eviction), "default-scheduler", "web-0", "api-0")


def test_pods_of_another_scheduler_are_judged_and_marked():
    site = newly_installed(limits=ONE, victimsPerNode=1)
    process = site.process()

    (line,) = process.run().decisions

    assert (line.kind, line.pod.name, line.destination) == ("observed", "web-0", "n2")
    (record,) = process.keeper.read().records
    assert record.reason.startswith(MARK)
    assert [MARK in message for _, message in site.events("WouldEvict")] == [True, True]
    assert not steered_nodes([record], now=site.clock.now(), avoid_source=600)
    assert refusals(process, after=15) == {"web-0": "recorded", "api-0": "limits"}
    assert site.evictions() == []


def test_enforcing_refuses_what_was_observed_of_another_scheduler():
    site = newly_installed()
    process = site.process()
    process.run()
    site.policy = policy()

    assert refusals(process, after=15) == {"web-0": "scope", "api-0": "scope"}
    assert site.evictions() == []


@pytest.mark.parametrize(("enforce", "state"), [(["*"], "Accepted"), ([], "Observed")])
def test_observations_of_another_scheduler_cost_pods_in_scope_nothing(enforce, state):
    site = newly_installed()
    process = site.process()
    process.run()
    placed_by(site, "bayplan-scheduler", "api-0").policy = policy(enforce=enforce, limits=ONE, maxRecords=1)

    process.run(after=15)

    assert {pod: seen["state"] for pod, seen in site.records().items()} == {"web-0": "Observed", "api-0": state}


def test_a_pod_of_another_scheduler_does_not_hide_the_real_victim():
    site = placed_by(saturated_site(enforce=[]), "default-scheduler", "web-0")

    assert refusals(site.process()) == {"web-0": "scope"}
    assert list(site.records()) == ["api-0"]


def test_observing_keeps_to_the_rest_of_the_scope():
    site = newly_installed()
    scope = Scope.model_validate({"podSelector": {"matchLabels": {"app": "api"}}})
    site.policy = site.policy.model_copy(update={"scope": scope})

    assert refusals(site.process()) == {"web-0": "scope"}
    assert list(site.records()) == ["api-0"]


@pytest.mark.parametrize(("scheduler", "plans"), [("bayplan-scheduler", 1), ("default-scheduler", 0)])
def test_only_pods_in_scope_ask_for_a_plan_of_relief(scheduler, plans, monkeypatch):
    asked = []
    monkeypatch.setattr(PlanRequestQueue, "ask", lambda _queue, request: asked.append(request))
    site = placed_by(saturated_site(enforce=[]), scheduler, "web-0", "api-0")
    site.policy = site.policy.model_copy(update={"plan": site.policy.plan.model_copy(update={"relief": True})})
    for node in ("n2", "n3"):
        site.edit("nodes", node, {"spec": {"taints": [{"key": "reserved", "effect": "NoSchedule"}]}})

    assert set(refusals(site.process()).values()) == {"no-destination"}
    assert len(asked) == plans
