"""A whole replica beside a scheduler that leads or stands by, and as the page's pod."""

import threading

import pytest

from evaluation.rbac import rights_of
from extender.http.admin import create_admin_app
from extender.scores.polling import Sources
from extender.service import ExtenderDependencies, ExtenderService
from simulator.kube.objects import timestamp
from simulator.kube.server import ApiServer, NonBlockingApi
from simulator.services import policy_file
from tests.extender.replica_inputs import OWN, PENDING, POLICY
from tests.extender.scores.polled import FakeSource
from tests.manifests import rendered
from tests.raw import raw_lease, raw_node, raw_pod
from tests.sources.waiting import eventually

pytestmark = pytest.mark.slow
LEASE = "bayplan-scheduler"


class Sidecar:
    """A replica in the pod `own`, with that pod's rights, four minutes after its start."""

    def __init__(self, clock, holder, *, policy=POLICY, **settings):
        self.clock, self.holder, self.server, self.source = clock, holder, ApiServer(clock), FakeSource(clock)
        self.server.put(raw_node("n1"), PENDING, raw_pod("own", namespace=OWN))
        self.service = service = ExtenderService(
            ExtenderDependencies(
                api=NonBlockingApi(self.server, "own", rights_of(rendered("base"), LEASE, namespace=OWN)),
                policy_file=policy_file(policy),
                open_sources=lambda _: Sources(signals=self.source),
                namespace=OWN,
                identity="own",
                close=lambda: None,
                clock=clock,
                **{"admin_port": None, "scheduler_lease": LEASE} | settings,
            )
        )
        app = create_admin_app(service.readiness, service.memory.metrics.registry, service.explain, nodes=service.nodes)
        self.admin = app.test_client()
        self.polls_in(240)

    def polls_in(self, seconds):
        """Let time pass, in which the holder renews, and count the polls."""
        before = len(self.source.asked)
        for _ in range(0, seconds, 5):
            self.clock.advance(5)
            if self.holder is not None:
                now = timestamp(self.clock.now())
                self.server.put(raw_lease(LEASE, holderIdentity=self.holder, renewTime=now, leaseDurationSeconds=15))
            self.service.step()
        return len(self.source.asked) - before


@pytest.mark.parametrize(("holder", "polls"), [("other_1", 1), ("own_1", 20), ("", 20), ("odd", 20), (None, 20)])
def test_in_a_quiet_cluster_only_the_standby_asks_rarely(clock, holder, polls):
    assert Sidecar(clock, holder).polls_in(300) == polls


def test_without_the_right_to_watch_the_lease_a_replica_keeps_polling(clock):
    assert Sidecar(clock, "other_1", scheduler_lease="forbidden").polls_in(60) == 4


def test_a_standby_shows_neither_a_fault_nor_old_values(clock, monkeypatch):
    monkeypatch.setattr("extender.service._WAKES_WITHIN", 0)
    admin = Sidecar(clock, "other_1").admin

    ready, metrics = admin.get("/readyz").json, admin.get("/metrics").text

    assert [ready[key] for key in ("ready", "standby", "remarks", "resources")] == [True, True, [], {}]
    assert "bayplan_extender_standby 1.0" in metrics
    assert "bayplan_extender_signal_nodes" not in metrics
    assert [admin.get(path).status_code for path in ("/nodes", "/explain?pod=default/web-0")] == [503, 503]


WAKERS = {
    "takes over": lambda one: setattr(one, "holder", "own_1"),
    "leader resigns": lambda one: setattr(one, "holder", ""),
    "leader dies": lambda one: (setattr(one, "holder", None), one.clock.advance(2)),
    "is called": lambda one: one.service.app.test_client().post("/v1/filter", json={"Pod": PENDING, "NodeNames": []}),
    "update begins": lambda one: one.server.put(
        raw_pod("new", namespace=OWN, patch={"metadata": {"labels": {"app.kubernetes.io/component": "scheduler"}}})
    ),
}


@pytest.mark.parametrize("cause", WAKERS)
def test_a_standby_measures_as_soon_as_it_may_be_needed(clock, cause):
    replica = Sidecar(clock, "other_1")
    assert not replica.service.memory.scores.ratings.below

    WAKERS[cause](replica)

    assert replica.polls_in(5) == 1
    assert replica.service.memory.scores.ratings.below.keys() == {"n1"}
    assert replica.admin.get("/readyz").json["resources"] == {"cpu": {"fresh": 1, "nodes": 1}}


def test_the_pages_pod_measures_when_someone_looks(clock):
    policy = POLICY + "steering: {by: webhook, reserveDestination: true}\nscope: {schedulerNames: [default-scheduler]}"
    replica, stop = (
        Sidecar(clock, None, policy=policy, scheduler_lease=None, admin_port=0, page=True),
        threading.Event(),
    )
    listener, polling = (
        replica.service.admin._server,
        threading.Thread(target=replica.service._poller.run, args=(stop,)),
    )
    listener.server_close()
    assert replica.polls_in(60) == 0

    polling.start()
    try:
        assert listener.app.test_client().get("/page/frame").status_code == 200
        eventually(lambda: replica.service.memory.scores.ratings.below)
    finally:
        stop.set()
        polling.join()

    assert (replica.polls_in(120), replica.polls_in(120)) == (8, 0)
