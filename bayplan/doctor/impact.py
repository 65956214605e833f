"""Says what has stopped during an outage, and what still works. It names only what this installation would do."""

from collections.abc import Iterator
from contextlib import suppress
from typing import Final

from bayplan.doctor.result import DoctorResult
from bayplan.doctor.services.state import check_pause
from bayplan.doctor.services.workloads import REPORTS
from bayplan.doctor.webhooks.drains import NO_REPLICA, why_not_held
from bayplan.findings import CannotCheckError, Severity
from bayplan.installation.reader import (
    DESCHEDULER,
    EXTENDER,
    POLICY,
    PROMETHEUS,
    SCHEDULER,
    STEERING,
    WEBHOOK,
    InstallationReader,
)
from policies.rules.registry import rules_for
from policies.values.cluster import RECORDS
from policies.values.drains import HOLDS
from policies.values.enrolment import SECOND_SCHEDULER
from policies.values.evictions import Action
from policies.values.formatting import name_some
from policies.values.status import State
from sources.kube.api import ApiError

_DRAINS: Final = "drains"
_PLANS: Final = "plans"
_PLAN_CRDS: Final = frozenset({"placementplans", "planslots"})
_HEALTHY: Final = frozenset(state for state in State if state.healthy)


def describe_impact(installation: InstallationReader, result: DoctorResult) -> str:
    """Return a few sentences on the result's outages taken together. What cannot be read is left out."""
    sentences: list[str] = []
    for describe in (_moves, _scheduling):
        with suppress(CannotCheckError, ApiError):
            sentences.extend(describe(installation, result) if result.outages else ())
    return " ".join(sentences)


def _moves(installation: InstallationReader, result: DoctorResult) -> Iterator[str]:
    down = result.parts_down
    if POLICY in down:
        yield "Bayplan moves no pods without a valid policy."
        return
    activities = _activities(installation)
    stopped = [name for name, needs in activities.items() if needs & down]
    # Plans may need the pods' usage, so nothing is promised for them.
    working = [name for name in activities if name not in stopped and name != _PLANS]
    clauses = []
    if moves := [name for name in stopped if name != _DRAINS]:
        clauses.append(f"{name_some(moves)} have stopped")
    if _DRAINS in stopped:
        clauses.append("drains are no longer protected from downtime")
    if working:
        state = "go on" if _is_otherwise_well(installation, result) else "do not depend on this"
        clauses.append(f"{name_some(working)} {state}")
    if clauses:
        yield f"{'; '.join(clauses).capitalize()}."
    elif not installation.policy.moves_pods:
        yield "Bayplan only observes, so this stops no move."
    if PROMETHEUS in down and installation.policy.signals.source != PROMETHEUS:
        yield "Latencies are not measured."
    if REPORTS in down:
        yield "`bayplan status` cannot show what the descheduler does."


def _activities(installation: InstallationReader) -> dict[str, set[str]]:
    """Return what the policy lets Bayplan do, each with the parts that it needs."""
    policy = installation.policy
    always = {DESCHEDULER, RECORDS}
    placing = {STEERING if installation.steers_by_webhook else EXTENDER} if policy.steering.require_extender else set()
    activities: dict[str, set[str]] = {}
    # A webhook that is scaled to 0 is set up for drains, and has an outage.
    if policy.acts and installation.runs_as_loop and why_not_held(installation) in {None, NO_REPLICA}:
        activities[_DRAINS] = {*always, WEBHOOK, HOLDS}
    if not policy.moves_pods:
        return activities
    rules = [rule for rule in rules_for(policy) if rule.action is Action.MOVE]
    if policy.signals.resources and any(rule.needs_signals for rule in rules):
        activities["moves for load"] = {*always, *placing, policy.signals.source}
    if any(not rule.needs_signals for rule in rules):
        activities["placement fixes"] = always
    if policy.carries_out_plans and policy.plan.makes_room:
        activities[_PLANS] = {*always, *placing, *_PLAN_CRDS}
    return activities


def _is_otherwise_well(installation: InstallationReader, result: DoctorResult) -> bool:
    """Return whether the checks have looked for other reasons why moves would stop, and found none."""
    if any(result.checks.get(name) is None for name in ("rights", "eviction", "descheduler", "drains")):
        return False
    if result.parts_down & {*_PLAN_CRDS, REPORTS, HOLDS}:
        return False
    if any(finding.severity is Severity.ERROR for _, finding in result.unexplained):
        return False
    if installation.policy.eviction.paused or any(check_pause(installation)):
        return False
    # The report shows only one state. `blind`, for example, hides that a safety check has stopped all evictions.
    if installation.report_status.get("state") not in _HEALTHY:
        return False
    run = installation.last_run
    return bool(run) and not any(step.startswith("list/") for step in run.get("troubles") or ())


def _scheduling(installation: InstallationReader, result: DoctorResult) -> Iterator[str]:
    down = result.parts_down
    if STEERING in down:
        yield "New pods are scheduled without Bayplan."
    elif EXTENDER not in down:
        if down & {POLICY, DESCHEDULER} and any(replica.readyz for replica in installation.replicas):
            yield "The extender still runs" + (", with the last valid policy." if POLICY in down else ".")
    elif installation.containers_of(SCHEDULER):
        yield f"New pods that use {SECOND_SCHEDULER} may stay Pending."
    else:
        yield "kube-scheduler places pods without the extender, provided that it has `ignorable: true`."
