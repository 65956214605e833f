"""The disruption controller, kubelets and the binder."""

import pytest

from simulator.clock import ManualClock
from simulator.controllers.standard import Kubelets
from simulator.kube.objects import Raw
from simulator.kube.server import ApiServer
from tests.raw import raw_node, raw_pdb, raw_pod, raw_workload
from tests.simulator.controllers.binder import controllers_with_binder
from tests.simulator.controllers.clusters import cluster, evict, found, pods


@pytest.mark.parametrize(
    ("spec", "allowed", "wanted"),
    [
        ({"minAvailable": 2}, 1, 2),
        ({"minAvailable": "50%"}, 1, 2),
        ({"minAvailable": None, "maxUnavailable": 1}, 1, 2),
        ({"minAvailable": None, "maxUnavailable": "10%"}, 1, 2),
        ({"minAvailable": 5}, 0, 5),
        ({"minAvailable": 1, "selector": {"matchLabels": {"app": "nobody"}}}, 0, 1),
    ],
    ids=["count", "share", "unavailable", "unavailable share", "too many", "no pod"],
)
def test_budget(clock: ManualClock, spec: Raw, allowed: int, wanted: int) -> None:
    api = cluster(clock)

    api.put(*raw_workload("web", nodes=["n1", "n1", "n1"]), raw_pdb(allowed=None, spec=spec))

    status = found(api, "poddisruptionbudgets", "web")["status"]
    assert (status["disruptionsAllowed"], status["desiredHealthy"], status["observedGeneration"]) == (
        allowed,
        wanted,
        1,
    )


def test_pdb_without_a_selector_guards_nobody(clock: ManualClock) -> None:
    api = cluster(clock)
    pdb = raw_pdb(allowed=None)
    del pdb["spec"]["selector"]

    api.put(*raw_workload("web", nodes=["n1"]), pdb)

    assert found(api, "poddisruptionbudgets", "web")["status"]["expectedPods"] == 0


def test_budget_counts_orphans_by_no_owner(clock: ManualClock) -> None:
    api = cluster(clock)

    api.put(raw_pod("a"), raw_pdb(allowed=None, spec={"minAvailable": "50%"}))

    assert found(api, "poddisruptionbudgets", "web")["status"]["disruptionsAllowed"] == 0


def test_budget_is_taken_by_an_eviction_and_comes_back_with_the_replacement(clock: ManualClock) -> None:
    api = cluster(clock, start_after=5.0)
    api.put(*raw_workload("web", nodes=["n1", "n1"]), raw_pdb())

    evict(api, "web-0")
    during = found(api, "poddisruptionbudgets", "web")["status"]
    clock.advance(5)

    assert (during["disruptionsAllowed"], during["currentHealthy"]) == (0, 1)
    assert found(api, "poddisruptionbudgets", "web")["status"]["disruptionsAllowed"] == 1


def test_disruption_that_never_happened_is_forgotten_after_two_minutes(clock: ManualClock) -> None:
    api = cluster(clock)
    api.put(*raw_workload("web", nodes=["n1", "n1"]), raw_pdb())
    with pytest.raises(Exception, match="UID in the precondition"):
        api.request(
            "POST",
            "/api/v1/namespaces/default/pods/web-0/eviction",
            body={"metadata": {"name": "web-0"}, "deleteOptions": {"preconditions": {"uid": "other"}}},
        )
    taken = found(api, "poddisruptionbudgets", "web")["status"]["disruptionsAllowed"]

    clock.advance(121)
    api.put(raw_pod("another", labels={"app": "api"}))

    assert (taken, found(api, "poddisruptionbudgets", "web")["status"]["disruptionsAllowed"]) == (0, 1)


def test_pods_start_after_their_time(clock: ManualClock) -> None:
    api = cluster(clock, start_after=5.0)
    api.put(*raw_workload("web", nodes=["n1"]))
    evict(api, "web-0")
    (name,) = pods(api).keys() - {"web-0"}

    phases = [pods(api)[name]["status"]["phase"]]
    clock.advance(5)
    phases.append(pods(api)[name]["status"]["phase"])

    assert phases == ["Pending", "Running"]


def test_pod_deleted_before_its_start_never_runs(clock: ManualClock) -> None:
    api = cluster(clock, start_after=5.0)
    api.put(raw_pod("bare", node=None, owner=None))

    api.request("DELETE", "/api/v1/namespaces/default/pods/bare", body={"gracePeriodSeconds": 0})
    clock.advance(5)

    assert pods(api) == {}


def test_pod_that_fails_its_probe_is_running_and_not_ready(clock: ManualClock) -> None:
    kubelets = Kubelets(gets_ready=lambda pod: pod["metadata"]["name"] != "sick")
    api = ApiServer(clock, controllers=(kubelets,))
    api.put(raw_pod("sick", node=None), raw_pod("well", node=None))

    api.bind("sick", "n1")
    api.bind("well", "n1")

    ready = {
        name: entry["status"]
        for name, pod in pods(api).items()
        for entry in pod["status"]["conditions"]
        if entry["type"] == "Ready"
    }
    assert ready == {"sick": "False", "well": "True"}


def test_pod_without_a_place_is_unschedulable_until_a_node_changes(clock: ManualClock) -> None:
    nodes: list[str] = []
    api = ApiServer(clock, controllers=controllers_with_binder(lambda _: nodes[0] if nodes else None))
    api.put(raw_pod("a", node=None, owner=None))
    waiting = pods(api)["a"]["status"]["conditions"]

    nodes.append("n1")
    api.put(raw_node("n1"))

    assert [(entry["type"], entry["status"]) for entry in waiting] == [("PodScheduled", "False")]
    assert pods(api)["a"]["spec"]["nodeName"] == "n1"


def test_gated_pod_is_not_placed(clock: ManualClock) -> None:
    api = cluster(clock)

    api.put(raw_pod("a", node=None, gated=True, owner=None))

    assert "nodeName" not in pods(api)["a"]["spec"]
