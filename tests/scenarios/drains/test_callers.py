"""Callers that a refusal would harm: those that are no drain, limit themselves, or do not retry."""

from collections import defaultdict

import pytest

from simulator.kube.writes import is_ready

VPA = "system:serviceaccount:kube-system:vpa-updater"
KURED = "system:serviceaccount:kube-system:kured"


@pytest.mark.parametrize(
    ("user", "cordoned_by", "drains", "held"),
    [
        ("tool", None, {}, False),
        ("tool", None, {"heldCallers": ["to*"]}, True),
        ("tool", "tool", {}, False),
        ("admin", "kubectl", {}, False),
        (KURED, "kured", {}, True),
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


@pytest.mark.parametrize(
    ("manager", "options"),
    [
        ("tool", None),
        ("tool", {}),
        ("kubectl", None),
        ("kubectl", {"gracePeriodSeconds": 60}),
        ("OpenAPI-Generator", {"gracePeriodSeconds": 60}),
    ],
)
def test_a_tool_that_is_not_known_to_wait_is_never_refused(new_site, caplog, manager, options):
    site = new_site().add("a").add("b").start()
    site.cordon(by=manager)
    with caplog.at_level("INFO"):
        assert not run_playbook(site, "n1", deleteOptions=options)
    site.run(2)
    assert (site.names(on="n1"), site.holds()) == ([], [])
    assert "by admin: the caller is not known to retry" in caplog.text


def test_a_pod_that_its_pdb_keeps_is_moved_for_a_script_that_asks_once(new_site):
    site = new_site().add(pdb={"minAvailable": 1}).start()
    site.cordon(by="script")
    assert "disruption budget" in run_playbook(site, "n1")
    site.run(15)
    assert (site.names(on="n1"), site.gaps, site.hold().outcome) == ([], {}, "replaced")


def test_a_script_gets_past_a_pdb_only_once_the_replacement_is_available(new_site):
    site = new_site().add(pdb={"minAvailable": 1}, patch={"spec": {"minReadySeconds": 30}}).start()
    drain = site.drain(manager="script")
    site.run(50)
    assert 40 <= drain.took <= 45


@pytest.mark.slow
def test_the_delays_of_a_patient_caller_that_takes_one_pod_after_another_do_not_add_up(new_site):
    site = new_site(drains={"deadline": "25s", "longDeadline": "25s"}).add("a").add("b").add("c").add("d").start()
    site.cordon(by="upgrader")
    for _ in range(50):
        for name in site.names(on="n1")[:1]:
            site.refusal(name, "eks:node-manager")
        site.run(1)
    assert (site.names(on="n1"), set(site.gaps)) == ([], {"d"})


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
@pytest.mark.parametrize("leader_dies", [False, True])
def test_kured_gets_all_replicas_at_the_deadline(new_site, leader_dies):
    site = new_site(start_after=900, drains={"deadline": "20s"}).add(replicas=3).start()
    drain = site.drain(manager="kured", user=KURED)
    site.run(5)
    if leader_dies:
        site.kill_leader()
    site.run(40)
    assert 20 <= drain.took <= 25


def test_the_reviewer_defers_an_answer_that_needs_the_api(new_site):
    site = new_site().add().start(leader=False)
    request = {"namespace": "default", "name": site.names()[0], "userInfo": {"username": "tool"}}
    assert site.cluster.admission[0].reviewer.review(request)() == {"allowed": True}
