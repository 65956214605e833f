"""Only the restrictions that a plan exceeds are named."""

import pytest

from policies.plans.barriers import BarrierKind, barriers
from policies.values.pods import Owner
from tests.builders import make_cluster, make_node
from tests.policies.plans.plan_builders import make_plan
from tests.policies.plans.plan_policy import make_plan_policy
from tests.policies.plans.validity import BOTH, allows, situation_of, two_moves
from tests.policies.situations import make_replicas


def test_pdb_that_allows_enough_is_no_barrier():
    moves = two_moves()
    cluster = make_cluster(
        moves.nodes.values(), moves.pods.values(), pdbs=(allows(1, "api", "api"), allows(0, "web", "web"))
    )

    found = barriers(situation_of(cluster), make_plan(cluster, move=BOTH).entries)

    assert list(map(str, found[BarrierKind.PDB])) == ["PDB default/web allows 0 disruptions, 1 would be enough"]


@pytest.mark.parametrize(("kind", "enough"), [("ReplicaSet", ["2"]), ("StatefulSet", [])])
def test_more_victims_per_workload_would_not_help_a_stateful_set(kind, enough):
    pods = make_replicas(owner=Owner(kind, "web", "uid-web"))
    cluster = make_cluster([make_node(name) for name in ("n1", "n2", "n3")], pods)
    context = situation_of(cluster, make_plan_policy(eviction={"victims_per_workload": 1}))

    found = barriers(context, make_plan(cluster, move={"web-0": "n3", "web-1": "n3"}).entries)

    assert [one.enough for one in found.get(BarrierKind.TOGETHER, ())] == enough
