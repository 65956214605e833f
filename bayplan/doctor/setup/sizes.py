"""Checks requests, limits and the CronJob's deadline against the table in docs/setup/large-clusters.md."""

from collections.abc import Iterator, Mapping
from typing import Final, NamedTuple

from bayplan.findings import Finding, warning
from bayplan.helm import write_value
from bayplan.installation.reader import (
    DESCHEDULER,
    EXTENDER,
    PAGE,
    SCHEDULER,
    STEERING,
    WEBHOOK,
    InstallationReader,
    InstalledContainer,
)
from policies.values.cluster import NODES, PODS
from policies.values.formatting import format_count
from sources.kube.decode.fields import resources


class _Row(NamedTuple):
    """A service's section of the chart's values, and for each size its CPU request, memory request and memory limit."""

    values: str
    cells: tuple[str, str, str, str]


_NODES: Final = (100, 500, 2_000, 5_000)
_PODS_A_NODE: Final = 30
_TABLE: Final[Mapping[str, _Row]] = {
    EXTENDER: _Row("extender", ("100m 192Mi 512Mi", "200m 256Mi 512Mi", "300m 384Mi 1Gi", "500m 640Mi 1536Mi")),
    DESCHEDULER: _Row("descheduler", ("100m 128Mi 512Mi", "100m 256Mi 1Gi", "300m 448Mi 1Gi", "700m 768Mi 2Gi")),
    SCHEDULER: _Row("scheduler", ("100m 128Mi none", "100m 384Mi none", "300m 1536Mi none", "500m 3Gi none")),
    WEBHOOK: _Row("drains", ("50m 96Mi 256Mi", "100m 128Mi 512Mi", "200m 192Mi 512Mi", "500m 320Mi 1Gi")),
    STEERING: _Row("steering", ("50m 96Mi 256Mi", "100m 128Mi 256Mi", "100m 128Mi 512Mi", "250m 128Mi 512Mi")),
    PAGE: _Row("extender", ("50m 128Mi 512Mi", "50m 256Mi 512Mi", "200m 384Mi 1Gi", "300m 640Mi 1536Mi")),
}
_DEADLINES: Final = (300, 300, 360, 480)


def check_sizes(installation: InstallationReader) -> Iterator[Finding]:
    """Report each service that has less than a cluster of this size needs."""
    containers = installation.running(*_TABLE)
    cluster = installation.cluster(NODES, PODS)
    nodes = len(cluster.nodes)
    pods = len(cluster.pods)
    size = next((at for at, most in enumerate(_NODES) if nodes <= most and pods <= most * _PODS_A_NODE), -1)
    for container in containers:
        row = _TABLE[container.service or ""]
        if short := [*_short_resources(container, row.cells[size]), *_short_deadline(container, _DEADLINES[size])]:
            head = (
                f"the container {container.spec['name']} of {container} may be too small for "
                f"{format_count(nodes, 'node')} and {format_count(pods, 'pod')}:"
            )
            lines = (f"{path}: expected at least {wanted}, got {found}" for path, wanted, found in short)
            steps = (write_value(f"{row.values}.{path}", wanted) for path, wanted, _ in short)
            yield warning("\n".join((head, *lines)), "\n".join((*steps, "docs/setup/large-clusters.md has the table")))


def _short_resources(container: InstalledContainer, cell: str) -> Iterator[tuple[str, str, str]]:
    """Yield the path, the needed value and the given value of each request or limit that is too low."""
    given = container.spec.get("resources") or {}
    limits = given.get("limits") or {}
    requests = {**limits, **(given.get("requests") or {})}  # a request defaults to its limit
    cpu, memory, most = cell.split()
    for name, request, limit in (("cpu", cpu, cpu), ("memory", memory, memory if most == "none" else most)):
        if resources(requests)[name] < resources({name: request})[name]:
            yield f"resources.requests.{name}", request, requests.get(name, "none")
        if 0 < resources(limits)[name] < resources({name: limit})[name]:
            yield f"resources.limits.{name}", limit, limits[name]


def _short_deadline(container: InstalledContainer, seconds: int) -> Iterator[tuple[str, str, str]]:
    if container.kind == "cronjob":
        given = container.workload["spec"]["jobTemplate"]["spec"].get("activeDeadlineSeconds")
        if given is not None and given < seconds:
            yield "activeDeadlineSeconds", str(seconds), str(given)
