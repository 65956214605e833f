"""Builds a layout on a real control plane, on nodes that Karpenter owns but may not disrupt yet."""

import os
from contextlib import contextmanager
from dataclasses import replace

from controlplane import configs, karpenter, objects
from controlplane.cluster import ControlPlane, ControlPlaneOptions
from controlplane.objects import NodeShape, PodShape
from controlplane.observer import condition, is_healthy
from controlplane.waiting import wait_until
from policies.values.pods import DO_NOT_DISRUPT
from tests.e2e.beside_karpenter.layout import AGENT_CPU, AGENT_MEMORY, SHOP, TYPES
from tests.e2e.drain_trials import app_of
from tests.e2e.hosting import backdating
from tests.e2e.hosting.usage import uses

VERSION = "v1.15.2"
POOL, AGENT = "pool", "agent"
SYSTEM_NODE = "system-1"  # outside the pool, for the extender's pod
NODES, PODS = "/api/v1/nodes", "/api/v1/pods"
AGE = 2 * 86400
_BOOT = 30


@contextmanager
def built(binaries, machines, workloads):
    """Yield the control plane and the running Karpenter."""
    options = ControlPlaneOptions(apiserver_flags=backdating.API_SERVER_FLAGS, keep=bool(os.environ.get("E2E_KEEP")))
    with ControlPlane(binaries, options) as plane:
        plane.add_nodes(1, prefix="system", shape=NodeShape(taints=({"key": "system", "effect": "NoSchedule"},)))
        karpenter.install_definitions(plane, VERSION)
        karpenter.create_pool(plane, POOL, boots_in=_BOOT, types=TYPES.values())
        set_disruption(plane, budgets=[{"nodes": "0"}])
        with karpenter.controller(plane, VERSION) as program:
            _bind(plane.admin, workloads, _launch(plane, machines))
            plane.start_scheduler("kube-scheduler", configs.without_extender())
            wanted = len(machines) + sum(one.replicas for one in workloads)
            _wait(lambda: sum(map(is_healthy, plane.admin.items(PODS))) == wanted, "all pods to be Ready")
            for kind, path in (("Node", NODES), ("Pod", PODS)):
                for raw in plane.admin.items(path):
                    backdating.back_date(plane, kind, raw, by=AGE)
            yield plane, program


def set_disruption(plane, **settings):
    """Change the pool's settings for disruption."""
    plane.admin.patch(f"{karpenter.POOLS}/{POOL}", {"spec": {"disruption": settings}})


def price_of(claim):
    """Return the provider's hourly price for a NodeClaim, or 0 before its launch."""
    return float(claim["metadata"]["labels"].get("eks-node-viewer/instance-price", 0))


def _wait(holds, what):
    wait_until(holds, what, timeout=300, interval=3)


def _launch(plane, machines):
    """Return the name of each machine's node."""

    def nodes():
        launched = (one for one in plane.admin.items(karpenter.CLAIMS) if "status" in one)
        ready = (one for one in launched if condition(one, "Ready").get("status") == "True")
        return {one["metadata"]["name"]: one["status"]["nodeName"] for one in ready}

    for one in machines:
        karpenter.claim_node(plane, one.name, pool=POOL, instance_type=TYPES[one.cores], zone=one.zone)
    _wait(lambda: len(nodes()) == len(machines), "Karpenter's nodes")
    return nodes()


def _bind(api, workloads, nodes):
    """No scheduler runs yet, so no pod is unschedulable, and Karpenter buys nothing."""
    api.create("/api/v1/namespaces", {"metadata": {"name": SHOP}})
    for one in workloads:
        budgets = [objects.pdb(one.name, app=one.name, maxUnavailable=1)] if one.has_budget else []
        for body in (objects.service(one.name), _deployment(one), *budgets):
            api.create(objects.collection(body, one.namespace), body)
    _wait(lambda: len(api.items(PODS)) == sum(one.replicas for one in workloads), "the pods")
    places = {one.name: iter(one.machines) for one in workloads}
    for pod in api.items(PODS):
        namespace, name = pod["metadata"]["namespace"], pod["metadata"]["name"]
        binding = {"metadata": {"name": name}, "target": {"name": nodes[next(places[app_of(pod)]).name]}}
        api.create(f"/api/v1/namespaces/{namespace}/pods/{name}/binding", binding)
    api.create("/apis/apps/v1/namespaces/kube-system/daemonsets", _agent())


def _deployment(workload):
    use = uses(workload.cpu * workload.cpu_use / 1000, workload.memory * workload.memory_use * 2**20)
    annotations = use | objects.starts_after(workload.starts_in) | ({DO_NOT_DISRUPT: "true"} if workload.vetoed else {})
    spec = {} if workload.namespace == SHOP else {"priorityClassName": "system-cluster-critical"}
    if workload.spreads:
        spread = {"maxSkew": 1, "topologyKey": karpenter.ZONE, "whenUnsatisfiable": "ScheduleAnyway"}
        spec["topologySpreadConstraints"] = [spread | {"labelSelector": {"matchLabels": {"app": workload.name}}}]
    shape = PodShape(cpu=f"{workload.cpu}m", memory=f"{workload.memory}Mi", annotations=annotations, spec=spec)
    return objects.deployment(workload.name, workload.replicas, replace(shape, probed=True))


def _agent():
    shape = PodShape(
        cpu=f"{AGENT_CPU}m",
        memory=f"{AGENT_MEMORY}Mi",
        node_selector={karpenter.POOL_LABEL: POOL},
        spec={"tolerations": [{"operator": "Exists"}], "priorityClassName": "system-node-critical"},
    )
    body = objects.deployment(AGENT, 0, shape) | {"kind": "DaemonSet"}
    del body["spec"]["replicas"]
    return body
