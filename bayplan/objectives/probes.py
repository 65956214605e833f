"""Finds out how each objective is measured, for `doctor`, `assess` and `policy check --live`. Read-only.

What this machine cannot measure is taken from the descheduler's report, provided that it runs the same policy.
"""

import logging
from collections.abc import Callable, Iterator, Mapping
from contextlib import closing, suppress
from dataclasses import dataclass, field, replace
from time import monotonic
from typing import Any, Final

import numpy as np

from descheduler.reporting import reporter
from policies.explain.situation import OpenMiss
from policies.model.policy import Policy
from policies.objectives.latency_objectives import WorkloadObjective, WorkloadObjectives, find_objectives
from policies.values.cluster import Cluster
from policies.values.signals import SignalHistory
from policies.values.tolerances import NO_TOLERANCES, Service, Tolerances
from sources.kube.api import ApiError, KubeApi
from sources.kube.custom_resources import reports_path
from sources.kube.listing import DAEMON_SETS, DEPLOYMENTS, JOBS, REPLICA_SETS, STATEFUL_SETS
from sources.kube.report.objective_limits import decode_tolerances
from sources.kube.report.waiting import decode_misses
from sources.prometheus.responses import QueryError
from sources.runtime import SystemClock
from sources.signals.objectives.latency import LatencyReader
from sources.signals.objectives.latency_readings import VALUE, in_force, latency_of, with_readings
from sources.signals.probing import Report, Targets, probe_prometheus
from sources.signals.prometheus.reader import QuerySource
from sources.signals.queries import ThreadedQueryRunner

ANNOTATED_KINDS: Final = (DEPLOYMENTS, REPLICA_SETS, STATEFUL_SETS, DAEMON_SETS, JOBS)
_RECENT: Final = 900.0  # seconds for which the descheduler's word on a service counts


@dataclass(frozen=True, slots=True)
class _Measurement:
    """How many of a workload's `pods` have a value, and `by` what. `problem` is empty while they are too new.

    If some pods have a value, `problem` says why the others have none. `missing` of them are beyond the objective.
    """

    pods: int
    by: str
    problem: str
    missing: int = 0


@dataclass(frozen=True, slots=True, kw_only=True)
class ObjectiveProbes:
    """The objectives in one line by workload, as measured from `here` and as `reported` by the descheduler.

    `lost` says why Prometheus could not be asked. `slos` has their probes where the load comes from another source.
    """

    policy: Policy
    workload_objectives: WorkloadObjectives
    here: Mapping[str, _Measurement] = field(default_factory=dict)
    reported: Mapping[str, _Measurement] = field(default_factory=dict)
    unlisted: tuple[str, ...] = ()  # kinds of workloads whose annotations are unknown
    suspects: tuple[str, ...] = ()
    lost: str = ""
    slos: Report | None = None

    def rows(self) -> Iterator[dict[str, Any]]:
        """Yield each objective in one line as JSON. `measured` is None if that is unknown."""
        for name, objective in sorted(self.workload_objectives.items()):
            found = self.here.get(name) or self.reported.get(name)
            yield {
                "workload": name,
                "objective": None if objective.latency is None else str(objective.latency),
                "pods": len(objective.pods),
                "measured": None if found is None else found.pods,
                "missing": found.missing if found and found.pods else None,
                "by": (found and found.by) or None,
                "problem": objective.problem or (found and found.problem) or None,
            }


def needs_prometheus(workload: WorkloadObjective, policy: Policy) -> bool:
    """Return whether an objective that is in force is read from Prometheus."""
    return policy.reads_prometheus and (policy.signals.source != "kubelet" or bool(latency_of(workload).percentile))


def read_services(
    api: KubeApi, namespace: str, *, policy_hash: str, at: float
) -> tuple[Tolerances, Mapping[str, OpenMiss]]:
    """Return what the descheduler has learned, and the misses that it reports.

    Services and misses are left out if the report is old or was made under another policy.
    """
    with suppress(ApiError):  # Bayplan need not be installed
        report = api.request("GET", reports_path(namespace, reporter.NAME)).body
        known = decode_tolerances(report)
        run = report.get("status", {}).get("lastRun", {})
        counts = run.get("policyHash") == policy_hash and at - known.at <= _RECENT
        return (known, decode_misses(run)) if counts else (replace(known, services={}), {})
    return NO_TOLERANCES, {}


def probe_objectives(
    policy: Policy, cluster: Cluster, *, known: Tolerances, connect: Callable[[], tuple[QuerySource, str]] | None
) -> ObjectiveProbes:
    """Measure every objective once. `connect` is as `open_prometheus`, and is called only if some need it."""
    workload_objectives = find_objectives(cluster, policy)
    found = ObjectiveProbes(
        policy=policy,
        workload_objectives=workload_objectives,
        reported={
            name: _Measurement(service.measured, "the descheduler", service.problem, service.missing)
            for name, service in known.services.items()
            if _is_current(service, workload_objectives.get(name), policy)
        },
        unlisted=tuple(kind.name for kind in ANNOTATED_KINDS if kind.name in cluster.unreadable),
        suspects=tuple(sorted(node for node, until in known.suspects.items() if until > cluster.now)),
    )
    asked = {
        name: objective
        for name, objective in in_force(workload_objectives).items()
        if needs_prometheus(objective, policy)
    }
    with_slos = policy.slos and policy.signals.source != "prometheus"
    if connect is None or not (asked or with_slos):
        return found
    began = monotonic()
    source, not_proxied = connect()
    logging.disable(logging.WARNING)  # the result has every warning of the readers
    try:
        source.instant("vector(1)", cluster.now)  # a server that hangs costs one timeout, not one for each query
        at = cluster.now + monotonic() - began
        if with_slos:
            targets = Targets.of(policy, nodes=cluster.nodes, pods=cluster.pods.values(), at=at)
            found = replace(found, slos=probe_prometheus(policy.without_load(), source, targets))
        return replace(found, here=dict(_measure(policy, source, asked, at)))
    except QueryError as problem:
        return replace(found, lost=f"{not_proxied}; directly: {problem}" if not_proxied else str(problem))
    finally:
        logging.disable(logging.NOTSET)
        source.close()


def _is_current(service: Service, workload: WorkloadObjective | None, policy: Policy) -> bool:
    """Return whether a reported service is about an objective that is in force now: its line, or one of `slos`."""
    if workload is None:
        return bool(policy.slos)
    return bool(workload.pods) and not workload.problem and service.objective.startswith(str(workload.latency))


def _measure(
    policy: Policy, source: QuerySource, workload_objectives: WorkloadObjectives, at: float
) -> Iterator[tuple[str, _Measurement]]:
    times = np.array([at])
    with closing(ThreadedQueryRunner(timeout=policy.signals.prometheus.timeout, clock=SystemClock())) as runner:
        readings = LatencyReader(policy, source, runner).read(workload_objectives, times, whole=True)
    history = with_readings(SignalHistory(times=times, step=policy.signals.step), workload_objectives, readings)
    lacks = {**history.unmeasured, **history.partly_measured}
    for name, reading in readings.items():
        values = np.zeros(0) if reading.cells is None else reading.cells[:, -1, VALUE]
        by = reading.histogram if latency_of(workload_objectives[name]).percentile else "CPU pressure"
        missing = int((values > latency_of(workload_objectives[name]).limit).sum())
        yield name, _Measurement(int(np.isfinite(values).sum()), by, lacks.get(name, ""), missing)
