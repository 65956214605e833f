"""Any finding fails the soak and the crash runs."""

from collections import Counter
from dataclasses import replace

import pytest

from evaluation.crashes import __main__ as crashes
from evaluation.crashes.runs import CrashRun
from evaluation.soak import __main__ as soak
from evaluation.soak.comparison import SoakPair
from evaluation.soak.runs import Soak

CALM = Soak(findings=(), reliefs={}, lost=(), counts=Counter(), story=())
RESULTS = {
    "crashes": lambda findings: (crashes, CrashRun(1, findings, Counter())),
    "soak": lambda findings: (soak, SoakPair(replace(CALM, findings=findings), CALM)),
    "soak alone": lambda findings: (soak, SoakPair(CALM, replace(CALM, findings=findings))),
}


def exit_code(monkeypatch, command, result):
    monkeypatch.setattr(command, "play_seeds", lambda _, seeds, **__: [(seed, result, []) for seed in seeds])
    return command.main(["--runs", "2"])


@pytest.mark.parametrize("name", RESULTS)
@pytest.mark.parametrize(("findings", "code"), [((), 0), (("a is still detached",), 1)])
def test_any_finding_fails(monkeypatch, capsys, name, findings, code):
    assert exit_code(monkeypatch, *RESULTS[name](findings)) == code
    assert capsys.readouterr().out.count("a is still detached") == 2 * len(findings)


def test_missed_goal_is_only_printed(monkeypatch, capsys):
    assert exit_code(monkeypatch, soak, SoakPair(replace(CALM, lost=("shop/a",)), CALM)) == 0
    assert "goal missed: 2 pods were lost" in capsys.readouterr().out
