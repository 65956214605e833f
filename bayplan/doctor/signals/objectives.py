"""Checks the objectives as `policy check --live` does."""

from collections.abc import Iterator, Mapping
from dataclasses import replace
from typing import Any

from bayplan.doctor.signals.probes import connect_from_here
from bayplan.findings import Finding, warning
from bayplan.installation.reader import PROMETHEUS, InstallationReader
from bayplan.objectives.findings import objective_findings
from bayplan.objectives.probes import probe_objectives, read_services
from policies.values.cluster import NODES, PODS
from policies.values.formatting import name_some
from policies.values.pods import LATENCY
from sources.kube.api import ApiError, KubeApi
from sources.kube.listing import by_path, list_raw


def check_objectives(installation: InstallationReader) -> Iterator[Finding]:
    """Report how objectives are measured, those without effect, and suspect nodes."""
    loaded = installation.loaded
    cluster = replace(installation.cluster(NODES, PODS), now=installation.clock.now())
    known, _ = read_services(installation.api, installation.namespace, policy_hash=loaded.hash, at=cluster.now)
    probes = probe_objectives(loaded.policy, cluster, known=known, connect=lambda: connect_from_here(installation))
    # An outage explains only the findings that quote its error, whether this machine or the descheduler got it.
    troubles = _last_troubles(installation)
    failures = tuple(filter(None, (probes.lost, troubles.get("signals"))))
    for finding in objective_findings(probes):
        yield finding.explained_by(PROMETHEUS) if finding.seen.endswith(failures) else finding
    if loaded.policy.objectives.namespaces and (names := _annotated_in_vain(installation.api)):
        yield warning(
            f"the annotation {LATENCY} has no effect on a CronJob itself: {name_some(names)}",
            "move it to spec.jobTemplate.metadata.annotations",
        )


def _last_troubles(installation: InstallationReader) -> Mapping[str, str]:
    try:
        return installation.last_run.get("troubles") or {}
    except ApiError:  # the check `descheduler` reports it
        return {}


def _annotated_in_vain(api: KubeApi) -> list[str]:
    """Return the CronJobs whose objective is on neither template. The descheduler may not read them, but a user may."""
    try:
        listed = list_raw(api, "/apis/batch/v1/cronjobs").items
    except ApiError:
        return []
    jobs = {by_path(cron_job): cron_job["spec"]["jobTemplate"] for cron_job in listed if _is_annotated(cron_job)}
    return sorted(name for name, job in jobs.items() if not any(map(_is_annotated, (job, job["spec"]["template"]))))


def _is_annotated(raw: Mapping[str, Any]) -> bool:
    return LATENCY in ((raw.get("metadata") or {}).get("annotations") or {})
