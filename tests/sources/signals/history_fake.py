"""A Prometheus that knows the history of one workload, and a policy that reads it."""

import numpy as np

from sources.prometheus.responses import QueryRefused, Series
from tests import recordings

POLICY = recordings.policy(signals={"resources": {"cpu": {"workload": "total", "history": "mean"}}})


class Prometheus:
    """Knows one workload, whose use per replica is the time itself, and refuses more than `most` moments."""

    dated = None

    def __init__(self, *, most=np.inf, since=0.0):
        self.most, self.since, self.asked = most, since, []

    def instant(self, query, at):
        """Evaluate at one moment."""
        return self._series(query, np.array([at]))

    def range(self, query, span):
        """Evaluate at every step."""
        return self._series(query, np.arange(span.start, span.end + 1, span.step))

    def close(self):
        """Do nothing."""

    def _series(self, query, times):
        if query == "mean":
            self.asked.append(len(times))
            if len(times) > self.most:
                raise QueryRefused(422, "query processing would load too many samples into memory")
        times = times[times >= self.since]
        return [Series({"namespace": "shop", "workload": "web", "node": "n0"}, times, times)] if len(times) else []
