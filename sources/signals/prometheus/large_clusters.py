"""A `QuerySource` that spares Prometheus the cost of queries over every CPU or pod of a large cluster.

Only `fallbacks` may change an answer, so it needs `signals.calmStep`.
"""

import math
import re
from collections.abc import Sequence
from functools import partial
from typing import Final

from policies.model.signals import Signals
from sources.prometheus.responses import DateHeader, QueryRefused, Series, Span
from sources.signals.background import FEWEST_NODES
from sources.signals.prometheus.reader import QuerySource
from sources.signals.promql.fallbacks import Fallbacks
from sources.signals.promql.matchers import with_cheap_matchers
from sources.signals.promql.splitting import Splitter
from sources.signals.queries import RunQuery, is_overloaded
from sources.signals.reader import InventoryProvider

_FEWEST_NODES_IF_CALM: Final = 20
_TRIES_AGAIN_AFTER: Final = 600.0
_OF_EXPORTERS: Final = re.compile(r"(?<![\w:])(?:container|node|machine)_")
# Gives only pod="kept" if the server filters as Prometheus does, and pod="bare" too if a pod's row has no namespace.
_TRIAL: Final = (
    '(label_replace(vector(1), "pod", "kept", "", "") or label_replace(vector(1), "id", "/", "", "")) '
    'unless on (pod) vector(0) or label_replace(count(container_memory_working_set_bytes{namespace="",$selector} '
    'unless on (pod) vector(0)), "pod", "bare", "", "")'
)


class SparingSource:
    """Rewrites and splits costly queries. A server that refuses or misreads those forms gets them as written."""

    def __init__(self, source: QuerySource, signals: Signals, inventory: InventoryProvider) -> None:
        self._source = source
        self._inventory = inventory
        self._fallbacks = Fallbacks() if signals.calm_step else None
        self._splitter = Splitter(signals, self._ask_now)
        self._trial = signals.asked(_TRIAL)
        self._namespaced = False
        self._now = -math.inf  # the latest time that was asked about
        self._rests_until = self._checked_until = -math.inf

    @property
    def dated(self) -> DateHeader | None:
        return self._source.dated

    def instant(self, query: str, at: float) -> Sequence[Series]:
        return self._answer(query, lambda text: self._source.instant(text, at), at=at, steps=1)

    def range(self, query: str, span: Span) -> Sequence[Series]:
        steps = 1 + round((span.end - span.start) / span.step)
        return self._answer(query, lambda text: self._source.range(text, span), at=span.end, steps=steps)

    def close(self) -> None:
        self._source.close()

    def _answer(self, query: str, ask: RunQuery, *, at: float, steps: int) -> Sequence[Series]:
        now = max(self._now, at)
        nodes = len(self._inventory().nodes)
        self._now = now
        fewest = _FEWEST_NODES_IF_CALM if self._fallbacks else FEWEST_NODES
        if nodes < fewest or self._now < self._rests_until or not _OF_EXPORTERS.search(query):
            return ask(query)
        sent: list[str] = []

        def cheaply(text: str) -> Sequence[Series]:
            if text != query or with_cheap_matchers(text, namespaced=False) != text:
                self._check_server()
                text = with_cheap_matchers(text, namespaced=self._namespaced)
            sent.append(text)
            return ask(text)

        in_parts = partial(self._splitter.answer, ask=cheaply, nodes=nodes, steps=steps, now=self._now)
        try:
            if self._fallbacks and steps == 1:
                return self._fallbacks.answer(query, in_parts, at=at, nodes=nodes)
            return in_parts(query)
        except _OtherDialectError:
            pass
        except QueryRefused as refusal:
            if is_overloaded(refusal) or query in sent:
                raise
        answer = ask(query)
        self._rests_until = self._now + _TRIES_AGAIN_AFTER  # only now is it clear that the form was at fault
        return answer

    def _check_server(self) -> None:
        if self._now >= self._checked_until:
            found = {series.labels.get("pod") for series in self._source.instant(self._trial, self._now)}
            if found - {"bare"} != {"kept"}:
                raise _OtherDialectError
            self._namespaced = "bare" not in found
            self._checked_until = self._now + _TRIES_AGAIN_AFTER

    def _ask_now(self, query: str) -> Sequence[Series]:
        self._check_server()
        return self._source.instant(query, self._now)


class _OtherDialectError(Exception):
    """The server does not evaluate the rewritten queries as Prometheus does."""
