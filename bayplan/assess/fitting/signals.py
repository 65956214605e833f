"""Chooses where an installation reads its signals, and finds what stands between its pods and that source."""

from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field, replace
from typing import Any, Final
from urllib.parse import SplitResult, urlsplit

from bayplan.assess.fitting.distribution import KubeletCertificates, find_kubelet_certificates, is_openshift
from bayplan.assess.fitting.series import Needed, describe_missing, find_missing
from bayplan.assess.inputs import AssessInputs
from bayplan.assess.surroundings import UNREADABLE
from bayplan.options import DEFAULT_NAMESPACE
from policies.model.kubelet import MAX_NODES
from policies.model.policy import Policy
from policies.model.signals import Prometheus
from sources.kube.api import KubeApi
from sources.kube.decode_fields import label_selector
from sources.kube.listing import list_raw
from sources.loopback import is_loopback_host
from sources.prometheus.discovery import find_prometheus_urls
from sources.prometheus.responses import QueryError
from sources.prometheus.service import Backend, PrometheusService, find_service
from sources.signals.past_use import PrometheusUse

_ALWAYS_OPEN: Final = frozenset({443, 6443, 9090})  # in the chart's NetworkPolicy
_LOST: Final = "metrics-server has no pressure, IO or page cache: see docs/without-prometheus.md"
_OPENSHIFT_CA: Final = (
    "OpenShift's kubelets have a CA of their own, which changes monthly: to read them, "
    "mount a synced copy of the ConfigMap openshift-config-managed/kubelet-serving-ca as signals.kubelet.caFile"
)
_OWN_LABELS: Final = {
    "namespaceSelector": {"kubernetes.io/metadata.name": DEFAULT_NAMESPACE},
    "podSelector": {"app.kubernetes.io/name": "bayplan"},
}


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
    or_kubelets: bool = False  # whether they might do in place of metrics-server


def choose_signals(inputs: AssessInputs, api: KubeApi, preset: Policy) -> SignalsChoice:
    """Choose the Prometheus that was read if it measures pods, else the kubelets, or metrics-server for many."""
    url, use = inputs.prometheus_url, inputs.source
    if url is None or not isinstance(use, PrometheusUse):
        url, why = _find_unused_prometheus(api, live=inputs.surroundings.live is not None)
        return _keep_for_objectives(_kubelets(inputs, api, why), api, url)
    try:
        missing = find_missing(use, inputs.cluster, preset)
        warnings = [*describe_missing(missing)]
    except QueryError as error:
        missing, warnings = frozenset(), [f"the policy's series were not checked: {error}"]
    if Needed.POD_CPU in missing:
        why = f"The Prometheus at {url} lacks cAdvisor's series of this cluster's pods"
        return _keep_for_objectives(replace(_kubelets(inputs, api, why), selector=use.selector), api, url)
    if is_local(url):
        url, warning = _within_cluster(api, url)
        warnings.append(warning)
    return _with_network(SignalsChoice(url=url, selector=use.selector, missing=missing, warnings=warnings), api, url)


def _keep_for_objectives(choice: SignalsChoice, api: KubeApi, url: str | None) -> SignalsChoice:
    if url is None:
        return choice
    if is_local(url):
        url, warning = _within_cluster(api, url)
        choice = replace(choice, warnings=[*choice.warnings, warning])
    return _with_network(replace(choice, latency_url=url), api, url)


def _kubelets(inputs: AssessInputs, api: KubeApi, why: str) -> SignalsChoice:
    has_metrics = inputs.basis == "metrics-server"
    if has_metrics and len(inputs.cluster.nodes) > MAX_NODES:
        return SignalsChoice(why_kubelets=why, metrics_server=True, warnings=[_LOST])
    if is_openshift(inputs.cluster):  # it ships metrics-server, whereas a copy of the CA would soon be outdated
        silent = inputs.basis == "requests" and inputs.surroundings.live is not None
        unanswered = ["metrics-server did not answer: check `kubectl top nodes` before you install"] * silent
        return SignalsChoice(why_kubelets=why, metrics_server=True, warnings=[*unanswered, _LOST, _OPENSHIFT_CA])
    found = find_kubelet_certificates(api, inputs.cluster, inputs.server_version)
    if has_metrics and found.signed is None:  # it is known to work, whereas the kubelets might be refused
        return SignalsChoice(why_kubelets=why, metrics_server=True, or_kubelets=True, warnings=[_LOST])
    risk = (
        f"going by {found.evidence}, the kubelets' certificates are self-signed; "
        "with kubelets=unverified, whoever impersonates a kubelet can falsify its load"
    )
    doubt = "the kubelets' certificates were not checked; if they are self-signed, say kubelets=unverified"
    warnings = [] if found.signed else [doubt if found.signed is None else risk]
    if warnings and has_metrics:
        warnings.append("to send no token to any node, read load from metrics-server: docs/without-prometheus.md")
    return SignalsChoice(why_kubelets=why, certificates=found, warnings=warnings)


def _find_unused_prometheus(api: KubeApi, *, live: bool) -> tuple[str | None, str]:
    """Return the likeliest Prometheus, if there is one, and why none gives the load."""
    try:
        urls = [Prometheus(url=one).url for one in find_prometheus_urls(api)[:1]]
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
                return url, f"pods cannot reach {local}, so the policy names {url}: check that it is the same server"
    return local, f"pods cannot reach {local}: put Prometheus' address within the cluster into the policy"


def _with_network(choice: SignalsChoice, api: KubeApi, url: str) -> SignalsChoice:
    """Add the pods' ports, since a NetworkPolicy sees a connection after the Service has mapped its port."""
    service, backends, ports, warnings = None, [], set(), [*choice.warnings]
    with suppress(*UNREADABLE):
        if service := find_service(api, Prometheus(url=url), own_namespace=DEFAULT_NAMESPACE):
            ports = {service.target_port} if isinstance(service.target_port, int) else set()
            backends = service.backends(api)
            ports |= {one.port for one in backends}
            warnings += _check_ingress(api, service, backends[0]) if backends else ()
    if service is None:
        return choice
    if not ports:
        warnings.append(
            f"if the Service {service} maps its port to another, add that to networkPolicy.extraEgressPorts"
        )
    return replace(choice, ports=sorted(ports - _ALWAYS_OPEN - {service.port}), warnings=warnings)


def _check_ingress(api: KubeApi, service: PrometheusService, backend: Backend) -> Iterator[str]:
    listed = list_raw(api, f"/apis/networking.k8s.io/v1/namespaces/{service.namespace}/networkpolicies").items
    guarding = {
        raw["metadata"]["name"]: raw["spec"].get("ingress") or ()
        for raw in listed
        if "Ingress" in raw["spec"].get("policyTypes", ["Ingress"])
        and _selects(raw["spec"].get("podSelector"), backend.labels)
    }
    if guarding and not any(_admits(rule, backend.port) for rules in guarding.values() for rule in rules):
        yield (
            f"the NetworkPolicy {service.namespace}/{min(guarding)} keeps Bayplan from Prometheus: "
            f"admit the namespace {DEFAULT_NAMESPACE} to port {backend.port}"
        )


def _admits(rule: Mapping[str, Any], port: int) -> bool:
    """Return whether an ingress rule may admit Bayplan's pods. Named ports and address blocks are taken to."""
    spans = [(one.get("port"), one.get("endPort")) for one in rule.get("ports") or [{}]]
    if not any(not isinstance(first, int) or first <= port <= (last or first) for first, last in spans):
        return False
    return not rule.get("from") or any(
        "ipBlock" in peer
        or ("namespaceSelector" in peer and all(_selects(peer.get(key), own) for key, own in _OWN_LABELS.items()))
        for peer in rule["from"]
    )


def _selects(raw: Mapping[str, Any] | None, labels: Mapping[str, str]) -> bool:
    selector = label_selector(raw)
    return selector is None or selector.matches(labels)
