"""A frame: what the page shows at one moment, read from a replica's caches without any I/O.

The format is private to the page, whose script is always shipped with its data. An unknown value is null, never 0.
"""

import time
from collections import Counter
from collections.abc import Iterable, Iterator, Sequence
from itertools import islice, repeat
from operator import attrgetter
from typing import Final, NamedTuple

from extender.page import timeline
from extender.page.consolidation import describe_consolidation
from extender.page.drains import HoldWatch
from extender.page.outages import describe_outages
from extender.page.services import ServiceDescriber
from extender.page.timeline import Json, RefusalLog
from extender.page.waiting import describe_waits
from extender.replica_state import ReplicaState
from policies.model.enforcing import describe_reach
from policies.model.policy import Policy
from policies.plans.node_bound_pods import describe_growth
from policies.scope import workload_of
from policies.totals.wording import describe_usual_period
from policies.values.cluster import Node, why_unusable
from policies.values.evictions import EvictionRecord, RecordState
from policies.values.pods import Pod
from policies.values.service_states import ServiceState
from policies.values.status import CauseKind
from policies.values.tolerances import SHARED_UP_TO

MAX_RECORDS: Final = 300
MAX_PLANS: Final = 5
_MOST_SERVICES: Final = 200
_WORK: Final = 0.0003  # seconds; a small part of a filter call
_REST: Final = 0.0007


class _NodeRow(NamedTuple):
    """A node's data for the page, sent as an array because keys would triple the size of a frame.

    `decodeNode` in nodes.js expects the fields in this order.
    """

    name: str
    unusable: str | None
    signals: str = "missing"
    headroom: float | None = None
    contested: str | None = None
    slack: float | None = None
    buoyancy: float | None = None
    overloaded: bool = False
    scores: Sequence[float | str | None] = ()  # by resource: its score, or why it has none
    assumed: Sequence[float | None] = ()
    left_out: str | None = None
    pressure: Sequence[float | None] = ()


class FrameReader:
    """Reads the page's frames and pod lists from a replica's state.

    If `paced` is set, it pauses regularly to release the GIL to the webhook threads.
    """

    def __init__(self, memory: ReplicaState, *, paced: bool = False, holds: HoldWatch | None = None) -> None:
        self.memory = memory
        self._paced = paced
        self._holds = holds
        self._refusals = RefusalLog()
        self._refusals.add(memory.reports.status)
        memory.reports.listeners.append(self._refusals.add)

    def frame(self, *, now: float, warnings: Iterable[str] = ()) -> Json:
        """Return the state at `now` (Unix seconds), with `warnings` to show above it."""
        memory = self.memory
        compiled = memory.compiled_policies.current
        report = memory.reports.status
        slacks = memory.scores.readings.slacks
        policy = compiled.policy
        resources = sorted(policy.signals.resources)
        full_at = policy.signals.full_shares()
        known = [*memory.cache.nodes.values()]
        nodes = [self._node(node, resources) for node in self._each(known)]
        records = sorted(memory.records.all(), key=attrgetter("at"))
        states = Counter(record.state for record in self._each(records) if not _is_listed_since(record, policy))
        plans = sorted(memory.plans.active_plan.known(), key=attrgetter("started_at"))[-MAX_PLANS:]
        objectives = self._objectives(records, now)
        slack = _lowest(workload["slack"] for workload in slacks.workloads)
        mode = report.last_run.get("mode", policy.mode)
        daily = report.daily
        return {
            "at": now,
            "balances": describe_usual_period(daily, now=now, observing=mode == "observe") if daily else [],
            "warnings": [*warnings, *([report.cause] if report.cause_kind == CauseKind.NAMESPACE_STOPPED else ())],
            "waiting": describe_waits(memory, self._each(known), records, now=now),
            "troubles": describe_outages(self.pods(), self._each(known)),
            "policy": {
                "hash": compiled.digest,
                "mode": mode,
                "reach": _reach(policy, observing=mode == "observe"),
                "steeredBy": policy.steering.by,
                "filterBelow": policy.buoyancy.filter_below,
                "descheduleBelow": policy.buoyancy.deschedule_below,
                "resources": resources,
                "fullAt": full_at,
                "slos": [*map(timeline.describe_slo, policy.slos)],
            },
            "summary": {
                "at": now,
                **_busiest(self._each(nodes), [full_at.get(name, 1.0) for name in resources]),
                "headroom": _lowest(node.headroom for node in nodes),
                "slack": slack,
                "slo": next((workload["slo"] for workload in slacks.workloads if workload["slack"] == slack), None),
                "missed": _missed(objectives),
                "pods": len(memory.cache),
                "pending": len(memory.cache.pending()),
                "evicted": states[RecordState.ACCEPTED],
                "observed": states[RecordState.OBSERVED],
            },
            "nodes": [*map(tuple, self._each(nodes))],
            "workloads": slacks.workloads,
            "objectives": objectives,
            "cycle": {
                "at": report.last_run_at,
                "troubles": report.last_run.get("troubles") or {},
                "state": report.state_at(now),
                "starting": report.is_starting(now),
                "cause": report.cause,
            },
            "decisions": [*map(timeline.describe_record, self._each(records[-MAX_RECORDS:])), *self._refusals.entries],
            "benefits": timeline.describe_benefits(self._each(records)),
            "rails": timeline.describe_checks(report),
            "budgets": [*self._each(timeline.describe_budgets(policy, records, now=now, pods=len(memory.cache)))],
            "plans": [*map(timeline.describe_plan, self._each(plans))],
            "drains": self._holds and self._holds.describe(now=now),
            "noPlan": report.no_plan,
            "consolidation": describe_consolidation(
                report.consolidation, self._each(known), mode=policy.plan.consolidation.mode
            ),
        }

    def _objectives(self, records: Sequence[EvictionRecord], now: float) -> Json | None:
        report = self.memory.reports.status
        if not (known := report.tolerances).services:
            return None
        describer = ServiceDescriber(known, now=now)
        describer.add_actions(self.memory.compiled_policies.current.policy, self._each(records))
        describer.add_requests(report.last_run)
        return describer.overview() | {
            "services": [*self._each(islice(describer.services(), _MOST_SERVICES))],
            "limits": {name: service.tolerates for name, service in known.services.items()},
            "sharedUpTo": SHARED_UP_TO,
        }

    def pods(self) -> Iterator[Pod]:
        """Yield the pending pods, then the bound ones."""
        yield from self._each(self.memory.cache.pending())
        # Popped one by one: freeing a list of 150,000 pods at once holds the GIL for milliseconds.
        bound = self.memory.cache.pods()
        yield from self._each(bound.pop() for _ in range(len(bound)))

    def _node(self, node: Node, resources: Sequence[str]) -> _NodeRow:
        score_cache = self.memory.scores
        standing = score_cache.standing(node.name)
        if standing is None:
            why = score_cache.ratings.left_out.get(node.name)
            return _NodeRow(node.name, why_unusable(node), "left out" if why else "missing", left_out=why)
        if standing.headroom is None:
            signals = "stale" if "stale" in standing.absent.values() else "missing"
        else:
            signals = "partial" if standing.absent else "fresh"
        scores = standing.scores
        return _NodeRow(
            name=node.name,
            unusable=why_unusable(node),
            signals=signals,
            headroom=_rounded(standing.headroom),
            contested=standing.contested,
            slack=_rounded(standing.slack),
            buoyancy=_rounded(standing.filter_buoyancy),
            overloaded=node.name in score_cache.ratings.below,
            scores=[_rounded(scores[name]) if name in scores else standing.absent.get(name) for name in resources],
            assumed=[_rounded(standing.assumed.get(name, 0)) for name in resources] if standing.assumed else (),
            pressure=[_rounded(standing.pressure.get(name, 0)) for name in resources] if standing.pressure else (),
        )

    def _each[T](self, items: Iterable[T]) -> Iterable[T]:
        return _with_pauses(items) if self._paced else items


def _is_listed_since(record: EvictionRecord, policy: Policy) -> bool:
    return record.state is RecordState.OBSERVED and policy.observes_others and policy.acts_in(record.namespace)


def _reach(policy: Policy, *, observing: bool) -> Json | None:
    """Say where Bayplan acts. Return None if the descheduler is `observing` under another policy than this one."""
    if observing and policy.moves_pods:
        return None
    return {"text": describe_reach(policy), "moves": policy.moves_pods, "mixed": policy.observes_others}


def describe_pod(pod: Pod) -> Json:
    """Return a pod's row; `node` is empty while it is pending."""
    return {
        "name": str(pod),
        "node": pod.node or "",
        "workload": workload_of(pod),
        "status": "Terminating"
        if pod.terminating
        else "Ready"
        if pod.ready
        else "Not ready"
        if pod.node
        else "Pending",
        "unscheduled": pod.unscheduled,
        **({} if pod.deferred is None else {"deferred": describe_growth(pod.deferred)}),
        "scheduler": pod.scheduler_name,
        "priority": pod.priority,
        "createdAt": pod.created_at,
        "requests": {name: float(amount) for name, amount in sorted(pod.requests.amounts.items()) if name != "pods"},
    }


def _with_pauses[T](items: Iterable[T]) -> Iterator[T]:
    """Yield the items, sleeping whenever the consumer has worked for `_WORK` seconds."""
    until = time.perf_counter() + _WORK
    for item in items:
        yield item
        if time.perf_counter() > until:
            time.sleep(_REST)
            until = time.perf_counter() + _WORK


def _missed(objectives: Json | None) -> int | None:
    """Return how many services miss their objectives, or None if none is measured."""
    if objectives is None or objectives["stale"]:
        return None
    missed: int = objectives["counts"][ServiceState.MISSED]
    return missed if missed or objectives["counts"][ServiceState.MET] else None


def _busiest(nodes: Iterable[_NodeRow], full_at: Sequence[float]) -> Json:
    """Return the busiest node, its load without what is assumed for new pods, and the part of that which is use."""
    loads = (
        (score - (assumed or 0.0), full, pressure or 0.0, node.name)
        for node in nodes
        for score, assumed, pressure, full in zip(
            node.scores, node.assumed or repeat(0.0), node.pressure or repeat(0.0), full_at, strict=False
        )
        if isinstance(score, float)
    )
    if (busiest := max(loads, default=None)) is None:
        return {"busiest": None, "load": None, "use": None}
    score, full, pressure, name = busiest
    return {"busiest": name, "load": score * full, "use": (score - pressure) * full}


def _rounded(value: float | None) -> float | None:
    return None if value is None else round(float(value), 3)


def _lowest(values: Iterable[float | None]) -> float | None:
    return min((value for value in values if value is not None), default=None)
