"""A few seeds of `make test-differential`, and proof that it notices each kind of harm and excuses few."""

from collections import Counter
from dataclasses import replace

import pytest

from evaluation.differential import __main__ as command
from evaluation.differential.comparison import HarmKind, Pair, find_harms
from evaluation.differential.exceptions import name_exception
from evaluation.differential.judging import ExcusedHarm, Judgement, judge, judge_seed
from evaluation.differential.outages import PREVENTED, count_outages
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


def stopped(at, pod="web-0"):
    return [PodChange(at, pod.partition("-")[0], pod, "n1", "stopping")]


DOWN = outcome((0, 0), (10, 2), requests=asked("accepted", 0))
FATES = {
    "moved": (scene(KUBECTL), outcome(changes=stopped(10)), PREVENTED),
    "blocked": (scene(KUBECTL), outcome(), "outages avoided only because a pod stayed"),
    "Recreate": (scene(KUBECTL, replace(WEB, recreate=True)), DOWN, "outages left: the workload may not run twice"),
    "a script": (scene(), DOWN, "outages left: the caller is not known to wait"),
    "spot": (scene(replace(ROBOT, notice=30)), DOWN, "outages left: a spot notice, or the node is switched off"),
    "too large": (scene(KUBECTL, replace(WEB, cores=9)), DOWN, "outages left: room is short"),
    "too slow": (scene(KUBECTL, replace(WEB, start=300)), DOWN, "outages left: the pod starts too slowly"),
    "no reason": (scene(KUBECTL), DOWN, "outages left: another cause"),
}


@pytest.mark.parametrize(("given", "held", "fate"), FATES.values(), ids=FATES)
def test_each_outage_has_one_fate(given, held, fate):
    assert count_outages(Pair(scene=given, alone=DOWN, held=held)) == {"outages without Bayplan": 1, fate: 1}


def excuses(*, actor=KUBECTL, timeout=30, ready_at=45, left_at=45, ready=()):
    """Name the exception for an actor that is refused until it gives up after 30 s, and would have finished alone."""
    new = [PodChange(0, "web", "web-9", "", "Pending"), PodChange(ready_at, "web", "web-9", "n2", "Ready")]
    alone = outcome((0, 0), (45, 2), finished={0: 0}, requests=asked("accepted", 0))
    changes = new + (stopped(left_at) if left_at else [])
    held = outcome(*ready, gave_up={0: 30}, requests=asked("held", *range(0, 30, 5)), changes=changes)
    pair = Pair(scene=scene(replace(actor, timeout=timeout)), alone=alone, held=held)
    return [name_exception(harm, pair) for harm in find_harms(pair)]


EXCUSES = {
    "kubectl's timeout": ({}, "timeout shorter than the start"),
    "a script's timeout": ({"actor": ROBOT}, None),
    "no timeout": ({"timeout": 1000}, None),
    "the replacement was Ready in time": ({"ready_at": 10}, None),
    "the move is not completed": ({"left_at": None}, None),
    "the workload is down": ({"ready": [(40, 0), (45, 2)]}, None),
}


@pytest.mark.parametrize(("case", "name"), EXCUSES.values(), ids=EXCUSES)
def test_an_exception_needs_all_of_its_evidence(case, name):
    assert set(excuses(**case)) == {name}


@pytest.mark.parametrize(("answer", "name"), [("refused by a PDB", "the drain gets further"), ("accepted", None)])
def test_a_dip_is_excused_if_a_pdb_had_kept_the_actor_from_that_workload(answer, name):
    held = outcome((40, 1), requests=asked("held", 0, pod="db-0") + asked("accepted", 40), changes=stopped(30, "db-0"))
    pair = Pair(scene=scene(), alone=outcome(requests=asked(answer, 0, pod="db-0")), held=held)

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
    excused = (ExcusedHarm("the drain gets further", "web-0 loses 5 s"),)
    result = Judgement(findings=findings, exceptions=excused, counts=Counter(), timeline="what happened")
    monkeypatch.setattr(command, "play_seeds", lambda *_, **__: [(1, result, [])])

    assert command.main(["--timeline"]) == code
    printed = capsys.readouterr().out
    assert "1 exceptions: the drain gets further" in printed
    assert "what happened" in printed


@pytest.mark.slow
def test_bayplan_is_no_worse_and_saves_gaps():
    results = {seed: judge_seed(seed, whole_preset=False) for seed in range(1, 25)}

    assert {seed: one.findings for seed, one in results.items() if one.findings} == {}
    assert sum(one.counts[PREVENTED] for one in results.values()) > 0


@pytest.mark.slow
@pytest.mark.parametrize("seed", [*range(1, 7), 86, 213])
def test_the_whole_preset_is_no_worse(seed):
    assert judge_seed(seed).findings == ()


@pytest.mark.slow
def test_a_seed_repeats_itself():
    assert judge_seed(5, whole_preset=False) == judge_seed(5, whole_preset=False)


@pytest.mark.slow
@pytest.mark.parametrize("seed", range(1, 4))
def test_both_runs_are_alike_if_no_caller_is_held(seed):
    exempt = replace(draw_scene(seed), settings={"exemptCallers": ["*"]})

    assert play(exempt, bayplan=True).ready == play(exempt, bayplan=False).ready


@pytest.mark.slow
def test_runs_notice_a_webhook_that_never_holds(monkeypatch):
    assert judge(scene(KUBECTL)).counts[PREVENTED] == 1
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
