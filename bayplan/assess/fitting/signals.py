"""Chooses where an installation reads its signals."""

from collections.abc import Sequence
from contextlib import suppress
from dataclasses import dataclass, field, replace
from typing import Final
from urllib.parse import SplitResult, urlsplit

from bayplan.assess.fitting.distribution import (
    METRICS_SERVER,
    KubeletCertificates,
    find_kubelet_certificates,
    is_openshift,
)
from bayplan.assess.fitting.series import Needed, describe_missing, find_missing
from bayplan.gathering.inputs import AssessInputs
from bayplan.gathering.prometheus_access import Access, check_access
from bayplan.gathering.surroundings import NODE_METRICS, UNREADABLE
from policies.model.kubelet import MAX_NODES
from policies.model.policy import Policy
from policies.model.signals import Prometheus
from policies.scope import left_out_nodes
from sources.kube.api import KubeApi
from sources.kube.listing import list_raw
from sources.loopback import is_loopback_host
from sources.metrics_server.lists import NODES_PATH
from sources.prometheus.discovery import find_prometheus_urls
from sources.prometheus.responses import QueryError
from sources.signals.past_use import PrometheusUse
from sources.snapshots.kubectl import text_at

_LOST: Final = "metrics-server has no pressure, IO or page cache: see docs/setup/metrics-sources.md"
_OPENSHIFT_CA: Final = (
    "OpenShift's kubelets have a CA of their own, which changes monthly: to read them, "
    "mount a synced copy of the ConfigMap openshift-config-managed/kubelet-serving-ca as signals.kubelet.caFile"
)
_UNCHECKED: Final = (
    "the kubelets' certificates were not checked: if they are self-signed, Bayplan measures no load, "
    "and `bayplan doctor` says so; then install metrics-server, and assess again"
)
_WITHOUT_LATENCIES: Final = "until Bayplan's pods can query Prometheus, latency objectives get no data and move no pod"


@dataclass(frozen=True, slots=True, kw_only=True)
class SignalsChoice:
    """The Prometheus at `url`, or else the kubelets or `metrics_server`, for the reason in `why_kubelets`.

    `ports` are those of Prometheus' pods that the chart's NetworkPolicy would not open by itself.
    `latency_url` is a Prometheus that does not give the load, but is kept for objectives.
    """

    url: str | None = None
    selector: str | None = None
    missing: frozenset[Needed] = frozenset()
    ports: Sequence[int] = ()
    why_kubelets: str = "No Prometheus was queried"
    certificates: KubeletCertificates = field(default_factory=KubeletCertificates)
    warnings: Sequence[str] = ()
    metrics_server: bool = False
    latency_url: str | None = None
    access: Access = field(default_factory=Access)

    @property
    def reads_kubelets(self) -> bool:
        """Whether only the kubelets are left to give the load."""
        return self.url is None and not self.metrics_server

    @property
    def is_untrusted(self) -> bool:
        """Whether only kubelets are left whose certificates cannot be verified, so that no load can be read."""
        return self.reads_kubelets and self.certificates.signed is False


def choose_signals(inputs: AssessInputs, api: KubeApi, preset: Policy, *, namespace: str) -> SignalsChoice:
    """Choose the Prometheus that was read, if it measures pods and Bayplan's pods in `namespace` can reach it.

    Otherwise metrics-server or the kubelets give the load, and a Prometheus is kept for objectives.
    """
    is_live = inputs.surroundings.live is not None
    use = inputs.source if isinstance(inputs.source, PrometheusUse) else None
    url = inputs.prometheus_url if use else None
    why_not = ""
    if url is None:
        url, why_not = _find_unused_prometheus(api, live=is_live)
    if url is None:
        return _without_prometheus(inputs, api, preset, why_not)

    warnings = []
    if is_local(url):
        url, warning = _within_cluster(api, url)
        warnings.append(warning)
    access = check_access(api, url, namespace=namespace, is_live=is_live, at=inputs.cluster.now)
    warnings += access.warnings
    if access.barriers:
        warnings += [*(f"{barrier.cause}: {barrier.remedy}" for barrier in access.barriers), _WITHOUT_LATENCIES]
    selector = use.selector if use else None

    if use and not why_not:
        missing, remarks = _check_series(use, inputs, preset)
        if access.barriers:
            why_not = f"Bayplan's pods cannot query the Prometheus at {url}"
        elif Needed.POD_CPU in missing:
            why_not = f"The Prometheus at {url} lacks cAdvisor's series of this cluster's pods"
        else:
            warnings = [*remarks, *warnings]
            return SignalsChoice(
                url=url, selector=selector, missing=missing, ports=access.ports, warnings=warnings, access=access
            )
    other = _without_prometheus(inputs, api, preset, why_not)
    warnings += other.warnings
    return replace(other, latency_url=url, selector=selector, ports=access.ports, warnings=warnings, access=access)


def _check_series(use: PrometheusUse, inputs: AssessInputs, preset: Policy) -> tuple[frozenset[Needed], list[str]]:
    """Return the series that Prometheus lacks, and what to tell the user."""
    try:
        missing = find_missing(use, inputs.cluster, preset)
    except QueryError as error:
        return frozenset(), [f"the policy's series were not checked: {error}"]
    return missing, [*describe_missing(missing)]


def _without_prometheus(inputs: AssessInputs, api: KubeApi, preset: Policy, why: str) -> SignalsChoice:
    """The kubelets report more than metrics-server, but come first only if their certificates can be verified."""
    has_metrics = _metrics_server_works(inputs, api, preset)
    has_some_metrics = has_metrics or inputs.basis == "metrics-server"
    if has_some_metrics and len(inputs.cluster.nodes) > MAX_NODES:  # the kubelets are too many to be read at all
        return SignalsChoice(why_kubelets=why, metrics_server=True, warnings=[_LOST])
    if is_openshift(inputs.cluster):  # it ships metrics-server, whereas a copy of the CA would soon be outdated
        silent = not has_metrics and inputs.surroundings.live is not None
        unanswered = ["metrics-server did not answer: check `kubectl top nodes` before you install"] if silent else []
        return SignalsChoice(why_kubelets=why, metrics_server=True, warnings=[*unanswered, _LOST, _OPENSHIFT_CA])
    found = find_kubelet_certificates(api, inputs.cluster, inputs.server_version)
    if found.signed:
        return SignalsChoice(why_kubelets=why, certificates=found)
    if has_metrics:
        return SignalsChoice(why_kubelets=why, metrics_server=True, warnings=[_LOST])
    if found.signed is None:  # verifying them is safe either way, and gives up nothing that might work
        return SignalsChoice(why_kubelets=why, certificates=found, warnings=[_UNCHECKED])
    warnings = [
        f"{why}, metrics-server gave no usage, and the kubelets' certificates are self-signed ({found.evidence})",
        "to get load, pass --prometheus-url or install metrics-server, and assess again: docs/setup/metrics-sources.md",
    ]
    return SignalsChoice(why_kubelets=why, certificates=found, warnings=warnings)


def _metrics_server_works(inputs: AssessInputs, api: KubeApi, preset: Policy) -> bool:
    """One that cannot read the kubelets may still answer, so count the nodes that it measures."""
    live = inputs.surroundings.live
    measured = inputs.surroundings.saved.get(NODE_METRICS)
    if live is not None:
        try:
            measured = list_raw(live, NODES_PATH).items
        except UNREADABLE:
            return False
    if measured is None:  # the files may have the metrics of pods alone, or none
        return inputs.basis == "metrics-server" or _metrics_server_is_ready(api)
    nodes = inputs.cluster.nodes
    expected = {name for name, node in nodes.items() if node.ready} - left_out_nodes(nodes, preset).keys()
    covered = expected & {text_at(raw, "metadata", "name") for raw in measured}
    return bool(covered) and len(covered) >= preset.signals.min_coverage * len(expected)


def _metrics_server_is_ready(api: KubeApi) -> bool:
    with suppress(*UNREADABLE):
        return bool(api.request("GET", METRICS_SERVER).body["status"]["readyReplicas"])
    return False


def _find_unused_prometheus(api: KubeApi, *, live: bool) -> tuple[str | None, str]:
    """Return the likeliest Prometheus, if there is one, and why none gives the load."""
    try:
        urls = [Prometheus(url=address).url for address in find_prometheus_urls(api)[:1]]
    except UNREADABLE:
        return None, "The Services could not be searched for a Prometheus"
    if urls:
        return urls[0], f"The Prometheus at {urls[0]} {'could not be used' if live else 'was not queried'}"
    return None, "No Prometheus was found" if live else "No Prometheus was queried"


def _split(url: str) -> SplitResult:
    return urlsplit(url if "://" in url else f"http://{url}")


def is_local(url: str) -> bool:
    """Return whether an address means this machine, as that of a forwarded port does."""
    return is_loopback_host(_split(url).hostname or "")


def _within_cluster(api: KubeApi, local: str) -> tuple[str, str]:
    """Return the likeliest Service behind a forwarded port, and what the user has to check."""
    with suppress(*UNREADABLE):
        for url in find_prometheus_urls(api):
            if _split(url).path == _split(local).path.rstrip("/"):
                return url, f"pods cannot reach {local}, so the values name {url}: check that it is the same server"
    return local, f"pods cannot reach {local}: put Prometheus' address within the cluster into the values"
