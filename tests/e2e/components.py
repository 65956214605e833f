"""Shipped components on a shared control plane: in force within a block, and no right is left behind after it."""

from contextlib import contextmanager

from controlplane.waiting import wait_until
from launching.cluster_objects import OWN
from tests.e2e.placing import granted
from tests.manifests import FILES

_RIGHTS = {
    "surge": {"verb": "patch", "resource": "pods"},
    "consolidation": {"verb": "patch", "resource": "nodes"},
    "devices": {"verb": "list", "group": "resource.k8s.io", "resource": "resourceslices"},
    "plan-keeper": {"verb": "create", "group": "batch", "resource": "jobs", "namespace": OWN},
    "plan-nominate": {"verb": "patch", "resource": "pods", "subresource": "status"},
    "plan-autoscalers": {"verb": "list", "resource": "events"},
    "scalable-owners": {"verb": "get", "group": "apps.kruise.io", "resource": "clonesets", "subresource": "scale"},
}
_REVIEWS = "/apis/authorization.k8s.io/v1/subjectaccessreviews"


def is_allowed(plane, account, **attributes):
    """Return whether one of Bayplan's ServiceAccounts has a right. The API server learns of roles from a watch."""
    question = {"user": f"system:serviceaccount:{OWN}:{account}", "resourceAttributes": attributes}
    return plane.admin.create(_REVIEWS, {"spec": question})["status"]["allowed"]


@contextmanager
def component(plane, name):
    """Within the block, the descheduler's ServiceAccount has a shipped component's right and admission policy."""

    def has_right():
        return is_allowed(plane, "bayplan-descheduler", **_RIGHTS[name])

    folder = str(FILES / "components" / name)
    granted(plane, "descheduler")
    plane.kubectl("apply", "-f", folder)
    try:
        wait_until(has_right, f"the right of the component {name}")
        yield
    finally:
        plane.kubectl("delete", "-f", folder)
        wait_until(lambda: not has_right(), f"the right of the component {name} to end")
