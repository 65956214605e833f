"""What the objects of Cluster Autoscaler and Karpenter mean for a waiting pod."""

from dataclasses import replace
from datetime import UTC, datetime
from types import SimpleNamespace

import pytest

from descheduler.plans.autoscalers import AutoscalerWatch
from policies.model.loading import load_preset
from policies.values.handover import NODE_POOL
from policies.values.pods import Owner, Phase
from policies.values.resources import Resources
from simulator.clock import ManualClock
from simulator.kube.objects import timestamp
from simulator.kube.server import ApiServer, NonBlockingApi
from sources.kube.scale_ups import STATUS_NAME, STATUS_UPDATED
from tests.builders import NOW, make_cluster, make_node, make_pod, make_workload
from tests.manifests import rights

V2 = load_preset("recommended-v2").policy
STARTING, STARTED, STUCK = (
    {
        "metadata": {"creationTimestamp": timestamp(NOW - age)},
        "status": {"conditions": [{"type": "Initialized", "status": one}]},
    }
    for one, age in (("Unknown", 90), ("True", 90), ("Unknown", 9000))
)


def event(reason, ago, message=""):
    meta = {"namespace": "shop", "name": f"{reason.lower()}-{ago}"}
    head = {"apiVersion": "v1", "kind": "Event", "metadata": meta, "involvedObject": {"kind": "Pod", "uid": "new"}}
    return head | {"reason": reason, "message": message, "firstTimestamp": timestamp(NOW - ago)}


def status(word, ago=5, namespace="kube-system"):
    updated = {STATUS_UPDATED: f"{datetime.fromtimestamp(NOW - ago, UTC):%F %T}.123456789 +0000 UTC"}
    meta = {"namespace": namespace, "name": STATUS_NAME, "annotations": updated}
    return {"apiVersion": "v1", "kind": "ConfigMap", "metadata": meta, "data": {"status": f"status: {word}"}}


def wait(*objects, ago=100, claims=None, node=None, granted=None, workloads=(), **pod):
    server = ApiServer(ManualClock(), controllers=())
    server.put(*objects)
    api = NonBlockingApi(server, "descheduler", granted)

    def request(method, path, **more):
        if claims is None or "karpenter.sh" not in path:
            return api.request(method, path, **more)
        response = api.request(method, "/api/v1/secrets")
        response.body["items"] = claims if path.endswith("nodeclaims") else [{"metadata": {"name": "default"}}]
        return response

    waiting = {"node": None, "phase": Phase.PENDING, "unschedulable_since": NOW - ago} | pod
    cluster = make_cluster(
        nodes=[make_node("n1", **node or {})],
        pods=[make_pod(namespace="shop", uid="new", **waiting)],
        workloads=workloads,
    )
    return AutoscalerWatch(SimpleNamespace(request=request), server.clock).waits(cluster, V2).get("new")


IDLE, BUSY, ORDERED = status("NoActivity"), status("InProgress"), event("TriggeredScaleUp", 90)
NOMINATED = event("Nominated", 90, "Pod should schedule on: nodeclaim/default-abcde")
ELSEWHERE = {"workloads": [make_workload("aws-cluster-autoscaler", namespace="scaling", wanted=1)]}
CASES = {
    "no autoscaler": ([], {"ago": 1}, None),
    "a status left behind": ([status("InProgress", 7200)], {"ago": 1}, None),
    "before its scan": ([IDLE], {"ago": 29}, "unanswered"),
    "silent": ([IDLE], {"ago": 31}, None),
    "GPUs take longer": ([IDLE], {"ago": 45, "requests": Resources({"nvidia.com/gpu": 8})}, "unanswered"),
    "just ungated": ([IDLE, event("FailedScheduling", 1, "0/1 nodes")], {"ago": 9000}, "unanswered"),
    "a node for others": ([BUSY], {}, "may-fit"),
    "declined meanwhile": ([BUSY, ORDERED, event("NotTriggerScaleUp", 3)], {}, None),
    "pool enlarged": ([BUSY, ORDERED, event("NotTriggerScaleUp", 200)], {"ago": 9000}, "buying"),
    "known only by its Event": ([ORDERED], {}, "buying"),
    "stock-out": ([status("Backoff"), ORDERED], {}, None),
    "stock-out, in its own namespace": ([status("Backoff", namespace="scaling"), ORDERED], ELSEWHERE, None),
    "a node for others, in its own namespace": ([status("InProgress", namespace="scaling")], ELSEWHERE, "may-fit"),
    "the node is starting": ([IDLE, ORDERED], {"node": {"created_at": NOW - 20}}, "buying"),
    "orders again and again": ([BUSY, ORDERED, event("TriggeredScaleUp", 601)], {"ago": 700}, None),
    "a malformed Event": ([ORDERED | {"firstTimestamp": "soon"}], {}, None),
    "a DaemonSet's pod": ([BUSY], {"owner": Owner("DaemonSet", "agent")}, None),
    "a NodePool": ([], {"ago": 1, "claims": []}, "unanswered"),
    "nominated": ([NOMINATED], {"claims": [STARTED, STARTING]}, "buying"),
    "nominated to an old node": ([event("Nominated", 5, f"{NOMINATED['message']}, node/n1")], {"claims": []}, None),
    "a node that never initialises": ([], {"claims": [STUCK]}, None),
    "its claim is gone": ([NOMINATED], {"claims": [STARTED]}, None),
    "may try another type": ([NOMINATED, event("InsufficientCapacityError", 5)], {"claims": []}, "unanswered"),
    "at its limits": ([event("FailedScheduling", 1, "Failed to schedule pod, limits")], {"claims": [STARTING]}, None),
    "one of two declines": ([IDLE, NOMINATED, event("NotTriggerScaleUp", 3)], {"claims": [STARTING]}, "buying"),
}


@pytest.mark.parametrize("case", CASES)
def test_whether_a_pod_is_left_to_an_autoscaler(case):
    objects, given, expected = CASES[case]

    assert wait(*objects, **given) == expected


def test_without_the_rights_only_a_visible_autoscaler_is_awaited():
    given = {"granted": rights("descheduler"), "node": {"labels": {NODE_POOL: "default"}}}

    assert (wait(**given), wait(ago=601, **given), wait(granted=given["granted"])) == ("unread", None, None)


def test_an_old_reading_is_not_taken_for_silence():
    server = ApiServer(ManualClock(), controllers=())
    server.put(IDLE)
    api = NonBlockingApi(server, "descheduler", None)

    def request(method, path, **more):
        server.clock.advance(4 * path.endswith("/events"))
        return api.request(method, path, **more)

    pod = make_pod(namespace="shop", uid="new", node=None, phase=Phase.PENDING, unschedulable_since=NOW)
    watch, cluster = AutoscalerWatch(SimpleNamespace(request=request), server.clock), make_cluster(pods=[pod])
    watch.waits(cluster, V2)
    server.clock.advance(56)

    assert watch.waits(replace(cluster, now=NOW + 60), V2) == {"new": "unanswered"}
