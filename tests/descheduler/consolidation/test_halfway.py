"""Halfway through emptying n2, the spare room is judged against what it was before the first move."""

import pytest

from descheduler.consolidation.recheck import check_moves
from descheduler.plans.measurements import NOTHING_MEASURED
from policies.consolidation.spare_room import free_room
from policies.values.consolidation import Move
from policies.values.pods import Constraints
from tests.descheduler.consolidation.clusters import ANY_POD, HOST, cluster_of, context_of


def why_web_stays(first, halfway, *, margin="10%", **cpu):
    """Return why `web` may not go to n1, which is the pool of `db`. `first` and `halfway` are layouts."""
    pods = {name: {"cpu": amount} for name, amount in {"logs": 0, "db": 0, **cpu}.items()}
    pods["db"]["constraints"] = Constraints(node_selector=((HOST, "n1"),))
    then, now = (
        layout
        and context_of(cluster_of({"n2": "web", **layout}, pods=pods), consolidation={"margin": margin}, plan=ANY_POD)
        for layout in (first, halfway)
    )
    move = Move(uid="uid-web-0", pod="default/web-0", workload=None, source="n2", target="n1")
    refusal = check_moves(now, [move], ["n2"], measured=NOTHING_MEASURED, when_found=then and free_room(then))
    return refusal and refusal.message


@pytest.mark.parametrize("db", [500, 3500], ids=["a rollout's extra pod fits only halfway", "it never fits"])
def test_a_full_pool_may_be_filled_again(db):
    pool, sizes = "db " * (3500 // db), {"db": db, "api": 500, "web": 450}
    halfway = {"n1": pool, "n3": "api"}

    assert why_web_stays({"n1": f"{pool} api", "n3": ""}, halfway, **sizes) is None
    assert "10% to stay unrequested" in why_web_stays(None, halfway, **sizes)


@pytest.mark.parametrize(
    ("halfway", "web"),
    [({"n1": "db", "n3": "api"}, 301), ({"n1": "db api", "n3": ""}, 300), ({"n1": "db job", "n3": "api"}, 300)],
    ids=["more arrives than left", "the first pod came back", "another took the room"],
)
def test_a_pool_ends_no_further_short_than_it_began(halfway, web):
    why = why_web_stays({"n1": "db api", "n3": ""}, halfway, db=3400, api=300, job=300, web=web)

    assert "10% to stay unrequested" in why


def test_a_node_that_came_meanwhile_excuses_nothing():
    why = why_web_stays({"n3": "api"}, {"n1": "db", "n3": "api"}, db=3500, api=500, web=450)

    assert "10% to stay unrequested" in why


def test_an_extra_pod_that_fitted_on_the_first_moves_target_keeps_its_last_place():
    first, halfway = {"n1": "big small api", "n3": "big job"}, {"n1": "big small", "n3": "big job api"}

    why = why_web_stays(first, halfway, margin="5%", big=1500, small=800, job=1000, api=1000, web=1000)

    assert "extra pod of a rollout of Deployment default/big" in why
