"""Selectors of list requests."""

import pytest

from simulator.kube.objects import Failure, parse_path
from simulator.kube.store import parse_fields, parse_labels

PODS = parse_path("/api/v1/pods").kind
LABELS = {"app": "web", "tier": "front"}


@pytest.mark.parametrize(
    ("text", "matches"),
    [
        ("", True),
        ("app=web", True),
        ("app==web,tier=front", True),
        ("app!=web", False),
        ("gone!=web", True),
        ("app in (web, api)", True),
        ("app notin (web,api)", False),
        ("app", True),
        ("!app", False),
        ("!gone,app in (web)", True),
    ],
)
def test_label_selector(text: str, *, matches: bool) -> None:
    assert parse_labels(text).matches(LABELS) is matches


@pytest.mark.parametrize(
    ("text", "matches"),
    [("spec.nodeName=n1", True), ("spec.nodeName!=n1", False), ("status.phase=", True), ("metadata.name=a", True)],
)
def test_field_selector(text: str, *, matches: bool) -> None:
    raw = {"metadata": {"name": "a"}, "spec": {"nodeName": "n1"}}

    assert parse_fields(text, PODS)(raw) is matches


def test_field_that_the_kind_does_not_support_is_named() -> None:
    with pytest.raises(
        Failure, match=r"field label not supported: 'spec.color=red'; supported for pods: metadata.name"
    ):
        parse_fields("spec.color=red", PODS)
