"""A node is a destination only if it can attach the pod's volume, however much room it has; kube-scheduler agrees."""

from collections.abc import Iterator

import pytest

from controlplane.exporter import SyntheticNodeMetrics
from controlplane.objects import PodShape
from controlplane.programs.prometheus import PrometheusProcess
from controlplane.waiting import wait_until
from tests.e2e.descheduling import Descheduling, descheduling, refusing_checks
from tests.e2e.disks import DRIVER, Disks
from tests.e2e.scenes import Scene, summary
from tests.e2e.versions import VOLUME_LIMIT_SCALING

CSI_DRIVERS = "/apis/storage.k8s.io/v1/csidrivers"


@pytest.fixture
def cluster(scene: Scene, prometheus: PrometheusProcess, node_figures: SyntheticNodeMetrics) -> Iterator[Descheduling]:
    """A scene for deschedulers; no node is overloaded yet."""
    with descheduling(scene, prometheus, node_figures) as made:
        yield made


@pytest.fixture
def needed(scene: Scene) -> Iterator[None]:
    """The driver asks that no pod with its volumes goes where it is not registered."""
    spec = {"attachRequired": True, "preventPodSchedulingIfMissing": True}
    body = {"apiVersion": "storage.k8s.io/v1", "kind": "CSIDriver", "metadata": {"name": DRIVER}, "spec": spec}
    scene.api.create(CSI_DRIVERS, body)
    yield
    scene.api.delete(f"{CSI_DRIVERS}/{DRIVER}")


@pytest.mark.usefixtures("needed")
@pytest.mark.needs(VOLUME_LIMIT_SCALING)
def test_pod_is_evicted_only_where_its_volume_can_be_attached(cluster: Descheduling) -> None:
    scene, disks = cluster.scene, Disks(cluster.scene)
    (hot,) = scene.nodes(1)
    disks.limit(hot, 8)
    (victim,) = scene.deployment("big", 1, PodShape(spec={"volumes": disks.claim("data")}))
    (roomy,) = scene.nodes(1)
    there = {"kubernetes.io/hostname": roomy}
    cluster.heat(hot)
    policy = cluster.policy(minReadyReplicas=0)

    without = cluster.once(policy)

    assert refusing_checks(without) == {"big": "no-destination"}, without.log
    assert f"1 no driver {DRIVER}" in without.log
    scene.pod("small", PodShape(spec={"volumes": disks.claim("log")}, node_selector=there))
    _refused(scene, "small", f"{DRIVER} CSI driver is not installed")

    disks.limit(roomy, 1)
    assert scene.wait_bound("small") == roomy  # kube-scheduler takes it as soon as the driver is there
    full = cluster.once(policy)

    assert refusing_checks(full) == {"big": "no-destination"}, full.log
    assert f"1 attach limit of {DRIVER}" in full.log

    disks.limit(roomy, 2)
    disks.claim("gone")
    attachment = disks.attach("gone", roomy)
    lingering = cluster.once(policy)

    assert refusing_checks(lingering) == {"big": "no-destination"}, lingering.log
    scene.pod("probe", PodShape(spec={"volumes": disks.claim("probe")}, node_selector=there))
    _refused(scene, "probe", "max volume count")
    scene.api.delete(f"/api/v1/namespaces/{scene.namespace}/pods/probe", gracePeriodSeconds="0")
    assert cluster.evicted() == []

    scene.api.delete(attachment)
    free = cluster.once(policy)

    assert cluster.evicted() == [victim["metadata"]["name"]], free.log
    assert f" evicted from {hot} to {roomy}" in free.log
    scene.wait_ready("big", 1)


def _refused(scene: Scene, pod: str, words: str) -> None:
    """Wait until kube-scheduler refuses a pod in these words."""
    wait_until(lambda: words in summary(scene.pods(pod)[0]), f"kube-scheduler to refuse {pod}: {words}")
