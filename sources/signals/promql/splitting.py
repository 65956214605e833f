"""Split a query over every CPU or pod into parts that are each quick, and join their answers.

A part is a range of a label's values, and the ranges leave no value out. What is known of the cluster only makes the
parts equally large: if it is outdated, the answer is still the same.
"""

import json
import math
import re
import threading
from collections import Counter, defaultdict
from collections.abc import Iterator, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from http import HTTPStatus
from itertools import chain, pairwise
from typing import Final

import numpy as np

from policies.model.signals import Signals
from sources.prometheus.columns import ColumnarSeries, Columns, labels_in
from sources.prometheus.responses import QueryError, QueryRefused, Series, SourceTimedOut
from sources.signals.promql.matchers import between, one_of
from sources.signals.queries import RunQuery, selectors, with_matcher

_PART: Final = 20_000  # series of node_exporter, or as much work; half a second of a slow core
_SMALLEST_PART: Final = _PART // 4  # after timeouts, as nodes may have many more CPUs or pods than assumed here
_MOST_PARTS: Final = 200
_OPEN_PARTS: Final = 3
_SPARE_SHARE: Final = 0.2  # of the parts; with more missing, the default `signals.minCoverage` stops all moves anyway
_CPUS: Final = 32
_PODS: Final = 30
_POD_ROW: Final = 1.5  # cAdvisor's series have more and longer labels
_SUBQUERY: Final = 4
_FURTHER_STEP: Final = 0.4  # of the first, which also has to find and open the series
_SAMPLED_NODES: Final = 50  # at most, and at most one in _PODS, so that the sample has a series a node
_KEPT_FOR: Final = 1800.0
_FIRST_CPU: Final = 'node_cpu_seconds_total{cpu="0",mode="idle",'
_NAMED_PODS: Final = re.compile(r'(?<=[{,])pod=~"((?:[-|a-z0-9]|\[\.\])++)"')
# The presets' way from a pod's name to its workload's, which is a prefix of it.
_BY_WORKLOAD: Final = re.compile(
    r'(?:sum|avg) by \(namespace, workload\) \(label_replace\(label_replace\((?P<pods>.*),\s*"workload", "\$1", "pod", '
    r'"\(\.\+\)"\), "workload", "\$1\$2", "pod",\s*"(?P<name>\(\.\+\?\)\(\?:-\[bcdf[^"]*)"\)\)',
    re.DOTALL,
)


class _FairSemaphore:
    """A plain one lets a thread take back the place it has just left, so a query in many parts would starve others."""

    def __init__(self, places: int) -> None:
        self._places = threading.Semaphore(places)
        self._next = threading.Lock()

    def __enter__(self) -> None:
        with self._next:
            self._places.acquire()

    def __exit__(self, *_: object) -> None:
        self._places.release()


class Splitter:
    """Runs queries in parts, of which only a few are open at a time: more would make each other time out."""

    def __init__(self, signals: Signals, ask_now: RunQuery) -> None:
        self._selector = signals.prometheus.selector or ""
        self._ask_now = ask_now
        self._pod_labels = (*signals.pod_label, "container_label_io_kubernetes_pod_name")
        labels = "|".join(map(re.escape, {"instance", *signals.node_label, *self._pod_labels}))
        self._narrowed = re.compile(rf'[{{,]"?({labels})"?=~?"([^"]+)"')
        self._lock = threading.Lock()
        self._open = _FairSemaphore(_OPEN_PARTS)
        self._known: dict[str, Sequence[Mapping[str, str]]] = {}
        self._part = _PART
        self._until = -math.inf

    def answer(self, query: str, ask: RunQuery, *, nodes: int, steps: int, now: float) -> Sequence[Series]:
        """Return what `ask` would for the whole query. If a part fails, so does the query.

        If only a few parts of a query for nodes fail, the error carries the answers of the others.
        """
        if now >= self._until:
            # Queries run in several threads. Compute the size first, so that the three fields change together.
            part_size = min(_PART, 2 * self._part)
            self._known = {}
            self._part = part_size
            self._until = now + _KEPT_FOR
        work = sum(query.count(selector) * self._work(selector, nodes) for selector in selectors(query))
        work *= (_SUBQUERY if re.search(r"\[\w+:\w*\]", query) else 1) * (1 + _FURTHER_STEP * (steps - 1))
        count = min(_MOST_PARTS, math.ceil(work / self._part))
        if work < _SMALLEST_PART:
            return ask(query)
        if count <= 1 or len(parts := self._parts(query, count)) <= 1:
            with self._open:
                return ask(query)
        try:
            answer = _joined(self._run(parts, ask, spare=_spare_parts(query, len(parts))))
        except (SourceTimedOut, QueryRefused) as problem:
            if isinstance(problem, SourceTimedOut) or problem.status == HTTPStatus.SERVICE_UNAVAILABLE:  # its timeout
                self._part = max(_SMALLEST_PART, self._part // 2)
            raise
        return _with_whole_workloads(answer, query, ask) if _BY_WORKLOAD.fullmatch(query) else answer

    def _run(self, parts: Sequence[str], ask: RunQuery, *, spare: int) -> list[Sequence[Series]]:
        """Send the parts, until more than `spare` of them have failed."""
        problems: list[QueryError] = []

        def ask_part(part: str) -> Sequence[Series]:
            with self._open:
                try:
                    return [] if len(problems) > spare else ask(part)
                except QueryError as problem:
                    problems.append(problem)
                    return []

        with ThreadPoolExecutor(_OPEN_PARTS, thread_name_prefix="query-part") as pool:
            answers = [*pool.map(ask_part, parts)]
        if 0 < len(problems) <= spare:
            problems[0].answered = _joined([answer for answer in answers if answer])
        if problems:
            raise problems[0]
        return answers

    def _work(self, selector: str, nodes: float) -> float:
        """Estimate what a selector costs, in the unit of `_PART`."""
        for label, pattern in self._narrowed.findall(selector.replace(self._selector, "")):
            named = pattern.count("|") + 1  # a node by its name and its address
            nodes = min(nodes, named / (_PODS if label in self._pod_labels else 2))
        if selector.startswith("container_") and "kubepods" not in selector:
            return nodes * _PODS * _POD_ROW * (1 if re.search(r"[{,]container!?=", selector) else 2)
        if selector.startswith(("node_cpu_", "node_schedstat_")) and not re.search(r'cpu=(?:"|~"0\|")', selector):
            return nodes * _CPUS * (2 if "mode=~" in selector else 1)
        return nodes if selector.startswith(("node_", "machine_")) else 0

    def _parts(self, query: str, count: int) -> list[str]:
        if (named := _NAMED_PODS.search(query)) and all(named[0] in selector for selector in selectors(query)):
            names = sorted(set(named[1].split("|")))
            lists = ("|".join(names[first::count]) for first in range(min(count, len(names))))
            return [query.replace(named[0], f'pod=~"{pattern}"') for pattern in lists] if _keeps(query, "pod") else []
        if _keeps(query, "instance"):
            matchers = [f"instance=~{pattern}" for pattern in _ranges(self._instances(query), count)]
        elif "container_" in query and _keeps(query, "namespace"):
            matchers = [*self._of_pods(query, count)]
        else:
            return []
        return [with_matcher(query, matcher) for matcher in matchers]

    def _instances(self, query: str) -> list[str]:
        once_per_node = "machine_memory_bytes{" if re.search(r"\b(container|machine)_", query) else _FIRST_CPU
        targets = self._labels("instance", f"{once_per_node}{self._selector}}}")
        return sorted(labels.get("instance", "") for labels in targets)

    def _of_pods(self, query: str, count: int) -> Iterator[str]:
        """Yield matchers for ranges of namespaces, and for ranges of pods in each namespace that exceeds a part."""
        if not (kubelets := self._instances(query)):
            return
        sample = one_of(kubelets[:: max(_PODS, len(kubelets) // _SAMPLED_NODES)])
        rows = f"container_cpu_usage_seconds_total{{instance=~{sample},{self._selector}}}"
        pods: defaultdict[str, list[str]] = defaultdict(list)
        by_workload = _BY_WORKLOAD.fullmatch(query)
        for labels in self._labels("namespace, pod", rows):
            pod = labels.get("pod", "")
            pods[labels.get("namespace", "")].append(_workload_of(pod, by_workload["name"]) if by_workload else pod)
        size = max(1, sum(map(len, pods.values())) / count)
        divisible = _keeps(by_workload["pods"] if by_workload else query, "pod")
        large = [name for name, some in pods.items() if divisible and len(some) > size]
        for name in large:
            for pattern in _ranges(pods[name], math.ceil(len(pods[name]) / size)):
                yield f"namespace={json.dumps(name)},pod=~{pattern}"
        others = [name for name, some in pods.items() if name not in large for _ in some]
        for pattern in _ranges(others, math.ceil(len(others) / size)):
            yield f"namespace=~{pattern}" + (f",namespace!~{one_of(large)}" if large else "")

    def _labels(self, by: str, selector: str) -> Sequence[Mapping[str, str]]:
        query = f"count by ({by}) ({selector})"
        with self._lock:
            found = self._known[query] = self._known.get(query) or labels_in(self._ask_now(query))
        return found


def _spare_parts(query: str, parts: int) -> int:
    """Return how many parts may fail while the others are still of use. That needs parts of whole nodes."""
    by_node = not _NAMED_PODS.search(query) and _keeps(query, "instance")
    return max(1, int(_SPARE_SHARE * parts)) if by_node else 0


def _keeps(query: str, label: str) -> bool:
    from sources.signals.promql.pushdown import preserved_labels  # noqa: PLC0415  # 4 MB, needed only in a large cluster

    # The parser compiles regular expressions, which is slow for a list of names, and fails for a long one.
    return bool(preserved_labels(re.sub(r'=~"[^"]{200,}(?<!\\)"', '=~"names"', query), frozenset({label})))


def _workload_of(pod: str, pattern: str) -> str:
    found = re.fullmatch(pattern, pod)
    return "".join(found.groups("")) if found else pod


def _ranges(values: Sequence[str], count: int) -> list[str]:
    """Return up to `count` patterns, of which any value matches exactly one, and each about as many of `values`."""
    ordered = sorted(text for text in values if text and text.isascii() and text.isprintable())
    bounds = set[str]()
    for part in range(1, count if ordered else 0):
        value = ordered[len(ordered) * part // count]
        if first := ordered.index(value):  # the shortest bound keeps the pattern short
            bounds.add(next(value[:end] for end in range(len(value) + 1) if value[:end] > ordered[first - 1]))
    return [between(low or "", high) for low, high in pairwise([None, *sorted(bounds), None])]


def _with_whole_workloads(answer: Sequence[Series], query: str, ask: RunQuery) -> Sequence[Series]:
    """Ask again for each workload that a bound has cut, as `api-gateway` lies between the pods of `api`."""

    def name(labels: Mapping[str, str]) -> tuple[str, str]:
        return labels.get("namespace", ""), labels.get("workload", "")

    cut = [workload for workload, parts in Counter(map(name, labels_in(answer))).items() if parts > 1]
    for whole in cut:
        pods = one_of([whole[1]]).removesuffix('"') + '[^-]*(-[^-]*){0,2}"'
        again = ask(with_matcher(query, f"namespace={json.dumps(whole[0])},pod=~{pods}"))
        answer = [series for series in answer if name(series.labels) != whole]
        answer += [series for series in again if name(series.labels) == whole]
    return answer


def _joined(answers: Sequence[Sequence[Series]]) -> Sequence[Series]:
    columns = [
        answer.columns for answer in answers if isinstance(answer, ColumnarSeries) and answer.columns is not None
    ]
    if not columns or len(columns) < len(answers):
        return [*chain.from_iterable(answers)]
    labels, *arrays = zip(*columns, strict=True)
    return ColumnarSeries.of(Columns([*chain.from_iterable(labels)], *map(np.concatenate, arrays)))
