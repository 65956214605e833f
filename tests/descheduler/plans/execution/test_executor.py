"""Successful execution of a plan on an in-memory cluster, and nomination of planned pods."""

import pytest

from descheduler.plans.execution.nominations import pending_nominations
from evaluation.rbac import Rights, rights_of
from policies.values.cluster import WorkloadRef
from policies.values.plans import Plan, PlanAction, PlanEntry, PlanPhase, Quota
from simulator.scheduling.filters import diagnose
from tests.builders import make_cluster, make_node, make_pod
from tests.descheduler.plans.scheduling import Scheduler
from tests.descheduler.plans.site import Site, paper, plan_policy
from tests.descheduler.plans.under_way import in_phase, released, started
from tests.manifests import FILES, NAMESPACE, documents, rendered
from tests.raw import raw_object, raw_pod


@pytest.mark.slow
def test_the_papers_example_is_carried_out() -> None:
    site = paper()
    process = started(site)

    result = process.attempt()

    assert result.outcome == "Completed"
    assert site.places() == {"pod1": "n1", "pod2": "n2", "pod3": "n1", "pod4": "n2"}
    assert site.evictions() == ["pod3-0"]
    plan = site.plan()
    assert (plan.phase, plan.progress.placed, plan.progress.moved) == (PlanPhase.COMPLETED, 1, 1)
    assert [one.kind for one in plan.conditions if one.met] == ["Installed", "Validated", "Evicted", "Realised"]
    released(site)


@pytest.mark.slow
def test_both_pods_bind_within_a_second_of_the_victims_end() -> None:
    site = paper()
    process = started(site)
    process.attempt()

    victim_gone = next(call.at for call in site.server.calls.of("create", "pods/eviction")) + 30
    assert site.plan().finished_at is not None
    assert (site.plan().finished_at or 0) - victim_gone <= 1


@pytest.mark.slow
def test_two_replicas_of_a_workload_move_in_one_plan_where_the_policy_lets_them() -> None:
    site = Site(policy=plan_policy(eviction={"victimsPerWorkload": 2, "limits": [], "minReadyReplicas": 1}))
    site.node("n1", cpu=850)
    site.node("n2", "n3")
    site.workload("web", "n2", "n2", "n3", cpu=400)
    site.workload("big", None, cpu=900)
    site.solver.goes = {"web-0": "n1", "web-1": "n1", "big-0": "n2"}

    result = started(site).attempt()

    assert (result.outcome, result.detail) == ("Completed", "every wanted pod is bound")
    assert site.evictions() == ["web-0", "web-1"]
    assert site.places()["big"] == "n2"


def test_placements_alone_evict_nobody() -> None:
    site = Site()
    site.scheduler.paused = True
    site.node("n1", "n2")
    site.workload("api", None, cpu=700)
    site.solver.goes = {"api-0": "n2"}
    process = started(site)

    def resume() -> None:
        site.scheduler.paused = False
        site.node("n3")

    in_phase(site, PlanPhase.REALISING, resume)

    result = process.attempt()

    assert (result.outcome, site.evictions(), site.places()) == ("Completed", [], {"api": "n2"})


@pytest.mark.slow
def test_bare_pending_pod_is_pinned_by_its_uid() -> None:
    site = Site()
    site.node("n1", "n2")
    site.workload("one", "n1", cpu=400)
    site.workload("two", "n2", cpu=400)
    site.server.put(raw_pod("solo", node=None, workload="solo", cpu=700, owner=None))
    site.solver.goes = {"two-0": "n1", "solo": "n2"}

    result = started(site).attempt()

    assert result.outcome == "Completed"
    assert site.plan().pins.keys() == {"uid-solo"}
    assert site.places()["solo"] == "n2"


@pytest.mark.slow
def test_every_eviction_has_its_record_and_counts_for_single_ones_too() -> None:
    site = paper()
    started(site).attempt()

    (record,) = site.server.all("evictionrecords")
    assert (record["metadata"]["name"], record["status"]["state"]) == ("uid-pod3-0", "Accepted")
    assert (record["spec"]["rule"], record["spec"]["destination"]) == ("plan", "n1")
    assert record["spec"]["controller"]["name"] == "pod3-rs"


@pytest.mark.slow
def test_people_are_told_on_the_plan_and_on_its_pods() -> None:
    site = paper()
    started(site).attempt()

    name = site.plan().name
    assert site.events("PlanInstalled") == ["place 1, move 1, evict 0 pods (trigger periodic)"]
    assert f"default/pod4-0 goes to n2 by plan {name}" in site.events("Planned")[1]
    assert f"default/pod3-0 moves from n2 to n1 by plan {name}" in site.events("Evicted")[0]
    assert site.events("PlanCompleted") == ["every wanted pod is bound"]


@pytest.mark.slow
def test_two_replicas_must_both_know() -> None:
    site = paper(replicas=("one", "two"))

    assert started(site).attempt().outcome == "Completed"
    site.wait(1)
    for replica in site.extenders.values():
        assert [shown for _, shown in replica.history] == [site.plan().version, ""]


@pytest.mark.slow
def test_single_evictions_wait_only_until_a_plan_is_validated() -> None:
    site = paper()
    process = started(site)
    seen = []

    def look() -> None:
        with process.gate.single() as refusal:
            seen.append(None if refusal is None else refusal.check)

    site.clock.call_after(0.5, look)
    in_phase(site, PlanPhase.EVICTING, look)
    process.attempt()

    assert seen == ["plan-active", None]


def test_plan_waits_for_single_evictions_and_gives_way_in_the_end() -> None:
    site = paper()
    process = started(site)

    with process.gate.single():
        result = process.attempt()

    assert (result.outcome, result.detail, site.plans()) == ("busy", "a cycle is evicting", [])


class GangScheduler(Scheduler):
    """Binds the pods of PodGroup `train` only once each of them has a place, as kube-scheduler does."""

    def _filter(self, info, among):
        if info.pod.groups:
            specs = [raw["spec"] for raw in self._server.peek("pods")]
            waiting = sum("schedulingGroup" in spec and not spec.get("nodeName") for spec in specs)
            found = diagnose(info.pod, self._cache.standing, among=among)
            if found.open.sum() < waiting:
                found.open[:] = False
                return found
        return super()._filter(info, among)


@pytest.mark.slow
def test_a_gang_that_is_bound_only_together_gets_its_room_and_the_plan_completes() -> None:
    site = Site(scheduler_type=GangScheduler)
    site.node("n1", "n2", "n3")
    site.workload("one", "n1", cpu=400)
    site.workload("two", "n2", cpu=400)
    site.workload("train", None, None, cpu=700, patch={"spec": {"schedulingGroup": {"podGroupName": "train"}}})
    gang = {"schedulingPolicy": {"gang": {"minCount": 2}}}
    site.server.put(raw_object("scheduling.k8s.io/v1beta1", "PodGroup", "train", spec=gang))
    site.solver.goes = {"one-0": "n3", "two-0": "n3", "train-0": "n1", "train-1": "n2"}

    result = started(site).attempt()

    assert [(gang.name, gang.least) for gang in site.solver.asked[0].gangs] == [("PodGroup default/train", 2)]
    assert (result.outcome, site.places()) == ("Completed", {"one": "n3", "two": "n3", "train": "n1,n2"})


WEB = WorkloadRef("ReplicaSet", "default", "web-rs")
REQUESTS = make_pod(node=None).requests


def quota(node: str, wanted: int) -> Quota:
    return Quota(controller=WEB, node=node, wanted=wanted, requests=REQUESTS)


def test_as_many_are_nominated_as_are_still_wanted() -> None:
    pods = [make_pod("web-0", node="n1"), *(make_pod(f"web-{at}", node=None) for at in range(1, 5))]
    plan = Plan(name="p", quotas=(quota("n1", 2), quota("n2", 2)))

    found = [
        (pod.name, node)
        for pod, node in pending_nominations(plan, make_cluster([make_node("n1"), make_node("n2")], pods))
    ]

    assert found == [("web-1", "n1"), ("web-2", "n2"), ("web-3", "n2")]


def test_who_is_nominated_already_takes_his_place() -> None:
    pods = [make_pod("web-0", node=None, nominated_node="n1"), make_pod("web-1", node=None)]

    found = list(pending_nominations(Plan(name="p", quotas=(quota("n1", 1),)), make_cluster([make_node("n1")], pods)))

    assert found == []


def test_bare_pod_is_nominated_by_its_uid_and_others_are_not() -> None:
    entry = PlanEntry(action=PlanAction.PLACE, namespace="default", pod="solo", uid="uid-solo", target="n1")
    pods = [make_pod("solo", node=None, owner=None), make_pod("other", node=None, owner=None)]

    found = [
        (pod.name, node) for pod, node in pending_nominations(Plan(name="p", entries=(entry,)), make_cluster((), pods))
    ]

    assert found == [("solo", "n1")]


def nominations(site: Site) -> list[str]:
    return [call.path.split("/")[-2] for call in site.server.calls.of("patch", "pods/status")]


def with_the_component() -> Rights:
    """Return the descheduler's rights with those of the component plan-nominate."""
    objects = [*rendered("base"), *documents(FILES / "components" / "plan-nominate" / "rbac.yaml")]
    return rights_of(objects, "bayplan-descheduler", namespace=NAMESPACE)


@pytest.mark.slow
@pytest.mark.parametrize("allowed", [True, False])
def test_plan_nominates_and_goes_on_without_the_right_to(*, allowed: bool) -> None:
    site = paper(policy=plan_policy(nominate=True), grace=2)
    if allowed:
        site.rights = with_the_component()
    process = started(site)
    site.scheduler.paused = True
    in_phase(site, PlanPhase.REALISING, lambda: site.clock.call_after(1, resume))

    def resume() -> None:
        site.scheduler.paused = False
        site.node("n3", cpu=10)

    assert process.attempt().outcome == "Completed"

    assert sorted(name.partition("-")[0] for name in nominations(site)) == ["pod3", "pod4"]


def test_plan_that_fails_takes_its_nominations_back() -> None:
    site = paper(policy=plan_policy(nominate=True, realiseWithin="5s"), grace=2)
    site.rights = with_the_component()
    process = started(site)
    site.scheduler.paused = True

    assert process.attempt().outcome == "TimedOut"

    assert len(nominations(site)) == 4
    assert [raw["status"].get("nominatedNodeName") for raw in site.server.all("pods", "default")] == [None] * 4


def test_without_the_option_nobody_is_nominated() -> None:
    site = paper(grace=2)

    started(site).attempt()

    assert nominations(site) == []


def test_leader_that_was_replaced_while_it_was_paused_nominates_nobody() -> None:
    """Whoever is nominated passes the reservations of the plan that is in force now."""
    site = paper(policy=plan_policy(nominate=True), grace=2)
    site.rights = with_the_component()
    process, second = started(site), site.process("b")
    site.scheduler.paused = True

    def pause() -> None:
        process.frozen = True
        site.wait(20)
        assert second.planner.ready()
        process.frozen = False

    in_phase(site, PlanPhase.EVICTING, pause)

    assert process.attempt().outcome == "Aborted"

    assert site.evictions() == ["pod3-0"]
    assert nominations(site) == []
