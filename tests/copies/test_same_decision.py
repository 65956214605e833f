"""The shipped preset decides alike about a cluster and about each kind of copy of it."""

from contextlib import closing
from dataclasses import replace
from functools import cache, partial

import pytest

from policies.model.loading import dump, load, load_preset
from policies.model.presets import preset_names
from policies.scope import workload_of
from policies.values.cluster import Cluster
from policies.values.node_groups import is_in_node_group
from policies.values.services import selecting
from simulator.clock import ManualClock
from simulator.kube.encoding import encode_pod
from simulator.kube.server import ApiServer, NonBlockingApi
from simulator.loads import DemandModel
from simulator.prometheus import Scraper
from simulator.replay.objects import pdb_object, supporting_objects
from simulator.services import SimulatedExtender, policy_file
from sources.kube.decode.pods import decode_pod
from sources.kube.listing import list_cluster
from sources.recordings.format import apply_change, change_between, for_recording
from sources.snapshots.masking import mask, name_masker
from sources.snapshots.snapshot import ADAPTER, Snapshot, dump_snapshot, snapshot_of
from tests.builders import NOW, make_cluster, make_node, make_pod
from tests.copies.cluster import SHOP, WITHOUT_EVENING, Load, decisions, full_snapshot
from tests.copies.fields import Filler, differences, set_fields
from tests.depth import depth

pytestmark = pytest.mark.hypothesis  # selects them for `make test-deep`
PACKING = """
plan: {consolidation: {mode: enforce}, keepRoom: [{requests: {cpu: 12}, count: 6}]}
"""
seeds = pytest.mark.parametrize("seed", range(depth(1, 30)))


@cache
def expected(seed):
    return decisions(full_snapshot(seed), seed)


def differing(found, seed):
    wanted = expected(seed)
    return {key: (wanted.get(key), found.get(key)) for key in wanted | found if wanted.get(key) != found.get(key)}


def saved(snapshot):
    return snapshot_of(ADAPTER.validate_json(dump_snapshot(snapshot)))


def recorded(snapshot):
    empty = Snapshot(cluster=Cluster(now=NOW))
    return apply_change(empty, change_between(empty, saved(for_recording(snapshot))))


@cache
def simulated(seed):
    """Return an API server that holds the cluster, as in a replay."""
    cluster, server = full_snapshot(seed).cluster, ApiServer(ManualClock(), controllers=())
    server.clock.jump(NOW - server.now())
    server.put(*supporting_objects(cluster), *(encode_pod(pod, now=NOW) for pod in cluster.pods.values()))
    server.put(*map(pdb_object, cluster.pdbs))
    return server


def listed(api, seed):
    """Return the cluster as it is read from the simulator, with what a replay leaves to its controllers."""
    original, cluster = full_snapshot(seed), list_cluster(api)
    pods = {uid: replace(pod, detached=original.cluster.pods[uid].detached) for uid, pod in cluster.pods.items()}
    given = {name: getattr(original.cluster, name) for name in ("now", "enrolled", "pdbs")}
    return replace(original, cluster=replace(cluster, pods=pods, **given))


def answers(seed, policy):
    """Return what an extender says about every node, and about placing each pod."""
    server, cluster = simulated(seed), full_snapshot(seed).cluster
    scraper = Scraper(server=server, loads=DemandModel(), replayed=Load(cluster, seed, str))
    with closing(SimulatedExtender(server, scraper, policy)) as extender:
        extender.step()
        service, pods = extender.service, [pod.name for pod in cluster.pods.values() if not pod.name.endswith("-1")]
        pins = service.memory.pins.index
        found = {name: service.explain(SHOP, name) for name in pods}
        return found | {"nodes": service.nodes(), "room": service.memory.room.kept, "pins": pins and pins.weights}


def test_the_cluster_has_every_field_and_much_to_decide():
    unset = set_fields(Filler().of(Cluster)) - set_fields(full_snapshot(0).cluster)

    # The first comes from the policy, and with the second nothing would be decided. Only Rollouts set the third.
    assert unset == {"Constraints.added_node_terms", "Cluster.unreadable", "Strategy.plain"}, (
        "set new fields in cluster.py"
    )
    rules = {name for (kind, name), pods in expected(0).items() if kind == "proposed" and pods}
    assert rules >= {"memory", "expectedOverload", "nodeTaints", "nodeAffinity", "tooManyRestarts"}
    assert any(kind == "victim" for kind, _ in expected(0))


@pytest.mark.slow
@seeds
@pytest.mark.parametrize("copy", [saved, recorded])
def test_a_file(copy, seed):
    assert differing(decisions(copy(full_snapshot(seed)), seed), seed) == {}


@pytest.mark.slow
@seeds
def test_a_masked_snapshot(seed):
    """Masking changes the order of names. By that, evenOut breaks ties, and pods take turns to leave a tainted node."""
    original = full_snapshot(seed)
    tainted = {("victim", pod.name): ("victim", "n2") for pod in original.cluster.pods.values() if pod.node == "n2"}

    def decide(snapshot, **masking):
        found = decisions(snapshot, seed, loaded=WITHOUT_EVENING, **masking)
        return {tainted.get(key, key): decision for key, decision in found.items()}

    assert decide(mask(original, salt="salt"), rename=name_masker("salt")) == decide(original)


def test_a_masked_pod_is_measured_under_the_masked_name_of_its_workload():
    original, masked = (one.cluster.pods.values() for one in (full_snapshot(0), mask(full_snapshot(0), salt="salt")))

    assert {*map(workload_of, masked)} == {name_masker("salt")(workload_of(pod)) for pod in original}


@seeds
def test_the_simulated_cluster(seed):
    assert differing(decisions(listed(simulated(seed), seed), seed), seed) == {}


def test_the_simulator_keeps_every_field():
    assert differences(full_snapshot(0), listed(simulated(0), 0)) == {
        *("Cluster.dra_resources", "Cluster.namespace_labels"),  # it has names of its own as well
        "Pod.device_problem",  # only words: the pod is uncounted there too
        "Pod.state_sign",  # one that is not known becomes a sign, which decides the same
        "Pod.version",  # another hash, which is equal for the same pods
        "Pod.work_sign",  # one that is not known becomes a web server's, which decides the same
        *("Workload.rollout", "Strategy.generation"),  # every rollout is shown as an unobserved generation
    }


@seeds
def test_trimmed_lists(seed):
    server = simulated(seed)

    assert differences(listed(server, seed), listed(NonBlockingApi(server, "descheduler"), seed)) == set()


@pytest.mark.slow
@pytest.mark.parametrize("more", ["", PACKING], ids=["as shipped", "with consolidation and kept room"])
@pytest.mark.parametrize("seed", range(depth(1, 30)))
def test_the_extenders_lean_pods_and_nodes(seed, more, monkeypatch):
    policy = policy_file(f"preset: recommended-v2\nenforce: [{SHOP}]\n{more}")
    lean = answers(seed, policy)
    monkeypatch.setattr("extender.caches.decode_lean_pod", decode_pod)
    monkeypatch.setattr("extender.caches.decode_lean_pod_with_protections", decode_pod)
    monkeypatch.setattr("extender.caches.decode_lean_pod_with_constraints", decode_pod)
    monkeypatch.setattr("sources.signals.node_copies.for_signals", lambda node: node)

    assert lean == answers(seed, policy)
    assert len({row["score"] for row in lean["plain-0"]["nodes"]}) > 2
    assert bool(lean["pins"]) == bool(more)


@pytest.mark.parametrize("copy", [recorded, partial(mask, salt="salt")], ids=["recorded", "masked"])
def test_a_pod_whose_gates_were_lifted_is_still_known_as_untried(copy):
    pod = make_pod(node=None, unscheduled="SchedulingGated: waits for secret")

    (copied,) = copy(Snapshot(cluster=make_cluster(pods=[pod]))).cluster.pods.values()

    assert copied.ungated_untried
    assert "secret" not in copied.unscheduled


@pytest.mark.parametrize("copy", [saved, recorded, partial(mask, salt="salt")], ids=["saved", "recorded", "masked"])
def test_what_makes_a_move_safe_is_kept(copy):
    def facts(cluster):
        pods = [*cluster.pods.values()]
        served = [[(found.local, found.only_metrics) for found in selecting(pod, cluster.services)] for pod in pods]
        alike = [[bool(pod.version) and pod.version == other.version for other in pods] for pod in pods]
        annotations = [cluster.namespace_annotations.get(pod.namespace) for pod in pods]
        return served, alike, annotations, [(pod.floating_tag, pod.host_network) for pod in pods]

    assert facts(copy(full_snapshot(0)).cluster) == facts(full_snapshot(0).cluster)


@pytest.mark.parametrize(
    ("labels", "in_group"),
    [
        ({"eks.amazonaws.com/nodegroup": "apps"}, True),
        ({"node.kubernetes.io/instance-type": "m7g.large"}, True),
        ({"node.kubernetes.io/instance-type": "k3s"}, False),
    ],
)
def test_a_masked_node_shows_whether_an_autoscaler_may_remove_it(labels, in_group):
    snapshot = Snapshot(cluster=make_cluster(nodes=[make_node("n1", labels=labels)]))

    (masked,) = mask(snapshot, salt="salt").cluster.nodes.values()

    assert is_in_node_group(masked) == in_group


@pytest.mark.parametrize("copy", [saved, partial(mask, salt="salt")], ids=["saved", "masked"])
@pytest.mark.parametrize("services", [None, {}])
def test_services_that_were_not_saved_differ_from_none(copy, services):
    assert copy(Snapshot(cluster=Cluster(now=NOW, services=services))).cluster.services == services


@pytest.mark.parametrize("name", preset_names())
def test_the_policy_that_a_child_process_is_sent(name):
    policy = load_preset(name).policy

    assert load(dump(policy), file="sent").policy == policy
