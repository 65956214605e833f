"""An upgrade in the middle of a steered move or a held drain understands the marks that the release left."""

from types import SimpleNamespace

from policies.drains.holds import is_detached_for_drain
from simulator.clock import ManualClock
from simulator.kube.objects import merged, seconds
from simulator.kube.server import ApiServer
from simulator.services import OWN
from sources.kube.leases import replicas_without_reservation
from sources.kube.listing import PODS
from tests.released.stored import objects_in
from webhook.steering.claims import Claims

_, HELD, _, STEERED, RECORD, CLAIMS, HEARTBEAT = objects_in("marks-7c76374b.yaml")
MOVE, NOW = RECORD["metadata"]["name"], seconds(HEARTBEAT["spec"]["renewTime"])


def server_with(lease):
    server = ApiServer(ManualClock(NOW))
    server.put(lease)
    return server


def test_a_held_pod_is_known_to_be_detached_for_its_drain():
    assert is_detached_for_drain(PODS.decode(HELD), OWN)


def test_a_steered_pods_preference_is_not_taken_for_its_owners():
    plain, unmarked = (
        merged(STEERED, {"spec": {"affinity": None}}),
        merged(STEERED, {"metadata": {"annotations": None}}),
    )

    assert PODS.decode(STEERED).constraints == PODS.decode(plain).constraints != PODS.decode(unmarked).constraints


def test_a_claimed_move_is_not_claimed_again():
    server = server_with(CLAIMS)
    taken, free = (SimpleNamespace(record=SimpleNamespace(name=name), until=NOW + 60) for name in (MOVE, "other"))

    assert Claims(server, OWN, server.clock).claim([taken, free], until=server.clock.monotonic() + 1) is free


def test_a_replica_is_awaited_only_for_moves_that_it_has_not_heard_of():
    server = server_with(HEARTBEAT)

    assert replicas_without_reservation(server, OWN, MOVE, now=NOW) == []
    assert replicas_without_reservation(server, OWN, "other", now=NOW) == ["bayplan-steering-steering-0"]
