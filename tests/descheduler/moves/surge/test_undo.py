"""Surges that are undone after their replacement is Ready, while two siblings share a node."""

import math
from contextlib import suppress

import pytest

from descheduler.moves.surge import patches
from evaluation.rbac import Rights
from policies.surge.transitions import in_phase
from policies.values.pods import NO_EVICT
from policies.values.surges import DELETION_COST, DETACHED, Cause
from policies.values.workload_kinds import DEPLOYMENT
from simulator.kube.faults import Fail
from simulator.kube.objects import merged
from simulator.kube.writes import Failure
from sources.kube.api import Forbidden
from sources.kube.leases import RESERVATIONS
from tests.descheduler.moves.surge.steps import CHANGES, POD, is_controlled, started, undoer, unready
from tests.descheduler.site import EXTENDER, OWN, policy
from tests.descheduler.surging import layout, names, pods, single, surge
from tests.raw import raw_pdb
from tests.simulator.kube.faults import Before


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
    "give-back": lambda site, process: undoer(site, process).give_back_all("asked"),
    "shutdown": lambda _, process: process.cycle.moves.give_back_all("shutting down"),
}


@pytest.mark.parametrize("trigger", TRIGGERS)
def test_only_the_replacement_goes(trigger):
    site, process, before, new = landed()

    TRIGGERS[trigger](site, process)
    process.run(after=1)

    assert (names(site), surge(site)["phase"], site.evictions()) == (before, "Undone", [new])
    assert f"the replacement {new} was evicted" in surge(site)["message"]


@pytest.mark.parametrize(
    "disturb",
    [
        lambda site: annotate(site, "rest", DELETION_COST, -100),
        lambda site: annotate(site, "n1", DELETION_COST, -100),
        lambda site: annotate(site, "n2", DELETION_COST, 100),
        lambda site: fail_probe(site, "rest"),
    ],
)
def test_replacement_goes_although_the_replica_set_would_choose_another_pod(disturb):
    site, process, before, new = landed()

    disturb(site)
    CHANGES["paused"](site)
    process.run(after=1)

    assert (names(site), site.evictions()) == (before, [new])


def test_sibling_that_fails_its_probe_just_before_the_patch_stays():
    site, process, before, _ = landed()
    site.server.faults.add(Before(lambda: fail_probe(site, "rest")), method="POST", path="*/eviction")

    CHANGES["paused"](site)
    process.run(after=1)

    assert names(site) == before


def test_request_is_stored_before_the_eviction_and_withdrawn_after_the_patch():
    site, process, *_ = landed()
    seen = []
    site.server.faults.add(Before(lambda: seen.append(surge(site))), method="POST", path="*/eviction")

    CHANGES["paused"](site)
    process.run(after=1)

    (replica_set,) = site.server.all("replicasets")
    request = {
        "replicaSet": f"default/{replica_set['metadata']['name']}",
        "until": pytest.approx(site.clock.now() + 60, abs=1),
    }
    assert [(one["phase"], one["rollback"]) for one in seen] == [("GivingBack", request)]
    assert (surge(site)["phase"], surge(site).get("rollback")) == ("Undone", None)


def test_eviction_waits_briefly_for_a_replica_that_has_not_heard_of_the_rollback():
    site, process, before, _ = landed()
    lease = site.server.find("leases", EXTENDER, OWN)
    site.server.put(merged(lease, {"metadata": {"annotations": {RESERVATIONS: ""}}}))
    began = site.clock.now()

    undoer(site, process).give_back_all("asked")

    (call,) = site.server.calls.of("create", "pods/eviction")
    assert (call.at - began, names(site)) == (pytest.approx(2, abs=0.01), before)


def without_the_right_to_evict(*, replicas=3, after=10):
    """Return a site whose namespace has left `enforce` during a surge, its new process, and the earlier pods."""
    site, first = started(replicas=replicas)
    first.run(after=after)
    first.elector.release()
    site.rights = Rights(tuple(one for one in site.rights.grants if "pods/eviction" not in one.resources))
    CHANGES["observing"](site)
    return site, site.process("b"), names(site) - names(site, "n2")


@pytest.mark.parametrize(("replicas", "after"), [(3, 0), (1, 10), (3, 10)], ids=["starting", "no sibling", "Ready"])
def test_without_the_right_to_evict_a_pod_goes_back_if_no_sibling_is_at_risk(replicas, after):
    site, process, before = without_the_right_to_evict(replicas=replicas, after=after)

    process.run()

    assert (names(site), surge(site)["phase"], site.evictions()) == (before, "Undone", [])


def test_without_an_eviction_or_a_cost_the_record_says_why_and_no_sibling_goes(monkeypatch):
    site, process, before = without_the_right_to_evict()
    monkeypatch.setattr("descheduler.moves.surge.undo._cheapen", lambda *_: False)  # as under an older admission policy

    process.run(after=10)
    waiting = surge(site)
    process.run(after=1000)

    assert waiting["message"].count("the pod stays detached: the right to evict pods in default is missing") == 1
    assert (waiting.get("rollback"), site.evictions()) == (None, [])
    assert (surge(site)["phase"], len(pods(site))) == ("GivingBack", 4)
    assert before <= names(site)


def test_pod_that_an_admission_policy_keeps_detached_goes_back_once_its_replica_set_is_retired():
    site, process, before, new = landed()
    refusal = Fail(Failure(403, "Forbidden", "ValidatingAdmissionPolicy 'bayplan-reach' denied request"))
    site.server.faults.add(refusal, method="POST", path="*/eviction", times=math.inf)
    site.server.faults.add(refusal, method="PATCH", path=POD.replace("*", new), times=math.inf)
    CHANGES["observing"](site)
    process.run(after=1)
    assert names(site) == before | {new}

    site.edit("deployments", "web", {"spec": {"replicas": 0}})
    process.run(after=5)

    assert names(site) == set()


def test_replacement_with_a_veto_stays_and_the_old_pod_leaves_at_the_deadline():
    site, process, before, new = landed()
    annotate(site, "n2", NO_EVICT, "true")

    CHANGES["paused"](site)
    process.run(after=1)
    assert names(site) == before | {new}
    process.run(after=700)

    assert (sorted(layout(site)), new in names(site)) == (["n2", "rest", "rest"], True)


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

    assert "could not be removed: 429 disruption budget" in paused["message"]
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


def test_replacement_is_not_evicted_while_a_call_for_the_old_pod_is_under_way():
    site, process, _, new = landed()
    site.server.faults.add(Before(lambda: TRIGGERS["give-back"](site, process)), method="POST", path="*/eviction")

    process.run(after=30)

    assert (sorted(layout(site)), new in site.evictions()) == (["n2", "rest", "rest"], False)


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


def test_replacement_that_turns_ready_during_the_undo_costs_no_sibling():
    site, process, before, new = landed()
    ready = site.server.find("pods", new)["status"]
    fail_probe(site, "n2")
    site.server.faults.add(Before(lambda: site.edit("pods", new, {"status": ready})), method="PATCH", path=POD)

    CHANGES["paused"](site)
    process.run(after=1)

    assert names(site) == before


@pytest.mark.parametrize(("replicas", "left"), [(1, ["n2"]), (0, [])])
def test_pod_whose_replica_set_is_gone_is_deleted_despite_its_budget_and_its_veto(replicas, left):
    site, process = started(spec={"revisionHistoryLimit": 0})
    site.server.put(raw_pdb(allowed=None, spec={"minAvailable": 2}))
    annotate(site, "n1", NO_EVICT, "true")

    template = {"metadata": {"annotations": {"release": "2"}}}
    site.edit("deployments", "web", {"spec": {"replicas": replicas, "template": template}})
    process.run(after=60)

    assert (layout(site), surge(site)["message"]) == (left, "the pod was deleted: its ReplicaSet is gone")


@pytest.mark.parametrize("state", ["attached", "detached", "orphaned", "without an owner"])
def test_admission_lets_bayplan_delete_only_a_detached_pod_that_no_replica_set_owns(state):
    site, _ = started(replicas=2)
    metadata = site.server.find("pods", min(names(site, "n1" if state in {"detached", "orphaned"} else "rest")))[
        "metadata"
    ]
    site.server.replace_controllers()
    if state in {"orphaned", "without an owner"}:
        site.edit("pods", metadata["name"], {"metadata": {"ownerReferences": metadata["ownerReferences"][1:]}})

    with suppress(Forbidden):
        site.server.connect("descheduler").request("DELETE", POD.replace("*", metadata["name"]))

    assert (metadata["name"] not in names(site)) is (state == "orphaned")


def test_admission_denies_another_annotation():
    site, _ = started()
    body = {"metadata": {"annotations": {NO_EVICT: "false"}}}

    with pytest.raises(Forbidden, match="bayplan-surge"):
        site.server.connect("descheduler").request(
            "PATCH", POD.replace("*", min(names(site))), body=body, content_type="application/merge-patch+json"
        )


def test_pod_with_the_mark_of_an_earlier_release_is_given_back():
    site, process, before, _ = landed()
    site.policy = policy(readyFor="1m", surge={"enabled": True})  # rules out the short wait
    metadata = site.server.find("pods", min(names(site, "n1")))["metadata"]
    labels = {DEPLOYMENT.mark: None, DETACHED: metadata["labels"][DEPLOYMENT.mark]}
    site.edit(
        "pods", metadata["name"], {"metadata": {"labels": labels, "ownerReferences": metadata["ownerReferences"][:1]}}
    )

    CHANGES["cordoned"](site)  # it has no controller, and would block the drain
    process.run(after=1)

    assert (names(site), all(map(is_controlled, pods(site)))) == (before, True)


def test_pods_are_read_again_after_a_slow_call():
    site, process, before, _ = landed()

    def meanwhile():
        process.pause(4)
        fail_probe(site, "rest")

    site.server.faults.add(Before(meanwhile), method="PATCH", path=POD)
    CHANGES["paused"](site)
    process.run(after=1)

    assert names(site) == before


def test_give_back_that_loses_a_race_for_the_record_still_undoes():
    site, process, before, _ = landed()
    (record,) = process.keeper.read().records
    process.keeper.update(in_phase(record, record.surge.phase, message="the leader was first"))

    undoer(site, process).give_back(record, Cause.HALTED, "asked")

    assert (names(site), surge(site)["phase"]) == (before, "Undone")


def test_replica_that_was_added_meanwhile_and_has_run_is_no_victim():
    site, process, _, new = landed()
    site.policy = policy(readyFor="1m", surge={"enabled": True})  # rules out the short wait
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
    site = single()
    process = site.process()
    process.run()
    old = pods(site)[0]["metadata"]

    site.edit("pods", old["name"], {"metadata": {"ownerReferences": old["ownerReferences"][1:]}})
    process.run(after=1)

    assert (layout(site), is_controlled(pods(site)[0]), names(site)) == (["n1"], True, {old["name"]})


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


@pytest.mark.parametrize("turns_ready", [False, True])
def test_eviction_that_failed_is_tried_again(turns_ready):
    site, process, before, new = landed()
    ready = site.server.find("pods", new)["status"]
    fail_probe(site, "n2")
    if turns_ready:
        site.server.faults.add(Before(lambda: site.edit("pods", new, {"status": ready})), method="PATCH", path=POD)
    site.server.faults.add(Fail(Failure(500, "InternalError", "etcd is slow")), method="POST", path="*/eviction")

    CHANGES["paused"](site)
    process.run(after=1)
    process.run(after=5)

    assert names(site) == before
