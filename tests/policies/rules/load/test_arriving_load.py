"""When a surge is undone because its destination has become overloaded."""

from dataclasses import replace

import pytest

from policies.rules.load.arriving_load import overloading_surges
from policies.values.evictions import Candidate, RecordState, Verification
from policies.values.surges import Surge, SurgePhase
from tests.builders import make_pod
from tests.descheduler.builders import make_record
from tests.policies.rules.worlds import Given, make_policy, steady


@pytest.mark.parametrize(
    ("source", "share", "undone"),
    [(1.05, 0.3, True), (1.3, 0.3, False), (None, 0.3, False), (1.05, 0.03, False)],
    ids=["worse there", "no worse", "only the source's memory is known", "small pod"],
)
def test_a_surge_is_undone_only_if_its_source_is_known_to_be_better(source, share, undone):
    new = make_pod("new", node="n2")
    scores = {"cpu": {"n1": steady(source), "n2": steady(1.2)}, "memory": {"n1": steady(0.3), "n2": steady(0.3)}}
    seen = Given(pods=[new], scores=scores, policy=make_policy("cpu", "memory")).world()
    record = replace(
        make_record(state=RecordState.INTENT, surge=Surge(phase=SurgePhase.DETACHED)),
        node="n1",
        verification=Verification(replacement_uid=new.uid, node="n2"),
    ).noting(pod_scores={"cpu": share})
    measured = {new.uid: Candidate(pod=new, node="n2", rule="", reason="").noting(pod_scores={"cpu": share})}

    assert bool(overloading_surges([record], seen, lambda _: measured)) is undone
