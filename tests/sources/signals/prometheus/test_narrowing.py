"""A matcher goes into a query's selectors only where that cannot change the values."""

import pytest

from bayplan.policy.command import load_preset
from sources.signals.prometheus.narrowing import narrow
from sources.signals.queries import all_queries


def test_selectors_are_narrowed_by_the_labels_that_reach_the_result():
    found = narrow('max by (pod) (rate(a{b="c"}[1m]) / sum without (le) (d))', ("pod", "pod_name"), "x")
    assert found == '(\nmax by (pod) (rate(a{pod=~"x",b="c"}[1m]) / sum without (le) (d{pod=~"x"}))\n)'


@pytest.mark.parametrize(
    "query",
    [
        "a / scalar(b)",
        "a * on (id) group_left (pod) b",
        "sum by (pod) (a) or sum by (job) (b)",
        "sum without (pod) (a)",
        "topk(3, a)",
        "a / median(a)",
        "sum # all pods\n(a)",
        'label_replace(a, "pod", "$1", "name", "(.*)")',
        'label_join(a, "pod", "-", "b", "c")',
        "a / sum(b)",
        "sum by (pod) (sum by (job) (a))",
        "quantile by (pod) (scalar(b), a)",
        "absent_over_time(a[1m])",
        "a default 0",
        "rate(a)",
        'a{b="c" or d="e"}',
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


@pytest.mark.parametrize(
    "query",
    [
        "SUM(a{%s}) BY (pod)",
        'sum by (pod, "k8s.pod.uid") ({%s"cpu.time","k8s.container"="main"})',
        r"""rate(a{%sb=~"\\d+\\.",c='"'}[1m500ms] offset -1m)""",
        "max_over_time(a{%s}[5m:]) # topk(1, b)",
        'label_replace(a{%s}, "workload", "$1", "pod", "(.+)-.*")',
    ],
)
def test_a_narrowed_query_keeps_its_own_spelling(query):
    matcher = 'pod=~"x"' + ("" if "%s}" in query else ",")
    assert narrow(query % "", ("pod",), "x").replace(",}", "}") == f"(\n{query % matcher}\n)"


def test_the_default_presets_node_and_pod_queries_are_narrowed_in_their_selectors():
    policy = load_preset("recommended-v2").policy
    for name, query in all_queries(policy).items():
        labels = policy.signals.pod_label if ".pod" in name else policy.signals.node_label
        assert name.endswith((".workload", ".history")) or "bayplan_keep" not in narrow(query, labels, "x"), name
