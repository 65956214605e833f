"""The presets: loadable, explained line by line, only observing, with queries that Prometheus understands."""

import re
from pathlib import Path
from typing import Any

import pytest
import yaml
from pydantic.alias_generators import to_snake

from bayplan.policy.command import load_preset, preset_names, preset_text
from policies.model.policy import Policy, adaptive_queries, rate_window, with_rate_windows
from policies.model.signals import Prometheus, Signals
from sources.signals.queries import CLUSTER_LABELS, duplicate_objects_query, recent_labels_query, selectors
from tests.policies.preset_queries import CASES, policy
from tests.promtool import run_promtool

WARNINGS = {
    "paper": [
        "buoyancy.descheduleAfter",
        "buoyancy.includeSlack",
        "eviction.limits",
        "eviction.minReadyReplicas",
        "plan.eviction.limits",
        "plan.eviction.minReadyReplicas",
    ],
    "recommended-v2": [],
}


def test_presets_are_the_documented_ones() -> None:
    assert list(preset_names()) == list(WARNINGS)


@pytest.mark.parametrize("name", WARNINGS)
def test_preset_loads_with_no_other_warnings_than_its_nature_demands(name: str) -> None:
    assert [warning.path for warning in load_preset(name).warnings] == WARNINGS[name]


@pytest.mark.parametrize("name", WARNINGS)
def test_preset_only_observes(name: str) -> None:
    assert not policy(name).acts


@pytest.mark.parametrize("name", WARNINGS)
def test_every_line_of_a_preset_is_explained(name: str) -> None:
    lines = preset_text(name).splitlines()
    bare = [
        line
        for before, line in zip(["", *lines], lines, strict=False)
        if re.match(r"\s*(- \{|\w+:)", line.lstrip("- ")) and "  # " not in line and not before.lstrip().startswith("#")
    ]

    assert bare == []


@pytest.mark.parametrize("name", WARNINGS)
def test_every_resource_has_ages_for_nodes_and_pods(name: str) -> None:
    resources = policy(name).signals.resources.values()

    assert all(resource.age and resource.pod_age for resource in resources)


def test_the_shipped_preset_differs_from_the_defaults_only_in_what_bayplan_may_do() -> None:
    powers: dict[str, Any] = {
        "scope": {"enrolment"},
        "signals": {"resources"},
        "objectives": {"namespaces"},
        "rules": True,
        "eviction": {
            "limits",
            "surge",
            "only_safe_moves",
            "like_rolling_update",
            "discard_empty_dirs",
            "placeholder_room",
        },
        "drains": {"enabled"},
        "plan": {"trigger": True, "relief": True, "eviction": {"limits", "victims_per_workload"}},
    }
    default = Policy(api_version="bayplan.dev/v1alpha1", kind="Policy")

    assert policy("recommended-v2").model_dump(exclude=powers) == default.model_dump(exclude=powers)


def test_only_the_shipped_preset_protects_services() -> None:
    assert [name for name in preset_names() if policy(name).protects_services] == ["recommended-v2"]


@pytest.mark.parametrize("resource", ["llc", "memory-bandwidth"])
def test_the_recipe_for_hardware_counters_measures_as_paper_does(resource: str) -> None:
    found = policy("hardware-counters")

    # Only the shipped preset tells heavy workloads from light ones.
    measured = found.signals.resources[resource].model_copy(update={"workload": None})
    assert measured == policy("paper").signals.resources[resource]


def test_paper_has_none_of_our_guards() -> None:
    eviction = policy("paper").eviction

    assert (eviction.only_if_node_below, eviction.fall_back, eviction.destination, eviction.net_gain) == (
        "off",
        "none",
        "off",
        "off",
    )
    assert (eviction.max_breached_share, eviction.max_unusable_nodes, eviction.consecutive) == (1, 1, 1)
    assert (eviction.limits, eviction.min_ready_replicas, eviction.min_pod_age) == ((), 0, 0)
    assert (eviction.cool_down.max, policy("paper").steering.avoid_source) == (0, 0)
    assert policy("paper").buoyancy.max_refused_nodes == 1


def test_unknown_preset_names_those_that_are() -> None:
    with pytest.raises(KeyError, match="no preset 'psi'; expected one of paper, recommended-v2"):
        preset_text("psi")


def queries(signals: Signals) -> dict[str, str]:
    """Return every query of a preset's resources as `<resource>.<field>`."""
    return {f"{name}.{query}": text for name in signals.resources for query, text in signals.queries(name).items()}


def selecting(name: str, selector: str | None) -> Signals:
    """Return the signals of a preset with a selector."""
    signals = policy(name).signals
    return signals.model_copy(update={"prometheus": Prometheus(selector=selector)})


@pytest.mark.parametrize("name", WARNINGS)
def test_a_selector_reaches_every_metric_of_every_query(name: str) -> None:
    for query in queries(selecting(name, 'cluster="prod-eu"')).values():
        assert (
            query.count('cluster="prod-eu"}')
            == len(re.findall(r"(node|container|machine)_\w+_(total|bytes)", query))
            > 0
        )


@pytest.mark.promtool
@pytest.mark.parametrize("selector", [None, 'cluster="prod-eu"'])
@pytest.mark.parametrize("name", WARNINGS)
def test_prometheus_can_parse_every_query(name: str, selector: str | None, tmp_path: Path) -> None:
    found = queries(selecting(name, selector))
    rules = [{"record": f"check:q{index}", "expr": text} for index, text in enumerate(found.values())]
    (tmp_path / "rules.yaml").write_text(yaml.safe_dump({"groups": [{"name": "queries", "rules": rules}]}))

    assert run_promtool("check", "rules", "rules.yaml", folder=tmp_path) == ""


@pytest.mark.promtool
def test_a_query_that_prometheus_cannot_parse_is_found(tmp_path: Path) -> None:
    rules = [{"record": "check:q", "expr": "sum by (instance (up)"}]
    (tmp_path / "rules.yaml").write_text(yaml.safe_dump({"groups": [{"name": "queries", "rules": rules}]}))

    assert "could not parse expression" in run_promtool("check", "rules", "rules.yaml", folder=tmp_path)


@pytest.mark.promtool
@pytest.mark.parametrize("case", CASES, ids=[case["name"] for case in CASES])
def test_query_makes_of_raw_series_what_it_should(case: dict[str, Any], tmp_path: Path) -> None:
    preset, resource, field = case["query"]
    every = case.get("every", 15)
    whole = policy(preset).model_copy(update={"signals": selecting(preset, case.get("selector"))})
    signals = with_rate_windows(whole, dict.fromkeys(adaptive_queries(whole), rate_window(every))).signals
    query = queries(signals)[f"{resource}.{to_snake(field)}"]
    if "labels" in case:
        query = recent_labels_query(query, case["labels"], window=60)
    if "apart" in case:
        query = duplicate_objects_query(selectors(query)[0], case["apart"], by=CLUSTER_LABELS)
    expected = [{"labels": labels, "value": value} for labels, value in case["expect"].items()]
    test = {
        "evaluation_interval": "15s",
        "tests": [
            {
                "interval": f"{every}s",
                "input_series": [{"series": name, "values": values} for name, values in case["series"].items()],
                "promql_expr_test": [
                    {"expr": f"round({query}, 0.001)", "eval_time": case["at"], "exp_samples": expected}
                ],
            }
        ],
    }
    (tmp_path / "test.yaml").write_text(yaml.safe_dump(test))

    assert run_promtool("test", "rules", "test.yaml", folder=tmp_path) == ""
