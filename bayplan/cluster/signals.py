"""Reaches a policy's signals from the user's machine: through the API server, or as the services measured them.

The kubelets are never asked with the user's credentials.
"""

import math
from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from typing import Any, Final

import numpy as np

from bayplan.cluster.load import reported_users
from bayplan.options import in_pod
from descheduler.reporting import reporter
from policies.buoyancy.assumed_load import full_capacity
from policies.buoyancy.saturation import Anchors, amount
from policies.model.policy import Policy
from policies.model.signals import Prometheus
from policies.values.cluster import Cluster
from policies.values.pods import Pod, live_pods
from policies.values.signals import Confidence, NodeStanding
from sources.kube.api import ApiError, KubeApi
from sources.kube.client import KubeClient
from sources.kube.custom_resources import reports_path
from sources.kube.extender_proxy import find_replicas, get_page
from sources.kube.listing import list_raw
from sources.metrics_server.lists import PODS_PATH
from sources.prometheus.client import PrometheusSource
from sources.prometheus.proxied import ProxiedPrometheus
from sources.prometheus.responses import QueryError
from sources.signals.past_use import RESOURCES, PresentUse
from sources.signals.prometheus.reader import QuerySource

# A policy from the cluster must not make this machine send its own files or cloud logins as credentials.
NO_CREDENTIALS: Final = dict.fromkeys(("bearer_token_file", "basic_auth", "cloud_auth", "ca_file"))
_REPLICAS_TRIED: Final = 2


class NoExtenderError(Exception):
    """No replica of the extender, or of the descheduler in its place, answered."""


def connect_prometheus(api: KubeApi, settings: Prometheus, *, namespace: str, installed: bool) -> QuerySource:
    """Connect to a policy's Prometheus. From outside a pod, a Service is reached through the API server."""
    proxied = None if in_pod() else ProxiedPrometheus.find(api, settings, own_namespace=namespace)
    return proxied or PrometheusSource(settings.model_copy(update=NO_CREDENTIALS) if installed else settings)


def ask_for_scores(api: KubeClient, namespace: str, policy: Policy) -> dict[str, Any]:
    """Return the extender's description of every node or, where the webhook steers, the descheduler's.

    Raises:
        NoExtenderError: that service does not answer.
    """
    # The policy may be one that is only tried, so the service that it does not name is asked if that is installed.
    names = ("descheduler", "extender") if policy.steers_by_webhook else ("extender", "descheduler")
    try:
        return ask_service(api, namespace, names[0])
    except NoExtenderError:
        with suppress(ApiError):
            if find_replicas(api, namespace, service="extender" if policy.steers_by_webhook else "steering"):
                return ask_service(api, namespace, names[1])
        raise


def ask_service(
    api: KubeClient, namespace: str, service: str, path: str = "/nodes", query: Mapping[str, str] | None = None
) -> dict[str, Any]:
    """Return a Ready replica's description of every node, with the replica's name under the key `service`.

    Raises:
        NoExtenderError: none is Ready, or those that were tried did not answer.
    """
    cause = f"no {service} pod is Ready in {namespace}"
    try:
        replicas = [replica for replica in find_replicas(api, namespace, service=service) if replica.ready]
    except ApiError as error:
        raise NoExtenderError(str(error)) from error
    for replica in replicas[:_REPLICAS_TRIED]:
        try:
            page = get_page(api, replica, path, query=query).json()
        except ApiError as error:
            cause = str(error)
            continue
        if "nodes" in page:
            return page | {service: str(replica)}
        cause = f"{service} {replica}: {page.get('error', 'the response is not an explanation')}"
    raise NoExtenderError(cause)


@dataclass(frozen=True, slots=True, kw_only=True)
class ServiceMeasurements:
    """The extender's node scores, and the pods' use by resource and UID as far as anything reports it."""

    standings: Mapping[str, NodeStanding]
    use: Mapping[str, Mapping[str, float]]

    def node_use(self, cluster: Cluster, policy: Policy, resource: str) -> dict[str, float]:
        """Return the nodes' use in cores or bytes. It errs on the high side, since a score also counts pressure."""
        signal = policy.signals.resources[resource]
        anchors = Anchors(signal.zero, signal.full)
        found = {}
        for name, standing in self.standings.items():
            score = standing.scores.get(resource, math.nan) - standing.assumed.get(resource, 0.0)
            use = min(score, 1 / anchors.span) * full_capacity(cluster.nodes[name], resource, anchors)
            if use >= 0:  # NaN fails the comparison
                found[name] = use
        return found

    def expected_use(self, cluster: Cluster, policy: Policy, resource: str) -> dict[str, float]:
        """Return the use of the measured nodes' pods. Unmeasured pods share the rest of their node's, by requests."""
        found = dict(self.use.get(resource, {}))
        pods_on: dict[str | None, list[Pod]] = defaultdict(list)
        for pod in live_pods(cluster.pods.values()):
            pods_on[pod.node].append(pod)
        for node, used in self.node_use(cluster, policy, resource).items():
            rest = max(0.0, used - sum(found.get(pod.uid, 0.0) for pod in pods_on[node]))
            found |= _shared(rest, [pod for pod in pods_on[node] if pod.uid not in found], resource)
        return found


def _shared(total: float, pods: Sequence[Pod], resource: str) -> dict[str, float]:
    """Divide an amount among pods by their requests. A pod without one counts as an average pod."""
    requests = {pod.uid: amount(pod.requests, resource) for pod in pods}
    declared = [*filter(None, requests.values())] or [1.0]
    usual = sum(declared) / len(declared)
    return {uid: total * (own or usual) / (usual * len(pods)) for uid, own in requests.items()}


def read_measurements(api: KubeClient, namespace: str, cluster: Cluster, policy: Policy) -> ServiceMeasurements:
    """Return what the running services measured of the policy's resources.

    Raises:
        NoExtenderError: the extender does not answer, or has no fresh score of these resources.
    """
    rows = (row for row in ask_for_scores(api, namespace, policy)["nodes"] if row["node"] in cluster.nodes)
    standings = {row["node"]: _standing(row) for row in rows if row["resources"]}
    if not any(standing.scores.keys() & policy.signals.resources.keys() for standing in standings.values()):
        raise NoExtenderError("the services have no fresh score of the policy's resources")
    use: dict[str, dict[str, float]] = defaultdict(dict)
    uids = {str(pod): pod.uid for pod in live_pods(cluster.pods.values())}
    for resource, pod, used in (*_reported_use(api, namespace, cluster, policy), *_metrics_server_use(api, cluster)):
        if pod in uids:
            use[resource][uids[pod]] = used
    return ServiceMeasurements(standings=standings, use=dict(use))


def _standing(row: Mapping[str, Any]) -> NodeStanding:
    """Rebuild a node's standing from the extender's description of it."""
    resources = row["resources"].items()
    return NodeStanding(
        node=row["node"],
        confidence=Confidence(row["confidence"]),
        headroom=row["headroom"],
        slack=row["slack"],
        filter_buoyancy=row["buoyancy"]["filter"],
        score_buoyancy=row["buoyancy"]["score"],
        contested=row["contested"],
        scores={name: reading["score"] for name, reading in resources if reading["score"] is not None},
        assumed={name: reading["assumed"] for name, reading in resources if reading["assumed"]},
        absent={name: reading["state"] for name, reading in resources if reading["score"] is None},
        pressure={name: reading["pressure"] for name, reading in resources if "pressure" in reading},
    )


def _reported_use(api: KubeApi, namespace: str, cluster: Cluster, policy: Policy) -> Iterator[tuple[str, str, float]]:
    """Yield resource, pod and use for the top users in the descheduler's last cycle, unless that is old."""
    try:
        report = api.request("GET", reports_path(namespace, reporter.NAME)).body.get("status") or {}
    except ApiError:
        return
    top_users = (report.get("lastRun") or {}).get("topUsers", ())
    for node, resource in {(user["node"], user["resource"]) for user in top_users}:
        users = reported_users(report, node, resource, pods=None, policy=policy, now=cluster.now)
        yield from ((resource, user["pod"], user["use"]) for user in users if "use" in user and not user["stale"])


def _metrics_server_use(api: KubeApi, cluster: Cluster) -> Iterator[tuple[str, str, float]]:
    with suppress(ApiError, KeyError, TypeError, ValueError):  # it is optional
        source = PresentUse.from_metrics(cluster, nodes=(), pods=list_raw(api, PODS_PATH).items)
        for resource in RESOURCES:
            yield from (
                (resource, pod_use.pod, float(pod_use.values[0])) for pod_use in source.of_pods(resource, np.zeros(1))
            )


def open_prometheus(
    settings: Prometheus, api: KubeApi, *, at: float, namespace: str, direct: bool
) -> tuple[QuerySource, str]:
    """Connect to Prometheus through the API server, by its proxy or a forwarded port, or else directly.

    Return the connection and the reason why the proxy could not be used, if any. A user who may not use the proxy can
    sometimes still reach Prometheus directly, for example over a VPN.
    """
    why = ""
    try:
        proxied = None if direct or in_pod() else ProxiedPrometheus.find(api, settings, own_namespace=namespace)
        if proxied and (settings.bearer_token_file or settings.basic_auth or settings.headers):
            why = "the policy's credentials and headers are not sent through the API server"
        elif proxied:
            proxied.connect(at)
            return proxied, ""
    except (ApiError, QueryError) as problem:
        why = str(problem)
    return PrometheusSource(settings), why
