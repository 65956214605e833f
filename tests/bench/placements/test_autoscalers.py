"""The models of the autoscalers, and the rows that compare Bayplan with them."""

from bench.placements import autoscalers
from bench.placements.rows import consolidation as rows
from tests.descheduler.solver.consolidation.clusters import cluster, solve


def test_cluster_autoscaler_leaves_nodes_that_are_over_half_requested():
    assert autoscalers.cluster_autoscaler(cluster([3, 3], [3, 3], [3, 3]).problem) == (0, 0)
    assert autoscalers.cluster_autoscaler(cluster([3, 2], [3, 3], [3, 3]).problem) == (1, 2)


def test_karpenter_takes_any_node_whose_pods_fit_but_makes_no_room():
    assert autoscalers.karpenter(cluster([3, 3], [3, 3], [3, 3]).problem, "spreading") == (1, 2)
    assert autoscalers.karpenter(cluster([5], [4, 3], [7]).problem, "packing") == (1, 2)
    assert autoscalers.karpenter(cluster([6], [6], [6]).problem, "packing") == (0, 0)


def test_a_spreading_scheduler_makes_pods_move_twice():
    assert autoscalers.cluster_autoscaler(cluster([1], [2], [1, 1, 1, 3]).problem) == (2, 3)


def test_a_row_misses_its_target_if_karpenter_needs_no_more_moves(monkeypatch):
    monkeypatch.setattr(rows, "_solve", lambda problem, _: rows._Run(solve(problem), 1.0, 0.5, 2**27))
    consolidation = cluster([3, 3], [3, 3], [3, 3])

    row = rows._row(rows._State("three", lambda: consolidation, 1), consolidation)

    assert row.cells == ("three", "0 / 0", "1 / 2", "1 / 2", "1 / 2, 1 / 2", "1 / 2", "1", "0.5 s, 128 MiB")
    assert not row.met
