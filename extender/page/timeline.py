"""The page's data about the descheduler: evictions, budgets, refusals and plans."""

import re
from collections.abc import Iterable, Iterator, Sequence
from typing import Any, Final

from extender.caches import ReportStatus
from policies.eviction.benefit import describe_effect, is_for_load, verdict_of
from policies.eviction.checks.limits import frees_at, limit_usage
from policies.eviction.checks.order import Trait, checks_with
from policies.model.eviction import Limit
from policies.model.policy import Policy
from policies.model.slos import Slo
from policies.values.evictions import Action, EvictionRecord, RecordState, Verdict
from policies.values.formatting import format_duration
from policies.values.plans import Plan

type Json = dict[str, Any]

MAX_REFUSALS: Final = 200
_MAX_REFUSED_PODS: Final = 20  # listed in one entry
# These safety checks refuse after every eviction, until the pod is gone and its effect is measured.
_AFTER_EVICTION: Final = checks_with(Trait.AFTER_EVICTION) | {"fresh-samples"}
_KINDS: Final = {RecordState.ACCEPTED: "evicted", RecordState.OBSERVED: "observed", RecordState.REFUSED: "refused"}
_VERDICTS: Final = {Verdict.HELPED: "helped", Verdict.IN_VAIN: "in vain", Verdict.UNKNOWN: "not known"}
_IN_SECONDS: Final = re.compile(r"_seconds(_bucket|_sum)?\b|^latency$")  # the latter is the simulator's
_BUCKET: Final = re.compile(r"\ble\s*=")  # a share of the requests, not a time


class RefusalLog:
    """Recent refusals, collected from successive DeschedulerReports, since a report holds only the last cycle.

    If a check refuses evictions on the same node (or for the same workload) in consecutive cycles, these refusals form
    one entry, which keeps the messages of the first cycle. `entries` is replaced as a whole, so readers need no lock.
    """

    def __init__(self) -> None:
        self.entries: tuple[Json, ...] = ()
        self._open: dict[tuple[str, ...], Json] = {}
        self._last_at: float | None = None

    def add(self, report: ReportStatus) -> None:
        """Add the refusals of the report's last cycle, unless that cycle was already added."""
        at = report.last_run_at
        if at is None or at == self._last_at:
            return
        groups: dict[tuple[str, ...], list[Json]] = {}
        for line in _refused(report):
            if line.get("rail") in _AFTER_EVICTION:
                continue
            subject = line.get("node") or line.get("workload") or line.get("trouble", "")
            groups.setdefault((line.get("rail", ""), line.get("rule", ""), subject), []).append(line)
        self._last_at = at
        self._open = {
            key: (self._open.get(key) or _refusal(key, lines, at)) | {"until": at} for key, lines in groups.items()
        }
        current = {entry["id"] for entry in self._open.values()}
        ended = (entry for entry in self.entries if entry["id"] not in current)
        self.entries = (*ended, *self._open.values())[-MAX_REFUSALS:]


def _refused(report: ReportStatus) -> list[Json]:
    return [line for line in report.last_run.get("decisions") or () if line.get("decision") == "refused"]


def _refusal(key: tuple[str, ...], lines: Sequence[Json], at: float) -> Json:
    return lines[0] | {
        "id": "/".join((*key, str(at))),
        "kind": "refused",
        "at": at,
        "more": len(lines) - 1,
        "others": [{"pod": line.get("pod"), "message": line.get("message")} for line in lines[1:_MAX_REFUSED_PODS]],
    }


def describe_checks(report: ReportStatus) -> list[Json]:
    """Return each safety check's refusals in total and in the last cycle, most frequent first."""
    last = report.last_run.get("refusals") or {}
    messages = {line.get("rail"): line.get("message") for line in reversed(_refused(report))}
    totals = {key.partition("/")[2]: count for key, count in report.totals.items() if key.startswith("refusals/")}
    return [
        {"rail": check, "total": total, "last": last.get(check, 0), "message": messages.get(check)}
        for check, total in sorted(totals.items(), key=lambda item: (-item[1], item[0]))
    ]


def describe_record(record: EvictionRecord) -> Json:
    """Return an eviction record as an entry of the timeline."""
    seen = record.verification
    return {
        "id": record.name,
        "kind": _kind(record),
        "surge": record.surge and ": ".join(filter(None, (record.surge.phase, record.surge.message))),
        "at": record.at,
        "pod": f"{record.namespace}/{record.pod}",
        "workload": record.workload and str(record.workload),
        "node": record.node,
        "destination": record.destination,
        "rule": record.rule,
        "reason": record.reason,
        "answer": record.answer,
        "evidence": dict(record.evidence),
        "outcome": {
            "landing": seen.landing,
            "pod": seen.replacement and f"{record.namespace}/{seen.replacement}",
            "node": seen.node,
            "before": dict(seen.before),
            "after": dict(seen.after),
            "verdict": _VERDICTS[verdict_of(record)] if is_for_load(record) else None,
            "benefit": seen.benefit and describe_effect(record, seen.benefit),
        },
    }


def describe_benefits(records: Iterable[EvictionRecord]) -> list[Json]:
    """Return for each rule how many of its moves for load got each verdict."""
    rules: dict[str, Json] = {}
    for record in filter(is_for_load, records):
        if record.rule not in rules:
            rules[record.rule] = {"rule": record.rule} | dict.fromkeys(Verdict, 0)
        rules[record.rule][verdict_of(record)] += 1
    return [{str(key): value for key, value in rules[name].items()} for name in sorted(rules)]


def describe_slo(slo: Slo) -> Json:
    """Return an objective. A policy does not keep the unit of `atMost`, so the metric's name has to show it."""
    in_seconds = slo.at_most is not None and _IN_SECONDS.search(slo.indicator) and not _BUCKET.search(slo.indicator)
    return {
        "name": slo.name,
        "per": slo.per,
        "atMost": format_duration(slo.at_most or 0.0) if in_seconds else slo.at_most,
        "seconds": slo.at_most if in_seconds else None,
        "atLeast": slo.at_least,
        "evictBelow": slo.evict_below,
    }


def _kind(record: EvictionRecord) -> str:
    if record.surging:
        return "surging"
    if record.surge and record.surge.cause:
        return "undone"
    return "moved" if record.surge and record.state is RecordState.ACCEPTED else _KINDS.get(record.state, "unconfirmed")


def describe_plan(plan: Plan) -> Json:
    return {
        "id": plan.name,
        "kind": "plan",
        "at": plan.started_at,
        "phase": plan.phase,
        "active": not plan.phase.ended,
        "observing": plan.observing,
        "trigger": plan.cause,
        "reason": plan.reason,
        "done": {"place": plan.progress.placed, "move": plan.progress.moved, "evict": plan.progress.evicted},
        "steps": [
            {
                "action": entry.action,
                "pod": str(entry),
                "source": entry.source,
                "target": entry.target,
                "surge": entry.surge,
            }
            | ({"tie": entry.tie} if entry.tie else {})
            for entry in plan.entries
        ],
    }


def describe_budgets(policy: Policy, records: Sequence[EvictionRecord], *, now: float, pods: int = 0) -> Iterator[Json]:
    """Yield the remaining evictions under each rolling limit.

    Each entry is for the workload, namespace or node that has used most of the limit. Evictions that were recorded but
    not carried out count only against limits that are not enforced, as in the `limits` check. `pods` is the cluster's
    size. A limit that cannot be sized counts as its `max`, and its entry has `orShare`.
    """
    sections = [("eviction", policy.eviction.limits, policy.moves_pods)]
    if policy.plan.active:
        sections.append(("plan.eviction", policy.plan.eviction.limits, policy.carries_out_plans))
    if policy.consolidates:
        sections.append(("plan.consolidation", policy.plan.consolidation.limits, True))
    for section, limits, enforced in sections:
        made = [record for record in records if record.uses_limits or (not enforced and _observed_in_scope(record))]
        counted = [record for record in made if policy.own_limits_of(record.rule) in {None, section}]
        counted = [record for record in counted if not policy.is_paced_fix(record)]
        for limit in limits:
            if section == "eviction":
                counted = [record for record in made if policy.counts_against(record, limit)]
            sized = limit.for_size(pods) if pods and limit.scope == "cluster" else limit
            yield {"section": section} | _budget(sized, counted, now)


def describe_rule_budgets(policy: Policy, records: Sequence[EvictionRecord], *, now: float) -> Iterator[Json]:
    """Yield the remaining evictions under the limits of each enabled rule, which count only that rule's evictions."""
    observing = not policy.moves_pods
    made = [
        record
        for record in records
        if record.happened or record.uses_limits or (observing and _observed_in_scope(record))
    ]
    for name, rule in policy.rules.items():
        if not rule.enabled:
            continue
        for limit in rule.limits:
            by_this_rule = [record for record in made if record.is_for_rule(name)]
            yield {"section": f"rules.{name}"} | _budget(limit, by_this_rule, now)


def _observed_in_scope(record: EvictionRecord) -> bool:
    return record.state is RecordState.OBSERVED and not record.hypothetical and record.action is not Action.CLEAN_UP


def _budget(limit: Limit, records: Sequence[EvictionRecord], now: float) -> Json:
    times = limit_usage(limit, records, now=now)
    member = max(times, key=lambda member: len(times[member]), default=None)
    used = times.get(member, [])
    return {
        "scope": limit.scope,
        "max": limit.max,
        "window": limit.window,
        "member": member and str(member),
        "left": max(0, limit.max - len(used)),
        "freesAt": frees_at(limit, used),
    } | ({} if limit.or_share is None else {"orShare": limit.or_share})
