"""Room for a pod of the stock scheduler under `recommended-v2`. The layout `webhook` is in `test_webhook_steering`."""

import json

from controlplane import objects
from controlplane.api import ApiRefusedError
from controlplane.objects import PodShape
from controlplane.waiting import wait_until
from descheduler.plans.execution.keeper_jobs import _IMAGE, _job
from launching.cluster_objects import OWN
from policies.plans.keepers import Keeper
from simulator.kube.objects import merged
from tests.e2e.charts import render
from tests.e2e.components import component
from tests.e2e.planning import Lot, small
from tests.e2e.scenes import node_of
from tests.e2e.tied import recommended_v2


def test_a_pod_that_waited_before_bayplan_came_is_seated_ahead_of_the_extenders_pods(plans, services):
    scene, policy = plans.scene, recommended_v2(plans)
    freed, other = scene.nodes(2, small())
    lots = {"stays": ("500m", other), "left": ("200m", freed), "right": ("200m", freed)}
    plans.lay_out(*(Lot(name=name, cpu=cpu, nodes=[node]) for name, (cpu, node) in lots.items()))
    scene.expose(*lots)
    plans.veto("stays")
    scene.create(objects.deployment("large", 1, scene.here(PodShape(cpu="900m"))))
    with component(services.plane, "surge"):
        plans.extend(policy)
        descheduler = plans.plan_for(policy)
        wait_until(lambda: len(scene.pods("left")) == 2, "a surge", timeout=90, seen=descheduler.program.tail)

        scene.create(objects.pod("rival", plans.shape("550m")))

        plan = plans.wait_end()
        assert (plan["spec"]["trigger"], plan["status"]["phase"]) == ("unheld", "Completed")
        assert [node_of(pod) for app in ("large", "rival") for pod in scene.pods(app)] == [freed, ""]
        assert [surge.end for surge in plans.judge().surges] == ["evicted"] * 2


def test_the_admission_policy_admits_only_keepers(services):
    plane, keeper = services.plane, Keeper(node="n1", key="app", values=("web",), priority=0, priority_class="")
    job = _job("bayplan-keeper-trial", keeper)
    (container,) = job["spec"]["template"]["spec"]["containers"]
    containers = [{"image": "other"}, {"command": ["true"]}, {"resources": {"requests": {"cpu": "1"}}}]
    pods = [
        {"serviceAccountName": "other"},
        {"automountServiceAccountToken": True},
        {"volumes": [{"name": "data", "emptyDir": {}}]},
        {"priorityClassName": "system-node-critical"},
        *({"containers": [container | one]} for one in containers),
    ]
    templates = [{"metadata": {"labels": {"app": "web"}}}, *({"spec": one} for one in pods)]
    specs = [{"activeDeadlineSeconds": None}, {"parallelism": 2}, *({"template": one} for one in templates)]

    def refusal(change):
        try:
            api.call("POST", f"/apis/batch/v1/namespaces/{OWN}/jobs", merged(job, change), dryRun="All")
        except ApiRefusedError as error:
            return str(error)
        return ""

    with component(plane, "plan-keeper"), plane.connect(plane.service_account_token(OWN, "bayplan-descheduler")) as api:
        wait_until(lambda: "only its keepers" in refusal({"metadata": {"name": "other"}}), "the admission policy")

        assert refusal({}) == ""
        assert [one for one in specs if "a keeper m" not in refusal({"spec": one})] == []

        def refusal_of(image):
            return refusal({"spec": _job("", keeper, image)["spec"]})

        digest = f"sha256:{'1' * 64}"
        pinned = render(image={"digests": {"keeper": digest}}, policy={"plan": {"keeper": True}}).values()
        admission_policy = ("ValidatingAdmissionPolicy", "bayplan-plan-keeper")
        (spec,) = (one["spec"] for one in pinned if (one["kind"], one["metadata"]["name"]) == admission_policy)
        plane.kubectl("patch", *admission_policy, "--type=merge", "-p", json.dumps({"spec": spec}))

        wait_until(lambda: not refusal_of(f"{_IMAGE}@{digest}"), "the pinned image to be allowed")
        assert refusal_of(_IMAGE) == ""
        assert "only run the pause image" in refusal_of(f"{_IMAGE}@sha256:{'2' * 64}")
