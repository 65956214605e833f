"""A few of the runs of `make test-crashes`, and proof that they would notice a descheduler that does harm."""

from collections import Counter
from contextlib import closing

import pytest

from descheduler.drains.controller import DrainController
from descheduler.moves.surge import patches, undo
from evaluation.crashes.drains import Drainer
from evaluation.crashes.runs import run
from policies.drains import answers
from policies.surge import last_check, waiting
from simulator.cluster import SimulatedCluster, node


def test_a_node_stays_cordoned_until_its_last_drain_ends():
    with closing(SimulatedCluster()) as cluster:
        cluster.server.put(node("n1"))
        drainer = Drainer(cluster.server)
        drainer.drain("n1", timeout=5)
        drainer.drain("n1", timeout=15)

        for cordoned in (True, False):
            cluster.clock.advance(10)
            assert cluster.server.find("nodes", "n1")["spec"]["unschedulable"] == cordoned


def test_one_run_holds_a_drain_through_failures():
    result = run(2)

    assert result.findings == ()
    assert result.counts["holds"] > 0


@pytest.mark.slow
def test_killed_deschedulers_leave_no_gap_and_no_pod_detached():
    runs = [run(seed) for seed in range(1, 11)] + [run(seed, full_capacity=True) for seed in (4, 8)]

    counts = sum((one.counts for one in runs), Counter())
    assert [finding for one in runs for finding in one.findings] == []
    assert {"surges evicted", "surges given back", "killed before", "killed after", "no answer"} <= counts.keys()
    assert {"drained pods that left replaced", "holds cancelled", "webhook: killed before"} <= counts.keys()
    assert counts["failures that hit the hold keeper"] > 0


RARE = {
    "a frozen leader evicts the replacement again": 250,
    "an unanswered eviction settles": 178,
    "a single replica's eviction is unanswered": 1345,
    "give-back ends two surges of a drain in a rollout": 558,
    "a replacement is left over": 1738,
    "a drain asks for a replacement": 1838,
    "a drain asks for a replacement after a scale-up": 840,
    "a PDB expects no pods": 928,
    "the first request is not stored": 1114,
    "the drainer goes on to another node": 1122,
    "a second copy was never Ready": 1620,
    "a move times out during a drain": 204,
    "a move is undone while a drain surges its replacement": 336,
    "a drained pod is replaced beside an unready sibling": 394,
    "a workload is scaled to zero while no leader runs": 638,
    "kured joins kubectl's drain": 1010,
}


@pytest.mark.slow
@pytest.mark.parametrize("what", RARE)
def test_a_rare_order_of_events_does_no_harm(what):
    assert run(RARE[what]).findings == ()


def finds(words):
    return any(words in finding for seed in range(1, 7) for finding in run(seed).findings)


@pytest.mark.slow
def test_runs_notice_a_pod_that_is_not_given_back(monkeypatch):
    monkeypatch.setattr(patches, "attach", lambda *_, **__: True)

    assert finds("is still detached")


@pytest.mark.slow
def test_runs_notice_an_undo_that_costs_a_bystander(monkeypatch):
    monkeypatch.setattr(undo, "next_step", lambda *_, **__: undo.Step(undo.Verb.ATTACH))

    assert finds("expected the replacement")


@pytest.mark.slow
def test_runs_notice_an_eviction_that_comes_too_early(monkeypatch):
    monkeypatch.setattr(waiting, "find_awaited", lambda *_: None)
    monkeypatch.setattr(last_check, "last_refusal", lambda *_: None)
    monkeypatch.setattr("descheduler.evictor._check_replacement", lambda *_: None)

    assert finds("Ready pods left, expected")


@pytest.mark.slow
def test_runs_notice_a_drained_pod_that_is_let_go_too_early(monkeypatch):
    monkeypatch.setattr(answers, "why_waiting", lambda *_: None)

    assert finds("was let through")


@pytest.mark.slow
def test_runs_notice_holds_that_nobody_advances(monkeypatch):
    monkeypatch.setattr(DrainController, "look", lambda _: None)

    assert finds("EvictionHold")


@pytest.mark.slow
def test_interrupted_exchanges_leave_no_gap_and_no_plan_open():
    runs = [run(seed, relief=True) for seed in (1, 2)]

    assert [finding for one in runs for finding in one.findings] == []
    assert any(name.startswith("plans") for one in runs for name in one.counts)
