"""A matcher goes into a query's selectors only where that cannot change the values."""

import pytest

from sources.signals.narrowing import narrow


def test_selectors_are_narrowed_by_the_labels_that_reach_the_result():
    found = narrow('max by (pod) (rate(a{b="c"}[1m]) / sum without (le) (d))', ("pod", "pod_name"), "x")
    assert found == '(\nmax by (pod) (rate(a{pod=~"x",b="c"}[1m]) / sum without (le) (d{pod=~"x"}))\n)'


@pytest.mark.parametrize(
    "query",
    [
        "a / scalar(b)",
        "a * on (id) group_left (pod) b",
        "sum(a) by (pod)",
        "sum by (pod) (a) or sum by (job) (b)",
        "sum without (pod) (a)",
        "topk(3, a)",
        "a / median(a)",
        "sum # all pods\n(a)",
        'label_replace(a, "pod", "$1", "name", "(.*)")',
    ],
)
def test_other_queries_are_evaluated_whole_and_filtered(query):
    assert narrow(query, ("pod",), "x").startswith(f"label_replace(\n{query}\n")


@pytest.mark.parametrize(
    ("query", "whole"),
    [
        ("sum by (pod) (a) or b", True),
        ('sum by (pod) (a{c="("}) or rate(b{c="d"}[1m])', True),
        ("sum without (cpu) (b) or sum by (pod) (a)", True),
        ('2 * sum by (pod) (a{c=")"} or b) or sum by (pod) (d)', False),
        ("sum by (pod, pod_name) (a) or b", False),
    ],
)
def test_series_outside_an_aggregation_may_be_named_by_a_label_that_it_drops(query, whole):
    assert (query in narrow(query, ("pod", "pod_name"), "x")) == whole
