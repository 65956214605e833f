"""A plan that the cluster overtakes gets a new revision, which must pass everything that the first one had to."""

from dataclasses import replace
from functools import partial

import pytest

from descheduler.plans.requests import PlanRequest
from descheduler.solver.opening import in_process
from policies.values.plans import Plan, PlanPhase
from simulator.kube.faults import Fail
from simulator.kube.objects import too_many_requests
from tests.descheduler.plans.site import Site, paper, plan_policy
from tests.descheduler.plans.under_way import MERGE, abort, attempts, in_phase, released, started

VETO = "cluster-autoscaler.kubernetes.io/safe-to-evict"


def overtaken(*, times=1, during_repair=lambda _site: None, replicas=("one",), **plan):
    """Return the paper's example with spare nodes; in each of the first solves a pod takes the victim's target."""
    site = paper(grace=1, policy=plan_policy(**plan), replicas=replicas)
    site.node("n3", "n4", "n5", cpu=600)

    def meanwhile(_stop):
        turn = len(site.solver.asked)
        target = ("n1", "n3", "n4", "n5")[turn - 1]
        site.solver.goes = {"pod3-0": target, "pod4-0": "n2"}
        if turn <= times:
            site.workload(f"intruder{turn}", target, cpu=500)
        if turn == 2:
            during_repair(site)

    site.solver.meanwhile = meanwhile
    return site


@pytest.mark.slow
@pytest.mark.parametrize("blocking", [False, True])
def test_an_overtaken_plan_is_repaired_and_completed(blocking):
    site = overtaken(blocking=blocking)
    process = started(site)

    result = process.attempt()

    assert (result.outcome, site.evictions()) == ("Completed", ["pod3-0"])
    assert (site.places()["pod3"], site.places()["pod4"]) == ("n3", "n2")
    assert [plan.revision for plan in site.plans()] == [2]
    assert process.count("plan_repairs_total") == 1
    of_pod, of_plan = sorted(site.events("PlanRepaired"))
    assert of_pod.startswith("default/pod3-0 moves from n2 to n3")
    assert of_plan.startswith("revision 2 replaces the previous one, which is no longer valid: plan-room: ")
    released(site)


def test_the_repair_is_short_and_starts_from_the_plan_on_the_new_state():
    site = overtaken()

    started(site).attempt()

    problem, options = site.solver.asked[1], site.solver.options[1]
    start = {item.key: problem.sites[at].name for item, at in zip(problem.items, options.start, strict=True)}
    assert (start["uid-pod3-0"], start["uid-pod4-0"], start["uid-intruder1-0"]) == ("n1", "n2", "n1")
    assert options.time_limit == 0.25


@pytest.mark.slow
@pytest.mark.parametrize("repairs", [0, 1, 2])
def test_each_revision_is_validated_and_the_policy_limits_their_number(repairs):
    site = overtaken(times=3, repairs=repairs)

    result = started(site).attempt()

    assert (result.outcome, result.for_nothing, site.evictions()) == ("Aborted", True, [])
    assert site.plan().revision == len(site.solver.asked) == 1 + repairs
    released(site)


@pytest.mark.parametrize(
    ("path", "change", "end"),
    [
        ("nodes/n1", {"spec": {"taints": [{"key": "a", "effect": "NoSchedule"}]}}, ("Completed", 2)),
        ("namespaces/default/pods/pod3-0", {"metadata": {"annotations": {VETO: "false"}}}, ("Aborted", 1)),
    ],
)
def test_a_target_that_fails_a_filter_is_repaired_but_the_refusal_of_a_check_is_not(path, change, end):
    site = overtaken(times=0)
    patch = partial(site.server.request, "PATCH", f"/api/v1/{path}", body=change, content_type=MERGE)
    in_phase(site, PlanPhase.INSTALLING, patch)

    assert (started(site).attempt().outcome, len(site.solver.asked)) == end


def refuse_write(site):
    site.server.faults.add(Fail(too_many_requests()), method="PATCH", path="*/placementplans/*")


def lose_replica(site):
    site.extenders["two"].dead = True
    site.wait(8)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("trouble", "reason"),
    [
        (abort, "abort requested: maintenance"),
        (lambda site: setattr(site, "policy_hash", "new"), "the policy has changed"),
        (lambda site: site.processes[0].stop.set(), "the descheduler is shutting down"),
        (lambda site: site.server.remove("planslots", "active", "bayplan-system"), "the slot was deleted"),
        (lambda site: site.replica("late", deaf=True), "not acknowledged within 5 s"),
        (lambda site: setattr(site.solver, "goes", {}), "no longer valid: plan-room"),
        (refuse_write, "the repaired plan could not be written"),
        (lose_replica, "replica two acknowledged the plan and then disappeared"),
    ],
)
def test_trouble_during_the_repair_ends_the_plan_without_an_eviction(trouble, reason):
    site = overtaken(during_repair=trouble, replicas=("one", "two"))

    result = started(site).attempt()

    assert (result.outcome, site.evictions()) == ("Aborted", [])
    assert reason in site.plan().reason
    released(site)


def test_a_repair_that_raises_leaves_nothing_in_force():
    site = overtaken(during_repair=lambda _site: 1 / 0)

    with pytest.raises(ZeroDivisionError):
        started(site).attempt()

    released(site)


@pytest.mark.slow
@pytest.mark.parametrize(("plan", "soon"), [({}, True), ({"hold": "all"}, False), ({"blocking": True}, False)])
def test_a_dropped_plan_is_followed_after_a_second_unless_it_held_pods(plan, soon):
    site = overtaken(repairs=0, **plan)
    process = started(site)
    loop = attempts(site, process)
    process.queue.ask(PlanRequest(trigger="scheduling-failure"))
    loop.step(process.stop, timeout=0)
    site.wait(1)

    assert (loop.step(process.stop, timeout=0) is not None) == soon


def test_a_revision_keeps_nothing_of_the_one_before():
    store = paper().process().deps.store
    first = store.create(Plan(name="p", vector={"U[1]": 1, "D": 2}, ignored_resources=frozenset({"a.io/b"})))

    second = store.fill(replace(first, revision=2, vector={"D": 1}, ignored_resources=frozenset()))

    assert (second.vector, second.ignored_resources) == ({"D": 1}, frozenset())


def test_an_abort_that_arrives_just_before_the_revision_is_written_is_kept(monkeypatch):
    site = overtaken()
    process = started(site)
    store = process.planner.deps.store
    fill = store.fill

    def abort_and_fill(plan):
        abort(site)
        return fill(plan)

    monkeypatch.setattr(store, "fill", abort_and_fill)

    result = process.attempt()

    assert (result.detail, site.evictions()) == ("abort requested: maintenance", [])
    assert (site.plan().revision, site.plan().abort) == (2, "maintenance")
    released(site)


def test_relief_is_repaired_while_the_hot_node_has_all_its_pods():
    site = overtaken(relief=True)

    result = started(site).attempt("relief", relief=["uid-pod3-0"])

    assert (result.outcome, site.plan().revision, site.evictions()) == ("Completed", 2, ["pod3-0"])


def test_relief_is_dropped_when_another_replica_has_left_the_hot_node():
    site = Site(policy=plan_policy(relief=True))
    site.node("n1", "n2")
    site.workload("hungry", "n1", "n1", cpu=300)
    site.solver.goes = {"hungry-0": "n2"}

    def scale_down(_stop):
        site.solver.meanwhile = None
        site.server.remove("pods", "hungry-1", "default")
        path = "/apis/apps/v1/namespaces/default/deployments/hungry"
        site.server.request("PATCH", path, body={"spec": {"replicas": 1}}, content_type="application/merge-patch+json")
        site.wait(5)

    site.solver.meanwhile = scale_down

    result = started(site).attempt("relief", relief=["uid-hungry-0"])

    assert (result.outcome, result.for_nothing, site.evictions()) == ("Aborted", True, [])
    released(site)


def test_relief_whose_victim_is_gone_does_not_become_a_plan_for_pending_pods():
    site = paper(grace=1, policy=plan_policy(relief=True, trigger="off"))
    site.node("n3", "n4", cpu=100)
    site.workload("hungry", "n3", cpu=100)
    site.solver.goes = {"hungry-0": "n4", "pod3-0": "n1", "pod4-0": "n2"}

    def delete_victim(_stop):
        site.solver.meanwhile = None
        site.server.remove("pods", "hungry-0", "default")

    site.solver.meanwhile = delete_victim

    result = started(site).attempt("relief", relief=["uid-hungry-0"])

    assert (result.outcome, result.for_nothing, site.evictions()) == ("Aborted", True, [])
    released(site)


@pytest.mark.slow
@pytest.mark.parametrize("trigger", ["off", "periodic"])
@pytest.mark.parametrize("victim", ["uid-gone", "uid-hungry-0"])
def test_relief_that_moves_no_victim_serves_no_pending_pod(victim, trigger):
    site = paper(grace=1, policy=plan_policy(relief=True, trigger=trigger))
    site.node("n3")
    site.workload("hungry", "n3", cpu=1000)
    site.solver = in_process("bayplan")

    started(site).attempt("relief", relief=[victim])

    assert site.evictions() == []
