"""Surges of workloads that are scaled, edited, autoscaled or Ready only as the leader."""

import math

import pytest

from descheduler.reporting.decisions import DecisionKind
from descheduler.reporting.reporter import last_run
from policies.values.surges import DETACHED, SURGE
from policies.values.workload_kinds import DEPLOYMENT
from simulator.controllers.standard import Kubelets
from simulator.controllers.workloads import DEPLOYMENTS
from simulator.kube.faults import Fail
from simulator.kube.writes import Failure
from tests.descheduler.moves.surge.steps import CHANGES, POD, autoscale, is_controlled, started
from tests.descheduler.surging import layout, names, pods, single, surge
from tests.simulator.controllers.binder import controllers_with_binder

DAY = 86_400


def edit(site, **spec):
    with site.server.writing() as writer:
        writer.patch(DEPLOYMENTS, ("default", "web"), {"spec": spec})


def start_no_more_pods(site):
    """Let new pods run, but never become Ready."""
    kubelets = Kubelets(start_after=2, gets_ready=lambda _: False)
    site.server.replace_controllers(*controllers_with_binder(site._place, kubelets=kubelets))


def later(site, seconds):
    """Return the decision of a new process, some time later."""
    site.clock.advance(seconds)
    (decision,) = site.process(f"at-{site.clock.now()}").run(after=30).decisions
    return decision


@pytest.mark.parametrize(
    ("spec", "left"),
    [({"revisionHistoryLimit": 3}, 2), ({"replicas": 3}, 3), ({"replicas": 6}, 6), ({"replicas": 1}, 1)],
)
def test_surge_survives_a_change_that_does_not_matter(spec, left):
    site, process = started(replicas=2)
    process.run(after=5)
    site.place = lambda _: None  # added replicas find no node

    edit(site, **spec)
    for after in (5, 30):
        process.run(after=after)

    assert (surge(site)["phase"], len(pods(site)), names(site, "n1")) == ("Done", left, set())
    assert [one["landing"] for one in site.records().values()] == ["ScaledDown" if left == 1 else "Moved"]


@pytest.mark.parametrize(
    ("spec", "why"),
    [
        ({"template": {"metadata": {"labels": {"release": "2"}}}}, "was rolled out"),
        ({"replicas": 0}, "was scaled to zero"),
        ({"strategy": {"type": "Recreate"}}, "has the strategy Recreate"),
    ],
)
def test_change_that_matters_undoes_it(spec, why):
    site, process = started()

    edit(site, **spec)
    process.run(after=1)

    assert (surge(site)["phase"], surge(site)["message"].partition(";")[0]) == (
        "Undone",
        f"Deployment default/web {why}",
    )


@pytest.mark.slow
@pytest.mark.parametrize(("replicas", "kind"), [(3, DecisionKind.EVICTED), (1, DecisionKind.SURGING)])
def test_after_two_interrupted_surges_a_plain_eviction_is_preferred(replicas, kind):
    site = single(replicas=replicas)
    process = site.process()
    for _ in range(2):
        assert process.run(after=700).decisions[0].kind is DecisionKind.SURGING
        edit(site, paused=True)
        process.run(after=1)
        edit(site, paused=False)

    assert process.run(after=700).decisions[0].kind is kind


@pytest.mark.parametrize(
    ("replicas", "autoscaler", "surges"),
    [
        (3, {}, False),
        (3, {"use": None}, False),
        (3, {"use": 60}, True),
        (3, {"most": 3}, True),
        (3, {"resource": "cpu"}, True),
        (2, {}, True),
    ],
)
def test_plain_eviction_is_preferred_where_an_autoscaler_would_keep_the_extra_pod(replicas, autoscaler, surges):
    site = single(replicas=replicas)
    autoscale(site, **autoscaler)

    (decision,) = site.process().run().decisions

    assert decision.kind is (DecisionKind.SURGING if surges else DecisionKind.EVICTED)
    assert ("HorizontalPodAutoscaler web" in decision.reason) is not surges


@pytest.mark.parametrize(("replicas", "rise", "phase"), [(2, 1, "Done"), (1, 1, "Detached"), (2, 3, "Detached")])
def test_rise_cuts_the_wait_short_if_the_extra_pod_may_be_the_cause_and_two_pods_serve(replicas, rise, phase):
    site, process = started(replicas=replicas)
    process.run(after=5)

    edit(site, replicas=replicas + rise)
    process.run(after=5)

    assert surge(site)["phase"] == phase


def test_workload_that_keeps_growing_is_given_back_and_does_not_surge_again():
    site = single(minReadyReplicas=5)
    process = site.process()
    start_no_more_pods(site)
    process.run()
    for replicas in (2, 3):
        edit(site, replicas=replicas)
        process.run(after=5)
    undone = surge(site)

    messages = [later(site, 10 * DAY).message for _ in range(2)]  # the first run tidies the records
    site.edit("deployments", "web", {"metadata": {"annotations": {SURGE: "true"}}})

    assert (undone["phase"], undone["added"]) == ("Undone", 2)
    assert all("gained 2 replicas during its last surge" in message for message in messages)
    assert "gained" not in later(site, 60).message


@pytest.mark.slow
def test_program_that_is_ready_only_as_the_leader_is_named_and_tried_ever_more_rarely():
    site = single(maxFailedWorkloads=0)
    start_no_more_pods(site)
    refusals = []
    for wait in (3600, DAY, 7 * DAY):
        assert later(site, 600).kind is DecisionKind.SURGING
        refusals += [later(site, 700), later(site, wait - 500)]

    assert {one.check for one in refusals} == {"ready-floor"}
    assert all("seems to be Ready only as the leader" in one.message for one in refusals)
    assert layout(site) == ["n1"]


def test_the_deployment_controls_the_pod_and_a_cordon_undoes_nothing():
    site = single()
    process = site.process()
    process.run()
    CHANGES["cordoned"](site)
    process.run(after=1)
    detached = pods(site)[0]["metadata"]

    CHANGES["paused"](site)
    process.run(after=1)

    assert [one["kind"] for one in detached["ownerReferences"] if one["controller"]] == ["Deployment"]
    assert (DEPLOYMENT.mark in detached["labels"], DETACHED in detached["labels"]) == (True, False)
    assert (layout(site), is_controlled(pods(site)[0]), len(pods(site)[0]["metadata"]["ownerReferences"])) == (
        ["n1"],
        True,
        1,
    )


def test_observing_announces_no_surge_that_admission_would_refuse():
    site = single(enforce=[])
    site.server.faults.add(Fail(Failure(403, "Forbidden", "no")), method="PATCH", path=POD, times=math.inf)

    (decision,) = (result := site.process().run()).decisions

    assert last_run(result)["decisions"][0]["patchCause"] == "patch-failed"
    assert ("a dry run of the patch failed: 403" in decision.message, site.records()) == (True, {})
