"""The extender's request metrics; kube-scheduler exports none for an extender's latency or errors.

Each application gets a registry of its own, so that two in one process (tests, the simulator) do not mix.
"""

from enum import StrEnum
from typing import Final

from prometheus_client import CollectorRegistry, Counter, Histogram

from policies.placement.filter import FilterDecision
from policies.placement.preempt import PreemptDecision

# The latency target is 10 ms; kube-scheduler times out after 200 to 500 ms.
_BUCKETS: Final = (0.0005, 0.001, 0.0015, 0.002, 0.003, 0.005, 0.0075, 0.01, 0.015, 0.02, 0.05, 0.1, 0.2, 0.5, 1.0)
_REPORT_EVERY: Final = 60.0
_FAILS_OPEN: Final = frozenset({"filter", "prioritize"})


class RequestFault(StrEnum):
    """Why a call got the fallback reply instead of a decision."""

    MALFORMED = "malformed"
    UNREADABLE_POD = "unreadable-pod"
    INTERNAL = "internal"
    TOO_LARGE = "too-large"


class RequestMetrics:
    """The request counters and the latency histogram."""

    def __init__(self) -> None:
        self.registry = CollectorRegistry()
        self._seen: set[str] = set()
        self._reported: dict[str, float] = {}
        self.seconds = Histogram(
            "bayplan_extender_request_seconds",
            "Time from reading a request to its reply, by verb: filter, prioritize or preempt.",
            ["verb"],
            buckets=_BUCKETS,
            registry=self.registry,
        )
        self.faults = self._counter(
            "faults",
            "Calls that got a fallback reply, by kind: malformed, unreadable-pod, internal or too-large.",
            "verb",
            "kind",
        )
        self.failed_open = self._counter(
            "failed_open", "Filter and prioritize calls that failed open because of an error.", "verb"
        )
        self.refused = self._counter("refused_nodes", "Nodes that were filtered out, by reason.", "reason")
        self.emptied = self._counter(
            "emptied_lists", "Filter calls in which no node passed, at least partly because of overload."
        )
        self.preemptions = self._counter(
            "preemptions", "Preempt calls by outcome: passed, vetoed or exempt.", "outcome"
        )
        self.whole_nodes = self._counter(
            "whole_object_requests",
            "Calls that sent full objects instead of names because nodeCacheCapable is not enabled.",
            "verb",
        )
        self.immovable = self._counter(
            "immovable_pods",
            "Prioritize calls for pods that can never move, by result: gathered or no-pinned-node.",
            "result",
        )
        self.packed = self._counter(
            "packed_pods", "Prioritize calls under plan.consolidation.pack, by result: packed or by-load.", "result"
        )
        self.nominations = self._counter(
            "nominations",
            "Nominations of nodes outside kube-scheduler's sample: nominated, cleared or failed.",
            "result",
        )
        self.wakes = self._counter(
            "wakes", "Attempts to make kube-scheduler retry Pending pods: woken or failed.", "result"
        )

    def _counter(self, name: str, text: str, *labels: str) -> Counter:
        return Counter(f"bayplan_extender_{name}_total", text, labels, registry=self.registry)

    def fault(self, verb: str, kind: RequestFault) -> None:
        """Count a call that was answered without a decision."""
        self.faults.labels(verb, kind).inc()
        if verb in _FAILS_OPEN:
            self.failed_open.labels(verb).inc()

    def first(self, what: str) -> bool:
        """Return True the first time that `what` is seen, so that it is logged only once."""
        seen = what in self._seen
        self._seen.add(what)
        return not seen

    def due(self, what: str, *, now: float) -> bool:
        """Return whether `what` may be logged again, which is once a minute. `now` is monotonic seconds."""
        last = self._reported.get(what)
        if last is not None and now < last + _REPORT_EVERY:
            return False
        self._reported[what] = now
        return True

    def filtered(self, decision: FilterDecision) -> None:
        """Count the nodes that a filter call refused, by reason, and whether buoyancy ruled out all of them."""
        for reason, names in decision.refused.items():
            self.refused.labels(reason).inc(len(names))
        if decision.emptied:
            self.emptied.inc()

    def preempted(self, decision: PreemptDecision) -> None:
        outcome = "vetoed" if decision.veto or not decision.kept else "exempt" if decision.exempt else "passed"
        self.preemptions.labels(outcome).inc()
