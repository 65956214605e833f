"""Which moments of an objective are read under `signals.calmStep`."""

import numpy as np
import pytest

from policies.objectives.latency_objectives import find_objectives
from simulator.prometheus import SequentialQueries
from sources.prometheus.responses import SourceUnreachable
from sources.signals.objectives.latency import LatencyReader
from sources.signals.objectives.latency_pacing import PacedObjectiveReader
from sources.signals.objectives.latency_readings import AGE, VALUE
from tests.builders import NOW
from tests.latency_objectives import LINE, ConstantIstio, annotated, policy_with


@pytest.fixture
def source():
    return ConstantIstio({"web": 100})


@pytest.fixture
def read(source):
    policy = policy_with()
    reader = PacedObjectiveReader(LatencyReader(policy, source, SequentialQueries()), policy.signals)

    def at(seconds, line=LINE, *, columns=8, **changes):
        """Return the pod's cells, and the steps of each query for a percentile."""
        source.asked.clear()
        workload_objectives = find_objectives(annotated({"web": line}, **changes), policy)
        cells = reader.read(workload_objectives, NOW + seconds - 15.0 * np.arange(columns)[::-1])["default/web"].cells
        return None if cells is None else cells[0], [steps for title, _, steps in source.asked if " p" in title]

    return at


def test_an_objective_that_is_met_is_read_once_a_minute(read):
    found = [read(at) for at in range(0, 75, 15)]

    assert [steps for _, steps in found] == [[2], [], [], [], [2]]
    assert [cells[-1, AGE] for cells, _ in found] == [0, 15, 30, 45, 0]


def test_a_miss_is_found_with_its_past_and_then_each_moment_is_read_once(read, source):
    read(0)
    source.latencies["web"] = 400
    assert [read(at)[1] for at in (60, 75)] == [[2, 8], [1]]
    source.latencies["web"] = 100

    cells, steps = read(105)

    assert (cells[:, VALUE].tolist(), steps) == ([0.4] * 6 + [0.1] * 2, [2])
    assert [read(at)[1] for at in (180, 195, 240, 255)] == [[5], [1], [2], []]


def test_no_miss_outlasts_a_failed_query(read, source):
    source.latencies["web"] = 400
    read(0)
    source.error = SourceUnreachable("down")
    assert read(15)[0] is None
    source.error = None

    assert read(30)[0][:, VALUE].tolist() == [0.4] * 8


def test_a_changed_objective_is_read_at_once(read):
    read(0)

    assert read(15, "p99 <= 50ms")[1] == [2, 8]


def test_a_new_pod_of_the_same_name_inherits_no_value(read):
    read(0)

    assert np.isnan(read(15, uid="new")[0]).all()


def test_a_gap_in_a_miss_is_read_again_when_the_samples_have_come(read, source):
    source.latencies["web"] = 400
    read(0)
    source.latencies["web"] = np.nan
    read(15)
    source.latencies["web"] = 400

    assert read(30)[0][:, VALUE].tolist() == [0.4] * 8


def test_no_miss_is_kept_for_moments_whose_samples_were_late(read, source):
    source.latencies["web"], source.late = 400, 45
    read(0)
    source.latencies["web"], source.late = 100, 0

    assert read(15)[0][:, VALUE].tolist() == [0.4] * 4 + [0.1] * 4


@pytest.mark.parametrize("columns", [1, 5, 12])
def test_a_met_objective_fits_a_history_of_another_length(read, columns):
    read(0, columns=4)

    cells, _ = read(15, columns=columns)

    assert (len(cells), cells[-1, VALUE]) == (columns, 0.1)


def test_a_miss_is_continued_while_the_history_grows(read, source):
    source.latencies["web"] = 400
    read(0, columns=4)

    cells, steps = read(15, columns=5)

    assert (cells[:, VALUE].tolist(), steps) == ([0.4] * 5, [1])


def test_a_miss_is_read_again_if_the_history_begins_earlier(read, source):
    source.latencies["web"] = 400
    read(0, columns=4)

    assert read(15, columns=8)[0][:, VALUE].tolist() == [0.4] * 8
