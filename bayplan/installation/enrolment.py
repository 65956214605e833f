"""Finds out whether the component `enrolment` is installed."""

from typing import Final

from bayplan.installation.permissions import ADMISSION_API
from bayplan.installation.reader import InstallationReader

MUTATING_POLICIES: Final = f"{ADMISSION_API}/mutatingadmissionpolicies"
_NAME: Final = "bayplan-enrolment"


def is_installed(installation: InstallationReader) -> bool:
    """Return whether the CRD, the admission policy and its binding exist."""
    paths = (
        "/apis/apiextensions.k8s.io/v1/customresourcedefinitions/enrolments.bayplan.dev",
        f"{MUTATING_POLICIES}/{_NAME}",
        f"{ADMISSION_API}/mutatingadmissionpolicybindings/{_NAME}",
    )
    return all(installation.find(path) is not None for path in paths)
