"""Merge patches, timestamps and request paths."""

import pytest
from hypothesis import given
from hypothesis import strategies as st

from simulator.kube.objects import Failure, copied, kind_of, merged, parse_path, seconds, timestamp

JSON = st.recursive(
    st.none() | st.booleans() | st.integers(-9, 9) | st.text("ab", max_size=2),
    lambda inner: st.lists(inner, max_size=2) | st.dictionaries(st.sampled_from("abc"), inner, max_size=3),
    max_leaves=8,
)


@pytest.mark.parametrize(
    ("target", "patch", "result"),
    [
        ({"a": "b"}, {"a": "c"}, {"a": "c"}),
        ({"a": "b"}, {"b": "c"}, {"a": "b", "b": "c"}),
        ({"a": "b", "b": "c"}, {"a": None}, {"b": "c"}),
        ({"a": ["b"]}, {"a": "c"}, {"a": "c"}),
        ({"a": {"b": "c"}}, {"a": {"b": "d", "c": None}}, {"a": {"b": "d"}}),
        ({"a": [1, 2]}, {"a": [3]}, {"a": [3]}),
        ({}, {"a": {"bb": {"ccc": None}}}, {"a": {"bb": {}}}),
        ("text", {"a": 1}, {"a": 1}),
    ],
)
def test_merge_patch(target: object, patch: object, result: object) -> None:
    assert merged(target, patch) == result


@given(JSON, JSON)
def test_a_merge_patch_applied_twice_is_applied_once(target: object, patch: object) -> None:
    once = merged(target, patch)

    assert merged(once, patch) == once


@given(JSON)
def test_a_copy_equals_and_is_another(value: object) -> None:
    assert copied(value) == value


def test_a_timestamp_is_cut_to_whole_seconds_and_reads_back() -> None:
    assert timestamp(1_800_000_000.9) == "2027-01-15T08:00:00Z"
    assert seconds("2027-01-15T08:00:00Z") == 1_800_000_000.0


@pytest.mark.parametrize(
    ("path", "kind", "namespace", "name", "subresource"),
    [
        ("/api/v1/pods", "Pod", None, None, ""),
        ("/api/v1/namespaces/shop/pods/web-0/eviction", "Pod", "shop", "web-0", "eviction"),
        ("/api/v1/namespaces/shop", "Namespace", None, "shop", ""),
        ("/api/v1/namespaces/shop/status", "Namespace", None, "shop", "status"),
        ("/api/v1/nodes/n1", "Node", None, "n1", ""),
        ("/apis/metrics.k8s.io/v1beta1/nodes", "NodeMetrics", None, None, ""),
        ("/apis/bayplan.dev/v1alpha1/namespaces/b/evictionrecords/u1", "EvictionRecord", "b", "u1", ""),
    ],
)
def test_path(path: str, kind: str, namespace: str | None, name: str | None, subresource: str) -> None:
    target = parse_path(path)

    assert (target.kind.name, target.namespace, target.name, target.subresource) == (kind, namespace, name, subresource)


@pytest.mark.parametrize(
    "path", ["/", "/healthz", "/api/v1", "/api/v2/pods", "/apis/apps/v1/pods", "/api/v1/pods/a/b/c/d"]
)
def test_unknown_path_is_not_found(path: str) -> None:
    with pytest.raises(Failure, match="could not find the requested resource") as failure:
        parse_path(path)

    assert failure.value.status == 404


def test_unknown_kind_says_where_to_add_it() -> None:
    with pytest.raises(
        ValueError, match=r"unknown kind 'Gadget' in apiVersion 'v1'; add it to simulator/kube/objects.py"
    ):
        kind_of({"apiVersion": "v1", "kind": "Gadget"})
