"""The rescheduling benchmark's measure, check and bound, on a cluster small enough to work out by hand."""

import pytest

from bench.placements import datasets, numa
from bench.placements.lab import Lab
from bench.placements.numa import NumaCluster, VirtualMachine
from bench.placements.numa_bound import most_places
from bench.placements.rows import limits

CAPACITY = {(host, side): (20, 100) for host in "ab" for side in (0, 1)}
BEFORE = NumaCluster(CAPACITY, {host: VirtualMachine(8, 10, ((host, 0), (host, 1))) for host in "ab"})


def test_machine_on_two_numa_nodes_moves_in_one_migration():
    after = limits._reschedule(BEFORE, 1).after

    assert (BEFORE.places, after.places, numa.migrations(BEFORE, after)) == (0, 2, 1)
    assert after.fragment_rate == pytest.approx(16 / 48)
    assert most_places(BEFORE, [0, 1, 2]) == [0, 2, 2]


@pytest.mark.parametrize(
    ("machine", "fault"),
    [
        (VirtualMachine(8, 10, (("a", 0), ("b", 1))), "a is split over two hosts"),
        (VirtualMachine(8, 10, (("a", 0), ("a", 0))), "a is lost or resized"),
        (VirtualMachine(8, 95, (("b", 0), ("b", 1))), "NUMA node ('b', 0) is overfilled"),
        (VirtualMachine(8, 10, (("b", 0), ("b", 1))), "expected at most 0 migrations, got 1"),
    ],
)
def test_broken_rule_is_reported(machine, fault):
    assert fault in numa.faults(BEFORE, NumaCluster(CAPACITY, BEFORE.machines | {"a": machine}), limit=0)


def test_rows_are_skipped_without_their_data(monkeypatch, tmp_path):
    monkeypatch.setenv(datasets.VARIABLE, str(tmp_path))
    lab = Lab()

    assert (list(limits.measure(lab)), len(lab.skipped)) == ([], 2)
