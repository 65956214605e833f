"""Numbers in messages are rounded and in the user's units."""

import math

import pytest

from policies.values.formatting import (
    format_count,
    format_duration,
    format_number,
    format_quantity,
    format_share,
    format_slack,
)


@pytest.mark.parametrize(
    ("function", "arguments", "text"),
    [
        (format_number, [1000.0], "1,000"),
        (format_number, [0.064512], "0.0645"),
        (format_number, [99.99], "100"),
        (format_number, [-0.0], "0"),
        (format_number, [math.inf], "inf"),
        (format_share, [1.0812], "108%"),
        (format_share, [0.004], "0.4%"),
        (format_share, [-0.00001], "0%"),
        (format_slack, [-0.35], "35% worse than its objective"),
        (format_slack, [0.0], "at its objective"),
        (format_slack, [0.2], "20% better than its objective"),
        (format_duration, [0], "0 s"),
        (format_duration, [0.25], "250 ms"),
        (format_duration, [90.2], "90 s"),
        (format_duration, [180], "3 min"),
        (format_duration, [3600], "1 h"),
        (format_duration, [9000], "2.5 h"),
        (format_duration, [7 * 86400], "7 d"),
        (format_quantity, ["cpu", 250], "250m"),
        (format_quantity, ["cpu", 2000], "2"),
        (format_quantity, ["memory", 3 * 2**29], "1.5Gi"),
        (format_quantity, ["memory", 1000 * 2**20], "1000Mi"),
        (format_quantity, ["memory", 512], "512"),
        (format_quantity, ["nvidia.com/gpu", 2048], "2048"),
        (format_count, [1, "pod"], "1 pod"),
        (format_count, [0, "pod"], "0 pods"),
    ],
)
def test_a_number_is_rounded_and_has_its_unit(function, arguments, text):
    assert function(*arguments) == text
