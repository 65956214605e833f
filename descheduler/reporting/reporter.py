"""Writes the DeschedulerReport, which holds the current state, the last run and running totals.

The report keeps the results of a short-lived run available after its process has exited.

Only the leader writes it. Its size is bounded: one run, at most a hundred decisions, a few top users and overloaded
nodes, and totals over fixed sets of keys.
"""

import logging
import math
from collections import Counter
from collections.abc import Callable, Iterable, Mapping, Sequence
from contextlib import suppress
from functools import partial
from typing import Any, Final

import numpy as np

from descheduler.records.expiry import NO_TIME_BELIEVED
from descheduler.reporting.decisions import CycleResult, DecisionKind, EvictionDecision
from descheduler.reporting.totals import Count, with_totals
from policies.buoyancy.saturation import Saturation, above, amount
from policies.model.policy import Policy
from policies.totals.adding import add_entries
from policies.totals.moves import count_plan, count_removable
from policies.values.handover import ClosedNode, ConsolidationReport
from policies.values.messages import Message, PatchCause
from policies.values.plans import Plan
from policies.values.pods import Pod
from policies.values.resources import CPU, MEMORY
from policies.values.sightings import Sightings
from policies.values.status import State, Status
from policies.values.tolerances import Tolerances
from policies.values.totals import Entry, Totals
from sources.kube import api, custom_resources
from sources.kube.api import KubeApi
from sources.kube.custom_resources import encode_plan_status
from sources.kube.decode.fields import rfc3339, unix_seconds, unix_seconds_or_none
from sources.kube.report.avoided_nodes import AVOIDED_NODES
from sources.kube.report.clock_leap import ClockReadings, decode_clock_readings
from sources.kube.report.consolidation import encode_closed, encode_consolidation
from sources.kube.report.misplaced_since import MISPLACED_SINCE, decode_sightings
from sources.kube.report.objective_limits import TOLERANCES, decode_last_use, decode_tolerances
from sources.kube.report.prometheus_usage import RUN_USAGE, decode_run_usage, encode_run_usage
from sources.kube.report.totals import DAILY_TOTALS, decode_daily_totals
from sources.kube.report.waiting import encode_misses, encode_overloads
from sources.prometheus.usage import METER
from sources.runtime import Clock, SystemClock

_LOG: Final = logging.getLogger("descheduler.reporting")
NAME: Final = "descheduler"
MOST_DECISIONS: Final = 100
_LONGEST_TEXT: Final = 512
_CONSOLIDATION: Final = "consolidation"
_MOST_NOTED: Final = 240 * 1024  # an object's annotations may have 256 KiB
_TRIES: Final = 3
# A report is stale after three missed runs. A CronJob does not know its schedule, so the last interval is used.
_MISSED_RUNS: Final = 3
_SHORTEST_PERIOD: Final = 200.0
_LONGEST_PERIOD: Final = 3600.0  # a longer gap is treated as an outage

MOST_NODES: Final = 5
MOST_USERS: Final = 3

type _Edit = Callable[[dict[str, Any]], dict[str, Any]]


class Reporter:
    """Reads and writes the report of one namespace. A single run (`once`) also leaves what it asked of Prometheus.

    A write that fails is logged, and returns False. `read_sightings` and `read_tolerances` raise `ApiError` instead.
    """

    def __init__(self, api: KubeApi, *, namespace: str, clock: Clock | None = None, once: bool = False) -> None:
        self._asked_before = METER.total if once else None
        self._once = once
        self._api = api
        self._clock = clock or SystemClock()
        self._namespace = namespace
        self._written: dict[str, Any] | None = None  # saves a read: if it is outdated, the server refuses the write
        self.daily: Totals | None = None  # as last stored

    def read_sightings(self) -> Sightings:
        """Return since when the last run, of any process, had seen pods misplaced."""
        return decode_sightings(self._read())

    def read_tolerances(self) -> tuple[Tolerances, Mapping[str, float]]:
        """Return what the last run, of any process, knew about services, and the nodes' CPU use if it stored that."""
        report = self._read()
        return decode_tolerances(report), decode_last_use(report)

    def read_last_measured(self) -> float | None:
        """Return the time of the last run, if it could read its signals. A single run, which cannot wait, gets None."""
        with suppress(api.ApiError):
            run = {} if self._once else (self._read().get("status") or {}).get("lastRun") or {}
            failed = (step for step in run.get("troubles") or () if not step.startswith("signal/slo/"))
            if not any(step.startswith("signal") for step in failed):
                return unix_seconds_or_none(run.get("at"))
        return None

    def read_clock_readings(self) -> ClockReadings | None:
        """Return what the last run, of any process, made of the clock; None if there was no run."""
        try:
            return decode_clock_readings(self._read())
        except api.ApiError:
            return NO_TIME_BELIEVED

    def is_current_for(self, policy_hash: str) -> bool:
        """Return whether the last run had this policy, and the next is not overdue; False if that cannot be read."""
        try:
            status = self._read().get("status") or {}
        except api.ApiError:
            return False
        same = (status.get("lastRun") or {}).get("policyHash") == policy_hash
        return same and self._clock.now() < (unix_seconds_or_none(status.get("staleAt")) or 0.0)

    def _read(self) -> Mapping[str, Any]:
        try:
            return self._api.request("GET", custom_resources.reports_path(self._namespace, NAME), timeout=5.0).body
        except api.NotFound:
            return {}

    def write(
        self,
        result: CycleResult,
        *,
        consolidating: bool = True,
        sightings: str = "",
        tolerances: str | None = None,
        annotations: Mapping[str, str] | None = None,
        count: Count | None = None,
    ) -> bool:
        """Replace the last run and update the totals.

        Unless `consolidating` is set, what an earlier policy found about consolidation is removed. `sightings` comes
        from `encode_sightings`, and `tolerances` from `encode_tolerances`; None keeps the stored ones.
        Other `annotations` are set, or removed if they are empty. `count` updates the daily totals.
        """

        def change(status: dict[str, Any]) -> dict[str, Any]:
            run = {"lastRun": last_run(result), "totals": updated_totals(status.get("totals") or {}, result)}
            state = {} if result.status is None else encode_state(result.status, status, at=result.at)
            kept = {name: value for name, value in status.items() if consolidating or name != _CONSOLIDATION}
            return kept | run | state

        notes = {MISPLACED_SINCE: sightings, **(annotations or {})}
        notes |= {} if tolerances is None else {TOLERANCES: tolerances}
        return self._change(change, notes, counted=partial(with_totals, count=count, now=result.at) if count else dict)

    def write_status(self, new: Status) -> bool:
        """Update only the state, when there is no run to report."""
        return self._change(lambda status: status | encode_state(new, status, at=self._clock.now()))

    def write_plan(self, plan: Plan, *, outcome: str, keep_no_plan: bool = False) -> bool:
        """Replace the report's last plan and update the totals."""
        key = f"plans/{plan.trigger}/{outcome}"

        def change(status: dict[str, Any]) -> dict[str, Any]:
            totals = _counts(status.get("totals") or {})
            totals = totals | {key: totals.get(key, 0) + 1}
            kept = status if keep_no_plan else _without_no_plan(status)
            return kept | {"lastPlan": last_plan(plan), "totals": totals}

        return self._change(change, counted=_adding(partial(count_plan, plan), now=plan.finished_at or plan.started_at))

    def write_no_plan(self, why: str, *, trigger: str, at: float) -> bool:
        """Set `noPlan` to the reason why pending pods have no plan."""
        seen = {"at": rfc3339(at), "trigger": trigger, "reason": why[:_LONGEST_TEXT]}
        return self._change(lambda status: status | {"noPlan": seen})

    def withdraw_no_plan(self) -> bool:
        """Remove `noPlan` once no pod is pending."""
        return self._change(_without_no_plan)

    def write_consolidation(self, report: ConsolidationReport) -> bool:
        """Replace what is reported about consolidation."""
        counted = _adding(partial(count_removable, report), now=report.at)
        return self._change(lambda status: status | {_CONSOLIDATION: encode_consolidation(report)}, counted=counted)

    def write_closed(self, nodes: Sequence[ClosedNode]) -> bool:
        """Replace only the list of closed nodes, if consolidation is reported."""

        def change(status: dict[str, Any]) -> dict[str, Any]:
            known = status.get(_CONSOLIDATION)
            return status | {_CONSOLIDATION: known | {"closed": encode_closed(nodes)}} if known else status

        return self._change(change)

    def _change(self, change: _Edit, notes: Mapping[str, str] | None = None, *, counted: _Edit = dict) -> bool:
        """Read, modify and write the report, retrying on conflicts: cycles and plans write it from separate threads."""

        def edit(report: dict[str, Any]) -> dict[str, Any]:
            report = counted(report) if notes is None else _annotated(counted(report), notes)
            changed = report | {"status": change(report.get("status") or {})}
            return changed if notes is None else self._with_usage(changed)

        try:
            for _ in range(_TRIES):
                try:
                    self._try(edit)
                except api.Conflict, api.AlreadyExists:
                    continue
                return True
        except api.ApiError as error:
            _LOG.warning("failed to write the report: %s", error)
            return False
        _LOG.warning("failed to write the report: every attempt conflicted with another writer")
        return False

    def _with_usage(self, report: dict[str, Any]) -> dict[str, Any]:
        if self._asked_before is None or not (usage := METER.total.since(self._asked_before)).queries:
            return report
        at = int(unix_seconds(report["status"]["lastRun"]["at"]))
        metadata = report["metadata"]
        text = encode_run_usage(decode_run_usage(report) | {at: usage})
        return report | {"metadata": metadata | {"annotations": metadata.get("annotations", {}) | {RUN_USAGE: text}}}

    def _try(self, change: _Edit) -> None:
        path = custom_resources.reports_path(self._namespace, NAME)
        known = self._written
        self._written = None
        if known is not None:
            with suppress(api.Conflict, api.NotFound):
                self._replace(path, known, change)
                return
        try:
            seen = self._api.request("GET", path, timeout=5.0).body
        except api.NotFound:
            body = change(self._new_report())
            self._api.request("POST", custom_resources.reports_path(self._namespace), body=body, timeout=5.0)
            self.daily = decode_daily_totals(body)
            return
        self._replace(path, seen, change)

    def _replace(self, path: str, seen: dict[str, Any], change: _Edit) -> None:
        self._written = self._api.request("PUT", path, body=change(seen), timeout=5.0).body or None
        self.daily = decode_daily_totals(self._written or {})

    def _new_report(self) -> dict[str, Any]:
        return {
            "apiVersion": custom_resources.API_VERSION,
            "kind": "DeschedulerReport",
            "metadata": {"name": NAME, "namespace": self._namespace},
            "spec": {},
            "status": {},
        }


def _adding(entries: Callable[[], Iterable[Entry]], *, now: float) -> _Edit:
    return partial(with_totals, count=lambda account: add_entries(account, entries(), now=now), now=now)


def _annotated(report: dict[str, Any], notes: Mapping[str, str]) -> dict[str, Any]:
    """Set annotations, or remove those that are empty. Sightings give up their end if not all fit."""
    metadata = dict(report.get("metadata") or {})
    merged = {**(metadata.pop("annotations", None) or {}), **notes}
    room = _MOST_NOTED - sum(len(merged.get(key, "")) for key in (TOLERANCES, DAILY_TOTALS, AVOIDED_NODES))
    merged[MISPLACED_SINCE] = merged[MISPLACED_SINCE][: max(0, room)]
    annotations = {key: text for key, text in merged.items() if text or key not in notes}
    return report | {"metadata": metadata | ({"annotations": annotations} if annotations else {})}


def _without_no_plan(status: Mapping[str, Any]) -> dict[str, Any]:
    return {name: value for name, value in status.items() if name != "noPlan"}


def _counts(totals: Mapping[str, Any]) -> dict[str, int]:
    return {key: value for key, value in totals.items() if isinstance(value, int)}


def encode_state(status: Status, before: Mapping[str, Any], *, at: float) -> dict[str, Any]:
    """Return the report's fields for the descheduler's state. `before` is the report's previous status."""
    gap = at - (unix_seconds_or_none(before.get("updatedAt")) or at)
    period = max(_SHORTEST_PERIOD, min(gap, _LONGEST_PERIOD))
    since = {
        (condition.get("type"), condition.get("status")): condition.get("lastTransitionTime")
        for condition in before.get("conditions") or ()
    }

    def condition(state: State) -> dict[str, str]:
        holds = state in status.causes
        shown = state if holds else status.state
        kind = _camel_case(state)
        value = str(holds)
        return {
            "type": kind,
            "status": value,
            "reason": _camel_case(shown),
            "message": status.causes.get(state, "")[:_LONGEST_TEXT],
            "lastTransitionTime": since.get((kind, value)) or rfc3339(at),
        }

    return {
        "state": str(status.state),
        "cause": status.cause[:_LONGEST_TEXT],
        "causeKind": str(status.kind),
        "pauseChecksum": status.pause,
        "conditions": [condition(state) for state in State],
        "updatedAt": rfc3339(at),
        "staleAt": rfc3339(at + _MISSED_RUNS * period),
    }


def _camel_case(state: State) -> str:
    return state.title().replace("-", "")


def last_plan(plan: Plan) -> dict[str, Any]:
    status = encode_plan_status(plan)
    return {
        "name": plan.name,
        "at": rfc3339(plan.started_at),
        "trigger": plan.trigger,
        "mode": "observe" if plan.observing else "enforce",
        "phase": str(plan.phase),
        "reason": plan.reason[:_LONGEST_TEXT],
        "placed": status["placed"],
        "moved": status["moved"],
        "evicted": status["evicted"],
    }


def last_run(result: CycleResult) -> dict[str, Any]:
    """Return the report's section for one run. Victims come first, so that truncation drops only refusals."""
    lines = sorted(result.decisions, key=lambda line: line.kind is DecisionKind.REFUSED)
    optional = {
        "topUsers": [*result.top_users],
        "overloads": encode_overloads(result.overloads),
        "overloadWait": result.overload_wait,
        "misses": encode_misses(result.misses),
        "interval": result.interval,
    }
    return {
        "at": rfc3339(result.at),
        "duration": round(result.duration, 3),
        "mode": result.mode,
        "policyHash": result.policy_hash,
        "summary": result.summary()[:_LONGEST_TEXT],
        "candidates": result.candidates,
        "evictable": result.evictable,
        "decisions": [_line(line) for line in lines[:MOST_DECISIONS]],
        "omitted": max(0, len(lines) - MOST_DECISIONS),
        "refusals": dict(result.refusals()),
        "rules": dict(Counter(line.rule for line in result.decisions)),
        "troubles": {step: text[:_LONGEST_TEXT] for step, text in result.troubles.items()},
    } | {key: value for key, value in optional.items() if value not in (None, [])}


def _line(line: EvictionDecision) -> dict[str, Any]:
    typed = (part.cause for part in (line.message, line.reason) if isinstance(part, Message))
    causes = (cause.value for cause in typed if isinstance(cause, PatchCause))
    until = None if line.until is None else rfc3339(line.until)
    texts = line.texts() | {"patchCause": next(causes, None), "until": until}
    return {key: text[:_LONGEST_TEXT] for key, text in texts.items() if text}


def updated_totals(totals: Mapping[str, Any], result: CycleResult) -> dict[str, int]:
    """Return the totals after one more run, under keys such as `evictions/<rule>/<decision>` and `refusals/<check>`."""
    new: Counter[str] = Counter(_counts(totals))
    new["cycles"] += 1
    for line in result.decisions:
        if line.kind is DecisionKind.REFUSED:
            new[f"refusals/{line.check}"] += 1
        else:
            new[f"evictions/{line.rule}/{line.kind}"] += 1
    for record in result.moves:
        new[f"evictions/{record.rule}/{DecisionKind.EVICTED if record.counts else 'undone'}"] += 1
    for record, seen in result.landed:
        new[f"outcomes/{record.rule}/{seen.landing}"] += 1
    for record, benefit in result.verdicts():
        new[f"verdicts/{record.rule}/{benefit.verdict}"] += 1
    for _, resource, seconds in result.overload_removed():
        if round(seconds):
            new[f"overload-seconds/{resource}/{'removed' if seconds > 0 else 'added'}"] += abs(round(seconds))
    for step in result.troubles:
        new[f"troubles/{step}"] += 1
    return dict(new)


def busiest_nodes(saturation: Saturation, policy: Policy) -> dict[str, str]:
    """Return the few most loaded nodes that take no new pods, the busiest first, each with its busiest resource."""
    scores = np.nan_to_num(saturation.scores[:, :, -1])
    highest = scores.max(axis=0, initial=0.0)
    rows = np.flatnonzero(above(highest, 1 - policy.buoyancy.filter_below)).tolist()
    rows.sort(key=lambda row: (-highest[row], saturation.nodes[row]))
    return {saturation.nodes[row]: saturation.resources[scores[:, row].argmax()] for row in rows[:MOST_NODES]}


def top_users(pods: Iterable[Pod], use: Mapping[str, float], resource: str, *, shares: bool) -> list[dict[str, Any]]:
    """Return the pods that use most of a resource, with their usage and requests in cores or base units.

    `use` is keyed by pod UID. With `shares`, it holds shares of the node, which cannot be compared with requests.
    """
    measured = [pod for pod in pods if math.isfinite(use.get(pod.uid, math.nan))]  # JSON has no infinity
    measured.sort(key=lambda pod: (-use[pod.uid], str(pod)))
    return [
        {"pod": str(pod), "resource": resource}
        | ({"share": use[pod.uid]} if shares else {"use": use[pod.uid], "requests": amount(pod.requests, resource)})
        for pod in measured[:MOST_USERS]
    ]


def in_shares(policy: Policy, resource: str) -> bool:
    """Return whether pods' usage of a resource is measured as a share of the node instead of in cores or bytes."""
    if policy.signals.source == "prometheus":
        return policy.signals.resources[resource].pod_per != "allocatable"
    return resource not in {CPU, MEMORY}
