"""Explains the objectives of a pod, node or workload, from what the descheduler has learned."""

from collections.abc import Iterable, Sequence
from functools import partial

from bayplan.explain.inputs import Inputs, Json, LiveInputs
from extender.page.services import ServiceDescriber
from policies.explain.evaluation import EvictionCase
from policies.explain.higher_request import advise_requests
from policies.objectives.latency_objectives import find_unreadable_objectives
from policies.scope import service_of, workload_of
from policies.values.cluster import Cluster
from policies.values.pods import Pod, live_pods
from policies.values.status import STALE
from sources.kube.report.waiting import decode_reported


def explain_services(inputs: Inputs, cluster: Cluster, pods: Iterable[Pod], *, node: str | None) -> Json | None:
    """Return the services of these pods and, given a node, its limit and whether it is suspect."""
    pods = [*pods]
    _note_unreadable_objectives(inputs, cluster, pods)
    if not inputs.tolerances.services:
        return None
    describer = ServiceDescriber(inputs.tolerances, now=cluster.now)
    describer.add_actions(inputs.loaded.policy, inputs.records)
    if isinstance(inputs, LiveInputs):
        describer.add_requests(inputs.report.get("lastRun") or {}, inputs.find_hpa)
    name_of = partial(service_of, known=inputs.tolerances)
    residents = (name_of(pod) for pod in live_pods(cluster.pods.values()) if pod.node == node and not pod.terminating)
    return describer.age() | {
        "services": [*describer.services(map(name_of, pods), curves=True)],
        "nodeLimit": describer.node_limit(residents) if node else None,
        "suspect": describer.suspect(node) if node else None,
    }


def explain_requests(inputs: Inputs, case: EvictionCase | None, pods: Iterable[Pod]) -> list[Json]:
    """Return the higher CPU requests that may help these pods' services. The descheduler's advice comes first."""
    if case is None or not isinstance(inputs, LiveInputs):
        return []
    advice = advise_requests(case.analysis, case.context.cluster) if case.analysis else {}
    reported = decode_reported(inputs.report, now=case.context.now)
    if reported.policy_hash == inputs.loaded.hash and reported.state != STALE:
        advice |= {name: miss.request for name, miss in reported.misses.items() if miss.request}
    names = sorted(advice.keys() & {service_of(pod, inputs.tolerances) for pod in pods})
    return [{"service": name} | advice[name].as_json(inputs.find_hpa(name, advice[name].kind)) for name in names]


def _note_unreadable_objectives(inputs: Inputs, cluster: Cluster, pods: Sequence[Pod]) -> None:
    """List the objectives of these pods that cannot be read under `Not known`."""
    pod_names = {*map(str, pods)}
    workload_names = {*map(workload_of, pods)}  # an objective lists only the pods that have a node
    for name, found in find_unreadable_objectives(cluster, inputs.loaded.policy).items():
        if name in workload_names or not pod_names.isdisjoint(found.pods):
            inputs.missing[f"the objective of {name}"] = found.problem
