"""Until samples show that load matters, a move is a trial. The pod that misses makes it if it can."""

from dataclasses import replace

import pytest

from policies.rules.objectives.backoff import service_keys
from policies.values.evictions import Landing, Verification, as_evidence
from policies.values.resources import Resources
from policies.values.service_states import describe_service
from policies.values.signals import Traces
from tests.policies.buoyancy.histories import make_grid, make_times
from tests.policies.rules.objectives.looks import learned, look, proposed
from tests.policies.rules.worlds import make_record, steady, victims


def lately(slack):
    """Return the slacks of a pod that has missed for four minutes."""
    return [*steady(0.1, 24), *steady(slack, 16)]


def test_a_limit_that_no_samples_support_moves_no_neighbour_and_is_no_fact():
    seen = look([0.78], web=[-1.0], batch=[0.3])

    (proposal,) = proposed(seen)

    (candidate,) = proposal.candidates
    assert (candidate.pod.name, candidate.is_trial) == ("web-0", True)
    assert candidate.reason.endswith("n0 is at 78% CPU, and only a trial of one pod can show whether that is the cause")
    assert describe_service(learned(seen).services["default/web"]).endswith("below 65% CPU, which is a guess so far")


def test_a_small_difference_between_replicas_moves_no_neighbour():
    assert victims(proposed(*[look([0.75, 0.45], web=[-0.25, 0.05], batch=[0.3])] * 30)) == [["web-0"]]


@pytest.mark.parametrize(
    ("seen", "why"),
    [
        (look([0.33], web=[-0.01]), "no node would be quiet enough"),
        (look([0.48, 0.45], web=[-0.3, 0.05]), "this service has met its objective at that load"),
        (look([0.7], web=[lately(-0.1)]), "the miss is small and has not lasted ten minutes"),
        (look([0.7, 0.3], web=[-0.3, -0.3]), "no node would be quiet enough"),
    ],
)
def test_no_pod_is_tried_if_load_is_an_unlikely_cause(seen, why):
    proposals = proposed(seen)

    assert victims(proposals) == []
    assert why in proposals[0].refusal.message


@pytest.mark.parametrize("times_objective", [1.5, 2.6, 4, 10, 100])
@pytest.mark.parametrize("use", [0.4, 0.5, 0.65, 0.78])
def test_however_slow_a_pod_is_it_may_try_a_much_quieter_node(use, times_objective):
    (proposal,) = proposed(look([use], web=[1 - times_objective]))

    (candidate,) = proposal.candidates
    assert candidate.is_trial
    assert use - 0.251 <= candidate.tolerated_use < use


@pytest.mark.parametrize(("well_at", "slow_at"), [(0.1, 0.45), (0.55, 0.64)])
def test_what_is_extrapolated_from_quieter_nodes_forbids_no_trial(well_at, slow_at):
    (proposal,) = proposed(look([well_at], web=[0.8]), look([slow_at], web=[-8.0], batch=[0.3]))

    (candidate,) = proposal.candidates
    assert (candidate.pod.name, candidate.is_trial) == ("web-0", True)
    assert candidate.tolerated_use == pytest.approx(slow_at - 0.25)


def test_a_pod_that_is_faster_after_its_trial_but_still_slow_may_try_a_node_that_is_quieter_yet():
    (proposal,) = proposed(look([0.85], web=[-11.0]), look([0.55], web=[-4.0]))

    assert proposal.candidates[0].tolerated_use == pytest.approx(0.30)


def test_no_trial_follows_if_a_sibling_misses_where_the_service_was_well():
    well, slow = look([0.3, 0.3], web=[0.8, 0.8]), look([0.45, 0.3], web=[-8.0, -8.0])

    assert victims(proposed(well, slow)) == []


def waiting(seen, share):
    """Add the share of time for which web-0 waits for a CPU."""
    waits = Traces(times=make_times(40), use=make_grid({"default/web-0": steady(share)}))
    return replace(seen, pod_pressure=waits)


@pytest.mark.parametrize(
    ("use", "wait", "limit", "offered"),
    [
        (0.65, 0.2, None, True),
        (0.65, 0.04, None, False),
        (0.65, None, None, False),
        (0.85, None, None, True),
        (0.85, 0.04, None, False),
        (0.45, 0.2, None, False),
        pytest.param(0.65, 0.2, 1000, False, id="its own limit may be why it waits"),
        pytest.param(0.65, 0.5, 1000, True, id="it waits for longer than its limit explains"),
        pytest.param(0.85, 0.2, 1000, True, id="a wait that proves nothing is like none"),
    ],
)
def test_neighbours_are_offered_if_the_pod_waits_or_its_wait_is_unknown_above_80_percent(use, wait, limit, offered):
    limits = {"web-0": {"limits": Resources({"cpu": limit})}} if limit else None
    seen = look([use], web=[-1.0], batch=[0.3], changed=limits)

    assert victims(proposed(seen if wait is None else waiting(seen, wait))) == [["web-0", *["batch-0"] * offered]]


def test_a_small_miss_earns_a_trial_once_it_has_lasted():
    assert victims(proposed(look([0.7], web=[-0.1], batch=[0.3]))) == [["web-0"]]


def test_a_passing_miss_of_a_service_that_is_usually_well_there_earns_none():
    usual, slow = (look([0.7], web=[slack], batch=[0.3]) for slack in (0.1, lately(-0.25)))

    assert victims(proposed(*[usual] * 20, slow)) == []


def move_to_n0(*, slack=-1.0, ago=900, after=-2.0, **facts):
    evidence = as_evidence(for_services=service_keys("default/web"), slack=slack, **facts)
    landing = Verification(landing=Landing.MOVED, replacement_uid="uid-web-0", node="n0", after={"slack": after})
    return make_record("old", node="n1", ago=ago, evidence=evidence, verification=landing)


BEFORE = [look([0.2], web=[0.7]), look([0.81], web=[-1.0])]


@pytest.mark.parametrize(
    ("move", "slack", "tries"),
    [
        pytest.param(move_to_n0(), -2.0, True, id="slower than before"),
        pytest.param(move_to_n0(slack=0.5), -0.5, True, id="it met its objective before"),
        pytest.param(move_to_n0(sufferers={"uid-db": 1}, slack=-5.0), -1.0, True, id="it was moved as a neighbour"),
        pytest.param(move_to_n0(), -1.0, False, id="as slow as before"),
        pytest.param(
            move_to_n0(tolerated_use=0.7), -1.0, True, id="as slow, although it left a node that was too busy"
        ),
        pytest.param(move_to_n0(is_second_try=True), -2.0, False, id="it was the second try"),
        pytest.param(move_to_n0(after=0.5), -2.0, False, id="it was well at first"),
        pytest.param(move_to_n0(ago=5000), -2.0, False, id="long ago"),
    ],
)
def test_a_move_that_made_things_worse_gets_one_more_try(move, slack, tries):
    proposals = proposed(*BEFORE, look([0.06, 0.5], web=[slack], batch=[0.03], records=[move]))

    assert victims(proposals) == [["web-0"]] * tries
    assert all(candidate.is_second_try for proposal in proposals for candidate in proposal.candidates)


def test_no_second_try_follows_if_the_service_has_become_slow_everywhere():
    seen = look([0.06, 0.2], web=[-2.0, -2.0], records=[move_to_n0()])

    assert victims(proposed(*BEFORE, seen)) == []
