"""A hold only ever delays: deadlines, cancelled drains, pauses and failures."""

import math

import pytest

from simulator.cluster import deployment
from simulator.kube.faults import Fail
from simulator.kube.objects import Failure, too_many_requests
from simulator.services import OWN
from tests.descheduler.surging import PROBE

NEVER = 1000.0  # seconds until a pod is Ready
SHORT = {"deadline": "20s", "longDeadline": "40s"}
KARPENTER = {"taint": "karpenter.sh/disrupted", "user": "system:serviceaccount:kube-system:karpenter"}


@pytest.mark.slow
@pytest.mark.parametrize(
    ("how", "labels", "deadline"),
    [
        ({}, {}, 40),
        (KARPENTER, {}, 40),
        (KARPENTER, {"karpenter.sh/capacity-type": "spot"}, 20),
        ({"user": "aksService", "manager": "upgrader"}, {}, 40),
        ({"user": "aksService", "taint": "ToBeDeletedByClusterAutoscaler"}, {}, 20),
        ({"user": "system:serviceaccount:ops:kured", "manager": "kured"}, {}, 20),
        ({"user": "system:serviceaccount:ops:reaper"}, {}, 20),
    ],
)
def test_the_deadline_fits_the_drainer(new_site, how, labels, deadline):
    site = new_site(start_after=NEVER, drains=SHORT).add().start()
    site.edit("nodes", "n1", {"metadata": {"labels": labels}})
    drain = site.drain(**how)
    site.run(deadline + 8)
    assert deadline <= drain.took <= deadline + 5
    assert site.hold().cause == "deadline"
    assert site.names() == [site.hold().replacement]  # it keeps its head start


def test_the_deadline_outlives_every_replica_and_needs_no_leader(new_site):
    site = new_site().add().start(leader=False)
    drain = site.drain()
    for _ in range(5):
        site.run(20)
        site.kill_webhooks()
        site.start_webhooks()
    assert 90 <= drain.took <= 95


@pytest.mark.slow
def test_after_the_deadline_a_pdb_protects_the_pod_and_no_surge_begins_again(new_site):
    site = new_site(start_after=NEVER, drains=SHORT).add(pdb={"minAvailable": 1}).start()
    before, drain = site.names(), site.drain()
    site.run(95)
    patches = len(site.server.calls.of("patch", "pods"))
    site.run(100)
    assert "disruption budget" in drain.refusals[-1]
    assert (site.names(), site.detached(), site.gaps) == (before, [], {})
    assert len(site.server.calls.of("patch", "pods")) == patches


@pytest.mark.slow
@pytest.mark.parametrize("how", [{}, KARPENTER], ids=["kubectl", "karpenter"])
def test_a_drain_that_is_stopped_and_uncordoned_leaves_nothing_behind(new_site, how):
    site = new_site().add("a").add("b", replicas=3).start()

    def marks():
        return [[pod["metadata"].get(key) or None for key in ("uid", "labels", "annotations")] for pod in site.pods()]

    before = marks()
    drain = site.drain(**how)
    site.run(2)
    drain.uncordon()
    vetoes = ["karpenter.sh/do-not-disrupt" in pod["metadata"]["annotations"] for pod in site.detached()]
    assert vetoes == [bool(how)] * 4
    site.run(110 if how else 70)  # under the veto, silence means nothing
    assert marks() == before
    assert not site.gaps
    assert {hold.phase for hold in site.holds()} == {"Cancelled"}


@pytest.mark.parametrize("pdb", [None, {"minAvailable": 1}])
@pytest.mark.parametrize("start", [10, 100])
def test_the_move_is_finished_for_a_caller_that_has_gone_silent(new_site, start, pdb):
    site = new_site(start_after=start).add(pdb=pdb).start()
    drain = site.drain(timeout=1)
    site.run(start + 5)
    assert (drain.took, site.names(on="n1"), site.detached(), site.gaps) == (None, [], [], {})
    assert (site.hold().outcome, site.hold().gap) == ("replaced", 0)


@pytest.mark.parametrize(("options", "grace"), [({}, 30), ({"gracePeriodSeconds": 600}, 600)])
def test_the_pod_gets_the_longest_grace_period_that_was_asked_for(new_site, options, grace):
    site = new_site().add().start()
    site.cordon(by="kubectl")
    (name,) = site.names()
    assert site.refusal(name, "eks:node-manager", deleteOptions={"gracePeriodSeconds": 1})
    site.run(2)
    assert site.refusal(name, "eks:node-manager", deleteOptions=options)
    site.run(12)
    assert site.server.find("pods", name, "default")["metadata"]["deletionGracePeriodSeconds"] == grace


@pytest.mark.parametrize(
    ("containers", "waits"),
    [([{}], True), ([{}, PROBE], True), ([PROBE, {"ports": [{"containerPort": 80}]}], True), ([PROBE, {}], False)],
    ids=["no probe", "only the sidecar's", "a port without one", "a silent sidecar"],
)
def test_a_pod_that_may_serve_without_a_probe_waits_for_ready_for(new_site, containers, waits):
    site = new_site(eviction={"surge": {"withoutProbe": True}})
    raw = deployment("web", namespace="default", replicas=1, cores=0.1)
    spec = raw["spec"]["template"]["spec"]
    spec["containers"] = [spec["containers"][0] | one | {"name": f"c{at}"} for at, one in enumerate(containers)]
    site.server.put(raw)
    drain = site.start().drain()
    site.run(50)
    assert 10 <= drain.took - 30 * waits <= 15


@pytest.mark.parametrize("stop", ["pause", "uncordon"])
def test_bayplan_evicts_nothing_once_it_is_paused_or_the_node_is_open(new_site, stop):
    site = new_site().add().start()
    before, drain = site.names(), site.drain(timeout=1)
    site.run(5)
    site.pause() if stop == "pause" else drain.uncordon()
    site.run(60)
    assert (site.names(), site.detached(), site.gaps) == (before, [], {})


@pytest.mark.slow
def test_a_move_that_bayplan_may_not_finish_is_rolled_back(new_site):
    site = new_site(drains=SHORT)
    site.may_evict = False
    site.add().start().drain(timeout=1)
    site.run(120)
    assert (len(site.pods()), site.detached(), site.gaps) == (1, [], {})


@pytest.mark.parametrize("after", [20, 46, 48, 70])
def test_a_drain_that_is_started_again_has_no_gap(new_site, after):
    site = new_site().add().start()
    site.drain(timeout=1)
    site.run(after)
    drain = site.drain()
    site.run(60)
    assert drain.took is not None
    assert not site.gaps


@pytest.mark.slow
def test_a_caller_that_retries_once_a_minute_has_no_gap(new_site):
    site = new_site(start_after=50).add().start()
    drain = site.drain(user="eks:node-manager", retry_every=60)
    site.run(121)
    assert (drain.took, site.gaps) == (60, {})


@pytest.mark.slow
def test_a_script_of_short_drains_gets_the_pod_in_the_end(new_site):
    site = new_site(start_after=NEVER, drains=SHORT).add().start()
    assert site.drain(timeout=1).took is None
    site.run(100)
    assert (site.detached(), site.gaps, site.hold().outcome) == ([], {}, "deadline")
    assert site.drain(timeout=1).took == 0


@pytest.mark.slow
def test_a_caller_whose_many_pods_share_a_rate_limit_is_not_taken_to_have_stopped(new_site, monkeypatch):
    monkeypatch.setattr("policies.drains.deadlines._PODS_PER_ROUND", 3)
    site = new_site().add(replicas=3).start()
    drain = site.drain(retry_every=48)
    site.run(49)
    assert (drain.took, site.gaps) == (48, {})


@pytest.mark.slow
def test_a_pause_lets_everything_pass_and_undoes_what_a_pdb_keeps(new_site):
    site = new_site(start_after=NEVER).add("a").add("b", pdb={"minAvailable": 1}).start()
    drain = site.drain()
    site.run(2)
    site.pause()
    site.run(5)
    assert [name[0] for _, name in drain.left] == ["b"]
    site.run(50)
    assert not site.detached()
    assert set(site.gaps) == {"a"}


def test_a_hold_that_cannot_be_written_soon_passes(new_site):
    site = new_site().add().start()
    site.server.faults.add(Fail(too_many_requests()), user="webhook-*", path="*/evictionholds", times=math.inf)
    drain = site.drain()
    site.run(30)
    assert drain.took <= 25


def test_the_webhook_lets_a_replaced_pod_go_without_a_leader(new_site):
    site = new_site().add().start()
    drain = site.drain()
    site.run(1)
    site.kill_leader()
    site.run(50)
    assert drain.took
    assert not site.gaps


@pytest.mark.parametrize("throttled", [True, False])
@pytest.mark.parametrize("installed", [True, False])
def test_a_leader_that_stops_leaves_its_surges_only_to_a_successor(new_site, installed, throttled):
    site = new_site().add().start()
    if installed:
        site.server.put(deployment("bayplan-descheduler", namespace=OWN, replicas=2, cores=0.1))
    site.drain()
    site.run(3)
    if throttled:
        site.server.faults.add(Fail(too_many_requests()), user="leader-*", path="*/namespaces", times=math.inf)
    site.cluster.descheduler.process.undo_unfinished()
    assert len(site.detached()) == installed


@pytest.mark.slow
@pytest.mark.parametrize("lost", ["hold", "setting"])
def test_a_pod_that_no_hold_accounts_for_is_given_back(new_site, lost):
    site = new_site().add().start()
    before = site.names()
    site.drain(timeout=1)
    site.run(3)
    site.kill_leader()
    if lost == "hold":
        site.server.request(
            "DELETE", f"/apis/bayplan.dev/v1alpha1/namespaces/{OWN}/evictionholds/{site.hold().pod_uid}"
        )
    else:
        site.set_policy(drains={"enabled": False})
    site.start_leader()
    site.run(60)
    assert (site.names(), site.detached(), site.gaps) == (before, [], {})


@pytest.mark.slow
def test_a_drain_that_hangs_is_freed_once_its_hold_can_be_written(new_site):
    site = new_site().add(pdb={"minAvailable": 1}).start()
    site.server.faults.add(Fail(too_many_requests()), user="webhook-*", path="*/evictionholds", times=math.inf)
    drain = site.drain()
    site.run(60)
    site.server.faults.clear()
    site.run(60)
    assert drain.took
    assert not site.gaps


def test_a_deadline_above_the_long_one_holds_for_every_drainer(new_site):
    site = new_site(drains={"deadline": "10m"}).add().start()
    site.drain()
    site.run(1)
    assert site.hold().deadline == site.hold().requested_at + 600


@pytest.mark.slow
def test_an_undo_that_has_lost_its_right_says_what_to_do(new_site):
    site = new_site().add().start()
    drain = site.drain()
    site.run(3)
    drain.uncordon()
    site.server.faults.add(Fail(Failure(403, "Forbidden", "no")), method="PATCH", path="*/pods/*", times=math.inf)
    site.run(50)
    (event,) = (one for one in site.server.all("events") if one["reason"] == "UndoWaiting")
    assert "run `bayplan give-back`" in event["message"]
