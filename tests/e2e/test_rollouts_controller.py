"""What the real controller of Argo Rollouts does around a detached pod. Bayplan does not run here."""

from datetime import UTC, datetime, timedelta

import pytest

from controlplane import objects, rollouts
from controlplane.observer import controller
from controlplane.waiting import never, wait_until
from tests.e2e.scenes import is_ready
from tests.e2e.surging import name_of

pytestmark = [pytest.mark.rollouts, pytest.mark.usefixtures("rollouts_controller")]
HASH = "rollouts-pod-template-hash"
SERVICES = {"stableService": "web", "canaryService": "next"}
UPDATE = {"template": {"metadata": {"annotations": {"version": "2"}}}}


class Detached:
    """A Rollout behind the Service `web`. One pod is detached; the replacement waits for `let_start`."""

    def __init__(self, scene, replicas=1, **spec):
        self.scene, self.api, (self.node,) = scene, scene.api, scene.nodes(1)
        for name in SERVICES.values():
            service = {"selector": {"app": "web"}, "ports": [{"port": 80}]}
            scene.create({"apiVersion": "v1", "kind": "Service", "metadata": {"name": name}, "spec": service})
        body = rollouts.rollout("web", replicas, scene.here())
        made = scene.create(body | {"spec": body["spec"] | spec})
        self.path = f"{objects.collection(body, scene.namespace)}/web"
        self.wait_phase("Healthy")
        self.old = scene.pods()[0]
        self.pod_path = f"/api/v1/namespaces/{scene.namespace}/pods/{name_of(self.old)}"
        wait_until(self.serves, "the pod to be an endpoint")
        self.api.patch(f"/api/v1/nodes/{self.node}", {"spec": {"unschedulable": True}})
        self.former = controller(self.old) | {"controller": False}
        stand_in = {"apiVersion": body["apiVersion"], "kind": "Rollout", "name": "web", "uid": made["metadata"]["uid"]}
        self._mark(None, [self.former, stand_in | {"controller": True}])
        self.wait_phase("Progressing", "Degraded")

    def _mark(self, digest, owners):
        self.api.patch(self.pod_path, {"metadata": {"labels": {HASH: digest}, "ownerReferences": owners}})

    def give_back(self):
        """Restore the hash."""
        self._mark(self.old["metadata"]["labels"][HASH], [self.former])

    def let_start(self):
        """Open the node for new pods."""
        self.api.patch(f"/api/v1/nodes/{self.node}", {"spec": {"unschedulable": False}})

    def status(self):
        """Return the Rollout's status."""
        return self.api.get(self.path).get("status", {})

    def wait_phase(self, *phases):
        """Wait until the Rollout is in one of these phases."""
        wait_until(lambda: self.status().get("phase") in phases, " or ".join(phases), seen=self.status)

    def serves(self):
        """Return whether the old pod is a ready endpoint of `web`."""
        path = f"/apis/discovery.k8s.io/v1/namespaces/{self.scene.namespace}/endpointslices"
        slices = self.api.items(path, labelSelector="kubernetes.io/service-name=web")
        ready = [end for one in slices for end in one.get("endpoints") or () if end["conditions"]["ready"]]
        return any(end["targetRef"]["name"] == name_of(self.old) for end in ready)

    def is_the_only_pod(self):
        """Wait until the Rollout has settled, and return whether it kept the old pod."""
        (pod,) = self.scene.wait_ready("web", 1)
        self.wait_phase("Healthy")
        return name_of(pod) == name_of(self.old)


def test_a_plain_canary_keeps_serving_and_takes_the_pod_back(scene):
    web = Detached(scene, strategy={"canary": {"steps": [{"setWeight": 50}, {"pause": {}}]}})

    never(lambda: not web.serves(), "the pod leaves its Service", during=2)
    web.give_back()

    assert web.is_the_only_pod()


@pytest.mark.parametrize(
    "strategy",
    [
        {"blueGreen": {"activeService": "web"}},
        {"canary": SERVICES},
        {"canary": SERVICES | {"trafficRouting": {"nginx": {"stableIngress": "web"}}}},
    ],
    ids=["blue-green", "services", "traffic-routing"],
)
def test_a_managed_service_drops_the_pod_while_it_is_the_only_ready_one(scene, strategy):
    path = {"path": "/", "pathType": "Prefix", "backend": {"service": {"name": "web", "port": {"number": 80}}}}
    ingress = {"metadata": {"name": "web"}, "spec": {"rules": [{"http": {"paths": [path]}}]}}
    scene.create({"apiVersion": "networking.k8s.io/v1", "kind": "Ingress"} | ingress)
    web = Detached(scene, strategy=strategy)

    wait_until(lambda: not web.serves(), "the pod to leave its Service")

    assert [name_of(pod) for pod in scene.pods() if is_ready(pod)] == [name_of(web.old)]


def test_a_slow_replacement_degrades_the_rollout_but_aborts_nothing(scene):
    web = Detached(scene, progressDeadlineSeconds=3, progressDeadlineAbort=True)

    web.wait_phase("Degraded")
    never(lambda: web.status().get("abort") or not web.serves(), "an abort or a gap", during=2)
    web.give_back()

    assert web.is_the_only_pod()


def test_a_restart_evicts_the_pod_as_it_would_an_attached_one(scene):
    web = Detached(scene)
    soon = datetime.now(UTC) + timedelta(seconds=2)

    scene.api.patch(web.path, {"spec": {"restartAt": soon.strftime("%Y-%m-%dT%H:%M:%SZ")}})

    wait_until(lambda: scene.api.find(web.pod_path) is None, "the pod's eviction")


def test_ephemeral_metadata_stays_and_catches_up_once_the_pod_is_back(scene):
    web = Detached(scene, strategy={"canary": {"stableMetadata": {"labels": {"role": "stable"}}}})

    def role():
        return scene.api.get(web.pod_path)["metadata"]["labels"].get("role")

    scene.api.patch(web.path, {"spec": {"strategy": {"canary": {"stableMetadata": {"labels": {"role": "live"}}}}}})
    never(lambda: role() != "stable", "the label changes", during=2)
    web.give_back()

    wait_until(lambda: role() == "live", "the new label")


def test_an_update_that_cannot_start_and_its_abort_keep_the_pod(scene):
    web = Detached(scene, revisionHistoryLimit=0)

    scene.api.patch(web.path, {"spec": UPDATE})
    wait_until(lambda: web.status()["currentPodHash"] != web.status()["stableRS"], "the update")
    never(lambda: not web.serves(), "a gap", during=2)
    web.give_back()
    never(lambda: not web.serves(), "a gap after giving back", during=3)
    scene.api.patch(f"{web.path}/status", {"status": {"abort": True}})

    assert [*map(name_of, scene.wait_ready("web", 1))] == [name_of(web.old)]


@pytest.mark.parametrize("referenced", [False, True], ids=["template", "workloadRef"])
def test_an_update_finishes_around_the_pod_which_goes_once_it_is_back(scene, referenced):
    template = objects.deployment("web", 0, scene.here())
    scene.create(template)
    reference = {"workloadRef": {"apiVersion": "apps/v1", "kind": "Deployment", "name": "web"}, "template": None}
    web = Detached(scene, **(reference if referenced else {}))

    path = f"{objects.collection(template, scene.namespace)}/web" if referenced else web.path
    scene.api.patch(path, {"spec": UPDATE})
    web.let_start()
    wait_until(lambda: web.status()["stableRS"] != web.old["metadata"]["labels"][HASH], "the promotion")
    assert web.serves()
    web.give_back()

    assert not web.is_the_only_pod()


@pytest.mark.parametrize(
    ("budget", "expected", "allowed"),
    [({"minAvailable": 2}, 4, 2), ({"maxUnavailable": 1}, 6, 0), ({"minAvailable": "60%"}, 6, 0)],
)
def test_a_pdb_that_goes_by_the_scale_counts_it_twice(scene, budget, expected, allowed):
    web = Detached(scene, replicas=3)
    path = objects.collection(scene.create(objects.pdb("web", app="web", **budget)), scene.namespace)

    def status():
        # The disruption controller learns of a new CRD within 30 s, and then needs a change to try again.
        found = scene.api.patch(f"{path}/web", {"metadata": {"annotations": {"at": str(datetime.now(UTC))}}})["status"]
        return found["currentHealthy"], found["expectedPods"], found["disruptionsAllowed"]

    web.let_start()

    wait_until(lambda: status() == (4, expected, allowed), "the allowance of four pods", interval=1, seen=status)
