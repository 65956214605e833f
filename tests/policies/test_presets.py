"""The presets: loadable, explained line by line, in observe mode, with queries that Prometheus understands."""

import re
from pathlib import Path
from typing import Any

import pytest
import yaml
from pydantic.alias_generators import to_snake

from bayplan.policy.command import load_preset, preset_names, preset_text
from policies.model.loading import content_hash
from policies.model.policy import Policy, adaptive_queries, rate_window, with_rate_windows
from policies.model.presets import builds_on
from policies.model.signals import Prometheus, Signals
from sources.signals.queries import CLUSTER_LABELS, duplicate_objects_query, recent_labels_query, selectors
from tests.policies.preset_queries import CASES, policy
from tests.promtool import run_promtool

WARNINGS = {
    "cadvisor-resctrl-perf": [],
    "cautious": [],
    "kubelet-psi": [],
    "metrics-server": ["buoyancy.descheduleAfter"],
    "paper": [
        "buoyancy.descheduleAfter",
        "buoyancy.includeSlack",
        "eviction.limits",
        "eviction.minReadyReplicas",
        "plan.trigger",
        "plan.eviction.limits",
        "plan.eviction.minReadyReplicas",
    ],
    "recommended": [],
    "recommended-v2": [],
    "standalone": [],
}
# The hashes of the released presets without their queries. Users who name a preset get each change with an upgrade.
RELEASED = {
    "cadvisor-resctrl-perf": "92e20ee178c9",
    "cautious": "a46a03964576",
    "kubelet-psi": "44c37f87cef9",
    "metrics-server": "f293258a876e",
    "paper": "fa639ab2b927",
}


def test_presets_are_the_documented_ones() -> None:
    assert list(preset_names()) == list(WARNINGS)


@pytest.mark.parametrize("name", WARNINGS)
def test_preset_loads_with_no_other_warnings_than_its_nature_demands(name: str) -> None:
    assert [warning.path for warning in load_preset(name).warnings] == WARNINGS[name]


@pytest.mark.parametrize("name", RELEASED)
def test_released_preset_changes_in_its_queries_only(name: str) -> None:
    preset = policy(name)
    resources = {
        key: one.model_copy(update=dict.fromkeys(one.queries(), "q")) for key, one in preset.signals.resources.items()
    }
    slos = tuple(one.model_copy(update={"indicator": "q", "age": "q"}) for one in preset.slos)
    signals = preset.signals.model_copy(update={"resources": resources})

    found = content_hash(preset.model_copy(update={"signals": signals, "slos": slos}))

    assert found == RELEASED[name], "a new power needs a new preset; change this hash only for a correction"


@pytest.mark.parametrize("name", WARNINGS)
def test_preset_only_observes(name: str) -> None:
    assert policy(name).eviction.mode == "observe"


@pytest.mark.parametrize("name", WARNINGS)
def test_every_line_of_a_preset_is_explained(name: str) -> None:
    lines = preset_text(name).splitlines()
    bare = [
        line
        for before, line in zip(["", *lines], lines, strict=False)
        if re.match(r"\s*(- \{|\w+:)", line.lstrip("- ")) and "  # " not in line and not before.lstrip().startswith("#")
    ]

    assert bare == []


@pytest.mark.parametrize(("name", "like"), [("paper", "cadvisor-resctrl-perf"), ("cautious", "kubelet-psi")])
def test_presets_of_one_kind_measure_alike(name: str, like: str) -> None:
    assert policy(name).signals == policy(like).signals


@pytest.mark.parametrize("name", ["kubelet-psi", "cadvisor-resctrl-perf"])
def test_presets_to_begin_with_spell_out_the_defaults(name: str) -> None:
    default = Policy(api_version="bayplan.dev/v1alpha1", kind="Policy")

    assert policy(name).model_dump(exclude={"signals"}) == default.model_dump(exclude={"signals"})


@pytest.mark.parametrize("name", ["kubelet-psi", "cadvisor-resctrl-perf"])
def test_every_resource_has_ages_for_nodes_and_pods(name: str) -> None:
    resources = policy(name).signals.resources.values()

    assert all(resource.age and resource.pod_age for resource in resources)


def test_recommended_is_kubelet_psi_with_the_settings_for_ordinary_workloads() -> None:
    added = {
        "scope": {"enrolment"},
        "signals": {"resources": {"cpu": {"history"}, "memory": True}, "count_unmeasurable_nodes": True},
        "rules": True,
        "steering": {"reserve_destination"},
        "eviction": {"limits", "surge", "stateful_sets_for_load", "move_cost", "rest_after", "discard_empty_dirs"}
        | {"placeholder_room"},
    }

    assert policy("recommended").model_dump(exclude=added) == policy("kubelet-psi").model_dump(exclude=added)


def test_recommended_v2_is_recommended_with_objectives() -> None:
    added = {"objectives": True, "signals": {"calm_step"}, "steering": {"sample_nodes"}}
    added |= {"drains": {"enabled"}, "plan": True, "rules": {"objectives", "evenOut"}}
    added |= {"eviction": {"like_rolling_update"}, "adapt_to_single_runs": True}

    assert policy("recommended-v2").model_dump(exclude=added) == policy("recommended").model_dump(exclude=added)
    assert [name for name in preset_names() if policy(name).protects_services] == ["recommended-v2"]


def test_a_preset_builds_on_itself_and_on_the_one_that_it_names() -> None:
    found = [name for name in (None, *preset_names()) if builds_on(name, "recommended")]

    assert found == ["recommended", "recommended-v2"]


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


def test_metrics_server_counts_use_of_85_percent_as_full_and_names_the_deployment() -> None:
    resources = policy("metrics-server").signals.resources

    assert {name: resource.full for name, resource in resources.items()} == {"cpu": 0.85, "memory": 0.85}
    assert "descheduler-deployment" in preset_text("metrics-server")


def test_unknown_preset_names_those_that_are() -> None:
    with pytest.raises(KeyError, match="no preset 'psi'; expected one of cadvisor-resctrl-perf, cautious"):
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
