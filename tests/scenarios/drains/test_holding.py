"""Which evictions are held, and that their pods leave without downtime."""

import pytest

from simulator.cluster import node, spread_over_nodes
from simulator.services import OWN

UNREADY = {"status": {"conditions": [{"type": "Ready", "status": "False"}]}}


@pytest.mark.slow
@pytest.mark.parametrize("pdb", [None, {"minAvailable": 1}, {"maxUnavailable": 1}])
def test_a_single_replica_is_drained_without_a_gap(new_site, pdb):
    site = new_site().add(pdb=pdb).start()
    drain = site.drain()
    site.run(55)
    assert 10 <= drain.took <= 15  # its start, and at most one retry
    assert not site.gaps
    assert drain.refusals[0].startswith("429 TooManyRequests")
    assert "is not Ready; retry" in drain.refusals[-1]
    hold = site.hold()
    assert (hold.phase, hold.outcome, hold.gap, hold.drainer) == ("Done", "replaced", 0, "kubectl")
    assert not site.server.all("evictionrecords")


@pytest.mark.slow
def test_all_pods_of_a_node_start_together_whatever_the_limits(new_site):
    site = new_site(eviction={"limits": [{"scope": "cluster", "max": 0, "window": "1h"}], "maxRecords": 1})
    site.add("a").add("b", replicas=3, pdb={"maxUnavailable": 1}).add("c", replicas=2, pdb={"minAvailable": 2}).start()
    drain = site.drain()
    site.run(1)
    assert len(site.detached()) == 6
    site.run(55)
    assert drain.took <= 50
    assert not site.gaps
    assert len({hold.replacement_uid for hold in site.holds()}) == 6


def test_a_small_pod_does_not_take_the_only_room_for_a_large_one(new_site):
    site = new_site().add("a", cores=2).add("b", cores=7).start(spare=())
    site.server.put(node("wide", cores=8), node("narrow", cores=3))
    site.drain()
    site.run(55)
    assert sorted(pod["spec"].get("nodeName", "") for pod in site.pods()) == ["narrow", "wide"]
    assert not site.gaps


@pytest.mark.slow
def test_a_pod_that_goes_just_before_the_deadline_by_the_leaders_clock_has_timed_out(new_site):
    site = new_site(drains={"deadline": "20s", "longDeadline": "20s", "waitForNodes": True}).add().start(spare=())
    site.drain()
    site.run(19)
    site.server.remove("pods", site.hold().pod, "default")
    site.run(1)
    assert site.hold().message.startswith("timed out")


@pytest.mark.slow
def test_pods_beyond_the_cap_wait_for_their_turn(new_site):
    site = new_site(drains={"maxSurges": 1}).add("a").add("b").start()
    drain = site.drain()
    for _ in range(100):
        site.run(1)
        assert len(site.detached()) <= 1
    assert drain.took
    assert not site.gaps
    assert any("drains.maxSurges is 1" in refusal for refusal in drain.refusals)


@pytest.mark.slow
def test_a_pending_replacement_is_awaited_until_a_node_is_bought(new_site):
    site = new_site(drains={"waitForNodes": True}).add().start(spare=())
    drain = site.drain()
    site.run(120)  # long enough for the stop `unusable-nodes`
    assert "is not scheduled" in drain.refusals[-1]
    site.server.put(node("n2"))
    site.run(60)
    assert drain.took
    assert not site.gaps


@pytest.mark.slow
@pytest.mark.parametrize(
    "patch",
    [
        {"spec": {"paused": True}},
        {"metadata": {"annotations": {"bayplan.dev/no-evict": "true"}}},
        {"spec": {"template": {"spec": {"containers": [{"name": "main", "image": "registry.invalid/next"}]}}}},
    ],
    ids=["paused", "veto", "rollout"],
)
def test_what_only_stops_bayplans_own_moves_does_not_stop_a_drains_surge(new_site, patch):
    site = new_site().add().start()
    drain = site.drain()
    site.edit("deployments", "web", patch)
    site.run(60)
    assert drain.took
    assert not site.gaps
    assert len(site.pods()) == 1


@pytest.mark.parametrize(
    ("policy", "workload"),
    [
        ({}, {"patch": {"spec": {"strategy": {"type": "Recreate"}}}}),
        ({}, {"patch": {"spec": {"strategy": {"rollingUpdate": {"maxSurge": 0, "maxUnavailable": 1}}}}}),
        ({}, {"patch": {"metadata": {"annotations": {"bayplan.dev/surge": "false"}}}}),
        ({}, {"pod": {"volumes": [{"name": "d", "awsElasticBlockStore": {"volumeID": "v"}}]}}),
        ({}, {"namespace": OWN}),
        ({"scope": {"namespaces": {"exclude": []}}}, {"namespace": "kube-system"}),
        ({"scope": {"namespaces": {"include": ["shop"]}}}, {}),
        ({"drains": {"namespaceSelector": {"matchLabels": {"tier": "prod"}}}}, {}),
        ({"drains": {"enabled": False}}, {}),
        ({"eviction": {"paused": True}}, {}),
    ],
)
def test_other_pods_go_at_the_first_try(new_site, policy, workload):
    site = new_site(**policy).add(**workload).start()
    assert site.drain().took == 0
    site.run(2)
    assert site.gaps
    assert not site.holds()


@pytest.mark.parametrize("plural", ["pods", "nodes"])
@pytest.mark.parametrize("held_for", [0, 2])
def test_an_unready_pod_or_node_passes(new_site, plural, held_for):
    site = new_site().add().start()
    name = site.names()[0] if plural == "pods" else "n1"
    drain = site.drain() if held_for else None
    site.run(held_for)
    site.edit(plural, name, UNREADY)
    site.run(4)
    assert (drain or site.drain()).took == (5 if held_for else 0)


@pytest.mark.parametrize(
    ("user", "query", "fields"),
    [
        ("admin", {"dryRun": "All"}, {}),
        ("admin", None, {"deleteOptions": {"dryRun": ["All"]}}),
        (f"system:serviceaccount:{OWN}:bayplan-descheduler", None, {}),
    ],
)
def test_dry_runs_and_own_evictions_pass_and_start_nothing(new_site, user, query, fields):
    site = new_site().add().start()
    (name,) = site.names()
    path, body = f"/api/v1/namespaces/default/pods/{name}/eviction", {"metadata": {"name": name}, **fields}
    assert site.server.connect(user).request("POST", path, query=query, body=body).status == 201
    site.run(2)
    assert not site.holds()
    assert len(site.pods()) == 1


def test_an_obstacle_that_only_the_api_shows_costs_one_retry(new_site):
    site = new_site().add().start()
    spec = {"selector": site.pods()[0]["metadata"]["labels"]}
    site.server.put(
        {"apiVersion": "v1", "kind": "Service", "metadata": {"name": "web", "namespace": "default"}, "spec": spec}
    )
    drain = site.drain()
    site.run(20)
    assert drain.took == 5
    hold = site.hold()
    assert (hold.outcome, hold.message) == ("cannot-surge", "Service web selects on pod-template-hash")
    assert hold.gap == pytest.approx(10, abs=1.5)


@pytest.mark.slow
@pytest.mark.parametrize("added_after", [0, 8])
def test_max_unavailable_0_stays_a_veto(new_site, added_after):
    site = new_site().add().start()
    before = site.names()
    drain = site.drain() if added_after else None
    site.run(added_after)
    site.protect("web", maxUnavailable=0)
    site.run(1)
    drain = drain or site.drain()
    site.run(30)
    assert drain.took is None
    assert site.names() == before
    assert not site.detached()


@pytest.mark.slow
@pytest.mark.parametrize(("drained", "outcomes"), [(["n1"], ["not-needed"]), (["n1", "n0"], ["replaced"] * 2)])
def test_a_hard_spread_is_risked_only_if_no_other_replica_stays(new_site, drained, outcomes):
    site = new_site(drains={"fullCapacity": True})
    site.server.put(node("n0"))
    site.add(replicas=2, pod=spread_over_nodes("web")).start(spare=("n2", "n3"))
    drains = [site.drain(name) for name in drained]
    site.run(55)
    assert all(drain.took for drain in drains)
    assert not site.gaps
    assert [hold.outcome for hold in site.holds()] == outcomes


def test_a_replacement_that_is_drained_in_turn_leaves_no_gap(new_site):
    site = new_site().add().start()
    first = site.drain()
    site.run(20)
    site.server.put(node("n3"))
    second = site.drain("n2")
    site.run(55)
    assert first.took
    assert second.took
    assert not site.gaps


@pytest.mark.slow
def test_a_drain_keeps_the_replacement_that_a_rule_has_started(new_site):
    site = new_site(start_after=100, eviction={"surge": {"enabled": True}, "minPodAge": "0s"}).add().start()
    site.edit("nodes", "n1", {"spec": {"taints": [{"key": "dedicated", "effect": "NoSchedule"}]}})
    site.run(35)
    (old,), both = site.detached(), site.names()
    drain = site.drain()  # half of all nodes, which stops Bayplan's own moves
    site.run(140)
    assert drain.took
    assert not site.gaps
    assert {old["metadata"]["name"], *site.names()} == set(both)
    assert site.hold().outcome == "replaced"


def test_observing_passes_and_records_the_gaps(new_site):
    site = new_site(enforce=[]).add("a").add("b", replicas=2).start()
    assert site.drain().took == 0
    site.run(15)
    assert {hold.outcome for hold in site.holds()} == {"observing"}
    assert sorted(hold.gap for hold in site.holds()) == pytest.approx([0, 10, 10], abs=1.5)
    registry = site.cluster.descheduler.process.metrics.registry
    total = registry.get_sample_value("bayplan_descheduler_drain_gap_seconds_total", {"outcome": "observing"})
    assert total == pytest.approx(20, abs=3)
    assert not site.server.calls.of("patch", "pods")


def test_enforcing_frees_a_drain_that_hung_while_observing(new_site):
    site = new_site(enforce=[]).add(pdb={"minAvailable": 1}).start()
    drain = site.drain()
    site.run(20)
    site.set_policy()
    site.run(60)
    assert drain.took
    assert not site.gaps
