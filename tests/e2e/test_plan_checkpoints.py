"""Under `recommended-v2`, the real Job controller replaces a pod that makes room, and the Job goes on."""

from dataclasses import replace

from controlplane import objects
from controlplane.waiting import wait_until
from policies.values.pods import CHECKPOINTS
from tests.e2e.components import component
from tests.e2e.planning import small
from tests.e2e.tied import recommended_v2


def test_a_job_moves_once_it_has_a_retry_to_spare(plans):
    scene, policy = plans.scene, recommended_v2(plans)
    policy["eviction"]["surge"] = {"enabled": False}
    (full,), (spare,) = scene.nodes(1, small()), scene.nodes(1, small("500m"))
    job = objects.job("train", shape=replace(plans.shape("250m"), annotations={CHECKPOINTS: "true"}))
    job["spec"]["backoffLimit"] = 0
    job["spec"]["template"]["spec"]["terminationGracePeriodSeconds"] = 4
    path = f"/apis/batch/v1/namespaces/{scene.namespace}/jobs/train"
    scene.create(job)
    (pod,) = wait_until(lambda: scene.pods("train"), "the Job's pod")
    plans.bind(pod["metadata"]["name"], full)
    scene.wait_ready("train", 1)
    plans.rules = plans.floor(0)
    plans.extend(policy)

    def is_told():
        events = plans.api.items(f"/api/v1/namespaces/{scene.namespace}/events", fieldSelector="reason=NoPlan")
        return any("backoffLimit: 1" in one["message"] for one in events)

    with component(scene.plane, "plan-autoscalers"):  # a cluster without one waits for nothing
        descheduler = plans.plan_for(policy)
        plans.pod("refused", "1")
        wait_until(is_told, "the advice", seen=descheduler.program.tail)
        assert not scene.evicted()

        plans.api.delete(plans.pod_path("refused"))
        plans.api.patch(path, {"spec": {"backoffLimit": 1}})
        plans.workload("late", 1, "1")
        assert plans.told_of(plans.wait_end())[0] == "Completed"

    plans.wait_on("late", full)
    plans.wait_on("train", spare)
    status = plans.api.get(path)["status"]
    assert (status["failed"], status.get("conditions")) == (1, None)
