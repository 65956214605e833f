"""Steering beside another tool's admission step, which the API server calls after Bayplan's."""

import pytest

from policies.values.surges import Cause, SurgePhase
from simulator.kube import writes
from simulator.kube.objects import merged
from tests.scenarios.steering.admission_requests import open_move, request_for

IN_POOL = {"matchExpressions": [{"key": "pool", "operator": "NotIn", "values": ["payments"]}]}
POOL = {"nodeAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": {"nodeSelectorTerms": [IN_POOL]}}}


@pytest.mark.slow
def test_surge_that_loses_a_required_affinity_is_undone_and_not_repeated_after_the_cool_down(site, monkeypatch):
    def add_if_absent(kind, *given, steer=writes.steer, **how):
        raw = steer(kind, *given, **how)
        return (
            merged(raw, {"spec": {"affinity": POOL}}) if kind.name == "Pod" and "affinity" not in raw["spec"] else raw
        )

    monkeypatch.setattr(writes, "steer", add_if_absent)
    (old,) = site.overload().start().pods("web")

    site.run_until(site.finished)
    site.run(700)

    assert [pod["metadata"]["uid"] for pod in site.pods("web")] == [old["metadata"]["uid"]]
    assert [(one.surge.phase, one.surge.cause) for one in site.records()] == [
        (SurgePhase.UNDONE, Cause.LOST_CONSTRAINT)
    ]
    assert "lacks the required node affinity" in site.refusals()["failed-surge"]


@pytest.mark.parametrize("kind", ["Deployment", "StatefulSet"])
def test_next_try_of_a_refused_pod_is_left_alone_by_every_replica(site, kind):
    one, other = site.overload(kind=kind, spec={}).start_webhooks().cluster.steering
    open_move(site, surge=None)

    answers = [replica.review(request_for(site)) for replica in (one, other, one)]

    assert ["patch" in answer for answer in answers] == [True, False, False]
