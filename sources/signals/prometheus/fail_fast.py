"""A `QuerySource` that does not wait again for a Prometheus that has stopped answering."""

import threading
import time
from collections.abc import Callable, Sequence
from typing import Final

from sources.prometheus.responses import DateHeader, QueryError, Series, SourceTimedOut, SourceUnreachable, Span
from sources.signals.prometheus.reader import QuerySource

_PATIENCE: Final = 0.5  # seconds; a later answer counts for the next reading


class FailFastSource:
    """After a query without an answer, others fail at once until a trivial one in the background gets an answer."""

    def __init__(self, source: QuerySource) -> None:
        self._source = source
        self._lock = threading.Lock()
        self._outage: str | None = None
        self._probe = threading.Thread()
        self._waits_until = 0.0

    @property
    def dated(self) -> DateHeader | None:
        return self._source.dated

    def instant(self, query: str, at: float) -> Sequence[Series]:
        return self._ask(lambda: self._source.instant(query, at), at)

    def range(self, query: str, span: Span) -> Sequence[Series]:
        return self._ask(lambda: self._source.range(query, span), span.end)

    def close(self) -> None:
        self._source.close()

    def _ask(self, run: Callable[[], Sequence[Series]], at: float) -> Sequence[Series]:
        if self._outage is not None:
            self._wait_for_probe(at)
        if (outage := self._outage) is not None:
            raise SourceUnreachable(outage)
        try:
            return run()
        except (SourceTimedOut, SourceUnreachable) as error:
            self._outage = str(error)
            raise

    def _wait_for_probe(self, at: float) -> None:
        with self._lock:
            if not self._probe.is_alive():
                self._probe = threading.Thread(target=self._try, args=(at,), name="prometheus-probe", daemon=True)
                self._probe.start()
                self._waits_until = time.monotonic() + _PATIENCE
            probe = self._probe
        probe.join(max(0.0, self._waits_until - time.monotonic()))

    def _try(self, at: float) -> None:
        try:
            self._source.instant("vector(1)", at)
        except QueryError as error:  # a refusal is an answer too
            self._outage = str(error) if isinstance(error, SourceTimedOut | SourceUnreachable) else None
        else:
            self._outage = None
