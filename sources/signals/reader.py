"""The `SignalReader` interface for the extender's and descheduler's measurements, and a log of query errors."""

import logging
import threading
from collections.abc import Callable, Collection, Container, Iterable, Mapping
from dataclasses import dataclass, field
from typing import Final, Protocol, runtime_checkable

import numpy as np

from policies.objectives.latency_objectives import WorkloadObjectives
from policies.values.cluster import Node
from policies.values.formatting import first_and_count
from policies.values.grouping import grouped
from policies.values.messages import RemarkCause, cause_of, with_cause
from policies.values.pods import Pod
from policies.values.signals import Freshness, Grid, SignalHistory, Traces, Undecided, UseHistory

LOG = logging.getLogger("sources.signals.troubles")
NO_SERIES: Final = with_cause("gave no series", RemarkCause.NO_SERIES)


class SignalReader(Protocol):
    """Reads the policy's signals. Source errors are reported by `failures`, never raised."""

    def latest(self, at: float) -> SignalHistory:
        """Return the node, pressure and workload signals at `at` with the workloads' history, but no per-pod series."""
        ...

    def history(self, at: float, *, span: float) -> SignalHistory:
        """Return the node, pressure and objective signals over `span` seconds, one column per step, oldest first.

        The newest column is at `at`, or less than a step before it.
        """
        ...

    def pods(self, resource: str, at: float) -> Grid:
        """Return each live pod's usage of one resource at `at` (one column)."""
        ...

    def traces(self, resource: str, at: float, *, span: float) -> Traces | None:
        """Return pods' usage of one resource over a span that ends at `at`, or None if it could not be read.

        Only the pods in `Inventory.pods` are read. The caller sets that field to the pods that may have left their
        nodes.
        """
        ...

    def clusters(self, resources: Iterable[str], at: float) -> str | None:
        """Return a message if the series include data from other clusters, or None if they do not."""
        ...

    def workloads(self, resource: str, at: float) -> Grid:
        """Return each workload's usage of one resource at `at` (one column)."""
        ...

    def use_history(self, resource: str, at: float) -> UseHistory:
        """Return each workload's usage per replica at the moments `history_times(at)`, as far as it is known."""
        ...

    def failures(self) -> Mapping[str, str]:
        """Return the last error of each query that gave nothing usable, by query name (`cpu.node`)."""
        ...

    def close(self) -> None:
        """Release threads and connections; the reader cannot be used afterwards."""
        ...


@runtime_checkable
class NewestSampleReader(Protocol):
    """A reader whose values are rates over a window, and which also has the samples behind them."""

    def newest(self, resource: str, at: float, *, nodes: Collection[str], span: float) -> SignalHistory:
        """Return one resource of some nodes as `history` does, but with each rate taken between its last two samples.

        The newest column is at `at`. The resource is left out if it is no rate.
        """
        ...


@runtime_checkable
class PresentLoadReader(Protocol):
    """A reader for which a few nodes cost much less than all."""

    def present_load(self, nodes: Collection[str], at: float) -> SignalHistory:
        """Return every resource of some nodes at `at` (one column)."""
        ...


@runtime_checkable
class PodPressureReader(Protocol):
    """A reader that may know how long each pod waits for a CPU."""

    def pod_pressure(self, at: float, *, span: float, limited: Collection[str] = ()) -> Traces:
        """Return the past CPU pressure of the inventory's pods, and the throttling of the `limited`, where known."""
        ...


@dataclass(frozen=True, slots=True, kw_only=True)
class HistoryScope:
    """The part of a history that the caller needs.

    The newest value of every node and the newest `objective_evaluations` values of every objective are always read.
    `undecided` receives those values and returns the objects whose full history is needed too. `moving` are the nodes
    whose load a recent move changes, so that no earlier value will do for them.
    """

    objective_evaluations: int
    undecided: Callable[[SignalHistory], Undecided]
    moving: Collection[str] = ()


@dataclass(frozen=True, slots=True, kw_only=True)
class TraceScope:
    """The pods whose past usage the caller needs: those that ran on `nodes`, and those named in `pods`."""

    nodes: Collection[str]
    pods: Collection[str]


@dataclass(frozen=True, slots=True, kw_only=True)
class Inventory:
    """The nodes and live pods (`namespace/name`) to measure. Series of other objects are dropped.

    `pods` is None if the caller does not list pods (the extender requests no pod series). `history` and `traces`, if
    set, say which past samples the caller needs, and a reader may omit the rest.

    `age` is how many seconds ago the caller took the time that it asks about. They must not count as clock skew.
    `server_time` asks the API server for its time, before Prometheus' clock is blamed for any other delay.
    `workload_objectives` are the objectives in one line that a history is to cover. With `only_new_pods`, a lack of
    their series says nothing about the source. `bound` gives the pods on nodes, for a source that does not know where
    they run.
    """

    nodes: Mapping[str, Node] = field(default_factory=dict)
    pods: Container[str] | None = None
    history: HistoryScope | None = None
    traces: TraceScope | None = None
    age: float = 0.0
    workload_objectives: WorkloadObjectives = field(default_factory=dict)
    only_new_pods: bool = False
    bound: Callable[[], Iterable[Pod]] | None = field(default=None, compare=False)
    server_time: Callable[[], float | None] | None = field(default=None, compare=False)


type InventoryProvider = Callable[[], Inventory]


class QueryErrorLog:
    """The last error of each query, logged once per change. Thread-safe."""

    def __init__(self) -> None:
        self._words: dict[str, str] = {}
        self._lock = threading.Lock()

    def tell(self, name: str, words: str | None) -> None:
        """Record a query's error, or clear it with None."""
        self.tell_all({name: words})

    def tell_all(self, found: Mapping[str, str | None], *, said: bool = False) -> None:
        """Record or clear the errors of several queries.

        Identical errors share one log line. Set `said` if the errors have already been reported; they are then logged
        at debug level.
        """
        with self._lock:
            before = dict(self._words)
            kept = before | {name: words for name, words in found.items() if words is not None}
            self._words = {name: words for name, words in kept.items() if found.get(name, words) is not None}
        changed = grouped((words or "", name) for name, words in found.items() if words != before.get(name))
        for words, names in changed.items():
            level = logging.INFO if not words else logging.DEBUG if said else logging.WARNING
            LOG.log(level, "signal %s: %s", first_and_count(names), words or "usable again")

    def replace(self, troubles: Mapping[str, str]) -> None:
        """Replace all errors with those reported by another process."""
        self.tell_all(dict.fromkeys(self.now().keys() - troubles.keys()) | dict(troubles))

    def now(self) -> Mapping[str, str]:
        with self._lock:
            return dict(self._words)


def pod_use_failure(use: Grid, failures: Mapping[str, str], resource: str) -> str | None:
    """Return why pods' use of a resource has no fresh value; None if it has one, or the series merely do not exist."""
    if (use.states == Freshness.FRESH).any():  # a stray series is among the failures too
        return None
    found = map(failures.get, (f"{resource}.pod", f"{resource}.pod_age"))
    if failure := next((words for words in found if words and cause_of(words) is not RemarkCause.NO_SERIES), None):
        return failure
    # A sample without an age is stale too, but that only means that the series for ages do not exist.
    if ((use.states == Freshness.STALE) & np.isfinite(use.ages)).any():
        return "the samples are stale"
    return "the samples are not numbers" if (use.states == Freshness.NAN).any() else None
