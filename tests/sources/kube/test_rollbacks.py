"""For which pods, and for how long, a replica follows a rollback's request."""

from dataclasses import replace

import pytest

from policies.values.surges import Rollback, Surge, SurgePhase
from sources.kube.holds import decode_hold, encode_hold
from sources.kube.rollbacks import OpenRollbacks, acknowledgement_of
from tests.builders import NOW, make_pod
from tests.policies.drains.cases import make_hold
from tests.policies.situations import make_record

POD = make_pod(node=None, created_at=NOW)
REQUEST = Rollback(replica_set=f"{POD.namespace}/{POD.owner.name}", until=NOW + 60)
HOLD = make_hold(rollback=REQUEST)


def following(stored=HOLD):
    rollbacks = OpenRollbacks()
    rollbacks.heard(None, stored, now=NOW)
    return rollbacks


@pytest.mark.parametrize("stored", [HOLD, make_record(surge=Surge(phase=SurgePhase.GIVING_BACK, rollback=REQUEST))])
@pytest.mark.parametrize(("after", "kept"), [(59, True), (60, False)])
def test_request_holds_until_it_lapses(stored, after, kept):
    rollbacks = following(stored)

    assert rollbacks.keep_unbound(POD, now=NOW + after) is kept
    assert rollbacks.acknowledgements(now=NOW + after) == [acknowledgement_of(stored.pod_uid)] * kept


@pytest.mark.parametrize(
    "change", [{"namespace": "other"}, {"owner": None}, {"owner": replace(POD.owner, name="web-next")}], ids=str
)
def test_pods_of_other_replica_sets_are_left_alone(change):
    assert not following().keep_unbound(replace(POD, **change), now=NOW)


@pytest.mark.parametrize(("created", "after", "kept"), [(0, 4, True), (0, 5, False), (1, 1, False)])
def test_withdrawn_request_leaves_the_replica_set_a_moment_to_delete_the_pod(created, after, kept):
    rollbacks = following()

    rollbacks.heard(HOLD, replace(HOLD, rollback=None), now=NOW)

    assert rollbacks.keep_unbound(replace(POD, created_at=NOW + created), now=NOW + after) is kept
    assert (rollbacks.awaiting(POD, now=NOW), rollbacks.acknowledgements(now=NOW)) == ([], [])


def test_hold_keeps_its_request():
    assert decode_hold(encode_hold(HOLD, "own")).rollback == REQUEST
