"""Compares the version of the second kube-scheduler with the API server's."""

import re
from collections.abc import Iterator
from typing import Final

from bayplan.doctor.findings import Finding, error, warning
from bayplan.doctor.installation import SCHEDULER, InstallationReader

_VERSION: Final = re.compile(r"v(?P<major>\d+)\.(?P<minor>\d+)(?P<patch>\.\d+)?")


def check_scheduler_version(installation: InstallationReader) -> Iterator[Finding]:
    """Report a tag that does not exist or breaks Kubernetes' skew policy: the same minor version, or one older."""
    server = _VERSION.match(installation.server_version)
    for container in installation.containers:
        tag = container.spec.get("image", "").partition("@")[0].rpartition("/")[2].partition(":")[2]
        own = _VERSION.match(tag) if container.service == SCHEDULER else None
        if not own or not server:
            continue  # a custom tag says nothing about the version
        fix = f"set the image's tag to {server[0]}: `scheduler.tag` with Helm, `newTag` with Kustomize"
        runs = f"{container} runs kube-scheduler {tag}"
        behind = int(server["minor"]) - int(own["minor"])
        if behind < 0:
            yield error(f"{runs}, which is newer than the API server ({server[0]}) and may need APIs it lacks", fix)
        elif tag == own[0] and not own["patch"] and container.spec["image"].startswith("registry.k8s.io/"):
            yield error(f"{runs}, but its releases have tags of three parts: the image cannot be pulled", fix)
        elif behind > 1:
            yield warning(f"{runs}, {behind} minor versions behind the API server ({server[0]}); one is supported", fix)
