"""Pods that come back other than they run, with the shipped services in the simulated cluster."""

from collections import Counter
from contextlib import closing

import pytest
import yaml

from simulator.cluster import SimulatedCluster, deployment, node
from simulator.kube.objects import merged
from simulator.loads import DemandModel, Machine, Profile
from sources.kube.custom_resources import decode_plan
from tests.scenarios.settings import CPU_SIGNAL

REQUIRED = "requiredDuringSchedulingIgnoredDuringExecution"
BY_HOST = {"topologyKey": "kubernetes.io/hostname", "maxSkew": 1, "whenUnsatisfiable": "DoNotSchedule"}


def pods(cluster, app):
    found = cluster.server.all("pods", "shop")
    return [
        raw for raw in found if raw["metadata"]["labels"]["app"] == app and "deletionTimestamp" not in raw["metadata"]
    ]


def places(cluster, app):
    return Counter(raw["spec"].get("nodeName", "Pending") for raw in pods(cluster, app))


def deploy(cluster, app, *nodes, cores, **more):
    cluster.server.put(deployment(app, namespace="shop", replicas=len(nodes), cores=cores, **more))
    for raw, name in zip(pods(cluster, app), nodes, strict=True):
        if name and not raw["spec"].get("nodeName"):
            cluster.server.bind(raw["metadata"]["name"], name, "shop")


def fill(cluster, name, cores, *, app="fixed"):
    main = {"name": "main", "resources": {"requests": {"cpu": str(cores)}}}
    meta = {"namespace": "shop", "name": f"{app}-{name}", "labels": {"app": app}}
    cluster.server.put(
        {"apiVersion": "v1", "kind": "Pod", "metadata": meta, "spec": {"nodeName": name, "containers": [main]}}
    )


def resize(cluster, app, cores, *, on):
    for raw in pods(cluster, app):
        if raw["spec"]["nodeName"] in on:
            raw["spec"]["containers"][0]["resources"]["requests"]["cpu"] = str(cores)
            cluster.server.put(raw)


def evictions(cluster):
    return len(cluster.server.calls.of("create", "pods/eviction"))


def three_nodes():
    use = {"web": 1.0, "hog": 7.4, "fixed": 0.0, "big": 0.0}
    profiles = {app: Profile(cores=cores, cache=0, bandwidth=0, sways=0) for app, cores in use.items()}
    cluster = SimulatedCluster(seed=1, machine=Machine(cores=8), loads=DemandModel(profiles=profiles))
    cluster.server.put(*(node(name, cores=8, gigabytes=32) for name in ("n1", "n2", "n3")))
    return closing(cluster)


def install(cluster, *, profile=None, **sections):
    policy = {
        "apiVersion": "bayplan.dev/v1alpha1",
        "kind": "Policy",
        "scope": {"schedulerNames": ["default-scheduler"]},
        "scheduler": {"profiles": [{"schedulerName": "default-scheduler", **profile}] if profile else []},
        "enforce": ["*"],
    }
    cluster.run(420.0)
    cluster.install(yaml.safe_dump(merged(policy, sections)))


def only_on(*names):
    term = {"matchFields": [{"key": "metadata.name", "operator": "In", "values": list(names)}]}
    return {"addedAffinity": {REQUIRED: {"nodeSelectorTerms": [term]}}}


def relieve(cluster, profile=None):
    """Overload n1, and return the messages of the refusals."""
    signals = CPU_SIGNAL | {"prometheus": {"url": "http://127.0.0.1:9"}}
    fill(cluster, "n1", 0.1, app="hog")
    install(cluster, profile=profile, signals=signals)
    messages = []
    cluster.descheduler.on_cycle(lambda result: messages.extend(one.message for one in result.decisions if one.check))
    cluster.run(20.0)
    return "\n".join(messages)


@pytest.mark.slow
@pytest.mark.parametrize(("taken", "evicted"), [(4, 0), (3, 1)])
def test_a_shrunk_pod_is_evicted_only_if_its_template_fits_elsewhere(taken, evicted):
    with three_nodes() as cluster:
        deploy(cluster, "web", "n1", "n2", "n3", cores=4)
        resize(cluster, "web", 1, on={"n1", "n2", "n3"})
        fill(cluster, "n2", taken)
        fill(cluster, "n3", 4)

        refusals = relieve(cluster)

        assert (evictions(cluster), "2 not enough cpu" in refusals) == (evicted, not evicted)
        assert "Pending" not in places(cluster, "web")


def test_a_pod_whose_template_names_its_node_stays():
    with three_nodes() as cluster:
        deploy(cluster, "web", None, None, None, cores=0.5, spec={"nodeName": "n1"})
        assert "sets nodeName" in relieve(cluster)
        assert evictions(cluster) == 0


def test_a_toleration_added_by_hand_opens_no_node():
    with three_nodes() as cluster:
        deploy(cluster, "web", "n1", "n2", "n3", cores=0.5)
        for name in ("n2", "n3"):
            taints = [{"key": "spot", "effect": "NoSchedule"}]
            cluster.server.put(node(name, cores=8, gigabytes=32) | {"spec": {"taints": taints}})
        for raw in pods(cluster, "web"):
            cluster.server.put(merged(raw, {"spec": {"tolerations": [{"key": "spot", "operator": "Exists"}]}}))

        assert "2 taint spot" in relieve(cluster)
        assert evictions(cluster) == 0


@pytest.mark.slow
@pytest.mark.parametrize(
    ("profile", "reason"),
    [({"defaultConstraints": [BY_HOST]}, "2 topology spread"), (only_on("n1"), "2 addedAffinity of the scheduler")],
)
def test_a_pod_stays_if_its_scheduler_could_only_put_it_back(profile, reason):
    with three_nodes() as cluster:
        deploy(cluster, "web", "n1", "n2", "n3", cores=0.5)
        assert reason in relieve(cluster, profile)
        assert evictions(cluster) == 0


def make_room(cluster, *, template, running, taken, profile=None, seconds=75.0):
    """Let a pod of 7.5 cores wait for n1, where one pod of web runs; n2 has `taken` cores beside a pod of web."""
    deploy(cluster, "web", "n1", "n2", "n3", cores=template)
    resize(cluster, "web", running, on={"n1", "n2", "n3"} if running < template else {"n1"})
    fill(cluster, "n2", taken)
    fill(cluster, "n3", 7)
    install(cluster, profile=profile, plan={"trigger": "scheduling-failure"})
    deploy(cluster, "big", None, cores=7.5)
    cluster.run(seconds)
    return [decode_plan(raw) for raw in cluster.server.peek("placementplans")]


@pytest.mark.slow
@pytest.mark.parametrize(("template", "running"), [(4, 1), (1, 4)], ids=["shrunk", "grown"])
def test_a_plan_reserves_the_larger_size_and_knows_the_replacement(template, running):
    with three_nodes() as cluster:
        (plan,) = make_room(cluster, template=template, running=running, taken=3)

        assert (plan.phase, [entry.requests["cpu"] for entry in plan.disruptions]) == ("Completed", [4000])
        assert (places(cluster, "web"), places(cluster, "big")) == ({"n2": 2, "n3": 1}, {"n1": 1})


@pytest.mark.slow
@pytest.mark.parametrize(
    ("template", "profile", "evicted"),
    [(1, None, 1), (4, None, 0), (1, {"defaultConstraints": [BY_HOST]}, 0), (1, only_on("n1"), 0)],
    ids=["it has one", "too large", "defaultConstraints", "addedAffinity"],
)
def test_no_plan_moves_a_pod_whose_replacement_has_no_place(template, profile, evicted):
    with three_nodes() as cluster:
        plans = make_room(cluster, template=template, running=1, taken=4, profile=profile, seconds=10.0)
        assert sum(len(plan.disruptions) for plan in plans) == evictions(cluster) == evicted


def test_room_is_kept_only_on_nodes_that_the_scheduler_may_use():
    with three_nodes() as cluster:
        fill(cluster, "n1", 4)
        keep_room = [{"requests": {"cpu": 6}, "count": 3}]
        install(cluster, profile=only_on("n1", "n3"), plan={"keepRoom": keep_room})
        cluster.run(3.0)

        labels = {"entry": "0", "requests": "cpu=6", "state": "kept"}
        assert (
            cluster.extender.service.memory.metrics.registry.get_sample_value("bayplan_extender_room_places", labels)
            == 1
        )
