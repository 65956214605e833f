"""Properties of victim selection: no victim is protected or lacks a destination."""

from dataclasses import replace
from typing import Any

import pytest
from hypothesis import Phase as HypothesisPhase
from hypothesis import find, given, settings
from hypothesis import strategies as st

from policies.eviction.checks.order import SAFETY_CHECKS, first_refusal
from policies.eviction.choosing import choose
from policies.eviction.context import EvictionContext
from policies.feasibility.occupancy import Occupancy
from policies.feasibility.pod_filters import why_infeasible
from policies.model.eviction import Limit
from policies.model.policy import Policy
from policies.values.cluster import Cluster, Node
from policies.values.evictions import Candidate, EvictionRecord, Landing, Proposal, RecordState, Victim
from policies.values.index import ClusterIndex
from policies.values.pods import UNCONSTRAINED, Phase, Pod
from policies.values.resources import Resources, total
from policies.values.signals import Confidence, NodeStanding
from tests import strategies
from tests.builders import make_cluster, make_node, make_pod, make_workload
from tests.policies.situations import make_policy, make_record, make_standing

NAMES = ("n0", "n1", "n2", "n3")
# Lively on purpose: with the shipped protection hardly anything drawn at random would ever be chosen.
EAGER: dict[str, Any] = {"min_ready_replicas": 0, "min_pod_age": 0.0, "max_unusable_nodes": 1.0}
FEW_LIMITS = st.lists(
    st.builds(
        Limit,
        scope=st.sampled_from(("workload", "namespace", "node", "cluster")),
        max=st.integers(0, 4),
        window=st.just(600.0),
    ),
    max_size=2,
    unique_by=lambda limit: limit.scope,
).map(tuple)


@st.composite
def lively_clusters(draw: st.DrawFn) -> Cluster:
    """Clusters of running pods of Deployments, most of which could move, and a few odd nodes and pods among them."""
    odd_node = draw(st.sampled_from((None, None, *NAMES)))
    nodes = [draw(strategies.nodes(name)) if name == odd_node else make_node(name) for name in NAMES]
    pods = [_running(draw, at) for at in range(draw(st.integers(1, 8)))]
    odd = [draw(strategies.pods("odd-0", on=st.sampled_from(NAMES)))] if draw(st.booleans()) else []
    return make_cluster(nodes, [*pods, *odd], [make_workload(name) for name in ("web", "api", "db")])


def _running(draw: st.DrawFn, at: int) -> Pod:
    return make_pod(
        f"pod-{at}",
        node=draw(st.sampled_from(("n0", "n0", "n0", *NAMES))),
        workload=draw(st.sampled_from(("web", "api", "db"))),
        cpu=draw(st.integers(0, 1500)),
        constraints=draw(strategies.constraints()) if draw(st.integers(0, 5)) == 0 else UNCONSTRAINED,
    )


def records() -> st.SearchStrategy[tuple[EvictionRecord, ...]]:
    """Records of what may have happened to the same workloads."""
    one = st.builds(
        lambda pod, ago, node, state, landing, workload: make_record(
            pod, ago=ago, node=node, state=state, landing=landing, workload=workload, destination="n2"
        ),
        st.sampled_from(("pod-0", "pod-1", "gone-0", "gone-1")),
        st.integers(0, 2000).map(float),
        st.sampled_from(NAMES),
        st.sampled_from(RecordState),
        st.sampled_from(Landing),
        st.sampled_from(("web", "api", None)),
    )
    return st.lists(one, max_size=2).map(tuple)


@st.composite
def cycles(draw: st.DrawFn) -> tuple[EvictionContext, list[Proposal], dict[str, NodeStanding], frozenset[str]]:
    """Everything that `choose` is given."""
    cluster = draw(lively_clusters())
    policy = make_policy(**EAGER, limits=draw(FEW_LIMITS), victims_per_node=draw(st.integers(1, 4)))
    situation = EvictionContext(cluster=cluster, policy=policy, observing=draw(st.booleans()), records=draw(records()))
    standings = {name: draw(_standing_of(name)) for name in NAMES} | {"n0": make_standing("n0", 4.4)}
    pods = draw(st.permutations(sorted(cluster.pods.values(), key=str)))
    proposals = [
        Proposal(rule="buoyancy", trouble="hot", candidates=(_candidate(pod, draw(st.floats(0, 0.3))),)) for pod in pods
    ]
    return situation, proposals, standings, draw(st.frozensets(st.sampled_from(NAMES), max_size=1))


def _standing_of(name: str) -> st.SearchStrategy[NodeStanding]:
    measured = st.floats(0, 2).map(lambda demand: make_standing(name, demand))
    return measured | measured | strategies.standings(name)


def _candidate(pod: Pod, cpu: float) -> Candidate:
    return Candidate(pod=pod, node=pod.node or "", rule="buoyancy", reason="hot", scores={"cpu": cpu})


# A whole cycle takes a while to draw; the shipped profile's number of examples would take too long on a busy machine.
Cycle = tuple[EvictionContext, list[Proposal], dict[str, NodeStanding], frozenset[str]]


@pytest.mark.slow
@given(cycle=cycles())
def test_no_victim_is_anybody_whom_a_check_refuses(cycle: Cycle) -> None:
    situation, proposals, standings, recovering = cycle
    proposed = frozenset(candidate.pod.uid for proposal in proposals for candidate in proposal.candidates)

    outcomes = choose(proposals, situation, standings, recovering)

    now = replace(situation, proposed=proposed)
    for outcome in outcomes:
        if outcome.victim is not None:
            assert [check.name for check in SAFETY_CHECKS if check.run(outcome.victim.candidate, now) is not None] == []
            now = now.plus(outcome.victim)


@given(cycle=cycles())
def test_every_victim_has_a_feasible_measured_destination_that_is_not_its_source(cycle: Cycle) -> None:
    situation, proposals, standings, recovering = cycle

    for outcome in choose(proposals, situation, standings, recovering):
        if outcome.victim is None:
            continue
        candidate, node = outcome.victim.candidate, outcome.victim.destination
        assert node is not None
        assert node != candidate.node
        assert node not in recovering
        assert standings[node].confidence is Confidence.FULL
        assert standings[node].refusable
        assert why_infeasible(candidate.pod, node, Occupancy(ClusterIndex(situation.cluster, ()))) is None
        assert outcome.victim.destination_headroom is not None
        assert outcome.victim.destination_headroom >= situation.policy.buoyancy.filter_below - 1e-9


@pytest.mark.slow
@given(cycle=cycles())
def test_moves_of_one_cycle_together_fit_by_requests(cycle: Cycle) -> None:
    situation = cycle[0]

    victims = _victims(cycle)

    for name in {victim.destination for victim in victims if victim.destination is not None}:
        coming = [victim.candidate.pod.requests for victim in victims if victim.destination == name]
        here = [pod.requests for pod in situation.cluster.pods.values() if pod.node == name and not pod.ended]
        room = situation.cluster.nodes[name].allocatable
        asked = {resource for amounts in coming for resource, amount in amounts.amounts.items() if amount > 0}
        assert all(total([*here, *coming])[resource] <= room[resource] for resource in asked)


@pytest.mark.slow
@given(cycle=cycles())
def test_every_candidate_is_answered_once(cycle: Cycle) -> None:
    situation, proposals, standings, recovering = cycle

    outcomes = choose(proposals, situation, standings, recovering)

    assert [outcome.proposal for outcome in outcomes] == proposals
    for outcome in outcomes:
        answered = [candidate for candidate, _ in outcome.refused]
        answered += [outcome.victim.candidate] if outcome.victim is not None else []
        assert answered == list(outcome.proposal.candidates)


@pytest.mark.slow
@given(cluster=strategies.clusters(), more=strategies.requests(), data=st.data())
def test_more_free_capacity_never_makes_a_node_infeasible(
    cluster: Cluster, more: Resources, data: st.DataObject
) -> None:
    if not cluster.nodes:
        return
    pod, grown = data.draw(strategies.pods("newcomer")), data.draw(st.sampled_from(sorted(cluster.nodes)))
    bigger = {name: _grown(node, more) if name == grown else node for name, node in cluster.nodes.items()}

    before = Occupancy(ClusterIndex(cluster, ()))
    after = Occupancy(ClusterIndex(replace(cluster, nodes=bigger), ()))

    for name in cluster.nodes:
        assert why_infeasible(pod, name, after) is None or why_infeasible(pod, name, before) is not None


def _grown(node: Node, more: Resources) -> Node:
    return replace(node, allocatable=node.allocatable + more)


@pytest.mark.slow
@given(cluster=strategies.clusters(), data=st.data())
def test_a_pod_less_never_makes_room_scarcer(cluster: Cluster, data: st.DataObject) -> None:
    if not cluster.nodes or not cluster.pods:
        return
    gone = data.draw(st.sampled_from(sorted(cluster.pods)))
    pod = make_pod("newcomer", node=None, cpu=data.draw(st.integers(0, 4000)))
    fewer = replace(cluster, pods={uid: other for uid, other in cluster.pods.items() if uid != gone})

    before, after = Occupancy(ClusterIndex(cluster, ())), Occupancy(ClusterIndex(fewer, ()))

    for name in cluster.nodes:
        assert why_infeasible(pod, name, after) is None or why_infeasible(pod, name, before) is not None


@pytest.mark.slow
@given(cluster=strategies.clusters(), policy=strategies.policies(), observing=st.booleans())
def test_no_check_breaks_on_whatever_the_api_can_show(cluster: Cluster, *, policy: Policy, observing: bool) -> None:
    situation = EvictionContext(cluster=cluster, policy=policy, observing=observing)

    for pod in cluster.pods.values():
        candidate = Candidate(pod=pod, node=pod.node or "", rule="buoyancy", reason="hot")
        refusals = [refusal for check in SAFETY_CHECKS if (refusal := check.run(candidate, situation)) is not None]

        assert first_refusal(candidate, situation) == (refusals[0] if refusals else None)
        assert all(refusal.message for refusal in refusals)
        if pod.phase is not Phase.RUNNING or pod.node is None or pod.terminating or pod.owner is None:
            assert refusals


@pytest.mark.slow
@pytest.mark.filterwarnings("ignore:Generating overly large repr")  # `find` describes the whole cycle that it has found
def test_the_cycles_drawn_here_do_have_victims() -> None:
    """Otherwise what is said of victims above would be said of nobody."""
    first_found = settings(database=None, derandomize=True, max_examples=1000, phases=(HypothesisPhase.generate,))

    cycle = find(cycles(), lambda drawn: len(_victims(drawn)) > 1, settings=first_found)

    assert len(_victims(cycle)) > 1


def _victims(cycle: Cycle) -> list[Victim]:
    situation, proposals, standings, recovering = cycle
    outcomes = choose(proposals, situation, standings, recovering)
    return [outcome.victim for outcome in outcomes if outcome.victim is not None]
