"""The component `consolidation` on a real control plane: what its admission policy lets the descheduler patch."""

import pytest

from controlplane.objects import NodeShape
from controlplane.waiting import wait_until
from launching.cluster_objects import OWN
from policies.values.cluster import CLOSED_TAINT
from policies.values.pods import CLOSED_BY, CLOSED_UNTIL, OPENED_AT, OPENED_BECAUSE
from tests.e2e.components import component
from tests.e2e.refusals import patch_refusal

OURS = {"key": CLOSED_TAINT.key, "effect": "NoSchedule"}
OTHER = {"key": "example.org/reserved", "effect": "NoSchedule"}
OWNER = {"apiVersion": "v1", "kind": "Node", "name": "other", "uid": "other"}
DENIED = [
    ({"spec": {"taints": None}}, "only its own taint"),
    ({"spec": {"taints": [OURS]}}, "only its own taint"),
    ({"spec": {"taints": [OTHER, OTHER | {"key": "example.org/more"}]}}, "only its own taint"),
    ({"spec": {"taints": [OTHER | {"effect": "NoExecute"}]}}, "only its own taint"),
    ({"spec": {"taints": [OTHER, OURS | {"effect": "NoExecute"}]}}, "must be NoSchedule"),
    ({"spec": {"unschedulable": True}}, "may not cordon"),
    ({"spec": {"providerID": "example://other"}}, "anything in its spec"),
    ({"metadata": {"annotations": {"example.org/note": "x"}}}, "only its own annotations"),
    ({"metadata": {"annotations": {"kwok.x-k8s.io/node": None}}}, "only its own annotations"),
    ({"metadata": {"labels": {"type": "other"}}}, "labels"),
    ({"metadata": {"finalizers": ["example.org/keep"]}}, "finalizers"),
    ({"metadata": {"ownerReferences": [OWNER]}}, "owners"),
]


@pytest.mark.usefixtures("services")
def test_only_closing_and_opening_are_admitted(plane, scene):
    (node,) = scene.nodes(1, NodeShape(taints=(OTHER,)))
    path = f"/api/v1/nodes/{node}"
    closing = {CLOSED_BY: f"{OWN}/leader", CLOSED_UNTIL: "2030-01-01T00:00:00Z"}
    opening = dict.fromkeys(closing) | {OPENED_AT: "2030-01-01T00:00:00Z", OPENED_BECAUSE: "paused"}

    with (
        component(plane, "consolidation"),
        plane.connect(plane.service_account_token(OWN, "bayplan-descheduler")) as api,
    ):
        wait_until(
            lambda: "may not cordon" in patch_refusal(api, path, {"spec": {"unschedulable": True}}), "the policy"
        )
        for patch, expected in DENIED:
            assert expected in patch_refusal(api, path, patch)
            assert patch_refusal(plane.admin, path, patch) == ""
        assert "cannot patch" in patch_refusal(api, f"{path}/status", {"status": {"capacity": {"cpu": "1"}}})

        api.patch(path, {"metadata": {"annotations": closing}, "spec": {"taints": [OTHER, OURS]}})
        opened = api.patch(path, {"metadata": {"annotations": opening}, "spec": {"taints": [OTHER]}})

    assert opened["spec"]["taints"] == [OTHER]
