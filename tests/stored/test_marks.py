"""An upgrade understands the marks that a release left in a steered move or a held drain, and what its users wrote."""

from types import SimpleNamespace

from policies.drains.holds import is_detached_for_drain
from policies.model.loading import load
from policies.objectives.latency_objectives import find_objectives
from simulator.clock import ManualClock
from simulator.kube.objects import merged, seconds
from simulator.kube.server import ApiServer
from simulator.services import OWN
from sources.kube.leases import replicas_without_reservation
from sources.kube.listing import PODS
from sources.snapshots.reading import read_snapshot
from tests.stored.running import INPUTS
from tests.stored.stored import objects_in
from webhook.steering.claims import Claims

_, HELD, _, STEERED, RECORD, CLAIMS, HEARTBEAT = objects_in("marks-7c76374b.yaml")
MOVE, NOW = RECORD["metadata"]["name"], seconds(HEARTBEAT["spec"]["renewTime"])


def server_with(lease):
    server = ApiServer(ManualClock(NOW))
    server.put(lease)
    return server


def policy_of_4ea31606():
    return load((INPUTS / "policy-4ea31606.yaml").read_text().replace("PORT", "9090"), file="policy.yaml").policy


def test_a_released_list_enforce_acts_only_where_it_did():
    policy = policy_of_4ea31606()

    assert (policy.acts_in("shop"), policy.acts_in("blog")) == (True, False)


def test_released_objectives_by_annotation_and_by_policy_mean_the_same():
    cluster = read_snapshot(INPUTS / "snapshot-4ea31606.json").cluster

    workload_objectives = find_objectives(cluster, policy_of_4ea31606())

    found = {
        name: (one.latency.percentile, one.latency.at_most, one.problem) for name, one in workload_objectives.items()
    }
    assert found == {"shop/front": (99, 0.25, ""), "shop/search": (95, 1.0, "")}


def test_a_held_pod_is_known_to_be_detached_for_its_drain():
    assert is_detached_for_drain(PODS.decode(HELD), OWN)


def test_a_steered_pods_preference_is_not_taken_for_its_owners():
    plain, unmarked = (
        merged(STEERED, {"spec": {"affinity": None}}),
        merged(STEERED, {"metadata": {"annotations": None}}),
    )

    assert PODS.decode(STEERED).constraints == PODS.decode(plain).constraints == PODS.decode(unmarked).constraints


def test_a_claimed_move_is_not_claimed_again():
    server = server_with(CLAIMS)
    taken, free = (SimpleNamespace(record=SimpleNamespace(name=name), until=NOW + 60) for name in (MOVE, "other"))

    assert Claims(server, OWN, server.clock).claim([taken, free], until=server.clock.monotonic() + 1) is free


def test_a_replica_is_awaited_only_for_moves_that_it_has_not_heard_of():
    server = server_with(HEARTBEAT)

    assert replicas_without_reservation(server, OWN, MOVE, now=NOW) == []
    assert replicas_without_reservation(server, OWN, "other", now=NOW) == ["bayplan-steering-steering-0"]
