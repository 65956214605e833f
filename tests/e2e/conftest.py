"""The shared control plane, exporter and Prometheus of the end-to-end tests.

Everything below this folder is marked `e2e` and left out unless that is asked for (`-m e2e`, or `make e2e`), so that
the default run stays hermetic. One control plane serves all tests; each test has its own tokens and scene on it.

Each worker has a control plane of its own. KWOK replaces the kubelets, so pods use nothing and most metrics are made
up. The pods' addresses are made up too, so the API server reaches only loopback. kube-scheduler usually waits 30 s for
the extender instead of the shipped 500 ms. Thanos Query Frontend and VictoriaMetrics are stand-ins. Some tests need
Chromium or a writable cgroup v2 hierarchy.

A test is retried once if its only failure is a wait that timed out. `tools/controlplane/judge.py` audits every plan
from watches and the audit log. A test that is marked `needs(FEATURE)` is deselected on versions that lack the feature.
"""

import os
from collections.abc import Callable, Iterator
from pathlib import Path

import pytest

from controlplane import build, configs, rollouts, versions
from controlplane.cluster import ControlPlane, ControlPlaneOptions
from controlplane.exporter import Exporter, SyntheticNodeMetrics, SyntheticSeries
from controlplane.observer import Observer
from controlplane.programs.prometheus import PrometheusProcess, scrape
from tests.e2e.components import component
from tests.e2e.descheduling import PAST
from tests.e2e.missing_samples import expected_causes
from tests.e2e.placing import Placing
from tests.e2e.planning import Planning, planning
from tests.e2e.scenes import Scene
from tests.e2e.schedule import MARKERS, ON_REQUEST, Schedule, in_order
from tests.e2e.services import Services, installed
from tests.e2e.versions import Deselection

HERE = Path(__file__).parent
# A wait inside a test ends with its own message long before this.
TEST_SECONDS = 180


def pytest_configure(config: pytest.Config) -> None:
    """Bring in the order of these tests."""
    for marker in MARKERS:
        config.addinivalue_line("markers", marker)
    if "e2e" in config.option.markexpr:
        config.pluginmanager.register(Schedule())
        config.pluginmanager.register(Deselection())


@pytest.hookimpl(tryfirst=True)
def pytest_collection_modifyitems(config: pytest.Config, items: list[pytest.Item]) -> None:
    """Mark the tests of this folder and put them in order; leave them out of runs that do not ask for them."""
    ours = [item for item in items if HERE in item.path.parents]
    items[:] = [item for item in items if HERE not in item.path.parents]
    for item in ours:
        item.add_marker("e2e")
        if causes := expected_causes(item.path.stem):
            item.add_marker(pytest.mark.expects_blind(*causes))
        if item.get_closest_marker("timeout") is None:
            item.add_marker(pytest.mark.timeout(TEST_SECONDS))
    if "e2e" in config.option.markexpr:
        unasked = [marker for marker in ON_REQUEST if marker not in config.option.markexpr]
        items += in_order([item for item in ours if not any(map(item.get_closest_marker, unasked))])
    else:
        config.hook.pytest_deselected(items=ours)


@pytest.fixture(scope="session")
def binaries() -> build.Binaries:
    """The built programs. Building takes minutes, so it is not left to a test: `make build-control-plane` does it."""
    found = versions.current(versions.chosen())
    if not found.complete:
        pytest.fail(f"the control plane is not built ({found.folder} is missing): run `make build-control-plane`")
    return found


@pytest.fixture(scope="session")
def shared_plane(binaries: build.Binaries) -> Iterator[ControlPlane]:
    """The shared control plane with a stock scheduler; E2E_KEEP=1 leaves its folder with all logs."""
    options = ControlPlaneOptions(scheduler=configs.without_extender(), keep=bool(os.environ.get("E2E_KEEP")))
    with ControlPlane(binaries, options) as started:
        yield started


@pytest.fixture
def plane(shared_plane: ControlPlane) -> Iterator[ControlPlane]:
    """The shared control plane with tokens of the test's own, so its audit log has no other test's calls."""
    with shared_plane.tenant() as own:
        yield own


@pytest.fixture(scope="module")
def module_plane(shared_plane: ControlPlane) -> Iterator[ControlPlane]:
    """The same for one set-up that the tests of a file look at together."""
    with shared_plane.tenant() as own:
        yield own


@pytest.fixture
def scene(plane: ControlPlane) -> Iterator[Scene]:
    """A namespace of the test's own, and helpers to fill it."""
    made = Scene(plane)
    yield made
    made.close()


@pytest.fixture
def pod_observer(scene: Scene) -> Iterator[Observer]:
    """An observer of the scene's pods from the beginning of the test."""
    with scene.observe() as observer:
        yield observer


@pytest.fixture
def services(plane: ControlPlane) -> Iterator[Services]:
    """Bayplan's services as processes; what they wrote to the cluster is gone after the test."""
    with installed(plane) as made:
        yield made


@pytest.fixture(scope="session")
def rollouts_controller(shared_plane: ControlPlane) -> Iterator[None]:
    """The real controller of Argo Rollouts, with its CRDs."""
    if not rollouts.current().exists():
        pytest.fail("Argo Rollouts is not built: run `make e2e-rollouts`")
    rollouts.install_definitions(shared_plane)
    with rollouts.controller(shared_plane):
        yield


@pytest.fixture(scope="session")
def exporter() -> Iterator[Exporter]:
    """The exporter that Prometheus scrapes each second."""
    with Exporter() as started:
        yield started


@pytest.fixture(scope="session")
def prometheus(shared_plane: ControlPlane, exporter: Exporter) -> Iterator[PrometheusProcess]:
    """A real Prometheus with a scrape interval of 1 s."""
    with PrometheusProcess(shared_plane.run, [scrape("figures", exporter.address)], interval="1s") as started:
        yield started


@pytest.fixture
def node_figures(exporter: Exporter) -> Iterator[SyntheticNodeMetrics]:
    """Figures of nodes and pods under their real metric names, with a short past; gone after the test."""
    figures = SyntheticSeries(past=PAST)
    exporter.put("figures", figures.exposition)
    yield SyntheticNodeMetrics(figures)
    exporter.remove("figures")


@pytest.fixture
def placing(
    scene: Scene, services: Services, prometheus: PrometheusProcess, node_figures: SyntheticNodeMetrics
) -> Iterator[Placing]:
    """The extender with a scheduler in front of it, both to be started by the test."""
    made = Placing(scene, services, prometheus, node_figures)
    yield made
    made.close()


@pytest.fixture
def plans(placing: Placing, record_property: Callable[[str, object], None]) -> Iterator[Planning]:
    """The pair on a scene of its own, to be started by the test; in the end an outsider judges what was evicted."""
    with planning(placing, lambda judgement: record_property("judged", str(judgement))) as made:
        yield made


@pytest.fixture
def consolidation_rights(services: Services) -> Iterator[None]:
    """The shipped components `surge` and `consolidation`, for the length of the test."""
    with component(services.plane, "surge"), component(services.plane, "consolidation"):
        yield
