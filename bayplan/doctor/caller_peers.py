"""Works out from where the API server calls a webhook, as the peers of a NetworkPolicy. It reads nothing itself.

A webhook fails open, so wrong peers would switch it off without a word. The calls that it has had can refute them.
"""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from ipaddress import IPv4Network, IPv6Network, ip_address, ip_network
from typing import Final

from bayplan.doctor.installation import Raw
from sources.loopback import is_loopback_host
from sources.signals.reader import first_and_count

type _Network = IPv4Network | IPv6Network

AGENT: Final = "konnectivity-agent"
AGENT_LABELS: Final = ("k8s-app", "app")  # upstream's and GKE's; AKS'
_KUBE_SYSTEM: Final = {"matchLabels": {"kubernetes.io/metadata.name": "kube-system"}}
_CONTROL_ROLE: Final = "node-role.kubernetes.io/control-plane"
_CALICO_TUNNELS: Final = ("IPv4IPIPTunnel", "IPv4VXLANTunnel", "IPv6VXLANTunnel")
_CALICO_WIREGUARD: Final = ("IPv4WireguardInterface", "IPv6WireguardInterface")
_FLANNEL: Final = "flannel.alpha.coreos.com/backend-type"
_EKS_SUBNETS: Final = "aws eks describe-cluster --name NAME --query cluster.resourcesVpcConfig.subnetIds"


@dataclass(frozen=True, slots=True, kw_only=True)
class CallPaths:
    """The cluster's network. `calls` has the addresses of the recent callers, by the node of the replica called."""

    api_servers: Sequence[str]
    nodes: Sequence[Raw]
    system_pods: Sequence[Raw]
    calls: Mapping[str, Sequence[str]]
    provider: str | None = None
    cilium: bool = False


@dataclass(frozen=True, slots=True)
class _Proposal:
    """The `peers` that fit, or none if the cluster does not show them. `remark` says what they are, or what to do."""

    remark: str
    peers: Sequence[Raw] = ()
    confirmed: bool = False


def propose_peers(paths: CallPaths) -> _Proposal:
    """Return the peers that admit the API server, and go on doing so when its provider or its tunnel moves it."""
    callers = _remote_callers(paths)
    agents = [pod for pod in paths.system_pods if _agent_labels(pod)]
    own_addresses = (pod_ip["ip"] for pod in agents for pod_ip in pod["status"].get("podIPs", ()))
    on_hosts = any(pod["spec"].get("hostNetwork") for pod in agents)
    if agents and not on_hosts and not _outside(callers, _networks(own_addresses)):
        keys = sorted({key for pod in agents for key in _agent_labels(pod)})
        peers = [{"namespaceSelector": _KUBE_SYSTEM, "podSelector": {"matchLabels": {key: AGENT}}} for key in keys]
        return _Proposal("the Konnectivity agents, through which the API server calls", peers, bool(callers))
    if paths.cilium and (on_hosts or not agents):
        return _Proposal(
            "Cilium matches no node by its address: admit the entities kube-apiserver and remote-node "
            'by a CiliumNetworkPolicy, and then close the port to others with [{"ipBlock":{"cidr":"127.0.0.1/32"}}]'
        )
    seen = f"; calls came from {first_and_count(callers)}" if callers else ""
    if on_hosts:
        return _Proposal(
            f"the Konnectivity agents call from any node: list the ranges of nodes and their tunnels{seen}"
        )
    if agents:
        return _Proposal(f"not every caller is a present Konnectivity agent: try again in ten minutes{seen}")
    if paths.provider:
        how = f" ({_EKS_SUBNETS})" if paths.provider == "EKS" else ""
        return _Proposal(f"{paths.provider} may change the API server's addresses: list its whole subnets{how}{seen}")
    return _by_address(paths, callers)


def left_out(peers: Sequence[Raw], api_servers: Sequence[str]) -> list[str]:
    """Return the API servers that the peers omit although they name another, which a single probe may not notice."""
    omitted = _outside(api_servers, _networks(peer["ipBlock"]["cidr"] for peer in peers if "ipBlock" in peer))
    return omitted if len(omitted) < len(api_servers) else []


def _by_address(paths: CallPaths, callers: Sequence[str]) -> _Proposal:
    # By role too, since an API server that is restarting is no endpoint.
    hosts = [
        node
        for node in paths.nodes
        if _CONTROL_ROLE in node["metadata"].get("labels", {}) or {*_addresses(node)} & {*paths.api_servers}
    ]
    networks = _networks([*paths.api_servers, *(address for node in hosts for address in _addresses(node))])
    gateways = [gateway for node in hosts for gateway in _gateways(node)]
    if _outside(callers, networks) or any(_FLANNEL in node["metadata"].get("annotations", {}) for node in hosts):
        networks += gateways
    if unknown := _outside(callers, networks):
        return _Proposal(
            f"calls came from {first_and_count(unknown)}, where no API server is known: "
            "if that is its tunnel or NAT gateway, list all of their addresses"
        )
    if not paths.api_servers:
        return _Proposal("the Service default/kubernetes has no endpoint: list the control plane's addresses")
    return _Proposal(
        "the control plane's present addresses; set it again whenever one of its machines is added or replaced",
        [{"ipBlock": {"cidr": cidr}} for cidr in sorted({*map(str, networks)})],
        bool(callers),
    )


def _remote_callers(paths: CallPaths) -> list[str]:
    """Leave out a replica's own node, which every NetworkPolicy admits, and a mesh's sidecar, which hides callers."""
    found = set()
    for node in paths.nodes:
        if callers := paths.calls.get(node["metadata"]["name"]):
            found |= {*_outside(callers, [*_networks(_addresses(node)), *_gateways(node)])}
    return sorted(address for address in found if not is_loopback_host(address))


def _agent_labels(pod: Raw) -> list[str]:
    return [key for key in AGENT_LABELS if pod["metadata"].get("labels", {}).get(key) == AGENT]


def _addresses(node: Raw) -> Iterator[str]:
    """Yield a node's addresses, with those of its tunnels, from which it reaches other nodes' pods under Calico."""
    yield from (
        address["address"] for address in node["status"].get("addresses", ()) if address["type"] == "InternalIP"
    )
    for kind in (*_CALICO_TUNNELS, *_CALICO_WIREGUARD):
        with suppress(KeyError, ValueError):
            yield str(ip_address(node["metadata"]["annotations"][f"projectcalico.org/{kind}Addr"]))


def _gateways(node: Raw) -> list[_Network]:
    """Return the first two addresses of each of a node's pod ranges, which Flannel and its like give to the node."""
    return [ip_network(network.network_address).supernet() for network in _networks(node["spec"].get("podCIDRs", ()))]


def _networks(texts: Iterable[str]) -> list[_Network]:
    found = []
    for text in texts:
        with suppress(ValueError):
            found.append(ip_network(text, strict=False))
    return found


def _outside(addresses: Iterable[str], networks: Sequence[_Network]) -> list[str]:
    parsed = (network.network_address for network in _networks(addresses))
    return [str(address) for address in parsed if not any(address in network for network in networks)]
