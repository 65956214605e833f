"""Finds Cluster Autoscaler: as a Deployment in any namespace, or by its status if it runs out of sight."""

import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from itertools import pairwise
from typing import Final

from bayplan.findings import CannotCheckError
from bayplan.installation.reader import InstallationReader, Raw
from policies.values.workload_kinds import DEPLOYMENT
from sources.kube.api import Forbidden
from sources.kube.listing import list_raw
from sources.kube.scale_ups import STATUS_PATH, is_live_status

# The name of an image or a program. OpenShift's operator only starts the autoscaler, and RKE2's scales CoreDNS.
_PROGRAM: Final = re.compile(r"(?<!hardened-)cluster-autoscaler(?!-(\w+-)?operator)[^/\s]*(\s|$)")


@dataclass(frozen=True, slots=True)
class DeployedAutoscaler:
    """A Deployment of Cluster Autoscaler, with its flags by their names without dashes in front."""

    name: str
    flags: Mapping[str, str]


def find_deployed(installation: InstallationReader) -> list[DeployedAutoscaler]:
    """Return the Deployments that run Cluster Autoscaler."""
    try:
        return [*_deployed_in(installation, "")]
    except Forbidden as problem:
        if found := [*_deployed_in(installation, "kube-system")]:
            return found
        raise CannotCheckError(
            f"Cluster Autoscaler was looked for only in kube-system: {problem}",
            "run as a user who may list deployments",
        ) from problem


def _deployed_in(installation: InstallationReader, namespace: str) -> Iterator[DeployedAutoscaler]:
    for raw in list_raw(installation.api, DEPLOYMENT.path(namespace)).items:
        if not raw["spec"].get("replicas", 1):
            continue
        for container in raw["spec"]["template"]["spec"]["containers"]:
            program = (container.get("command") or [""])[0]
            if _PROGRAM.search(f"{container.get('image', '')} {program}"):
                yield DeployedAutoscaler("{namespace}/{name}".format_map(raw["metadata"]), _read_flags(container))


def _read_flags(container: Raw) -> dict[str, str]:
    """Return the last value of each flag. The words are split anew, as they may be one script for a shell."""
    line = " ".join((*container.get("command", ()), *container.get("args", ())))
    for variable in container.get("env", ()):
        if "value" in variable:
            line = line.replace(f"$({variable['name']})", variable["value"])
    flags = {}
    for word, following in pairwise([*line.split(), "-"]):
        name, joined, value = word.partition("=")
        if name.startswith("-"):
            apart = "true" if following.startswith(("-", "\\")) else following
            flags[name.lstrip("-")] = (value if joined else apart).strip("\"'")
    return flags


def has_live_status(installation: InstallationReader) -> bool:
    """Return whether a Cluster Autoscaler writes its status. The ConfigMap can outlast it."""
    status = installation.find(STATUS_PATH)
    return status is not None and is_live_status(status, installation.clock.now())
