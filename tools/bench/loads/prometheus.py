"""A mock Prometheus with many series: `python -m bench.loads.prometheus --port P --plan FILE`.

FILE is JSON with each query's result: `{"series": {of: [labels, …]}, "queries": {promql: {"of": of, "values": […]}}}`.
Values are constant, and samples carry the requested timestamps. `/thinking` reports the time spent preparing
responses, so that a benchmark can subtract it from the client's time. The pods `served` have a latency histogram.
Any other query, such as a screen for rising load, has no series.
"""

import argparse
import re
import threading
import time
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from functools import lru_cache
from pathlib import Path
from typing import Any
from urllib.parse import parse_qsl

import orjson

from bench.loads.serving import Handler, serve
from policies.model.objectives import RANGES
from sources.signals.objectives.latency_queries import RANGE_LABEL, title_of
from sources.signals.promql.screening_queries import lighter_form
from sources.signals.queries import without_any_value

_HEAD = '{"status":"success","data":{"resultType":"%s","result":['
_AS_TIMESTAMP = re.compile(r"time\(\) - \(\n(.*)\n\)", re.DOTALL)
_PLACES = re.compile(r"count by \([^)]*\) \(count_over_time\(")
_HISTOGRAM = {"opentelemetry bounds": '"10"', "opentelemetry times": '"5"', "opentelemetry p99": '"0.1"'}
_POD_NAMES = re.compile(r'\bpod=~"([^"]*)"')
_NAMES = re.compile(r'"[-|a-z0-9]+"')
_NARROWED = re.compile(r'(?s)\(\n(?P<query>.*?\{(?P<matcher>\w+=~(?P<pattern>"[^"]*"),).*?)\n\)(?: or \(\n|$)')


class BusyTimer:
    """Seconds in which at least one answer was being prepared."""

    def __init__(self) -> None:
        self._lock = threading.Lock()
        self._open = 0
        self._since = 0.0
        self._total = 0.0

    @contextmanager
    def counted(self) -> Iterator[None]:
        """Count the time inside."""
        with self._lock:
            if not self._open:
                self._since = time.monotonic()
            self._open += 1
        try:
            yield
        finally:
            with self._lock:
                self._open -= 1
                if not self._open:
                    self._total += time.monotonic() - self._since

    @property
    def total(self) -> float:
        """Return the seconds so far."""
        with self._lock:
            return self._total


class Answers:
    """The series of each query, with their labels as JSON already."""

    def __init__(self, plan: dict[str, Any]) -> None:
        heads = {of: [orjson.dumps(labels).decode() for labels in series] for of, series in plan["series"].items()}
        self._queries: dict[str, list[tuple[str, str]]] = {
            query: list(zip(heads[given["of"]], (f'"{value:.6g}"' for value in given["values"]), strict=True))
            for query, given in plan["queries"].items()
        }
        self._queries |= {without_any_value(query, "pod"): found for query, found in self._queries.items()}
        self._queries |= {lighter_form(query): found for query, found in self._queries.items()}
        ranged = ({**labels, RANGE_LABEL: f"{RANGES[0]:g}"} for labels in plan["series"].get("served", ()))
        self._served = [orjson.dumps(labels).decode() for labels in ranged]
        self._placed = [(labels, '"1"') for labels in heads.get("placed", ())]
        self._selected = lru_cache(maxsize=256)(self._select)

    def vector(self, query: str, at: float) -> bytes:
        """Return one sample of each series."""
        rows = ",".join([f'{{"metric":{labels},"value":{samples}}}' for labels, samples in self._samples(query, [at])])
        return f"{_HEAD % 'vector'}{rows}]}}}}".encode()

    def matrix(self, query: str, times: Sequence[float]) -> bytes:
        """Return a sample of each series at each time."""
        rows = ",".join(
            [f'{{"metric":{labels},"values":[{samples}]}}' for labels, samples in self._samples(query, times)]
        )
        return f"{_HEAD % 'matrix'}{rows}]}}}}".encode()

    def _select(self, query: str) -> tuple[list[tuple[str, str]], bool]:
        """Return the series of a known query, narrowed or not, and whether it turns an age into a timestamp."""
        if (title := title_of(query)) is not None:
            return [*self._of_histogram(title, query)], title.endswith(" times")
        narrowed = _NARROWED.match(query)
        if narrowed:
            query = narrowed["query"].replace(narrowed["matcher"], "")
        age = _AS_TIMESTAMP.fullmatch(query)
        series = self._placed if _PLACES.match(query) else self._queries.get(age[1] if age else query, [])
        if narrowed:
            pattern = orjson.loads(narrowed["pattern"])
            if _NAMES.fullmatch(narrowed["pattern"]):  # thousands of alternatives are slow to match
                names = set(pattern.split("|"))
            else:
                texts = {text for one in series for text in one[0].split('"')}
                names = set(filter(re.compile(pattern).fullmatch, texts))
            series = [one for one in series if not names.isdisjoint(one[0].split('"'))]
        return series, age is not None

    def _of_histogram(self, title: str, query: str) -> Iterator[tuple[str, str]]:
        named = _POD_NAMES.search(query)
        pattern = re.compile(f'"pod":"{named[1] if named else ""}')
        if title == "pods names":
            name = '{"__name__":"http_server_request_duration_seconds_bucket",'
            return ((name + labels[1:], '"1"') for labels in self._served if pattern.search(labels))
        return ((one, _HISTOGRAM[title]) for one in self._served if title in _HISTOGRAM and pattern.search(one))

    def _samples(self, query: str, times: Sequence[float]) -> Iterator[tuple[str, str]]:
        series, age = self._selected(query)
        pieces = [f"[{at:.3f}," for at in times]
        for labels, value in series:
            values = [f'"{at - float(value[1:-1]):.3f}"' for at in times] if age else [value] * len(times)
            yield labels, ",".join([f"{piece}{one}]" for piece, one in zip(pieces, values, strict=True)])


class PrometheusHandler(Handler):
    """Answers instant and range queries."""

    answers: Answers
    thinking = BusyTimer()

    def respond(self) -> None:
        """Answer a query, or tell how long answers took."""
        if self.place == "/thinking":
            self.answer({"seconds": self.thinking.total})
            return
        with self.thinking.counted():
            body = self._result(self.query | dict(parse_qsl(self.body.decode())))
        self.answer(body)

    def _result(self, asked: dict[str, str]) -> bytes:
        if self.place.endswith("/query_range"):
            start, end, step = (float(asked[name]) for name in ("start", "end", "step"))
            times = [start + number * step for number in range(int((end - start) / step + 1e-6) + 1)]
            return self.answers.matrix(asked["query"], times)
        return self.answers.vector(asked.get("query", ""), float(asked.get("time") or time.time()))


def main() -> None:
    """Serve until ended."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--port", type=int, required=True)
    parser.add_argument("--plan", type=Path, required=True)
    given = parser.parse_args()
    PrometheusHandler.answers = Answers(orjson.loads(given.plan.read_bytes()))
    serve(PrometheusHandler, given.port)


if __name__ == "__main__":
    main()
