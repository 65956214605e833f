"""Plans that wait for their pods: what never comes, hangs, is scaled away or rolled out."""

import pytest

from policies.values.plans import PlanPhase
from tests.descheduler.plans.site import paper
from tests.descheduler.plans.under_way import MERGE, in_phase, other, released, started, two_victims
from tests.raw import raw_pdb
from tests.simulator.kube.faults import After, Before, Delayed


@pytest.mark.slow
def test_pod_that_hangs_in_termination_times_out() -> None:
    site = paper()
    raw = site.server.find("pods", "pod3-0")
    assert raw is not None
    site.server.put(raw | {"metadata": raw["metadata"] | {"finalizers": ["test/hangs"]}})
    process = started(site)

    result = process.attempt()

    assert (result.outcome, result.detail) == ("TimedOut", "still terminating: default/pod3-0")
    called = site.server.calls.of("create", "pods/eviction")[0].at
    assert 55 <= (site.plan().finished_at or 0) - called <= 65
    released(site)


@pytest.mark.slow
def test_pods_that_are_not_bound_in_time_time_out() -> None:
    site = paper()
    process = started(site)
    in_phase(site, PlanPhase.EVICTING, lambda: setattr(site.scheduler, "paused", True))

    result = process.attempt()

    assert result.outcome == "TimedOut"
    assert "n2 has 0 of 1 pod of ReplicaSet default/pod4-rs" in result.detail
    released(site)


def test_rollout_of_a_planned_workload_aborts() -> None:
    site = paper()
    process = started(site)

    def roll() -> None:
        path = "/apis/apps/v1/namespaces/default/deployments/pod3"
        change = {"spec": {"template": {"metadata": {"annotations": {"test/rolled": "yes"}}}}}
        site.server.request("PATCH", path, body=change, content_type=MERGE)

    in_phase(site, PlanPhase.EVICTING, roll)

    assert process.attempt().outcome == "Aborted"
    assert "pod3" in site.plan().reason
    released(site)


@pytest.mark.slow
def test_workload_that_is_scaled_away_completes_the_plan() -> None:
    site = paper()
    process = started(site)

    def scale() -> None:
        site.server.request(
            "PATCH", "/apis/apps/v1/namespaces/default/deployments/pod3",
            body={"spec": {"replicas": 0}}, content_type=MERGE,
        )  # fmt: skip

    in_phase(site, PlanPhase.INSTALLING, lambda: setattr(site.scheduler, "paused", True))
    in_phase(site, PlanPhase.EVICTING, scale)
    site.clock.call_after(20, lambda: setattr(site.scheduler, "paused", False))

    assert process.attempt().outcome == "Completed"
    released(site)


def test_node_that_vanishes_aborts() -> None:
    site = paper()
    process = started(site)
    in_phase(site, PlanPhase.EVICTING, lambda: site.server.remove("nodes", "n2"))

    assert process.attempt().outcome == "Aborted"
    assert "n2" in site.plan().reason
    released(site)


@pytest.mark.slow
def test_eviction_whose_pod_was_read_slowly_is_asked_for_again() -> None:
    site = paper()
    process = started(site)
    site.server.faults.add(Delayed(3.0), method="GET", path="*/pods/pod3-0")

    result = process.attempt()

    assert (result.outcome, site.evictions()) == ("Completed", ["pod3-0"])


def test_plan_that_is_overtaken_while_it_waits_for_a_budget_evicts_nobody_more() -> None:
    site = two_victims()
    process = started(site)

    def close() -> None:
        site.server.put(raw_pdb("guard", app=other(site), allowed=0, spec={"minAvailable": 1}))
        site.clock.call_after(0.5, roll_out)
        site.clock.call_after(1.5, lambda: site.server.remove("poddisruptionbudgets", "guard"))

    def roll_out() -> None:
        path = "/apis/apps/v1/namespaces/default/deployments/big"
        revision = {"metadata": {"annotations": {"deployment.kubernetes.io/revision": "2"}}}
        site.server.request("PATCH", path, body=revision, content_type=MERGE)

    site.server.faults.add(Before(lambda: None), method="POST", path="*/evictionrecords")
    site.server.faults.add(After(close), method="POST", path="*/evictionrecords")

    result = process.attempt()

    assert result.outcome == "Aborted"
    assert "is being rolled out" in result.detail
    assert (len(site.evictions()), len(site.witness.evicted)) == (2, 1)
    released(site)
