"""Which drained pods compete for room. The only open node has 4 of its 5 cores free."""

from policies.drains.room import OpenRoom
from policies.values.pods import Constraints
from tests.builders import make_node, make_pod
from tests.policies.drains.cases import MARKS, table


def pod(name, cpu, **changes):
    return make_pod(name, **{"workload": name, "cpu": cpu} | changes)


LARGE = pod("a", 3000)
ELSEWHERE = Constraints(node_selector=(("pool", "other"),))
CASES = {
    "an exact fit": ([pod("b", 1000)], "", ""),
    "just too much": ([pod("b", 1001)], "", "ab"),
    "one workload": ([pod("b", 3000, workload="a")], "", ""),
    "too large anyway": ([pod("b", 4001)], "", ""),
    "of another pool": ([pod("b", 3000, constraints=ELSEWHERE)], "", ""),
    "no controller": ([pod("b", 3000, owner=None)], "", ""),
    "already replaced": ([pod("b", 3000, **MARKS)], "", ""),
    "a third fits twice": ([pod("b", 3000), pod("c", 500)], "", "ab"),
    "a third fits once": ([pod("b", 3000), pod("c", 501)], "", "abc"),
    "a PDB keeps one": ([pod("b", 3000)], "a", "ab"),
    "PDBs keep all": ([pod("b", 3000)], "ab", ""),
}


@table(("others", "kept", "rivals"), CASES)
def test_rivals(others, kept, rivals):
    nodes = [make_node("n1"), make_node("n2", cpu=5000), make_node("n3", cordoned=True), make_node("n4", ready=False)]
    room = OpenRoom(nodes, lambda _: (1000, 0, 1))

    found = room.find_rivals([LARGE, *others], may_go=lambda one: one.name not in kept)

    assert found == {f"uid-{name}" for name in rivals}
