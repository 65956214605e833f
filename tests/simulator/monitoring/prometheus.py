"""A Prometheus with any scrape interval, for the readers as production opens them.

It adds to the simulator's own Prometheus what those readers need: queries for some nodes only, longer rate windows,
and the queries that measure the scrape interval. Like a real one, it gives no rate without two samples in the window.
"""

import json
import math
import re
from functools import cached_property, lru_cache

import numpy as np

from policies.model.policy import adaptive_queries, rate_window, with_rate_windows
from simulator.prometheus import LATENCY, SimulatedPrometheus, series_of
from sources.prometheus.responses import DateHeader, QueryRefused, Series, SourceTimedOut
from sources.signals.objectives.latency_queries import RANGE_LABEL, title_of
from tests.simulator.monitoring.network import TIMEOUT, Loss

_PROBE = "vector(1)"
_PART = re.compile(r'label_replace\((.*?), "bayplan_part", "(\d+)", "", ""\)', re.DOTALL)
_RANGE = re.compile(rf'"{RANGE_LABEL}", "(\d+)"')
_NODE_MATCHER = re.compile(r'\{(?:node|instance)=~("(?:\\.|[^"\\])*"),')
_KEPT_NODES = re.compile(r'\n, "bayplan_keep", "1", "node", ("(?:\\.|[^"\\])*")\)')
# By the title of an objective's query: the simulated metric, and its factor.
_RATES_FOR_OBJECTIVES = {"istio": (LATENCY, 1000.0), "cpu.waits": ("cpu.waits", 1.0), "cpu.use": ("cpu.pod", 1.0)}


class Prometheus:
    """Stands in for one `PrometheusSource`. `wait` lets the time of an answer pass."""

    def __init__(self, policy, scraper, network, wait):
        self.dated = None
        self._policy = policy
        self._scraper = scraper
        self._network = network
        self._wait = wait

    def instant(self, query, at):
        """Evaluate an instant query."""
        if query == _PROBE:  # it comes from a real thread, which cannot wait in virtual time
            return [Series({}, [at], [1.0])]
        self._travel()
        if "topk by (job)" in query or "topk by (instance)" in query:
            return _by_part(query, lambda part: self._some_targets(part, at))
        return self._answer(query, lambda evaluator, text: evaluator.instant(text, at))

    def range(self, query, span):
        """Evaluate a range query."""
        self._travel()
        if "timestamp({" in query:
            return _by_part(query, lambda part: self._scrape_times(part, span))
        return self._answer(query, lambda evaluator, text: evaluator.range(text, span))

    def close(self):
        """Do nothing, as there is no connection."""

    def _travel(self):
        loss = self._network.carry(self._wait)
        if loss is Loss.TIMED_OUT:
            raise SourceTimedOut(f"no answer within {TIMEOUT:g} s")
        if loss is Loss.OVERLOADED:
            raise QueryRefused(503, "too many queries")
        clock = self._scraper.server.clock
        self.dated = DateHeader(date=math.floor(clock.now()), received=clock.monotonic())

    @cached_property
    def _evaluators(self):
        """One for the queries with the rate window that suits the scrapes, and one for those as written."""
        windows = dict.fromkeys(adaptive_queries(self._policy), rate_window(self._scraper.interval))
        adapted = with_rate_windows(self._policy, windows)
        return _Evaluator(adapted, self._scraper), _Evaluator(self._policy, self._scraper)

    def _answer(self, query, ask):
        whole_query, node_pattern = (query, None) if title_of(query) else _without_narrowing(query)
        adapted, as_written = self._evaluators
        try:
            answer = ask(adapted, whole_query)
        except QueryRefused:
            try:
                answer = ask(as_written, whole_query)
            except QueryRefused as refusal:  # a reader would go on without the answer, and hide the gap
                raise NotImplementedError(str(refusal)) from None
        if node_pattern is None:
            return answer
        return [series for series in answer if re.fullmatch(node_pattern, series.labels["node"])]

    def _some_targets(self, query, at):
        """Answer a query for a series of each job, or of two more targets. There is one job."""
        if "job!=" in query:
            return []
        nodes = sorted({node for scrape in self._scraper.seen()[-5:] for node in scrape.values["cpu.node"]})
        chosen = nodes[1:3] if "instance!=" in query else nodes[:1]
        return [Series({"job": "nodes", "instance": node}, [at], [1.0]) for node in chosen]

    def _scrape_times(self, query, span):
        """Answer a query for the time of some targets' newest samples."""
        moments, nodes, values = self._scraper.table("cpu.node", after=span.start - 300)
        times = np.arange(span.start, span.end + span.step / 2, span.step)
        answer = []
        for node in re.findall(r'instance="([^"]+)"', query):
            scraped_at = moments[np.isfinite(values[:, nodes.index(node)])]
            newest = np.searchsorted(scraped_at, times, side="right") - 1
            labels = {"job": "nodes", "instance": node}
            answer.append(Series(labels, times[newest >= 0], scraped_at[newest[newest >= 0]]))
        return answer


def _by_part(query, answer_part):
    """Answer a query that may join several, each of which gets its number as a label."""
    parts = _PART.findall(query)
    if not parts:
        return answer_part(query)
    return [
        series._replace(labels={**series.labels, "bayplan_part": number})
        for part, number in parts
        for series in answer_part(part)
    ]


@lru_cache
def _without_narrowing(query):
    """Undo `narrowing.narrow`. Return the policy's own query, and the pattern of the nodes or None."""
    if kept := _KEPT_NODES.search(query):  # wrapped once for each label that may name a node
        wrapped = query[: kept.start()]
        return re.sub(r"^(label_replace\(\n)+", "", wrapped), json.loads(kept[1])
    if matcher := _NODE_MATCHER.search(query):  # repeated for each such label
        forms = query.removeprefix("(\n").removesuffix("\n)").split("\n) or (\n")
        return forms[0].replace(matcher[0], "{"), json.loads(matcher[1])
    return query, None


class _Evaluator(SimulatedPrometheus):
    def _rates(self, moments, values, times, *, window):
        return _over_windows(moments, values, times, window, _mean)

    def _for_objectives(self, source, what, *, times):
        """Take each pod's value from the shortest of the query's ranges that holds two samples."""
        if what in {"times", "bounds"} or source not in _RATES_FOR_OBJECTIVES:
            return super()._for_objectives(source, what, times=times)
        metric, factor = _RATES_FOR_OBJECTIVES[source]
        moments, pods, values = self.scraper.table(metric, after=times[0] - max(self._ranges))
        answered = np.zeros((len(times), len(pods)), np.bool_)
        answer = []
        for seconds in self._ranges:
            rates = _over_windows(moments, values * factor, times, seconds, max if metric == LATENCY else _mean)
            rates[answered] = np.nan
            answered |= np.isfinite(rates)
            labels = [_pod_labels(pod) | {RANGE_LABEL: f"{seconds:g}"} for pod in pods]
            answer += [series for series in series_of(labels, times, rates) if len(series.values)]
        return answer

    def _evaluate(self, query, times):
        self._ranges = [float(seconds) for seconds in _RANGE.findall(query)]
        return super()._evaluate(query, times)


def _pod_labels(pod):
    namespace, _, name = pod.partition("/")
    return {"namespace": namespace, "pod": name}


def _mean(values):
    return sum(values) / len(values)


def _over_windows(moments, values, times, window, summarise):
    """Summarise the samples in each window. The first only gives the counter's value to start from."""
    rates = np.full((len(times), values.shape[1]), np.nan)
    starts = np.searchsorted(moments, times - window, side="right")
    ends = np.searchsorted(moments, times, side="right")
    for column, samples in enumerate(values.T.tolist()):
        for row, (start, end) in enumerate(zip(starts.tolist(), ends.tolist(), strict=True)):
            present = [sample for sample in samples[start:end] if not math.isnan(sample)]
            if len(present) >= 2:
                rates[row, column] = summarise(present[1:])
    return rates
