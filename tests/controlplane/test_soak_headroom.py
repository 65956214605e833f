"""Which load the soak's auditor holds against a move, and what the soak counts."""

import pytest

from controlplane.soak.headroom import HeadroomRules, UseSample, overloading
from controlplane.soak.moves import trace_moves
from evaluation.soak.achievements import count_plans, node_minutes
from tests.controlplane.soak_cluster import Cluster, either_way
from tests.controlplane.stories import LATER, MADE

RULES = HeadroomRules(full={"CPU": 100, "memory": 100}, keep=0.1, known_after=90, repairs=frozenset({"repair"}))


class Measured(Cluster):
    """`web` and `api` run on n1, and `db` on n2. Each has used the given percentage of a node for long."""

    def __init__(self, resource="CPU", **use):
        super().__init__()
        self.resource, self.use, self.samples = resource, {}, []
        for app, node in (("web", "n1"), ("api", "n1"), ("db", "n2")):
            self.deploy(app, node)
        self.run(300, **use)

    def run(self, seconds, **use):
        """Change the use of some apps, and take samples."""
        self.use |= use
        gone = {one.body["metadata"]["name"] for one in self.changes if one.gone}
        nodes = {f"t/{name}": pod["spec"].get("nodeName") for name, pod in self.pods.items() if name not in gone}
        used = {pod: self.use.get(pod[2:].split("-")[0], 0) for pod in nodes}
        idle = {name: dict.fromkeys(nodes, 0) for name in RULES.full}
        for _ in range(seconds // 15):
            self.at += 15
            self.samples.append(UseSample(self.at, nodes, idle | {self.resource: used}))

    def step(self, name, target):
        """Return a plan's entry."""
        source = self.pods[name]["spec"]["nodeName"]
        return self.uid(name) | {"namespace": "t", "pod": name, "source": source, "target": target}

    def overloads(self, **use):
        """Return the findings once the replacements run."""
        self.run(30, **use)
        moves = trace_moves(self.changes, evicted={one.uid for one in self.calls if one.user != "drain"}, held=())
        return [one.text for one in overloading(moves, self.samples, RULES)]


@either_way
@pytest.mark.parametrize("resource", RULES.full)
@pytest.mark.parametrize(("web", "found"), [(30, 0), (31, 1)])
def test_destination_must_keep_its_headroom(surge, resource, web, found):
    cluster = Measured(resource, web=web, db=60)
    cluster.move("web-0", "n2", surge=surge)

    assert len(cluster.overloads()) == found


def test_finding_tells_the_loads_and_the_plan():
    cluster = Measured(web=55, db=60)
    cluster.plan("Evicting", entries=[cluster.step("web-0", "n3")])
    cluster.move("web-0", "n2", rule="plan")

    (text,) = cluster.overloads()

    assert text == (
        "plan moved web-0 from n1 to n2 at 00:05:00: expected a known CPU load of at most 90.0% there, got 115.0% at "
        "00:05:15; the pod has 55.0%, beside t/db-0 60.0%; "
        f"an eviction, meant for n3 by a plan (periodic) of {MADE}: web-0 from n1 to n3"
    )


@pytest.mark.parametrize("app", ["web", "db"])
@pytest.mark.parametrize(("lasted", "found"), [(75, 0), (90, 1)])
def test_load_is_known_once_it_has_lasted(app, lasted, found):
    cluster = Measured(web=30, db=30)
    cluster.run(lasted, **{app: 70})
    cluster.move("web-0", "n2")

    assert len(cluster.overloads()) == found


@pytest.mark.parametrize("app", ["web", "db"])
def test_load_that_has_ended_does_not_count(app):
    cluster = Measured(web=55, db=60)
    cluster.move("web-0", "n2")

    assert not cluster.overloads(**{app: 10})


@pytest.mark.parametrize("how", ["evicted", "terminating", "surging", "planned"])
def test_pod_that_leaves_does_not_count(how):
    cluster = Measured(web=55, db=60)
    db = cluster.pods["db-0"]
    {
        "evicted": lambda: cluster.evict("db-0", user="drain"),
        "terminating": lambda: cluster.tell("Pod", db | {"metadata": db["metadata"] | {"deletionTimestamp": LATER}}),
        "surging": lambda: cluster.detach("db-0"),
        "planned": lambda: cluster.plan("Evicting", entries=[cluster.step("web-0", "n2"), cluster.step("db-0", "n3")]),
    }[how]()
    cluster.move("web-0", "n2")

    assert not cluster.overloads()


@pytest.mark.parametrize("apart", [0, 30, 300])
def test_second_move_must_count_the_first(apart):
    cluster = Measured(web=20, api=20, db=60)
    cluster.move("web-0", "n2")
    cluster.run(apart)
    cluster.move("api-0", "n2")

    assert [text.split(" from ")[0] for text in cluster.overloads()] == ["some rule moved api-0"]


def test_newcomer_that_no_move_has_sent_is_unknown():
    cluster = Measured(web=20, db=60)
    cluster.deploy("new", "n2")
    cluster.run(30, new=20)
    cluster.move("web-0", "n2")

    assert not cluster.overloads()


@pytest.mark.parametrize(("web", "api", "found"), [(40, 0, 0), (45, 59, 1), (45, 61, 0)])
def test_repair_may_fill_a_node_or_make_it_as_busy_as_the_source(web, api, found):
    cluster = Measured(web=web, api=api, db=60)
    cluster.move("web-0", "n2", rule="repair")

    assert len(cluster.overloads()) == found


@pytest.mark.parametrize(("db", "found"), [(20, 0), (40, 1)])
def test_an_exchange_may_leave_a_node_overloaded_but_no_busier(db, found):
    cluster = Measured(web=30, api=80, db=db)
    cluster.plan("Evicting", "relief", entries=[cluster.step("web-0", "n2"), cluster.step("db-0", "n1")])
    cluster.move("db-0", "n1")
    cluster.move("web-0", "n2")

    assert len(cluster.overloads()) == found


def test_each_plan_counts_once_by_its_end():
    cluster = Cluster()
    for uid, phase in (("a", "Evicting"), ("a", "Completed"), ("a", "Completed"), ("b", "Aborted")):
        body = {"metadata": {"uid": uid}, "spec": {"trigger": "relief"}, "status": {"phase": phase}}
        cluster.tell("PlacementPlan", body)

    assert count_plans(cluster.changes) == {"plans completed (relief)": 1, "plans given up (relief)": 1}


def test_nodes_count_while_they_exist():
    cluster = Cluster()
    for minute, name, gone in ((2, "n1", False), (3, "n2", True), (7, "n4", False), (20, "n3", True)):
        cluster.at = 60 * minute
        cluster.tell("Node", {"metadata": {"name": name}}, gone=gone)

    assert node_minutes(cluster.changes, since=60, until=660) == 10 + 2 + 10 + 4
