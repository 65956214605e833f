"""The extender keeps smaller pods off kept room, and never keeps a pod pending for it."""

from dataclasses import replace

import pytest

from extender.caches import CompiledPolicy
from extender.replica_state import ReplicaState
from policies.buoyancy.ranking import Ratings
from policies.model.loading import load
from policies.placement.filter import PlacementView, decide_filter
from tests.builders import NOW, make_node, make_pod

SMALL = make_pod(node=None, cpu=1500)


def compiled(entries="[{requests: {cpu: 3}, count: 2}]"):
    text = f"{{apiVersion: bayplan.dev/v1alpha1, kind: Policy, enforce: ['*'], plan: {{keepRoom: {entries}}}}}"
    return CompiledPolicy.of(load(text, file="p").policy, digest="", own_namespace="bayplan")


@pytest.fixture
def state():
    made = ReplicaState(compiled())
    made.cache.nodes.update({name: make_node(name) for name in "abc"})
    made.room.step(synced=True)
    return made


@pytest.mark.parametrize(
    ("pod", "offered", "changes", "passed"),
    [
        pytest.param(SMALL, "abc", {}, "c", id="fits elsewhere"),
        pytest.param(SMALL, "ab", {}, "b", id="fits only in kept room"),
        pytest.param(SMALL, "a", {}, "a", id="fits on one node"),
        pytest.param(make_pod(node=None, cpu=1000), "abc", {}, "abc", id="fits beside the room"),
        pytest.param(make_pod(node=None, cpu=3000), "abc", {}, "abc", id="is of the size"),
        pytest.param(replace(SMALL, nominated_node="a"), "abc", {}, "ac", id="is nominated"),
        pytest.param(replace(SMALL, unschedulable_since=NOW), "abc", {"hold_over": True}, "abc", id="has waited"),
        pytest.param(SMALL, "abc", {"ratings": Ratings(below={"c": 0.0})}, "b", id="elsewhere is overloaded"),
    ],
)
def test_filter(state, pod, offered, changes, passed):
    compiled, closed = state.compiled_policies.current, state.room.kept.closed_to(pod)
    view = PlacementView(scope=compiled.scope, buoyancy=compiled.policy.buoyancy, kept_room=closed, **changes)
    assert decide_filter(pod, [*offered], view).passed == [*passed]


def test_places_follow_pods_nodes_and_the_policy(state):
    state.cache.put(replace(SMALL, node="a"), now=NOW)
    state.room.pod_changed(SMALL.uid)
    del state.cache.nodes["b"]
    state.room.node_changed("b")
    state.room.step(synced=True)
    assert state.room.kept.places == (("c",),)

    state.compiled_policies.current = compiled("[{requests: {cpu: 2}}]")
    state.room.step(synced=True)
    assert state.room.kept.places == (("a",),)


def test_nothing_is_kept_while_the_cluster_is_unknown(state):
    state.room.step(synced=False)
    assert state.room.kept.closed_to(SMALL) == []
