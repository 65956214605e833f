"""Finds the parts of an installation that are down as a whole, since each causes many findings.

An outage is no finding: it changes neither the JSON nor the exit code. What cannot be read is no outage.
"""

from collections.abc import Callable, Iterator
from contextlib import suppress
from functools import partial
from typing import Final

from bayplan.doctor.result import DoctorResult, Outage
from bayplan.doctor.services import workloads
from bayplan.doctor.setup import crds
from bayplan.doctor.setup.installed import check_policy
from bayplan.findings import CannotCheckError, Severity, error
from bayplan.helm import VALUES_FILE
from bayplan.installation.reader import (
    DESCHEDULER,
    EXTENDER,
    POLICY,
    PROMETHEUS,
    STEERING,
    WEBHOOK,
    InstallationReader,
    InstalledContainer,
)
from policies.values.formatting import name_some
from sources.kube.api import ApiError
from sources.prometheus.service import find_service

_METRICS_SERVER: Final = "metrics-server"
_METRICS_API: Final = "v1beta1.metrics.k8s.io"
_HEADLINES: Final = {
    DESCHEDULER: "The descheduler is not running.",
    EXTENDER: "The extender has no Ready pod.",
    STEERING: "The webhook for new pods has no Ready pod.",
    WEBHOOK: "The webhook for drains has no Ready pod.",
}


def find_outages(installation: InstallationReader, result: DoctorResult) -> list[Outage]:
    """Return the outages that account for at least one finding, in the order in which to fix them."""
    searches: tuple[Callable[[InstallationReader], Iterator[Outage]], ...] = (
        _missing_crds,
        _invalid_policy,
        _prometheus,
        _metrics_server,
        *(partial(_service, service=service) for service in _HEADLINES),
    )
    found: list[Outage] = []
    for search in searches:
        with suppress(CannotCheckError, ApiError):  # the checks report these
            found.extend(search(installation))
    findings = [finding for _, finding in result.findings]
    return [
        outage
        for outage in found
        if any(finding in outage.own_findings or finding.needs & outage.parts for finding in findings)
    ]


def _missing_crds(installation: InstallationReader) -> Iterator[Outage]:
    missing = [finding for finding in crds.check_crds(installation) if finding.needs]
    if not missing:
        return
    resources = sorted(resource for finding in missing for resource in finding.needs)
    headline = "One of Bayplan's CRDs is missing." if len(missing) == 1 else "Some of Bayplan's CRDs are missing."
    fixes = "\n".join(dict.fromkeys(finding.fix for finding in missing))
    names = name_some([f"{resource}.bayplan.dev" for resource in resources], most=len(resources))
    yield Outage(frozenset(resources), headline, [error(f"not installed: {names}", fixes)])


def _invalid_policy(installation: InstallationReader) -> Iterator[Outage]:
    if installation.policy_file.text is None:
        yield Outage(frozenset({POLICY}), "The policy is missing.", [*check_policy(installation)])
        return
    try:
        _ = installation.loaded
    except CannotCheckError:
        yield Outage(frozenset({POLICY}), "The policy is invalid.", [*check_policy(installation)])


def _source_failure(installation: InstallationReader) -> str:
    """Return the error with which all queries of the descheduler's last run failed, unless that run is old."""
    if workloads.is_run_overdue(installation):
        return ""
    troubles = dict(installation.last_run.get("troubles") or {})
    failure = str(troubles.pop("signals", ""))
    # A source that answers with no data has no failed query. The check `signals` then says what is missing.
    return failure if failure in troubles.values() else ""


def _prometheus(installation: InstallationReader) -> Iterator[Outage]:
    policy = installation.policy
    if not policy.reads_prometheus:
        return
    parts = frozenset({PROMETHEUS})
    with suppress(ApiError):  # the descheduler's report may still tell
        service = find_service(installation.api, policy.signals.prometheus, own_namespace=installation.namespace)
        selector = (service.spec or {}).get("selector") if service else None
        if service and selector and service.target_port and not service.backends(installation.api):
            labels = ",".join(f"{key}={value}" for key, value in selector.items())
            seen = f"no Ready pod serves port {service.port} of the Service {service}"
            fix = f"start Prometheus; to see its pods: kubectl -n {service.namespace} get pods -l {labels}"
            yield Outage(parts, "Prometheus has no Ready pod.", [error(seen, fix)])
            return
    if policy.signals.source == PROMETHEUS and (failure := _source_failure(installation)):
        fix = (
            "check that Prometheus runs\n"
            f"to change its address or credentials, write them under `policy.signals.prometheus` into {VALUES_FILE}\n"
            "the NetworkPolicy bayplan-egress must allow its port, and its own NetworkPolicies must admit Bayplan"
        )
        yield Outage(parts, "Bayplan cannot read Prometheus.", [error(failure, fix)])


def _metrics_server(installation: InstallationReader) -> Iterator[Outage]:
    if installation.policy.signals.source != _METRICS_SERVER:
        return
    parts = frozenset({_METRICS_SERVER})
    with suppress(ApiError):  # the descheduler's report may still tell
        registration = installation.find(f"/apis/apiregistration.k8s.io/v1/apiservices/{_METRICS_API}") or {}
        for condition in registration.get("status", {}).get("conditions") or ():
            if (condition["type"], condition["status"]) == ("Available", "False"):
                state = "has no Ready pod" if condition.get("reason") == "MissingEndpoints" else "does not answer"
                seen = f"the APIService {_METRICS_API} is not available: {condition.get('message', 'no reason given')}"
                fix = "start metrics-server; to see its pods: kubectl get pods -A | grep metrics-server"
                yield Outage(parts, f"metrics-server {state}.", [error(seen, fix)])
                return
    if failure := _source_failure(installation):
        fix = "check that `kubectl top nodes` works, and that Bayplan may list nodes and pods of metrics.k8s.io"
        yield Outage(parts, "Bayplan cannot read metrics-server.", [error(failure, fix)])


def _service(installation: InstallationReader, *, service: str) -> Iterator[Outage]:
    containers = installation.running(service)
    if any(_is_up(installation, container) for container in containers):
        return
    own_findings = [
        finding for container in containers for finding in workloads.check_workload(installation, container)
    ]
    if own_findings:
        yield Outage(frozenset({service}), _HEADLINES[service], own_findings)


def _is_up(installation: InstallationReader, container: InstalledContainer) -> bool:
    if container.kind != "cronjob":
        return any(map(workloads.is_ready, installation.pods_of(container)))
    if container.workload["spec"].get("suspend"):
        return False
    # A run may do its work and still fail, as when Prometheus is down. It then leaves a report.
    fails = any(finding.severity is Severity.ERROR for finding in workloads.check_workload(installation, container))
    return not (fails and (not installation.last_run or workloads.is_run_overdue(installation)))
