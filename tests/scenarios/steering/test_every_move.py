"""No kind of move sends a pod to a spoiled destination, with the shipped services and preset.

One replica of `api` is far busier than its siblings. It runs on n1, and only n2 can take it. For a plan, the slow
starter `guest` has to leave n2 first, which gives time to spoil that node between two steps.
"""

import math

import pytest

from simulator.cluster import node
from simulator.kube.objects import merged
from simulator.loads import Profile
from simulator.memory import MemoryGrowth
from simulator.prometheus import SimulatedPrometheus, SourceUnreachable
from tests.scenarios.plans.outcomes import plans
from tests.scenarios.recommended import EVICTED_FIRST, PINNED, RecommendedShop, pod_spec

GIB = 2**30
ARCH = "kubernetes.io/arch"
SINGLE_MOVES = ["load", "memory", "repair", "optional"]
PLANS = {
    "exchange": {},
    "relief": {},
    "pending": {},
    "violations": {"violations": True},
    "kept room": {"keepRoom": [{"requests": {"cpu": 7}}]},
    "consolidation": {"consolidation": {"mode": "enforce", "margin": "0%"}},
}
RULES = {"nodeConditions": {"conditions": [{"type": "KernelDeadlock"}]}, "preferNoSchedule": {}, "evenOut": "off"}
ONE_AT_A_TIME = {"eviction": {"victimsPerWorkload": 1}}  # or a plan would move the idle replicas instead
SPOILERS = {
    "too busy for this pod": lambda site: site.uses("resident", 6.0),
    "too full for this pod": lambda site: site.grow("resident", "n2", gib=23),
    "overloaded": lambda site: site.uses("resident", 9),
    "unmeasured": lambda site: site.cluster.scraper.silent.update(n2=math.inf),
    "sick": lambda site: site.sicken("n2"),
    "other architecture": lambda site: site.edit("n2", metadata={"labels": {ARCH: "arm64"}}),
}
LAST_RESORTS = {("repair", "unmeasured")}


class Site(RecommendedShop):
    """The cluster in which one kind of move wants the busy replica on n2."""

    def __init__(self, kind):
        super().__init__(nodes=4)
        self.kind = kind
        for name in ("n1", "n2", "n3", "n4"):
            takes_guest = name != ("n3" if kind == "exchange" else "n1")
            self.edit(name, metadata={"labels": {ARCH: "amd64", "guests": str(takes_guest)}})
        self.deploy("api", "n1", *["n4"] * 4, uses=0.1, spec=pod_spec(requests={"cpu": "2"}))
        self.deploy("resident", "n2", uses=1, requests=5.5, annotations=PINNED)
        self.deploy("full", "n3", uses=0.2, requests=6.5, annotations=PINNED)
        self.cluster.loads.surges[self.name_of("api", "n1")] = Profile(cores=3.4, cache=0, bandwidth=0, sways=0)
        self.grow("api", "n1", gib=10)
        if kind in {"load", "exchange", "relief", "memory"}:
            self.deploy("hog", "n1", uses=1 if kind == "memory" else 5, annotations=PINNED)
            self.grow("hog", "n1", gib=21 if kind == "memory" else 1)
        if kind == "pending":
            self.deploy("idle", "n1", uses=0.1, requests=3.5, annotations=PINNED)
        if kind in PLANS:
            slow = pod_spec(requests={"cpu": "1"}) | {"nodeSelector": {"guests": "True"}}
            slow["containers"][0]["readinessProbe"]["initialDelaySeconds"] = 60
            self.deploy("guest", "n2", uses=0.1, spec=slow)

    def grow(self, app, node, *, gib):
        """Give a pod more memory."""
        self.cluster.memory.growth[self.name_of(app, node)] = [MemoryGrowth(since=0, size=gib * GIB)]

    def sicken(self, node):
        """Give a node the condition that the policy evicts for."""
        conditions = self.server.find("nodes", node)["status"]["conditions"]
        self.edit(node, status={"conditions": [*conditions, {"type": "KernelDeadlock", "status": "True"}]})

    def start(self):
        """Start Bayplan in a cluster that has long been quiet, and give it its reason to move."""
        self.wait(90)
        self.cluster.clock.advance(1800)
        self.enforce(after=0, rules=RULES, plan=ONE_AT_A_TIME | PLANS.get(self.kind, {}))
        if self.kind in {"repair", "violations", "optional"}:
            effect = "PreferNoSchedule" if self.kind == "optional" else "NoSchedule"
            self.edit("n1", spec={"taints": [{"key": "retiring", "effect": effect}]})
        if self.kind == "pending":
            self.wait(30)
            self.deploy("large", None, uses=0.1, requests=4)

    def moved_busy_pod(self):
        """Return whether the replica on n1 was detached or evicted, except for room that a later plan made on n4."""
        moves = (one for one in self.records() if (one.rule, one.destination) != ("consolidation", "n4"))
        return any((one.workload.name, one.node) == ("api", "n1") for one in moves)

    def touched(self):
        """Return the apps of the pods that were detached or evicted."""
        return [one.workload.name for one in self.records()]


def begins_within(kind):
    return 225 if kind in {"repair", "violations", "optional"} else 75


@pytest.mark.slow
@pytest.mark.parametrize("kind", [*SINGLE_MOVES, *PLANS])
def test_the_pod_moves_if_nothing_is_spoiled(kind):
    with Site(kind) as site:
        site.start()

        assert site.until(site.touched, begins_within(kind)), site.refusals
        assert site.until(lambda: site.moved_busy_pod() and site.places("api")["n2"], 240), [
            one.reason for one in plans(site)
        ]


@pytest.mark.slow
@pytest.mark.parametrize("spoiler", SPOILERS)
@pytest.mark.parametrize("kind", [*SINGLE_MOVES, *PLANS])
@pytest.mark.expects_blind("only 75% of 4 Ready nodes")  # the spoiler "unmeasured"
def test_spoiled_before_the_decision(kind, spoiler):
    with Site(kind) as site:
        SPOILERS[spoiler](site)
        site.start()

        site.wait(begins_within(kind))

        planned = [step.target for plan in plans(site) for step in plan.disruptions]
        assert site.moved_busy_pod() is ((kind, spoiler) in LAST_RESORTS)
        assert "n2" not in planned
        assert "bayplan" not in str(site.server.find("nodes", "n1").get("spec"))


@pytest.mark.slow
@pytest.mark.parametrize("spoiler", SPOILERS)
@pytest.mark.parametrize("kind", PLANS)
@pytest.mark.expects_blind("only 75% of 4 Ready nodes")  # the spoiler "unmeasured"
def test_spoiled_between_two_steps(kind, spoiler):
    with Site(kind) as site:
        site.start()
        site.until(site.touched, begins_within(kind))
        assert site.touched() == ["guest"]

        SPOILERS[spoiler](site)
        site.wait(180)

        # The rule that asked for a plan may still repair by itself.
        assert site.moved_busy_pod() is (kind == "violations" and ("repair", spoiler) in LAST_RESORTS)
        assert kind != "exchange" or site.places("guest") == {"n2": 1}  # half an exchange would add to the overload


@pytest.mark.slow
@pytest.mark.parametrize("kind", ["pending", "kept room", "consolidation"])
def test_a_plan_is_solved_again_for_a_node_that_has_headroom(kind):
    with Site(kind) as site:
        site.server.put(merged(node("warm", cores=8, gigabytes=32), {"metadata": {"labels": {ARCH: "amd64"}}}))
        site.deploy("worker", "warm", uses=5, requests=5, annotations=PINNED)  # one move would do, by the mean
        site.start()

        assert site.until(site.moved_busy_pod, 300)
        assert site.records()[-1].destination == "n2"


@pytest.fixture
def failing(monkeypatch):
    """The endings of the names of the queries that time out."""
    endings, evaluate = [], SimulatedPrometheus._evaluate

    def answer(self, query, times):
        if self._names.get(query, "").endswith(tuple(endings)):
            raise SourceUnreachable("timed out")
        return evaluate(self, query, times)

    monkeypatch.setattr(SimulatedPrometheus, "_evaluate", answer)
    return endings


@pytest.mark.slow
@pytest.mark.parametrize("kind", ["pending", "consolidation"])
def test_no_plan_begins_while_its_pods_cannot_be_measured(kind, failing):
    with Site(kind) as site:
        failing.append("cpu.pod")
        site.start()
        site.wait(begins_within(kind))
        assert (site.touched(), plans(site)) == ([], [])

        failing.clear()
        assert site.until(site.touched, 90)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("kind", "query", "cores"),
    [("pending", "", 6), ("pending", "cpu.node", 6), ("pending", "", 1), ("exchange", ".pod", 1)],
)
@pytest.mark.expects_blind("timed out", "recent pod usage could not be read")
def test_a_plan_waits_out_a_short_outage_between_two_steps(kind, query, cores, failing):
    with Site(kind) as site:
        site.start()
        site.until(site.touched, begins_within(kind))
        site.uses("resident", cores)
        site.wait(66)

        failing.append(query)
        site.wait(75)
        assert not site.moved_busy_pod()

        failing.clear()
        assert site.until(site.moved_busy_pod, 75) is (cores == 1)


@pytest.mark.slow
@pytest.mark.parametrize("kind", ["pending", "repair"])
@pytest.mark.parametrize("cores", [1, 6])
def test_cpu_still_counts_while_another_resource_is_missing(kind, cores, failing):
    with Site(kind) as site:
        failing.append("io.node")
        site.uses("resident", cores)
        site.start()

        assert site.until(site.touched, begins_within(kind)) is (cores == 1)


@pytest.mark.slow
@pytest.mark.expects_blind("Ready nodes have fresh signals")
def test_a_silent_node_takes_no_pod_while_all_lack_another_resource(failing):
    with Site("pending") as site:
        failing.append("io.node")
        SPOILERS["unmeasured"](site)
        site.start()

        assert not site.until(site.touched, begins_within("pending"))


@pytest.mark.slow
@pytest.mark.parametrize("restarts", [False, True])
@pytest.mark.expects_blind("timed out")
def test_a_repair_goes_by_requests_only_after_a_lasting_outage(failing, restarts):
    with Site("repair") as site:
        site.uses("resident", 6)
        site.start()
        site.wait(begins_within("repair"))

        failing.append("")
        if restarts:
            site.restart()

        assert not site.until(site.touched, 270)
        assert site.until(site.touched, 60)


@pytest.mark.slow
@pytest.mark.parametrize("busy", ["neighbour", "replacement"])
def test_a_surge_is_undone_if_others_have_overloaded_its_destination(busy):
    with RecommendedShop(nodes=2) as shop:
        slow = pod_spec()
        slow["containers"][0]["readinessProbe"]["initialDelaySeconds"] = 90
        shop.deploy("hog", "n1", uses=5.5, annotations=PINNED)
        shop.deploy("resident", "n2", uses=1, annotations=PINNED)
        shop.deploy("api", "n1", uses=3, spec=slow)
        shop.enforce(after=420)
        assert shop.until(lambda: shop.places("api")["n2"], 60)

        name = shop.name_of("resident" if busy == "neighbour" else "api", "n2")
        shop.cluster.loads.surges[name] = Profile(cores=9, cache=0, bandwidth=0, sways=0)
        shop.wait(150)

        assert shop.places("api") == {"n1" if busy == "neighbour" else "n2": 1}


@pytest.mark.slow
def test_a_plain_eviction_waits_until_the_memory_of_its_target_is_free():
    with RecommendedShop(nodes=4) as shop:
        for name, apps in {"n1": "api large", "n2": "api guest", "n3": "guest", "n4": "api guest"}.items():
            shop.edit(name, metadata={"labels": dict.fromkeys(apps.split(), "yes")})

        def deploy(app, *nodes, cores):
            spec = pod_spec(grace=60, requests={"cpu": cores}) | {"nodeSelector": {app: "yes"}}
            shop.deploy(app, *nodes, uses=0.1, spec=spec, annotations=EVICTED_FIRST)

        for app, name in (("api", "n1"), ("guest", "n2")):
            deploy(app, name, "n4", cores="3")
            shop.cluster.memory.growth[shop.name_of(app, name)] = [MemoryGrowth(since=0, size=18 * GIB)]
        shop.edit("n4", spec={"unschedulable": True})
        shop.enforce(after=420, plan=PLANS["pending"])
        shop.wait(30)
        deploy("large", None, cores="7")
        shop.wait(150)

        first, second = shop.records()
        assert (first.workload.name, second.workload.name) == ("guest", "api")
        assert second.at - first.at >= 59


@pytest.mark.slow
def test_a_replacement_that_loses_its_destination_keeps_to_its_architecture():
    with RecommendedShop(nodes=4) as shop:
        for name in ("n1", "n2", "n3", "n4"):
            shop.edit(name, metadata={"labels": {ARCH: "arm64" if name == "n3" else "amd64"}})
        shop.deploy("hog", "n1", uses=5.5, annotations=PINNED)
        shop.deploy("warm", "n4", uses=6.5, requests=3, annotations=PINNED)
        shop.deploy("api", "n1", uses=3, spec=pod_spec())
        shop.enforce()
        assert shop.until(lambda: shop.places("api")[None], 60)

        shop.edit("n2", spec={"unschedulable": True})
        shop.wait(3)

        assert shop.places("api") == {"n1": 1, "n4": 1}


@pytest.mark.slow
def test_a_destination_keeps_room_for_the_load_of_a_replacement_that_is_still_starting():
    with RecommendedShop(nodes=3) as shop:
        slow = pod_spec()
        slow["containers"][0]["readinessProbe"]["initialDelaySeconds"] = 500
        shop.deploy("base", "n3", uses=2, annotations=PINNED)
        for app, name, others in (("first", "n1", 5.5), ("second", "n2", 3)):
            shop.deploy(f"beside{app}", name, uses=others, annotations=PINNED)
            shop.deploy(app, name, uses=0.1, spec=slow)
            shard = Profile(cores=3, cache=0, bandwidth=0, sways=0)
            shop.cluster.loads.surges[f"shop/{shop.pods(app)[0]['metadata']['name']}"] = shard
        shop.enforce(after=900)
        shop.uses("besidesecond", 5.5)

        shop.wait(330)

        assert [(one.workload.name, one.destination) for one in shop.records()] == [("first", "n3")]
        assert "2 too busy (threshold 90%)" in shop.refusals["no-useful-move"]
