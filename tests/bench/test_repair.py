"""The layout of the head-to-head has exactly the stated faults, and its judges count what they say."""

from dataclasses import fields

import pytest

from bench import pages
from bench.population import ClusterSize
from bench.repair import cluster, report
from bench.repair.layout import Constraint, Workload, draw_layout, moves_needed
from bench.rows import rules
from controlplane.observer import ObservedEvent
from policies.feasibility.violations.listing import list_violations


def test_one_pod_in_twenty_is_misplaced():
    workloads = draw_layout(40, seed=1)

    assert sum(len(one.nodes) for one in workloads) == 400
    assert sum(moves_needed(one, one.nodes) for one in workloads) == 20


@pytest.mark.parametrize(
    ("constraint", "nodes", "moves"),
    [
        (Constraint.NONE, [0, 1, 1], 1),
        (Constraint.SSD, [1, 2], 1),
        (Constraint.APART, [1, 1, 1, 2], 2),
        (Constraint.ZONES, [1, 1, 4, 4, 2, 3], 2),
        (Constraint.ZONES_AND_NODES, [1, 1, 2, 5, 3, 6], 1),
    ],
)
def test_the_fewest_moves_are_counted(constraint, nodes, moves):
    assert moves_needed(Workload("web", constraint, nodes), nodes) == moves


def test_only_the_time_without_any_ready_pod_counts():
    def seen(at, name, *, ready=True, **metadata):
        status = {"conditions": [{"type": "Ready", "status": str(ready)}]}
        return ObservedEvent(
            at, "MODIFIED", {"metadata": {"name": name, "labels": {"app": name[0]}, **metadata}, "status": status}
        )

    changes = [seen(0, "a1"), seen(0, "b1"), seen(0, "b2"), seen(10, "a1", deletionTimestamp="")]
    changes += [
        seen(10, "b1", deletionTimestamp=""),
        seen(11, "a2", ready=False),
        seen(16, "a2"),
        seen(20, "b2", ready=False),
    ]

    assert cluster.seconds_without_ready_pod(changes, until=23) == 6 + 3


def test_the_comparison_has_a_place_for_the_table():
    page = report.PAGE.read_text()
    labels = report.Repair(**{field.name: 1 for field in fields(report.Repair)}).cells()

    assert [label for label in labels if f"| {label} |" not in page] == []
    assert "| pods fixed |" not in pages.fill(page, {"repair": ""})


def test_the_cluster_for_all_rules_has_misplaced_pods_and_a_valid_policy():
    snapshot = rules.snapshot(ClusterSize(nodes=20, pods=200, workloads=20))

    assert {one.constraint for one in list_violations(snapshot)} >= {"taint", "anti-affinity", "node affinity"}
    assert rules.seconds_to_decide(snapshot) >= 0
