"""What counts as a placeholder, and whose replacement may take its room."""

from dataclasses import replace

import pytest

from policies.eviction.choosing import choose
from policies.eviction.placeholders import find_placeholders
from policies.eviction.verdict.judging import recheck
from policies.values.cluster import Pdb
from policies.values.pods import Owner
from policies.values.resources import LabelSelector
from sources.kube.decode.pods import decode_lean_pod, decode_pod
from tests.builders import make_cluster, make_node, make_pod
from tests.policies.eviction.scenes import SPARE
from tests.policies.situations import chosen, make_policy, make_proposal, make_replicas, make_situation, make_standings
from tests.raw import raw_pod

VETOED = replace(SPARE, annotations={"bayplan.dev/no-evict": "true"})
NODES = [make_node("n1"), make_node("n2")]
POLICY = make_policy(placeholder_room=True)
STANDINGS = make_standings(n1=4.6, n2=0.1)


def found(*pods, idle=False, policy=None, **changes):
    context = make_situation(make_cluster(NODES, pods, **changes), policy=policy or POLICY)
    return [pod.name for pod in find_placeholders(context, is_idle=lambda _pod: idle)]


def test_pause_pod_needs_no_measurement_and_any_other_does():
    sleeper = replace(SPARE, pauses=False, grace_seconds=0.0)

    assert (found(SPARE), found(sleeper), found(sleeper, idle=True)) == (["spare"], [], ["spare"])


@pytest.mark.parametrize(
    "pod",
    [
        pytest.param(replace(SPARE, priority=0), id="ordinary priority"),
        pytest.param(replace(SPARE, pauses=False), id="needs time to end"),
        pytest.param(VETOED, id="veto"),
        pytest.param(replace(SPARE, owner=Owner("Job", "batch")), id="Job"),
        pytest.param(replace(SPARE, owner=None), id="bare"),
        pytest.param(replace(SPARE, local_storage=("data",)), id="local storage"),
        pytest.param(replace(SPARE, namespace="monitoring"), id="protected namespace"),
    ],
)
def test_pod_that_could_lose_something_or_is_protected_is_no_placeholder(pod):
    assert found(pod, idle=True) == []


def test_pdb_or_the_setting_keeps_its_room():
    pdb = Pdb(namespace="default", name="all", selector=LabelSelector(), disruptions_allowed=1)

    assert found(SPARE, pdbs=(pdb,)) == found(SPARE, policy=make_policy()) == []


@pytest.mark.parametrize(("priority", "names"), [(-20, []), (-10, []), (-5, ["spare"])])
def test_placeholder_counts_only_if_it_is_preempted_before_every_other_pod(priority, names):
    assert found(SPARE, make_pod("job", owner=Owner("Job", "batch"), priority=priority)) == names


@pytest.mark.parametrize("decode", [decode_pod, decode_lean_pod])
@pytest.mark.parametrize(
    ("image", "pauses"), [("registry.k8s.io/pause:3.10", True), ("pause", True), ("example.com/pause-api:1", False)]
)
def test_pause_image_is_recognised(decode, image, pauses):
    raw = raw_pod()
    raw["spec"] |= {"priority": -1, "containers": [{"name": "main", "image": image}]}

    assert decode(raw).pauses is pauses


def situation(web, spare=SPARE):
    return make_situation(make_cluster(NODES, (*web, spare)), policy=POLICY)


def test_pod_that_may_not_preempt_has_no_destination():
    web = make_replicas(nodes=["n1"] * 3, preempts=False)

    assert chosen(choose([make_proposal(web[0])], situation(web), STANDINGS, {"n1"})) == []


def test_veto_on_the_placeholder_stops_an_eviction_that_was_decided():
    web = make_replicas(nodes=["n1"] * 3)
    (outcome,) = choose([make_proposal(web[0])], situation(web), STANDINGS, {"n1"})

    assert outcome.victim.candidate.evidence["destination.preemptsUpTo"] == -10
    assert recheck(outcome.victim, situation(web), STANDINGS, {"n1"}) is None
    assert recheck(outcome.victim, situation(web, VETOED), STANDINGS, {"n1"}).check == "no-destination"


def test_pod_cannot_take_the_room_of_a_placeholder_of_its_own_priority():
    web = make_replicas(nodes=["n1"] * 3)
    low = replace(web[0], priority=SPARE.priority, pauses=True)

    assert chosen(choose([make_proposal(low)], situation((low, *web[1:])), STANDINGS, {"n1"})) == []


def test_eviction_decided_for_free_room_stops_when_a_placeholder_takes_it():
    web = make_replicas(nodes=["n1"] * 3)
    (outcome,) = choose([make_proposal(web[0])], situation(web, replace(SPARE, node=None)), STANDINGS, {"n1"})

    refusal = recheck(outcome.victim, situation(web), STANDINGS, {"n1"})

    assert str(refusal) == "no-destination: n2 no longer has enough free capacity"
