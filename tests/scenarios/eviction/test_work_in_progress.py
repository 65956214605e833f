"""Under the shipped presets, the running services leave a busy worker alone, and move an idle or willing one."""

from contextlib import nullcontext
from dataclasses import replace
from types import SimpleNamespace

import pytest

from bayplan.cluster.live_sources import LiveSources
from policies.values.pods import LATENCY, MOVE_FOR_LOAD
from policies.values.surges import SURGE, SurgePhase
from simulator.cluster import service
from simulator.kube.objects import merged
from simulator.loads import DemandModel
from simulator.prometheus import SimulatedPrometheus
from simulator.services import policy_file
from tests.scenarios.combinations.installation import Installation
from tests.scenarios.combinations.setups import Setup
from tests.scenarios.consolidation.closing import QUICK, SpareNode
from tests.scenarios.drains.views import Desk
from tests.scenarios.recommended import PINNED, RecommendedShop, pod_spec
from tests.scenarios.settings import SOFT_SLO

pytestmark = pytest.mark.slow
CHECK = "work-in-progress"
IDLE, BUSY = 0.01, 2.5
TWICE = {SURGE: "true"}  # a single worker needs this for its second copy


def opt_in(shop, app):
    deployment = shop.server.find("deployments", app, "shop")
    shop.server.put(merged(deployment, {"metadata": {"annotations": {MOVE_FOR_LOAD: "true"} | TWICE}}))


def pod_names(shop, app):
    return [pod["metadata"]["name"] for pod in shop.pods(app)]


def test_a_web_pod_leaves_an_overloaded_node_in_place_of_the_build():
    with RecommendedShop() as shop:
        shop.deploy("base", "n1", uses=2.8, annotations=PINNED)
        shop.deploy("runner", "n1", uses=3.5, spec=pod_spec())
        shop.deploy("web", "n1", uses=2.2, spec=pod_spec())
        shop.enforce()
        shop.wait(240)

        assert shop.evicted() == ["web"]


def test_a_busy_neighbour_of_a_slow_service_stays_until_it_opts_in():
    with RecommendedShop(nodes=2) as shop:
        shop.deploy("db", "n1", uses=2, annotations=PINNED | {LATENCY: "p99 <= 180ms"})
        shop.use["db"] = replace(shop.use["db"], latency=0.03)
        shop.deploy("sidekiq", "n1", uses=IDLE, spec=pod_spec())
        shop.enforce()
        shop.wait(60)
        shop.uses("sidekiq", 4.5)
        shop.wait(420)
        assert shop.records() == []
        assert '"sidekiq" in its name, image or command suggests work in progress' in shop.refusals[CHECK]

        opt_in(shop, "sidekiq")

        assert shop.until(lambda: shop.evicted() == ["sidekiq"], 240)


def test_soft_slo_leaves_a_busy_worker_that_misses_its_objective_until_it_opts_in():
    slo = {
        "name": "tasks",
        "selector": {"matchLabels": {"app": "worker"}},
        "indicator": "latency",
        "age": "time() - timestamp(latency)",
        "atMost": "100ms",
    }
    with RecommendedShop(nodes=2) as shop:
        shop.deploy("base", "n1", uses=4.7, annotations=PINNED)
        shop.deploy("worker", "n1", uses=BUSY, spec=pod_spec())
        shop.use["worker"] = replace(shop.use["worker"], latency=0.03)
        shop.enforce(slos=[slo], rules=SOFT_SLO)
        shop.wait(420)
        assert (shop.records(), CHECK in shop.refusals) == ([], True)

        opt_in(shop, "worker")

        assert shop.until(shop.records, 240)
        assert [record.rule for record in shop.records()] == ["soft-slo"]


@pytest.mark.parametrize("worker_nodes", ["overloaded", "destination"])
def test_a_relief_plan_leaves_a_busy_worker_until_it_opts_in(worker_nodes):
    large, small = ("worker", "web") if worker_nodes == "overloaded" else ("web", "worker")
    with RecommendedShop() as shop:
        shop.deploy("base", "n1", uses=5.8, annotations=PINNED)
        shop.deploy(large, "n1", uses=3, spec=pod_spec(requests={"cpu": "6"}))
        shop.deploy(small, "n2", uses=0.2, spec=pod_spec(requests={"cpu": "3"}))
        shop.deploy("other", "n3", uses=0.2, requests=3, annotations=PINNED)
        shop.enforce()
        shop.wait(240)
        assert shop.records() == []

        opt_in(shop, "worker")

        assert shop.until(lambda: sorted(shop.evicted()) == ["web", "worker"], 900)
        assert shop.server.all("placementplans")


def fragment(shop, *, worker_uses, **policy):
    """Start a worker on n1, whose move to n2 would make room for a pod of 6 cores."""
    shop.deploy("worker", "n1", uses=worker_uses, spec=pod_spec(requests={"cpu": "3"}), annotations=TWICE)
    shop.deploy("large", "n2", uses=0.1, requests=4, annotations=PINNED)
    shop.enforce(**policy)
    shop.wait(30)


def add_large_pod(shop):
    shop.deploy("new", None, uses=0.1, requests=6)


def test_a_plan_waits_out_a_pause_and_moves_the_worker_once_it_has_been_idle_for_minutes():
    with RecommendedShop(nodes=2) as shop:
        fragment(shop, worker_uses=BUSY)
        shop.uses("worker", IDLE)
        shop.wait(90)
        add_large_pod(shop)
        shop.wait(150)
        assert shop.records() == []

        assert shop.until(lambda: shop.places("new") == {"n1": 1}, 600)


def test_a_plan_is_undone_if_the_worker_takes_a_task_while_its_replacement_starts():
    with RecommendedShop(nodes=2) as shop:
        fragment(shop, worker_uses=IDLE)
        original = pod_names(shop, "worker")
        add_large_pod(shop)
        assert shop.until(shop.records, 90)

        keep_busy(shop, f"shop/{original[0]}")
        shop.wait(420)

        (record,) = shop.records()
        assert (record.surge.phase, CHECK in record.surge.message) == (SurgePhase.UNDONE, True)
        assert pod_names(shop, "worker") == original


def start_moving_idle_worker(shop):
    """Return the name of the pod whose replacement has just been asked for."""
    shop.deploy("worker", "n1", uses=IDLE, spec=pod_spec(), annotations=TWICE)
    shop.edit("n1", spec={"taints": [{"key": "old", "effect": "PreferNoSchedule"}]})
    (original,) = pod_names(shop, "worker")
    shop.enforce(rules={"preferNoSchedule": {}})
    assert shop.until(shop.records, 900)
    return original


@pytest.mark.parametrize("takes_task", [False, True])
def test_a_single_move_ends_only_if_the_worker_is_still_idle(takes_task):
    with RecommendedShop(nodes=2) as shop:
        original = start_moving_idle_worker(shop)

        keep_busy(shop, f"shop/{original}" if takes_task else "")
        shop.wait(420)

        assert len(pod_names(shop, "worker")) == 1
        assert (pod_names(shop, "worker") == [original]) == takes_task


@pytest.mark.parametrize("stays_busy", ["old", "new"])
def test_if_both_copies_take_a_task_the_first_to_be_idle_goes(stays_busy):
    with RecommendedShop(nodes=2) as shop:
        original = start_moving_idle_worker(shop)
        shop.uses("worker", BUSY)
        shop.wait(120)
        (replacement,) = {*pod_names(shop, "worker")} - {original}
        busy = original if stays_busy == "old" else replacement

        shop.uses("worker", IDLE)
        keep_busy(shop, f"shop/{busy}")

        assert shop.until(lambda: pod_names(shop, "worker") == [busy], 420)


def test_a_rollback_for_any_other_cause_waits_for_the_task_of_the_replacement():
    with RecommendedShop(nodes=2) as shop:
        original = start_moving_idle_worker(shop)
        shop.uses("worker", BUSY)
        shop.wait(20)
        shop.server.put(merged(shop.server.find("pods", original, "shop"), {"metadata": {"annotations": PINNED}}))

        shop.wait(120)
        assert len(pod_names(shop, "worker")) == 2
        assert "may have taken a task" in shop.records()[0].surge.message
        shop.uses("worker", IDLE)

        assert shop.until(lambda: pod_names(shop, "worker") == [original], 420)


def test_the_opt_in_ends_the_wait_of_a_rollback():
    with RecommendedShop(nodes=2) as shop:
        original = start_moving_idle_worker(shop)
        shop.uses("worker", BUSY)
        assert shop.until(lambda: "may have taken a task" in shop.records()[0].surge.message, 780)

        opt_in(shop, "worker")

        assert shop.until(lambda: pod_names(shop, "worker") == [original], 120)


def test_a_rollback_waits_for_a_task_that_outlasts_the_deadline():
    with RecommendedShop(nodes=2) as shop:
        original = start_moving_idle_worker(shop)
        shop.uses("worker", BUSY)
        shop.wait(120)
        both = pod_names(shop, "worker")

        shop.wait(780)
        (record,) = shop.records()
        assert shop.server.clock.now() > record.surge.deadline + 120
        assert (record.surge.phase, len(both), pod_names(shop, "worker")) == (SurgePhase.GIVING_BACK, 2, both)
        shop.uses("worker", IDLE)

        assert shop.until(lambda: pod_names(shop, "worker") == [original], 480)


@pytest.mark.parametrize("only_safe_moves", [True, False])
def test_a_busy_worker_stays_on_a_node_whose_taint_it_does_not_tolerate(only_safe_moves):
    with RecommendedShop(nodes=2) as shop:
        shop.deploy("worker", "n1", uses=BUSY, spec=pod_spec(), annotations=TWICE)
        shop.edit("n1", spec={"taints": [{"key": "broken", "effect": "NoSchedule"}]})
        shop.enforce(eviction={"onlySafeMoves": only_safe_moves})

        assert shop.until(lambda: CHECK in shop.refusals or shop.evicted(), 900)
        assert shop.places("worker") == {"n1" if only_safe_moves else "n2": 1}


@pytest.mark.parametrize(
    ("port", "uses", "node"), [("metrics", BUSY, "n1"), ("metrics", IDLE, "n2"), ("http", BUSY, "n2")]
)
def test_a_single_replica_whose_service_has_only_metrics_moves_once_it_is_idle(port, uses, node):
    with RecommendedShop(nodes=2) as shop:
        shop.deploy("invoicer", "n1", uses=uses, spec=pod_spec(), serves=False)
        shop.server.put(merged(service("invoicer", namespace="shop"), {"spec": {"ports": [{"name": port, "port": 1}]}}))
        shop.edit("n1", spec={"taints": [{"key": "broken", "effect": "NoSchedule"}]})
        shop.enforce()
        shop.until(shop.evicted, 420)

        assert shop.places("invoicer") == {node: 1}
        assert node == "n2" or "its Services expose only metrics" in shop.refusals[CHECK]


def test_a_namespace_lets_only_its_workers_with_several_replicas_surge():
    with RecommendedShop() as shop:
        for app, nodes in {"invoice-pdf": ("n1", "n2"), "invoicer": ("n1",)}.items():
            shop.deploy(app, *nodes, uses=1, spec=pod_spec(probe=False), serves=False)
        shop.edit("n1", spec={"taints": [{"key": "broken", "effect": "NoSchedule"}]})
        shop.enforce()
        shop.wait(240)
        assert (shop.records(), "no Service selects it" in shop.refusals[CHECK]) == ([], True)

        namespace = shop.server.find("namespaces", "shop")
        shop.server.put(merged(namespace, {"metadata": {"annotations": {MOVE_FOR_LOAD: "true"}}}))
        shop.wait(240)

        moves = [(record.workload.name, record.surge.phase) for record in shop.records()]
        assert moves == [("invoice-pdf", SurgePhase.DONE)]


@pytest.mark.parametrize("busy_node", ["n1", "n2"])
def test_a_repair_takes_the_idle_replica_if_either_would_do(busy_node):
    with RecommendedShop(nodes=3) as shop:
        for node, zone in {"n1": "a", "n2": "a", "n3": "b"}.items():
            shop.edit(node, metadata={"labels": {"zone": zone}})
        apart = {"topologyKey": "zone", "labelSelector": {"matchLabels": {"app": "worker"}}}
        affinity = {"podAntiAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": [apart]}}
        shop.deploy("worker", "n1", "n2", uses=IDLE, spec=pod_spec() | {"affinity": affinity})
        keep_busy(shop, shop.name_of("worker", busy_node))
        shop.enforce()

        assert shop.until(lambda: shop.evicted() == ["worker"], 900)
        assert shop.places("worker") == {busy_node: 1, "n3": 1}


def keep_busy(shop, busy_pod):
    """Give one pod a task, while its siblings use what they did."""
    usual = shop.cluster.scraper.loads

    class OneBusyPod(DemandModel):
        def of(self, pod, app, moment):
            profile = usual.of(pod, app, moment)
            return replace(profile, cores=BUSY) if pod == busy_pod else profile

    shop.cluster.scraper.loads = OneBusyPod(profiles=shop.use)


@pytest.mark.parametrize(
    ("source", "kind"), [("metrics-server", "Deployment"), ("kubelet", "Deployment"), ("prometheus-60s", "CronJob")]
)
def test_every_source_tells_an_idle_worker_from_a_busy_one(monkeypatch, tmp_path, source, kind):
    setup = Setup(source, "control-plane-host", kind, "none", "overload")
    with Installation(setup, monkeypatch, tmp_path) as shop:
        shop.deploy("runner", "n3", uses=BUSY, spec=pod_spec(requests={"cpu": "3"}), annotations=TWICE)
        shop.deploy("worker", "n4", uses=IDLE, spec=pod_spec(requests={"cpu": "4"}), annotations=TWICE)
        for node in ("n1", "n2"):
            shop.deploy(f"large-{node}", node, uses=0.1, requests=3, annotations=PINNED)
        shop.cluster.run(3)
        shop.cluster.clock.advance(420)
        shop.start()
        shop.wait(240)

        add_large_pod(shop)

        assert shop.until(lambda: shop.places("new") == {"n4": 1}, 420)
        assert shop.evicted() == ["worker"]


def test_a_busy_worker_is_no_partner_for_an_exchange(monkeypatch, tmp_path):
    setup = Setup("prometheus-15s", "control-plane-host", "Deployment", "none", "overload")
    with Installation(setup, monkeypatch, tmp_path) as shop:
        for node in ("n3", "n4"):
            shop.deploy(f"filler-{node}", node, uses=6.9, annotations=PINNED)
        shop.uses("reports", 4)
        shop.uses("search", 3)
        shop.uses("encoder", 5.8)
        (partner,) = shop.pods("web")
        shop.server.put(merged(partner, {"metadata": {"labels": {"app.kubernetes.io/component": "worker"}}}))
        shop.wait(300)
        shop.start()
        shop.wait(240)
        assert shop.evicted() == []

        opt_in(shop, "web")

        assert shop.until(lambda: {*shop.evicted()} == {"web", "search"}, 600)


@pytest.mark.parametrize("willing", ["false", "true"])
def test_a_node_is_emptied_of_an_unmeasured_worker_only_if_it_opts_in(willing):
    with SpareNode(web=()) as site:
        site.deploy("worker", "n2", uses=BUSY, spec=QUICK, annotations={MOVE_FOR_LOAD: willing})
        site.cluster.clock.advance(400)
        site.start().hurry()
        site.run(120)

        assert ("worker" in site.evicted()) == (willing == "true")
        assert (CHECK in site.report().staying_by_reason) == (willing == "false")


def test_explain_sees_the_work_before_a_pause_as_the_descheduler_does(monkeypatch):
    with RecommendedShop() as shop:
        shop.deploy("worker", "n1", uses=BUSY, spec=pod_spec())
        shop.wait(330)
        shop.uses("worker", IDLE)
        policy = policy_file("preset: recommended-v2")
        desk = Desk(SimpleNamespace(server=shop.server, policy=policy))
        source = SimulatedPrometheus(policy.current.policy, shop.cluster.scraper)
        monkeypatch.setattr("bayplan.explain.command.cluster_connection", lambda _: nullcontext(desk))
        monkeypatch.setattr(LiveSources, "prometheus", lambda *_: source)
        monkeypatch.setattr(
            "sources.signals.prometheus.narrowing.narrow", lambda query, *_: query
        )  # no PromQL is evaluated
        command = f"explain pod {shop.name_of('worker', 'n1')}"

        shop.wait(120)
        assert "suggests work in progress, and it used up to 2." in " ".join(desk(command).split())

        shop.wait(300)
        assert CHECK not in desk(command)
