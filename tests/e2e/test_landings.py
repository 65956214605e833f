"""Where the real kube-scheduler puts steered replacements.

The printed figures are kept in tools/evaluation/results/real-control-plane.md.
"""

import statistics
from collections import Counter

import pytest

from launching.webhook import STEERING_CONFIGURATION
from tests.e2e.landings import trial
from tests.e2e.surging import name_of

pytestmark = [pytest.mark.landings, pytest.mark.timeout(2400), pytest.mark.parametrize("nodes", [50, 500])]


def report(run, moves):
    waits = [move.wait for move in moves if move.new]
    lines = [
        f"landed: {Counter(move.landing for move in moves)}",
        f"ended: {Counter((move.landing, move.ending) for move in moves)}",
        f"waited: median {statistics.median(waits):.2f} s, longest {max(waits):.2f} s",
        f"{run.rollouts} rollouts; {len(run.site.changed())} of {len(run.site.history())} pods changed",
        f"admissions within seconds: {run.admissions()}",
    ]
    print(*lines, sep="\n")  # noqa: T201  # the figures


@pytest.mark.parametrize("gates", [False, True], ids=["preference", "gates"])
def test_replacements_land_on_checked_nodes_amid_rollouts(binaries, nodes, gates):
    with trial(binaries, nodes=nodes, gates=gates) as run:
        moves = run.run(100)
        report(run, moves)

    wanted = {"checked"} if gates or nodes <= 100 else {"checked", "alternative"}
    assert {*map(name_of, run.site.changed())} <= {name_of(move.new[0].body) for move in moves if move.new}
    assert ("other", "Done") not in {(move.landing, move.ending) for move in moves}
    assert sum(move.landing in wanted for move in moves) >= 95
    assert max(move.wait for move in moves if move.new) <= 5


def test_unsteered_replacements_land_elsewhere_and_are_given_back(binaries, nodes):
    with trial(binaries, nodes=nodes, gates=False) as run:
        api = run.site.scene.api
        (hook,) = api.get(STEERING_CONFIGURATION)["webhooks"]
        hook["rules"][0]["resources"].remove("pods")  # the probe is still answered, so moves go on
        api.patch(STEERING_CONFIGURATION, {"webhooks": [hook]})
        moves = run.run(20)
        report(run, moves)

    assert {move.landing for move in moves} - {"none"} == {"other"}
    assert "Done" not in {move.ending for move in moves}
