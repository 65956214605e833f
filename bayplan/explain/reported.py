"""Completes a pod's verdict with what the services found, where the rules for load cannot be run from here."""

from collections.abc import Mapping
from typing import Any

from bayplan.cluster.load import (
    describe_load,
    estimates_pressure,
    measured_pressure,
    measured_scores,
    newest_pressure,
    newest_scores,
)
from bayplan.explain.inputs import Inputs, Json
from policies.eviction.checks.limits import LIMITS
from policies.explain.evaluation import EvictionCase
from policies.rules.registry import RuleInput, rules_for
from policies.values.evictions import RecordState
from policies.values.pods import Pod
from sources.kube.decode.fields import unix_seconds_or_none


class ServiceFindings:
    """The extender's node scores, and the descheduler's last decisions if they are recent and by the same policy."""

    def __init__(self, inputs: Inputs, case: EvictionCase, placement: Json | None) -> None:
        self._case = case
        self._policy_hash = inputs.loaded.hash
        self._rows = {row["node"]: row for row in placement["nodes"]} if placement else {}
        run = inputs.report.get("lastRun") or {}
        stale_at = unix_seconds_or_none(inputs.report.get("staleAt"))
        current = run.get("policyHash") == inputs.loaded.hash and (stale_at is None or stale_at >= case.context.now)
        self._decisions: list[Json] | None = (run.get("decisions") or []) if current else None

    def load_of(self, node: str) -> dict[str, float]:
        """Return a node's scores by resource; without the extender, from the history."""
        return self._reported_load(node) or latest_scores(self._case, node)

    def _reported_load(self, node: str) -> dict[str, float]:
        return measured_scores(self._rows.get(node, {}))

    def pressure_of(self, node: str) -> dict[str, float]:
        """Return the part of each of a node's scores that is pressure; without the extender, from the history."""
        if self._reported_load(node):
            return measured_pressure(self._rows[node])
        return {} if self._case.analysis is None else newest_pressure(self._case.analysis.saturation, node)

    def complete(self, eviction: Json, pod: Pod) -> Json:
        """Return the verdict with the descheduler's decisions for the rules that lacked a history here."""
        rules = self._unevaluated_rules(pod)
        node = pod.node or ""
        on_node = [
            decision
            for decision in self._decisions or ()
            if decision.get("rule") in rules and decision.get("node") == node
        ]
        if not rules or (self._rows and not self.load_of(node) and not on_node):
            return eviction  # in the second case, the services do not measure its node either
        wanted = {
            decision["rule"]: _proposal(decision, at)
            for at, decision in enumerate(on_node, 1)
            if decision.get("pod") == str(pod)
        }
        wanted = wanted or self._observed_before(pod, on_node)
        why_unknown = self._why(node, is_wanted=bool(wanted))
        # The last cycle's refusals for the whole node have a section of their own.
        heard = {*wanted} or {decision["rule"] for decision in on_node if "pod" not in decision}
        verdict = {"proposed": True, "verdict": "stays" if eviction["rails"] else "evictable"} if wanted else {}
        return (eviction | verdict) | {
            "rules": [*eviction["rules"], *wanted.values()],
            "notProposed": [skipped for skipped in eviction["notProposed"] if skipped["rule"] not in rules],
            "notEvaluated": [{"rule": rule, "why": why_unknown} for rule in rules if rule not in heard],
        }

    def _observed_before(self, pod: Pod, on_node: list[Json]) -> dict[str, Json]:
        """An observed move uses up its node's limit, so the next cycles report the trouble without naming the pod."""
        waiting = {decision["rule"] for decision in on_node if "pod" not in decision and decision.get("rail") == LIMITS}
        return {
            record.rule: _proposal({"rule": record.rule, "reason": record.reason}, 1) | {"record": record.name}
            for record in self._case.context.view.pod_records(pod.uid)
            if record.state is RecordState.OBSERVED
            and record.rule in waiting
            and record.policy_hash == self._policy_hash
        }

    def _unevaluated_rules(self, pod: Pod) -> list[str]:
        context = self._case.context
        if self._case.is_measured(pod.node or ""):
            return []
        return [
            rule.name
            for rule in rules_for(context.policy)
            if rule.needs_signals
            and RuleInput(context.cluster, context.policy, None, context, rule.settings).covers(pod)
        ]

    def _why(self, node: str, *, is_wanted: bool) -> str:
        policy = self._case.context.policy
        estimated = estimates_pressure(policy.signals.source)
        load = describe_load(
            self.load_of(node), policy.signals.full_shares(), pressure=self.pressure_of(node), estimated=estimated
        )
        seen = f"its node is at {load}" if load else "its node's load is not known"
        if is_wanted or self._decisions is None:
            return seen
        return f"{seen}; the descheduler's last cycle reports no attempt to move the pod for load"


def latest_scores(case: EvictionCase, node: str) -> dict[str, float]:
    """Return a node's newest scores in the history, if there is one."""
    return {} if case.analysis is None else newest_scores(case.analysis.saturation).get(node, {})


def _proposal(decision: Mapping[str, Any], rank: int) -> Json:
    reason = decision.get("reason") or decision.get("trouble", "")
    return {"rule": decision["rule"], "reason": reason, "rank": rank, "reported": True}
