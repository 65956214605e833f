"""Autoscalers do not count a held pod beside its replacement, and the pod still leaves."""

import pytest

from policies.values.drains import DAEMON_POD, UNCOUNTED
from policies.values.pods import DO_NOT_DISRUPT
from simulator.drains import SimulatedDrain
from sources.kube.decode.fields import unix_seconds_or_none

TAINT = "karpenter.sh/disrupted"


class Karpenter(SimulatedDrain):
    """Backs off as version 1.15 does, and does not ask for a pod while its veto lasts."""

    veto_ends = 0.0
    counted = 0  # how often it has looked at a pod whose veto had ended

    def _evict(self):
        super()._evict()
        self.retry_every = min(10.0, 2 * self.retry_every)

    def _call(self, namespace, name):
        (pod,) = (one for one in self.server.all("pods") if one["metadata"]["name"] == name)
        if veto := (pod["metadata"].get("annotations") or {}).get(DO_NOT_DISRUPT):
            self.veto_ends = unix_seconds_or_none(pod["status"]["startTime"]) + int(veto.removesuffix("s0ns"))
        if "deletionTimestamp" in pod["metadata"]:
            return True
        self.counted += bool(self.veto_ends and self.server.clock.now() >= self.veto_ends)
        return (not veto or self.server.clock.now() >= self.veto_ends) and super()._call(namespace, name)


def begin(site):
    return Karpenter(server=site.server, node="n1", taint=TAINT, retry_every=0.1)


@pytest.mark.slow
@pytest.mark.parametrize("start", [5, 58])
def test_bayplan_evicts_under_the_veto(new_site, start):
    site = new_site(start_after=start).add().start()
    drain = begin(site)
    site.run(start + 15)
    assert start <= drain.took <= start + 13
    assert drain.counted == 0
    assert not site.gaps
    assert (site.hold().outcome, site.hold().gap) == ("replaced", 0)


@pytest.mark.parametrize(
    ("own", "taint", "pdb", "surges"),
    [
        ("false", TAINT, None, False),
        ("1s", TAINT, None, False),
        ("false", TAINT, {"minAvailable": 1}, True),  # or the drain would never end
        ("false", None, None, True),
    ],
)
def test_karpenter_gets_no_second_copy_of_a_pod_that_cannot_take_the_veto(new_site, own, taint, pdb, surges):
    template = {"metadata": {"annotations": {DO_NOT_DISRUPT: own}}}
    site = new_site(start_after=5).add(pdb=pdb, patch={"spec": {"template": template}}).start()
    drain = site.drain(taint=taint)
    site.run(2)
    assert bool(site.detached()) == surges
    site.run(18)
    assert drain.took is not None


def test_a_pause_ends_the_veto(new_site):
    site = new_site(start_after=1000).add().start()
    drain = begin(site)
    site.run(25)
    site.pause()
    site.run(15)
    assert drain.took is not None


def test_without_a_leader_the_veto_ends_at_the_deadline_and_no_second_hold_begins(new_site):
    site = new_site(drains={"deadline": "60s", "longDeadline": "60s"}).add().start()
    drain = begin(site)
    site.run(2)
    site.kill_leader()
    site.run(70)
    assert 60 <= drain.took <= 70


@pytest.mark.slow
@pytest.mark.parametrize(
    ("pdb", "own", "held"),
    [
        (None, {}, {DAEMON_POD: "true", UNCOUNTED: "true"}),
        ({"maxUnavailable": 1}, {}, {DAEMON_POD: "true", UNCOUNTED: "true"}),
        (None, {DAEMON_POD: "false"}, {DAEMON_POD: "false"}),
    ],
)
def test_cluster_autoscaler_does_not_count_a_pod_while_it_is_held(new_site, pdb, own, held):
    site = new_site().add(pdb=pdb, patch={"spec": {"template": {"metadata": {"annotations": own}}}}).start()
    drain = site.drain(taint="ToBeDeletedByClusterAutoscaler")
    site.run(2)
    drain.uncordon()
    (pod,) = site.detached()
    assert {key: value for key, value in pod["metadata"]["annotations"].items() if "/move" not in key} == held
    site.run(55)
    (after,) = site.pods()
    assert (after["metadata"]["uid"], after["metadata"].get("annotations") or {}) == (pod["metadata"]["uid"], own)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("taint", "pdb", "pause", "fourth"),
    [
        (TAINT, None, 0, "cannot-surge"),
        (TAINT, None, 500, "replaced"),
        (TAINT, {"minAvailable": 1}, 0, "replaced"),
        (None, None, 0, "replaced"),
    ],
)
def test_a_workload_that_karpenter_keeps_moving_stops_surging(new_site, taint, pdb, pause, fourth):
    site = new_site(start_after=1, eviction={"readyFor": "1s"}).add(pdb=pdb).start(spare=("n2", "n3", "n4", "n5"))
    for _ in range(4):
        site.cluster.clock.advance(pause)
        site.run(3)
        site.drain(site.pods()[0]["spec"]["nodeName"], taint=taint)
        site.run(12)
    holds = sorted(site.holds(), key=lambda one: one.requested_at)
    assert [one.outcome for one in holds] == ["replaced", "replaced", "replaced", fourth]
