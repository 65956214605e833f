"""Callers that a refusal would harm: those that are no drain, limit themselves, or do not retry."""

from collections import defaultdict
from dataclasses import replace

import pytest

from simulator.cluster import node
from simulator.kube.writes import is_ready
from simulator.webhooks import SimulatedWebhook
from webhook.drains.evictions import EvictionReviewer
from webhook.routes import DRAINS

VPA = "system:serviceaccount:kube-system:vpa-updater"


@pytest.mark.parametrize(
    ("user", "cordoned_by", "drains", "held"),
    [
        ("tool", None, {}, False),
        ("tool", None, {"heldCallers": ["to*"]}, True),
        ("tool", "tool", {}, True),
        ("tool", "tool", {"heldCallers": ["*"], "exemptCallers": ["tool"]}, False),
        (VPA, "kubectl", {}, False),
        ("admin", "OpenAPI-Generator", {}, False),
        ("admin", "OpenAPI-Generator", {"patientCallers": ["admin"]}, True),
    ],
)
def test_who_is_held_before_the_watch_shows_the_cordon(new_site, user, cordoned_by, drains, held):
    site = new_site(drains=drains).add().start(leader=False)
    if cordoned_by:
        site.cordon(by=cordoned_by)
    assert bool(site.refusal(site.names()[0], user)) == held


def run_playbook(site, on, **body):
    """Evict a node's pods in turn, and return the first refusal."""
    return next(filter(None, (site.refusal(name, "admin", **body) for name in site.names(on=on))), "")


@pytest.mark.slow
@pytest.mark.parametrize(
    ("manager", "apart"), [("tool", 5), ("tool", 60), ("tool", 120), ("kubectl", 25), ("kubectl", 120)]
)
def test_a_drainer_that_stops_at_a_refusal_fails_once(new_site, manager, apart):
    site = new_site().add("a").add("b").add("c").add("d").start()
    site.cordon(by=manager)
    assert 'set drains.exemptCallers: ["admin"]' in run_playbook(site, "n1")
    site.run(apart)
    assert not run_playbook(site, "n1")
    site.server.put(node("n3"))
    site.run(15)
    site.cordon("n2", by=manager)
    assert bool(run_playbook(site, "n2")) == (manager == "kubectl")  # whose user may next run the real kubectl


@pytest.mark.slow
@pytest.mark.parametrize(
    ("options", "apart", "held"),
    [(None, 5, False), (None, 15, False), ({"gracePeriodSeconds": 60}, 5, False), ({}, 5, True), ({}, 25, False)],
)
def test_a_playbooks_rerun_is_told_from_kubectl_with_a_pod_selector(new_site, options, apart, held):
    site = new_site().add("a").add("b").add("c").start()
    site.cordon(by="kubectl")
    assert run_playbook(site, "n1", deleteOptions=options)
    site.run(apart)
    assert bool(run_playbook(site, "n1", deleteOptions=options)) == held


@pytest.mark.slow
def test_ansible_is_refused_no_longer_than_by_the_pdb(new_site):
    site = new_site().add(replicas=2, pdb={"minAvailable": 1}).start()
    site.cordon(by="OpenAPI-Generator")
    first, second = site.names()
    assert not site.refusal(first, "admin")
    site.run(1)
    assert site.refusal(second, "admin")
    site.run(12)
    assert not site.refusal(second, "admin")
    assert not site.gaps


@pytest.mark.slow
@pytest.mark.parametrize("pdb_had_refused", [False, True])
def test_a_pod_under_a_pdb_was_left_alone_if_it_could_have_gone(new_site, pdb_had_refused):
    site = new_site().add("a").add("b", replicas=2, pdb={"maxUnavailable": 1}).start(leader=False)
    site.cordon()
    held, other, _ = site.names()
    if pdb_had_refused:
        assert not site.refusal(other, VPA)
    assert site.refusal(held, "admin")
    site.run(15)
    assert bool(site.refusal(held, "admin")) == pdb_had_refused


def test_a_playbook_that_goes_on_to_its_next_host_fails_once(new_site):
    site = new_site()
    site.server.put(node("n0"))
    site.add("a").add("b").add("c").add("d").start(leader=False)
    site.cordon("n0")
    assert run_playbook(site, "n0")
    site.run(3)
    site.cordon()
    assert site.names(on="n1")
    assert not run_playbook(site, "n1")


@pytest.mark.slow
def test_an_unknown_drainer_that_asks_for_all_pods_has_no_gap(new_site):
    site = new_site().add("a").add("b").add("c", replicas=2).start()
    site.cordon()
    for name in site.names():  # slowly, as under a rate limit
        assert site.refusal(name, "admin")
        site.run(3)
    drain = site.drain(manager="tool")
    site.run(50)
    assert drain.took
    assert not site.gaps


@pytest.mark.slow
def test_the_holds_of_a_drainer_with_two_workers_do_not_add_up(new_site):
    site = new_site().add("a").add("b").add("c").add("d").add("e").start()
    site.cordon()
    for _ in range(12):
        for name in site.names(on="n1")[:2]:
            site.refusal(name, "tool")
        site.run(5)
    assert not site.names(on="n1")
    assert set(site.gaps) == {"c", "d", "e"}


def resize(site, old):
    """Evict as VPA does: it keeps half of a ReplicaSet, and takes the size of another controller for 0."""
    groups = defaultdict(list)
    for pod in site.pods():
        groups[next(one["kind"] for one in pod["metadata"]["ownerReferences"] if one.get("controller"))].append(pod)
    for kind, pods in groups.items():
        spare = sum(map(is_ready, pods)) - 2 * (kind == "ReplicaSet")
        for name in (pod["metadata"]["name"] for pod in pods):
            spare -= spare > 0 and name in old and not site.refusal(name, VPA)


@pytest.mark.slow
@pytest.mark.parametrize(("leader_dies", "left"), [(False, 2), (True, 4)])
def test_a_deadline_releases_no_more_than_the_caller_would_have_taken(new_site, leader_dies, left):
    site = new_site(start_after=900, drains={"heldCallers": ["*"], "fullCapacity": True, "deadline": "20s"})
    old = site.add(replicas=4).start().names()
    resize(site, old)
    site.run(10)
    assert len(site.detached()) == 4
    if leader_dies:
        site.kill_leader()
    for _ in range(8):
        resize(site, old)
        site.run(10)
    assert sum(map(is_ready, site.pods())) == left


@pytest.mark.slow
@pytest.mark.parametrize(("leader_dies", "took"), [(False, 30), (True, 40)])
def test_an_unknown_drainer_gets_all_replicas_soon_after_the_deadline(new_site, leader_dies, took):
    site = new_site(start_after=900, drains={"deadline": "20s"}).add(replicas=3).start()
    drain = site.drain(manager="tool")
    site.run(5)
    if leader_dies:
        site.kill_leader()
    site.run(40)
    assert 20 < drain.took <= took


@pytest.mark.slow
def test_kured_is_still_held_after_it_has_skipped_a_pod_and_was_stopped(new_site):
    site, kured = new_site().add("a").add("b").start(), "system:serviceaccount:kube-system:kured"
    a, b = site.names()
    site.cordon(by="kured")
    for name, then in ((a, 5), (a, 100), (b, 0)):
        assert site.refusal(name, kured)
        site.run(then)


def test_only_the_services_reviewer_defers_an_answer_that_needs_the_api(new_site):
    site = new_site().add().start(leader=False)
    request = {"namespace": "default", "name": site.names()[0], "userInfo": {"username": "tool"}}
    plain = SimulatedWebhook(site.server, site.policy, route=replace(DRAINS, reviewer=EvictionReviewer))
    assert plain.reviewer.review(request) == site.cluster.admission[0].reviewer.review(request)() == {"allowed": True}
