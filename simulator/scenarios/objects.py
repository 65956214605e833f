"""Creates a scenario's nodes and workloads, and changes its workloads."""

import math
from collections.abc import Iterator, Mapping
from itertools import cycle
from typing import Final

from policies.model.objectives import LatencyObjective
from policies.model.policy import Policy
from policies.values.pods import LATENCY
from simulator import cluster
from simulator.controllers.jobs import JOBS
from simulator.controllers.resizes import resize_pod
from simulator.controllers.workloads import DEPLOYMENTS, IMAGE, STATEFUL_SETS, active
from simulator.kube.encoding import manifest
from simulator.kube.objects import Raw, merged
from simulator.kube.server import ApiServer
from simulator.kube.store import key_of
from simulator.scenarios.devices import claim_template
from simulator.scenarios.model import DaemonSetAction, ResizeAction, ScenarioSpec, WorkloadSpec

_KINDS: Final = {kind.name: kind for kind in (JOBS, DEPLOYMENTS, STATEFUL_SETS)}


def populate(server: ApiServer, scenario: ScenarioSpec, policy: Policy) -> None:
    """Create the scenario's objects, and bind the pods for which it names nodes."""
    server.put(*_objects(scenario, policy))
    nodes = {workload.name: cycle(workload.start_on) for workload in scenario.workloads if workload.start_on}
    for meta in [pod["metadata"] for pod in server.peek("pods")]:
        if (app := meta["labels"]["app"]) in nodes:
            server.bind(meta["name"], next(nodes[app]), meta["namespace"])


def change_workload(server: ApiServer, workload: WorkloadSpec, spec: Raw) -> None:
    if workload.kind == JOBS.name:  # it can only be scaled
        spec = {"parallelism": spec["replicas"]}
    with server.writing() as writer:
        writer.patch(_KINDS[workload.kind], (workload.namespace, workload.name), {"spec": spec})


def resize_pods(server: ApiServer, action: ResizeAction) -> None:
    """Ask the kubelets to resize a workload's first running pods."""
    pods = (
        pod for pod in active(server.peek("pods")) if pod["metadata"].get("labels", {}).get("app") == action.workload
    )
    with server.writing() as writer:
        for key in sorted(key_of(pod) for pod in pods if pod["spec"].get("nodeName"))[: action.pods]:
            resize_pod(key, action.model_dump(include={"cpu", "memory"}, exclude_none=True), writer)


def apply_daemon_set(server: ApiServer, action: DaemonSetAction) -> None:
    """Create or change a DaemonSet. Its pods lack the label `app`, so they have no load."""
    labels = {"daemon": action.name}
    container = {"name": "main", "resources": {"requests": action.requests.model_dump()}}
    pod = {"containers": [container], "tolerations": [{"operator": "Exists"}]}
    spec = {"selector": {"matchLabels": labels}, "template": {"metadata": {"labels": labels}, "spec": pod}}
    known = server.find("daemonsets", action.name, "kube-system")
    server.put((known or manifest("daemonsets", name=action.name, namespace="kube-system")) | {"spec": spec})


def is_annotated(workload: WorkloadSpec, policy: Policy) -> bool:
    """Return whether a workload states its objective by the annotation."""
    return workload.latency is not None and policy.objectives.allows(workload.namespace)


def pool_node(scenario: ScenarioSpec, name: str) -> Raw:
    node = cluster.node(name)
    node["status"]["allocatable"].update(cpu=scenario.nodes.cpu, memory=scenario.nodes.memory)
    node["metadata"]["labels"].update(scenario.nodes.labels)
    return node


def _objects(scenario: ScenarioSpec, policy: Policy) -> Iterator[Raw]:
    yield from (pool_node(scenario, name) for name in scenario.nodes.names)
    for workload in scenario.workloads:
        container: Raw = {"name": "main", "image": IMAGE, "resources": {"requests": workload.requests.model_dump()}}
        if workload.readiness.probe:
            delay = math.ceil(workload.readiness.after)
            container["readinessProbe"] = {"tcpSocket": {"port": 8080}, "initialDelaySeconds": delay}
            yield cluster.service(workload.name, namespace=workload.namespace)
        spec: Raw = {"containers": [container]}
        if workload.spread:
            spec |= cluster.spread_over_nodes(workload.name)
        if workload.node_selector:
            spec["nodeSelector"] = workload.node_selector
        if workload.devices:
            spec["resourceClaims"] = [{"name": "gpu", "resourceClaimTemplateName": workload.name}]
            yield claim_template(workload.name, namespace=workload.namespace, count=workload.devices)
        if workload.priority:
            spec["priorityClassName"] = f"priority-{workload.priority}"
            yield manifest("priorityclasses", name=spec["priorityClassName"]) | {"value": workload.priority}
        deployment = cluster.deployment(
            workload.name,
            namespace=workload.namespace,
            replicas=workload.replicas,
            cores=0,
            annotations=workload.annotations,
            spec=spec,
        )
        # The template's hash names the pods. An objective on the template would rename them from policy to policy.
        if objective := _objective(workload, policy):
            deployment["metadata"]["annotations"] = objective
        yield _of_its_kind(deployment, workload)
        if workload.max_unavailable is not None:
            yield cluster.budget(workload.name, namespace=workload.namespace, unavailable=workload.max_unavailable)
        elif workload.min_available is not None:
            limits = {"maxUnavailable": None, "minAvailable": workload.min_available}
            yield merged(cluster.budget(workload.name, namespace=workload.namespace), {"spec": limits})


def _of_its_kind(deployment: Raw, workload: WorkloadSpec) -> Raw:
    limit = workload.backoff_limit
    if workload.kind == JOBS.name:
        return cluster.as_job(deployment) if limit is None else cluster.as_job(deployment, backoffLimit=limit)
    strategy = "strategy" if workload.kind == DEPLOYMENTS.name else "updateStrategy"
    return deployment | {"kind": workload.kind, "spec": deployment["spec"] | {strategy: {"type": workload.strategy}}}


def _objective(workload: WorkloadSpec, policy: Policy) -> Mapping[str, str]:
    if workload.latency is None or not is_annotated(workload, policy) or LATENCY in workload.annotations:
        return {}
    return {LATENCY: str(LatencyObjective(99, workload.latency.at_most))}
