"""Why there is no plan: the solver is asked again without limits, floors and budgets, and what forbade one is named."""

import threading
from dataclasses import replace
from typing import Any

import pytest

from descheduler.plans.dry_run import DryRunner
from descheduler.plans.problem.by_purpose import ComputedPlan
from descheduler.plans.solve.request_solver import PlanSolver
from descheduler.plans.solve.why_not import explain
from descheduler.solver.opening import in_process
from descheduler.solver.solution import Proof
from policies.model.eviction import Limit
from policies.model.policy import Policy
from policies.values.cluster import Cluster, Pdb
from policies.values.resources import LabelSelector
from simulator.clock import ManualClock
from sources.snapshots.snapshot import Snapshot
from tests.builders import make_cluster, make_node, make_pod, make_workload
from tests.descheduler.plans.problem.paper import make_policy
from tests.descheduler.plans.site import Site, paper, plan_policy
from tests.descheduler.plans.under_way import attempts, started

SOLVER = in_process("bayplan")
NEVER = threading.Event()


def crowded(**changes: Any) -> Cluster:
    """Return a full node whose two pods of one workload fit on the other; only without both a large one fits."""
    pods = [make_pod(f"web-{at}", node="n1", cpu=400, grace_seconds=30.0) for at in range(2)]
    pods.append(make_pod("big", node=None, workload="big", cpu=900))
    workloads = [make_workload("web", wanted=2), make_workload("big", wanted=1)]
    return make_cluster([make_node("n1", cpu=1000), make_node("n2", cpu=850)], pods, workloads, **changes)


def solved(cluster: Cluster, policy: Policy) -> tuple[DryRunner, ComputedPlan]:
    policy = policy.model_copy(update={"plan": policy.plan.model_copy(update={"time_limit": 5.0})})
    bench = DryRunner(
        snapshot=Snapshot(cluster=cluster), policy=policy, own_namespace="b", solver=SOLVER, clock=ManualClock()
    )
    return bench, bench.attempt(NEVER)


def allowing(**changes: Any) -> Policy:
    """Return a policy under which the plan exists, but for these changes; those of `plan.eviction` by name."""
    of_plan = ("price", "max_disruptions", "max_grace", "wait_for_slow_pods")
    plan = {name: changes.pop(name) for name in of_plan if name in changes}
    floor, age = changes.pop("ready_floor", 0), changes.pop("age", 0.0)
    eviction = {"limits": (), "victims_per_workload": "any"} | changes
    return make_policy(ready_floor=floor, age=age, eviction=eviction, **plan)


@pytest.mark.parametrize(
    ("changes", "said"),
    [
        ({"victims_per_workload": 1}, "plan.eviction.victimsPerWorkload is 1, 2 would be enough"),
        ({"ready_floor": 1}, "plan.eviction.minReadyReplicas is 1, 0 would be enough"),
        ({"age": 7200.0}, "plan.eviction.minPodAge is 2h, 1h would be enough"),
        ({"price": 1}, "plan.price is 1, 2 would be enough"),
        ({"max_disruptions": 1}, "plan.maxDisruptions is 1, 2 would be enough"),
        ({"max_grace": 20.0, "wait_for_slow_pods": 0.0}, "plan.maxGrace is 20s, 30s would be enough"),
        ({"max_grace": 10.0, "wait_for_slow_pods": 20.0}, "plan.waitForSlowPods is 20s, 30s would be enough"),
        *(
            (
                {"limits": (Limit(scope=scope, max=1, window=600.0),)},
                f"plan.eviction.limits allow 1 eviction {where} in 10m, 2 would be enough",
            )
            for scope, where in (
                ("workload", "per workload"),
                ("node", "per node"),
                ("namespace", "per namespace"),
                ("cluster", "in total"),
            )
        ),
    ],
)
def test_what_forbids_a_plan_is_named_with_the_value_that_would_do(changes: dict[str, Any], said: str) -> None:
    bench, computed = solved(crowded(), allowing(**changes))

    assert computed.plan is None
    assert str(bench.explain(computed, NEVER)) == f"2 moves would place default/big, but {said}"


def test_a_budget_is_named_and_what_forbids_nothing_is_not() -> None:
    pdb = Pdb(namespace="default", name="web", selector=LabelSelector(), disruptions_allowed=1)
    roomy = (Limit(scope="cluster", max=2, window=600.0),)
    bench, computed = solved(crowded(pdbs=(pdb,)), allowing(victims_per_workload=1, limits=roomy))

    verdict = bench.explain(computed, NEVER)

    assert str(verdict) == (
        "2 moves would place default/big, but PDB default/web allows 1 disruption, 2 would be enough; and "
        "plan.eviction.victimsPerWorkload is 1, 2 would be enough"
    )
    assert verdict.for_event == f"blocked by a PDB and plan.eviction.victimsPerWorkload: {verdict}"


def test_where_the_room_is_missing_no_limit_is_blamed() -> None:
    cluster = make_cluster([make_node("n1", cpu=1000)], [make_pod(cpu=600), make_pod("big", node=None, cpu=900)])
    bench, computed = solved(cluster, make_policy(ready_floor=1))

    assert str(bench.explain(computed, NEVER)).startswith("not blocked by a limit, floor or budget")


def test_the_cause_is_named_after_a_solve_that_used_all_its_time() -> None:
    bench, computed = solved(crowded(), allowing(ready_floor=1))
    late = replace(computed, seconds=5.0, solution=replace(computed.solution, timings={"all": 5.0}))

    assert str(bench.explain(late, NEVER)).endswith("plan.eviction.minReadyReplicas is 1, 0 would be enough")


def test_the_solver_is_not_asked_once_the_search_is_stopped() -> None:
    _, computed = solved(crowded(), allowing(ready_floor=1))
    asked: list[object] = []

    def ask() -> Any:
        asked.append(1)
        return SOLVER

    stopped = threading.Event()
    stopped.set()

    assert explain(computed, PlanSolver(solver=ask, clock=ManualClock()), stopped) is None
    assert asked == []


def test_absence_of_a_plan_is_told_in_status_event_and_log(caplog: pytest.LogCaptureFixture) -> None:
    site = Site(policy=plan_policy(eviction={"victimsPerWorkload": 1, "limits": []}))
    site.solver = SOLVER  # type: ignore[assignment]  # it answers as the scripted one does
    site.node("n1")
    site.node("n2", cpu=850)
    site.workload("web", "n1", "n1", cpu=400)
    site.workload("big", None, cpu=900)
    why = "2 moves would place default/big-0, but plan.eviction.victimsPerWorkload is 1, 2 would be enough"
    process = started(site)

    with caplog.at_level("INFO"):
        result = process.attempt()

    assert (result.outcome, result.detail) == ("nothing-better", why)
    assert site.events("NoPlan") == [f"no plan places it: blocked by plan.eviction.victimsPerWorkload: {why}"]
    (report,) = site.server.all("deschedulerreports")
    assert report["status"]["noPlan"]["reason"] == why
    assert f"plan attempt: nothing-better: {why}" in caplog.text
    assert process.attempt().outcome == "same-state"
    assert process.planner.memory.why_none == why  # it is still so

    site.node("n3")
    site.wait(2)

    assert process.attempt().outcome == "nothing-pending"
    assert "noPlan" not in site.server.all("deschedulerreports")[0]["status"]
    assert process.planner.memory.why_none == ""


def test_the_reason_is_withdrawn_without_an_attempt_once_its_pod_is_bound():
    site = Site(policy=plan_policy(eviction={"victimsPerWorkload": 1, "limits": []}))
    site.solver = SOLVER
    site.node("n1")
    site.node("n2", cpu=850)
    site.workload("web", "n1", "n1", cpu=400)
    site.workload("big", None, cpu=900)
    process = started(site)
    planner = process.planner
    loop = replace(
        attempts(site, process), between_attempts=lambda: planner.no_plan.expire(planner.deps.reader.snapshot().pods)
    )
    process.attempt()

    loop.look(NEVER, timeout=0)
    assert "default/big-0" in process.planner.memory.why_none

    site.node("n3")
    site.wait(2)
    loop.look(NEVER, timeout=0)
    assert process.planner.memory.why_none == ""
    assert "noPlan" not in site.server.all("deschedulerreports")[0]["status"]


def test_unproven_solves_are_explained_once_a_minute_and_at_the_last_solve_of_a_state() -> None:
    site = paper()
    site.solver.goes, site.solver.proof = {}, Proof.NOTHING_FOUND
    process = started(site)

    def solves() -> int:
        site.solver.asked.clear()
        process.attempt()
        return len(site.solver.asked)

    assert [solves() for _ in range(4)] == [2, 1, 2, 0]
    site.workload("new", "n1")
    site.wait(60)
    assert solves() == 2
