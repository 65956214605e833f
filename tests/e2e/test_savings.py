"""The real Karpenter consolidates 50 nodes, alone and with Bayplan.

The printed figures are kept in tools/evaluation/results/real-control-plane.md.
"""

import pytest

from tests.e2e.beside_karpenter.figures import BAYPLAN
from tests.e2e.beside_karpenter.trial import trial

pytestmark = [pytest.mark.savings, pytest.mark.timeout(3300)]


def saves(figures):
    before, after = figures["cost"]
    return after < before


def test_karpenter_alone(binaries):
    with trial(binaries) as run:
        figures = run.consolidate()

    assert saves(figures)
    assert figures["workloads with a gap"]


def test_both_move_pods(binaries):
    with trial(binaries) as run:
        run.start_bayplan(pack=True, lastPods="leave")
        figures = run.consolidate()

    assert saves(figures)
    assert figures["workloads with a gap"] == figures["opened again"] == 0


def test_bayplan_goes_first(binaries):
    with trial(binaries) as run:
        # The quiet time is also the pause between two nodes.
        run.start_bayplan(pack=True, quietFor="10s")
        figures = run.consolidate(consolidationPolicy="WhenEmpty")
        run.consolidate(consolidationPolicy="WhenEmptyOrUnderutilized")

    assert saves(figures)
    assert set(figures["evictions"]) == {BAYPLAN}
    assert figures["workloads with a gap"] == figures["bought"] == 0
