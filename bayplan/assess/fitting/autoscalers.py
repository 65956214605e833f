"""Inspects the autoscalers as `doctor` does, before anything is installed."""

from collections.abc import Iterator, Sequence
from contextlib import suppress
from dataclasses import dataclass
from typing import NoReturn

from bayplan.autoscalers import karpenter_versions
from bayplan.autoscalers.advice import OwnDrains
from bayplan.autoscalers.cluster_autoscaler import inspect_cluster_autoscaler
from bayplan.autoscalers.node_pools import inspect_node_pools
from bayplan.findings import Finding
from bayplan.gathering.inputs import AssessInputs
from bayplan.gathering.surroundings import UNREADABLE
from bayplan.installation.reader import InstallationReader
from bayplan.options import DEFAULT_NAMESPACE
from policies.model.policy import Policy
from policies.values.cluster import Cluster
from policies.values.handover import NODE_POOL
from sources.kube.api import KubeApi, Unreachable


@dataclass(frozen=True, slots=True, kw_only=True)
class AutoscalerAdvice:
    """What to set beside the autoscalers, and what speaks against each of Bayplan's two webhooks."""

    settings: Sequence[str] = ()
    against_drains: Sequence[str] = ()
    against_steering: Sequence[str] = ()


class _PlannedInstallation(InstallationReader):
    """The assessed cluster, as if a policy were installed in it."""

    def __init__(self, api: KubeApi, inputs: AssessInputs, policy: Policy) -> None:
        super().__init__(api, DEFAULT_NAMESPACE, get_page=_no_page)
        self.server_version = inputs.server_version
        self._cluster = inputs.cluster
        self._policy = policy

    @property
    def policy(self) -> Policy:
        return self._policy

    @property
    def serves_drains(self) -> bool:
        return True

    def cluster(self, *_needed: str) -> Cluster:
        return self._cluster


def _no_page(*_: object, **__: object) -> NoReturn:
    raise Unreachable("Bayplan is not installed")


def advise_on_autoscalers(inputs: AssessInputs, api: KubeApi, preset: Policy) -> AutoscalerAdvice:
    """Return the advice for the autoscalers that can be seen. Nothing is said of those that cannot."""
    planned = _PlannedInstallation(api, inputs, preset)
    settings = _describe_all(inspect_cluster_autoscaler(planned))
    if any(NODE_POOL in node.labels for node in inputs.cluster.nodes.values()):
        readable = inputs.surroundings.live or "NodePool.karpenter.sh" in inputs.surroundings.saved
        pools = _describe_all(inspect_node_pools(planned)) if readable else []
        settings += pools or ["Karpenter's NodePools were not read: follow step 2 of docs/tasks/run-fewer-nodes.md"]
    drains = []
    steering = []
    with suppress(*UNREADABLE):
        drains = [f"drains are turned off: {finding.seen}" for finding in karpenter_versions.check_for_drains(planned)]
        steering = [f"{finding.seen}: {finding.fix}" for finding in karpenter_versions.check_for_steering(planned)]
    return AutoscalerAdvice(settings=[*dict.fromkeys(settings)], against_drains=drains, against_steering=steering)


def _describe_all(found: Iterator[Finding | OwnDrains]) -> list[str]:
    try:
        return [*map(_describe, found)]
    except UNREADABLE:
        return []


def _describe(found: Finding | OwnDrains) -> str:
    if isinstance(found, Finding):
        return f"{found.seen}. Before you consolidate nodes, {found.fix}"
    if not found.enabled:
        return f"{found.seen}. To save more nodes once Bayplan protects drains, {found.switch}"
    otherwise = f", or else {found.switch}" if found.switch else ""
    return f"{found.seen}. To consolidate nodes beside it, use drains.enabled{otherwise}"
