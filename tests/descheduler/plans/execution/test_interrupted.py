"""A plan whose leader hangs, or whose extender, budget or workload changes: it ends, says why and lets go."""

import pytest

from policies.values.other_namespaces import confined_to
from policies.values.plans import PlanPhase
from simulator.controllers.standard import Kubelets, standard_controllers
from simulator.controllers.workloads import ReplicaSets
from simulator.kube.writes import is_ready
from tests.descheduler.plans.site import paper
from tests.descheduler.plans.under_way import in_phase, released, started, two_victims
from tests.raw import raw_pdb, raw_pod
from tests.simulator.kube.faults import After, Before

pytestmark = pytest.mark.slow


def assert_ended(site, phase):
    """Assert that the only plan has ended in this phase, that an Event says why, and that nothing is kept back."""
    (plan,) = site.plans()
    assert plan.phase is phase
    assert plan.reason
    about_the_plan = [event for event in site.server.all("events") if event["involvedObject"]["name"] == plan.name]
    (event,) = (event for event in about_the_plan if event["reason"] == f"Plan{phase}")
    assert event["message"] == confined_to(event["metadata"]["namespace"], plan.reason)
    released(site)

    site.node("roomy", cpu=4000)
    site.wait(45)
    pods = site.server.all("pods", "default")
    wanted = sum(deployment["spec"]["replicas"] for deployment in site.server.all("deployments"))
    assert [is_ready(pod) for pod in pods] == [True] * wanted


def test_a_paused_leader_that_goes_on_finds_its_plan_closed():
    site = two_victims()
    leader = started(site)
    successor = site.process("b")
    when_the_leader_wakes = {}

    def pause_the_leader():
        leader.frozen = True
        for _ in range(60):
            site.wait(1)
            if successor.planner.ready():
                break
        site.wait(1)
        when_the_leader_wakes.update(plan=site.plan(), obeyed=site.extenders["one"].plan)
        leader.frozen = False

    site.server.faults.add(After(pause_the_leader), path="*/eviction")

    leader.attempt()

    closed = when_the_leader_wakes["plan"]
    assert (closed.phase, when_the_leader_wakes["obeyed"]) == (PlanPhase.ABORTED, None)
    assert site.plan().reason == closed.reason
    assert_ended(site, PlanPhase.ABORTED)
    assert len(site.evictions()) == 1


def test_a_plan_that_lost_one_of_two_extenders_stops_before_its_next_eviction():
    site = two_victims()
    site.replica("two")
    process = started(site)

    def kill_an_extender():
        site.extenders["one"].dead = True
        site.wait(7)  # its Lease has stood still for too long

    site.server.faults.add(After(kill_an_extender), path="*/eviction")

    process.attempt()
    site.replica("one")

    assert_ended(site, PlanPhase.ABORTED)
    assert len(site.evictions()) == 1


def test_a_budget_that_is_raised_after_the_validation_is_seen_before_the_eviction():
    site = paper()
    site.server.put(raw_pdb("pod3", app="pod3", spec={"minAvailable": 0}))
    process = started(site)

    def raise_the_budget():
        site.server.put(raw_pdb("pod3", app="pod3", spec={"minAvailable": 1}))

    def before_the_next_phase():
        site.server.faults.add(Before(raise_the_budget), method="PATCH", path="*/placementplans/*")

    in_phase(site, PlanPhase.INSTALLING, before_the_next_phase)

    process.attempt()

    assert "PDB default/pod3 " in site.plan().reason
    assert not site.plan().reason.startswith("no longer valid")  # which the validation would say
    assert_ended(site, PlanPhase.ABORTED)
    assert site.evictions() == []


def test_an_extra_pod_that_takes_the_quota_times_the_plan_out():
    site = paper(grace=1)
    process = started(site)
    controllers = standard_controllers(kubelets=Kubelets(start_after=site.start_after))
    without_replica_sets = [one for one in controllers if not isinstance(one, ReplicaSets)]

    def add_two_pods():
        # The ReplicaSet's controller would take one pod too many away.
        site.server.replace_controllers(*without_replica_sets, site.scheduler)
        site.server.put(raw_pod("pod3-extra", node=None, workload="pod3", cpu=400))
        site.wait(1)
        # This stands for the victim's replacement, whose place is taken.
        site.server.put(raw_pod("pod3-replacement", node=None, workload="pod3", cpu=400))

    site.server.faults.add(Before(add_two_pods), path="*/eviction")

    process.attempt()
    site.server.replace_controllers(*controllers, site.scheduler)
    site.server.remove("pods", "pod3-replacement")

    assert site.plan().reason.endswith("has 1 pending pod, expected 0")
    assert_ended(site, PlanPhase.TIMED_OUT)
