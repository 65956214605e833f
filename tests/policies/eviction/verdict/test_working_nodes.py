"""Evidence against a node excludes it, and missing evidence ranks it behind. n2 is cooler than n3."""

from dataclasses import replace

import pytest

from policies.values.evictions import Landing, as_evidence
from policies.values.pods import Owner, Phase
from policies.values.resources import Resources
from tests.builders import HOUR, NOW, make_pod, residents
from tests.descheduler.verdict_scene import Scene
from tests.policies.situations import make_record

BOTH, BEHIND, EXCLUDED = ["n2", "n3"], ["n3", "n2"], ["n3"]
ELSEWHERE = make_pod("api-1", node="n3", workload="api")


def scene(*pods, on=("n2", "n3"), waits=0.0, **more):
    found = Scene(pods=[*residents(*on), *pods], **more)
    for node, standing in found.standings.items():
        found.standings[node] = replace(standing, cpu_waits=waits if node == "n2" else 0.0)
    return found


def came(name, *, ago=300, node="n2", **more):
    at = NOW - ago
    return make_pod(name, node=node, workload=name.partition("-")[0], created_at=at, bound_at=at, **more)


def stuck(name="api-0", phase=Phase.PENDING, **more):
    return came(name, phase=phase, ready=False, ready_since=None, **more)


@pytest.mark.parametrize(
    ("pods", "ranked"),
    [
        pytest.param([stuck(), ELSEWHERE], EXCLUDED, id="its sibling runs elsewhere"),
        pytest.param([stuck(ago=60), ELSEWHERE], BOTH, id="it may still start"),
        pytest.param([stuck(ago=HOUR), ELSEWHERE], BEHIND, id="an hour ago"),
        pytest.param([stuck(), ELSEWHERE, came("db-0", ago=100)], BOTH, id="a later pod runs"),
        pytest.param([stuck(), ELSEWHERE, came("db-0", ago=100, host_network=True)], EXCLUDED, id="on the host"),
        pytest.param([stuck(), stuck("db-0")], BEHIND, id="they may start nowhere"),
        pytest.param([stuck(), stuck("api-2", node="n3"), ELSEWHERE], BOTH, id="new ones start nowhere"),
        pytest.param([stuck(phase=Phase.RUNNING), ELSEWHERE], BOTH, id="it ran and then failed"),
    ],
)
def test_a_pod_that_does_not_start_counts_against_its_node_for_all_workloads(pods, ranked):
    assert scene(*pods).ranked("load") == ranked


@pytest.mark.parametrize(
    ("waits", "pods", "ranked"),
    [
        pytest.param(0.05, [], BOTH, id="as its usage explains"),
        pytest.param(0.5, [], EXCLUDED, id="far longer"),
        pytest.param(0.5, [came("db-0", ago=HOUR, limits=Resources({"cpu": 100}))], BEHIND, id="beside a limit"),
        pytest.param(None, [], BEHIND, id="not measured"),
    ],
)
def test_waiting_on_an_idle_node_counts_against_it(waits, pods, ranked):
    assert scene(*pods, waits=waits).ranked("load") == ranked


def test_a_node_without_a_value_for_its_disks_ranks_behind():
    found = scene()
    for node in ("n1", "n3"):
        found.standings[node] = replace(found.standings[node], scores={**found.standings[node].scores, "io": 0.0})

    assert found.ranked("load") == BEHIND


AGENT = came("agent-0", ago=HOUR, owner=Owner("DaemonSet", "agent"))
UNTRIED = {
    "empty": {"on": ["n3"]},
    "new": {"n2": {"created_at": NOW - 150}},
}


@pytest.mark.parametrize("kind", UNTRIED)
def test_an_untried_node_ranks_behind_and_gets_one_pod_until_that_runs(kind):
    move = {
        "workload": "db",
        "node": "n3",
        "destination": "n2",
        "ago": 20,
        "evidence": as_evidence(pod_scores={"cpu": 0.01}),
    }
    arrived = make_record("db-9", **move, landing=Landing.MOVED, replacement="db-0", landed_on="n2", ready_ago=5)

    assert scene(AGENT, **UNTRIED[kind]).ranked("repair") == BEHIND
    assert scene(AGENT, records=[make_record("db-9", **move)], **UNTRIED[kind]).ranked("repair") == EXCLUDED
    assert "n2" in scene(AGENT, came("db-0", ago=10), records=[arrived], **UNTRIED[kind]).ranked("repair")


@pytest.mark.parametrize(("arrivals", "ranked"), [([], ["n3"]), ([came("big-0", node="n3", cpu=3000)], [])])
def test_a_pod_goes_back_to_its_busy_node_only_if_it_would_get_more_there(arrivals, ranked):
    move = make_record("web-9", node="n3", ago=600, landing=Landing.MOVED, replacement="web-0", landed_on="n1")
    found = scene(*arrivals, records=[move], demands={"n1": 1.0, "n2": 3.9, "n3": 3.9})

    evidence = as_evidence(is_correction=True, had_cores=2.0, got_cores=1.0)

    assert found.ranked("load", recovering=("n3",), evidence=evidence) == ranked
