"""Equal states have equal hashes whatever else changes, other states others; solved ones are solved no more."""

import random
import subprocess
import sys
from collections.abc import Callable
from dataclasses import replace
from pathlib import Path

import numpy as np
import pytest
from hypothesis import given
from hypothesis import strategies as st

from policies.plans.lifecycle import SolveConditions, SolvedStates, SolveLoad, state_hash
from policies.values.cluster import Cluster, Pdb
from policies.values.pods import Constraints, Phase, PodTerm
from policies.values.resources import LabelSelector
from policies.values.volumes import Attachment, Claim, CsiDriver, CsiNode, StorageClass, Volume, VolumeAttachment
from tests.builders import NOW, make_cluster, make_node, make_pod
from tests.policies.plans.plan_builders import the_paper, with_node, with_pods
from tests.strategies import clusters

NOTHING = SolveConditions()
WEB = the_paper().pods["uid-web-0"]
PDB = Pdb(namespace="default", name="web", selector=LabelSelector(()), disruptions_allowed=1)


def of(cluster: Cluster, circumstances: SolveConditions = NOTHING) -> str:
    """Return the hash of a state."""
    return state_hash(cluster, circumstances)


SAME: dict[str, Callable[[Cluster], Cluster]] = {
    "time": lambda cluster: replace(cluster, now=NOW + 60),
    "annotations": lambda cluster: with_pods(cluster, replace(WEB, annotations={"seen": "now"})),
    "ended pods": lambda cluster: with_pods(cluster, make_pod("done", workload="done", phase=Phase.SUCCEEDED)),
    "an unschedulable condition": lambda cluster: with_pods(
        cluster, replace(cluster.pods["uid-big-0"], unschedulable_since=NOW)
    ),
}
OTHER: dict[str, Callable[[Cluster], Cluster]] = {
    "a pod more": lambda cluster: with_pods(cluster, make_pod("new", node=None)),
    "a pod less": lambda cluster: with_pods(cluster, without=("big-0",)),
    "a bind": lambda cluster: with_pods(cluster, replace(cluster.pods["uid-big-0"], node="n1")),
    "a nomination": lambda cluster: with_pods(cluster, replace(cluster.pods["uid-big-0"], nominated_node="n1")),
    "a termination": lambda cluster: with_pods(cluster, replace(WEB, terminating=True)),
    "a resize": lambda cluster: with_pods(cluster, make_pod("web-0", node="n3", cpu=401)),
    "readiness": lambda cluster: with_pods(cluster, replace(WEB, ready=False)),
    "a constraint": lambda cluster: with_pods(cluster, replace(WEB, constraints=Constraints(node_terms=()))),
    "a volume": lambda cluster: with_pods(cluster, replace(WEB, claims=("data",))),
    "a disk": lambda cluster: with_pods(cluster, replace(WEB, disks=(Attachment("driver", "disk"),))),
    "an attach limit": lambda cluster: replace(cluster, csi_nodes={"n1": CsiNode(name="n1", attachable={"d": 1})}),
    "a driver": lambda cluster: replace(cluster, csi_nodes={"n1": CsiNode(name="n1", drivers=frozenset({"d"}))}),
    "where a volume is made": lambda cluster: replace(
        cluster, claims={"a/b": Claim(namespace="a", name="b", node="n1")}
    ),
    "a bound volume that is known": lambda cluster: replace(
        cluster, claims={"a/b": Claim(namespace="a", name="b", volume="v")}, volumes={"v": Volume(name="v")}
    ),
    "a class": lambda cluster: replace(cluster, storage_classes={"fast": StorageClass(name="fast")}),
    "a class that waits": lambda cluster: replace(
        cluster, storage_classes={"fast": StorageClass(name="fast", waits_for_first_consumer=True)}
    ),
    "a label of a namespace": lambda cluster: replace(cluster, namespace_labels={"default": {"team": "a"}}),
    "a kind that cannot be read": lambda cluster: replace(cluster, unreadable={"csinodes": "403 Forbidden"}),
    "a driver's capacity": lambda cluster: replace(cluster, csi_drivers={"d": CsiDriver(name="d", finite=True)}),
    "a driver's need": lambda cluster: replace(cluster, csi_drivers={"d": CsiDriver(name="d", needed=True)}),
    "a volume attached": lambda cluster: replace(
        cluster, volume_attachments={"va": VolumeAttachment(name="va", node="n1", driver="d", volume="v")}
    ),
    "its binding": lambda cluster: replace(cluster, claims={"a/b": Claim(namespace="a", name="b", volume="v")}),
    "a node that shrank": lambda cluster: with_node(cluster, make_node("n1", cpu=999)),
    "a cordon": lambda cluster: with_node(cluster, make_node("n1", cpu=1000, cordoned=True)),
    "a label of a node": lambda cluster: with_node(cluster, make_node("n1", cpu=1000, labels={"disk": "fast"})),
    "a node less": lambda cluster: replace(cluster, nodes={"n1": cluster.nodes["n1"]}),
    "a PDB": lambda cluster: replace(cluster, pdbs=(PDB,)),
}
AROUND: dict[str, SolveConditions] = {
    "closed": SolveConditions(closed=("n1",)),
    "fixed": SolveConditions(fixed=("uid-web-0",)),
    "allowed": SolveConditions(allowed={"PDB": 1}),
    "allowed less": SolveConditions(allowed={"PDB": 0}),
    "policy": SolveConditions(policy_hash="another"),
}


@pytest.mark.parametrize("what", SAME)
def test_what_no_plan_depends_on_changes_nothing(what: str) -> None:
    assert of(SAME[what](the_paper())) == of(the_paper())


def test_every_other_change_makes_another_state() -> None:
    hashes = {what: of(change(the_paper())) for what, change in OTHER.items()}
    hashes |= {what: of(the_paper(), circumstances) for what, circumstances in AROUND.items()}
    hashes["nothing"] = of(the_paper())
    hashes["less of the PDB"] = of(replace(the_paper(), pdbs=(replace(PDB, disruptions_allowed=0),)))

    assert len(set(hashes.values())) == len(hashes)


def test_circumstances_have_no_order() -> None:
    one = SolveConditions(closed=("a", "b"), fixed={"c", "d"}, allowed={"x": 1, "y": 2})
    two = SolveConditions(closed=("b", "a"), fixed=("d", "c"), allowed={"y": 2, "x": 1})

    assert of(the_paper(), one) == of(the_paper(), two)


def test_labels_and_namespaces_have_no_order() -> None:
    def cluster(names: list[str]) -> Cluster:
        term = PodTerm("zone", LabelSelector(()), frozenset(names))
        labels = {name: name for name in names}
        return make_cluster([make_node()], [make_pod(labels=labels, constraints=Constraints(anti_affinity=(term,)))])

    names = [f"namespace-{at}" for at in range(50)]

    assert of(cluster(names)) == of(cluster(names[::-1]))


@pytest.mark.slow
@given(clusters(), st.integers(0, 99))
def test_a_state_is_the_same_in_any_order(cluster: Cluster, seed: int) -> None:
    pods, nodes = list(cluster.pods.items()), list(cluster.nodes.items())
    random.Random(seed).shuffle(pods)
    random.Random(seed).shuffle(nodes)

    assert of(replace(cluster, pods=dict(pods), nodes=dict(nodes))) == of(cluster)


@pytest.mark.slow
def test_another_process_finds_the_same() -> None:
    code = (
        "from policies.plans.lifecycle import SolveConditions, state_hash;"
        "from tests.policies.plans.plan_builders import the_paper;"
        "print(state_hash(the_paper(), SolveConditions()))"
    )

    root = Path(__file__).parents[3]
    said = subprocess.run([sys.executable, "-c", code], cwd=root, capture_output=True, text=True, check=True)

    assert said.stdout.strip() == of(the_paper())


# ---------------------------------------------------------------------- solved states


def test_a_proven_state_is_not_solved_again() -> None:
    solved = SolvedStates().after("a", proven=True)

    assert not solved.due("a")
    assert solved.due("b")


def load_of(scores, *, at=0, pods=()):
    return SolveLoad(
        at=at, node_scores=np.array(scores), measured_pods=np.array(pods, bool), unknown_uses=pods.count(False)
    )


@pytest.mark.parametrize(
    ("score", "solves"), [(0.1, [True, False, True, False]), (np.nan, [True, False, False, False])]
)
def test_a_state_that_load_may_have_blocked_is_due_once_when_a_new_pod_is_measured(score, solves):
    solved, due = SolvedStates(), []
    for measured in (False, False, True, True):
        load = load_of([score], pods=[True, measured])
        due.append(solved.due("a", load=load))
        solved = solved.after("a", proven=True, load=load)

    assert due == solves


@pytest.mark.parametrize(("pods", "due"), [([True, False], True), ([True, True], True), ([False, True], False)])
def test_a_state_is_due_only_while_no_pod_has_lost_its_signal(pods, due):
    solved = SolvedStates().after("a", proven=True, load=load_of([0.9], pods=[True, False]))

    assert solved.due("a", load=load_of([0.1], pods=pods)) == due


@pytest.mark.parametrize(
    ("loads", "due"),
    [
        pytest.param([0.9, 0.44, np.nan], True, id="cooled"),
        pytest.param([0.87, 0.47, np.nan], False, id="noise"),
        pytest.param([1.0, 0.8, 0.1], False, id="warmed, or newly measured"),
        pytest.param([np.nan, 0.1, np.nan], False, id="cooled beside a lost signal"),
    ],
)
def test_a_state_without_a_plan_is_due_when_a_node_has_cooled(loads, due):
    solved = SolvedStates().after("a", proven=True, load=load_of([0.9, 0.5, np.nan])).after("b", proven=True)

    assert solved.due("a", load=load_of(loads)) == due


@pytest.mark.parametrize(
    ("minutes", "due"),
    [
        pytest.param([[0.1, 0.5]] * 3, True, id="lasting"),
        pytest.param([[0.1, 0.5]] * 2, False, id="too short"),
        pytest.param([[0.1, 0.5], [0.9, 0.5], [0.1, 0.5]], False, id="interrupted"),
        pytest.param([[0.1, 0.5], [0.1, 0.1], [0.9, 0.1]], False, id="on different nodes"),
    ],
)
def test_cooling_must_last(minutes, due):
    solved = SolvedStates().after("a", proven=True, load=load_of([0.9, 0.5]))
    *earlier, last = (load_of(scores, at=60 * minute) for minute, scores in enumerate(minutes))
    for load in earlier:
        solved = solved.after_skip("a", load=load)

    assert solved.due("a", load=last, cooler_for=120) == due


def test_the_retries_of_an_unproven_state_wait_for_a_lost_signal_too():
    solved = SolvedStates().after("a", proven=False, load=load_of([0.9]))

    assert [solved.due("a", load=load_of([score])) for score in (0.9, np.nan)] == [True, False]


def test_nodes_that_cool_in_turn_cause_one_solve_each():
    solved, due = SolvedStates(), []
    for loads in np.array([[0.9, 0.5], [0.5, 0.9]] * 2):
        due.append(solved.due("a", load=load_of(loads)))
        solved = solved.after("a", proven=True, load=load_of(loads))

    assert due == [True, True, False, False]


@pytest.mark.parametrize(
    ("before", "after", "minutes"),
    [
        pytest.param([0.9, 0.5], [0.89, 0.5], [10, 20], id="measured"),
        pytest.param([0.9, 0.5], [np.nan, 0.5], [], id="signal lost"),
        pytest.param([np.nan, np.nan], [np.nan, np.nan], [], id="load played no part"),
    ],
)
def test_a_state_that_load_may_have_blocked_is_due_every_ten_minutes(before, after, minutes):
    solved, solved_at = SolvedStates().after("a", proven=True, load=load_of(before, at=0)), []
    for minute in range(30):
        if solved.due("a", load=load_of(after, at=minute * 60)):
            solved = solved.after("a", proven=True, load=load_of(after, at=minute * 60))
            solved_at.append(minute)

    assert solved_at == minutes


def test_a_state_that_gave_a_plan_is_not_solved_again_for_load():
    solved = SolvedStates().after("a", proven=True, load=load_of([0.9])).after("a", proven=True)

    assert not solved.due("a", load=load_of([0.1]))


def test_an_unproven_state_is_solved_three_times() -> None:
    solved, due = SolvedStates(), []
    for _ in range(4):
        due.append(solved.due("a"))
        solved = solved.after("a", proven=False)

    assert due == [True, True, True, False]


@given(st.lists(st.tuples(st.sampled_from("abcdef"), st.booleans()), max_size=40))
def test_each_state_is_due_until_it_is_proven_or_was_tried_three_times(runs: list[tuple[str, bool]]) -> None:
    solved = SolvedStates()
    for state, proven in runs:
        solved = solved.after(state, proven=proven)

    for state in "abcdef":
        proofs = [proven for other, proven in runs if other == state]
        assert solved.due(state) == (not any(proofs) and len(proofs) < 3)


def test_only_the_last_states_are_remembered() -> None:
    solved = SolvedStates().after("first", proven=True)
    for number in range(63):
        solved = solved.after(str(number), proven=True)
    assert not solved.due("first")

    solved = solved.after("one more", proven=True)

    assert solved.due("first")
    assert len(solved.tries) == 64
