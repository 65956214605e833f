"""Repeated lists reuse a decoded object only while its UID and resource version stay the same."""

import pytest

from sources.kube.decode.fields import ListDecoder


def raw(value, **metadata):
    return {"metadata": {"name": "a", **metadata}, "value": value}


@pytest.fixture
def decode():
    return ListDecoder(lambda one: [one["value"]])


def test_an_object_is_decoded_once_and_forgotten_when_a_list_lacks_it(decode):
    items = [raw(1, uid="u", resourceVersion="1")]
    (first,), _ = decode(items)

    assert decode(items)[0][0] is first
    assert decode([]) == ([], [])
    assert decode(items)[0][0] is not first


@pytest.mark.parametrize(
    ("before", "after"),
    [
        ({"uid": "u", "resourceVersion": "1"}, {"uid": "u", "resourceVersion": "2"}),
        ({"uid": "u", "resourceVersion": "1"}, {"uid": "v", "resourceVersion": "1"}),
        ({"uid": "u", "resourceVersion": ""}, {"uid": "u", "resourceVersion": ""}),
        ({}, {}),
    ],
)
def test_an_object_that_may_have_changed_is_decoded_again(decode, before, after):
    decode([raw(1, **before)])

    assert decode([raw(2, **after)]) == ([[2]], [])


def test_malformed_objects_are_reported_by_every_list(decode):
    items = [{"metadata": {"name": "b", "uid": "u", "resourceVersion": "1"}}, None, raw(1)]

    for _ in range(2):
        values, errors = decode(items)

        assert values == [[1]]
        assert [str(error).partition(":")[0] for error in errors] == ["b", "an object without metadata"]
