"""Checks the objectives as `policy check --live` does."""

from collections.abc import Iterator
from dataclasses import replace

from bayplan.doctor.findings import Finding
from bayplan.doctor.installation import InstallationReader
from bayplan.doctor.signals import connect_from_here
from bayplan.objective_findings import objective_findings
from bayplan.objective_probes import probe_objectives, read_tolerances
from policies.values.cluster import NODES, PODS


def check_objectives(installation: InstallationReader) -> Iterator[Finding]:
    """Report how objectives are measured, those without effect, and suspect nodes."""
    loaded = installation.loaded
    cluster = replace(installation.cluster(NODES, PODS), now=installation.clock.now())
    known = read_tolerances(installation.api, installation.namespace, policy_hash=loaded.hash, at=cluster.now)
    probes = probe_objectives(loaded.policy, cluster, known=known, connect=lambda: connect_from_here(installation))
    yield from objective_findings(probes)
