"""Asks kubelets for their summaries, directly and with the tokens of `tokens.py`.

This needs `get` on `nodes/stats`. The way through the API server would need `nodes/proxy`, which also allows running
commands in every container.
"""

import re
import time
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from functools import partial
from typing import Any, Final

import urllib3

from policies.model.kubelet import MAX_NODES, Kubelet
from policies.values.resources import parse_quantity
from sources.connections import accept_like_go
from sources.deadlines import enforce_deadlines
from sources.kube.api import ApiError, ApiResponse, Forbidden, KubeApi, Misconfigured, Unauthorized, Unreachable
from sources.kube.client import KubeClient, PreparedApiRequest, exchange
from sources.kube.decode.fields import MalformedObject, decode_checked
from sources.kube.listing import list_raw
from sources.kubelet.summary import Summary, decode_summary
from sources.kubelet.tokens import STATS_ACCOUNT, StatsTokens

SUMMARY_PATH: Final = "/stats/summary"
# Addresses come first, because the cluster's DNS often does not know the names of nodes.
_NAME_TYPES: Final = ("InternalDNS", "Hostname", "ExternalDNS")
_ADDRESS_TYPES: Final = ("InternalIP", "ExternalIP", *_NAME_TYPES)
_OTHER_NAME: Final = re.compile("mismatch|doesn't match")  # how OpenSSL and urllib3 reject a certificate's names
_UNTRUSTED: Final = (
    "if the kubelets' certificates are self-signed, have the cluster sign them (serverTLSBootstrap), "
    "or read load from metrics-server or Prometheus"
)


class KubeletError(Exception):
    """A kubelet gave no usable summary."""


@dataclass(frozen=True, slots=True, kw_only=True)
class Endpoint:
    """Where a node's kubelet listens, and how many cores the whole machine has.

    `host_name` is the node's name in DNS, if it has one. A certificate may name it instead of the address in `url`.
    """

    node: str
    url: str
    cores: float
    host_name: str = ""


def list_endpoints(api: KubeApi) -> dict[str, Endpoint]:
    """Return the endpoint of each node whose status has an address, a port and its capacity.

    Raises:
        ApiError: the nodes cannot be listed.
    """
    found = {}
    for raw in list_raw(api, "/api/v1/nodes").items:
        try:
            endpoint = decode_checked(_endpoint, raw)
        except MalformedObject:
            continue  # the caller reports it as a node without an endpoint
        found[endpoint.node] = endpoint
    return found


def _endpoint(raw: Mapping[str, Any]) -> Endpoint:
    status = raw["status"]
    known = (address for address in status["addresses"] if address["type"] in _ADDRESS_TYPES)
    ranked = sorted(known, key=lambda address: _ADDRESS_TYPES.index(address["type"]))
    host = ranked[0]["address"] if ranked else ""
    if not host:
        raise ValueError("the node has no address")
    port = int(status["daemonEndpoints"]["kubeletEndpoint"]["Port"])
    return Endpoint(
        node=raw["metadata"]["name"],
        url=f"https://[{host}]:{port}" if ":" in host else f"https://{host}:{port}",
        cores=float(parse_quantity(status["capacity"]["cpu"])),
        host_name=next((address["address"] for address in ranked if address["type"] in _NAME_TYPES), ""),
    )


class KubeletClient:
    """A thread-safe client that keeps one connection to each kubelet.

    `authorization` returns the value of that header. `cluster_ca` is trusted unless the settings name another file.
    """

    def __init__(self, settings: Kubelet, *, authorization: Callable[[], str | None], cluster_ca: str | None) -> None:
        self._timeout = settings.timeout
        self._authorization = authorization
        self._manager = partial(
            urllib3.PoolManager,
            num_pools=MAX_NODES,
            cert_reqs="CERT_NONE" if settings.insecure_skip_verify else "CERT_REQUIRED",
            ca_certs=None if settings.insecure_skip_verify else settings.ca_file or cluster_ca,
        )
        self._pools = self._open_pools()
        self._by_name: dict[str, urllib3.PoolManager] = {}  # for kubelets whose certificates have only a host name
        if settings.insecure_skip_verify:  # the policy's own warning says so once; urllib3 would for every node
            urllib3.disable_warnings(urllib3.exceptions.InsecureRequestWarning)

    def summary(self, endpoint: Endpoint) -> tuple[Summary, float]:
        """Return a kubelet's summary, and its age in seconds. Both ends of the age are by the node's own clock.

        Raises:
            KubeletError: there is no usable answer within the timeout.
        """
        try:
            headers = {"Accept": "application/json", "Authorization": self._authorization() or ""}
            call = PreparedApiRequest(method="GET", url=endpoint.url + SUMMARY_PATH, headers=headers)
            response = self._exchange(call, endpoint.host_name)
            summary = decode_summary(response.body)
        except Forbidden as problem:
            raise KubeletError(
                f"403 Forbidden: the ServiceAccount {STATS_ACCOUNT} needs `get` on `nodes/stats`"
            ) from problem
        except Unauthorized as problem:
            raise KubeletError("401 Unauthorized: the kubelet needs authentication.webhook.enabled") from problem
        except Misconfigured as problem:  # no token, so the kubelet was not asked
            raise KubeletError(str(problem)) from problem
        except (ApiError, ValueError) as problem:
            advice = f"; {_UNTRUSTED}" if "certificate" in str(problem).lower() else ""
            raise KubeletError(f"{problem}{advice}") from problem
        if summary.node != endpoint.node:  # addresses of deleted nodes are reused
            raise KubeletError(f"{endpoint.url} answered for the node {summary.node}")
        return summary, max(0.0, (response.date or time.time()) - summary.at)

    def close(self) -> None:
        for pools in (self._pools, *self._by_name.values()):
            pools.clear()

    def _exchange(self, call: PreparedApiRequest, name: str) -> ApiResponse:
        """Send a request to a kubelet whose certificate names either the address or the node's host name."""
        timeout = urllib3.Timeout(total=self._timeout)
        named = self._by_name.get(name)
        try:
            return exchange(named or self._pools, call, timeout)
        except Unreachable as problem:
            if not name or not _OTHER_NAME.search(str(problem)):
                raise
        if named is not None:  # the certificate has been replaced
            self._by_name.pop(name, None)
            return exchange(self._pools, call, timeout)
        if len(self._by_name) >= MAX_NODES:  # some are of nodes that are gone
            self._by_name = {}
        named = self._by_name[name] = self._open_pools(server_hostname=name)
        return exchange(named, call, timeout)

    def _open_pools(self, server_hostname: str | None = None) -> urllib3.PoolManager:
        return enforce_deadlines(accept_like_go(self._manager(server_hostname=server_hostname)))


def connect_kubelets(settings: Kubelet, api: KubeApi) -> KubeletClient | None:
    """Return a client, or None outside a pod. The credentials of `api` are never sent to a node."""
    if not isinstance(api, KubeClient) or not getattr(api.configuration, "in_cluster", False):
        return None
    return KubeletClient(
        settings,
        authorization=StatsTokens(api).authorization,
        cluster_ca=api.configuration.ssl_ca_cert,
    )
