"""What a surge does when a request fails, or an object changes between two of its steps."""

from dataclasses import replace

import pytest

from descheduler.evictor import AnswerKind
from policies.model.drains import Drains
from policies.values.drains import HoldPhase, mark_of
from policies.values.surges import MOVE, TEMPLATE_HASH, Cause, SurgePhase
from simulator.kube.faults import Fail
from simulator.kube.objects import Failure, merged
from sources.kube.decode.pods import decode_lean_pod
from sources.kube.holds import HoldStore
from tests.descheduler.acts import EVICTIONS, RECORDS
from tests.descheduler.moves.surge.steps import Move
from tests.descheduler.site import EXTENDER, OWN
from tests.descheduler.surging import layout, pods
from tests.policies.drains.cases import make_hold
from tests.simulator.kube.faults import LostRequest, Unconnected


@pytest.fixture
def move():
    return Move()


def failing(status):
    return Fail(Failure(status, "", "no"))


def edit_pod(move, **metadata):
    move.site.server.put(merged(pods(move.site)[0], {"metadata": metadata}))


def advance(move):
    return move.mover.advance(move.record, recheck=lambda *_: None).surge


def test_workload_that_is_gone_or_rolls_out_gets_no_surge(move):
    server = move.site.server
    gone = move.mover.prepare(replace(move.draft, workload=None, controller=None), move.candidate)
    change = {"metadata": {"generation": 9}, "spec": {"template": {"metadata": {"labels": {"version": "2"}}}}}
    server.put(merged(server.find("deployments", "web"), change))

    assert "has changed since the decision" in gone.message
    assert "has changed since the decision" in move.mover.prepare(move.draft, move.candidate).message


@pytest.mark.parametrize(
    ("fault", "cause"),
    [(failing(499), Cause.NOT_DETACHED), (failing(500), Cause.HALTED), (LostRequest(), Cause.HALTED)],
)
def test_only_a_refused_patch_is_known_to_have_detached_nothing(move, fault, cause):
    move.site.server.faults.add(fault, method="PATCH", path="*/pods/*")

    assert (move.start(), move.record.surge.cause) == (False, cause)


@pytest.mark.parametrize(
    ("change", "why"),
    [
        (lambda move: edit_pod(move, uid="other"), "has changed or is gone"),
        (lambda move: edit_pod(move, labels={TEMPLATE_HASH: None}), "has changed or is gone"),
        (lambda move: move.site.server.remove("evictionrecords", move.record.name, OWN), "another leader"),
        (lambda move: setattr(move, "record", replace(move.record, surge=None)), "apply the current CRDs"),
    ],
)
def test_surge_that_cannot_start_says_why(move, change, why):
    change(move)

    _, answer = move.mover.start(move.record, move.candidate, barred=lambda: None)

    assert (answer.kind, why in answer.text) == (AnswerKind.NOT_CALLED, True)
    assert "n1 detached" not in layout(move.site)


def test_pod_is_given_back_if_its_record_is_deleted(move):
    assert move.start()
    move.site.server.remove("evictionrecords", move.record.name, OWN)

    assert (advance(move).phase, layout(move.site)) == (SurgePhase.UNDONE, ["n1"])


@pytest.mark.parametrize(
    ("fault", "path", "phase"),
    [
        (failing(403), EVICTIONS, SurgePhase.UNDONE),
        (failing(429), EVICTIONS, SurgePhase.LANDED),
        (LostRequest(), EVICTIONS, SurgePhase.EVICTING),
        (Unconnected(), RECORDS, SurgePhase.LANDED),
    ],
)
def test_only_a_call_without_an_answer_stays_in_doubt(move, fault, path, phase):
    assert move.start()
    move.process.pause(35)
    move.site.server.faults.add(fault, path=path)

    surge = advance(move)

    assert (surge.phase, bool(surge.called_at)) == (phase, phase is SurgePhase.EVICTING)


def test_call_in_doubt_is_not_repeated_while_the_cluster_is_unreadable(move):
    move.site.server.faults.add(LostRequest(), path=EVICTIONS)
    move.finish()
    move.site.server.faults.add(Unconnected(), path="*/nodes", times=9)

    assert advance(move).phase is SurgePhase.EVICTING


@pytest.mark.parametrize(
    ("change", "phase"),
    [
        (lambda site: site.server.remove("leases", EXTENDER, OWN), SurgePhase.DONE),
        (lambda site: site.server.remove("pods", pods(site)[1]["metadata"]["name"], "default"), SurgePhase.LANDED),
        (lambda site: setattr(site, "policy_hash", "other"), SurgePhase.LANDED),
    ],
)
def test_eviction_needs_its_replacement_and_its_policy_but_no_extender(move, change, phase):
    def recheck(*_):
        change(move.site)

    assert move.finish(recheck) is phase


@pytest.mark.parametrize(
    ("enabled", "phase", "unread_and_left", "kept"),
    [
        (True, HoldPhase.PASSING, None, True),
        (True, HoldPhase.CANCELLED, None, False),
        (False, HoldPhase.SURGING, None, False),
        (True, HoldPhase.CANCELLED, 1, True),
        (True, HoldPhase.CANCELLED, -1, False),
    ],
)
def test_sweep_leaves_a_drains_pod_to_a_hold_that_may_be_open(move, enabled, phase, unread_and_left, kept):
    site, uid = move.site, move.record.pod_uid
    site.policy = site.policy.model_copy(update={"drains": Drains(enabled=enabled)})
    assert move.start()
    edit_pod(move, annotations={MOVE: mark_of(uid, namespace=OWN)})
    pod = decode_lean_pod(pods(site)[0])
    HoldStore(site.server, OWN).begin(make_hold(pod_uid=uid, requested_at=site.clock.now(), phase=phase), over=None)
    if unread_and_left:
        site.server.faults.add(Unconnected(), path="*/evictionholds/*", times=99)
        pod = replace(pod, detached=replace(pod.detached, deadline=site.clock.now() + unread_and_left))

    assert move.mover.sweep([pod]) == ([] if kept else [pod])
