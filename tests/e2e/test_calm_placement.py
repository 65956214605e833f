"""In a cluster where no node is at risk, the real kube-scheduler places as well with the extender as without it.

Each test rolls out the same Deployments twice on the same nodes: with the stock scheduler, then with one that asks the
extender under `recommended-v2`. The nodes' loads differ, but all are far from overload.
"""

from collections import Counter

import pytest

from controlplane.exporter import NodeUse, PodLocation, PodUse, SyntheticSeries
from controlplane.objects import NodeShape, PodShape
from controlplane.waiting import wait_until
from policies.buoyancy.expected_use import HISTORY_STEP
from tests.e2e.placing import SCHEDULER
from tests.e2e.scenes import node_of

STOCK_SCHEDULER = "default-scheduler"
CPU_USAGE = "container_cpu_usage_seconds_total"
POD_CORES = 0.1


@pytest.fixture
def history(exporter):
    """Series that begin far enough in the past for the extender to find one moment of history, with its rate."""
    series = SyntheticSeries(past=round(HISTORY_STEP) + 30)
    exporter.put("history", series.exposition)
    yield series
    exporter.remove("history")


def add_node(placing, *, zone, load, labels=None):
    (node,) = placing.scene.nodes(1, NodeShape(zone=zone, labels=labels or {}))
    placing.figures.node(node, NodeUse(cpus=1, cpu=load))
    return node


def start_extender(placing, *, nodes):
    """Start the extender and its scheduler, and wait until it knows the workloads' usage, as in a settled cluster."""
    namespace = placing.scene.namespace
    policy = {
        "preset": "recommended-v2",
        "enforce": [namespace],
        "scope": {"enrolment": False},
        "signals": {
            "prometheus": {"url": placing.prometheus.url, "timeout": "20s"},
            "step": "2s",
            # With the preset's minute for each of these, a new pod would count as measured only after that long.
            "calmStep": "0s",
            "resources": {"cpu": {"rateWindow": "5s"}},
        },
    }
    extender = placing.start(policy, measured=nodes)
    any_pod = f"{namespace}/{placing.scene.pods()[0]['metadata']['name']}"

    def assumed_loads():
        measured_nodes = [node for node in extender.nodes(any_pod).values() if node["confidence"] == "full"]
        return [node["resources"]["cpu"]["assumed"] for node in measured_nodes]

    wait_until(lambda: assumed_loads() == [0] * nodes, "the samples to show every pod", seen=assumed_loads)
    return extender


def scoring_requests(extender):
    """Return how often the extender has scored nodes. kube-scheduler would silently go on without a broken one."""
    return extender.metric("bayplan_extender_request_seconds_count", verb="prioritize")


def deploy(scene, replicas_by_app, *, spec=None):
    for app, replicas in replicas_by_app.items():
        scene.deployment(app, replicas, PodShape(cpu="250m", spec=spec or {}))


def measure_pods(placing, history):
    """Give every pod a usage, and wait until Prometheus has its history."""
    namespace = placing.scene.namespace
    pods = placing.scene.pods()
    for pod in pods:
        location = PodLocation(namespace, pod["metadata"]["name"], node_of(pod))
        placing.figures.pod(location, PodUse(cpu=POD_CORES))
        history.counter(CPU_USAGE, POD_CORES, {"namespace": namespace, "pod": location.pod, "node": location.node})

    earlier_usage = f'{CPU_USAGE}{{namespace="{namespace}"}} offset {HISTORY_STEP:.0f}s'
    wait_until(lambda: len(placing.prometheus.query(earlier_usage)) == len(pods), "the history of every pod")


def roll_out(scene, app, replicas, *, scheduler):
    """Replace a Deployment's pods by ones that this scheduler places, and return their nodes."""
    template = {"metadata": {"annotations": {"release": scheduler}}, "spec": {"schedulerName": scheduler}}
    scene.api.patch(f"/apis/apps/v1/namespaces/{scene.namespace}/deployments/{app}", {"spec": {"template": template}})

    def has_only_new_pods():
        releases = [pod["metadata"].get("annotations", {}).get("release") for pod in scene.pods(app)]
        return releases == [scheduler] * replicas

    wait_until(has_only_new_pods, f"the rollout of {app}")
    return [node_of(pod) for pod in scene.wait_ready(app, replicas)]


def roll_out_all(scene, replicas_by_app, *, scheduler):
    return {app: roll_out(scene, app, replicas, scheduler=scheduler) for app, replicas in replicas_by_app.items()}


def most_in_one_place(nodes_by_app, place_of=lambda node: node):
    """Return how many pods each Deployment would lose with its fullest node, or with its fullest zone."""
    return {app: max(Counter(map(place_of, nodes)).values()) for app, nodes in nodes_by_app.items()}


def test_replicas_keep_apart_on_three_nodes(placing, history):
    replicas_by_app = {"cart": 2, "search": 3, "web": 3}
    for zone, load in {"a": 0.3, "b": 0.4, "c": 0.5}.items():
        add_node(placing, zone=zone, load=load)
    deploy(placing.scene, replicas_by_app)

    alone = roll_out_all(placing.scene, replicas_by_app, scheduler=STOCK_SCHEDULER)
    measure_pods(placing, history)
    extender = start_extender(placing, nodes=3)
    with_extender = roll_out_all(placing.scene, replicas_by_app, scheduler=SCHEDULER)

    assert scoring_requests(extender) >= sum(replicas_by_app.values())
    assert most_in_one_place(alone) == dict.fromkeys(replicas_by_app, 1)
    assert most_in_one_place(with_extender) == most_in_one_place(alone)


def test_replicas_keep_their_zones_on_ten_nodes_although_one_zone_has_the_idlest(placing, history):
    replicas_by_app = {"cart": 2, "search": 3, "web": 3}
    loads_by_zone = {"a": (0.1, 0.12, 0.14, 0.16), "b": (0.3, 0.35, 0.4), "c": (0.32, 0.37, 0.42)}
    zone_by_node = {}
    for zone, loads in loads_by_zone.items():
        for load in loads:
            zone_by_node[add_node(placing, zone=zone, load=load)] = zone
    deploy(placing.scene, replicas_by_app)

    alone = roll_out_all(placing.scene, replicas_by_app, scheduler=STOCK_SCHEDULER)
    measure_pods(placing, history)
    extender = start_extender(placing, nodes=10)
    with_extender = roll_out_all(placing.scene, replicas_by_app, scheduler=SCHEDULER)

    assert scoring_requests(extender) >= sum(replicas_by_app.values())
    assert most_in_one_place(alone, zone_by_node.get) == dict.fromkeys(replicas_by_app, 1)
    assert most_in_one_place(with_extender, zone_by_node.get) == most_in_one_place(alone, zone_by_node.get)


def capacity_term(capacity_type, *, weight):
    expression = {"key": "capacity-type", "operator": "In", "values": [capacity_type]}
    return {"weight": weight, "preference": {"matchExpressions": [expression]}}


def test_preferred_node_affinity_is_met_although_other_nodes_are_idler(placing, history):
    replicas_by_app = {"cart": 2, "web": 3}
    spot_nodes = set()
    for zone in ("a", "b", "c"):
        spot_nodes.add(add_node(placing, zone=zone, load=0.35, labels={"capacity-type": "spot"}))
        add_node(placing, zone=zone, load=0.1, labels={"capacity-type": "on-demand"})
    terms = [capacity_term("spot", weight=100), capacity_term("on-demand", weight=50)]
    affinity = {"nodeAffinity": {"preferredDuringSchedulingIgnoredDuringExecution": terms}}
    deploy(placing.scene, replicas_by_app, spec={"affinity": affinity})

    alone = roll_out_all(placing.scene, replicas_by_app, scheduler=STOCK_SCHEDULER)
    measure_pods(placing, history)
    extender = start_extender(placing, nodes=6)
    with_extender = roll_out_all(placing.scene, replicas_by_app, scheduler=SCHEDULER)

    assert scoring_requests(extender) >= sum(replicas_by_app.values())
    assert set().union(*alone.values()) <= spot_nodes
    assert set().union(*with_extender.values()) <= spot_nodes
