"""Whole moves under `steering.by: webhook`, with the stock scheduler."""

import pytest

from policies.eviction.context import EvictionContext
from policies.eviction.steering import why_plans_would_miss
from policies.model.loading import load
from policies.values.steering import GATE
from policies.values.surges import Cause, SurgePhase
from tests import builders
from tests.scenarios.steering.site import GATES, policy_text

BOTH_MECHANISMS = pytest.mark.parametrize("steering", [{}, GATES], ids=["preference", "gate"])
CONSOLIDATING = {"consolidation": {"mode": "enforce"}}


@BOTH_MECHANISMS
def test_hot_node_is_relieved_by_a_surge_to_the_checked_node(site, steering):
    site.overload().start(steering=steering)

    (record,) = site.run_until(site.finished)

    assert (record.surge.phase, site.nodes_of("web")) == (SurgePhase.DONE, ["calm"])
    assert [pod["spec"].get("schedulingGates") for pod in site.steered()] == [[{"name": GATE}] if steering else None]


@pytest.mark.slow
def test_pod_of_another_listed_scheduler_moves(site):
    name = "gke.io/optimize-utilization-scheduler"
    site.cluster.kube_scheduler.scheduler_names.add(name)
    site.overload(spec={"schedulerName": name}).start().run_until(site.finished)

    assert site.nodes_of("web") == ["calm"]


@pytest.mark.slow
def test_pod_leaves_a_node_that_runs_out_of_memory(site):
    site.deploy("web", ["hot"], gib=8)
    site.deploy("hog", ["hot"], gib=23.5, pinned=True)
    site.deploy("cache", ["busy"], cores=0.1, gib=26, pinned=True)
    site.deploy("sleeper", ["calm"], cores=6, uses=0.5, pinned=True)

    (record,) = site.start().run_until(site.finished)

    assert (record.rule, site.nodes_of("web")) == ("memory", ["calm"])


@pytest.mark.slow
def test_optional_move_is_steered(site):
    site.deploy("web", ["hot", "hot"])

    (record,) = site.start(rules={"duplicates": {}, "evenOut": "off"}).run_until(site.finished, within=900)

    assert (record.rule, site.nodes_of("web"), len(site.steered())) == ("duplicates", [record.destination, "hot"], 1)


@pytest.mark.slow
@BOTH_MECHANISMS
def test_node_is_emptied(site, steering):
    site.deploy("web", ["hot"])
    site.deploy("api", ["hot"])
    site.deploy("db", ["calm", "busy"], cores=3, pinned=True)

    site.start(plan=CONSOLIDATING, steering=steering).run_until(lambda: not site.pods(on="hot"), within=1200)

    assert [(one.rule, one.verification.node == one.destination) for one in site.records()] == [
        ("consolidation", True)
    ] * 2
    assert len(site.steered()) == 2


@pytest.mark.slow
@BOTH_MECHANISMS
def test_scheduler_chooses_if_the_node_no_longer_fits_and_the_surge_is_given_back(site, steering):
    site.overload().start(steering=steering)
    before = site.pods("web")[0]["metadata"]["uid"]
    site.run_until(site.steered)
    site.deploy("intruder", ["calm"], cores=2, pinned=True)

    (record,) = site.run_until(site.finished)

    assert (record.surge.cause, record.verification.node) == (Cause.BAD_NODE, "busy")
    assert [pod["metadata"]["uid"] for pod in site.pods("web")] == [before]


def test_namespace_outside_the_list_stays(site):
    site.overload().start(enforce=["search"]).run(40)

    assert not [one for one in site.records() if one.happened]
    assert site.nodes_of("web") == ["hot"]


def test_observing_shows_what_listing_the_namespace_would_bring(site):
    (record,) = site.overload().start(enforce=[]).run_until(site.records)

    assert (record.happened, record.hypothetical, record.destination) == (False, False, "calm")
    assert record.reserved_for is None


@pytest.mark.slow
@pytest.mark.parametrize(
    ("dead", "why"),
    [(True, "no live replica of the steering webhook"), (False, "webhook does not answer for namespace shop")],
)
def test_nothing_moves_for_load_unless_the_webhook_answers(site, dead, why):
    site.overload().start()
    (site.kill_webhooks if dead else site.server.pod_webhooks.clear)()
    site.run(40)

    assert not site.records()
    assert why in site.refusals()["no-extender"]

    site.start_webhooks().run_until(site.finished)
    assert site.nodes_of("web") == ["calm"]


def test_pod_is_not_detached_if_the_webhook_is_cut_off_after_the_decision(site):
    site.overload().start().run_until(site.records)
    site.server.pod_webhooks.clear()

    (record,) = site.run_until(site.finished)

    assert record.surge.cause is Cause.NOT_DETACHED


@pytest.mark.slow
def test_descheduler_lifts_the_gate_of_a_webhook_that_died(site):
    site.overload().start(steering=GATES).run_until(site.steered)
    site.kill_webhooks()
    assert site.nodes_of("web") == ["", "hot"]

    site.run_until(lambda: "calm" in site.nodes_of("web"), within=20)


@pytest.mark.slow
@pytest.mark.parametrize("surges", [True, False])
def test_pods_trade_places_only_by_surges(site, surges):
    site.server.remove("nodes", "busy")
    site.deploy("hog", ["hot"], cores=4, uses=5.8, pinned=True)
    site.deploy("base", ["calm"], cores=4, uses=4.3, pinned=True)
    site.deploy("big", ["hot"], uses=3)
    site.deploy("small", ["calm"], uses=1)

    site.start(eviction={} if surges else {"surge": {"enabled": False}, "minReadyReplicas": 0}).run(90)

    assert site.nodes_of("big") + site.nodes_of("small") == (["calm", "hot"] if surges else ["hot", "calm"])
    assert len(site.server.all("placementplans")) == surges


@pytest.mark.parametrize(("nodes", "gates", "misses"), [(100, False, False), (120, False, True), (120, True, False)])
def test_plans_need_gates_where_the_scheduler_samples(nodes, gates, misses):
    cluster = builders.make_cluster([builders.make_node(f"n{one}") for one in range(nodes)], [], [])
    policy = load(policy_text(steering={"gates": gates}), file="policy.yaml").policy

    why = why_plans_would_miss(EvictionContext(cluster=cluster, policy=policy, observing=False))

    assert bool(why) is misses
