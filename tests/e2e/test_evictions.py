"""On a real control plane, an overloaded node loses one pod, however many runs and processes look at it."""

import json
import subprocess
from collections.abc import Iterator

import pytest

from controlplane.exporter import SyntheticNodeMetrics
from controlplane.programs.prometheus import PrometheusProcess
from controlplane.waiting import never, wait_until
from launching.cluster_objects import OWN, REPORTS
from launching.services import BAYPLAN
from tests.e2e.descheduling import Descheduling, descheduling
from tests.e2e.interrupted import INTERRUPTED
from tests.e2e.scenes import Scene
from tests.e2e.stopping import wait_stopped

ONE = [{"scope": "cluster", "max": 1, "window": "10m"}]


@pytest.fixture
def cluster(scene: Scene, prometheus: PrometheusProcess, node_figures: SyntheticNodeMetrics) -> Iterator[Descheduling]:
    """A scene for deschedulers; no node is overloaded yet."""
    with descheduling(scene, prometheus, node_figures) as made:
        yield made


def test_the_biggest_taker_of_a_hot_node_is_evicted_and_its_landing_recorded(cluster: Descheduling) -> None:
    node = cluster.crowd()
    victim = cluster.pod_on("big", node)
    cluster.heat(node)
    policy = cluster.policy(limits=ONE)

    first = cluster.once(policy)
    cluster.scene.wait_ready("big", 3)
    again = cluster.once(policy)

    assert (first.code, again.code) == (0, 0), first.log + again.log
    assert cluster.evicted() == [victim], first.log

    def landed() -> str:
        cluster.once(policy)
        return str(cluster.records()[victim]["landing"]).replace("Pending", "")

    wait_until(landed, "the landing to be found")
    status = cluster.records()[victim]
    assert (status["state"], status["landing"]) == ("Accepted", "Moved")
    assert status["node"] != node
    told = {event["involvedObject"]["kind"] for event in cluster.scene.events("Evicted")}
    assert told == {"Pod", "Deployment"}
    (report,) = cluster.scene.api.items(REPORTS)
    assert report["status"]["totals"]["evictions/buoyancy/evicted"] == 1
    assert report["status"]["totals"]["outcomes/buoyancy/Moved"] == 1


def test_a_pause_stops_evictions_and_shows_in_the_reports_column(
    cluster: Descheduling, request: pytest.FixtureRequest
) -> None:
    plane, node = cluster.scene.plane, cluster.crowd()
    cluster.heat(node)
    policy = cluster.policy(limits=ONE)

    def bayplan(*words: str) -> None:
        subprocess.run([BAYPLAN, *words, f"--kubeconfig={plane.admin_kubeconfig}"], check=True)

    def row_after_a_run(policy: dict[str, object]) -> str:
        cluster.once(policy).checked()
        return plane.kubectl("-n", OWN, "get", "deschedulerreport", "--no-headers")

    accounts = f"/api/v1/namespaces/{OWN}/serviceaccounts"  # `pause` knows an installation by its ServiceAccount
    if plane.admin.find(f"{accounts}/bayplan-descheduler") is None:
        plane.admin.create(accounts, {"metadata": {"name": "bayplan-descheduler"}})
        request.addfinalizer(lambda: plane.admin.delete(f"{accounts}/bayplan-descheduler"))
    bayplan("pause", "--reason=etcd upgrade")
    try:
        paused = row_after_a_run(policy)
    finally:
        bayplan("resume")
    unsteered = row_after_a_run(policy | {"steering": {}})

    assert (paused.split()[3], unsteered.split()[3], cluster.evicted()) == ("paused", "stopped", [])
    assert (
        f"paused by {json.loads(plane.kubectl('auth', 'whoami', '-ojson'))['status']['userInfo']['username']} at"
        in paused
    )
    assert "etcd upgrade" in paused
    assert row_after_a_run(policy).split()[3] == "acting"
    assert len(cluster.evicted()) == 1


def test_pause_finds_the_installation_with_only_the_right_to_pause(cluster: Descheduling) -> None:
    plane, shop = cluster.scene.plane, cluster.scene.namespace
    cluster.once(cluster.policy(limits=ONE))
    plane.kubectl("-n", shop, "create", "serviceaccount", "on-call")
    for namespace in (OWN, shop):
        plane.kubectl("-n", namespace, "create", "role", shop, "--verb=create,delete", "--resource=leases")
        plane.kubectl(
            "-n", namespace, "create", "rolebinding", shop, f"--role={shop}", f"--serviceaccount={shop}:on-call"
        )
    kubeconfig = plane.kubeconfig("on-call", plane.service_account_token(shop, "on-call"))

    def after(command: str) -> tuple[str, list[str]]:
        words = [BAYPLAN, command, "-n", shop, f"--kubeconfig={kubeconfig}"]
        printed = subprocess.run(words, check=True, capture_output=True, text=True).stdout
        leases = plane.admin.items("/apis/coordination.k8s.io/v1/leases", fieldSelector="metadata.name=bayplan-pause")
        return printed, [one["metadata"]["namespace"] for one in leases]

    (printed, paused), (_, resumed) = after("pause"), after("resume")

    assert OWN in printed
    assert (paused, resumed) == ([OWN], [])


def test_of_two_processes_one_acts_and_the_other_takes_over(cluster: Descheduling) -> None:
    """The leader is paused right before its call, and goes on when the other one leads."""
    node = cluster.crowd()
    victim = cluster.pod_on("big", node)
    cluster.heat(node)
    policy = cluster.policy(limits=ONE)

    with cluster.loop(policy, launcher=(*INTERRUPTED, "stop-before")) as old:
        wait_until(lambda: cluster.states() == {victim: "Intent"}, "the intent", seen=old.program.tail)
        with cluster.loop(policy) as new:
            wait_stopped(old.program)
            wait_until(lambda: cluster.leader() == new.name, "the takeover", seen=new.program.tail)
            never(cluster.evicted, "an eviction in its place", during=3)
            old.program.resume()
            wait_until(lambda: cluster.evicted() == [victim], "the late call", seen=old.program.tail)
            never(lambda: len(cluster.scene.evictions()) > 1, "another call", during=3)

    assert cluster.states() == {victim: "Accepted"}
