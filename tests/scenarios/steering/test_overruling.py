"""A preference is no promise: moves whose replacement kube-scheduler would put on a node that nobody has checked."""

import pytest

from evaluation.stage import HOST, ZONE, make_node
from policies.eviction import steering as steering_checks
from policies.values.pods import MOVE_FOR_LOAD
from policies.values.surges import SurgePhase
from tests.scenarios.steering.site import GATES

PLAIN = {"onlySafeMoves": False, "surge": {"enabled": False}, "minReadyReplicas": 0}
PREFERRED = "preferredDuringSchedulingIgnoredDuringExecution"


def preferring(kind, app, key=HOST, *, node=None):
    term = {"topologyKey": key, "labelSelector": {"matchLabels": {"app": app}}}
    affinity = {kind: {PREFERRED: [{"weight": 1, "podAffinityTerm": term}]}}
    if node:
        preference = {"matchExpressions": [{"key": HOST, "operator": "In", "values": [node]}]}
        affinity["nodeAffinity"] = {PREFERRED: [{"weight": 100, "preference": preference}]}
    return {"affinity": affinity}


@pytest.mark.slow
@pytest.mark.parametrize("eviction", [{}, PLAIN], ids=["surge", "eviction"])
@pytest.mark.parametrize("spec", [preferring("podAntiAffinity", "sleeper"), preferring("podAffinity", "hog"), None])
def test_pod_stays_if_a_soft_constraint_outweighs_the_preference(site, spec, eviction):
    if spec is None:
        site.taint("calm", "spot", "PreferNoSchedule")
    site.overload(spec=spec).start(eviction=eviction).run(20)

    assert not site.records()
    assert "would make kube-scheduler prefer" in site.refusals()["unsafe-landing"]


@pytest.mark.slow
@pytest.mark.parametrize(("avoided", "steering"), [("sleeper", GATES), ("web", {})])
def test_pod_moves_with_a_gate_or_if_its_constraint_agrees(site, avoided, steering):
    site.overload(spec=preferring("podAntiAffinity", avoided)).start(steering=steering).run_until(site.finished)

    assert site.nodes_of("web") == ["calm"]


@pytest.mark.slow
@pytest.mark.parametrize(("wish", "on_calm", "on_idle"), [(None, 5, 5), ("idle", 6, 2)])
def test_pod_takes_the_next_best_node_if_the_best_would_lose(site, wish, on_calm, on_idle):
    zones = {"hot": "a", "idle": "a", "other": "b", "busy": "c", "calm": "c"}
    site.server.put(*(make_node(name, {ZONE: zone}) for name, zone in zones.items()))
    site.deploy("web", ["hot", "other"], cores=1, uses=3, spec=preferring("podAntiAffinity", "web", ZONE, node=wish))
    site.deploy("hog", ["hot", "busy"], cores=0.1, uses=6, pinned=True)
    site.deploy("sleeper", ["calm"], cores=on_calm, uses=1, pinned=True)
    site.deploy("idler", ["idle"], cores=on_idle, uses=0.5, pinned=True)

    (record,) = site.start().run_until(site.finished)

    assert (record.destination, site.nodes_of("web")) == ("calm", ["calm", "other"])


@pytest.mark.slow
def test_nodes_that_cannot_win_are_not_tried_one_by_one(site, monkeypatch):
    for at in range(12):  # the better for Bayplan, the worse for kube-scheduler
        site.server.put(make_node(f"n{at}"))
        site.deploy(f"filler{at}", [f"n{at}"], cores=6 - at / 2, uses=0.6 + at / 10, pinned=True)
    tried, check = set(), steering_checks._why_outscored
    monkeypatch.setattr(steering_checks, "_why_outscored", lambda *given: tried.add(given[1]) or check(*given))

    site.overload(spec=preferring("podAffinity", "miner")).start().run(20)

    assert (site.records(), len(tried)) == ([], 1)


@pytest.mark.slow
def test_memory_move_surges_if_the_quicker_eviction_would_land_badly(site):
    site.deploy("web", ["hot", "calm", "calm"], gib=4, starts_in=200, spec=preferring("podAntiAffinity", "sleeper"))
    site.deploy("hog", ["hot"], gib=20, pinned=True)
    site.deploy("miner", ["busy"], cores=0.1, gib=27, pinned=True)
    site.deploy("sleeper", ["calm"], cores=4, uses=0.5, pinned=True)
    site.start(steering=GATES).run(5)
    site.grow(site.pods("hog")[0], gib=8, over=400)

    (record,) = site.run_until(site.records, within=600)

    assert (record.rule, record.destination, record.surge is not None) == ("memory", "calm", True)
    assert "unsafe-landing" not in {one.check for cycle in site.cycles for one in cycle.decisions}


def misplace_a_pod_that_follows_the_miner(site, *, uses, wish=None):
    site.deploy("web", ["hot"], cores=1, uses=uses, spec=preferring("podAffinity", "miner", node=wish))
    site.deploy("miner", ["busy"], cores=1, uses=7, pinned=True)
    site.deploy("sleeper", ["calm"], cores=6, uses=0.5, pinned=True)
    site.taint("hot", "dedicated")


@pytest.mark.slow
def test_repair_that_cannot_be_steered_goes_as_without_the_webhook(site):
    misplace_a_pod_that_follows_the_miner(site, uses=0.2)

    (record,) = site.start().run_until(site.finished)

    assert (record.surge.phase, site.steered()) == (SurgePhase.DONE, [])


@pytest.mark.slow
@pytest.mark.parametrize("eviction", [{}, PLAIN], ids=["surge", "eviction"])
def test_repair_waits_if_it_would_overload_the_schedulers_choice(site, eviction):
    misplace_a_pod_that_follows_the_miner(site, uses=3)

    site.start(eviction=eviction).run(220)

    assert not site.records()
    assert "prefer busy to calm" in site.refusals()["unsafe-landing"]


@pytest.mark.slow
@pytest.mark.parametrize("eviction", [{}, PLAIN], ids=["surge", "eviction"])
def test_terms_that_would_lose_do_not_dilute_the_owners(site, eviction):
    misplace_a_pod_that_follows_the_miner(site, uses=3, wish="young")
    site.start(eviction=eviction).run(120)
    site.server.put(make_node("young"))
    site.run(110)

    assert (site.nodes_of("web"), site.steered()) == (["young"], [])


@pytest.mark.slow
def test_repair_waits_if_the_schedulers_sample_may_hold_only_busy_nodes(site):
    names = [f"n{one}" for one in range(110)]
    site.server.put(*map(make_node, names))
    site.deploy("filler", [*names, "busy"], cores=2, uses=6.5, pinned=True)
    site.deploy("web", ["hot"], cores=1, uses=3)
    site.taint("hot", "dedicated")

    site.start(eviction=PLAIN | {"misplacedFor": "0s"}).run(20)

    assert not site.records()
    assert "could overload busy" in site.refusals()["unsafe-landing"]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("scheduler", "on_warm", "destinations"),
    [("default-scheduler", 4.4, ["warm"]), ("default-scheduler", 6, []), ("other", 4.4, ["idle"])],
)
def test_next_best_node_needs_headroom_and_a_pod_that_is_steered(site, scheduler, on_warm, destinations):
    zones = {"hot": "a", "idle": "a", "calm": "a", "busy": "c", "warm": "c"}
    site.server.put(*(make_node(name, {ZONE: zone}) for name, zone in zones.items()))
    spec = preferring("podAffinity", "miner", ZONE) | {"schedulerName": scheduler}
    site.deploy("web", ["hot"], cores=1, uses=3, spec=spec)
    site.deploy("miner", ["busy"], cores=0.1, uses=7.5, pinned=True)
    site.deploy("hog", ["hot"], cores=0.1, uses=7, pinned=True)
    site.deploy("worker", ["warm"], cores=5, uses=on_warm, pinned=True)
    site.deploy("idler", ["idle"], cores=5, uses=0.5, pinned=True)
    site.taint("hot", "dedicated")
    site.taint("calm", "dedicated")

    site.start(eviction={"misplacedFor": "0s"}).run(20)

    assert [one.destination for one in site.records()] == destinations


@pytest.mark.slow
@pytest.mark.parametrize(("others", "moves"), [("tainted", True), ("busy", False), ("idle", True)])
def test_plain_eviction_needs_a_node_that_the_scheduler_will_see(site, others, moves):
    names = [f"n{one}" for one in range(110)]
    taints = [{"key": "other", "effect": "NoSchedule"}] * (others == "tainted")
    site.server.put(*(make_node(name) | {"spec": {"taints": taints}} for name in names))
    if others == "busy":
        site.deploy("filler", names, cores=0.1, uses=6, pinned=True)
    site.overload().start(eviction=PLAIN, steering=GATES).run(20)

    assert (site.nodes_of("web") != ["hot"]) == moves
    assert moves or "scores only a sample" in site.refusals()["unsafe-landing"]
    assert not any(pod["spec"].get("schedulingGates") for pod in site.created)


def test_pod_that_may_outlast_its_reservation_stays(site):
    site.overload(kind="StatefulSet", spec={"terminationGracePeriodSeconds": 900})
    site.patch("statefulsets", "web", {"metadata": {"annotations": {MOVE_FOR_LOAD: "true"}}}, "shop")
    site.start(eviction=PLAIN | {"statefulSetsForLoad": "always"}).run(20)

    assert "outlasts eviction.landingTimeout" in site.refusals()["unsafe-landing"]


def test_no_eviction_before_every_replica_knows_the_move(site):
    site.overload().start(eviction=PLAIN)
    site.cluster.steering[0].reviewer.watch.step = lambda *_: None
    site.run(20)

    assert site.nodes_of("web") == ["hot"]
    assert "steering-0 has not acknowledged the move" in str(site.records())


@pytest.mark.slow
def test_no_optional_eviction_once_the_webhook_is_cut_off(site):
    site.deploy("web", ["hot"] * 3)
    site.start(rules={"duplicates": {}}, eviction=PLAIN).run_until(site.records, within=900)
    site.server.pod_webhooks.clear()
    site.run(5)

    assert site.nodes_of("web") == ["hot"] * 3


@pytest.mark.slow
@pytest.mark.parametrize("surges", [True, False])
def test_consolidation_moves_only_by_surges(site, surges):
    site.deploy("web", ["hot", "calm", "busy"])
    site.deploy("db", ["calm", "busy"], cores=3, pinned=True)

    site.start(plan={"consolidation": {"mode": "enforce"}}, eviction={"surge": {"enabled": surges}}).run(900)

    assert [one.surge.phase for one in site.records()] == [SurgePhase.DONE] * surges
    assert bool(site.server.all("placementplans")) == surges
