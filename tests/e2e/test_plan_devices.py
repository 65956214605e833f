"""DRA devices in made-up ResourceSlices, with the real kube-scheduler. E2E_DEVICE_SEEDS=100 compares more cases."""

import os
import random
from collections import Counter

import pytest

from controlplane.objects import PodShape
from controlplane.waiting import wait_until
from sources.kube.decode.pods import decode_pod
from sources.snapshots.reading import read_snapshot
from tests.devices import asking, claiming, raw_claim_template, raw_class, raw_device, raw_slice, raw_taint_rule
from tests.e2e.components import component
from tests.e2e.planning import small
from tests.e2e.tied import recommended_v2
from tests.e2e.versions import DEVICE_TAINTS, DEVICES
from tests.policies.feasibility.places import HOST, closed, occupied

pytestmark = pytest.mark.needs(DEVICES)
KINDS = "nodes,pods,deviceclasses,resourceslices,resourceclaims,resourceclaimtemplates"
PODS_PER_SEED = 6


@pytest.fixture
def rights(services):
    with component(services.plane, "surge"), component(services.plane, "devices"):
        yield


@pytest.mark.usefixtures("rights")
def test_a_pod_gets_its_devices_although_a_rival_wants_one(plans):
    scene, driver = plans.scene, f"{plans.scene.name}.example.com"
    policy = recommended_v2(plans)
    policy["eviction"]["readyFor"] = "8s"  # for the rival to arrive
    extender, descheduler = plans.launch_extender(policy), plans.launch_descheduler(policy)
    first, second = scene.nodes(2, small("8"))
    scene.create(raw_class(driver))
    for count in (1, 2, 4):
        scene.create(raw_claim_template(f"of-{count}", asking(count, driver=driver), scene.namespace))
    plans.serve(extender)
    scene.create(raw_slice(first, driver=driver))
    plans.workload("moves", 1, "100m", **claiming("of-2"))
    scene.wait_ready("moves", 1)
    scene.expose("moves")
    plans.opt_in("moves")
    scene.create(raw_slice(second, driver=driver))
    plans.workload("stays", 1, "100m", nodeSelector={HOST: second}, **claiming("of-2"))
    scene.wait_ready("stays", 1)
    descheduler.program.wait_ready()

    plans.workload("large", 1, "100m", **claiming("of-4"))
    plans.wait_phase("Evicting", timeout=90)
    plans.pod("rival", "100m", **claiming("of-1"))
    wait_until(lambda: "promised" in decode_pod(scene.pods("rival")[0]).unscheduled, "the extender to refuse the rival")
    plan = plans.wait_end()

    assert plans.told_of(plan) == ("Completed", {"place": [first], "move": [second]})
    assert plan["spec"]["entries"][0]["surge"]
    plans.wait_on("large", first)
    assert plans.unbound() == ["rival"]


class Case:
    """Two nodes with a driver of their own, on which pods arrive one by one."""

    def __init__(self, scene, seed, nodes):
        self.scene, self.random, self.nodes = scene, random.Random(seed), nodes
        self.name, self.driver = f"seed-{seed}", f"{scene.name}-{seed}.example.com"
        self.mixed = seed % 4 == 3  # only with unlike devices on one node may the count be too careful
        self.resource = f"{self.driver}/gpu"
        served = scene.create(raw_class(self.driver, extendedResourceName=self.resource))
        self.extended = "extendedResourceName" in served["spec"]
        for node in nodes:
            self._publish(node)

    def _publish(self, node):
        draw = self.random
        sizes = [40, 80] if self.mixed else [draw.choice([40, 80])]
        devices = [raw_device(at, memory=draw.choice(sizes)) for at in range(draw.choice([2, 4, 8]))]
        twist = draw.choice(["", "", "stale", *(["taint", "rule", "incomplete"] if DEVICE_TAINTS.present else [])])
        if twist == "stale":
            self.scene.create(raw_slice(node, 16, driver=self.driver))
        elif twist == "taint":
            devices[0]["taints"] = [{"key": "sick", "effect": "NoSchedule"}]
        elif twist == "rule":
            self.scene.create(raw_taint_rule(node, pool=node, device="gpu-1"))
        self.scene.create(raw_slice(node, devices, driver=self.driver, generation=2, parts=1 + (twist == "incomplete")))

    def arrive(self, turn):
        """Create a gated pod for one of the nodes, and return both names."""
        draw, name, own = self.random, f"{self.name}-{turn}", f"['{self.driver}']"
        node, count = draw.choice(self.nodes), draw.choice([0, 1, 1, 1, 2, 2, 3, 4])
        selectors = [
            f"device.attributes{own}.model.lowerAscii() == 'a-40'",
            f"device.capacity{own}.memory.compareTo(quantity('64Gi')) >= 0",
            f"device.attributes{own}.firmware.isGreaterThan(semver('1.9.0'))",
        ]
        devices = asking(count, draw.choice(["", "", *selectors]), driver=self.driver)
        self.scene.create(raw_claim_template(name, devices, self.scene.namespace))
        spec = claiming(name)
        if draw.random() < 0.2 and self.extended and count:
            spec = {"containers": [{"name": "main", "image": "none", "resources": {"limits": {self.resource: count}}}]}
        gate = {"schedulingGates": [{"name": "example.com/judged"}]}
        self.scene.pod(name, PodShape(node_selector={HOST: node}, spec=spec | gate))
        return name, node


def schedule(scene, names):
    """Let kube-scheduler try some gated pods. Delete those that it refuses, and return all as it left them."""
    path = f"/api/v1/namespaces/{scene.namespace}/pods"

    def current():
        return {pod.name: pod for pod in map(decode_pod, scene.pods()) if pod.name in names}

    wait_until(lambda: all(one.claim for pod in current().values() for one in pod.device_claims), "the pods' claims")
    for name in names:
        scene.api.patch(f"{path}/{name}", {"spec": {"schedulingGates": None}})
    wait_until(lambda: all(pod.node or pod.unschedulable_since for pod in current().values()), "the pods to be tried")
    tried = current()
    for name in (name for name, pod in tried.items() if not pod.node):
        scene.api.delete(f"{path}/{name}", gracePeriodSeconds="0")
    return tried


def test_the_count_agrees_with_the_scheduler(scene, tmp_path):
    nodes, dump = scene.nodes(2 * int(os.environ.get("E2E_DEVICE_SEEDS", "8"))), tmp_path / "cluster.json"
    cases = [Case(scene, seed, nodes[2 * seed : 2 * seed + 2]) for seed in range(len(nodes) // 2)]
    outcomes, wrong = Counter(), []

    for turn in range(PODS_PER_SEED):
        arrivals = dict(case.arrive(turn) for case in cases)
        kinds = KINDS + ",devicetaintrules" * DEVICE_TAINTS.present
        dump.write_text(scene.plane.kubectl("get", kinds, "-n", scene.namespace, "-o", "json"))
        cluster, tried = read_snapshot(dump).cluster, schedule(scene, arrivals)
        occupancy = occupied(cluster.nodes.values(), cluster.pods.values())
        for case, (name, node) in zip(cases, arrivals.items(), strict=True):
            pod, bound = cluster.pods[tried[name].uid], bool(tried[name].node)
            why = pod.device_problem or closed(pod, occupancy).get(node)
            if bound == (why is None):
                outcomes["fits" if bound else "does not fit"] += 1
            elif bound and case.mixed and ("overlap in part" in why or "-selected-" in why):
                outcomes["left out"] += 1
            else:
                wrong.append((name, why, tried[name].unscheduled))

    print(dict(outcomes))  # noqa: T201  # for docs/tasks/make-room.md#defragment-gpus-with-device-plugins-or-dra
    assert wrong == []
    assert min(outcomes["fits"], outcomes["does not fit"]) >= len(cases)
