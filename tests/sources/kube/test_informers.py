"""Both services' view of the cluster, on the in-memory API server."""

import threading
from collections.abc import Callable, Iterator
from typing import Any

import pytest

from policies.values import cluster
from policies.values.cluster import WorkloadRef
from policies.values.evictions import EvictionRecord
from simulator.clock import ManualClock
from simulator.kube.faults import Fail
from simulator.kube.objects import Failure
from simulator.kube.server import ApiServer, NonBlockingApi
from sources.kube.custom_resources import encode_record
from sources.kube.informers import ClusterWatch, ObjectChange, WatchSettings
from sources.kube.listing import DESCHEDULER_KINDS, LEADER, extender_kinds
from sources.runtime import Health, TaskState
from tests.builders import NOW
from tests.raw import raw_lease
from tests.simulator.kube.watch_faults import break_watches, end_watches
from tests.sources.kube.raw import raw_node, raw_owned, raw_pod
from tests.sources.waiting import eventually

Watching = Callable[..., ClusterWatch]
FORBIDDEN = Failure(403, "Forbidden", "may not list")

ALWAYS_WATCHED = [kind for kind in DESCHEDULER_KINDS if not kind.needs]


@pytest.fixture
def api() -> ApiServer:
    server = ApiServer(ManualClock())
    owned = raw_owned("ReplicaSet", "web-rs", owner=("Deployment", "web"))
    server.put(
        {"apiVersion": "v1", "kind": "Node"} | raw_node("n1"),
        {"apiVersion": "v1", "kind": "Pod"} | raw_pod("web-0", metadata__annotations={"a": "b"}),
        {"apiVersion": "apps/v1"} | owned,
        {"apiVersion": "apps/v1"} | raw_owned("Deployment", "web"),
    )
    return server


@pytest.fixture
def watching(api: ApiServer) -> Iterator[Watching]:
    stop = threading.Event()
    begun: list[ClusterWatch] = []

    def start(listener: Callable[[ObjectChange], None] | None = None, **settings: Any) -> ClusterWatch:
        watch = ClusterWatch(api, settings=WatchSettings(clock=api.clock, seed=1, **settings), on_change=listener)
        watch.start(stop)
        begun.append(watch)
        return watch

    yield start
    stop.set()
    while not all(watch.join(0.05) for watch in begun):
        end_watches(api)


def test_snapshot_is_the_cluster(api: ApiServer, watching: Watching) -> None:
    watch = watching()
    eventually(lambda: watch.synced)

    cluster = watch.snapshot()

    assert set(cluster.nodes) == {"n1"}
    assert cluster.workload_of == {"uid-web-0": WorkloadRef("Deployment", "shop", "web")}
    assert cluster.unreadable == {}
    assert cluster.now == api.now()
    assert watch.stale_for() == 0


def test_snapshot_does_not_change_afterwards(api: ApiServer, watching: Watching) -> None:
    watch = watching()
    eventually(lambda: watch.synced)
    before = watch.snapshot()

    api.remove("nodes", "n1")
    eventually(lambda: not watch.values(cluster.NODES))

    assert set(before.nodes) == {"n1"}
    assert watch.snapshot().nodes == {}


def test_snapshots_of_an_unchanged_cluster_share_their_objects(api: ApiServer) -> None:
    watch = ClusterWatch(NonBlockingApi(api, "test"), settings=WatchSettings(clock=api.clock))
    watch.step(threading.Event())
    before = watch.snapshot()

    api.clock.advance(5)
    after = watch.snapshot()

    assert after.workload_of is before.workload_of
    assert after.now == before.now + 5


def test_fc_076_refused_optional_kind_degrades_one_thing_only(api: ApiServer, watching: Watching) -> None:
    api.faults.add(Fail(FORBIDDEN), path="*/poddisruptionbudgets", times=float("inf"))
    watch = watching()
    eventually(lambda: watch.synced)

    assert watch.snapshot().unreadable == {cluster.PDBS: "403 Forbidden: may not list"}
    api.faults.clear()
    eventually(lambda: watch.snapshot().unreadable == {})


def test_a_cluster_without_pod_groups_is_watched_as_any_other(api: ApiServer, watching: Watching) -> None:
    api.faults.add(Fail(Failure(404, "NotFound", "no such resource")), path="*/podgroups", times=float("inf"))
    watch = watching()
    eventually(lambda: watch.synced)

    assert watch.snapshot().unreadable == {}


def test_without_pods_nothing_is_synced(api: ApiServer, watching: Watching) -> None:
    api.faults.add(Fail(FORBIDDEN), path="/api/v1/pods", times=float("inf"))
    watch = watching()
    eventually(lambda: cluster.PODS in watch.troubles() and watch.troubles()[cluster.PODS].startswith("403"))

    assert not watch.synced


def test_kind_that_is_silent_too_long_is_unreadable(api: ApiServer, watching: Watching) -> None:
    watch = watching(stale_after=30.0)
    eventually(lambda: not watch.troubles())
    eventually(lambda: api.watches.idle() == len(ALWAYS_WATCHED))

    api.clock.advance(31)

    assert watch.troubles()[cluster.PDBS] == "no update from the API server for 31 s"
    assert set(watch.snapshot().unreadable) == {kind.name for kind in ALWAYS_WATCHED}


def test_silence_with_a_cause_names_it(api: ApiServer, watching: Watching) -> None:
    watch = watching(stale_after=30.0)
    eventually(lambda: not watch.troubles())
    eventually(lambda: api.watches.idle() == len(ALWAYS_WATCHED))
    api.faults.add(Fail(Failure(503, "ServiceUnavailable", "down")), method="WATCH", times=float("inf"))
    break_watches(api)
    eventually(lambda: watch._reflectors[cluster.PODS].problem.startswith("503"))

    api.clock.advance(31)

    assert watch.troubles()[cluster.PODS] == "no update from the API server for 31 s: 503 ServiceUnavailable: down"


def test_malformed_objects_are_listed_by_kind(api: ApiServer, watching: Watching) -> None:
    odd = {"metadata": {"namespace": "default", "name": "odd"}, "spec": {"selector": {"matchLabels": ["x"]}}}
    api.put({"apiVersion": "policy/v1", "kind": "PodDisruptionBudget"} | odd)
    watch = watching()
    eventually(lambda: watch.synced and watch.skipped())

    assert set(watch.skipped()) == {cluster.PDBS}
    assert "malformed" in watch.snapshot().unreadable[cluster.PDBS]


def test_listener_sees_one_change_at_a_time(api: ApiServer, watching: Watching) -> None:
    changes: list[ObjectChange] = []
    inside = threading.Lock()

    def listen(change: ObjectChange) -> None:
        assert inside.acquire(blocking=False)
        changes.append(change)
        inside.release()

    watch = watching(listen)
    eventually(lambda: watch.synced)
    api.put({"apiVersion": "v1", "kind": "Pod"} | raw_pod("web-1"))
    eventually(lambda: sum(change.kind == cluster.PODS for change in changes) == 2)  # it is told after it is kept

    pods = [change for change in changes if change.kind == cluster.PODS]
    assert [(change.before, change.after.name) for change in pods] == [(None, "web-0"), (None, "web-1")]


def test_extender_sees_lean_pods_the_records_and_the_leader(api: ApiServer, watching: Watching) -> None:
    record = EvictionRecord(
        name="u1", pod_uid="u1", pod="web-9", namespace="shop", node="n1", rule="buoyancy", reason="busy", at=NOW
    )
    api.put(encode_record(record, "bayplan-system"))
    api.put(raw_lease(LEADER, holder="d-1"), raw_lease("another"))
    watch = watching(kinds=extender_kinds("bayplan-system"))
    eventually(lambda: watch.synced)

    pod = watch.get(cluster.PODS, "uid-web-0")
    assert not pod.annotations
    assert watch.values(cluster.RECORDS)["u1"].pod == "web-9"
    assert {name: holder for name, (holder, _) in watch.values(cluster.LEASES).items()} == {LEADER: "d-1"}
    ours = {"evictionrecords", "placementplans", "planslots", "leases"}
    assert {call.resource for call in api.calls} == {"nodes", "pods", *ours}


@pytest.mark.expects_traceback("LookupError: no such berth")
def test_failing_listener_is_reported_and_started_again(watching: Watching) -> None:
    health = Health()
    broken = threading.Event()

    def listen(change: ObjectChange) -> None:
        if change.kind == cluster.NODES and not broken.is_set():
            broken.set()
            raise LookupError("no such berth")

    watch = watching(listen, health=health)

    eventually(lambda: watch.synced)
    eventually(lambda: health.tasks()["watch nodes"].restarts == 1)
    eventually(lambda: health.tasks()["watch nodes"].state is TaskState.RUNNING)


def test_namespaces_are_remembered_after_their_deletion(api: ApiServer, watching: Watching) -> None:
    api.put({"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": "lab"}})
    watch = watching()
    eventually(lambda: watch.synced)

    api.request("DELETE", "/api/v1/namespaces/lab")
    eventually(lambda: watch.get(cluster.NAMESPACES, "lab") is None)

    assert watch.namespaces_seen() >= {"lab", "shop"}


def test_namespaces_are_unknown_before_their_list_and_once_it_is_stale(api: ApiServer) -> None:
    watch = ClusterWatch(NonBlockingApi(api, "watch"), settings=WatchSettings(clock=api.clock))
    assert watch.namespaces_seen() is None

    watch.step(threading.Event())
    assert "shop" in watch.namespaces_seen()

    api.clock.advance(151)
    assert watch.namespaces_seen() is None
