"""What an assessment takes from an installation: the nodes that it finds overloaded, and the use that it measures."""

from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace
from typing import Final

from bayplan.assess.inputs import AssessInputs
from bayplan.assess.overload import Overload
from bayplan.cluster.signals import NoExtenderError, read_measurements
from bayplan.objectives.probes import read_services
from bayplan.policy.choice import ChosenPolicy
from bayplan.status.reading import StatusReader
from policies.model.policy import Policy
from policies.values.resources import CPU
from sources.kube.client import KubeClient
from sources.signals.past_use import RESOURCES, PresentUse

_PARALLEL_REQUESTS: Final = 8


def with_installation(inputs: AssessInputs, api: KubeClient, chosen: ChosenPolicy, *, namespace: str) -> AssessInputs:
    """Add what `bayplan status` and `bayplan explain` go by, so that all three agree."""
    policy = chosen.policy
    cluster = inputs.cluster
    if policy.signals.source == "none" or not policy.signals.resources:
        return inputs
    inputs = _with_reported_services(inputs, api, chosen, namespace)
    with ThreadPoolExecutor(_PARALLEL_REQUESTS) as pool:
        load = StatusReader(api, pool, namespace=namespace).read_load()
    if load is None or not load["measured"]:
        return replace(
            inputs, unknown=[*inputs.unknown, "which nodes Bayplan finds overloaded now; see `bayplan status`"]
        )
    scores = ((row["node"], row["resource"], row["scores"][row["resource"]]) for row in load["hot"])
    hot = [
        Overload(node=node, resource=resource, seconds=None, peak=score * load["fullAt"].get(resource, 1))
        for node, resource, score in scores
        if node in cluster.nodes
    ]
    inputs = replace(inputs, hot_now=hot)
    return _with_measurements(inputs, api, policy, namespace) if inputs.basis == "requests" else inputs


def _with_reported_services(
    inputs: AssessInputs, api: KubeClient, chosen: ChosenPolicy, namespace: str
) -> AssessInputs:
    known, misses = read_services(api, namespace, policy_hash=chosen.loaded.hash, at=inputs.cluster.now)
    requests = {name: miss.request for name, miss in misses.items() if miss.request}
    return replace(inputs, reported_services=known, reported_requests=requests)


def _with_measurements(inputs: AssessInputs, api: KubeClient, policy: Policy, namespace: str) -> AssessInputs:
    cluster = inputs.cluster
    try:
        measured = read_measurements(api, namespace, cluster, policy)
    except NoExtenderError:
        return inputs
    additive = [name for name, signal in policy.signals.resources.items() if name in RESOURCES and signal.additive]
    if CPU not in additive:
        return inputs
    nodes = {name: measured.node_use(cluster, policy, name) for name in additive}
    pods = {name: {str(cluster.pods[uid]): use for uid, use in measured.use.get(name, {}).items()} for name in additive}
    return replace(inputs, source=PresentUse(cluster, pods, nodes), basis="extender")
