"""Each check of the `SurgeRunner` by itself, without a cycle that would have refused the move earlier."""

import pytest

from descheduler.moves.evicting import draft_record
from descheduler.moves.surge import patches
from descheduler.moves.surge.obstacles import ObstacleFinder
from policies.model.drains import Drains
from policies.values.controls import Pause
from policies.values.drains import HoldPhase
from policies.values.evictions import Refusal
from policies.values.surges import MOVE, Autoscaler, Cause, SurgePhase
from simulator.kube.faults import Fail
from simulator.kube.objects import Failure, merged
from sources.kube.decode.pods import decode_lean_pod
from sources.kube.holds import HoldStore
from sources.kube.leases import encode_pause
from tests.descheduler.acts import victim
from tests.descheduler.moves.surge.steps import Move
from tests.descheduler.site import OWN
from tests.descheduler.surging import layout, pods
from tests.policies.drains.cases import make_hold
from tests.raw import raw_object
from tests.simulator.kube.faults import Unconnected


@pytest.fixture
def move():
    return Move()


def pause(move):
    move.site.server.put(encode_pause(Pause(by="ops"), OWN))


def veto(move):
    move.site.server.put(merged(pods(move.site)[0], {"metadata": {"annotations": {"bayplan.dev/no-evict": "true"}}}))


def test_dry_run_tries_the_mark_that_the_patch_sets(move):
    assert move.start()

    tried, real = (call.body["metadata"]["annotations"][MOVE] for call in move.site.server.calls.of("patch", "pods"))
    assert tried == real


@pytest.mark.parametrize(
    ("change", "barred"), [(pause, None), (veto, None), (lambda _: None, Refusal("lease", "lost"))]
)
def test_last_checks_keep_the_pod_attached(move, change, barred):
    change(move)

    assert (move.start(barred), layout(move.site)) == (False, ["n1"])


@pytest.mark.parametrize(("conflicts", "detached"), [(2, True), (3, False)])
def test_conflicts_are_retried(move, conflicts, detached):
    move.site.server.faults.add(Fail(Failure(409, "Conflict", "")), method="PATCH", path="*/pods/*", times=conflicts)

    assert move.start() is detached


@pytest.mark.parametrize(("path", "check"), [("*/services", "no-surge"), ("*/deployments*", "unreadable")])
def test_nothing_is_prepared_on_an_earlier_read(move, path, check):
    move.site.server.faults.add(Unconnected(), path=path, times=9)

    assert move.mover.prepare(move.draft, move.candidate).check == check


@pytest.mark.parametrize("ended", [False, True])
def test_ended_surge_or_former_leader_makes_no_request(move, ended):
    if ended:
        assert move.finish() is SurgePhase.DONE
    else:
        assert move.start()
        move.site.clock.advance(60)
    before = len(list(move.site.server.calls))

    assert move.mover.advance(move.record, recheck=lambda *_: None) == move.record
    assert len(list(move.site.server.calls)) == before


@pytest.mark.parametrize("change", [pause, veto, lambda move: setattr(move.process, "stopped", True)])
def test_change_after_the_checks_were_asked_prevents_the_eviction(move, change):
    assert (move.finish(lambda *_: change(move)), move.site.evictions()) == (SurgePhase.LANDED, [])


@pytest.mark.parametrize(
    ("hold", "kept"),
    [({}, True), ({"age": 269}, True), ({"age": 270}, False), ({"phase": HoldPhase.PASSING}, False), (None, False)],
)
def test_undo_waits_for_a_hold_that_counts_on_the_replacement(move, hold, kept):
    site = move.site
    site.policy = site.policy.model_copy(update={"drains": Drains(enabled=True)})
    assert move.start()
    if hold is not None:
        began = site.clock.now() - hold.get("age", 0)
        HoldStore(site.server, OWN).begin(make_hold(pod_uid=move.record.pod_uid, requested_at=began, **hold), over=None)

    move.mover.give_back(move.record, Cause.HALTED, "")

    assert ("n1 detached" in layout(site)) is kept


def test_overdue_surge_is_undone_although_holds_are_unreadable(move):
    site = move.site
    site.policy = site.policy.model_copy(update={"drains": Drains(enabled=True)})
    assert move.start()
    site.clock.advance(move.record.surge.deadline - site.clock.now())
    move.process.elector.step()
    site.server.faults.add(Unconnected(), path="*/evictionholds/*", times=9)

    move.mover.give_back(move.record, Cause.HALTED, "")

    assert layout(site) == ["n1"]


def test_surge_is_undone_at_once_where_the_rights_for_drains_are_not_installed(move):
    site = move.site
    site.policy = site.policy.model_copy(update={"drains": Drains(enabled=True)})
    assert move.start()
    site.server.faults.add(Fail(Failure(403, "Forbidden", "no right")), path="*/evictionholds/*", times=9)

    move.mover.give_back(move.record, Cause.PLAN_ENDED, "")

    assert layout(site) == ["n1"]


def prepare_second(move):
    """Return why a second pod must not surge beside the first, or None."""
    chosen = victim(decode_lean_pod(pods(move.site)[1]))
    prepared = move.mover.prepare(draft_record(chosen, policy_hash=""), chosen.candidate, records=[move.record])
    return prepared.message if isinstance(prepared, Refusal) else None


def set_quota(move, *, most, used):
    hard = {"hard": {"pods": str(most)}}
    move.site.server.put(
        raw_object("v1", "ResourceQuota", "small", spec=hard, status=hard | {"used": {"pods": str(used)}})
    )


@pytest.mark.parametrize(("created", "most", "fits"), [(True, 5, True), (False, 5, True), (False, 4, False)])
def test_second_surge_leaves_quota_for_a_replacement_that_is_not_created_yet(created, most, fits):
    move = Move(replicas=3)
    if not created:
        set_quota(move, most=3, used=3)
    assert move.start()
    set_quota(move, most=most, used=3 + created)
    assert len(pods(move.site)) == 3 + created

    why = prepare_second(move)

    assert why is None if fits else "small" in why


@pytest.mark.parametrize(("ratio", "expected"), [(0.6, None), (0.61, "would add a replica for 2 extra pods")])
def test_second_surge_stays_below_what_an_autoscaler_would_answer(monkeypatch, ratio, expected):
    move = Move(replicas=3)
    assert move.start()
    monkeypatch.setattr(
        ObstacleFinder, "find_autoscaler", lambda *_: Autoscaler(name="web", max_replicas=9, memory_ratio=ratio)
    )

    why = prepare_second(move)

    assert why is None if expected is None else expected in why


def test_no_second_surge_once_a_third_pod_has_turned_unready():
    move = Move(replicas=3)
    assert move.start()
    move.site.server.put(merged(pods(move.site)[2], {"status": {"conditions": [{"type": "Ready", "status": "False"}]}}))

    assert "has changed since the decision" in prepare_second(move)


@pytest.mark.parametrize(("seconds", "detached"), [(1, True), (2, False)])
def test_pod_that_is_older_than_the_patch_ends_the_surge_only_if_that_was_held_up(move, monkeypatch, seconds, detached):
    patch = patches.detach

    def patch_late(*args, **more):
        patch(*args, **more)
        return move.record.surge.started_at + seconds

    monkeypatch.setattr(patches, "detach", patch_late)

    assert move.start() is detached
