"""What the real `kubectl drain` prints under `drains.quiet`."""

import subprocess

import pytest

from tests.e2e.drain_cases import DrainCase
from tests.e2e.draining import drain_policy, draining

pytestmark = pytest.mark.together


@pytest.fixture(scope="module", autouse=True)
def _running(module_plane):
    with draining(module_plane, drain_policy(ready_for="12s", quiet=True)):
        yield


@pytest.fixture
def case(scene, pod_observer):
    made = DrainCase(scene, pod_observer)
    made.add("plain", probed=False).wait_at_rest(1)
    made.add_spare()
    return made


def drain(case):
    plane = case.scene.plane
    kubectl = [plane.binaries.path("kubectl"), f"--kubeconfig={plane.admin_kubeconfig}"]
    command = [*kubectl, f"--cache-dir={plane.run.folder}", "drain", case.source]
    return subprocess.run(command, capture_output=True, text=True, check=False, timeout=90)


def test_a_held_pod_costs_one_line(case):
    done = drain(case)

    (line,) = done.stderr.splitlines()
    assert "only a delay: a replacement starts first" in line
    assert done.returncode == 0
    assert not case.gaps()
