"""The filter sends a single move's replacement to the node that was checked, and no pod waits for that."""

import pytest

from extender.caches import PodAndNodeCache
from extender.http.packed_calls import filter_packed
from extender.trackers.reservations import ReservationTracker
from policies.eviction.reservations import ReservedNodes
from policies.placement.filter_reasons import Reason
from policies.values.cluster import WorkloadRef
from policies.values.evictions import RecordState, Verification
from policies.values.pods import Owner
from simulator.clock import ManualClock
from tests.builders import make_pod
from tests.descheduler.builders import make_record
from tests.extender.fakes import judge_of, make_state
from tests.extender.http.packed_requests import QUIET, packed, table_of
from tests.policies.placement.cases import make_standing, make_view

NODES = ["n2", "n3", "n4", "n5"]


class Replica:
    """An extender replica that knows of the move of a pod of `web` to n3, with n4 as the next best node."""

    def __init__(self, *overloaded, **record):
        self.clock, self.cache = ManualClock(), PodAndNodeCache()
        self.tracker = ReservationTracker(self.cache)
        standings = [make_standing(name, 0.0 if name in overloaded else 0.5) for name in NODES]
        self.state = make_state(standings, clock=self.clock).changed(reservations=self.tracker)
        self.handler = judge_of(self.state)
        self.record(**record)

    def record(self, name="first", **changes):
        """Let the replica see a record that is written now."""
        move = {"destination": "n3", "alternatives": ("n3", "n4"), "evidence": {"destination.reservedSeconds": 60}}
        self.tracker.put(make_record(name, at=self.clock.now(), **move | changes), now=self.clock.now())

    def pod(self, name="web-new", **changes):
        """Return a pod that is created now, of the workload that its name begins with."""
        return make_pod(
            name, **{"node": None, "workload": name.split("-")[0], "created_at": self.clock.now()} | changes
        )

    def passed(self, name="web-new", nodes=NODES, **changes):
        """Return the nodes that pass the filter for a new pod."""
        return [*self.handler.filter(self.pod(name, **changes), nodes).passed]


def test_replacement_gets_only_its_destination_and_other_pods_keep_off():
    replica = Replica()

    assert replica.passed("api-0") == ["n2", "n4", "n5"]
    assert replica.passed() == ["n3"]
    assert replica.passed("api-1") == ["n2", "n4", "n5"]


@pytest.mark.parametrize(
    ("offered", "overloaded", "passed"),
    [
        (["n2", "n4", "n5"], [], ["n4"]),
        (NODES, ["n3"], ["n4"]),
        (["n2", "n5"], [], ["n2", "n5"]),
        (NODES, ["n3", "n4"], ["n2", "n5"]),
    ],
)
def test_replacement_never_waits_for_a_node_that_is_not_offered_or_overloaded(offered, overloaded, passed):
    assert Replica(*overloaded).passed(nodes=offered) == passed


def test_another_pod_takes_the_node_rather_than_wait_or_join_an_overloaded_one():
    assert Replica().passed("api-0", ["n3"]) == ["n3"]
    assert Replica("n2").passed("api-0", ["n2", "n3"]) == ["n3"]
    assert Replica().passed("api-0", unschedulable_since=1.0) == NODES


def test_replacement_that_was_not_bound_is_woken_and_may_go_anywhere():
    replica = Replica()
    replica.passed()

    assert replica.state.waiting_pods.sleepers()["uid-web-new"].wakes == replica.clock.monotonic() + 5
    assert replica.passed() == NODES


def test_scale_up_sends_one_pod_for_each_reservation():
    replica = Replica()
    replica.record("second", destination="n5")

    assert [replica.passed(f"web-{name}") for name in "abc"] == [["n3"], ["n5"], ["n2", "n4"]]


@pytest.mark.parametrize("asked", [True, False])
def test_a_replacement_does_not_also_fill_the_next_reservation_of_its_wave(asked):
    replica = Replica()
    if asked:
        replica.passed()
    bound = replica.pod(node="n3", bound_at=replica.clock.now())
    replica.cache.put(bound, now=replica.clock.now())
    replica.tracker.pod_settled(bound)
    replica.tracker.remove("first")

    replica.record("second")

    assert replica.passed("web-next") == ["n3"]


def test_pods_of_a_rollout_and_older_pods_are_no_replacement():
    replica = Replica()

    assert "n3" not in replica.passed(owner=Owner("ReplicaSet", "web-next", "uid-web-next"))
    assert "n3" not in replica.passed("web-old", created_at=replica.clock.now() - 10)


def test_stateful_set_is_awaited_by_name():
    replica, owner = Replica(controller=WorkloadRef("StatefulSet", "default", "web")), Owner("StatefulSet", "web", "u")

    assert "n3" not in replica.passed("web-1", owner=owner)
    assert replica.passed("web-0", owner=owner, uid="next") == ["n3"]


def test_claim_of_a_deleted_pod_goes_to_the_next():
    replica = Replica()
    replica.passed()
    replica.tracker.pod_settled(replica.pod())

    assert replica.passed("web-next") == ["n3"]


def bind_elsewhere(replica):
    replica.passed()
    replica.tracker.pod_settled(replica.pod(node="n2"))


def restart_after_the_bind(replica):
    replica.tracker.remove("first")
    replica.cache.put(replica.pod(node="n3", bound_at=replica.clock.now()), now=replica.clock.now())
    replica.record()


ENDS = {
    "lapsed": lambda it: it.clock.advance(60),
    "refused": lambda it: it.record(state=RecordState.REFUSED),
    "verified": lambda it: it.record(verification=Verification(node="n2")),
    "never reserved": lambda it: it.record(evidence={}),
    "bound through another replica": lambda it: (it.tracker.pod_settled(it.pod(node="n3")), it.record()),
    "bound elsewhere": bind_elsewhere,
    "bound before a restart": restart_after_the_bind,
}


@pytest.mark.parametrize("end", ENDS)
def test_reservation_ends(end):
    replica = Replica()
    ENDS[end](replica)

    assert replica.passed("web-later") == replica.passed("api-0") == NODES


def test_large_request_stays_packed_for_other_pods():
    view = make_view(*QUIET, reserved=ReservedNodes(others=frozenset({QUIET[3].node})))

    decision, _ = filter_packed(make_pod(node=None), packed([one.node for one in QUIET]), view, table_of(QUIET, view))

    assert decision.refused == {Reason.AWAITING: [QUIET[3].node]}


def test_a_bare_pod_is_no_replacement():
    replica = Replica()

    assert (replica.passed("web-bare", owner=None), replica.passed()) == (["n2", "n4", "n5"], ["n3"])
