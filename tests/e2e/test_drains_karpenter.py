"""The real Karpenter's drains: alone, with Bayplan, and of pods that cannot take Bayplan's veto."""

import time
from contextlib import suppress

import pytest

from controlplane import karpenter
from controlplane.observer import Observer
from controlplane.waiting import WaitTimeoutError, wait_until
from policies.values.pods import DO_NOT_DISRUPT
from tests.e2e.drain_trials import app_of, trial
from tests.e2e.scenes import node_of

pytestmark = [pytest.mark.karpenter, pytest.mark.timeout(1200)]

POOL = f"{karpenter.POOLS}/pool"
BOOT = 30
AT_REST = 45  # Karpenter looks every 10 s, and validates a consolidation for 15 s
OLDER, NEWER = karpenter.RELEASES


def thin_out(run, *counts):
    for node, count in zip(sorted(set(map(node_of, run.pods()))), counts, strict=True):
        for pod in run.pods(node)[:count]:
            run.remove(app_of(pod))


def set_budget(run, **budget):
    run.scene.api.patch(POOL, {"spec": {"disruption": {"budgets": [budget]}}})


def consolidation(run, _):
    thin_out(run, 3, 3)


def downsizing(run, _):
    thin_out(run, 3, 0)


def drift(run, _):
    run.scene.api.patch(POOL, {"spec": {"template": {"metadata": {"labels": {"image": "new"}}}}})


def expiry(run, _):
    # The next nodes live on, and that change must not replace the first ones as drifted.
    set_budget(run, nodes="0", reasons=["Drifted"])
    run.scene.api.patch(POOL, {"spec": {"template": {"spec": {"expireAfter": "720h"}}}})


def unlimited(run, program):
    """Let Karpenter take the replacements' node, or a new one, while the first is still being drained."""
    set_budget(run, nodes="100%")
    thin_out(run, 4, 4)
    run.wait_whole()
    drift(run, program)


def restart(run, program):
    consolidation(run, program)
    wait_until(run.scene.evictions, "a drain", timeout=120, interval=0.5)
    time.sleep(5)
    program.kill()
    program.start()


NEEDED = {consolidation: 0, downsizing: 1, drift: 2, expiry: 2, unlimited: 1, restart: 0}


def play(run, version, disturb, *, annotations=None):
    """Disturb two full nodes. Return how many nodes Karpenter then buys, and whether it rests within 15 minutes."""
    plane = run.scene.plane
    karpenter.install_definitions(plane, version)
    karpenter.create_pool(plane, "pool", boots_in=BOOT, expire_after="100s" if disturb is expiry else "720h")
    for number in range(12):
        run.add(f"web-{number}", annotations=annotations)
    with karpenter.controller(plane, version) as program:
        run.wait_whole()
        with Observer(plane.admin, karpenter.CLAIMS) as claims:
            first = set(claims.newest())
            assert len(first) == 2
            disturb(run, program)

            def is_at_rest():
                done = len(first & set(claims.newest())) <= (0 if disturb in {drift, expiry, unlimited} else 1)
                return done and run.is_whole() and time.time() - claims.changes[-1].at > AT_REST

            rests = False
            with suppress(WaitTimeoutError):
                rests = wait_until(is_at_rest, "Karpenter to come to rest", timeout=900, interval=1)
    bought = {change.body["metadata"]["name"] for change in claims.changes} - first
    run.report(bought=len(bought), left=len(claims.newest()), rests=rests)
    return len(bought), rests


@pytest.mark.parametrize("disturb", NEEDED)
@pytest.mark.parametrize("version", karpenter.RELEASES)
def test_with_bayplan_there_is_no_gap(binaries, version, disturb):
    with trial(binaries, bayplan=True) as run:
        bought, rests = play(run, version, disturb)

        assert not run.gaps()
        assert rests
        assert bought <= NEEDED[disturb]


@pytest.mark.parametrize("disturb", NEEDED)
def test_alone_there_are_gaps(binaries, disturb):
    with trial(binaries, bayplan=False) as run:
        bought, rests = play(run, NEWER, disturb)

        assert len(run.gaps()) >= 3
        assert rests
        assert bought >= NEEDED[disturb]


@pytest.mark.parametrize("disturb", [consolidation, downsizing, drift, expiry])
def test_pods_with_a_veto_of_their_own_cost_no_further_node(binaries, disturb):
    with trial(binaries, bayplan=True) as run:
        bought, rests = play(run, OLDER, disturb, annotations={DO_NOT_DISRUPT: "1s"})

        assert rests
        assert bought <= NEEDED[disturb]
