"""The simulated extender knows only what its messages to a child process carry."""

from contextlib import closing

import pytest

from policies.model.presets import preset_text
from policies.values.cluster import Node
from simulator.cluster import SimulatedCluster, deployment, node
from simulator.loads import DemandModel, Profile
from simulator.workers import InProcessWorker
from sources.signals import node_copies


def nodes_under_recommended():
    """Return how the extender describes a busy and an idle node."""
    with closing(SimulatedCluster(loads=DemandModel(profiles={"web": Profile(cores=10)}))) as cluster:
        cluster.server.put(node("busy"), node("idle"))
        cluster.server.put(deployment("web", namespace="shop", replicas=1, cores=1, spec={"nodeName": "busy"}))
        cluster.clock.advance(120)
        cluster.install(preset_text("recommended-v2"))
        cluster.run(1)
        board = cluster.extender.service.memory.scores
        assert not board.readings.history.failures
        return [board.standing(name) for name in ("busy", "idle")]


def test_under_the_whole_preset_every_resource_is_measured_and_nodes_differ():
    busy, idle = nodes_under_recommended()

    assert set(busy.scores) == set(idle.scores) == {"cpu", "memory", "io"}
    assert busy.headroom < 0.5 < idle.headroom


@pytest.mark.slow
def test_a_field_that_is_not_sent_is_missed(monkeypatch):
    monkeypatch.setattr(node_copies, "for_signals", lambda node: Node(name=node.name, addresses=node.addresses))

    assert [set(one.scores) for one in nodes_under_recommended()] == [{"cpu", "io"}] * 2


def test_neither_side_sees_the_objects_of_the_other():
    seen = []
    worker, message = InProcessWorker(lambda _settings: lambda one: seen.append(one) or seen), {"a": 1}

    reply = worker.request(["settings", message], timeout=1)

    assert reply == seen == [message]
    assert reply is not seen
    assert seen[0] is not message
