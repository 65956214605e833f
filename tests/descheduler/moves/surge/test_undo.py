"""Surges that are undone after their replacement is Ready, while two siblings share a node."""

import math

import pytest

from descheduler.moves.surge import patches
from policies.surge.state_machine import in_phase
from policies.values.pods import NO_EVICT
from policies.values.surges import DELETION_COST, LOWEST_COST, Cause
from simulator.kube.faults import Before, Fail
from simulator.kube.rbac import Rights
from simulator.kube.writes import Failure
from sources.kube.api import Forbidden
from tests.descheduler.moves.surge.steps import CHANGES, POD, is_controlled, started, undoer, unready
from tests.descheduler.site import OWN
from tests.descheduler.surging import extend_fence, layout, names, pods, single, surge
from tests.raw import raw_pdb


@pytest.fixture
def basic_fence(monkeypatch):
    """The simulated API server has no admission policies."""

    def deny(*_):
        raise Forbidden(403, message="Bayplan may change only the annotations …")

    monkeypatch.setattr(patches, "cheapen", deny)


def landed(replicas=3):
    """Return the site, its process, the names of the pods from before the surge, and that of the Ready replacement."""
    site, process = started(replicas=replicas)
    process.run(after=10)
    (new,) = names(site, "n2")
    return site, process, names(site) - {new}, new


def annotate(site, node, key, value):
    site.edit("pods", min(names(site, node)), {"metadata": {"annotations": {key: str(value)}}})


def fail_probe(site, node):
    unready(site, site.server.find("pods", min(names(site, node))))


TRIGGERS = {
    "pause": lambda site, _: CHANGES["paused"](site),
    "veto": lambda site, _: annotate(site, "n1", NO_EVICT, "true"),
    "cordon": lambda site, _: CHANGES["cordoned"](site),
    "give-back": lambda site, process: undoer(site, process).give_back_all("asked"),
    "shutdown": lambda _, process: process.cycle.moves.give_back_all("shutting down"),
}


@pytest.mark.parametrize("trigger", TRIGGERS)
@pytest.mark.parametrize("basic", [False, True])
def test_only_the_replacement_goes(trigger, basic, request):
    if basic:
        request.getfixturevalue("basic_fence")
    site, process, before, new = landed()

    TRIGGERS[trigger](site, process)
    process.run(after=1)

    assert (names(site), surge(site)["phase"], site.evictions()) == (before, "Undone", [new] * basic)
    assert (f"the replacement {new} was evicted" in surge(site)["message"]) is basic


@pytest.mark.parametrize(
    ("disturb", "evicted"),
    [
        (lambda site: annotate(site, "rest", DELETION_COST, -100), False),
        (lambda site: annotate(site, "n1", DELETION_COST, -100), False),
        (lambda site: annotate(site, "n2", DELETION_COST, 100), False),
        (lambda site: annotate(site, "rest", DELETION_COST, LOWEST_COST), True),
        (lambda site: fail_probe(site, "rest"), True),
    ],
)
def test_replacement_is_evicted_only_where_no_deletion_cost_would_do(disturb, evicted):
    site, process, before, new = landed()

    disturb(site)
    CHANGES["paused"](site)
    process.run(after=1)

    assert (names(site), site.evictions()) == (before, [new] * evicted)


@pytest.mark.usefixtures("basic_fence")
def test_without_the_right_to_evict_the_pod_stays_detached_and_the_record_says_why():
    site = single(replicas=3)
    first = site.process()
    first.run()
    first.elector.release()
    site.rights = Rights(tuple(one for one in site.rights.grants if "pods/eviction" not in one.resources))
    CHANGES["observing"](site)
    process = site.process("b")

    for after in (10, 1000):
        process.run(after=after)

    assert (sorted(layout(site)), surge(site)["phase"]) == (["n1 detached", "n2", "rest", "rest"], "GivingBack")
    assert surge(site)["message"].count("the pod stays detached: its ReplicaSet might delete web-") == 1
    assert site.evictions() == []


@pytest.mark.usefixtures("basic_fence")
@pytest.mark.parametrize("retired", [False, True])
def test_pod_that_a_fence_keeps_detached_goes_back_as_soon_as_that_is_safe(retired):
    site, process, before, new = landed()
    refusal = Fail(Failure(403, "Forbidden", "ValidatingAdmissionPolicy 'bayplan-reach' denied request"))
    site.server.faults.add(refusal, method="POST", path="*/eviction", times=math.inf)
    CHANGES["observing"](site)
    for after in (1, 1000):
        process.run(after=after)
    assert names(site) == before | {new}

    if retired:  # as at the end of a rollout
        (replica_set,) = site.server.all("replicasets")
        site.edit("deployments", "web", {"spec": {"replicas": 0}})
        site.edit("replicasets", replica_set["metadata"]["name"], {"spec": {"replicas": 0}})
    else:
        annotate(site, "n2", DELETION_COST, -1)
    process.run(after=60)

    assert names(site) == (set() if retired else before)
    assert all(map(is_controlled, pods(site)))


@pytest.mark.usefixtures("basic_fence")
def test_move_that_could_not_be_undone_is_finished_after_the_pause():
    site, process, *_ = landed()
    acting = site.policy
    site.server.put(raw_pdb(allowed=None, spec={"minAvailable": 4}))
    CHANGES["paused"](site)
    process.run(after=40)
    paused = surge(site)

    site.policy = acting
    site.server.remove("poddisruptionbudgets", "web")
    process.run(after=5)

    assert "could not be evicted: 429 disruption budget" in paused["message"]
    assert (sorted(layout(site)), surge(site)["phase"]) == (["n2", "rest", "rest"], "Done")


def test_pause_removes_neither_an_unready_pod_nor_the_replacement_that_serves_for_it():
    site, process, *_ = landed(replicas=1)
    acting = site.policy

    fail_probe(site, "n1")
    CHANGES["paused"](site)
    process.run(after=40)
    paused = layout(site)
    site.policy = acting
    process.run(after=5)

    assert (paused, layout(site)) == (["n1 detached unready", "n2"], ["n2"])
    assert surge(site)["message"].startswith("the pod was evicted: it is not Ready, and web-")


@pytest.mark.usefixtures("basic_fence")
def test_replacement_is_not_evicted_while_a_call_for_the_old_pod_is_under_way():
    site, process, _, new = landed()
    site.server.faults.add(Before(lambda: TRIGGERS["give-back"](site, process)), method="POST", path="*/eviction")

    process.run(after=30)

    assert (sorted(layout(site)), new in site.evictions()) == (["n2", "rest", "rest"], False)


@pytest.mark.usefixtures("basic_fence")
def test_replacement_is_not_evicted_if_the_pod_could_not_be_given_back_anyway():
    site, process, *_ = landed()
    site.server.faults.add(Fail(Failure(403, "Forbidden", "denied")), method="PATCH", path=POD, times=math.inf)

    CHANGES["paused"](site)
    process.run(after=1)

    assert (len(pods(site)), site.evictions()) == (4, [])
    assert "the pod stays detached: a request was refused: 403" in surge(site)["message"]


def test_pod_without_a_record_costs_the_youngest_pod():
    site, process, before, _ = landed()
    (record,) = site.server.all("evictionrecords")

    site.server.remove("evictionrecords", record["metadata"]["name"], namespace=OWN)
    CHANGES["paused"](site)
    process.run(after=1)

    assert (names(site), all(map(is_controlled, pods(site)))) == (before, True)


@pytest.mark.parametrize("basic", [False, True])
def test_replacement_that_turns_ready_during_the_undo_costs_no_sibling(basic, request):
    if basic:
        request.getfixturevalue("basic_fence")
    site, process, before, new = landed()
    ready = site.server.find("pods", new)["status"]
    fail_probe(site, "n2")
    site.server.faults.add(Before(lambda: site.edit("pods", new, {"status": ready})), method="PATCH", path=POD)

    CHANGES["paused"](site)
    process.run(after=1)

    assert names(site) == before


@pytest.mark.parametrize(
    ("veto", "left", "phase"), [("false", ["n2"], "Abandoned"), ("true", ["n1 detached", "n2"], "GivingBack")]
)
def test_pod_whose_replica_set_a_rollout_deleted_is_not_left_without_an_owner(veto, left, phase):
    site = single(spec={"revisionHistoryLimit": 0})
    extend_fence(site)
    process = site.process()
    process.run()
    annotate(site, "n1", NO_EVICT, veto)

    site.edit("deployments", "web", {"spec": {"template": {"metadata": {"annotations": {"release": "2"}}}}})
    process.run(after=60)

    assert (sorted(layout(site)), surge(site)["phase"]) == (left, phase)
    assert all(pod["metadata"]["ownerReferences"] for pod in pods(site))


def test_victim_is_predicted_again_after_a_slow_call():
    site, process, before, _ = landed()

    def meanwhile():
        process.pause(4)
        fail_probe(site, "rest")

    site.server.faults.add(Before(meanwhile), method="PATCH", path=POD)
    CHANGES["paused"](site)
    process.run(after=1)

    assert names(site) == before


@pytest.mark.usefixtures("basic_fence")
def test_give_back_that_loses_a_race_for_the_record_still_undoes():
    site, process, before, _ = landed()
    (record,) = process.keeper.read().records
    process.keeper.update(in_phase(record, record.surge.phase, message="the leader was first"))

    undoer(site, process).give_back(record, Cause.HALTED, "asked")

    assert (names(site), surge(site)["phase"]) == (before, "Undone")


def test_replica_that_was_added_meanwhile_and_has_run_is_no_victim():
    site, process, _, new = landed()
    site.place = lambda _: "n3"
    site.edit("deployments", "web", {"spec": {"replicas": 5}})
    process.run(after=5)
    expected = names(site) - {new}

    fail_probe(site, "n3")
    CHANGES["paused"](site)
    process.run(after=1)

    assert names(site) == expected


@pytest.mark.slow
def test_overdue_undo_is_retried_rarely_and_ages_out_of_the_limits():
    site, process, *_ = landed(replicas=2)
    site.server.put(raw_pdb(allowed=None, spec={"minAvailable": 2}))
    fail_probe(site, "rest")

    for after in (700, 5, 5, 5, 5, 60):
        process.run(after=after)

    (record,) = process.keeper.read().records
    assert (record.surge.stalled, record.at, len(site.evictions())) == (True, record.surge.deadline, 3)


def test_pod_that_lost_its_reference_goes_back_to_the_replica_set_of_its_hash():
    """As after `kubectl delete replicaset --cascade=orphan`, when the Deployment makes the same ReplicaSet again."""
    site = extend_fence(single())
    process = site.process()
    process.run()
    old = pods(site)[0]["metadata"]

    site.edit("pods", old["name"], {"metadata": {"ownerReferences": old["ownerReferences"][1:]}})
    process.run(after=1)

    assert (layout(site), is_controlled(pods(site)[0]), site.evictions()) == (["n1"], True, [])


@pytest.mark.usefixtures("basic_fence")
def test_replacement_is_evicted_if_a_rollout_is_about_to_place_a_pod():
    site, process, before, new = landed(replicas=2)
    site.place = lambda _: None

    site.edit("deployments", "web", {"spec": {"template": {"metadata": {"annotations": {"release": "2"}}}}})
    CHANGES["paused"](site)
    process.run(after=1)

    assert (before <= names(site), site.evictions()) == (True, [new])


@pytest.mark.parametrize(("unavailable", "waits"), [("25%", True), (1, False)])
def test_undo_waits_while_a_rollout_lacks_a_pod_that_it_counted_on(unavailable, waits):
    site, process, *_ = landed(replicas=2)
    nodes = ["n3"]
    site.place = lambda _: nodes.pop() if nodes else None
    site.edit("deployments", "web", {"spec": {"template": {"metadata": {"annotations": {"release": "2"}}}}})
    site.clock.advance(15)
    site.server.remove("pods", min(names(site, "n3")))
    site.edit("deployments", "web", {"spec": {"strategy": {"rollingUpdate": {"maxUnavailable": unavailable}}}})

    CHANGES["paused"](site)
    process.run(after=1)
    serving = [one for one in layout(site) if "unready" not in one]
    assert (len(serving), "its rollout needs 2 Ready pods" in surge(site)["message"]) == (1 + waits, waits)

    process.run(after=700)
    assert surge(site)["phase"] == "Undone"


def test_surge_whose_patch_a_siblings_successor_has_overtaken_costs_only_its_own_replacement(monkeypatch):
    site, before, detach = single(replicas=3), set(), patches.detach
    process = site.process()

    def held_up(*arguments, **how):
        if not how.get("dry_run"):
            site.server.remove("pods", min(names(site, "rest")))
            before.update(names(site))
            process.pause(4)
        return detach(*arguments, **how)

    monkeypatch.setattr(patches, "detach", held_up)
    process.run()
    CHANGES["paused"](site)
    process.run(after=15)

    assert (names(site), surge(site)["phase"]) == (before, "Undone")


@pytest.mark.usefixtures("basic_fence")
@pytest.mark.parametrize("turns_ready", [False, True])
def test_victim_is_predicted_again_after_a_remedy_that_failed(turns_ready):
    site, process, before, new = landed()
    ready = site.server.find("pods", new)["status"]
    fail_probe(site, "n2")
    if turns_ready:
        site.server.faults.add(Before(lambda: site.edit("pods", new, {"status": ready})), method="PATCH", path=POD)
    site.server.faults.add(Fail(Failure(500, "InternalError", "etcd is slow")), method="POST", path="*/eviction")

    CHANGES["paused"](site)
    process.run(after=1)

    assert names(site) == before
