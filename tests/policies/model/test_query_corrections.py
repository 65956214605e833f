"""Saved copies of a preset ask the corrected queries, and other queries stay as they are."""

import pytest
import yaml

from policies.model.loading import load, load_preset
from policies.model.presets import preset_names
from policies.model.queries import expand
from policies.model.query_corrections import apply_corrections, revert_corrections
from tests.stored.running import INPUTS


@pytest.fixture(scope="module")
def saved():
    """The signals of a policy that the first release installed."""
    objects = yaml.load_all((INPUTS / "base-layout.yaml").read_text(), yaml.CSafeLoader)
    (text,) = (one["data"]["policy.yaml"] for one in objects if "policy.yaml" in one.get("data", ()))
    return load(text, file="policy.yaml").policy.signals


def written_queries(signals):
    return [query for resource in signals.resources.values() for query in resource.queries().values()]


@pytest.mark.parametrize("resource", ["cpu", "io"])
def test_saved_copy_measures_nodes_as_the_preset_does(saved, resource):
    preset = load_preset("recommended-v2").policy.signals

    assert saved.resources[resource].node != preset.resources[resource].node
    for field in ("node", "pressure"):
        assert saved.queries(resource).get(field) == preset.queries(resource).get(field)


@pytest.mark.parametrize("selector", ["", r"""cluster=~"(a|b){2}\\.[x]",team='}'"""])
def test_reverting_gives_what_the_release_asked(saved, selector):
    texts = {"selector": selector, "rateWindow": "4m"}

    for query in written_queries(saved):
        assert revert_corrections(expand(apply_corrections(query), texts)) == expand(query, texts)


@pytest.mark.parametrize(
    "query",
    [
        '1 - avg by (node, instance) (sum without (mode) (rate(node_cpu_seconds_total{mode=~"idle|iowait"}[1m])))',
        "max by (node, instance) (rate(node_pressure_io_waiting_seconds_total[1m]))",
    ],
)
def test_spelling_without_placeholders_is_corrected_too(query):
    assert "deriv(" in apply_corrections(query)
    assert revert_corrections(apply_corrections(query)) == query


@pytest.mark.parametrize("preset", preset_names())
def test_presets_need_no_correction(preset):
    queries = written_queries(load_preset(preset).policy.signals)

    assert [*map(apply_corrections, queries)] == queries


@pytest.mark.parametrize(
    "query",
    [
        "max by (instance) (rate(node_pressure_io_waiting_seconds_total[1m]))",
        "max by (node, instance) (rate(node_pressure_io_waiting_seconds_total{a='b'}[1m]) + rate(other{a='b'}[1m]))",
        "max by (node, instance) (rate(node_pressure_io_waiting_seconds_total[1m] offset 1m))",
    ],
)
def test_own_query_is_asked_as_written(query):
    assert apply_corrections(query) == query
