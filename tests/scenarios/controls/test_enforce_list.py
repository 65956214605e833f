"""The list `enforce` acts as if only its namespaces were in scope, and observes all others."""

import random
from dataclasses import replace

import pytest
import yaml

from policies.eviction.context import EvictionContext
from policies.model.loading import load
from policies.scope import PodScope
from policies.values.evictions import RecordState
from policies.values.pods import LATENCY
from policies.values.surges import SurgePhase
from simulator.cluster import deployment, service
from simulator.kube.objects import merged
from simulator.loads import Profile
from simulator.services import SimulatedDescheduler, policy_file
from tests.depth import depth
from tests.scenarios.plans.outcomes import plans
from tests.scenarios.recommended import PINNED, RecommendedShop, pod_spec
from tests.scenarios.settings import LAYOUTS

pytestmark = pytest.mark.slow

LISTED = {"enforce": ["shop"]}
SCOPED = {"scope": {"namespaces": {"include": ["shop"]}}, "enforce": ["*"]}
ONE_MOVE = {"maxRecords": 1, "limits": [{"scope": "cluster", "max": 1, "window": "1h"}]}


class _Teams(RecommendedShop):
    """A cluster with the namespaces `shop` and `search`."""

    def add(self, name, *nodes, uses, **more):
        namespace, app = name.split("/")
        self.use[app] = Profile(cores=uses, cache=0, bandwidth=0, sways=0)
        self.server.put(service(app, namespace=namespace))
        self.server.put(deployment(app, namespace=namespace, replicas=len(nodes), cores=0.1, spec=pod_spec(), **more))
        for pod, node in zip(self.pods(app), nodes, strict=True):
            if node:
                self.server.bind(pod["metadata"]["name"], node, namespace)

    def pods(self, app):
        live = (pod for pod in self.server.all("pods") if "deletionTimestamp" not in pod["metadata"])
        return [pod for pod in live if pod["metadata"].get("labels", {}).get("app") == app]

    def heat(self, name, node):
        self.add(f"{name}hog", node, uses=5.5, annotations=PINNED)
        self.add(name, node, uses=2.2)

    def start(self, settings, monkeypatch):
        self.wait(330)
        self.settings, self.results = {"preset": "recommended-v2", "drains": {"enabled": False}} | settings, []
        self.file = policy_file(yaml.safe_dump(self.settings))
        monkeypatch.setattr("simulator.cluster.policy_file", lambda _: self.file)
        self.cluster.install("")
        self.cluster.descheduler.on_cycle(self.results.append)
        self._listen()

    def relist(self, *names):
        self.file.current = load(yaml.safe_dump(self.settings | {"enforce": [*names]}), file="policy.yaml")
        if self.cluster.extender is not None:
            self.cluster.extender.service.use_policy(self.file.current)

    def moves(self, *, observed=False):
        return [one for one in self.records() if (one.state is RecordState.OBSERVED) == observed]

    def moved(self, *, observed=False):
        return [one.workload.name for one in self.moves(observed=observed)]


def _random_run(seed, settings, monkeypatch):
    rng = random.Random(seed)
    with _Teams(nodes=7) as teams:
        for node, namespaces in enumerate((["search"], ["shop"], ["shop", "search"], ["shop", "search"]), 1):
            uses = [rng.uniform(0.8, 1.8) for _ in range(3)]
            teams.add(f"search/hog{node}", f"n{node}", uses=7.7 - sum(uses), annotations=PINNED)
            for at, cores in enumerate(uses):
                teams.add(f"{rng.choice(namespaces)}/app{node}{at}", f"n{node}", uses=cores)
        for name in ("search/index", "shop/web"):
            teams.add(name, *["n5"] * 10, uses=0.02)
        teams.start(settings, monkeypatch)
        before = teams.server.all("pods", "search")
        teams.wait(330)
        assert teams.server.all("pods", "search") == before
        real = sorted((one.at, one.rule, one.pod, one.node, one.destination) for one in teams.moves())
        return real, teams.moves(observed=True)


@pytest.mark.parametrize("seed", range(depth(3, 30)))
def test_the_list_makes_the_moves_of_a_narrower_scope_and_writes_to_no_other_pod(seed, monkeypatch):
    layout = [*LAYOUTS.values()][seed % len(LAYOUTS)]

    real, observed = _random_run(seed, layout | LISTED, monkeypatch)

    assert (real, []) == _random_run(seed, merged(layout, SCOPED), monkeypatch)
    assert "expectedOverload" in {rule for _, rule, *_ in real}
    assert {(one.namespace, one.hypothetical) for one in observed} == {("search", False)}


@pytest.mark.parametrize("layout", LAYOUTS)
@pytest.mark.parametrize("first", [[], ["shop"]], ids=["empty", "another"])
def test_observing_keeps_the_pace_but_uses_up_nothing_once_the_namespace_is_listed(first, layout, monkeypatch):
    with _Teams(nodes=4) as teams:
        teams.add("shop/web", "n4", uses=0.1)
        teams.heat("search/index", "n1")
        teams.heat("search/crawl", "n2")
        teams.start(LAYOUTS[layout] | {"enforce": first, "eviction": ONE_MOVE}, monkeypatch)
        teams.wait(90)
        assert ([one.hypothetical for one in teams.moves(observed=True)], teams.moved()) == ([False], [])
        state = "acting: enforce has shop; other namespaces are observed" if first else "observing: enforce is empty"
        assert str(teams.results[-1].status) == state
        assert "scope" not in teams.refusals

        teams.relist("search")

        assert teams.until(teams.moved, 33), teams.refusals


@pytest.mark.parametrize("layout", LAYOUTS)
def test_moves_wait_until_what_steers_them_has_read_the_new_list(layout):
    with _Teams(nodes=4) as teams:
        teams.heat("shop/web", "n1")
        teams.add("shop/cart", "n2", uses=0.1)
        taint = {"spec": {"taints": [{"key": "gpu", "effect": "NoSchedule"}]}}
        teams.server.put(*(merged(one, taint) for one in teams.server.all("nodes") if one["metadata"]["name"] == "n2"))
        teams.wait(330)
        cluster, teams.settings = teams.cluster, {"preset": "recommended-v2"} | LAYOUTS[layout]
        teams.file, new = (policy_file(yaml.safe_dump(teams.settings | one)) for one in ({"enforce": []}, LISTED))
        cluster.install_extender(teams.file)
        cluster.descheduler = SimulatedDescheduler(teams.server, cluster.scraper, new)
        teams._listen()
        teams.wait(240)
        assert teams.moved() == []

        teams.relist("shop")

        assert teams.until(lambda: sorted(teams.moved()) == ["cart", "web"], 45), teams.refusals
        assert all(one.reserved_for for one in teams.moves())


@pytest.mark.parametrize(
    ("service", "neighbour", "is_real"),
    [("shop", "shop", True), ("shop", "search", False), ("search", "shop", False), ("search", "search", False)],
)
def test_a_cure_is_real_only_if_both_the_service_and_the_moved_pod_are_listed(service, neighbour, is_real, monkeypatch):
    with _Teams(nodes=2) as teams:
        teams.add(f"{service}/db", "n1", uses=2, annotations=PINNED | {LATENCY: "p99 <= 180ms"})
        teams.use["db"] = replace(teams.use["db"], latency=0.03)
        teams.add(f"{neighbour}/batch", "n1", uses=0.1)
        teams.start(LISTED, monkeypatch)
        teams.wait(60)
        teams.uses("batch", 4.5)
        teams.wait(300)

        assert [(one.rule, one.workload.name, one.happened) for one in teams.records()] == [
            ("objectives", "batch", is_real)
        ]


def test_a_pile_is_observed_once_beside_one_that_is_evened_out(monkeypatch):
    with _Teams(nodes=3) as teams:
        for name in ("search/index", "shop/web"):
            teams.add(name, *["n1", "n2"] * 6, uses=0.02)
        teams.start(LISTED, monkeypatch)
        teams.wait(420)

        assert teams.places("web") == {"n1": 4, "n2": 4, "n3": 4}
        assert teams.moved(observed=True) == ["index"] * 4


@pytest.mark.parametrize("left", [(), ("search",)])
def test_a_surge_is_undone_when_its_namespace_leaves_the_list(left, monkeypatch):
    with _Teams() as teams:
        teams.heat("shop/web", "n1")
        teams.start(LISTED, monkeypatch)
        assert teams.until(teams.moved, 120)

        teams.relist(*left)
        teams.wait(45)

        (record,) = teams.moves()
        assert record.surge.phase is SurgePhase.UNDONE
        assert "enforce" in record.surge.message
        assert [pod["metadata"]["name"] for pod in teams.pods("web")] == [record.pod]


@pytest.mark.parametrize("surge", [True, False])
def test_the_last_step_refuses_an_unlisted_pod_that_the_checks_let_through(surge, monkeypatch):
    monkeypatch.setattr(EvictionContext, "scope", property(lambda one: PodScope.of(one.policy.scope, "own")))
    monkeypatch.setattr("descheduler.cycle.choosing.listed_proposals", lambda proposals, _: proposals)
    with _Teams() as teams:
        teams.heat("search/index", "n1")
        eviction = {"onlySafeMoves": surge, "surge": {"enabled": surge}, "minReadyReplicas": 0}
        teams.start(LAYOUTS["own scheduler"] | LISTED | {"eviction": eviction}, monkeypatch)
        before = teams.server.all("pods", "search")
        teams.wait(60)

        assert any("search is not in enforce" in one for one in teams.refusals.values()), teams.refusals
        assert teams.server.all("pods", "search") == before


@pytest.mark.parametrize("layout", ["base", "own scheduler"])
def test_only_listed_pods_are_enrolled_and_kept_off_a_hot_node(layout, monkeypatch):
    with _Teams(nodes=2) as teams:
        teams.add("shop/hog", "n1", uses=7.7, annotations=PINNED)
        teams.start(LAYOUTS[layout] | LISTED, monkeypatch)
        teams.wait(30)
        for name in ("search/index", "shop/web"):
            teams.add(name, *[None] * 4, uses=0.02)
            teams.cluster.run(5)

        assert (teams.places("web"), teams.places("index")) == ({"n2": 4}, {"n1": 2, "n2": 2})
        assert {pod["spec"]["schedulerName"] for pod in teams.pods("index")} == {"default-scheduler"}


@pytest.mark.parametrize(
    ("big", "small", "observing"), [("shop", "shop", [False]), ("search", "search", [True]), ("shop", "search", [])]
)
def test_only_listed_pods_really_trade_places(big, small, observing, monkeypatch):
    with _Teams(nodes=2) as teams:
        teams.add("shop/hog", "n1", uses=5.8, annotations=PINNED)
        teams.add("shop/base", "n2", uses=4, annotations=PINNED)
        teams.add(f"{big}/big", "n1", uses=3)
        teams.add(f"{small}/small", "n2", uses=1)
        teams.start(LISTED, monkeypatch)
        teams.cluster.run(75)

        assert [one.observing for one in plans(teams)] == observing, teams.refusals
        assert bool(teams.moved()) == (observing == [False])


def test_failed_pods_are_cleaned_up_only_in_the_list(monkeypatch):
    with _Teams() as teams:
        teams.add("search/index", "n1", uses=0.1)
        teams.add("shop/web", "n2", uses=0.1)
        teams.wait(9)
        for pod in teams.pods("index") + teams.pods("web"):
            teams.server.put(merged(pod, {"status": {"phase": "Failed", "conditions": []}}))
        teams.start(LISTED | {"rules": {"failedPods": {"olderThan": "1m"}}}, monkeypatch)
        teams.wait(45)

        assert (teams.evicted(), [one.namespace for one in teams.moves(observed=True)]) == (["web"], ["search"]), (
            teams.refusals
        )
