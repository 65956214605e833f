"""Surges through whole cycles, on the simulated API server and its controllers."""

import math
from dataclasses import replace

import pytest

from descheduler.reporting.decisions import DecisionKind
from simulator.kube.encoding import manifest
from simulator.kube.faults import Fail
from simulator.kube.writes import Failure
from tests.descheduler.moves.surge.steps import CHANGES, POD, is_controlled, started, undoer, unready
from tests.descheduler.site import OWN
from tests.descheduler.surging import layout, pods, single, surge
from tests.manifests import rights
from tests.raw import raw_pdb
from tests.simulator.kube.faults import Before, LostAnswer


def pod_writes(site):
    return [call for call in site.server.calls.of("patch", "pods") if "dryRun" not in call.query]


def test_single_replica_is_evicted_only_after_its_replacement_has_been_ready():
    site, process = started()

    process.run(after=15)
    waiting = layout(site), surge(site)["phase"], site.evictions()
    result = process.run(after=20)

    (record,) = site.records().values()
    assert waiting == (["n1 detached", "n2"], "Detached", [])
    assert layout(site) == ["n2"]
    assert (record["state"], record["landing"], record["node"], record["surge"]["phase"]) == (
        "Accepted",
        "Moved",
        "n2",
        "Done",
    )
    assert site.server.find("deployments", "web")["metadata"]["generation"] == 1
    assert len(result.moves) == process.count("surges_total", rule="buoyancy", outcome="done") == 1
    assert [len(site.events(reason)) for reason in ("SurgeStarted", "Evicted", "EvictionMoved")] == [2, 2, 1]


def test_next_leader_finishes_the_move():
    site, _ = started()

    site.clock.advance(60)
    successor = site.process("b")
    successor.run(after=30)

    assert (layout(site), surge(site)["phase"]) == (["n2"], "Done")


@pytest.mark.parametrize(("enforce", "left", "phase"), [(["*"], ["n2"], "Done"), ([], ["n1"], "Undone")])
def test_move_of_another_policy_is_finished_or_rolled_back(enforce, left, phase):
    site, _ = started()
    site.policy, site.policy_hash = site.policy.model_copy(update={"enforce": tuple(enforce)}), "upgraded"

    site.clock.advance(60)
    successor = site.process("b")
    successor.run(after=30)
    successor.run(after=15)

    assert (layout(site), surge(site)["phase"]) == (left, phase)


def test_single_run_waits_for_its_move():
    site = single()

    result = site.process().cycle.run(site.loaded, surge_wait=150)

    assert (layout(site), [record.state for record in result.moves]) == (["n2"], ["Accepted"])


def test_single_run_that_is_terminated_gives_its_pod_back():
    site = single()
    process = site.process()
    site.clock.call_after(10, lambda: setattr(process, "stopped", True))

    process.cycle.run(site.loaded, surge_wait=150)

    assert (layout(site), surge(site)["message"].partition(";")[0]) == (["n1"], "the run was terminated")


@pytest.mark.slow
@pytest.mark.parametrize(
    ("node", "after", "cause"), [("n1", 1, "bad-node"), (None, 700, "unschedulable"), ("n2", 700, "not-ready")]
)
def test_pod_is_given_back_if_its_replacement_fails_and_the_workload_rests(node, after, cause):
    site = single()
    (old,) = pods(site)
    site.place = lambda _: node
    process = site.process()
    process.run()
    if node == "n2":
        process.pause(10)
        unready(site, pods(site)[1])

    process.run(after=after)
    (decision,) = process.run(after=120).decisions

    (left,) = pods(site)
    assert left["metadata"]["uid"] == old["metadata"]["uid"]
    assert is_controlled(left)
    assert (surge(site)["phase"], surge(site)["cause"], decision.check) == ("Undone", cause, "failed-surge")
    assert site.evictions() == [list(site.records().values())[-1]["replacement"]["name"]]


def test_replica_set_that_cannot_create_ends_the_move_with_its_message():
    site = single()
    quota = manifest("resourcequotas", name="small") | {"spec": {"hard": {"pods": "1"}}}
    site.server.faults.add(Before(lambda: site.server.put(quota)), method="POST", path="*/evictionrecords")
    process = site.process()

    process.run()
    process.run(after=5)

    assert layout(site) == ["n1"]
    assert "exceeded quota: small" in surge(site)["message"]


def test_replacement_that_turns_unready_after_the_checks_prevents_the_eviction():
    site, process = started()
    lose = Before(lambda: unready(site, pods(site)[1]))
    process.run(after=15)
    site.server.faults.add(lose, method="PATCH", path="*/evictionrecords/*")

    process.run(after=20)

    assert (layout(site), site.evictions()) == (["n1 detached", "n2 unready"], [])


def test_budget_without_an_allowance_does_not_hold_a_surge():
    site = single(replicas=2)
    site.server.put(raw_pdb(allowed=None, spec={"minAvailable": 2}))
    process = site.process()

    process.run()
    process.run(after=40)

    assert sorted(layout(site)) == ["n2", "rest"]


def test_move_waits_for_a_budget_and_gives_up_at_the_deadline():
    site, process = started()
    old = pods(site)[0]["metadata"]["name"]
    site.server.put(raw_pdb(allowed=None, spec={"minAvailable": 2}))

    process.run(after=40)
    waiting = surge(site)
    process.run(after=600)

    assert (waiting["phase"], waiting["message"]) == ("Landed", "waiting for pdb: PDB default/web allows 0")
    assert (len(layout(site)), surge(site)["cause"], old in site.evictions()) == (1, "refused", False)


@pytest.mark.parametrize("change", [change for change in CHANGES if change != "cordoned"])
def test_pod_is_given_back_at_once(change):
    site, process = started()

    CHANGES[change](site)
    process.run(after=1)

    assert layout(site) == ["n1"]
    assert is_controlled(pods(site)[0])


def without_records(*, restart):
    site, process = started()
    site.server.faults.add(Fail(Failure(500, "InternalError", "no")), path="*/evictionrecords*", times=math.inf)
    if restart:
        process.elector.release()
    return site, site.process("b") if restart else process


@pytest.mark.parametrize("restart", [False, True])
def test_pause_gives_the_pod_back_without_the_records(restart):
    site, process = without_records(restart=restart)

    CHANGES["paused"](site)
    process.run(after=1)

    assert layout(site) == ["n1"]


def test_record_that_is_deleted_during_a_single_run_leaves_no_pod_detached():
    site = single()
    name = pods(site)[0]["metadata"]["uid"]
    site.clock.call_after(7, lambda: site.server.remove("evictionrecords", name, namespace=OWN))

    site.process().cycle.run(site.loaded, surge_wait=150)

    assert (layout(site), is_controlled(pods(site)[0])) == (["n1"], True)


@pytest.mark.slow
@pytest.mark.parametrize("restart", [False, True])
@pytest.mark.expects_blind("evictionrecords could not be read", "the cycle failed")
def test_without_the_records_the_deadline_decides(restart):
    site, process = without_records(restart=restart)

    process.run(after=60)
    before = layout(site)
    process.pause(600)
    process.cycle.report_blind("the cycle failed")

    assert (before, len(layout(site))) == (["n1 detached", "n2"], 1)
    assert is_controlled(pods(site)[0])


def test_patch_without_a_response_is_undone():
    site = single()
    lose = Before(lambda: site.server.faults.add(LostAnswer(), method="PATCH", path=POD))
    site.server.faults.add(lose, method="POST", path="*/evictionrecords")

    (decision,) = site.process().run().decisions

    assert (decision.kind, layout(site), surge(site)["phase"]) == (DecisionKind.REFUSED, ["n1"], "Undone")


def test_eviction_without_a_response_is_found_to_have_happened():
    site, process = started()
    site.server.faults.add(LostAnswer(), method="POST", path="*/eviction")

    process.run(after=40)
    process.run(after=5)

    assert (layout(site), surge(site)["phase"], len(site.evictions())) == (["n2"], "Done", 1)


def test_eviction_that_arrives_after_a_give_back_fails():
    site, process = started()
    late = Before(lambda: undoer(site, process).give_back_all("another leader"))
    site.server.faults.add(late, method="POST", path="*/eviction")

    process.run(after=40)

    assert (len(site.evictions()), site.witness.evicted, layout(site)) == (1, {}, ["n1"])
    assert surge(site)["phase"] == "Undone"


def test_detach_that_arrives_after_an_undo_is_undone_too():
    site = single()
    process = site.process()
    late = Before(lambda: undoer(site, process).give_back_all("another leader"))
    arm = Before(lambda: site.server.faults.add(late, method="PATCH", path=POD))
    site.server.faults.add(arm, method="POST", path="*/evictionrecords")

    process.run()

    assert (len(pod_writes(site)), layout(site), surge(site)["phase"]) == (2, ["n1"], "Undone")


def test_old_pod_that_ends_leaves_the_replacement():
    site, process = started()

    site.server.remove("pods", pods(site)[0]["metadata"]["name"])
    process.run(after=5)

    assert (layout(site), surge(site)["phase"], site.evictions()) == (["n2"], "Abandoned", [])


def test_open_move_does_not_age_out_of_a_limit():
    site, process = started()
    process.pause(10)
    unready(site, pods(site)[1])

    process.run(after=400)

    (record,) = process.keeper.read().records
    assert record.at == pytest.approx(site.clock.now(), abs=1)


def selecting_on_the_hash(site, kind):
    labels = pods(site)[0]["metadata"]["labels"]
    peer = {"ingress": [{"from": [{"podSelector": {"matchLabels": labels}}]}], "podSelector": {}}
    spec = {"services": {"selector": labels}, "networkpolicies": peer}[kind]
    site.server.put(manifest(kind, name="pinned") | {"spec": spec})


OBSTACLES = {
    "Service pinned selects on pod-template-hash": lambda site: selecting_on_the_hash(site, "services"),
    "NetworkPolicy pinned selects on pod-template-hash": lambda site: selecting_on_the_hash(site, "networkpolicies"),
    "ResourceQuota small has no room for another pod: requests.cpu": lambda site: site.server.put(
        manifest("resourcequotas", name="small") | {"spec": {"hard": {"requests.cpu": "150m"}}}
    ),
    "lacks permission to patch pods in default": lambda site: setattr(site, "rights", rights("descheduler")),
    "a dry run of the patch failed: 403": lambda site: site.server.faults.add(
        Fail(Failure(403, "Forbidden", "denied")), method="PATCH", path=POD
    ),
    "could not be read": lambda site: site.server.faults.add(
        Fail(Failure(403, "Forbidden", "denied")), path="*/namespaces/*/services"
    ),
}


@pytest.mark.parametrize("why", OBSTACLES)
def test_refusal_says_why_no_surge_was_possible_and_nothing_is_written(why):
    site = single()
    OBSTACLES[why](site)

    (decision,) = site.process().run().decisions

    assert decision.check == "ready-floor"
    assert why in decision.message.partition("; its replacement cannot start first: ")[2]
    assert (pod_writes(site), site.records()) == ([], {})


def test_large_workload_that_cannot_surge_is_evicted_plainly():
    site = single(replicas=3, spec={"strategy": {"type": "Recreate"}})

    (decision,) = site.process().run().decisions

    assert decision.kind is DecisionKind.EVICTED
    assert decision.reason.endswith(
        "its replacement cannot start first: Deployment default/web has the strategy Recreate"
    )


def test_observing_records_the_surge_and_changes_no_pod():
    site = single(enforce=[])

    (decision,) = site.process().run().decisions

    assert (decision.kind, decision.surge, surge(site)["phase"]) == (DecisionKind.OBSERVED, True, "Observed")
    assert pod_writes(site) == []


def test_outdated_crd_that_drops_the_surge_detaches_nothing():
    site = single()
    process = site.process()
    write = process.keeper.write
    process.keeper.write = lambda draft, **more: write(replace(draft, surge=None), **more)

    (decision,) = process.run().decisions

    assert "apply the current CRDs" in decision.message
    assert pod_writes(site) == []


def test_the_last_check_of_a_surge_counts_the_windows_nodes_that_are_measured():
    site = single(maxUnusableNodes=0.3)
    for name in ("n1", "n3"):
        site.edit("nodes", name, {"metadata": {"labels": {"kubernetes.io/os": "windows"}}})
    site.edit("nodes", "rest", {"spec": {"unschedulable": True}})  # one of four, but one of two without those
    process = site.process()

    for after in (0, 15, 20):
        process.run(after=after)

    assert (layout(site), surge(site)["phase"]) == (["n2"], "Done")
