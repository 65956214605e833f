"""Create the signal reader for a policy's source."""

from policies.model.policy import Policy
from sources.kube.api import KubeApi
from sources.prometheus.client import PrometheusSource
from sources.runtime import Clock
from sources.signals.metrics_server import MetricsServerReader
from sources.signals.narrowing import NarrowingReader
from sources.signals.reader import InventoryProvider, OpenReader
from sources.signals.unmeasured import EmptyReader


def open_signals(
    policy: Policy, inventory: InventoryProvider, *, api: KubeApi | None = None, clock: Clock | None = None
) -> OpenReader:
    """Create a reader for the policy's signal source, without querying it yet.

    Each read calls `inventory` to get the current nodes and pods.

    Raises:
        ValueError: the source is metrics-server and no API is given.
    """
    if policy.signals.source == "prometheus":
        source = PrometheusSource(policy.signals.prometheus, clock=clock)
        return NarrowingReader(policy, source, inventory, clock=clock)
    if policy.signals.source == "none":
        return EmptyReader(policy.signals.step)
    if api is None:
        raise ValueError("the metrics-server source requires a Kubernetes API client")
    return MetricsServerReader(policy, api, inventory)
