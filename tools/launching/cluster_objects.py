"""The API paths of Bayplan's objects, and the installation of its CRDs and namespace (without RBAC)."""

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
# The layout `base` with what the preset needs, as a Kustomize overlay.
SECOND_SCHEDULER: Final = Path(__file__).with_name("second-scheduler")

KINDS: Final = ("evictionrecords", "deschedulerreports", "placementplans", "planslots")
_NAMESPACES: Final = "/api/v1/namespaces"


def install(plane: ControlPlane) -> None:
    """Apply the shipped CRDs, wait until they are served, and make the namespace; what is there already stays."""
    names = [f"{kind}.bayplan.dev" for kind in KINDS]
    if not all(plane.admin.find(f"{CRDS}/{name}") for name in names):
        plane.kubectl("apply", "-f", str(FILES / "chart/files/common/crds"))
    plane.wait_established(*names)
    if plane.admin.find(f"{_NAMESPACES}/{OWN}") is None:
        plane.admin.create(_NAMESPACES, {"metadata": {"name": OWN}})
