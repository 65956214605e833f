"""A finding is known only by its cause, and only the others fail `make test-soak` and `make test-crashes`."""

from collections import Counter
from dataclasses import replace

import pytest

from controlplane.findings import Finding
from controlplane.soak.headroom import UseSample, overloading
from evaluation.crashes import __main__ as crashes
from evaluation.crashes.runs import CrashRun
from evaluation.known import causes
from evaluation.known.causes import CAUSES, KnownFinding, triage
from evaluation.known.evidence import Evidence
from evaluation.soak import __main__ as soak
from evaluation.soak.comparison import SoakPair
from evaluation.soak.runs import Soak
from evaluation.soak.setting import HEADROOM
from tests.controlplane.draining import Script

# Each of these plays a finding with its cause, or the same finding with the one deciding fact changed.


def plan_sends_back(caused):
    spec = {"trigger": "periodic", "entries": [{"uid": "b", "target": "n3" if caused else "n1"}]}
    script = Script().detach("a", mark="move").start("b").evict("a").wait(600).edit("PlacementPlan", "plan", spec=spec)
    return script.detach("b", mark="move").start("c", node="n1").evict("b")


def memory_sends_back(caused):
    script = Script().detach("a", mark="move").start("b").evict("a").wait(600)
    script.edit("EvictionRecord", "move-b", spec={"pod": {"uid": "b"}, "rule": "memory" if caused else "buoyancy"})
    return script.detach("b", mark="move").start("c", node="n1").evict("b")


def extender_dies(caused):
    script = Script().detach("a", mark="move").start("b").evict("a")
    nodes, use = {"t/a": "n1", "t/b": "n2"}, {name: {"t/a": full, "t/b": full} for name, full in HEADROOM.full.items()}
    script.samples += [UseSample(script.at + offset, nodes, use) for offset in (-15, 15)]
    script.extender_down.append((script.at - 60, script.at + 1 if caused else script.at - 30))
    return script


CASES = {
    extender_dies: "extender-down",
    memory_sends_back: "back-for-memory",
    plan_sends_back: "missed-target",
}


def traced(script):
    """Return the causes of the findings about single events, whose words are taken away. None stands for unknown."""
    audit = script.audit_moves()
    findings = *audit.violations, *script.audit_holds().findings, *overloading(audit.moves, script.samples, HEADROOM)
    found = [replace(one, text="") for one in findings if one.seen]
    new, known = triage(found, Evidence(script.changes, script.writes, audit.moves, script.extender_down))
    return {*(None for _ in new), *(one.cause for one in known)}


@pytest.mark.parametrize("play", CASES)
def test_finding_is_known_only_with_its_cause(play):
    assert traced(play(caused=True)) == {CASES[play]}
    assert traced(play(caused=False)) == {None}


def test_finding_without_facts_is_never_known():
    assert triage([Finding("a is still detached")], Evidence([])) == (("a is still detached",), ())


def test_every_cause_has_a_case_and_is_documented():
    assert set(CASES.values()) == CAUSES.keys()
    assert [name for name in CAUSES if f"* `{name}`: " not in causes.__doc__] == []


KNOWN = (KnownFinding("missed-target", "b was sent back"),)
CALM = Soak(findings=(), reliefs={}, lost=(), counts=Counter(), story=())
RESULTS = {
    "crashes": lambda new: (crashes, CrashRun(1, new, KNOWN, Counter())),
    "soak": lambda new: (soak, SoakPair(replace(CALM, findings=new, known=KNOWN), CALM)),
    "soak alone": lambda new: (soak, SoakPair(CALM, replace(CALM, findings=new, known=KNOWN))),
}


def exit_code(monkeypatch, command, result):
    monkeypatch.setattr(command, "play_seeds", lambda _, seeds, **__: [(seed, result, []) for seed in seeds])
    return command.main(["--runs", "2"])


@pytest.mark.parametrize("name", RESULTS)
@pytest.mark.parametrize(("new", "code"), [((), 0), (("a is still detached",), 1)])
def test_only_an_unknown_finding_fails(monkeypatch, capsys, name, new, code):
    assert exit_code(monkeypatch, *RESULTS[name](new)) == code

    printed = capsys.readouterr().out
    assert "2 known findings: missed-target" in printed
    assert ("seed 2: NEW: " in printed) == bool(new)


def test_missed_goal_is_only_printed(monkeypatch, capsys):
    assert exit_code(monkeypatch, soak, SoakPair(replace(CALM, lost=("shop/a",)), CALM)) == 0
    assert "goal missed: 2 pods were lost" in capsys.readouterr().out
