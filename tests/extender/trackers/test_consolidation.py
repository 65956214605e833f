"""While consolidation is enforced, the extender prefers pinned nodes for pods that can never move."""

from dataclasses import replace

import pytest

from extender.caches import CompiledPolicy
from extender.replica_state import ReplicaState
from policies.buoyancy.ranking import Ratings
from policies.consolidation.immovable import ImmovablePods
from policies.eviction.context import EvictionContext
from policies.eviction.reservations import ReservedNodes
from policies.model.loading import load
from policies.placement.explanation import ask_filter, describe_placement, view_of_snapshot
from policies.placement.filter import PlacementView
from policies.placement.immovable_pods import Gathering, choose_pinned_node
from policies.placement.prioritize import decide_prioritize, pinned_node_for
from policies.values.cluster import CLOSED_TAINT, Taint
from policies.values.pods import NO_EVICT, SCALE_DOWN_DISABLED
from sources.kube.decode.pods import decode_lean_pod, decode_lean_pod_with_protections, decode_pod
from tests.builders import NOW, make_cluster, make_node, make_pod
from tests.extender.scores.ranked import Extender
from tests.extender.scores.ranked import pod as ranked_pod
from tests.policies.situations import make_standing
from tests.sources.kube.raw import raw_pod

ZONE = "topology.kubernetes.io/zone"
SCORES = dict.fromkeys("abcd", 4)


def compiled(mode="enforce", *, enforce='["*"]', more=""):
    text = f"""
        apiVersion: bayplan.dev/v1alpha1
        kind: Policy
        enforce: {enforce}
        signals: {{source: metrics-server, resources: {{cpu: {{podPer: allocatable, additive: true}}}}}}
        scope: {{schedulerNames: [{make_pod().scheduler_name}, default-scheduler]}}
        plan: {{consolidation: {{mode: "{mode}", {more}}}}}
    """
    return CompiledPolicy.of(load(text, file="p").policy, digest="", own_namespace="bayplan")


def pinning(name, node=None):
    return make_pod(name, node=node, workload=name.partition("-")[0], annotations={NO_EVICT: "true"})


def tracking(policy=None, **nodes):
    """Return a replica that knows two pins on node a, one on b, a movable pod on c, and the empty node d."""
    state = ReplicaState(policy or compiled())
    state.cache.nodes.update({name: make_node(name, **nodes.get(name, {})) for name in "abcd"})
    for pod in (pinning("x-0", "a"), pinning("y-0", "a"), pinning("z-0", "b"), make_pod(node="c")):
        state.cache.put(pod, now=NOW)
    state.pins.step(synced=True, now=0.0)
    return state


def view_for(pod, state, **changes):
    policy, changes = state.compiled_policies.current, {"ratings": Ratings(scores=SCORES)} | changes
    gathering = state.pins.gathering(pod)
    return PlacementView(scope=policy.scope, buoyancy=policy.policy.buoyancy, gathering=gathering, **changes)


def chosen(pod, state, offered="abcd", **changes):
    return pinned_node_for(pod, [*offered], view_for(pod, state, **changes))


def test_the_most_pinned_node_leads_and_an_overloaded_one_stays_last():
    pod, ratings = pinning("new-0"), Ratings(scores=SCORES, below={"c": 0.0})
    assert decide_prioritize(pod, [*"abcd"], view_for(pod, tracking(), ratings=ratings)) == [5, 1, 0, 1]


@pytest.mark.parametrize(
    ("changes", "expected"),
    [
        pytest.param({"offered": "bcd"}, "b", id="not offered"),
        pytest.param({"offered": "cd"}, None, id="no pinned node offered"),
        pytest.param({"ratings": Ratings(scores=SCORES, below={"a": 0.0})}, "b", id="overloaded"),
        pytest.param({"ratings": Ratings(scores=SCORES | {"a": 2})}, "b", id="less than half is left"),
        pytest.param({"ratings": Ratings(scores=SCORES | {"a": 2, "b": 2})}, None, id="on both"),
        pytest.param({"ratings": Ratings(scores={"b": 4}, capped={"a": 4})}, "b", id="partly measured"),
        pytest.param({"ratings": Ratings(capped=SCORES)}, "a", id="all are partly measured"),
        pytest.param({"ratings": Ratings()}, None, id="none is measured"),
        pytest.param({"steered": {"a": NOW}}, None, id="steered"),
        pytest.param({"kept_room": ["a"]}, "b", id="kept room"),
        pytest.param({"reserved": ReservedNodes(others=frozenset("a"))}, "b", id="reserved"),
        pytest.param({"confined_to": frozenset("abc")}, None, id="confined by a surge"),
    ],
)
def test_what_else_the_extender_knows_comes_first(changes, expected):
    assert chosen(pinning("new-0"), tracking(), **changes) == expected


@pytest.mark.parametrize(
    "node", [{"taints": (CLOSED_TAINT,)}, {"taints": (Taint("spot", "", "PreferNoSchedule"),)}, {"cordoned": True}]
)
def test_a_node_that_takes_no_pods_is_not_preferred(node):
    assert chosen(pinning("new-0"), tracking(a=node)) == "b"


def test_a_node_that_the_autoscaler_may_not_remove_is_pinned_without_any_pod():
    assert chosen(pinning("new-0"), tracking(d={"annotations": {SCALE_DOWN_DISABLED: "true"}})) == "d"


def test_only_the_nodes_of_consolidation_are_packed():
    state = tracking(compiled(more="nodeSelector: {matchLabels: {pool: p}}"), b={"labels": {"pool": "p"}})
    assert chosen(pinning("new-0"), state) == "b"


def test_replicas_share_no_node_even_before_they_are_seen_bound():
    state = tracking()
    assert chosen(pinning("x-1"), state) == "b"

    state.pins.chose(pinning("x-1"), "b", now=0.0)
    assert (chosen(pinning("x-1"), state), chosen(pinning("x-2"), state)) == ("b", None)

    state.pins.step(synced=True, now=11.0)
    assert chosen(pinning("x-2"), state) == "b"


def test_replicas_share_no_zone_while_another_has_fewer():
    state = tracking(**{name: {"labels": {ZONE: zone}} for name, zone in zip("abcd", "1122", strict=True)})
    assert (chosen(pinning("x-1"), state), chosen(pinning("x-1"), state, "ab")) == (None, "b")


def test_a_node_is_not_preferred_if_the_pod_would_overload_it_at_its_peak():
    ratings = Extender({"n1": 0.3, "n2": 0.3}).board.ratings
    gathering = Gathering(check="veto", pinned={"n1": 2, "n2": 1}, zones={}, replicas={}, measured=True)
    peaks = {name: ratings.ranking.describe(name, ranked_pod("shop"))["cpu"]["peak"] for name in ("n1", "n2")}

    assert peaks["n1"] > 0.9 > peaks["n2"]
    assert choose_pinned_node(ranked_pod("shop"), ["n1", "n2"], gathering, ratings, avoid=()) == "n2"


def test_explain_on_a_snapshot_names_the_check_and_the_pinned_node():
    pod, policy = pinning("new-0"), compiled().policy
    cluster = make_cluster([*map(make_node, "ab")], [pinning("x-0", "b"), pod])
    standings = {name: make_standing(name, 0.4) for name in "ab"}
    view = view_of_snapshot(pod, EvictionContext(cluster=cluster, policy=policy, observing=False), standings)

    found = describe_placement(ask_filter(pod, [*"ab"], view, standings.get), cluster.nodes, standings.get)

    assert found["immovable"] == {"rail": "veto", "pinnedNode": "b"}
    assert [row["score"] for row in found["nodes"]] == [1, 5]


def test_pins_follow_pods_nodes_and_the_policy():
    state = tracking()
    for pod in (replace(pinning("x-0", "a"), terminating=True), replace(pinning("y-0", "a"), annotations={})):
        state.cache.put(pod, now=NOW)
        state.pins.pod_changed(pod.uid)
    state.pins.step(synced=True, now=0.0)
    assert state.pins.index.weights == {"b": 1}

    del state.cache.nodes["b"]
    state.pins.node_changed("b")
    state.pins.step(synced=True, now=0.0)
    assert state.pins.index.weights == {}

    state.compiled_policies.current = compiled("off")
    state.pins.step(synced=True, now=0.0)
    assert state.pins.index is None


@pytest.mark.parametrize("policy", [compiled("off"), compiled("observe"), compiled(enforce="[]")])
def test_nothing_is_tracked_or_decoded_unless_consolidation_is_enforced(policy):
    assert (tracking(policy).pins.index, policy.decode_pod) == (None, decode_lean_pod)


def owned_by(kind):
    return [{"apiVersion": "apps/v1", "kind": kind, "name": "web", "uid": "u", "controller": True}]


@pytest.mark.parametrize(
    ("fields", "check"),
    [
        ({}, None),
        ({"metadata__ownerReferences": []}, "bare"),
        ({"metadata__ownerReferences": owned_by("Job")}, "job"),
        ({"metadata__ownerReferences": owned_by("DaemonSet")}, None),
        ({"metadata__ownerReferences": owned_by("CloneSet")}, None),
        ({"metadata__namespace": "kube-system"}, "protected-namespace"),
        ({"metadata__annotations": {"karpenter.sh/do-not-disrupt": "true"}}, "veto"),
        ({"metadata__annotations": {"karpenter.sh/do-not-disrupt": "4h"}}, None),
        ({"metadata__labels": {"jobset.sigs.k8s.io/jobset-name": "train"}}, "pod-group"),
        ({"spec__schedulingGroup": {"podGroupName": "unread"}}, None),
        ({"spec__volumes": [{"name": "data", "emptyDir": {}}]}, "local-storage"),
        ({"spec__volumes": [{"name": "data", "persistentVolumeClaim": {"claimName": "unread"}}]}, None),
        ({"spec__terminationGracePeriodSeconds": 3600}, "max-grace"),
        ({"spec__schedulerName": "other"}, "scope"),
    ],
)
def test_the_extender_decodes_enough_to_tell_a_pin_and_takes_nothing_unknown_for_one(fields, check):
    raw, immovable = raw_pod(**fields), ImmovablePods(compiled().policy, "bayplan")
    assert [immovable.check_of(decode(raw)) for decode in (decode_lean_pod_with_protections, decode_pod)] == [check] * 2


@pytest.mark.parametrize(
    ("kind", "volume", "check"),
    [
        ("ReplicaSet", {"name": "logs", "emptyDir": {}}, "local-storage"),
        ("ReplicaSet", {"name": "logs", "hostPath": {"path": "/var/log"}}, "local-storage"),
        ("StatefulSet", {"name": "logs", "emptyDir": {}}, "local-storage"),
    ],
)
def test_a_local_volume_is_a_pin_although_a_rolling_update_discards_it(kind, volume, check):
    policy = load(
        "{apiVersion: bayplan.dev/v1alpha1, kind: Policy, enforce: ['*'], eviction: {likeRollingUpdate: true}}",
        file="p",
    )
    raw = raw_pod(metadata__ownerReferences=owned_by(kind), spec__volumes=[volume])
    immovable = ImmovablePods(policy.policy, "bayplan")
    assert [immovable.check_of(decode(raw)) for decode in (decode_lean_pod_with_protections, decode_pod)] == [check] * 2


def test_with_enrolment_the_scheduler_pins_no_pod():
    policy = load(
        "{apiVersion: bayplan.dev/v1alpha1, kind: Policy, enforce: ['*'], scope: {enrolment: true}}", file="p"
    ).policy
    assert ImmovablePods(policy, "bayplan").check_of(make_pod(scheduler_name="default-scheduler")) is None


def test_explain_on_a_snapshot_names_the_node_that_a_pod_is_packed_on():
    pod, board = ranked_pod("shop", "new"), Extender({"a": 0.1, "b": 0.2}).board
    cluster = make_cluster([*map(make_node, "ab")], [make_pod(node="b", cpu=2000), pod])
    context = EvictionContext(cluster=cluster, policy=compiled(more="pack: true").policy, observing=False)
    view = replace(view_of_snapshot(pod, context, {}), ratings=board.ratings)

    found = describe_placement(ask_filter(pod, [*"ab"], view, board.standing), cluster.nodes, board.standing)

    assert found["packedOn"] == "b"


def test_explain_says_which_nodes_open_when_reservations_end():
    pod = make_pod("new", node=None)
    view = view_for(pod, tracking(), reserved=ReservedNodes(others=frozenset("a")))

    assert ask_filter(pod, [*"ab"], view, {}.get).opened == {"the reserved destinations are filled or lapse": {"a"}}
