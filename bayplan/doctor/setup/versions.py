"""Compares the API server's version with those that Bayplan supports, and with the second kube-scheduler's."""

import re
from collections.abc import Iterator
from typing import Final

from bayplan.cluster.providers import ENROLS_FROM, SUPPORTED
from bayplan.findings import CannotCheckError, Finding, error, note, warning
from bayplan.helm import write_value
from bayplan.installation.reader import SCHEDULER, InstallationReader
from policies.model.presets import DEFAULT_PRESET

_VERSION: Final = re.compile(r"v(?P<major>\d+)\.(?P<minor>\d+)(?P<patch>\.\d+)?")


def lacks_enrolment(installation: InstallationReader) -> bool:
    """Return whether the cluster is known to be too old to give a listed namespace to the second scheduler."""
    server = _VERSION.match(installation.server_version)
    return server is not None and int(server["minor"]) < ENROLS_FROM


def check_cluster_version(installation: InstallationReader) -> Iterator[Finding]:
    """Report a version that Bayplan is not tested on, and what this layout lacks on the cluster's."""
    server = _VERSION.match(installation.server_version)
    if not server:
        return
    minor = int(server["minor"])
    untested = f"Bayplan is tested on Kubernetes 1.{SUPPORTED[0]} to 1.{SUPPORTED[-1]}, and this is {server[0]}"
    if minor < SUPPORTED[0]:
        yield warning(untested, "upgrade the cluster")
    elif minor > SUPPORTED[-1]:
        yield note(untested, "upgrade Bayplan: its check of destinations may not know this scheduler's new filters")
    if lacks_enrolment(installation) and _would_enrol(installation):
        yield note(
            f"enrolment needs Kubernetes 1.{ENROLS_FROM}, and this is {server[0]}",
            f"set `schedulerName: bayplan-scheduler` in the pod templates, or {write_value('layout', 'webhook')}",
        )


def _would_enrol(installation: InstallationReader) -> bool:
    try:
        wanted = installation.policy.scope.enrolment or installation.loaded.preset == DEFAULT_PRESET
    except CannotCheckError:  # the check `policy` reports that
        return False
    return wanted and bool(installation.containers_of(SCHEDULER))


def check_scheduler_version(installation: InstallationReader) -> Iterator[Finding]:
    """Report a tag that does not exist or breaks Kubernetes' skew policy: the same minor version, or one older."""
    server = _VERSION.match(installation.server_version)
    for container in installation.containers_of(SCHEDULER):
        tag = container.spec.get("image", "").partition("@")[0].rpartition("/")[2].partition(":")[2]
        own = _VERSION.match(tag)
        if not own or not server:
            continue  # a custom tag says nothing about the version
        fix = write_value("scheduler.tag", server[0])
        runs = f"{container} runs kube-scheduler {tag}"
        behind = int(server["minor"]) - int(own["minor"])
        if behind < 0:
            yield error(f"{runs}, which is newer than the API server ({server[0]}) and may need APIs it lacks", fix)
        elif tag == own[0] and not own["patch"] and container.spec["image"].startswith("registry.k8s.io/"):
            yield error(f"{runs}, but its releases have tags of three parts: the image cannot be pulled", fix)
        elif behind > 1:
            yield warning(f"{runs}, {behind} minor versions behind the API server ({server[0]}); one is supported", fix)
