"""Surges whose outcome a real controller decides: the ReplicaSet, the HorizontalPodAutoscaler, admission and a drain.

The descheduler runs alone, without metrics, and a taint asks for each move. As on OpenShift, changing a
pod's owners takes the right to delete it.
"""

from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from types import SimpleNamespace

import pytest

from controlplane import configs
from controlplane.cluster import ControlPlane, ControlPlaneOptions
from controlplane.observer import replica_set_of
from controlplane.waiting import never, wait_until
from policies.values.surges import DELETION_COST
from tests.e2e.components import component, is_allowed
from tests.e2e.placing import SCHEDULER, granted
from tests.e2e.resource_metrics import memory_metrics
from tests.e2e.scenes import is_ready
from tests.e2e.services import Services, installed
from tests.e2e.surge_runs import STARTING, annotate, bayplan, playing, policy, taint
from tests.e2e.surging import Stage, name_of

pytestmark = [pytest.mark.together, pytest.mark.timeout(400)]


@pytest.fixture(scope="module")
def stage(binaries):
    flags = ("--enable-admission-plugins=OwnerReferencesPermissionEnforcement",)
    options = ControlPlaneOptions(scheduler=configs.without_extender((SCHEDULER,)), apiserver_flags=flags)
    with ControlPlane(binaries, options) as plane, installed(plane), ExitStack() as stack:
        made = Stage(SimpleNamespace(scene=SimpleNamespace(plane=plane), measure=lambda *_, **__: None), stack)
        with memory_metrics(plane, made.observers["Pod"], "68Mi"):
            yield made


def landed_beside(disturb):
    def play(case):
        """Three replicas share a node, so the ReplicaSet would delete one of them rather than the replacement."""
        before = {*map(name_of, case.deploy(3, spec=STARTING).pods())}
        sibling, _ = taint(case)
        assert is_ready(case.replacement())
        disturb(case, sibling)
        return before

    return play


SIBLINGS = {
    "shares a node": lambda *_: None,
    "has a low cost": lambda case, pod: annotate(case, pod, DELETION_COST, -100),
    "has the lowest cost": lambda case, pod: annotate(case, pod, DELETION_COST, -(2**31)),
    "is unready": lambda case, pod: case.probe(pod, ready=False),
}


@pytest.mark.parametrize(("command", "evictions"), [("pause", [1, 1, 1, 1]), ("give-back", None)])
def test_late_undo_removes_only_the_replacement(stage, command, evictions):
    with playing(stage, [*map(landed_beside, SIBLINGS.values())], readyFor="5m") as played:
        bayplan(stage, command)
        try:
            for case, before in played:
                assert case.ended()["phase"] == "Undone"
                case.wait(lambda case=case: len(case.pods()) == 3 and replica_set_of(case.current()), "the adoption")
                assert {*map(name_of, case.pods())} == before
        finally:
            bayplan(stage, "resume", "--wait=0")

        assert evictions in (None, [len(case.scene.evictions()) for case, _ in played])


def autoscaled(replicas):
    def play(case):
        """Each pod uses 68% of its memory and the target is 80%: at rest, also with each pod more up to six."""
        case.deploy(replicas, spec=STARTING, container={"resources": {"requests": {"memory": "100Mi"}}})
        metric = {"name": "memory", "target": {"type": "Utilization", "averageUtilization": 80}}
        target = {"apiVersion": "apps/v1", "kind": "Deployment", "name": case.app}
        spec = {"scaleTargetRef": target, "maxReplicas": 10, "metrics": [{"type": "Resource", "resource": metric}]}
        case.create("autoscaling/v2", "HorizontalPodAutoscaler", spec)
        path = f"/apis/autoscaling/v2/namespaces/{case.app}/horizontalpodautoscalers/{case.app}"
        case.wait(lambda: case.api.get(path)["status"].get("desiredReplicas") == replicas, "the autoscaler")
        taint(case)
        case.wait(lambda: case.current() is None, "the move")
        size = case.api.get(case.deployment_path)["spec"]["replicas"]
        never(lambda: case.api.get(case.deployment_path)["spec"]["replicas"] != size, "a rise", during=16, interval=1)
        return size, ["surge" in record["status"] for record in case.records()]

    return play


def drained(case):
    """The drain waits for the budget, which the replacement satisfies."""
    case.deploy().budget(minAvailable=1)
    taint(case)
    new = case.replacement()
    with ThreadPoolExecutor(1) as pool:
        drain = pool.submit(case.scene.plane.kubectl, "drain", case.source, "--timeout=50s")
        case.wait(lambda: drain.done() or case.scene.evictions(), "the drain's first attempt")
        case.probe(new)
        drain.result()
    case.ended()
    case.audit()
    return [*map(name_of, case.pods())] == [name_of(new)]


def test_a_node_drains_and_an_autoscaler_is_foreseen(stage):
    # Otherwise both autoscaled pods would stay, and nothing would show that the autoscaler does what Bayplan foresees.
    with playing(stage, [drained, autoscaled(3), autoscaled(2)], onlySafeMoves=False) as played:
        assert [result for _, result in played] == [True, (3, [False]), (3, [True])]


def test_observing_says_that_admission_would_refuse_the_surge(stage):
    plane = stage.plane
    with stage.case(plane) as case, component(plane, "surge"):
        no_deleting = '--patch=[{"op": "replace", "path": "/rules/0/verbs", "value": ["get"]}]'
        plane.kubectl("patch", "clusterrole", "bayplan-surge-extended", "--type=json", no_deleting)
        wait_until(lambda: not is_allowed(plane, "bayplan-descheduler", verb="delete", resource="pods"), "no deleting")
        case.scene.expose(case.app)
        taint(case.deploy())

        printed = Services(plane).once(policy() | {"enforce": []}, kubeconfig=granted(plane, "descheduler"))

        assert "cannot set an ownerRef" in printed["decisions"][0]["message"]
        assert (case.records(), case.writes()) == ([], [])
