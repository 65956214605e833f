"""A few seeds of `make test-differential`, and proof that it notices each kind of harm and excuses few."""

from collections import Counter
from dataclasses import replace

import pytest

from evaluation.differential import __main__ as command
from evaluation.differential.comparison import HarmKind, Pair, count_benefits, find_harms
from evaluation.differential.exceptions import name_exception
from evaluation.differential.judging import ExcusedHarm, Judgement, judge, judge_seed
from evaluation.differential.outcomes import CutShutdown, Outcome, PodChange, Request
from evaluation.differential.runs import play
from evaluation.differential.scenes import ANONYMOUS, Actor, Scene, Workload, draw_scene
from policies.drains import answers

WEB = Workload(name="web", nodes=("n1",))
KUBECTL = Actor(kind="kubectl", user="admin", node="n1", cordons_as="kubectl")
ROBOT = Actor(kind=ANONYMOUS, user="robot", node="n1", cordons_as="robot")
SPOT = {"kubernetes.azure.com/priority": "spot"}


def scene(actor=ROBOT, workload=WEB):
    return Scene(free={"n1": 0, "n2": 8}, workloads=(workload,), actors=(actor,))


def outcome(*ready, **facts):
    return Outcome(**{"ready": {"web": [(0, 2), *ready]}, "seconds": 100} | facts)


def cuts(*seconds):
    return outcome(cuts=[CutShutdown(lost, "web", f"web-{index}", 0) for index, lost in enumerate(seconds)])


def asked(answer, *times, pod="web-0"):
    return [Request(at, 0, pod.partition("-")[0], pod, answer) for at in times]


COMPARISONS = {
    "a later gap": (outcome((0, 0), (10, 2)), outcome((50, 0), (60, 2)), []),
    "a longer gap": (outcome((0, 0), (10, 2)), outcome((50, 0), (61, 2)), [HarmKind.DOWN_LONGER]),
    "two gaps": (outcome((0, 0), (10, 2)), outcome((0, 0), (6, 1), (9, 0), (15, 2)), [HarmKind.DOWN_LONGER]),
    "both stay down": (outcome((0, 0), seconds=20), outcome((5, 0)), []),
    "only one stays down": (outcome((0, 0), (50, 2)), outcome((90, 0)), [HarmKind.DOWN_LONGER]),
    "a dip of no duration": (outcome(), outcome((5, 1), (5, 2)), [HarmKind.FEWER_READY]),
    "a shorter shutdown": (cuts(5), cuts(6), [HarmKind.SHUTDOWN_CUT]),
    "one more cut shutdown": (cuts(20), cuts(5, 5), [HarmKind.SHUTDOWN_CUT]),
    "the same cuts for other replicas": (cuts(5, 20), cuts(20, 5), []),
    "a slower drain": (outcome(finished={0: 0}), outcome(finished={0: 90}), []),
    "a drain that hangs": (outcome(finished={0: 0}), outcome(), [HarmKind.UNFINISHED]),
    "no rest": (outcome(), outcome(rested=False), [HarmKind.RESTLESS]),
}


@pytest.mark.parametrize(("alone", "held", "kinds"), COMPARISONS.values(), ids=COMPARISONS)
def test_only_what_is_worse_is_a_harm(alone, held, kinds):
    assert [one.kind for one in find_harms(Pair(scene=scene(), alone=alone, held=held))] == kinds


def test_blocking_a_drain_saves_no_gap():
    pair = Pair(scene=scene(), alone=outcome((0, 0), (10, 2), finished={0: 0}), held=outcome())

    assert +count_benefits(pair) == {"gaps without Bayplan": 1}


def excuses(*, ends=30, workload=WEB, answer="held", placed=True, **actor):
    """Name the exceptions for an actor that is refused until it `ends`, and would have finished alone."""
    changes = [PodChange(0, "web", "web-9", "n2", "starting" if placed else "Pending")]
    alone = outcome(finished={0: 0}, requests=asked("accepted", 0) + asked("accepted", 0, pod="web-1"))
    held = outcome(gave_up={0: ends}, requests=asked(answer, *range(0, ends + 1, 5)), changes=changes)
    pair = Pair(scene=scene(replace(ROBOT, **actor), workload), alone=alone, held=held)
    return [name_exception(harm, pair) for harm in find_harms(pair)]


EXCUSES = {
    "a time-out": ({"timeout": 30}, "unseen time-out"),
    "a single try": ({"rounds": 1, "ends": 0}, "unseen last try"),
    "a notice without a sign": ({"notice": 30}, "unseen notice"),
    "no limit": ({}, None),
    "a spot node": ({"notice": 30, "labels": SPOT}, None),
    "a known caller": ({"rounds": 1, "ends": 0, "kind": "Ansible"}, None),
    "a second failed run": ({"rounds": 2, "ends": 5, "parallel": 1}, None),
    "past the deadline": ({"timeout": 120, "ends": 120}, None),
    "an open node": ({"timeout": 30, "cordons_as": ""}, None),
    "a sibling serves": ({"timeout": 30, "workload": replace(WEB, nodes=("n1", "n2"))}, None),
    "the replacement fits nowhere": ({"timeout": 30, "placed": False}, None),
    "nothing was held": ({"timeout": 30, "answer": "refused by a PDB"}, None),
}


@pytest.mark.parametrize(("case", "name"), EXCUSES.values(), ids=EXCUSES)
def test_an_exception_needs_all_of_its_evidence(case, name):
    assert excuses(**case) == [name]


@pytest.mark.parametrize(("answer", "name"), [("refused by a PDB", "the drain gets further"), ("accepted", None)])
def test_a_dip_is_excused_if_a_pdb_had_kept_the_actor_from_that_workload(answer, name):
    held = outcome((40, 1), requests=asked("accepted", 40, pod="db-0") + asked("accepted", 40))
    pair = Pair(scene=scene(), alone=outcome(requests=asked(answer, 0, pod="db-0")), held=held)

    assert [name_exception(harm, pair) for harm in find_harms(pair)] == [name]


@pytest.mark.parametrize(
    ("actor", "at", "name"),
    [
        ({"per_round": 1}, 0, "unseen limit"),
        ({"per_round": 1}, 5, None),
        ({}, 0, None),
        ({"notice": 30}, 30, "unseen notice"),
        ({"notice": 30}, 20, None),
    ],
)
def test_a_dip_is_excused_only_at_the_moment_of_its_cause(actor, at, name):
    held = outcome((at, 1), requests=asked("held", 0, pod="db-0") + asked("accepted", at))
    pair = Pair(scene=scene(replace(ROBOT, **actor)), alone=outcome(requests=asked("accepted", 60)), held=held)

    assert [name_exception(harm, pair) for harm in find_harms(pair)] == [name]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("free", "boot_time", "settings"), [(0, 1000, {}), (1, 0, {}), (0, 0, {}), (0, 60, {"waitForNodes": False})]
)
def test_no_hold_keeps_a_workload_waiting_for_its_node(free, boot_time, settings):
    workloads = WEB, Workload(name="x", nodes=("n1",), cores=2, recreate=True), Workload(name="y", nodes=("n2",))
    full = replace(scene(replace(KUBECTL, returns_after=20)), free={"n1": 0, "n2": free}, workloads=workloads)

    result = judge(replace(full, boot_time=boot_time, settings=settings))

    assert (result.findings, result.exceptions) == ((), ())


@pytest.mark.parametrize(("worker", "kinds"), [(True, [HarmKind.RUNS_TWICE]), (False, [])])
def test_a_second_copy_is_a_harm_only_to_a_single_worker(worker, kinds):
    given = replace(scene(workload=replace(WEB, worker=worker)), whole_preset=True)
    pair = Pair(scene=given, alone=outcome(ready={"web": [(0, 1)]}), held=outcome(ready={"web": [(0, 1), (10, 2)]}))

    assert [one.kind for one in find_harms(pair)] == kinds


@pytest.mark.slow
@pytest.mark.parametrize(("worker", "most_ready"), [(True, 1), (False, 2)])
def test_the_whole_preset_surges_a_single_replica_only_if_it_is_a_server(worker, most_ready):
    held = play(replace(scene(KUBECTL, replace(WEB, worker=worker)), whole_preset=True), bayplan=True)

    assert (max(count for _, count in held.ready["web"]), [*held.finished]) == (most_ready, [0])


@pytest.mark.parametrize(("findings", "code"), [((), 0), (("web is down",), 1)])
def test_command_counts_exceptions_and_fails_on_anything_else(monkeypatch, capsys, findings, code):
    excused = (ExcusedHarm("unseen notice", "web-0 loses 5 s"),)
    result = Judgement(findings=findings, exceptions=excused, counts=Counter(), timeline="what happened")
    monkeypatch.setattr(command, "play_seeds", lambda *_, **__: [(1, result, [])])

    assert command.main(["--timeline"]) == code
    printed = capsys.readouterr().out
    assert "1 exceptions: unseen notice" in printed
    assert "what happened" in printed


@pytest.mark.slow
def test_bayplan_is_no_worse_and_saves_gaps():
    results = {seed: judge_seed(seed) for seed in range(1, 25)}

    assert {seed: one.findings for seed, one in results.items() if one.findings} == {}
    assert sum(one.counts["gaps saved"] for one in results.values()) > 0


@pytest.mark.slow
@pytest.mark.parametrize("seed", range(1, 7))
def test_the_whole_preset_is_no_worse(seed):
    assert judge_seed(seed, whole_preset=True).findings == ()


@pytest.mark.slow
def test_a_seed_repeats_itself():
    assert judge_seed(5) == judge_seed(5)


@pytest.mark.slow
@pytest.mark.parametrize("seed", range(1, 4))
def test_both_runs_are_alike_if_no_caller_is_held(seed):
    exempt = replace(draw_scene(seed), settings={"exemptCallers": ["*"]})

    assert play(exempt, bayplan=True).ready == play(exempt, bayplan=False).ready


@pytest.mark.slow
def test_runs_notice_a_webhook_that_never_holds(monkeypatch):
    assert judge(scene(KUBECTL)).counts["gaps saved"] == 1
    monkeypatch.setattr(answers, "_answer", lambda *_: answers.Answer("not-held", ""))

    assert judge(scene(KUBECTL)).findings == ("web is down for 10 s, expected no gap",)


@pytest.mark.slow
def test_runs_notice_every_harm_of_a_webhook_that_never_lets_go(monkeypatch):
    monkeypatch.setattr(answers, "_answer", lambda *_: answers.Answer("waiting", "", held=True))
    careful = replace(ROBOT, labels=SPOT, notice=30, keeps_half="Ready, by label")

    findings = "\n".join(judge(scene(careful, replace(WEB, nodes=("n1", "n1"), grace=5))).findings)

    assert "web is down for 10 s, expected at most 0 s" in findings
    assert "web falls to 0 Ready pods, expected at least 1" in findings
    assert "loses 5 s of its shutdown, expected at most 0 s" in findings
    assert "actor 0 (anonymous) does not finish" in findings
