"""Create the signal reader for a policy's source."""

from functools import partial
from typing import Final

from policies.model.policy import Policy
from sources.kube.api import KubeApi
from sources.kubelet.client import connect_kubelets, list_endpoints
from sources.kubelet.polling import KubeletPoller
from sources.metrics_server.past import UsagePast
from sources.prometheus.client import PrometheusSource
from sources.runtime import Clock, SystemClock
from sources.signals.combined import CombinedReader
from sources.signals.kubelet_reader import KubeletReader
from sources.signals.metrics_server_history import KeptUsageReader
from sources.signals.prometheus.large_clusters import SparingSource
from sources.signals.prometheus.narrowing import NarrowingReader
from sources.signals.prometheus.retrying import RetryingSource
from sources.signals.reader import InventoryProvider, SignalReader
from sources.signals.unmeasured import EmptyReader

_OUTSIDE: Final = "the kubelets are read only from a pod of Bayplan; no kubeconfig is used for them"


def open_signals(
    policy: Policy,
    inventory: InventoryProvider,
    *,
    api: KubeApi | None = None,
    clock: Clock | None = None,
    past: UsagePast | None = None,
) -> SignalReader:
    """Create a reader as `open_load` does. If that has no objectives, they are read from Prometheus beside it."""
    load = open_load(policy, inventory, api=api, clock=clock, past=past)
    if policy.signals.source == "prometheus" or not policy.reads_prometheus or isinstance(load, EmptyReader):
        return load
    source = RetryingSource(PrometheusSource(policy.signals.prometheus, clock=clock))
    return CombinedReader(policy, load, source, inventory, clock=clock or SystemClock())


def open_load(
    policy: Policy,
    inventory: InventoryProvider,
    *,
    api: KubeApi | None = None,
    clock: Clock | None = None,
    past: UsagePast | None = None,
) -> SignalReader:
    """Create a reader for the policy's signal source, without querying it yet.

    Each read calls `inventory` to get the current nodes and pods. A process passes the same `past` for each of its
    policies, so that metrics-server's history survives a reload.

    Raises:
        ValueError: the source is metrics-server or the kubelets, and no API is given.
    """
    if policy.signals.source == "prometheus":
        source = RetryingSource(PrometheusSource(policy.signals.prometheus, clock=clock))
        return NarrowingReader(policy, SparingSource(source, policy.signals, inventory), inventory, clock=clock)
    if policy.signals.source == "none":
        return EmptyReader(policy.signals.step)
    if api is None:
        raise ValueError(f"the {policy.signals.source} source requires a Kubernetes API client")
    if policy.signals.source == "metrics-server":
        return KeptUsageReader(policy, api, inventory, past)
    settings = policy.signals.kubelet
    if (client := connect_kubelets(settings, api)) is None:
        return EmptyReader(policy.signals.step, lost=_OUTSIDE)
    poller = KubeletPoller(client, partial(list_endpoints, api), timeout=settings.timeout)
    return KubeletReader(policy, poller, inventory)


def keeps_reader(old: Policy, new: Policy) -> bool:
    """Return whether the reader of `old` should serve `new`: it holds a history in memory, and would read the same."""
    return new.signals.source == "kubelet" and _what_is_read(old) == _what_is_read(new)


def _what_is_read(policy: Policy) -> tuple[object, ...]:
    slos = policy.slos and (policy.slos, policy.scope.namespaces, policy.buoyancy.include_slack)
    return policy.signals, policy.history_span, policy.has_objectives, policy.objectives.histograms, slos
