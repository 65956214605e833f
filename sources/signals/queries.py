"""Name the policy's queries, derive helper queries from them, and run them in parallel.

The names appear in logs, metrics and `failures`: `cpu.node`, `cpu.age`, `slo/frontend-p99`, `slo/frontend-p99.age`.
"""

import re
import threading
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from concurrent.futures import Future, ThreadPoolExecutor, wait
from contextlib import contextmanager
from dataclasses import dataclass
from functools import lru_cache
from typing import Final, Protocol

from policies.model.policy import Policy
from policies.model.signals import QUERY_FIELDS
from policies.values.resources import CPU
from sources.progress import PROGRESS
from sources.prometheus.responses import QueryError, QueryRefused, Series, SourceTimedOut, Span, label_name
from sources.runtime import Clock
from sources.signals.grids import NameResolver

_AGE_OF: Final = {"node": "age", "available": "age", "cache": "age", "pressure": "age", "pod": "pod_age"}
_AGES: Final = frozenset(_AGE_OF.values())

STRING_LITERAL: Final = r"""(?:"(?:\\.|[^"\\])*"|'(?:\\.|[^'\\])*'|`[^`]*`)"""
_TOKENS: Final = re.compile(
    rf"""
    {STRING_LITERAL} | \#[^\n]* | \[[^\]]*\] | [0-9][\w.]*
    | \b(?:by|without|on|ignoring|group_left|group_right) \s* \([^)]*\)
    | (?P<selector> (?:[A-Za-z_:][\w:]*\s*)? \{{(?:{STRING_LITERAL}|[^"'`}}])*\}})
    | [A-Za-z_:][\w:]*\s*\(
    | (?P<metric> [A-Za-z_:][\w:]*)
    """,
    re.VERBOSE | re.DOTALL | re.IGNORECASE,
)
_RATE: Final = re.compile(
    rf"{STRING_LITERAL}|#[^\n]*|(?<![\w:])(?P<rate>rate(?=\s*\()|deriv(?=\s*\(\s*[\w:]+_total\b))"
)
_CPU_USAGE: Final = re.compile(r"(?<![\w:])container_cpu_usage_seconds_total(?![\w:])")
# Operators, modifiers, numbers, and aggregations, which `by (…)` may separate from their parentheses.
_PROMQL_KEYWORDS: Final = frozenset(
    {"and", "or", "unless", "atan2", "bool", "offset", "inf", "nan", "group_left", "group_right"}
    | {"sum", "min", "max", "avg", "group", "stddev", "stdvar", "count", "count_values", "quantile"}
    | {"bottomk", "topk", "limitk", "limit_ratio"}
)

# Labels that distinguish clusters. The Prometheus Operator names an installation in `prometheus`, which may be the only
# clue. `prometheus_replica`, `job` and `service` are not listed: they differ when one pod is scraped twice (an HA pair,
# two Services in front of a kubelet, a second cAdvisor).
CLUSTER_LABELS: Final = (
    "cluster",
    "cluster_name",
    "cluster_id",
    "k8s_cluster",
    "k8s_cluster_name",
    "kubernetes_cluster",
    "prometheus",
)

_QUERY_WORKERS: Final = 16
_MAX_QUERY_BACKOFF: Final = 60.0
_GRACE: Final = 1.0  # allowance for decoding; the client enforces each query's own deadline
_HTTP_BAD_REQUEST: Final = 400
_HTTP_OVERLOADED: Final = frozenset({429, 503, 504})  # Prometheus reports its own timeout as 503
RunQuery = Callable[[str], Sequence[Series]]


def resource_queries(policy: Policy, fields: Iterable[str], *, resource: str | None = None) -> dict[str, str]:
    """Return the queries in the given `fields` of each resource in the policy, or of `resource` only."""
    wanted = tuple(fields)
    names = policy.signals.resources if resource is None else (resource,)
    asked = {name: policy.signals.queries(name) for name in names}
    return {f"{name}.{field}": asked[name][field] for name in names for field in wanted if field in asked[name]}


def newest_queries(policy: Policy, resource: str) -> dict[str, str]:
    """Return a resource's queries for nodes with `irate` for each counter's rate; nothing if they have no such rate."""
    given = resource_queries(policy, ("node", "available", "pressure"), resource=resource)
    newest = {
        name: _RATE.sub(lambda match: "irate" if match["rate"] else match[0], text) for name, text in given.items()
    }
    return {} if newest == given else newest


def pod_pressure_query(policy: Policy) -> str | None:
    """Return the query for the pods' CPU use with their waits in its place; None unless it reads cAdvisor's counter."""
    use = policy.signals.queries(CPU).get("pod", "") if CPU in policy.signals.resources else ""
    query, count = _CPU_USAGE.subn("container_pressure_cpu_waiting_seconds_total", use)
    return query if count else None


def slo_queries(policy: Policy) -> dict[str, str]:
    """Return the indicator and age queries of every objective."""
    found: dict[str, str] = {}
    for slo in policy.slos:
        found[slo_name(slo.name)] = policy.signals.asked(slo.indicator)
        if slo.age is not None:
            found[f"{slo_name(slo.name)}.age"] = policy.signals.asked(slo.age)
    return found


def slo_name(name: str) -> str:
    return f"slo/{name}"


def age_name(name: str, queries: Mapping[str, str]) -> str | None:
    """Return the name of the query that measures the age of this query's samples, or None if the policy has none."""
    if name.startswith("slo/"):
        age = f"{name}.age"
    else:
        resource, _, field = name.rpartition(".")
        age = f"{resource}.{_AGE_OF.get(field, '')}"
    return age if age in queries else None


def is_age(name: str) -> bool:
    return name.rpartition(".")[2] in _AGES


def is_history(name: str) -> bool:
    """Return whether the named query is a resource's `history`, which is read only at `history_times`."""
    return name.endswith(".history") and not name.startswith("slo/")


def is_optional(name: str) -> bool:
    """Return whether nodes count as measured without the named query, as they do without their page cache."""
    return name.endswith(".cache")


def age_as_timestamp(name: str, query: str) -> str:
    """Rewrite a query for the age of samples to return their timestamps. Other queries are returned unchanged.

    Some servers evaluate half a minute in the past, or repeat older points at the end of a range. That would understate
    an age but does not affect a timestamp.
    """
    # On lines of its own, as it may end in a comment.
    return f"time() - (\n{query}\n)" if is_age(name) else query


def all_queries(policy: Policy) -> dict[str, str]:
    """Return every query of the policy by name."""
    return resource_queries(policy, QUERY_FIELDS) | slo_queries(policy)


def selectors(query: str) -> tuple[str, ...]:
    """Return the distinct selectors of a query, without ranges and modifiers.

    Each is copied verbatim (`up{job="node"}`), so it is as valid as the query. A keyword from a PromQL dialect may be
    mistaken for a metric name, which yields a selector that matches no series.
    """
    found = (token["selector"] or token["metric"] for token in _TOKENS.finditer(query))
    return tuple(dict.fromkeys(text for text in found if text and text.lower() not in _PROMQL_KEYWORDS))


def with_matcher(query: str, matcher: str) -> str:
    """Return a query with a label matcher added to each of its selectors."""

    def extended(token: re.Match[str]) -> str:
        if token["selector"]:
            return token[0].replace("{", f"{{{matcher},", 1)
        return f"{token[0]}{{{matcher}}}" if token["metric"] and token[0].lower() not in _PROMQL_KEYWORDS else token[0]

    return _TOKENS.sub(extended, query)


@lru_cache
def with_offset(query: str, offset: str) -> str | None:
    """Return a query for the values of some time ago; None if it has a subquery, or a time of its own."""
    if re.search(r"(?i)@|\boffset\b|\btime\s*\(|\[[^\]]*:", re.sub(STRING_LITERAL, "", query)):
        return None
    for token in reversed([*_TOKENS.finditer(query)]):
        if token["selector"] or (token["metric"] and token[0].lower() not in _PROMQL_KEYWORDS):
            ranged = re.match(r"\s*\[[^\]]*\]", query[token.end() :])
            end = token.end() + (ranged.end() if ranged else 0)
            query = f"{query[:end]} offset {offset}{query[end:]}"
    return query


def without_any_value(query: str, label: str) -> str:
    """Return a query without the matchers `label!=""`, for a caller that has another way to exclude such series.

    For such a matcher Prometheus merges the index of every value, which takes a fifth of a second with 150,000 pods.
    """
    matcher = re.compile(rf'{STRING_LITERAL}|(?<=[{{,])(?P<any>{re.escape(label)}!=""(?:,|(?=}})))')

    def shortened(token: re.Match[str]) -> str:
        return matcher.sub(lambda match: "" if match["any"] else match[0], token[0]) if token["selector"] else token[0]

    return _TOKENS.sub(shortened, query)


def recent_labels_query(query: str, labels: Iterable[str], *, window: float) -> str:
    """Build a query for the combinations of `labels` seen on a query's raw series in the last `window` seconds."""
    by = _label_list(labels)
    seconds = max(1, round(window))
    return " or ".join(f"count by ({by}) (count_over_time({selector}[{seconds}s]))" for selector in selectors(query))


def duplicate_objects_query(selector: str, objects: Iterable[str], *, by: Iterable[str]) -> str:
    """Build a query that finds objects with several series that differ in the `by` labels.

    `objects` lists the labels that identify an object.
    """
    same = _label_list(objects)
    every = _label_list((*objects, *by))
    counted = f"count by ({every}) ({selector})"
    return f"{counted} and on ({same}) (count by ({same}) ({counted}) > 1)"


def _label_list(labels: Iterable[str]) -> str:
    return ", ".join(map(label_name, dict.fromkeys(labels)))


def describe_mixed_clusters(found: Iterable[Series], resolver: NameResolver) -> str | None:
    """Describe an object that has series from several clusters, or return None if there is none.

    An absent label is not a difference: one exporter may set it and another not.
    """
    seen: dict[tuple[str, str], set[str]] = {}
    for series in found:
        name = resolver.known(series.labels)
        if not name:
            continue
        for label in CLUSTER_LABELS:
            if series.labels.get(label):
                seen.setdefault((str(name), label), set()).add(series.labels[label])
    for (name, label), values in sorted(seen.items(), key=lambda finding: CLUSTER_LABELS.index(finding[0][1])):
        if len(values) > 1:
            first, second, *_ = sorted(values)
            return (
                f'{resolver.what} {name} has series with {label}="{first}" and with {label}="{second}", '
                "so their values are summed; "
                f"match the label {label} in signals.prometheus.selector, and use $selector in each query"
            )
    return None


@dataclass(frozen=True, slots=True)
class QueryFailure:
    """Why a query failed. `misread` means that Prometheus rejected it as invalid, so a retry will not help.

    `answered` has the series of the nodes that the failure did not concern.
    """

    words: str
    misread: bool = False
    answered: Sequence[Series] = ()


def is_misread(error: QueryError) -> bool:
    """Return whether Prometheus rejected a query as invalid."""
    return isinstance(error, QueryRefused) and error.status == _HTTP_BAD_REQUEST


def is_overloaded(refusal: QueryRefused) -> bool:
    """Return whether the server was too busy for a query, rather than unable to take its form."""
    return refusal.status in _HTTP_OVERLOADED


@contextmanager
def suppress_refusal() -> Iterator[None]:
    """Let the caller go on to a wider query if a proxy or a dialect refuses this one, but not if the server is busy."""
    try:
        yield
    except QueryRefused as refusal:
        if is_overloaded(refusal):
            raise


class QueryRunner(Protocol):
    """Runs a batch of queries, each of which may fail independently."""

    def ask(self, queries: Mapping[str, str], ask: RunQuery, /) -> dict[str, Sequence[Series] | QueryFailure]:
        """Run each query (name to PromQL) and return all answers by name."""
        ...

    def close(self) -> None: ...


class ThreadedQueryRunner:
    """Runs queries in a thread pool.

    A query that keeps timing out is retried with a back-off of up to a minute, so that it does not delay every poll.
    """

    def __init__(self, *, timeout: float, clock: Clock) -> None:
        self._pool = ThreadPoolExecutor(_QUERY_WORKERS, thread_name_prefix="query")
        self._timeout = timeout
        self._clock = clock
        self._lock = threading.Lock()
        self._slow: dict[str, tuple[int, float]] = {}  # by query: how often in a row it timed out, when to ask again

    def ask(self, queries: Mapping[str, str], ask: RunQuery) -> dict[str, Sequence[Series] | QueryFailure]:
        """Run each query (name to PromQL) once, merging duplicates, and return all answers by name."""
        texts = dict.fromkeys(queries.values())
        resting = {text: left for text in texts if (left := self._backoff_left(text)) > 0}
        asked = {text: self._pool.submit(self._one, text, ask) for text in texts if text not in resting}
        rounds = -(-len(asked) // _QUERY_WORKERS)
        ended = PROGRESS.count
        # `ask` may send a query in several parts, each of which has the whole timeout.
        while wait(asked.values(), timeout=rounds * self._timeout + _GRACE).not_done and ended != PROGRESS.count:
            ended = PROGRESS.count
        answers = {text: self._answer(future) for text, future in asked.items()}
        answers |= {
            text: QueryFailure(f"the last attempt timed out; retrying in {left:.0f} s")
            for text, left in resting.items()
        }
        return {name: answers[text] for name, text in queries.items()}

    def close(self) -> None:
        """Stop accepting queries, and let running ones finish."""
        self._pool.shutdown(wait=False, cancel_futures=True)

    def _answer(self, future: Future[Sequence[Series] | QueryFailure]) -> Sequence[Series] | QueryFailure:
        return future.result() if future.done() else QueryFailure(f"no answer within {self._timeout:g} s")

    def _one(self, text: str, ask: RunQuery) -> Sequence[Series] | QueryFailure:
        try:
            series = ask(text)
        except QueryError as problem:
            self._note(text, timed_out=isinstance(problem, SourceTimedOut))
            return QueryFailure(str(problem), misread=is_misread(problem), answered=problem.answered)
        self._note(text, timed_out=False)
        return series

    def _note(self, text: str, *, timed_out: bool) -> None:
        with self._lock:
            if not timed_out:
                self._slow.pop(text, None)
                return
            times = self._slow.get(text, (0, 0.0))[0] + 1
            rest = 0.0 if times == 1 else min(_MAX_QUERY_BACKOFF, self._timeout * 2.0 ** (times - 1))
            self._slow[text] = (times, self._clock.monotonic() + rest)

    def _backoff_left(self, text: str) -> float:
        with self._lock:
            return self._slow[text][1] - self._clock.monotonic() if text in self._slow else 0.0


class SampleSource(Protocol):
    """The part of `PrometheusSource` that runs queries."""

    def instant(self, query: str, at: float) -> Sequence[Series]: ...

    def range(self, query: str, span: Span) -> Sequence[Series]: ...
