"""Tests on real nodes. They are marked `nodes` and run only if that is asked for (`-m nodes`, `make e2e-nodes`).

Up to three nodes run on this machine, as sets of namespaces and cgroups. They need root, Debian 12, cgroup v2 and PSI;
otherwise the tests skip and say why. They leave the machine's mounts, sysctls and firewall unchanged, and are cleaned
up even after SIGKILL. `E2E_KEEP=1` keeps the logs.

The kubelet, containerd, runc, the CNI bridge and kube-proxy are real, and so are cAdvisor and the kernel's PSI. The
nodes share one kernel, clock and disk. There are no CSI volumes, devices, hardware counters, network latency, CoreDNS
or enforced NetworkPolicies. Node metrics only borrow node_exporter's names.

Limits are passed to runc if cgroup v2 has the controllers. That path has never run, nor has the test of memory
pressure, so GitHub's workflow sets `E2E_WITHOUT_LIMITS=1`. `tests/kernels/` tests limits.
"""

import os
from contextlib import ExitStack
from pathlib import Path

import pytest

from controlplane import configs
from controlplane.cluster import ControlPlaneOptions
from controlplane.nodes import machine
from controlplane.nodes.cluster import real_cluster
from tests.on_request import select_on_request

HERE = Path(__file__).parent
TEST_SECONDS = 900


@pytest.hookimpl(tryfirst=True)
def pytest_collection_modifyitems(config, items):
    select_on_request(config, items, folder=HERE, marker="nodes", seconds=TEST_SECONDS)


@pytest.fixture(autouse=True, scope="session")
def _supported():
    if reason := machine.unsupported():
        pytest.skip(reason)


def _clusters():
    with ExitStack() as stack:

        def start(count=2, shape=None, **options):
            usual = {"kwok": False, "scheduler": configs.without_extender(), "keep": bool(os.environ.get("E2E_KEEP"))}
            return stack.enter_context(real_cluster(count, shape=shape, options=ControlPlaneOptions(**usual | options)))

        yield start


@pytest.fixture
def start_cluster():
    """Starts a `RealCluster` that ends with the test: `start_cluster(count, shape, **ControlPlaneOptions)`."""
    yield from _clusters()


@pytest.fixture(scope="module")
def start_shared_cluster():
    """The same for a cluster that the tests of a file share."""
    yield from _clusters()
