"""Halfway through emptying a node, the spare room is judged against what it was before the first move."""

from dataclasses import replace

import pytest

from descheduler.consolidation.recheck import check_moves
from descheduler.plans.measurements import NOTHING_MEASURED
from policies.values.cluster import CLOSED_TAINT
from policies.values.consolidation import Move
from policies.values.evictions import Landing
from policies.values.handover import format_time
from policies.values.plans import CONSOLIDATION
from policies.values.pods import CLOSED_UNTIL, Constraints
from tests.builders import NOW
from tests.descheduler.builders import landed, make_record
from tests.descheduler.consolidation.clusters import ANY_POD, HOST, cluster_of, context_of

CLOSED_A_MINUTE_AGO = {"taints": (CLOSED_TAINT,), "annotations": {CLOSED_UNTIL: format_time(NOW + 19 * 60)}}


def halfway(layout, **cpu):
    """Return a cluster in which n2 is closed, and the pool of `db` is n1."""
    pods = {name: {"cpu": amount} for name, amount in {"logs": 0, "db": 0, **cpu}.items()}
    pods["db"]["constraints"] = Constraints(node_selector=((HOST, "n1"),))
    return cluster_of(layout, nodes={"n2": CLOSED_A_MINUTE_AGO}, pods=pods)


def moved(cluster, name, source, **changes):
    """Return the record of the move that brought a pod to its node."""
    uid = f"uid-{name}"
    seen = landed(Landing.MOVED, replacement_uid=uid, node=cluster.pods[uid].node)
    own = {"pod_uid": "gone", "rule": CONSOLIDATION, "at": NOW - 30, "node": source, "verification": seen}
    return make_record(name, workload=cluster.workload_of[uid], **own | changes)


def why_not_to_n1(name, cluster, *records, margin="10%"):
    settings = {"removeWithin": "20m", "margin": margin}
    context = context_of(cluster, records=records, consolidation=settings, plan=ANY_POD)
    move = Move(uid=f"uid-{name}", pod=f"default/{name}", workload=None, source="n2", target="n1")
    refusal = check_moves(context, [move], ["n2"], measured=NOTHING_MEASURED)
    return refusal and refusal.message


@pytest.mark.parametrize("db", [500, 3500], ids=["a rollout's extra pod fits only halfway", "it never fits"])
def test_a_full_pool_may_be_filled_again(db):
    cluster = halfway({"n1": "db " * (3500 // db), "n2": "web", "n3": "api"}, db=db, api=500, web=450)

    assert why_not_to_n1("web-0", cluster, moved(cluster, "api-0", "n1")) is None


@pytest.mark.parametrize("other", [{"at": NOW - 90}, {"rule": "buoyancy"}, {"node": "n2"}])
def test_room_that_was_not_made_for_this_node_counts_as_margin(other):
    cluster = halfway({"n1": "db", "n2": "web", "n3": "api"}, db=3500, api=500, web=450)

    assert "10% to stay unrequested" in why_not_to_n1("web-0", cluster, moved(cluster, "api-0", "n1", **other))


def test_the_room_is_not_spent_twice_while_an_old_pod_terminates():
    cluster = halfway({"n1": "db web", "n2": "job web", "n3": "api"}, db=3300, api=300, web=300, job=300)
    old = replace(cluster.pods["uid-web-1"], terminating=True)
    cluster = replace(cluster, pods={**cluster.pods, old.uid: old})
    records = moved(cluster, "api-0", "n1"), moved(cluster, "web-0", "n2", pod_uid=old.uid)

    assert "20% to stay unrequested" in why_not_to_n1("job-0", cluster, *records, margin="20%")


def test_an_extra_pod_that_fitted_on_the_first_moves_target_keeps_its_last_place():
    layout = {"n1": "big small", "n2": "web", "n3": "big job api"}
    cluster = halfway(layout, big=1500, small=800, job=1000, api=1000, web=1000)

    why = why_not_to_n1("web-0", cluster, moved(cluster, "api-0", "n1"), margin="5%")

    assert "extra pod of a rollout of Deployment default/big" in why
