"""A rolling upgrade of 20 nodes with 200 pods by the real kubectl, with and without Bayplan."""

import statistics
import time
from subprocess import CalledProcessError

import pytest

from controlplane import objects
from tests.e2e.drain_trials import app_of, trial

pytestmark = [pytest.mark.node_upgrade, pytest.mark.timeout(3000)]

NODES = 20
RETRY = 5
CANNOT_SURGE = ("stateful", "recreate")


def fill(run):
    nodes = run.scene.plane.add_nodes(NODES, prefix="old")
    for number in range(149):
        run.add(f"single-{number}")
    for name, count, replicas in (("guarded", 15, 1), ("triple", 10, 3)):
        for app in (f"{name}-{number}" for number in range(count)):
            run.add(app, replicas=replicas)
            run.scene.create(objects.pdb(app, app=app, minAvailable=1))
    for number in range(3):
        run.add(f"stateful-{number}", make=objects.stateful_set)
        run.add(f"recreate-{number}", strategy={"type": "Recreate"})
    run.wait_whole()
    assert len(run.pods()) == 200
    return nodes


def upgrade(run, *, timeout):
    """Replace each node in turn. Yield the seconds and the slowest start of each drain that did not time out."""
    plane = run.scene.plane
    for number, node in enumerate(fill(run)):
        plane.add_nodes(1, prefix=f"new-{number}")
        slowest = max(run.starts[app] for app in map(app_of, run.pods(node)) if not app.startswith(CANNOT_SURGE))
        began = time.monotonic()
        try:
            plane.kubectl("drain", node, f"--timeout={timeout}s")
            yield time.monotonic() - began, slowest
        except CalledProcessError as error:
            if "will retry" not in error.stderr:
                raise
            plane.kubectl("drain", node, "--disable-eviction")
        plane.admin.delete(f"/api/v1/nodes/{node}")
    run.wait_whole()


def test_an_upgrade_has_no_gap_and_no_drain_hangs(binaries):
    with trial(binaries, bayplan=False) as run:
        plain = [seconds for seconds, _ in upgrade(run, timeout=15)]
        usual = statistics.median(plain)
        others = [seconds for app, seconds in run.gaps().items() if app.startswith(CANNOT_SURGE)]
        run.report(hung=NODES - len(plain), median_seconds=round(usual, 1), cannot_surge_seconds=round(sum(others)))
        assert len(run.gaps()) >= 170

    with trial(binaries, bayplan=True) as run:
        held = list(upgrade(run, timeout=110))
        beyond = [round(seconds - usual - slowest, 1) for seconds, slowest in held]
        run.report(hung=NODES - len(held), seconds=[round(seconds) for seconds, _ in held], beyond=beyond)

        assert set(run.gaps()) == {app for app in run.wanted if app.startswith(CANNOT_SURGE)}
        assert len(held) == NODES
        assert max(beyond) <= 2 * RETRY
