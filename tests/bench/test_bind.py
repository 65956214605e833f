"""The rows `bind` and `tuning` compare like with like, and report a miss as one."""

import pytest

from bench import results
from bench.rows.bind import COMPARISONS


@pytest.mark.parametrize("comparison", COMPARISONS, ids=lambda one: f"{one.measured.label}, {one.reference.label}")
def test_the_two_sides_differ_in_the_extender_or_in_one_setting(comparison):
    sides = comparison.measured, comparison.reference
    measured, reference = (side.configuration(f"http://{side.extender}") for side in sides)

    (differing,) = (key for key in measured | reference if measured.get(key) != reference.get(key))

    assert differing == "extenders" or comparison.row == "tuning"


@pytest.mark.parametrize(("at", "cells"), [(0, "1.05 | **no**"), (2, "1.05 | ")])
def test_the_median_round_is_judged_only_where_there_is_a_target(at, cells):
    comparison = COMPARISONS[at]

    result = comparison.result({comparison.measured: [210, 90, 150], comparison.reference: [200, 100, 100]})

    assert f"| {cells} |" in results.table([result])
