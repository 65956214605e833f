"""What is learned from the signals, and what the rule `objectives` makes of it."""

from dataclasses import replace

import pytest

from policies.model.scope import Selector
from policies.rules.objectives.learning import learn
from policies.rules.objectives.replicas import replicas_by_service
from policies.values.pods import LATENCY
from policies.values.tolerances import NO_TOLERANCES, CurvePoint, Service, Tolerances
from tests.builders import NOW, make_pod
from tests.policies.rules.objectives.looks import learned, look, proposed
from tests.policies.rules.worlds import Given, checks, make_policy, make_record, make_slo, steady, victims


def test_the_pod_and_the_neighbours_that_matter_are_offered():
    proposals = proposed(look([0.81, 0.25], web=[-1.0, 0.74], batch=[0.01, 0.3, 0.05]))

    assert victims(proposals) == [["web-0", "batch-1", "batch-2"]]
    assert "n0 is at 81% CPU, and this service does well below 70%" in proposals[0].candidates[1].reason


def test_replicas_are_found_once_for_the_same_signals():
    seen = look([0.8], web=[-1.0])
    first = replicas_by_service(seen)

    assert replicas_by_service(replace(seen, tolerances=learned(seen))) is first
    assert replicas_by_service(replace(seen, objectives=())) == {} != first


def test_no_neighbour_leaves_a_node_that_is_half_idle():
    assert victims(proposed(look([0.48, 0.1], web=[-0.3, 0.5], batch=[0.4]))) == [["web-0"]]


@pytest.mark.parametrize(
    "after",
    [
        pytest.param([-1.0], id="a single replica's bad release"),
        pytest.param([-1.0, -0.1], id="all replicas"),
        pytest.param([-1.0, -1.0, 0.3], id="hot keys on two nodes"),
    ],
)
def test_a_miss_at_an_unchanged_load_moves_nothing_and_keeps_the_limit(after):
    use = [0.75, 0.3, 0.75]
    looks = [look(use, web=[0.3, 0.6, 0.3][: len(after)])] * 10 + [look(use, web=after, batch=[0.4])] * 10

    assert victims(proposed(*looks)) == []
    assert checks(proposed(*looks)) == ["not-a-placement-problem"]
    assert learned(*looks).own_limit("default/web") > 0.75


def test_a_lone_slow_replica_tries_another_node_after_three_minutes_in_a_row():
    well, slow = (look([0.75, 0.3, 0.75], web=[slack, 0.6, 0.3], batch=[0.4]) for slack in (0.3, -1.0))

    assert victims(proposed(well, *[slow] * 3, well, *[slow] * 3)) == []
    assert victims(proposed(well, *[slow] * 4)) == [["web-0"]]
    assert learned(*[well] * 10, *[slow] * 10).own_limit("default/web") > 0.75


def test_a_try_waits_while_its_node_is_becoming_suspect():
    well, one, both = (
        look([0.2, 0.2], web=[web, 0.6], api=[api, 0.6]) for web, api in ((0.6, 0.6), (-1, 0.6), (-1, -1))
    )

    assert victims(proposed(*[well] * 5, *[one] * 4)) == [["web-0"]]
    assert victims(proposed(*[well] * 5, *[one] * 3, both)) == []


def test_nothing_is_learned_while_a_nodes_load_jumps():
    known = learn(NO_TOLERANCES, look([0.9], web=[0.5]), earlier_use=[{"n0": 0.3}])

    assert known.services["default/web"].tolerates is None


QUIET, WELL, FIRST_SLOW = [0.25] * 3, [0.7] * 3, [-2.0, 0.7, 0.7]


@pytest.mark.parametrize(
    ("web", "api", "looks", "suspects"),
    [
        pytest.param(FIRST_SLOW, FIRST_SLOW, 3, ["n0"], id="two services"),
        pytest.param(FIRST_SLOW, FIRST_SLOW, 2, [], id="not for long"),
        pytest.param(FIRST_SLOW, WELL, 3, [], id="one service"),
        pytest.param([-2.0] * 3, [-2.0] * 3, 3, [], id="a slow backend"),
        pytest.param([-2.0, -2.0, 0.7], [-2.0, -2.0, 0.7], 3, ["n0"], id="a tenth of the nodes at most"),
    ],
)
def test_a_node_is_suspect_if_several_services_miss_only_there(web, api, looks, suspects):
    known = learned(look(QUIET, web=WELL, api=WELL), *[look(QUIET, web=web, api=api)] * looks)

    assert [*known.suspects] == suspects


def test_only_those_that_miss_leave_a_suspect_and_it_is_cleared_when_they_recover():
    slow = [look(QUIET, web=FIRST_SLOW, api=FIRST_SLOW, cart=WELL, batch=[0.1])] * 3

    assert victims(proposed(*slow)) == [["api-0", "web-0"]]
    assert not learned(*slow, look(QUIET, web=WELL, api=WELL)).suspects


@pytest.mark.parametrize(("outsiders", "suspects"), [(["cart"], []), (["cart", "api"], ["n0"])])
def test_one_namespace_makes_no_suspect_of_a_node_where_another_is_well(outsiders, suspects):
    changed = {f"{app}-{at}": {"namespace": app} for app in outsiders for at in range(3)}

    known = learned(*[look(QUIET, web=FIRST_SLOW, api=FIRST_SLOW, cart=WELL, changed=changed)] * 3)

    assert [*known.suspects] == suspects


def test_small_misses_near_the_limit_lower_it_and_make_no_suspect():
    well, slow = (look([0.8, 0.2], web=[slack, 0.7], api=[slack, 0.7], batch=[0.3]) for slack in (0.3, -0.2))
    looks = [well] * 10 + [slow] * 20

    assert not learned(*looks).suspects
    assert victims(proposed(*looks)) == [["api-0", "web-0", "batch-0"]]


@pytest.mark.parametrize(("slack", "offered"), [(-1.0, ["db-0", "batch-0"]), (-9.0, ["db-0"])])
def test_a_neighbour_may_leave_a_suspect_for_a_miss_that_load_explains(slack, offered):
    before = look([0.7, 0.25, 0.25], db=[0.01, 0.74])
    slow = look(QUIET, web=FIRST_SLOW, api=FIRST_SLOW, db=[0.74, 0.74])
    looks = [before, *[slow] * 3, look([0.78, 0.25, 0.25], db=[slack, 0.74], batch=[0.3])]

    assert [*learned(*looks).suspects] == ["n0"]
    assert victims(proposed(*looks)) == [offered]


@pytest.mark.parametrize("use", [0.3, 0.7])
def test_a_bad_canary_moves_nothing_although_the_old_release_is_well(use):
    canary = {"web-0": {"labels": {"controller-revision-hash": "new"}}}
    looks = [look([use, 0.2], web=[0.4, 0.7])] * 10 + [
        look([use, 0.2], web=[-2, 0.7], batch=[0.2], changed=canary)
    ] * 10

    assert victims(proposed(*looks)) == []
    assert learned(*looks).own_limit("default/web") > use


def test_a_limit_outlasts_its_series_but_not_its_age_query():
    first, limit = look([0.81, 0.25], web=[-1.0, 0.74]), pytest.approx(0.7, abs=0.01)
    unverified = make_policy("cpu", slos=[make_slo(selector=Selector(), age=None)])

    assert learned(first, look(QUIET, web=[None])).services["default/web"].tolerates == limit
    assert learned(first, look(QUIET, web=[None], policy=unverified)).services["default/web"].tolerates is None


@pytest.mark.parametrize("curve", [(CurvePoint(0.7, 0.0, 30.0),), ()], ids=["with samples", "stored without"])
@pytest.mark.parametrize(("allowed", "limit"), [("default", 0.7), ("other", None)])
def test_a_stored_limit_holds_until_its_namespace_loses_the_annotation(allowed, limit, curve):
    known = Tolerances(at=NOW, services={"default/web": Service(objective="p99 <= 250ms", tolerates=0.7, curve=curve)})
    policy = make_policy("cpu", objectives={"namespaces": [allowed]})
    seen = look(QUIET, web=[None], policy=policy, changed={"web-0": {"annotations": {LATENCY: "p99 <= 250ms"}}})

    assert learn(known, seen).services["default/web"].tolerates == limit


def test_twenty_nodes_are_examined_at_a_time_and_each_gets_its_turn():
    seen = look([0.81] * 24, web=[-1.0] * 24)

    later = [replace(learned(seen), at=NOW + 60 * minutes) for minutes in range(8)]

    turns = [{proposal.node for proposal in proposed(seen, known=known)} for known in later]

    assert {*map(len, turns)} == {20}
    assert len(set().union(*turns)) == 24


@pytest.mark.parametrize(
    ("unreadable", "running", "days", "kept"),
    [
        pytest.param(["deployments"], ["web"], 0, True, id="its annotation cannot be read"),
        pytest.param(["pods"], [], 0, True, id="no pod can be read"),
        pytest.param(["deployments"], ["api"], 0, False, id="its pods are gone"),
        pytest.param(["deployments"], ["web"], 365, False, id="its samples have faded"),
        pytest.param([], ["web"], 0, False, id="its objective was removed"),
    ],
)
def test_a_failed_list_does_not_erase_what_was_learned(unreadable, running, days, kept):
    known = learned(look([0.81, 0.25], web=[-1.0, 0.74]))
    seen = look(QUIET, policy=make_policy("cpu"), **{app: [None] for app in running})

    for day in range(days + 1):
        cluster = replace(seen.cluster, now=NOW + day * 86_400, unreadable=dict.fromkeys(unreadable, "timeout"))
        known = learn(known, replace(seen, cluster=cluster))

    assert [one.tolerates for one in known.services.values()] == [pytest.approx(0.7, abs=0.01)] * kept


def test_a_look_at_a_wrong_date_does_not_erase_what_was_learned():
    known = learned(look([0.81, 0.25], web=[-1.0, 0.74]))
    seen = look(QUIET, web=[None])

    later = learn(known, replace(seen, cluster=replace(seen.cluster, now=NOW + 365 * 86_400)))

    assert [one.tolerates for one in later.services.values()] == [pytest.approx(0.7, abs=0.01)]


@pytest.mark.parametrize("names", ["ab", "ba"])
def test_a_replica_is_judged_by_its_worst_objective(names):
    slack = {"a": {"default/web-0": steady(-1.0)}, "b": {"default/web-0": steady(0.5)}}
    policy = make_policy("cpu", slos=map(make_slo, names))
    seen = Given(policy=policy, scores={"cpu": {"n1": steady(0.8)}}, slack=slack, pods=[make_pod()]).world()

    ((replica,),) = replicas_by_service(seen).values()

    assert replica.objective.slo.name == "a"


def test_a_miss_far_below_the_stored_limit_is_not_blamed_on_the_node():
    known = Tolerances(at=NOW, services={"default/web": Service(tolerates=0.9)})

    (proposal,) = proposed(look([0.7], web=[-0.2]), known=known)

    assert proposal.refusal.message.endswith("at 70% CPU, but this service usually does well on nodes below 90%")


def test_nothing_moves_for_a_pod_whose_use_is_not_measured():
    (proposal,) = proposed(replace(look([0.81, 0.25], web=[-1.0, 0.74], batch=[0.3]), pod_scores={}))

    assert not proposal.candidates
    assert proposal.refusal.message.endswith("no fresh, verified measurement of its cpu")


@pytest.mark.parametrize(("share", "offered"), [(0.01, ["n0"]), (0.3, [])])
def test_no_second_move_is_offered_if_enough_load_is_about_to_leave(share, offered):
    record = make_record("old-0", node="n0", ago=590).noting(pod_scores={"cpu": share}, grace=600)
    ending = {"old-0": {"terminating": True, "grace_ends_at": NOW + 10}}

    found = proposed(look([0.81, 0.25], web=[-1.0, 0.74], old=[None], changed=ending, records=[record]))

    assert ([one.node for one in found], checks(found)) == (offered, [])
