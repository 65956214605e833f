"""Node names as a large request carries them, and the table in which they are looked up."""

from extender.http.packed_names import BETWEEN, IndexedNames, NodeTable
from tests.policies.placement.cases import make_standing

QUIET = [make_standing(f"quiet-{'x' * at}") for at in range(30)]


def table_of(standings, view):
    table = NodeTable(one.node for one in standings)
    table.rate_all(view.ratings)
    return table


def packed(names):
    return IndexedNames.read(BETWEEN.join(map(str.encode, names)))
