"""Plans under the list `enforce`, with the shipped services under `recommended-v2`. No namespace has a label."""

import json

import pytest
import yaml
from click.testing import CliRunner

from bayplan.cli import main
from descheduler.process.config import DeschedulerConfig
from descheduler.process.service import Process
from descheduler.solver.opening import open_solver
from extender.page.frames import FrameReader
from policies.values.cluster import CLOSED_TAINT
from policies.values.totals import Figure
from policies.values.workload_kinds import DEPLOYMENT
from simulator.cluster import deployment, node, service
from simulator.kube.objects import merged
from simulator.loads import Profile
from simulator.prometheus import simulated_reader
from simulator.services import OWN, SimulatedDescheduler, SolvePace
from sources.kube.custom_resources import decode_plan
from sources.kube.report.consolidation import decode_consolidation
from sources.kube.report.totals import decode_daily_totals
from sources.policy_file import PolicyFile
from tests.raw import raw_dump
from tests.scenarios.consolidation.closing import rights_with
from tests.scenarios.recommended import PINNED, RecommendedShop, pod_spec
from tests.scenarios.steering.site import SHIPPED

pytestmark = pytest.mark.slow

LAYOUTS = {"extender": {}, "webhook": {key: SHIPPED[key] for key in ("steering", "scope")}}
CONSOLIDATING = {"consolidation": {"mode": "enforce", "quietFor": "30s"}}
NEEDS_SEARCH = "that needs search in the list enforce"


class _Teams(RecommendedShop):
    """Two nodes, and workloads that are named `namespace/app`."""

    def __init__(self, folder, layout="extender"):
        super().__init__(nodes=2)
        self.path, self.settings = folder / "policy.yaml", {"preset": "recommended-v2", **LAYOUTS[layout]}

    def add(self, name, on, *, cpu, uses=0.1, starts_in=0, **more):
        namespace, app = name.split("/")
        spec = pod_spec(grace=2, requests={"cpu": str(cpu)})
        spec["containers"][0]["readinessProbe"]["initialDelaySeconds"] = starts_in
        self.use[app] = Profile(cores=uses, cache=0, bandwidth=0, sways=0)
        self.server.put(service(app, namespace=namespace))
        self.server.put(deployment(app, namespace=namespace, replicas=1, cores=cpu, spec=spec, **more))
        if on:
            self.server.bind(self.pods(app)[0]["metadata"]["name"], on, namespace)

    def scatter(self, **index):
        """n1 is free once `search/index` has left for n2."""
        self.add("shop/db", "n2", cpu=2, annotations=PINNED)
        self.add("search/index", "n1", cpu=2, **index)

    def pods(self, app):
        live = (pod for pod in self.server.all("pods") if "deletionTimestamp" not in pod["metadata"])
        return [pod for pod in live if pod["metadata"].get("labels", {}).get("app") == app]

    def start(self, *listed, page=False, **more):
        super().wait(630)
        self.settings |= more
        self.write(*listed)
        self.file, cluster = PolicyFile(self.path), self.cluster
        cluster.install_extender(self.file, page=page)
        if cluster.extender is not None:
            self.file.listen(cluster.extender.service.use_policy)
        pace = SolvePace(resident=False)
        cluster.descheduler = SimulatedDescheduler(self.server, cluster.scraper, self.file, pace=pace)
        self.run(20)

    def write(self, *listed):
        self.path.write_text(yaml.safe_dump(self.settings | {"enforce": [*listed]}))

    def relist(self, *listed):
        self.write(*listed)
        self.file.poll()

    def wait(self, seconds):
        self.run(seconds)

    def plans(self):
        return [*map(decode_plan, self.server.all("placementplans"))]

    def report(self):
        return self.server.all("deschedulerreports")[0]

    def totals(self, figure):
        """Return what was done, and what was observed."""
        return [decode_daily_totals(self.report()).in_all(observed=one)[figure] for one in (False, True)]

    def is_surging(self):
        return any(DEPLOYMENT.mark in pod["metadata"]["labels"] for pod in self.pods("index"))

    def has_closed(self):
        return any(CLOSED_TAINT.key in str(one.get("spec")) for one in self.server.all("nodes"))


@pytest.fixture(params=LAYOUTS)
def teams(request, tmp_path):
    with _Teams(tmp_path, request.param) as made:
        yield made


def test_a_waiting_pod_learns_which_namespace_to_add_and_is_then_seated(teams):
    teams.scatter()
    teams.start("shop")
    teams.add("shop/large", None, cpu=7)
    teams.run(70)
    teams.add("shop/tiny", "n2", cpu=0.1)  # so that both searches are made again
    teams.run(130)

    assert [(plan.observing, NEEDS_SEARCH in plan.reason) for plan in teams.plans()] == [(True, True)]
    assert NEEDS_SEARCH in teams.report()["status"]["noPlan"]["reason"]
    told = {one["message"] for one in teams.server.all("events", "shop") if one["reason"] == "NoPlan"}
    assert "no plan places it: room could be made, but that needs another namespace in the list enforce" in told
    assert (teams.places("index"), teams.evicted(), teams.totals(Figure.PODS_SEATED)) == ({"n1": 1}, [], [0, 1])

    teams.relist("shop", "search")

    assert teams.until(lambda: teams.totals(Figure.PODS_SEATED) == [1, 1], 150), teams.plans()
    assert (teams.places("large"), "noPlan" in teams.report()["status"]) == ({"n1": 1}, False)


@pytest.mark.parametrize("drains", [{}, {"enforce": ["*"]}], ids=["nothing", "only drains"])
def test_an_empty_list_observes_all_namespaces(teams, drains):
    teams.scatter()
    teams.start(drains=drains)
    teams.add("shop/large", None, cpu=7)
    teams.run(30)

    assert [plan.reason for plan in teams.plans()] == [
        "observed, not carried out: that needs search, shop in the list enforce"
    ]
    assert ([one.state for one in teams.records()], teams.is_surging()) == (["Observed"], False)


def test_no_listed_pod_moves_for_an_unlisted_one_whose_observed_plan_delays_no_other(teams):
    teams.scatter()
    teams.start("search")
    teams.add("shop/large", None, cpu=7)
    assert teams.until(teams.plans, 15)
    assert (teams.plans()[0].observing, teams.is_surging()) == (True, False)

    teams.server.put(deployment("large", namespace="shop", replicas=0, cores=7))
    teams.add("search/big", None, cpu=7)

    assert teams.until(teams.is_surging, 12), teams.plans()


def test_no_plan_fails_while_a_replica_lacks_the_new_list(teams):
    teams.scatter()
    RecommendedShop.wait(teams, 630)
    teams.write("shop")
    cluster, old = teams.cluster, PolicyFile(teams.path)
    cluster.install_extender(old)
    if cluster.extender is not None:
        old.listen(cluster.extender.service.use_policy)
    with teams.server.writing() as writer:
        writer.store.is_listed = {"shop", "search"}.__contains__  # Helm changes admission at once
    teams.write("shop", "search")
    new, pace = PolicyFile(teams.path), SolvePace(resident=False)
    cluster.descheduler = SimulatedDescheduler(teams.server, cluster.scraper, new, pace=pace)
    teams.run(20)
    teams.add("shop/large", None, cpu=7)
    teams.run(60)
    assert "has not yet read the policy that acts in search" in teams.report()["status"]["cause"]

    old.poll()

    assert teams.until(lambda: teams.places("large") == {"n1": 1}, 150), teams.report()["status"].get("noPlan")
    assert len(teams.plans()) == 1, [one.reason for one in teams.plans()]


def test_observed_records_leave_a_real_plan_room_for_its_own(tmp_path):
    with _Teams(tmp_path) as teams:
        teams.scatter()
        teams.start("shop", eviction={"maxRecords": 1})
        teams.add("shop/large", None, cpu=7)
        assert teams.until(teams.records, 60)

        teams.relist("shop", "search")

        assert teams.until(teams.is_surging, 90), teams.report()["status"].get("noPlan")


@pytest.mark.parametrize("purpose", ["relief", "violations"])
def test_room_for_an_unlisted_pod_that_must_leave_is_only_observed(tmp_path, purpose):
    with _Teams(tmp_path) as teams:
        teams.server.put(node("n3", cores=8, gigabytes=32))
        teams.add("shop/hog", "n1", cpu=3, uses=5.5 if purpose == "relief" else 0.1, annotations=PINNED)
        teams.add("search/index", "n1", cpu=5, uses=2.3)
        teams.add("search/crawl", "n2", cpu=3.5)
        teams.add("shop/db", "n3", cpu=4, annotations=PINNED)
        if purpose == "violations":
            taints = {"spec": {"taints": [{"key": "retiring", "effect": "NoSchedule"}]}}
            teams.server.put(merged(teams.server.all("nodes")[0], taints))
        teams.start("shop", plan={purpose: True})
        before = teams.server.all("pods")

        assert teams.until(teams.plans, 420), teams.report()["status"]["lastRun"]
        teams.run(45)

        assert [(one.trigger, NEEDS_SEARCH in one.reason) for one in teams.plans()] == [(purpose, True)]
        assert teams.server.all("pods") == before


def test_a_running_plan_gives_its_pod_back_when_the_namespace_leaves_the_list(teams):
    teams.scatter(starts_in=30)
    teams.start("shop", "search")
    teams.add("shop/large", None, cpu=7)
    assert teams.until(teams.is_surging, 60)

    teams.relist("shop")
    teams.run(90)

    assert [plan.phase for plan in teams.plans() if not plan.observing] == ["Aborted"]
    assert (teams.places("index"), teams.is_surging(), teams.evicted()) == ({"n1": 1}, False, [])


def test_a_node_is_closed_only_while_its_pods_are_listed(teams):
    teams.scatter(starts_in=30)
    teams.start("shop", plan=CONSOLIDATING)

    assert not teams.until(teams.has_closed, 120)
    assert "search is not in enforce" in str(decode_consolidation(teams.report()["status"]).staying)

    teams.relist("shop", "search")
    assert teams.until(teams.is_surging, 150), teams.report()["status"]["consolidation"]

    teams.relist("shop")
    assert teams.until(lambda: not teams.has_closed(), 90)
    assert (teams.places("index"), teams.evicted()) == ({"n1": 1}, [])


def test_an_empty_list_shows_the_node_that_could_go(teams):
    teams.scatter()
    teams.start(plan=CONSOLIDATING)

    assert not teams.until(teams.has_closed, 90)
    assert teams.totals(Figure.NODES_FREED) == [0, 1]


def test_room_that_only_unlisted_pods_can_free_is_observed(tmp_path):
    with _Teams(tmp_path) as teams:
        teams.scatter()
        teams.start("shop", plan={"keepRoom": [{"requests": {"cpu": 7}}]})
        teams.run(200)

        assert [(plan.observing, NEEDS_SEARCH in plan.reason) for plan in teams.plans()] == [(True, True)]
        assert teams.places("index") == {"n1": 1}


@pytest.mark.parametrize(
    ("listed", "observing"), [((), [True]), (("search",), [True]), (("shop",), []), (("shop", "search"), [False])]
)
def test_an_exchange_needs_both_namespaces(teams, listed, observing):
    teams.add("shop/hog", "n1", cpu=4, uses=5.8, annotations=PINNED)
    teams.add("shop/base", "n2", cpu=4, uses=4.2, annotations=PINNED)
    teams.add("shop/big", "n1", cpu=1, uses=3)
    teams.add("search/small", "n2", cpu=1, uses=1)
    teams.start(*listed)
    teams.run(150)

    assert [(plan.trigger, plan.observing) for plan in teams.plans()] == [("relief", one) for one in observing]
    assert sorted(teams.evicted()) == ([] if all(observing) else ["big", "small"])


@pytest.mark.parametrize(("listed", "missing"), [((), ["search", "shop"]), (("shop",), ["search"])])
def test_commands_name_the_list_and_neither_label_nor_mode(teams, tmp_path, listed, missing):
    teams.scatter()
    RecommendedShop.wait(teams, 630)
    teams.add("shop/large", None, cpu=7)
    teams.run(5)
    teams.write(*listed)
    kinds = ("nodes", "namespaces", "pods", "deployments", "replicasets")
    (tmp_path / "dump").write_text(json.dumps(raw_dump([one for kind in kinds for one in teams.server.all(kind)])))

    def ask(words):
        result = CliRunner().invoke(main, f"{words} {tmp_path / 'dump'} --policy {teams.path}")
        assert result.exit_code == 0, result.output
        assert not [one for one in ("bayplan.dev/enroll", "plan.mode") if one in result.output]
        return result.stdout

    needs = f"that needs {', '.join(missing)} in the list enforce"
    assert json.loads(ask("plan solve --no-curve -o json"))["unlisted"] == missing
    assert needs in ask("plan solve")
    waiting = ask("explain workload shop/large --snapshot")
    assert (needs in waiting, "Bayplan acts in shop" in waiting) == (True, bool(listed))
    running = ask(f"explain pod search/{teams.pods('index')[0]['metadata']['name']} --snapshot")
    assert "it may move, if Bayplan finds a reason" in running
    assert "Bayplan only observes moves in search" in running
    assert "enforce" in ask("plan solve --consolidate")
    assert "observe" in ask("explain node n1 --snapshot")


def test_real_and_observed_gains_are_counted_apart(tmp_path):
    with _Teams(tmp_path) as teams:
        teams.server.put(*(node(name, cores=8, gigabytes=32) for name in ("n3", "n4")))
        for namespace, on in (("shop", "n1"), ("search", "n2")):
            teams.add(f"{namespace}/hog{on}", on, cpu=2, uses=5.5, annotations=PINNED)
            teams.add(f"{namespace}/web{on}", on, cpu=0.5, uses=2.3)
        teams.start("shop", page=True)
        teams.run(240)
        frames = FrameReader(teams.cluster.extender.service.memory)

        assert teams.totals(Figure.OVERLOADS_ENDED) == teams.totals(Figure.MOVES) == [1, 1]
        assert frames.frame(now=teams.cluster.clock.now())["summary"]["observed"] == 1

        _, observed = teams.totals(Figure.OVERLOAD_SECONDS)
        teams.relist("shop", "search")
        teams.run(45)

        assert teams.totals(Figure.OVERLOAD_SECONDS)[1] == observed > 0
        assert frames.frame(now=teams.cluster.clock.now())["summary"]["observed"] == 0


def test_a_single_run_observes_the_plan_that_it_may_not_make(tmp_path):
    with _Teams(tmp_path) as teams:
        teams.scatter()
        teams.add("shop/large", None, cpu=7)
        RecommendedShop.wait(teams, 630)
        teams.write("shop")
        cluster = teams.cluster
        config = DeschedulerConfig(
            api=teams.server.connect("once", rights_with("surge")),
            policy=PolicyFile(teams.path),
            open_signals=lambda given, seen: simulated_reader(given, cluster.scraper, seen, cluster.clock),
            namespace=OWN,
            holder="once",
            clock=cluster.clock,
            open_solver=lambda section: open_solver(section, resident=False),
        )

        for _ in range(2):
            Process(config).run_once()
            assert NEEDS_SEARCH in teams.report()["status"]["noPlan"]["reason"]

        assert [plan.observing for plan in teams.plans()] == [True]
