"""Urgent work while other work waits for a slow replacement, with the shipped services in the simulated cluster."""

from contextlib import closing

import pytest

from evaluation.stage import Stage, make_node, recommended
from simulator.loads import Profile
from simulator.memory import MemoryEnforcer
from tests.scenarios.consolidation.closing import PINNED, QUICK, SpareNode
from tests.scenarios.plans.outcomes import plans
from tests.scenarios.settings import FOR_LOAD

pytestmark = pytest.mark.slow

SLOW = QUICK | {
    "containers": [{"name": "main", "readinessProbe": {"tcpSocket": {"port": 80}, "initialDelaySeconds": 300}}]
}
_ELSEWHERE = {"matchExpressions": [{"key": "kubernetes.io/hostname", "operator": "NotIn", "values": ["n2"]}]}
NOT_N2 = {"nodeAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": {"nodeSelectorTerms": [_ELSEWHERE]}}}


class Emptying(SpareNode):
    """n2 is being emptied, and the replacement of `slow` takes five minutes. `api` runs on n1."""

    def populate(self, web):
        """Start the workloads."""
        self.deploy("db", "n1", "n3", uses=1, requests=2, annotations=PINNED)
        self.deploy("api", "n1", uses=0.5, requests=2, spec=QUICK)
        self.deploy("batch", "n3", uses=0.1, requests=2, spec=QUICK)
        self.deploy("hog", "n1", uses=1, annotations=PINNED)
        self.deploy("slow", "n2", *web, uses=0.1, spec=SLOW)
        self.cluster.clock.advance(300)

    def begin(self, policy):
        """Run until the surge has begun."""
        self.start(policy=policy, removeWithin="30m").hurry().until(self.detached)
        self.run(3)

    def use_more(self, **cores):
        """Change the load of apps."""
        self.use |= {app: Profile(cores=each, cache=0, bandwidth=0, sways=0) for app, each in cores.items()}

    def ends(self):
        """Return the trigger and phase of each plan."""
        return sorted((plan.trigger, str(plan.phase)) for plan in plans(self))


def test_overloaded_node_is_relieved_while_the_plan_goes_on():
    with Emptying(web=()) as site:
        site.begin(FOR_LOAD)
        site.use_more(hog=4.5, api=3.5)

        site.until(lambda: "api" in site.evicted(), 150)

        assert site.ends() == [("consolidation", "Evicting")]


def test_plan_makes_way_if_its_surge_holds_up_the_workload_that_must_move():
    with Emptying(web=("n1",)) as site:
        site.begin(FOR_LOAD)
        site.use_more(hog=5.2, slow=2.2, api=0)

        site.until(lambda: any(pod["spec"]["nodeName"] == "n1" for pod in site.detached()), 150)

        assert plans(site)[0].reason.startswith("it made way for the move of shop/slow")


@pytest.mark.parametrize(
    ("cores", "ends"),
    [(5, [("consolidation", "Aborted"), ("scheduling-failure", "Completed")]), (7, [("consolidation", "Evicting")])],
)
def test_pending_pod_ends_the_plan_only_if_another_plan_places_it(cores, ends):
    with Emptying(web=()) as site:
        site.begin({"plan": {"trigger": "scheduling-failure"}})
        site.deploy("large", None, uses=0.1, requests=cores, spec={"affinity": NOT_N2})

        site.run(25)

        assert site.ends() == ends


class Retiring(SpareNode):
    """`api` can relieve n1, and `slow`, which takes five minutes to start, does not tolerate its new taint."""

    def populate(self, _web):
        """Start the workloads."""
        stays = {"tolerations": [{"key": "old", "operator": "Exists"}]}
        self.deploy("hog", "n1", uses=1, annotations=PINNED, spec=stays)
        self.deploy("api", "n1", uses=0.5, spec=QUICK | stays)
        self.deploy("slow", "n1", uses=0.1, spec=SLOW)


def test_repair_leaves_the_limit_of_a_node_that_has_just_become_overloaded_to_its_relief():
    with Retiring() as site:
        site.start(policy=FOR_LOAD | {"buoyancy": {"descheduleAfter": "2m"}}, mode="off").run(1)
        Emptying.use_more(site, hog=5.5, api=4.5)
        site.run(75)
        site.change_node({"spec": {"taints": [{"key": "old", "effect": "NoSchedule"}]}}, "n1")

        site.until(site.detached, 150)

        assert [pod["metadata"]["labels"]["app"] for pod in site.detached()] == ["api"]


STAYS = {"tolerations": [{"key": "old", "operator": "Exists"}]}


@pytest.fixture
def stage():
    with closing(Stage(1)) as made:
        made.server.put(make_node("n1"), make_node("n2"))
        yield made


def retire(stage):
    stage.taint("n1", "old")
    stage.run(180)  # eviction.misplacedFor


def add_large_pod(stage):
    stage.deploy("large", [None], cores=5.5, uses=0.1, gib=0.1)


@pytest.mark.parametrize("cause", [retire, add_large_pod])
def test_slow_surge_off_a_node_does_not_hold_up_its_relief_for_memory(stage, cause):
    stage.deploy("cache", ["n1"], cores=1, gib=14, pinned=True, spec=STAYS)
    stage.deploy("api", ["n1"], cores=1, gib=6, spec=STAYS)
    stage.deploy("slow", ["n1"], cores=2, uses=0.1, gib=0.1, starts_in=540)
    stage.deploy("db", ["n2"], cores=4.5, uses=1, gib=1, pinned=True)
    kubelets = MemoryEnforcer(stage.server, stage.cluster.memory)
    stage.install(recommended(), after=900)
    stage.run(30)  # until enrolment is on
    cause(stage)
    stage.run(45)
    assert len(stage.pods("slow")) == 2

    stage.deploy("agent", ["n1"], cores=0.1, gib=6, pinned=True, spec=STAYS)
    stage.grow(stage.pods("cache")[0], gib=6.5, over=450)
    stage.run(450)

    assert [pod["spec"]["nodeName"] for pod in stage.pods("api")] == ["n2"]
    assert not kubelets.evicted + kubelets.killed


@pytest.mark.parametrize("starts_in", [180, 210])
def test_memory_move_does_not_hold_up_a_surge_that_relieves_the_node_sooner(stage, starts_in):
    stage.deploy("cache", ["n1"], cores=1, gib=4, pinned=True, spec=STAYS)
    stage.deploy("api", ["n1"], cores=1, gib=4, starts_in=240, spec=STAYS)
    stage.deploy("slow", ["n1"], cores=2, uses=0.1, gib=11, starts_in=starts_in)
    kubelets = MemoryEnforcer(stage.server, stage.cluster.memory)
    stage.install(recommended(), after=900)
    stage.run(30)  # until enrolment is on
    retire(stage)
    stage.run(20)
    assert len(stage.pods("slow")) == 2

    stage.deploy("agent", ["n1"], cores=0.1, gib=8, pinned=True, spec=STAYS)
    stage.grow(stage.pods("cache")[0], gib=6.5, over=330)
    stage.run(360)

    assert [pod["spec"]["nodeName"] for pod in stage.pods("slow")] == ["n2"]
    assert not kubelets.evicted + kubelets.killed


def test_plan_does_not_end_for_a_move_that_a_pdb_would_refuse_anyway(stage):
    stage.deploy("cache", ["n1"], cores=1, gib=14, pinned=True)
    stage.deploy("api", ["n1", "n2", "n2"], cores=0.2, gib=6, kind="StatefulSet")
    stage.patch("statefulsets", "api", {"metadata": {"annotations": {"bayplan.dev/move-for-load": "true"}}}, "shop")
    stage.server.put(
        {
            "apiVersion": "policy/v1",
            "kind": "PodDisruptionBudget",
            "metadata": {"name": "api", "namespace": "shop"},
            "spec": {"minAvailable": 3, "selector": {"matchLabels": {"app": "api"}}},
        }
    )
    stage.deploy("slow", ["n1"], cores=2, uses=0.1, gib=0.01, starts_in=240)
    stage.deploy("db", ["n2"], cores=4.5, uses=1, gib=1, pinned=True)
    stage.install(recommended(), after=900)
    stage.run(30)  # until enrolment is on
    stage.deploy("large", [None], cores=6, uses=0.1, gib=0.1)
    stage.run(45)

    stage.deploy("agent", ["n1"], cores=0.1, gib=10.6, pinned=True)
    stage.run(150)

    assert [plan["status"]["phase"] for plan in stage.server.peek("placementplans")] == ["Evicting"]
