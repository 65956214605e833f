"""The real VPA, kubernetes-sigs/descheduler and Ansible fare no worse with Bayplan than alone."""

import time
from collections import defaultdict
from dataclasses import replace

import pytest

from controlplane import objects
from controlplane.evictors import ansible, descheduler, vpa
from controlplane.objects import NodeShape
from controlplane.waiting import wait_until
from tests.e2e.drain_trials import app_of, trial
from tests.e2e.scenes import is_ready

pytestmark = [pytest.mark.evictors, pytest.mark.timeout(1200)]
both_ways = pytest.mark.parametrize("bayplan", [False, True], ids=["alone", "bayplan"])

HOLD_ALL = {"heldCallers": ["*"], "fullCapacity": True}
# By workload: the CPU of its two nodes, and the request that its four pods get instead of 600m.
RESIZES = {"roomy": ("4", "700m"), "full": ("1500m", "700m"), "too-large": ("4", "9")}
PODS = 6


def in_own_pool(name, replicas, shape):
    return objects.deployment(name, replicas, replace(shape, node_selector={"pool": name}))


def fewest_ready(changes):
    """Return the fewest Ready pods that each workload was left with when it lost one."""
    ready, left = defaultdict(set), defaultdict(list)
    for change in changes:
        app, uid = app_of(change.body), change.body["metadata"]["uid"]
        if change.kind != "DELETED" and is_ready(change.body):
            ready[app].add(uid)
        elif uid in ready[app]:
            ready[app].remove(uid)
            left[app].append(len(ready[app]))
    return {app: min(left[app], default=len(pods)) for app, pods in ready.items()}


def is_resized(run, app):
    pods = [pod for pod in run.pods() if app_of(pod) == app]
    sizes = [pod["spec"]["containers"][0]["resources"]["requests"]["cpu"] for pod in pods]
    return sizes == [RESIZES[app][1]] * run.wanted[app] and all(map(is_ready, pods))


def filled_node(run, *, cordoned_by):
    """Return a node with single replicas, beside an empty one."""
    (node,) = run.scene.nodes(1)
    for number in range(PODS):
        run.add(f"web-{number}")
    run.wait_whole()
    for app in run.wanted:
        run.scene.wait_at_rest(app)
    run.scene.nodes(1)
    if cordoned_by:
        cordon = '--patch={"spec": {"unschedulable": true}}'
        run.scene.plane.kubectl("patch", "node", node, cordon, f"--field-manager={cordoned_by}")
    return node


def refusals(run):
    return sum(call.code == 429 for call in run.scene.evictions())


@pytest.mark.parametrize(
    ("bayplan", "drains"), [(False, {}), (True, {}), (True, HOLD_ALL)], ids=["alone", "bayplan", "all-held"]
)
def test_vpa_keeps_half_of_the_replicas(binaries, bayplan, drains):
    with trial(binaries, bayplan=bayplan, **drains) as run:
        for app, (room, _) in RESIZES.items():
            run.scene.nodes(2, NodeShape(cpu=room, labels={"pool": app}))
            run.add(app, replicas=4, make=in_own_pool)
        run.wait_whole()

        with vpa.running(run.scene.plane):
            for app, (_, cpu) in RESIZES.items():
                vpa.recommend(run.scene.plane, app, namespace=run.scene.namespace, cpu=cpu)
            wait_until(run.scene.evictions, "the updater's first round", timeout=3 * vpa.INTERVAL, interval=1)
            time.sleep(3.5 * vpa.INTERVAL)  # well past the deadline of a hold
            wait_until(
                lambda: is_resized(run, "roomy") and is_resized(run, "full"), "the new size", timeout=300, interval=1
            )
        fewest = fewest_ready(run.watch.changes)
        run.report(fewest_ready=fewest, refusals=refusals(run))

        assert min(fewest.values()) >= 2
        assert drains or not refusals(run)


@both_ways
@pytest.mark.parametrize("cordoned_by", [None, "kubectl"])
def test_the_descheduler_keeps_to_its_limit(binaries, bayplan, cordoned_by):
    plugin = {"name": "PodLifeTime", "args": {"maxPodLifeTimeSeconds": 1}}
    profile = {"name": "old", "pluginConfig": [plugin], "plugins": {"deschedule": {"enabled": [plugin["name"]]}}}
    with trial(binaries, bayplan=bayplan) as run:
        filled_node(run, cordoned_by=cordoned_by)

        descheduler.run_once(run.scene.plane, {"maxNoOfPodsToEvictTotal": 2, "profiles": [profile]})
        time.sleep(30)  # for any replacement to start
        started = len({change.body["metadata"]["uid"] for change in run.watch.changes}) - PODS
        run.report(started=started, refusals=refusals(run))

        assert len(run.scene.evicted()) == started == 2
        assert not refusals(run)


@both_ways
@pytest.mark.parametrize("cordoned_by", [None, "kubectl", "other-tool"])
def test_ansible_is_never_refused(binaries, bayplan, cordoned_by):
    with trial(binaries, bayplan=bayplan) as run:
        node = filled_node(run, cordoned_by=cordoned_by)

        assert ansible.drain(run.scene.plane, node) is None

        wait_until(lambda: not run.pods(node), "the node to be empty")
        run.wait_whole()
        run.report(refusals=refusals(run))
        assert not refusals(run)
