"""Drains while the webhook or the leader fails. CI runs one case of each; `make e2e-drain-faults` runs all."""

import os
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager

import pytest

from controlplane.waiting import wait_until
from launching.webhook import DRAINS, HOLDS, serving
from tests.e2e.descheduling import LEASE
from tests.e2e.drain_cases import DrainCase
from tests.e2e.draining import drain_policy, drain_rights
from tests.e2e.interrupted import INTERRUPTED
from tests.e2e.placing import granted
from tests.e2e.stopping import stopped

EVERY = bool(os.environ.get("E2E_EVERY_WRITE"))
DEADLINE = 90


@pytest.fixture
def case(scene, pod_observer):
    return DrainCase(scene, pod_observer)


@pytest.fixture
def leader(plane):
    """Runs a descheduler for a block, and then kills it."""

    @contextmanager
    def run(policy, moment=None):
        launcher = (*INTERRUPTED, moment) if moment else ()
        with services.descheduler(policy, kubeconfig=granted(plane, "descheduler"), launcher=launcher) as process:
            try:
                yield process
            finally:
                process.program.kill()
                plane.admin.delete(LEASE)  # or its successor would wait until it expires

    with drain_rights(plane) as services:
        yield run


def kill(webhook):
    for replica in webhook.replicas:
        replica.program.kill()


def expire(webhook):
    """Take the right to renew the certificate, and wait until handshakes fail."""
    webhook.plane.kubectl("delete", "-f", str(DRAINS.folder / "certificates-rbac.yaml"))
    log = webhook.plane.programs["kube-apiserver"].log

    def has_expired():
        webhook.probe()
        webhook.forwarder.hang_up()  # an open connection outlives its certificate
        return "certificate has expired" in log.read_text()

    wait_until(has_expired, "the expiry", timeout=90, interval=1)


FAULTS = {
    "killed": kill,
    "cut off": lambda one: one.forwarder.cut(),
    "slow": lambda one: one.forwarder.slow(8),
    "expired": expire,
}


@pytest.mark.parametrize("fault", FAULTS if EVERY else ["cut off"])
def test_a_drain_goes_on_when_the_webhook_fails_during_a_hold(plane, case, leader, fault):
    # Only the fault can end these holds in time.
    before = case.add("plain", probed=False).add("guarded", probed=False, minAvailable=1).add_spare().wait_at_rest(2)
    policy = drain_policy(ready_for="4m")
    options = ["--certificate-lifetime=60"] * (fault == "expired")

    with leader(policy), serving(plane, policy, options=options) as webhook, ThreadPoolExecutor() as pool:
        drain = pool.submit(case.drain, timeout=DEADLINE)
        wait_until(lambda: len(case.detached()) == 2, "the surges")
        FAULTS[fault](webhook)

        assert drain.result()
    assert not case.wait_at_rest(2) & before
    assert "guarded" not in case.gaps()


# A hold takes up to seven writes with its eviction, or nine with its rollback.
DEATHS = [(write, cancelled) for cancelled in (False, True) for write in range(1, 10 if cancelled else 8)]


@pytest.mark.timeout(300)
@pytest.mark.parametrize(("write", "cancelled"), DEATHS if EVERY else [(2, False)])
def test_a_successor_ends_the_hold_of_a_killed_leader(plane, case, leader, write, cancelled):
    # Without a probe, the move cannot be finished before the node is open again.
    before = case.add("guarded", probed=not cancelled, minAvailable=1).add_spare().wait_at_rest(1)
    policy = drain_policy(ready_for="4m")

    def has_ended():
        return any(one["status"]["phase"] in {"Done", "Cancelled"} for one in plane.admin.items(HOLDS))

    with serving(plane, policy), ThreadPoolExecutor() as pool:
        with leader(policy, f"stop-after:write-{write}") as process:
            drain = pool.submit(case.cancel_drain) if cancelled else pool.submit(case.drain, timeout=DEADLINE)
            wait_until(lambda: stopped(process.program.pid) or has_ended(), "the write", timeout=90, interval=0.3)
        with leader(policy):
            assert (drain.result() is None) == cancelled
            wait_until(has_ended, "the hold to end", timeout=90, interval=0.3)

            assert (case.wait_at_rest(1) == before) == cancelled
    assert not case.gaps()
