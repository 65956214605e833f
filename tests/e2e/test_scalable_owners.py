"""A custom resource's pods are evicted once the policy names its kind and the shipped component grants the right."""

import pytest

from controlplane import objects
from controlplane.cluster import CRDS
from controlplane.waiting import wait_until
from tests.e2e.components import component
from tests.e2e.descheduling import descheduling, refusing_checks
from tests.e2e.placing import granted

CRD = "clonesets.apps.kruise.io"
KIND = {"apiVersion": "apps.kruise.io/v1alpha1", "kind": "CloneSet"}


@pytest.fixture
def clone_sets(scene):
    """The path of a minimal CloneSet kind; no controller runs for it."""
    version = {
        "name": "v1alpha1",
        "served": True,
        "storage": True,
        "schema": {"openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": True}},
        "subresources": {"scale": {"specReplicasPath": ".spec.size", "statusReplicasPath": ".status.size"}},
    }
    names = {"kind": "CloneSet", "plural": "clonesets"}
    spec = {"group": "apps.kruise.io", "scope": "Namespaced", "names": names, "versions": [version]}
    scene.api.create(CRDS, {"metadata": {"name": CRD}, "spec": spec})
    scene.plane.wait_established(CRD)
    yield f"/apis/{KIND['apiVersion']}/namespaces/{scene.namespace}/clonesets"
    scene.api.delete(f"{CRDS}/{CRD}")
    wait_until(lambda: scene.api.find(f"{CRDS}/{CRD}") is None, "the kind to be gone")


@pytest.fixture
def account(services):
    """A kubeconfig with the descheduler's shipped rights."""
    return granted(services.plane, "descheduler")


@pytest.mark.expects_blind("CloneSet/scale")
def test_a_pod_of_a_custom_owner_goes_once_its_scale_is_readable_and_at_rest(
    scene, prometheus, node_figures, clone_sets, account
):
    (hot,) = scene.nodes(1)
    body = {**KIND, "metadata": {"name": "big"}, "spec": {"size": 0}, "status": {"size": 1}}
    uid = scene.api.create(clone_sets, body)["metadata"]["uid"]
    pod = objects.pod("big", scene.here())
    pod["metadata"]["ownerReferences"] = [{**KIND, "name": "big", "uid": uid, "controller": True}]
    scene.create(pod)
    scene.wait_ready("big", 1)
    scene.nodes(1)
    with descheduling(scene, prometheus, node_figures) as cluster:
        cluster.heat(hot)
        policy = cluster.policy(minReadyReplicas=0, scalableOwners=[{**KIND, "resource": "clonesets"}])

        forbidden = cluster.services.cycle(policy, kubeconfig=account)
        assert refusing_checks(forbidden) == {"big": "rollout"}, forbidden.log
        assert "clonesets/scale" in forbidden.printed["troubles"]["list/CloneSet/scale"]

        with component(scene.plane, "scalable-owners"):
            assert "being scaled: 1 of 0 pods exist" in cluster.services.cycle(policy, kubeconfig=account).log
            assert cluster.evicted() == []

            scene.api.patch(f"{clone_sets}/big", {"spec": {"size": 1}})
            at_rest = cluster.services.cycle(policy, kubeconfig=account)
            assert cluster.evicted() == ["big"], at_rest.log
