"""Gathers what an assessment needs from a live cluster, with the best source of use there is."""

from collections.abc import Iterator, Sequence
from concurrent.futures import Future, ThreadPoolExecutor
from contextlib import ExitStack, closing, suppress
from dataclasses import replace
from typing import Final

from bayplan.cluster.signals import connect_prometheus, open_prometheus
from bayplan.exits import require_listed
from bayplan.gathering.inputs import MALFORMED, QUERY_TIMEOUT, AssessInputs, prometheus_inputs, with_snapshot
from bayplan.gathering.prometheus_access import check_access
from bayplan.gathering.surroundings import Surroundings
from bayplan.options import DEFAULT_NAMESPACE, in_pod
from policies.model.signals import Prometheus, Signals
from policies.values.cluster import Cluster
from sources.kube.api import ApiError, KubeApi
from sources.kube.listing import list_cluster, list_raw
from sources.metrics_server.lists import NODES_PATH, PODS_PATH
from sources.prometheus.client import PrometheusSource
from sources.prometheus.discovery import find_prometheus_urls
from sources.prometheus.proxied import ProxiedPrometheus
from sources.prometheus.responses import QueryError
from sources.runtime import SystemClock
from sources.signals.past_use import PresentUse, PrometheusUse
from sources.signals.prometheus.reader import QuerySource
from sources.snapshots.snapshot import Snapshot

_MOST_TRIED: Final = 6  # Services that look like a Prometheus


def read_live(
    api: KubeApi,
    stack: ExitStack,
    *,
    prometheus: Prometheus | None,
    installed: Signals | None = None,
    namespace: str,
    taken: Snapshot | None = None,
) -> AssessInputs:
    """List the cluster, unless a snapshot was just `taken`, and choose the source of use.

    It is the given Prometheus, or else that of the `installed` policy, one that is found, metrics-server or requests.

    Raises:
        QueryError: the given Prometheus cannot be used.
    """
    snapshot = taken or Snapshot(cluster=list_cluster(api))
    require_listed(snapshot.cluster.unreadable)
    inputs = _find_live_use(
        api, snapshot.cluster, stack, prometheus=prometheus, installed=installed, namespace=namespace
    )
    inputs = replace(inputs, surroundings=Surroundings(live=api))
    with suppress(ApiError):  # the layout is then one that suits every version
        inputs = replace(inputs, server_version=str(api.request("GET", "/version").body.get("gitVersion") or ""))
    return with_snapshot(inputs, snapshot, keep_load=prometheus is None)


def _find_live_use(
    api: KubeApi,
    cluster: Cluster,
    stack: ExitStack,
    *,
    prometheus: Prometheus | None,
    installed: Signals | None,
    namespace: str,
) -> AssessInputs:
    unknown = [f"{kind} cannot be listed: {why}" for kind, why in cluster.unreadable.items()]
    if prometheus is not None:
        return prometheus_inputs(cluster, _read_given(api, cluster, prometheus, stack), prometheus.url, unknown)
    passed_over = []
    if installed is not None and installed.source == "prometheus":
        settings = installed.prometheus.model_copy(update={"timeout": QUERY_TIMEOUT})
        try:
            source = stack.enter_context(
                closing(connect_prometheus(api, settings, namespace=namespace, installed=True))
            )
            measured = PrometheusUse(source, cluster, selector=settings.selector)
            return prometheus_inputs(cluster, measured, settings.url, unknown)
        except (QueryError, ApiError) as error:
            passed_over.append(f"the installed policy's Prometheus was passed over: {error}")
    try:
        urls = find_prometheus_urls(api)[:_MOST_TRIED]
    except ApiError as error:
        urls = []
        passed_over = [*passed_over, f"no Prometheus was looked for, because Services cannot be listed: {error}"]
    closed_to_pods = None
    for url, opened in _open_services(api, urls, stack):
        try:
            source = stack.enter_context(closing(opened.result()))
            inputs = prometheus_inputs(cluster, PrometheusUse(source, cluster), url, unknown)
        except (QueryError, ApiError) as error:
            passed_over.append(f"{url} was passed over: {error}")
            continue
        if len(urls) == 1 or not check_access(api, url, namespace=namespace, is_live=True, at=cluster.now).barriers:
            return inputs
        closed_to_pods = closed_to_pods or inputs  # it will do for the assessment, unless another is open to pods
    return closed_to_pods or _read_present(api, cluster, [*unknown, *passed_over])


def _read_given(api: KubeApi, cluster: Cluster, given: Prometheus, stack: ExitStack) -> PrometheusUse:
    settings = given.model_copy(update={"timeout": QUERY_TIMEOUT})
    source, why = open_prometheus(settings, api, at=cluster.now, namespace=DEFAULT_NAMESPACE, direct=False)
    stack.callback(source.close)
    try:
        return PrometheusUse(source, cluster)
    except QueryError as error:
        raise QueryError(f"{why}; directly: {error}" if why else str(error)) from error


def _read_present(api: KubeApi, cluster: Cluster, unknown: list[str]) -> AssessInputs:
    try:
        use = PresentUse.from_metrics(
            cluster, nodes=list_raw(api, NODES_PATH).items, pods=list_raw(api, PODS_PATH).items
        )
    except (ApiError, *MALFORMED):
        return AssessInputs(
            cluster=cluster, source=PresentUse.from_requests(cluster), basis="requests", unknown=unknown
        )
    return AssessInputs(cluster=cluster, source=use, basis="metrics-server", unknown=unknown)


def _open_services(api: KubeApi, urls: Sequence[str], stack: ExitStack) -> Iterator[tuple[str, Future[QuerySource]]]:
    """Open the likeliest Service. If more are asked for, open them all at once, so that their timeouts overlap."""
    pool = stack.enter_context(ThreadPoolExecutor(_MOST_TRIED))
    for some in (urls[:1], urls[1:]):
        yield from [(url, pool.submit(_open_service, api, url)) for url in some]


def _open_service(api: KubeApi, url: str) -> QuerySource:
    """Reach a Service. From outside a pod its name is never resolved, because it would mean another host there."""
    settings = Prometheus(url=url, timeout=QUERY_TIMEOUT)
    if in_pod():
        with closing(PrometheusSource(Prometheus(url=url))) as impatient:
            impatient.instant("vector(1)", SystemClock().now())
        return PrometheusSource(settings)
    proxied = ProxiedPrometheus.find(api, settings, own_namespace=DEFAULT_NAMESPACE)
    if proxied is None:
        raise QueryError("the Service is gone")
    proxied.connect(SystemClock().now())
    return proxied
