"""Shipped components on a shared control plane: in force within a block, and no right is left behind after it."""

import os
from contextlib import contextmanager

from controlplane.waiting import wait_until
from launching.cluster_objects import OWN
from tests.e2e.placing import granted
from tests.manifests import FILES

_RIGHTS = {
    "surge": {"verb": "patch", "resource": "pods"},
    "surge-extended": {"verb": "list", "group": "autoscaling", "resource": "horizontalpodautoscalers"},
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


def _on_top_of_surge(plane, name):
    folder = plane.run.folder / name
    folder.mkdir(exist_ok=True)
    components = [os.path.relpath(FILES / "components" / one, folder) for one in ("surge", name)]
    (folder / "kustomization.yaml").write_text(f"components: {components}")
    return folder


@contextmanager
def component(plane, name):
    """Within the block, the descheduler's ServiceAccount has the right of a shipped component, fenced as shipped."""

    def has_right():
        return is_allowed(plane, "bayplan-descheduler", **_RIGHTS[name])

    folder = str(_on_top_of_surge(plane, name) if name == "surge-extended" else FILES / "components" / name)
    granted(plane, "descheduler")
    plane.kubectl("apply", "-k", folder)
    try:
        wait_until(has_right, f"the right of the component {name}")
        yield
    finally:
        plane.kubectl("delete", "-k", folder)
        wait_until(lambda: not has_right(), f"the right of the component {name} to end")
