"""The CPU and memory that DRA hands out count as in kube-scheduler 1.38."""

import json

import pytest

from policies.feasibility.replacement import expected_replacement
from policies.values.resources import CPU, MEMORY
from simulator.kube.encoding import encode_pod
from sources.kube.decode.pods import decode_lean_pod, decode_pod
from sources.kube.decode.trimming import trimmed_list
from sources.kube.surge.quotas import quota_shortfall
from tests.builders import GIB, NOW
from tests.policies.feasibility.device_clusters import answer, cluster_of
from tests.raw import raw_pod, raw_workload

AMOUNTS = {"cpu": "2", "memory": "1Gi"}
ENTRIES = [
    {"containerName": "main", "requests": {"cpu": "100m"}, "limits": AMOUNTS},
    {"containerName": "", "requests": AMOUNTS, "limits": AMOUNTS},
]
INFEASIBLE = {"conditions": [{"type": "PodResizePending", "reason": "Infeasible"}]}


def cores(number):
    return {"resources": {"requests": {"cpu": number}}}


def granted(allocated, actuated):
    return {"containerStatuses": [{"name": "main", "allocatedResources": {"cpu": allocated}, **cores(actuated)}]}


def holder(spec=None, status=None):
    raw = raw_pod("holder", node="n1")
    raw["spec"] |= {"containers": [{"name": "main", **cores("1")}]} | (spec or {})
    raw["status"] |= {"extraNodeAllocatableResources": ENTRIES} | (status or {})
    return raw


@pytest.mark.parametrize(
    ("spec", "status", "millicores"),
    [
        pytest.param({}, {}, 3000, id="only the pod's entry"),
        pytest.param({"initContainers": [{"name": "init", **cores("4")}]}, {}, 6000, id="on top of the peak"),
        pytest.param({"overhead": {"cpu": "250m"}}, {}, 3250, id="beside overhead"),
        pytest.param(cores("5"), {}, 5000, id="within a pod-level request"),
        pytest.param({}, granted("1", "3"), 3000, id="already actuated"),
        pytest.param({}, granted("2", "2"), 4000, id="shrinking"),
        pytest.param({}, granted("500m", "500m") | INFEASIBLE, 2500, id="infeasible resize"),
    ],
)
def test_every_form_of_a_pod_requests_them(spec, status, millicores):
    raw = holder(spec, status)
    listed = {"kind": "PodList", "apiVersion": "v1", "metadata": {}, "items": [raw]}
    (trimmed,) = trimmed_list(json.dumps(listed, separators=(",", ":")).encode())["items"]

    forms = (decode_lean_pod(raw), *map(decode_pod, (raw, trimmed, encode_pod(decode_pod(raw), now=NOW))))

    assert {(one.requests[CPU], one.requests[MEMORY]) for one in forms} == {(millicores, GIB)}


def test_they_raise_a_limit_but_create_none():
    pod = decode_pod(holder({"containers": [{"name": "main", "resources": {"limits": {"cpu": "1"}}}]}))

    assert pod.limits.amounts == {CPU: 3000}


@pytest.mark.parametrize(("entries", "nodes"), [([], ["n1", "n2"]), (ENTRIES, ["n2"])])
def test_no_pod_is_sent_to_the_room_that_they_take(entries, nodes):
    taken = holder(status={"extraNodeAllocatableResources": entries})

    assert answer(taken, *raw_workload("new", nodes=[None], cpu=2000)) == nodes


def test_a_replacement_needs_them_on_top_of_a_larger_template():
    *owners, raw = raw_workload("web", nodes=["n1"], cpu=1000)
    raw["status"]["extraNodeAllocatableResources"] = ENTRIES
    template = owners[1]["spec"]["template"]
    template["spec"] = {"containers": [raw["spec"]["containers"][0] | cores("1500m")]}
    cluster = cluster_of(*owners, raw)
    (pod,) = cluster.pods.values()

    assert expected_replacement(pod, cluster.templates[pod.owner.uid]).requests[CPU] == 3500


@pytest.mark.parametrize(("hard", "fits"), [("5", False), ("6", True)])
def test_a_quota_must_have_room_for_them(hard, fits):
    quota = {"metadata": {"name": "q"}, "status": {"hard": {"requests.cpu": hard}, "used": {"requests.cpu": "3"}}}

    assert (quota_shortfall(quota, holder()) is None) == fits
