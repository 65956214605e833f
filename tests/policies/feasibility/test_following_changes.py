"""Indexes that are passed from snapshot to snapshot give the answers of new ones."""

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from policies.feasibility.occupancy import Occupancy, PodIndex
from policies.feasibility.violations import spread
from policies.feasibility.violations.affinity import AffinityCheck
from policies.feasibility.violations.anti_affinity import AntiAffinityCheck
from policies.feasibility.violations.of_nodes import NodeAffinityCheck
from policies.values.cluster import Cluster
from policies.values.index import ClusterIndex
from policies.values.indexer import Indexer
from policies.values.pods import Constraints, Phase, PodTerm, SpreadConstraint
from policies.values.resources import LabelSelector, Operator, Requirement
from tests.builders import NOW, make_node, make_pod

HOST, ZONE = "kubernetes.io/hostname", "topology.kubernetes.io/zone"
SELECTORS = [
    LabelSelector((Requirement("app", operator, values),))
    for operator, values in ((Operator.IN, ("a",)), (Operator.IN, ("a", "b")), (Operator.NOT_IN, ("a",)))
]
TERMS = [PodTerm(key, one, frozenset({"default"})) for key in (HOST, ZONE) for one in SELECTORS]
SPREADS = [Constraints(spread=(SpreadConstraint(key, 1, SELECTORS[0]),)) for key in (HOST, ZONE)]
CONSTRAINTS = [
    Constraints(),
    Constraints(node_selector=((ZONE, "a"),)),
    Constraints(affinity=(TERMS[0],)),
    *SPREADS,
    *(Constraints(anti_affinity=(term,)) for term in TERMS),
]
CHECKS = AntiAffinityCheck(), spread.SpreadCheck(), AffinityCheck(), NodeAffinityCheck()
NODES = ["n1", "n2", "n3"]
FIELDS = {
    "node": [*NODES, "unknown", None],
    "nominated_node": [None, "n1"],
    "workload": ["a", "b", "c"],
    "namespace": ["default", "other"],
    "constraints": CONSTRAINTS,
    "terminating": [False, True],
    "phase": [Phase.RUNNING, Phase.FAILED],
    "cpu": [100, 300],
}


def answers(cluster: Cluster):
    occupancy = Occupancy(ClusterIndex(cluster, ()))
    found = [sorted((sorted(one.reasons), one.moves) for one in check.find(occupancy)) for check in CHECKS]
    return found, occupancy.free("cpu").tolist()


def lookups(index: PodIndex):
    opposing = [index.opposing(make_pod(workload=app)) for app in "abc"]
    return (
        [{pod.uid: pod for pod in index.matching(term)} for term in TERMS],
        [{(one.term, pod.uid): pod for one in groups for pod in one.pods} for groups in opposing],
    )


@pytest.mark.slow
@settings(max_examples=25)
@given(st.randoms(use_true_random=True))
def test_any_changes_give_the_answers_of_rebuilt_indexes(chance):
    nodes, pods, specs = Indexer({name: make_node(name) for name in NODES}), Indexer({}), {}
    for _ in range(60):
        name, field, node = f"p{chance.randrange(7)}", chance.choice([*FIELDS]), chance.choice(NODES)
        new = {one: chance.choice(FIELDS[one]) for one in ("node", "workload", "constraints")}
        specs[name] = specs.get(name, new) | {field: chance.choice(FIELDS[field])}
        kept = [pods] if chance.random() < 0.5 else []  # a version that is still in use shares its work
        pods = pods.updated({f"uid-{name}": make_pod(name, **specs[name]) if chance.random() > 0.1 else None})
        if chance.random() < 0.1:
            nodes = nodes.updated({node: chance.choice([None, *(make_node(node, labels={ZONE: one}) for one in "ab")])})
        if chance.random() < 0.3:
            continue  # so that changes add up
        cluster = Cluster(now=NOW, nodes=nodes, pods=chance.choice([pods, pods, *kept]))
        occupancy = Occupancy(ClusterIndex(cluster, ()))
        if node in nodes:
            occupancy.place(make_pod("planned", **new), node)

        assert answers(cluster) == answers(Cluster(now=NOW, nodes=dict(nodes), pods=dict(cluster.pods)))
        assert lookups(occupancy.crowd) == lookups(
            PodIndex(cluster, [pod for one in nodes for pod in occupancy.on(one)])
        )


def test_a_constraint_that_held_is_checked_again_only_after_a_change_that_concerns_it(monkeypatch):
    checked, nodes = [], Indexer({name: make_node(name) for name in NODES})
    monkeypatch.setattr(spread, "_violation", lambda pods, _: checked.append(len(pods)))
    own = {"workload": "a", "constraints": SPREADS[0]}
    changes = [make_pod("a-0", **own), make_pod("a-0", cpu=5, **own), make_pod("b-0"), make_pod("a-1", workload="a")]
    pods, counts = Indexer({}), []

    for pod in changes:
        pods = pods.updated({pod.uid: pod})
        answers(Cluster(now=NOW, nodes=nodes, pods=pods))
        counts.append(len(checked))

    assert counts == [1, 1, 1, 2]
