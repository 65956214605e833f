"""A node loses power while one pod is surged for a broken node selector, and another for a drain."""

import time
from contextlib import ExitStack

import pytest

from controlplane.processes import Command
from controlplane.waiting import never
from policies.values.workload_kinds import MARKS
from tests.e2e.scenes import is_ready, node_of
from tests.kernels.shop import FIRST, MINUTE, SECOND, THIRD, wait
from tests.nodes.workloads import answers

APPS = ("api", "web")
POOL = "example.com/pool"


def drain(shop, app):
    """Return a `kubectl drain` of one app's pods, which runs while it is entered."""
    kubectl = (shop.plane.binaries.path("kubectl"), f"--kubeconfig={shop.plane.admin_kubeconfig}")
    arguments = [*kubectl, f"--cache-dir={shop.plane.run.folder}", "drain", FIRST, f"--pod-selector=app={app}"]
    return shop.plane.run.program(Command(name="drain", arguments=arguments))


@pytest.mark.parametrize("failing", [FIRST, SECOND], ids=["source", "destination"])
def test_workloads_recover_and_nothing_stays_detached(start_shop, record_property, failing):
    shop = start_shop(3)
    kubectl, pods = shop.plane.kubectl, shop.scene.pods
    kubectl("label", "nodes", "--all", f"{POOL}=shop")
    kubectl("cordon", THIRD)
    shop.deploy("web", FIRST, "-ready-after=45s", nodeSelector={POOL: "shop"})
    shop.deploy("api", FIRST, "-ready-after=45s")
    shop.wait_ready()

    def detached():
        # An evicted pod keeps its mark, and stays until its kubelet is back.
        living = (pod["metadata"] for pod in pods() if "deletionTimestamp" not in pod["metadata"])
        return [one["name"] for one in living if MARKS.keys() & one["labels"].keys()]

    def serves(app):
        return any(is_ready(pod) and answers(pod["status"]["podIP"], timeout=2) for pod in pods(app))

    def has_recovered(app):
        return [node_of(pod) != failing and is_ready(pod) for pod in pods(app)].count(True) == 1 and serves(app)

    kubectl("label", "node", FIRST, f"{POOL}-")
    if shop.source:
        wait(detached, "the misplaced pod to be surged", timeout=15 * MINUTE, seen=shop.describe)
    else:
        shop.scene.evict(pods("web")[0]["metadata"]["name"])
    with ExitStack() as stack:
        stack.enter_context(drain(shop, "api"))
        wait(lambda: [*map(node_of, pods())].count(SECOND) == len(APPS), "both replacements to be bound", interval=0.2)
        assert len(detached()) == (len(APPS) if shop.source else 0)
        shop.cluster.nodes[failing].power_off()
        kubectl("uncordon", THIRD)

        began, seen_at, down = time.monotonic(), time.monotonic(), dict.fromkeys(APPS, 0.0)
        while detached() or not all(map(has_recovered, APPS)):
            assert time.monotonic() < began + 20 * MINUTE, shop.describe()
            time.sleep(1)
            silent = [app for app in APPS if not serves(app)]
            passed, seen_at = time.monotonic() - seen_at, time.monotonic()
            down |= {app: down[app] + passed for app in silent}
        record_property("seconds until settled", round(time.monotonic() - began))
        record_property("seconds without an answer", {app: round(seconds) for app, seconds in down.items()})

        shop.cluster.nodes[failing].power_on()
        wait(lambda: [*map(is_ready, pods())] == [True] * len(APPS), "one Ready pod each", seen=shop.describe)
        never(detached, "a detached pod", during=MINUTE / 2, interval=5)
    if shop.source and failing == SECOND:
        assert down["web"] == 0
