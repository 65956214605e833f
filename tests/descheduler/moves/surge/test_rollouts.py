"""Surges of an Argo Rollout in the simulator, which runs its ReplicaSet but not its own controller."""

import pytest

from descheduler.reporting.decisions import DecisionKind
from evaluation.rbac import Rights
from policies.values.pods import NO_EVICT
from policies.values.surges import SURGE
from simulator.cluster import deployment
from simulator.kube.encoding import manifest
from simulator.kube.objects import kind_named, merged
from tests.descheduler.site import Site, policy
from tests.descheduler.surging import PROBE, as_rollout, layout, pods, surge, surge_rights

ON = {"enabled": True, "argoRollouts": True}
THEN = "2020-01-01T00:00:00Z"


def rollout(changes=None, *, settings=ON):
    """Return a cluster in which the only pod of a Rollout overloads n1."""
    site = Site(policy=policy(surge=settings), demands={"web": 1.5}, others={"n1": 3.1, "rest": -3.0})
    site.rights, nodes = surge_rights(), ["n1"]
    site.place = lambda _: nodes.pop() if nodes else "n2"
    raw = deployment("web", namespace="default", replicas=1, cores=0.1)
    raw["spec"]["template"]["spec"]["schedulerName"] = "bayplan-scheduler"
    raw["spec"]["template"]["spec"]["containers"][0] |= PROBE
    own, replica_set = as_rollout(raw)
    site.server.put(merged(own, changes or {}), replica_set)
    site.clock.advance(3600)
    return site


def canary(**settings):
    return {"spec": {"strategy": {"canary": settings}}}


def why_it_stays(site):
    (decision,) = site.process().run().decisions
    assert (layout(site), site.records()) == (["n1"], {})
    return decision.message


def add_budget(site, app="web", **budget):
    spec = {"selector": {"matchLabels": {"app": app}}, **budget}
    site.server.put(manifest("poddisruptionbudgets", namespace="default", name=app) | {"spec": spec})
    return site


def test_a_plain_canary_surges():
    site = add_budget(rollout({"spec": {"restartAt": THEN}, "status": {"restartedAt": THEN}}), minAvailable=1)
    process = add_budget(site, "other", maxUnavailable=1).process()

    assert [one.kind for one in process.run().decisions] == [DecisionKind.SURGING]
    process.run(after=5)
    assert layout(site) == ["n1 detached", "n2"]
    process.run(after=30)

    assert (surge(site)["phase"], layout(site)) == ("Done", ["n2"])


@pytest.mark.parametrize(
    ("changes", "why"),
    [
        ({"spec": {"strategy": {"canary": None, "blueGreen": {"activeService": "web"}}}}, "not a plain canary"),
        (canary(stableService="web"), "not a plain canary"),
        (canary(trafficRouting={"istio": {}}), "not a plain canary"),
        (canary(antiAffinity={}), "not a plain canary"),
        ({"spec": {"workloadRef": {"name": "web"}}}, "not a plain canary"),
        (canary(maxSurge=0), "has maxSurge 0"),
        (canary(maxSurge="many"), "rollouts could not be read"),
        ({"spec": {"paused": True}}, "is paused"),
        ({"spec": {"restartAt": THEN}}, "is to be restarted"),
        ({"status": {"currentPodHash": "aborted"}}, "has not been promoted"),
        ({"status": {"observedGeneration": "5f7b"}}, "not yet observed"),
        ({"metadata": {"annotations": {SURGE: "false"}}}, SURGE),
        ({"metadata": {"annotations": {NO_EVICT: "true"}}}, NO_EVICT),
    ],
)
@pytest.mark.expects_blind("expected a whole number, got 'many'")
def test_other_rollouts_stay(changes, why):
    assert why in why_it_stays(rollout(changes))


def test_the_policy_must_opt_in():
    assert "argoRollouts is false" in why_it_stays(rollout(settings={"enabled": True}))


@pytest.mark.expects_blind("rollouts is forbidden")
def test_the_right_to_list_them_is_needed():
    site = rollout()
    site.rights = Rights(tuple(one for one in site.rights.grants if "rollouts" not in one.resources))

    assert "rollouts could not be read" in why_it_stays(site)


def test_the_right_to_list_them_does_not_replace_the_admission_policy():
    site = rollout()
    site.server.remove("validatingadmissionpolicies", "bayplan-surge")

    assert "admission policy bayplan-surge is missing" in why_it_stays(site)


@pytest.mark.parametrize("budget", [{"maxUnavailable": 1}, {"minAvailable": "50%"}])
def test_a_pdb_that_goes_by_the_scale_forbids_it(budget):
    assert "replicas twice" in why_it_stays(add_budget(rollout(), **budget))


def test_cilium_forbids_it(monkeypatch):
    monkeypatch.setattr("descheduler.moves.surge.obstacles.runs_cilium", lambda _: True)

    assert "Cilium identity" in why_it_stays(rollout())


def add_service(site):
    with site.server.writing() as writer:
        writer.patch(kind_named("rollouts"), ("default", "web"), canary(stableService="web"))


def opt_out(site):
    site.policy = policy(surge={"enabled": True})


@pytest.mark.parametrize(("change", "why"), [(add_service, "not a plain canary"), (opt_out, "argoRollouts is false")])
def test_the_pod_gets_its_own_hash_back(change, why):
    site = rollout()
    (before,) = pods(site)
    process = site.process()
    process.run()

    change(site)
    process.run(after=5)

    assert (surge(site)["phase"], layout(site)) == ("Undone", ["n1"])
    assert why in surge(site)["message"]
    assert pods(site)[0]["metadata"]["labels"] == before["metadata"]["labels"]
