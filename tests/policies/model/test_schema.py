"""The descriptions and the schema are complete, and agree with the models."""

from collections.abc import Iterator

import pytest
import yaml

from policies.model.fields import Section
from policies.model.loading import field_at, fields_by_yaml_key, section_at
from policies.model.policy import Policy
from policies.model.schema import default_text, json_schema


def sections(kind: type[Section]) -> Iterator[type[Section]]:
    """Return every kind of section below one, by its subclasses."""
    yield kind
    for below in kind.__subclasses__():
        yield from sections(below)


# Scenarios are made of sections too, and another test may have imported them.
ALL = [kind for kind in sections(Section) if kind is not Section and kind.__module__.startswith("policies.")]


@pytest.mark.parametrize("kind", ALL, ids=lambda kind: kind.__name__)
def test_every_field_says_what_it_means_and_leaves_its_value_to_the_table(kind: type[Section]) -> None:
    for key, field in fields_by_yaml_key(kind).items():
        text = field.description or ""
        assert text.endswith("."), f"{kind.__name__}.{key} lacks a description"
        assert "Default" not in text, f"{kind.__name__}.{key} names a default, which a preset may change"


def test_schema_knows_every_key_and_refuses_others() -> None:
    schema = json_schema()

    for kind in ALL:
        part = schema if kind is Policy else schema["$defs"][kind.__name__]
        assert set(part["properties"]) - {"preset"} == set(fields_by_yaml_key(kind))
        assert part["additionalProperties"] is False


def test_defaults_in_the_schema_are_written_as_an_operator_would() -> None:
    schema = json_schema()["$defs"]

    assert schema["Signals"]["properties"]["step"]["default"] == "15s"
    assert schema["Signals"]["properties"]["minCoverage"]["default"] == "80%"
    assert "default" not in schema["Slo"]["properties"]["atMost"]
    assert "default" not in schema["Slo"]["properties"]["name"]


@pytest.mark.parametrize("value", [True, 2, 0.5, "10m", [{"a": 1}, "b"], {"a": [False]}])
def test_written_default_reads_back(value: object) -> None:
    assert yaml.safe_load(default_text(value)) == value


def test_places_lead_to_sections_and_fields() -> None:
    slo = section_at(("slos", 3))

    assert slo is not None
    assert slo.__name__ == "Slo"
    assert section_at(("slos", "x")) is None
    assert section_at(("signals", "resources", "cpu", "node", "deeper")) is None
    assert (
        field_at(("signals", "resources", "cpu", "node"))
        is fields_by_yaml_key(section_at(("signals", "resources", "x")) or Section)["node"]
    )
    assert field_at(()) is None
    assert field_at(("zzz", "y")) is None
