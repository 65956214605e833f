"""Recognises an installation from the overlays of release 0.3.0, whose admission policies this release cannot read."""

from contextlib import suppress
from typing import Final

from bayplan.findings import error
from bayplan.installation.reader import InstallationReader
from sources.kube.api import ApiError
from sources.kube.surge.admission_policy import REACH_PATH

FROM_OVERLAY: Final = error(
    "this installation was made from the overlays of Bayplan 0.3.0",
    'render the chart, and apply it in their place: see "From the Kustomize overlays" in the changelog',
)
_ANY_PREFIX: Final = ":.*bayplan-"  # only the overlays' admission policies allow for renamed accounts


def is_from_overlay(installation: InstallationReader) -> bool:
    """Return whether the installation is known to come from an overlay."""
    with suppress(ApiError):  # the check `eviction` reports it
        if admission_policy := installation.find(REACH_PATH):
            return any(
                _ANY_PREFIX in condition["expression"]
                for condition in admission_policy["spec"].get("matchConditions", ())
            )
    return False
