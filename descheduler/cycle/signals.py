"""Reads the signals that a cycle needs, each only when a decision depends on it.

This module decides nothing and writes nothing. The pure functions that analyse the signals are in `state.py`.

Decoding the history of healthy nodes would take most of a cycle, and a cache would miss late or deleted samples. So
from 50 nodes on, a cycle reads every node's newest value, but history and pods only where there is trouble. It reads
everything if two reads disagree, or if a query cannot be narrowed. Faults in unread samples are not reported.
"""

import math
import threading
from collections.abc import Callable, Collection, Container, Iterable, Iterator, Mapping, Sequence
from contextlib import AbstractContextManager, contextmanager
from dataclasses import replace
from functools import partial
from itertools import islice
from typing import Any, Final

from descheduler.cycle.newest_samples import NewestSamples
from descheduler.cycle.starving_nodes import find_starving_nodes
from descheduler.cycle.state import (
    CycleState,
    evaluate,
    history_scope,
    inventory_of,
    only_pods,
    traced_pods,
    use_by_uid,
    without_signals,
)
from descheduler.cycle.work_meter import WorkMeter
from descheduler.records.store import RecordList
from descheduler.reporting.reporter import busiest_nodes, in_shares, top_users
from policies.buoyancy.memory_growth import GROWTH_SPAN
from policies.buoyancy.saturation import Saturation, compute_saturation
from policies.eviction.checks.work_in_progress import find_workers, is_idle, may_be_worker
from policies.eviction.context import EvictionContext
from policies.eviction.known_load import Samples
from policies.eviction.verdict.intents import intent_of
from policies.model.loading import LoadedPolicy
from policies.model.policy import memory_rules
from policies.objectives.evaluation import LiveBoundPods
from policies.objectives.latency_objectives import WorkloadObjectives, find_objectives
from policies.rules.analysis import (
    SignalAnalysis,
    build_candidate,
    memory_sources,
    nodes_in_trouble,
    past_memory_failure,
    pods_to_check_for_throttling,
    pods_to_size,
    with_memory,
    with_pod_use,
)
from policies.rules.load.arriving_load import find_arrivals, overloading_surges
from policies.rules.load.throttling import pods_to_check_for_pressure
from policies.rules.objectives.cpu_wait import limited_misses
from policies.values.cluster import Cluster, Node
from policies.values.evictions import Action, Candidate, Proposal, Victim
from policies.values.formatting import format_duration
from policies.values.pods import Pod
from policies.values.records import is_surging
from policies.values.resources import CPU, MEMORY
from policies.values.signals import Grid, Traces
from sources.signals.reader import (
    HistoryScope,
    Inventory,
    NewestSampleReader,
    PodPressureReader,
    PresentLoadReader,
    SignalReader,
    TraceScope,
    pod_use_failure,
)

_NO_PAST: Final = "nodes that are short of memory are skipped, because their pods' recent memory could not be read"
_NO_PAST_CPU: Final = "the recent CPU usage of pods could not be read, so throttling cannot be ruled out"
_SHORT_OUTAGE: Final = 300.0  # seconds; arbitrary: longer than a restart of Prometheus
_POLL: Final = 0.02  # seconds
_MOST_MEASURED: Final = 100  # few enough to be queried by name; the others go by their workload's use


class _OutageTracker:
    """Remembers when each resource was last measured. `read_last` returns that time of the previous process."""

    def __init__(self, read_last: Callable[[], float | None]) -> None:
        self._read_last = read_last
        self._measured_at: dict[str, float] = {}
        self._noted_at = -math.inf

    def note(self, state: CycleState) -> str | None:
        """Return why moves wait for signals that were there a moment ago. After that, some go by requests."""
        now = state.cluster.now
        signals = state.policy.signals
        measured = state.measured_resources
        takes_over = now - self._noted_at > signals.stale_after
        self._noted_at = now
        lacking = [name for name, signal in signals.resources.items() if signal.additive and name not in measured]
        has_failed = any(step.startswith("signal") for step in state.troubles)  # else the series may never have existed
        if takes_over and lacking and has_failed and (last := self._read_last()):
            self._measured_at |= dict.fromkeys(lacking, last)
        self._measured_at |= dict.fromkeys(measured, now)
        for name, at in self._measured_at.items():
            if name in lacking and 0 <= now - at < _SHORT_OUTAGE:
                return f"no node's {name} has been measured for {format_duration(now - at)}"
        return None


class CycleSignals:
    """Builds a cycle's state from the signals.

    `timed` returns a context manager that times the named step of the cycle. `learn` adds what services tolerate.
    `server_time` asks the API server for its time.
    """

    def __init__(
        self,
        open_reader: Callable[[LoadedPolicy, Inventory], SignalReader],
        *,
        timed: Callable[[str], AbstractContextManager[None]],
        pause: Callable[[float], object] = lambda _: None,
        learn: Callable[[CycleState], CycleState] = lambda state: state,
        last_measured: Callable[[], float | None] = lambda: None,
        server_time: Callable[[], float | None] | None = None,
    ) -> None:
        self._learn = learn
        self._server_time = server_time
        self._open_reader = open_reader
        self._timed = timed
        self._pause = pause
        self._outages = _OutageTracker(last_measured)
        self._users: dict[tuple[str, str], tuple[float, list[dict[str, Any]]]] = {}  # by node and resource
        self._lock = threading.RLock()
        self._work_meter = WorkMeter(open_reader)
        self._all_nodes: Mapping[str, Node] = {}
        self._indexed: tuple[Mapping[str, Pod], LiveBoundPods, Container[str] | None] | None = None

    @contextmanager
    def turn(self) -> Iterator[None]:
        """Keep other threads off the reader, which remembers what it was asked about and what failed."""
        while not self._lock.acquire(timeout=_POLL):
            self._pause(_POLL)  # on a simulated clock, the other thread runs only while this one pauses
        try:
            yield
        finally:
            self._lock.release()

    def evaluate(
        self,
        cluster: Cluster,
        record_list: RecordList,
        loaded: LoadedPolicy,
        *,
        age: float = 0.0,
        pace: Callable[[SignalAnalysis], SignalAnalysis] | None = None,
        pass_over: Callable[[CycleState], CycleState] | None = None,
    ) -> CycleState:
        """Read and analyse the signals at the time of a snapshot that was taken `age` seconds ago.

        `pace` marks whether pods are queried and proposed for missed objectives. `pass_over` marks the overloaded
        nodes whose pods need no query.
        """
        policy = loaded.policy
        self._all_nodes = cluster.nodes
        if not policy.needs_steering:
            return without_signals(cluster, record_list, policy)

        # First read the load of the nodes, and find those that are overloaded.
        scope = history_scope(cluster, record_list, policy)
        workload_objectives = find_objectives(cluster, policy) if policy.has_one_line_objectives else None
        reader = self._reader(cluster, loaded, scope=scope, age=age, workload_objectives=workload_objectives)
        with self._timed("signals"):
            history = reader.history(cluster.now, span=policy.history_span)
        with self._timed("evaluate"):
            state = evaluate(cluster, record_list, history, policy, bound_pods=self._index(cluster)[0])

        # Querying pods is expensive, so leave out those that cannot move in this cycle.
        if pace is not None and state.analysis is not None:
            state = replace(state, analysis=pace(state.analysis))
        if pass_over is not None:
            with self._timed("decide"):
                state = pass_over(state)

        # A pod that has left still shows in its node's samples. Its load must not cause another eviction.
        state = self._without_gone(state, loaded)

        # Then read what the remaining pods use, and what the safety checks need to know.
        with self._timed("signals"):
            state, pod_use = self._read_pod_use(state, reader, loaded)
            state = self._detect_mixed_clusters(state, loaded)
            state = self._with_use_history(state, loaded)
            samples = Samples(failure=self._outages.note(state), overloading=self._overloading(state, loaded))
            state = replace(state, samples=samples)
        with self._timed("evaluate"):
            users = tuple(self._top_users(state, pod_use, loaded))
            state = replace(state.with_pod_use(pod_use), top_users=users)
        state = self._with_pod_pressure(state, loaded)
        if policy.learns_tolerances:
            with self._timed("evaluate"):
                state = self._learn(state)

        # metrics-server has no past to ask for later, so workers are sampled in every cycle.
        if policy.signals.source == "metrics-server":
            return self.with_recent_cpu(state, loaded)
        return state

    def _read_pod_use(
        self, state: CycleState, reader: SignalReader, loaded: LoadedPolicy
    ) -> tuple[CycleState, Mapping[str, Grid]]:
        """Query the pods that may move. Return the state, which notes failed queries, and their use by resource."""
        pod_use = self._pod_use(state, loaded)
        state, pod_use = self._with_memory(state, pod_use, loaded)
        state = self._with_past_cpu(state, loaded)
        failures = reader.failures()
        queries = (f"{resource}.{query}" for resource in pod_use for query in ("pod", "pod_age"))
        return state.with_failures(failures, queries), pod_use

    def with_recent_cpu(self, state: CycleState, loaded: LoadedPolicy) -> CycleState:
        """Add the recent CPU usage of all workers, since any might be chosen."""
        if state.samples.recent_cpu or not (workers := [*find_workers(state.cluster, loaded.policy)]):
            return state
        with self._timed("signals"):
            recent_cpu = self._work_meter.measure(workers, state.cluster.nodes, loaded, now=state.cluster.now)
        return replace(state, samples=replace(state.samples, recent_cpu=recent_cpu))

    def measure_again(self, pod: Pod, context: EvictionContext, loaded: LoadedPolicy) -> EvictionContext:
        """Return the context of a pod's last check. A worker may have taken a task since the cycle measured it."""
        if not may_be_worker(pod, context.cluster, loaded.policy):
            return context
        # A last check may have read only a few nodes, and the reader expects all.
        nodes = self._all_nodes or context.cluster.nodes
        with self.turn():
            return context.with_recent_cpu(self._work_meter.measure([pod], nodes, loaded, now=context.now))

    def is_idle(self, pod: Pod, loaded: LoadedPolicy, *, now: float) -> bool:
        """Measure whether a worker is idle. Before the first cycle, none is."""
        if not self._all_nodes:
            return False
        with self.turn():
            return is_idle(pod, self._work_meter.measure([pod], self._all_nodes, loaded, now=now).get(pod.uid))

    def _overloading(self, state: CycleState, loaded: LoadedPolicy) -> Mapping[str, str]:
        """Find the surges whose destination has become overloaded. Only doubtful replacements are queried."""
        if state.analysis is None or not state.record_list.records.where(is_surging):
            return {}
        measure = partial(measure_pods, state=state, open_reader=partial(self._open_reader, loaded))
        return overloading_surges(state.record_list.records, state.analysis, measure)

    def score_destinations(self, state: CycleState, loaded: LoadedPolicy) -> CycleState:
        """Score the nodes as destinations."""
        if not state.policy.needs_steering:
            return state
        use = self.workload_use(state, loaded)
        failures = self._reader(state.cluster, loaded).failures()
        state = self.with_standings(state, use, loaded).with_failures(failures, (f"{name}.workload" for name in use))
        return self.with_recent_cpu(state, loaded)

    def with_standings(self, state: CycleState, workloads: Mapping[str, Grid], loaded: LoadedPolicy) -> CycleState:
        """Score the nodes, given the use of workloads. Only the replacements of recent moves are queried."""
        records = state.record_list.records
        pods = find_arrivals(records, state.analysis) if records and state.analysis else []
        arrivals = measure_pods(pods[:_MOST_MEASURED], state=state, open_reader=partial(self._open_reader, loaded))
        with self._timed("evaluate"):
            state = state.with_standings(workloads, arrivals=arrivals)
        with self._timed("signals"):
            starving = find_starving_nodes(state, partial(self._open_reader, loaded))
        return replace(state, samples=replace(state.samples, starving=starving))

    def use_of(self, pods: Collection[Pod], state: CycleState, loaded: LoadedPolicy) -> Samples:
        """Return the state's samples with the use of a few pods, or with why that could not be read."""
        if (seen := state.analysis) is None:
            return state.samples
        reader = self._open_reader(loaded, only_pods(pods, state.cluster))
        grids = _additive_use(reader, state)
        failures = (
            pod_use_failure(grids[name], reader.failures(), name) for name in state.measured_resources if name in grids
        )
        use = {name: use_by_uid(seen, name, grid) for name, grid in grids.items()}
        failure = next(filter(None, failures), state.samples.failure)
        workers = [pod for pod in pods if may_be_worker(pod, state.cluster, loaded.policy)]
        recent_cpu = self._work_meter.measure(workers, state.cluster.nodes, loaded, now=state.cluster.now)
        return replace(state.samples, use=use, failure=failure, recent_cpu={**state.samples.recent_cpu, **recent_cpu})

    def with_own_use(self, proposals: Sequence[Proposal], state: CycleState, loaded: LoadedPolicy) -> list[Proposal]:
        """Add their measured use to the first candidates of the rules that read no signals themselves."""
        candidates = (candidate for proposal in proposals for candidate in proposal.candidates)
        measured = self._own_use(candidates, state, loaded)
        with_use = partial(_with_use, measured=measured)
        return [
            replace(proposal, candidates=tuple(map(with_use, proposal.candidates))) if measured else proposal
            for proposal in proposals
        ]

    def measure_victims(self, victims: Sequence[Victim], state: CycleState, loaded: LoadedPolicy) -> list[Victim]:
        """Add their measured use to the victims that were chosen by an estimate, for their last check."""
        measured = self._own_use((victim.candidate for victim in victims if not victim.candidate.scores), state, loaded)
        return [replace(victim, candidate=_with_use(victim.candidate, measured=measured)) for victim in victims]

    def _own_use(
        self, candidates: Iterable[Candidate], state: CycleState, loaded: LoadedPolicy
    ) -> Mapping[str, Candidate]:
        moving = (
            candidate
            for candidate in candidates
            if candidate.action is Action.MOVE and not intent_of(candidate, state.policy).for_load
        )
        pods = [candidate.pod for candidate in islice(moving, _MOST_MEASURED)]
        return measure_pods(pods, state=state, open_reader=partial(self._open_reader, loaded))

    def newest(self, state: CycleState, loaded: LoadedPolicy, *, at: float) -> NewestSamples | None:
        """Return the newest samples, which are read on demand; None if the source has none behind its values."""
        if state.analysis is None:
            return None
        reader = self._reader_for_nodes(state.cluster, loaded)
        return NewestSamples(state.analysis, reader, at) if isinstance(reader, NewestSampleReader) else None

    def present_load(
        self, nodes: Collection[str], state: CycleState, loaded: LoadedPolicy, *, at: float
    ) -> Saturation | None:
        """Return the scores of a few nodes at `at`; None if the source can read all of them just as quickly."""
        reader = self._reader_for_nodes(state.cluster, loaded)
        if not isinstance(reader, PresentLoadReader):
            return None
        with self._timed("signals"):
            history = reader.present_load(nodes, at)
        return compute_saturation(history, state.policy.signals, nodes=sorted(nodes))

    def workload_use(self, state: CycleState, loaded: LoadedPolicy) -> Mapping[str, Grid]:
        """Read each workload's usage of the additive resources, whose load moves with a pod."""
        resources = state.policy.signals.resources
        wanted = [name for name, signal in resources.items() if signal.additive and signal.workload is not None]
        reader = self._reader(state.cluster, loaded)
        with self._timed("signals"):
            return {name: reader.workloads(name, state.cluster.now) for name in wanted}

    def additive_use(self, state: CycleState, loaded: LoadedPolicy) -> Mapping[str, Grid] | None:
        """Read every pod's usage of the additive resources, whose load moves with it. Return None if a query fails."""
        reader = self._reader(state.cluster, loaded)
        resources = state.policy.signals.resources
        wanted = [name for name, signal in resources.items() if signal.additive and signal.pod is not None]
        use = {name: reader.pods(name, state.cluster.now) for name in wanted}
        failed = any(pod_use_failure(grid, reader.failures(), name) for name, grid in use.items())
        return None if failed else use

    def _with_use_history(self, state: CycleState, loaded: LoadedPolicy) -> CycleState:
        """Read the workloads' past usage if a move or a plan may follow.

        Reading begins as soon as a node is saturated, so that a large cluster has its history when the debounce ends.
        """
        if (seen := state.analysis) is None:
            return state
        calm = seen.passed_over.issuperset(seen.contention.saturated_now) and not state.compared
        return state if calm and not state.policy.keeps_planner_ready else self.add_use_history(state, loaded)

    def add_use_history(self, state: CycleState, loaded: LoadedPolicy) -> CycleState:
        """Add the workloads' past usage. Only moments that have not been read before are queried."""
        names = state.policy.signals.with_history
        now = state.cluster.now
        return state.with_use_history(
            {name: self._reader(state.cluster, loaded).use_history(name, now) for name in names}
        )

    def _without_gone(self, state: CycleState, loaded: LoadedPolicy) -> CycleState:
        """Subtract the load of pods that have already left a node, wherever that load could cause an eviction.

        The subtraction can change which resource is the most contended. It is therefore repeated until the departed
        pods' usage has been read for every resource that the rules need.
        """
        if (seen := state.analysis) is None:
            return state
        judged = state
        traces = dict[str, Traces | None]()
        while missing := [name for name in judged.wanted if name not in traces]:
            with self._timed("signals"):
                scope = state.trace_scope(seen)
                reader = self._open_reader(loaded, replace(state.leavers(seen), traces=scope))
                for name in missing:  # a pod that left before the debounce began is in the rates for another window
                    span = state.policy.debounce + state.policy.signals.resources[name].rate_window
                    traces[name] = reader.traces(name, state.cluster.now, span=span)
            with self._timed("evaluate"):
                judged = state.without_gone(traces)
        return judged

    def _pod_use(self, state: CycleState, loaded: LoadedPolicy) -> Mapping[str, Grid]:
        """Read the usage of the pods that the rules compare, skipping the series of all others."""
        if not state.wanted:
            return {}
        few = Inventory(nodes=state.cluster.nodes, pods=state.compared)
        reader = self._open_reader(loaded, few)
        names = {*state.wanted}
        if memory_rules(state.policy):  # `_with_memory` reads the memory; a move for it must fit the others too
            additive = (
                name for name, signal in state.policy.signals.resources.items() if signal.additive and signal.pod
            )
            names = names.union(additive) - {MEMORY}
        return {name: reader.pods(name, state.cluster.now) for name in sorted(names)}

    def _with_memory(
        self, state: CycleState, use: Mapping[str, Grid], loaded: LoadedPolicy
    ) -> tuple[CycleState, Mapping[str, Grid]]:
        """Add the working sets that a move depends on to the state and to `use`.

        A move for any resource needs them, since the destination must not run out of memory. Their past is read only
        on nodes that are short of it.
        """
        seen = state.analysis
        nodes = state.cluster.nodes
        now = state.cluster.now
        if seen is None or (wanted := pods_to_size(seen)) is None:
            return state, use
        past = None
        if short := memory_sources(seen):
            pods = {str(pod) for node in short for pod in seen.bound_pods.on(node)}
            few = Inventory(nodes=nodes, pods=pods, traces=TraceScope(nodes=short, pods=pods))
            past = self._open_reader(loaded, few).traces(MEMORY, now, span=GROWTH_SPAN)
        if failure := past_memory_failure(seen, past):
            seen = replace(seen, past_memory_failure=failure)
            state = replace(state, troubles={**state.troubles, f"signal/{MEMORY}.pod": _NO_PAST})
        reader = self._open_reader(loaded, Inventory(nodes=nodes, pods=wanted.names))
        sizes = reader.pods(MEMORY, now)
        seen = replace(seen, pod_memory_failure=pod_use_failure(sizes, reader.failures(), MEMORY))
        return replace(state, analysis=with_memory(seen, wanted, sizes, past)), {**use, MEMORY: sizes}

    def _with_past_cpu(self, state: CycleState, loaded: LoadedPolicy) -> CycleState:
        """Add the recent CPU use of the pods whose own limit may explain the trouble."""
        if state.analysis is None or CPU not in state.wanted:
            return state
        if not (pods := pods_to_check_for_throttling(state.analysis)):
            return state
        past = self._open_reader(loaded, traced_pods(pods, state)).traces(
            CPU, state.cluster.now, span=state.policy.debounce
        )
        troubles = state.troubles if past is not None else {**state.troubles, f"signal/{CPU}.pod": _NO_PAST_CPU}
        return replace(state, analysis=replace(state.analysis, past_cpu=past), troubles=troubles)

    def _with_pod_pressure(self, state: CycleState, loaded: LoadedPolicy) -> CycleState:
        """Add how long the pods that may be short of CPU wait for one."""
        if state.analysis is None or not (pods := pods_to_check_for_pressure(state.analysis)):
            return state
        reader = self._open_reader(loaded, traced_pods(pods, state))
        if not isinstance(reader, PodPressureReader):
            return state
        limited = limited_misses(state.analysis)
        with self._timed("signals"):
            pressure = reader.pod_pressure(state.cluster.now, span=state.policy.debounce, limited=limited)
        return replace(state, analysis=replace(state.analysis, pod_pressure=pressure))

    def _top_users(self, state: CycleState, use: Mapping[str, Grid], loaded: LoadedPolicy) -> Iterator[dict[str, Any]]:
        """Yield the top users of the busiest nodes, as far as their usage is known without another query.

        The kubelets' samples are all in memory. Other sources were asked only about the nodes that pods may leave.
        A node that is passed over keeps its last users until they are stale, or while its last look is repeated.
        """
        seen = state.analysis
        policy = state.policy
        if seen is None or not (busiest := busiest_nodes(seen.saturation, policy)):
            return
        now = state.cluster.now
        asked = {*busiest}
        self._users = {
            key: cached
            for key, cached in self._users.items()
            if key[0] in state.repeated or 0 <= now - cached[0] <= policy.signals.stale_after
        }
        if policy.signals.source == "kubelet":
            names = {str(pod) for node in busiest for pod in seen.bound_pods.on(node)}
            reader = self._open_reader(loaded, Inventory(nodes=state.cluster.nodes, pods=names))
            use = {name: reader.pods(name, state.cluster.now) for name in set(busiest.values())}
        else:
            asked &= nodes_in_trouble(seen)
        for node, name in busiest.items():
            if is_read := node in asked and name in use:
                pods = seen.bound_pods.on(node)
                used = {pod.uid: amount for pod in pods if (amount := use[name].newest(str(pod))) is not None}
                self._users[node, name] = now, top_users(pods, used, name, shares=in_shares(policy, name))
            if is_read or node in seen.passed_over:
                yield from ({"node": node} | user for user in self._users.get((node, name), (now, []))[1])

    def _detect_mixed_clusters(self, state: CycleState, loaded: LoadedPolicy) -> CycleState:
        """Check whether the signals behind a possible eviction include series of other clusters."""
        if state.analysis is None or not state.compared:
            return state
        sources = TraceScope(nodes=nodes_in_trouble(state.analysis), pods=())
        few = Inventory(nodes=state.cluster.nodes, pods=state.compared, traces=sources)
        resources = state.wanted or state.policy.signals.resources
        return replace(state, mixed=self._open_reader(loaded, few).clusters(resources, state.cluster.now))

    def _reader(
        self,
        cluster: Cluster,
        loaded: LoadedPolicy,
        *,
        scope: HistoryScope | None = None,
        age: float = 0.0,
        workload_objectives: WorkloadObjectives | None = None,
    ) -> SignalReader:
        """Return the policy's signal reader for the whole cluster."""
        with self._timed("snapshot"):
            bound, names = self._index(cluster)
            inventory = Inventory(
                nodes=cluster.nodes,
                pods=names,
                history=scope,
                age=age,
                workload_objectives=workload_objectives or {},
                bound=bound.by_name.values,
                server_time=self._server_time,
            )
            return self._open_reader(loaded, inventory)

    def _reader_for_nodes(self, cluster: Cluster, loaded: LoadedPolicy) -> SignalReader:
        """Return the policy's signal reader for a second look at some nodes."""
        _, pod_names = self._index(cluster)
        return self._open_reader(loaded, Inventory(nodes=cluster.nodes, pods=pod_names))

    def _index(self, cluster: Cluster) -> tuple[LiveBoundPods, Container[str] | None]:
        """Return the bound pods and the names of all live ones, which are kept until a pod changes."""
        known = self._indexed
        if known is None or known[0] is not cluster.pods or known[1].workload_of is not cluster.workload_of:
            bound_pods = LiveBoundPods.of(cluster)
            known = self._indexed = cluster.pods, bound_pods, inventory_of(cluster, bound_pods).pods
        return known[1:]


def _with_use(candidate: Candidate, *, measured: Mapping[str, Candidate]) -> Candidate:
    known = None if candidate.scores else measured.get(candidate.pod.uid)
    return candidate if known is None else replace(candidate, scores=known.scores).noting(pod_scores=known.pod_scores)


def measure_pods(
    pods: Collection[Pod], *, state: CycleState, open_reader: Callable[[Inventory], SignalReader]
) -> Mapping[str, Candidate]:
    """Query the use of a few pods, and return them as candidates by UID."""
    if not pods or state.analysis is None:
        return {}
    reader = open_reader(only_pods(pods, state.cluster))
    measured = with_pod_use(state.analysis, _additive_use(reader, state))
    return {pod.uid: build_candidate(measured, pod, rule="", reason="", slack=None) for pod in pods}


def _additive_use(reader: SignalReader, state: CycleState) -> Mapping[str, Grid]:
    signals = state.policy.signals
    additive = (name for name, signal in signals.resources.items() if signal.additive and signals.measure_pods(name))
    return {name: reader.pods(name, state.cluster.now) for name in additive}
