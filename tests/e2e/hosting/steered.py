"""Checks of what the layout `webhook` does to the shop's pods."""

from controlplane.observer import is_active_pod
from controlplane.waiting import wait_until
from policies.values.steering import GATE, STEERED_TO
from tests.e2e.hosting.cluster import SHOP
from tests.e2e.scenes import is_ready

PODS = f"/api/v1/namespaces/{SHOP}/pods"


class Shop:
    """The shop's pods at one moment, from which the API server can replay their history."""

    def __init__(self, cluster):
        self._cluster = cluster
        self._listed = cluster.api.get(PODS)

    def check_unchanged(self):
        """Check that no pod has since been created, changed or deleted."""
        assert self._cluster.api.items(PODS) == self._listed["items"]

    def check_steered(self, app, *, gated):
        """Check that a single replica has since moved to its checked node, and that one pod was Ready throughout."""
        api, version = self._cluster.api, self._listed["metadata"]["resourceVersion"]
        history = [pod for pod in self._listed["items"] if pod["metadata"]["labels"]["app"] == app]
        events = api.watch(PODS, seconds=1, resourceVersion=version, labelSelector=f"app={app}")
        history += [event["object"] for event in events]
        serving = {}
        for pod in history:
            serving[pod["metadata"]["name"]] = is_active_pod(pod) and is_ready(pod)
            assert any(serving.values())

        (new,) = self._cluster.pods(SHOP, app)
        node = new["metadata"]["annotations"][STEERED_TO]
        assert [*serving.values()] == [False, True]
        assert (new["spec"]["schedulerName"], new["spec"]["nodeName"]) == ("default-scheduler", node)
        nominations = {pod["status"].get("nominatedNodeName") for pod in history if GATE in gates_of(pod)}
        assert nominations == ({None, node} if gated else set())
        assert api.get(f"/apis/apps/v1/namespaces/{SHOP}/deployments/{app}")["metadata"]["generation"] == 1
        assert not self._cluster.kubelets.running("kube-scheduler")


def gates_of(pod):
    """Return the names of a pod's scheduling gates."""
    return [gate["name"] for gate in pod["spec"].get("schedulingGates", ())]


def check_left_alone(cluster, app):
    """Check that a new Deployment's pod is placed, with no mark of Bayplan. It is removed again."""
    cluster.deploy(SHOP, app, 1)
    wait_until(lambda: any(cluster.nodes_of(SHOP, app)), f"the pod of {app} to be placed")
    (pod,) = cluster.pods(SHOP, app)
    cluster.api.delete(f"/apis/apps/v1/namespaces/{SHOP}/deployments/{app}")

    assert "affinity" not in pod["spec"]
    assert "bayplan" not in str(pod)


def check_without_bayplan(cluster):
    """Freeze every process of Bayplan, so that calls time out; then end them, so that calls are refused."""
    programs = [one for pod in cluster.kubelets.sandboxes for one in pod.programs.values() if one.running]
    assert cluster.kubelets.running("steering")
    for program in programs:
        program.pause()
    check_left_alone(cluster, "while-frozen")

    cluster.kubelets.grace_seconds = 0
    cluster.plane.kubectl("-n", "bayplan-system", "scale", "deployment", "--all", "--replicas=0")
    wait_until(lambda: not any(one.running for one in programs), "Bayplan to be dead")
    check_left_alone(cluster, "while-dead")
