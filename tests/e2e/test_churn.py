"""How many pods get room that nothing holds.

The printed figures are kept in tools/evaluation/results/real-control-plane.md.
"""

import os
import time
from collections import Counter
from contextlib import ExitStack

import pytest

from controlplane import configs, objects
from controlplane.cluster import ControlPlane, ControlPlaneOptions
from controlplane.exporter import SyntheticSeries
from controlplane.objects import NodeShape, PodShape
from controlplane.waiting import wait_until
from launching.cluster_objects import PLANS, RECORDS
from launching.webhook import drains_installed
from policies.values.pods import NO_EVICT
from simulator.kube.objects import merged
from tests.e2e.churn import CORES, NODES, Pool
from tests.e2e.components import component
from tests.e2e.drain_trials import app_of
from tests.e2e.landings import RARE_HEARTBEATS
from tests.e2e.scenes import Scene, is_ready, node_of
from tests.e2e.surging import name_of
from tests.e2e.webhook_steering import SHIPPED, SteeredScene, steered_to, steering

pytestmark = [pytest.mark.landings, pytest.mark.timeout(900)]

POOLS, LASTS, STARTS_IN, ENDS_IN = 20, 300, 10, 5
FIRST_SEED = int(os.environ.get("SEED") or 0)
LIMITS = [
    {"scope": scope, "max": most, "window": "10m"} for scope, most in (("workload", 8), ("node", 16), ("cluster", 800))
]
CHANGES = {
    "enforce": ["*"],
    "steering": {"gates": False},
    "signals": {"source": "none"},
    "eviction": {"surge": {"withoutProbe": True}},
    # The cluster is new, and its pools would share the limit for one cluster.
    "plan": {"eviction": {"minPodAge": "0s", "limits": LIMITS}},
}


def deploy(scene, pool, app, cores, replicas):
    shape = PodShape(
        cpu=str(cores),
        node_selector={"pool": pool.name},
        annotations=objects.starts_after(STARTS_IN),
        spec={"terminationGracePeriodSeconds": ENDS_IN},
    )
    scene.expose(app)
    scene.create(objects.deployment(app, replicas, shape))


def fill(site, pools):
    """Let kube-scheduler place the pools' pods, the largest first, so that all fit."""
    for pool in pools:
        for at in range(NODES):
            shape = NodeShape(cpu=str(CORES), labels={"pool": pool.name})
            site.scene.api.create("/api/v1/nodes", objects.node(f"{pool.name}-{at}", shape))
    wait_until(lambda: all(map(objects.takes_pods, site.scene.api.items("/api/v1/nodes"))), "the nodes", interval=1)
    apps = [(pool, app, *size) for pool in pools for app, size in pool.apps.items()]
    for one in sorted(apps, key=lambda one: -one[2]):
        deploy(site.scene, *one)
    count = sum(one[3] for one in apps)
    wait_until(lambda: sum(map(is_ready, site.watch.newest().values())) == count, "the pods", timeout=200, interval=1)


def play(site, pools):
    """Add the large pods and scale the workloads. Return the seconds after which each large pod was bound."""
    scene, pods = site.scene, site.watch.newest().values()
    known, places = {*map(name_of, pods)}, [(app_of(pod), node_of(pod)) for pod in pods]
    for pool, cores in [(pool, pool.size_of_large(places)) for pool in pools]:
        deploy(scene, pool, pool.large, cores, 1)
    scalings, began, seated = sorted(one for pool in pools for one in pool.scalings(LASTS)), time.monotonic(), {}
    while (now := time.monotonic() - began) < LASTS and len(seated) < len(pools):
        while scalings and scalings[0][0] <= now:
            _, app, count = scalings.pop(0)
            site.edit(app, replicas=count)
        for pod in site.watch.newest().values():
            if name_of(pod) in known or not node_of(pod):
                continue
            known.add(name_of(pod))
            if app_of(pod).endswith("large"):
                seated[app_of(pod)] = now
            elif not steered_to(pod):  # as the default `minPodAge` would
                path = f"/api/v1/namespaces/{scene.namespace}/pods/{name_of(pod)}"
                scene.api.patch(path, {"metadata": {"annotations": {NO_EVICT: "true"}}})
        time.sleep(0.5)
    return seated


def gaps(changes):
    """Return the workloads that lost their last Ready pod."""
    ready, found = {}, set()
    for pod in (change.body for change in changes):
        names = ready.setdefault(app_of(pod), set())
        if is_ready(pod):
            names.add(name_of(pod))
        elif name_of(pod) in names:
            names.remove(name_of(pod))
            found |= set() if names else {app_of(pod)}
    return found


def is_undoing(api):
    return any(one.get("status", {}).get("surge", {}).get("phase") == "GivingBack" for one in api.items(RECORDS))


def report(api, pools, seated):
    plans, surges = api.items(PLANS), [one["status"]["surge"] for one in api.items(RECORDS)]
    begun = [plan for plan in plans if plan["metadata"]["name"] in {surge["plan"] for surge in surges}]
    tries = {pool.large: sum(pool.large in str(plan["spec"]["entries"]) for plan in begun) for pool in pools}
    lines = [
        f"seated {len(seated)} of {len(pools)}; seconds: {sorted(map(round, seated.values()))}",
        f"seated pods by their number of plans: {Counter(tries[app] for app in seated)}",
        f"plans for the others: { {app: count for app, count in tries.items() if app not in seated} }",
        f"surges: {Counter(surge['phase'] for surge in surges)}",
        *(f"{one['metadata']['name']} {one['status']['phase']}: {one['status'].get('reason')}" for one in plans),
        *sorted({surge["message"] for surge in surges if surge.get("message")}),
    ]
    print(*lines, sep="\n")  # noqa: T201  # the figures


@pytest.mark.parametrize("keeper", [False, True], ids=["plain", "keeper"])
def test_large_pods_are_seated_while_workloads_scale(binaries, keeper):
    pools, policy = [Pool(FIRST_SEED + number) for number in range(POOLS)], merged(SHIPPED, CHANGES)
    policy = merged(policy, {"plan": {"keeper": keeper}})
    stock = {key: configs.without_extender()[key] for key in ("apiVersion", "kind")}
    flags = RARE_HEARTBEATS | {"controller_flags": (*RARE_HEARTBEATS["controller_flags"], "--kube-api-qps=200")}
    options = ControlPlaneOptions(scheduler=stock, **flags, keep=bool(os.environ.get("E2E_KEEP")))
    with ExitStack() as stack:
        enter = stack.enter_context
        scene = Scene(enter(ControlPlane(binaries, options)))
        site = SteeredScene(scene, enter(scene.observe()), enter(steering(scene.plane, policy)), SyntheticSeries())
        enter(drains_installed(scene.plane))
        if keeper:
            enter(component(scene.plane, "plan-keeper"))
        fill(site, pools)
        enter(site.descheduler(policy))

        seated = play(site, pools)

        report(scene.api, pools, seated)
        assert not gaps(site.watch.changes)
        wait_until(lambda: not is_undoing(scene.api), "every undo to end", timeout=60, interval=1)
        assert len(seated) >= 0.9 * POOLS or not keeper  # the plain way falls short, which is why keepers exist
