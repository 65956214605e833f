"""The order and timing of an eviction's steps, what its record notes, and who may claim beside a plan."""

from contextlib import nullcontext
from dataclasses import replace
from functools import partial
from types import SimpleNamespace

import pytest

from descheduler.evictor import AnswerKind, EvictionAnswer
from descheduler.moves.evicting import (
    EvictionDependencies,
    EvictionGate,
    EvictionOptions,
    await_reservation,
    draft_record,
    evict_victims,
)
from descheduler.records.store import RecordStore
from policies.plans.purposes.registry import PENDING_PODS
from policies.values.evictions import Action, Landing, Refusal, Victim
from policies.values.plans import Plan
from policies.values.pods import Phase
from policies.values.surges import Surge, SurgePhase
from simulator.clock import ManualClock
from simulator.kube.objects import merged
from simulator.kube.server import ApiServer
from sources.kube.decode.fields import rfc3339
from sources.kube.leases import RESERVATIONS
from tests.builders import NOW, make_pod
from tests.policies.drains.cases import table
from tests.policies.situations import make_candidate, make_record
from tests.raw import raw_lease

BUSY, PDB = EvictionAnswer(AnswerKind.THROTTLED), Refusal("pdb", "")


class Run:
    """Evicts pods with scripted verdicts and answers. It is the evictor and the mover, and lists the `steps`."""

    def __init__(self, pods="a", *, surge=False, verdicts=(), answers=(), deps=(), **options):
        self.steps, self._verdicts, self._answers, clock = [], iter(verdicts), iter(answers), ManualClock()
        clock.advance(100)
        usual_options = EvictionOptions(
            observing=False,
            evictor=self,
            surge_runner=self,
            retry_for=3.0,
            good_for=0,
            draft=lambda victim: draft_record(victim, policy_hash=""),
        )
        usual_deps = EvictionDependencies(
            record_store=RecordStore(ApiServer(clock), namespace="bayplan-system", writer="a", clock=clock),
            leads=lambda: True,
            stopping=lambda: False,
            outdated=lambda: False,
            pause=lambda seconds: self.steps.append(f"wait {seconds:g}") or clock.advance(seconds),
            clock=clock,
            rng=SimpleNamespace(random=lambda: 0.0),
        )
        self.attempt, *_ = evict_victims(
            [Victim(candidate=make_candidate(make_pod(name), surge=surge), destination="n2") for name in pods],
            options=replace(usual_options, **options),
            deps=replace(usual_deps, **dict(deps)),
            revalidate=self._check,
        )

    def _check(self, victim, *, record_list, done):
        assert victim.candidate.pod.uid not in {one.pod_uid for one in record_list.records}
        self.steps.append("check" + "".join(f" after {one.candidate.pod.name}" for one in done))
        return next(self._verdicts, None) or victim

    def evict(self, pod):
        """Give the next answer."""
        self.steps.append(f"evict {pod.name}")
        return next(self._answers, EvictionAnswer(AnswerKind.ACCEPTED))

    def prepare(self, draft, _candidate, *, plan, **_):
        """Let every pod surge."""
        return replace(draft, surge=Surge(phase=SurgePhase.RECORDED, plan=plan))

    def start(self, record, _candidate, **_):
        """Detach at once."""
        self.steps.append("detach")
        return record, EvictionAnswer(AnswerKind.DETACHED)


SLOW = {"announce": lambda _: True}
OBSERVED = {"observing": True, "answers": [EvictionAnswer(AnswerKind.OBSERVED)]}
RUNS = {
    "slow announcement": (SLOW, "check, check, evict a", "accepted"),
    "slow announcement of a surge": (SLOW | {"surge": True}, "check, detach", "detached"),
    "refused at first": (SLOW | {"verdicts": [PDB], "pods": "ab"}, "check, check, check, evict b", "pdb"),
    "refused once recorded": (SLOW | {"verdicts": [None, PDB]}, "check, check, wait 1, check, evict a", "accepted"),
    "given up": (
        {"answers": [BUSY] * 3},
        "check, evict a, wait 1, check, evict a, wait 2, check, evict a",
        "3 attempts in 3 s",
    ),
    "others go first": (
        {"answers": [BUSY], "pods": "ab"},
        "check, evict a, check, evict b, wait 1, check after b, evict a",
        "accepted",
    ),
    "stale": ({"good_for": -1}, "", "the next cycle will decide"),
    "policy changed": ({"deps": {"outdated": lambda: True}}, "", "policy-changed"),
    "locked out": ({"deps": {"lock": lambda: nullcontext(Refusal("plan-active", ""))}}, "", "plan-active"),
    "not confirmed": ({"confirm": lambda _: Refusal("no-extender", "")}, "check", "no-extender"),
    "nothing to confirm": (
        OBSERVED | {"confirm": lambda _: PDB, "deps": {"leads": lambda: False}},
        "check, evict a",
        "observed",
    ),
}


@table(("given", "steps", "outcome"), RUNS)
def test_steps(given, steps, outcome):
    run = Run(**given)

    assert ", ".join(run.steps) == steps
    assert outcome in str(run.attempt.refusal or run.attempt.answer)


def test_record_is_written_even_if_the_lease_lapses_briefly():
    assert Run(deps={"leads": iter([True, False, True]).__next__}).attempt.record is not None


def test_observed_surge_is_recorded_as_such_from_the_start():
    written = []

    run = Run(surge=True, announce=written.append, **OBSERVED)

    assert [(one.name, one.state, one.surge.phase) for one in written] == [("observed-uid-a", "Observed", "Observed")]
    assert "detach" not in run.steps


def test_record_of_a_surge_is_left_to_its_mover():
    written = []

    assert [Run(surge=True, announce=written.append).attempt.record] == written


@pytest.mark.parametrize(
    ("pod", "action", "for_load", "unready", "landing"),
    [
        ({}, Action.MOVE, False, False, Landing.PENDING),
        ({"ready": False}, Action.MOVE, True, False, Landing.PENDING),
        ({"ready": False}, Action.RESTART, False, True, Landing.PENDING),
        ({"ready": False, "phase": Phase.FAILED}, Action.CLEAN_UP, False, False, Landing.SCALED_DOWN),
    ],
)
def test_record_notes_whether_a_working_pod_went(pod, action, for_load, unready, landing):
    candidate = make_candidate(make_pod(**pod), action=action, needs_extender=for_load)

    record = draft_record(Victim(candidate=candidate, destination=None), policy_hash="")

    assert (record.action, record.was_unready, record.verification.landing) == (action, unready, landing)


@pytest.mark.parametrize(
    ("hold", "ends", "claims"),
    [("reservations", None, True), ("all", None, False), ("reservations", "a", False), ("reservations", "old", True)],
)
def test_single_moves_claim_beside_a_plan_unless_it_holds_all_pods_or_must_end(hold, ends, claims):
    gate = EvictionGate()
    assert (gate.plan, gate.enter("a")) == ("", True)
    gate.running = Plan(name="a", hold=hold), PENDING_PODS
    if ends:
        gate.ask_to_end(ends, "a relief")

    with gate.single() as refusal:
        assert (refusal is None) is claims


def test_step_waits_for_the_lock_until_the_process_stops():
    gate, stops = EvictionGate(), [True, False]

    with gate.single(), gate.step(lambda _: stops.pop()) as refusal:
        assert (refusal.check, stops) == ("stopping", [])


@pytest.mark.parametrize(("reserved", "stopping", "seconds"), [(None, False, 0), (60, False, 2), (60, True, 1)])
def test_wait_for_a_silent_replica_ends_with_a_warning(server, caplog, reserved, stopping, seconds):
    server.put(merged(raw_lease("a", renewTime=rfc3339(NOW)), {"metadata": {"annotations": {RESERVATIONS: ""}}}))
    clock = server.clock
    wait = partial(
        await_reservation,
        api=server,
        namespace="bayplan-system",
        clock=clock,
        pause=lambda _: clock.advance(1) or stopping,
    )

    waited = wait(make_record().noting(reserved_for=reserved))

    assert clock.monotonic() == seconds
    assert waited is ("a has not acknowledged" in caplog.text) is bool(reserved)
