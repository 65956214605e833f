"""What an assessment takes from an installation: the nodes that it finds overloaded, and the use that it measures."""

from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace
from typing import Final

from bayplan.cluster.live_sources import Json, LiveSources
from bayplan.cluster.load import LoadUnreadableError
from bayplan.cluster.overloaded_nodes import read_overloaded_nodes
from bayplan.cluster.policy_choice import ChosenPolicy, NoInstalledPolicy
from bayplan.cluster.signals import NoExtenderError, read_measurements
from bayplan.exits import BadPolicy
from bayplan.gathering.inputs import AssessInputs
from bayplan.gathering.overload import Overload
from bayplan.objectives.probes import read_services
from policies.model.policy import Policy
from policies.values.resources import CPU
from sources.kube.api import ApiError, Unauthorized
from sources.kube.client import KubeClient
from sources.kube.decode.fields import MalformedObject
from sources.kube.related import RelatedObjects
from sources.signals.past_use import RESOURCES, PresentUse

_PARALLEL_REQUESTS: Final = 8


def with_installation(inputs: AssessInputs, api: KubeClient, chosen: ChosenPolicy, *, namespace: str) -> AssessInputs:
    """Add what `bayplan status` and `bayplan explain` go by, so that all three agree."""
    policy = chosen.policy
    cluster = inputs.cluster
    if not chosen.installed or policy.signals.source == "none" or not policy.signals.resources:
        return inputs
    known, misses = read_services(api, namespace, policy_hash=chosen.loaded.hash, at=cluster.now)
    requests = {name: miss.request for name, miss in misses.items() if miss.request}
    inputs = replace(inputs, reported_services=known, reported_requests=requests)
    load = _read_load(api, namespace)
    if load is None or not load["measured"]:
        return replace(
            inputs, unknown=[*inputs.unknown, "which nodes Bayplan finds overloaded now; see `bayplan status`"]
        )
    scores = ((row["node"], row["resource"], row["scores"][row["resource"]]) for row in load["hot"])
    overloaded = [
        Overload(node=node, resource=resource, seconds=None, peak=score * load["fullAt"].get(resource, 1))
        for node, resource, score in scores
        if node in cluster.nodes
    ]
    inputs = replace(inputs, overloaded_now=overloaded)
    return _with_measurements(inputs, api, policy, namespace) if inputs.basis == "requests" else inputs


def _read_load(api: KubeClient, namespace: str) -> Json | None:
    with ThreadPoolExecutor(_PARALLEL_REQUESTS) as pool:
        sources = LiveSources(api, pool, namespace=namespace, policy=None)
        try:
            return read_overloaded_nodes(sources, RelatedObjects(api, pool))
        except Unauthorized:
            raise
        except ApiError, MalformedObject, LoadUnreadableError, NoInstalledPolicy, BadPolicy:
            return None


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
