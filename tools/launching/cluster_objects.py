"""The API paths of Bayplan's objects, and the chart's manifests that local processes need in a cluster."""

from pathlib import Path
from typing import Final

from controlplane.cluster import CRDS, ControlPlane

OWN: Final = "bayplan-system"
_GROUP: Final = f"/apis/bayplan.dev/v1alpha1/namespaces/{OWN}"
RECORDS: Final = f"{_GROUP}/evictionrecords"
REPORTS: Final = f"{_GROUP}/deschedulerreports"
REPORT: Final = f"{REPORTS}/descheduler"
PLANS: Final = f"{_GROUP}/placementplans"
SLOTS: Final = f"{_GROUP}/planslots"
LEASES: Final = f"/apis/coordination.k8s.io/v1/namespaces/{OWN}/leases"
PODS: Final = f"/api/v1/namespaces/{OWN}/pods"
# The manifests of this checkout.
FILES: Final = Path(__file__).parents[2] / "deploy/chart/files"
SCHEDULER_CONFIGURATION: Final = FILES / "kube-scheduler.yaml"

KINDS: Final = ("evictionrecords", "deschedulerreports", "placementplans", "planslots")
_NAMESPACES: Final = "/api/v1/namespaces"
_FOR_PRESET: Final = ("enrolment", "surge", "devices", "plan-autoscalers")


def install(plane: ControlPlane) -> None:
    """Apply the shipped CRDs, wait until they are served, and make the namespace; what is there already stays."""
    names = [f"{kind}.bayplan.dev" for kind in KINDS]
    if not all(plane.admin.find(f"{CRDS}/{name}") for name in names):
        plane.kubectl("apply", "-f", str(FILES / "common/crds"))
    plane.wait_established(*names)
    if plane.admin.find(f"{_NAMESPACES}/{OWN}") is None:
        plane.admin.create(_NAMESPACES, {"metadata": {"name": OWN}})


def install_second_scheduler(plane: ControlPlane) -> None:
    """Apply the layout `base` with the rights that the preset needs, everywhere. Local processes replace its pods."""
    install(plane)
    folders = ("common", "layouts/base", *(f"components/{name}" for name in _FOR_PRESET))
    plane.kubectl("apply", "--recursive", *(f"--filename={FILES / folder}" for folder in folders))
    plane.kubectl("--namespace", OWN, "delete", "deployments,cronjobs", "--all")
    plane.wait_established()
