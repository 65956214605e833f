"""Matchers that Prometheus answers quickly."""

import json
import re
from itertools import combinations, product

import pytest

from sources.signals.promql.matchers import between, one_of, with_cheap_matchers

VALUES = sorted("".join(one) for length in range(3) for one in product("-.]a", repeat=length))


def test_a_range_matches_exactly_the_values_between_its_bounds():
    values = [*VALUES, "0", "aaa", "a0", "z", "é", ".é"]

    for low, high in combinations([*VALUES, None], 2):
        matched = filter(re.compile(json.loads(between(low, high))).fullmatch, values)
        assert [*matched] == [one for one in values if low <= one and (high is None or one < high)]


def test_values_are_escaped_as_the_index_needs_it():
    assert json.loads(one_of(["[::1]:80", "a-b.c"])) == r"\[::1\]:80|a-b\.c"


@pytest.mark.parametrize(
    "query",
    [
        'absent(container_last_seen{pod!=""})',
        'rate(container_cpu_usage_seconds_total{pod!=""}[1m] offset 1m)',
        'rate(http_requests_total{pod!=""}[1m])',
        'up # rate(container_cpu_usage_seconds_total{pod!=""}[1m])',
    ],
)
def test_other_forms_than_those_of_the_presets_are_left_alone(query):
    assert with_cheap_matchers(query, namespaced=True) == query
