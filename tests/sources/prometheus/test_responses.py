"""Decoding Prometheus responses; the fast path agrees with ordinary JSON decoding."""

import math
from typing import Any

import orjson
import pytest
from hypothesis import given
from hypothesis import strategies as st

from sources.prometheus.columns import decode_columns
from sources.prometheus.responses import Series, format_series_labels, matrix, vector


@pytest.mark.parametrize(
    ("raw", "fault"),
    [
        ({"value": [1, "many"]}, "holds {'value': [1, 'many']}, not numbers"),
        ({"value": [1]}, "holds {'value': [1]}, not numbers"),
        ({}, "holds {}, not numbers"),
        ({"histogram": [1, {}]}, "holds native histograms, not numbers"),
    ],
    ids=["text", "short", "nothing", "histogram"],
)
def test_series_without_numbers_says_so(raw: dict[str, Any], fault: str) -> None:
    (found,) = vector([{"metric": {"instance": "n1"}} | raw])

    assert (found.fault, found.values) == (fault, ())
    assert str(found) == '{instance="n1"}'


def test_range_series_without_numbers_says_so() -> None:
    (found,) = matrix([{"metric": {}, "histograms": []}])

    assert found.fault == "holds native histograms, not numbers"


@pytest.mark.parametrize("pairs", [[[1, "many"]], [[1]], [1], [[None, "1"]]], ids=["text", "short", "flat", "no time"])
def test_range_series_with_anything_but_numbers_shows_what_came(pairs: list[Any]) -> None:
    assert matrix([{"metric": {}, "values": pairs}])[0].fault == f"holds {{'values': {pairs}}}, not numbers"


@given(st.lists(st.floats(), max_size=5))
def test_every_number_prometheus_may_send_is_read_exactly(numbers: list[float]) -> None:
    written = [[float(at), _as_go_writes(number)] for at, number in enumerate(numbers)]

    (found,) = matrix([{"metric": {}, "values": written}])

    for value, number in zip(found.values, numbers, strict=True):
        assert value == number or (math.isnan(value) and math.isnan(number))


def _as_go_writes(number: float) -> str:
    if math.isnan(number):
        return "NaN"
    return ("+Inf" if number > 0 else "-Inf") if math.isinf(number) else repr(number)


def test_long_labels_are_cut_in_messages() -> None:
    assert len(format_series_labels({f"label{number}": "x" * 20 for number in range(20)})) < 170


LABELS = st.dictionaries(st.text(max_size=4), st.text(max_size=12) | st.just(',"values":[[1,"2"]]'), max_size=2)
NUMBERS = st.floats(width=32).map(lambda value: f"{value:g}".replace("nan", "NaN").replace("inf", "Inf")) | st.just(
    "+Inf"
)
ODD = st.one_of(st.none(), st.text(max_size=3), st.integers(0, 9), st.lists(st.integers(0, 9), max_size=3))
PAIRS = st.tuples(st.floats(0, 2e9), NUMBERS).map(list)
SERIES = st.fixed_dictionaries(
    {"metric": LABELS, "values": st.lists(PAIRS, max_size=5) | st.lists(PAIRS | ODD, max_size=3)},
    optional={"histograms": st.just([[1, {"count": "1"}]])},
)


def answer(*result: Any, **more: Any) -> dict[str, Any]:
    return {"status": "success", "data": {"resultType": "matrix", "result": list(result)}} | more


def plain(decoded: Any) -> list[tuple[Any, ...]]:
    """Return series with NaN as a text, as it is equal to nothing."""
    return _plain(matrix(decoded["data"]["result"]))


def in_columns(body: bytes) -> list[tuple[Any, ...]] | None:
    found = decode_columns(body, "matrix")
    return None if found is None else _plain(found)


def _plain(found) -> list[tuple[Any, ...]]:
    return [(one.labels, [*one.times], [*map(_comparable, one.values)], one.fault) for one in found]


def _comparable(value: float) -> float | str:
    return "NaN" if math.isnan(value) else value


@given(result=st.lists(SERIES, max_size=4))
def test_columns_hold_what_any_json_decoder_reads(result: list[Any]) -> None:
    body = orjson.dumps(answer(*result))

    assert in_columns(body) in (None, plain(orjson.loads(body)))


def test_an_ordinary_range_and_vector_are_read_into_columns() -> None:
    ranges = [{"metric": {"n": "0"}, "values": [[1.5, "0.25"], [2.5, "NaN"]]}, {"metric": {}, "values": [[1, "2e3"]]}]
    instants = {"data": {"result": [{"metric": {"n": "0"}, "value": [1.5, "-1"]}], "resultType": "vector"}}

    found = decode_columns(orjson.dumps(answer(*ranges)), "matrix")

    assert (len(found), found.columns.counts.tolist(), found.columns.times.tolist()) == (2, [2, 1], [1.5, 2.5, 1])
    assert _plain(found) == [({"n": "0"}, [1.5, 2.5], [0.25, "NaN"], None), ({}, [1], [2000], None)]
    assert decode_columns(orjson.dumps(instants), "vector") == vector(instants["data"]["result"])


def labels_read(count: int, value: str = "1", name: str = "n"):
    series = ({"metric": {name: str(at)}, "values": [[1, value]]} for at in range(count))
    return decode_columns(orjson.dumps(answer(*series)), "matrix").columns.labels


def test_responses_with_the_same_series_share_their_labels() -> None:
    assert labels_read(3, "1") is labels_read(3, "2")
    assert labels_read(2, name="other") == [{"other": "0"}, {"other": "1"}]


@pytest.mark.slow
def test_the_labels_of_only_so_many_series_are_kept() -> None:
    first = labels_read(12_000)
    labels_read(12_001)

    assert labels_read(12_000) is not first
    assert labels_read(20_001) is not labels_read(20_001)


def test_a_quantile_beyond_its_last_bucket_is_read_into_columns() -> None:
    labels = {"le": "+Inf", "text": '"+Inf"]'}
    series = {"metric": labels, "values": [[1, "+Inf"], [2, "-Inf"]]}
    body = orjson.dumps(answer(series, warnings=['PromQL warning: bucket label "le" is missing']))

    assert in_columns(body) == [(labels, [1, 2], [math.inf, -math.inf], None)]


@pytest.mark.parametrize(
    "response",
    [
        answer(warnings=["a store did not answer"]),
        answer(isPartial=True),
        answer({"metric": {}, "values": [[1, "2"]], "histograms": []}),
        answer({"metric": {"n": 1}, "values": []}),
        {"data": {"resultType": "vector", "result": []}},
        {"data": {"resultType": "scalar", "result": [1, "2"]}},
    ],
    ids=["warning", "partial", "histogram", "label", "other type", "scalar"],
)
def test_a_response_with_anything_else_is_not_read_into_columns(response) -> None:
    assert decode_columns(orjson.dumps(response), "matrix") is None


def test_columns_are_dropped_when_the_list_may_have_changed() -> None:
    found = decode_columns(orjson.dumps(answer({"metric": {}, "values": [[1, "2"]]})), "matrix")

    found.append(Series({"n": "1"}))

    assert (found.columns, len(found)) == (None, 2)


@pytest.mark.parametrize(
    "values",
    [
        '[[1,"2"],[3]]',
        '[[1],[2,"3","4"]]',
        '[[1,"x"]]',
        '[["1","2"]]',
        '[[1,"1e999"]]',
        "[[[1],2]]",
    ],
)
def test_samples_of_another_build_are_left_to_the_ordinary_way(values: str) -> None:
    body = f'{{"data":{{"resultType":"matrix","result":[{{"metric":{{}},"values":{values}}}]}}}}'.encode()

    assert in_columns(body) in (None, plain(orjson.loads(body)))
