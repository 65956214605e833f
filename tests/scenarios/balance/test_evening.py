"""`recommended-v2`, unchanged, evens out a Deployment after a node has returned.

The published result of deschedbench is that of its commit 92b6bdf.
"""

from collections import Counter
from contextlib import closing

import pytest

from simulator.controllers.workloads import active
from simulator.scenarios.model import ScenarioSpec
from simulator.scenarios.trial import ScenarioTrial
from sources.kube.custom_resources import decode_record
from tests.scenarios.settings import LAYOUTS, enforced

pytestmark = pytest.mark.slow

WEB = {"name": "web", "replicas": 60, "requests": {"cpu": "100m", "memory": "128Mi"}}
PILED = WEB | {"startOn": ["node-1", "node-3"]}
FEW = {"replicas": 12}
# The pods of martishin/k8s-descheduler-benchmark do nothing, and have no Service.
IDLE_WORKERS = {"readiness": {"probe": False}, "usage": {"cpu": "1m"}}


@pytest.fixture(autouse=True)
def _whole_seconds(monkeypatch):
    monkeypatch.setattr("simulator.cluster._TICK", 1.0)  # for speed


class Played:
    """The pods of `web` on each node by the second, the records and the measures of a scenario."""

    def __init__(self, *workloads, minutes, policy=(), **more):
        head = {"apiVersion": "bayplan.dev/v1alpha1", "kind": "Scenario", "duration": f"{minutes}m"}
        scenario = ScenarioSpec.model_validate(head | {"nodes": {"count": 3}, "workloads": workloads} | more)
        trial = ScenarioTrial(scenario, enforced(**dict(policy)))
        with closing(trial.cluster):
            server = trial.cluster.server
            self.counts, self.gaps = {}, {}
            for step, _ in enumerate(trial.steps(), 1):
                pods = (pod for pod in active(server.peek("pods")) if pod["metadata"]["name"].startswith("web-"))
                found = Counter(pod["spec"].get("nodeName") for pod in pods)
                self.last = self.counts[15 * step] = [found[name] for name in scenario.nodes.names]
                self.gaps[15 * step] = trial.measures["belowWantedWorkloadSeconds"]
            self.records, self.measures = [*map(decode_record, server.all("evictionrecords"))], trial.measures


def drains(*nodes, every):
    return [{"at": f"{at * every}s", "for": "60s", "drain": {"node": f"node-{one}"}} for at, one in enumerate(nodes)]


@pytest.mark.parametrize("layout", LAYOUTS)
def test_deschedbench_ends_even_and_never_below_60_ready(layout):
    played = Played(PILED | IDLE_WORKERS, minutes=11, policy=LAYOUTS[layout])

    assert played.counts[15] == [30, 0, 30]
    assert played.counts[600] == played.last == [20, 20, 20], str(played.counts)  # docs/measurements/methods.md
    assert len(played.records) == 20
    assert played.gaps[660] == 0


@pytest.mark.parametrize("layout", ["base", "webhook"])
def test_pods_that_are_young_from_an_upgrade_move_once_after_it(layout):
    probed = WEB | {"readiness": {"after": "5s"}}
    played = Played(probed, minutes=13, policy=LAYOUTS[layout], events=drains(3, 1, 2, every=90))

    assert played.counts[240][1] == 0
    assert played.last == [20, 20, 20], str(played.counts)
    assert len(played.records) == 20
    assert played.gaps[780] == played.gaps[240]


def test_observing_names_the_same_moves_once():
    played = Played(PILED | FEW, minutes=6, policy={"enforce": []})

    assert played.last == [6, 0, 6]
    assert Counter((one.node, one.destination) for one in played.records) == {
        ("node-1", "node-2"): 2,
        ("node-3", "node-2"): 2,
    }


@pytest.mark.parametrize(("least", "moves", "removed"), [(2, 0, 1), (3, 4, 0)])
def test_the_autoscaler_gets_the_node_if_it_wants_it(least, moves, removed):
    played = Played(PILED | FEW | {"requests": {"cpu": "1500m"}}, minutes=12, autoscaler={"minNodes": least})

    assert (len(played.records), played.measures["nodesRemoved"]) == (moves, removed)


def test_a_node_that_is_busy_without_requests_is_not_filled():
    miner = {"name": "miner", "replicas": 1, "startOn": ["node-2"], "requests": WEB["requests"], "usage": {"cpu": 8}}

    assert not Played(PILED | FEW, miner, minutes=5).records


def test_a_node_that_keeps_being_cordoned_is_not_filled():
    assert not Played(PILED | FEW, minutes=7, events=drains(2, 2, 2, every=180)).records


@pytest.mark.parametrize(
    ("replicas", "event"), [(3, {"scale": {"workload": "web", "replicas": 60}}), (60, {"rollOut": "web"})]
)
def test_what_placement_by_load_has_chosen_stays(replicas, event):
    played = Played(WEB | {"replicas": replicas}, minutes=7, events=[{"at": "30s"} | event])

    assert sum(played.last) == 60
    assert not played.records


@pytest.mark.parametrize("layout", LAYOUTS)
@pytest.mark.parametrize(("replicas", "expected"), [(2, [0, 1, 1]), (3, [1, 1, 1]), (6, [2, 2, 2])])
def test_replicas_on_the_idlest_node_are_spread_over_busier_ones(layout, replicas, expected):
    piled = WEB | {"replicas": replicas, "startOn": ["node-1"], "readiness": {"after": "5s"}}
    busy = {"replicas": 1, "requests": {"cpu": "800m"}, "usage": {"cpu": 3}}
    neighbours = [busy | {"name": f"on-{node}", "startOn": [node]} for node in ("node-2", "node-3")]

    played = Played(piled, *neighbours, minutes=9, policy=LAYOUTS[layout])

    assert sorted(played.last) == expected, str(played.counts)
    assert len(played.records) == replicas - played.last[0]
    assert played.gaps[540] == 0


def test_a_deployment_that_each_scale_down_piles_up_is_spread_only_once():
    def scale(minute, replicas):
        return {"at": f"{minute}m", "scale": {"workload": "web", "replicas": replicas}}

    # Of 13, 13 and 12 pods, the ReplicaSet removes the 26 on the fuller nodes.
    web = WEB | {"replicas": 38, "readiness": {"after": "5s"}}
    events = [scale(1, 12), scale(10, 38), scale(12, 12)]

    played = Played(web, minutes=24, events=events)

    assert max(played.counts[120]) >= 9, str(played.counts)
    assert played.counts[585] == [4, 4, 4]
    assert max(played.last) >= 9
    assert len(played.records) == max(played.counts[120]) - 4
