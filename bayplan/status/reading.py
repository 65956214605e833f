"""Reads the status of an installation, as the JSON that `--output json` prints.

Each part is read on its own. A part that cannot be read is null, and `missing` says why.
"""

import re
from collections.abc import Callable, Sequence
from concurrent.futures import Executor
from dataclasses import replace
from functools import partial
from typing import Final

import click

from bayplan.cluster.held_evictions import HELD_EVICTIONS, read_holds
from bayplan.cluster.installations import has_leader
from bayplan.cluster.live_sources import Json, LiveSources
from bayplan.cluster.load import (
    LoadUnreadableError,
    reported_users,
)
from bayplan.cluster.overloaded_nodes import brief_cause, read_overloaded_nodes, require_cluster
from bayplan.cluster.period import period_in
from bayplan.installation.faults import FaultSearch, find_faults
from bayplan.installation.idle import find_idle, next_steps, why_starting
from bayplan.installation.reach import STILL_OBSERVING
from bayplan.installation.reader import DESCHEDULER, InstallationReader, InstalledContainer
from bayplan.objectives.autoscalers import hpa_finder
from bayplan.powers import powers_of
from bayplan.status.granted import (
    describe_admission_policy,
    enrolled_namespaces,
    granted_rights,
    steered_namespaces,
)
from bayplan.status.moves import describe_moves, describe_plan
from bayplan.status.phrases import Phrases
from descheduler.plans.store import PlanStore
from descheduler.records.store import RecordStore, RecordsUnreadable
from descheduler.reporting import reporter
from descheduler.reporting.reporter import in_shares, top_users
from extender.page.services import ServiceDescriber
from extender.page.timeline import describe_budgets, describe_rule_budgets
from policies.drains.eligibility import find_drain_halt
from policies.eviction.checks.limits import urgent_part
from policies.explain.situation import Situation
from policies.explain.waiting import MOST_SUBJECTS, list_cluster_waits
from policies.model.policy import Policy
from policies.values.controls import Controls, Pause
from policies.values.evictions import EvictionRecord
from policies.values.plans import Plan
from policies.values.pods import Pod
from policies.values.status import STALE, State
from sources.kube import leases, listing
from sources.kube.api import ApiError, Unauthorized
from sources.kube.client import KubeClient
from sources.kube.custom_resources import reports_path
from sources.kube.decode.fields import MalformedObject, rfc3339, unix_seconds_or_none
from sources.kube.extender_proxy import get_page
from sources.kube.related import RelatedObjects
from sources.kube.report.objective_limits import decode_tolerances, describe_lack_of_room
from sources.kube.report.waiting import decode_reported

# The state of a descheduler that is not running and will not be started, whatever it last reported.
_NOT_RUNNING: Final = "not-running"
_NODES_WITH_USERS: Final = 3  # each one costs a list of its pods
_MOST_UNBOUND: Final = 500  # more than get a line, since the new pods of a rollout get none
_FIRST_CYCLE: Final = 120.0  # seconds after installing, in which the lack of a report is no fault


class StatusReader:
    """Reads an installation's status with the user's credentials. It never lists all pods."""

    def __init__(self, api: KubeClient, pool: Executor, *, namespace: str) -> None:
        self._namespace = namespace
        self._pool = pool
        self._installation = InstallationReader(api, namespace, get_page=partial(get_page, api))
        self._sources = LiveSources(api, pool, namespace=namespace, policy=None)
        self._objects = RelatedObjects(api, pool)
        self._find_hpa = hpa_finder(api)
        self._missing: dict[str, str] = {}
        self.phrases = Phrases()

    def read(self) -> Json | None:
        """Return the status, or None if Bayplan is not installed in the namespace.

        Raises:
            ApiError: the API server cannot be reached, or does not accept the credentials.
        """
        installation = self._installation
        # Asked first, so that an unreachable cluster is one error, not one for each part.
        installation.server_version = str(installation.api.request("GET", "/version").body.get("gitVersion", ""))
        # In the background, because a pod that does not answer takes ten seconds.
        searching = self._pool.submit(find_faults, installation)
        services = self._part("services", lambda: _services(installation.containers))
        stored = self._part("state", self._report)
        report = None if stored is None else stored.get("status") or {}
        state = self._state(report, services)
        now = installation.clock.now()
        policy = self._part("policy", self._policy)
        if services == [] and policy is None and state["state"] in {None, _NOT_RUNNING}:
            return None  # `helm uninstall` keeps the report
        records = self._part("moves", self._records)
        admission_policy = describe_admission_policy(installation, policy)
        restricted = admission_policy["onlyUndoing"]
        if restricted and policy and policy.acts and state["state"] in {State.ACTING, State.RESTING}:
            state |= {"state": State.NO_RIGHT_TO_EVICT, "cause": STILL_OBSERVING}  # the descheduler cannot read it
        single = policy and services and installation.makes_single_runs
        left_out = self._sources.loaded.left_out_of_single_runs if single else ""
        period = period_in(stored or {}, now=now)
        idle = find_idle(installation)
        load = None if policy is None else self._part("hot nodes", lambda: self._load(policy, report or {}))
        plan = self._part("plans", self._plan) if policy is None or policy.plan.active else None
        waiting = []
        if policy is not None and stored is not None:
            situation = self._situation(stored, state["state"], records or (), plan)
            waiting = self._waits(situation, load)
        status = {
            "namespace": self._namespace,
            "at": rfc3339(now),
            **state,
            "waiting": waiting,
            "idle": idle,
            "next": [] if idle else self._next_steps(),
            "totals": period and period.as_json(detailed=False),
            "services": services,
            "leftOut": left_out or None,
            "judgedBy": policy and self._sources.chosen.as_json(),
            "mayAct": policy and self._powers(policy, paused=state["pause"] is not None) | admission_policy,
            "load": load,
            "objectives": self._objectives(stored or {}, policy, records or (), now=now),
            "moves": None if records is None else describe_moves(records, acting=bool(policy and policy.moves_pods)),
            "plan": plan and describe_plan(plan),
            "heldEvictions": None if left_out else self._holds(policy, state),
            "noPlan": (report or {}).get("noPlan"),
            "consolidation": (report or {}).get("consolidation"),
            "budgets": None if policy is None or records is None else _budgets(policy, records, now),
            "refusals": None if report is None else _refusals(report),
        }
        faults = _describe_faults(self._part("failing tasks", searching.result))
        return status | faults | {"missing": self._missing}

    def _part[Part](self, name: str, read: Callable[[], Part]) -> Part | None:
        try:
            return read()
        except Unauthorized:
            raise
        except (ApiError, MalformedObject, RecordsUnreadable, LoadUnreadableError) as error:
            self._missing[name] = brief_cause(str(error))
        except click.ClickException as error:  # about the policy
            self._missing[name] = brief_cause(self._sources.missing.get(name, error.message.partition("\n")[0]))
        return None

    def _next_steps(self) -> list[str]:
        self.phrases.commands = dict(next_steps(self._installation))
        return [*self.phrases.commands]

    def _report(self) -> Json:
        return dict(self._installation.find(reports_path(self._namespace, reporter.NAME)) or {})

    def _policy(self) -> Policy:
        return self._sources.loaded.policy

    def _records(self) -> tuple[EvictionRecord, ...]:
        api = self._installation.api
        clock = self._installation.clock
        return RecordStore(api, namespace=self._namespace, writer="", clock=clock).read().records

    def _pause(self) -> Pause | None:
        lease = self._installation.find(leases.leases_path(self._namespace, leases.PAUSE))
        return leases.decode_pause(lease) if lease else None

    def _plan(self) -> Plan | None:
        plans = PlanStore(self._installation.api, namespace=self._namespace, clock=self._installation.clock).all()
        return next((plan for plan in plans if not plan.phase.ended), None)

    def _situation(
        self, report: Json, state: str | None, records: Sequence[EvictionRecord], plan: Plan | None
    ) -> Situation:
        """Gather what decides the next steps. `state` is the one that applies now, which the report may not show."""
        now = self._installation.clock.now()
        chosen = self._sources.chosen
        reported = decode_reported(report.get("status") or {}, now=now)
        return Situation(
            now=now,
            policy=chosen.policy,
            policy_hash=chosen.loaded.hash,
            policy_changed_at=chosen.changed_at,
            own_namespace=self._namespace,
            reported=replace(reported, state=STALE if state == _NOT_RUNNING else state),
            records=records,
            plan=None if plan is None or plan.observing else plan,
            tolerances=decode_tolerances(report),
        )

    def _waits(self, situation: Situation, load: Json | None) -> list[Json]:
        pods = self._part("Pending pods", self._unbound_pods) or []
        rows = [] if load is None else [*load["hot"], *filter(None, [load["busiestOther"]])]
        loads = {row["node"]: row["scores"] for row in rows[:MOST_SUBJECTS]}
        return [wait.as_json() for wait in list_cluster_waits(situation, loads=loads, pods=pods)]

    def _objectives(
        self, report: Json, policy: Policy | None, records: Sequence[EvictionRecord], *, now: float
    ) -> Json | None:
        if not (known := decode_tolerances(report)).services:
            return None
        if lack := describe_lack_of_room(report):
            self._missing["some services"] = lack
        describer = ServiceDescriber(known, now=now)
        describer.add_requests((report.get("status") or {}).get("lastRun") or {}, self._find_hpa)
        if policy is not None:
            describer.add_actions(policy, records)
        self.phrases.moves = describer.moves
        return describer.overview() | {"services": [*describer.services()]}

    def _unbound_pods(self) -> list[Pod]:
        select = {"fieldSelector": "spec.nodeName="}
        found = listing.list_first_page(self._installation.api, listing.PODS, limit=_MOST_UNBOUND, select=select)
        return [*found.values.values()]

    def _holds(self, policy: Policy | None, state: Json) -> Json | None:
        halted = state["pause"] is not None or state["state"] == State.POLICY_REJECTED
        halted |= policy is not None and find_drain_halt(policy, Controls()) is not None
        settings = None if policy is None else policy.drains
        found, trouble = read_holds(self._installation.api, self._namespace, settings, halted=halted)
        if trouble is not None:
            self._missing[HELD_EVICTIONS] = brief_cause(trouble)
        return found

    def _powers(self, policy: Policy, *, paused: bool) -> Json:
        return powers_of(policy) | {
            "paused": paused or policy.eviction.paused,
            "rightsGranted": granted_rights(self._installation, policy, self._pool),
            "enrolled": self._enrolled(policy),
            "absent": self._installation.absent_namespaces(policy),
        }

    def _enrolled(self, policy: Policy) -> list[str] | None:
        if policy.steers_by_webhook:
            return steered_namespaces(self._installation, policy)
        return enrolled_namespaces(self._installation, policy) if policy.enrols else []

    def _has_leader(self) -> bool:
        return has_leader(self._installation.api, self._namespace, self._installation.clock)

    def _state(self, report: Json | None, services: Sequence[Json] | None) -> Json:
        """Return the state that applies now, which the report of a CronJob or of a dead descheduler may not show."""
        known = report or {}
        state = known.get("state")
        cause = known.get("cause")
        if report == {}:
            cause = "the descheduler has not finished a cycle yet"
        stale_at = unix_seconds_or_none(known.get("staleAt"))
        pause = self._part("pause", self._pause)
        idle = None if services is None else _why_not_running(services)
        if idle is not None and not self._part("leader", self._has_leader):
            cause = f"{idle}; it was last {state}" if state else idle
            state = _NOT_RUNNING
        elif stale_at is not None and stale_at < self._installation.clock.now():
            cause = f"the descheduler has stopped reporting; it was last {state}"
            state = STALE
        elif pause is not None and state is not None:
            state = State.PAUSED
            cause = str(pause)
        run = known.get("lastRun")
        return {
            "state": state,
            "cause": cause,
            "starting": self._why_starting(report, state) if services else None,
            "pause": pause and str(pause),
            "lastRun": run and _last_run(run),
        }

    def _why_starting(self, report: Json | None, state: str | None) -> str | None:
        installation = self._installation
        if report != {}:
            return why_starting(installation, report or {}) if state == State.BLIND else None
        workloads = (container.workload for container in installation.containers_of(DESCHEDULER))
        created = (unix_seconds_or_none(workload["metadata"].get("creationTimestamp")) for workload in workloads)
        is_new = any(at and installation.clock.now() - at < _FIRST_CYCLE for at in created)
        return "has just been installed, and has not finished a cycle yet" if is_new else None

    def _load(self, policy: Policy, report: Json) -> Json:
        load = read_overloaded_nodes(self._sources, self._objects)
        first = load["hot"][:_NODES_WITH_USERS]
        self._part("top users", lambda: self._add_users(first, policy))
        self._add_reported_users(first, policy, report)
        return load

    def _add_users(self, rows: Sequence[Json], policy: Policy) -> None:
        self._objects.read_nodes([row["node"] for row in rows])
        for row in rows:
            cluster = require_cluster(self._objects, "pods")
            resource = row["resource"]
            if resource in policy.signals.resources and policy.signals.measure_pods(resource):
                pods = [pod for pod in cluster.pods.values() if pod.node == row["node"] and not pod.ended]
                nodes = {name: node for name, node in cluster.nodes.items() if name == row["node"]}
                use = self._sources.load.pod_use(pods, nodes, resource, at=cluster.now) if pods else {}
                row["topUsers"] = top_users(pods, use, resource, shares=in_shares(policy, resource))

    def _add_reported_users(self, rows: Sequence[Json], policy: Policy, report: Json) -> None:
        """Take the top users that could not be measured from here out of the descheduler's report."""
        cluster = self._objects.cluster()
        now = self._installation.clock.now()
        for row in (row for row in rows if not row["topUsers"]):
            pods = [pod for pod in cluster.pods.values() if pod.node == row["node"] and not pod.ended]
            users = reported_users(report, row["node"], row["resource"], pods=pods or None, policy=policy, now=now)
            row["topUsers"] = users or row["topUsers"]
        if all(row["topUsers"] for row in rows):
            self._missing.pop("top users", None)


def _describe_faults(search: FaultSearch | None) -> Json:
    if search is None:
        return {"faults": None, "unreachablePods": None}
    return {"faults": [fault.as_json() for fault in search.faults], "unreachablePods": search.unreachable_pods}


def _counts_in(summary: str) -> dict[str, int]:
    """Return `evictable` and `candidates` of a run, which earlier releases stored only in these words."""
    found = re.match(r"([0-9]{1,9}) of ([0-9]{1,9}) evictable", summary)
    return {"evictable": int(found[1]), "candidates": int(found[2])} if found else {}


def _last_run(run: Json) -> Json:
    known = run if "candidates" in run else {**run, **_counts_in(str(run.get("summary")))}
    keys = ("at", "mode", "policyHash", "summary", "candidates", "evictable", "troubles")
    return {key: known.get(key) for key in keys}


def _services(containers: Sequence[InstalledContainer]) -> list[Json]:
    """Describe each Deployment, DaemonSet or CronJob of the installation."""
    found: dict[str, Json] = {}
    for container in containers:
        row = found.setdefault(str(container), {"workload": str(container), "runs": [], **_readiness(container)})
        row["runs"].append(container.service)
    return [*found.values()]


def _why_not_running(services: Sequence[Json]) -> str | None:
    """Return why no workload runs the descheduler, or None if one does or will on its schedule."""
    causes = []
    for service in services:
        if DESCHEDULER not in service["runs"]:
            continue
        if service.get("suspended"):
            causes.append(f"{service['workload']} is suspended")
        elif "schedule" in service or (service["ready"] and service["wanted"]):
            return None
        else:
            causes.append(f"{service['workload']} {'has no Ready pod' if service['wanted'] else 'is scaled to zero'}")
    return ", and ".join(causes) or "no Deployment or CronJob runs the descheduler"


def _readiness(container: InstalledContainer) -> Json:
    spec = container.workload["spec"]
    status = container.workload.get("status") or {}
    if container.kind == "cronjob":
        return {"schedule": spec["schedule"], "suspended": bool(spec.get("suspend"))}
    if container.kind == "daemonset":
        return {"ready": status.get("numberReady", 0), "wanted": status.get("desiredNumberScheduled", 0)}
    return {"ready": status.get("readyReplicas", 0), "wanted": spec.get("replicas", 1)}


def _budgets(policy: Policy, records: Sequence[EvictionRecord], now: float) -> list[Json]:
    """Return the rolling limits: those that are used up first, then those with the smallest share left."""
    budgets = [*describe_budgets(policy, records, now=now), *describe_rule_budgets(policy, records, now=now)]
    if policy.needs_steering:
        for budget in budgets:
            budget["kept"] = urgent_part(budget["max"]) if budget["section"] == "eviction" else 0
    budgets.sort(key=lambda budget: budget["left"] / max(1, budget["max"]))
    return [budget | {"freesAt": budget["freesAt"] and rfc3339(budget["freesAt"])} for budget in budgets]


def _refusals(report: Json) -> list[Json]:
    """Return how often each safety check refused in the last cycle and in all cycles, the most frequent first."""
    run = report.get("lastRun") or {}
    counters = report.get("totals") or {}
    totals = {key.removeprefix("refusals/"): count for key, count in counters.items() if key.startswith("refusals/")}
    last = run.get("refusals") or {}
    examples = {decision["rail"]: decision for decision in reversed(run.get("decisions") or ()) if "rail" in decision}
    checks = sorted({*totals, *last}, key=lambda check: (-last.get(check, 0), -totals.get(check, 0), check))
    return [
        {"rail": check, "lastCycle": last.get(check, 0), "total": totals.get(check, 0), "example": examples.get(check)}
        for check in checks
    ]
